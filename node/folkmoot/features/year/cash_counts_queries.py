"""Keep the cash box as it was counted, when cash that moved before the count is recorded, confirmed or undone later.

A count stores only its difference from the accounts that it *saw*, which are those in its past. Only a treasurer knows
whether other cash moved before it. She is asked before she signs, and on a yes also signs an offset
(`cash_links_queries`). A treasurer's signature on an entry that builds on the count thus means that she was asked.
"""

from datetime import date
from typing import Final, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.accounts.common_fund import COUNT_HEADING
from folkmoot.features.accounts.corrected_entries_queries import (
    find_reversed_entry,
    is_in_transit,
    list_corrected_entries,
)
from folkmoot.features.accounts.queries import cached_by_book
from folkmoot.features.accounts.schemas import MAX_DAYS_TO_BOOK, BankCashAnswer, CountQuestion, EntryDraft
from folkmoot.features.year.cash_links_queries import CASH_BOX, CashLinks, is_count, sum_moved
from folkmoot.features.year.cash_messages import CountSubject, build_count_question, describe_typed_entry
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry

_DAYS_TO_EXPLAIN: Final = 35
"""For how many days after a count any cash that can be part of its difference is asked about."""


class _Change(NamedTuple):
    """A change to the cash box, and the counts that it may have come before.

    counts: the one to ask about, and perhaps a later one that the cash certainly came before.
    is_likely: whether more than the day or the amount suggests that it came before the first.
    latest: the count to ask about instead, if only the amount points to the first. A no then holds for all counts.
    """

    amount: int
    counts: list[SignedEntry[Entry]]
    is_likely: bool = False
    subject: CountSubject = "cash"
    latest: SignedEntry[Entry] | None = None

    @property
    def asked(self) -> SignedEntry[Entry]:
        return self.latest or self.counts[0]


_NO_CHANGE: Final = _Change(0, [])


def _count_days_since(start: str, day: str) -> int:
    return (date.fromisoformat(day) - date.fromisoformat(start)).days


