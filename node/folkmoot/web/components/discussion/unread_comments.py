"""Find the comments and suggestions of a discussion that are new for the reader."""

import re
from collections.abc import Iterable
from typing import Final, NamedTuple

from folkmoot.views.queries.discussion.discussions import get_writer, list_contributions, read_announced_text
from folkmoot.views.queries.discussion.drafts import is_draft
from folkmoot.views.queries.discussion.hidden_comments import is_hidden
from folkmoot.web.read_marks import get_discussion_key
from folkmoot.web.visits import MEMBER_SUFFIX_LENGTH, Visit
from folkmoot_protocol.ids import format_operation_id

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
    return Reading(
        key, visit.read_marks.get_row(key, get_discussion_key(visit.me)), visit.position.row, visit.is_navigation
    )


def find_muted(visit: Visit, members: Iterable[bytes | None]) -> set[bytes]:
    """Return those of these memberships that the reader has muted."""
    muted = visit.hall.cookies.list_muted_suffixes(visit.browser)
    candidates = set(members) if muted else ()
    return {member for member in candidates if member and format_operation_id(member)[-MEMBER_SUFFIX_LENGTH:] in muted}


def read_visible(visit: Visit, id: bytes) -> str | None:
    """Return the words of a message in which to look for mentions. None if it is hidden, muted or erased."""
    council = visit.council
    if find_muted(visit, [get_writer(council, id)]):
        return None
    if id in council.discussion.remarks or id in council.talks.operations or council.annotations.suggestion(id):
        return read_announced_text(visit.service, council, id)
    return None if is_hidden(council, id) else ""


def read_new(visit: Visit, subject: bytes, *, with_first: bool = False) -> dict[bytes, str]:
    """Return what is new in a discussion, each with the words in which to look for mentions.

    with_first: whether the beginning of a talk or a draft counts too.
    """
    council = visit.council
    first = visit.service.count_until_row(council.id, get_reading(visit, subject).read)
    if visit.is_for_download or first == len(council.dag.ids):
        return {}
    ids = list_contributions(council, subject)
    if with_first and (subject in council.talks.operations or is_draft(council, subject)):
        ids = [subject, *ids]
    new = (id for id in ids if council.dag.rows[id] >= first and get_writer(council, id) != visit.me)
    return {id: text for id in new if (text := read_visible(visit, id)) is not None}
