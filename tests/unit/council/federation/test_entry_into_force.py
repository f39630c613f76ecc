"""Tests of endorsements: a federation's adopted text comes into force once enough member councils endorse it."""

from typing import Any

import pytest

from folkmoot_protocol.council.charter import parse_charter
from folkmoot_protocol.council.federation.adopted_texts import AdoptedText
from tests.attacks.councils import copy_council
from tests.support.councils.operation_delivery import comparable_state
from tests.support.councils.small_councils import default_rules
from tests.support.federations.endorsing_federations import MORE_THAN_HALF, TieredWorld, found_commune, found_federation
from tests.support.federations.federations import VALLEY, build_mandate


def found_valley(**more: Any) -> TieredWorld:
    """Return a federation of a large commune and two small ones. more: terms of its charter."""
    return found_federation(found_commune("mill"), found_commune("barn"), found_commune("weir", 8), **more)


def get_version_in_force(federation: TieredWorld, proposal: bytes) -> bytes | None:
    """Return the version of a proposal that is in force, or None. Also check that a replay of the log agrees."""
    adopted = federation.world.council.head.in_force(proposal)
    assert comparable_state(copy_council(federation.world)) == comparable_state(federation.world.council)
    return None if adopted is None else adopted.version


def get_broken_rule(where: TieredWorld, operation: bytes) -> str | None:
    refusal = where.world.council.without_effect.get(operation)
    return None if refusal is None else refusal.rule


def get_totals(record: dict[str, Any]) -> tuple[list[Any], list[Any]]:
    """Return the yes votes and the total in a federation's ballot, first counted by people, then by councils.

    record: the record of the ballot's result.
    """
    rounds = [record[name]["rounds"][0] for name in ("result", "equal")]
    people, councils = ([one["answers"][0][1], one["whole"]] for one in rounds)
    return people, councils


def test_a_text_waits_until_enough_councils_and_people_endorse_it() -> None:
    top = found_valley()
    proposal, version = top.adopt()
    assert top.world.council.head.adopted[proposal] == AdoptedText(version, top.world.council.head.number)
    assert get_version_in_force(top, proposal) is None
    ballot = top.ask(version)
    top.answer(0, ballot, "yes")
    top.answer(2, ballot, "yes")
    record = top.count(ballot)
    assert get_totals(record) == ([11, 14], [2, 3])
    assert (record["people"], record["voted"]) == (3, 2)
    assert top.came_of(ballot)["kind"] == "in-force"
    assert get_version_in_force(top, proposal) == version
    assert top.world.council.head.referred == {}


@pytest.mark.slow
@pytest.mark.parametrize(("answers", "people", "councils"), [([0, 1], [6, 14], [2, 3]), ([2], [8, 14], [1, 3])])
def test_a_majority_of_only_councils_or_only_people_is_not_enough(
    answers: list[int], people: list[int], councils: list[int]
) -> None:
    top = found_valley()
    proposal, version = top.adopt()
    ballot = top.ask(version)
    for index in answers:
        top.answer(index, ballot, "yes")
    assert get_totals(top.count(ballot)) == (people, councils)
    assert top.came_of(ballot)["kind"] == "returned"
    assert get_version_in_force(top, proposal) is None


def test_silence_endorses_nothing_and_a_returned_text_can_be_put_to_the_councils_again() -> None:
    top = found_valley()
    proposal, version = top.adopt()
    ballot = top.ask(version)
    record = top.count(ballot)
    assert (record["outcome"], record["voted"]) == ("decided", 0)
    assert top.came_of(ballot)["kind"] == "returned"
    assert top.world.council.head.referred[proposal].returned
    second = top.ask(version)
    for index in range(3):
        top.answer(index, second, "yes")
    top.count(second)
    assert get_version_in_force(top, proposal) == version


