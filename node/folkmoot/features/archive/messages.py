"""The texts that members see about archives, which are collections of imported documents and old discussions.

They say what an import has found in the chosen files, and why some files cannot be read.
"""

import math
from collections.abc import Mapping, Sequence
from typing import Final

from folkmoot.formats.file_formats.archives.entry import ArchivedPost
from folkmoot.formats.file_formats.archives.source import Source, SourceFile
from folkmoot.formats.i18n.languages import Language, gettext_noop
from folkmoot.views.messages import hooks
from folkmoot.views.messages.hooks import OperationTexts

SIGNED: Final = hooks.operation_texts.provide(
    {
        "archive.open": OperationTexts("began an archive", gettext_noop("You began an archive")),
        "archive.add": OperationTexts("added texts to an archive", gettext_noop("You added texts to an archive")),
    }
)
REFUSED: Final = hooks.refusal_messages.provide(
    {"archive-whose": gettext_noop("Only the person who began this archive can change it.")}
)
_DAMAGED: Final = gettext_noop("The file is damaged, or protected by a password. Download or save it again.")
FILE_ERRORS: Final[Mapping[str, str]] = {
    "archive.converted": gettext_noop(
        "This export of Loomio would show all subgroups and email addresses to everyone. Export your group’s data there again, as JSON."
    ),
    "archive.damaged": _DAMAGED,
    "archive.empty": gettext_noop(
        "There are no discussions in this export. Export your group’s data from Loomio again."
    ),
    "archive.json": gettext_noop("This is not an export of Loomio. Export your group’s data there again, as JSON."),
    "archive.locked": _DAMAGED,
    "archive.long": gettext_noop("This document is too long. Divide it, or save it as a PDF."),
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
_NOTES: Final = {
    "changed": gettext_noop("This was changed later."),
    "first-preferences": gettext_noop("The numbers are first preferences, not the result of the election."),
    "hidden": gettext_noop("This vote was still open when it was exported, so the votes are left out."),
    "if-need-be": gettext_noop("Times in brackets mean “if need be”."),
    "none": gettext_noop("No option was chosen."),
    "open": gettext_noop("This vote was still open when it was exported."),
    "points": gettext_noop("The numbers are points."),
    "time-points": gettext_noop("The numbers are points: 2 for “yes”, and 1 for “if need be”."),
}
"""A keyword in the `notes` of a post -> its sentence."""


def describe_source(source: Source, known: int, changed: int, language: Language) -> list[str]:
    """Return notes for the preview of an import into the archive, such as `3 texts are in the archive already.`

    They also say what is left out, such as deleted texts and attached files, and which files cannot be read.

    source: what was read from the imported files.
    known, changed: the number of entries that are in an archive already, without and with later changes.
    """
    notes = list[str]()
    left = source.left_out
    if known:
        notes.append(
            language.ngettext(
                "%(number)s text is in the archive already.",
                "%(number)s texts are in the archive already.",
                known,
                number=language.number(known),
            )
        )
    if changed:
        notes.append(
            language.ngettext(
                "%(number)s text has changed since, and replaces the earlier copy.",
                "%(number)s texts have changed since, and replace the earlier copies.",
                changed,
                number=language.number(changed),
            )
        )
    if left["deleted"]:
        notes.append(
            language.ngettext(
                "%(number)s text had been deleted there, and is left out.",
                "%(number)s texts had been deleted there, and are left out.",
                left["deleted"],
                number=language.number(left["deleted"]),
            )
        )
    if left["files"]:
        notes.append(
            language.ngettext(
                "%(number)s attached file is not in the export, so the archive gets only its name. Download it from Loomio if you still need it.",
                "%(number)s attached files are not in the export, so the archive gets only their names. Download them from Loomio if you still need them.",
                left["files"],
                number=language.number(left["files"]),
            )
        )
    if left["lost"]:
        notes.append(
            language.ngettext(
                "%(number)s comment belongs to no discussion in the file, and is left out.",
                "%(number)s comments belong to no discussion in the file, and are left out.",
                left["lost"],
                number=language.number(left["lost"]),
            )
        )
    if source.is_privacy_unknown:
        notes.append(
            language.gettext(
                "Loomio’s CSV export does not say which texts were deleted, so they would be added too. To leave them out, export your group’s data as JSON."
            )
        )
    if left["damaged"]:
        notes.append(language.gettext("Part of the file is damaged or missing. Download it again to get everything."))
    if source.unread:
        notes.append(
            language.gettext(
                "These files cannot be read here: %(files)s. Save documents as .docx, .odt or .pdf, and tables as .xlsx, .ods or .csv.",
                files=join_names(source.unread, language),
            )
        )
    return notes


def join_names(names: Sequence[str], language: Language, most: int = _MAX_NAMES) -> str:
    """List the first `most` names of files, without their folders, and say how many more there are."""
    shown = [name.rpartition("/")[2] for name in names[:most]]
    if len(names) > most:
        shown.append(language.gettext("%(number)s more", number=language.number(len(names) - most)))
    return language.join_parts(shown)


def describe_files(files: Sequence[SourceFile], language: Language) -> str:
    """Return the label of the checkbox that keeps these original files. They all have the same risks."""
    if files[0].may_have_location:
        names = join_names([file.name for file in files], language, len(files))
        if files[0].has_hidden_content:
            return language.gettext(
                "Keep the originals that may reveal hidden parts, and where a photo was taken, to all members: %(files)s",
                files=names,
            )
        return language.gettext(
            "Keep the originals that may show all members where a photo was taken: %(files)s", files=names
        )
    if files[0].has_hidden_content:
        return language.gettext(
            "Keep the originals that have comments, deleted text or hidden parts, which all members can then read: %(files)s",
            files=join_names([file.name for file in files], language, len(files)),
        )
    return language.ngettext(
        "Keep the original file, so that all members can download it (%(size)s MB)",
        "Keep the %(number)s original files, so that all members can download them (%(size)s MB)",
        len(files),
        number=language.number(len(files)),
        size=language.number(math.ceil(sum(len(file.data) for file in files) / 1e4) / 100),
    )


def list_notes(post: ArchivedPost, language: Language) -> list[str]:
    """Return the remarks on a post in an imported discussion, such as what the numbers of a poll mean."""
    return [language.gettext(_NOTES[note]) for note in dict.fromkeys(post.notes) if note in _NOTES]


def describe_post(post: ArchivedPost, language: Language) -> str:
    """Return the heading of a post in an imported discussion, such as `Outcome`. Empty if it has none."""
    if post.kind == "poll":
        return language.gettext("Vote: %(title)s", title=post.title) if post.title else language.gettext("Vote")
    if post.kind == "outcome":
        return language.gettext("Outcome")
    return post.title
