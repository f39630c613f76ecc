"""Find what a member is told about discussions: mentions, replies, new talks, and what became of their suggestions."""

from collections import defaultdict
from collections.abc import Collection, Container, Iterable, Iterator
from dataclasses import dataclass, field
from functools import cache
from typing import Final, Literal, NamedTuple, get_args
from weakref import WeakKeyDictionary

from msgspec.structs import replace

from folkmoot.engine.councils.history_index import list_entries
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.texts.paragraphs import split_quote
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.discussion.comment_texts import comment_text
from folkmoot.views.messages.discussion.mentions import build_mention_finder
from folkmoot.views.messages.motions.objections import parse_objection
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.discussion.comments import is_withdrawn_question
from folkmoot.views.queries.discussion.discussions import (
    find_comment_target,
    find_discussion,
    find_known,
    get_writer,
    list_contributions,
    list_roots,
    read_announced_text,
)
from folkmoot.views.queries.discussion.drafts import is_draft
from folkmoot.views.queries.discussion.hidden_comments import is_hidden
from folkmoot.views.queries.discussion.suggestions import is_base_erased, is_withdrawn
from folkmoot.views.queries.discussion.used_suggestions import find_taking_version
from folkmoot.views.queries.operations import find_title
from folkmoot.views.schemas.news import NewsAnswer
from folkmoot_protocol.council.cached_value import CachedValue
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.annotations import Annotation
from folkmoot_protocol.council.operations.annotations import MarkDraft, Suggest, Touch
from folkmoot_protocol.ids import Membership, format_operation_id

EventKind = Literal["mentioned", "answered", "taken", "erased", "talk", "commented"]
DISCUSSION_KINDS: Final[tuple[EventKind, ...]] = get_args(EventKind)
"""The kinds of news about discussions, the most important first."""
_MAX_LINES_BY_ONE: Final = 3
"""The most discussions that get a line each because of one member. If there are more, they share one."""
_MAX_MERGED: Final = 20
"""The number of a member's latest suggestions that are compared with changed texts."""


class DiscussionEvent(NamedTuple):
    """Something in a discussion of which a member is told.

    id: the message, talk, draft or block. For `taken`, the version that took the member's suggestion in.
        For `erased`, the erasure or the epoch that deleted it together with its base.
    subject: the discussion on whose page it is shown.
    is_personal: whether it is addressed to the member. A plain message in their own topic is not.
    """

    kind: EventKind
    id: bytes
    subject: bytes
    author: bytes | None
    time: int
    is_personal: bool = True


@dataclass(slots=True)
class _Cache:
    """A council's suggestions, the latest first, and its labels."""

    suggestions: CachedValue[list[tuple[Annotation, Suggest]]] = field(default_factory=CachedValue)
    statements: CachedValue[list[Annotation]] = field(default_factory=CachedValue)


_CACHES: "WeakKeyDictionary[Council, _Cache]" = WeakKeyDictionary()


def list_discussion_events(
    service: CouncilSource,
    council: Council,
    names: PeopleNames,
    me: bytes,
    since: int,
    *,
    personal: bool = False,
    after: int | None = None,
    also: Iterable[bytes] = (),
    followed: Collection[bytes] = (),
    keep_known: bool = False,
) -> list[DiscussionEvent]:
    """List what others wrote after `since` (ms) that concerns the member `me`.

    Hidden and erased texts are left out, and so is what the member knew when they last commented in that discussion.

    personal: list only what is addressed to the member.
    after: a position in the log. What arrived later is listed instead, whatever time it claims.
    also: earlier operations to consider too.
    followed: the topics whose messages concern the member, even if they did not write there.
    keep_known: keep what precedes their last comment, which a phone may have sent without showing anything.
    """
    finder = _EventFinder(service, council, names, me, since)
    recent = finder.list_recent_operations() if after is None else finder.list_operations_after(after)
    by_subject = defaultdict[bytes, list[DiscussionEvent]](list)
    for operation in (*also, *recent):
        event = finder.find_event(operation, only_personal=personal)
        if event is not None:
            by_subject[event.subject].append(event)
    events: list[DiscussionEvent] = []
    for subject, found in by_subject.items():
        events += _select_unknown(council, me, subject, found, followed, keep_known)
    if after is None:
        events += _list_taken_suggestions(service, council, me, since=since)
    else:
        events += _list_taken_suggestions(service, council, me, after=after)
    for event in _list_erased_suggestions(council, me):
        is_new = event.time > since if after is None else council.dag.rows[event.id] > after
        events += [event] if is_new and event.author != me else []
    return events


