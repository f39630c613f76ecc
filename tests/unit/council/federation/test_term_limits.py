"""Tests of term limits: how long delegates serve, how many times in a row, and who can be a delegate at all."""

from typing import Any

import pytest

from folkmoot_protocol.council.federation.term_limits import TermHistory
from tests.attacks.councils import copy_council, leave
from tests.support.councils.operation_delivery import comparable_state
from tests.support.councils.small_councils import Person, World, seed
from tests.support.federations.federations import (
    VALLEY,
    build_mandate,
    decide,
    deliver_epochs,
    epochs_from,
    found_parent,
    found_test_commune,
    make_delegate,
    seat_council,
)

LIMITS = {"term": 100, "terms": 2, "notice": 0, "petition": ["at_least", 1, 3]}
TOO_MANY_TERMS = "a delegate has spoken there for as many terms in a row as the charter allows"


def found_with_limits(**changed: Any) -> tuple[World, World, list[Person]]:
    """Return a parent council, its child council with term limits in the charter, and the child's members.

    changed: other term limits.
    """
    parent = found_parent()
    child, people = found_test_commune("mill", mandates={**LIMITS, **changed})
    decide(child, people, {"kind": "join", "parent": parent.council.id})
    return parent, child, people


def try_mandate(parent: World, child: World, people: list[Person], *who: Person, lasts: int = 100) -> str:
    """Return the result if the child council sends these people to its parent as delegates.

    It is `mandate`, or the reason why the decision lapsed. lasts: for how many seconds they are sent.
    """
    since = child.clock
    effect = decide(child, people, build_mandate(child, parent, *who, since=since, until=since + lasts * 1000))
    return str(effect.get("why", effect["kind"]))


def test_a_mandate_is_no_longer_than_the_charter_says() -> None:
    parent, child, people = found_with_limits()
    assert (
        try_mandate(parent, child, people, people[1], lasts=101)
        == "the mandate would be longer than the charter allows"
    )
    assert try_mandate(parent, child, people, people[1]) == "mandate"


def test_a_delegate_serves_no_more_terms_in_a_row_than_the_charter_allows() -> None:
    parent, child, people = found_with_limits()
    _, ben, cyd = people
    assert [try_mandate(parent, child, people, ben) for _ in range(3)] == ["mandate", "mandate", TOO_MANY_TERMS]
    assert try_mandate(parent, child, people, cyd, ben) == TOO_MANY_TERMS
    assert try_mandate(parent, child, people, cyd) == "mandate"
    assert try_mandate(parent, child, people, ben) == "mandate"
    assert comparable_state(copy_council(child)) == comparable_state(child.council)


def test_an_alternates_term_counts_once_she_takes_over() -> None:
    for steps_in in (False, True):
        parent, child, people = found_with_limits(terms=1)
        _, ben, cyd = people
        assert try_mandate(parent, child, people, ben, cyd) == "mandate"
        if steps_in:
            decide(child, people, {"kind": "recall", "parent": parent.council.id, "person": ben.key})
        assert try_mandate(parent, child, people, cyd) == (TOO_MANY_TERMS if steps_in else "mandate")


def test_terms_are_counted_before_there_is_a_limit() -> None:
    parent = found_parent()
    child, people = found_test_commune("mill")
    decide(child, people, {"kind": "join", "parent": parent.council.id})
    assert try_mandate(parent, child, people, people[1], lasts=10**6) == "mandate"
    charter = {**child.council.charter.data(), "mandates": {**LIMITS, "terms": 1}}
    effect = {"kind": "charter", "charter": charter, "replaces": child.council.charter.digest()}
    assert decide(child, people, effect)["kind"] == "charter"
    assert try_mandate(parent, child, people, people[1]) == TOO_MANY_TERMS


def test_a_term_without_a_delegate_starts_the_count_again() -> None:
    first, second = seed("first"), seed("second")
    rotation = TermHistory().speaking(first).after()
    assert (rotation.terms(first), rotation.terms(second)) == (2, 1)
    assert rotation.speaking(second).after().terms(first) == 1