def test_an_earlier_version_stays_in_force_until_the_next_is_endorsed() -> None:
    top = found_valley()
    proposal, first = top.adopt()
    ballot = top.ask(first)
    for index in range(3):
        top.answer(index, ballot, "yes")
    top.count(ballot)
    _, second = top.adopt(proposal)
    assert top.world.council.head.adopted[proposal].version == second
    assert get_version_in_force(top, proposal) == first
    # The author of the text in force cannot erase it, even after another version is adopted.
    top.world.say(VALLEY[0], "talk.erase", {"operation": first, "attachments": [1]}, (first,))
    assert top.world.council.erased(first) == frozenset()
    ballot = top.ask(second)
    top.count(ballot)
    assert get_version_in_force(top, proposal) == first
    again = top.ask(second)
    for index in range(3):
        top.answer(index, again, "yes")
    top.count(again)
    assert get_version_in_force(top, proposal) == second
    assert top.came_of(again)["replaces"] == first
    assert top.world.council.erased(first) == {1}


def test_the_text_in_force_can_be_readopted_at_once() -> None:
    top = found_valley()
    proposal, first = top.adopt()
    ballot = top.ask(first)
    for index in range(3):
        top.answer(index, ballot, "yes")
    top.count(ballot)
    _, second = top.adopt(proposal)
    back = {"kind": "adopt", "proposal": proposal, "version": first, "replaces": second}
    assert "referred" not in top.decide(back, first)
    assert get_version_in_force(top, proposal) == first
    assert top.world.council.head.referred == {}


def test_a_text_is_in_force_at_once_without_member_councils_or_an_endorsement_rule() -> None:
    alone = found_federation()
    proposal, version = alone.adopt()
    assert get_version_in_force(alone, proposal) == version
    assert get_broken_rule(alone, alone.ask(version)) == "endorsement-subject"
    free = found_federation(found_commune("mill"), endorsement=None)
    proposal, version = free.adopt()
    assert get_version_in_force(free, proposal) == version
    question = {"rule": "majority-simple/1"}
    body = {
        "title": 0,
        "epoch": free.world.council.head.digest,
        "question": question,
        "deadline": 1,
        "endorses": version,
    }
    ballot = free.world.say(VALLEY[0], "ballot.open", body, texts=("Do you?",))
    assert get_broken_rule(free, ballot) == "endorsement"


# --- who answers --------------------------------------------------------------------------------


def test_a_delegate_does_not_answer_for_her_council() -> None:
    top = found_valley()
    mill = top.below[0]
    ben = mill.people[1]
    mill.decide(build_mandate(mill.world, top.world, ben))
    top.bring(0)
    _, version = top.adopt()
    ballot = top.ask(version)
    cast = top.world.say(ben, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, (ballot,), device=5)
    assert get_broken_rule(top, cast) == "cast-endorsement"
    top.tells(0, ballot)
    by_founder = {"ballot": ballot, "revision": 0, "choice": "yes"}
    assert get_broken_rule(top, top.world.say(VALLEY[0], "ballot.cast", by_founder, (ballot,))) == "cast-roll"
    assert top.count(ballot)["voted"] == 0


@pytest.mark.parametrize(
    "told",
    [
        {"split": [[1, 2, "yes"]]},
        {"split": [[1, 2, "yes"], [1, 2, "no"]]},
        {"allowed": ["yes"]},
        {"split": [[1, 1, 7]]},
    ],
)
def test_a_council_answers_as_a_whole_or_not_at_all(told: dict[str, Any]) -> None:
    top = found_federation(found_commune("mill"))
    _, version = top.adopt()
    ballot = top.ask(version)
    effect = {"kind": "instruct", "parent": top.id, "ballot": ballot, **told}
    assert top.below[0].decide(effect)["kind"] == "instruct"
    top.bring(0)
    top.tells(0, ballot)
    assert top.count(ballot)["voted"] == 0


