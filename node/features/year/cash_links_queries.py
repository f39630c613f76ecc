"""Find the entries that belong to a bank line for which the cash box was already changed.

Such a line names an entry of the cash box in `on`, and may need a second entry:

| the line names | because | its second entry |
|---|---|---|
| a count | the count missed or found this cash | an *offset*, which takes that back on the count's day |
| an opposite entry | the deposit was typed as spending, or the withdrawal as income | that entry's reversal |
| an equal entry | a transfer was typed as cash | an offset if the line has the heading `count`, otherwise none |

An offset names its count in `on`, and its line in `mark`. The line is signed first, and determines the second entry.
So any later import can finish one that was interrupted.

If a transfer's cash entry is undone, an offset in the cash box stays: the count has already taken that money out.
"""

from collections import defaultdict
from collections.abc import Iterator
from typing import Final

from node.features.accounts.common_fund import COUNT_HEADING, MOVING, TILL
from node.features.accounts.corrected_entries_queries import cached_by_standing_entry, list_corrected_entries
from node.features.accounts.opening_balances import find_bank_account
from node.features.accounts.period_totals import reverse_lines
from node.features.accounts.schemas import EntryDraft
from node.formats.i18n.languages import Language
from protocol.council.accounting.accounts import COMMON_ACCOUNT, PLACE_ACCOUNT, Account
from protocol.council.accounting.signed_entry import SignedEntry
from protocol.council.council import Council
from protocol.council.operations.accounts import Entry, EntryLine
from protocol.ids import format_operation_id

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


def _is_count(body: Entry) -> bool:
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
        self._standing = {entry.id: entry for entry in _list_cash_entries(council)}
        accepted = [
            one for one in self._standing.values() if book.counts(one.id) or book.is_signed_by_treasurer(one.id)
        ]
        self.counts = [entry for entry in accepted if _is_count(entry.body)]
        """In the order of the log."""
        self._lines = dict[bytes, SignedEntry[Entry]]()
        self._offsets = defaultdict[bytes, list[SignedEntry[Entry]]](list)
        for entry in accepted:
            body = entry.body
            if body.on is None or body.mark is None:
                continue
            if find_bank_account(body) is not None:
                self._lines[entry.id] = entry
            elif body.heading == COUNT_HEADING:
                self._offsets[body.mark].append(entry)

    def find_count_since(self, entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
        """Return the first count that corrected the cash box after an accepted entry had changed it."""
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
                yield _draft_offset(line, count, language)
            elif _is_mistyped(line.body, named.body) and named.id in self._standing and named.id not in reversed_ids:
                reversed_ids.add(named.id)
                yield _draft_reversal(named)

    def _find_count(self, line: SignedEntry[Entry], named: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
        if _is_count(named.body):
            return self._standing.get(named.id)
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
        for id, offsets in self._offsets.items():
            if id not in self._lines:
                linked += [offset for offset in offsets if offset.body.on == entry.id]
        return [other for other in linked if other.id != entry.id]

    def _list_names(self, entry: SignedEntry[Entry]) -> set[bytes]:
        """Return the ids by which a line can name a cash payment, or none if another entry also records it."""
        original = entry.body.mark or entry.id
        return {entry.id, original} if self._list_records(original) <= {entry.id} else set()

    def _list_records(self, original: bytes | None) -> set[bytes]:
        """Return the ids of a cash payment's standing entries. The copy that assigns it has its id as a mark."""
        return {one.id for one in self._standing.values() if original in (one.id, one.body.mark)}


def _was_missed(line: Entry) -> bool:
    """Return whether a line takes a transfer out of the cash box, where a count had already missed it."""
    return line.heading == COUNT_HEADING and bool(sum_moved(line, CASH_BOX))


def _is_mistyped(line: Entry, named: Entry) -> bool:
    """Return whether a typed entry took the same cash out of the box as a line does, or put it in."""
    return not _is_count(named) and sum_moved(named, CASH_BOX) * sum_cash(line) > 0


def _draft_offset(line: SignedEntry[Entry], count: SignedEntry[Entry], language: Language) -> EntryDraft:
    place = MOVING if sum_moved(line.body, _ON_ITS_WAY) else TILL
    amount = sum_cash(line.body)
    return EntryDraft(
        count.body.day,
        count.body.unit,
        _format_lines([(COMMON_ACCOUNT, b"", -amount), (PLACE_ACCOUNT, place, amount)]),
        format_operation_id(count.id),
        COUNT_HEADING,
        language.gettext("A payment at the bank explains this much of the count’s difference."),
        line.id.hex(),
    )


def _draft_reversal(entry: SignedEntry[Entry]) -> EntryDraft:
    lines = _format_lines(reverse_lines(entry.body.lines))
    return EntryDraft(entry.body.day, entry.body.unit, lines, format_operation_id(entry.id))


def _format_lines(lines: list[EntryLine]) -> list[tuple[str, str, int]]:
    return [(kind, name.hex(), amount) for kind, name, amount in lines]
