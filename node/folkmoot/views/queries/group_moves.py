"""Track which private groups move along when their hosted council moves to a computer of its own.

The member who runs that computer could read a group there. So a group is only copied if one of its members registers
the computer as a node of the group, and the council's move waits until the groups have said whether they move too.
"""

from itertools import takewhile
from typing import Final, NamedTuple

import msgspec

from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.p2p import group_move
from folkmoot.views.queries.ballots.ballot_states import is_undecided
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.time_units import DAY_MS

_ANSWER_MS: Final = 7 * DAY_MS
"""The longest time for which a council's move waits for its groups, in ms."""
_FACT_NAME: Final = "groups move to"


class PlannedMove(msgspec.Struct, frozen=True):
    """The planned move of a council from the server that hosts it to a computer of its own.

    node: the key of the new computer.
    until: when the council stops waiting for its private groups to say whether they move too (ms).
    """

    council: bytes
    node: bytes
    until: int


class MoveBlockers(NamedTuple):
    """The reasons why a hosted council cannot move to its own computer yet: it waits for its members' private groups.

    until: when it stops waiting for groups that have not answered or are being copied (ms), or None if it waits for
        none.
    has_votes: whether a ballot is open in a group that moves with the council.
    """

    until: int | None = None
    has_votes: bool = False


def save_planned_move(service: CouncilService, council: bytes, node: bytes) -> None:
    """Record that a hosted council is to move from this server to the computer with the key `node`.

    This starts the period in which its private groups can say whether they move too. Recording the same move again
    does not restart it.
    """
    saved = _load_move(service)
    if saved is None or (saved.council, saved.node) != (council, node):
        service.save_fact(_FACT_NAME, msgspec.json.encode(PlannedMove(council, node, service.clock() + _ANSWER_MS)))


def expect_groups(service: CouncilService, council: bytes, nodes: list[tuple[bytes, tuple[str, ...]]]) -> None:
    """Store that a hosted council moves to this node, so that its old server may send the logs of its groups here.

    nodes: the key and the addresses of each node that has the council's log.
    """
    group_move.save_move_origin(service, council, nodes)


def _load_move(service: CouncilSource) -> PlannedMove | None:
    saved = service.load_fact(_FACT_NAME)
    return None if saved is None else msgspec.json.decode(saved, type=PlannedMove)


def find_planned_move(service: CouncilSource) -> PlannedMove | None:
    """Return the plan to move the council that this node hosts to a computer of its own, or None if there is none.

    Also return None until that computer is registered in the council as a member's or a teller's node.
    """
    move = _load_move(service)
    council = None if move is None else service.councils.get(move.council)
    if move is None or council is None or move.node not in council.head.listed():
        return None
    # No group is asked before the computer is registered, so their time to answer cannot begin earlier.
    until = max(move.until, _find_listing_time(council, move.node) + _ANSWER_MS)
    return msgspec.structs.replace(move, until=until)


def _find_listing_time(council: Council, node: bytes) -> int:
    """Return the time of the epoch since which a council lists a node, in ms, or 0 if it does not."""
    listing = list(takewhile(lambda link: node in link.nodes(), reversed(council.branch.links)))
    return council.time_of(listing[-1].operation) if listing else 0


def is_moving_along(group: Council, move: PlannedMove) -> bool:
    """Return whether `group` is a private group that moves with its hosted council to a new computer.

    It does if it lists that computer among its nodes, which lets the computer copy its log.
    """
    return group.charter.chooses and move.node in group.head.listed()


def get_staying_fact(move: PlannedMove, member: Membership) -> str:
    """Return the database key for a member's answer that their private group should stay when its council moves."""
    return f"stays:{move.node.hex()}:{format_operation_id(member)}"


def has_answered(service: CouncilSource, move: PlannedMove, group: Council, member: Membership) -> bool:
    """Return whether `member` no longer needs to be asked about moving a private group to a new computer.

    That is the case if the group is already set to move there with its council, or if this member has declined.
    """
    return is_moving_along(group, move) or service.load_fact(get_staying_fact(move, member)) is not None


def get_groups_status(local: NodeContext) -> MoveBlockers:
    """Return what delays the move of a hosted council from this server to a computer of its own.

    The move waits for its members' private groups to decide whether they move too, and for their open ballots.
    """
    service = local.service
    move = find_planned_move(service)
    if move is None:
        return MoveBlockers()
    groups = [council for council in service.councils.values() if council.charter.chooses]
    # Operations after the first copy are sent when the council's move is completed.
    moving = [group for group in groups if is_moving_along(group, move)]
    is_waiting = any(not local.network.had_copy(group.id, move.node) for group in moving) or any(
        not has_answered(service, move, group, member) for group in groups for member in group.head.members
    )
    has_votes = any(list_open_votes(service, group) for group in moving)
    return MoveBlockers(move.until if is_waiting and service.clock() < move.until else None, has_votes)


def list_open_votes(service: CouncilSource, council: Council) -> list[Ballot]:
    """List the ballots whose result the tellers (the counting computers) still have to sign.

    A council cannot move to another computer while it has any. Ballots that have failed are left out, since they
    decide nothing and may never get a signed result.
    """
    return [one for one in council.ballot_box.running.values() if is_undecided(service, council, one)]


def skips_groups(service: CouncilSource, council: Council, tellers: set[bytes]) -> bool:
    """Return whether a change of tellers would move a hosted council away and leave its private groups behind unasked.

    That is the case if the council has a teller on this server, this server has private groups, and the new tellers
    include neither this server nor the computer of the planned move. Always False for a council that consists only of
    councils.

    tellers: the keys of the nodes that would count the council's votes.
    """
    move = find_planned_move(service)
    if service.node in tellers or (move is not None and move.node in tellers):
        return False
    if not any(teller.node == service.node for teller in council.head.tellers):
        return False
    has_people = any(member.seat is None for member in council.head.members.values())
    return has_people and any(other.charter.chooses for other in service.councils.values())


def has_lost_its_server(service: CouncilSource, group: Council) -> bool:
    """Return whether a private group needs a new computer to count its votes, after moving here with its council.

    That is the case if all its tellers are on the former hosting server, which will never answer again.
    """
    return group.charter.chooses and {teller.node for teller in group.head.tellers} <= group_move.list_former_servers(
        service
    )
