"""Tests: whether the members who have not voted could change a ballot's outcome."""

from typing import Any

import pytest

from folkmoot_protocol.council.teller_tasks.missing_votes import can_missing_votes_decide
from tests.attacks.councils import found_with_members, membership
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.federations.lead_questions import Commune, Question
from tests.vectors.council_histories import cast_in_ballot

SIMPLE = {"rule": "majority-simple/1"}
TWO_THIRDS = {"rule": "majority-qualified/1", "settings": {"threshold": ["at_least", 2, 3]}}
CONSENT = {"rule": "consent/1"}


class Vote:
    """A ballot among five members, of whom the first give `answers`."""

    def __init__(self, question: dict[str, Any], answers: list[Any], quorum: int = 1, removes: bool = False) -> None:
        charter = {"durations": {"discussion": 0, "notice": 0}, "ballots": {"quorum": ["at_least", quorum, 5]}}
        self.world, self.people = found_with_members("Ben", "Cyd", "Dov", "Eve", **charter)
        world = self.world
        body = {"epoch": world.council.head.digest, "title": 0, "deadline": world.clock + 3_600_000}
        if removes:
            body["effect"] = {"kind": "remove", "membership": membership(world, self.people[4])}
        id = world.say(world.founder, "ballot.open", body | {"question": question}, texts=("Sell the barn?",))
        self.ballot = world.council.ballot_box.ballots[id]
        self.casts = [cast_in_ballot(world, id, who, answer) for who, answer in zip(self.people, answers, strict=False)]

    def is_undecided(self, late: bytes = b"") -> bool:
        deadline = self.ballot.body.deadline
        return can_missing_votes_decide(self.world.council, self.ballot, lambda id: deadline - (id != late), deadline)


@pytest.mark.parametrize(
    ("question", "answers", "terms", "is_undecided"),
    [
        (SIMPLE, "yes yes yes", {}, False),
        (SIMPLE, "yes yes no", {}, True),
        (SIMPLE, "yes yes abstain", {}, True),
        (SIMPLE, "no no abstain", {}, False),
        (SIMPLE, "yes yes no no abstain", {}, False),
        (SIMPLE, "yes yes yes", {"quorum": 4}, True),
        (SIMPLE, "yes yes abstain abstain", {}, False),
        (SIMPLE, "yes yes yes", {"removes": True}, True),
        (TWO_THIRDS, "yes yes yes", {}, True),
        (TWO_THIRDS, "no no", {}, False),
        (CONSENT, "agree agree agree agree", {}, True),
        (CONSENT, "block", {}, False),
    ],
)
def test_open_question_is_tried_out(question: dict, answers: str, terms: dict, is_undecided: bool) -> None:
    assert Vote(question, answers.split(), **terms).is_undecided() == is_undecided


@pytest.mark.parametrize("voted", [4, 5])
def test_one_missing_voter_is_enough_in_an_election(voted: int) -> None:
    vote = Vote({"rule": "approval/1", "options": ["Tea", "Coffee"]}, [[0]] * voted)
    assert vote.is_undecided() == (voted < 5)


def test_late_vote_is_missing() -> None:
    vote = Vote(SIMPLE, ["yes"] * 3)
    assert vote.is_undecided(late=vote.casts[0])


@pytest.mark.parametrize("voted", [3, 4])
def test_secret_vote_waits_for_its_last_voter(voted: int) -> None:
    us = SecretCouncil("Ben", "Cyd", "Dov", profile="1")
    ballot = us.open(SIMPLE)
    for who in us.people[:voted]:
        us.vote(ballot, who, "yes")
    assert can_missing_votes_decide(us.council, ballot, lambda _: 1, 2) == (voted < 4)


def test_no_one_is_missing_when_lots_are_drawn() -> None:
    assert not Vote({"rule": "sortition/1", "options": ["Tea", "Coffee"]}, []).is_undecided()


@pytest.mark.parametrize("is_approval", [False, True])
@pytest.mark.parametrize(("answers", "is_undecided"), [(3, True), (4, False)], ids=["lead", "decision"])
def test_a_lead_can_still_change(is_approval: bool, answers: int, is_undecided: bool) -> None:
    question = Question(Commune(6), is_approval=is_approval)
    question.answer(range(answers), "yes")
    question.report()
    council = question.top.world.council
    assert can_missing_votes_decide(council, council.ballot_box.ballots[question.id], lambda _: 1, 2) == is_undecided
    assert question.count() in ("yes", True)
