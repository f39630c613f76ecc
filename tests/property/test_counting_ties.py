"""Property tests of ties: a count lists every possible outcome, compared with trying every way to resolve the ties."""

from math import factorial

from hypothesis import given
from hypothesis import strategies as st

from folkmoot_protocol.counting.elections import RankedElection
from folkmoot_protocol.counting.irv import instant_run_off
from folkmoot_protocol.counting.sortition import Pool, sortition
from folkmoot_protocol.counting.stv import stv_scottish
from folkmoot_protocol.counting.ties import RandomStream
from tests.support.harness.strategies import letters

from .election_strategies import ranked_elections


class NumberedDecider:
    """Resolves the ties of a count in a way that is encoded in a number, so that all numbers together try every way."""

    def __init__(self, number: int) -> None:
        self.number = number

    def pick(self, among: tuple[int, ...], *, round: int, purpose: str, favours: bool) -> int:
        self.number, answer = divmod(self.number, len(among))
        return among[answer]


@given(election=ranked_elections(weight=st.integers(0, 2)))
def test_listed_outcomes_equal_those_of_all_tie_resolutions(election: RankedElection) -> None:
    """The listed outcomes of ties are exactly those that are reached if the ties are resolved in every possible way."""
    for rule in (stv_scottish, instant_run_off):
        if rule is instant_run_off and election.seats > 1:
            continue
        result = rule(election, all_ties=True)
        listed = result.ties.outcomes if result.ties else (tuple(sorted(result.elected)),)
        # A candidate who was picked is in no later tie, so there are at most n! ways to resolve the ties of n
        # candidates. Each number below n! encodes one of them.
        ways = range(factorial(len(election.standing)))
        found = {tuple(sorted(rule(election, decider=NumberedDecider(number)).elected)) for number in ways}
        assert set(listed) == found


@given(
    people=st.lists(st.text(letters, max_size=3), min_size=1, max_size=9, unique=True), seed=st.binary(), data=st.data()
)
def test_a_draw_is_repeatable_whatever_the_order_of_the_list(
    people: list[str], seed: bytes, data: st.DataObject
) -> None:
    seats = data.draw(st.integers(1, len(people)))
    shuffled = data.draw(st.permutations(people))
    first = sortition(Pool(tuple(people), seats), seed=seed)
    second = sortition(Pool(tuple(shuffled), seats), seed=seed)
    assert [people[i] for i in first.elected] == [shuffled[i] for i in second.elected]
    assert len(set(first.elected)) == seats
    assert sorted(first.rounds[0].order) == list(range(len(people)))


@given(seed=st.binary(), label=st.binary(), sizes=st.lists(st.integers(1, 2**70), max_size=20))
def test_random_numbers_are_repeatable_and_below_their_bound(seed: bytes, label: bytes, sizes: list[int]) -> None:
    one, other = RandomStream(seed, label), RandomStream(seed, label)
    for size in sizes:
        number = one.below(size)
        assert 0 <= number < size
        assert other.below(size) == number
