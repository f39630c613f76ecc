"""Rules and data for moving a hosted council to the group's own computer.

A browser on that computer passes the data in URLs: from the hosted council's page to the computer's own page, and back.
"""

import base64
from typing import TypeVar

import msgspec

from folkmoot.errors import Refused
from folkmoot.views.queries.group_moves import (
    find_planned_move,
    get_groups_status,
    has_lost_its_server,
    is_moving_along,
    list_open_votes,
    skips_groups,
)
from folkmoot.web.visits import Hall
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import Assent, TellersChange, parse_body
from folkmoot_protocol.log.operation import Operation

T = TypeVar("T")


class MovingCouncil(msgspec.Struct, frozen=True):
    """The data that a group's own computer needs in order to take over a council from the server that hosts it.

    council: the council's id.
    membership: the id of the member who registers the computer as their own.
    nodes: the nodes that have a copy of the council, each as (key, addresses).
    gateway: the invitation to the server that forwards phones' connections.
    page: the address to which the browser returns.
    """

    council: str
    name: str
    membership: str
    nodes: list[tuple[str, list[str]]]
    gateway: str
    page: str


class HomeComputer(msgspec.Struct, frozen=True):
    """The keys and addresses of the computer to which a council moves. All but addresses are hex.

    node, possession: the node's public key, and the proof that it holds the key.
    teller, teller_possession: the same for the key with which it signs counts.
    """

    node: str
    possession: str
    addresses: list[str]
    teller: str
    teller_possession: str


def format_move_text(data: object) -> str:
    """Return a `MovingCouncil` or `HomeComputer` as text that can be part of a web address."""
    return base64.urlsafe_b64encode(msgspec.json.encode(data)).decode()


def parse_move_text(text: str, kind: type[T]) -> T:
    """Decode the data that a URL carries while a hosted council moves to the group's own computer.

    This reverses `format_move_text`. Raise `Refused` if the text is damaged.

    kind: `MovingCouncil` or `HomeComputer`.
    """
    try:
        return msgspec.json.decode(base64.urlsafe_b64decode(text), type=kind)
    except ValueError as error:  # includes msgspec.ValidationError
        raise Refused(
            "move-text", "Part of the address is missing. Press the button on the other page again."
        ) from error


def is_counted_by_host(hall: Hall, council: Council) -> bool:
    """Return whether a server that hosts councils counts this one's votes."""
    tellers = {teller.node for teller in council.head.tellers}
    if hall.room is not None and hall.service.node in tellers:
        return True
    return any(map(hall.local.network.is_resting, tellers))


def find_replacement(council: Council) -> bytes | None:
    """Return the id of an open motion to change the tellers that at least one member supports, or None."""
    for motion in council.pending().motions.values():
        if isinstance(motion.effect, TellersChange) and motion.assents.keys() - motion.withdrawn:
            return motion.id
    return None


def check_move_rules(hall: Hall, operation: Operation) -> None:
    """Raise `Refused` if an operation would let a vote overlap with a hosted council's move to another computer.

    No vote can begin while members decide about the move, and the move cannot be decided while votes are open, so that
    no vote depends on two computers. This includes the subgroups that move with the council. The move also waits until
    all subgroups have said whether they move too. After the move, no vote can begin in a subgroup until it has a new
    teller.
    """
    if operation.kind not in ("ballot.open", "assembly.open", "motion.move", "motion.assent"):
        return
    council = hall.service.councils[operation.council]
    opens_vote = operation.kind in ("ballot.open", "assembly.open")
    if has_lost_its_server(hall.service, council):
        if opens_vote:
            raise Refused("group-uncounted", "No vote can begin until the group has a new counting computer.")
        return  # Open votes will never end, so the new teller cannot wait for them.
    if not is_counted_by_host(hall, council):
        return
    if opens_vote:
        move = find_planned_move(hall.service)
        if move is not None and is_moving_along(council, move):
            council = hall.service.councils[move.council]
        if find_replacement(council) is not None:
            raise Refused("moving", "No vote can begin while the members decide about another counting computer.")
        return
    body = parse_body(operation)
    motion = council.pending().motions.get(body.motion) if isinstance(body, Assent) else body
    effect = getattr(motion, "effect", None)
    if not isinstance(effect, TellersChange):
        return
    if council.charter.chooses and hall.room is not None:
        raise Refused("group-alone", "A group can only move together with its council.")
    if skips_groups(hall.service, council, {teller.node for teller in effect.tellers}):
        raise Refused("group-unasked", "The groups have to be asked before the council leaves this server.")
    groups = get_groups_status(hall.local)
    is_ours = (move := find_planned_move(hall.service)) is not None and move.council == council.id
    if list_open_votes(hall.service, council) or (is_ours and groups.has_votes):
        raise Refused("moving-votes", "Another computer can only take over once all votes have ended.")
    if is_ours and groups.until is not None:
        raise Refused(
            "group-moving", "Some groups have not said whether they are moving too, or are still being copied."
        )
