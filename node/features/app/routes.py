"""API routes for what people posted with a council's apps, which are HTML files that members share."""

from litestar import get
from litestar.params import FromPath

from node.api.routes.dependencies import NodeDependency
from node.errors import Refused
from node.features.app import queries as given
from node.features.app.schemas import AppEntryAnswer
from protocol.ids import parse_operation_id


@get("/v1/councils/{council:str}/apps/{proposal:str}", sync_to_thread=False)
def app_entries(local: NodeDependency, council: FromPath[str], proposal: FromPath[str]) -> list[AppEntryAnswer]:
    """Return everything that members posted with the app (an HTML file) of a proposal, in the log's order.

    proposal: the id of any of its versions.
    """
    loaded_council = local.get_council(council)
    proposal_id = loaded_council.talk.proposal_of.get(parse_operation_id(proposal))
    if proposal_id is None:
        raise Refused("unknown-proposal", "There is no such proposal in this council. To see them: moot show")
    return given.list_app_entries(local.service, loaded_council, proposal_id)


ROUTES = [app_entries]
