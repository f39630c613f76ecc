"""API routes for the common fund, and for copies of its receipts on this computer."""

from datetime import date

from litestar import Response, get, post
from litestar.params import FromPath, FromQuery

from folkmoot.api.routes import hooks
from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.features.accounts.receipt_observers import copy_receipts, pack_yearly_receipts
from folkmoot.features.till import queries as ours
from folkmoot.features.till.contributions_queries import list_open_contributions
from folkmoot.features.till.decision_queries import build_decision_money, build_spending
from folkmoot.features.till.schemas import CashAnswer, ContributionAnswer, DecisionMoney, SpendingAnswer, TillAnswer
from folkmoot.features.till.spending_queries import get_decision
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.schemas import Accepted
from folkmoot_protocol.ids import Membership, parse_operation_id


@get("/v1/councils/{council:str}/till/{membership:str}", sync_to_thread=False)
def till(
    local: NodeDependency, council: FromPath[str], membership: FromPath[str], most: FromQuery[int | None] = None
) -> TillAnswer:
    """Return the state of the common fund, and its entries, the latest first.

    The answer has how much there is, what it is for, and what this member has to confirm.

    most: the maximum number of entries.
    """
    loaded = local.get_council(council)
    me = Membership(parse_operation_id(membership))
    return ours.build_common_fund(
        local.service, loaded, PeopleNames(local.service, loaded), me, None if most is None else max(0, most)
    )


@get("/v1/councils/{council:str}/cash", sync_to_thread=False)
def show_cash(local: NodeDependency, council: FromPath[str], unit: FromQuery[str], day: FromQuery[date]) -> CashAnswer:
    """Return what has to be in the cash box at the end of a day, in the currency `unit`."""
    return ours.sum_cash_box(local.get_council(council), unit, day.isoformat())


@post("/v1/councils/{council:str}/receipts/{entry:str}", status_code=200, sync_to_thread=False)
def keep(local: NodeDependency, council: FromPath[str], entry: FromPath[str]) -> Accepted:
    """Store copies of the receipts of an accounting entry on this computer.

    The copies remain if the people who attached the receipts later erase them from the log.
    """
    copy_receipts(local.config, local.service, local.get_council(council), parse_operation_id(entry))
    return Accepted()


@get("/v1/councils/{council:str}/receipts/{year:str}", media_type="application/zip", sync_to_thread=False)
def receipts(local: NodeDependency, council: FromPath[str], year: FromPath[str]) -> Response[bytes]:
    """Return the receipts of a year that are stored on this computer, in one ZIP file."""
    return Response(pack_yearly_receipts(local.config, local.get_council(council), year), media_type="application/zip")


@get("/v1/councils/{council:str}/spending", sync_to_thread=False)
def show_spending(local: NodeDependency, council: FromPath[str]) -> SpendingAnswer:
    """Return the sums of all decisions that have accounting entries, and the total paid without a decision."""
    loaded = local.get_council(council)
    return build_spending(local.service, loaded, PeopleNames(local.service, loaded))


@get("/v1/councils/{council:str}/spending/{id:str}", sync_to_thread=False)
def show_decision_money(local: NodeDependency, council: FromPath[str], id: FromPath[str]) -> DecisionMoney:
    """Return what a proposal or ballot allocated and paid, or what was promised and received, with the entries."""
    loaded = local.get_council(council)
    return build_decision_money(local.service, loaded, PeopleNames(local.service, loaded), get_decision(loaded, id))


@get("/v1/councils/{council:str}/contributions", sync_to_thread=False)
def list_contributions(
    local: NodeDependency, council: FromPath[str], member: FromQuery[str | None] = None
) -> list[ContributionAnswer]:
    """Return the contributions that are due. A `book.entry` pays one by crediting its household's `home` account.

    member: a membership whose own contributions come first.
    """
    loaded = local.get_council(council)
    me = None if member is None else Membership(parse_operation_id(member))
    return list_open_contributions(local.service, loaded, PeopleNames(local.service, loaded), me)


ROUTES = hooks.api_routes.provide(
    [keep, list_contributions, receipts, show_cash, show_decision_money, show_spending, till]
)
