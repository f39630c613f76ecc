"""The texts of group orders, for the search and the saved pages."""

from typing import Final

from folkmoot.web import operation_hooks
from folkmoot.web.operation_hooks import MemberTexts
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.base import Body
from folkmoot_protocol.council.operations.orders import OpenOrder
from folkmoot_protocol.ids import format_operation_id


def _find_page(council: Council, id: bytes) -> str | None:
    return f"orders/{format_operation_id(id)}" if isinstance(council.orders.operations[id].body, OpenOrder) else None


def _list_articles(body: Body) -> list[str]:
    return [name for name, *_ in body.articles] if isinstance(body, OpenOrder) else []


TEXTS: Final = operation_hooks.member_texts.provide(
    MemberTexts(lambda council, id: council.orders.operations.get(id), _find_page, list_choices=_list_articles)
)
