"""The discussion below a proposal, a suggestion, a vote or a talk, for the template `discussion.html`."""

from collections.abc import Collection, Iterable, Sequence
from heapq import nlargest
from typing import Final, NamedTuple
from urllib.parse import urlencode

from node.api.messages.contact_details import parse_contact_details
from node.api.messages.reader_context import join_names
from node.api.queries.comments import list_comments
from node.api.queries.discussions import find_comment_target, find_discussion, find_topic, get_writer, list_roots
from node.api.queries.proposal_status import list_comment_ids
from node.api.schemas import CommentAnswer
from node.web.components.comment_threads import Thread, group_comments, split_threads
from node.web.components.unread_comments import get_reading, read_new
from node.web.visits import Visit
from protocol.council.council import Council
from protocol.council.operations.annotations import Touch
from protocol.ids import format_operation_id

MAX_COMMENTS: Final = 50
"""The number of comments that a page shows at first. These are the latest ones."""
_MAX_NEW: Final = 100
"""The number of new comments that a page shows even if they are not among the latest."""
_OLDER_COMMENTS: Final = 200
"""The number of older comments that each press adds."""


class Likes(NamedTuple):
    """Who finds a comment a good point: their number and names, and whether the reader is among them."""

    number: int
    names: str
    is_mine: bool


class Discussion(NamedTuple):
    """The comments that a page shows.

    on: the id of the operation on which a new comment is written.
    threads: all threads that are shown. They are divided into those that are `folded`, those that are `read`, and
        those below the line "New for you" (`unread`).
    new: the ids of the comments that are new for the reader.
    replies: the id of each statement by someone who is strongly affected -> the replies to it.
    supporters: the memberships whose comments are labelled "agrees".
    muted: the suffixes of the memberships that the reader has muted.
    earlier: the number of comments that are not shown.
    more: the query of the address that shows more of them.
    affected: whether the form has the box "Strongly affects me".
    is_secret: whether it is about a secret or hidden vote. There are no likes and no labels then.
    names: the names that the form offers after `@`.
    reading: the value of the header that keeps the page's arrangement in live updates.
    """

    on: str
    threads: list[Thread]
    folded: list[Thread]
    read: list[Thread]
    unread: list[Thread]
    new: set[str]
    likes: dict[str, Likes]
    replies: dict[str, list[CommentAnswer]]
    supporters: Collection[str | None]
    muted: Sequence[str]
    earlier: int
    more: str
    affected: bool
    is_secret: bool
    names: list[str]
    reading: str


def build_discussion(
    visit: Visit,
    subject: bytes,
    on: bytes,
    *,
    words: int = 0,
    supporters: Collection[str | None] = (),
    affected: bool = False,
    related: Iterable[bytes] = (),
) -> Discussion:
    """Return the discussion of a proposal, with the comments on all its versions, or that of another operation.

    The response to `visit` marks it as read.

    on: the operation on which a new comment is written, such as the version that the page shows.
    words: how many of the latest comments to show, if more than usual. By default, the address says so.
    affected: whether readers can say with their comment that `on` strongly affects them.
    related: other subjects whose comments the page shows too, such as motions with the same effect.
    """
    council, service, names = visit.council, visit.service, visit.names
    subjects = list(dict.fromkeys(find_discussion(council, id) for id in (subject, *related)))
    readings = [get_reading(visit, id) for id in subjects]
    visit.shown_discussions.update(reading.key for reading in readings if reading.is_shown)
    roots = [root for id in subjects for root in list_roots(council, id)]
    ids, limit = list_comment_ids(council, roots), max(words or _get_requested_number(visit), MAX_COMMENTS)
    new = {id: text for one in subjects for id, text in read_new(visit, one).items()}
    opened = service.count_until_row(council.id, readings[0].opened)
    late = {id for id in ids if council.dag.rows[id] >= opened}
    shown = set(ids) if visit.is_for_download else _select_comments(visit, ids, new, late, limit)
    threads = group_comments(
        [
            comment
            for root in roots
            for comment in list_comments(service, council, names, root, shown)
            if parse_contact_details(comment.text) is None  # Contact details are shown with members' names instead.
        ]
    )
    new_ids = {format_operation_id(id) for id in new.keys() & shown}
    folded, read, unread = split_threads(threads, new_ids, set(map(format_operation_id, late & shown)))
    if limit > MAX_COMMENTS:  # The reader has asked for the earlier ones.
        folded, read = [], [*folded, *read]
    touches = [annotation.id for annotation in council.beside.about(*roots) if isinstance(annotation.body, Touch)]
    is_secret = is_under_secret_vote(council, subject)
    return Discussion(
        on=format_operation_id(find_comment_target(council, on)),
        threads=threads,
        folded=folded,
        read=read,
        unread=unread,
        new=new_ids,
        likes={} if is_secret else _map_likes(visit, shown),
        replies={format_operation_id(id): list_comments(service, council, names, id) for id in touches},
        supporters=() if is_secret else supporters,
        muted=visit.hall.list_muted_suffixes(visit.browser),
        earlier=len(ids) - len(shown),
        more=urlencode({**visit.browser.query_params, "words": limit + _OLDER_COMMENTS}),
        affected=affected,
        is_secret=is_secret,
        names=sorted({name for member, name in visit.mentions.names.items() if member != visit.me}, key=str.casefold),
        reading=",".join(reading.format() for reading in readings),
    )


