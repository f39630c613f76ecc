"""Find the members of a commune who have yet to answer the votes above it."""

from typing import NamedTuple

from folkmoot.cli.actions.open_questions import fetch_answerable
from folkmoot.client import Client
from folkmoot.support.name_matching import find_by_name
from folkmoot.views.schemas import MemberAnswer
from folkmoot.views.schemas.asked import AskedItem, AskedLine
from folkmoot.views.schemas.pending import TurnAnswer


class MissingAnswers(NamedTuple):
    """A vote above that a commune's members can answer.

    end: until when they can, ms.
    members: those who are still asked.
    turn: what one of them is asked; None if no one is.
    """

    vote: AskedItem
    end: int
    members: list[MemberAnswer]
    turn: TurnAnswer | None


def list_missing_answers(client: Client, council: str, query: str | None = None) -> list[MissingAnswers]:
    """List the votes above a commune that take answers, with the members whose own lists of waiting items have them.

    query: the title of one vote, or the start of its id.
    """
    path = f"/v1/councils/{council}"
    people = [one for one in client.get(f"{path}/roll", list[MemberAnswer]) if not (one.sits or one.absent)]
    lines = [line for line in client.get(f"{path}/asked", list[AskedLine]) if line.open] if people else []
    if query is not None:
        lines = find_by_name(lines, query, lambda line: [line.title], lambda line: [line.id])
    votes = [vote for line in lines if (vote := fetch_answerable(client, council, line.id)) is not None]
    if not votes:
        return []
    waiting = [
        (member, turn)
        for member in people
        for turn in client.get(f"{path}/turns", list[TurnAnswer], membership=member.membership, each="true")
        if turn.section == "waiting" and "answer" in turn.can
    ]
    found = []
    for vote in votes:
        assert vote.answer_time is not None
        asked = {member.membership: turn for member, turn in waiting if turn.id == vote.id}
        members = [member for member in people if member.membership in asked]
        found.append(MissingAnswers(vote, vote.answer_time.end, members, next(iter(asked.values()), None)))
    return found
