"""Choose the communes' approval among the votes that a text's title fits."""

from collections.abc import Callable
from typing import TypeVar

from folkmoot.cli.actions.ballots.ballot_selection import pick_vote
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.client import Client
from folkmoot.support.name_matching import is_whole_title
from folkmoot.views.schemas import Resolved
from folkmoot.views.schemas.ballots import BallotAnswer

_T = TypeVar("_T")


def pick_decisive_vote(client: Client, council: str | None, query: str) -> Resolved:
    """Do what `pick_vote` does, but let the title of a text in force stand for its approval."""
    return pick_vote(
        client, council, query, narrow=lambda votes: prefer_approval(client, query, votes, lambda one: one.id)
    )


def prefer_approval(client: Client, query: str, votes: list[_T], get_id: Callable[[_T], str]) -> list[_T]:
    """Return those of `votes` that brought the text with the title `query` into force. If there are none, return all.

    A script gets all, since it has to name one vote.
    """
    if len(votes) < 2 or not is_read_at_terminal():
        return votes
    approvals = set()
    proposals = client.get("/v1/resolve", list[Resolved], what=query, kind="proposal")
    for proposal in (one for one in proposals if is_whole_title(one.title, query)):
        for vote in client.get("/v1/resolve", list[Resolved], what=query, council=proposal.council, kind="ballot"):
            if vote.kind == "ballot.open":
                asked = client.get(f"/v1/councils/{vote.council}/ballots/{vote.id}", BallotAnswer).endorsement
                if asked is not None and asked.proposal == proposal.id and asked.state == "in force":
                    approvals.add(asked.ballot)
    return [vote for vote in votes if get_id(vote) in approvals] or votes
