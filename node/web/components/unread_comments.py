"""Find the comments and suggestions of a discussion that are new for the reader."""

import re
from collections.abc import Iterable
from typing import Final, NamedTuple

from node.api.messages.reader_context import join_names
from node.api.queries.discussions import (
    find_discussion,
    find_known,
    get_writer,
    list_contributions,
    read_announced_text,
)
from node.web.read_marks import get_discussion_key
from node.web.visits import MEMBER_SUFFIX_LENGTH, Visit
from protocol.ids import format_operation_id

_OPEN_PAGE: Final = re.compile(r"([0-9a-f]{8}) ([0-9]{1,15}) ([0-9]{1,15})")


class Reading(NamedTuple):
    """The state of a discussion when the reader opened its page. The page sends it with each live update.

    read: the row up to which they had read it before.
    opened: the latest row at that time.
    is_shown: whether the reader gets to see this response, which is then marked as read.
    """

    key: str
    read: int
    opened: int
    is_shown: bool

    def format(self) -> str:
        """Return this discussion's entry in the request header `reading`."""
        return f"{self.key} {self.read} {self.opened}"


def get_reading(visit: Visit, subject: bytes) -> Reading:
    """Return how far the reader had read a discussion, from the cookie or from the page that asks for an update."""
    key = get_discussion_key(visit.me, subject)
    header = visit.browser.headers.get("reading", "")
    for sent in _OPEN_PAGE.finditer(header):
        if sent[1] == key:
            return Reading(key, int(sent[2]), int(sent[3]), not header.endswith(",paused"))
    return Reading(key, visit.read_marks.get_row(key), visit.position.row, visit.is_navigation)


def list_new(visit: Visit, subject: bytes) -> set[bytes]:
    """Return the ids of the comments and suggestions of a discussion that are new for the reader.

    The reader's own are not, nor are hidden, muted and erased ones. Replies to a suggestion have it as their subject.
    """
    return set(read_new(visit, find_discussion(visit.council, subject)))


def describe_unread(visit: Visit, subject: bytes) -> str:
    """Say what is new in a discussion, such as `2 new comments` or `Ana mentions you`. Empty if nothing is."""
    council, language = visit.council, visit.names.language
    new = read_new(visit, find_discussion(council, subject))
    mentions = [id for id, text in new.items() if text and visit.mentions.is_mentioned(visit.me, text)]
    if mentions:
        names = [
            visit.names.person(author).name for author in dict.fromkeys(get_writer(council, id) for id in mentions)
        ]
        people = join_names(names, language)
        return language.ngettext("%(people)s mentions you", "%(people)s mention you", len(names), people=people)
    comments = sum(id in council.talk.remarks for id in new)
    suggestions = len(new) - comments
    parts = [
        language.ngettext(
            "%(number)s new comment", "%(number)s new comments", comments, number=language.number(comments)
        ),
        language.ngettext(
            "%(number)s new suggestion", "%(number)s new suggestions", suggestions, number=language.number(suggestions)
        ),
    ]
    return language.join_parts([part for part, number in zip(parts, (comments, suggestions), strict=True) if number])


def find_muted(visit: Visit, members: Iterable[bytes | None]) -> set[bytes]:
    """Return those of these memberships that the reader has muted."""
    muted = visit.hall.list_muted_suffixes(visit.browser)
    candidates = set(members) if muted else ()
    return {member for member in candidates if member and format_operation_id(member)[-MEMBER_SUFFIX_LENGTH:] in muted}


def read_new(visit: Visit, subject: bytes) -> dict[bytes, str]:
    """Return what is new in a discussion, each with the words in which to look for mentions."""
    council, reading = visit.council, get_reading(visit, subject)
    first = visit.service.count_until_row(council.id, reading.read)
    if visit.is_for_download or first == len(council.dag.ids):
        return {}
    contributions, rows = list_contributions(council, subject), council.dag.rows
    authors = {id: get_writer(council, id) for id in contributions if rows[id] >= first}
    # A comment that the reader writes on the open page does not take the line "New for you" away.
    opened = visit.service.count_until_row(council.id, reading.opened)
    own = [
        id for id, author in authors.items() if author == visit.me and rows[id] < opened and id in council.talk.remarks
    ]
    known, ignored = find_known(council, contributions, own), {visit.me, *find_muted(visit, authors.values())}
    return {
        id: text
        for id, author in authors.items()
        if author not in ignored
        and id not in known
        and (text := read_announced_text(visit.service, council, id)) is not None
    }
