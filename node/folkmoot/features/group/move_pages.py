"""Ask a group's members whether their group should follow when its council moves from a host to its own computer."""

from collections.abc import Iterator

from litestar import post
from litestar.params import FromQuery

from folkmoot.errors import Refused
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import group_moves
from folkmoot.views.queries.group_moves import PlannedMove
from folkmoot.views.schemas import Accepted
from folkmoot.web import hooks
from folkmoot.web.components.tellers.tellers import NodeKeyProof, find_teller_motion, is_signing_unfinished
from folkmoot.web.council_move import find_replacement
from folkmoot.web.hooks import AnswerForm
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


@hooks.list_own_questions.implement
def list_own_questions(visit: Visit) -> Iterator[AnswerForm]:
    """Yield a home page card for each of the reader's subgroups that is affected by a council's move to a new computer.

    Before the move, the card asks whether the subgroup should move too, or says that it will. Afterwards it says that
    the subgroup needs a new teller (vote-counting computer). That card stays until someone has proposed a new teller,
    and until the reader has finished any agreement to it that they began.
    """
    move = group_moves.find_planned_move(visit.service)
    language = get_reader(visit).language
    for group, me in visit.hall.list_device_memberships(visit.device):
        if not group.charter.chooses:
            continue
        name = collapse_spaces(group.charter.name)
        id = format_operation_id(group.id)
        if move is not None:
            council = visit.service.councils[move.council]
            context = {
                "id": f"move-{id}",
                "group": id,
                "computer": move.node.hex(),
                "keeper": PeopleNames(visit.service, council).administrator(move.node) or language.gettext("Someone"),
                "deadline": move.until if visit.service.clock() < move.until else None,
                "comes": group_moves.is_moving_along(group, move),
                "is_answered": group_moves.has_answered(visit.service, move, group, me),
            }
            title = (
                language.gettext("The group “%(name)s” moves along to the new computer.", name=name)
                if context["comes"]
                else language.gettext("Should the group “%(name)s” move along to the new computer?", name=name)
            )
            yield AnswerForm("group_move.html", context, title)
        elif group_moves.has_lost_its_server(visit.service, group):
            page = _find_teller_page(Visit(visit.hall, visit.browser, group, me, visit.device))
            if page is not None:
                title = language.gettext("The group “%(name)s” needs a new counting computer.", name=name)
                yield AnswerForm("group_moved.html", {"id": f"move-{id}", "page": page}, title)


def _find_teller_page(visit: Visit) -> str | None:
    """Return the path of the page on which the reader can help their group get a new teller (vote-counting computer).

    None if a motion for a new teller is open and has support, unless the reader's phone was interrupted while signing
    their agreement to it.
    """
    motion = find_teller_motion(visit)
    if motion is None:
        return f"{visit.path}/computers"
    is_unsupported = find_replacement(visit.council) is None
    return (
        f"{visit.path}/m/{motion}"
        if is_unsupported or is_signing_unfinished(visit, parse_operation_id(motion))
        else None
    )


def _get_move(visit: Visit) -> PlannedMove:
    move = group_moves.find_planned_move(visit.service)
    if move is None or not visit.council.charter.chooses:
        raise AccessDenied
    return move


@post("/c/{council:str}/groups/along", status_code=200)
async def take_group_along(visit: VisitDependency, shown: FromQuery[str] = "") -> NodeKeyProof:
    """Tell the computer to which the council moves to fetch this group, and return that computer's proof of its key.

    With the proof, the reader registers the computer in the group, so that it may keep a copy. Raises `Refused` if the
    computer does not answer, or if a member has chosen another one meanwhile.

    shown: the key of the computer about which the page asked, in hex.
    """
    move = _get_move(visit)
    if shown and shown != move.node.hex():
        raise Refused("tellers-changed", "That change of tellers is out of date.")
    ask_to_follow = visit.hall.ask_to_follow
    proof = None if ask_to_follow is None else await ask_to_follow(move.node, visit.council.id, visit.me)
    if proof is None:
        raise Refused("group-computer", "The new computer does not answer.")
    return NodeKeyProof(move.node.hex(), proof[0].hex(), proof[1])


@post("/c/{council:str}/groups/behind", status_code=200, sync_to_thread=False)
def leave_group_behind(visit: VisitDependency) -> Accepted:
    """Record that the signed-in member does not want this group to follow its council to a new computer.

    Any member of the group can still take it along.
    """
    service = visit.hall.local.service
    service.save_fact(group_moves.get_staying_fact(_get_move(visit), visit.me), b"1")
    service.signal_change()
    return Accepted()


ROUTES = hooks.page_routes.provide([leave_group_behind, take_group_along])
