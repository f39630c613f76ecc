"""The messages below a proposal, a vote or a talk, for the template `discussion.html`."""

from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from heapq import nlargest
from typing import Final, NamedTuple
from urllib.parse import urlencode

from folkmoot.views.messages.discussion.comment_texts import list_edits
from folkmoot.views.messages.members.contact_details import parse_contact_details
from folkmoot.views.queries.discussion.comments import find_informed_replies
from folkmoot.views.queries.discussion.discussions import (
    find_comment_target,
    find_discussion,
    get_writer,
    list_contributions,
    list_roots,
)
from folkmoot.views.queries.discussion.repeated_comments import map_repeated_comments
from folkmoot.views.queries.federation.foreign_debates import list_received_arguments
from folkmoot.views.schemas.asked import CommuneArguments
from folkmoot.web.components.discussion.messages import Message, cite_message, read_message
from folkmoot.web.components.discussion.paragraph_notes import QuotedTexts
from folkmoot.web.components.discussion.unread_comments import get_reading, read_new
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.annotations import Touch
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

MAX_COMMENTS: Final = 50
"""The number of messages that a page shows at first. These are the latest ones."""
_MAX_NEW: Final = 100
"""The number of new messages that a page shows even if they are not among the latest."""
_OLDER_COMMENTS: Final = 200
"""The number of older messages that each press adds."""


