"""Property tests: nodes keep the same operations, whether they received everything or only what other
nodes had kept.
"""

from random import Random

import pytest
from hypothesis import given

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.operation_delivery import build_replica, closure, comparable_state
from tests.support.councils.random_councils import RandomCouncil
from tests.support.harness.strategies import orders, villages


def apply_retention(village: RandomCouncil, envelopes: list[Envelope]) -> tuple[Council, list[Envelope]]:
    """Return the council that results from these operations, and those of them that its log keeps."""
    council = build_replica(village.founding, envelopes)
    dag = council.dag
    kept = [e for e in envelopes if e.operation.id in council and dag.is_kept(dag.rows[e.operation.id])]
    return council, kept


def pick_subset(village: RandomCouncil, order: Random) -> list[Envelope]:
    """Return some of the random council's operations and everything that they build on, in random order."""
    pool = list(village.pool.values())
    tips = order.sample(pool, order.randint(1, len(pool)))
    part = closure(pool, [tip.operation.id for tip in tips])
    order.shuffle(part)
    return part


def union(a: list[Envelope], b: list[Envelope]) -> list[Envelope]:
    return list({envelope.operation.id: envelope for envelope in a + b}.values())


@pytest.mark.slow
@given(villages, orders)
def test_merging_kept_logs_keeps_the_same_operations(village: RandomCouncil, order: Random) -> None:
    a, b = pick_subset(village, order), pick_subset(village, order)
    whole, kept = apply_retention(village, union(a, b))
    parts, kept_of_kept = apply_retention(
        village, union(apply_retention(village, a)[1], apply_retention(village, b)[1])
    )
    assert {e.operation.id for e in kept} == {e.operation.id for e in kept_of_kept}
    assert comparable_state(parts) == comparable_state(whole)


@pytest.mark.slow
@given(villages, orders)
def test_an_operation_is_kept_if_an_author_with_standing_refers_to_it(village: RandomCouncil, order: Random) -> None:
    """The test computes from the finished council, in the simplest way, which operations must be kept."""
    envelopes = pick_subset(village, order)
    council, kept = apply_retention(village, envelopes)
    dag, standings = council.dag, council.standings.all
    entered = [e for e in envelopes if e.operation.id in council]
    carriers: dict[int, bytes] = {}
    requests: dict[bytes, list[bytes]] = {}
    roots: set[bytes] = set()
    for envelope in entered:
        operation = envelope.operation
        row = dag.rows[operation.id]
        if operation.kind == "council.epoch":
            number = operation.body["number"]
            carriers[number] = min(operation.id, carriers.get(number, operation.id))
        if operation.kind == "council.request":
            requests.setdefault(operation.deps[0], []).append(operation.id)
        elif standings[dag.standing[row]].until is None:
            roots.add(operation.id)
    for invitation, asked in requests.items():
        row = dag.rows[invitation]
        until = standings[dag.standing[row]].until
        if until is None or dag.absorbed[row] <= until:
            uses = village.pool[invitation].operation.body["uses"]
            roots.update(sorted(asked)[:uses])
    roots.update(carriers.values())
    assert {e.operation.id for e in kept} == {e.operation.id for e in closure(entered, roots)}
