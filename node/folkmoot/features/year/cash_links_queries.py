"""Find the entries that belong to cash for which the cash box was already changed, as by a count.

Such a bank line names an entry of the cash box in `on`, and may need a second entry:

| the line names | because | its second entry |
|---|---|---|
| a count | the count missed or found this cash | an *offset*, which takes that back on the count's day |
| an opposite entry | the deposit was typed as spending, or the withdrawal as income | that entry's reversal |
| an equal entry | a transfer was typed as cash | an offset if the line has the heading `count`, otherwise none |

An offset names its count in `on`, and its line in `mark`. The line is signed first, and determines the second entry.
So any later import can finish one that was interrupted.

If a transfer's cash entry is undone, an offset in the cash box stays: the count has already taken that money out.

Any other entry or reversal gets the same offset if a treasurer says so (`cash_counts_queries`). That offset's `mark` is
the entry's id with all bits inverted, since an entry with the id itself would be taken for its copy.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from functools import cached_property
from itertools import chain
from typing import Final

from folkmoot.features.accounts.common_fund import COUNT_HEADING, MOVING, TILL
from folkmoot.features.accounts.corrected_entries_queries import (
    cached_by_standing_entry,
    find_reversed_entry,
    list_corrected_entries,
)
from folkmoot.features.accounts.opening_balances import find_bank_account
from folkmoot.features.accounts.period_totals import reverse_lines
from folkmoot.features.accounts.schemas import EntryDraft
from folkmoot.features.year.last_days_queries import list_adopted_reports
from folkmoot.formats.i18n.languages import Language
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, PLACE_ACCOUNT, Account
from folkmoot_protocol.council.accounting.book import Book
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry, EntryLine
from folkmoot_protocol.ids import format_operation_id

CASH_BOX: Final = Account.of(PLACE_ACCOUNT, TILL)
_ON_ITS_WAY: Final = Account.of(PLACE_ACCOUNT, MOVING)


def sum_moved(body: Entry, place: Account | None) -> int:
    """Return an entry's effect on a bank account or the cash box; negative for a withdrawal."""
    return -sum(
        amount for kind, name, amount in body.lines if kind == PLACE_ACCOUNT and Account.of(kind, name) == place
    )


def sum_cash(body: Entry) -> int:
    """Return an entry's effect on the cash box and on the money on its way together."""
    return sum_moved(body, CASH_BOX) + sum_moved(body, _ON_ITS_WAY)


def choose_cash_place(count: Entry, day: str) -> bytes:
    """Return the place against which a bank line of `day` is booked, if `count` has already missed or found its money.

    The money was only on its way if the count came before the bank's day. So the cash box is right on each day.
    """
    return MOVING if count.day < day else TILL


def _invert(mark: bytes) -> bytes:
    return bytes(byte ^ 0xFF for byte in mark)


def find_offset_entry(book: Book, offset: Entry) -> SignedEntry[Entry] | None:
    """Return the bank line or other entry whose cash `offset` takes back from a count. None if it is no offset."""
    if offset.heading != COUNT_HEADING or offset.mark is None or offset.on is None:
        return None
    return book.entry(offset.mark) or book.entry(_invert(offset.mark))


def is_count(body: Entry) -> bool:
    """Return whether an entry is the difference that a count of the cash box found."""
    is_plain = body.heading == COUNT_HEADING and body.mark is None and body.on is None
    return is_plain and bool(sum_moved(body, CASH_BOX))


