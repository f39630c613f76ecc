"""Compare a bank statement with the accounts: which lines are new, and which account each belongs to."""

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from datetime import date
from difflib import get_close_matches
from functools import partial
from types import MappingProxyType
from typing import Final

from msgspec.structs import replace

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.accounts.common_fund import MOVING, TILL
from folkmoot.features.accounts.corrected_entries_queries import cached_by_standing_entry
from folkmoot.features.accounts.deposits import find_deposit_owner
from folkmoot.features.accounts.derived_values import cached_sum
from folkmoot.features.accounts.opening_balances import find_bank_account
from folkmoot.features.accounts.payment_matching import CounterAccount, MatchedPayment, match_payments
from folkmoot.features.accounts.schemas import (
    BankAnswer,
    BankChoiceAnswer,
    BankCurrencyAnswer,
    BankLineAnswer,
    BankUndatedAnswer,
)
from folkmoot.features.year.bank_book_queries import BankBook
from folkmoot.features.year.bank_divided_days_queries import (
    DividedDay,
    find_divided_day,
    list_claimed_lines,
    reopen_lines,
)
from folkmoot.features.year.bank_doubts_queries import MarkedLines, find_doubts, look_up_marks, predict_balance
from folkmoot.features.year.bank_fit_queries import explains_gap, has_statements, joins_up, shares_lines
from folkmoot.features.year.bank_numbers_queries import (
    KnownNumber,
    find_foreign_number,
    has_own_number,
    list_known_files,
)
from folkmoot.features.year.bank_opening_queries import OpeningPlan, plan_opening
from folkmoot.features.year.cash_links_queries import sum_moved
from folkmoot.features.year.pledges_queries import list_anonymous_accounts
from folkmoot.formats.file_formats.accounts.bank_file import mark_payments
from folkmoot.formats.file_formats.accounts.bank_statement import Balance, Notices, Payment, Statement, find_closing_day
from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words
from folkmoot.support.long_work import Steps, offload, pause_at, run_steps_at_once
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, HOUSEHOLD_ACCOUNT, PLACE_ACCOUNT, Account
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_MISSPELLING_RATIO: Final = 0.75
"""How similar two names of accounts have to be for one to look like a slip, such as `bnak` for `bank`."""

_SAMPLE_PAYMENTS: Final = 3
"""The number of payments that are shown as examples of how a file is read."""


def compare_statement(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    statement: Statement,
    place: str,
    known: Sequence[KnownNumber] = (),
    closing: int | None = None,
) -> BankAnswer:
    """Return the result of `compare_in_steps` at once. A running node would answer no one meanwhile."""
    return run_steps_at_once(compare_in_steps(service, council, names, statement, place, known, closing=closing))


