"""Types for the discussions and documents that were read from imported files, before they are added to an archive."""

from collections import Counter
from dataclasses import dataclass, field

from .entry import ArchiveEntry


@dataclass(frozen=True, slots=True, eq=False)
class SourceFile:
    """A document or a table from which entries were extracted, and which can be kept with them.

    An export of Loomio is never one, since it also has email addresses, deleted texts and closed subgroups.

    is_table: whether each entry is one of its rows.
    has_hidden_content: whether it has comments, deleted text or the like, which the entries leave out.
    may_have_location: whether it could not be cleaned of the places where its photos were taken.
    """

    name: str
    data: bytes
    is_table: bool
    has_hidden_content: bool
    may_have_location: bool


@dataclass(slots=True)
class SourceGroup:
    """Imported discussions or documents that had the same audience, such as those of one Loomio group.

    is_closed: True unless the export shows that all members of its main group could read them.
    files: the position of an entry -> its file, if that can be kept.
    """

    name: str
    is_closed: bool = False
    entries: list[ArchiveEntry] = field(default_factory=list)
    files: dict[int, SourceFile] = field(default_factory=dict)


@dataclass(slots=True)
class Source:
    """The discussions and documents that were read from files, such as a Loomio export, for import into an archive.

    title: a name for the archive.
    people: the names of the members in the files, if they list any.
    former_people: the names of those who were members, and no longer are.
    left_out: how many items were left out, for each reason.
    unread: the names of files that could not be read.
    is_privacy_unknown: whether the files do not say who could read each group, and which texts were deleted.
    """

    title: str = ""
    groups: list[SourceGroup] = field(default_factory=list)
    people: list[str] = field(default_factory=list)
    former_people: list[str] = field(default_factory=list)
    left_out: Counter[str] = field(default_factory=Counter)
    unread: list[str] = field(default_factory=list)
    is_privacy_unknown: bool = False
