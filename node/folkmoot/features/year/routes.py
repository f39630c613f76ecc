"""API routes for treasurers: comparing a bank statement with the accounts, sums, and closing a year."""

from collections.abc import Mapping
from datetime import date, timedelta
from functools import partial
from typing import Any

import msgspec
from litestar import Request, get, post
from litestar.params import FromPath, FromQuery, RawBody

from folkmoot.api.routes import hooks
from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.api.routes.log import CborOperation, get_cbor_body
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.home.config import Config
from folkmoot.features.accounts.common_fund import MOVING
from folkmoot.features.accounts.currency_queries import find_usual_currency
from folkmoot.features.accounts.payment_matching import CounterAccount
from folkmoot.features.accounts.schemas import (
    MAX_BANK_FILE_SIZE,
    BankAnswer,
    ClosingAnswer,
    CountQuestion,
    DueAnswer,
    EntryDraft,
    MissingOpening,
    SampledAnswer,
    YearAnswer,
)
from folkmoot.features.year.bank_memory_queries import (
    forget_encoding,
    has_misread_letters,
    load_encoding,
    load_file_meaning,
    load_numbers,
    load_payers,
    save_encoding,
    save_file_meaning,
    save_numbers,
    save_payers,
)
from folkmoot.features.year.bank_numbers_queries import learn_file
from folkmoot.features.year.bank_queries import compare_in_steps
from folkmoot.features.year.cash_counts_queries import draft_offsets, find_count_question
from folkmoot.features.year.cash_opening_queries import list_missing_openings
from folkmoot.features.year.drafts_queries import draft_assignment, draft_request, list_loose_payments
from folkmoot.features.year.pledges_queries import (
    get_next_contributions,
    list_anonymous_accounts,
    list_anonymous_payers,
)
from folkmoot.features.year.queries import build_closing, build_reversal, draw_sample, get_period_sums
from folkmoot.features.year.schemas import LoosePayment, UndoAnswer
from folkmoot.formats.file_formats.accounts.bank_file import mark_payments, read_bank_upload
from folkmoot.formats.file_formats.accounts.bank_statement import Statement
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words
from folkmoot.formats.i18n.languages import Language
from folkmoot.formats.parsing.dates import today
from folkmoot.support.garbled_text import is_garbled
from folkmoot.support.long_work import run_long_work, run_steps
from folkmoot.support.text_decoding import UTF8, UnknownEncoding, is_damaged_utf8
from folkmoot.support.upload_reading import read_upload
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.accounting.accounts import HOUSEHOLD_ACCOUNT, normalize_name
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import Membership, parse_operation_id


