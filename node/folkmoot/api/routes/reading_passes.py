"""API routes for the passes with which a delegate's node reads the councils above."""

from typing import Any

from litestar import Request, get, post
from litestar.params import FromQuery, RawBody

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.api.routes.log import CborOperation, get_cbor_body
from folkmoot.support.reading_pass import parse_pass
from folkmoot.views.queries.federation.reading_passes import list_readings
from folkmoot.views.schemas.reading_passes import ReadingAnswer
from folkmoot_protocol.ids import parse_did_key


@get("/v1/reading-passes", sync_to_thread=False)
def list_reading_passes(local: NodeDependency, person: FromQuery[str | None] = None) -> list[ReadingAnswer]:
    """List the councils whose logs this node only gets with a delegate's reading pass.

    person: the `did:key` of the only delegate to list.
    """
    local.service.own_passes.ask_soon()
    return list(list_readings(local.service, None if person is None else parse_did_key(person)))


@post("/v1/reading-passes", status_code=200, operation_class=CborOperation, sync_to_thread=False)
def add_reading_pass(local: NodeDependency, request: Request[Any, Any, Any], body: RawBody) -> list[ReadingAnswer]:
    """Give this node a delegate's signed reading pass, or withdraw one, and list them all."""
    local.service.own_passes.add(parse_pass(get_cbor_body(request, body)))
    return list(list_readings(local.service, None))


ROUTES = [add_reading_pass, list_reading_passes]
