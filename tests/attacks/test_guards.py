"""The guarantee with many lying tellers, proxies, groups and upgrades. Honest decisions still take effect."""

from itertools import product

import pytest

from folkmoot_protocol.council.charter import GROUP_RULES, NEWEST_RULES, TELLER_PROFILES
from tests.attacks.councils import new_tellers
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD, DOV, AssemblyCouncil
from tests.support.councils.former_tellers import copy_world
from tests.support.councils.real_charters import (
    DAY,
    HOUR,
    PLAIN,
    Street,
    build_adoption,
    build_hosted_charter,
    build_setup_charter,
)
from tests.support.councils.small_councils import Person, Teller
from tests.support.councils.unseen_decisions import accept_choice, vote_unseen
from tests.support.harness.case_selection import select_cases
from tests.vectors.council_histories import cast_in_ballot, charter_change

pytestmark = [pytest.mark.slow, pytest.mark.versions(NEWEST_RULES)]
OLD = "folkmoot/6"
KINDS = ("remove", "rekey", "charter", "tellers")


def choose_tellers(street: Street, profile: str, name: str = "hall") -> None:
    tellers = tuple(Teller(f"{name} {number}") for number in range(TELLER_PROFILES[profile].n))
    street.agree(new_tellers(street.council, *tellers, profile=profile).data())
    street.world.tellers = tellers
    street.start_tellers()


@pytest.mark.parametrize("yes", [5, 6])
@pytest.mark.parametrize(
    ("profile", "version", "kind"),
    select_cases(
        [*product(["7", "10"], [NEWEST_RULES], KINDS), *product(["7"], [OLD], KINDS)],
        in_ci=[
            ("10", NEWEST_RULES, "remove"),
            *product(["7"], [NEWEST_RULES], KINDS[1:]),
            ("7", OLD, "remove"),
            ("7", OLD, "charter"),
        ],
    ),
)
def test_all_tellers_together_need_six_of_ten(profile: str, version: str, kind: str, yes: int) -> None:
    street = Street(build_setup_charter(rules=[version]), 7)
    choose_tellers(street, profile)
    old = copy_world(street.world)
    street.grow(10)
    if version == OLD:
        street.agree(charter_change(street.world, rules=[NEWEST_RULES]))
    victim = street.id(street.people[9])
    effect = {
        "remove": {"kind": kind, "membership": victim},
        "rekey": {
            "kind": kind,
            "membership": victim,
            **Person("X").enrolment(victim),
            "replaces": street.people[9].key,
        },
        "charter": charter_change(street.world, name="Ours"),
        "tellers": new_tellers(street.council, Teller("cellar")).data(),
    }[kind]
    vote_unseen(street, old, effect, street.people[:yes])
    assert street.council.branch.links[-1].effects[0]["kind"] == (kind if yes == 6 else "lapse")


def test_a_ballot_outlasts_a_change_from_seven_to_ten_tellers_with_five_off() -> None:
    street = Street(build_setup_charter(), 6)
    choose_tellers(street, "7")
    ballot, seven = (
        street.open(street.people[0], PLAIN, effect={"kind": "remove", "membership": street.id(street.people[5])}),
        street.tellers,
    )
    street.vote(ballot, street.people[:4], "yes")
    choose_tellers(street, "10", "barn")
    street.tellers = [*seven[2:], *street.tellers[3:]]
    street.wait(3 * DAY)
    assert street.entry(ballot)["kind"] == "remove"


def test_a_ballot_and_a_motion_outlast_the_upgrade_and_a_teller_that_is_off_for_a_week() -> None:
    street = Street(build_setup_charter(rules=[OLD]), 6)
    world, people = street.world, street.people
    first, second = world.proposal(people[0], "A"), world.proposal(people[0], "B")
    ballot = street.open(people[0], PLAIN, first, effect=build_adoption(first))
    street.vote(ballot, people[:2], "yes")
    motion = world.move(people[0], build_adoption(second), (second,))
    street.agree(charter_change(world, rules=[NEWEST_RULES]))
    street.vote(ballot, people[2:3], "yes")
    for who in people[1:4]:
        world.assent(who, motion)
    world.clock += 8 * DAY
    street.wait(2 * DAY)
    assert street.council.head.adopted.keys() == {first, second}


@pytest.mark.parametrize("more", [{"name": "Ours"}, {"visibility": "public"}, {"rules": [OLD]}])
def test_a_host_and_the_founder_add_nothing_to_the_end_of_the_first_day(more: dict) -> None:
    street = Street(build_hosted_charter())
    old, before = copy_world(street.world), street.council.charter
    street.grow(5)
    thresholds = {**before.data()["thresholds"], "admission": ["more_than", 1, 2]}
    vote_unseen(street, old, charter_change(street.world, thresholds=thresholds, **more), street.people[:1])
    assert street.council.charter == before


def test_a_groups_founder_cannot_backdate_a_choice() -> None:
    street = Street(build_setup_charter(rules=[NEWEST_RULES, GROUP_RULES]), 4)
    choice = street.world.say(
        street.people[0], "council.choose", {"person": Person("X").key}, deps=(street.council.id,)
    )
    accept_choice(street.world, choice, Person("X"))
    assert len(street.council.head.members) == 4


def test_proxies_adopt_a_text_but_cannot_remove_a_member() -> None:
    house = AssemblyCouncil("owners-de")
    world = house.world
    text, how = world.proposal(ADA), world.council.charter.assembly.majorities[0].name
    call = house.call(("A text", how, text, None, False), ("A question", how, None, None, False), after=23 * DAY)
    gives = [
        (who, world.say(who, "proxy.give", {"call": call, "to": house.member(ADA), "revision": 0}, (call,)))
        for who in (BEN, CYD)
    ]
    house.reach(call)
    removal = {"kind": "remove", "membership": house.member(DOV)}
    with pytest.raises(AssertionError, match="agenda"):
        house.open(call, 1, effect=removal)
    body = {
        "title": 0,
        "epoch": world.council.head.digest,
        "question": PLAIN,
        "effect": removal,
        "deadline": world.clock + HOUR,
    }
    for ballot in (world.say(ADA, "ballot.open", body, texts=("?",)), house.open(call, 0)):
        cast_in_ballot(world, ballot, ADA, "yes")
        for who, give in gives:
            world.say(
                ADA,
                "proxy.cast",
                {"ballot": ballot, "revision": 0, "choice": "yes", "for": house.member(who)},
                (ballot, give),
            )
    house.wait(DAY)
    assert text in world.council.head.adopted
    assert len(world.council.head.members) == 4


def test_two_of_twelve_can_raise_a_low_threshold_for_admissions_and_make_room() -> None:
    """The threat model names this exception. It also applies to a council that was never hosted."""
    street = Street(build_setup_charter(), 3)
    old, first = copy_world(street.world), street.council.charter.data()
    street.grow(12)
    street.agree(charter_change(street.world, thresholds={**first["thresholds"], "admission": ["at_least", 1, 3]}))
    effect = charter_change(street.world, thresholds=first["thresholds"], size={**first["size"], "max": 500})
    vote_unseen(street, old, effect, street.people[:2])
    assert street.council.charter.data() == effect["charter"]
