"""Find the item that a person names, whether it is open or not. `moot show` and `moot vote` share this search."""

from collections.abc import Sequence
from typing import NamedTuple

from folkmoot.cli.actions.federation.asked import find_asked
from folkmoot.cli.actions.open_questions import find_motions
from folkmoot.cli.terminal.advice import is_read_at_terminal
from folkmoot.cli.terminal.selection import PROPOSAL_KINDS, pick_council, pick_match, pick_operation
from folkmoot.client import Client
from folkmoot.errors import Refused
from folkmoot.support.name_matching import LATEST_WORDS, is_whole_title, normalized_name
from folkmoot.views.schemas import CouncilLine, RequestAnswer, Resolved
from folkmoot.views.schemas.asked import AskedItem
from folkmoot.views.schemas.ballots import BallotAnswer


class LoggedItem(NamedTuple):
    """An operation, and the council whose log has it."""

    operation: Resolved
    line: CouncilLine


class ItemAbove(NamedTuple):
    """A federation's question or proposal, and the council whose members read it."""

    asked: AskedItem
    line: CouncilLine


def pick_item(client: Client, council: str | None, query: str, *, above: bool = True) -> LoggedItem | ItemAbove:
    """Return what `query` names. Raise `Refused` if there is nothing, or if the choice is unclear.

    Ids and titles come first, then the items of federations, and last the words of motions and the names of applicants.

    council: the name or id after `-c`.
    above: whether to look for an `ItemAbove`.
    """
    chosen = None
    try:
        chosen = pick_council(client, council, query)
        return LoggedItem(pick_titled(client, chosen.council, query), chosen)
    except Refused as refused:
        if refused.rule != "id-unknown":
            raise
        lines = [pick_council(client, council)] if council else client.get("/v1/councils", list[CouncilLine])
        if above and (item := _find_above(client, lines, query, chosen)):
            return item
        visible = [line for line in lines if not line.put_away] or lines
        match = pick_match(_list_untitled(client, visible, query), query, refused)
        return LoggedItem(match, pick_council(client, match.council))


def pick_titled(client: Client, council: str, query: str) -> Resolved:
    """Return the operation with this id or title in the council with the id `council`, or raise `Refused`."""
    return pick_operation(client, query, council, prefer_open=True, narrow=lambda found: _drop_endorsing(client, found))


def _drop_endorsing(client: Client, matches: list[Resolved]) -> list[Resolved]:
    """At a terminal, leave out the ballots in which member councils endorse a proposal that matches too."""
    proposals = {match.id for match in matches if match.kind in PROPOSAL_KINDS}

    def is_endorsing(match: Resolved) -> bool:
        asked = client.get(f"/v1/councils/{match.council}/ballots/{match.id}", BallotAnswer).endorsement
        return asked is not None and asked.proposal in proposals

    if not proposals or not is_read_at_terminal():
        return matches
    return [match for match in matches if match.kind != "ballot.open" or not is_endorsing(match)]


def _find_above(
    client: Client, lines: Sequence[CouncilLine], query: str, chosen: CouncilLine | None
) -> ItemAbove | None:
    """Return the item above one of these councils that `query` names, if any. The chosen council is preferred."""
    found = [
        ItemAbove(asked, line)
        for line in lines
        if line.current and not line.reads and (asked := find_asked(client, line.council, query))
    ]
    found = [one for one in found if chosen and one.line.council == chosen.council] or found
    if len(found) > 1:
        raise Refused("council-several", "Several of your councils can read this. Name the one you mean with -c NAME.")
    return found[0] if found else None


def _list_untitled(client: Client, lines: Sequence[CouncilLine], query: str) -> list[Resolved]:
    """List the open motions that `query` names, or else the requests to join, or else the motions that have ended."""
    if normalized_name(query) in LATEST_WORDS:
        return []
    motions = [motion for line in lines for motion in find_motions(client, line.council, query)]
    requests = [
        Resolved(one.request, line.council, "council.request", author=one.name, time=one.time)
        for line in lines
        for one in client.get(f"/v1/councils/{line.council}/requests", list[RequestAnswer])
        if is_whole_title(one.name, query)
    ]
    return [motion for motion in motions if motion.open] or requests or motions
