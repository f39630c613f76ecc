"""Tests of withdrawing a ballot that was opened by mistake.

Once the tellers have agreed to count a ballot, its question cannot be erased until it is withdrawn.
"""

from typing import Any

import pytest

from folkmoot_protocol.council.operations import kinds
from folkmoot_protocol.council.voting.withdrawal import Withdrawal, find_withdrawal_time
from folkmoot_protocol.ids import Membership
from tests.attacks.councils import copy_council
from tests.support.councils.ballot_councils import (
    ADA,
    BEN,
    CYD,
    HOUR,
    BallotCouncil,
    get_certificate,
    open_adoption_ballot,
)
from tests.support.councils.small_councils import Person, default_rules, seed

PROFILES = [("1", 1), ("3-absence", 3), ("4", 4)]


def make_council(profile: str = "1", tellers: int = 1) -> BallotCouncil:
    hall = BallotCouncil(profile, tellers)
    hall.admit(BEN, ADA)
    hall.admit(CYD, ADA, BEN)
    return hall


def withdraw(hall: BallotCouncil, who: Person, ballot: bytes, **more: Any) -> bytes:
    withdrawal = hall.world.say(who, "ballot.withdraw", {"ballot": ballot}, (ballot,), **more)
    hall.note()
    return withdrawal


def ineffective_rule(hall: BallotCouncil, operation: bytes) -> str:
    return hall.world.council.without_effect[operation].rule


@pytest.mark.slow
@pytest.mark.parametrize(("profile", "tellers"), PROFILES)
def test_opener_can_withdraw_a_ballot_before_others_vote(profile: str, tellers: int) -> None:
    hall = make_council(profile, tellers)
    proposal, ballot = open_adoption_ballot(hall)
    hall.cast(ADA, ballot, "yes")
    withdrawal = withdraw(hall, ADA, ballot)
    hall.now += 1
    hall.cast(BEN, ballot, "yes")  # Ben has not seen the withdrawal
    hall.until(hall.now + 120_000)
    fields = get_certificate(hall, casts=False).fields()
    assert (fields["outcome"], fields["voted"]) == ("no quorum", 0)
    state = hall.world.council.ballot_box.ballots[ballot]
    assert (state.called_off(), state.withdrawn()) == ("opener", True)
    hall.until(hall.now + HOUR)
    assert proposal not in hall.world.council.head.adopted
    assert withdrawal in hall.world.council
    assert copy_council(hall.world).digest() == hall.world.council.digest()


@pytest.mark.slow
@pytest.mark.parametrize(("profile", "tellers"), PROFILES)
def test_withdrawal_needs_a_majority_once_others_have_voted(profile: str, tellers: int) -> None:
    hall = make_council(profile, tellers)
    _, ballot = open_adoption_ballot(hall)
    hall.cast(BEN, ballot, "yes")
    hall.until(hall.now + 20_000)
    withdraw(hall, ADA, ballot)
    withdraw(hall, ADA, ballot)
    hall.until(hall.now + 120_000)
    state = hall.world.council.ballot_box.ballots[ballot]
    assert (state.called_off(), state.certified) == (None, {})
    withdraw(hall, CYD, ballot)
    hall.until(hall.now + 120_000)
    assert (state.called_off(), state.withdrawn()) == ("council", True)
    assert get_certificate(hall, casts=False).fields()["voted"] == 0


def test_the_teller_decides_whether_a_vote_came_before_the_withdrawal() -> None:
    hall = make_council()
    _, ballot = open_adoption_ballot(hall)
    council_ = hall.world.council
    deps = tuple(council_.heads())
    hall.cast(BEN, ballot, "yes")
    hall.now += 1
    # Ada had not seen Ben's vote, but the teller had received it.
    withdraw(hall, ADA, ballot, deps=tuple(sorted({*deps, ballot})))
    hall.until(hall.now + 120_000)
    assert council_.ballot_box.ballots[ballot].called_off() == "opener"
    assert not council_.ballot_box.ballots[ballot].certified
    hall.until(hall.now + 2 * HOUR)
    assert not council_.ballot_box.ballots[ballot].withdrawn()
    assert get_certificate(hall, casts=False).fields()["voted"] == 1


