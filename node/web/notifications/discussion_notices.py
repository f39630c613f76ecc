"""The mentions, replies and accepted suggestions that the daily email and push message announce, each once."""

from collections.abc import Collection
from typing import Final, NamedTuple

from node.api.messages.people import PeopleNames
from node.api.queries.discussion_news import list_discussion_events, summarize_events
from node.api.schemas.news import NewsAnswer
from node.councils.visitor_view import CouncilSource
from protocol.council.council import Council
from protocol.ids import format_operation_id, parse_operation_id

_KEY_PREFIX: Final = "discussed "
_WEEK_MS: Final = 7 * 86_400_000


class DiscussionNotices(NamedTuple):
    """The news that a member has not been notified of, and the key to store once they have. It may be missing."""

    news: list[NewsAnswer]
    keys: tuple[str, ...]


def find_discussion_notices(
    service: CouncilSource, council: Council, me: bytes, announced: Collection[str]
) -> DiscussionNotices:
    """Return the last week's personal news in discussions that arrived after what was announced.

    One key names the announced operation that arrived last, however many there were.

    announced: the keys that were stored with the last message.
    """
    rows, names, news = council.dag.rows, PeopleNames(service, council), list[NewsAnswer]()
    ids = [parse_operation_id(key.removeprefix(_KEY_PREFIX)) for key in announced if key.startswith(_KEY_PREFIX)]
    last = max((rows[id] for id in ids if id in rows), default=-1)
    with service.faults.isolate("features", "the news of discussions"):
        events = list_discussion_events(service, council, names, me, service.clock() - _WEEK_MS, personal=True)
        events = [event for event in events if rows[event.id] > last]
        news = summarize_events(service, council, names, events)
        last = max((rows[event.id] for event in events), default=last)
    return DiscussionNotices(news, () if last < 0 else (f"{_KEY_PREFIX}{format_operation_id(council.dag.ids[last])}",))
