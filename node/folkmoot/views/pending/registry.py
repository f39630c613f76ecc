"""Collect a council's pending items (the votes, questions and tasks that await members) from all features.

They are computed once for all members, and cached until something changes.
"""

from bisect import bisect_left
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping
from datetime import tzinfo
from functools import cache
from importlib import import_module
from pkgutil import iter_modules
from typing import Any, Literal, NamedTuple
from weakref import WeakKeyDictionary

import folkmoot.views.pending
from folkmoot.engine.councils.visitor_view import CouncilSource, VisitorView
from folkmoot.views.messages.audience_language import audience_language
from folkmoot.views.pending import hooks
from folkmoot.views.pending.feature import (
    AnswerNote,
    CouncilSnapshot,
    Debt,
    Feature,
    ItemKind,
    PendingItem,
    Responsibility,
)
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership


class MemberActions(NamedTuple):
    """The actions that a member can take about one open ballot, proposal or the like.

    allowed: the actions that they can take now, each named like a kind of operation, such as `motion.assent`.
    undoable: the actions that they can undo.
    request_kinds: the `ActionRequest.kind` of each request that they have about it, such as `instruct`.
    """

    allowed: frozenset[str] = frozenset()
    undoable: frozenset[str] = frozenset()
    request_kinds: tuple[str, ...] = ()


class _CachedItems(NamedTuple):
    """A cache of a council's pending items (votes, questions and tasks that await members), with indexes.

    size: the number of operations in the log when the items were computed.
    since, until: the period in which the cache is valid (ms).
    open: all items. The indexes refer to them by position.
    fresh: (time, position) of the items that only bring news, sorted by time.
    asking: the positions of the items that ask members to do something.
    by_sort, by_id: the positions of the items by kind, and by id.
    told: the inbox entries built from the items so far (see `OpenRequests`).
    """

    size: int
    lag: int
    """How far this node's clock was ahead of most others, in minutes. That decides which votes are open."""
    since: int
    until: int
    open: tuple[PendingItem, ...]
    fresh: list[tuple[int, int]]
    asking: list[int]
    by_sort: dict[str, list[int]]
    by_id: dict[str, list[int]]
    told: dict[tuple[int, int], TurnAnswer]
    notes: dict[Membership, tuple[int, list[AnswerNote]]]
    """The notes that were read so far, each with the time until which they are valid."""


class OpenRequests(NamedTuple):
    """The open votes, tasks and news of a council (pending items), with a cache of the inbox entries built from them.

    open: the items that ask members to do something, or bring them news.
    told: the inbox entries built so far, which are the same for all members. Callers add those that they build. The
        keys are `(id(item), id(request))`; both objects live as long as this one.
    """

    open: list[PendingItem]
    told: dict[tuple[int, int], TurnAnswer]


_ITEM_CACHE: "WeakKeyDictionary[object, dict[tuple[object, ...], _CachedItems]]" = WeakKeyDictionary()
"""The cached pending items of councils, keyed by the service's `changed` event, which each change replaces."""


@cache
def load_features() -> Mapping[str, Feature]:
    """Import the modules that supply members' open votes, questions and tasks, and return module name -> `FEATURE`.

    These are the modules in `node/folkmoot/views/pending/`, and each feature's `pending.py`.
    """
    core_modules = [
        import_module(f"{folkmoot.views.pending.__name__}.{module.name}")
        for module in iter_modules(folkmoot.views.pending.__path__)
    ]
    core = {module.__name__: module.FEATURE for module in core_modules if hasattr(module, "FEATURE")}
    return {**core, **hooks.pending_items.by_module}


@cache
def load_item_kinds() -> Mapping[str, ItemKind]:
    """Return each kind of vote, question or task that the page "Now" can list, by its name."""
    return {name: kind for feature in load_features().values() for name, kind in feature.item_kinds.items()}


def list_pending_items(service: CouncilSource, council: Council, zone: tzinfo | None = None) -> tuple[PendingItem, ...]:
    """List all pending items of a council: the votes, questions and tasks that members have to or can act on.

    zone: the time zone in which days begin; None for the computer's own.
    """
    return _load_items(service, council, zone).open


def find_next_change(service: CouncilSource, council: Council, zone: tzinfo | None = None) -> int:
    """Return the next time (ms) at which the pending items may change just because time passes.

    This is midnight at the latest.
    """
    return _load_items(service, council, zone).until


