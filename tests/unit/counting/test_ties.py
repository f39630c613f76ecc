"""Tests of ties that are decided outside a voting rule: by a fixed order, by lot, and with every possible outcome."""

from collections import Counter
from hashlib import sha256

import pytest

from folkmoot_protocol.counting import ties
from folkmoot_protocol.counting.elections import DecidedTie, Result, Ties
from folkmoot_protocol.counting.ties import (
    LISTED_ORDER,
    ByLot,
    ByOrder,
    Decider,
    Draws,
    RandomStream,
    Settlement,
    add_all_outcomes,
    compute_lot_seed,
    fill_seats,
    settle_ties,
)
from folkmoot_protocol.errors import Malformed


def test_fixed_order_elects_the_first_and_excludes_the_last() -> None:
    order = ByOrder(((4,), (1, 2), (0,)))
    assert order.pick((0, 1, 4), round=0, purpose="elect", favours=True) == 4
    assert order.pick((0, 1, 4), round=0, purpose="exclude", favours=False) == 0
    assert order.pick((1, 3, 5), round=0, purpose="exclude", favours=False) == 5
    assert order.pick((1, 2), round=0, purpose="elect", favours=True) == 1
    assert LISTED_ORDER.pick((1, 2), round=0, purpose="exclude", favours=False) == 2


def test_lot_decides_ties_that_the_fixed_order_leaves() -> None:
    seed = b"seed"
    order = ByOrder(((1, 2, 3),), then=ByLot(seed))
    drawn = ByLot(seed).pick((1, 2, 3), round=2, purpose="elect", favours=True)
    assert order.pick((0, 1, 2, 3), round=2, purpose="elect", favours=True) == drawn
    assert order.pick((0, 1, 2), round=2, purpose="exclude", favours=False) == 0


def test_a_lot_depends_on_the_seed_and_the_question_alone() -> None:
    def draw(seed: bytes, among: tuple[int, ...], round: int, purpose: str) -> int:
        return ByLot(seed).pick(among, round=round, purpose=purpose, favours=True)

    seeds = [bytes([byte]) for byte in range(200)]
    for question in (((0, 1, 2), 0, "elect"), ((0, 1, 2), 1, "elect"), ((0, 1, 2), 0, "exclude")):
        assert [draw(seed, *question) for seed in seeds] == [draw(seed, *question) for seed in seeds]
    first = [draw(seed, (0, 1, 2), 0, "elect") for seed in seeds]
    assert first != [draw(seed, (0, 1, 2), 1, "elect") for seed in seeds]
    assert first != [draw(seed, (0, 1, 2), 0, "exclude") for seed in seeds]
    assert Counter(first).keys() == {0, 1, 2}


def test_random_stream_matches_its_specification() -> None:
    key = sha256(b"label\0seed").digest()
    blocks = b"".join(sha256(key + number.to_bytes(8, "big")).digest() for number in range(4))
    stream = RandomStream(b"seed", b"label")
    assert [stream.below(256) for _ in range(100)] == list(blocks[:100])
    twelve = RandomStream(b"seed", b"label")
    expected = [value for value in (byte & 15 for byte in blocks) if value < 12]
    assert [twelve.below(12) for _ in range(40)] == expected[:40]
    wide = RandomStream(b"seed", b"label")
    assert wide.below(2**16) == int.from_bytes(blocks[:2], "big")
    assert RandomStream(b"seed", b"label").below(1) == 0


def test_random_stream_is_about_uniform() -> None:
    stream = RandomStream(b"uniform", b"label")
    counts = Counter(stream.below(5) for _ in range(10_000))
    assert set(counts) == set(range(5))
    assert all(1_850 < count < 2_150 for count in counts.values())


def test_seed_depends_on_all_inputs_but_not_on_the_order_of_nonces() -> None:
    seed = compute_lot_seed(b"ballot", 0, [b"one", b"two"])
    assert len(seed) == 32
    assert seed == compute_lot_seed(b"ballot", 0, [b"two", b"one"])
    others = [
        compute_lot_seed(b"ballot", 1, [b"one", b"two"]),
        compute_lot_seed(b"ballots", 0, [b"one", b"two"]),
        compute_lot_seed(b"ballot", 0, [b"onet", b"wo"]),
        compute_lot_seed(b"ballot", 0, [b"one"]),
    ]
    assert len({seed, *others}) == 5


def test_only_ties_between_several_candidates_are_recorded() -> None:
    draws = Draws(LISTED_ORDER)
    assert draws.pick([3], round=0, purpose="elect", favours=True, state=lambda: None) == 3
    assert draws.ties is None
    assert draws.pick({4, 2}, round=1, purpose="exclude", favours=False, state=lambda: None) == 4
    assert draws.ties == Ties((DecidedTie(1, "exclude", (2, 4), 4),))


