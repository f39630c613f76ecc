"""Simulate one council on many nodes from one seed: people write, connections break, nodes crash, and all converge.

Each node runs the real `Syncer`, `Gossip`, `CouncilService` and `Store`, with caps that the seed makes tiny. The clock,
the connections, the dialling and the loop around `TellerTasks` are simulated. `Simulation(setting, seed).run()` returns
a `Report`, and raises `InvariantViolation` if a rule that must always hold is broken.
"""

import random
from collections import Counter
from collections.abc import Sequence
from dataclasses import asdict, dataclass, field
from typing import Any, Final

import trio

from folkmoot_protocol.council.charter import create_charter
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import node_message
from folkmoot_protocol.ids import OperationId, format_operation_id
from folkmoot_protocol.keys import NODE_DOMAIN, sign
from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.operation_delivery import comparable_state
from tests.support.councils.ordinary_rules import ORDINARY_RULES
from tests.support.councils.small_councils import Person, Teller, World
from tests.support.harness.libsodium_cache import cache_libsodium
from tests.support.replication.log_writing import list_export_faults
from tests.support.replication.memory_network import BudgetExceeded, MemoryNetwork, NodeFailed, create_folder, play
from tests.support.replication.small_caps import lower_caps

from .network import CALM, Network, NetworkConditions
from .node import COMMIT, Backup, Node
from .people import People, SimulatedPerson, is_enrolled
from .tiny_caps import draw_caps
from .virtual_time import Timeline

__all__ = ["InvariantViolation", "Report", "Simulation", "SimulationConfig"]

MINUTE: Final = 60_000
HALLS: Final = ("hall", "barn", "mill")
"""The names of the nodes on which tellers can run. All three belong to the founder, who never leaves."""
_LOW_THRESHOLD: Final = ["at_least", 1, 50]
PATIENCE: Final = 60 * MINUTE
"""The longest time after the last fault until all nodes must be equal, in simulated ms."""


class InvariantViolation(AssertionError):
    """Raised if a simulation violates a rule that must always hold."""