class _EventFinder:
    """Works out what operations mean for the member `me`. It ignores blocks in ballots that ended by `since` (ms)."""

    def __init__(self, service: CouncilSource, council: Council, names: PeopleNames, me: bytes, since: int) -> None:
        self._service = service
        self._council = council
        self._me = me
        self._since = since
        self._blocks = _find_blocks(council, since)
        self._get_mention_finder = cache(lambda: build_mention_finder(council, names))

    def list_recent_operations(self) -> list[bytes]:
        """List the operations that may be events, and are dated after `since`."""
        council = self._council
        ids: list[bytes] = [suggestion.id for suggestion, _ in _list_suggestions(council)]
        ids += [statement.id for statement in _list_statements(council)]
        ids += [*council.talks.operations, *self._blocks]
        return [*council.discussion.since(self._since), *(id for id in ids if council.time_of(id) > self._since)]

    def list_operations_after(self, position: int) -> list[bytes]:
        """List the operations that may be events, after a position in the log. In a large council most are votes."""
        council = self._council
        later = council.dag.ids[position + 1 :]
        sources: tuple[Container[bytes], ...] = (
            council.discussion.remarks,
            council.annotations.operations,
            council.talks.operations,
            self._blocks,
        )
        candidates = {id for source in sources for id in filter(source.__contains__, later)}
        return [id for id in later if id in candidates]

    def find_event(self, operation: bytes, *, only_personal: bool) -> DiscussionEvent | None:
        """Return the event for an operation. None if it is not part of a discussion, is hidden, or is by the member."""
        council = self._council
        draft = _find_shared_draft(council, operation)
        id = draft or operation
        target = draft or self._blocks.get(id) or _find_target(council, id)
        if target is None:
            return None
        author = get_writer(council, id)
        if author == self._me:
            return None
        text = self._read_text(id)
        if text is None:
            return None
        kind, is_personal = self._classify(id, target, text)
        if only_personal and not is_personal:
            return None
        return DiscussionEvent(kind, id, find_discussion(council, target), author, council.time_of(id), is_personal)

    def _read_text(self, id: bytes) -> str | None:
        council = self._council
        if id in council.discussion.remarks or id in council.talks.operations or council.annotations.suggestion(id):
            return read_announced_text(self._service, council, id)
        if is_hidden(council, id):
            return None
        return read_words(self._service, council, id)

    def _classify(self, id: bytes, target: bytes, text: str) -> tuple[EventKind, bool]:
        """Return the kind of an event, and whether it is addressed to the member."""
        if self._is_mentioned(id, text):
            return "mentioned", True
        if self._is_answered(target):
            return "answered", not self._is_plain_message(id, target)
        if target == id:
            return "talk", False
        return "commented", False

    def _is_mentioned(self, id: bytes, text: str) -> bool:
        if not text:
            return False
        texts: set[str | None] = {text}
        remark = self._council.discussion.remarks.get(id)
        if remark is not None:
            # The first text must mention the member too, so that an edit alerts no one.
            texts.add(attachment_text(self._service, self._council, id, remark.text))
        return all(self._get_mention_finder().is_mentioned(self._me, one) for one in texts)

    def _is_answered(self, target: bytes) -> bool:
        """Return whether a message on `target` answers something that the member wrote."""
        council = self._council
        if target in council.anchors.operations:
            return False
        return self._me in (get_writer(council, target), get_writer(council, find_comment_target(council, target)))

    def _is_plain_message(self, id: bytes, target: bytes) -> bool:
        """Return whether `id` is a comment on a topic as a whole, and not an objection."""
        council = self._council
        is_topic = (
            target in council.talks.operations
            or target in council.discussion.proposal_of
            or target in council.ballot_box.ballots
        )
        if not is_topic or id not in council.discussion.remarks:
            return False
        return parse_objection(comment_text(self._service, council, id)) is None


def _list_taken_suggestions(
    service: CouncilSource, council: Council, me: bytes, *, since: int = 0, after: int = 0
) -> Iterator[DiscussionEvent]:
    """Yield an event for each of the member's latest suggestions that someone else took into the text."""
    own = [(annotation, body) for annotation, body in _list_suggestions(council) if annotation.author == me]
    for annotation, body in own[:_MAX_MERGED]:
        version = find_taking_version(service, council, annotation, body, since=since)
        if version is not None and version.author != me and council.dag.rows[version.id] > after:
            proposal = council.discussion.proposal_of[version.id]
            yield DiscussionEvent("taken", version.id, proposal, version.author, version.time)


def _list_erased_suggestions(council: Council, me: bytes) -> Iterator[DiscussionEvent]:
    """Yield an event for each version whose erasure has also deleted a suggestion by the member."""
    own = ((one.id, body) for one, body in _list_suggestions(council) if one.author == me)
    bases = {body.on for id, body in own if is_base_erased(council, body) and not is_withdrawn(council, id, body)}
    for base in sorted(bases):
        proposal = council.discussion.proposals[council.discussion.proposal_of[base]]
        version = proposal.versions[base]
        epochs = [
            council.branch.links[number].operation
            for number, entry in list_entries(council, "erase")
            if entry["kind"] == "erase" and (entry["operation"], entry["attachment"]) == (base, version.body.text)
        ]
        erasures = (
            id for id, indexes in council.discussion.erasures.get(base, {}).items() if version.body.text in indexes
        )
        cause = min(epochs or erasures, key=council.time_of)
        author = None if epochs else version.author
        yield DiscussionEvent("erased", cause, proposal.id, author, council.time_of(cause))