class _Counts:
    """The counts of the cash box, and which entries they saw."""

    def __init__(self, council: Council) -> None:
        self._council = council
        self._book = council.book
        self.links = CashLinks(council)
        self._counts = sorted(self.links.counts, key=lambda count: count.body.day)

    def has_moved(self, entry: SignedEntry[Entry]) -> bool:
        """Return whether an entry has changed the balance of the cash box."""
        return self._book.counts(entry.id) or is_in_transit(self._book, entry)

    def _list_signatures(self, entry: SignedEntry[Entry]) -> list[bytes]:
        """Return the operations with which an entry changed the cash box, or was confirmed again."""
        if not self.has_moved(entry):
            return []
        return [one.id for one in self._book.list_treasurer_signatures(entry.id)] or [entry.id]

    def _has_seen(self, count: SignedEntry[Entry], entry: SignedEntry[Entry]) -> bool:
        return any(self._council.dag.builds_on(count.id, [id]) for id in self._list_signatures(entry))

    def was_asked(self, entry: SignedEntry[Entry], count: SignedEntry[Entry]) -> bool:
        """Return whether a treasurer who knew of a count has signed an entry.

        An earlier count always comes before it, so signing that answers nothing.
        """
        signatures = [id for id in self._list_signatures(entry) if not (id == entry.id and is_count(entry.body))]
        return any(self._council.dag.builds_on(id, [count.id]) for id in signatures)

    def list_unseen(self) -> list[SignedEntry[Entry]]:
        """Return the entries that the latest count of their cash box did not see, unless they are much later."""
        latest = {count.body.unit: count for count in self._counts}
        reversals = filter(None, map(self._book.entry, list_corrected_entries(self._council).values()))
        entries = [one for one in (*self.links.standing.values(), *reversals) if sum_moved(one.body, CASH_BOX)]
        dag = self._council.dag
        unseen = []
        for unit, count in latest.items():
            rows = {
                dag.rows[id]: entry
                for entry in entries
                if entry.body.unit == unit and _count_days_since(count.body.day, entry.body.day) <= _DAYS_TO_EXPLAIN
                for id in self._list_signatures(entry)[:1]
            }
            seen = dag.past_among([dag.rows[count.id]], set(rows))
            unseen += [entry for row, entry in rows.items() if row not in seen]
        return unseen

    def describe_cash(
        self, day: str, unit: str, amount: int, entry: SignedEntry[Entry] | None = None, *, is_before: bool = False
    ) -> _Change:
        """Find the counts for cash that is dated `day`. `entry` records it, unless it is still to be signed.

        is_before: whether a treasurer says that it came before a count. If nothing shows which, that is the latest.
        """
        counts = [count for count in self._counts if count.body.unit == unit]
        if entry is not None:
            # A count that saw the entry has made the box right, whatever the earlier ones missed.
            seen = [index for index, count in enumerate(counts) if self._has_seen(count, entry)]
            counts = counts[max(seen, default=-1) + 1 :]
        later = [count for count in counts if count.body.day > day][:1]
        if entry is not None and is_count(entry.body):
            return _Change(amount, later, is_likely=True)
        explained = [count for count in counts if count.body.day <= day and self._can_explain(count, day, amount)]
        same_day = [count for count in counts if count.body.day == day]
        first = [count for count in same_day if count in explained][-1:] or same_day[-1:]
        found = [*first, *later]
        latest = None
        if explained and not found:
            found = [min(reversed(explained), key=lambda count: abs(self.links.sum_difference(count) - amount))]
            latest = counts[-1]
        if is_before and not found:
            found = counts[-1:]
        if not found:
            return _NO_CHANGE
        was_waiting = entry is not None and self._council.dag.builds_on(found[0].id, [entry.id])
        return _Change(amount, found, is_likely=was_waiting or day < found[0].body.day, latest=latest)

    def _can_explain(self, count: SignedEntry[Entry], day: str, amount: int) -> bool:
        difference = self.links.sum_difference(count)
        # An undo opens the difference again, and the right details follow it.
        opened = max([count.body.day, *self.links.list_undo_days(count)])
        is_recent = _count_days_since(opened, day) <= _DAYS_TO_EXPLAIN
        # Other missing cash, such as a withdrawal whose statement has not come, can give the difference its sign.
        is_part = abs(amount) < abs(difference) or abs(difference - amount) < abs(difference)
        # It can also hide any amount. Asking about that for longer would mostly annoy.
        is_hidden = bool(difference) and _count_days_since(opened, day) <= MAX_DAYS_TO_BOOK
        fits = amount == difference or (is_recent and is_part) or is_hidden
        return fits and not self.links.is_opening(count)

    def describe_entry(self, entry: SignedEntry[Entry], *, is_before: bool = False) -> _Change:
        """Find the counts for a signed entry, which can be a reversal."""
        body = entry.body
        amount = sum_moved(body, CASH_BOX)
        if not amount or self.links.has_offset(entry.id) or entry.id in list_corrected_entries(self._council):
            return _NO_CHANGE
        if original := find_reversed_entry(self._book, entry):
            return self.describe_undo(original, entry)
        is_copy = self._book.entry(body.mark or b"") is not None
        if is_copy or (body.heading == COUNT_HEADING and not is_count(body)) or self.links.is_tied(entry):
            return _NO_CHANGE
        return self.describe_cash(body.day, body.unit, amount, entry, is_before=is_before)

    def describe_undo(self, entry: SignedEntry[Entry], reversal: SignedEntry[Entry] | None = None) -> _Change:
        """Find the first count that saw an entry, unless one also saw its reversal."""
        body = entry.body
        is_linked = body.heading == COUNT_HEADING and not (is_count(body) or self.links.is_lone_offset(body))
        if not sum_moved(body, CASH_BOX) or is_linked:
            return _NO_CHANGE
        original = self._book.entry(body.mark or b"") or entry
        if self.links.had_offset(original.id) or self.links.is_tied(entry) or self.links.is_replaced(entry):
            return _NO_CHANGE
        day = (find_reversed_entry(self._book, entry) or entry).body.day
        counts = [
            count
            for count in self._counts
            if count.id != entry.id
            and count.body.unit == body.unit
            and count.body.day >= day
            and self._has_seen(count, original)
        ]
        if reversal is not None and any(self._has_seen(count, reversal) for count in counts):
            return _NO_CHANGE
        amount = self.links.sum_count_undone(entry) if is_count(body) else -sum_moved(body, CASH_BOX)
        return _Change(amount, counts[:1] if amount else [], is_likely=True, subject="undo")


