"""The API routes of plug-ins."""

from typing import Any

import msgspec
from litestar import MediaType, Request, Response, get
from litestar.params import FromPath

from folkmoot.api.routes import hooks
from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.errors import Refused
from folkmoot.features.plugins.queries import CouncilView
from folkmoot.plugins.interface import NotFound
from folkmoot.plugins.loading import load_plugins, run_isolated


@get("/v1/councils/{council:str}/plugins/{route:path}", sync_to_thread=False)
def call_plugin(
    local: NodeDependency, request: Request[Any, Any, Any], council: FromPath[str], route: FromPath[str]
) -> Response[Any]:
    """Return the JSON of a plug-in's route. `route` is its domain and its path, such as `org.example.seeds/offers`."""
    domain, _, rest = route.strip("/").partition("/")
    state = local.get_council(council)
    loaded = load_plugins().loaded.get(domain)
    if loaded is None:
        raise Refused("unknown-plugin", f"This node runs no plug-in {domain}. To list its plug-ins: moot node status")
    routes = loaded.plugin.declarations.routes
    if (function := routes.get(f"/{rest}")) is None:
        raise Refused("unknown-route", f"{domain} has no route /{rest}. Its routes are: {', '.join(routes) or 'none'}.")
    view = CouncilView(local.service, state, loaded.plugin)
    query = dict(request.query_params.items())

    def encode_answer() -> bytes:
        return msgspec.json.encode(function(view, query))

    try:
        answer = run_isolated(local.service.faults, loaded.plugin, f"route /{rest}", encode_answer, NotFound)
    except NotFound as error:
        raise Refused("unknown-entry", str(error) or f"{domain} did not find that.") from error
    if answer is not None:
        return Response(answer, media_type=MediaType.JSON)
    message = f"The plug-in {domain} failed. The node's log has the details."
    return Response({"rule": "plugin-fault", "message": message}, status_code=500)


ROUTES = hooks.api_routes.provide([call_plugin])
