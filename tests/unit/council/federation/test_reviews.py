"""Tests of a coalition that reviews a federation's texts: it can ask questions and have a text decided again once.

It can do nothing more, whatever it signs.
"""

from typing import Any

import pytest

from folkmoot_protocol.council.charter import parse_charter
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.light_client.reviews import MAX_QUESTIONS, MAX_TEXTS, apply_review
from tests.support.federations.endorsing_federations import MORE_THAN_HALF, found_commune, found_federation
from tests.support.federations.federations import VALLEY, build_mandate, seat_council
from tests.support.federations.reviewed_federations import SPAN, ReviewedFederation


@pytest.fixture
def valley() -> ReviewedFederation:
    return ReviewedFederation()


# --- the reviewer's seat --------------------------------------------------------------------------


def test_a_reviewers_seat_never_votes_or_counts(valley: ReviewedFederation) -> None:
    top, ben = valley.top, valley.coalition.people[1]
    assert valley.state.members[valley.seat].seat.suspended
    valley.coalition.decide(build_mandate(valley.coalition.world, top.world, ben))
    top.bring(2)
    proposal, version = top.adopt()
    ballot = valley.ask(version)
    assert valley.seat not in top.world.council.ballot_box.ballots[ballot].roll
    valley.coalition.decide({"kind": "instruct", "parent": top.id, "ballot": ballot, "split": [[1, 1, "no"]]})
    top.bring(2)
    assert top.world.council.without_effect[top.tells(2, ballot)].rule == "tell-seat"

    # The reviewer also cannot open or vote in an ordinary ballot, and its assent does not count.
    terms = {"epoch": valley.state.digest, "question": {"rule": "majority-simple/1"}, "deadline": top.world.clock + 1}
    own = top.world.say(ben, "ballot.open", {"title": 0, **terms}, texts=("Us?",), device=5)
    assert top.world.council.without_effect[own].rule == "ballot-supporters"
    plain = top.world.say(VALLEY[0], "ballot.open", {"title": 0, **terms}, texts=("Them?",))
    assert len(top.world.council.ballot_box.ballots[plain].roll) == len(valley.state.members) - 1
    cast = top.world.say(ben, "ballot.cast", {"ballot": plain, "revision": 0, "choice": "no"}, (plain,), device=5)
    assert top.world.council.without_effect[cast].rule == "cast-mandate"
    motion = top.world.move(VALLEY[0], {"kind": "remove", "membership": top.seats[0]})
    before = top.world.council.count(top.world.council.pending().motions[motion])
    top.world.assent(ben, motion, device=5)
    after = top.world.council.count(top.world.council.pending().motions[motion])
    assert (after.yes, after.of) == (before.yes, before.of)
    assert proposal in valley.state.referred


def test_the_federation_cannot_give_a_reviewer_a_vote(valley: ReviewedFederation) -> None:
    effect = valley.top.enact({"kind": "suspend", "seat": valley.seat, "suspended": False})
    assert effect["why"] == "the council checks this one, and never votes here"


def test_a_seat_is_suspended_once_the_charter_names_its_council_as_reviewer() -> None:
    top = found_federation(found_commune("mill"), endorsement=None)
    assert not top.world.council.head.members[Membership(top.seats[0])].seat.suspended  # type: ignore[union-attr]  # a seat
    check = {"council": format_operation_id(top.below[0].id), "stay": 0, "questions": 1}
    data = {**top.world.council.charter.data(), "endorsement": MORE_THAN_HALF, "check": check}
    top.decide({"kind": "charter", "charter": data, "replaces": top.world.council.charter.digest()})
    assert top.world.council.head.members[Membership(top.seats[0])].seat.suspended  # type: ignore[union-attr]  # a seat
    # No council is left that could endorse a text, so it is in force at once.
    proposal, version = top.adopt()
    assert top.world.council.head.in_force(proposal).version == version  # type: ignore[union-attr]  # adopted


# --- questions ------------------------------------------------------------------------------------


def test_a_text_waits_until_every_question_is_answered(valley: ReviewedFederation) -> None:
    proposal, version = valley.top.adopt()
    assert valley.says("ask", version, "Who pays?")["kind"] == "ask"
    valley.says("ask", version, "Who cleans?")
    outcome = valley.endorse(version)
    assert (outcome["kind"], outcome["version"]) == ("endorsed", version)
    assert valley.in_force(proposal) is None
    assert valley.top.world.council.data()["referred"] == [[proposal, None, False, True]]
    assert valley.answer(version, "Who pays?")["kind"] == "answer"
    assert valley.in_force(proposal) is None
    valley.answer(version, "Who cleans?")
    assert valley.last() == ["answer", "in-force"]
    assert valley.in_force(proposal) == version
    assert valley.answer(version, "Who cleans?")["why"] == "nobody asks that, or it is answered already"