def is_under_secret_vote(council: Council, subject: bytes) -> bool:
    """Return whether a subject is a secret or hidden vote, or such a vote is running on its proposal."""
    roots = list_roots(council, find_topic(council, find_discussion(council, subject)))
    ballots = [council.box.ballots.get(subject), *map(council.box.running.get, roots)]
    return any(ballot is not None and (ballot.secret or ballot.body.hidden) for ballot in ballots)


def get_comment_path(visit: Visit, id: bytes) -> str:
    """Return the path of a comment in its discussion, on a page that shows enough earlier comments to include it."""
    council, remarks = visit.council, visit.council.talk.remarks
    subject, later = find_discussion(council, id), 0
    if id in remarks:
        ids = list_comment_ids(council, list_roots(council, subject))
        later = sum(remarks[other].depth >= remarks[id].depth for other in ids)
    query = f"?words={later + MAX_COMMENTS}" if later > MAX_COMMENTS else ""
    return f"{visit.get_page_path(subject)}{query}#{format_operation_id(id)}"


def _get_requested_number(visit: Visit) -> int:
    number = visit.browser.query_params.get("words", "")
    return int(number) if number.isascii() and number.isdigit() and len(number) < 10 else 0


def _select_comments(
    visit: Visit, ids: Sequence[bytes], new: dict[bytes, str], late: set[bytes], limit: int
) -> set[bytes]:
    """Return the comments to show: the latest, the new ones, and those to which these reply.

    If too many are new, mentions of the reader and replies to them come first.

    late: those that arrived after the page was opened. They push no others off it.
    """
    council, remarks = visit.council, visit.council.talk.remarks

    def get_order(id: bytes) -> tuple[int, bytes]:
        return remarks[id].depth, id

    def get_priority(id: bytes) -> tuple[bool, bool, int, bytes]:
        is_mention = bool(new[id]) and visit.mentions.is_mentioned(visit.me, new[id])
        return is_mention, get_writer(council, remarks[id].on) == visit.me, *get_order(id)

    early, shown = [id for id in ids if id not in late], set[bytes]()
    for id in (
        *nlargest(limit, early, key=get_order),
        *nlargest(_MAX_NEW, (id for id in early if id in new), key=get_priority),
        *nlargest(_OLDER_COMMENTS, late, key=get_order),
    ):
        while id in remarks and id not in shown:
            shown.add(id)
            id = remarks[id].on
    return shown


def _map_likes(visit: Visit, comments: Iterable[bytes]) -> dict[str, Likes]:
    council, names = visit.council, visit.names
    return {
        format_operation_id(id): Likes(
            len(likers),
            join_names([names.person(member).name for member in likers], names.language),
            visit.me in likers,
        )
        for id in comments
        if (likers := council.beside.likers(id, council.head.members))
    }
