"""Build the API's answers about talks."""

from heapq import nlargest

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import attachment_text, list_attached_files, load_title
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.discussion.comments import list_comments
from folkmoot.views.queries.discussion.hidden_comments import build_hiding_answer, is_hidden
from folkmoot.views.queries.discussion.proposal_status import count_comments
from folkmoot.views.schemas.talks import TalkAnswer, TalkLine
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.talks import Talk
from folkmoot_protocol.ids import format_operation_id


def list_talk_lines(service: CouncilSource, council: Council, most: int | None = None) -> list[TalkLine]:
    """List the talks whose title was not erased, the latest first.

    most: the maximum number to return.
    """
    names = PeopleNames(service, council)
    talks = [talk for talk in council.talks.operations.values() if talk.body.title not in council.erased(talk.id)]
    return [
        TalkLine(
            talk=format_operation_id(talk.id),
            title=load_title(service, council, talk.id, talk.body.title),
            author=names.person(talk.author),
            time=talk.time,
            comments=count_comments(service, council, [talk.id]),
            hidden=is_hidden(council, talk.id),
        )
        for talk in nlargest(len(talks) if most is None else most, talks, key=lambda talk: (talk.time, talk.id))
    ]


def build_talk_answer(service: CouncilSource, council: Council, talk: Talk) -> TalkAnswer:
    """Build the API's full answer about a talk."""
    names = PeopleNames(service, council)
    body = talk.body
    return TalkAnswer(
        talk=format_operation_id(talk.id),
        council=format_operation_id(council.id),
        title=load_title(service, council, talk.id, body.title),
        author=names.person(talk.author),
        time=talk.time,
        text=attachment_text(service, council, talk.id, body.text),
        erased=not {body.title, body.text}.isdisjoint(council.erased(talk.id)),
        files=list_attached_files(service, council, talk.id, body.files or ()),
        comments=list_comments(service, council, names, talk.id),
        folding=build_hiding_answer(service, council, names, talk.id),
    )
