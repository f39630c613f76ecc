"""List the bank payments and earlier debts that were already imported from files, so that none is recorded twice."""

from node.features.accounts.opening_debts import OPENING_DEBT_HEADING
from node.features.accounts.schemas import MarksAnswer
from protocol.council.council import Council


def build_imported_marks(council: Council) -> MarksAnswer:
    """Return the hashes of all bank lines and earlier debts that were imported as accounting entries, by any author.

    If an author withdrew an entry, its hash is left out, and the same line can be imported again.
    """
    book = council.book
    imported = [
        (entry.body.mark, entry.body)
        for entry in book.entries()
        if entry.body.mark is not None
        and (not book.missing(entry.id) or entry.author not in book.said(entry.id, no=True))
    ]
    return MarksAnswer(
        marks=sorted({mark.hex() for mark, _ in imported}),
        before=max((body.day for _, body in imported if body.heading == OPENING_DEBT_HEADING), default=None),
    )
