"""The texts of entries and bills, for the search and the saved pages."""

from typing import Final

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.web import operation_hooks
from folkmoot.web.operation_hooks import MemberTexts
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.units import MINUTES
from folkmoot_protocol.ids import format_operation_id


def _find_page(council: Council, id: bytes) -> str | None:
    if (bill := council.book.bill(id)) is None:
        return None
    return f"w/{format_operation_id(council.book.parts(bill)[0].id)}" if council.book.parts(bill) else "money"


def _find_list(council: Council, id: bytes) -> str | None:
    """Return the spreadsheet that has an entry. It has no receipts or comments, and only the entries that count."""
    book = council.book
    entry = book.entry(id)
    if entry is None or not book.counts(entry.id):
        return None
    replaced = book.entry(entry.body.mark or b"")
    if book.receipts(entry.id) or (replaced is not None and book.receipts(replaced.id)):
        return None
    if any(council.discussion.thread.get(twin) for twin in book.list_twins(entry.id)):
        return None
    return "book/hours.xlsx" if entry.body.unit == MINUTES else "book/money.xlsx"


TEXTS: Final = operation_hooks.member_texts.provide(
    MemberTexts(
        lambda council, id: council.book.entry(id) or council.book.bill(id),
        _find_page,
        name=gettext_noop("An entry in the accounts"),
        find_list=_find_list,
    )
)
