"""Compute a council's financial summary for a period: income, expenses, where the money is kept, and its purposes.

Everyone can read these totals.
"""

from bisect import bisect_right
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import replace as replace_item
from datetime import date
from typing import Final

from msgspec.structs import replace

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.features.accounts.account_exports_queries import build_export_items, list_anonymous_items
from folkmoot.features.accounts.common_fund import COUNT_HEADING, TILL
from folkmoot.features.accounts.corrected_entries_queries import (
    find_waiting_reversal,
    is_in_transit,
    list_corrected_entries,
    list_surplus_reversals,
    map_denied_payments,
)
from folkmoot.features.accounts.deposits import find_deposit_owner
from folkmoot.features.accounts.derived_values import cached_by_entry, cached_sum
from folkmoot.features.accounts.entry_lines import NamedAccount, NamedEntry, NamedLine
from folkmoot.features.accounts.opening_balances import find_bank_account, is_opening_balance
from folkmoot.features.accounts.period_totals import (
    CONTRIBUTIONS_HEADING,
    CashFlow,
    draw_audit_sample,
    find_root_entry,
    reverse_lines,
    sum_cash_flow,
)
from folkmoot.features.accounts.queries import cached_by_book
from folkmoot.features.accounts.schemas import (
    ClosingAnswer,
    DueAnswer,
    PeriodAnswer,
    SampledAnswer,
    SumAnswer,
    YearAnswer,
)
from folkmoot.features.accounts.shares_queries import map_holders, sum_stakes
from folkmoot.features.till.contributions_queries import is_single_request
from folkmoot.features.till.decision_queries import name_payments
from folkmoot.features.till.payments_queries import build_payment, is_due
from folkmoot.features.year.cash_links_queries import CashLinks
from folkmoot.features.year.duplicates_queries import collect_sheet_duplicates, list_duplicates
from folkmoot.features.year.households_queries import Household, collect_households
from folkmoot.features.year.last_days_queries import (
    collect_final_entries,
    find_last_day,
    find_year_end,
    list_adopted_reports,
    map_counting_days,
    map_days_of_next_report,
    map_report_days,
    map_undone_entries,
)
from folkmoot.features.year.paid_decisions_queries import Amounts, sum_paid_by_decision
from folkmoot.features.year.schemas import UndoAnswer
from folkmoot.formats.parsing.dates import today
from folkmoot.views.messages.discussion.attachments import proposal_title
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot_protocol.council.accounting.accounts import (
    COMMON_ACCOUNT,
    HOUSEHOLD_ACCOUNT,
    MEMBER_ACCOUNT,
    PLACE_ACCOUNT,
    TRANSIT_ACCOUNT,
)
from folkmoot_protocol.council.accounting.book import Book, SignedEntry
from folkmoot_protocol.council.accounting.closed_periods import ClosedPeriod, compute_balances_digest
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.council.operations.annotations import is_valid_date
from folkmoot_protocol.council.units import is_money
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_MAX_PERIODS: Final = 100
"""The maximum number of cached periods."""
_CASH_BOX: Final = NamedAccount(PLACE_ACCOUNT, TILL, TILL.decode())
_PeriodSums = tuple[YearAnswer, Amounts, Amounts]
"""A period's report without its decisions, what was paid under each, and what went out for each with no heading."""


def get_period_sums(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    unit: str | None,
    since: str | None,
    until: str | None = None,
) -> YearAnswer:
    """Return the sums of a period: what came in and went out, and where the money is.

    unit: the currency, None if there is only one.
    since, until: the first and the last day.
    """
    units = [code for code in council.book.units() if is_money(code)]
    unit = unit or (units[0] if len(units) == 1 else None)
    if unit is None:
        message = (
            f"There are {', '.join(units)}: say which of them is meant, such as --unit {units[0]}."
            if units
            else "There is no money in the accounts yet."
        )
        raise Refused("year-unit", message)
    cache = _get_period_cache(council)
    if since is None:
        duplicates = {entry.id for entry in list_duplicates(council, service)}
    else:
        duplicates = collect_sheet_duplicates(council, service, since, until)
    # A last day that leaves nothing out changes no sum, so the draft of a report shares the sums of the open period.
    is_whole = since is None and until is not None and until >= _find_latest_day(council)
    period = (unit, since, None if is_whole else until, frozenset(map(format_operation_id, duplicates)))
    if period not in cache:
        if len(cache) == _MAX_PERIODS:
            cache.clear()
        cache[period] = _compute_sums(council, list_anonymous_items(council), *period)
    sums, paid, went = cache[period]
    decided = name_payments(service, council, names, paid)  # Titles can be erased, so they are not cached.
    return replace(
        sums,
        until=until,
        decided=decided,
        went_decided=name_payments(service, council, names, went),
        undecided=sum(paid.values()) - sum(one.amount for one in decided),
    )


