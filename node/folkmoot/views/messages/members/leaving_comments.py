"""Farewell messages: a comment by a member on their own membership, which begins with `👋`."""

from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot_protocol.council.council import Council

GOODBYE_SIGN: Final = "👋"


def find_goodbye(service: CouncilSource, council: Council, membership: bytes) -> str | None:
    """Return a member's latest farewell message. None if there is none, or if it was erased."""
    discussion = council.discussion
    for id in reversed(discussion.thread.get(membership, ())):
        text = (
            attachment_text(service, council, id, discussion.remarks[id].text)
            if discussion.remarks[id].author == membership
            else None
        )
        if text is not None and text.startswith(GOODBYE_SIGN):
            return text.removeprefix(GOODBYE_SIGN).strip()
    return None
