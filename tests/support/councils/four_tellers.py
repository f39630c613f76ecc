"""Three honest tellers, each with its own copy of a council, and a fourth that the test controls.

The network is perfect: whatever an honest teller writes or receives reaches the others `DELAY` ms later.
"""

from collections.abc import Callable, Iterable
from heapq import heappop, heappush
from itertools import count
from typing import Any

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.log.operation import Content, Draft, Envelope
from folkmoot_protocol.tellers.agreement import NIL_VALUE, Agreement
from tests.attacks.councils import copy_council
from tests.support.councils.small_councils import Teller, World

DELAY, MINUTE, HOUR, DAY = 50, 60_000, 3_600_000, 86_400_000
HALLS = tuple(Teller(name) for name in ("hall", "barn", "mill", "forge"))


class HonestNode:
    def __init__(self, world: World, teller: Teller, **options: Any) -> None:
        self.teller, self.council, self.receipts = teller, copy_council(world), dict[bytes, int]()
        self.tasks = TellerTasks(self.council, teller.seed, self, **options)

    def received(self, operation: bytes) -> int | None:
        return self.receipts.get(operation, 0)

    def in_contact(self) -> int:
        return 2

    def has_words(self, operation: bytes, index: int) -> bool:
        return True


class Network:
    """`world` has every operation as soon as it is written. Members and the liar write there.

    options: passed to the `TellerTasks` of each honest teller.
    """

    def __init__(self, world: World, liar: bytes, **options: Any) -> None:
        self.world, self.now, self.number = world, world.clock, world.council.head.number
        self.liar = next(teller for teller in world.tellers if teller.key == liar)
        self.nodes = {one.key: HonestNode(world, one, **options) for one in world.tellers if one.key != liar}
        self._events: list[tuple[int, int, bytes, bytes | None]] = []
        self._order, self._wakes = count(), set[tuple[int, bytes]]()

    @property
    def agreement(self) -> Agreement:
        """The tellers' agreement on the epoch that was next when the network started."""
        return self.world.council.ballot_box.epoch(self.number).agreement

    def has_epoch(self) -> bool:
        return self.world.council.head.number > self.number

    def send(self, operation: bytes, to: Iterable[bytes] | None = None, after: int = DELAY) -> None:
        """Deliver an operation of `world`, with all that it builds on."""
        for key in self.nodes if to is None else to:
            heappush(self._events, (self.now + after, next(self._order), key, operation))

    def lie(
        self, sort: str, round: int, fields: dict[str, Any], needs: Iterable[bytes] = (), record: bytes = b""
    ) -> bytes:
        """Sign a message of the liar about the next epoch, and return its id. It is not sent yet."""
        link, agreement = self.world.council.branch.links[self.number], self.agreement
        deps = {link.operation, *needs, *agreement.quorum(agreement.precommits, round - 1)}
        body = {"of": link.digest, "instance": 0, "round": round, **fields}
        parts = (Content(b"", record),) if record else ()
        envelope = self.world.draft(self.liar.seed, f"teller.{sort}", body, contents=parts, deps=tuple(sorted(deps)))
        self.world.insert(envelope)
        assert envelope.operation.id not in self.world.council.without_effect
        return envelope.operation.id

    def vote_for_nothing(self, round: int) -> None:
        for sort in ("prevote", "precommit"):
            self.send(self.lie(sort, round, {"value": NIL_VALUE}))

    def run(self, span: int, until: Callable[[], bool] = lambda: False) -> None:
        """Let `span` ms pass, or fewer if `until` becomes true."""
        end = self.now + span
        while self._events and self._events[0][0] <= end and not until():
            self.now, _, key, operation = heappop(self._events)
            self._wakes.discard((self.now, key))
            if operation is not None:
                self._receive(self.nodes[key], operation)
            self._work(self.nodes[key])
        self.now = self.world.clock = self.now if until() else end

    def _receive(self, node: HonestNode, operation: bytes) -> None:
        missing, todo = dict[bytes, Envelope](), [operation]
        envelopes = {} if operation in node.council else {one.operation.id: one for one in self.world.said}
        while todo:
            if (id := todo.pop()) not in node.council and id not in missing:
                missing[id] = envelopes[id]
                todo += missing[id].operation.deps
        for envelope in sorted(missing.values(), key=lambda one: one.operation.depth):
            self._store(node, envelope)

    def _store(self, node: HonestNode, envelope: Envelope) -> None:
        node.council.insert(envelope, verified=True)
        assert envelope.operation.id in node.council
        node.receipts[envelope.operation.id] = self.now
        self.send(envelope.operation.id, [key for key in self.nodes if key != node.teller.key])

    def _work(self, node: HonestNode) -> None:
        council, key = node.council, node.teller.key
        while (action := node.tasks.poll(self.now)) is not None:
            deps = action.needs if action.alone else council.draft(action.needs).deps
            depth = 1 + max(council.dag.depth[council.dag.rows[dep]] for dep in deps)
            parts = tuple(Content(b"", part) for part in action.parts)
            envelope = Draft(council.id, key, depth, deps, self.now, action.kind, action.body, parts).signed(
                node.teller.seed
            )
            self.world.insert(envelope)
            self._store(node, envelope)
        if node.tasks.wake is not None and (node.tasks.wake, key) not in self._wakes:
            self._wakes.add((node.tasks.wake, key))
            heappush(self._events, (node.tasks.wake, next(self._order), key, None))


def use_up_rounds(network: Network, rounds: int = 16) -> None:
    """While the council has nothing to decide, the liar votes for nothing in one round after another. Then it stops."""
    agreement, round = network.agreement, 0
    while round < rounds or agreement.proposer(round) == network.liar.key:
        network.vote_for_nothing(round)
        network.run(2 * DAY, lambda round=round: len(agreement.tellers_in(agreement.precommits, round)) == 4)
        if len(agreement.tellers_in(agreement.precommits, round)) < 4:
            return  # The honest tellers do not follow.
        round += 1
    network.run(DAY + HOUR)