class Discussion(NamedTuple):
    """The messages that a page shows, by their ids, in the order of their arrival.

    on: the id of the operation on which a new comment is written.
    total: the number of messages, with those that are not shown.
    supporters: the memberships whose comments are labelled "agrees".
    more: the query of the address that shows more messages.
    affected: whether the form has the box "Strongly affects me".
    is_secret: whether it is about a secret or hidden vote. There are no likes and no labels then.
    reading: the value of the header that keeps the page's arrangement in live updates.
    arguments: what the members of this council's communes passed on.
    """

    on: str
    messages: dict[bytes, Message]
    total: int
    supporters: Collection[str | None]
    more: str
    affected: bool
    is_secret: bool
    reading: str
    arguments: Sequence[CommuneArguments] = ()

    @property
    def unread(self) -> Message | None:
        """The first message that is new for the reader."""
        return next((message for message in self.messages.values() if message.is_new), None)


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
    words: how many of the latest messages to show, if more than usual. By default, the address says so.
    affected: whether readers can say with their comment that `on` strongly affects them.
    related: other subjects whose comments the page shows too, such as motions with the same effect.
    """
    council = visit.council
    subjects = list(dict.fromkeys(find_discussion(council, id) for id in (subject, *related)))
    readings = [get_reading(visit, id) for id in subjects]
    visit.shown_discussions.update(reading.key for reading in readings if reading.is_shown)
    ids = list_message_ids(council, *subjects)
    copies = map_repeated_comments(visit.service, council, ids)
    ids = [id for id in ids if id not in copies]
    limit = max(words or _get_requested_number(visit), MAX_COMMENTS)
    new = {id: text for one in subjects for id, text in read_new(visit, one).items()}
    opened = visit.service.count_until_row(council.id, readings[0].opened)
    shown = set(ids) if visit.is_for_download else {*subjects, *_select_messages(visit, ids, new, opened, limit)}
    is_secret = is_under_secret_vote(council, subject)
    messages = dict[bytes, Message]()
    skipped = 0
    for id in ids:
        if id not in shown:
            skipped += 1
            continue
        message = read_message(visit, id, is_secret=is_secret)
        # Contact details are shown with members' names instead.
        if message.kind != "comment" or parse_contact_details(message.text) is None:
            message.is_new = id in new
            message.skipped = skipped
            skipped = 0
            messages[id] = message
    citable = {id for id in ids if id not in council.discussion.proposal_of} - {subject}
    _add_citations(visit, messages, citable, copies, is_secret)
    return Discussion(
        on=format_operation_id(find_comment_target(council, on)),
        messages=messages,
        total=len(ids),
        supporters=() if is_secret else supporters,
        more=urlencode({**visit.browser.query_params, "words": limit + _OLDER_COMMENTS}),
        affected=affected,
        is_secret=is_secret,
        reading=",".join(reading.format() for reading in readings),
        arguments=list_received_arguments(visit.service, council, subjects[0]),
    )


def list_message_ids(council: Council, *subjects: bytes) -> list[bytes]:
    """List the messages of discussions in the order of their arrival at this node, which no author can choose."""
    ids = set[bytes]()
    for subject in subjects:
        roots = list_roots(council, subject)
        last = {
            one.author: (one.id, one.body) for one in council.annotations.about(*roots) if isinstance(one.body, Touch)
        }
        ids.update(id for id, body in last.values() if body.touched and body.text is not None)
        ids.update(
            id
            for id in roots
            if id in council.talks.operations or (id != subject and id in council.discussion.proposal_of)
        )
        ids.update(list_contributions(council, subject))
    return sorted(ids, key=council.dag.rows.__getitem__)


def is_under_secret_vote(council: Council, subject: bytes) -> bool:
    """Return whether a subject is a secret or hidden vote, or such a vote is running on its proposal."""
    roots = list_roots(council, find_discussion(council, subject))
    ballots = [council.ballot_box.ballots.get(subject), *map(council.ballot_box.running.get, roots)]
    return any(ballot is not None and (ballot.secret or ballot.body.hidden) for ballot in ballots)


def get_comment_path(visit: Visit, id: bytes) -> str:
    """Return the path of a message in its discussion, on a page that shows it however old it is."""
    subject = find_discussion(visit.council, id)
    ids = list_message_ids(visit.council, subject)
    id = map_repeated_comments(visit.service, visit.council, ids).get(id, id)
    name = format_operation_id(id)
    is_old = id in ids[:-MAX_COMMENTS]
    return f"{visit.get_page_path(subject)}{f'?around={name}' if is_old else ''}#{name}"


def _get_requested_number(visit: Visit) -> int:
    number = visit.browser.query_params.get("words", "")
    return int(number) if number.isascii() and number.isdigit() and len(number) < 10 else 0


def _select_messages(
    visit: Visit, ids: list[bytes], new: Mapping[bytes, str], opened: int, limit: int
) -> Sequence[bytes]:
    """Return the messages to show: the latest, the new ones, and those around the one that the address names.

    Suggestions and versions have as many places again, in which their authors take turns, so that no flood hides one.
    If too many are new, mentions and replies to the reader come first.

    opened: the first row that arrived after the page was opened. Such messages push no others off it.
    """
    council = visit.council
    remarks = visit.council.discussion.remarks
    rows = visit.council.dag.rows

    def get_priority(id: bytes) -> tuple[bool, bool, int]:
        is_mention = bool(new[id]) and visit.mentions.is_mentioned(visit.me, new[id])
        return is_mention, id in remarks and get_writer(council, remarks[id].on) == visit.me, rows[id]

    def take_turn(id: bytes) -> int:
        turns[author := get_writer(council, id)] += 1
        return turns[author]

    turns = Counter[bytes | None]()
    early = [id for id in ids if rows[id] < opened]
    shown = [
        *early[-limit:],
        *sorted((id for id in reversed(early) if id not in remarks), key=take_turn)[:limit],
        *nlargest(_MAX_NEW, (id for id in early if id in new), key=get_priority),
        *ids[len(early) :][-_OLDER_COMMENTS:],
    ]
    if (name := visit.browser.query_params.get("around")) and (wanted := parse_operation_id(name)) in ids:
        shown += ids[max(ids.index(wanted) - MAX_COMMENTS // 2, 0) :][:MAX_COMMENTS]
    return shown


def _add_citations(
    visit: Visit, messages: Mapping[bytes, Message], citable: set[bytes], copies: Mapping[bytes, bytes], is_secret: bool
) -> None:
    """Give each comment the line of the paragraph that it quotes, or of the `citable` message to which it replies.

    copies: each comment that is left out as a copy -> the one that is shown.
    """
    council = visit.council
    texts = QuotedTexts(visit)
    edits = dict[bytes, bytes]()
    for id, message in messages.items():
        on = council.discussion.remarks[id].on if message.kind == "comment" else b""
        on = copies.get(on, on)
        if on in citable:
            parent = messages.get(on) or read_message(visit, on, is_secret=is_secret)
            query = "" if on in messages else "?" + urlencode({**visit.browser.query_params, "around": parent.id})
            message.cited = cite_message(visit, parent, f"{query}#{parent.id}")
            if parent.is_edited:
                edits[id] = list_edits(council, on)[-1].id
        elif on in council.discussion.proposal_of and message.text:
            message.cited, message.text = texts.cite(on, message.text)
    for id in edits.keys() - find_informed_replies(council, edits):
        messages[id].is_before_edit = True
