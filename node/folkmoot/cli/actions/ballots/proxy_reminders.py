"""Remind a proxy at a terminal of the votes that only the assembly's page can cast."""

from folkmoot.cli.terminal.formatting import clean_text, print_notes
from folkmoot.client import Client
from folkmoot.views.schemas.ballots import BallotAnswer
from folkmoot.views.schemas.pending import TurnAnswer


def remind_proxy(client: Client, answer: BallotAnswer, membership: str) -> None:
    """Name the members for whom someone who has voted still has to vote, if there are any."""
    if not isinstance(answer.needed_turnout, str):  # Only the votes of an assembly have one.
        return
    items = client.get(f"/v1/councils/{answer.council}/turns", list[TurnAnswer], membership=membership, each="true")
    for item in items:
        if item.id == answer.ballot and item.kind == "proxy-vote":
            names = clean_text(item.words)
            print_notes(f"You have not voted on behalf of {names} yet. To do that on the assembly's page: moot hall")
