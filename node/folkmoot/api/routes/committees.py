"""API routes for committees: who may decide on what, what they decided, and the state after pending decisions."""

from litestar import get
from litestar.params import FromPath

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.views.queries.motions import committees
from folkmoot.views.schemas.committees import ComingAnswer, CommitteeAnswer


@get("/v1/councils/{council:str}/committees", sync_to_thread=False)
def list_committees(local: NodeDependency, council: FromPath[str]) -> list[CommitteeAnswer]:
    """List the council's committees with their remits, members and decisions. Dissolved ones come last."""
    return committees.list_committees(local.service, local.get_council(council))


@get("/v1/councils/{council:str}/coming", sync_to_thread=False)
def what_is_coming(local: NodeDependency, council: FromPath[str]) -> ComingAnswer:
    """Return a council's offices, committees and other rules, as they will be once all decisions have taken effect."""
    return committees.build_coming_state(local.service, local.get_council(council))


ROUTES = [list_committees, what_is_coming]