def test_the_later_answer_of_a_council_counts_with_its_reason() -> None:
    top = found_federation(found_commune("mill"))
    proposal, version = top.adopt()
    ballot = top.ask(version)
    top.answer(0, ballot, "yes")
    top.answer(0, ballot, "no", why="Too dear.")
    (shown,) = top.world.council.ballot_box.ballots[ballot].obedience().values()
    assert shown.point.instruction is not None
    assert shown.point.instruction.why == "Too dear."
    assert top.count(ballot)["result"]["rounds"][0]["answers"][1] == ["no", 3]
    assert get_version_in_force(top, proposal) is None


@default_rules("folkmoot/3")
def test_the_councils_with_a_seat_at_the_opening_are_asked() -> None:
    """Only the councils that were members of the federation when the ballot was opened are asked.

    One leaves after its yes, one is suspended before it can answer, and another joins too late.
    """
    top = found_valley()
    proposal, version = top.adopt()
    ballot = top.ask(version)
    top.answer(0, ballot, "yes")
    top.answer(2, ballot, "yes")
    top.below[0].decide({"kind": "part", "parent": top.id})
    top.bring(0)
    top.decide({"kind": "suspend", "seat": top.seats[1], "suspended": True})
    assert top.seats[0] not in top.world.council.head.seats
    assert get_totals(top.count(ballot)) == ([11, 14], [2, 3])
    assert get_version_in_force(top, proposal) == version
    _, second = top.adopt(proposal)
    later = top.ask(second)
    assert top.world.council.ballot_box.ballots[later].roll.keys() == {top.seats[2]}


def test_a_question_without_member_councils_is_refused() -> None:
    top = found_federation(found_commune("mill"))
    proposal, version = top.adopt()
    top.enact({"kind": "suspend", "seat": top.seats[0], "suspended": True})
    assert get_broken_rule(top, top.ask(version)) == "ballot-voters"
    # Suspending all member councils puts no text in force, whether it was adopted before or afterwards.
    assert get_version_in_force(top, proposal) is None
    other, _ = top.adopt()
    assert get_version_in_force(top, other) is None


# --- how it is asked ----------------------------------------------------------------------------


def test_any_member_can_ask_but_only_on_the_charters_terms() -> None:
    top = found_valley(ballots={"supporters": 3})
    _, version = top.adopt()
    low = {"rule": "majority-qualified/1", "settings": {"base": "roll", "threshold": ["more_than", 1, 3]}}
    seats = top.world.council.head.seats
    for more, rule in (
        ({"question": low}, "endorsement-terms"),
        ({"weights": [[next(iter(seats)), 9, 1]]}, "endorsement-terms"),
        ({"hidden": True}, "endorsement-terms"),
        ({"endorses": bytes(32)}, "endorsement-subject"),
        ({"epoch": bytes(32)}, "ballot-epoch"),
        ({"effect": {"kind": "join", "parent": bytes(32)}}, "endorsement-effect"),
        ({"effect": {"kind": "dance"}}, "endorsement-effect"),
        (
            {"effect": {"kind": "instruct", "parent": bytes(32), "ballot": bytes(32), "split": [[1, 1, "yes"]]}},
            "endorsement-effect",
        ),
        ({}, None),
    ):
        assert get_broken_rule(top, top.ask(version, **more)) == rule, more
    assert get_broken_rule(top, top.ask(version, who=VALLEY[1].device_seed())) is None


def test_tellers_accept_an_endorsement_ballot_only_with_enough_notice() -> None:
    top = found_federation(found_commune("mill"), endorsement={**MORE_THAN_HALF, "notice": 86_400})
    _, version = top.adopt()
    ballot = top.ask(version)
    (rule,) = top.world.council.ballot_box.ballots[ballot].declines.values()
    assert rule == "notice"
    later = top.ask(version, deadline=top.world.clock + 90_000_000)
    assert top.world.council.ballot_box.ballots[later].accepted()


