"""Simulate a node with a disk. It pushes new operations to others, and compares its log with theirs now and then."""

from collections import OrderedDict, deque
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Final

from node.engine.p2p.sync_messages import JoinFrame, NewOperations, decode_frame, encode_frame
from node.engine.p2p.sync_session import has_lost_access
from protocol.council.council import Council, Heads
from protocol.council.operation_outcomes import (
    EpochEntered,
    InsertedOperation,
    KnownOperation,
    OperationsForgotten,
    RefusedOperation,
)
from protocol.council.operation_outcomes import WaitingOperation as Waits
from protocol.council.teller_tasks.next_action import TellerAction, TellerTasks
from protocol.log.operation import Content, Draft, Envelope
from protocol.log.waiting_operations import WaitingQueue
from tests.support.councils.small_councils import Teller

from .sync_exchange import SyncExchange
from .sync_protocol import SyncReport

if TYPE_CHECKING:
    from .simulation import Simulation

__all__ = ["COMMIT", "Disk", "Node", "Ticket"]

COMMIT: Final = (2, 60)
"""The shortest and the longest duration of a write to disk, in ms."""
GATHER: Final = 20
"""How long a node collects new operations before it pushes them, in ms."""
ROUND: Final = 30_000
"""The average time between two comparisons of logs without a special reason, in ms."""
ATTEND: Final = 20_000
"""The time between two checks of a teller for due tasks, in ms."""
HEED: Final = 200
"""The time after which a teller responds to another one, in ms."""
AGAIN: Final = 3_000
"""The time after which a node repeats a broken conversation or an unanswered request, in ms."""
CONVERSATIONS: Final = 4
"""The number of conversations with other nodes that one node may have started at the same time."""


def _do_nothing() -> None:
    pass


@dataclass(frozen=True, slots=True)
class Ticket:
    """An invitation to a council, which can be fetched from `nodes`.

    request: the encoded request to join it, if any.
    """

    nodes: tuple[bytes, ...]
    request: bytes | None = None
    membership: bytes | None = None
    """The id of the request to join, which becomes that of the membership once it is granted."""


@dataclass(slots=True)
class Disk:
    """The data of a node that survives a crash.

    saved: the encoded operations in the order in which they were saved. received: when each of them arrived, in ms.
    """

    saved: list[bytes] = field(default_factory=list)
    received: dict[bytes, int] = field(default_factory=dict)
    ticket: Ticket | None = None

    def write(self, tail: Sequence[tuple[bytes, bytes]], now: int) -> None:
        """Save operations, given as id and encoded envelope, either all or none. now: ms."""
        for id, envelope in tail:
            self.saved.append(envelope)
            self.received[id] = now


