"""How long overtime lasts, and what a close shows of it."""

from folkmoot_protocol.council.voting.overtime import compute_late_end, compute_overtime
from tests.support.councils.small_councils import small_charter


def test_a_late_end_lies_between_two_seconds_and_the_overtime_of_a_sole_teller():
    for tellers, extensions, limits in ("1", 3, [180_000, 900_000]), ("1", 0, [0, 0]), ("4", 3, [0, 0]):
        charter = small_charter(tellers=tellers, durations={"extension": 60, "extensions": extensions})
        assert [compute_overtime(charter, at_assembly=one) for one in (False, True)] == limits
        assert compute_overtime(charter, at_assembly=False, is_lot=True) == 0
    ends = [compute_late_end(10_000, closed_at, 5000) for closed_at in (9999, 12_000, 12_001, 99_000)]
    assert ends == [None, None, 12_001, 15_000]
    assert compute_late_end(10_000, 99_000, 0) is None
