"""Decide which messages a phone or an email address is alerted to, when, and in which words.

An alert covers everything that arrived since the one before it. All times are in ms.
"""

from collections.abc import Iterator, Sequence
from datetime import datetime, timedelta
from typing import Final, NamedTuple

from msgspec.structs import replace

from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.views.messages.discussion.attachments import content_state
from folkmoot.views.messages.overview import describe_news
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.queries.discussion.discussion_news import (
    DiscussionEvent,
    list_discussion_events,
    read_words,
    summarize_events,
)
from folkmoot.views.queries.discussion.hidden_comments import is_hidden
from folkmoot.views.schemas.news import NewsAnswer
from folkmoot.web.notifications.alert_state import AlertProgress, AlertSettings
from folkmoot.web.notifications.feeds import plain_line
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.time_units import DAY_MS, HOUR_MS

_SENDER_PAUSE_MS: Final = 600_000
_WEEK_MS: Final = 7 * DAY_MS
_MORNING = 7
_NIGHT = 22
_MAX_MISSING: Final = 50
_MAX_UNSAVED: Final = 200
"""The number of operations without news for a reader after which the progress is stored, to not check them again."""


class AlertLine(NamedTuple):
    """The news of the operation `id`. `words` is empty unless the reader asked for them."""

    headline: str
    words: str
    path: str
    is_prompt: bool
    council: Council
    id: bytes


class _Waiting(NamedTuple):
    council: Council
    event: DiscussionEvent
    is_prompt: bool
    due: int


