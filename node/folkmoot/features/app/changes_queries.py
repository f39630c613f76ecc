"""Track changes in the entries that members post with apps, so that only the changed ones are rebuilt and sent."""

import secrets
from dataclasses import dataclass, field
from typing import Any, Final
from weakref import WeakKeyDictionary

import msgspec

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.app.queries import build_app_entry
from folkmoot.features.app.schemas import AppEntryAnswer
from folkmoot.views.messages.audience_language import audience_language
from folkmoot.views.messages.discussion.comment_texts import list_edits
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.discussion.hidden_comments import is_hidden
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.annotations import Annotation
from folkmoot_protocol.council.operations.annotations import SayInApp
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_MAX_LISTS: Final = 32
"""The maximum number of lists kept for a council. There is one list for each app and language."""


class EntryChanges(msgspec.Struct, frozen=True, omit_defaults=True):
    """The changes in the entries of an app since a page's last request.

    An app is an HTML file that came with a proposal, and an entry is something that a member posted with it.

    mark: identifies this version of the list of entries; the page sends it with its next request.
    entries: the new and changed entries, null if nothing has changed.
    places: the positions of these entries in the new list; null if `entries` is the complete list.
    gone: the ids of the entries that were removed from the list; null if `entries` is the complete list.
    """

    mark: str
    entries: list[msgspec.Raw] | None
    places: list[int] | None = None
    gone: list[str] | None = None


@dataclass(slots=True)
class _CachedEntry:
    """An entry that a member posted with an app, in the form in which it is sent to pages.

    state: the cache key from `_get_entry_state`, such as the author's name and the comments; None while part of the
        entry has not arrived.
    data: the entry as JSON.
    since: the number of the list's version in which it last changed.
    """

    state: tuple[Any, ...] | None
    data: bytes
    since: int


@dataclass(slots=True)
class _EntryList:
    token: str = field(default_factory=lambda: secrets.token_hex(4))
    number: int = 0
    """The number of times that the list of an app's entries has changed."""
    seen: object = None
    """The value of `service.changed` when the list was last updated.

    The node replaces this value whenever its data changes.
    """
    entries: dict[bytes, _CachedEntry] = field(default_factory=dict)
    gone: dict[bytes, int] = field(default_factory=dict)

    def refresh(self, service: CouncilSource, council: Council, proposal: bytes) -> None:
        """Update this cache of what members posted with an app, rebuilding only the posts that may have changed.

        proposal: the id of the proposal to which the app, an HTML file, is attached.
        """
        if self.seen is service.changed:
            return
        names = PeopleNames(service, council)
        next_number = self.number + 1
        previous = self.entries
        self.entries = {}
        for annotation, body in council.annotations.entries(proposal):
            state = _get_entry_state(council, names, annotation)
            cached = previous.pop(annotation.id, None)
            if cached is None or cached.state != state:
                answer = build_app_entry(service, council, names, annotation, body)
                data = msgspec.json.encode(answer)
                since = cached.since if cached is not None and cached.data == data else next_number
                cached = _CachedEntry(state if _is_complete(council, answer, annotation, body) else None, data, since)
            self.entries[annotation.id] = cached
            self.gone.pop(annotation.id, None)
        self.gone |= dict.fromkeys(previous, next_number)
        if previous or any(entry.since == next_number for entry in self.entries.values()):
            self.number = next_number
        self.seen = service.changed

    def get_changes_since(self, mark: str) -> EntryChanges:
        """Return which of the members' posts in an app were added, changed or removed since a page last asked.

        mark: the `EntryChanges.mark` that the page got then. If it is empty or from another cache,
            all posts are returned.
        """
        token, _, digits = mark.partition(".")
        current_mark = f"{self.token}.{self.number}"
        if token != self.token or not digits.isdecimal():
            return EntryChanges(current_mark, [msgspec.Raw(entry.data) for entry in self.entries.values()])
        last_number = int(digits)
        changed = [
            (index, entry.data) for index, entry in enumerate(self.entries.values()) if entry.since > last_number
        ]
        removed = [format_operation_id(id) for id, number in self.gone.items() if number > last_number]
        if not changed and not removed:
            return EntryChanges(current_mark, None)
        return EntryChanges(
            current_mark, [msgspec.Raw(data) for _, data in changed], [index for index, _ in changed], removed
        )


_ENTRY_LISTS: "WeakKeyDictionary[Council, dict[tuple[bytes, str], _EntryList]]" = WeakKeyDictionary()


def get_app_changes(service: CouncilSource, council: Council, proposal: bytes, mark: str = "") -> EntryChanges:
    """Return everything that members posted with the app of a proposal, or only what has changed.

    The app is an HTML file that came with the proposal.

    mark: the version of the list that the caller already has (`EntryChanges.mark`); empty for the whole list.
    """
    cache = _ENTRY_LISTS.setdefault(council, {})
    key = (proposal, audience_language(service).code)
    # Reinserting the list moves it to the end, so that the least recently used lists are evicted.
    entry_list = cache[key] = cache.pop(key) if key in cache else _EntryList()
    for old_key in list(cache)[:-_MAX_LISTS]:
        del cache[old_key]
    entry_list.refresh(service, council, proposal)
    return entry_list.get_changes_since(mark)


def _get_entry_state(council: Council, names: PeopleNames, annotation: Annotation) -> tuple[Any, ...]:
    """Return a cache key for an entry that a member posted with an app, once all of it has arrived.

    The key has everything that can still change: the author's name, what was erased or hidden, and the comments with
    their edits. While it stays the same, the entry does not have to be read from disk again.
    """
    remarks = council.discussion.remarks
    thread = [
        (id, council.erased(id), [edit.id for edit in list_edits(council, id)], names.person(remarks[id].author).name)
        for id in council.discussion.thread.get(annotation.id, ())
    ]
    return (
        names.person(annotation.author).name,
        council.erased(annotation.id),
        is_hidden(council, annotation.id),
        sorted(thread),
    )


def _is_complete(council: Council, answer: AppEntryAnswer, annotation: Annotation, body: SayInApp) -> bool:
    """Return whether every part of an entry that a member posted with an app has arrived on this node.

    answer: the entry as it is sent to pages.
    annotation, body: the signed operation that contains it.
    """
    erased = council.erased(annotation.id)
    if answer.title is None and body.title not in erased:
        return False
    if answer.text is None and body.text is not None and body.text not in erased:
        return False
    expected_files = sum(index not in erased for index in body.files or ())
    if len(answer.files) < expected_files:
        return False
    return all(
        comment.text is not None or council.erased(parse_operation_id(comment.id)) for comment in answer.comments
    )
