"""Merge suggestions and other versions into a version of a proposal, for `moot amend --take`."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from folkmoot.cli.actions.discussion.proposals import get_title, list_bases, pick_change
from folkmoot.cli.terminal.formatting import clean_text, indent, short_id
from folkmoot.errors import Refused
from folkmoot.formats.texts.merge import merge_changes
from folkmoot.views.schemas import ProposalAnswer, VersionAnswer
from folkmoot.views.schemas.proposals import SuggestionAnswer


class TakenChange(NamedTuple):
    """A suggestion or version, with the version from which its changes are counted."""

    id: str
    author: str
    base: VersionAnswer
    title: str | None
    text: str


class MergedDraft(NamedTuple):
    """The result of a merge.

    title: None if it stays as it is.
    conflicts: lines that show both wordings of each conflict. The draft has the first one.
    """

    title: str | None
    text: str
    conflicts: list[str]
    renumbered: bool


def pick_changes(proposal: ProposalAnswer, base: VersionAnswer, queries: Sequence[str]) -> list[TakenChange]:
    """Return the changes that these ids name: versions, then suggestions, each in the order of the log.

    Raise `Refused` if one of them cannot be read.
    """
    picked = [pick_change(proposal, query) for query in queries]
    items: list[VersionAnswer | SuggestionAnswer] = [*proposal.versions, *proposal.suggestions]
    return [_build_change(proposal, base, item) for item in items if any(item is one for one in picked)]


def _build_change(proposal: ProposalAnswer, base: VersionAnswer, item: VersionAnswer | SuggestionAnswer) -> TakenChange:
    if isinstance(item, SuggestionAnswer):
        id = item.suggestion
        origin = proposal.get_version(item.on)
        title = item.title
    else:
        ours = {one.version for one in list_bases(proposal, base)}
        id = item.version
        title = get_title(proposal, item)
        # If the base was built on this version, it may have undone its change: take that change again.
        bases = list_bases(proposal, item)
        origin = next(one for one in bases[1:] or bases if one.version in ours)
    if item.erased:
        raise Refused(
            "erased", f"The text of {short_id(id)} was deleted, or the text that it changes, so it cannot be used."
        )
    if item.text is None:
        raise Refused(
            "text-missing", f"The text of {short_id(id)} has not arrived on this computer yet. Try again later."
        )
    return TakenChange(id, item.author.name, origin, None if title == get_title(proposal, origin) else title, item.text)


def merge_into(
    proposal: ProposalAnswer, base: VersionAnswer, changes: Sequence[TakenChange], title: str | None
) -> MergedDraft:
    """Apply changes to the version `base`. Raise `Refused` if its text cannot be read.

    title: the title that the user chose, which settles any conflict about it.
    """
    if base.text is None:
        raise Refused(
            "text-missing", "The text was deleted or has not arrived yet. Enter the whole new text with --file."
        )
    draft = merge_changes(base.text, [(change.base.text, change.text) for change in changes])
    conflicts = [
        line
        for question in draft.questions
        for line in _format_conflict(changes[question.change], "The text so far", question.ours, question.theirs)
    ]
    merged_title = old_title = get_title(proposal, base)
    for change in changes if title is None else ():
        if change.title in (None, merged_title):
            continue
        if merged_title == get_title(proposal, change.base):
            merged_title = change.title
        else:
            conflicts += _format_conflict(change, "The title so far", merged_title or "", change.title or "")
    return MergedDraft(
        title or (None if merged_title == old_title else merged_title), draft.text, conflicts, draft.renumbered
    )


def _format_conflict(change: TakenChange, heading: str, ours: str, theirs: str) -> Iterator[str]:
    yield f"{heading}:"
    yield indent(ours or "(nothing)")
    yield f"{clean_text(change.author)}'s wording, in {short_id(change.id)}:"
    yield indent(theirs or "(nothing)")
