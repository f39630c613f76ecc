"""The routes for monitoring programs: `/health` says whether the node works, and `/metrics` serves Prometheus."""

from litestar import Response, get

from folkmoot.api.metrics import CONTENT_TYPE, format_metrics
from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.views.schemas.maintenance import HealthAnswer


@get("/health", sync_to_thread=False, security=[{}])
def health(local: NodeDependency) -> Response[HealthAnswer]:
    """Return whether the node works: 200, or 503 with the reason. Needs no token, and says nothing else."""
    trouble = local.service.disk.failure_reason
    answer = HealthAnswer(ok=trouble is None, rule=None if trouble is None else "store", message=trouble)
    return Response(answer, status_code=200 if answer.ok else 503)


@get("/metrics", sync_to_thread=False, media_type=CONTENT_TYPE)
def metrics(local: NodeDependency) -> Response[bytes]:
    """Return Prometheus metrics, which docs/reference/files.md describes."""
    return Response(format_metrics(local), media_type=CONTENT_TYPE)


ROUTES = [health, metrics]
