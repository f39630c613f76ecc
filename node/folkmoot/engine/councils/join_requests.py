"""Store the requests of local users to join councils, and the councils to fetch, also across restarts."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from itertools import chain
from typing import Any, Final

from folkmoot.engine.storage.metadata import JoinState, PendingJoin
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import OperationId
from folkmoot_protocol.log.operation import Operation, decode_envelope

MAX_PENDING: Final = 64
REQUEST_KINDS: Final = ("council.request", "node.enrol")
"""The kinds of operations that are sent to a council before its log is on this node.

A person asks to join with the first kind, and a member adds another node with the second.
"""
OPEN_STATES: Final = ("waiting", "delivered")
"""The states of requests that were neither granted nor refused."""


class JoinRequests:
    """A persistent list of local users' requests to join councils, and of councils whose log this node should fetch.

    on_change: called after each change has been saved.
    """

    def __init__(self, store: Store, on_change: Callable[[], None]) -> None:
        self._store = store
        self._on_change = on_change
        self._pending_joins: dict[bytes, PendingJoin] = {}

    def load(self) -> None:
        """Load the saved requests to join a council, or to fetch its log, from the node's database."""
        self._pending_joins = {pending.request: pending for pending in self._store.load_pending_joins()}

    def list_all(self) -> list[PendingJoin]:
        """Return all requests to join a council or to fetch its log, even granted and refused ones, sorted by id."""
        return [self._pending_joins[request] for request in sorted(self._pending_joins)]

    def list_open(self) -> list[PendingJoin]:
        """Return the requests to join that may still be accepted, sorted by id.

        They include refused ones if the invitation names other nodes that may accept them.
        """
        return [
            pending
            for pending in self.list_all()
            if pending.state in OPEN_STATES or (_is_refused(pending) and pending.nodes)
        ]

    def list_councils_to_fetch(self) -> dict[bytes, PendingJoin]:
        """Return the councils to fetch as soon as a node provides them: council id -> request with the nodes to ask.

        If several local users ask to join the same council, the nodes of all their tickets (invitations as text or QR
        codes) are included.
        """
        by_council: dict[bytes, PendingJoin] = {}
        for pending in self.list_open():
            first = by_council.get(pending.council)
            nodes = pending.nodes if first is None else tuple(dict.fromkeys((*first.nodes, *pending.nodes)))
            by_council[pending.council] = pending._replace(nodes=nodes)
        return by_council

    def add_request(self, request: bytes, nodes: Sequence[tuple[bytes, tuple[str, ...]]]) -> PendingJoin:
        """Save a signed request to join a council, given its envelope. Raises `Refused` if it is anything else.

        nodes: (key, addresses) of each node that the ticket names. A second request
        with the same ticket, while the first is open, only updates the nodes: two requests would use the ticket twice.
        """
        try:
            operation = decode_envelope(request).operation
        except Malformed as error:
            raise Refused(error.rule, error.message) from error
        if operation.kind not in REQUEST_KINDS or not operation.signed():
            raise Refused("request", "This is not a signed request to join a council.")
        for pending in self.list_all():
            if not pending.raw or pending.council != operation.council:
                continue
            earlier = decode_envelope(pending.raw).operation
            if earlier.kind != operation.kind or not _is_same_applicant(
                _get_applicant(earlier), _get_applicant(operation)
            ):
                continue
            if pending.state in OPEN_STATES and earlier.deps == operation.deps:
                return self._add(pending._replace(nodes=_merge_nodes(nodes, pending.nodes)))
            if pending.state == "refused":
                self.drop(pending.request)
        return self._add(PendingJoin(operation.id, operation.council, request, tuple(nodes), "waiting", ""))

    def add_council_to_fetch(self, council: bytes, nodes: Sequence[tuple[bytes, tuple[str, ...]]]) -> PendingJoin:
        """Save that this node should download a council's log from other nodes, without asking to join the council.

        nodes: (key, addresses) of the nodes to ask.
        """
        return self._add(PendingJoin(council, council, b"", tuple(nodes), "waiting", ""))

    def _add(self, pending_join: PendingJoin) -> PendingJoin:
        if (
            sum(other.state in OPEN_STATES for other in self.list_all()) >= MAX_PENDING
            and pending_join.request not in self._pending_joins
        ):
            raise Refused(
                "pending", f"{MAX_PENDING} requests to join are already waiting. Withdraw one first: moot leave -c ID"
            )
        self._save(pending_join)
        return pending_join

    def settle(self, request: bytes, state: JoinState, message: str, *, for_good: bool = False) -> None:
        """Save the new state of a request to join, given the request's id.

        message: explains the state to the user.
        for_good: whether to stop asking the nodes that its ticket names, even if they might give another answer later.
        """
        current = self._pending_joins.get(request)
        if current is not None:
            updated = current._replace(state=state, message=message, nodes=() if for_good else current.nodes)
            if updated != current:
                self._save(updated)

    def settle_granted(self, council: Council, node: bytes) -> None:
        """Set the state of each request that `council` has granted to "admitted".

        A request to join is granted once its author is a member. A request to fetch the council's log is granted once
        the node with the key `node` may read the log.
        """
        for pending in self.list_all():
            if pending.council != council.id:
                continue
            request = decode_envelope(pending.raw).operation if pending.raw else None
            if request is not None and request.kind == "council.request":
                is_granted = pending.request in council.head.members
            else:
                # A log that is older than the request may list the node from an earlier time.
                deps = () if request is None else request.deps
                is_granted = node in council.head.entitled() and all(dep in council for dep in deps)
            if is_granted:
                self.settle(pending.request, "admitted", "")
                self._drop_duplicates(pending)

    def _drop_duplicates(self, granted_join: PendingJoin) -> None:
        """After a council has granted a request to join, delete the same applicant's other requests to that council.

        These may, for example, use an invitation that was used up.
        """
        if not granted_join.raw:
            return
        request = decode_envelope(granted_join.raw).operation
        for pending in self.list_all():
            if pending.raw and pending.council == granted_join.council and pending.request != granted_join.request:
                other = decode_envelope(pending.raw).operation
                if other.kind == request.kind and _is_same_applicant(_get_applicant(other), _get_applicant(request)):
                    self.drop(pending.request)

    def drop(self, request: bytes) -> None:
        """Delete a request to join a council, or to fetch its log, from this node.

        request: the request's id.
        """
        self._store.delete_pending_join(request)
        self._pending_joins.pop(request, None)
        self._on_change()

    def _save(self, pending_join: PendingJoin) -> None:
        self._store.save_pending_join(pending_join)
        self._pending_joins[pending_join.request] = pending_join
        self._on_change()


