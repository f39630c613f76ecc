"""Tests of people who join without an invitation, because a member chose them and knows their key."""

import pytest

from folkmoot_protocol.council.charter import SECRET_RULES
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, sign
from tests.attacks.councils import copy_council, leave
from tests.support.councils.operation_delivery import comparable_state
from tests.support.councils.small_councils import Person, World, broken_rule, small_charter
from tests.vectors.chosen_people import ELSEWHERE, choose, choose_and_accept, found_group, sign_acceptance

ADA, BEN, CYD, DOV = map(Person, ("Ada", "Ben", "Cyd", "Dov"))


@pytest.fixture
def group() -> World:
    return found_group()


def get_member_keys(world: World) -> set[bytes]:
    return set(world.council.head.persons())


def test_people_chosen_at_the_founding_join_by_accepting(group: World) -> None:
    ben, cyd = choose(group, ADA, BEN), choose(group, ADA, CYD)
    assert group.epoch() is None  # no one joins without an answer
    assert isinstance(group.insert(sign_acceptance(group, ben, BEN)), InsertedOperation)
    record = group.epoch()
    assert record is not None
    assert [effect["kind"] for effect in record.effects] == ["admit"]
    assert get_member_keys(group) == {ADA.key, BEN.key}
    group.insert(sign_acceptance(group, cyd, CYD))
    group.epoch()
    assert get_member_keys(group) == {ADA.key, BEN.key, CYD.key}
    group.proposal(CYD)
    assert comparable_state(copy_council(group)) == comparable_state(group.council)


def test_people_chosen_at_the_founding_join_regardless_of_earlier_answers() -> None:
    """Each choice builds on the founding alone, as the pages sign it."""
    group, neighbours = found_group(most=20), [Person(f"neighbour {number}") for number in range(12)]
    choices = [choose(group, ADA, who, (group.council.id,)) for who in neighbours]
    for choice, who in zip(choices, neighbours, strict=True):
        group.insert(sign_acceptance(group, choice, who))
        group.epoch()
    assert len(get_member_keys(group)) == 13


def test_choices_and_answers_that_arrive_together_have_the_same_result(group: World) -> None:
    for who in (BEN, CYD):
        choose_and_accept(group, ADA, who)
    group.epoch()
    # Ben had answered before Cyd was chosen, so her admission needs his assent.
    assert get_member_keys(group) == {ADA.key, BEN.key}


def test_people_chosen_later_need_the_members_assents(group: World) -> None:
    choose_and_accept(group, ADA, BEN)
    group.epoch()
    choose_and_accept(group, BEN, CYD)
    assert group.epoch() is None
    (request,) = group.council.pending().requests
    group.assent(ADA, group.move(BEN, {"kind": "admit", "request": request}, (request,)))
    group.epoch()
    assert CYD.key in get_member_keys(group)


def test_person_who_left_cannot_return_by_the_same_choice(group: World) -> None:
    choice = choose(group, ADA, BEN)
    group.insert(sign_acceptance(group, choice, BEN))
    group.epoch()
    leave(group, BEN)
    group.epoch()
    assert get_member_keys(group) == {ADA.key}
    group.insert(sign_acceptance(group, choice, BEN))
    assert group.epoch() is None


def test_withdrawn_choice_and_full_group_admit_no_one(group: World) -> None:
    choice = choose(group, ADA, BEN)
    group.say(ADA, "council.uninvite", {"invitation": choice}, (choice,))
    group.epoch()
    group.insert(sign_acceptance(group, choice, BEN))
    group.epoch()
    assert get_member_keys(group) == {ADA.key}
    full = found_group(most=1)
    choose_and_accept(full, ADA, BEN)
    assert full.epoch() is None
    assert len(full.council.pending().requests) == 1


def test_only_the_chosen_person_can_answer(group: World) -> None:
    choice = choose(group, ADA, BEN)
    letter = group.invite(ADA)
    message = enrolment_message(ELSEWHERE, BEN.key, DOV.device())
    held = sign(DOV.device_seed(), POSSESSION_DOMAIN, enrolment_message(choice, BEN.key, DOV.device()))
    forged = {"person": BEN.key, "grant": sign(DOV.seed, ENROLMENT_DOMAIN, message), "possession": held}
    valid = sign_acceptance(group, choice, BEN)
    # The choice has to be the first of the sorted deps, or the answer would be refused for that reason.
    later = next(id for id in iter(lambda: group.say(ADA, "merge", {}), None) if id > choice)
    wrong = [
        group.draft(
            BEN.device_seed(), "council.accept", valid.operation.body, deps=(choice, later), contents=valid.contents
        ),
        sign_acceptance(group, choice, CYD),
        sign_acceptance(group, choice, BEN, author=CYD),
        sign_acceptance(group, choice, DOV, **forged),
        sign_acceptance(group, choice, BEN, possession=bytes(64)),
        sign_acceptance(group, choice, BEN, context=b"short"),
        sign_acceptance(group, choice, BEN, context=choice),
        sign_acceptance(group, letter.id, BEN),
        group.draft(BEN.device_seed(), "council.request", BEN.enrolment(choice), deps=(choice,)),
        group.draft(
            letter.seed, "council.accept", sign_acceptance(group, letter.id, BEN).operation.body, deps=(letter.id,)
        ),
    ]
    for envelope in wrong:
        assert broken_rule(group.council.foresee(envelope)) == "standing"
        assert broken_rule(group.insert(envelope)) == "standing"
    assert group.council.foresee(sign_acceptance(group, choice, BEN)) is None


def test_choosing_people_has_no_effect_under_other_rules() -> None:
    world = World(founder=ADA, charter=small_charter(rules=["folkmoot/5", SECRET_RULES]))
    choice = choose(world, ADA, BEN)
    assert world.council.without_effect[choice].rule == "choose-rules"
    assert broken_rule(world.insert(sign_acceptance(world, choice, BEN))) == "standing"
