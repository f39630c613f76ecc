"""List what members posted with an app (an HTML file attached to a proposal), in the same order on every node."""

from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.app.schemas import AppEntryAnswer, AppRemarkAnswer
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.discussion.attachments import attachment_text, content_state, title_text
from folkmoot.views.messages.discussion.comment_texts import comment_text
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.discussion.hidden_comments import is_hidden
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.annotations import Annotation
from folkmoot_protocol.council.operations.annotations import SayInApp
from folkmoot_protocol.ids import format_operation_id

_MAX_TITLE: Final = 200
_MAX_TEXT: Final = 20_000
"""The number of characters after which a text is cut. Other programs can store longer texts."""


def list_app_entries(service: CouncilSource, council: Council, proposal: bytes) -> list[AppEntryAnswer]:
    """Return everything that members posted with the app (an HTML file) of a proposal, in the log's order.

    This order does not depend on clocks.
    """
    names = PeopleNames(service, council)
    return [
        build_app_entry(service, council, names, annotation, body)
        for annotation, body in council.annotations.entries(proposal)
    ]


def build_app_entry(
    service: CouncilSource, council: Council, names: PeopleNames, annotation: Annotation, body: SayInApp
) -> AppEntryAnswer:
    """Build the API's description of a member's post in an app: its author, title, text, data, files and comments.

    An app is an HTML file that is attached to a proposal.

    annotation, body: the signed operation that contains the entry.
    """
    title = title_text(service, council, annotation.id, body.title)
    erased = council.erased(annotation.id)
    attached = [index for index in (body.title, body.text, *(body.files or ())) if index is not None]
    return AppEntryAnswer(
        id=format_operation_id(annotation.id),
        version=format_operation_id(body.version),
        word=body.word,
        author=names.person(annotation.author).name,
        member=format_operation_id(annotation.author),
        time=annotation.time,
        title=None if title is None or body.title in erased else collapse_spaces(title)[:_MAX_TITLE],
        text=None
        if body.text in erased
        else (attachment_text(service, council, annotation.id, body.text) or "")[:_MAX_TEXT] or None,
        erased=body.title in erased,
        folded=is_hidden(council, annotation.id),
        data=body.own or {},
        files=[index for index in body.files or () if content_state(service, council, annotation.id, index) == "here"],
        attachments=[index for index in dict.fromkeys(attached) if index not in erased],
        comments=[_build_comment(service, council, names, id) for id in _list_comment_ids(council, annotation.id)],
    )


def _list_comment_ids(council: Council, entry: bytes) -> list[bytes]:
    """List the ids of the comments on a member's post in an app, in the log's order.

    entry: the id of the post.
    """
    remarks = council.discussion.remarks
    return sorted(council.discussion.thread.get(entry, ()), key=lambda id: (remarks[id].depth, id))


def _build_comment(service: CouncilSource, council: Council, names: PeopleNames, id: bytes) -> AppRemarkAnswer:
    remark = council.discussion.remarks[id]
    return AppRemarkAnswer(
        id=format_operation_id(id),
        author=names.person(remark.author).name,
        member=format_operation_id(remark.author),
        time=remark.time,
        text=(comment_text(service, council, id) or "")[:_MAX_TEXT] or None,
    )
