from protocol.ids import OperationId
from protocol.log.waiting_operations import WaitingQueue

ANN, BEN = b"ann", b"ben"


def op(n: int) -> OperationId:
    return OperationId(bytes([n]) * 32)


def test_a_waiting_operation_is_released_by_its_last_dependency() -> None:
    waiting = WaitingQueue()
    assert waiting.add(op(9), b"nine", [op(1), op(2)], ANN) == []
    assert op(9) in waiting
    assert len(waiting) == 1
    assert waiting.missing() == {op(1), op(2)}
    assert waiting.arrived(op(1)) == []
    assert waiting.missing() == {op(2)}
    assert waiting.arrived(op(2)) == [(ANN, b"nine")]
    assert len(waiting) == 0
    assert op(9) not in waiting
    assert waiting.missing() == set()


def test_an_operation_that_no_other_needs_releases_nothing() -> None:
    waiting = WaitingQueue()
    waiting.add(op(9), b"nine", [op(1)], ANN)
    assert waiting.arrived(op(7)) == []
    assert len(waiting) == 1


def test_operations_waiting_for_the_same_one_are_released_in_order_of_id() -> None:
    waiting = WaitingQueue()
    for n in (7, 5, 6):
        waiting.add(op(n), bytes([n]), [op(1)], ANN if n == 5 else BEN)
    assert waiting.arrived(op(1)) == [(ANN, b"\5"), (BEN, b"\6"), (BEN, b"\7")]


def test_a_waiting_operation_is_not_missing() -> None:
    waiting = WaitingQueue()
    waiting.add(op(2), b"two", [op(1)], ANN)
    waiting.add(op(3), b"three", [op(2)], ANN)
    assert waiting.missing() == {op(1)}


def test_a_second_copy_changes_nothing() -> None:
    waiting = WaitingQueue(count=1)
    waiting.add(op(2), b"two", [op(1)], ANN)
    assert waiting.add(op(2), b"two", [op(1)], BEN) == []
    assert waiting.arrived(op(1)) == [(ANN, b"two")]


def test_source_over_the_count_limit_loses_its_oldest_operations() -> None:
    waiting = WaitingQueue(count=2)
    waiting.add(op(2), b"two", [op(1)], BEN)
    assert [waiting.add(op(n), bytes([n]), [op(1)], ANN) for n in (3, 4, 5, 6)] == [[], [], [op(3)], [op(4)]]
    assert waiting.arrived(op(1)) == [(BEN, b"two"), (ANN, b"\5"), (ANN, b"\6")]


def test_source_over_the_size_limit_loses_its_oldest_operations() -> None:
    waiting = WaitingQueue(size=100)
    waiting.add(op(2), bytes(100), [op(1)], BEN)
    waiting.add(op(3), bytes(60), [op(1)], ANN)
    waiting.add(op(4), bytes(40), [op(1)], ANN)
    assert waiting.add(op(5), bytes(41), [op(1)], ANN) == [op(3)]
    assert waiting.add(op(6), bytes(101), [op(9)], ANN) == [op(4), op(5), op(6)]
    assert waiting.missing() == {op(1)}
    # Dropped operations no longer count towards the limit.
    assert waiting.add(op(7), bytes(100), [op(1)], ANN) == []


def test_dropping_a_peer_drops_its_waiting_operations() -> None:
    waiting = WaitingQueue()
    waiting.add(op(2), b"two", [op(1)], ANN)
    waiting.add(op(3), b"three", [op(1), op(8)], BEN)
    waiting.add(op(4), b"four", [op(1)], BEN)
    waiting.drop_source(BEN)
    waiting.drop_source(b"nobody")
    assert len(waiting) == 1
    assert waiting.missing() == {op(1)}
    assert waiting.arrived(op(1)) == [(ANN, b"two")]


def test_the_total_is_limited_and_the_peer_with_the_most_loses_first() -> None:
    """A limit for each source would not be enough, because a stranger can have any number of keys."""
    waiting = WaitingQueue(10, 100, 4, 50)
    for n in range(4):
        assert waiting.add(op(n), bytes(10), [op(99)], bytes([n]) if n < 2 else BEN) == []
    assert waiting.add(op(4), bytes(1), [op(99)], ANN) == [op(2)], "the oldest of who has most"
    assert op(0) in waiting
    assert waiting.add(op(5), bytes(40), [op(99)], ANN) == [op(4), op(5)]
    assert [n for n in range(6) if op(n) in waiting] == [0, 1, 3]
    waiting.drop_source(BEN)
    assert waiting.add(op(6), bytes(25), [op(99)], ANN) == [], "what was dropped is counted no more"
