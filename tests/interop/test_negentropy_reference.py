"""Compare every byte that our Negentropy sends with the reference's, as initiator and as responder, with any frame
limit.
"""

from collections.abc import Iterator
from random import Random
from typing import Any

import pytest

from folkmoot_protocol.log.reconciliation import MIN_FRAME, Reconciliation
from folkmoot_protocol.log.sorted_items import SortedItems
from tests.support.harness.repetitions import repetitions
from tests.unit.log.test_reconciliation import NOTHING, VECTORS, full_frame, vector_items, vector_name

from .negentropy_reference import LARGEST_TIMESTAMP, Reference, ReferenceUnavailable, install

# In one group, the reference is started once.
pytestmark = [pytest.mark.long, pytest.mark.oracle, pytest.mark.xdist_group("negentropy")]

Pair = tuple[int, bytes]


@pytest.fixture(scope="module")
def reference() -> Iterator[Reference]:
    try:
        packages = install()
    except ReferenceUnavailable as missing:
        pytest.skip(str(missing))
    with Reference(packages) as running:
        yield running


def exchange(
    reference: Reference, sides: tuple[list[Pair], list[Pair]], limits: tuple[int, int], by: str = "reference"
) -> int:
    """Let two sides with our Negentropy find their differences, and compare each message with the reference's.

    sides: the items of each side.
    limits: the largest message of each side, in bytes.
    by: the implementation to compare with.

    Return the number of messages.
    """
    initiator = Reconciliation(SortedItems(sides[0]), True, limits[0])
    responder = Reconciliation(SortedItems(sides[1]), False, limits[1])
    requests: list[bytes | None] = [initiator.initiate()]
    replies: list[bytes] = []
    have: list[bytes] = []
    need: list[bytes] = []
    while (message := requests[-1]) is not None:
        reply = responder.receive(message).reply
        assert reply is not None
        replies.append(reply)
        step = initiator.receive(reply)
        have += step.have
        need += step.need
        requests.append(step.reply)
    for name, pairs in zip(("ours", "theirs"), sides, strict=True):
        reference.load(name, pairs)
    first = reference.replay("ours", initiator=True, limit=limits[0], messages=replies, by=by)
    assert first.replies == requests
    assert (first.have, first.need) == (have, need)
    if by == "reference":
        sent = [message for message in requests if message is not None]
        assert reference.replay("theirs", initiator=False, limit=limits[1], messages=sent).replies == replies
    return len(requests)


def draw_item_sets(random: Random) -> tuple[list[Pair], list[Pair]]:
    """Return random sets of items for two sides, which have most of them in common."""
    size = random.choice((0, 1, 15, 31, 32, 33, 200, 1000, 3000))
    spread = random.choice((1, 3, size + 1, LARGEST_TIMESTAMP + 1))
    prefix = bytes(random.choice((0, 0, 1, 3, 29)))
    ids = {prefix + random.randbytes(32 - len(prefix)) for _ in range(size)}
    pool = sorted((random.randrange(spread), id) for id in sorted(ids))
    shares = random.choice(((1, 1), (1, 0.9), (0.9, 1), (0.99, 0.99), (0.5, 0.5), (0, 1), (1, 0)))
    ends = random.choice(((1, 1), (1, 1), (0.5, 1), (1, 0.5), (0.9, 0.3)))
    ours, theirs = (
        [pair for pair in pool[: int(len(pool) * end)] if random.random() < share]
        for share, end in zip(shares, ends, strict=True)
    )
    return ours, theirs


@pytest.mark.parametrize("seeds", repetitions([range(15), range(15, 200)], quick=0, long=1))
def test_transcripts_are_byte_for_byte_those_of_the_reference(reference: Reference, seeds: range) -> None:
    for seed in seeds:
        random = Random(seed)
        limits = (0, 0) if random.random() < 0.3 else (random.randint(MIN_FRAME, 8000), random.choice((0, MIN_FRAME)))
        exchange(reference, draw_item_sets(random), limits)


@pytest.mark.parametrize("seeds", repetitions([range(15), range(15, 50)], quick=0, long=1))
def test_second_implementation_accepts_our_messages(reference: Reference, seeds: range) -> None:
    for seed in seeds:
        random = Random(1000 + seed)
        limits = random.choice(((0, 0), (MIN_FRAME, 0), (6000, MIN_FRAME)))
        exchange(reference, draw_item_sets(random), limits, by="nostr-tools")


@pytest.mark.slow
def test_large_logs_are_reconciled_within_frame_limits(reference: Reference) -> None:
    random = Random(7)
    pool = sorted((number // 3, random.randbytes(32)) for number in range(50_000))
    ours = [pair for pair in pool if random.random() < 0.99]
    theirs = [pair for pair in pool if random.random() < 0.99]
    assert exchange(reference, (ours, theirs), (60_000, 500_000)) > 3


def has_small_timestamps(vector: dict[str, Any]) -> bool:
    parts = [*vector["initiator"]["items"], *vector["responder"]["items"]]
    return all(part.get("timestamp", 0) <= LARGEST_TIMESTAMP for part in parts)


@pytest.mark.parametrize(
    "vector", [vector for vector in VECTORS["exchanges"] if has_small_timestamps(vector)], ids=vector_name
)
def test_reference_sends_the_same_bytes_for_the_vectors(reference: Reference, vector: dict[str, Any]) -> None:
    one, other = vector["initiator"], vector["responder"]
    exchange(
        reference,
        (vector_items(one["items"]), vector_items(other["items"])),
        (one["frame_limit"], other["frame_limit"]),
    )


def test_only_the_last_fingerprint_of_a_full_frame_differs_from_the_reference(reference: Reference) -> None:
    """If the last answer exceeds the frame limit, our Negentropy sends a fingerprint where the reference sends an empty
    one.
    """
    items, _, question, limit = full_frame()
    reference.load("ours", items)
    ours = Reconciliation(items, True, limit).receive(question).reply
    theirs = reference.replay("ours", initiator=True, limit=limit, messages=[question]).replies[1]
    assert ours is not None
    assert theirs is not None
    assert ours[:-16] == theirs[:-16]
    assert theirs[-16:] == NOTHING
    assert ours[-16:] == items.fingerprint(13 * 32, 14 * 32)
