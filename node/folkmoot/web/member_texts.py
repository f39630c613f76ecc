"""List and read the texts that members wrote in a council, for the search and for the saved pages."""

from collections.abc import Iterator
from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.delegate_names import is_about_name
from folkmoot.formats.texts.paragraphs import list_sentences
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.discussion.comment_texts import hide_erased_quote
from folkmoot.views.messages.discussion.current_text import find_current_text, is_version_erased
from folkmoot.views.messages.motions.frozen_labels import find_file_naming
from folkmoot.views.queries.ballots.ballot_results import find_counted_votes
from folkmoot.views.queries.discussion.comments import get_comment_subject, is_withdrawn_question
from folkmoot.views.queries.discussion.hidden_comments import find_hide_requests
from folkmoot.views.queries.discussion.suggestions import is_base_erased, is_withdrawn
from folkmoot.web import operation_hooks
from folkmoot.web.operation_hooks import ImportedTexts, MemberTexts
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.annotations import EditComment, Hide, NameFiles, Suggest
from folkmoot_protocol.council.operations.assemblies import CallAssembly, ConveneAssembly
from folkmoot_protocol.council.operations.base import Body
from folkmoot_protocol.council.operations.kinds import Move
from folkmoot_protocol.council.operations.talks import OpenTalk
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id

TextKey = tuple[bytes, int]
"""The id of an operation, and the index of its attachment with a text, or `CHOICES`."""

CHOICES: Final = -1
"""The index that stands for the options of a vote, the answers to a question, or the articles of an order.

These are in the operation's body, not in an attachment.
"""
_TEXT_FIELDS: Final = ("title", "text", "note", "reason", "where", "names")
"""The fields of a body that contain the index of a text."""
_PAGES: Final[dict[type, str]] = {CallAssembly: "assembly", ConveneAssembly: "assembly", Move: "m", OpenTalk: "t"}
"""The body of an operation that has a page of its own -> the part of that page's path before the id."""


def list_texts(council: Council, id: bytes) -> Iterator[tuple[TextKey, int]]:
    """Yield each text of an operation with its time in ms, even if it was erased, or has not arrived.

    The time of a ballot's text is its deadline.
    """
    if (remark := council.discussion.remarks.get(id)) is not None:
        yield (id, remark.text), remark.time
        return
    body = find_body(council, id)
    if (imported := find_import(body)) is not None:
        yield from (((id, index), time) for index, time in imported.list_texts(council, id))
    elif body is not None:
        ballot = council.ballot_box.ballots.get(id)
        time = council.time_of(id) if ballot is None else ballot.body.deadline
        indexes = [*(getattr(body, name, None) for name in _TEXT_FIELDS), *getattr(body, "titles", ())]
        indexes += [CHOICES] if _list_choices(body) else []
        yield from (((id, index), time) for index in dict.fromkeys(indexes) if index is not None)


def find_body(council: Council, id: bytes) -> Body | None:
    """Return the fields of an operation that has an effect and may have texts. None for comments."""
    if id in council.discussion.proposal_of:
        return council.discussion.proposals[council.discussion.proposal_of[id]].versions[id].body
    record = (
        council.annotations.operations.get(id)
        or council.ballot_box.ballots.get(id)
        or council.talks.operations.get(id)
        or council.motions.get(id)
        or council.assemblies.get(id)
    )
    if record is not None:
        return record.body
    for texts in operation_hooks.member_texts.values:
        if (found := texts.find_record(council, id)) is not None:
            body: Body = found.body
            return body
    return None


def find_feature_texts(council: Council, id: bytes) -> MemberTexts | None:
    """Return what a feature has declared about the texts of an operation. None if it is no feature's."""
    return next(
        (texts for texts in operation_hooks.member_texts.values if texts.find_record(council, id) is not None), None
    )


def find_import(body: Body | None) -> ImportedTexts | None:
    """Return what a feature has declared about an operation's imported texts. None if it has no such texts."""
    return next((texts for texts in operation_hooks.imported_texts.values if isinstance(body, texts.body)), None)


def find_reason_index(service: CouncilSource, council: Council, id: bytes) -> int | None:
    """Return which attachment of a vote has its reason. None for other operations.

    This reads the disk, since the council's state does not record it, so `list_texts` leaves these texts out.
    """
    envelope = service.find_envelope(council.id, id)
    is_vote = envelope is not None and envelope.operation.kind == "ballot.cast"
    index = envelope.operation.body.get("reason") if envelope is not None and is_vote else None
    return index if type(index) is int else None


def find_subject(council: Council, id: bytes) -> bytes:
    """Return the proposal, ballot, motion or question that a text belongs to."""
    ballot = _find_ballot_of_vote(council, id)
    return get_comment_subject(council, id) if ballot is None else ballot.id


def _find_ballot_of_vote(council: Council, id: bytes) -> Ballot | None:
    if id in council.discussion.remarks or find_body(council, id) is not None:
        return None
    return next((ballot for ballot in council.ballot_box.ballots.values() if id in ballot.casts), None)


