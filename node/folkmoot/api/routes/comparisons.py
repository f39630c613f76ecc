"""The API route that compares what a checked file claims with this node's copies of councils."""

from typing import Final

from litestar import post
from litestar.params import JSONBody

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.views.queries.comparisons import compare_claims, list_own_councils
from folkmoot.views.schemas.comparisons import ComparisonAsked, CouncilComparison
from folkmoot_protocol.ids import parse_did_key

_MAX_BYTES: Final = 16 << 20
"""Enough for the claims of a log with 100,000 epochs."""


@post("/v1/comparisons", status_code=200, request_max_body_size=_MAX_BYTES, sync_to_thread=False)
def compare(local: NodeDependency, data: JSONBody[ComparisonAsked]) -> list[CouncilComparison]:
    """Compare the ids and digests in a log, a certificate, an assembly's proof or a trace with this node's copies.

    The answer has one item for each council in the request. Nothing is stored, and no signature is checked.
    """
    service = local.service
    own = list_own_councils(service, set(map(parse_did_key, data.people)))
    return [compare_claims(service, claims, service.councils, own) for claims in data.councils]


ROUTES = [compare]
