"""The API route that returns a council's monthly work plan: the hours needed and promised, and the shifts."""

from litestar import get
from litestar.params import FromPath, FromQuery

from folkmoot.api.routes import hooks
from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.features.month import queries as given
from folkmoot.features.month.schemas import MonthPlanAnswer
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot_protocol.ids import parse_operation_id


@get("/v1/councils/{council:str}/month/{membership:str}")
async def month(
    local: NodeDependency, council: FromPath[str], membership: FromPath[str], of: FromQuery[str] = ""
) -> MonthPlanAnswer:
    """Return a month's work plan and the next step in making it, as this member sees them.

    of: the month, such as `2027-05`, by default the one that was planned last.
    """
    loaded = local.get_council(council)
    names = PeopleNames(local.service, loaded)
    reader = Reader(local.clock(), None, TERMINAL_LANGUAGE)
    return await given.build_month_plan(
        local.service, loaded, names, parse_operation_id(membership), reader, given.parse_month(of)
    )


ROUTES = hooks.api_routes.provide([month])
