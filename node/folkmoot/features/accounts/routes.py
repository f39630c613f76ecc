"""What all accounts share: exports, the hashes of imported lines, and warnings about repeated entries."""

from litestar import Response, get, post
from litestar.params import FromPath, FromQuery, JSONBody

from folkmoot.api.routes import hooks
from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.features.accounts.account_exports_queries import export_accounts
from folkmoot.features.accounts.imported_lines_queries import build_imported_marks
from folkmoot.features.accounts.repeats_queries import list_recorded, list_repeats
from folkmoot.features.accounts.repeats_schemas import EarlierEntryAnswer, RepeatAnswer, TypedEntry
from folkmoot.features.accounts.schemas import MarksAnswer
from folkmoot.formats.i18n.languages import load_language, parse_accept_language
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.ids import Membership, parse_operation_id


@get("/v1/councils/{council:str}/book/{file:str}", media_type="*/*")
async def saved(
    local: NodeDependency, council: FromPath[str], file: FromPath[str], reads: FromQuery[str] = "en"
) -> Response[bytes]:
    """Export the accounts as a file, such as `hours.xlsx` or `money.csv`.

    file: `hours` or `money`, with the extension `.xlsx`, `.csv`, `.journal` (hledger) or `.beancount`.
    reads: the language of the column headings.
    """
    target = local.get_council(council)
    data, media_type = await export_accounts(
        local.service, target, PeopleNames(local.service, target), file, load_language(parse_accept_language(reads))
    )
    return Response(data, media_type=media_type, headers={"content-disposition": "attachment"})


@get("/v1/councils/{council:str}/book", sync_to_thread=False)
def marked(local: NodeDependency, council: FromPath[str]) -> MarksAnswer:
    """List the hashes of the bank payments and earlier debts that were already imported into the accounts."""
    return build_imported_marks(local.get_council(council))


@get("/v1/councils/{council:str}/repeats/{entry:str}", sync_to_thread=False)
def get_repeats(local: NodeDependency, council: FromPath[str], entry: FromPath[str]) -> list[RepeatAnswer]:
    """Return a warning if a typed entry may repeat an earlier one. The list is empty otherwise.

    entry: the id of an entry, or of a bill, whose shares can each get a warning.
    """
    target = local.get_council(council)
    return list_repeats(local.service, target, PeopleNames(local.service, target), parse_operation_id(entry))


@post("/v1/councils/{council:str}/recorded/{membership:str}", status_code=200, sync_to_thread=False)
def find_recorded(
    local: NodeDependency, council: FromPath[str], membership: FromPath[str], data: JSONBody[list[TypedEntry]]
) -> list[EarlierEntryAnswer]:
    """Return up to three entries that may already record what a member is about to sign. Nothing is recorded."""
    target = local.get_council(council)
    me = Membership(parse_operation_id(membership))
    return list_recorded(local.service, target, PeopleNames(local.service, target), me, data)


ROUTES = hooks.api_routes.provide([marked, saved, get_repeats, find_recorded])
