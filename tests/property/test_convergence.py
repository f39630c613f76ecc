"""Property tests: any set of operations, in any order, gives the same council."""

from random import Random

import pytest
from hypothesis import given

from folkmoot_protocol.council.operation_outcomes import InsertOutcome, RefusedOperation, RivalEpoch
from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.council_steps import STEPS, play_steps
from tests.support.councils.operation_delivery import build_replica, comparable_state, deliver
from tests.support.councils.random_councils import RandomCouncil
from tests.support.harness.strategies import orders, villages

pytestmark = pytest.mark.slow


def label_outcomes(village: RandomCouncil, outcomes: dict[bytes, InsertOutcome]) -> dict[bytes, str]:
    """Return a label for the outcome of each operation. All refused epochs get the same label.

    An invalid epoch that the tellers signed is refused for its effects if it arrives before the valid one, and
    otherwise as its rival.
    """
    labels = {}
    for id, outcome in outcomes.items():
        if isinstance(outcome, RefusedOperation | RivalEpoch) and village.pool[id].operation.kind == "council.epoch":
            labels[id] = "out"
        elif isinstance(outcome, RefusedOperation):
            labels[id] = outcome.refusal.rule
        else:
            labels[id] = type(outcome).__name__
    return labels


@given(villages, orders)
def test_order_and_duplicates_do_not_matter(village: RandomCouncil, order: Random) -> None:
    pool = list(village.pool.values())
    council = build_replica(village.founding)
    outcomes = deliver(council, pool, verified=False)
    expected = comparable_state(council)
    for _ in range(2):
        shuffled = pool + order.sample(pool, len(pool) // 3)
        order.shuffle(shuffled)
        other = build_replica(village.founding)
        assert label_outcomes(village, deliver(other, shuffled)) == label_outcomes(village, outcomes)
        assert comparable_state(other) == expected


@given(villages, orders)
def test_nodes_converge_after_exchanging_operations_in_any_pattern(village: RandomCouncil, order: Random) -> None:
    pool = list(village.pool.values())
    expected = comparable_state(build_replica(village.founding, pool))
    nodes = [build_replica(village.founding) for _ in range(2)] + village.sites[1:]
    received: list[dict[bytes, Envelope]] = [{} for _ in nodes]
    for envelope in pool:
        for index in order.sample(range(len(nodes)), order.choice((1, 1, 2))):
            received[index][envelope.operation.id] = envelope
    for index, node in enumerate(nodes):
        deliver(node, received[index].values())
    # Random pairs exchange what they have received, and then everyone does so in a ring.
    meetings = [order.sample(range(len(nodes)), 2) for _ in range(4)]
    ring = [[index, (index + 1) % len(nodes)] for index in range(len(nodes))] * 2
    for sender, receiver in meetings + ring:
        received[receiver] |= received[sender]
        envelopes = list(received[receiver].values())
        order.shuffle(envelopes)
        deliver(nodes[receiver], envelopes)
    for node in nodes:
        assert comparable_state(node) == expected


@given(villages)
def test_council_rebuilt_from_its_kept_operations_is_equal(village: RandomCouncil) -> None:
    council = build_replica(village.founding, village.pool.values())
    kept = [
        envelope for id, envelope in village.pool.items() if id in council and council.dag.is_kept(council.dag.rows[id])
    ]
    again = build_replica(village.founding, kept)
    assert comparable_state(again) == comparable_state(council)
    assert len(again.dag.limbo) == 0


WANTED = {"admit", "remove", "leave", "rekey", "charter", "tellers", "adopt", "erase", "lapse", "decision"}
WANTED |= {"absent", "return", "enrol-device", "revoke-device", "enrol-node", "revoke-node", "limbo"}


@pytest.mark.long
def test_random_villages_produce_every_kind_of_effect() -> None:
    """Otherwise the tests that use random councils would not cover every kind of effect."""
    seen: set[str] = set()
    order = Random(1)
    for _ in range(200):
        numbers = [[order.randrange(256) for _ in range(3)] for _ in range(60)]
        village = play_steps(
            [(order.randrange(len(STEPS)), order.randrange(4) % 3, who, what, how) for who, what, how in numbers]
        )
        council = build_replica(village.founding, village.pool.values())
        for link in council.branch.links:
            seen |= {effect["kind"] for effect in link.effects}
        if council.dag.limbo:
            seen.add("limbo")
        if seen >= WANTED:
            return
    assert seen >= WANTED
