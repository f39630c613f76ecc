"""The page on which the members of a hosted council move it to a computer of their own."""

import hmac
from urllib.parse import quote

from litestar import Response, get, post
from litestar.params import FromQuery, JSONBody
from msgspec import Struct, json

from folkmoot.engine.councils.continuation import find_predecessor
from folkmoot.errors import Refused
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.tellers.key_checks import check_keys
from folkmoot.views.messages.tellers.tellers import describe_handover
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.councils import list_invitation_addresses
from folkmoot.views.queries.group_moves import get_groups_status, list_open_votes, save_planned_move
from folkmoot.web.components.tellers.tellers import TellerOffer, is_handover_to
from folkmoot.web.council_move import HomeComputer, MovingCouncil, find_replacement, format_move_text, parse_move_text
from folkmoot.web.rendering import render_page
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.council.operations.kinds import TellerKeys, node_message
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import NODE_DOMAIN, verify

_TAKEOVER_URL = "http://localhost:4749/bring?council="
"""The address of the page on which the group's own computer takes over a hosted council.

The data about the council is added at the end. The page opens on the computer whose browser requests it.
"""
_ANSWER_MARK = "?computer="
"""What that computer puts between the address to which it returns and its keys.

That address ends with the reader's code, so computers of all versions return the code, this mark, and their keys.
"""


class HomeComputerText(Struct, frozen=True):
    """The keys and addresses of the computer to which the council moves, as text (`format_move_text`)."""

    text: str


@get("/c/{council:str}/move")
async def show_move(visit: VisitDependency, computer: FromQuery[str] = "") -> Response[str]:
    """Show the next step of moving a hosted council to the group's own computer.

    computer: that computer's answer (see `_ANSWER_MARK`), when its page sends the browser back here.
    """
    room = visit.hall.room
    council = visit.council
    home = _load_computer(visit)
    if room is None or council.charter.chooses:
        raise AccessDenied
    is_copied = home is not None and visit.hall.local.network.has_copy(council.id, bytes.fromhex(home.node))
    tellers = [] if home is None else [_read_teller(home)]
    if is_copied:
        await visit.service.teller_keys.ask(tellers)
    others = [
        other
        for other in visit.service.councils.values()
        if other is not council
        and not other.charter.chooses
        and any(teller.node == visit.service.node for teller in other.head.tellers)
    ]
    return render_page(
        visit,
        "moving_home.html",
        "us",
        allowed=bool(room.move),
        is_successor=find_predecessor(visit.service, council) is not None,
        votes=[find_ballot_title(visit.service, council, ballot) for ballot in list_open_votes(visit.service, council)],
        others=[collapse_spaces(other.charter.name) for other in others],
        bring=_TAKEOVER_URL + quote(format_move_text(_build_move(visit, room.move))),
        answer=computer if _has_reader_asked(visit, computer) else "",
        known=home is not None,
        shown="" if home is None else _identify_computer(home),
        copied=is_copied,
        tellers=[{"key": one.key, "node": one.node} for one in tellers],
        key_check=check_keys(visit.service, council, [(one.key, one.node) for one in tellers]),
        happens=describe_handover(council.head.profile, "1", visit.names.language),
        asked=_find_motion(visit),
        groups=get_groups_status(visit.hall.local),
    )


def _build_move(visit: Visit, gateway: str) -> MovingCouncil:
    nodes = list_invitation_addresses(visit.service, visit.council, visit.hall.local.network)
    return MovingCouncil(
        format_operation_id(visit.council.id),
        collapse_spaces(visit.council.charter.name),
        format_operation_id(visit.me),
        [(node.hex(), list(addresses)) for node, addresses in nodes],
        gateway,
        f"{visit.hall.public_address.origin}{visit.path}/move?computer={_derive_code(visit)}",
    )


def _derive_code(visit: Visit) -> str:
    """Return a secret that only the reader's page contains, and that survives a restart."""
    return hmac.digest(visit.hall.local.keys.host_seed, b"folkmoot move 1\n" + visit.me, "sha256").hex()


def _has_reader_asked(visit: Visit, answer: str) -> bool:
    """Return whether a computer answers the reader's own request.

    Otherwise a link could make them register its sender's computer as theirs, which could then read everything.
    """
    code, _, _ = answer.rpartition(_ANSWER_MARK)
    return hmac.compare_digest(code.encode(), _derive_code(visit).encode())


def _get_fact_name(visit: Visit) -> str:
    return f"moves to:{visit.council.id.hex()}"


def _load_computer(visit: Visit) -> HomeComputer | None:
    saved = visit.hall.local.service.load_fact(_get_fact_name(visit))
    return None if saved is None else json.decode(saved, type=HomeComputer)


def _read_teller(home: HomeComputer) -> TellerKeys:
    return TellerKeys(bytes.fromhex(home.teller), bytes.fromhex(home.node), bytes.fromhex(home.teller_possession))


def _identify_computer(home: HomeComputer) -> str:
    return f"{home.node}-{home.teller}"


def _find_motion(visit: Visit) -> str | None:
    motion = find_replacement(visit.council)
    return None if motion is None else format_operation_id(motion)


def _is_offered_to_reader(visit: Visit, home: HomeComputer) -> bool:
    """Return whether a computer has agreed to be the reader's. Anyone else could give it a teller's key of theirs."""
    try:
        node = _read_teller(home).node
        return verify(node, NODE_DOMAIN, node_message(visit.me, node), bytes.fromhex(home.possession))
    except ValueError:
        return False


@post("/c/{council:str}/move/computer", status_code=200, sync_to_thread=False)
def choose_home_computer(visit: VisitDependency, data: JSONBody[HomeComputerText]) -> HomeComputer:
    """Store to which computer a hosted council is to move, and return that computer's public keys and addresses.

    A member needs them to register the computer as a node of the council.
    """
    if visit.hall.room is None or visit.council.charter.chooses:
        raise AccessDenied
    _, _, keys = data.text.rpartition(_ANSWER_MARK)
    home = parse_move_text(keys, HomeComputer)
    if not visit.hall.room.move or not _is_offered_to_reader(visit, home):
        raise AccessDenied
    visit.hall.local.service.save_fact(_get_fact_name(visit), json.encode(home))
    save_planned_move(visit.hall.local.service, visit.council.id, bytes.fromhex(home.node))
    return home


@post("/c/{council:str}/move", status_code=200, sync_to_thread=False)
def offer_home_computer(visit: VisitDependency, shown: FromQuery[str] = "") -> TellerOffer:
    """Return the data for a motion that the group's own computer counts the votes in place of the hosting server.

    Raises `Refused` until that computer has a full copy of the council, or if a member has chosen another one.

    shown: the result of `_identify_computer` for the computer on the page.
    """
    home = _load_computer(visit)
    council = visit.council
    if home is None or not visit.hall.local.network.has_copy(council.id, bytes.fromhex(home.node)):
        raise Refused("move-copy", "That computer does not have a copy of everything yet.")
    if shown and shown != _identify_computer(home):
        raise Refused("tellers-changed", "That change of tellers is out of date.")
    motion = council.pending().motions.get(find_replacement(council) or b"")
    key = bytes.fromhex(home.teller)
    check_keys(visit.service, council, [(key, bytes.fromhex(home.node))]).refuse_yes()
    return TellerOffer(
        format_operation_id(motion.id) if motion is not None and is_handover_to(motion.effect, key) else "",
        "1",
        home.teller,
        home.node,
        home.teller_possession,
        home.addresses,
        council.head.tellers_digest().hex(),
    )


ROUTES = [choose_home_computer, offer_home_computer, show_move]
