"""Import balances from a spreadsheet or another app.

This shows who owes whom before anything is entered in the accounts.
"""

from collections.abc import Mapping
from functools import partial
from typing import Any, Final, Literal

import msgspec
from litestar import Response, get, post
from litestar.params import FromPath, FromQuery, RawBody

from folkmoot.features.accounts import earlier_debts_messages as words
from folkmoot.features.accounts.amounts import guess_currency, list_currencies
from folkmoot.features.accounts.currency_queries import find_usual_currency
from folkmoot.features.accounts.imported_lines_queries import build_imported_marks
from folkmoot.features.accounts.opening_debts import (
    OPENING_DEBT_HEADING,
    OpeningDebt,
    find_member_by_name,
    list_new_debts,
)
from folkmoot.features.accounts.schemas import MAX_BANK_FILE_SIZE, MarksAnswer
from folkmoot.features.accounts.table_headings_messages import list_all_headings
from folkmoot.formats.file_formats.accounts.expense_app_file import ImportedBalances, read_expense_file
from folkmoot.formats.file_formats.spreadsheets.messages import describe_file_error
from folkmoot.formats.parsing.dates import today
from folkmoot.support.long_work import run_long_work
from folkmoot.support.text_decoding import UTF8
from folkmoot.support.upload_reading import read_upload
from folkmoot.views.messages.reader_context import Reader
from folkmoot.web import hooks
from folkmoot.web.file_errors import refuse_file
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.upload_limits import check_value_count
from folkmoot.web.visits import VisitDependency
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.errors import Malformed

Sort = Literal["hours", "money"]
_MAX_BALANCES: Final = 500
_MAX_NAME: Final = 200


class ImportedDebt(msgspec.Struct, frozen=True):
    """A debt from an imported file, as an entry to be made in the accounts.

    who, whom: the memberships of debtor and creditor.
    mark: 64 hex digits that identify the debt, so that it is not imported twice.
    """

    who: str
    whom: str
    amount: int
    unit: str
    mark: str


class ImportPreview(msgspec.Struct, frozen=True):
    """A preview of the debts in a file that is being imported.

    asked: the names in the file that match no member; if there are any, all other fields are empty.
    shown: who owes whom, as text.
    debts: the debts between members, as entries to record.
    told: notes about the file.
    day: today's date.
    heading: the heading of each entry.
    """

    asked: list[str]
    shown: list[str] = []
    debts: list[ImportedDebt] = []
    told: list[str] = []
    day: str = ""
    heading: str = OPENING_DEBT_HEADING


@get("/c/{council:str}/before/{sort:str}", sync_to_thread=False)
def show_import(visit: VisitDependency, sort: FromPath[Sort]) -> Response[str]:
    """Show the form for uploading existing balances: hours for the time bank, or money for shared expenses."""
    return render_page(
        visit,
        "import_debts.html",
        "us",
        sort=sort,
        members=visit.people,
        currencies=list_currencies(get_reader(visit).language.code),
        usual=find_usual_currency(visit.council) or guess_currency(visit.browser.headers.get("accept-language", "")),
    )


@post("/c/{council:str}/before/{sort:str}", status_code=200, request_max_body_size=MAX_BANK_FILE_SIZE)
async def preview_import(
    visit: VisitDependency, sort: FromPath[Sort], body: RawBody, encoding: FromQuery[str] = UTF8
) -> Response[Any]:
    """Parse an uploaded file of balances, and return an `ImportPreview` of its debts, or why it cannot be read.

    The body is canonical CBOR: `[file, currency, [names of people who also share the costs], {name in the file:
    membership, or "" for a person who is not a member}]`.
    """
    language = get_reader(visit).language
    with visit.hall.upload_slots.reserve(visit.me):
        try:
            data, unit, others, chosen = _parse_request(body)
            known = {person.name: person.membership for person in visit.people if person.membership is not None}
            unit = MINUTES if sort == "hours" else unit
            imported = await read_upload(read_expense_file, data, unit, others, known, list_all_headings(), encoding)
            _check_size(imported)
        except Malformed as error:
            return refuse_file(error, describe_file_error(error, language), language)
        earlier = build_imported_marks(visit.council)
        return Response(
            await run_long_work(partial(_build_preview, imported, known, chosen, earlier, get_reader(visit)))
        )


def _parse_request(body: bytes) -> tuple[bytes, str, list[str], dict[str, str]]:
    try:
        check_value_count(body)
        return msgspec.convert(decode(body, MAX_BANK_FILE_SIZE), tuple[bytes, str, list[str], dict[str, str]])
    except msgspec.ValidationError:
        raise Malformed("book.before", "The body must be [bytes, currency, names, people].") from None


def _check_size(imported: ImportedBalances) -> None:
    """Raise `Malformed` if a preview would take too long. Each debt takes a pass over all names and balances."""
    with_balance = [name for balances in imported.balances.values() for name in balances]
    for names in (with_balance, list(imported.everybody)):
        if len(names) > _MAX_BALANCES or any(len(name) > _MAX_NAME for name in names):
            raise Malformed("file.size", "This file contains too much to be read here. Keep only the table you need.")


def _build_preview(
    imported: ImportedBalances,
    known: Mapping[str, str],
    chosen: Mapping[str, str],
    earlier: MarksAnswer,
    reader: Reader,
) -> ImportPreview:
    """known: the members by name. chosen: the reader's answers for names in the file."""
    names = sorted({name for balances in imported.balances.values() for name in balances}, key=str.casefold)
    found = {name: chosen.get(name, find_member_by_name(name, known)) for name in names}
    if unmatched := [name for name, member in found.items() if member is None]:
        return ImportPreview(unmatched)
    members = {name: member for name, member in found.items() if member}
    language = reader.language
    opening_debts = list_new_debts(imported, members, earlier.marks, earlier.debts)
    debts = list(filter(None, map(_build_debt, opening_debts)))
    last_import = None if earlier.before is None else language.format_calendar_day(earlier.before, reader.now)
    notes = [
        words.describe_participants(imported.everybody, language),
        words.describe_repeated_import(last_import, language) if debts else words.describe_no_debts(language),
    ]
    day = today(reader.now, language.zone).isoformat()
    return ImportPreview(
        [], [words.describe_debt(debt, language) for debt in opening_debts], debts, list(filter(None, notes)), day
    )


def _build_debt(debt: OpeningDebt) -> ImportedDebt | None:
    return (
        None
        if debt.who is None or debt.whom is None
        else ImportedDebt(debt.who, debt.whom, debt.amount, debt.unit, debt.mark.hex())
    )


ROUTES = hooks.page_routes.provide([show_import, preview_import])