def _find_target(council: Council, id: bytes) -> bytes | None:
    """Return what a message answers, or the id itself if it begins a talk. None for other operations."""
    if (message := council.discussion.remarks.get(id) or council.annotations.suggestion(id)) is not None:
        return message.on
    if (annotation := council.annotations.operations.get(id)) is not None and isinstance(annotation.body, Touch):
        return annotation.body.on if annotation in council.annotations.touched(annotation.body.on) else None
    return id if id in council.talks.operations else None


def _find_shared_draft(council: Council, id: bytes) -> bytes | None:
    """Return the proposal that this operation first called a draft, if it still is one."""
    label = council.annotations.operations.get(id)
    if label is None or not isinstance(label.body, MarkDraft) or council.erased(label.body.on):
        return None
    first = next(one for one in council.annotations.about(label.body.on) if isinstance(one.body, MarkDraft))
    return label.body.on if first.id == id and is_draft(council, label.body.on) else None


def _find_blocks(council: Council, since: int) -> dict[bytes, bytes]:
    """Map each open block that its voter has not replaced to its ballot, if that ends after `since` (ms)."""
    blocks: dict[bytes, bytes] = {}
    for ballot in council.ballot_box.ballots.values():
        if not ballot.casts or ballot.current.deadline <= since:
            continue
        for cast in ballot.casts.values():
            if cast.choice == "block" and cast in ballot.latest(Membership(cast.voter)):
                blocks[cast.id] = ballot.id
    return blocks


def read_words(service: CouncilSource, council: Council, id: bytes) -> str:
    """Return the author's own words in the operation of a `DiscussionEvent`, without a quotation. They may be empty."""
    if id in council.discussion.remarks:
        text = comment_text(service, council, id) or ""
        return split_quote(split_quote(text)[1])[1] or text  # A second quotation may give the paragraph's line.
    envelope = None if id in council.discussion.proposal_of else service.find_envelope(council.id, id)
    if envelope is None:
        return ""
    field = {"proposal.suggest": "note", "ballot.cast": "reason"}.get(envelope.operation.kind, "text")
    return attachment_text(service, council, id, envelope.operation.body.get(field)) or ""


def list_written(council: Council, me: bytes, subject: bytes) -> list[bytes]:
    """List what a member wrote in a discussion, including the text or question that it is about."""
    roots = list_roots(council, subject)
    ids = (*roots, *list_contributions(council, subject), *(one.id for one in council.annotations.touched(*roots)))
    return [id for id in ids if get_writer(council, id) == me]


def _list_statements(council: Council) -> list[Annotation]:
    annotations = council.annotations.operations
    return _CACHES.setdefault(council, _Cache()).statements.of(
        (council.head, len(annotations)),
        lambda: [one for one in annotations.values() if isinstance(one.body, Touch | MarkDraft)],
    )


def _list_suggestions(council: Council) -> list[tuple[Annotation, Suggest]]:
    annotations = council.annotations
    return _CACHES.setdefault(council, _Cache()).suggestions.of(
        (council.head, annotations.suggested.total()), lambda: annotations.suggestions(*annotations.suggested)[::-1]
    )


def _select_unknown(
    council: Council,
    me: bytes,
    subject: bytes,
    events: Iterable[DiscussionEvent],
    followed: Collection[bytes],
    keep_known: bool,
) -> Iterator[DiscussionEvent]:
    """Yield the events of one discussion that `me` does not know. Other comments only concern its followers."""
    if is_withdrawn_question(council, subject):
        return
    written = list_written(council, me, subject)
    follows = written or subject in followed
    own = [id for id in written if id in council.discussion.remarks and not keep_known]
    known = find_known(council, list_contributions(council, subject), own)
    for event in events:
        is_known = event.id in known or (own and event.id == subject)
        is_relevant = follows or event.kind != "commented"
        if is_relevant and not is_known:
            yield event


def summarize_events(
    service: CouncilSource, council: Council, names: PeopleNames, events: Iterable[DiscussionEvent]
) -> list[NewsAnswer]:
    """Return one news item for each discussion, about its most important kind of event, the latest first.

    A proposal and its suggestions count as one discussion. Many discussions with news from one member share one item.
    """
    by_topic = defaultdict[bytes, list[DiscussionEvent]](list)
    for event in sorted(events, key=lambda event: (DISCUSSION_KINDS.index(event.kind), -event.time, event.id)):
        found = by_topic[event.subject]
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
    topic = latest.subject
    return NewsAnswer(
        kind=latest.kind,
        time=latest.time,
        people=[names.person(author) for author in dict.fromkeys(event.author for event in events)],
        on=format_operation_id(topic),
        title=find_title(service, council, topic),
        text=comment_text(service, council, latest.id) if latest.id in council.discussion.remarks else None,
        latest=format_operation_id(latest.id),
    )
