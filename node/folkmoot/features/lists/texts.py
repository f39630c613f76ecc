"""The texts of lists, for the search and the saved pages."""

from typing import Final
from weakref import WeakKeyDictionary

from folkmoot.features.lists.messages import LISTS
from folkmoot.web import operation_hooks
from folkmoot.web.operation_hooks import MemberTexts
from folkmoot_protocol.council.cached_value import CachedValue
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.lists import ListAdd

_CLEARED_ITEMS: "WeakKeyDictionary[Council, CachedValue[set[bytes]]]" = WeakKeyDictionary()


def _find_page(council: Council, id: bytes) -> str | None:
    body = council.lists.operations[id].body
    return f"list/{body.to}" if isinstance(body, ListAdd) else None


def _is_shown(council: Council, id: bytes) -> bool:
    """Return False for an item that was cleared, or whose list has no page."""
    body = council.lists.operations[id].body
    return not isinstance(body, ListAdd) or (body.to in LISTS and id not in _list_cleared_items(council))


def _list_cleared_items(council: Council) -> set[bytes]:
    return _CLEARED_ITEMS.setdefault(council, CachedValue()).of(
        (council.lists.changes,), lambda: {item.id for item in council.lists.all() if item.is_gone}
    )


TEXTS: Final = operation_hooks.member_texts.provide(
    MemberTexts(lambda council, id: council.lists.operations.get(id), _find_page, _is_shown)
)
