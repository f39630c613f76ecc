"""Run the soak test briefly; `make soak` runs it for as long as you like."""

import logging
from pathlib import Path

import pytest

from tests.support.harness.repetitions import covered_by, repetitions
from tests.warm_moot import PreloadedMoot

from .network_links import can_use_namespaces, create_namespaces, create_proxies
from .soak import NODES, Report, Soak, can_fake_clocks

PATIENCE = 240.0
"""The time, in seconds, after which a node that lacks operations is a fault.

`make soak`, on an idle computer, measures how soon nodes are equal again.
"""


def has_met_every_fault(report: Report) -> bool:
    """Return whether each kind of fault has occurred, and the council has done some work."""
    has_leapt = report.leaps > 0 or not report.clocks
    return has_leapt and report.kills > 0 and report.cuts > 0 and report.accepted > 50 and report.epochs > 6


ENDS = {"each fault once": (2.5, has_met_every_fault), "a whole minute": (1.0, lambda _: False)}
"""The most minutes of a run, and what ends it earlier. On a busy computer, one round can take a minute."""


@covered_by(
    "tests/network/test_killed_nodes.py::test_a_node_that_is_killed_while_it_writes_loses_nothing_that_it_acknowledged",
    "tests/network/test_demo.py::test_five_nodes_decide_after_a_partition_and_a_killed_node",
    "tests/simulation/test_simulation.py::test_twelve_nodes_converge_to_one_state",
)
@pytest.mark.parametrize("length", repetitions(ENDS, quick=0, long=1))
@pytest.mark.slow
@pytest.mark.long
def test_seven_nodes_on_bad_connections_lose_no_accepted_operation(
    tmp_path: Path, real_time_moot: PreloadedMoot, length: str
) -> None:
    minutes, is_enough = ENDS[length]
    network = create_namespaces if can_use_namespaces() else create_proxies
    with network(NODES) as places:
        soak = Soak(places, tmp_path, 1, clocks=can_fake_clocks(), warm=real_time_moot)
        report = soak.run(minutes, 1, PATIENCE, is_enough=is_enough)
    logging.getLogger(__name__).info("%s", report.data())
    assert report.rounds
    assert report.kills
    assert report.cuts
    assert report.accepted > 50
    assert report.epochs > 6
