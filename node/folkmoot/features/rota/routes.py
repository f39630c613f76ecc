"""API routes that show a council's rota (the plan of who does which task when), and draft its next weeks."""

from datetime import date

from litestar import get
from litestar.params import FromPath, FromQuery

from folkmoot.api.routes import hooks
from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.features.rota import queries as given
from folkmoot.features.rota.schemas import NextShiftsAnswer, RotaAnswer
from folkmoot.formats.i18n.languages import TERMINAL_LANGUAGE
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot_protocol.ids import parse_operation_id


@get("/v1/councils/{council:str}/rota/{membership:str}", sync_to_thread=False)
def rota(local: NodeDependency, council: FromPath[str], membership: FromPath[str]) -> RotaAnswer:
    """Return the tasks, the shifts from today on, and the proposed lists of shifts, as this member sees them."""
    loaded = local.get_council(council)
    return given.build_rota(local.service, loaded, PeopleNames(local.service, loaded), parse_operation_id(membership))


@get("/v1/councils/{council:str}/next-rota")
async def next_shifts(
    local: NodeDependency, council: FromPath[str], day: FromQuery[date], weeks: FromQuery[int]
) -> NextShiftsAnswer:
    """Draft who does which task when, from `day` on and for up to 12 weeks, as a text that can be proposed.

    Shifts are divided in proportion to each member's share of the work, counting past shifts. Nothing is stored.
    """
    loaded = local.get_council(council)
    reader = Reader(local.clock(), None, TERMINAL_LANGUAGE)
    return await given.draft_next_shifts(loaded, PeopleNames(local.service, loaded), day, weeks, reader)


ROUTES = hooks.api_routes.provide([rota, next_shifts])
