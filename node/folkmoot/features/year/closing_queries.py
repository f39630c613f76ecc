"""Tell members what a closing of the accounts does, before they agree to the text that carries it."""

from collections.abc import Callable, Sequence

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.accounts.account_exports_queries import build_export_items
from folkmoot.features.accounts.amounts_messages import format_duration
from folkmoot.features.accounts.queries import MAX_CHECKED_CLOSINGS, cached_by_book
from folkmoot.features.accounts.schemas import YearAnswer
from folkmoot.features.till.payments_queries import build_payment
from folkmoot.features.year.last_days_queries import (
    collect_final_entries,
    find_last_day,
    list_adopted_reports,
    map_report_days,
)
from folkmoot.features.year.messages import format_full_day
from folkmoot.features.year.queries import is_cash_negative, sum_closing
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot_protocol.council.accounting.accounts import MEMBER_ACCOUNT, is_between_members
from folkmoot_protocol.council.accounting.book import Book
from folkmoot_protocol.council.accounting.closed_periods import ClosedPeriod
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry, get_log_position
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Close, Entry
from folkmoot_protocol.council.units import MINUTES


@hooks.list_adoption_effects.implement
def list_adoption_effects(service: CouncilSource, council: Council, version: bytes) -> list[str]:
    """Say so if a version would close the accounts, and name each entry that it would confirm."""
    return describe_closings(service, council, version)


def describe_closings(service: CouncilSource, council: Council, version: bytes) -> list[str]:
    """Say that a version would close the accounts, and name each entry that it would confirm. Empty if it would not."""
    closes = council.book.closes(version)
    if not closes:
        return []
    names = PeopleNames(service, council)
    entries = _list_confirmed_entries(council.book, closes)
    lines = [_describe_period(find_last_day(council, version), names.language)]
    if len(closes) > MAX_CHECKED_CLOSINGS:
        lines.append(
            names.language.gettext(
                "Too much is attached to this text to check it. Assume that it confirms every unconfirmed entry. Do not agree; ask for a new proposal."
            )
        )
    else:
        lines += _describe_totals(service, council, names, version)
    return [*lines, *(_describe_entry(service, council, names, entry) for entry in entries)]


def _describe_period(last_day: str | None, language: Language) -> str:
    if last_day is None:
        return language.gettext("Deciding this closes our accounts for a period.")
    day = format_full_day(last_day, language)
    return language.gettext("Deciding this closes our accounts up to and including %(day)s.", day=day)


def _describe_totals(service: CouncilSource, council: Council, names: PeopleNames, version: bytes) -> list[str]:
    """Give this node's own totals for a report that can still close its period, and say what it misses."""
    language = names.language
    cache = _get_check_cache(council)
    if version not in cache:
        cache[version] = _check_report(service, council, names, version)
    totals, missed = cache[version]
    lines = [
        language.gettext(
            "By our accounts, it begins with %(start)s, %(came)s came in, %(went)s went out, and it ends with %(end)s. Do not agree if the text says otherwise.",
            start=language.money(sums.start, sums.unit),
            came=language.money(sum(row.amount for row in sums.came), sums.unit),
            went=language.money(sum(row.amount for row in sums.went), sums.unit),
            end=language.money(sums.end, sums.unit),
        )
        for sums in totals
    ]
    if any(map(is_cash_negative, totals)):
        lines.append(
            language.gettext("It ends with less than nothing in the cash box, so it cannot be right. Do not agree.")
        )
    if missed:
        lines.append(
            language.ngettext(
                "%(number)s entry of that time is left out, because it came later or is not confirmed. Once it counts, it goes into the next report.",
                "%(number)s entries of that time are left out, because they came later or are not confirmed. Once they count, they go into the next report.",
                missed,
                number=language.number(missed),
            )
        )
    return lines


