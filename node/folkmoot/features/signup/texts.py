"""The texts of sign-up lists, for the search and the saved pages."""

from typing import Final

from folkmoot.web import operation_hooks
from folkmoot.web.operation_hooks import MemberTexts
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.signup import SignupOffer
from folkmoot_protocol.ids import format_operation_id


def _find_page(council: Council, id: bytes) -> str | None:
    return f"signup/{format_operation_id(id)}" if isinstance(council.signups.operations[id].body, SignupOffer) else None


TEXTS: Final = operation_hooks.member_texts.provide(
    MemberTexts(lambda council, id: council.signups.operations.get(id), _find_page)
)
