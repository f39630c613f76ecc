"""API routes for the questions and proposals of councils above, and the arguments from councils below."""

from litestar import get
from litestar.params import FromPath, FromQuery

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.errors import Refused
from folkmoot.support.name_matching import find_by_title
from folkmoot.views.queries.federation.asked import fetch_asked, fetch_asked_lines, list_passed_lines
from folkmoot.views.queries.federation.federation_state import find_progress
from folkmoot.views.queries.federation.foreign_debates import list_received_arguments
from folkmoot.views.schemas.asked import AskedItem, AskedLine, CommuneArguments
from folkmoot.views.schemas.federation_state import QuestionProgress
from folkmoot_protocol.ids import parse_operation_id

_BASE = "/v1/councils/{council:str}"


@get(f"{_BASE}/asked")
async def items_above(
    local: NodeDependency, council: FromPath[str], what: FromQuery[str | None] = None, passed: FromQuery[bool] = False
) -> list[AskedLine]:
    """List the ballots and proposals from one or two tiers up that this council's members may read.

    what: part of a title, or the first characters of an id.
    passed: list only the yes-or-no votes that tellers are passing down to this council, from any number of tiers up.
    """
    home = local.get_council(council)
    if passed:
        lines = list_passed_lines(local.service, home)
    else:
        lines = await fetch_asked_lines(local.service, local.ask_teller, home)
    return lines if what is None else find_by_title(lines, what, lambda line: [line.title], lambda line: [line.id])


@get(f"{_BASE}/asked/{{operation:str}}")
async def item_above(local: NodeDependency, council: FromPath[str], operation: FromPath[str]) -> AskedItem:
    """Return a ballot or proposal from above, with the debate there, the arguments, and this council's discussion."""
    home = local.get_council(council)
    id = parse_operation_id(operation)
    if (answer := await fetch_asked(local.service, local.ask_teller, home, id)) is None:
        raise Refused("unknown-operation", f"This computer knows no question {operation} that this council may read.")
    return answer


@get(f"{_BASE}/asked/{{operation:str}}/progress", sync_to_thread=False)
def progress_above(
    local: NodeDependency, council: FromPath[str], operation: FromPath[str], exact: FromQuery[bool] = False
) -> QuestionProgress:
    """Return the stage of a parent council's question, with the answers of the member councils.

    exact: whether `operation` stands for just that version of a text, which may then also be two tiers up.
    """
    home = local.get_council(council)
    id = parse_operation_id(operation)
    if (answer := find_progress(local.service, home, id, exact=exact)) is None:
        raise Refused("unknown-operation", f"This computer knows no question {operation} that this council may read.")
    return answer


@get(f"{_BASE}/comments/{{operation:str}}/arguments", sync_to_thread=False)
def arguments_on(local: NodeDependency, council: FromPath[str], operation: FromPath[str]) -> list[CommuneArguments]:
    """List the arguments that members of communes passed on about a ballot or proposal of this council."""
    return list_received_arguments(local.service, local.get_council(council), parse_operation_id(operation))


ROUTES = [arguments_on, item_above, items_above, progress_above]
