"""Tests: an operation is only reported as done if it counts."""

from itertools import count

import pytest

from folkmoot.views.queries.progress import build_progress
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import Person
from tests.support.federations.endorsing_federations import found_commune, found_federation
from tests.support.federations.federation_ballots import SIMPLE, YES, FederationBallot
from tests.support.federations.federations import decide
from tests.support.nodes.homes import open_service
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, open_ballot, run_tellers

pytestmark = pytest.mark.slow
NO = [[1, 1, "no"]]


@pytest.fixture(autouse=True)
def confirm_votes(monkeypatch):
    """Let the simulated tellers send receipts, which they never do for operations that arrived at the time 0."""
    monkeypatch.setattr(PunctualWitness, "received", lambda *_: 1)


@pytest.fixture
def ask(tmp_path):
    """Return a function that lists the rule or else the state of operations, on a new node with these logs."""
    numbers = count()

    def ask(world, *ids, above=None):
        (folder := tmp_path / str(next(numbers))).mkdir()
        with open_service(folder, world, *([above] if above else [])) as service:
            service.clock = lambda: (above or world).clock
            service.set_earliest_clock(service.clock)
            answers = [build_progress(service, service.councils[world.council.id], id) for id in ids]
        assert all((one.rule is not None) == (one.state == "failed") for one in answers)
        return [one.rule or one.state for one in answers]

    return ask


def get_last_decision(world):
    return next(reversed(world.council.settled))


def instruct(sitting, split):
    sitting.instruct(split=split)
    return get_last_decision(sitting.child)


def amend(commune, proposal, replaces, text):
    body = {"proposal": proposal, "replaces": replaces, "text": 0}
    return commune.world.say(commune.people[0], "proposal.amend", body, (replaces,), texts=(text,))


def test_confirmed_replaced_and_late_votes(ask):
    sitting = FederationBallot()
    first = sitting.says("no")
    assert ask(sitting.parent, first, sitting.ballot) == ["pending", "pending"]
    run_tellers(sitting.parent, sitting.tellers, 60)
    assert ask(sitting.parent, first) == ["done"]
    second = sitting.says("yes", revision=1, replaces=first)
    assert ask(sitting.parent, first, second) == ["replaced", "pending"]
    sitting.answers()
    third = sitting.says("no", revision=2, replaces=second)
    assert ask(sitting.parent, first, second, third, sitting.ballot) == ["replaced", "done", "late", "done"]


@pytest.mark.parametrize(("choice", "expected"), [("yes", "done"), ("no", "overridden")])
def test_a_vote_under_an_instruction(ask, choice, expected):
    sitting = FederationBallot()
    vote = sitting.says(choice)
    instruct(sitting, YES)
    run_tellers(sitting.parent, sitting.tellers, 60)
    assert ask(sitting.parent, vote) == [expected]
    sitting.answers()
    assert ask(sitting.parent, vote) == [expected]


def test_a_recall_cancels_a_confirmed_vote(ask):
    sitting = FederationBallot()
    child, parent, vote = sitting.child, sitting.parent, sitting.says("no")
    run_tellers(parent, sitting.tellers, 60)
    assert ask(parent, vote, above=child) == ["done"]
    recall = decide(child, sitting.people, {"kind": "recall", "parent": parent.council.id, "person": sitting.ben.key})
    assert ask(child, recall["reason"]) == ask(child, recall["reason"], above=parent) == ["pending"]
    assert ask(parent, vote, above=child) == ["pending"]
    sitting.bring()
    assert ask(child, recall["reason"], above=parent) == ["done"]
    assert ask(parent, vote) == ["cancelled"]
    sitting.tells()
    substitute = sitting.says("yes", sitting.cyd)
    sitting.answers()
    assert ask(parent, vote, substitute) == ["cancelled", "done"]


def test_confirmed_overridden_and_late_instructions(ask):
    sitting = FederationBallot()
    child, parent, first = sitting.child, sitting.parent, instruct(sitting, NO)
    assert ask(child, first, above=parent) == ["pending"]
    run_tellers(parent, sitting.tellers, 60)
    assert ask(child, first, above=parent) == ["done"]
    second = instruct(sitting, YES)
    assert ask(child, first, second, above=parent) == ["overridden", "pending"]
    sitting.answers()
    third = instruct(sitting, [[1, 1, "abstain"]])
    assert ask(child, first, second, third, above=parent) == ["overridden", "done", "late"]


