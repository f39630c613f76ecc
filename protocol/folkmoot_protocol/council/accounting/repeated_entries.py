"""Find typed entries that may record a payment, or hours of help, for a second time.

Only the people involved can tell. So they are warned, and honest tellers let no such entry count by silence. Nothing
that nodes have to agree on follows from this comparison.
"""

from collections.abc import Hashable, Iterator
from functools import lru_cache
from itertools import islice
from typing import Final, Protocol

from ...ids import Membership
from ..operations.accounts import Bill, Entry
from ..operations.annotations import parse_day
from ..units import MINUTES
from .accounts import (
    COMMON_ACCOUNT,
    CONTRIBUTIONS_HEADING,
    COUNT_HEADING,
    MEMBER_ACCOUNT,
    PAY_HEADING,
    PLACE_ACCOUNT,
    TILL,
    Account,
    is_between_members,
)
from .entry_status import is_reversal
from .objection_period import list_debtors
from .signed_entry import SignedEntry, get_log_position

__all__ = ["MAX_DAYS_APART", "RepeatedEntries", "is_at_bank", "map_parties", "sum_moved"]

MAX_DAYS_APART: Final = 3
"""The most days between two typed entries that may be about the same payment or help."""
_MAX_DAYS_FROM_TRANSFER: Final = 35
"""The most days between an invoice and the transfer that pays it."""
_MAX_COMPARED: Final = 50
"""The most entries of one amount with which an entry is compared, since anyone can record any number."""
_AT_BANK: Final = "bank"


class _Book(Protocol):
    """The parts of a `Book` that the comparison reads."""

    def entry(self, id: bytes) -> SignedEntry[Entry] | None: ...
    def counts(self, id: bytes) -> bool: ...
    def list_responders(self, id: bytes, no: bool = False) -> set[Membership]: ...
    def keepers(self) -> frozenset[Membership]: ...
    def bill_of(self, entry: SignedEntry[Entry]) -> SignedEntry[Bill] | None: ...
    def is_gift(self, entry: SignedEntry[Entry]) -> bool: ...
    def is_signed_by_treasurer(self, id: bytes) -> bool: ...
    def list_reversals(self, entry: SignedEntry[Entry]) -> list[SignedEntry[Entry]]: ...