def find_count_question(
    council: Council,
    language: Language,
    *,
    day: str = "",
    unit: str = "",
    amount: int = 0,
    entry: bytes | None = None,
    undo: bool = False,
) -> CountQuestion | None:
    """Return what to ask a treasurer before she changes the cash box, or None if no count is affected.

    day, unit, amount: those of a new entry. The amount is negative if cash left the box.
    entry: instead of these, the entry that she confirms, or with `undo`, undoes.
    """
    counts = _Counts(council)
    signed = council.book.entry(entry or b"")
    if signed is None:
        change = counts.describe_cash(day, unit, amount) if amount else _NO_CHANGE
    elif undo:
        change = counts.describe_undo(signed)
    else:
        change = counts.describe_entry(signed)
    if not change.counts:
        return None
    if signed is not None and not undo and counts.was_asked(signed, change.asked):
        return None
    return _build_question(counts, change, language)


def _build_question(counts: _Counts, change: _Change, language: Language) -> CountQuestion:
    count = change.asked
    difference = None if counts.links.is_opening(count) else counts.links.sum_difference(count)
    return build_count_question(count, difference, change.subject, language, is_likely=change.is_likely)


def draft_offsets(council: Council, language: Language, id: bytes, *, is_before: bool) -> list[EntryDraft]:
    """Return the offset that the answer about a signed entry or reversal calls for. Empty if it has one, or needs none.

    is_before: the answer. Cash that came after a count of its own day still came before the next count.
    """
    counts = _Counts(council)
    entry = council.book.entry(id)
    if entry is None or not counts.has_moved(entry):
        return []
    change = counts.describe_entry(entry, is_before=is_before)
    chosen = change.counts[:1] if is_before else change.counts[1:]
    return [counts.links.draft_offset(entry, count, change.amount, language) for count in chosen]


@cached_by_book
def list_open_questions(council: Council) -> list[SignedEntry[Entry]]:
    """Return the entries that may have come before a count, and about which no treasurer was asked.

    Usually, they were signed while the treasurers were apart. Confirming one again answers the question.
    """
    counts = _Counts(council)
    changes = ((entry, counts.describe_entry(entry)) for entry in counts.list_unseen())
    return [entry for entry, change in changes if change.counts and not counts.was_asked(entry, change.asked)]


def build_open_questions(council: Council, language: Language) -> list[tuple[SignedEntry[Entry], CountQuestion]]:
    """Return each entry of `list_open_questions` with its question."""
    counts = _Counts(council)
    entries = list_open_questions(council)
    return [(entry, _build_question(counts, counts.describe_entry(entry), language)) for entry in entries]


def describe_open_entry(service: CouncilSource, council: Council, entry: SignedEntry[Entry], language: Language) -> str:
    """Name such an entry by its day, amount and text. A reversal is named by the entry that it undoes."""
    shown = find_reversed_entry(council.book, entry) or entry
    text = attachment_text(service, council, shown.id, shown.body.text) or ""
    cash = BankCashAnswer("", shown.body.day, sum_moved(shown.body, CASH_BOX), text, "")
    return describe_typed_entry(cash, shown.body.unit, language, lambda day: language.format_calendar_day(day, 0))
