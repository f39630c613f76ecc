"""The discussion below a proposal, a suggestion, a vote or a talk, for the template `discussion.html`."""

from collections.abc import Collection, Sequence
from typing import Final, NamedTuple

from node.api.queries.comments import list_comments
from node.api.queries.proposal_status import group_adoption_motions, list_comment_ids
from node.api.queries.proposals import select_newest_comments
from node.api.schemas import CommentAnswer
from node.web.components.comment_threads import Thread, group_comments
from node.web.components.unread_comments import get_reading
from node.web.visits import Visit
from protocol.council.operations.annotations import Touch
from protocol.ids import format_operation_id

MAX_COMMENTS: Final = 50
"""The number of comments that a page shows at first. These are the latest ones."""
_OLDER_COMMENTS: Final = 200
"""The number of older comments that each press adds."""


class Discussion(NamedTuple):
    """The comments that a page shows.

    on: the id of the operation on which a new comment is written.
    replies: the id of each statement by someone who is strongly affected -> the replies to it.
    supporters: the memberships whose comments are labelled "agrees".
    muted: the suffixes of the memberships that the reader has muted.
    earlier: the number of comments that are not shown.
    more: the value of `words` in the address that shows more of them.
    """

    on: str
    threads: list[Thread]
    replies: dict[str, list[CommentAnswer]]
    supporters: Collection[str | None]
    muted: Sequence[str]
    earlier: int
    more: int
    affected: bool


def build_discussion(
    visit: Visit,
    subject: bytes,
    on: bytes,
    *,
    words: int = 0,
    supporters: Collection[str | None] = (),
    affected: bool = False,
) -> Discussion:
    """Return the discussion of a proposal, with the comments on all its versions, or that of another operation.

    on: the operation on which a new comment is written, such as the version that the page shows.
    words: how many of the latest comments to show, if more than usual.
    """
    council, limit = visit.council, max(words, MAX_COMMENTS)
    if (reading := get_reading(visit, subject)).is_shown:
        visit.shown_discussions.add(reading.key)
    roots = [subject]
    if (proposal := council.talk.proposals.get(subject)) is not None:
        roots = [version.id for version in proposal.ordered()]
        roots += [fact.id for fact in group_adoption_motions(council).get(subject, ())]
    touches = [annotation.id for annotation in council.beside.about(*roots) if isinstance(annotation.body, Touch)]
    shown = select_newest_comments(council, roots, limit)
    comments = [one for root in roots for one in list_comments(visit.service, council, visit.names, root, shown)]
    return Discussion(
        format_operation_id(on),
        group_comments(comments),
        {format_operation_id(id): list_comments(visit.service, council, visit.names, id) for id in touches},
        supporters,
        visit.hall.list_muted_suffixes(visit.browser),
        max(0, len(list_comment_ids(council, roots)) - len(shown)),
        limit + _OLDER_COMMENTS,
        affected,
    )