def test_a_question_answered_in_time_does_not_delay_the_text(valley: ReviewedFederation) -> None:
    proposal, version = valley.top.adopt()
    valley.says("ask", version, "Who pays?")
    valley.answer(version, "Who pays?")
    assert valley.endorse(version)["kind"] == "in-force"
    assert valley.in_force(proposal) == version


def test_questions_beyond_the_limit_are_ignored(valley: ReviewedFederation) -> None:
    """Only the first two questions of the reviewing coalition about a text have to be answered."""
    proposal, version = valley.top.adopt()
    for number in range(5):
        valley.says("ask", version, f"Why number {number}?")
    number = valley.state.number
    valley.coalition.decide({"kind": "ask", "parent": valley.top.id, "subject": version, "text": "And why not?"})
    valley.top.bring(2)
    assert valley.state.number == number  # An excess question does not cause an epoch either.
    assert valley.endorse(version)["kind"] == "endorsed"
    for number in range(2):
        valley.answer(version, f"Why number {number}?")
    assert valley.in_force(proposal) == version


def test_open_questions_end_when_the_reviewer_leaves(valley: ReviewedFederation) -> None:
    """If the reviewing council leaves the federation or is removed, its open questions delay no text any more."""
    proposal, version = valley.top.adopt()
    valley.says("ask", version, "Who pays?")
    valley.endorse(version)
    valley.coalition.decide({"kind": "part", "parent": valley.top.id})
    valley.top.bring(2)
    assert valley.last() == ["carried", "in-force"]
    assert valley.in_force(proposal) == version


def test_only_the_reviewer_can_delay_a_text(valley: ReviewedFederation) -> None:
    proposal, version = valley.top.adopt()
    mill = valley.top.below[0]
    for kind in ("ask", "stay"):
        mill.decide({"kind": kind, "parent": valley.top.id, "subject": version, "text": "Why?"})
    valley.top.bring(0)
    assert valley.endorse(version)["kind"] == "in-force"
    assert valley.in_force(proposal) == version
    effect = mill.decide({"kind": "ask", "parent": bytes(32), "subject": version, "text": "Why?"})
    assert effect["why"] == "the council does not belong to that one"


# --- second readings --------------------------------------------------------------------------------


def test_a_text_gets_one_second_reading_with_its_minimum_time(valley: ReviewedFederation) -> None:
    proposal, version = valley.top.adopt()
    ballot = valley.ask(version)
    for index in range(2):
        valley.top.answer(index, ballot, "yes")
    valley.says("stay", version, "The river was forgotten.")
    assert valley.last() == ["carried", "stayed"]
    valley.top.count(ballot)
    assert valley.top.came_of(ballot)["why"] == "it was sent back for a second reading after the ballot was opened"

    # Tellers enforce the minimum time for a second reading, and a text gets only one.
    hasty = valley.ask(version)
    assert set(valley.top.world.council.ballot_box.ballots[hasty].declines.values()) == {"notice"}
    valley.says("stay", version, "And the meadow.")
    assert "stayed" not in valley.last()
    assert valley.endorse(version, deadline=SPAN + 1)["kind"] == "in-force"
    assert valley.in_force(proposal) == version


def test_a_text_in_force_cannot_be_delayed(valley: ReviewedFederation) -> None:
    proposal, version = valley.top.adopt()
    valley.endorse(version)
    number = valley.state.number
    for kind in ("stay", "ask"):
        valley.says(kind, version, "Too late.")
    assert valley.state.number == number
    assert valley.in_force(proposal) == version
    assert valley.state.stayed == {}


def test_reviews_before_the_adoption_count_from_the_adoption_on(valley: ReviewedFederation) -> None:
    proposal = valley.top.world.proposal(VALLEY[0])
    valley.says("stay", proposal, "The river was forgotten.")
    assert valley.state.stayed == {}
    valley.top.decide({"kind": "adopt", "proposal": proposal, "version": proposal, "replaces": None}, proposal)
    assert valley.last() == ["carried", "adopt", "stayed"]
    assert valley.top.world.council.data()["stayed"] == [[proposal, valley.state.number]]


