"""Tellers that each have their own copy of the log, so that a test chooses what reaches whom, and when."""

from collections.abc import Callable, Iterable

from folkmoot_protocol.council.teller_tasks.next_action import TellerAction, TellerTasks
from folkmoot_protocol.log.operation import Content, Draft, Envelope
from tests.attacks.councils import copy_council

from .secret_ballots import MemoryKeys
from .small_councils import Teller, World

__all__ = ["SeparateTellers", "TellerNode"]

MOST_OPERATIONS = 300
"""A test fails if the tellers write more than this in one run. A whole ballot takes about thirty."""


class TellerNode:
    """One teller with its log and its tasks."""

    def __init__(self, world: World, teller: Teller, keys: MemoryKeys | None) -> None:
        self.teller = teller
        self.key = teller.key
        self.keys = keys
        self.council = copy_council(world)
        self.arrivals: dict[bytes, int] = {}
        self.restart()

    def restart(self) -> None:
        self.tasks = TellerTasks(self.council, self.teller.seed, self, keys=self.keys)

    def received(self, operation: bytes) -> int | None:
        return self.arrivals.get(operation, 1)

    def in_contact(self) -> int:
        return 9

    def has_words(self, operation: bytes, index: int) -> bool:
        return True

    def sign(self, action: TellerAction, now: int) -> Envelope:
        council = self.council
        deps = action.needs if action.alone else council.draft(action.needs).deps
        depth = 1 + max(council.dag.depth[council.dag.rows[dep]] for dep in deps)
        parts = tuple(Content(b"", part) for part in action.parts)
        return Draft(council.id, self.key, depth, deps, now, action.kind, action.body, parts).signed(self.teller.seed)


class SeparateTellers:
    """`world` gets every operation, and the members write there. `nodes` are in the order of their keys."""

    def __init__(self, world: World, keys: list[MemoryKeys] | None = None) -> None:
        self.world = world
        stores = keys or [None] * len(world.tellers)
        nodes = [TellerNode(world, teller, store) for teller, store in zip(world.tellers, stores, strict=True)]
        self.nodes = sorted(nodes, key=lambda node: node.key)

    def deliver(self, to: Iterable[TellerNode], envelopes: Iterable[Envelope] | None = None) -> None:
        """Give these operations, or all that there are, to some nodes."""
        for node in to:
            for envelope in self.world.said if envelopes is None else envelopes:
                if envelope.operation.id not in node.council:
                    node.council.insert(envelope, verified=True)
                    node.arrivals[envelope.operation.id] = self.world.clock

    def run(
        self,
        seconds: float,
        nodes: list[TellerNode],
        stop: Callable[[TellerNode, TellerAction], bool] = lambda node, action: False,
    ) -> TellerAction | None:
        """Let these nodes work and reach each other. Return the first action for which `stop` is true, unsigned."""
        world = self.world
        end = world.clock + int(1000 * seconds)
        written: list[str] = []
        while True:
            before = len(written)
            for node in nodes:
                action = node.tasks.poll(world.clock)
                if action is None:
                    continue
                if stop(node, action):
                    return action
                envelope = node.sign(action, world.clock)
                world.insert(envelope)
                self.deliver(nodes, [envelope])
                written.append(action.kind)
                assert len(written) < MOST_OPERATIONS, f"the tellers do not stop writing: {written[-4:]}"
            if len(written) > before:
                continue
            wakes = [node.tasks.wake for node in nodes if (node.tasks.wake or 0) > world.clock]
            if min(wakes, default=end + 1) > end:
                world.clock = end
                return None
            world.clock = min(wakes)
