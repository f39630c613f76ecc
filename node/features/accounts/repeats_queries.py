"""Find typed entries that may record a payment, or hours of help, for a second time.

Only the people involved can tell, so the results are warnings, and change no balance.
"""

from collections import defaultdict
from collections.abc import Hashable, Iterator, Sequence
from datetime import date
from itertools import chain, islice
from typing import Final, NamedTuple

from node.engine.councils.visitor_view import CouncilSource
from node.features.accounts.common_fund import COUNT_HEADING, TILL, find_movement
from node.features.accounts.corrected_entries_queries import cached_by_standing_entry, is_in_transit
from node.features.accounts.derived_values import cached_sum
from node.features.accounts.doubled_entries_queries import map_doubled_entries
from node.features.accounts.period_totals import CONTRIBUTIONS_HEADING
from node.features.accounts.repeats_schemas import BookName, EarlierEntryAnswer, RepeatAnswer
from node.views.messages.discussion.attachments import attachment_text
from node.views.messages.people import PeopleNames
from protocol.council.accounting.accounts import (
    COMMON_ACCOUNT,
    MEMBER_ACCOUNT,
    PLACE_ACCOUNT,
    Account,
    is_between_members,
)
from protocol.council.accounting.book import Book
from protocol.council.accounting.signed_entry import SignedEntry, get_log_position
from protocol.council.council import Council
from protocol.council.operations.accounts import Entry
from protocol.council.units import MINUTES, is_money
from protocol.ids import Membership, format_operation_id
from protocol.time_units import DAY_MS

MAX_DAYS_APART: Final = 3
"""The most days between two typed entries that may be about the same payment or help."""
_MAX_DAYS_FROM_TRANSFER: Final = 35
"""The most days between an invoice and the transfer that pays it."""
_AT_BANK: Final = "bank"
_RECENT_MS: Final = 3 * DAY_MS
_MAX_RECENT: Final = 20
"""How many of a member's latest entries and bills a page checks, since anyone can record any number."""


class _Key(NamedTuple):
    """What equal entries have in common. `day` is an ordinal, and `amount` is negative if the fund received it."""

    unit: str
    amount: int
    day: int


class _Index(NamedTuple):
    """The entries that stand. `by_key` is divided into groups, since a bill can have a thousand equal shares."""

    ids: set[bytes]
    by_key: dict[tuple[_Key, Hashable], list[SignedEntry[Entry]]]
    by_author: dict[Membership, list[SignedEntry[Entry]]]


def _sum_spent(body: Entry) -> int:
    return sum(amount for kind, _, amount in body.lines if kind == PLACE_ACCOUNT)


def _make_key(body: Entry) -> _Key:
    moved = _sum_spent(body) or sum(amount for _, _, amount in body.lines if amount > 0)
    return _Key(body.unit, moved, date.fromisoformat(body.day).toordinal())


@cached_by_standing_entry
def _select_entry(entry: SignedEntry[Entry]) -> tuple[_Key, list[Hashable], SignedEntry[Entry]] | None:
    body = entry.body
    is_request = body.heading == CONTRIBUTIONS_HEADING and not _sum_spent(body)
    if find_movement(body) and (is_request or body.heading == COUNT_HEADING):
        return None
    groups: list[Hashable] = [frozenset(_map_parties(body))]
    if _is_at_bank(body):
        groups.append(_AT_BANK)
    elif body.heading == CONTRIBUTIONS_HEADING:
        groups.append(CONTRIBUTIONS_HEADING)
    return (_make_key(body), groups, entry) if body.unit == MINUTES or is_money(body.unit) else None


@cached_sum(_select_entry)
def _index_entries(entries: list[tuple[_Key, list[Hashable], SignedEntry[Entry]]]) -> _Index:
    index = _Index(set(), defaultdict(list), defaultdict(list))
    for key, groups, entry in entries:
        index.ids.add(entry.id)
        for group in groups:
            index.by_key[key, group].append(entry)
        index.by_author[entry.author].append(entry)
    return index


def has_equal_entry(council: Council, entry: SignedEntry[Entry]) -> bool:
    """Return whether an earlier or later entry may record the same. Whoever has to confirm `entry` is told so.

    They are advised to reject it, so a transfer that has only the amount in common is not enough.
    """
    parties = _map_parties(entry.body)
    return any(
        not _is_at_bank(other.body) or _map_parties(other.body) == parties
        for other in _list_equal_entries(council, entry)
    )


def _list_equal_entries(council: Council, entry: SignedEntry[Entry]) -> Iterator[SignedEntry[Entry]]:
    """Yield the entries that may record the same, the nearest day first. Undone and rejected entries equal none."""
    book = council.book
    index = _index_entries(council)
    key = _make_key(entry.body)
    if _is_rejected(book, entry) or entry.id not in index.ids:
        return
    is_cash_expense = _sum_spent(entry.body) > 0 and not _is_at_bank(entry.body)
    reach = _MAX_DAYS_FROM_TRANSFER if is_cash_expense else MAX_DAYS_APART
    parties = frozenset(_map_parties(entry.body))
    groups: list[Hashable] = [parties]
    if is_cash_expense:
        groups.append(_AT_BANK)
    if all(account.sort == COMMON_ACCOUNT for account in parties):
        groups.append(CONTRIBUTIONS_HEADING)
    for gap in sorted(range(-reach, reach + 1), key=abs):
        nearby = key._replace(day=key.day + gap)
        for other in chain.from_iterable(index.by_key.get((nearby, group), ()) for group in groups):
            is_transfer = is_cash_expense and _is_at_bank(other.body) and _sum_spent(other.body) > 0
            is_equal = is_transfer or (abs(gap) <= MAX_DAYS_APART and _are_equal(book, entry, other))
            if is_equal and not _is_rejected(book, other):
                yield other


