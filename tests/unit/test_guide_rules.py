"""Tests that the guides state the majorities and times with which new councils really begin.

Each expected phrase is built from a template, so a test fails if either the guide or the template changes. Where a
majority depends on more than one threshold, the test plays the decision.
"""

from pathlib import Path

import pytest

from node.client.charters import build_new_charter
from node.councils.founding_rules import VOTE_HOURS, build_usual_charter, create_founding_charter
from node.councils.voters_decide import OFFERED_FROM, let_voters_decide
from node.features.assembly.charter_messages import SUGGESTED_RULES, SuggestedRules, build_assembly_rules
from node.web.pages.found_parent_council import ENDORSEMENT_THRESHOLD, NewParentCouncil
from protocol.council.charter import TEMPLATES, Charter, Threshold, parse_charter
from tests.support.councils.real_charters import HOUR, PLAIN, Street, build_setup_charter
from tests.support.councils.small_councils import Person
from tests.support.federations.endorsing_federations import TieredWorld, found_federation
from tests.vectors.council_histories import charter_change

GUIDES = Path(__file__).parents[2] / "docs" / "guides"
DAY = 86_400
MEGABYTE = 1 << 20
NUMBERS = {3: "three", 12: "twelve"}
DURATIONS = {1800: "half an hour", DAY: "a day", 3 * DAY: "three days", 4 * DAY: "four days", 7 * DAY: "a week"}
SHARES = {
    Threshold("more_than", 1, 2): "more than half",
    Threshold("at_least", 1, 2): "half",
    Threshold("at_least", 2, 3): "two thirds",
    Threshold("at_least", 1, 4): "a quarter",
    Threshold("at_least", 1, 5): "a fifth",
    Threshold("at_least", 1, 10): "a tenth",
    Threshold("at_least", 1, 1_000_000): "one member",
}


def assert_says(guide: str, phrase: str) -> None:
    """Fail unless the guide contains the phrase, ignoring case."""
    if phrase.lower() not in (GUIDES / guide).read_text(encoding="utf-8").lower():
        pytest.fail(f"By the template, {guide} should say: {phrase}")


@pytest.fixture(params=sorted(TEMPLATES.keys() - {"federation"}))
def charter(request: pytest.FixtureRequest) -> Charter:
    """The charter of each template for councils of people, since the guides give one figure for all of them."""
    return build_new_charter(request.param, "Mill", "", {})


def test_guides_state_the_majorities_for_motions(charter: Charter) -> None:
    for matter, guide, phrase in [
        ("admission", "members.md", "admitting someone needs {} of all members"),
        ("admission", "first-council.md", "For later requests, {} of the members"),
        ("admission", "hall.md", "Later, {} of the members"),
        ("admission", "groups.md", "wants to join, {} of the group"),
        ("adoption", "first-council.md", "It is decided once {} of the members"),
        ("adoption", "few-take-part.md", "Otherwise {} of you have to give the same answer"),
        ("charter", "members.md", "changing the rules needs at least {}."),
        ("removal", "members.md", "removing someone or changing the rules needs at least {}."),
        ("rekey", "keys.md", ". {} of all members have to agree. Ben counts"),
        ("tellers", "counting-computers.md", "still works, {} of the members"),
    ]:
        assert_says(guide, phrase.format(SHARES[charter.thresholds[matter]]))


def test_guides_state_the_terms_of_ballots(charter: Charter) -> None:
    quorum = SHARES[charter.ballots.quorum]
    assert_says("ballots.md", f"at least {quorum} of the members have to take part")
    assert_says("raise-money.md", f"at least {quorum} of the members have to answer")
    assert_says("ballots.md", f"discussed for {DURATIONS[charter.durations.discussion]} before the vote")
    assert_says("ballots.md", f"a vote lasts at least {DURATIONS[charter.durations.notice]}\n")
    assert_says("assembly.md", f"they stay open for {DURATIONS[charter.durations.extension]}.")
    for threshold in charter.thresholds["removal"], charter.thresholds["charter"]:
        assert_says("ballots.md", f"the usual {SHARES[threshold]}, {threshold.needed(20)} of 20 members")


def found_street(size: int) -> Street:
    return Street(build_setup_charter(size), size)


def count_signers(street: Street, effect: dict) -> int:
    """Let the members agree to a motion in turn, and return how many had when it took effect."""
    motion = street.world.move(street.people[0], effect)
    for number, person in enumerate(street.people[1:], 2):
        street.world.assent(person, motion)
        if record := street.world.epoch():
            assert record.effects[0]["kind"] == effect["kind"]
            return number
    pytest.fail("The motion did not pass.")


@pytest.mark.slow
@pytest.mark.parametrize(
    ("away", "phrase"), [(0, "30 members, that takes {},"), (6, "{} if six"), (12, "{} if six or more")]
)
def test_guide_states_what_a_motion_takes_while_members_are_away(away: int, phrase: str) -> None:
    street = found_street(30)
    for person in street.people[29 - away : 29]:
        street.world.say(person, "member.absent", {})
    street.world.epoch()
    for effect in (
        charter_change(street.world, name="Elm"),
        {"kind": "remove", "membership": street.id(street.people[-1])},
    ):
        assert_says("members.md", phrase.format(count_signers(street, effect)))


