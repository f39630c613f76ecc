"""Say that the communes' answers have settled a federation's question, and when it ends. Pipes get none of this."""

import time
from collections.abc import Iterable
from typing import Final

from folkmoot.cli.actions.signing import is_node_stopped
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.formatting import one_line, print_lines
from folkmoot.cli.terminal.reader_language import terminal_language
from folkmoot.client import Client
from folkmoot.views.messages.ballots.ballot_ends import describe_early_end
from folkmoot.views.schemas.endorsements import AskedAnswer, EndorsementAnswer, EndorsementsAnswer

_DELIVERY_SECONDS: Final = 3.0
_POLL_SECONDS: Final = 0.2


def format_early_end(endorsement: EndorsementAnswer) -> str:
    """Return the sentences for a question that the communes have settled, and otherwise an empty text."""
    is_shown = endorsement.all_answered and is_read_at_terminal()
    return describe_early_end(terminal_language(), endorsing=True) if is_shown else ""


def show_early_ends(client: Client, councils: Iterable[str]) -> None:
    """Print each question of or to these councils (ids) that the communes have settled, and that has not ended yet."""
    if not is_read_at_terminal():
        return
    questions: list[EndorsementAnswer] = []
    for council in councils:
        found = client.get(f"/v1/councils/{council}/endorsements", EndorsementsAnswer)
        questions += [*found.waits, *(row.endorsement for row in found.asked)]
    for one in {one.ballot: one for one in questions}.values():
        if words := format_early_end(one):
            print_lines(["", f"{one_line(one.title)}: {words}"])


def show_end_after_answer(client: Client, row: AskedAnswer) -> None:
    """Print the early end, if the answer that a commune has just decided was the last.
    Wait briefly for its delivery.
    """
    if not is_read_at_terminal() or is_node_stopped():
        return
    path = f"/v1/councils/{row.endorsement.council}/endorsements/{row.endorsement.ballot}"
    limit = time.monotonic() + _DELIVERY_SECONDS
    while True:
        endorsement = client.get(path, EndorsementAnswer)
        missing = [one.council for one in endorsement.councils if one.state not in ("yes", "no", "abstain")]
        if endorsement.all_answered or missing not in ([], [row.council]) or time.monotonic() > limit:
            break
        time.sleep(_POLL_SECONDS)
    if words := format_early_end(endorsement):
        print_lines(words)
