"""List the bank payments and earlier debts that were already imported from files, so that none is recorded twice."""

from folkmoot.features.accounts.corrected_entries_queries import list_corrected_entries
from folkmoot.features.accounts.opening_debts import OPENING_DEBT_HEADING, RecordedDebt
from folkmoot.features.accounts.schemas import MarksAnswer
from folkmoot.views.queries.members.returning_members import list_returned_members
from folkmoot_protocol.council.accounting.accounts import is_between_members
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.ids import format_operation_id


def build_imported_marks(council: Council) -> MarksAnswer:
    """Return the hashes of all bank lines and earlier debts that were imported as accounting entries, by any author.

    If an entry was withdrawn or undone, its hash is left out, and the same line can be imported again.
    """
    book = council.book
    undone = {id for id, reversal in list_corrected_entries(council).items() if book.counts(reversal)}
    imported = [
        (entry.body.mark, entry.body)
        for entry in book.entries()
        if entry.body.mark is not None
        and entry.id not in undone
        and (not book.missing(entry.id) or entry.author not in book.list_responders(entry.id, no=True))
    ]
    return MarksAnswer(
        marks=sorted({mark.hex() for mark, _ in imported}),
        before=max((body.day for _, body in imported if body.heading == OPENING_DEBT_HEADING), default=None),
        debts=[_build_debt(council, mark, body) for mark, body in imported if is_between_members(body)],
    )


def _build_debt(council: Council, mark: bytes, body: Entry) -> RecordedDebt:
    returned = list_returned_members(council)
    (_, debtor, _), (_, creditor, amount) = sorted(body.lines, key=lambda line: line[2])
    who = format_operation_id(returned.get(debtor, debtor))
    whom = format_operation_id(returned.get(creditor, creditor))
    return mark.hex(), who, whom, amount, body.unit
