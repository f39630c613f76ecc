"""The operations that arrive for a council's accounts.

They are checked at once, but only read on demand, so that a starting node does not have to read ten years of entries.
"""

from collections.abc import Callable, Iterable

from ...errors import Refusal
from ...ids import Membership
from ..operations.accounts import AccountingBody, Bill, Close, EntriesSeen, Entry, Even, Mark, Sign, Until
from ..operations.annotations import is_valid_date
from .accounts import MEMBER_ACCOUNT
from .book import Book
from .permissions import AccountingRights
from .signed_entry import SignedEntry

__all__ = ["Intake"]

_UNKNOWN_MEMBER = Refusal("book-member", "it names someone who was never a member.")


class Intake:
    """Validates a council's incoming accounting operations, and adds them to its accounts (`Book`).

    They are added lazily, when the accounts are first used.
    """

    def __init__(self, rights: AccountingRights, book: Book) -> None:
        self._rights = rights
        self._book = book
        # This becomes None once the book has been loaded.
        self._unread_batches: list[Callable[[], Iterable[SignedEntry[AccountingBody]]]] | None = []
        self._entries: set[bytes] = set()
        self._others: set[bytes] = set()

    def __getstate__(self) -> dict[str, object]:
        """Load all operations and compute the balances before pickling, so that unpickling does not have to."""
        self.book.units()
        return self.__dict__

    @property
    def book(self) -> Book:
        """The council's accounts, with all accounting operations received so far.

        The first access loads the queued operations. From then on, new ones are added as they arrive.
        """
        batches = self._unread_batches
        self._unread_batches = None
        for load in batches or ():
            self._add_all(load)
        return self._book

    @property
    def count(self) -> int:
        """The number of accounting operations. This does not load them."""
        return len(self._entries) + len(self._others)

    def _add_all(self, load: Callable[[], Iterable[SignedEntry[AccountingBody]]]) -> None:
        for operation in load():
            self._book.add(operation)

    def judge(
        self, body: AccountingBody, deps: tuple[bytes, ...], author: Membership | None, epoch: int
    ) -> Refusal | None:
        """Validate an accounting operation: return why it would have no effect, or None if it is valid.

        For example, an entry's amounts must add up to 0, and its members and its date must exist.

        deps: the ids of the operations on which it directly builds.
        author: the member who signed it, or None for tellers.
        epoch: the number of the epoch on which it builds.
        """
        if isinstance(body, EntriesSeen):
            if author is not None:
                return Refusal("entries-teller", "only tellers can say when they received an entry.")
        elif author is None:
            return Refusal("voice", "a teller's key cannot sign what members say and decide.")
        references: Iterable[bytes] = ()
        match body:
            case Sign(entries=entries) | EntriesSeen(entries=entries) | Close(entries=list(entries)):
                references = entries
            case Mark(marks=marks):
                references = [entry for entry, _ in marks]
            case Entry(lines=lines):
                accounts = [(kind, name) for kind, name, _ in lines]
                amounts = [amount for _, _, amount in lines]
                if accounts != sorted(set(accounts)) or 0 in amounts or sum(amounts) != 0:
                    return Refusal(
                        "book-lines", "the amounts given and received are not equal, or someone is listed twice."
                    )
                if not all(self._rights.joined(name, epoch) for kind, name in accounts if kind == MEMBER_ACCOUNT):
                    return _UNKNOWN_MEMBER
            case Bill(by=by) if not self._rights.joined(by, epoch):
                return _UNKNOWN_MEMBER
            case Even(gives=gives):
                if any(payer == payee for payer, payee, _ in gives):
                    return Refusal("book-even", "no one can give money to themselves.")
                if not all(
                    self._rights.joined(member, epoch) for payer, payee, _ in gives for member in (payer, payee)
                ):
                    return _UNKNOWN_MEMBER
        if not all(entry in deps and entry in self._entries for entry in references):
            return Refusal("book-entry", "it does not refer to an entry among its deps.")
        on = getattr(body, "on", None)
        if on is not None and on not in deps:
            return Refusal("book-on", "the operation to which it belongs is not among its deps.")
        if isinstance(body, Close) and not self._rights.may_attach(author, body.on, epoch):
            return Refusal("book-close", "only the author of a text can attach a closing of the accounts to it.")
        if isinstance(body, Entry | Bill | Even | Until) and not is_valid_date(body.day):
            return Refusal("book-day", "that date does not exist.")
        return None

    def add(self, written: SignedEntry[AccountingBody]) -> None:
        """Add an operation, such as a payment, to the council's accounts. It must have been validated with `judge`."""
        entries, others = ([written.id], []) if isinstance(written.body, Entry) else ([], [written.id])
        self.put_back(entries, others, lambda: [written])

    def finish_batch(self) -> None:
        """Tell the accounts that the log now has all operations that were added. This does not load them."""
        self._book.finish_batch()

    def put_back(
        self,
        entries: Iterable[bytes],
        others: Iterable[bytes],
        words: Callable[[], Iterable[SignedEntry[AccountingBody]]],
    ) -> None:
        """Restore accounting operations that were accepted earlier, for example at startup.

        They are not loaded until the accounts are used.

        entries: the ids of the operations that are entries of hours or money.
        others: the ids of the rest, such as confirmations.
        words: a function that loads the operations.
        """
        self._entries.update(entries)
        self._others.update(others)
        if self._unread_batches is None:
            self._add_all(words)
        else:
            self._unread_batches.append(words)

    def among(self, operations: Iterable[bytes]) -> list[SignedEntry[AccountingBody]]:
        """Return the accounting operations with these ids. Ids of other operations are ignored."""
        ids = [id for id in operations if id in self._entries or id in self._others]
        return [self.book.word(id) for id in ids]

    def discard(self, operation: bytes) -> SignedEntry[AccountingBody] | None:
        """Remove an operation, such as a payment, from the council's accounts because the log has dropped it.

        Return it, so that it can be added again, or None if it was not in the accounts.
        """
        if operation not in self._entries and operation not in self._others:
            return None
        self._entries.discard(operation)
        self._others.discard(operation)
        return self.book.discard(operation)