@dataclass(frozen=True, slots=True)
class SimulationConfig:
    """The size of a simulation and its faults.

    minutes: for how long people write. acts: how often someone tries to act in that time.
    """

    nodes: int = 40
    minutes: int = 20
    acts: int = 300
    cuts: int = 3
    crashes: int = 20
    restores: int = 2
    expulsions: int = 3
    friends: int = 2
    """The number of neighbours that a simulated node dials, besides the tellers."""
    weather: NetworkConditions = field(default_factory=NetworkConditions)

    @property
    def budget(self) -> int:
        """The number of messages beyond which the nodes are taken to be in a loop."""
        return 50 * self.nodes * (self.acts + 10 * self.minutes)

    @classmethod
    def of(cls, nodes: int, minutes: int | None = None) -> "SimulationConfig":
        """Return the usual faults for this many nodes. minutes: by default, as many as suit that number."""
        return cls(nodes, minutes or max(20, nodes // 5), nodes * 7, 4, nodes // 2, 2 + nodes // 40, 3 + nodes // 10)


@dataclass(slots=True)
class Report:
    """The results of simulating a council on many nodes.

    Times are in simulated seconds, and bytes are those of the transmitted frames.
    """

    seed: int
    nodes: int = 0
    listed: int = 0
    members: int = 0
    operations: int = 0
    epochs: int = 0
    effects: dict[str, int] = field(default_factory=dict)
    acknowledged: int = 0
    cuts: int = 0
    crashes: int = 0
    restores: int = 0
    tail_lost: int = 0
    together_after: float = 0.0
    conversations: int = 0
    broken: int = 0
    messages: dict[str, int] = field(default_factory=dict)
    bytes: dict[str, int] = field(default_factory=dict)
    lost: dict[str, int] = field(default_factory=dict)
    log_bytes: int = 0
    digest: str = ""

    def data(self) -> dict[str, Any]:
        """Return the results of the simulation as plain data."""
        return asdict(self)

    def words(self) -> str:
        """Return the results of the simulation as a text for people."""
        return (
            f"seed {self.seed}: {self.nodes} nodes, {self.listed} on the roll of {self.members} members; "
            f"{self.operations} operations ({self.log_bytes:,} bytes), {self.epochs} epochs; "
            f"{self.crashes} crashes, {self.restores} restored disks, {self.cuts} cuts; "
            f"together {self.together_after:.0f} s after the last trouble; "
            f"{self.conversations} complete syncs, {self.broken} broken off; "
            + ", ".join(f"{self.bytes[kind]:,} bytes of {kind}" for kind in self.bytes)
        )


class Simulation:
    """A simulation of one council on many nodes. sort: the class of these nodes, which tests replace
    to plant a fault.
    """

    def __init__(self, setting: SimulationConfig, seed: int, sort: type[Node] = Node) -> None:
        self.setting = setting
        self.seed = seed
        self._node_class = sort
        self.chance = random.Random(seed)
        self.network = Network(random.Random(f"network {seed}"), setting.weather)
        self.report = Report(seed)
        self.nodes: dict[bytes, Node] = {}
        self.acknowledged: dict[bytes, tuple[Node, bytes]] = {}
        """Operation that was written and saved -> the node that saved it, and the author's device."""
        self.undone: set[bytes] = set()
        """Operations that were on a disk of which an older copy was restored."""
        self.halls = HALLS
        self.wrong: list[str] = []
        self._pending_crashes = 0
        self._skews: dict[bytes, int] = {}

    # --- callbacks for nodes and people -----------------------------------------------------

    def saying(self, node: Node) -> None:
        """Record that someone has just written an operation at a node, which a crash can then hit."""
        if self._pending_crashes and node is not self.hall:
            self._pending_crashes -= 1
            self.timeline.after(self.chance.uniform(*COMMIT) / 2, lambda: self._crash(node))

    def complain(self, message: str) -> None:
        """Record an event that must not happen among honest nodes."""
        self.wrong.append(message)

    def skew(self, node: Node) -> int:
        """Return the error of a node's clock in ms."""
        return self._skews[node.key]

    def add_node(self, name: str, key: bytes, teller: Teller | None = None, log: Sequence[Envelope] = ()) -> Node:
        """Create a simulated node, which has the operations in `log`, and is not running yet.

        key: its public key.
        teller: the teller that runs on it, if any.
        """
        node = self.nodes[key] = self._node_class(self, name, key, teller)
        self._skews[key] = self.chance.choice((0, 0, 2_000, -3_600_000, 7_200_000))
        self.memory.nursery.start_soon(node.run, log)
        return node

    def bring(self, node: Node, envelope: Envelope) -> None:
        """Deliver an operation to a node outside the network, and try again until the node is running."""

        def bring() -> None:
            if node.up and node.council is not None and envelope.operation.deps[0] in node.council:
                node.take(envelope)
            else:
                self.timeline.after(5_000, bring)

        bring()

    # --- running ----------------------------------------------------------------------------

    def run(self) -> Report:
        """Run the whole simulation and check the rules that must always hold; raise `InvariantViolation`
        if one is broken.
        """
        with cache_libsodium(), lower_caps(draw_caps(self.seed)), create_folder() as folder:
            try:
                play(folder, self._play, seed=self.seed, budget=self.setting.budget)
            except (BudgetExceeded, NodeFailed) as error:
                raise InvariantViolation(f"seed {self.seed}: {error}") from error
        return self.report

    async def _play(self, memory: MemoryNetwork) -> None:
        self.memory = memory
        self.timeline = Timeline(memory.nursery)
        memory.taps.append(self.network.carry)
        self._found_council()
        self._schedule_events()
        await trio.sleep(self.setting.minutes * 60)
        self._end_faults()
        begin = self.timeline.now
        while not self._has_converged():
            if self.timeline.now - begin > PATIENCE:
                raise InvariantViolation(f"seed {self.seed}: {self._describe_divergence()}")
            await trio.sleep(5)
        self.report.together_after = (self.timeline.now - begin) / 1000
        self._check()
        self._complete_report()

    def _found_council(self) -> None:
        founder = Person("hall")
        charter = create_charter(
            "commune",
            "Mill Lane",
            "to be simulated",
            size={"min": 1, "max": 500, "reason": "a simulation"},
            thresholds={"admission": _LOW_THRESHOLD, "adoption": _LOW_THRESHOLD, "erasure": _LOW_THRESHOLD, "charter": ["more_than", 1, 2],
                        "removal": ["more_than", 1, 2]},
            durations={"motion_epochs": 60},
            rules=[list(ORDINARY_RULES)[-self.seed % len(ORDINARY_RULES)]],  # seed 1 has the newest
        )  # fmt: skip
        world = World(founder, charter, (Teller("hall"),), self.timeline.now)
        self.council = world.council.id
        for hall in HALLS[1:]:
            possession = sign(Person(hall).node_seed, NODE_DOMAIN, node_message(self.council, Teller(hall).node))
            world.say(founder, "node.enrol", {"node": Teller(hall).node, "possession": possession, "addresses": []})
        world.epoch()
        for hall in HALLS:
            node = self.add_node(hall, Teller(hall).node, Teller(hall), world.said)
            node.start()
        self.hall = self.nodes[Teller("hall").node]
        self.people = People(self)
        self.people.add(SimulatedPerson("hall", self.hall))

    def _schedule_events(self) -> None:
        """Schedule all events and faults of the simulation at random times."""
        setting, chance = self.setting, self.chance
        duration = setting.minutes * MINUTE
        for number in range(setting.nodes - len(HALLS)):
            # Some people join while the hall is nearly alone, others when there are many operations.
            at = duration * min(chance.random(), 0.2 + chance.random() * 0.7)
            name, shared = f"person {number}", number % 9 == 8
            self.timeline.after(at, lambda name=name, shared=shared: self.people.come(name, shared))  # type: ignore[misc]  # binds the loop variables
        for _ in range(setting.acts):
            self.timeline.after(duration * max(chance.random(), chance.random()), self.people.act)
        for number in range(setting.cuts):
            # The last cut ends when all faults end.
            at = duration * (number + 0.2 + 0.3 * chance.random()) / setting.cuts
            self.timeline.after(at, lambda: self._cut(chance.randrange(2, 4)))
            if number + 1 < setting.cuts:
                self.timeline.after(at + duration * (0.2 + 0.4 * chance.random()) / setting.cuts, self.network.heal)
        for _ in range(setting.crashes):
            self.timeline.after(duration * (0.02 + 0.98 * chance.random()), self._crash_random_node)
        for _ in range(setting.expulsions):
            self.timeline.after(duration * (0.25 + 0.7 * chance.random()), self.people.expel)
        for _ in range(setting.restores):
            self.timeline.after(duration * (0.3 + 0.4 * chance.random()), self._back_up)

    def _cut(self, parts: int) -> None:
        self.report.cuts += 1
        self.network.cut(parts)

    def _crash_random_node(self) -> None:
        """Crash a node that is writing to disk, or else the next one at which someone writes."""
        if self.chance.random() < 0.5:
            self._pending_crashes += 1
            return
        running = [node for _, node in sorted(self.nodes.items()) if node.up]
        if running:
            self._crash(self.chance.choice([node for node in running if node.writing] or running))

    def _crash(self, node: Node) -> None:
        """Crash a node, and start it again after a while."""
        if node.up:
            self.report.crashes += 1
            self.report.tail_lost += node.crash()
            self.timeline.after(MINUTE * self.chance.uniform(0.05, 3), node.start)

    def _back_up(self) -> None:
        """Copy a node's disk, and restore that copy later."""
        running = [node for _, node in sorted(self.nodes.items()) if node.council is not None and node.teller is None]
        if self.people.silent:
            return
        if not running:
            self.timeline.after(20_000, self._back_up)
            return
        node = self.chance.choice(running)
        backup = node.back_up()
        age = self.setting.minutes * MINUTE * self.chance.uniform(0.05, 0.25)
        self.timeline.after(age, lambda: self._restore(node, backup))

    def _restore(self, node: Node, backup: Backup) -> None:
        """Restore an older copy of a node's disk. Operations written since may be lost, see `_find_lost_operations`."""
        if not node.up:
            self.timeline.after(5_000, lambda: self._restore(node, backup))
            return
        self.report.restores += 1
        self.report.tail_lost += node.crash()
        self.undone |= node.restore(backup)
        self.timeline.after(MINUTE * self.chance.uniform(0.05, 1), node.start)

    def _end_faults(self) -> None:
        """End all faults of the simulation: no one writes, every node is running, and every connection works."""
        self.people.silent = True
        self.network.weather = CALM
        self.network.heal()
        for _, node in sorted(self.nodes.items()):
            node.start()

    # --- invariants -------------------------------------------------------------------------

    def _find_newest_council(self) -> Council:
        """Return the council from a node that knows its latest signed state."""
        councils = [node.council for _, node in sorted(self.nodes.items()) if node.council is not None]
        return max(councils, key=lambda council: council.head.number)

    def _listed(self) -> list[Node]:
        """Return the nodes of the people who are members at the end."""
        return [self.nodes[key] for key in sorted(self._find_newest_council().head.entitled())]

    def _has_converged(self) -> bool:
        """Return whether all members' nodes have equal logs, none is writing to disk,
        and the teller has nothing to do.
        """
        if not all(node.up for node in self.nodes.values()):
            return False
        listed = self._listed()
        newest = self._find_newest_council()
        expected = len(newest), newest.items.fingerprint(0, len(newest))
        for node in listed:
            council = node.council
            if council is None or node.writing or len(council) != expected[0]:
                return False
            if council.items.fingerprint(0, len(council)) != expected[1]:
                return False
        return newest.compose() is None

    def _describe_divergence(self) -> str:
        newest = self._find_newest_council()
        lines = [f"not together {PATIENCE // MINUTE} minutes after the last trouble."]
        for node in self._listed():
            council = node.council
            same = council is not None and list(council.items) == list(newest.items)
            summary = "nothing" if council is None else f"{len(council)} operations, epoch {council.head.number}"
            lines.append(f"{node.name}: {summary}{'' if same else ' (differs)'}")
        return "\n".join(lines)

    def _check(self) -> None:
        listed, newest = self._listed(), self._find_newest_council()
        faults = self.wrong[:5]
        expected = comparable_state(newest)
        envelopes = list(self.hall.engine.service.list_envelopes(self.council))
        fresh = Council.found(envelopes[0])
        assert isinstance(fresh, Council)
        for envelope in envelopes:
            fresh.insert(envelope)
        for name, council in [("a fresh replica", fresh), *[(node.name, node.council) for node in listed]]:
            assert council is not None
            actual = comparable_state(council)
            faults += [f"{name} differs in {key}" for key in expected if actual[key] != expected[key]]
        faults += self._find_lost_operations(newest)
        faults += self._find_leaks(newest)
        faults += [f"the export is invalid: {fault}" for fault in list_export_faults(newest, envelopes)]
        for run in self.memory.nodes:
            faults += [f"{run.folder.name} blocked {self.nodes[peer].name}: {rule}" for peer, rule in run.violations]
        if faults:
            raise InvariantViolation(f"seed {self.seed}: " + "\n".join(faults))

    def _find_lost_operations(self, newest: Council) -> list[str]:
        """Return descriptions of operations that a node had acknowledged as saved, and that are missing in the end.

        If an older copy of that node's disk was restored, this counts only if another member's node had the operation.
        newest: the council at the end.
        """
        entitled = newest.head.entitled()
        received = {operation for key in entitled for operation in self.nodes[key].received}
        return [
            f"{format_operation_id(OperationId(operation))}, acknowledged by {node.name}, is lost"
            for operation, (node, author) in self.acknowledged.items()
            if node.key in entitled and is_enrolled(newest, author) and operation not in newest
            if operation in received or operation not in self.undone
        ]

    def _find_leaks(self, newest: Council) -> list[str]:
        """Describe each node that received an epoch after its owner's removal, or without ever belonging to a member.

        newest: the council at the end.
        """
        listed: dict[bytes, int] = {}  # node -> the last epoch that it may get, which tells it of its removal
        for link in newest.branch.links:
            members = link.members.values()
            for key in [
                *(teller.node for teller in link.tellers),
                *(key for member in members for key in member.nodes),
            ]:
                listed[key] = link.number + 1
        return [
            f"{node.name} read on after it was struck off the roll"
            for key, node in sorted(self.nodes.items())
            if node.council is not None and node.council.head.number > listed.get(key, -1)
        ]

    def _complete_report(self) -> None:
        report, newest = self.report, self._find_newest_council()
        report.nodes = len(self.nodes)
        report.listed = len(self._listed())
        report.members = len(newest.head.members)
        report.operations = len(newest)
        report.epochs = newest.head.number
        report.effects = dict(sorted(Counter(effect["kind"] for _, effect in newest.settled.values()).items()))
        report.acknowledged = len(self.acknowledged)
        report.conversations = sum(len(run.synced_sizes) for run in self.memory.nodes)
        report.broken = self.network.lost["sync"]
        report.messages = dict(sorted(self.network.messages.items()))
        report.bytes = dict(sorted(self.network.sizes.items()))
        report.lost = dict(sorted(self.network.lost.items()))
        envelopes = self.hall.engine.service.list_envelopes(self.council)
        report.log_bytes = sum(len(envelope.encode()) for envelope in envelopes)
        report.digest = newest.digest().hex()
