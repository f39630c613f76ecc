"""What a member hears from others before she answers a motion."""

from collections.abc import Iterable, Mapping

from folkmoot.views.messages.discussion.comment_texts import comment_text
from folkmoot.views.messages.motions.objections import parse_objection
from folkmoot.views.queries.discussion.hidden_comments import is_hidden
from folkmoot.web.components.discussion.unread_comments import find_muted
from folkmoot.web.components.discussion.voices import Voice, Voices, arrange_voices, find_last_message
from folkmoot.web.visits import Visit
from folkmoot_protocol.ids import format_operation_id


def list_objectors(visit: Visit, objections: Mapping[bytes, bytes]) -> Voices:
    """Return the voices of those who disagree. objections: member -> comment."""
    voices = []
    for member, id in objections.items():
        is_shown = not (is_hidden(visit.council, id) or find_muted(visit, [member]))
        words = parse_objection(comment_text(visit.service, visit.council, id)) if is_shown else ""
        voices.append(Voice(visit.names.person(member), "disagree", words or "", f"#{format_operation_id(id)}"))
    return arrange_voices(voices)


def find_reply(visit: Visit, motions: Iterable[bytes], member: bytes) -> Voice | None:
    """Return the last message that the member whom these motions concern wrote about one of them."""
    return next(filter(None, (find_last_message(visit, id, member) for id in motions)), None)
