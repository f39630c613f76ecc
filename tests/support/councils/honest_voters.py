"""Let simulated members vote as they do on a node: only while it takes their vote, and with the fields
that it drafts.
"""

from types import SimpleNamespace

from folkmoot.errors import Refused
from folkmoot.views.queries.ballots.ballots import build_vote_draft
from folkmoot_protocol.ids import parse_operation_id
from tests.life.commune import MemoryService


def draft_vote(service, council, ballot, voter, choice):
    """Return the body of a plain vote and the operations that it needs, or None if the node refuses the vote."""
    try:
        draft = build_vote_draft(service, council, ballot, voter, None)
    except Refused:
        return None
    body = {"ballot": ballot.id, "revision": draft.revision, "choice": choice}
    if draft.replaces is not None:
        body["replaces"] = parse_operation_id(draft.replaces)
    return body, [parse_operation_id(id) for id in draft.needs]


def try_vote(net, name, who, ballot, choice, device=0):
    """Let `who` vote at one of the `Computers`. Return the vote's id, or None if that computer does not take it.

    ballot: its id.
    """
    computer = net[name]
    council = computer.council
    if not computer.on or ballot not in council.ballot_box.ballots:
        return None
    service = MemoryService(SimpleNamespace(council=council, said=[], clock=net.now + computer.ahead))
    voter = council.head.persons().get(who.key, b"")
    if (draft := draft_vote(service, council, council.ballot_box.ballots[ballot], voter, choice)) is None:
        return None
    body, needs = draft
    return net.say(name, who, "ballot.cast", body, *needs, device=device)