def compare_in_steps(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    statement: Statement,
    place: str,
    known: Sequence[KnownNumber] = (),
    *,
    closing: int | None = None,
    is_remembered: bool = False,
    anonymous_payers: Mapping[str, CounterAccount] = MappingProxyType({}),
) -> Steps[BankAnswer]:
    """Compare a bank statement with the accounts: which payments are new, and which account each belongs to.

    place: the name of the bank account in the council's accounts.
    known: what this computer has learned from the files that it has seen recorded.
    closing: the bank's balance after the last payment, as a person gave it. It is used if the file has none.
    is_remembered: whether an ambiguous file was parsed with the interpretation that someone chose for an earlier file.
        This is only copied to the result's `said`.
    anonymous_payers: payers whose names are kept out of the accounts -> the account for their payments.
    """
    imported = council.book.marks()
    accounts = statement.notices.accounts
    marks = frozenset(imported)
    statement = yield from offload(partial(_resolve_choices, statement, marks))
    payments = () if statement.choices else statement.payments
    if closing is not None and payments and statement.balance is None:
        statement = statement._replace(balance=Balance(max(one.day for one in payments), payments[0].unit, closing))
    lines = yield from offload(lambda: list(mark_payments(payments, marks)))
    book = BankBook(service, council, names, Account.of(PLACE_ACCOUNT, place.encode()), {mark for _, mark in lines})
    choices = [
        BankChoiceAnswer(
            reading.layout_text,
            [book.answer(MatchedPayment(first, b"")) for first in reading.payments[:_SAMPLE_PAYMENTS]],
        )
        for reading in statement.choices
    ]
    marked = yield from look_up_marks(book, lines, imported)
    matched = {entry for entries in marked.recorded.values() for entry in entries}
    payers = {**anonymous_payers, **book.guess_payers(imported)}
    movements = book.list_known_movements(imported, set(map(parse_operation_id, matched)))
    due = book.get_expected_amounts()
    account_names = book.map_names()

    def match_new_lines() -> list[MatchedPayment]:
        new_lines = [(payment, mark) for payment, mark in marked.lines if mark not in marked.recorded]
        totals = {marked.lines[part][1]: batch.amount for batch in statement.batches if lines for part in batch.parts}
        return match_payments(new_lines, payers, account_names, movements, totals, due)

    matches = yield from offload(match_new_lines)
    files = list_known_files(council, place, known)
    closings = [file.balance for file in files if file.balance]
    divided = find_divided_day(book, statement, marked, matches, closings)
    if not divided.is_proved:
        divided = DividedDay(sorted({*divided.lines, *list_claimed_lines(book, statement, marked, matches, files)}))
    if divided.lines:
        reopen_lines(book, marked, divided)
        earlier = {line.entry for line in divided.lines}
        matched -= earlier
        movements = [movement for movement in movements if movement.entry not in earlier]
        matches = yield from offload(match_new_lines)
    balance = None if choices else statement.balance
    matches, doubts = find_doubts(book, marked, matches, balance)
    yield None
    matched |= {one.entry for one in matches if one.entry and (one.mark not in doubts or one.evidence == "hand")}
    new = [one.payment for one in matches if one.entry is None or one.mark in doubts]
    opening = plan_opening(book, statement, new, matched) if lines else OpeningPlan()
    first = min((payment.day for payment, _ in lines), default=None)
    in_book = None if balance is None else predict_balance(book, balance, matches)
    closed = find_closing_day(statement)
    recorded = [payment for payment, mark in marked.lines if mark in marked.recorded]
    paired = [one.payment for one in matches if one.entry and one.mark not in doubts]
    is_accepted = (
        not lines
        or not has_statements(book)
        or has_own_number(council, statement, place, known)
        or shares_lines(book, payments, [*recorded, *paired])
        or joins_up(book, statement, opening, closings)
        or (balance is not None and in_book is not None and explains_gap(balance.amount - in_book, matches, doubts))
    )
    if balance is not None and in_book is not None and closed is not None and closed < balance.day:
        in_book -= _sum_next_statement(book, closed, balance, matched)
    elif balance is not None and in_book == balance.amount and first is not None and first < balance.day:
        # The rest of a divided last day must not make up for an equal payment that is missing.
        recorded += [one.payment for one in matches if one.entry]
        in_book = balance.amount - _sum_rest_of_day(book, balance, recorded, matched)
    differs = balance is not None and in_book != balance.amount
    if balance is not None and not differs and book.own and opening.recorded is None:
        opening = opening._replace(is_open=False)  # The account began at zero.
    lone = []
    if balance is not None and first is not None and differs and not opening.is_open:
        lone = [one for one in book.list_unmatched_entries(first, balance, imported) if one.entry not in matched]
    banks = list_bank_accounts(council)
    others = [name for name in banks if Account.of(PLACE_ACCOUNT, name.encode()) != book.place]
    is_new = others == banks
    suspects = others if lines and (is_new or differs) else []
    by_content = _find_account_by_content(book, suspects, marked, opening.stated) if suspects else None
    by_name = None if by_content else _find_similar_name(book, suspects)
    notices = Notices() if choices else statement.notices
    answers = list[BankLineAnswer]()
    for index, one in enumerate(matches):
        yield from pause_at(index)
        answers.append(book.answer(one, doubts.get(one.mark), is_early=one.payment.day <= opening.held_until))
    answer = BankAnswer(
        unit=next((payment.unit for payment, _ in lines), None),
        lines=answers,
        choices=choices,
        balance=None if balance is None else balance.amount,
        day=None if balance is None else balance.day,
        book=in_book,
        before=opening.stated if opening.is_open and opening.recorded is None else None,
        # `first` asks for a new opening balance. One that is already recorded only moves.
        first=first if opening.is_open and opening.recorded is None else None,
        moves_to=first if opening.is_open and opening.recorded is not None else None,
        opening=opening.recorded,
        start=opening.start,
        others=others if is_new else [],
        resembles=by_content or by_name,
        name_only=by_name is not None,
        banks=banks if lines and others and not is_new else [],
        merged=list(accounts) if len(accounts) > 1 else [],
        undated=[BankUndatedAnswer(line, text) for line, text in notices.undated_rows],
        without_amount=[BankUndatedAnswer(line, text) for line, text in notices.rows_without_amount],
        gaps=[BankUndatedAnswer(line, text) for line, text in notices.gaps],
        currency_from=[BankCurrencyAnswer(unit, column) for unit, column in notices.currency_sources],
        lone=lone,
        unfinished=list(book.links.draft_second_entries(names.language)),
        said=is_remembered,
        missing=statement.missing,
        known=len(lines) - len(matches),
        pending=statement.pending,
        unsure=False,
        nameless=sorted(list_anonymous_accounts(council)),
        twice=[entries for _, mark in marked.lines if len(entries := marked.recorded.get(mark, [])) > 1],
        misfit=differs and not is_accepted,
        unchecked=balance is None and bool(new) and not is_accepted,
    )
    return replace(answer, foreign=find_foreign_number(council, statement, place, answer, known))


