"""The page for importing a bank statement: what it would record, and questions about new payers."""

from functools import partial
from typing import Any

import msgspec
from litestar import Response, get, post
from litestar.params import JSONBody, RawBody

from folkmoot.features.accounts.amounts import UnclearAmount, format_amount, guess_currency, list_currencies
from folkmoot.features.accounts.amounts_messages import describe_amount_error
from folkmoot.features.accounts.currency_queries import find_usual_currency
from folkmoot.features.accounts.deposits import find_deposit_owner
from folkmoot.features.accounts.opening_balances import parse_balance
from folkmoot.features.accounts.period_totals import reverse_lines
from folkmoot.features.accounts.schemas import (
    MAX_BANK_FILE_SIZE,
    BankAnswer,
    BankLineAnswer,
    BankOpeningAnswer,
    EntryDraft,
)
from folkmoot.features.accounts.shares_queries import sum_stakes
from folkmoot.features.year import bank_messages as words
from folkmoot.features.year.bank_queries import list_account_names, list_bank_accounts
from folkmoot.features.year.cash_messages import CashChoice, list_cash_choices
from folkmoot.features.year.routes import compare_bank_file
from folkmoot.formats.file_formats.accounts.file_accounts import UnclearAccount
from folkmoot.formats.file_formats.spreadsheets.messages import describe_file_error
from folkmoot.formats.parsing.dates import today
from folkmoot.support.long_work import run_long_work
from folkmoot.views.messages.reader_context import Reader
from folkmoot.web import hooks
from folkmoot.web.file_errors import refuse_file
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, HOUSEHOLD_ACCOUNT
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import parse_operation_id


class NewPayer(msgspec.Struct, frozen=True):
    """The payments in a bank statement (`lines`) of one payer whose account is not known yet.

    words: describes the first payment, and says how many more there are.
    """

    words: str
    lines: list[BankLineAnswer]


class DoubtfulLine(msgspec.Struct, frozen=True):
    """A payment that may already be recorded. `words` describes it, and `entry` what it may repeat."""

    words: str
    entry: str
    line: BankLineAnswer


class CashQuestion(msgspec.Struct, frozen=True):
    """How to book a payment if it turns out to be cash taken to or from the bank. `words` describes it."""

    words: str
    choices: list[CashChoice]


class TypedBalance(msgspec.Struct, frozen=True):
    """An opening balance as a treasurer typed it, and the currency of the file."""

    amount: str
    unit: str


class InterpretationOption(msgspec.Struct, frozen=True):
    """One possible way to read an ambiguous bank statement, which the treasurer can choose.

    meant: identifies this way, and is sent back with the file if it is chosen.
    words: the first payments as they would be read, in sentences.
    """

    meant: str
    words: str


class DuplicateEntry(msgspec.Struct, frozen=True):
    """An accounting entry that records a bank payment a second time, with the data that is needed to reverse it.

    entry: the duplicate's id.
    unit: the currency.
    lines: the lines of the reversal, each as (type of account, its name in hex, amount).
    """

    entry: str
    unit: str
    lines: list[tuple[str, str, int]]


class StatementPreview(msgspec.Struct, frozen=True):
    """A parsed bank statement, as the import page shows it before anything is recorded.

    lines: the payments whose account is known.
    shown: the same payments as text.
    asked: the new payers, for whom the treasurer has to choose an account.
    told: further notes for the treasurer, such as the bank's balance.
    day: today's date.
    twice: entries that two people both recorded while their computers were not connected.
    homes, ours, held: the accounts, other than members', that a payment can be booked to, namely households, money set
        aside, and people whose money is held.
    """

    lines: list[BankLineAnswer]
    shown: list[str]
    asked: list[NewPayer]
    doubts: list[DoubtfulLine]
    cash: dict[str, CashQuestion]
    """By the mark of each new line."""
    unfinished: list[EntryDraft]
    """The second entries that recorded lines still need."""
    warnings: list[str]
    """Reasons to check the name of the bank account before recording."""
    unchecked: bool
    """True if the treasurer is asked for the balance that the file lacks."""
    opening: BankOpeningAnswer | None
    told: list[str]
    day: str
    twice: list[DuplicateEntry]
    homes: list[str]
    ours: list[str]
    held: list[str]
    first: str
    """The day of the first payment if the file sets or moves the opening balance, otherwise empty."""
    before: str
    """The opening balance as someone would type it, if the file contains it."""
    nameless: list[str]
    """Households for which payments are recorded without the payer's name."""
    said: bool
    """True if the file was read according to someone's earlier decision. That person can be asked again."""
    unit: str
    choices: list[InterpretationOption]
    """The possible ways to read the file, the most likely first, if nothing in it proves which is right.

    There are no lines yet in that case.
    """


@get("/c/{council:str}/year/bank", sync_to_thread=False)
def show_bank_import(visit: VisitDependency) -> Response[str]:
    """Show a treasurer the page for importing a bank statement."""
    if visit.me not in visit.council.book.keepers():
        raise AccessDenied
    holders = {member for unit in visit.council.book.units() for member in sum_stakes(visit.council, unit)}
    return render_page(
        visit,
        "bank.html",
        "us",
        members=visit.people,
        former_holders=[visit.names.person(id) for id in sorted(holders.difference(visit.council.head.members))],
        banks=list_bank_accounts(visit.council),
        currencies=list_currencies(visit.names.language.code),
        usual=find_usual_currency(visit.council) or guess_currency(visit.browser.headers.get("accept-language", "")),
    )