def read_text(service: CouncilSource, council: Council, key: TextKey, loaded: str | None = None) -> str | None:
    """Return a text from `list_texts`, or None if it was erased, has not arrived, or gives a delegate's name.

    Of a suggestion, only what it changes is returned, and nothing of that once its base is erased. Imported
    texts are converted to plain text.

    loaded: the attachment, if the caller has already read it.
    """
    id, index = key
    if index == CHOICES:
        body = find_body(council, id)
        return None if body is None or council.erased(id) else "\n".join(_list_choices(body))
    text = attachment_text(service, council, id, index) if loaded is None else loaded
    if text is None or is_about_name(service, council, id):
        return None
    suggestion = council.annotations.suggestion(id)
    if suggestion is not None and index in (suggestion.text, suggestion.title):
        return _read_suggested(service, council, suggestion, index, text)
    for imported in operation_hooks.imported_texts.values:
        if id in imported.get_operations(council):
            return imported.to_plain_text(text)
    return hide_erased_quote(council, id, text)


def is_shown(council: Council, id: bytes) -> bool:
    """Return whether the pages show the texts of an operation, which they do not if it is hidden or withdrawn.

    The same applies to what a feature no longer shows, such as a replaced note in the minutes, and what is left of an
    erased comment, version or suggestion. The reason of a vote is shown once that vote was counted,
    unless it is secret.
    """
    body = find_body(council, id)
    if body is None and id not in council.discussion.remarks:
        ballot = _find_ballot_of_vote(council, id)
        return ballot is not None and not ballot.secret and id in (find_counted_votes(ballot) or ())
    if isinstance(body, EditComment):
        remark = council.discussion.remarks.get(body.on)
        return remark is not None and remark.text not in council.erased(body.on) and is_shown(council, body.on)
    if is_folded(council, id) or is_withdrawn_question(council, get_comment_subject(council, id)):
        return False
    if id in council.discussion.proposal_of and is_version_erased(council, id):
        current = find_current_text(council, council.discussion.proposals[council.discussion.proposal_of[id]])
        return current.why == "decided" and current.version.id == id
    match body:
        case Suggest():
            return not is_withdrawn(council, id, body)
        case Hide():
            return any(request.id == id for request in find_hide_requests(council, body.on)[0])
        case NameFiles():
            naming = find_file_naming(council, body.on)
            return naming is not None and naming.id == id and not council.erased(body.on)
    texts = None if body is None else find_feature_texts(council, id)
    return texts is None or texts.is_shown(council, id)


def find_page(council: Council, id: bytes) -> str:
    """Return the path of the page that shows the texts of an operation, relative to the council's address.

    Comments have their own pages, since a long discussion shows only the latest ones.
    """
    if (ballot := _find_ballot_of_vote(council, id)) is not None:
        id = ballot.id
    while isinstance(body := find_body(council, id), EditComment | NameFiles | Hide):
        id = body.on
    discussion = council.discussion
    name = format_operation_id(id)
    if id in discussion.proposal_of:
        proposal = discussion.proposals[discussion.proposal_of[id]]
        is_text = find_current_text(council, proposal).version.id == id
        return f"p/{format_operation_id(proposal.id)}{'' if is_text else f'?text={name}'}"
    if id in council.anchors.operations:
        return f"question/{format_operation_id(council.anchors.operations[id].body.on)}"
    if isinstance(body, Suggest):
        return f"p/{format_operation_id(discussion.proposal_of[body.on])}/s/{name}"
    if (texts := find_feature_texts(council, id)) is not None:
        return texts.find_page(council, id) or f"w/{name}"
    return f"{'b' if id in council.ballot_box.ballots else _PAGES.get(type(body), 'w')}/{name}"


def is_folded(council: Council, id: bytes) -> bool:
    """Return whether members have hidden a comment, suggestion, talk or idea."""
    return find_hide_requests(council, id)[1]


def _list_choices(body: Body) -> list[str]:
    more = (choice for texts in operation_hooks.member_texts.values for choice in texts.list_choices(body))
    options = getattr(getattr(body, "question", None), "options", ())
    return [*options, *getattr(body, "answers", ()), *getattr(body, "statements", ()), *more]


def _read_suggested(service: CouncilSource, council: Council, body: Suggest, index: int, text: str) -> str | None:
    """Return a suggestion's title if it is new, or the sentences of its text that its base does not have."""
    if is_base_erased(council, body):
        return None
    proposal = council.discussion.proposals[council.discussion.proposal_of[body.on]]
    base = proposal.versions[body.on] if index == body.text else proposal.titled(body.on) or proposal.versions[body.on]
    before = attachment_text(service, council, base.id, base.body.text if index == body.text else base.body.title)
    if before is None:
        return None
    known = set(list_sentences(before))
    return "\n".join(sentence for sentence in list_sentences(text) if sentence not in known)
