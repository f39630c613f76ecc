"""API routes for dividing a council's surplus money among its members, by the length and difficulty of their work."""

from datetime import date

from litestar import get
from litestar.params import FromPath, FromQuery

from folkmoot.api.routes import hooks
from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.features.till import surplus_queries as views
from folkmoot.features.till.surplus_schemas import EffortAnswer, ShareAnswer
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader


@get("/v1/councils/{council:str}/effort", sync_to_thread=False)
def effort(local: NodeDependency, council: FromPath[str]) -> EffortAnswer:
    """Return the data for dividing surplus money: work done, votes on how hard each task is, and earlier payouts."""
    loaded = local.get_council(council)
    return views.build_effort(local.service, loaded, PeopleNames(local.service, loaded))


@get("/v1/councils/{council:str}/effort/{ballot:str}", sync_to_thread=False)
def share(
    local: NodeDependency,
    council: FromPath[str],
    ballot: FromPath[str],
    amount: FromQuery[int],
    unit: FromQuery[str],
    since: FromQuery[date],
    until: FromQuery[date],
) -> ShareAnswer:
    """Draft a proposal that divides a surplus among the members, by the hours that they worked and how hard that was.

    ballot: the id of the ballot in which members rated how hard each task is.
    amount: the surplus, in the smallest coin of the currency `unit`.
    since, until: the first and the last day whose hours count.
    """
    loaded = local.get_council(council)
    names = PeopleNames(local.service, loaded)
    reader = Reader(local.clock())
    return views.draft_share(local.service, loaded, names, reader, ballot, amount, unit, (since, until))


ROUTES = hooks.api_routes.provide([effort, share])
