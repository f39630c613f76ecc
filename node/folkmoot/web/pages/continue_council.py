"""The pages on which a council or a federation that can no longer decide continues in a new one.

Any member can found one. That changes nothing in the old council, and everyone chooses whether to join.
"""

from typing import Annotated

import msgspec
from litestar import Response, get, post
from litestar.params import FromPath, JSONBody, RawBody
from litestar.response import Redirect

from folkmoot.engine.councils.continuation import copy_charter
from folkmoot.engine.councils.minimum_size import compute_minimum_size
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.queries.federation.seats import is_common_council
from folkmoot.views.queries.members.early_decisions import map_continued_councils
from folkmoot.views.schemas import Accepted
from folkmoot.web.admin.founding_draft import FoundingDraft, build_founding_draft
from folkmoot.web.components.successors import find_own_federation, list_early_decisions, list_successors
from folkmoot.web.pages.found_parent_council import store_founding
from folkmoot.web.pages.join_parent_council import build_joining_fields
from folkmoot.web.rendering import render_page
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.council.operations.kinds import Found, parse_body
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import MAX_ENVELOPE, decode_envelope


class NewSuccessor(msgspec.Struct, frozen=True):
    """The name of a new council, and how many people are expected in it, with its founder."""

    name: str
    people: Annotated[int, msgspec.Meta(ge=1)]


@get("/c/{council:str}/continue", sync_to_thread=False)
def show_continuation(visit: VisitDependency) -> Response[str]:
    """Show the councils that continue this one, and the form that founds another. Delegates go to their commune."""
    council = visit.council
    if (seat := council.head.seats.get(visit.me)) is not None:
        return Redirect(f"/c/{format_operation_id(seat.council)}/continue/{format_operation_id(council.id)}")
    _check_can_continue(visit)
    successors = list(list_successors(visit, council.id))
    invitations = (visit.service.find_envelope(one.council.id, one.code.invitation) for one in successors if one.code)
    return render_page(
        visit,
        "continue_council.html",
        "us",
        is_federation=False,
        old=council,
        old_id=format_operation_id(council.id),
        old_name=council.charter.name,
        successors=successors,
        early={one.id: list_early_decisions(visit, one.council, council) for one in successors},
        depths={one.operation.id: one.operation.depth for one in invitations if one},
        person=format_did_key(visit.person),
        is_hosted=visit.hall.room is not None,
    )


@get("/c/{council:str}/continue/{parent:str}", sync_to_thread=False)
def show_federation_continuation(visit: VisitDependency, parent: FromPath[str]) -> Response[str]:
    """Show the form that founds a federation in place of `parent`, and the steps that follow its start."""
    id = parse_operation_id(parent)
    if id not in visit.council.head.parents:
        raise AccessDenied
    return render_page(
        visit,
        "continue_council.html",
        "us",
        is_federation=True,
        old=find_own_federation(visit, id),
        old_id=parent,
        old_name=visit.names.council(id),
        successors=[one for one in list_successors(visit, id) if one.council.id in visit.council.head.parents],
        **build_joining_fields(visit),
    )


@get("/c/{council:str}/early", sync_to_thread=False)
def show_early_decisions(visit: VisitDependency) -> Response[str]:
    """Show what this council, which continues another, decided before the reader joined it."""
    old = map_continued_councils(visit.service, visit.council).get(visit.me)
    if old is None or not (decisions := list_early_decisions(visit, visit.council, old)):
        return Redirect(visit.path)
    return render_page(visit, "early_decisions.html", "now", decisions=decisions)


def _check_can_continue(visit: Visit) -> None:
    if visit.council.charter.chooses or visit.me in visit.council.head.seats:
        raise AccessDenied


@post("/c/{council:str}/continue/draft", status_code=200, sync_to_thread=False)
def draft_successor(visit: VisitDependency, data: JSONBody[NewSuccessor]) -> FoundingDraft:
    """Draft the operation that founds a council with this council's charter."""
    old = visit.council.charter
    name = collapse_spaces(data.name)
    reason = visit.names.language.gettext("Continues %(council)s", council=old.name)
    template = "commune" if is_common_council(visit.council) else old.template
    charter = copy_charter(old, name, compute_minimum_size(data.people), reason, template)
    return build_founding_draft(visit.hall.local, charter, listed=False)


@post("/c/{council:str}/continue/found", status_code=200, request_max_body_size=MAX_ENVELOPE)
async def submit_successor(visit: VisitDependency, body: RawBody) -> Accepted:
    """Accept the operation that founds a council to continue this one, with this node as its only teller.

    It must not list the node as the founder's, who would then count as the computer's owner.
    """
    _check_can_continue(visit)
    found = parse_body(decode_envelope(body).operation)
    if not isinstance(found, Found) or found.node or [one.node for one in found.tellers] != [visit.service.node]:
        raise AccessDenied
    await store_founding(visit, body, visit.council.id)
    return Accepted()


ROUTES = [show_continuation, show_federation_continuation, show_early_decisions, draft_successor, submit_successor]
