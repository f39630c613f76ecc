"""Warn members and their delegate at a terminal where answers to a question from above may not count."""

from collections import defaultdict
from collections.abc import Container, Mapping

from folkmoot.cli.actions.answer_hints import suggest_command
from folkmoot.cli.terminal.advice import make_pasteable
from folkmoot.cli.terminal.formatting import one_line, print_notes, short_id
from folkmoot.cli.terminal.reader_language import terminal_reader
from folkmoot.client import Client
from folkmoot.views.messages.overview import describe_pending_item
from folkmoot.views.schemas.asked import AskedItem
from folkmoot.views.schemas.pending import TurnAnswer

_PAGES_ABOVE = ("question/", "federation/")
"""The pages to which the notes on a question from above lead."""


def describe_deciding_votes(item: AskedItem | None, council: str) -> list[str]:
    """Return a line for each vote of the council with this id that could decide its answer to a question."""
    return [
        "We are also holding a vote that can decide our answer. An answer to this question does not count in it. "
        f"To see that vote: moot show {short_id(id)} -c {short_id(council)}"
        for id in (item.deciding_votes if item else ())
    ]


def show_answer_warnings(client: Client, council: str, members: Mapping[str, str]) -> None:
    """Print these members' notes on questions from above on standard error, each once, with whom it is for.

    members: membership id -> name.
    """
    readers = defaultdict[tuple[str, str], list[str]](list)
    for member, name in members.items():
        for turn in client.get(f"/v1/councils/{council}/turns", list[TurnAnswer], membership=member, notes="true"):
            if turn.kind == "assent-note" and turn.page.startswith(_PAGES_ABOVE):
                readers[turn.title or short_id(turn.id), turn.words].append(name)
    print_notes([_format_note(", ".join(sorted(names)), *note) for note, names in sorted(readers.items())])


def show_second_requests(
    client: Client, parent: str, delegates: Mapping[str, str], ballots: Container[str], council_option: str
) -> None:
    """Print on standard error where a delegate is asked to vote again in one of a parent council's `ballots`.

    delegates: membership id -> name.
    council_option: the option that selects the parent in a command, such as ` -c Valley`.
    """
    for seat, name in delegates.items():
        for turn in client.get(f"/v1/councils/{parent}/turns", list[TurnAnswer], membership=seat):
            if turn.kind == "vote-again" and turn.id in ballots:
                words = describe_pending_item(turn, terminal_reader()).words
                command = suggest_command(turn, council_option)
                print_notes(
                    [_format_note(name, turn.title or short_id(turn.id), words), make_pasteable(f"  {command}")]
                )


def _format_note(names: str, title: str, words: str) -> str:
    return f"For {names}, about '{one_line(title, 200)}': {one_line(words, 2000)}"
