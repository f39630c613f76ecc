"""API routes for group orders, in which members buy from a wholesaler together."""

from litestar import get
from litestar.params import FromPath, FromQuery

from folkmoot.api.routes import hooks
from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.features.order import queries
from folkmoot.features.order.schemas import OrderAnswer
from folkmoot_protocol.ids import parse_operation_id


@get("/v1/councils/{council:str}/orders", sync_to_thread=False)
def orders(local: NodeDependency, council: FromPath[str], most: FromQuery[int | None] = None) -> list[OrderAnswer]:
    """Return the members' joint purchases (group orders), with the goods that each member would get as things stand.

    Orders that have not been sent to the supplier yet come first.

    most: the maximum number of orders.
    """
    return queries.list_orders(local.service, local.get_council(council), 0, None if most is None else max(0, most))


@get("/v1/councils/{council:str}/orders/{order:str}", sync_to_thread=False)
def order(local: NodeDependency, council: FromPath[str], order: FromPath[str]) -> OrderAnswer:
    """Return one group order, a purchase that several members make together, by its id."""
    return queries.get_order(local.service, local.get_council(council), parse_operation_id(order))


ROUTES = hooks.api_routes.provide([order, orders])
