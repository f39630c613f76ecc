"""A soak test: a council on seven nodes must stay consistent through bad connections, cuts and killed nodes."""

import contextlib
import http.client
import random
import shutil
import signal
import threading
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from itertools import pairwise
from pathlib import Path
from typing import Any

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.home.config import load_config
from folkmoot.engine.storage.store import Store
from folkmoot_protocol.ids import format_node_key, format_operation_id
from tests.network.councils import HALL, all_envelopes, keys_of
from tests.soak.network_links import SimulatedNetwork
from tests.support.councils.small_councils import Person, Teller, World
from tests.support.nodes.node_processes import InvariantError, NodeProcess
from tests.warm_moot import PreloadedMoot

__all__ = ["InvariantError", "Report", "Soak"]

NODES = 7
_PEOPLE = [Person(name) for name in ("Ada", "Ben", "Cyd", "Dov", "Eva", "Fay")]


@dataclass
class Report:
    """The results of a soak test.

    healed: for each round, the seconds from restoring all connections until all nodes held the same operations.
    """

    places: str
    clocks: bool
    rounds: int = 0
    accepted: int = 0
    refused: int = 0
    kills: int = 0
    cuts: int = 0
    leaps: int = 0
    epochs: int = 0
    healed: list[float] = field(default_factory=list)

    def data(self) -> dict[str, Any]:
        """Return the results of the soak test as plain data."""
        return {
            "places": self.places,
            "clocks_apart": self.clocks,
            "rounds": self.rounds,
            "accepted": self.accepted,
            "cut_off": self.refused,
            "kills": self.kills,
            "cuts": self.cuts,
            "clocks_leapt": self.leaps,
            "epochs": self.epochs,
            "slowest_healing_seconds": round(max(self.healed, default=0.0), 1),
        }

    def words(self) -> str:
        """Return the results of the soak test as one line of text."""
        leaps = f"{self.leaps} leaps of clocks" if self.clocks else "no clock put wrong (needs 'faketime')"
        return (
            f"{self.rounds} rounds: {self.accepted} operations accepted, none lost; {self.kills} nodes killed, "
            f"{self.cuts} lines cut, {leaps}; slowest healing {max(self.healed, default=0.0):.1f} s"
        )


