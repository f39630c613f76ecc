"""Find the parent councils of this node's councils, and keep their logs too.

A member who has the address of a parent council announces it in this council, as a comment on its founding that
contains a `folkmoot.engine.serialization.key_offers.CouncilAddress`. The nodes of all members find it there, including
those who join later. The council's tellers keep it up to date (`folkmoot.engine.federation.parent_tellers`).
"""

import logging
from collections.abc import Iterator, Mapping, Sequence
from itertools import islice
from typing import Final

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.event_feed import EventSubject, FeedEvent, MissedEvents, Subscription
from folkmoot.engine.councils.operation_observers import OperationObserver, StoredOperation
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.serialization.invitation_ticket import MAX_ADDRESSES
from folkmoot.engine.serialization.key_offers import WAY_PREFIX, CouncilAddress
from folkmoot.errors import Refused
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operation_outcomes import EpochEntered, OperationAdded
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Envelope

log = logging.getLogger("folkmoot.following")

_MAX_COMMENTS: Final = 64
"""The maximum number of comments on a council's founding that are searched for addresses of parent councils.

The latest ones are searched.
"""
_MAX_COMMENTS_EACH: Final = 4
"""How many of each author's latest comments are searched in any case, so that no one can crowd out the others."""
_MAX_RECORDS: Final = 4
"""How many of the tellers' latest records of one parent count, since tellers may know different addresses."""
_TRIGGERS: Final[frozenset[EventSubject]] = frozenset({EpochEntered, "comment.write", "trace.bring"})
"""Events that may announce a parent council's address, or give this node access to its log."""


class ParentFollower(OperationObserver):
    """Fetches the logs of the parent councils of this node's councils."""

    def __init__(self, service: CouncilService, faults: FaultCounter | None = None) -> None:
        self._service = service
        self._faults = faults or FaultCounter()
        self._feed: Subscription | None = None
        self._councils_with_new_texts: set[bytes] = set()
        """Councils in which the text of a comment has arrived since the last check."""

    async def run(self) -> None:
        """Fetch the logs of parent councils now, and whenever their addresses are announced, until cancelled."""
        with self._service.subscribe(subjects=_TRIGGERS) as feed:
            self._feed = feed
            for id in sorted(self._service.councils):
                await self._follow(id, retry=False)
            async for first in feed:
                events = [first, *feed.drain()]
                missed = any(isinstance(item, MissedEvents) for item in events)
                received = [item for item in events if not isinstance(item, MissedEvents)]
                to_retry = {
                    item.council for item in received if _grants_access(item.event)
                } | self._councils_with_new_texts
                self._councils_with_new_texts = set()
                for id in sorted(self._service.councils if missed else {item.council for item in received}):
                    await self._follow(id, retry=id in to_retry)

    def handle_attachment(self, council: bytes, operation: bytes, source: bytes | None) -> None:
        """Look for parent councils again when a comment's long text arrives, since it may announce their address."""
        if self._feed is not None and operation in self._service.get_council(council).discussion.thread.get(
            council, ()
        ):
            self._councils_with_new_texts.add(council)
            self._feed.mark_missed()

    def handle_saved(self, arrivals: Sequence[StoredOperation]) -> None:
        """Do nothing, because the comments that announce a parent council's address are read from the event feed."""

    async def _follow(self, child: bytes, *, retry: bool) -> None:
        """Fetch the logs of the parent councils of the council with the id `child`.

        retry: whether to retry parents that have removed this node from their list of members' nodes (roll).
        """
        with self._faults.isolate("following", f"the councils above {format_operation_id(child)}"):
            await self._fetch_parents(self._service.councils[child], retry=retry)

    async def _fetch_parents(self, child: Council, *, retry: bool) -> None:
        if not child.head.parents or self._service.node not in child.head.listed():
            return
        addresses = list_parent_addresses(self._service, child)
        for parent in sorted(child.head.parents & addresses.keys()):
            local_copy = self._service.councils.get(parent)
            if local_copy is not None and (local_copy.entitled(self._service.node) or not retry):
                continue
            nodes = addresses[parent].nodes
            requested = self._service.list_councils_to_fetch().get(parent)
            if requested is not None and set(nodes) <= set(requested.nodes):
                continue
            try:
                await self._service.fetch_council(parent, nodes)
            except Refused as refused:
                log.warning("%s could not be fetched: %s", addresses[parent].name, refused)


def _grants_access(event: FeedEvent) -> bool:
    """Return whether an event in a council is a reason to retry parent councils that have removed this node.

    That is the case if a member announced a parent's address, or if the council joined a parent.
    """
    joined = isinstance(event, EpochEntered) and any(effect["kind"] == "join" for effect in event.effects)
    return joined or (isinstance(event, OperationAdded) and event.kind == "comment.write")


