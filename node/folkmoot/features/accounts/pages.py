"""The web routes that all accounts share: downloads, and the question about what may already be recorded."""

from litestar import Response, get, post
from litestar.params import FromPath, JSONBody

from folkmoot.features.accounts.account_exports_queries import export_accounts
from folkmoot.features.accounts.repeats_messages import SECOND_TIME_QUESTION, describe_earlier_entry
from folkmoot.features.accounts.repeats_queries import list_recorded
from folkmoot.features.accounts.repeats_schemas import TypedEntry
from folkmoot.support.text_files import shorten_text
from folkmoot.web import hooks, operation_hooks
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import VisitDependency
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id


@get("/c/{council:str}/book/{file:str}")
async def download_accounts(visit: VisitDependency, file: FromPath[str]) -> Response[bytes]:
    """Export the council's accounting entries, either those about hours worked or about money, as a download.

    file: `hours` or `money`, with the extension of the format, such as `hours.xlsx`.
    """
    data, media_type = await export_accounts(
        visit.service, visit.council, visit.names, file, get_reader(visit).language
    )
    return Response(data, media_type=media_type, headers={"content-disposition": f'attachment; filename="{file}"'})


@post("/c/{council:str}/recorded", status_code=200, sync_to_thread=False)
def ask_about_repeats(visit: VisitDependency, data: JSONBody[list[TypedEntry]]) -> dict[str, str | list[str]]:
    """Return the question to ask before the member signs these entries. It is empty if none may be recorded already."""
    reader = get_reader(visit)
    sentences = []
    for earlier in list_recorded(visit.service, visit.council, visit.names, visit.me, data):
        sentences.append(describe_earlier_entry(earlier, reader))
        if earlier.text:
            sentences.append(f"({shorten_text(earlier.text)})")
    if not sentences:
        return {}
    language = reader.language
    return {
        "words": " ".join([*sentences, language.gettext(SECOND_TIME_QUESTION)]),
        "labels": [language.gettext("Yes, record it again"), language.gettext("No, only once")],
        "declined": language.gettext("Nothing new was recorded."),
    }


@operation_hooks.find_page_path.implement
def find_page_path(council: Council, id: bytes) -> str | None:
    """Return the page of an accounting entry."""
    return None if council.book.entry(id) is None else f"w/{format_operation_id(id)}"


ROUTES = hooks.page_routes.provide([ask_about_repeats, download_accounts])