def _check_report(
    service: CouncilSource, council: Council, names: PeopleNames, version: bytes
) -> tuple[list[YearAnswer], int]:
    """Return the totals of the first of a version's closings that can apply, and how many entries it misses."""
    for close in council.book.closes(version):
        period = council.book.would_close(close.id)
        if period is not None:
            return sum_closing(service, council, names, period), _count_missed_entries(council, period)
    return [], 0


@cached_by_book
def _get_check_cache(_: Council) -> dict[bytes, tuple[list[YearAnswer], int]]:
    return {}


def _count_missed_entries(council: Council, period: ClosedPeriod) -> int:
    """Count the fund's entries up to a closing's last day that it lacks, except those that were rejected."""
    book = council.book
    final = collect_final_entries(council, period)
    missed = {
        entry.id
        for entry in book.entries()
        if entry.id not in final
        and entry.body.unit != MINUTES
        and any(kind != MEMBER_ACCOUNT for kind, _, _ in entry.body.lines)
        and (book.counts(entry.id) or not book.list_responders(entry.id, no=True))
    }
    days = map_report_days(council, missed, final | missed, list_adopted_reports(council).numbers)
    last_day = find_last_day(council, period.version)
    return sum(last_day is None or day <= last_day for day in days.values())


@hooks.list_riders.implement
def list_riders(council: Council, version: bytes, can_apply: Callable[[bytes], bool]) -> list[hooks.Rider]:
    """List a version's closings, of which the first applies."""
    closes = [close for close in council.book.closes(version) if can_apply(close.id)]
    confirmed = [entry.id for entry in _list_confirmed_entries(council.book, closes)]
    # Only the first carries the entries. They are the same for all, and would be hashed again with each rider.
    return [hooks.Rider(close.body, () if index else confirmed, close.author) for index, close in enumerate(closes)]


def _list_confirmed_entries(book: Book, closes: Sequence[SignedEntry[Close]]) -> list[SignedEntry[Entry]]:
    """List the entries that a version's closings would count without the usual confirmations, in log order.

    If the closings are too many to check, list all that they could count.
    """
    ids = {id for close in closes for id in close.body.entries or ()}
    if len(closes) > MAX_CHECKED_CLOSINGS:
        ids.update(entry.id for entry in book.waiting())
    else:
        # A closing is judged by its own past, from which its author can leave out an objection or a revocation.
        ids.update(id for close in closes for id in book.counted_before(close.id) if not book.counts(id))
    return sorted(filter(None, map(book.entry, ids)), key=get_log_position)


def _describe_entry(service: CouncilSource, council: Council, names: PeopleNames, entry: SignedEntry[Entry]) -> str:
    """Say who owes or gave what. The entry's own text is left out, since it could claim something else."""
    language = names.language
    unit = entry.body.unit
    (item,) = build_export_items(service, council, names, [entry], hours=unit == MINUTES, whole=True)
    payment = build_payment(council, names, item)
    givers = _name_side(payment.gave, [line.amount for line in item.lines if line.amount > 0], unit, language)
    takers = _name_side(payment.had, [-line.amount for line in item.lines if line.amount < 0], unit, language)
    amount = _format_amount(payment.amount, unit, language)
    if is_between_members(entry.body):
        words = language.gettext("%(who)s owes %(whom)s %(amount)s.", who=takers, whom=givers, amount=amount)
    else:
        words = language.gettext("%(name)s gave %(other)s %(amount)s.", name=givers, other=takers, amount=amount)
    return language.gettext("It confirms this entry, even if someone disputes it: %(entry)s", entry=words)


def _name_side(accounts: Sequence[str], amounts: Sequence[int], unit: str, language: Language) -> str:
    """Name the accounts on one side of an entry, each with its part if they are several."""
    if len(accounts) == 1:
        return accounts[0]
    parts = zip(accounts, amounts, strict=True)
    return language.format_list([f"{name} ({_format_amount(amount, unit, language)})" for name, amount in parts])


def _format_amount(amount: int, unit: str, language: Language) -> str:
    return format_duration(amount, language) if unit == MINUTES else language.money(amount, unit)