def find_earlier_request(council: Council, request: Operation) -> OperationId | None:
    """Return the id of an undecided request to join that has the same applicant and invitation as `request`.

    None if the council's log has no such request.
    """
    for id, (invitation, _, body) in sorted(council.pending().requests.items()):
        if (invitation,) == request.deps and _is_same_applicant(body.data(), request.body):
            return OperationId(id)
    return None


def _merge_nodes(*node_lists: Iterable[tuple[bytes, tuple[str, ...]]]) -> tuple[tuple[bytes, tuple[str, ...]], ...]:
    """Merge lists of (node key, addresses) into one that has each node once, with all its addresses."""
    merged: dict[bytes, tuple[str, ...]] = {}
    for node, addresses in chain(*node_lists):
        merged[node] = tuple(dict.fromkeys((*merged.get(node, ()), *addresses)))
    return tuple(merged.items())


def _is_refused(pending_join: PendingJoin) -> bool:
    return bool(pending_join.raw) and pending_join.state == "refused"


def _get_applicant(operation: Operation) -> Mapping[str, Any]:
    """Return the public keys of the applicant who signed a request to join, as a mapping.

    For a `council.request` this is the operation's body, which has `person` and `device`. For any other operation it is
    `{"device": key of the author}`.
    """
    return operation.body if operation.kind == "council.request" else {"device": operation.author}


def _is_same_applicant(left: Mapping[str, Any], right: Mapping[str, Any]) -> bool:
    return all(left.get(field) == right.get(field) for field in ("person", "device"))