def test_an_endorsed_text_with_an_open_question_can_get_a_second_reading(valley: ReviewedFederation) -> None:
    proposal, version = valley.top.adopt()
    valley.says("ask", version, "Who pays?")
    valley.endorse(version)
    valley.says("stay", version, "Nobody does.")
    valley.answer(version, "Who pays?")
    assert valley.in_force(proposal) is None
    valley.endorse(version, deadline=SPAN + 1)
    assert valley.in_force(proposal) == version


def test_an_answer_does_not_put_an_erased_text_in_force(valley: ReviewedFederation) -> None:
    proposal, version = valley.top.adopt()
    valley.says("ask", version, "Who pays?")
    valley.endorse(version)
    valley.top.decide({"kind": "erase", "operation": version, "attachment": 1}, version)
    valley.answer(version, "Who pays?")
    assert valley.last() == ["answer", "returned"]
    assert valley.in_force(proposal) is None


# --- charters -----------------------------------------------------------------------------------------


def test_a_charter_that_removes_the_reviewer_is_reviewed_too(valley: ReviewedFederation) -> None:
    council = valley.top.world.council
    data = {name: value for name, value in council.charter.data().items() if name != "check"}
    name = parse_charter(data).digest()
    change = {"kind": "charter", "charter": data, "replaces": council.charter.digest()}
    valley.top.decide(change)
    valley.says("ask", name, "Why are we not wanted?")
    assert valley.endorse(name)["kind"] == "endorsed"
    assert council.data()["amendment"] == [name, False, True]
    valley.says("stay", name, "Think again.")
    assert council.data()["amendment"] == [name, False]
    valley.answer(name, "Why are we not wanted?")
    assert valley.endorse(name, deadline=SPAN + 1)["kind"] == "charter"
    assert council.charter.check is None


def test_a_charter_is_returned_if_it_no_longer_fits_after_its_review(valley: ReviewedFederation) -> None:
    council = valley.top.world.council
    size = {**council.charter.data()["size"], "max": len(council.head.members)}
    data = {**council.charter.data(), "size": size}
    name = parse_charter(data).digest()
    valley.top.decide({"kind": "charter", "charter": data, "replaces": council.charter.digest()})
    valley.says("ask", name, "Why so few?")
    valley.endorse(name)
    weir = found_commune("weir")
    seat_council(valley.top.world, weir.world, weir.people)
    valley.answer(name, "Why so few?")
    assert valley.last() == ["answer", "returned"]
    assert council.data()["amendment"] == [name, True]


@pytest.mark.parametrize(
    "changes",
    [
        {"endorsement": None},
        {"check": {"council": "nobody", "stay": 1, "questions": 1}},
        {"check": {"council": "", "stay": 1, "questions": 1}},
    ],
)
def test_charters_with_an_invalid_review_are_refused(valley: ReviewedFederation, changes: dict[str, Any]) -> None:
    data = {**valley.top.world.council.charter.data(), **changes}
    with pytest.raises(Malformed) as caught:
        parse_charter({name: value for name, value in data.items() if value is not None})
    assert caught.value.rule == "charter-check"


# --- limits -------------------------------------------------------------------------------------------


def test_stored_reviews_are_limited() -> None:
    reviews = apply_review({}, {"kind": "ask", "parent": b"p" * 32, "subject": b"s" * 32, "text": ""})
    assert not reviews
    for number in range(MAX_QUESTIONS + 3):
        effect = {"kind": "ask", "parent": b"p" * 32, "subject": b"s" * 32, "text": f"{number // 2}?"}
        reviews = apply_review(reviews, effect)
    assert len(reviews[b"p" * 32, b"s" * 32].questions) == (MAX_QUESTIONS + 3 + 1) // 2
    for number in range(MAX_QUESTIONS):
        reviews = apply_review(
            reviews, {"kind": "ask", "parent": b"p" * 32, "subject": b"s" * 32, "text": f"No {number}"}
        )
    assert len(reviews[b"p" * 32, b"s" * 32].questions) == MAX_QUESTIONS
    for number in range(MAX_TEXTS):
        subject = number.to_bytes(32, "big")
        reviews = apply_review(reviews, {"kind": "stay", "parent": b"p" * 32, "subject": subject, "text": "Wait."})
    assert len(reviews) == MAX_TEXTS
    assert (b"p" * 32, b"s" * 32) not in reviews
