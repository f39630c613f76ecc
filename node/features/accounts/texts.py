"""The texts of entries and bills, for the search and the saved pages."""

from typing import Final

from node.formats.i18n.languages import gettext_noop
from node.web import operation_hooks
from node.web.operation_hooks import MemberTexts
from protocol.council.council import Council
from protocol.ids import format_operation_id


def _find_page(council: Council, id: bytes) -> str | None:
    if (bill := council.book.bill(id)) is None:
        return None
    return f"w/{format_operation_id(council.book.parts(bill)[0].id)}" if council.book.parts(bill) else "money"


TEXTS: Final = operation_hooks.member_texts.provide(
    MemberTexts(
        lambda council, id: council.book.entry(id) or council.book.bill(id),
        _find_page,
        name=gettext_noop("An entry in the accounts"),
    )
)
