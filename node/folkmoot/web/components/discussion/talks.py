"""What a talk says, for its page, its row under "Topics", and the form that makes a proposal from it."""

from typing import Literal, NamedTuple

from folkmoot.views.messages.discussion.attachments import attachment_text, list_attached_files, load_title
from folkmoot.views.queries.discussion.hidden_comments import is_hidden
from folkmoot.views.schemas import FileAnswer
from folkmoot.web.components.discussion.unread_comments import find_muted
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import AccessDenied, Visit
from folkmoot_protocol.council.discussion.talks import Talk
from folkmoot_protocol.ids import format_operation_id, parse_operation_id


class TalkHeading(NamedTuple):
    """The heading of a talk.

    title: its own title if the state is `shown`, and otherwise one that only names its author.
    """

    title: str
    state: Literal["shown", "hidden", "muted", "erased", "fetching"]


class TalkText(NamedTuple):
    """The words and files of a talk. Those that were erased or have not arrived are None.

    version: the talk's id, under the name that the templates for files expect.
    """

    version: str
    title: str | None
    text: str | None
    files: list[FileAnswer]


def get_talk(visit: Visit, id: str) -> Talk:
    """Return the talk with this id. Raises `AccessDenied` if there is none."""
    talk = visit.council.talks.operations.get(parse_operation_id(id))
    if talk is None:
        raise AccessDenied
    return talk


def build_talk_heading(visit: Visit, talk: Talk) -> TalkHeading:
    """Return the heading under which the reader sees a talk."""
    council = visit.council
    name = visit.names.person(talk.author).name
    neutral = get_reader(visit).language.gettext("A talk by %(name)s", name=name)
    if talk.body.title in council.erased(talk.id):
        return TalkHeading(neutral, "erased")
    if is_hidden(council, talk.id):
        return TalkHeading(neutral, "hidden")
    if find_muted(visit, [talk.author]):
        return TalkHeading(neutral, "muted")
    title = load_title(visit.service, council, talk.id, talk.body.title)
    return TalkHeading(neutral, "fetching") if title is None else TalkHeading(title or neutral, "shown")


def read_talk(visit: Visit, talk: Talk) -> TalkText:
    """Read the words and files of a talk, even if it is hidden."""
    service = visit.service
    council = visit.council
    body = talk.body
    return TalkText(
        format_operation_id(talk.id),
        load_title(service, council, talk.id, body.title),
        attachment_text(service, council, talk.id, body.text),
        list_attached_files(service, council, talk.id, body.files or ()),
    )