def test_a_withdrawal_unknown_to_the_teller_has_no_effect() -> None:
    withdrawals = {seed("a"): Withdrawal(Membership(seed("ada")), True)}
    received_at: dict[bytes, int] = {}
    assert find_withdrawal_time(withdrawals, [], {}, received_at.get) is None
    received_at[seed("a")] = 5
    assert find_withdrawal_time(withdrawals, [seed("vote")], {}, received_at.get) == 5
    received_at[seed("vote")] = 4
    assert find_withdrawal_time(withdrawals, [seed("vote")], {}, received_at.get) is None


@default_rules("folkmoot/3")
def test_only_allowed_ballots_are_withdrawn_by_allowed_members() -> None:
    hall = make_council()
    world = hall.world
    _, ballot = open_adoption_ballot(hall)
    tip = tuple(world.council.heads())
    assert ineffective_rule(hall, withdraw(hall, ADA, ballot, deps=(world.council.id,))) == "ballot"
    assert ineffective_rule(hall, world.say(ADA, "ballot.withdraw", {"ballot": tip[0]}, tip)) == "ballot"
    assert (
        ineffective_rule(hall, world.say(ADA, "ballot.withdraw", {"ballot": ballot, "why": "x"}, (ballot,))) == "body"
    )
    dov = Person("Dov")
    hall.admit(dov, ADA, BEN)
    assert ineffective_rule(hall, withdraw(hall, dov, ballot)) == "withdraw-ballot"
    draw = {
        "epoch": world.council.head.digest,
        "question": {"rule": "sortition/1", "options": ["Ada", "Ben"]},
        "title": 0,
        "deadline": hall.now + HOUR,
    }
    lots = world.say(ADA, "ballot.open", draw, texts=("Who sweeps?",))
    assert lots not in world.council.without_effect
    assert ineffective_rule(hall, withdraw(hall, ADA, lots)) == "withdraw-ballot"


def test_discarded_withdrawal_has_no_effect() -> None:
    hall = make_council()
    _, ballot = open_adoption_ballot(hall)
    state = hall.world.council.ballot_box.ballots[ballot]
    withdrawal = withdraw(hall, ADA, ballot)
    state.discard(withdrawal)
    assert state.called_off() is None


def test_node_that_does_not_support_withdrawals_has_the_same_digest(monkeypatch: pytest.MonkeyPatch) -> None:
    hall = make_council()
    world = hall.world
    _, ballot = open_adoption_ballot(hall)
    world.say(ADA, "talk.erase", {"operation": ballot, "attachments": [0]}, (ballot,))
    withdraw(hall, ADA, ballot)
    hall.until(hall.now + HOUR)
    assert world.council.ballot_box.ballots[ballot].withdrawn()
    monkeypatch.delitem(kinds.OPERATION_KINDS, "ballot.withdraw")
    older = copy_council(world)
    assert not older.ballot_box.ballots[ballot].withdrawals
    assert older.digest() == world.council.digest()


def test_question_of_an_accepted_ballot_is_erased_only_after_withdrawal() -> None:
    hall = make_council()
    world = hall.world
    _, ballot = open_adoption_ballot(hall)
    world.say(ADA, "talk.erase", {"operation": ballot, "attachments": [0]}, (ballot,))
    assert world.council.erased(ballot) == set()
    withdraw(hall, ADA, ballot)
    hall.until(hall.now + HOUR)
    assert world.council.erased(ballot) == {0}


def test_author_can_erase_the_question_before_a_teller_accepts_the_ballot() -> None:
    hall = make_council()
    world = hall.world
    question = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0}
    ballot = world.say(ADA, "ballot.open", {**question, "deadline": hall.now + HOUR}, texts=("Lrach?",))
    world.say(ADA, "talk.erase", {"operation": ballot, "attachments": [0]}, (ballot,))
    assert world.council.erased(ballot) == {0}
