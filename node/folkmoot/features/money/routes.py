"""API routes for shared expenses: a member's bills and debts, debts between households, and a plan to settle them."""

from litestar import get
from litestar.params import FromPath, FromQuery

from folkmoot.api.routes import hooks
from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.features.money import debts_queries as owing
from folkmoot.features.money import queries as paid
from folkmoot.features.money.schemas import GivenAnswer, HomeAnswer, MoneyAnswer
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.ids import Membership, parse_operation_id


@get("/v1/councils/{council:str}/money/{membership:str}", sync_to_thread=False)
def money(
    local: NodeDependency, council: FromPath[str], membership: FromPath[str], most: FromQuery[int | None] = None
) -> MoneyAnswer:
    """Return a member's view of shared costs: their debts, the entries to confirm, and who paid for whom, newest first.

    most: the maximum number of bills to return. The same limit applies separately to other entries.
    """
    loaded = local.get_council(council)
    me = Membership(parse_operation_id(membership))
    return paid.build_money(
        local.service, loaded, PeopleNames(local.service, loaded), me, None if most is None else max(0, most)
    )


@get("/v1/councils/{council:str}/money/{membership:str}/homes", sync_to_thread=False)
def homes(
    local: NodeDependency, council: FromPath[str], membership: FromPath[str], together: FromQuery[str] = ""
) -> list[HomeAnswer]:
    """Return the debts between a member's household and other households or members.

    together: the households. Each is the ends of its members' membership ids joined by `.`, and households are joined
        by `-`: `abcdefgh.ijklmnop-qrstuvwx.yzabcdef` is two households of two. If it is empty, so is the result.
    """
    loaded = local.get_council(council)
    return owing.list_household_debts(
        loaded, PeopleNames(local.service, loaded), Membership(parse_operation_id(membership)), together
    )


@get("/v1/councils/{council:str}/evens", sync_to_thread=False)
def evens(local: NodeDependency, council: FromPath[str], fresh: FromQuery[bool] = False) -> list[GivenAnswer]:
    """Return a settlement plan: a short list of payments that clears all debts between members.

    Payments of a plan that members have already recorded stay unchanged.

    fresh: only include currencies for which a new plan can be recorded now. That takes at least two payments, and a
        debt that no recorded plan covers.
    """
    return owing.list_settlement_payments(local.get_council(council), recordable=fresh)


ROUTES = hooks.api_routes.provide([evens, homes, money])