def _is_rejected(book: Book, entry: SignedEntry[Entry]) -> bool:
    return not book.counts(entry.id) and bool(book.said(entry.id, no=True))


def _is_at_bank(body: Entry) -> bool:
    return any(kind == PLACE_ACCOUNT and name != TILL for kind, name, _ in body.lines)


def _map_parties(body: Entry) -> dict[Account, int]:
    return {Account.of(kind, name): amount for kind, name, amount in body.lines if kind != PLACE_ACCOUNT}


def _are_equal(book: Book, entry: SignedEntry[Entry], other: SignedEntry[Entry]) -> bool:
    """Return whether two entries of one amount, and of about the same day, may record the same."""
    parties = _map_parties(entry.body)
    names_no_one = all(account.sort == COMMON_ACCOUNT for account in parties)
    if entry.id == other.id or (names_no_one and _is_at_bank(other.body)):
        return False
    if parties != _map_parties(other.body):
        # A contribution that is typed again is no longer due, so it is recorded as general income.
        return names_no_one and entry.author == other.author and other.body.heading == CONTRIBUTIONS_HEADING
    if _have_separate_causes(book, entry, other):
        return False
    # Two members can give the same amount, but a treasurer may have recorded what the other one gave.
    authors = {entry.author, other.author}
    return not names_no_one or len(authors) == 1 or bool(authors & book.keepers())


def _have_separate_causes(book: Book, entry: SignedEntry[Entry], other: SignedEntry[Entry]) -> bool:
    """Return whether equal entries are shares of one bill, pay different claims, or are a gift and help."""
    if book.bill_of(entry) is not None:
        return entry.body.on == other.body.on
    movement = find_movement(entry.body)
    if movement and movement.sort in ("back", "earned") and entry.body.on and other.body.on:
        return entry.body.on != other.body.on
    return book.is_gift(entry) != book.is_gift(other)


def _find_earlier_entry(council: Council, entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
    """Return the entry that a typed one may repeat. Only the later author is warned, or both might undo theirs."""
    if entry.body.mark is not None:
        return None
    for other in _list_equal_entries(council, entry):
        is_daily = other.author == entry.author and other.body.day != entry.body.day and not _is_at_bank(other.body)
        if not is_daily and get_log_position(other) < get_log_position(entry):
            return other
    return None


def list_repeats(service: CouncilSource, council: Council, names: PeopleNames, id: bytes) -> list[RepeatAnswer]:
    """Return the warnings for the author of the entry or bill `id`. An unknown id has none."""
    book = council.book
    bill = book.bill(id)
    single = book.entry(id)
    entries = [] if single is None else [single]
    if bill is not None:
        entries = [share for share in book.parts(bill) if share.author == bill.author]

    def read_text(entry: SignedEntry[Entry]) -> str | None:
        source = book.bill_of(entry) or entry
        return attachment_text(service, council, source.id, source.body.text)

    def build(id: bytes, amount: int, parts: Sequence[SignedEntry[Entry]], other: SignedEntry[Entry]) -> RepeatAnswer:
        return RepeatAnswer(
            entry=format_operation_id(id),
            book=_get_book_name(parts[0].body),
            day=parts[0].body.day,
            unit=parts[0].body.unit,
            amount=amount,
            text=read_text(parts[0]),
            earlier=EarlierEntryAnswer(
                entry=format_operation_id(other.id),
                author=names.person(other.author),
                day=other.body.day,
                text=read_text(other),
                bank=_is_at_bank(other.body),
            ),
            withdraw=[format_operation_id(part.id) for part in parts if not book.counts(part.id)],
            reverse=[format_operation_id(part.id) for part in parts if _can_author_reverse(book, part)],
        )

    pairs = [(entry, other) for entry in entries if (other := _find_earlier_entry(council, entry))]
    if bill is not None and pairs and len(pairs) == len(entries):
        return [build(bill.id, bill.body.paid, entries, pairs[0][1])]
    return [build(entry.id, abs(_make_key(entry.body).amount), [entry], other) for entry, other in pairs]


def list_recent_repeats(
    service: CouncilSource, council: Council, names: PeopleNames, me: Membership, book_name: BookName, now: int
) -> list[RepeatAnswer]:
    """Return the warnings about what `me` has typed in the last three days, the newest first. `now` is in ms.

    The warning about an entry that was signed again stays until it is undone.
    """
    ids = dict[bytes, None]()
    doubled = map_doubled_entries(council)
    for entry in reversed(_index_entries(council).by_author.get(me, [])):
        is_due = now - entry.time <= _RECENT_MS or entry.id in doubled
        if is_due and entry.body.mark is None and _get_book_name(entry.body) == book_name:
            bill = council.book.bill_of(entry)
            ids.setdefault(bill.id if bill is not None and bill.author == me else entry.id)
    return [repeat for id in islice(ids, _MAX_RECENT) for repeat in list_repeats(service, council, names, id)]


def _get_book_name(body: Entry) -> BookName:
    if body.unit == MINUTES:
        return "hours"
    return "money" if is_between_members(body) else "till"


def _can_author_reverse(book: Book, entry: SignedEntry[Entry]) -> bool:
    body = entry.body
    if not (book.counts(entry.id) or is_in_transit(book, entry)):
        return False
    if _get_book_name(body) == "till":
        return entry.author in book.keepers()
    members = [name for kind, name, _ in body.lines if kind == MEMBER_ACCOUNT]
    return len(members) == 2 and entry.author in members and (body.unit != MINUTES or body.on is None)
