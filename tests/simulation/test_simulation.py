"""Tests that simulate a council on up to forty nodes with a bad network, and check that planted faults are found."""

from collections.abc import Callable, Sequence

import pytest

from protocol.log.operation import Envelope
from tests.support.harness.repetitions import covered_by

from .__main__ import main
from .node import Node
from .simulation import InvariantViolation, Simulation, SimulationConfig

SMALL = SimulationConfig(nodes=12, acts=150, cuts=2, crashes=15, restores=1, expulsions=12)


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
    setting = SimulationConfig.of(8, 6)
    first = Simulation(setting, 5).run()
    assert first == Simulation(setting, 5).run()
    assert first.digest != Simulation(setting, 6).run().digest


@pytest.mark.slow
def test_the_command_prints_a_report(capsys: pytest.CaptureFixture[str]) -> None:
    assert main(["--nodes", "8", "--seeds", "2", "--minutes", "4"]) == 0
    lines = capsys.readouterr().out.splitlines()
    assert [line.split(":")[0] for line in lines] == ["seed 1", "seed 2"]
    assert main(["--nodes", "8", "--seeds", "1", "--minutes", "1", "--json"]) == 0
    assert capsys.readouterr().out.startswith('{"seed": 1, ')


# --- planted faults -----------------------------------------------------------------------------


class EarlyAckNode(Node):
    """A faulty node that acknowledges an operation before it is on disk."""

    def take(self, envelopes: Sequence[bytes], source: bytes | None, then: Callable[[], None] = lambda: None) -> None:
        super().take(envelopes, source)
        then()


class NonSyncingNode(Node):
    """A faulty node that never compares its operations with others."""

    def _ask(self, peer: bytes) -> None:
        pass


class UnrestrictedNode(Node):
    """A faulty node that exchanges the council's operations with anyone."""

    def may(self, peer: bytes) -> bool:
        return self.council is not None or super().may(peer)


class NonPruningNode(Node):
    """A faulty node whose log still keeps operations that it should drop after their author has ceased
    to be a member.
    """

    def _insert(self, envelope: Envelope, data: bytes) -> object:
        outcome = super()._insert(envelope, data)
        assert self.council is not None
        self.council.dag.release = lambda rows: None  # type: ignore[method-assign]  # the planted fault
        return outcome


@pytest.mark.long
@pytest.mark.parametrize(
    ("kind", "found"),
    [
        (EarlyAckNode, "is lost"),
        (NonSyncingNode, "not together"),
        (UnrestrictedNode, "read on after it was struck off"),
        # A node that keeps operations that others drop ends in a different state, or still syncs with a removed node.
        (NonPruningNode, "not together|read on after it was struck off"),
    ],
)
def test_a_planted_fault_is_found(kind: type[Node], found: str) -> None:
    def play() -> None:
        for seed in range(1, 13):
            Simulation(SMALL, seed, kind).run()

    with pytest.raises(InvariantViolation, match=found):
        play()
