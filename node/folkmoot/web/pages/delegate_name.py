"""The route that plans the name which a delegate gives a federation."""

import msgspec
from litestar import post
from litestar.params import FromPath, JSONBody

from folkmoot.views.queries.federation.delegate_names import plan_delegate_name
from folkmoot.views.schemas.delegate_names import DelegateNamePlan
from folkmoot.web.visits import VisitDependency
from folkmoot_protocol.ids import parse_operation_id


class NameAsked(msgspec.Struct, frozen=True):
    """The name to give, or None to give none."""

    name: str | None


@post("/c/{council:str}/delegate-name/{parent:str}", status_code=200, sync_to_thread=False)
def draft_delegate_name(visit: VisitDependency, parent: FromPath[str], data: JSONBody[NameAsked]) -> DelegateNamePlan:
    """Return what the reader has to sign in order to give a parent council her name, or to withdraw it."""
    return plan_delegate_name(visit.service, visit.council, parse_operation_id(parent), visit.person, data.name)


ROUTES = [draft_delegate_name]