class _BankRequest(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """The body of a request to compare a bank statement. The route `banked` explains its values."""

    data: bytes
    unit: str | None
    place: str
    layout: str | None = None
    encoding: str | None = None
    remembers: bool = True
    account: str | None = None
    closing: int | None = None


@post(
    "/v1/councils/{council:str}/book/bank",
    status_code=200,
    request_max_body_size=MAX_BANK_FILE_SIZE,
    operation_class=CborOperation,
)
async def banked(
    local: NodeDependency, council: FromPath[str], request: Request[Any, Any, Any], body: RawBody
) -> BankAnswer:
    """Compare a bank statement with the accounts: which lines are new, and which account each belongs to.

    The body is `[bytes, currency or null, place]` in canonical CBOR: the file, the currency to assume if the file names
    none (null for the council's usual one), and the name of the bank account.

    If the file is ambiguous, the response has `choices`. Repeat the request with the field `meant` of the right choice
    as a fourth value. The node remembers it for that bank's next file. An empty fourth value brings the choices back.

    A text that is not UTF-8 is refused as `file.encoding`, with a preview in each encoding. Repeat the request with the
    right one, such as `windows-1252`, as a fifth value; the fourth can be null. The node remembers it for this bank
    account, and an empty fifth value makes it forget. With `false` as a sixth value, no encoding or account number is
    remembered.

    A file with several bank accounts is refused as `bank.accounts`, with their numbers. Repeat the request for each,
    with its number as a seventh value, and with its own `place`.

    If the response has `unchecked`, an eighth value can give the bank's balance after the last payment, in cents.
    """
    loaded = local.get_council(council)
    return await compare_bank_file(
        local.service, loaded, PeopleNames(local.service, loaded), get_cbor_body(request, body), local.config
    )


async def compare_bank_file(
    service: CouncilSource, council: Council, names: PeopleNames, body: bytes, config: Config | None = None
) -> BankAnswer:
    """Compare an uploaded bank statement with the council's accounts, to find the payments that are not recorded yet.

    names: the names of the council's people.
    body: the request body, `[file, currency or null, bank account]` in CBOR (see the route `banked`).
    config: this node's data folder, where it remembers how to read each bank's files.
    """
    request = _parse_bank_request(body)
    latest_day = today(service.clock()) + timedelta(days=1)  # A bank further east may be a day ahead.
    unit = request.unit or find_usual_currency(council, place=request.place.encode())
    layout = request.layout

    async def read(layout: str | None, encoding: str = UTF8) -> Statement:
        return await read_upload(read_bank_upload, request.data, unit, layout, latest_day, encoding, request.account)

    memory = config if request.remembers else None
    if memory is not None and request.encoding == "":
        forget_encoding(memory, council, request.place)
    encoding = None
    question = None
    try:
        statement = await read(layout)
    except UnknownEncoding as error:
        question = error
        encoding = request.encoding
        # After a bank has moved to UTF-8, its earlier encoding would garble every name because of one bad byte.
        if encoding is None and config is not None and not is_damaged_utf8(request.data):
            encoding = load_encoding(config, council, request.place)
        if not encoding:
            raise
        statement = await read(layout, encoding)
        if memory is not None and request.encoding:
            save_encoding(memory, council, request.place, encoding)
    if config is not None and layout and not statement.choices:
        save_file_meaning(config, council, statement.layout_key, layout)
    saved_layout = load_file_meaning(config, council, statement.layout_key) if config and layout is None else None
    if statement.choices and saved_layout is not None:
        statement = await read(saved_layout, encoding or UTF8)
    else:
        saved_layout = None
    known = [] if config is None else load_numbers(config, council)
    compare = partial(
        compare_in_steps,
        service,
        council,
        names,
        statement,
        request.place,
        known,
        closing=request.closing,
        is_remembered=saved_layout is not None and not statement.choices,
        anonymous_payers=await _load_anonymous_payers(council, config, statement),
    )
    answer = await run_steps(compare, lambda: (council.head, council.book.changes))
    if question is not None and request.encoding is None and answer.known < len(statement.payments):
        texts = [text for payment in statement.payments for text in (payment.who, payment.text)]
        if await run_long_work(lambda: is_garbled(texts)) or has_misread_letters(service, council, answer.lines):
            raise question
    known = [] if config is None else load_numbers(config, council)  # Another request may have added to them.
    numbers = learn_file(council, statement, request.place, answer, known)
    if memory is not None and numbers != known:
        save_numbers(memory, council, numbers)
    if encoding is None:
        return answer
    return msgspec.structs.replace(answer, encoding=encoding.partition(",")[0], unsure=request.encoding is None)


def _parse_bank_request(body: bytes) -> _BankRequest:
    invalid = Malformed(
        "book.bank",
        "The body must be [bytes, currency or null, place]. The meaning of the file, its encoding, its account and its balance can follow.",
    )
    try:
        request = msgspec.convert(decode(body, MAX_BANK_FILE_SIZE), _BankRequest, builtin_types=(bytes,))
    except msgspec.ValidationError:
        raise invalid from None
    if not request.place.strip():
        raise invalid
    if normalize_name(request.place.strip()).encode() == MOVING:
        raise Malformed("bank.name", "The name 'moving' stands for money on its way. Give this account another name.")
    return msgspec.structs.replace(request, place=request.place.strip())


async def _load_anonymous_payers(
    council: Council, config: Config | None, statement: Statement
) -> Mapping[str, CounterAccount]:
    """Return `{payer's name: account to credit}` for the payers in a bank statement who have to stay anonymous.

    They pay contributions that were pledged in a secret ballot, so their names must stay out of the council's accounts.
    This function saves the names only on this computer, to recognise them in later statements.
    """
    accounts = list_anonymous_accounts(council)
    if config is None or not accounts:
        return {}
    lines = await run_long_work(lambda: list(mark_payments(statement.payments)))
    payers = await run_long_work(lambda: {normalize_words(payment.who) for payment in statement.payments})
    recognised = list_anonymous_payers(council, lines, accounts)
    save_payers(config, council, {payer: side.name.decode() for payer, side in recognised.items()})
    saved = load_payers(config, council, payers)
    return {
        payer: CounterAccount(HOUSEHOLD_ACCOUNT, name.encode()) for payer, name in saved.items() if name in accounts
    }


@get("/v1/councils/{council:str}/year", sync_to_thread=False)
def sums(
    local: NodeDependency,
    council: FromPath[str],
    unit: FromQuery[str | None] = None,
    since: FromQuery[str | None] = None,
    until: FromQuery[str | None] = None,
) -> YearAnswer:
    """Return a council's income and expenses in a period, and the balances of its cash and bank accounts.

    The answer only contains sums, and no personal accounts.

    unit: the currency, which can be left out if there is only one.
    since, until: the first and the last day, such as `2027-12-31`.
    """
    loaded = local.get_council(council)
    return get_period_sums(local.service, loaded, PeopleNames(local.service, loaded), unit, since, until)


@get("/v1/councils/{council:str}/year/closing", sync_to_thread=False)
def closed(local: NodeDependency, council: FromPath[str], until: FromQuery[str | None] = None) -> ClosingAnswer:
    """Return the period whose accounts can be closed now with `book.close`, and the periods that were closed before.

    until: the report's last day, such as `2027-12-31`. To set it, sign `book.until`, and build the proposal on that.
        A day on which the cash box has less than nothing is refused as `year-cash`.
    """
    return build_closing(local.service, local.get_council(council), until)


@get("/v1/councils/{council:str}/year/due", sync_to_thread=False)
def asked(local: NodeDependency, council: FromPath[str]) -> DueAnswer:
    """Return the monthly contributions that households were last asked to pay, as a template for the next request."""
    loaded = local.get_council(council)
    return get_next_contributions(loaded, PeopleNames(local.service, loaded))


@get("/v1/councils/{council:str}/year/sample", sync_to_thread=False)
def drawn(
    local: NodeDependency,
    council: FromPath[str],
    lot: FromQuery[str],
    unit: FromQuery[str],
    count: FromQuery[int],
    since: FromQuery[str | None] = None,
    until: FromQuery[str | None] = None,
) -> list[SampledAnswer]:
    """Return a random sample of the payments in the council's accounts, for auditors to check.

    lot: the random seed, any text. The same text selects the same payments on every computer.
    unit: the currency.
    count: the approximate size of the sample.
    since, until: the first and the last day.
    """
    loaded = local.get_council(council)
    return draw_sample(local.service, loaded, PeopleNames(local.service, loaded), unit, since, count, lot, until)


@get("/v1/councils/{council:str}/year/undo/{entry:str}", sync_to_thread=False)
def undo(local: NodeDependency, council: FromPath[str], entry: FromPath[str]) -> UndoAnswer:
    """Return the lines of a new accounting entry that would reverse `entry`, and whether one was recorded already."""
    return build_reversal(local.get_council(council), parse_operation_id(entry))


@get("/v1/councils/{council:str}/year/ask/{ballot:str}", sync_to_thread=False)
def get_request_draft(
    local: NodeDependency,
    council: FromPath[str],
    ballot: FromPath[str],
    months: FromQuery[int] = 0,
    unit: FromQuery[str | None] = None,
    need: FromQuery[int | None] = None,
) -> list[EntryDraft]:
    """Return the entry that a treasurer signs to ask for what members promised in a pledge round.

    months: 0 to ask once; 1 or 12 to ask monthly, for amounts that were promised for a month or a year.
    unit: the currency, by default the usual one.
    need: if the round asked for several things, which one is money, from 1.
    """
    return draft_request(
        local.service, local.get_council(council), ballot, today(local.clock()).isoformat(), months, unit, need
    )


@get("/v1/councils/{council:str}/year/counted", sync_to_thread=False)
def get_count_question(
    local: NodeDependency,
    council: FromPath[str],
    member: FromQuery[str],
    day: FromQuery[date | None] = None,
    unit: FromQuery[str] = "",
    amount: FromQuery[int] = 0,
    entry: FromQuery[str | None] = None,
    undo: FromQuery[bool] = False,
) -> list[CountQuestion]:
    """Return the question whether cash moved before a count of the cash box, if a member has to answer it.

    member: the membership that signs. Only treasurers are asked.
    day, unit, amount: those of a new entry. The amount is negative if cash left the box.
    entry: instead of these, the entry to confirm, or with `undo`, to undo.
    """
    loaded = local.get_council(council)
    if Membership(parse_operation_id(member)) not in loaded.book.keepers():
        return []
    question = find_count_question(
        loaded,
        Language(),
        day=(day or today(local.clock())).isoformat(),
        unit=unit,
        amount=amount,
        entry=None if entry is None else parse_operation_id(entry),
        undo=undo,
    )
    return [] if question is None else [question]


@get("/v1/councils/{council:str}/year/offsets/{entry:str}", sync_to_thread=False)
def get_offset_drafts(
    local: NodeDependency, council: FromPath[str], entry: FromPath[str], before: FromQuery[bool] = True
) -> list[EntryDraft]:
    """Return what a treasurer signs after an entry or a reversal, so that the cash box stays as it was counted.

    The list is empty if that is already signed, or no count is affected.

    before: the answer to the question of `/year/counted`.
    """
    return draft_offsets(local.get_council(council), Language(), parse_operation_id(entry), is_before=before)


@get("/v1/councils/{council:str}/year/opening", sync_to_thread=False)
def get_missing_openings(local: NodeDependency, council: FromPath[str], until: FromQuery[date]) -> list[MissingOpening]:
    """Return the opening balances that the cash box may lack. Ask about them before you propose the first report.

    until: the report's last day.
    """
    return list_missing_openings(local.get_council(council), Language(), until.isoformat())


@get("/v1/councils/{council:str}/year/loose", sync_to_thread=False)
def get_loose_payments(local: NodeDependency, council: FromPath[str]) -> list[LoosePayment]:
    """Return the payments that were recorded as general income, and may settle a contribution that is due."""
    loaded = local.get_council(council)
    return list(list_loose_payments(local.service, loaded, PeopleNames(local.service, loaded)))


@get("/v1/councils/{council:str}/year/assign/{entry:str}", sync_to_thread=False)
def get_assignment_drafts(
    local: NodeDependency,
    council: FromPath[str],
    entry: FromPath[str],
    on: FromQuery[str],
    household: FromQuery[str | None] = None,
) -> list[EntryDraft]:
    """Return the entries that a treasurer signs, in this order, to assign a payment: its copy and its reversal.

    on, household: those of an open contribution, for money that came in. For money that went out, only the decision.
    """
    return draft_assignment(local.service, local.get_council(council), entry, on, household)


ROUTES = hooks.api_routes.provide(
    [
        get_count_question,
        get_offset_drafts,
        get_missing_openings,
        get_assignment_drafts,
        get_loose_payments,
        get_request_draft,
        asked,
        banked,
        closed,
        drawn,
        sums,
        undo,
    ]
)
