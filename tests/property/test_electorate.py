"""Property tests of rules version 4: only members who joined before a vote began, and have not left, can vote.

Nothing that a member writes after leaving restores that right.
"""

from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from tests.attacks.councils import found_with_members, membership
from tests.simulation.changing_membership import simulate_evening
from tests.support.councils.account_entries import write_entry
from tests.support.councils.changing_rolls import RULES, assert_converges
from tests.support.councils.deciding_councils import V3World
from tests.support.councils.small_councils import Person, World
from tests.support.harness.repetitions import covered_by
from tests.support.harness.strategies import limit_examples
from tests.vectors.council_histories import decide, run_tellers

pytestmark = pytest.mark.slow

ADA, BEN, CYD, DOV, EVE, FAY = PEOPLE = [Person(name) for name in ("Ada", "Ben", "Cyd", "Dov", "Eve", "Fay")]
TILL = ("place", "till")


@pytest.mark.parametrize("seed", [4, 6, 7, 9])
def test_ballots_ask_the_right_people_under_the_last_four_versions(seed: int) -> None:
    """The seed selects the version. Two of these evenings have four tellers, of which one lies."""
    assert simulate_evening(seed) > 0


@covered_by("tests/property/test_electorate.py::test_ballots_ask_the_right_people_under_the_last_four_versions")
@limit_examples(60)
@given(st.integers(0, 10**9))
def test_ballots_ask_the_right_people_while_members_join_and_leave(seed: int) -> None:
    simulate_evening(seed)


# What Ben and Dov try after the others have chosen Cyd: the kind of operation, its author, and positions of its deps.
TRICKS = st.lists(
    st.tuples(
        st.sampled_from(["word", "yes", "remark", "back"]),
        st.sampled_from([BEN, DOV]),
        st.lists(st.integers(0, 99), max_size=3),
    ),
    min_size=1,
    max_size=12,
)


def build_treasurer_effect(who: bytes) -> dict[str, Any]:
    return {"kind": "office", "office": "treasurer", "members": [who]}


def attempt_rollback(world: World, tricks: list[tuple[str, Person, list[int]]], motion: bytes | None, old: int) -> None:
    """Write operations that build on random ones, in an attempt to make an earlier state of the council count again.

    tricks: the type of each operation, its author, and the positions in the log on which it builds, in percent.
    motion: the motion to agree to.
    old: the index in the log from which these positions are counted.
    """
    for kind, who, places in tricks:
        since = [one.operation.id for one in world.said[old:]]
        deps = tuple(sorted({since[place * len(since) // 100] for place in places} | {since[0]}))
        if kind == "word":
            write_entry(world, BEN, (TILL, 500), (BEN, -500), unit="EUR", deps=deps)
        elif kind == "yes" and motion is not None and who is DOV:
            world.say(who, "motion.assent", {"motion": motion}, deps=tuple(sorted({*deps, motion})))
        elif kind == "back" and motion is not None:
            yes = world.say(who, "motion.assent", {"motion": motion}, deps=tuple(sorted({*deps, motion})))
            world.say(who, "motion.withdraw", {"assent": yes}, deps=(yes,))
        else:
            world.say(who, "comment.write", {"on": deps[0], "text": 0}, deps=deps, texts=("Fine",))


@limit_examples(60)
@given(TRICKS, st.booleans(), st.integers(0, 2))
def test_replaced_treasurer_and_an_accomplice_cannot_empty_the_fund(
    tricks: list[tuple[str, Person, list[int]]], by_vote: bool, epochs: int
) -> None:
    street = V3World("Ben", "Cyd", "Dov", "Eve", "Fay", **RULES)
    world, ids = street.world, street.ids
    decide(world, PEOPLE, build_treasurer_effect(ids["Ben"]))
    street.sleep()
    old, motion = len(world.said) - 1, None
    if by_vote:
        ballot = street.vote(build_treasurer_effect(ids["Cyd"]))
        street.say(ballot, "yes", "no", "yes", "no", "yes", "yes")
        run_tellers(world, street.duty, 900, "teller.certify")
    else:
        motion = decide(world, [ADA, CYD, EVE, FAY], build_treasurer_effect(ids["Cyd"]))
    attempt_rollback(world, tricks, motion, old)
    for _ in range(epochs):
        world.epoch()
    street.sleep()
    decide(world, [ADA, CYD, EVE, FAY], {"kind": "office", "office": "Cook", "members": [ids["Eve"]]})
    street.sleep()
    assert world.council.book.keepers() == {ids["Cyd"]}
    assert not world.council.book.balances("EUR")
    assert_converges(world)


@limit_examples(40)
@given(st.integers(3, 9), st.data())
def test_no_one_is_removed_with_too_few_assents(people: int, data: st.DataObject) -> None:
    """A group that tries to remove all others needs two thirds of all members, including those it would remove."""
    names = ("Ben", "Cyd", "Dov", "Eve", "Fay", "Gil", "Hal", "Ida")[: people - 1]
    world, members = found_with_members(*names, **RULES)
    supporters = data.draw(st.integers(1, people - 1))
    needed = min(-(-2 * people // 3), people - 1)
    for who in members[supporters:]:
        motion = world.move(members[0], {"kind": "remove", "membership": membership(world, who)})
        for other in members[1:supporters]:
            world.assent(other, motion)
        if data.draw(st.booleans()):
            world.epoch()
    while world.epoch():
        pass
    left = len(world.council.head.members)
    assert (left < people) is (supporters >= needed)