@cached_by_standing_entry
def _list_cash_entries(entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
    return entry if sum_cash(entry.body) else None


class CashLinks:
    """The counts of the cash box, the bank lines that name an entry, and their offsets. Undone ones are left out."""

    def __init__(self, council: Council) -> None:
        self._council = council
        book = council.book
        self.standing = {entry.id: entry for entry in _list_cash_entries(council)}
        """The entries that move cash, by id."""
        accepted = [one for one in self.standing.values() if book.counts(one.id) or book.is_signed_by_treasurer(one.id)]
        self.accepted = accepted
        """Those that count, or that a treasurer has signed. Any member can write the others."""
        self.counts = [entry for entry in accepted if is_count(entry.body)]
        """In the order of the log."""
        by_day = sorted(self.counts, key=lambda count: count.body.day)
        self.first_counts = {count.body.unit: count for count in reversed(by_day)}
        """The earliest count in each currency."""
        self._lines = dict[bytes, SignedEntry[Entry]]()
        self._offsets = defaultdict[bytes, list[SignedEntry[Entry]]](list)
        for entry in accepted:
            body = entry.body
            if body.on is None or body.mark is None:
                continue
            if find_bank_account(body) is not None:
                self._lines[entry.id] = entry
            elif body.heading == COUNT_HEADING:
                source = find_offset_entry(book, body)
                self._offsets[body.mark if source is None else source.id].append(entry)

    @cached_property
    def _undone(self) -> list[SignedEntry[Entry]]:
        undone = filter(None, map(self._council.book.entry, list_corrected_entries(self._council)))
        return [entry for entry in undone if entry.body.on and entry.body.mark and sum_cash(entry.body)]

    def has_offset(self, id: bytes | None) -> bool:
        """Return whether the entry or reversal with this id has an offset that stands."""
        return id in self._offsets

    def find_offset_count(self, entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
        """Return the count that an entry's offset corrects, or None if it has no offset."""
        offsets = self._offsets.get(entry.id)
        return self.standing.get(offsets[0].body.on or b"") if offsets else None

    def had_offset(self, id: bytes) -> bool:
        """Return whether an entry has an offset, or had one that was undone with it."""
        book = self._council.book
        corrected = list_corrected_entries(self._council)
        if self.has_offset(id) or id not in corrected:
            return self.has_offset(id)
        sources = ((find_offset_entry(book, offset.body), corrected[offset.id]) for offset in self._undone)
        reversals = [reversal for source, reversal in sources if source is not None and source.id == id]
        # If a count has seen its reversal, the offset was taken back earlier, by itself.
        dag = self._council.dag
        return any(not any(dag.builds_on(count.id, [one]) for count in self.counts) for one in reversals)

    def is_lone_offset(self, offset: Entry) -> bool:
        """Return whether an entry is an offset that can be undone while its count and its entry stand."""
        source = find_offset_entry(self._council.book, offset)
        if source is None or source.id == offset.mark:
            return False
        return offset.on in self.standing and source.id not in list_corrected_entries(self._council)

    def list_undo_days(self, count: SignedEntry[Entry]) -> list[str]:
        """Return the days on which entries were undone that were already wrong at a count."""
        book = self._council.book
        sources = (book.entry(id) for id, offsets in self._offsets.items() if offsets[0].body.on == count.id)
        return [source.body.day for source in sources if source and find_reversed_entry(book, source)]

    def is_tied(self, entry: SignedEntry[Entry]) -> bool:
        """Return whether an import has tied an entry to another that makes up for its cash, also if they are undone."""
        named = self._council.book.entry(entry.body.on or b"")
        if find_bank_account(entry.body) is not None:
            return named is not None
        lines = [one.body for one in (*self._lines.values(), *self._undone) if find_bank_account(one.body)]
        names = (entry.id, entry.body.mark)
        return not is_count(entry.body) and any(line.on in names and sum_moved(line, CASH_BOX) for line in lines)

    def is_replaced(self, entry: SignedEntry[Entry]) -> bool:
        """Return whether a cash payment and the copy that assigns it are both recorded, and the other one stands."""
        original = self._council.book.entry(entry.body.mark or b"") or entry
        return bool(self._list_records(original.id) - {entry.id})

    def is_opening(self, count: SignedEntry[Entry]) -> bool:
        """Return whether a count is the opening balance: it saw no other cash, or was dated back to the beginning."""
        is_first = self.first_counts[count.body.unit] is count
        return self.is_dated_back(count) or (is_first and not self._list_days_seen(count, self.standing.values()))

    def is_dated_back(self, count: SignedEntry[Entry]) -> bool:
        """Return whether a count saw cash that is dated after it, and none that stands and is dated before it."""
        if count.body.day > self.first_counts[count.body.unit].body.day:
            return False
        undone = filter(None, map(self._council.book.entry, list_corrected_entries(self._council)))
        days = self._list_days_seen(count, self.standing.values())
        day = count.body.day
        return min(days, default=day) >= day and max([day, *days, *self._list_days_seen(count, undone)]) > day

    def _list_days_seen(self, count: SignedEntry[Entry], entries: Iterable[SignedEntry[Entry]]) -> list[str]:
        """Return the days of those entries in a count's past that changed its cash box."""
        dag = self._council.dag
        book = self._council.book
        days = {
            dag.rows[entry.id]: entry.body.day
            for entry in entries
            if entry.id != count.id
            and entry.body.unit == count.body.unit
            and sum_moved(entry.body, CASH_BOX)
            and book.is_signed_by_treasurer(entry.id)
        }
        return [days[row] for row in dag.past_among([dag.rows[count.id]], days)]

    def sum_difference(self, count: SignedEntry[Entry]) -> int:
        """Return the part of a count's difference that no offset has taken back."""
        offsets = [one for group in self._offsets.values() for one in group if one.body.on == count.id]
        return sum(sum_cash(entry.body) for entry in (count, *offsets))

    def sum_count_undone(self, count: SignedEntry[Entry]) -> int:
        """Return by how much the cash box changes if a count is undone with its offsets and their bank lines.

        The result is the same before and after the undo.
        """
        book = self._council.book
        corrected = list_corrected_entries(self._council)
        amounts = dict[bytes, int]()
        for offset in chain(self._undone, *self._offsets.values()):
            source = find_offset_entry(book, offset.body)
            if source and offset.body.on == count.id and source.id not in corrected and source.id not in self._lines:
                amounts[source.id] = sum_cash(offset.body)
        return -sum_cash(count.body) - sum(amounts.values())

    def find_count_since(self, entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
        """Return the first count that corrected the cash box after an accepted entry had changed it."""
        if count := self.find_offset_count(entry):
            return count
        confirmed = self._council.book.confirmed_at(entry.id)
        later = (count for count in self.counts if count.body.unit == entry.body.unit and count.time >= confirmed)
        return next((count for count in later if self._council.dag.builds_on(count.id, [entry.id])), None)

    def draft_second_entries(self, language: Language) -> Iterator[EntryDraft]:
        """Yield the second entries that recorded lines lack, and the reversals of offsets whose line is undone."""
        corrected = list_corrected_entries(self._council)
        for id, offsets in self._offsets.items():
            undone = self._council.book.entry(id) if id in corrected else None
            if undone is None or find_bank_account(undone.body) is None:
                continue
            if not _was_missed(undone.body) or self._list_records(undone.body.on):
                yield from map(_draft_reversal, offsets)
        reversed_ids = set[bytes]()
        for line in self._lines.values():
            named = self._council.book.entry(line.body.on or b"")
            if named is None or named.body.unit != line.body.unit or line.id in self._offsets:
                continue
            if count := self._find_count(line, named):
                yield self.draft_offset(line, count, sum_cash(line.body), language)
            elif _is_mistyped(line.body, named.body) and named.id in self.standing and named.id not in reversed_ids:
                reversed_ids.add(named.id)
                yield _draft_reversal(named)

    def draft_offset(
        self, entry: SignedEntry[Entry], count: SignedEntry[Entry], amount: int, language: Language
    ) -> EntryDraft:
        """Draft the entry that takes `amount` back from a count, since `entry` has changed the cash by as much.

        It has the count's day, or the first day of the open period if a report has the count. If `entry` changes the
        cash box on a later day, it has that one, so that the box is right in between.
        """
        place = MOVING if sum_moved(entry.body, _ON_ITS_WAY) else TILL
        reports = list_adopted_reports(self._council)
        day = max(count.body.day, reports.first_days[-1]) if count.id in reports.numbers else count.body.day
        if entry.id in self._lines:
            text = language.gettext("A payment at the bank explains this much of the count’s difference.")
            mark = entry.id
        else:
            text = language.gettext("Another entry explains this much of the count’s difference.")
            mark = _invert(entry.id)
            if find_reversed_entry(self._council.book, entry) is None:  # A reversal counts on its original's day.
                day = max(day, entry.body.day)
        lines = _format_lines([(COMMON_ACCOUNT, b"", -amount), (PLACE_ACCOUNT, place, amount)])
        return EntryDraft(day, count.body.unit, lines, format_operation_id(count.id), COUNT_HEADING, text, mark.hex())

    def _find_count(self, line: SignedEntry[Entry], named: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
        if is_count(named.body):
            return self.standing.get(named.id)
        return self.find_count_since(named) if line.body.heading == COUNT_HEADING else None

    def list_linked(self, entry: SignedEntry[Entry]) -> list[SignedEntry[Entry]]:
        """Return the entries that have to be undone with `entry`, each offset before its line.

        Undo `entry` last, so that repeating an interrupted undo finds the rest.
        """
        names = self._list_names(entry)
        linked = []
        for line in self._lines.values():
            offsets = self._offsets.get(line.id, [])
            is_named = line.body.on in names and not _is_mistyped(line.body, entry.body)
            is_counted = any(offset.body.on == entry.id for offset in offsets)
            is_only_offset = [offset.id for offset in offsets] == [entry.id]
            if is_named and _was_missed(line.body):
                linked.append(line)
            elif line.id == entry.id or is_named or is_counted or is_only_offset:
                linked += [*offsets, line]
        # A transfer's offset stays in the cash box, and so does the one that it makes up for.
        own = set[bytes]() if any(_was_missed(one.body) and one.id in self._lines for one in linked) else names
        for id, offsets in self._offsets.items():
            if id not in self._lines:
                linked += [offset for offset in offsets if offset.body.on == entry.id or id in own]
        return [other for other in linked if other.id != entry.id]

    def _list_names(self, entry: SignedEntry[Entry]) -> set[bytes]:
        """Return the ids by which a line can name a cash payment, or none if another entry also records it."""
        original = entry.body.mark or entry.id
        return {entry.id, original} if self._list_records(original) <= {entry.id} else set()

    def _list_records(self, original: bytes | None) -> set[bytes]:
        """Return the ids of a cash payment's standing entries. The copy that assigns it has its id as a mark."""
        return {one.id for one in self.accepted if original in (one.id, one.body.mark)}


def _was_missed(line: Entry) -> bool:
    """Return whether a line takes a transfer out of the cash box, where a count had already missed it."""
    return line.heading == COUNT_HEADING and bool(sum_moved(line, CASH_BOX))


def _is_mistyped(line: Entry, named: Entry) -> bool:
    """Return whether a typed entry took the same cash out of the box as a line does, or put it in."""
    return not is_count(named) and sum_moved(named, CASH_BOX) * sum_cash(line) > 0


def _draft_reversal(entry: SignedEntry[Entry]) -> EntryDraft:
    lines = _format_lines(reverse_lines(entry.body.lines))
    return EntryDraft(entry.body.day, entry.body.unit, lines, format_operation_id(entry.id))


def _format_lines(lines: list[EntryLine]) -> list[tuple[str, str, int]]:
    return [(kind, name.hex(), amount) for kind, name, amount in lines]
