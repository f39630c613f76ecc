"""Property tests: reading a council's log from disk, in its original order, results in the same council."""

from itertools import takewhile
from random import Random

import pytest
from hypothesis import given
from msgspec.structs import replace

from folkmoot_protocol.council.batch_insert import insert_simple_operations
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.log.batch_decoding import restore_operations
from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.operation_delivery import build_replica, comparable_state, deliver
from tests.support.councils.random_councils import RandomCouncil
from tests.support.harness.strategies import orders, villages


def stored_columns(council: Council) -> list[object]:
    """Return what the log stores about each operation."""
    dag = council.dag
    rows = range(len(dag.ids))
    who = [council.standings.all[dag.standing[row]] for row in rows]
    return [
        (
            dag.ids[row],
            dag.depth[row],
            dag.epoch[row],
            (who[row].key, who[row].role),
            dag.is_kept(row),
            list(dag.deps(row)),
        )
        for row in rows
    ] + [dag.heads(), list(dag.items), sorted(dag.absorbed)]


def insert_in_batches(council: Council, envelopes: list[Envelope], rng: Random) -> list[type]:
    """Insert operations into a council, in batches of random length where possible; return the type of each outcome."""
    outcomes: list[type] = []
    while len(outcomes) < len(envelopes):
        begin = len(outcomes)
        batch = [envelope.operation for envelope in envelopes[begin : begin + rng.randrange(1, 9)]]
        count = insert_simple_operations(council, takewhile(lambda operation: operation.council == council.id, batch))
        assert council.dag.ids[len(council.dag.ids) - count :] == [operation.id for operation in batch[:count]]
        outcomes += [InsertedOperation] * count
        if count < len(batch):
            outcomes.append(type(council.insert(envelopes[len(outcomes)], verified=True)))
    return outcomes


@pytest.mark.slow
@given(villages, orders)
def test_operations_loaded_in_a_batch_give_the_same_council(village: RandomCouncil, order: Random) -> None:
    pool = list(village.pool.values())
    order.shuffle(pool)
    council, batched = build_replica(village.founding), build_replica(village.founding)
    deliver(council, pool)
    envelopes = [village.pool[id] for id in council.dag.ids[1:]]
    saved = restore_operations([(envelope.operation.id, envelope.encode()) for envelope in envelopes])
    assert saved == [replace(envelope.operation, signature=b"") for envelope in envelopes]
    assert set(insert_in_batches(batched, envelopes, order)) <= {InsertedOperation}
    assert comparable_state(batched) == comparable_state(council)
    assert stored_columns(batched) == stored_columns(council)


@pytest.mark.slow
@given(villages, orders)
def test_operations_received_in_a_batch_have_the_same_outcomes(village: RandomCouncil, order: Random) -> None:
    pool = list(village.pool.values())
    order.shuffle(pool)
    council, batched = build_replica(village.founding), build_replica(village.founding)
    envelopes = [*pool, *village.pool.values()]  # the second time, no operation has to wait for later ones
    outcomes = [type(council.insert(envelope, verified=True)) for envelope in envelopes]
    assert insert_in_batches(batched, envelopes, order) == outcomes
    assert comparable_state(batched) == comparable_state(council)
    assert stored_columns(batched) == stored_columns(council)
