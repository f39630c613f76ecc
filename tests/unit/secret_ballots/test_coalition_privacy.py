"""Tests: what a coalition of attackers learns about secret votes if a quorum of tellers begins to decrypt them and
another one finishes.

This happens if a teller goes offline. The coalition would learn who voted what if it could notice that two voters
exchanged their votes (see `symbolic_openings.py`).
"""

from itertools import combinations, permutations
from random import Random

import pytest

from tests.support.harness.repetitions import repetitions
from tests.unit.secret_ballots.symbolic_openings import World, are_indistinguishable

PROFILES = [(1, 1), (3, 2), (3, 3), pytest.param(4, 3, marks=pytest.mark.long)]


def build_worlds(tellers: int, q: int, liars: set[int], **how: bool) -> tuple[World, World]:
    return World(tellers, q, liars, False, **how), World(tellers, q, liars, True, **how)


@pytest.mark.parametrize(("tellers", "q"), PROFILES)
def test_fewer_than_q_tellers_learn_nothing_from_any_two_openings(tellers: int, q: int) -> None:
    """The votes of a ballot are decrypted twice. This checks every coalition and every two quorums, the first of which
    stops after any number of tellers.
    """
    for liars in combinations(range(tellers), q - 1):
        number = len(build_worlds(tellers, q, set(liars))[0].quorums)
        for first, second in [(0, 0), *permutations(range(number), 2)]:
            for turns in range(q + 1):
                pair = build_worlds(tellers, q, set(liars))
                for world in pair:
                    world.open(first, turns)
                    world.open(second, q)
                assert are_indistinguishable(pair[0].seen, pair[1].seen), (liars, first, second, turns)


@pytest.mark.long
@pytest.mark.parametrize(("tellers", "q"), [(7, 5), (8, 7)])
@pytest.mark.parametrize("coalitions", repetitions([10, 60], quick=0, long=1))
def test_random_coalitions_learn_nothing_in_larger_profiles(tellers: int, q: int, coalitions: int) -> None:
    """In larger groups of tellers, random coalitions of fewer than q learn nothing about the votes either."""
    rng = Random(tellers)
    for _ in range(coalitions):
        pair = build_worlds(tellers, q, set(rng.sample(range(tellers), q - 1)))
        first, second = rng.sample(range(len(pair[0].quorums)), 2)
        turns = rng.randint(0, q)
        for world in pair:
            world.open(first, turns)
            world.open(second, q)
        assert are_indistinguishable(pair[0].seen, pair[1].seen)


@pytest.mark.parametrize(("tellers", "q"), PROFILES)
def test_q_tellers_read_every_vote(tellers: int, q: int) -> None:
    """As many tellers as a quorum can read the votes together. This shows that the model notices
    if votes can be read.
    """
    for liars in combinations(range(tellers), q):
        one, other = build_worlds(tellers, q, set(liars))
        assert not are_indistinguishable(one.seen, other.seen)


def test_one_key_for_two_ballots_reveals_no_vote() -> None:
    for liar in range(3):
        pair = build_worlds(3, 2, {liar})
        for world in pair:
            world.open(0, 2)
            world.cast(" again")
            world.open(1, 1)
            world.open(2, 2)
        assert are_indistinguishable(pair[0].seen, pair[1].seen)


def test_shared_randomness_lets_a_single_teller_read_votes() -> None:
    one, other = build_worlds(3, 2, {1}, shared=True)
    assert not are_indistinguishable(one.seen, other.seen)


def test_a_repeated_shuffle_links_votes_to_voters() -> None:
    """A teller would repeat its shuffle if its order and randomness came from a seed that is the same after a restart.

    Then the differences a' - a'' of the results equal the differences a - a2 of one voter's copies.
    """
    pair = build_worlds(3, 2, {1}, repeated=True)
    for world in pair:
        world.open(0, 1)
        world.open(1, 2)
    assert not are_indistinguishable(pair[0].seen, pair[1].seen)


def test_two_openings_that_differ_by_one_vote_reveal_it() -> None:
    """Anyone who reads the log sees the difference between the two decrypted lists of votes; no teller has to be
    dishonest.
    """
    pair = build_worlds(3, 2, set())
    for world in pair:
        world.open(0, 2)
        world.open(1, 2, without=0)
    assert not are_indistinguishable(pair[0].seen, pair[1].seen)


@pytest.mark.parametrize(("tellers", "q"), [(3, 2), (4, 3)])
def test_vote_derived_from_another_sealed_vote_reveals_nothing(tellers: int, q: int) -> None:
    """A voter makes her vote from a point of another voter's encrypted vote. She knows the point, so her proof is
    valid.

    Her vote is decrypted to this point, which everyone already knew.
    """
    for liars in combinations(range(tellers), q - 1):
        for first, second in permutations(range(3), 2):
            pair = build_worlds(tellers, q, set(liars), related=True)
            for world in pair:
                world.open(first, q - 1)
                world.open(second, q)
            assert are_indistinguishable(pair[0].seen, pair[1].seen)
