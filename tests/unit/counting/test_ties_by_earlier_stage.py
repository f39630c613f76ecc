from folkmoot_protocol.counting.ties_by_earlier_stage import list_distinct_stages, narrow_by_stages

STAGES = ((5, 5, 4, 9), (6, 6, 6, 0), (7, 7, 7, 0))


def test_the_most_recent_difference_decides() -> None:
    assert narrow_by_stages([0, 2], STAGES, highest=True) == [0]
    assert narrow_by_stages([0, 2], STAGES, highest=False) == [2]


def test_remaining_ties_are_compared_at_earlier_stages() -> None:
    assert narrow_by_stages([2, 1, 0], STAGES, highest=True) == [0, 1]
    assert narrow_by_stages([0, 1, 3], STAGES, highest=True) == [0, 1]
    assert narrow_by_stages([0, 1], (), highest=True) == [0, 1]


def test_repeated_stages_are_left_out() -> None:
    assert list_distinct_stages(STAGES, [2, 0]) == ((5, 4), (6, 6), (7, 7))
    assert list_distinct_stages(STAGES + STAGES[2:], {0, 2}) == list_distinct_stages(STAGES, [0, 2])
