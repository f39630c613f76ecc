"""Format versions of a proposal, and their differences, as lines for a terminal."""

from collections.abc import Iterable, Iterator, Sequence
from typing import Final

from folkmoot.cli.actions.answer_hints import suggest_answer
from folkmoot.cli.actions.discussion.proposals import find_latest_version, get_title
from folkmoot.cli.terminal.formatting import clean_text, format_size, indent, one_line, reveal_text, short_id
from folkmoot.client import Client
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.texts.changes import compare_texts
from folkmoot.formats.texts.paragraphs import normalize_line_breaks
from folkmoot.views.messages.discussion.change_lines import format_differences
from folkmoot.views.schemas import FileAnswer, ProposalAnswer, VersionAnswer
from folkmoot.views.schemas.proposals import SuggestionAnswer

_FILE_STATE_NOTES: Final = {"here": "", "fetching": ", not received yet", "erased": ", deleted"}
"""The note for a file that cannot be read, by its state."""


def format_text(version: VersionAnswer, *, numbered: bool = False) -> Iterator[str]:
    """Yield the whole text of a version, and its files.

    numbered: whether each line begins with its number.
    """
    if version.text is None:
        yield indent("(deleted)" if version.erased else "(not received yet)")
    elif numbered:
        for number, line in enumerate(normalize_line_breaks(version.text).split("\n"), 1):
            yield f"{number:>6}  {reveal_text(line)}".rstrip()
    else:
        yield indent(version.text)
    yield from format_files(version.files)


def format_files(files: Sequence[FileAnswer]) -> Iterator[str]:
    """Yield one line for each attached file."""
    for file in files:
        name = f"'{one_line(file.name)}', " if file.name else ""
        yield f"    attached file {file.index}: {name}{format_size(file.size)}{_FILE_STATE_NOTES[file.state]}"


def format_text_changes(before: str | None, after: str | None) -> list[str]:
    """Return the changed sentences under their places, indented."""
    if before is None or after is None:
        return [indent("(One of the two texts has been deleted, or has not arrived here yet.)")]
    found = compare_texts(before, after, longest=None)
    return [indent(line) for line in format_differences(found, Language(), marked=True)] if found.total else []


def fetch_changes(client: Client, council: str, versions: Iterable[str], me: str | None = None) -> list[str]:
    """Return the lines that the member `me` reads before these versions: what they change, and who objects."""
    answers = (client.get(f"/v1/councils/{council}/changes/{id}", list[str], member=me) for id in versions)
    return [reveal_text(line) for lines in answers for line in lines]


def format_title_change(before: str | None, after: str | None) -> list[str]:
    """Return a line with both titles, or nothing if `after` is None or the same."""
    return [] if after in (None, before) else [indent(f"Title: [-{before or ''}-] {{+{after}+}}")]


def format_version_changes(proposal: ProposalAnswer, before: VersionAnswer, after: VersionAnswer) -> list[str]:
    """Return the differences in title, text and subject, followed by the files if either version has any."""
    lines = format_title_change(get_title(proposal, before), get_title(proposal, after))
    lines += format_text_changes(before.text, after.text)
    if not lines:
        lines.append(indent("(The title and the text are the same.)"))
    if before.matter != after.matter:
        lines.append(indent(f"Subject: [-{before.matter or '(none)'}-] {{+{after.matter or '(none)'}+}}"))
    if before.files and not after.files:
        lines.append(indent("(It has no attached files.)"))
    return [*lines, *format_files(after.files)]


def format_suggested_changes(proposal: ProposalAnswer, suggestion: SuggestionAnswer) -> list[str]:
    """Return what a suggestion changes in the version on which it is based."""
    if suggestion.erased:
        return [indent("(The text that it changes was deleted.)")]
    base = proposal.get_version(suggestion.on)
    lines = format_title_change(get_title(proposal, base), suggestion.title)
    return lines + format_text_changes(base.text, suggestion.text) or [indent("(It changes nothing.)")]


def format_for_signing(proposal: ProposalAnswer, version: VersionAnswer) -> list[str]:
    """Return all that a signature on a version covers: its title, author, id, text, files and subject."""
    title = reveal_text(get_title(proposal, version) or "(title missing)")
    return [
        f"{title}: {clean_text(version.author.name)}'s text, version {short_id(version.version)}",
        *format_text(version),
        *([f"Subject: {reveal_text(version.matter)}"] if version.matter else []),
    ]


def describe_author(version: VersionAnswer) -> str:
    """Return the id and the author of a version: `bafyreib4x2k7qa by ana`."""
    return f"{short_id(version.version)} by {one_line(version.author.name, 30)}"


def format_assent_command(proposal: ProposalAnswer, version: VersionAnswer, label: str) -> str:
    """Return the command that agrees to exactly this version. A pipe gets one that does so in a script too.

    label: the name for the proposal in the command.
    """
    is_meant = version is proposal.get_text() is find_latest_version(proposal)
    command = f"moot assent {label}" + ("" if is_meant else f" --version {short_id(version.version)}")
    if is_meant or (version is proposal.get_text() and proposal.adopted is None):
        return suggest_answer(command, proposal.proposal)
    # The first version has the proposal's id, which stands for its present text.
    return command if version.version == proposal.proposal else suggest_answer(command, version.version)