# --- outdated ballots ---------------------------------------------------------------------------


def test_the_first_endorsing_ballot_on_a_text_counts() -> None:
    top = found_federation(found_commune("mill"))
    proposal, version = top.adopt()
    first, second = top.ask(version), top.ask(version)
    for ballot in (first, second):
        top.answer(0, ballot, "yes")
    top.count(first)
    outcomes = sorted((top.came_of(ballot) for ballot in (first, second)), key=lambda effect: str(effect["kind"]))
    assert [effect["kind"] for effect in outcomes] == ["in-force", "lapse"]
    assert outcomes[1]["why"] == "the text is in force already"
    assert get_version_in_force(top, proposal) == version


def test_an_old_ballot_does_not_put_a_replaced_or_readopted_text_in_force() -> None:
    top = found_federation(found_commune("mill"))
    proposal, version = top.adopt()
    ballot = top.ask(version)
    top.answer(0, ballot, "yes")
    _, second = top.adopt(proposal)
    top.count(ballot)
    assert top.came_of(ballot)["why"] == "another version was adopted meanwhile"
    ballot = top.ask(second)
    top.answer(0, ballot, "yes")
    top.decide({"kind": "adopt", "proposal": proposal, "version": second, "replaces": second}, second)
    top.count(ballot)
    assert top.came_of(ballot)["why"] == "it was adopted anew after the ballot was opened"
    assert get_version_in_force(top, proposal) is None


def test_a_text_that_was_erased_is_not_in_force() -> None:
    top = found_federation(found_commune("mill"))
    proposal, version = top.adopt()
    ballot = top.ask(version)
    top.answer(0, ballot, "yes")
    top.decide({"kind": "erase", "operation": version, "attachment": 1}, version)
    top.count(ballot)
    assert top.came_of(ballot)["why"] == "the text was erased"
    assert get_version_in_force(top, proposal) is None


@pytest.mark.parametrize("rules", ["folkmoot/3", "folkmoot/5"])
def test_absent_tellers_decide_nothing(rules: str) -> None:
    """The federation's teller is offline until after the end of the ballot, which therefore has no result.

    The text still waits for the communes' endorsement, and is not rejected. rules: the version of the federation's
    rules.
    """
    durations = {"extensions": 0, "notice": 0, "discussion": 0}
    top = found_federation(found_commune("mill"), durations=durations, rules=[rules])
    proposal, version = top.adopt()
    ballot = top.ask(version)
    top.answer(0, ballot, "yes")
    top.world.clock += 10_000_000
    assert top.count(ballot)["outcome"] == "lapsed"
    assert top.came_of(ballot)["kind"] == "decision"
    assert not top.world.council.head.referred[proposal].returned


# --- charters -----------------------------------------------------------------------------------


def make_charter_change(federation: TieredWorld, **changes: Any) -> dict[str, Any]:
    """Return the decision that changes these fields of the federation's charter; a field that is None is removed."""
    council = federation.world.council
    data = {name: value for name, value in {**council.charter.data(), **changes}.items() if value is not None}
    return {"kind": "charter", "charter": data, "replaces": council.charter.digest()}


def test_abolishing_endorsement_needs_an_endorsement() -> None:
    top = found_federation(found_commune("mill"))
    effect = make_charter_change(top, endorsement=None)
    name = parse_charter(effect["charter"]).digest()
    assert top.decide(effect)["referred"] is True
    assert top.world.council.charter.endorsement is not None
    refusing = top.ask(name)
    top.answer(0, refusing, "no")
    top.count(refusing)
    assert top.came_of(refusing)["kind"] == "returned"
    assert top.world.council.data()["amendment"] == [name, True]
    ballot = top.ask(name)
    top.answer(0, ballot, "yes")
    top.count(ballot)
    assert top.came_of(ballot) | {"kind": "charter", "charter": name} == top.came_of(ballot)
    assert top.world.council.charter.digest() == name
    proposal, version = top.adopt()
    assert get_version_in_force(top, proposal) == version


