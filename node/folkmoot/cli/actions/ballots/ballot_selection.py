"""Find the ballot that a command names by title or id, and list those that are running."""

from collections.abc import Callable

from folkmoot.cli.actions.ballots.ballot_phrases import quoted_title
from folkmoot.cli.terminal.formatting import now_ms, short_id
from folkmoot.cli.terminal.selection import BALLOT_KINDS, pick_operation
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.support.name_matching import LATEST_WORDS, is_whole_title, normalized_name
from folkmoot.views.schemas import Resolved
from folkmoot.views.schemas.ballots import BallotLine


def list_running_ballots(client: Client, council: str) -> list[BallotLine]:
    """Return the ballots that have no result yet, the next deadline first."""
    # `since` leaves out the ballots that have already ended.
    lines = client.get(f"/v1/councils/{council}/ballots", list[BallotLine], since=now_ms())
    return [line for line in lines if line.state in ("waiting", "open", "closed")]


def pick_vote(
    client: Client,
    council: str | None,
    query: str,
    *,
    prefer_open: bool = False,
    narrow: Callable[[list[Resolved]], list[Resolved]] = list,
) -> Resolved:
    """Return the ballot that `query` names by title or id. Of two with that title, a vote at an assembly comes last.

    council: the id of the council to search, or None for all.
    narrow: as for `pick_operation`.
    """
    try:
        matches = client.get("/v1/resolve", list[Resolved], what=query, council=council, kind="ballot")
        if normalized_name(query) in LATEST_WORDS or all(is_whole_title(match.title, query) for match in matches):
            return pick_operation(client, query, council, ("ballot.open",), prefer_open=prefer_open, narrow=narrow)
    except Refused as refused:
        if refused.rule != "id-kind":
            raise
    return pick_operation(client, query, council, BALLOT_KINDS, prefer_open=prefer_open, narrow=narrow)


def pick_ballot(client: Client, council: str, query: str | None, *, prefer_open: bool = False) -> str:
    """Return the id of the ballot that `query` names by title or id, or of the only running one if it is None.

    prefer_open: if several ballots have the same title, choose the only open one.
    """

    if query is not None:
        return pick_vote(client, council, query, prefer_open=prefer_open).id
    running = [line for line in list_running_ballots(client, council) if line.is_undecided]
    if len(running) != 1:
        titles = ", ".join(f"{quoted_title(line.title)} ({short_id(line.ballot)})" for line in running)
        summary = f"{len(running)} votes are open ({titles})" if running else "No vote is open"
        raise Refused("ballot-which", f"{summary}. Name the one you mean. To see all: moot ballot list --all")
    return running[0].ballot
