"""Property test: submitting operations in batches of any size has the same result as submitting them singly."""

from pathlib import Path
from random import Random
from tempfile import TemporaryDirectory

import pytest
import trio
from hypothesis import given

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import Outcome
from folkmoot.engine.storage.store import Store
from tests.support.councils.operation_delivery import comparable_state
from tests.support.councils.random_councils import RandomCouncil
from tests.support.councils.small_councils import wire
from tests.support.harness.strategies import orders, villages

PEER = bytes(32)


def split_randomly(operations: list[bytes], rng: Random) -> list[list[bytes]]:
    """Split a list of operations into pieces of random length."""
    cuts = sorted(rng.randrange(len(operations) + 1) for _ in range(rng.randrange(6)))
    return [operations[begin:end] for begin, end in zip([0, *cuts], [*cuts, None], strict=True)]


async def submit_batches(
    path: Path, founding: bytes, batches: list[list[bytes]], source: bytes | None
) -> list[Outcome]:
    """Submit batches of operations to a new node with its database at `path`, and return the outcome of each operation.

    source: the peer that sent them, or None if the node's own members wrote them.
    """
    service = CouncilService(Store(path), lambda: 0, bytes(32))
    await service.submit([founding])
    outcomes = []
    for batch in batches:
        outcomes += await service.submit(batch, source)
    return outcomes


def load_state(path: Path, village: RandomCouncil) -> tuple[object, object]:
    """Return the council and the operations that a node loads from the database at `path` when it starts."""
    service = CouncilService(Store(path), lambda: 0, bytes(32))
    service.load()
    council = service.get_council(village.founding.operation.id)
    operations = [envelope.encode() for envelope in service.list_envelopes(council.id)]
    return comparable_state(council), operations


@pytest.mark.slow
@given(villages, orders)
def test_batches_give_the_same_result_as_single_operations(village: RandomCouncil, order: Random) -> None:
    """Both the outcomes and the stored data must be equal."""
    operations = [wire(envelope) for envelope in village.pool.values()]
    order.shuffle(operations)
    operations += order.sample(operations, len(operations) // 4)  # some arrive twice
    source = order.choice([PEER, None])
    founding = wire(village.founding)
    with TemporaryDirectory() as folder:
        together, single = Path(folder) / "together.db", Path(folder) / "single.db"
        outcomes = trio.run(submit_batches, together, founding, split_randomly(operations, order), source)
        assert outcomes == trio.run(submit_batches, single, founding, [[data] for data in operations], source)
        assert load_state(together, village) == load_state(single, village)
