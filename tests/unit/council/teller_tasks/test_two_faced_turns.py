"""One lying teller of four cannot keep the result of a secret ballot from the council."""

from dataclasses import replace

import pytest

from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.tellers import secret_votes
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.separate_tellers import SeparateTellers

WEEK = 7 * 86_400


class TwoFacedTurn:
    """A closed secret ballot, in which the liar is about to take its turn at `place` of the first quorum."""

    def __init__(self, place, profile="4"):
        lane = SecretCouncil("Ben", "Cyd", profile=profile)
        self.world = lane.world
        self.ballot = lane.open({"rule": "majority-simple/1"})
        for who, choice in zip(lane.people, ("yes", "no", "yes"), strict=True):
            lane.vote(self.ballot, who, choice)
        self.tellers = SeparateTellers(lane.world, lane.keys)
        self.liar = self.tellers.nodes[place]
        self.honest = [node for node in self.tellers.nodes if node is not self.liar]
        self.turn = self.tellers.run(900, self.tellers.nodes, self._is_liars_turn)

    def _is_liars_turn(self, node, action):
        return node is self.liar and action.kind == "teller.unseal"

    def sign(self, *, valid):
        """Return another version of the liar's turn, which no honest teller has yet."""
        rows, proof = self.turn.parts
        turn = self.turn if valid else replace(self.turn, parts=(rows, proof[32:64] + proof[32:]))
        self.world.clock += 1
        envelope = self.liar.sign(turn, self.world.clock)
        self.world.insert(envelope)
        return envelope

    def show(self, node, *envelopes):
        """Let a teller look at these turns one after the other, without publishing anything."""
        for envelope in envelopes:
            self.world.clock += 1
            self.tellers.deliver([node], [envelope])
            node.tasks.poll(self.world.clock)

    def check_result(self):
        signatures = [len(signed) for signed in self.ballot.votes.signed.values()]
        assert self.ballot.final is not None, f"no result after a week: {signatures} of 3 signatures"
        assert read_decision(self.ballot.final.record)["result"]["elected"] == [0]


@pytest.mark.parametrize(("place", "deceived"), [(2, {0}), (2, {0, 1}), (1, {1})])
def test_honest_tellers_certify_although_some_saw_an_invalid_turn_first(place, deceived):
    story = TwoFacedTurn(place)
    valid = story.sign(valid=True)
    invalid = story.sign(valid=False)
    for number, node in enumerate(story.honest):
        story.show(node, invalid if number in deceived else valid)
    story.tellers.deliver(story.honest)
    story.tellers.run(WEEK, story.honest)
    story.check_result()


def test_a_teller_signs_a_liars_valid_result_that_two_sleeping_tellers_have_signed():
    story = TwoFacedTurn(2)
    first, second, third = story.honest
    story.sign(valid=True)
    story.tellers.deliver([first, second])
    story.tellers.run(5, [first, second])
    story.show(third, story.sign(valid=False))
    story.tellers.deliver([third])
    story.tellers.run(WEEK, [third])
    story.check_result()


@pytest.mark.parametrize("others", [[False], [True, True]], ids=["an invalid turn", "too many turns"])
def test_a_teller_continues_a_liars_valid_turn_for_one_that_does_not_know_the_liar(others):
    """A teller of an earlier release never looks at a second turn in one position, and waits for the next teller."""
    story = TwoFacedTurn(0)
    follower = story.honest[0]
    valid = story.sign(valid=True)
    story.tellers.deliver([follower], [valid, *(story.sign(valid=one) for one in others)])
    story.tellers.run(WEEK, [follower])
    assert [(turn.quorum, turn.place) for turn in story.ballot.votes.turns.values()].count((0, 1)) == 1


def test_a_teller_continues_a_quorum_that_another_began_without_knowing_its_liar():
    """Of seven tellers, one that is silent can keep the quorum with the liar's valid turn from ending."""
    story = TwoFacedTurn(2, profile="7")
    first, second, *_ = story.honest
    votes = story.ballot.votes
    story.sign(valid=True)
    story.tellers.deliver([first])
    story.tellers.run(WEEK, [first])
    beginning = votes.quorums[0][:3]
    begun = {turn.quorum for turn in votes.turns.values() if votes.quorums[turn.quorum][:3] == beginning}
    assert len(begun) > 1
    story.sign(valid=False)
    story.tellers.deliver([second])
    story.tellers.run(WEEK, [second])
    assert begun <= {turn.quorum for turn in votes.turns.values() if turn.place == 1}


def test_a_flood_of_turns_is_not_verified_and_cannot_hide_the_result(monkeypatch):
    """One teller verifies the valid last turn. The others give up before it, so all three need another quorum."""
    story = TwoFacedTurn(2)
    first, *others = story.honest
    story.show(first, story.sign(valid=True))
    flood = [story.sign(valid=False) for _ in range(12)]
    verified = []
    is_valid_turn = secret_votes._is_valid_turn

    def count_verification(*arguments):
        verified.append(arguments)
        return is_valid_turn(*arguments)

    monkeypatch.setattr(secret_votes, "_is_valid_turn", count_verification)
    for node in others:
        story.show(node, *flood)
    assert 0 < len(verified) < len(flood)
    story.tellers.deliver(story.honest)
    story.tellers.run(WEEK, story.honest)
    story.check_result()
