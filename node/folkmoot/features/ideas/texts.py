"""The texts of idea questions, for the search and the saved pages."""

from typing import Final

from folkmoot.views.queries.discussion.hidden_comments import find_hide_requests
from folkmoot.web import operation_hooks
from folkmoot.web.operation_hooks import MemberTexts
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.idea_questions import TopicAsk, TopicHide
from folkmoot_protocol.ids import format_operation_id


def _find_page(council: Council, id: bytes) -> str | None:
    body = council.ideas.operations[id].body
    if isinstance(body, TopicHide):
        return f"w/{format_operation_id(body.on)}"
    return f"ideas/{format_operation_id(id)}" if isinstance(body, TopicAsk) else None


def _is_shown(council: Council, id: bytes) -> bool:
    """Return False for a request to hide an idea that its author has replaced."""
    body = council.ideas.operations[id].body
    if not isinstance(body, TopicHide):
        return True
    return any(request.id == id for request in find_hide_requests(council, body.on)[0])


TEXTS: Final = operation_hooks.member_texts.provide(
    MemberTexts(lambda council, id: council.ideas.operations.get(id), _find_page, _is_shown)
)
