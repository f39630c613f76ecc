"""The texts of quick questions, for the search and the saved pages."""

from typing import Final

from folkmoot.web import operation_hooks
from folkmoot.web.operation_hooks import MemberTexts
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.quick_questions import QuickAsk
from folkmoot_protocol.ids import format_operation_id


def _find_page(council: Council, id: bytes) -> str | None:
    return f"quick/{format_operation_id(id)}" if isinstance(council.quick.operations[id].body, QuickAsk) else None


TEXTS: Final = operation_hooks.member_texts.provide(
    MemberTexts(lambda council, id: council.quick.operations.get(id), _find_page)
)