def run_elimination(decider: Decider, people: int, *, alike: bool) -> Result[None]:
    """Exclude people, as chosen by `decider`, until two are left.

    people: how many there are at the start.
    alike: whether two states are equal if the same people have been excluded, in whatever order.
    """
    draws = Draws(decider)
    remaining = list(range(people))
    excluded: list[int] = []
    while len(remaining) > 2:
        loser = draws.pick(
            remaining,
            round=len(excluded),
            purpose="exclude",
            favours=False,
            state=lambda: tuple(sorted(excluded)) if alike else tuple(excluded),
        )
        remaining.remove(loser)
        excluded.append(loser)
    return Result("elimination/1", tuple(remaining), (), (), draws.ties)


@pytest.mark.parametrize("alike", [True, False])
def test_all_outcomes_of_successive_ties_are_listed(alike: bool) -> None:
    result = add_all_outcomes(
        lambda decider: run_elimination(decider, 5, alike=alike), run_elimination(LISTED_ORDER, 5, alike=alike)
    )
    assert result.elected == (0, 1)
    assert result.ties is not None
    assert result.ties.complete
    assert result.ties.outcomes == tuple((a, b) for a in range(5) for b in range(a + 1, 5))


def test_a_count_without_ties_has_nothing_to_list() -> None:
    result = run_elimination(LISTED_ORDER, 2, alike=True)
    assert add_all_outcomes(lambda decider: run_elimination(decider, 2, alike=True), result) is result


def test_outcomes_beyond_the_limit_are_marked_incomplete(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(ties, "MAX_COUNTS", 3)
    result = add_all_outcomes(
        lambda decider: run_elimination(decider, 5, alike=False), run_elimination(LISTED_ORDER, 5, alike=False)
    )
    assert result.ties is not None
    assert not result.ties.complete
    assert (0, 1) in result.ties.outcomes
    _, incomplete = fill_seats(((0, 1, 2, 3),), 1, round=0, decider=ByOrder(((3,),)), all_ties=True)
    assert incomplete is not None
    assert not incomplete.complete
    assert incomplete.outcomes == ((0,), (1,), (2,), (3,))


def test_many_equal_candidates_are_still_listed() -> None:
    result = add_all_outcomes(
        lambda decider: run_elimination(decider, 10, alike=True), run_elimination(LISTED_ORDER, 10, alike=True)
    )
    assert result.ties is not None
    assert (result.ties.complete, len(result.ties.outcomes)) == (True, 45)


def test_seats_are_filled_from_tiers() -> None:
    assert fill_seats(((2,), (0, 1)), 3, round=0, decider=LISTED_ORDER, all_ties=True) == ((2, 0, 1), None)
    assert fill_seats(((2,), (1, 0), (3,)), 3, round=0, decider=LISTED_ORDER, all_ties=True) == ((2, 0, 1), None)
    assert fill_seats(((2,),), 3, round=0, decider=LISTED_ORDER, all_ties=True) == ((2,), None)
    elected, tie_record = fill_seats(((2,), (0, 1)), 2, round=0, decider=LISTED_ORDER, all_ties=False)
    assert (elected, tie_record) == ((2, 0), Ties((DecidedTie(0, "elect", (0, 1), 0),)))


def test_tied_seats_stay_open_or_lead_to_a_run_off_without_lots() -> None:
    elected, tie_record = fill_seats(((5,), (0, 1, 2)), 2, round=0, decider=LISTED_ORDER, all_ties=True)
    result: Result[None] = Result("some/1", elected, (), (), tie_record)
    assert settle_ties("fails", result) == Settlement((5,), 1, ())
    assert settle_ties("run-off", result) == Settlement((5,), 1, (0, 1, 2))
    clear: Result[None] = Result("some/1", (1, 0), (), ())
    assert settle_ties("fails", clear) == Settlement((1, 0), 0, ())


def test_tie_cannot_be_settled_unless_all_outcomes_are_listed() -> None:
    open_tie: Result[None] = Result("some/1", (0,), (), (), Ties((DecidedTie(0, "elect", (0, 1), 0),)))
    cut: Result[None] = Result(
        "some/1", (0,), (), (), Ties((DecidedTie(0, "elect", (0, 1), 0),), ((0,),), complete=False)
    )
    for result in (open_tie, cut):
        with pytest.raises(Malformed) as fault:
            settle_ties("run-off", result)
        assert fault.value.rule == "ties.unlisted"
