"""Find what a member is told about discussions: mentions, replies, new talks, and suggestions that were taken in."""

from collections import defaultdict
from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from functools import cache
from typing import Final, Literal, NamedTuple, get_args
from weakref import WeakKeyDictionary

from msgspec.structs import replace

from node.api.messages.attachments import attachment_text, load_title, proposal_title
from node.api.messages.comment_texts import comment_text
from node.api.messages.current_text import find_current_text
from node.api.messages.mentions import build_mention_finder
from node.api.messages.people import PeopleNames
from node.api.queries.comments import is_withdrawn_question
from node.api.queries.discussions import (
    find_discussion,
    find_known,
    find_topic,
    get_writer,
    list_contributions,
    list_roots,
    read_announced_text,
)
from node.api.queries.operations import find_title
from node.api.queries.suggestions import read_suggested_text
from node.api.schemas.news import NewsAnswer
from node.councils.visitor_view import CouncilSource
from node.texts.merge import is_contained
from protocol.council.cached_value import CachedValue
from protocol.council.council import Council
from protocol.council.discussion.annotations import Annotation
from protocol.council.discussion.proposals import Version
from protocol.council.operations.annotations import Suggest
from protocol.ids import format_operation_id

EventKind = Literal["mentioned", "answered", "taken", "talk", "commented"]
DISCUSSION_KINDS: Final[tuple[EventKind, ...]] = get_args(EventKind)
"""The kinds of news about discussions, the most important first."""
_PERSONAL_KINDS: Final = ("mentioned", "answered", "taken")
_MAX_LINES_BY_ONE: Final = 3
"""The most discussions that get a line each because of one member. If there are more, they share one."""
_MAX_MERGED: Final = 20
"""The number of a member's latest suggestions that are compared with changed texts."""
_MAX_VERSIONS: Final = 5
"""The number of a proposal's latest texts among which the one that took a suggestion in is looked for."""
_MAX_MERGED_LENGTH: Final = 50_000
"""The longest text that is compared, in characters. Other requests have to wait for this, once for each version."""
_MAX_CACHED: Final = 10_000


class DiscussionEvent(NamedTuple):
    """Something in a discussion of which a member is told.

    id: the comment, suggestion or talk. For `taken`, the version that took the member's suggestion in.
    subject: the discussion on whose page it is shown.
    """

    kind: EventKind
    id: bytes
    subject: bytes
    author: bytes | None
    time: int


@dataclass(slots=True)
class _Cache:
    """A council's suggestions, the latest first, and whether a version contains one: (suggestion, version) -> bool."""

    suggestions: CachedValue[list[tuple[Annotation, Suggest]]] = field(default_factory=CachedValue)
    contained: dict[tuple[bytes, bytes], bool] = field(default_factory=dict)


_CACHES: "WeakKeyDictionary[Council, _Cache]" = WeakKeyDictionary()


def list_discussion_events(
    service: CouncilSource, council: Council, names: PeopleNames, me: bytes, since: int, *, personal: bool = False
) -> list[DiscussionEvent]:
    """List what others wrote after `since` (ms) that concerns the member `me`.

    Hidden and erased texts are left out, and so is what the member knew when they last commented in that discussion.

    personal: list only mentions, replies, and suggestions that were taken in.
    """
    suggestions = _list_suggestions(council)
    recent = [
        *council.talk.since(since),
        *(annotation.id for annotation, _ in suggestions if annotation.time > since),
        *(talk.id for talk in council.talks.said.values() if talk.time > since),
    ]
    get_finder = cache(lambda: build_mention_finder(council, names))
    by_subject = defaultdict[bytes, list[DiscussionEvent]](list)
    for id in recent:
        author, remark = get_writer(council, id), council.talk.remarks.get(id)
        if author == me or (text := read_announced_text(service, council, id)) is None:
            continue
        kind: EventKind = "talk" if id in council.talks.said else "commented"
        if text and get_finder().is_mentioned(me, text):
            kind = "mentioned"
        elif remark is not None and get_writer(council, remark.on) == me:
            kind = "answered"
        if kind in _PERSONAL_KINDS or not personal:
            subject = find_topic(council, id) if remark is None else find_discussion(council, id)
            by_subject[subject].append(DiscussionEvent(kind, id, subject, author, council.time_of(id)))
    events = [event for subject, found in by_subject.items() for event in _select_unknown(council, me, subject, found)]
    own = [entry for entry in suggestions if entry[0].author == me][:_MAX_MERGED]
    for annotation, body in own:
        version = _find_taking_version(service, council, annotation, body, since)
        if version is not None and version.author != me:
            proposal = council.talk.proposal_of[version.id]
            events.append(DiscussionEvent("taken", version.id, proposal, version.author, version.time))
    return events


