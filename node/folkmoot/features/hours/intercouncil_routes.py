"""API routes for the hours of work with which councils that have the same parent council help each other."""

from litestar import get
from litestar.params import FromPath

from folkmoot.api.routes import hooks
from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.features.hours import intercouncil_queries as views
from folkmoot.features.hours.intercouncil_schemas import AboveHours
from folkmoot_protocol.ids import Membership, parse_operation_id


@get("/v1/councils/{council:str}/hours/{membership:str}/others", sync_to_thread=False)
def others(local: NodeDependency, council: FromPath[str], membership: FromPath[str]) -> list[AboveHours]:
    """Return the balance of hours with other councils, by parent council, and the entries that only one side has.

    The balance is the hours of help that this council gave the parent's other member councils, minus those that it
    received. Such help is recorded on two sides: in this council's accounts, and in the parent's.
    """
    return views.list_parent_hours(
        local.service, local.get_council(council), Membership(parse_operation_id(membership))
    )


ROUTES = hooks.api_routes.provide([others])