def test_guide_states_what_new_keys_take() -> None:
    street = found_street(4)
    mover = street.people[0]
    keys = {**Person(mover.name, 1).enrolment(street.id(mover)), "replaces": mover.key}
    others = count_signers(street, {"kind": "rekey", "membership": street.id(mover), **keys}) - 1
    assert_says("keys.md", f"in a council of four, all {NUMBERS[others]} others")


@pytest.mark.slow
@pytest.mark.parametrize(("size", "outcome"), [(27, "remove"), (28, "lapse")])
def test_guide_states_what_a_ballot_takes_if_people_join(size: int, outcome: str) -> None:
    street = found_street(20)
    ballot = street.open(street.people[0], PLAIN, effect={"kind": "remove", "membership": street.id(street.people[-1])})
    street.wait(HOUR)
    street.grow(size)
    street.vote(ballot, street.people[:14], "yes")
    street.wait(48 * HOUR)
    assert street.entry(ballot)["kind"] == outcome
    assert_says("ballots.md", "those 14 are enough as long as they are more than half of all members")


@pytest.mark.slow
def test_guide_states_that_a_large_commune_can_block() -> None:
    communes = (TieredWorld(street.world, street.people) for street in map(found_street, (30, 12, 8)))
    valley = found_federation(*communes, endorsement={"threshold": list(ENDORSEMENT_THRESHOLD), "notice": 0})
    for agreeing, outcome in ((1, 2), "returned"), ((0, 2), "in-force"):
        ballot = valley.ask(valley.adopt()[1])
        for commune in agreeing:
            valley.answer(commune, ballot, "yes")
        valley.count(ballot)
        assert valley.came_of(ballot)["kind"] == outcome
    assert_says("federate.md", "With councils of 30, 12 and 8 people, the two small ones are not enough")


def test_guides_state_the_sizes() -> None:
    assert_says("hall.md", f"A council has up to {TEMPLATES['commune']['size']['max']} members")
    assert_says("first-council.md", f"once it has {NUMBERS[TEMPLATES['working-group']['size']['min']]} members")


def test_guide_states_what_changes_if_those_who_vote_decide(charter: Charter) -> None:
    guide, lowered = "few-take-part.md", parse_charter(let_voters_decide(charter.data()))
    quorum = lowered.ballots.quorum
    assert_says(guide, f"From {NUMBERS[OFFERED_FROM]} members on")
    assert_says(guide, f"counts if {SHARES[quorum]} take part")
    assert_says(guide, f"stays open for at least {DURATIONS[lowered.durations.notice]},")
    assert_says(guide, f"| {charter.ballots.quorum.needed(30)} voters | {quorum.needed(30)} voters |")
    assert_says(guide, f"If only {quorum.needed(30)} of 30 vote")
    for matter, row in ("admission", "admit someone"), ("removal", "the rules"), ("charter", "the rules"):
        usual, low = charter.thresholds[matter], lowered.thresholds[matter]
        assert_says(guide, f"{row} | {usual.needed(30)} | {low.needed(30)} |")
    for matter in "removal", "charter":
        assert_says(guide, f"once {31 - charter.thresholds[matter].needed(30)} of the 30 are gone")
        assert_says(guide, f"Removals and new rules need {SHARES[lowered.thresholds[matter]]} of all")


def test_guide_states_the_terms_of_a_common_council() -> None:
    charter = build_new_charter("federation", "Valley", "", {})
    assert_says("federate.md", f"Once {SHARES[charter.thresholds['adoption']]} of the delegates have agreed")
    assert_says("federate.md", f"its votes last at least {DURATIONS[charter.durations.notice]},")
    time, share = DURATIONS[NewParentCouncil("Valley").days * DAY], SHARES[Threshold(*ENDORSEMENT_THRESHOLD)]
    assert_says("federate.md", f"the councils have {time}, and {share} of them have to say yes")
    assert_says("rescue.md", f"the full time for answers, usually {time},")


def test_guide_states_what_changes_after_a_hosted_councils_first_day() -> None:
    guide, first = "start-with-phones.md", create_founding_charter("Mill", "Friends")
    later = parse_charter(build_usual_charter(first))
    assert_says(guide, f"quickly. The group can have up to {first.size.max} members")
    assert_says(guide, f"after {VOTE_HOURS} hours")
    assert_says(guide, f"- {SHARES[later.thresholds['admission']]} of you have to agree")
    assert_says(guide, f"- The group can have up to {later.size.max} members")
    assert_says(guide, f"has {later.limits.storage // MEGABYTE} MB for files")
    assert_says(guide, f"instead of {first.limits.storage // MEGABYTE} MB")


@pytest.mark.parametrize("rules", SUGGESTED_RULES.values(), ids=list(SUGGESTED_RULES))
def test_guide_lists_the_suggested_rules_for_assemblies(rules: SuggestedRules) -> None:
    special = Threshold(*rules.special)
    cells = [
        rules.name.removeprefix("A ").removeprefix("An "),
        f"{rules.notice} days",
        SHARES[Threshold(*rules.quorum)],
        SHARES[Threshold(*rules.again)] if rules.again else "no second vote",
        f"{special.a} of {special.b} votes",
        str(rules.proxies or "none"),
    ]
    assert_says("assembly.md", f"| {' | '.join(cells)} |")
    if second := build_assembly_rules(rules).get("second"):
        assert_says("assembly.md", f"a second vote, {DURATIONS[second['after']]} later")
