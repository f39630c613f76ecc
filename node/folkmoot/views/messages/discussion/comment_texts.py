"""Read the current text of a comment, which its author may have edited, and its earlier texts."""

from typing import NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.texts.paragraphs import quote_paragraph, split_quote
from folkmoot.views.messages.ballots.paper_votes import is_paper_vote_comment
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.members.contact_details import parse_contact_details
from folkmoot.views.messages.members.leaving_comments import GOODBYE_SIGN
from folkmoot.views.messages.motions.objections import OBJECTION_SIGN, parse_objection
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.annotations import Annotation
from folkmoot_protocol.council.operations.annotations import EditComment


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
    edits = council.annotations.edits(comment)
    return [edit for edit in edits if getattr(edit.body, "text", None) not in council.erased(edit.id)]


def comment_text(service: CouncilSource, council: Council, comment: bytes) -> str | None:
    """Return what a comment says now. None if it was erased, or if the text is not here."""
    edits = list_edits(council, comment)
    original = read_shown_text(service, council, comment, council.discussion.remarks[comment].text)
    return original if not edits or original is None else _read_edit(service, council, edits[-1], original)


def list_earlier_texts(service: CouncilSource, council: Council, comment: bytes) -> list[CommentVersion]:
    """Return what a comment said before it was edited, the latest text first. Empty if it was not edited."""
    edits = list_edits(council, comment)
    remark = council.discussion.remarks[comment]
    original = read_shown_text(service, council, comment, remark.text)
    texts = [CommentVersion(remark.time, original)]
    texts += [CommentVersion(edit.time, _read_edit(service, council, edit, original)) for edit in edits]
    return texts[-2::-1]


def is_editable(original: str | None) -> bool:
    """Return whether a comment can be edited, given its original text.

    Contact details, farewell messages and notes about paper votes are stored as comments too, but cannot be edited this
    way.
    """
    text = (original or "").strip()
    return (
        bool(text)
        and parse_contact_details(text) is None
        and not text.startswith(GOODBYE_SIGN)
        and not is_paper_vote_comment(text)
    )


def hide_erased_quote(council: Council, operation: bytes, text: str) -> str:
    """Return the text of a comment or its edit, with `…` for the paragraph that it quotes from an erased version.

    The texts of other operations are returned as they are.
    """
    if not text.startswith(">"):
        return text
    edit = council.annotations.operations.get(operation)
    remark = council.discussion.remarks.get(edit.body.on if edit and isinstance(edit.body, EditComment) else operation)
    if remark is None or remark.on not in council.discussion.proposal_of:
        return text
    quote, words = split_quote(text)
    if quote is None or not council.fold.edit_erasures.has_erased_text(remark.on):
        return text
    # A quotation stays, since a sign at the start of the words could turn them into an objection.
    return f"{quote_paragraph('…')}\n\n{words}"


def read_shown_text(service: CouncilSource, council: Council, operation: bytes, index: int | None) -> str | None:
    """Return an attachment like `attachment_text`, but without what it quotes from an erased version."""
    text = attachment_text(service, council, operation, index)
    return text and hide_erased_quote(council, operation, text)


def _read_edit(service: CouncilSource, council: Council, edit: Annotation, original: str | None) -> str | None:
    """Return the new text that an edit gives a comment. None if the text was erased or has not arrived.

    An edit cannot turn an objection into an ordinary comment or the reverse, because members have already responded to
    the original.

    original: the text of the comment before any edit.
    """
    if original is not None and not is_editable(original):
        return original
    text = read_shown_text(service, council, edit.id, getattr(edit.body, "text", None))
    if text is None:
        return None
    while (objection := parse_objection(text)) is not None:
        text = objection
    return text if parse_objection(original) is None else f"{OBJECTION_SIGN} {text}".strip()