def test_a_mandate_that_starts_in_the_future_is_refused() -> None:
    parent, child, people = found_with_limits()
    late = child.clock + 10_000_000
    motion = child.move(people[0], build_mandate(child, parent, people[1], since=late, until=late + 1))
    assert child.council.without_effect[motion].rule == "motion-mandate"
    effect = build_mandate(child, parent, people[1], since=late, until=late + 1)
    body: dict[str, Any] = {"epoch": child.council.head.digest, "title": 0, "deadline": late, "effect": effect}
    for deadline in (late, late - 1):
        asked = {**body, "question": {"rule": "majority-simple/1"}, "deadline": deadline}
        ballot = child.say(people[0], "ballot.open", asked, texts=("Ben?",))
        refusal = child.council.without_effect.get(ballot)
        assert (refusal and refusal.rule) == (None if deadline == late else "ballot-mandate")


# --- delegates of delegates ------------------------------------------------------------------------


class NestedCouncils:
    """Three councils: a mill belongs to a valley, which belongs to a region. Ben represents the mill in the valley."""

    def __init__(self) -> None:
        self.region, self.valley = found_parent(halls=4), found_parent()
        self.mill, self.people = found_test_commune("mill")
        self.ben, self.cyd = self.people[1], self.people[2]
        self.seat = seat_council(self.valley, self.mill, self.people)
        decide(self.valley, VALLEY, {"kind": "join", "parent": self.region.council.id})

    def sends(self, *who: Person, **more: Any) -> None:
        """Let the mill choose its delegates to the valley, and deliver the decision.

        more: other arguments of `mandate`.
        """
        decide(self.mill, self.people, build_mandate(self.mill, self.valley, *who, **more))
        self.heard()

    def heard(self) -> tuple[dict[str, Any], ...]:
        """Deliver the mill's decisions to the valley, and return the changes that the valley's teller then signs."""
        held = self.valley.council.head.seats[self.seat].number
        deliver_epochs(self.valley, seed("node", "mill 0"), self.seat, epochs_from(self.mill, held + 1))
        record = self.valley.epoch()
        assert record is not None
        return record.effects

    def sent(self, *who: Person, until: int) -> str:
        """Let the valley send these delegates to the region. Return `mandate`, or the reason why the decision lapsed.

        until: the end of the mandate, in ms.
        """
        effect = decide(self.valley, VALLEY, build_mandate(self.valley, self.region, *who, until=until, device=7))
        return str(effect.get("why", effect["kind"]))


NO_VALID_DELEGATE = (
    "nobody of the delegates is a member, or speaks here for one as long, and proven; or one is named twice"
)


def test_a_member_councils_delegate_can_represent_this_council_too() -> None:
    world = NestedCouncils()
    end = world.valley.clock + 10_000_000
    assert world.sent(world.ben, until=end) == NO_VALID_DELEGATE
    world.sends(world.ben, world.cyd, until=end)
    assert world.sent(world.ben, until=end + 1) == NO_VALID_DELEGATE
    assert world.sent(world.cyd, until=end) == NO_VALID_DELEGATE
    assert world.sent(world.ben, VALLEY[0], until=end) == "mandate"
    assert comparable_state(copy_council(world.valley)) == comparable_state(world.valley.council)


@pytest.mark.parametrize("how", ["recall", "leave", "shorter", "again"])
def test_a_mandate_above_ends_with_the_one_below(how: str) -> None:
    world = NestedCouncils()
    end = world.valley.clock + 10_000_000
    world.sends(world.ben, until=end)
    assert world.sent(world.ben, VALLEY[0], until=end) == "mandate"
    if how == "recall":
        decide(world.mill, world.people, {"kind": "recall", "parent": world.valley.council.id, "person": world.ben.key})
    elif how == "leave":
        leave(world.mill, world.ben)
        world.mill.epoch()
    else:
        ends = end + (-1 if how == "shorter" else 1)
        decide(world.mill, world.people, build_mandate(world.mill, world.valley, world.ben, until=ends, device=5))
    above = [effect for effect in world.heard() if effect["kind"] == "recall"]
    gone = {"kind": "recall", "parent": world.region.council.id, "person": world.ben.key}
    assert above == ([] if how == "again" else [gone])
    (left,) = world.valley.council.head.mandates.values()
    assert [person for person, _ in left.delegates][-1] == VALLEY[0].key


def test_a_member_needs_no_seat_to_be_a_delegate() -> None:
    world = NestedCouncils()
    ada = VALLEY[0]
    one = make_delegate(ada, world.mill.council.id, world.valley.council.id)
    assert one.person == ada.key
    assert world.sent(ada, until=2**62) == "mandate"