@pytest.mark.parametrize(("terms", "split"), [({"hidden": True}, YES), ({}, [[1, 1, "maybe"]])])
def test_an_instruction_that_the_ballot_cannot_use(ask, terms, split):
    sitting = FederationBallot(**terms)
    assert ask(sitting.child, instruct(sitting, split), above=sitting.parent) == ["without-effect"]


def test_secret_votes(ask):
    street = SecretCouncil("Ben", "Cyd")
    ballot, (ada, ben, cyd) = street.open(SIMPLE), street.people
    first = street.vote(ballot, ada, "no")
    votes = [first, street.vote(ballot, ada, "yes", revision=1, replaces=first), street.vote(ballot, ben, "yes")]
    street.run(60, 0)
    assert ask(street.world, *votes) == ["replaced", "pending", "pending"]
    street.run(60)
    assert ask(street.world, *votes) == ["replaced", "done", "done"]
    street.run(2000)
    assert ask(street.world, *votes, street.vote(ballot, cyd, "no")) == ["replaced", "done", "done", "late"]


def test_ballots_that_decide_nothing(ask):
    mill = found_commune("mill")
    world = mill.world
    withdrawn, ignored = (open_ballot(world, mill.tellers, SIMPLE) for _ in range(2))
    vote = cast_in_ballot(world, withdrawn, world.founder, "yes")
    for person in mill.people:
        world.say(person, "ballot.withdraw", {"ballot": withdrawn}, (withdrawn,))
    run_tellers(world, mill.tellers, 1000)
    assert ask(world, withdrawn, vote, ignored) == ["lapsed", "lapsed", "no-quorum"]


def test_only_the_adopted_version_is_done(ask):
    mill = found_commune("mill")
    first = mill.world.proposal(mill.people[0])
    second, rival = (amend(mill, first, first, text) for text in ("Two stoves.", "No stove."))
    third = amend(mill, first, second, "Three stoves.")
    motion = mill.world.move(mill.people[0], {"kind": "adopt", "proposal": first, "version": first}, (first,))
    assert set(ask(mill.world, first, second, motion)) == {"pending"}
    mill.decide({"kind": "adopt", "proposal": first, "version": second}, second)
    assert ask(mill.world, first, second, rival, third, motion) == ["replaced", "done", "replaced", "pending", "lapsed"]


@pytest.mark.parametrize(("choice", "expected"), [("yes", ["done", "done"]), ("no", ["rejected", "pending"])])
def test_a_ballot_decides_what_a_motion_asked_for(ask, choice, expected):
    mill = found_commune("mill")
    world, text = mill.world, mill.world.proposal(mill.people[0])
    effect = {"kind": "adopt", "proposal": text, "version": text}
    motion = world.move(mill.people[0], effect, (text,))
    ballot = open_ballot(world, mill.tellers, SIMPLE, (text,), proposal=text, pins=[text], effect=effect)
    for person in mill.people:
        cast_in_ballot(world, ballot, person, choice)
    run_tellers(world, mill.tellers, 1000)
    assert ask(world, ballot, text, motion) == ["done", *expected]


@pytest.mark.parametrize(("answer", "expected"), [("yes", "done"), ("no", "not-endorsed")])
def test_decisions_wait_for_their_endorsement(ask, answer, expected):
    valley = found_federation(found_commune("mill"), found_commune("barn"))
    _, text = valley.adopt()
    adoption = get_last_decision(valley.world)
    charter = valley.decide(valley.build_charter_change(purpose="To run a ferry."))
    ids = text, adoption, charter["reason"]
    assert ask(valley.world, *ids) == ["pending"] * 3
    for subject in text, charter["charter"]:
        valley.endorse(subject, {0: answer, 1: answer})
    assert ask(valley.world, *ids) == [expected] * 3


def test_requests_to_join_and_twin_motions(ask):
    mill = found_commune("mill")
    world, invitation = mill.world, mill.world.invite(mill.people[0])
    first, second = (world.request(invitation, Person(name)) for name in ("Gil", "Hal"))
    twins = [world.move(person, {"kind": "admit", "request": first}, (first,)) for person in mill.people]
    assert set(ask(world, first, *twins, bytes(32))) == {"pending"}
    world.epoch()
    assert set(ask(world, first, *twins)) == {"done"}
    assert ask(world, second, invitation.id) == ["without-effect", "kind"]