class Soak:
    """A soak test of a council on seven real nodes.

    clocks: whether some nodes have clocks that are an hour behind or ahead of the others, and that jump. seed:
    determines everything that does not depend on the machine.
    warm: a `moot` that starts at once, for the members' nodes that have the computer's clock.
    """

    def __init__(
        self, places: SimulatedNetwork, folder: Path, seed: int, *, clocks: bool, warm: PreloadedMoot | None = None
    ) -> None:
        self.report = Report(places.sort, clocks)
        self._places = places
        self._chance = random.Random(seed)
        self._world = World(founder=_PEOPLE[0])
        for number, person in enumerate(_PEOPLE[1:], 1):
            self._world.admit(person, *_PEOPLE[:number])
        self._id = self._world.council.id
        self._acknowledged: set[bytes] = set()
        self._lock = threading.Lock()
        self._clock_offsets = {0: 0, 1: 3600, 2: -3600, 5: 3600} if clocks else {}
        owners: list[Person | Teller] = [HALL, *_PEOPLE]
        self._nodes = [
            NodeProcess(folder / f"node-{n}", keys_of(owners[n]), places, n, self._clock_offsets.get(n))
            for n in range(NODES)
        ]
        for node in self._nodes[1:]:
            if node.place not in self._clock_offsets:
                node.warm = warm
        for node in self._nodes:
            others = [other.place for other in self._nodes if other is not node]
            node.settle(
                places.listens(node.place),
                [f"{places.reaches(node.place, n)}/p2p/{format_node_key(owners[n].node)}" for n in others],
            )

    def run(
        self,
        minutes: float,
        kills: int,
        patience: float,
        tell: Callable[[Report], None] = lambda _: None,
        is_enough: Callable[[Report], bool] = lambda _: False,
    ) -> Report:
        """Run rounds for this many minutes, and until this many nodes have been killed; return the results.

        patience: the seconds after each round within which all nodes must hold the same operations.
        tell: called with the results so far.
        is_enough: whether to stop early, after a round with these results.

        Raises `InvariantError` if an invariant is violated.
        """
        try:
            self._store_council()
            for node in self._nodes:
                node.begin()
            for node in self._nodes:
                node.ready()
            self._heal(patience)
            deadline = time.monotonic() + minutes * 60
            while time.monotonic() < deadline or self.report.kills < kills:
                self._run_round(long=minutes >= 3)
                self._heal(patience)
                self.report.rounds += 1
                tell(self.report)
                if is_enough(self.report):
                    break
            for node in self._nodes:
                self._stop_node(node, signal.SIGTERM)
            self._check_disks()
        finally:
            for node in self._nodes:
                node.end(signal.SIGKILL)
        return self.report

    def _store_council(self) -> None:
        """Store the same council on the disk of every node of the soak test before any of them runs."""
        for node in self._nodes:
            node.hold(all_envelopes(self._world))

    def _run_round(self, *, long: bool) -> None:
        """Run one round: bad connections, perhaps a cut, writers at every node, killed nodes, and jumping clocks.

        long: whether it may take longer than usual.
        """
        chance = self._chance
        self._places.weather(chance)
        if chance.random() < 0.8:
            self._cut()
        stop = threading.Event()
        killed = chance.sample(self._nodes, chance.choice((0, 1, 1, 2)))
        writers = [
            threading.Thread(target=self._write, args=(node, stop, random.Random(chance.random())))
            for node in self._nodes
        ]
        for writer in writers:
            writer.start()
        leaping = chance.sample(sorted(self._clock_offsets), chance.choice((0, 0, 1, 2)) if self._clock_offsets else 0)
        for place in leaping:
            stop.wait(chance.uniform(0, 0.5))
            self._nodes[place].leap(chance.choice((-7200, -90, 30, 700, 86_400)))
            self.report.leaps += 1
        for node in killed:
            stop.wait(chance.uniform(0.3, 2.0))
            self._stop_node(node, signal.SIGKILL)
            self.report.kills += 1
        # Sometimes this is long enough for connections to time out and for back-off delays to grow.
        stop.wait(chance.uniform(20, 60) if long and chance.random() < 0.15 else chance.uniform(0.5, 3.0))
        stop.set()
        for writer in writers:
            writer.join()
        for place in leaping:
            self._nodes[place].leap(self._clock_offsets[place])
        for node in killed:
            node.begin()
        for node in killed:
            node.ready()

    def _stop_node(self, node: NodeProcess, signal_number: signal.Signals) -> None:
        """End a node that must have been running until now, and check that it ends as the signal demands."""
        self._check_alive(node)
        code = node.end(signal_number)
        if code != (0 if signal_number == signal.SIGTERM else -signal_number):
            raise InvariantError(
                f"node {node.place} ended with {code} when it got {signal_number.name}.\n{node.words()}"
            )

    def _check_alive(self, *nodes: NodeProcess) -> None:
        """Raise `InvariantError` if a node has ended by itself."""
        died = [message for node in nodes if (message := node.died()) is not None]
        if died:
            raise InvariantError("\n".join(died))

    def _cut(self) -> None:
        places = list(range(NODES))
        self._chance.shuffle(places)
        parts = self._chance.choice(((3,), (1,), (2, 4), (1, 2, 3)))
        ends = [0, *parts, NODES]
        self._places.cut([places[begin:end] for begin, end in pairwise(ends)])
        self.report.cuts += 1

    def _write(self, node: NodeProcess, stop: threading.Event, chance: random.Random) -> None:
        """Write operations at one node until `stop` is set or the node is killed, and record those that it accepted."""
        who = _PEOPLE[max(0, node.place - 1)]
        away = False
        while not stop.wait(chance.uniform(0, 0.1)):
            act = chance.random() < 0.05
            try:
                if act:
                    away = not away
                    self._say(node, who, "member.absent" if away else "member.return", {}, ())
                else:
                    self._say(node, who, "comment.write", {"on": self._id, "text": 0}, (f"{chance.random()}",))
            except (OSError, http.client.HTTPException):
                with self._lock:
                    self.report.refused += 1
                return  # the node was killed

    def _say(self, node: NodeProcess, who: Person, kind: str, body: dict[str, Any], texts: tuple[str, ...]) -> None:
        operation = node.say(who, self._id, kind, body, texts)
        with self._lock:
            self._acknowledged.add(operation)
            self.report.accepted += 1

    def _heal(self, patience: float) -> None:
        """Restore all connections, and wait until every node holds every accepted operation.

        patience: the longest wait in seconds.
        """
        self._places.cut([list(range(NODES))])
        began = time.monotonic()
        expected = len(self._world.said) + len(self._acknowledged)
        timer = threading.Event()
        while True:
            self._check_alive(*self._nodes)
            try:
                statuses = [node.ask("GET", f"/v1/councils/{format_operation_id(self._id)}") for node in self._nodes]
            except (OSError, http.client.HTTPException) as error:
                self._check_alive(*self._nodes)
                logs = "\n".join(node.words() for node in self._nodes)
                raise InvariantError(f"a node does not answer: {error}\n{logs}") from error
            elapsed = time.monotonic() - began
            if len({status["state_digest"] for status in statuses}) == 1 and all(
                status["operations"] >= expected for status in statuses
            ):
                break
            if elapsed > patience:
                states = [(n, status["operations"], status["epoch"]) for n, status in enumerate(statuses)]
                raise InvariantError(
                    f"after {elapsed:.0f} s the nodes differ (node, operations, epoch): {states}; accepted: {expected}"
                )
            timer.wait(0.1)
        self.report.healed.append(elapsed)
        self.report.epochs = statuses[0]["epoch"]

    def _check_disks(self) -> None:
        """Check that the databases of all nodes hold every accepted operation and shared epoch, and agree."""
        # The teller may sign another epoch just before it stops, which need not reach every node.
        digests: dict[int, bytes] = {}
        for node in self._nodes:
            with contextlib.closing(Store(load_config(node.home).database_path)) as store:
                service = CouncilService(store, lambda: 0, bytes(32))
                service.load()
                council = service.get_council(self._id)
                missing = [id for id in self._acknowledged if id not in council]
                if missing:
                    raise InvariantError(f"{len(missing)} accepted operations are not on the disk of node {node.place}")
                epoch = council.head.number
                if epoch < self.report.epochs:
                    raise InvariantError(f"epoch {self.report.epochs} is not on the disk of node {node.place}")
                if digests.setdefault(epoch, council.digest()) != council.digest():
                    raise InvariantError(f"the disks hold different states at epoch {epoch}")


def can_fake_clocks() -> bool:
    """Whether this machine can give a program its own clock, with the command `faketime`."""
    return shutil.which("faketime") is not None