@cached_by_book
def _get_period_cache(_: Council) -> dict[tuple[str, str | None, str | None, frozenset[str]], _PeriodSums]:
    """Return the cache of period totals, keyed by (currency, first day, last day, ids of duplicates).

    The totals contain no people's names, so all readers can share them.
    """
    return {}


def sum_closing(service: CouncilSource, council: Council, names: PeopleNames, period: ClosedPeriod) -> list[YearAnswer]:
    """Return the totals of a proposed report in each currency, from the entries of its closing alone.

    Only `start`, `came`, `went` and `end` are fixed by the closing.

    period: the result of `Book.would_close`.
    """
    book = council.book
    final = collect_final_entries(council, period)
    there = {entry.id for entry in filter(None, map(book.entry, period.there))}
    moving = [
        entry
        for entry in book.entries()
        if entry.id in final and any(kind == PLACE_ACCOUNT for kind, _, _ in entry.body.lines)
    ]
    # The closing can count entries that do not count here yet.
    items = build_export_items(service, council, names, moving, hours=False, whole=True)
    undone = {original for undo, original in map_undone_entries(council, final).items() if undo not in there}
    in_transit = {format_operation_id(id) for id in there - undone}
    items = [_put_in_transit(item) if item.id in in_transit else item for item in items]
    last_day = find_last_day(council, period.version)
    return [_compute_sums(council, items, unit, None, last_day)[0] for unit in sorted({item.unit for item in items})]


def _put_in_transit(item: NamedEntry) -> NamedEntry:
    """Return an entry as it counted before it was confirmed: its places, and the same amount on its way."""
    places = [line for line in item.lines if line.account.sort == PLACE_ACCOUNT]
    way = NamedLine(NamedAccount(TRANSIT_ACCOUNT, b"", ""), -sum(line.amount for line in places))
    return replace_item(item, lines=(*places, way))


def _redate_items(
    council: Council, items: Sequence[NamedEntry], since: str | None, until: str | None
) -> list[NamedEntry]:
    """Give each entry the day on which it counts. Without `since`, the report follows the adopted ones."""
    written: dict[bytes, str] = {parse_operation_id(item.id): item.day for item in items}
    days = map_days_of_next_report(council, written, until) if since is None else map_counting_days(council, written)
    return [
        item if item.day == days[id] else replace_item(item, day=days[id])
        for id, item in zip(written, items, strict=True)
    ]


