"""Look up whether an unconfirmed accounting entry already affects the balances, or until when members can object.

Under the rules `folkmoot/5`, some entries need no confirmation if no one objects in time.
"""

from collections.abc import Sequence
from heapq import nsmallest
from math import inf

from folkmoot.features.accounts.schemas import SilenceAnswer
from folkmoot_protocol.council.accounting.accounts import MEMBER_ACCOUNT
from folkmoot_protocol.council.accounting.book import Book, SignedEntry
from folkmoot_protocol.council.operations.accounts import Entry


def find_silence(book: Book, id: bytes) -> SilenceAnswer | None:
    """Return the status of an accounting entry that counts without confirmation if no one objects for three days.

    The status includes the deadline for objections, if there still is one. None if the entry was confirmed, or if it
    cannot count without a confirmation.
    """
    if book.counts(id):
        return SilenceAnswer(until=None, away=False) if book.is_unconfirmed(id) else None
    if not book.needs_no_answer(id) or any(account.sort != MEMBER_ACCOUNT for account in book.missing(id)):
        return None  # It needs an explicit confirmation, for example from a treasurer.
    return SilenceAnswer(until=book.objection_end(id), away=book.silent_times(id) is None)


def select_most_urgent(book: Book, entries: Sequence[SignedEntry[Entry]], limit: int) -> list[SignedEntry[Entry]]:
    """Select up to `limit` waiting entries: those that silence makes count first, and otherwise the latest.

    New entries therefore cannot hide one until it is too late to object. Both lists are in log order.
    """
    if len(entries) <= limit:
        return list(entries)

    def get_deadline(entry: SignedEntry[Entry]) -> float:
        silence = find_silence(book, entry.id)
        return inf if silence is None or silence.until is None else silence.until

    urgent = {entry.id for entry in nsmallest(limit, reversed(entries), key=get_deadline)}
    return [entry for entry in entries if entry.id in urgent]