def _list_suggestions(council: Council) -> list[tuple[Annotation, Suggest]]:
    beside = council.beside
    return _CACHES.setdefault(council, _Cache()).suggestions.of(
        (council.head, beside.suggested.total()), lambda: beside.suggestions(*beside.suggested)[::-1]
    )


def _select_unknown(
    council: Council, me: bytes, subject: bytes, events: Iterable[DiscussionEvent]
) -> Iterator[DiscussionEvent]:
    """Yield the events of one discussion that `me` does not know. Other comments only concern those who wrote there."""
    if is_withdrawn_question(council, subject):
        return
    contributions = list_contributions(council, subject)
    written = [id for id in (*list_roots(council, subject), *contributions) if get_writer(council, id) == me]
    own = [id for id in written if id in council.talk.remarks]
    known = find_known(council, contributions, own)
    for event in events:
        if event.id not in known and not (own and event.id == subject) and (written or event.kind != "commented"):
            yield event


def _find_taking_version(
    service: CouncilSource, council: Council, annotation: Annotation, body: Suggest, since: int
) -> Version | None:
    """Return the version with which a suggestion got into the text, if that was after `since` (ms) and it is there."""
    proposal = council.talk.proposals[council.talk.proposal_of[body.on]]
    if all(version.time <= since for version in proposal.versions.values()):
        return None
    version: Version | None = find_current_text(council, proposal).version
    first = None
    for _ in range(_MAX_VERSIONS + 1):
        if version is None or version.id == body.on or not _has_suggestion(service, council, annotation, version):
            return first
        if version.time <= since or council.dag.rows[version.id] < council.dag.rows[annotation.id]:
            return None
        first, version = version, proposal.versions.get(version.replaces or b"")
    return None


def _has_suggestion(service: CouncilSource, council: Council, annotation: Annotation, version: Version) -> bool:
    """Return whether a version has all changes of a suggestion. False if one of the texts is missing, erased or long."""
    body, known = annotation.body, _CACHES.setdefault(council, _Cache()).contained
    assert isinstance(body, Suggest)
    proposal = council.talk.proposals[council.talk.proposal_of[version.id]]
    suggested = read_suggested_text(service, council, annotation.id)
    if suggested is not None and (annotation.id, version.id) not in known:
        base = attachment_text(service, council, body.on, proposal.versions[body.on].body.text)
        text = attachment_text(service, council, version.id, version.body.text)
        if base is None or text is None or max(map(len, (base, text, suggested))) > _MAX_MERGED_LENGTH:
            return False
        title = load_title(service, council, annotation.id, body.title)
        is_renamed = title not in (None, proposal_title(service, council, proposal, proposal.versions[body.on]))
        if len(known) > _MAX_CACHED:
            known.clear()
        known[annotation.id, version.id] = (
            title == proposal_title(service, council, proposal, version) if is_renamed else suggested != base
        ) and is_contained(base, text, suggested)
    return suggested is not None and known[annotation.id, version.id]


def summarize_events(
    service: CouncilSource, council: Council, names: PeopleNames, events: Iterable[DiscussionEvent]
) -> list[NewsAnswer]:
    """Return one news item for each discussion, about its most important kind of event, the latest first.

    A proposal and its suggestions count as one discussion. Many discussions with news from one member share one item.
    """
    by_topic = defaultdict[bytes, list[DiscussionEvent]](list)
    for event in sorted(events, key=lambda event: (DISCUSSION_KINDS.index(event.kind), -event.time, event.id)):
        found = by_topic[find_topic(council, event.subject)]
        if not found or found[0].kind == event.kind:
            found.append(event)
    by_authors = defaultdict[frozenset[bytes | None], list[list[DiscussionEvent]]](list)
    for found in by_topic.values():
        by_authors[frozenset(event.author for event in found)].append(found)
    news = list[NewsAnswer]()
    for authors, lines in by_authors.items():
        if len(authors) == 1 and len(lines) > _MAX_LINES_BY_ONE:
            news.append(replace(_build_item(service, council, names, lines[0]), elsewhere=len(lines) - 1))
        else:
            news += [_build_item(service, council, names, found) for found in lines]
    return sorted(news, key=lambda item: -item.time)


def _build_item(
    service: CouncilSource, council: Council, names: PeopleNames, events: list[DiscussionEvent]
) -> NewsAnswer:
    latest = events[0]
    topic = find_topic(council, latest.subject)
    return NewsAnswer(
        kind=latest.kind,
        time=latest.time,
        people=[names.person(author) for author in dict.fromkeys(event.author for event in events)],
        on=format_operation_id(topic),
        title=find_title(service, council, topic),
        text=comment_text(service, council, latest.id) if latest.id in council.talk.remarks else None,
        latest=format_operation_id(latest.id),
    )
