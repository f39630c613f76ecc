"""The page of a single comment: why it was hidden, what its author can do with it, and muting its author."""

from typing import NamedTuple

import msgspec
from litestar import Response, get, post
from litestar.params import FromPath, FromQuery, JSONBody
from litestar.response import Redirect

from folkmoot.support.remaining_names import format_remaining_names
from folkmoot.views.messages.discussion.attachments import attachment_text, list_operation_files, signed_at
from folkmoot.views.messages.discussion.comment_texts import (
    comment_text,
    is_editable,
    list_earlier_texts,
    list_edits,
    read_shown_text,
)
from folkmoot.views.messages.motions.objections import parse_objection
from folkmoot.views.messages.operations import list_text_fields
from folkmoot.views.queries.discussion.hidden_comments import build_hiding_answer, list_appeals
from folkmoot.views.queries.discussion.suggestions import is_base_erased
from folkmoot.views.schemas import Accepted, PersonAnswer
from folkmoot.web import hooks
from folkmoot.web.components.discussion.discussion import get_comment_path
from folkmoot.web.components.discussion.messages import read_message
from folkmoot.web.components.discussion.proposal_editing import get_proposal, get_version
from folkmoot.web.notifications.alert_choices import AlertChoices
from folkmoot.web.rendering import render_page
from folkmoot.web.visits import MEMBER_SUFFIX_LENGTH, AccessDenied, Visit, VisitDependency
from folkmoot_protocol.council.operations.annotations import NameFiles, SayInApp
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id


class MuteRequest(msgspec.Struct, frozen=True):
    """A request to hide a member's comments in this browser from now on, or to show them again.

    member: the id of the membership.
    """

    member: str
    muted: bool


class _Comment(NamedTuple):
    id: str
    kind: str
    """The kind of the operation that contains the comment, such as `talk.comment` or `meet.note`."""
    author: PersonAnswer
    time: int
    text: str | None
    attachments: str
    """The indexes of the operation's attachments that can still be erased."""
    is_erased: bool


@get("/c/{council:str}/w/{word:str}", sync_to_thread=False)
def show_comment(visit: VisitDependency, word: FromPath[str]) -> Response[str]:
    """Render the page of one comment, with its earlier texts and the buttons to edit it, hide it or mute its author.

    These buttons would clutter the discussion.

    word: the comment's id.
    """
    id = parse_operation_id(word)
    entry = hooks.show_entry.find(visit.service.faults, visit, id)
    if entry is not None:
        return entry
    template = hooks.find_comment_template.find(visit.service.faults, visit.council, id)
    comment = _get_comment(visit, id, is_of_feature=template is not None)
    remarks = visit.council.discussion.remarks
    original_text = attachment_text(visit.service, visit.council, id, remarks[id].text) if id in remarks else None
    plain = comment.text if (objection := parse_objection(comment.text)) is None else objection
    return render_page(
        visit,
        template or "comment.html",
        "proposals",
        it=comment,
        edit=plain if is_editable(original_text) else None,
        edits=" ".join(format_operation_id(edit.id) for edit in list_edits(visit.council, id)) if id in remarks else "",
        namings=_format_namings(visit, id),
        remaining_names=_map_remaining_names(visit, id),
        before=list_earlier_texts(visit.service, visit.council, id) if id in remarks else [],
        folding=build_hiding_answer(visit.service, visit.council, visit.names, id),
        asked=any(
            appeal.body.on == id and visit.me not in responders for appeal, responders in list_appeals(visit.council)
        ),
        unread=visit.hall.cookies.list_muted_suffixes(visit.browser),
        address=_get_comment_path(visit, id),
        message=read_message(visit, id, is_secret=True)
        if id in remarks or id in visit.council.talks.operations
        else None,
    )


@post("/c/{council:str}/unread", status_code=200, sync_to_thread=False)
def mute_member(visit: VisitDependency, data: JSONBody[MuteRequest]) -> Response[Accepted]:
    """Mute or unmute a member in this browser only.

    The browser stores the list. The web server has a copy only if it sends notifications or emails to the reader.
    """
    member = Membership(parse_operation_id(data.member))
    if member not in visit.council.head.members or member == visit.me:
        raise AccessDenied
    suffix = data.member[-MEMBER_SUFFIX_LENGTH:]
    suffixes = [other for other in visit.hall.cookies.list_muted_suffixes(visit.browser) if other != suffix]
    response = Response(Accepted())
    suffixes += [suffix] if data.muted else []
    response.cookies.append(visit.hall.cookies.build_muted_cookie(suffixes))
    AlertChoices(visit).save_muted(suffixes)
    return response