def _sum_next_statement(book: BankBook, closed: str, balance: Balance, matched: Collection[str]) -> int:
    """Return what other files brought after the day `closed`, up to the later value date that `balance` includes."""
    return sum(
        sum_moved(entry.body, book.place)
        for entry in book.own
        if entry.body.mark
        and entry.body.unit == balance.unit
        and closed < entry.body.day <= balance.day
        and format_operation_id(entry.id) not in matched
    )


def _sum_rest_of_day(book: BankBook, balance: Balance, recorded: Sequence[Payment], matched: Collection[str]) -> int:
    """Return what other files brought for the day of `balance`, beyond this file's `recorded` payments."""
    day = (balance.day, balance.unit)
    entries = [entry for entry in book.own if entry.body.mark and (entry.body.day, entry.body.unit) == day]
    paid = [payment.amount for payment in recorded if (payment.day, payment.unit) == day]
    if sum(sum_moved(entry.body, book.place) for entry in entries) == sum(paid):  # A line can be a total of entries.
        return 0
    return sum(sum_moved(entry.body, book.place) for entry in entries if format_operation_id(entry.id) not in matched)


def _find_account_by_content(
    book: BankBook, others: Sequence[str], marked: MarkedLines, stated: int | None
) -> str | None:
    """Return another bank account that has the file's first balance, or most of its lines."""
    first = min(payment for payment, _ in marked.lines)
    eve = date.fromordinal(max(1, date.fromisoformat(first.day).toordinal() - 1)).isoformat()
    # A fee that both accounts pay each month counts once.
    kinds = {(payment.who, payment.amount): marked.doubts.get(mark) for payment, mark in marked.lines}
    shared = Counter(find_bank_account(book.get_entry(doubt.entry).body) for doubt in kinds.values() if doubt)
    for name in others:
        account = Account.of(PLACE_ACCOUNT, name.encode())
        if stated and stated == book.get_balance(first.unit, eve, account):
            return name
        if shared[account] > max(1, len(kinds) // 2):
            return name
    return None


def _find_similar_name(book: BankBook, others: Sequence[str]) -> str | None:
    """Return another bank account that has almost the name of a new one. Names with a number are meant to differ."""
    typed = book.place.name.decode()
    if book.own or any(map(str.isdigit, typed)):
        return None
    for name in others:
        account = Account.of(PLACE_ACCOUNT, name.encode())
        if get_close_matches(typed, [account.name.decode()], cutoff=_MISSPELLING_RATIO):
            return name
    return None


def list_bank_accounts(council: Council) -> list[str]:
    """Return the names of the places where money is kept, except the cash box."""
    return [name for name in list_account_names(council, PLACE_ACCOUNT) if name.encode() not in (TILL, MOVING)]


def _resolve_choices(statement: Statement, imported: Collection[bytes]) -> Statement:
    """Return an ambiguous bank statement with its interpretation chosen, if earlier imports show which is right.

    Only the right interpretation contains payments that an earlier, overlapping file has recorded already.

    imported: the hashes of the payments that were imported before.
    """
    overlaps = [
        sum(mark in imported for _, mark in mark_payments(reading.payments, imported)) for reading in statement.choices
    ]
    if not overlaps or not max(overlaps) or overlaps.count(max(overlaps)) > 1:
        return statement
    best = statement.choices[overlaps.index(max(overlaps))]
    return statement._replace(
        payments=best.payments,
        pending=best.pending,
        balance=best.balance,
        missing=best.missing,
        notices=best.notices,
        choices=(),
    )


def list_account_names(council: Council, kind: str) -> list[str]:
    """Return the names of all accounts of one type, without duplicates and in their most recent spelling.

    kind: the type, such as `home` (households), `ours` (money set aside), `held` (people whose money is held) or
        `PLACE_ACCOUNT` (cash and bank accounts).
    """
    if kind == "held":
        return [
            name
            for account in list_account_names(council, HOUSEHOLD_ACCOUNT)
            if (name := find_deposit_owner(HOUSEHOLD_ACCOUNT, account))
        ]
    return _group_account_names(council).get(kind, [])


@cached_by_standing_entry
def _select_named_accounts(entry: SignedEntry[Entry]) -> tuple[tuple[str, bytes], ...] | None:
    return (
        tuple(
            (kind, name)
            for kind, name, _ in entry.body.lines
            if name and kind in (HOUSEHOLD_ACCOUNT, COMMON_ACCOUNT, PLACE_ACCOUNT)
        )
        or None
    )


@cached_sum(_select_named_accounts)
def _group_account_names(accounts_by_entry: list[tuple[tuple[str, bytes], ...]]) -> dict[str, list[str]]:
    by_kind = dict[str, dict[bytes, str]]()
    for accounts in accounts_by_entry:
        for kind, name in accounts:
            by_kind.setdefault(kind, {})[Account.of(kind, name).name] = name.decode()
    return {kind: sorted(names.values(), key=normalize_words) for kind, names in by_kind.items()}
