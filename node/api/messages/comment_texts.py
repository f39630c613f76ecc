"""Read the current text of a comment, which its author may have edited, and its earlier texts."""

from typing import NamedTuple

from node.api.messages.attachments import attachment_text
from node.api.messages.contact_details import parse_contact_details
from node.api.messages.leaving_comments import GOODBYE_SIGN
from node.api.messages.objections import OBJECTION_SIGN, parse_objection
from node.api.messages.paper_votes import is_paper_vote_comment
from node.councils.council_service import CouncilService
from protocol.council.council import Council
from protocol.council.discussion.annotations import Annotation


class CommentVersion(NamedTuple):
    """The current text of a comment, or one that it had before an edit.

    time: when the text was written, in ms.
    text: None if the text is not on this node.
    """

    time: int
    text: str | None


def list_edits(council: Council, comment: bytes) -> list[Annotation]:
    """Return the edits of a comment, in the order of the log. The last one has its present text.

    Erased edits are left out, and all of them if the comment itself was erased.
    """
    made = council.beside.edits(comment)
    if not made or council.talk.remarks[comment].text in council.erased(comment):
        return []
    return [one for one in made if getattr(one.body, "text", None) not in council.erased(one.id)]


def comment_text(service: CouncilService, council: Council, comment: bytes) -> str | None:
    """Return what a comment says now. None if it was erased, or if the text is not here."""
    edits = list_edits(council, comment)
    first = attachment_text(service, council, comment, council.talk.remarks[comment].text)
    return first if not edits or first is None else _read_edit(service, council, edits[-1], first)


def list_earlier_texts(service: CouncilService, council: Council, comment: bytes) -> list[CommentVersion]:
    """Return what a comment said before it was edited, the latest text first. Empty if it was not edited."""
    edits, remark = list_edits(council, comment), council.talk.remarks[comment]
    first = attachment_text(service, council, comment, remark.text)
    texts = [CommentVersion(remark.time, first)]
    texts += [CommentVersion(one.time, _read_edit(service, council, one, first)) for one in edits]
    return texts[-2::-1]


def is_editable(original: str | None) -> bool:
    """Return whether a comment can be edited, given its original text.

    Contact details, farewell messages and notes about paper votes are stored as comments too, but cannot be edited this
    way.
    """
    said = (original or "").strip()
    return (
        bool(said)
        and parse_contact_details(said) is None
        and not said.startswith(GOODBYE_SIGN)
        and not is_paper_vote_comment(said)
    )


def _read_edit(service: CouncilService, council: Council, edit: Annotation, original: str | None) -> str | None:
    """Return the new text that an edit gives a comment. None if the text was erased or has not arrived.

    An edit cannot turn an objection into an ordinary comment or the reverse, because members have already responded to
    the original.

    original: the text of the comment before any edit.
    """
    if original is not None and not is_editable(original):
        return original
    written = attachment_text(service, council, edit.id, getattr(edit.body, "text", None))
    if written is None:
        return None
    while (no := parse_objection(written)) is not None:
        written = no
    return written if parse_objection(original) is None else f"{OBJECTION_SIGN} {written}".strip()
