"""The API route that lists the data that members entered in an app, such as who brings what to a party.

An app is an interactive HTML page that is attached to a proposal.
"""

from litestar import get
from litestar.params import FromPath

from folkmoot.api.routes import hooks
from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.errors import Refused
from folkmoot.features.app import queries as given
from folkmoot.features.app.schemas import AppEntryAnswer
from folkmoot_protocol.ids import parse_operation_id


@get("/v1/councils/{council:str}/apps/{proposal:str}", sync_to_thread=False)
def app_entries(local: NodeDependency, council: FromPath[str], proposal: FromPath[str]) -> list[AppEntryAnswer]:
    """List the data that members entered in an app (an interactive HTML page attached to a proposal), in log order.

    Each entry has its author, time, title, text and the app's own values.

    proposal: the id of any version of that proposal.
    """
    loaded_council = local.get_council(council)
    proposal_id = loaded_council.discussion.proposal_of.get(parse_operation_id(proposal))
    if proposal_id is None:
        raise Refused("unknown-proposal", "There is no such proposal in this council. To see them: moot show")
    return given.list_app_entries(local.service, loaded_council, proposal_id)


ROUTES = hooks.api_routes.provide([app_entries])