def _compute_sums(
    council: Council,
    items: Sequence[NamedEntry],
    unit: str,
    since: str | None,
    until: str | None,
    duplicates: frozenset[str] = frozenset(),
) -> _PeriodSums:
    """Sum a period's entries among `items`, which leave out debts between members, since those are private."""
    reports = list_adopted_reports(council)
    entries = [item for item in _redate_items(council, items, since, until) if until is None or item.day <= until]
    # Money that arrived before the last closing was in that report, even if it was confirmed later.
    reported = {format_operation_id(id) for id in reports.numbers} if since is None else set[str]()
    follows = reports.last_day if since is None else None
    if since is None:
        ranks = {item.id: int(item.id not in reported) for item in items}
    else:
        ranks = {item.id: reports.count_dated_before(parse_operation_id(item.id)) for item in items}
    opening_ids, cancelled = _find_opening_balance_entries(council, entries, ranks)
    entries = [item for item in entries if item.id not in cancelled]
    in_period = [item for item in entries if item.id not in reported and (since is None or item.day >= since)]
    moves = [item for item in in_period if item.id not in opening_ids]
    by_id = {item.id: item for item in entries}
    flow = _sum_reported_flow(council, moves, by_id, unit)
    balances = Counter[NamedAccount]()
    for item in entries:
        if item.unit == unit:
            for account, amount in item.lines:
                if item.is_shares and account.sort == MEMBER_ACCOUNT:
                    holder = map_holders(council).get(account.key, account.key)
                    balances[account._replace(key=holder)] += amount
                else:
                    balances[account] += amount
    # Stakes are the council's own money. What was paid back beyond a stake remains the member's debt.
    stakes = +sum_stakes(council, unit, {parse_operation_id(item.id) for item in entries if item.is_shares})
    for member, stake in stakes.items():
        balances[NamedAccount(MEMBER_ACCOUNT, member, "")] -= stake
        balances[NamedAccount(COMMON_ACCOUNT, b"", "")] += stake

    _merge_unfunded_accounts(balances, [item for item in entries if item.unit == unit], list_corrected_entries(council))

    def sums(kind: str, sign: int) -> list[SumAnswer]:
        rows = [
            (account.name, sign * amount) for account, amount in balances.items() if account.sort == kind and amount
        ]
        return [SumAnswer(name=name, amount=amount) for name, amount in sorted(rows)]

    places = sums(PLACE_ACCOUNT, -1)
    end = sum(item.amount for item in places)
    held = {account: amount for account, amount in balances.items() if find_deposit_owner(account.sort, account.name)}
    personal_balances = [
        amount
        for account, amount in balances.items()
        if account.sort in (HOUSEHOLD_ACCOUNT, MEMBER_ACCOUNT) and account not in held
    ]
    denied = sum(
        amount for id, amount in map_denied_payments(council, unit).items() if format_operation_id(id) in by_id
    )
    in_transit = [
        line.amount
        for item in entries
        if item.unit == unit
        for line in item.lines
        if line.account.sort == TRANSIT_ACCOUNT
    ]
    # A duplicate in an adopted report still makes the next report's balances wrong.
    checked = entries if since is None else in_period
    report = YearAnswer(
        unit=unit,
        since=since,
        until=until,
        start=end - sum(flow.incoming.values()) + sum(flow.outgoing.values()),
        came=[SumAnswer(name=name, amount=amount) for name, amount in flow.incoming.items()],
        went=[SumAnswer(name=name, amount=amount) for name, amount in flow.outgoing.items()],
        end=end,
        way=sum(in_transit),
        denied=denied,
        sent=-sum(amount for amount in in_transit if amount < 0) - denied,
        places=places,
        ours=sums(COMMON_ACCOUNT, 1),
        owed=sum(amount for amount in personal_balances if amount > 0),
        owed_to=sum(amount > 0 for amount in personal_balances),
        owing=-sum(amount for amount in personal_balances if amount < 0),
        owing_by=sum(amount < 0 for amount in personal_balances),
        held=sum(held.values()),
        capital=stakes.total(),
        twice=len({item.id for item in checked if item.unit == unit} & duplicates),
        unconfirmed=sum(item.unconfirmed for item in in_period if item.unit == unit),
        follows=follows,
        late=sum(item.day <= (follows or "") for item in moves if item.unit == unit),
    )
    return report, *sum_paid_by_decision(council, moves, by_id, unit)


@cached_by_entry
def _get_money_month(_: Book, entry: SignedEntry[Entry]) -> str | None:
    return entry.body.day[:7] if is_money(entry.body.unit) else None


@cached_by_book
def list_months(council: Council) -> list[str]:
    """Return the months in which entries about money are dated or count, such as `2027-03`, the latest first."""
    counted = {day[:7] for day in _map_fund_days(council).values()}
    return sorted(counted.union(_get_money_month(council)), reverse=True)


@cached_by_book
def _map_fund_days(council: Council) -> dict[bytes, str]:
    """Map each entry in the balances of common money to the day on which it counts."""
    return map_counting_days(council, {parse_operation_id(item.id): item.day for item in list_anonymous_items(council)})


@cached_by_book
def _find_latest_day(council: Council) -> str:
    """Return the latest day on which an entry about common money is dated or counts. Empty if there is none."""
    written = [item.day for item in list_anonymous_items(council)]
    return max([*written, *_map_fund_days(council).values()], default="")


