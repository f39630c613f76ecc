"""Tell whether the riders of a text have changed. Any member can add one while the others read the text."""

from protocol.codec import encode
from protocol.council.accounting.book import Book
from protocol.council.accounting.signed_entry import SignedEntry, get_log_position
from protocol.council.council import Council
from protocol.council.operations.accounts import Entry
from protocol.council.operations.base import Body
from protocol.ids import digest


def compute_riders_key(council: Council, version: bytes) -> str:
    """Return a digest of what a version's riders do, or an empty text if it has none. A mere repetition leaves it."""
    # Of several closings the first applies, and of several lists the last.
    riders: list[Body] = [close.body for close in council.book.closes(version)]
    riders += [body for _, body in reversed(council.rota.lists()) if body.on == version]
    contents = dict.fromkeys(encode({**rider.data(), "on": None}) for rider in riders)
    confirmed = [entry.id for entry in list_confirmed_entries(council.book, version)]
    return digest(encode([*contents, *confirmed])).hex() if contents else ""


def list_confirmed_entries(book: Book, version: bytes) -> list[SignedEntry[Entry]]:
    """List the entries that a version's closings would count without the usual confirmations, in log order."""
    ids = set[bytes]()
    for close in book.closes(version):
        ids.update(close.body.entries or ())
        # A closing is judged by its own past, from which its author can leave out an objection or a revocation.
        ids.update(id for id in book.counted_before(close.id) if not book.counts(id))
    return sorted(filter(None, map(book.entry, ids)), key=get_log_position)


def confirms_entries(council: Council, version: bytes) -> bool:
    """Return whether a rider would make entries of the accounts count without their confirmations."""
    return bool(list_confirmed_entries(council.book, version))