class Node:
    """A simulated node of one council. id: that of the council. seed: the key of the teller that may run on it.

    It does nothing else while it writes to disk, so that neither it nor others ever use what a crash could still undo.
    """

    def __init__(self, simulation: "Simulation", name: str, key: bytes, teller: Teller | None = None) -> None:
        self.simulation = simulation
        self.name, self.key = name, key
        self.id = simulation.council
        self.teller = teller
        self.disk = Disk()
        self.life = 0
        self._reset()

    def _reset(self) -> None:
        """Reset everything that the simulated node has in memory, as at a start."""
        self.up = False
        self.council: Council | None = None
        self.envelopes: dict[bytes, bytes] = {}
        self.waiting = WaitingQueue()
        self.office: TellerTasks | None = None
        self._tail: list[tuple[bytes, bytes]] = []
        self._arrived: list[tuple[bytes, bytes, bytes | None]] = []  # id, envelope, from whom
        self._roll: tuple[int, frozenset[bytes]] = (-1, frozenset())  # epoch, its nodes
        self._saving = False
        self._todo: deque[Callable[[], None]] = deque()
        self._friends: tuple[bytes, ...] = ()
        self._lines: dict[bytes, dict[bytes, bytes]] = {}  # friend -> operations to push to it
        self._known_to_peer: dict[bytes, OrderedDict[bytes, None]] = {}  # peer -> what it sent us
        self._wake: int | None = None
        self._asking: set[bytes] = set()
        self._scheduled_peers: set[bytes] = set()

    @property
    def writing(self) -> bool:
        """Whether the node is writing to its disk."""
        return self._saving

    # --- running ----------------------------------------------------------------------------

    def start(self) -> None:
        """Start the simulated node with the operations on its disk."""
        assert not self.up
        self._reset()
        self.up = True
        self.life += 1
        self.simulation.network.up.add(self.key)
        for data in self.disk.saved:
            outcome = self._insert(self.simulation.read(data)[1], data)
            assert isinstance(outcome, InsertedOperation), (
                f"{self.name} does not take in again what it saved: {outcome}"
            )
        self._choose_friends()
        self._call_later(self.simulation.chance.uniform(0, ROUND), self._sync_periodically)
        self._call_later(self.simulation.chance.uniform(0, ATTEND), self._poll_teller_periodically)
        if self.disk.ticket is not None:
            self._fetch_council()

    def crash(self) -> int:
        """Stop the node at once; return the number of operations that were not on disk yet."""
        lost = len(self._tail)
        self.simulation.network.up.discard(self.key)
        for conversation in [c for c in self.simulation.conversations if self in c.between]:
            conversation.end(True)
        self._reset()
        self.life += 1
        return lost

    def _call_later(self, ms: float, action: Callable[[], None]) -> None:
        """Call `action` after this many ms, unless the node crashes before."""
        life = self.life
        self.simulation.timeline.after(ms, lambda: self.do(action) if self.life == life else None)

    def do(self, action: Callable[[], None]) -> None:
        """Call `action` as soon as the node is not writing to disk."""
        if self._saving:
            self._todo.append(action)
        elif self.up:
            action()

    # --- inserting operations ---------------------------------------------------------------

    def take(self, envelopes: Sequence[bytes], source: bytes | None, then: Callable[[], None] = _do_nothing) -> None:
        """Insert encoded operations; call `then` when all new ones are on disk.

        source: the node that sent them, if any.
        """
        for data in envelopes:
            shared, envelope = self.simulation.read(data)
            self._enter(envelope, shared, source)
        if not self._tail:
            then()
            return
        self._saving = True
        life = self.life
        self.simulation.timeline.after(
            self.simulation.chance.uniform(*COMMIT), lambda: self._finish_saving(then) if self.life == life else None
        )

    def _enter(self, envelope: Envelope, data: bytes, source: bytes | None) -> None:
        operation = envelope.operation
        if source is not None:
            self._remember(source, operation.id)
        ready = deque([(source, data)])
        while ready:
            origin, encoded = ready.popleft()
            shared, envelope = self.simulation.read(encoded)
            operation = envelope.operation
            outcome = self._insert(envelope, shared)
            match outcome:
                case InsertedOperation():
                    self._tail.append((operation.id, shared))
                    self._arrived.append((operation.id, shared, origin))
                    ready.extend((sender or None, waiting) for sender, waiting in self.waiting.arrived(operation.id))
                case Waits(missing):
                    self.waiting.add(operation.id, shared, missing, origin or b"")
                    if origin is not None:
                        self.ask_soon(origin)
                case KnownOperation():
                    pass
                case _:
                    self.simulation.complain(f"{self.name} did not take in {operation.kind}: {outcome}")

    def _insert(self, envelope: Envelope, data: bytes) -> object:
        operation = envelope.operation
        if self.council is None:
            if operation.deps:
                return RefusedOperation
            council = Council.found(envelope)
            assert isinstance(council, Council)
            self.council = council
            self.envelopes[operation.id] = data
            return InsertedOperation(0, 0, True, ())
        if operation.id in self.council:
            return KnownOperation()
        outcome = self.council.insert(envelope)
        if isinstance(outcome, InsertedOperation):
            self.envelopes[operation.id] = data
            for event in outcome.events:
                if isinstance(event, OperationsForgotten):
                    for forgotten in event.operations:
                        del self.envelopes[forgotten]
                elif isinstance(event, EpochEntered):
                    self._friends = ()
        return outcome

    def _finish_saving(self, then: Callable[[], None]) -> None:
        self.disk.write(self._tail, self.simulation.timeline.now)
        self._tail = []
        arrived, self._arrived = self._arrived, []
        self._saving = False
        ticket = self.disk.ticket
        if ticket is not None and self.council is not None and ticket.membership in self.council.head.members:
            self.disk.ticket = None
        self._queue_pushes(arrived)
        if self.teller is not None and self.council is not None and self.council.head.charter.profile().n > 1:
            # Several tellers answer each other at once; a single one only checks from time to time.
            self._wake_teller_at(self.simulation.timeline.now + HEED)
        then()
        while self._todo and not self._saving:
            self._todo.popleft()()

    # --- peers ------------------------------------------------------------------------------

    def may(self, peer: bytes) -> bool:
        """Return whether a peer may sync with this node: it must be a member's node, or be named in the invitation."""
        if peer in self._listed():
            return True
        if self.disk.ticket is None or peer not in self.disk.ticket.nodes:
            return False
        return self.council is None or not has_lost_access(self.council, peer)

    def _listed(self) -> frozenset[bytes]:
        """Return the keys of all members' nodes, according to this node."""
        if self.council is None:
            return frozenset()
        head = self.council.head
        if self._roll[0] != head.number:
            self._roll = head.number, frozenset(head.entitled())
        return self._roll[1]

    def _list_reachable_peers(self) -> list[bytes]:
        """Return the keys of the other members' nodes that can be reached now."""
        reaches = self.simulation.network.reaches
        return [node for node in sorted(self._listed()) if node != self.key and reaches(self.key, node)]

    def _choose_friends(self) -> None:
        others = self._list_reachable_peers()
        self._friends = tuple(self.simulation.chance.sample(others, min(self.simulation.setting.friends, len(others))))

    def _remember(self, peer: bytes, operation: bytes) -> None:
        known = self._known_to_peer.setdefault(peer, OrderedDict())
        known[operation] = None
        while len(known) > 512:
            known.popitem(last=False)

    # --- push -------------------------------------------------------------------------------

    def _queue_pushes(self, arrived: Sequence[tuple[bytes, bytes, bytes | None]]) -> None:
        if not self._friends:
            self._choose_friends()
        for friend in self._friends:
            known = self._known_to_peer.get(friend, ())
            unsent = {id: data for id, data, source in arrived if source != friend and id not in known}
            if not unsent:
                continue
            if friend not in self._lines:
                self._lines[friend] = {}
                self._call_later(GATHER, lambda friend=friend: self._push(friend))  # type: ignore[misc]  # binds the loop variable
            self._lines[friend].update(unsent)

    def _push(self, friend: bytes) -> None:
        unsent = self._lines.pop(friend)
        if friend not in self._listed():
            return  # the peer was removed while the push was queued
        target = self.simulation.nodes[friend]
        frame = encode_frame(NewOperations(self.id, tuple(unsent.values())))
        self.simulation.network.push(
            self.key, friend, len(frame) + 4, lambda: target.do(lambda: target.hear(self.key, frame))
        )

    def hear(self, peer: bytes, data: bytes) -> None:
        """Insert the operations that a peer has pushed, if it is allowed to."""
        frame = decode_frame(data)
        assert isinstance(frame, NewOperations)
        if peer in self._listed():
            self.take(frame.envelopes, peer)

    # --- conversations ----------------------------------------------------------------------

    def ask_soon(self, peer: bytes) -> None:
        """Compare logs with a peer as soon as possible."""
        if peer not in self._scheduled_peers:
            self._scheduled_peers.add(peer)
            self._call_later(GATHER, lambda: self._ask(peer))

    def _sync_periodically(self) -> None:
        self._call_later(ROUND * (0.5 + self.simulation.chance.random()), self._sync_periodically)
        self._choose_friends()
        others = self._list_reachable_peers()
        if others:
            self._ask(self.simulation.chance.choice(others))

    def _ask(self, peer: bytes) -> None:
        self._scheduled_peers.discard(peer)
        if peer in self._asking or len(self._asking) >= CONVERSATIONS or not self.may(peer):
            return
        if self.simulation.network.reaches(self.key, peer):
            self._asking.add(peer)
            conversation = SyncExchange(self, self.simulation.nodes[peer])
            self.simulation.conversations.append(conversation)
            conversation.go_on(())

    def asked(self, peer: bytes, report: SyncReport, broken: bool) -> None:
        """Handle the end of a conversation that this node started. broken: whether the connection broke."""
        self._asking.discard(peer)
        ticket = self.disk.ticket
        if report.complete and ticket is not None and ticket.request is None and peer in ticket.nodes:
            self.disk.ticket = None
        if broken and report.got:
            self._call_later(AGAIN, lambda: self._ask(peer))

    # --- fetching a council -----------------------------------------------------------------

    def follow(self, ticket: Ticket) -> None:
        """Fetch the council to which a ticket (an invitation code) invites."""
        self.disk.ticket = ticket
        self._fetch_council()

    def _fetch_council(self) -> None:
        ticket = self.disk.ticket
        if ticket is None:
            return
        self._call_later(AGAIN * (0.5 + self.simulation.chance.random()), self._fetch_council)
        for peer in ticket.nodes:
            if ticket.request is not None:
                target = self.simulation.nodes[peer]
                frame = encode_frame(JoinFrame(ticket.request))
                self.simulation.network.push(
                    self.key,
                    peer,
                    len(frame) + 4,
                    lambda target=target, frame=frame: target.do(lambda: target.receive(frame)),  # type: ignore[misc]  # binds the loop variables
                )
            self._ask(peer)

    def receive(self, data: bytes) -> None:
        """Insert an encoded request to join, from someone whose node does not have the council yet."""
        frame = decode_frame(data)
        assert isinstance(frame, JoinFrame)
        if self.council is not None:
            operation = self.simulation.read(frame.envelope)[1].operation
            if operation.deps[0] in self.council:
                self.take((frame.envelope,), None)

    # --- teller tasks -----------------------------------------------------------------------

    def _poll_teller_periodically(self) -> None:
        if self.teller is not None:
            self._call_later(ATTEND * (0.5 + self.simulation.chance.random()), self._poll_teller_periodically)
            self._run_teller_tasks()

    def _wake_teller_at(self, moment: int) -> None:
        """Let the node's teller check for due tasks at `moment` (ms), unless it does so earlier anyway."""
        if self._wake is None or moment < self._wake:
            self._wake = moment
            self._call_later(moment - self.simulation.timeline.now, self._wake_teller)

    def _wake_teller(self) -> None:
        self._wake = None
        self._run_teller_tasks()

    def _run_teller_tasks(self) -> None:
        if self.council is None or self.teller is None:
            return
        if self.office is None:
            self.office = TellerTasks(self.council, self.teller.seed, _TellerSurroundings(self))
        action = self.office.poll(self.simulation.timeline.now)
        if action is not None:
            self.take([self._operation(self.teller, action)], None, self._run_teller_tasks)
        elif self.office.wake is not None:
            self._wake_teller_at(self.office.wake)

    def _operation(self, teller: Teller, action: TellerAction) -> bytes:
        assert self.council is not None
        dag = self.council.dag
        deps = action.needs
        if not action.alone:
            heads = self.council.draft(action.needs)
            assert isinstance(heads, Heads)
            deps = heads.deps
        draft = Draft(
            council=self.id,
            author=teller.key,
            depth=1 + max(dag.depth[dag.rows[operation]] for operation in deps),
            deps=deps,
            time=self.simulation.timeline.now,
            kind=action.kind,
            body=action.body,
            contents=tuple(Content(b"", part) for part in action.parts),
        )
        return draft.signed(teller.seed).encode()


@dataclass(frozen=True, slots=True)
class _TellerSurroundings:
    """A simulated teller's view of its node: when operations arrived, and how many other tellers are in contact."""

    node: Node

    def received(self, operation: bytes) -> int | None:
        return self.node.disk.received.get(operation)

    def in_contact(self) -> int:
        return 0

    def opening(self, cast: bytes) -> tuple[bytes, Any] | None:
        return None