class RepeatedEntries:
    """Compares a book's entries. The entries of a day are only indexed once a comparison needs that day."""

    def __init__(self, book: _Book) -> None:
        self._book = book
        self._unindexed: dict[int, list[SignedEntry[Entry]]] = {}
        # A day, a unit, an amount and a group -> ids. There are groups, since a bill can have a thousand equal shares.
        self._index: dict[Hashable, dict[bytes, None]] = {}

    def add(self, entry: SignedEntry[Entry]) -> None:
        """Note a new entry of the book. One that the book drops later is skipped."""
        self._unindexed.setdefault(_number_day(entry.body.day), []).append(entry)

    def find_earlier(self, entry: SignedEntry[Entry], *, is_gift: bool = False) -> SignedEntry[Entry] | None:
        """Return the entry that a typed one may repeat. Only the later author is warned, or both might undo theirs.

        entry: it need not be signed yet.
        is_gift: true for a gift of hours whose `book.gift` is not signed yet.
        """
        position = get_log_position(entry)
        return next((other for other in self._list_rivals(entry, is_gift) if get_log_position(other) < position), None)

    def find_prevailing(self, entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
        """Return an equal entry that counts or came first, because of which a waiting `entry` needs an answer.

        Shares of two bills are two debts. Only their author is warned, who may have typed one bill twice.
        """
        book = self._book
        is_share = book.bill_of(entry) is not None
        for other in self._list_rivals(entry, is_gift=False):
            is_first = get_log_position(other) < get_log_position(entry) or book.counts(other.id)
            if is_first and not (is_share and book.bill_of(other)):
                return other
        return None

    def _list_rivals(self, entry: SignedEntry[Entry], is_gift: bool) -> Iterator[SignedEntry[Entry]]:
        """Yield the equal entries of a typed one, except those for other days that its author has recorded too."""
        if entry.body.mark is None:
            equal = list(self.list_equal(entry, is_gift=is_gift))
            other_days = {other.body.day for other in equal if other.author == entry.author} - {entry.body.day}
            for other in equal:
                if other.body.day not in other_days or is_at_bank(other.body) or self.find_undone(entry):
                    yield other

    def list_equal(self, entry: SignedEntry[Entry], *, is_gift: bool = False) -> Iterator[SignedEntry[Entry]]:
        """Yield the entries that may record the same, the nearest day first. Undone and rejected entries equal none.

        A reversal only equals the other reversals of the same entry, whatever their days.
        """
        original = self.find_undone(entry)
        others = self._list_similar(entry, is_gift) if original is None else self._list_reversals(original)
        for other in others:
            if other.id != entry.id and self._stands(other):
                if not self._stands(entry):
                    return
                yield other

    def find_undone(self, entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
        """Return the entry that `entry` undoes, or will undo once it is confirmed.

        Return None if it is no reversal, or if someone denied it. A reversal in the common fund that does not count yet
        needs a treasurer's signature, since any member can write one.
        """
        book = self._book
        original = book.entry(entry.body.on or b"")
        if original is None or not is_reversal(entry.body, original.body):
            return None
        if is_between_members(entry.body) and not book.counts(original.id):
            return None  # There is nothing to undo, so this is a new debt.
        if book.counts(entry.id):
            return original
        is_authorized = not _is_about_fund(entry.body) or book.is_signed_by_treasurer(entry.id)
        return original if is_authorized and not book.list_responders(entry.id, no=True) else None

    def _list_reversals(self, entry: SignedEntry[Entry]) -> Iterator[SignedEntry[Entry]]:
        return filter(self.find_undone, islice(self._book.list_reversals(entry), _MAX_COMPARED))

    def _list_trusted_reversals(self, entry: SignedEntry[Entry]) -> Iterator[SignedEntry[Entry]]:
        """Leave out a bystander's reversal until it counts. She could withdraw it once a repeat has counted."""
        for reversal in self._list_reversals(entry):
            is_party = Account(MEMBER_ACCOUNT, reversal.author) in map_parties(reversal.body)
            if is_party or _is_about_fund(reversal.body) or self._book.counts(reversal.id):
                yield reversal

    def _stands(self, entry: SignedEntry[Entry]) -> bool:
        """Return whether an entry is neither rejected nor undone. It stands again once its reversals are undone."""
        if not self._book.counts(entry.id) and self._book.list_responders(entry.id, no=True):
            return False
        return all(any(self._list_trusted_reversals(reversal)) for reversal in self._list_trusted_reversals(entry))

    def _list_similar(self, entry: SignedEntry[Entry], is_gift: bool) -> Iterator[SignedEntry[Entry]]:
        for gap, id in islice(self._list_nearby(entry.body), _MAX_COMPARED):
            other = self._book.entry(id)
            if other is None or self.find_undone(other):
                continue
            is_transfer = _is_cash_expense(entry.body) and is_at_bank(other.body) and _sum_spent(other.body) > 0
            if is_transfer or (gap <= MAX_DAYS_APART and self._are_equal(entry, other, is_gift)):
                yield other

    def _list_nearby(self, body: Entry) -> Iterator[tuple[int, bytes]]:
        """Yield the distance in days and the id of each entry that has this amount, and could have these parties."""
        if not _is_compared(body):
            return
        parties = frozenset(map_parties(body))
        groups: list[Hashable] = [parties]
        if all(account.sort == COMMON_ACCOUNT for account in parties):
            groups.append(CONTRIBUTIONS_HEADING)
        reach = MAX_DAYS_APART
        if _is_cash_expense(body):
            groups.append(_AT_BANK)
            reach = _MAX_DAYS_FROM_TRANSFER
        amount = sum_moved(body)
        for gap in sorted(range(-reach, reach + 1), key=abs):
            day = _number_day(body.day) + gap
            self._index_day(day)
            for group in groups:
                for id in self._index.get((day, body.unit, amount, group), ()):
                    yield abs(gap), id

    def _index_day(self, day: int) -> None:
        for entry in self._unindexed.pop(day, ()):
            for group in _list_groups(entry.body):
                key = (day, entry.body.unit, sum_moved(entry.body), group)
                self._index.setdefault(key, {})[entry.id] = None

    def _are_equal(self, entry: SignedEntry[Entry], other: SignedEntry[Entry], is_gift: bool) -> bool:
        """Return whether two entries of one amount, and of about the same day, may record the same."""
        parties = map_parties(entry.body)
        names_no_one = all(account.sort == COMMON_ACCOUNT for account in parties)
        if names_no_one and is_at_bank(other.body):
            return False
        if parties != map_parties(other.body):
            # A contribution that is typed again is no longer due, so it is recorded as general income.
            return names_no_one and entry.author == other.author and other.body.heading == CONTRIBUTIONS_HEADING
        if self._have_separate_causes(entry, other, is_gift):
            return False
        # Two members can give the same amount, but a treasurer may have recorded what the other one gave.
        authors = {entry.author, other.author}
        return not names_no_one or len(authors) == 1 or bool(authors & self._book.keepers())

    def _have_separate_causes(self, entry: SignedEntry[Entry], other: SignedEntry[Entry], is_gift: bool) -> bool:
        """Return whether equal entries are shares of one bill, pay different claims, or are a gift and help."""
        book = self._book
        body = entry.body
        if book.bill_of(entry) is not None:
            return body.on == other.body.on
        is_claim = _is_about_fund(body) and (list_debtors(body) or body.heading == PAY_HEADING)
        if is_claim and body.on and other.body.on:
            return body.on != other.body.on
        return (is_gift or book.is_gift(entry)) != book.is_gift(other)


def sum_moved(body: Entry) -> int:
    """Return the amount of an entry, which is negative if the fund received it."""
    return _sum_spent(body) or sum(amount for _, _, amount in body.lines if amount > 0)


def is_at_bank(body: Entry) -> bool:
    """Return whether an entry changes the money in a place other than the cash box."""
    return any(kind == PLACE_ACCOUNT and name != TILL for kind, name, _ in body.lines)


def map_parties(body: Entry) -> dict[Account, int]:
    """Return the amounts of an entry by account, without the places where money is kept."""
    return {Account.of(kind, name): amount for kind, name, amount in body.lines if kind != PLACE_ACCOUNT}


@lru_cache(maxsize=4096)  # This runs for each entry in a book.
def _number_day(day: str) -> int:
    return parse_day(day).toordinal()


def _sum_spent(body: Entry) -> int:
    return sum(amount for kind, _, amount in body.lines if kind == PLACE_ACCOUNT)


def _is_cash_expense(body: Entry) -> bool:
    return _sum_spent(body) > 0 and not is_at_bank(body)


def _is_about_fund(body: Entry) -> bool:
    return body.unit != MINUTES and not is_between_members(body)


def _is_compared(body: Entry) -> bool:
    """Return whether an entry records a payment or help. A count does not, and nor does a request for contributions."""
    is_request = body.heading == CONTRIBUTIONS_HEADING and not _sum_spent(body)
    return not (_is_about_fund(body) and (is_request or body.heading == COUNT_HEADING))


def _list_groups(body: Entry) -> Iterator[Hashable]:
    if _is_compared(body):
        yield frozenset(map_parties(body))
        if is_at_bank(body):
            yield _AT_BANK
        elif body.heading == CONTRIBUTIONS_HEADING:
            yield CONTRIBUTIONS_HEADING