def _merge_unfunded_accounts(
    balances: Counter[NamedAccount], entries: Sequence[NamedEntry], corrected: Mapping[bytes, bytes]
) -> None:
    """Move the balances of unfunded purposes to the council's general account, changing `balances` in place.

    A purpose, such as `kitchen`, has an account of its own. It is unfunded if no entry of the period set money aside
    for it.

    entries: the accounting entries of the period.
    corrected: the id of each corrected entry -> the id of its reversal.
    """
    ids = {entry.id for entry in entries}
    undone = {
        format_operation_id(original)
        for original, reversal in corrected.items()
        if format_operation_id(reversal) in ids
    }
    standing = [entry for entry in entries if entry.corrected_id not in ids and entry.id not in undone]
    funded = {line.account for entry in standing for line in entry.lines if line.amount > 0}
    for account in [
        candidate
        for candidate in balances
        if candidate.sort == COMMON_ACCOUNT and candidate.name and candidate not in funded
    ]:
        balances[NamedAccount(COMMON_ACCOUNT, b"", "")] += balances.pop(account)


@cached_by_entry
def _list_old_offsets(_: Book, entry: SignedEntry[Entry]) -> str | None:
    """Return the id of a bank line with which 0.6.0 recorded cash that a count had already found or missed."""
    body = entry.body
    is_offset = body.heading == COUNT_HEADING and body.mark is not None and find_bank_account(body) is not None
    return format_operation_id(entry.id) if is_offset else None


@cached_by_entry
def _list_offsets(_: Book, entry: SignedEntry[Entry]) -> str | None:
    """Return the id of an entry that may take back a part of a count, as `cash_links_queries` describes."""
    is_offset = entry.body.heading == COUNT_HEADING and entry.body.mark is not None and entry.body.on is not None
    return format_operation_id(entry.id) if is_offset else None


def _sum_reported_flow(
    council: Council, items: Sequence[NamedEntry], by_id: Mapping[str, NamedEntry], unit: str
) -> CashFlow:
    """Sum what came in and went out, without the cash that a count found or missed and a bank line explained.

    Both totals fall by the same amount. Counts are not netted against each other, since that would hide missing cash.
    """
    flow = sum_cash_flow(items, by_id, unit)
    offset_ids = set(_list_old_offsets(council))
    ids = {item.id for item in items}
    counts = _list_cash_counts(council, unit)

    def is_counted_here(line: NamedEntry) -> bool:
        # If the line's count is no movement of this period, the line must not hide what other counts missed.
        return next((id in ids for day, id in counts if day >= line.day), False)

    roots = [(item, find_root_entry(item, by_id)) for item in items]
    offsets = [item for item, root in roots if root.id in offset_ids and is_counted_here(root)]
    moved = sum(side.get(COUNT_HEADING, 0) for side in sum_cash_flow(offsets, by_id, unit))
    explained = min(moved, flow.incoming.get(COUNT_HEADING, 0), flow.outgoing.get(COUNT_HEADING, 0))
    return CashFlow(_lower_counted(flow.incoming, explained), _lower_counted(flow.outgoing, explained))


def _list_cash_counts(council: Council, unit: str) -> list[tuple[str, str]]:
    """Return the day and the id of each count of the cash box that was not undone, the earliest first."""
    corrected = list_corrected_entries(council)
    counts = [
        (count.body.day, format_operation_id(count.id))
        for count in _list_counts(council)
        if count.body.unit == unit
        and count.body.on is None
        and count.id not in corrected
        and any((kind, name) == (PLACE_ACCOUNT, TILL) for kind, name, _ in count.body.lines)
    ]
    return sorted(counts, key=lambda count: count[0])


def _lower_counted(sums: Mapping[str, int], amount: int) -> dict[str, int]:
    """Return the sums by heading with `amount` less under that of counts, and without those that are then zero."""
    return dict(Counter(sums) - Counter({COUNT_HEADING: amount}))


