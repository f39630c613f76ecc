"""API routes that plan the start of a federation, and store the founder's batch whole or not at all."""

from collections.abc import Sequence
from typing import Any, Final

from litestar import Request, get, post
from litestar.params import FromPath, FromQuery, RawBody

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.api.routes.log import CborOperation, get_cbor_body
from folkmoot.api.routes.signed_operations import check_signed, check_takes_texts, raise_if_rejected
from folkmoot.engine.context import NodeContext
from folkmoot.views.queries.federation.federation_start import ask_for_offered_keys, plan_start
from folkmoot.views.queries.federation.start_checks import check_start
from folkmoot.views.schemas import Accepted
from folkmoot.views.schemas.federation_start import StartPlan
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.log.operation import MAX_ENVELOPE, decode_envelope

_PATH: Final = "/v1/councils/{council:str}/start"


def submit_start(local: NodeContext, council: Council, envelopes: Sequence[bytes]) -> None:
    """Store the operations that start a federation, or raise `Refused` and store none.

    Nothing here yields to another task, so the teller signs the epoch that was checked.
    """
    batch = [decode_envelope(data) for data in envelopes]
    raise_if_rejected(*(check_signed(local.service, envelope) for envelope in batch))
    if batch and all(envelope.operation.id in council for envelope in batch):
        return  # The client sends it again if the answer was lost.
    for envelope in batch:
        check_takes_texts(local, envelope.operation)
    check_start(local, council, batch)
    outcomes = local.service.submit_at_once(batch)
    local.arrival_counts.note_submitted(outcomes)
    raise_if_rejected(*outcomes)


@get(_PATH)
async def get_start_plan(
    local: NodeDependency, council: FromPath[str], only: FromQuery[str | None] = None
) -> StartPlan:
    """Return what the founder of a federation signs to choose its tellers, seat the applicants and leave.

    The node first asks the offered computers for their keys, which takes some seconds at most.

    only: the ids of the councils to seat, separated by commas. The default is all that can get a seat.
    """
    chosen = [parse_operation_id(id) for id in only.split(",")] if only else None
    await ask_for_offered_keys(local, local.get_council(council))
    return plan_start(local, local.get_council(council), chosen)


@post(_PATH, status_code=200, request_max_body_size=MAX_ENVELOPE, operation_class=CborOperation, sync_to_thread=False)
def start_federation(
    local: NodeDependency, request: Request[Any, Any, Any], council: FromPath[str], body: RawBody
) -> Accepted:
    """Start a federation with a list of envelopes as canonical CBOR, each of which builds on the one before it.

    They are a `motion.move` for each of the plan's effects, and then the founder's `member.leave`. The node stores all
    or none. It refuses them if the plan has changed, or if the epoch would contain a lapse or a further decision.
    """
    value = decode(get_cbor_body(request, body), MAX_ENVELOPE)
    if type(value) is not list or any(type(item) is not bytes for item in value):
        raise Malformed("operations", "The body must be a list of envelopes.")
    submit_start(local, local.get_council(council), value)
    return Accepted()


ROUTES = [get_start_plan, start_federation]