class TalkAlert:
    """The messages that have not been announced to one reader."""

    def __init__(
        self,
        service: VisitorView,
        memberships: Sequence[tuple[Council, Membership]],
        settings: AlertSettings,
        progress: AlertProgress,
        since: int,
    ) -> None:
        """since: when the reader was last told anything. It only counts where `progress` has no place in a log."""
        self._service = service
        self._settings = settings
        self._progress = progress
        self._now = service.clock()
        self._councils = [council for council, _ in memberships]
        since = max(progress.checked or since, self._now - _WEEK_MS)
        self._waiting = [one for council, me in memberships for one in self._list_waiting(council, me, since)]

    def _find_row(self, council: Council) -> int | None:
        return council.dag.rows.get(self._progress.last.get(council.id, b""))

    def _list_waiting(self, council: Council, me: Membership, since: int) -> Iterator[_Waiting]:
        if council.head.members[me].absent:
            return
        topics = self._settings.topics
        progress = self._progress
        row = self._find_row(council)
        names = PeopleNames(self._service, council)
        followed = {id for id in topics if topics[id]}
        for event in list_discussion_events(
            self._service, council, names, me, since, after=row, also=progress.missing, followed=followed
        ):
            author = event.author or b""
            is_heard = author in council.head.members and not format_operation_id(author).endswith(self._settings.muted)
            if is_heard and topics.get(event.subject, True):
                is_prompt = event.is_personal or event.kind == "talk"
                due = self._add_pause(progress.senders.get(author, 0), _SENDER_PAUSE_MS)
                due = max(due, self._add_pause(progress.sent, 0 if is_prompt else HOUR_MS))
                yield _Waiting(council, event, is_prompt, due)

    def _add_pause(self, last: int, pause: int) -> int:
        """Return when a pause ends, and now at the earliest. One that began while the clock was far ahead is over."""
        return last + pause if abs(self._now - last) < pause else self._now

    def find_time(self) -> int | None:
        """Return when the alert may be sent, which is never at night. None if there is nothing to announce."""
        if not self._waiting:
            return None
        due = min(one.due for one in self._waiting)
        local = datetime.fromtimestamp(due // 1000, self._service.language.zone)
        if _MORNING <= local.hour < _NIGHT:
            return due
        morning = local.replace(hour=_MORNING, minute=0, second=0) + timedelta(days=local.hour >= _NIGHT)
        return 1000 * round(morning.timestamp())

    @property
    def is_due(self) -> bool:
        """True if the alert may be sent now."""
        return self.find_time() == self._now

    @property
    def is_behind(self) -> bool:
        """True if there is nothing to announce, but the progress is worth storing."""
        rows = ((self._find_row(council), len(council.dag.ids)) for council in self._councils)
        return not self._waiting and any(row is None or size - row > _MAX_UNSAVED for row, size in rows)

    def build_progress(self) -> AlertProgress:
        """Return what to store once the alert is sent. Call it before sending, since more may arrive meanwhile."""
        now = self._now
        before = self._progress
        missing = list[bytes]()
        for council in self._councils:
            row = self._find_row(council)
            remarks = council.discussion.remarks
            for id in (*before.missing, *(() if row is None else council.dag.ids[row + 1 :])):
                if id in remarks and content_state(self._service, council, id, remarks[id].text) == "fetching":
                    missing.append(id)
        senders = {member: at for member, at in before.senders.items() if abs(now - at) < _SENDER_PAUSE_MS}
        senders |= {one.event.author or b"": now for one in self._waiting if one.due == now}
        last: dict[bytes, bytes] = {council.id: council.dag.ids[-1] for council in self._councils}
        return AlertProgress(last, tuple(missing[-_MAX_MISSING:]), now, now if self._waiting else before.sent, senders)

    def list_lines(self, *, titles: bool) -> Iterator[AlertLine]:
        """Yield a line for each topic and each member who addressed the reader there, the most important first.

        titles: whether topics are named although the reader did not ask for the words.
        """
        seen = set[tuple[bytes, bytes | None]]()
        for council, event, is_prompt, _ in sorted(self._waiting, key=_rank):
            topic = event.subject
            if (topic, event.author if event.is_personal else None) in seen:
                continue
            seen |= {(topic, event.author), (topic, None)}
            (item,) = summarize_events(self._service, council, PeopleNames(self._service, council), [event])
            if not (titles or self._settings.words) or is_hidden(council, topic):
                item = replace(item, title=None)
            if not is_prompt:
                item = replace(item, kind="commented")
            headline = _describe(council, event, item, Reader(self._now, None, self._service.language))
            words = read_words(self._service, council, event.id) if self._settings.words else ""
            path = _get_path(council, topic, event)
            yield AlertLine(plain_line(headline), plain_line(words), path, is_prompt, council, event.id)


def _describe(council: Council, event: DiscussionEvent, item: NewsAnswer, reader: Reader) -> str:
    """Return the sentence of a news item, or a more exact one for a draft, a suggestion or a block."""
    language = reader.language
    name = item.people[0].name
    if item.kind == "talk" and event.id in council.discussion.proposals:
        sentence = language.gettext("%(name)s has shared a draft.", name=name)
    elif item.kind == "answered" and council.annotations.suggestion(event.id):
        sentence = language.gettext("%(name)s suggests a change to your text.", name=name)
    elif (
        item.kind == "answered"
        and event.id not in council.discussion.remarks
        and event.id not in council.annotations.operations
    ):
        sentence = language.gettext("%(people)s cannot live with it", people=name)
    else:
        return describe_news(item, reader)
    return f"{item.title}: {sentence}" if item.title else sentence


def _rank(one: _Waiting) -> tuple[bool, int, bool, int]:
    return not one.is_prompt, one.due, not one.event.is_personal, -one.council.dag.rows[one.event.id]


def _get_path(council: Council, topic: bytes, event: DiscussionEvent) -> str:
    path = f"/c/{format_operation_id(council.id)}"
    id = format_operation_id(event.id)
    if topic in council.anchors.operations:
        return f"{path}/question/{format_operation_id(council.anchors.operations[topic].body.on)}#{id}"
    for letter, topics in (
        ("t", council.talks.operations),
        ("p", council.discussion.proposals),
        ("b", council.ballot_box.ballots),
    ):
        if topic in topics:
            return f"{path}/{letter}/{format_operation_id(topic)}{f'#{id}' if event.is_personal else ''}"
    return f"{path}/w/{id}"