@cached_by_entry
def _list_counts(book: Book, entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
    is_count = entry.body.heading == COUNT_HEADING and entry.body.mark is None
    return entry if is_count and book.counts(entry.id) else None


@cached_by_book
def _list_dated_back(council: Council) -> set[str]:
    links = CashLinks(council)
    return {format_operation_id(count.id) for count in links.counts if links.is_dated_back(count)}


def _find_opening_balance_entries(
    council: Council, entries: Sequence[NamedEntry], ranks: Mapping[str, int]
) -> tuple[set[str], set[str]]:
    """Return the ids of the opening balances that stand, and of those that were undone together with their reversals.

    The former are not income. The latter belong in no report, even of a month before the reversal. For the cash box,
    the opening balance is a count that has no earlier entry, in the log or by its day.

    ranks: each entry that the report may consider, of any day -> a number that rises with each closing. A report begins
        with the sum of earlier ranks, so a later change to the opening balance of one of their places is a movement.
    """
    counts = {format_operation_id(count.id): count for count in _list_counts(council)}
    corrected = list_corrected_entries(council)
    seen = set[tuple[str, NamedAccount]]()
    first_ranks = {
        (entry.unit, line.account): ranks[entry.id]
        for entry in sorted(entries, key=lambda entry: -ranks[entry.id])
        for line in entry.lines
        if line.account.sort == PLACE_ACCOUNT
    }
    standing = set[str]()
    cancelled = set[str]()
    # An opening balance that was typed in later comes first, unless an earlier report has had the cash box.
    dated_back = _list_dated_back(council)
    first = {
        entry.id
        for entry in entries
        if entry.id in dated_back and ranks[entry.id] == first_ranks.get((entry.unit, _CASH_BOX))
    }
    for entry in sorted(entries, key=lambda entry: entry.id not in first):
        places = {(entry.unit, line.account) for line in entry.lines if line.account.sort == PLACE_ACCOUNT}
        count = counts.get(entry.id)
        is_first = count is not None and (places - seen or entry.id in first or is_opening_balance(count.body))
        rank = ranks[entry.id]
        if count is not None and is_first and all(first_ranks[place] == rank for place in places):
            reversal = corrected.get(count.id)
            if (
                reversal is not None
                and council.book.counts(reversal)
                and ranks.get(format_operation_id(reversal)) == rank
            ):
                cancelled |= {entry.id, format_operation_id(reversal)}
            else:
                standing.add(entry.id)
        if entry.id not in cancelled:
            seen |= places
    # A deposit that the first count of the cash box missed was part of its opening balance too.
    by_id = {entry.id: entry for entry in entries}
    marked = set(_list_offsets(council))
    roots = {entry.id: find_root_entry(entry, by_id).id for entry in entries if entry.id in marked}
    roots |= {
        format_operation_id(undo): roots[format_operation_id(id)]
        for id, undo in corrected.items()
        if format_operation_id(id) in roots
    }
    standing |= {id for id, root in roots.items() if root in standing and ranks.get(id) == ranks[root]}
    return standing, cancelled


def build_closing(
    service: CouncilSource, council: Council, until: str | None = None, day: date | None = None
) -> ClosingAnswer:
    """Return what a member needs to sign `book.close`, which ends the council's current accounting period.

    That includes a digest of the balances. The answer also lists the periods closed before, and duplicate entries.

    until: the report's last day, or None for no limit. Raises `Refused` if a report cannot end on it.
    day: today's date, by default that on this computer.
    """
    book = council.book
    current = book.closing()
    periods = book.periods()
    reports = list_adopted_reports(council)
    day = day or today(service.clock())
    if until is not None:
        _check_last_day(until, reports.end, day.isoformat())
        _check_cash(service, council, until)
    unreported, fund = _list_unreported_days(council)
    sizes = Counter(reports.numbers.values())
    return ClosingAnswer(
        balances=compute_balances_digest(current.balances).hex(),
        after=format_operation_id(close) if periods and (close := periods[-1].close) is not None else None,
        entries=_count_until(unreported, until),
        closed=[
            PeriodAnswer(
                version=format_operation_id(period.version),
                title=_find_title(service, council, period.version),
                entries=len(period.entries) if last_day is None else sizes[number],
                until=last_day,
            )
            for number, (period, last_day) in enumerate(zip(periods, reports.last_days, strict=True))
        ],
        twice=[format_operation_id(entry.id) for entry in list_duplicates(council, service)],
        year_end=find_year_end(reports, fund[0], day) if fund else None,
        later=len(fund) - _count_until(fund, until),
        units=[unit for unit in book.units() if is_money(unit)],
    )


@cached_by_book
def _list_unreported_days(council: Council) -> tuple[list[str], list[str]]:
    """Return the sorted days of the entries that no report has: of all that count, and of those about common money."""
    reports = list_adopted_reports(council)
    current = council.book.closing()
    present = collect_final_entries(council, current)
    counted = (current.entries | reports.deferred) - reports.numbers.keys()
    fund = _map_fund_days(council).keys() - reports.numbers.keys()
    days = map_report_days(council, counted | fund, present, reports.numbers)
    return sorted(days[id] for id in counted), sorted(days[id] for id in fund)


def _count_until(days: Sequence[str], until: str | None) -> int:
    return len(days) if until is None else bisect_right(days, until)


def is_cash_negative(report: YearAnswer) -> bool:
    """Return whether a report ends with less than nothing in the cash box."""
    return any(place.name == _CASH_BOX.name and place.amount < 0 for place in report.places)


def _check_cash(service: CouncilSource, council: Council, until: str) -> None:
    names = PeopleNames(service, council)
    units = filter(is_money, council.book.units())
    if any(is_cash_negative(get_period_sums(service, council, names, unit, None, until)) for unit in units):
        raise Refused(
            "year-cash",
            f"The cash box would have less than nothing on {until}. Record any cash that came in but has no entry, or "
            "what the box held at the start or on that day: moot till count AMOUNT --day DAY",
        )


def _check_last_day(until: str, previous: str, day: str) -> None:
    """Refuse a last day in the future, or before the `previous` one. That one is ignored until it has come."""
    if not is_valid_date(until) or until > day:
        raise Refused("year-last-day", "The report's last day has to be today or earlier.")
    if until < previous <= day:
        raise Refused("year-last-day", f"The accounts are closed up to {previous}. Choose a later day.")


@hooks.find_carried_data.implement
def find_carried_data(service: CouncilSource, council: Council, version: bytes) -> bool | None:
    """Return True if this version of a proposal would close the accounts of a period, otherwise None."""
    return bool(council.book.closes(version)) or None


def _find_title(service: CouncilSource, council: Council, version: bytes) -> str | None:
    proposal = council.discussion.proposals.get(council.discussion.proposal_of.get(version, b""))
    return None if proposal is None else proposal_title(service, council, proposal, proposal.versions[version])


def build_reversal(council: Council, id: bytes) -> UndoAnswer:
    """Return the opposite amounts that would cancel the accounting entry `id`, and whether it was cancelled already.

    Raises `Refused` if `id` is not an entry about money, or has changed no balance.
    """
    entry = council.book.entry(id)
    corrected = list_corrected_entries(council)
    if entry is None or not is_money(entry.body.unit):
        raise Refused("year-undo", "That entry is not about money. To undo hours that you gave: moot hours undo ENTRY")
    id = entry.id  # The caller can name a twin.
    undoes = next((original for original, reversal in corrected.items() if reversal == id), None)
    if undoes is None and not (council.book.counts(id) or is_in_transit(council.book, entry)):
        raise Refused(
            "year-undo", "That entry does not count, so there is nothing to undo. To reject it: moot till no ENTRY"
        )
    waiting = find_waiting_reversal(council, id)
    surplus = list_surplus_reversals(council, id)[:20]  # Anyone can record any number.
    linked = [] if id in corrected else CashLinks(council).list_linked(entry)
    return UndoAnswer(
        entry=format_operation_id(id),
        unit=entry.body.unit,
        lines=[(kind, name.hex(), amount) for kind, name, amount in reverse_lines(entry.body.lines)],
        undone=None if id not in corrected else format_operation_id(corrected[id]),
        undoes=None if undoes is None else format_operation_id(undoes),
        waits_for=None if waiting is None else _list_confirmers(council, waiting),
        surplus={format_operation_id(other): _list_confirmers(council, other) for other in surplus},
        linked=[format_operation_id(one.id) for one in linked],
        reimport=bool(linked) and any(find_bank_account(one.body) for one in (entry, *linked)),
    )


def _list_confirmers(council: Council, entry: bytes) -> list[str]:
    others = council.head.members.keys() - council.book.list_responders(entry)
    return sorted(format_operation_id(member) for member in others if council.book.may_say(member, entry))


@cached_by_entry
def _select_contribution(book: Book, entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
    return (
        entry
        if entry.body.heading == CONTRIBUTIONS_HEADING
        and _is_contribution_request(entry.body)
        and book.counts(entry.id)
        else None
    )


@cached_sum(_select_contribution, list_corrected_entries)
def list_contribution_requests(
    requests: list[SignedEntry[Entry]], corrected: dict[bytes, bytes]
) -> list[SignedEntry[Entry]]:
    """Return the accounting entries that ask households for contributions and were not undone, in the log's order.

    Call it as `list_contribution_requests(council)`; `cached_sum` supplies the arguments. Do not change the result.

    requests: all such entries.
    corrected: the id of each undone entry -> the id of its reversal.
    """
    return [entry for entry in requests if entry.id not in corrected]


@cached_sum(list_contribution_requests)
def list_monthly_requests(requests: list[SignedEntry[Entry]]) -> list[SignedEntry[Entry]]:
    """Return the requests for contributions that are repeated each month. Callers pass only a council."""
    return [entry for entry in requests if not is_single_request(entry.body)]


@cached_sum(list_monthly_requests)
def list_households(requests: list[SignedEntry[Entry]]) -> list[Household]:
    """Return the households that contribute each month, sorted by name. Callers pass only a council."""
    return collect_households(requests)


def find_request_to_repeat(council: Council, day: date) -> SignedEntry[Entry] | None:
    """Return the latest request to a household that has yet to be asked in the month of `day`, or None."""
    requests = [one.request for one in list_households(council) if one.is_waiting(day.isoformat())]
    return max(requests, key=lambda entry: entry.body.day, default=None)


@cached_sum(list_monthly_requests, list_households)
def get_last_contributions(requests: list[SignedEntry[Entry]], households: list[Household]) -> DueAnswer:
    """Return what each household that contributes monthly was last asked to pay. Callers pass only a council."""
    if not requests:
        return DueAnswer(unit=None, day=None, towards="", homes=[])
    last = requests[-1].body
    return DueAnswer(
        unit=last.unit,
        day=last.day,
        towards=_get_purpose(last),
        homes=[SumAnswer(name=one.name, amount=one.amount) for one in households],
        waiting=[one.name for one in households if one.is_waiting(last.day)],
    )


def _get_purpose(body: Entry) -> str:
    """Return the purpose, such as `kitchen`, of an accounting entry that asks households for a contribution.

    Empty if the money is for no particular purpose.
    """
    return next(name.decode() for kind, name, _ in body.lines if kind == COMMON_ACCOUNT)


def _is_contribution_request(body: Entry) -> bool:
    """Return whether an accounting entry asks households for a contribution, rather than recording its payment."""
    credited = [kind for kind, _, amount in body.lines if amount > 0]
    return credited == [COMMON_ACCOUNT] and all(
        kind in (HOUSEHOLD_ACCOUNT, COMMON_ACCOUNT) for kind, _, _ in body.lines
    )


def draw_sample(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    unit: str,
    since: str | None,
    count: int,
    seed: str,
    until: str | None = None,
) -> list[SampledAnswer]:
    """Draw about `count` accounting entries of a period at random for an audit. Larger amounts are more likely.

    unit: the currency.
    since, until: the first and the last day, None for no limit. Entries count on the same days as in the totals.
    seed: any text that no one knew when the period ended. The same text draws the same entries.
    """
    days = _map_fund_days(council)
    dated = ((entry, days.get(entry.id, entry.body.day)) for entry in council.book.entries())
    within = [entry for entry, day in dated if (since or "") <= day <= (until or day)]
    payments = [
        item
        for item in build_export_items(service, council, names, within, hours=False)
        if item.unit == unit and not is_due(item)
    ]
    return [build_payment(council, names, item) for item in draw_audit_sample(payments, count, seed.encode())]