def get_member_actions(
    service: CouncilSource, council: Council, id: str, me: bytes, zone: tzinfo | None = None
) -> MemberActions:
    """Return the actions, such as agreeing, that the member `me` can take or undo on a ballot, proposal or the like.

    The result is empty if the item is not open.

    id: the item's id in the API.
    me: the id of the membership.
    """
    cached = _load_items(service, council, zone)
    allowed: set[str] = set()
    undoable: set[str] = set()
    request_kinds: list[str] = []
    for index in cached.by_id.get(id, ()):
        item = cached.open[index]
        allowed.update(action for action, members in item.can.items() if me in members)
        undoable.update(action for action, members in item.undoable.items() if me in members)
        request_kinds.extend(request.kind for request in item.requests if me in request.members)
    return MemberActions(frozenset(allowed), frozenset(undoable), tuple(request_kinds))


def find_open_requests(
    service: CouncilSource, council: Council, seen: int, zone: tzinfo | None = None, only: Collection[str] | None = None
) -> OpenRequests:
    """Return the pending items (votes, questions and tasks) that ask members to act, or bring news since `seen`.

    seen: when the member last looked, ms.
    only: if given, return all items of these kinds (`ItemKind`) instead, whatever their age.
    """
    cached = _load_items(service, council, zone)
    if only is not None:
        indexes = sorted({index for kind in only for index in cached.by_sort.get(kind, ())})
    else:
        news = cached.fresh[bisect_left(cached.fresh, (seen + 1, 0)) :]
        indexes = sorted([*cached.asking, *(index for _, index in news)])
    return OpenRequests([cached.open[index] for index in indexes], cached.told)


def _load_items(service: CouncilSource, council: Council, zone: tzinfo | None) -> _CachedItems:
    if isinstance(service, VisitorView):
        service = service.with_home(council.id)  # Members of different groups share one entry.
    by_key = _ITEM_CACHE.setdefault(service.changed, {})
    now = service.clock()
    size = len(council)
    language = audience_language(service)
    # In a precise language, texts contain the names that this node's users have given people.
    # Items that were built for a delegate may quote logs that only she may read.
    key = (council.id, zone, language.code, language.is_precise, language.has_full_dates, frozenset(service.councils))
    cached = by_key.get(key)
    lag = round((now - service.earliest_clock()) / 60_000)
    if cached is None or cached.size != size or cached.lag != lag or not cached.since <= now < cached.until:
        snapshot = CouncilSnapshot(service, council, zone)
        items = tuple(_collect(snapshot, "list_items"))
        fresh = list[tuple[int, int]]()
        asking = list[int]()
        by_kind = defaultdict[str, list[int]](list)
        by_id = defaultdict[str, list[int]](list)
        for index, item in enumerate(items):
            by_id[item.id].append(index)
            requests = [request for request in item.requests if request.members]
            for request in requests:
                by_kind[request.kind].append(index)
            if requests and all(request.fresh for request in requests):
                fresh.append((max(request.time for request in requests), index))
            elif requests:
                asking.append(index)
        cached = by_key[key] = _CachedItems(
            size,
            lag,
            snapshot.now,
            snapshot.valid_until,
            items,
            sorted(fresh),
            asking,
            dict(by_kind),
            dict(by_id),
            {},
            {},
        )
    return cached


def list_answer_notes(
    service: CouncilSource, council: Council, me: Membership, zone: tzinfo | None = None
) -> list[AnswerNote]:
    """List what a member should know about her own answers, although she is not asked to answer again."""
    cached = _load_items(service, council, zone).notes
    if me not in cached or cached[me][0] <= service.clock():
        snapshot = CouncilSnapshot(service, council, zone, me)
        notes = _collect(snapshot, "list_notes")
        cached[me] = snapshot.valid_until, notes
    return cached[me][1]


def list_responsibilities(
    service: CouncilSource, council: Council, zone: tzinfo | None = None
) -> Iterator[Responsibility]:
    """Yield the future duties of a council's current members, such as shifts and offices."""
    snapshot = CouncilSnapshot(service, council, zone)
    yield from (duty for duty in _collect(snapshot, "list_responsibilities") if duty.who in snapshot.members)


def list_debts(service: CouncilSource, council: Council, me: Membership | None = None) -> Iterator[Debt]:
    """List what members owe each other, including those who have left.

    me: only what this member owes or is owed.
    """
    snapshot = CouncilSnapshot(service, council, me=me)
    yield from (debt for debt in _collect(snapshot, "list_debts") if me is None or me in (debt.who, debt.whom))


def _collect(
    snapshot: CouncilSnapshot, method: Literal["list_items", "list_responsibilities", "list_debts", "list_notes"]
) -> list[Any]:
    """Collect a council's open votes and tasks (pending items), responsibilities, debts or notes from all features.

    If a feature raises an exception, that is logged and counted, and the feature is skipped.

    method: the name of the function of `Feature` to call.
    """
    results = list[Any]()
    for name, feature in load_features().items():
        with snapshot.service.faults.isolate("features", f"{method} of {name}"):
            results.extend(getattr(feature, method)(snapshot))
    return results
