"""Property tests: a council restored from the cache equals the original, and continues in the same way."""

from random import Random

import pytest
from hypothesis import given

from folkmoot.engine.councils.state_cache import pack_state, unpack_state
from tests.property.test_batch_insert import stored_columns
from tests.support.councils.operation_delivery import build_replica, comparable_state, deliver
from tests.support.councils.random_councils import RandomCouncil
from tests.support.harness.strategies import orders, villages


@pytest.mark.slow
@given(villages, orders)
def test_a_restored_state_continues_like_an_uninterrupted_one(village: RandomCouncil, order: Random) -> None:
    pool = list(village.pool.values())
    order.shuffle(pool)
    first = order.randrange(len(pool) + 1)
    council = build_replica(village.founding, pool[:first])
    again, rows = unpack_state(pack_state(council, range(first)))
    assert list(rows) == list(range(first))
    assert stored_columns(again) == stored_columns(council)
    # Operations that were waiting are not in the cache; they are delivered once more, as after a start.
    deliver(again, pool)
    deliver(council, pool)
    assert comparable_state(again) == comparable_state(council)
    assert stored_columns(again) == stored_columns(council)
