"""The requests behind the founder's button that starts a federation. Its page is in `seat_applications`."""

from litestar import post
from litestar.params import JSONBody, RawBody

from folkmoot.api.routes.federation_start import submit_start
from folkmoot.views.queries.federation.federation_start import ask_for_offered_keys, plan_start
from folkmoot.views.schemas import Accepted
from folkmoot.views.schemas.federation_start import StartPlan
from folkmoot.web.operations import decode_batch
from folkmoot.web.visits import VisitDependency
from folkmoot_protocol.ids import parse_operation_id


@post("/c/{council:str}/start/plan", status_code=200)
async def draft_start(visit: VisitDependency, data: JSONBody[list[str]]) -> StartPlan:
    """Return what the founder signs to start with the communes whose ids are in the request."""
    await ask_for_offered_keys(visit.hall.local, visit.council)
    return plan_start(visit.hall.local, visit.council, [parse_operation_id(id) for id in data])


@post("/c/{council:str}/start", status_code=200, request_max_body_size=1 << 20, sync_to_thread=False)
def start_from_browser(visit: VisitDependency, body: RawBody) -> Accepted:
    """Store the founder's batch, a CBOR list of envelopes, whole or not at all.

    The rules for moving a hosted council do not apply: the founder's commune and its groups stay where they are.
    """
    if visit.hall.space is not None:
        visit.hall.space.check_operation("motion.move")
    submit_start(visit.hall.local, visit.council, decode_batch(visit, body))
    return Accepted()


ROUTES = [draft_start, start_from_browser]