@get("/c/{council:str}/p/{proposal:str}/s/{suggestion:str}", sync_to_thread=False)
def show_suggestion(visit: VisitDependency, proposal: FromPath[str], suggestion: FromPath[str]) -> Redirect:
    """Redirect to a suggestion among the messages about its proposal."""
    id = parse_operation_id(suggestion)
    if (body := visit.council.annotations.suggestion(id)) is None or body.on not in get_proposal(
        visit, proposal
    ).versions:
        raise AccessDenied
    return Redirect(get_comment_path(visit, id))


@get("/c/{council:str}/p/{proposal:str}/at/{line:int}", sync_to_thread=False)
def show_paragraph(visit: VisitDependency, proposal: FromPath[str], text: FromQuery[str | None] = None) -> Redirect:
    """Redirect from the address of a paragraph to its proposal, or to the version `text`."""
    record = get_proposal(visit, proposal)
    version = get_version(record, text)
    return Redirect(f"{visit.get_page_path(record.id) if version is None else visit.get_version_path(version.id)}#text")


def _get_comment(visit: Visit, id: bytes, *, is_of_feature: bool) -> _Comment:
    council = visit.council
    if (argument := council.passes.operations.get(id)) is not None and argument.body.seat is not None:
        name = visit.names.language.gettext("A member of %(name)s", name=visit.names.person(argument.author).name)
        author = PersonAnswer(name=name, person=None, membership=None, petname=None, own_name=None)
        text = attachment_text(visit.service, council, id, argument.body.text)
        return _Comment(format_operation_id(id), "talk.pass", author, argument.time, text, "", bool(council.erased(id)))
    envelope = visit.service.find_envelope(council.id, id)
    if (
        envelope is None
        or not (fields := list_text_fields(envelope.operation.kind))
        or not (
            is_of_feature
            or id in council.discussion.remarks
            or id in council.annotations.operations
            or id in council.talks.operations
        )
    ):
        raise AccessDenied
    body = envelope.operation.body
    text_indexes = [body[name] for name in fields if body.get(name) is not None]
    suggestion = council.annotations.suggestion(id)
    # A suggestion copies the whole text on which it is based, so it must not outlive that text's erasure.
    is_copy_hidden = suggestion is not None and is_base_erased(council, suggestion)
    readable = [body[name] for name in fields if body.get(name) is not None and (name == "note" or not is_copy_hidden)]
    texts = (
        [comment_text(visit.service, council, id)]
        if id in council.discussion.remarks
        else [read_shown_text(visit.service, council, id, index) for index in readable]
    )
    files = body.get("files") or [file.index for file in list_operation_files(visit.service, council, id)]
    erasable = [index for index in (*text_indexes, *files) if index not in council.erased(id)]
    return _Comment(
        format_operation_id(id),
        envelope.operation.kind,
        visit.names.person(council.membership_of(id)),
        signed_at(visit.service, council, id),
        "\n\n".join(text for text in texts if text is not None) or None,
        " ".join(map(str, dict.fromkeys(erasable))),
        is_copy_hidden or not erasable,
    )


def _format_namings(visit: Visit, id: bytes) -> str:
    """Return `operation/index` for each attachment that still has names of the files of a comment or talk."""
    council = visit.council
    if id not in council.discussion.remarks and id not in council.talks.operations:
        return ""
    return " ".join(
        f"{format_operation_id(one.id)}/{one.body.names}"
        for one in council.annotations.about(id)
        if isinstance(one.body, NameFiles) and one.body.names not in council.erased(one.id)
    )


def _map_remaining_names(visit: Visit, id: bytes) -> dict[int, str]:
    """Map the index of each file of a message to the names that are left once it is deleted."""
    files = [(file.index, file.name or "") for file in list_operation_files(visit.service, visit.council, id)]
    erased = visit.council.erased(id)
    return {index: format_remaining_names(files, erased | {index}) for index, _ in files}


def _get_comment_path(visit: Visit, id: bytes) -> str:
    """Return the path of a comment in its discussion, or that of the app or talk with this text."""
    if (argument := visit.council.passes.operations.get(id)) is not None:
        on = argument.body.on
        return visit.get_page_path(on) if on in visit.council else f"{visit.path}/question/{format_operation_id(on)}"
    annotation = visit.council.annotations.operations.get(id)
    if id in visit.council.talks.operations or (annotation is not None and isinstance(annotation.body, SayInApp)):
        return visit.get_page_path(id)
    return get_comment_path(visit, id)


@get("/c/{council:str}/mentions", sync_to_thread=False)
def list_mentions(visit: VisitDependency) -> Response[str]:
    """Send the names that a field offers after `@`. In a large council they would be more than half of each page."""
    return render_page(visit, "mentions.html")


ROUTES = [list_mentions, mute_member, show_comment, show_paragraph, show_suggestion]