@post("/c/{council:str}/year/bank", status_code=200, request_max_body_size=MAX_BANK_FILE_SIZE)
async def read_file(visit: VisitDependency, body: RawBody) -> Response[Any]:
    """Parse a bank statement that a treasurer has uploaded, and return a preview of the import or an error message.

    The file is read as in `POST /v1/councils/{council}/book/bank`.
    """
    if visit.me not in visit.council.book.keepers():
        raise AccessDenied
    with visit.hall.upload_slots.reserve(visit.me):
        try:
            comparison = await compare_bank_file(
                visit.service, visit.council, visit.names, body, visit.hall.local.config
            )
        except Malformed as error:
            language = get_reader(visit).language
            message = describe_file_error(error, language)
            if isinstance(error, UnclearAccount):
                return Response({"rule": error.rule, "message": message, "accounts": error.accounts}, status_code=400)
            return refuse_file(error, message, language)
        return Response(await _build_statement(visit, comparison))


@post("/c/{council:str}/year/bank/balance", status_code=200, sync_to_thread=False)
def parse_opening_balance(visit: VisitDependency, data: JSONBody[TypedBalance]) -> Response[Any]:
    """Return a typed balance in the smallest coin. Respond with 400 if it is unclear."""
    parsed = parse_balance(data.amount, data.unit)
    if isinstance(parsed, UnclearAmount):
        return Response(
            {"rule": "amount", "message": describe_amount_error(parsed, get_reader(visit).language)}, status_code=400
        )
    return Response({"amount": parsed})


async def _build_statement(visit: Visit, comparison: BankAnswer) -> StatementPreview:
    homes = list_account_names(visit.council, HOUSEHOLD_ACCOUNT)
    describe = partial(
        _describe_statement,
        comparison,
        get_reader(visit),
        twice=[_build_duplicate(visit, entry) for entries in comparison.twice for entry in entries[1:]],
        homes=[name for name in homes if not find_deposit_owner(HOUSEHOLD_ACCOUNT, name)],
        held=list_account_names(visit.council, "held"),
        ours=list_account_names(visit.council, COMMON_ACCOUNT),
    )
    return await run_long_work(describe)


def _describe_statement(
    comparison: BankAnswer,
    reader: Reader,
    *,
    twice: list[DuplicateEntry],
    homes: list[str],
    held: list[str],
    ours: list[str],
) -> StatementPreview:
    language = reader.language
    known = [line for line in comparison.lines if line.entry is not None or line.sort is not None]
    new_payers = words.group_by_payer(line for line in comparison.lines if not (line.entry or line.sort or line.like))
    before = comparison.before if comparison.opening is None else comparison.opening.stated

    def format_day(day: str) -> str:
        return language.format_calendar_day(day, reader.now)

    return StatementPreview(
        lines=known,
        shown=[
            words.describe_line(
                line, line.name or words.format_account(line.sort, "", language), format_day(line.day), language
            )
            for line in known
            if line.sort
        ],
        asked=[
            NewPayer(words.describe_new_payer(payments, format_day(payments[0].day), language), payments)
            for payments in new_payers
        ],
        doubts=[
            DoubtfulLine(
                words.describe_new_payer([line], format_day(line.day), language),
                words.describe_doubt(line.doubt, line.unit, language, format_day),
                line,
            )
            for line in comparison.lines
            if line.doubt is not None
        ],
        cash={
            line.mark: CashQuestion(
                words.describe_new_payer([line], format_day(line.day), language),
                list_cash_choices(line, language, format_day),
            )
            for line in comparison.lines
            if line.entry is None
        },
        unfinished=comparison.unfinished,
        warnings=words.describe_place(comparison, language),
        unchecked=comparison.unchecked,
        opening=comparison.opening,
        told=[
            *words.describe_notices(comparison, language),
            *words.describe_unchecked(comparison, language),
            *words.describe_statement(comparison, language, format_day),
            *words.describe_missing_opening(comparison, language),
        ],
        day=today(reader.now, language.zone).isoformat(),
        twice=twice,
        homes=homes,
        held=held,
        ours=ours,
        first=comparison.opening_day or "",
        before="" if before is None else format_amount(before, comparison.unit or ""),
        nameless=comparison.nameless,
        said=comparison.said or comparison.encoding is not None,
        unit=comparison.unit or "",
        choices=[
            InterpretationOption(
                choice.meant,
                " ".join(words.describe_payment(line, format_day(line.day), language) for line in choice.first),
            )
            for choice in comparison.choices
        ],
    )


def _build_duplicate(visit: Visit, id: str) -> DuplicateEntry:
    entry = visit.council.book.entry(parse_operation_id(id))
    assert entry is not None  # The id comes from comparing the statement with this book.
    lines = [(kind, name.hex(), amount) for kind, name, amount in reverse_lines(entry.body.lines)]
    return DuplicateEntry(id, entry.body.unit, lines)


ROUTES = hooks.page_routes.provide([show_bank_import, read_file, parse_opening_balance])
