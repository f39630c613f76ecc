"""Delegates cannot keep a council's instruction or recall out of a ballot, or misstate a parent's question."""

import pytest

from folkmoot_protocol.council.federation.epochs_to_carry import list_unreported_standpoints
from tests.support.federations.delegate_federations import DelegateFederation
from tests.support.federations.federation_ballots import SIMPLE, YES, FederationBallot
from tests.support.federations.federations import VALLEY, decide
from tests.vectors.council_histories import open_ballot

pytestmark = pytest.mark.versions("folkmoot/7")


def suspend_after_voting():
    valley = FederationBallot()
    valley.says("no")
    assert decide(valley.parent, VALLEY, {"kind": "suspend", "seat": valley.seat, "suspended": True})["suspended"]
    return valley


def test_a_suspension_does_not_silence_an_instruction():
    valley = suspend_after_voting()
    valley.instruct(split=YES)
    assert valley.answers() == {"voted": 5, "yes": 1, "no": 4}


def test_a_suspension_does_not_keep_a_delegate_from_voting_in_a_running_ballot():
    valley = suspend_after_voting()
    (first,) = valley.parent.council.ballot_box.ballots[valley.ballot].casts
    valley.says("yes", revision=1, replaces=first)
    assert valley.answers() == {"voted": 5, "yes": 1, "no": 4}


def test_a_suspension_does_not_silence_a_recall():
    valley = suspend_after_voting()
    council = valley.parent.council
    decide(valley.child, valley.people, {"kind": "recall", "parent": council.id, "person": valley.ben.key})
    valley.bring()
    assert list(list_unreported_standpoints(council, valley.parent.clock)) == [(valley.ballot, valley.seat)]
    valley.tells()
    assert valley.answers() == {"voted": 4, "no": 4}


def test_a_ballot_cannot_be_withdrawn_once_the_instructions_are_in():
    valley = FederationBallot()
    valley.instruct(split=YES)
    for who in VALLEY:
        valley.parent.say(who, "ballot.withdraw", {"ballot": valley.ballot}, (valley.ballot,))
    assert valley.answers() == {"voted": 5, "yes": 1, "no": 4}


def test_a_hidden_ballot_has_no_effect_where_there_are_seats():
    valley = FederationBallot()
    ballot = open_ballot(valley.parent, valley.tellers, SIMPLE, hidden=True)
    assert valley.parent.council.without_effect[ballot].rule == "ballot-secret"


def test_only_a_teller_passes_on_a_parents_question():
    valley = DelegateFederation("mill")
    effect = {"kind": "instruct", "parent": b"p" * 32, "ballot": b"b" * 32}
    relay = valley.ask(b"t" * 32, who=valley.below[0].people[0].device_seed(5), effect=effect)
    assert valley.world.council.without_effect[relay].rule == "endorsement-opener"
