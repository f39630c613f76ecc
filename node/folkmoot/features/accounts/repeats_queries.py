"""Build the warnings about typed entries that may record a payment, or hours of help, for a second time."""

from collections import defaultdict
from collections.abc import Sequence
from itertools import islice
from sys import maxsize
from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.accounts.corrected_entries_queries import (
    cached_by_standing_entry,
    find_reversed_entry,
    is_in_transit,
)
from folkmoot.features.accounts.derived_values import cached_sum
from folkmoot.features.accounts.doubled_entries_queries import map_doubled_entries
from folkmoot.features.accounts.repeats_schemas import BookName, EarlierEntryAnswer, RepeatAnswer, TypedEntry
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot_protocol.council.accounting.accounts import MEMBER_ACCOUNT, is_between_members, is_supported_entry
from folkmoot_protocol.council.accounting.book import Book
from folkmoot_protocol.council.accounting.repeated_entries import is_at_bank, map_parties, sum_moved
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.council.operations.annotations import is_valid_date
from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.time_units import DAY_MS

_RECENT_MS: Final = 3 * DAY_MS
_MAX_RECENT: Final = 20
"""How many of a member's latest entries and bills a page checks, since anyone can record any number."""
_MAX_NAMED: Final = 3
"""The most earlier entries that one question names."""


@cached_by_standing_entry
def _select_typed_entry(entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
    return entry if entry.body.mark is None else None


@cached_sum(_select_typed_entry)
def _group_by_author(entries: list[SignedEntry[Entry]]) -> dict[Membership, list[SignedEntry[Entry]]]:
    by_author = defaultdict[Membership, list[SignedEntry[Entry]]](list)
    for entry in entries:
        by_author[entry.author].append(entry)
    return by_author


def has_equal_entry(council: Council, entry: SignedEntry[Entry]) -> bool:
    """Return whether an earlier or later entry may record the same. Whoever has to confirm `entry` is told so.

    They are advised to reject it, so a transfer that has only the amount in common is not enough. Of two reversals,
    one has to stay.
    """
    repeats = council.book.repeats
    if repeats.find_undone(entry):
        return repeats.find_prevailing(entry) is not None
    parties = map_parties(entry.body)
    return any(not is_at_bank(other.body) or map_parties(other.body) == parties for other in repeats.list_equal(entry))


def list_repeats(service: CouncilSource, council: Council, names: PeopleNames, id: bytes) -> list[RepeatAnswer]:
    """Return the warnings for the author of the entry or bill `id`. An unknown id has none."""
    book = council.book
    bill = book.bill(id)
    single = book.entry(id)
    entries = [] if single is None else [single]
    if bill is not None:
        entries = [share for share in book.parts(bill) if share.author == bill.author]

    def build(id: bytes, amount: int, parts: Sequence[SignedEntry[Entry]], other: SignedEntry[Entry]) -> RepeatAnswer:
        return RepeatAnswer(
            entry=format_operation_id(id),
            book=get_book_name(parts[0].body),
            day=parts[0].body.day,
            unit=parts[0].body.unit,
            amount=amount,
            text=read_entry_text(service, council, parts[0]),
            earlier=_build_earlier_entry(service, council, names, other),
            withdraw=[format_operation_id(part.id) for part in parts if not book.counts(part.id)],
            reverse=[format_operation_id(part.id) for part in parts if _can_author_reverse(book, part)],
        )

    typed = [entry for entry in entries if not book.repeats.find_undone(entry)]
    pairs = [(entry, other) for entry in typed if (other := book.repeats.find_earlier(entry))]
    if bill is not None and pairs and len(pairs) == len(entries):
        return [build(bill.id, bill.body.paid, entries, pairs[0][1])]
    return [build(entry.id, abs(sum_moved(entry.body)), [entry], other) for entry, other in pairs]


def list_recorded(
    service: CouncilSource, council: Council, names: PeopleNames, me: Membership, typed: Sequence[TypedEntry]
) -> list[EarlierEntryAnswer]:
    """Return the entries that may already record what `me` is about to sign. Reversals are not compared."""
    found = dict[bytes, SignedEntry[Entry]]()
    for one in typed:
        lines = sorted((kind, bytes.fromhex(name), amount) for kind, name, amount in one.lines)
        body = Entry(one.day, one.unit, lines, heading=one.heading, on=bytes.fromhex(one.on or "") or None)
        draft = SignedEntry(id=b"", depth=maxsize, time=0, author=me, body=body)
        if not (is_valid_date(body.day) and is_supported_entry(body)) or find_reversed_entry(council.book, draft):
            continue
        if other := council.book.repeats.find_earlier(draft, is_gift=one.gift):
            found.setdefault((council.book.bill_of(other) or other).id, other)
    return [_build_earlier_entry(service, council, names, other) for other in islice(found.values(), _MAX_NAMED)]


def read_entry_text(service: CouncilSource, council: Council, entry: SignedEntry[Entry]) -> str | None:
    """Return the text of an entry, or that of its bill."""
    source = council.book.bill_of(entry) or entry
    return attachment_text(service, council, source.id, source.body.text)


def _build_earlier_entry(
    service: CouncilSource, council: Council, names: PeopleNames, entry: SignedEntry[Entry]
) -> EarlierEntryAnswer:
    return EarlierEntryAnswer(
        entry=format_operation_id(entry.id),
        author=names.person(entry.author),
        day=entry.body.day,
        unit=entry.body.unit,
        amount=abs(sum_moved(entry.body)),
        text=read_entry_text(service, council, entry),
        bank=is_at_bank(entry.body),
    )


def list_recent_repeats(
    service: CouncilSource, council: Council, names: PeopleNames, me: Membership, book_name: BookName, now: int
) -> list[RepeatAnswer]:
    """Return the warnings about what `me` has typed in the last three days, the newest first. `now` is in ms.

    The warning about an entry that was signed again stays until it is undone.
    """
    ids = dict[bytes, None]()
    doubled = map_doubled_entries(council)
    for entry in reversed(_group_by_author(council).get(me, [])):
        is_due = now - entry.time <= _RECENT_MS or entry.id in doubled
        if is_due and get_book_name(entry.body) == book_name:
            bill = council.book.bill_of(entry)
            ids.setdefault(bill.id if bill is not None and bill.author == me else entry.id)
    return [repeat for id in islice(ids, _MAX_RECENT) for repeat in list_repeats(service, council, names, id)]


def get_book_name(body: Entry) -> BookName:
    """Return which of the three pages lists an entry."""
    if body.unit == MINUTES:
        return "hours"
    return "money" if is_between_members(body) else "till"


def _can_author_reverse(book: Book, entry: SignedEntry[Entry]) -> bool:
    body = entry.body
    if not (book.counts(entry.id) or is_in_transit(book, entry)):
        return False
    if get_book_name(body) == "till":
        return entry.author in book.keepers()
    members = [name for kind, name, _ in body.lines if kind == MEMBER_ACCOUNT]
    return len(members) == 2 and entry.author in members and (body.unit != MINUTES or body.on is None)
