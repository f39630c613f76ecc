"""Ask a person before she creates a second item with the name of an existing one. Scripts are not asked."""

from collections.abc import Callable, Iterable, Sequence
from typing import Final

from folkmoot.cli.actions.ballots.ballot_phrases import quoted_title
from folkmoot.cli.actions.ballots.ballot_selection import list_running_ballots
from folkmoot.cli.actions.signing import Signer
from folkmoot.cli.terminal.advice import name_council
from folkmoot.cli.terminal.confirmation import confirm
from folkmoot.cli.terminal.consent import get_consent, is_typed_by_person
from folkmoot.cli.terminal.formatting import short_id
from folkmoot.client import Client
from folkmoot.support.name_matching import is_whole_title
from folkmoot.views.schemas import CouncilLine, ProposalLine
from folkmoot.views.schemas.talks import TalkLine

SECOND_VOTE_QUESTION: Final = "Open a second vote?"


def confirm_second_item(
    noun: str, title: str, list_open: Callable[[], Iterable[tuple[str, str | None]]], show_command: str = "moot show"
) -> None:
    """Ask if an open item has this title. Raise `Refused` if the answer is no.

    noun: what the item is, such as `proposal`.
    list_open: returns the id and title of each open item. It is not called for a script.
    show_command: shows an item, given its id.
    """
    if not is_typed_by_person():
        return
    for id, existing in list_open():
        if existing is not None and is_whole_title(existing, title):
            lines = [
                f"Warning: the {noun} {quoted_title(existing)} already exists.",
                name_council(f"To see it: {show_command} {short_id(id)}"),
            ]
            _ask_once(lines, f"Create a second {noun}?")
            return


def confirm_second_proposal(signer: Signer, title: str) -> None:
    """Ask if a proposal with this title is neither adopted nor withdrawn."""

    def list_open() -> list[tuple[str, str | None]]:
        lines = signer.client.get(f"{signer.path}/proposals", list[ProposalLine])
        return [(line.proposal, line.title) for line in lines if line.state == "open"]

    confirm_second_item("proposal", title, list_open)


def confirm_second_talk(signer: Signer, title: str) -> None:
    """Ask if there is a talk with this title that is not hidden."""

    def list_open() -> list[tuple[str, str | None]]:
        lines = signer.client.get(f"{signer.path}/talks", list[TalkLine])
        return [(line.talk, line.title) for line in lines if not line.hidden]

    confirm_second_item("talk", title, list_open)


def describe_same_vote(signer: Signer, title: str) -> list[str]:
    """Return the warning that a vote with this title is running, or nothing."""
    for line in list_running_ballots(signer.client, signer.council.council):
        if line.is_undecided and is_whole_title(line.title, title):
            return [
                f"Warning: a vote called {quoted_title(line.title)} is already running. Each would have its own result.",
                name_council(f"To see it: moot ballot show {short_id(line.ballot)}"),
            ]
    return []


def confirm_second_vote(signer: Signer, title: str) -> None:
    """Ask if a vote with this title is running.

    `open_ballot` calls this. A command that signs something before that has to call it first.
    """
    if is_typed_by_person() and (lines := describe_same_vote(signer, title)):
        _ask_once(lines, SECOND_VOTE_QUESTION)


def confirm_second_council(connect: Callable[[], Client], name: str, replaces: str | None) -> None:
    """Ask if this computer has a council or federation with this name that is still in use.

    connect: returns the node's client. It is not called for a script.
    replaces: the id of a council that is founded again, whose name is meant to be the same.
    """
    if not is_typed_by_person():
        return
    for line in connect().get("/v1/councils", list[CouncilLine]):
        if line.members and not line.put_away and line.council != replaces and is_whole_title(line.name, name):
            lines = [
                f"Warning: {quoted_title(line.name)} already exists on this computer.",
                f"To see it: moot council show -c {short_id(line.council)}",
            ]
            _ask_once(lines, "Found a second one with that name?")
            return


def _ask_once(lines: Sequence[str], question: str) -> None:
    consent = get_consent()
    if question != consent.question and question not in consent.answered:
        confirm(lines, question)
        consent.answered.add(question)
