"""Types for the discussions and documents that were read from imported files, before they are added to an archive."""

from collections import Counter
from dataclasses import dataclass, field

from .entry import ArchiveEntry


@dataclass(slots=True)
class SourceGroup:
    """Imported discussions or documents that had the same audience, such as those of one Loomio group.

    is_closed: True if some members of the export's main group could not read them.
    """

    name: str
    is_closed: bool = False
    entries: list[ArchiveEntry] = field(default_factory=list)


@dataclass(slots=True)
class Source:
    """The discussions and documents that were read from files, such as a Loomio export, for import into an archive.

    title: a name for the archive.
    people: the names of the members in the files, if they list any.
    left_out: how many items were left out, for each reason.
    unread: the names of files that could not be read.
    """

    title: str = ""
    groups: list[SourceGroup] = field(default_factory=list)
    people: list[str] = field(default_factory=list)
    left_out: Counter[str] = field(default_factory=Counter)
    unread: list[str] = field(default_factory=list)