def list_parent_addresses(service: CouncilSource, council: Council) -> dict[bytes, CouncilAddress]:
    """Return the addresses of parent councils that a council's log has, by the parent's id.

    Each combines the latest one that each member announced with the tellers' latest records, newest first. That of a
    former member counts until someone announces another. The result can have more nodes than fit into an invitation.
    """
    announcements: dict[tuple[bytes, bytes | None], tuple[int, CouncilAddress]] = {}
    for depth, id, address in _list_announced(service, council):
        author = council.discussion.remarks[id].author
        announcements.pop((address.council, None), None)
        announcements[address.council, author if author in council.head.members else None] = depth, address
    addresses: dict[bytes, CouncilAddress] = {}
    for _, address in sorted([*announcements.values(), *_list_recorded(service, council)], key=lambda pair: -pair[0]):
        newer = addresses.get(address.council, CouncilAddress(address.council, address.name, ()))
        nodes = dict(newer.nodes)
        for node, texts in address.nodes:
            # Only the first few addresses of a node are dialled, and one announcement must not take all places.
            nodes[node] = tuple(dict.fromkeys((*nodes.get(node, ()), *texts[:MAX_ADDRESSES])))
        addresses[address.council] = CouncilAddress(newer.council, newer.name, tuple(nodes.items()))
    return addresses


def has_new_addresses(address: CouncilAddress, known_addresses: Mapping[bytes, CouncilAddress]) -> bool:
    """Return whether `address` adds anything to the result of `list_parent_addresses`."""
    nodes = dict(known_addresses[address.council].nodes) if address.council in known_addresses else {}
    return any(text not in nodes.get(node, ()) for node, texts in address.nodes for text in texts[:MAX_ADDRESSES])


def find_announcement(service: CouncilSource, council: Council, parent: bytes) -> bytes | None:
    """Return the id of the latest comment in which a member announced a parent's address, or None."""
    return {address.council: id for _, id, address in _list_announced(service, council)}.get(parent)


def _list_announced(service: CouncilSource, council: Council) -> Iterator[tuple[int, bytes, CouncilAddress]]:
    """Yield the addresses in members' comments, each after its comment's depth and id, the oldest first."""
    discussion = council.discussion
    comments = sorted((discussion.remarks[id].depth, id) for id in discussion.thread.get(council.id, ()))
    by_author: dict[bytes, list[tuple[int, bytes]]] = {}
    for depth, id in comments:
        by_author.setdefault(discussion.remarks[id].author, []).append((depth, id))
    searched = set(comments[-_MAX_COMMENTS:]).union(*(own[-_MAX_COMMENTS_EACH:] for own in by_author.values()))
    for depth, id in sorted(searched):
        if (content := service.find_attachment(council.id, id, discussion.remarks[id].text)) is not None:
            yield from ((depth, id, address) for address in _read_addresses(content.data))


def _list_recorded(service: CouncilSource, council: Council) -> Iterator[tuple[int, CouncilAddress]]:
    """Yield the latest addresses that tellers have recorded, each after its depth in the log."""
    dag = council.dag
    for parent in council.head.parents:
        rows = {dag.rows[id] for id, about in council.fold.brought.items() if about == parent}
        if parent not in service.councils:
            rows |= dag.limbo  # A rescue sets aside what the lost teller wrote last, unless a member has built on it.
        by_tellers = (row for row in rows if council.standings.all[dag.standing[row]].role == "teller")
        records = (
            (depth, address)
            for depth, id in sorted(((dag.depth[row], dag.ids[row]) for row in by_tellers), reverse=True)
            if (address := _read_record(service.find_envelope(council.id, id), parent)) is not None
        )
        yield from islice(records, _MAX_RECORDS)


def _read_record(envelope: Envelope | None, parent: bytes) -> CouncilAddress | None:
    if envelope is None or envelope.operation.kind != "trace.bring" or envelope.operation.body.get("ballot") != parent:
        return None
    return next((one for one in _read_addresses(b" ".join(envelope.parts())) if one.council == parent), None)


def _read_addresses(text: bytes) -> Iterator[CouncilAddress]:
    for word in text.decode("utf-8", "replace").split():
        if word.startswith(WAY_PREFIX):
            try:
                yield CouncilAddress.parse(word)
            except Malformed:
                continue  # The address is mistyped. Its author will notice that nothing happens.


def list_parent_nodes(service: CouncilSource, council: Council, parent: bytes) -> set[bytes]:
    """Return the keys of the nodes in the address that a council has announced for its parent."""
    address = list_parent_addresses(service, council).get(parent)
    return set() if address is None else {node for node, _ in address.nodes}
