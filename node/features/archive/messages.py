"""The texts that members see about archives, which are collections of imported documents and old discussions.

They say what an import has found in the chosen files, and why some files cannot be read.
"""

from collections.abc import Mapping
from typing import Final

from node.archives.entry import ArchivedPost
from node.archives.source import Source
from node.features import OperationTexts
from node.i18n.languages import Language, gettext_noop

SIGNED: Final = {
    "archive.open": OperationTexts("began an archive", gettext_noop("You began an archive")),
    "archive.add": OperationTexts("added texts to an archive", gettext_noop("You added texts to an archive")),
}
REFUSED: Final = {"archive-whose": gettext_noop("Only the person who began this archive can change it.")}
_DAMAGED: Final = gettext_noop("The file is damaged, or protected by a password. Download or save it again.")
FILE_ERRORS: Final[Mapping[str, str]] = {
    "archive.damaged": _DAMAGED,
    "archive.empty": gettext_noop(
        "There are no discussions in this export. Export your group’s data from Loomio again."
    ),
    "archive.json": gettext_noop("This is not an export of Loomio. Export your group’s data there again, as JSON."),
    "archive.locked": _DAMAGED,
    "archive.no-text": gettext_noop("This document has no text. If it was scanned, it only contains pictures."),
    "archive.rows": gettext_noop("There is nothing below the headings of this table."),
    "archive.size": gettext_noop("This is more than 64 MB of text. Choose some of the files at a time."),
    "archive.unread": gettext_noop(
        "None of these files can be read here. Save documents as .docx, .odt or .pdf, and tables as .xlsx, .ods or .csv."
    ),
    "file.empty": gettext_noop("This file is empty. Save it again."),
}
"""Rule of a `Malformed` error -> the sentence that explains it."""
_MAX_NAMES: Final = 5


def describe_source(source: Source, known: int, changed: int, language: Language) -> list[str]:
    """Return notes for the preview of an import into the archive, such as `3 texts are in the archive already.`

    They also say what is left out, such as deleted texts and attached files, and which files cannot be read.

    source: what was read from the imported files.
    known, changed: the number of entries that are in an archive already, without and with later changes.
    """
    notes, left = list[str](), source.left_out
    if known:
        notes.append(
            language.ngettext(
                "%(number)s text is in the archive already.", "%(number)s texts are in the archive already.", known, number=language.number(known)
            )
        )  # fmt: skip
    if changed:
        notes.append(
            language.ngettext(
                "%(number)s text has changed since, and replaces the earlier copy.", "%(number)s texts have changed since, and replace the earlier copies.", changed, number=language.number(changed)
            )
        )  # fmt: skip
    if left["deleted"]:
        notes.append(
            language.ngettext(
                "%(number)s text had been deleted there, and is left out.", "%(number)s texts had been deleted there, and are left out.", left["deleted"], number=language.number(left["deleted"])
            )
        )  # fmt: skip
    if left["files"]:
        notes.append(
            language.ngettext(
                "%(number)s attached file is not in the export, only its name. Download it there if you still need it.", "%(number)s attached files are not in the export, only their names. Download them there if you still need them.", left["files"], number=language.number(left["files"])
            )
        )  # fmt: skip
    if left["lost"]:
        notes.append(
            language.ngettext(
                "%(number)s comment belongs to no discussion in the file, and is left out.", "%(number)s comments belong to no discussion in the file, and are left out.", left["lost"], number=language.number(left["lost"])
            )
        )  # fmt: skip
    if left["damaged"]:
        notes.append(language.gettext("Part of the file is damaged or missing. Download it again to get everything."))
    if source.unread:
        names = [name.rpartition("/")[2] for name in source.unread[:_MAX_NAMES]]
        more = len(source.unread) - len(names)
        if more:
            names.append(language.gettext("%(number)s more", number=language.number(more)))
        notes.append(
            language.gettext(
                "These files cannot be read here: %(files)s. Save documents as .docx, .odt or .pdf, and tables as .xlsx, .ods or .csv.",
                files=language.join_parts(names),
            )
        )
    return notes


def describe_post(post: ArchivedPost, language: Language) -> str:
    """Return the heading of a post in an imported discussion, such as `Outcome`. Empty if it has none."""
    if post.kind == "poll":
        return language.gettext("Vote: %(title)s", title=post.title) if post.title else language.gettext("Vote")
    if post.kind == "outcome":
        return language.gettext("Outcome")
    return post.title
