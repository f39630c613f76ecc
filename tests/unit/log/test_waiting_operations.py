from folkmoot_protocol.ids import OperationId
from folkmoot_protocol.log.waiting_operations import WaitingQueue

ANN, BEN = b"ann", b"ben"


def operation_id(n: int) -> OperationId:
    return OperationId(bytes([n]) * 32)


def test_a_waiting_operation_is_released_by_its_last_dependency() -> None:
    waiting = WaitingQueue()
    assert waiting.add(operation_id(9), b"nine", [operation_id(1), operation_id(2)], ANN) == []
    assert operation_id(9) in waiting
    assert len(waiting) == 1
    assert waiting.missing() == {operation_id(1), operation_id(2)}
    assert waiting.arrived(operation_id(1)) == []
    assert waiting.missing() == {operation_id(2)}
    assert waiting.arrived(operation_id(2)) == [(ANN, b"nine")]
    assert len(waiting) == 0
    assert operation_id(9) not in waiting
    assert waiting.missing() == set()


def test_an_operation_that_no_other_needs_releases_nothing() -> None:
    waiting = WaitingQueue()
    waiting.add(operation_id(9), b"nine", [operation_id(1)], ANN)
    assert waiting.arrived(operation_id(7)) == []
    assert len(waiting) == 1


def test_operations_waiting_for_the_same_one_are_released_in_order_of_id() -> None:
    waiting = WaitingQueue()
    for n in (7, 5, 6):
        waiting.add(operation_id(n), bytes([n]), [operation_id(1)], ANN if n == 5 else BEN)
    assert waiting.arrived(operation_id(1)) == [(ANN, b"\5"), (BEN, b"\6"), (BEN, b"\7")]


def test_a_waiting_operation_is_not_missing() -> None:
    waiting = WaitingQueue()
    waiting.add(operation_id(2), b"two", [operation_id(1)], ANN)
    waiting.add(operation_id(3), b"three", [operation_id(2)], ANN)
    assert waiting.missing() == {operation_id(1)}


def test_a_second_copy_changes_nothing() -> None:
    waiting = WaitingQueue(count=1)
    waiting.add(operation_id(2), b"two", [operation_id(1)], ANN)
    assert waiting.add(operation_id(2), b"two", [operation_id(1)], BEN) == []
    assert waiting.arrived(operation_id(1)) == [(ANN, b"two")]


def test_source_over_the_count_limit_loses_its_oldest_operations() -> None:
    waiting = WaitingQueue(count=2)
    waiting.add(operation_id(2), b"two", [operation_id(1)], BEN)
    assert [waiting.add(operation_id(n), bytes([n]), [operation_id(1)], ANN) for n in (3, 4, 5, 6)] == [
        [],
        [],
        [operation_id(3)],
        [operation_id(4)],
    ]
    assert waiting.arrived(operation_id(1)) == [(BEN, b"two"), (ANN, b"\5"), (ANN, b"\6")]


def test_source_over_the_size_limit_loses_its_oldest_operations() -> None:
    waiting = WaitingQueue(size=100)
    waiting.add(operation_id(2), bytes(100), [operation_id(1)], BEN)
    waiting.add(operation_id(3), bytes(60), [operation_id(1)], ANN)
    waiting.add(operation_id(4), bytes(40), [operation_id(1)], ANN)
    assert waiting.add(operation_id(5), bytes(41), [operation_id(1)], ANN) == [operation_id(3)]
    assert waiting.add(operation_id(6), bytes(101), [operation_id(9)], ANN) == [
        operation_id(4),
        operation_id(5),
        operation_id(6),
    ]
    assert waiting.missing() == {operation_id(1)}
    # Dropped operations no longer count towards the limit.
    assert waiting.add(operation_id(7), bytes(100), [operation_id(1)], ANN) == []


def test_dropping_a_peer_drops_its_waiting_operations() -> None:
    waiting = WaitingQueue()
    waiting.add(operation_id(2), b"two", [operation_id(1)], ANN)
    waiting.add(operation_id(3), b"three", [operation_id(1), operation_id(8)], BEN)
    waiting.add(operation_id(4), b"four", [operation_id(1)], BEN)
    waiting.drop_source(BEN)
    waiting.drop_source(b"nobody")
    assert len(waiting) == 1
    assert waiting.missing() == {operation_id(1)}
    assert waiting.arrived(operation_id(1)) == [(ANN, b"two")]


def test_the_total_is_limited_and_the_peer_with_the_most_loses_first() -> None:
    """A limit for each source would not be enough, because a stranger can have any number of keys."""
    waiting = WaitingQueue(10, 100, 4, 50)
    for n in range(4):
        assert waiting.add(operation_id(n), bytes(10), [operation_id(99)], bytes([n]) if n < 2 else BEN) == []
    assert waiting.add(operation_id(4), bytes(1), [operation_id(99)], ANN) == [operation_id(2)], (
        "the oldest of who has most"
    )
    assert operation_id(0) in waiting
    assert waiting.add(operation_id(5), bytes(40), [operation_id(99)], ANN) == [operation_id(4), operation_id(5)]
    assert [n for n in range(6) if operation_id(n) in waiting] == [0, 1, 3]
    waiting.drop_source(BEN)
    assert waiting.add(operation_id(6), bytes(25), [operation_id(99)], ANN) == [], "what was dropped is counted no more"


def test_many_small_operations_do_not_displace_a_few_large_ones() -> None:
    queue = WaitingQueue(all_count=6)
    queue.add(b"large", bytes(1000), [b"dep"], b"honest")
    for number in range(20):
        queue.add(bytes([number]), b"x", [b"dep"], bytes([number % 2]))
    assert b"large" in queue
    assert len(queue) == 6
