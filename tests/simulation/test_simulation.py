"""Tests that simulate a council on up to forty nodes with a bad network, and check that planted faults are found."""

from collections.abc import Callable, Sequence

import pytest

from folkmoot.engine.councils.operation_observers import StoredOperation
from folkmoot_protocol.log.operation import Envelope
from tests.support.harness.repetitions import covered_by
from tests.support.replication.memory_node import MemoryNode

from .__main__ import main
from .member_actions import enrol_device, revoke_device, write_comment
from .network import CALM
from .node import Node
from .people import Actor, SimulatedPerson
from .simulation import InvariantViolation, Simulation, SimulationConfig

SMALL = SimulationConfig(nodes=12, acts=150, cuts=2, crashes=15, restores=1, expulsions=20)


@pytest.mark.long
def test_twelve_nodes_converge_to_one_state() -> None:
    report = Simulation(SMALL, 1).run()
    # The network was bad enough for faults to appear.
    assert report.cuts == 2
    assert report.crashes > 5
    assert report.restores > 0
    assert report.tail_lost > 0
    assert report.effects.get("remove", 0) + report.effects.get("rekey", 0) > 2
    assert report.lost["push"] > 10
    assert report.broken > 0
    assert report.effects["admit"] > 5


@covered_by("tests/simulation/test_simulation.py::test_twelve_nodes_converge_to_one_state")
@pytest.mark.parametrize("seed", [1, 2])
def test_forty_nodes_converge_to_one_state(seed: int) -> None:
    report = Simulation(SimulationConfig.of(40), seed).run()
    # The network was bad enough for faults to appear.
    assert report.listed > 25
    assert report.operations > 200
    assert report.epochs > 10
    assert report.cuts == 4
    assert report.crashes > 10
    assert report.restores > 1
    assert report.tail_lost > 0
    assert report.effects.get("remove", 0) + report.effects.get("rekey", 0) > 2
    assert report.lost["push"] > 100
    assert report.broken > 10
    assert report.effects["admit"] > 25


@pytest.mark.long
def test_same_seed_gives_same_report() -> None:
    setting = SimulationConfig.of(5, 3)
    first = Simulation(setting, 5).run()
    assert first == Simulation(setting, 5).run()
    assert first.digest != Simulation(setting, 6).run().digest


@pytest.mark.slow
def test_the_command_prints_a_report(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["--nodes", "5", "--seeds", "2", "--minutes", "1"]) == 0
    lines = capsys.readouterr().out.splitlines()
    assert [line.split(":")[0] for line in lines] == ["seed 1", "seed 2"]
    assert main(["--nodes", "5", "--seeds", "1", "--minutes", "1", "--json"]) == 0
    assert capsys.readouterr().out.startswith('{"seed": 1, ')


# --- planted faults -----------------------------------------------------------------------------


class EarlyAckNode(Node):
    """A faulty node that acknowledges an operation before it is on disk."""

    def take(self, envelope: Envelope, then: Callable[[], None] = lambda: None) -> None:
        super().take(envelope)
        then()


class NonSyncingNode(Node):
    """A faulty node that never compares its operations with others."""

    def _attach(self, engine: MemoryNode) -> None:
        super()._attach(engine)
        engine.syncer._ask = self._skip_sync

    async def _skip_sync(self, *_: object) -> None:
        pass


class UnrestrictedNode(Node):
    """A faulty node that exchanges the council's operations with anyone."""

    def _attach(self, engine: MemoryNode) -> None:
        super()._attach(engine)
        engine.service.may_read = lambda council, node: True


class NonPruningNode(Node):
    """A faulty node whose log still keeps operations that it should drop after their author has ceased
    to be a member.
    """

    def handle_saved(self, arrivals: Sequence[StoredOperation]) -> None:
        super().handle_saved(arrivals)
        self.council.dag.release = lambda rows: None


@pytest.mark.long
@pytest.mark.parametrize(
    ("kind", "found"),
    [
        (EarlyAckNode, "is lost"),
        (NonSyncingNode, "not together"),
        (UnrestrictedNode, "read on after it was struck off"),
    ],
)
def test_a_planted_fault_is_found(kind: type[Node], found: str) -> None:
    setting = SimulationConfig(nodes=9, minutes=10, acts=60, cuts=1, crashes=6, restores=0, expulsions=8)

    def play() -> None:
        for seed in range(1, 13):
            Simulation(setting, seed, kind).run()

    with pytest.raises(InvariantViolation, match=found):
        play()


class RevokedDeviceSimulation(Simulation):
    """A simulation whose last operation is by a revoked device, at a node that has not heard of the revocation."""

    def _schedule_events(self) -> None:
        people = self.people
        (founder,) = people.everybody
        barn = next(node for node in self.nodes.values() if node.name == "barn")

        def write_at_barn() -> None:
            voice = people.voice(SimulatedPerson(founder.name, barn))
            (revoked,) = voice.member.devices - people.voice(founder).member.devices
            write_comment(people, Actor(voice.who, voice.council, voice.member, people.devices[revoked]))

        self.timeline.after(1_000, lambda: enrol_device(people, people.voice(founder)))
        self.timeline.after(90_000, lambda: self.network.part([barn.key]))
        self.timeline.after(91_000, lambda: revoke_device(people, people.voice(founder)))
        self.timeline.after(170_000, write_at_barn)


@pytest.mark.long
def test_a_node_that_keeps_what_others_drop_is_found() -> None:
    setting = SimulationConfig(nodes=3, minutes=3, weather=CALM)
    RevokedDeviceSimulation(setting, 1).run()
    with pytest.raises(InvariantViolation, match="not together"):
        RevokedDeviceSimulation(setting, 1, NonPruningNode).run()