def test_an_old_ballot_does_not_apply_a_charter_that_was_readopted_or_no_longer_fits() -> None:
    top = found_federation(found_commune("mill"))
    effect = make_charter_change(top, purpose="to endorse")
    name = parse_charter(effect["charter"]).digest()
    top.decide(effect)
    ballot = top.ask(name)
    top.answer(0, ballot, "yes")
    top.decide(effect)
    top.count(ballot)
    assert top.came_of(ballot)["why"] == "it was adopted anew after the ballot was opened"
    ballot = top.ask(name)
    top.answer(0, ballot, "yes")
    top.below[0].decide({"kind": "part", "parent": top.id})
    top.bring(0)
    top.decide(make_charter_change(top, purpose="to be alone"))
    assert top.world.council.charter.purpose == "to be alone"
    assert top.world.council.head.amendment is None
    top.count(ballot)
    assert top.came_of(ballot)["why"] == "another version was adopted meanwhile"


# --- nested federations -------------------------------------------------------------------------


def found_nested_federations() -> tuple[TieredWorld, TieredWorld]:
    """Return a federation, and a second federation of three communes that is a member of the first."""
    middle = found_federation(found_commune("mill"), found_commune("barn", 5), name="The dale")
    return found_federation(middle, name="The land"), middle


def test_a_federation_cannot_answer_without_asking_its_member_councils() -> None:
    top, middle = found_nested_federations()
    _, version = top.adopt()
    ballot = top.ask(version)
    effect = {"kind": "instruct", "parent": top.id, "ballot": ballot, "split": [[1, 1, "yes"]]}
    assert middle.enact(effect)["alone"] is True
    top.bring(0)
    top.tells(0, ballot)
    assert top.count(ballot)["voted"] == 0


@pytest.mark.slow
@pytest.mark.parametrize(("answers", "given"), [({0: "yes", 1: "yes"}, "yes"), ({0: "no", 1: "no"}, "no"), ({}, "no")])
def test_the_question_is_passed_down_and_one_answer_is_passed_up(answers: dict[int, str], given: str) -> None:
    top, middle = found_nested_federations()
    proposal, version = top.adopt()
    ballot = top.ask(version)
    asked = middle.ask(version, effect={"kind": "instruct", "parent": top.id, "ballot": ballot})
    assert get_broken_rule(middle, asked) is None
    for index, answer in answers.items():
        middle.answer(index, asked, answer, why=f"{answer} from {index}")
    middle.count(asked)
    outcome = middle.came_of(asked)
    assert (outcome["kind"], outcome["ballot"], outcome["split"]) == ("instruct", ballot, [[1, 1, given]])
    assert "alone" not in outcome
    # The reason comes from the largest council that refused.
    assert outcome.get("why") == ("no from 1" if "no" in answers.values() else None)
    top.bring(0)
    top.tells(0, ballot)
    record = top.count(ballot)
    assert dict(record["equal"]["rounds"][0]["answers"])[given] == 1
    assert get_version_in_force(top, proposal) == (version if given == "yes" else None)


def test_an_answer_lapses_if_the_council_has_left_its_parent() -> None:
    top, middle = found_nested_federations()
    asked = middle.ask(
        bytes(32),
        effect={"kind": "instruct", "parent": top.id, "ballot": bytes(32)},
        deadline=middle.world.clock + 86_400_000,
    )
    middle.enact({"kind": "part", "parent": top.id})
    assert middle.hear(asked)["why"] == "the council does not belong to that one"


def test_state_includes_texts_that_wait_for_endorsement() -> None:
    top = found_federation(found_commune("mill"))
    assert "referred" not in top.world.council.data()
    proposal, _ = top.adopt()
    assert top.world.council.data()["referred"] == [[proposal, None, False]]
