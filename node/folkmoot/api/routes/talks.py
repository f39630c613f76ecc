"""API routes for talks, and for the comments on anything else."""

from litestar import get
from litestar.params import FromPath, FromQuery

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.errors import Refused
from folkmoot.views.messages.discussion.attachments import list_operation_files
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.discussion.comments import is_withdrawn_question, list_comments
from folkmoot.views.queries.discussion.discussions import find_discussion, list_contributions
from folkmoot.views.queries.discussion.hidden_comments import is_hidden
from folkmoot.views.queries.discussion.talk_answers import build_talk_answer, list_talk_lines
from folkmoot.views.schemas import CommentAnswer, FileAnswer
from folkmoot.views.schemas.talks import TalkAnswer, TalkLine
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_BASE = "/v1/councils/{council:str}"


@get(f"{_BASE}/talks", sync_to_thread=False)
def talks(local: NodeDependency, council: FromPath[str], most: FromQuery[int | None] = None) -> list[TalkLine]:
    """List the council's talks (discussions without a proposal), the latest first.

    most: the maximum number to return.
    """
    return list_talk_lines(local.service, local.get_council(council), most)


@get(f"{_BASE}/talks/{{talk:str}}", sync_to_thread=False)
def one_talk(local: NodeDependency, council: FromPath[str], talk: FromPath[str]) -> TalkAnswer:
    """Return a talk with its comments."""
    target = local.get_council(council)
    stored = target.talks.operations.get(parse_operation_id(talk))
    if stored is None:
        raise Refused("unknown-operation", f"There is no talk {talk} in this council's log on this computer.")
    return build_talk_answer(local.service, target, stored)


@get(f"{_BASE}/comments/{{operation:str}}", sync_to_thread=False)
def comments_on(local: NodeDependency, council: FromPath[str], operation: FromPath[str]) -> list[CommentAnswer]:
    """List the comments on an operation, such as a ballot or a suggestion. Each is followed by its replies."""
    target = local.get_council(council)
    id = parse_operation_id(operation)
    if id not in target.dag.rows:
        raise Refused("unknown-operation", f"There is no operation {operation} in this council's log on this computer.")
    if is_withdrawn_question(target, id):
        return []
    return list_comments(local.service, target, PeopleNames(local.service, target), id)


@get(f"{_BASE}/comments/{{operation:str}}/files", sync_to_thread=False)
def comment_files(
    local: NodeDependency, council: FromPath[str], operation: FromPath[str]
) -> dict[str, list[FileAnswer]]:
    """List the photos and files in the discussion of an operation, by the ids of their comments.

    Hidden comments are left out.
    """
    target = local.get_council(council)
    id = parse_operation_id(operation)
    if id not in target.dag.rows:
        raise Refused("unknown-operation", f"There is no operation {operation} in this council's log on this computer.")
    subject = find_discussion(target, id)
    if is_withdrawn_question(target, subject):
        return {}
    files_by_comment: dict[str, list[FileAnswer]] = {}
    for comment in list_contributions(target, subject):
        files = list_operation_files(local.service, target, comment)
        if files and not is_hidden(target, comment):
            files_by_comment[format_operation_id(comment)] = files
    return files_by_comment


ROUTES = [comment_files, comments_on, one_talk, talks]
