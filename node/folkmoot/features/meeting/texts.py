"""The texts of meetings, for the search and the saved pages."""

from typing import Final

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.web import operation_hooks
from folkmoot.web.operation_hooks import MemberTexts
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.meetings import Meeting
from folkmoot_protocol.council.operations.meetings import Call, Hold, Note
from folkmoot_protocol.ids import format_operation_id


def _find_page(council: Council, id: bytes) -> str | None:
    match body := council.meetings.operations[id].body:
        case Call():
            return f"meet/{format_operation_id(council.meetings.of(id))}"
        case Note() if _has_ended(council.meetings.meeting(body.on)):  # Until then, its page shows only some notes.
            return f"meet/{format_operation_id(body.on)}"
    return None


def _has_ended(meeting: Meeting) -> bool:
    return meeting.held is not None and isinstance(meeting.held.body, Hold) and meeting.held.body.ended is not None


def _is_shown(council: Council, id: bytes) -> bool:
    """Return False for a note or a place that was replaced."""
    match body := council.meetings.operations[id].body:
        case Note():
            return any(note.id == id for note in council.meetings.meeting(body.on).notes)
        case Call():
            return council.meetings.meeting(council.meetings.of(id)).where == (id, body.title)
    return True


TEXTS: Final = operation_hooks.member_texts.provide(
    MemberTexts(
        lambda council, id: council.meetings.operations.get(id), _find_page, _is_shown, name=gettext_noop("Meetings")
    )
)
