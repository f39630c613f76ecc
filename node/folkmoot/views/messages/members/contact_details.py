"""Contact details: a comment by a member on their own membership, which begins with `☎`.

Other programs show it as an ordinary comment, and pages show it next to the member's name. Only the member can write it
there, and erase it.
"""

from typing import Final, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id

CONTACT_SIGN: Final = "☎"


class ContactDetails(NamedTuple):
    """A member's contact details.

    words: their text.
    comment, place: the comment that contains them, and which of its attachments.
    """

    words: str
    comment: str
    place: int


def parse_contact_details(text: str | None) -> str | None:
    """Return the contact details in a comment, without the sign with which they begin. None for other comments."""
    stripped = (text or "").strip()
    return (
        stripped.removeprefix(CONTACT_SIGN).removeprefix("\ufe0f").strip()
        if stripped.startswith(CONTACT_SIGN)
        else None
    )


def find_contact_details(service: CouncilSource, council: Council, membership: bytes) -> ContactDetails | None:
    """Return a member's latest contact details. None if there are none, or if they were erased."""
    discussion = council.discussion
    own_comments = [id for id in discussion.thread.get(membership, ()) if discussion.remarks[id].author == membership]
    for id in sorted(own_comments, key=lambda comment: (discussion.remarks[comment].depth, comment), reverse=True):
        index = discussion.remarks[id].text
        text = (
            None if index in council.erased(id) else parse_contact_details(attachment_text(service, council, id, index))
        )
        if text is not None:
            return ContactDetails(text, format_operation_id(id), index) if text else None
    return None
