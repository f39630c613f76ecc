"""Tests that a withdrawn secret ballot is never decrypted, even with offline or dishonest tellers.

The tellers must also delete its keys.
"""

import pytest

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.teller_tasks.opening_secret_votes import (
    KEY_RETENTION,
    SPARE_KEYS,
    compute_latest_end,
    is_unopenable,
)
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.withdrawal import (
    Withdrawal,
    is_left_sealed,
    is_withdrawn_in_time,
    list_early_closers,
)
from folkmoot_protocol.ids import Membership
from tests.attacks.test_rival_epochs import make_replacement
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import seed
from tests.unit.council.teller_tasks.test_opening_secret_votes import PLAIN, TimedReceiver, falsify_next_operation

PROFILES = ["1", "3-absence", "3-liar", "4"]


def hold_withdrawn_ballot(lane: SecretCouncil) -> tuple[Ballot, list[bytes], list[bytes]]:
    """Hold a secret ballot that three of five voters withdraw; return it with the ids of the votes and withdrawals."""
    ballot = lane.open(PLAIN)
    casts = [lane.vote(ballot, who, "yes") for who in lane.people]
    return (
        ballot,
        casts,
        [lane.world.say(who, "ballot.withdraw", {"ballot": ballot.id}, (ballot.id,)) for who in lane.people[:3]],
    )


def get_remaining_keys(lane: SecretCouncil, ballot: Ballot) -> set[bytes]:
    """Return the keys for a secret ballot that its tellers still have."""
    assert ballot.votes is not None
    return set(ballot.votes.keys.values()) & {key for keys in lane.keys for key in keys.kept}


@pytest.mark.slow
@pytest.mark.parametrize("profile", PROFILES)
def test_a_teller_that_learns_of_a_withdrawal_after_the_end_opens_nothing(profile: str) -> None:
    lane = SecretCouncil("Ben", "Cyd", "Dan", "Eve", profile=profile)
    ballot, _, withdrawals = hold_withdrawn_ballot(lane)
    end = ballot.current.deadline
    assert ballot.withdrawn()  # this is known before there is a certificate
    if len(lane.tellers) > 1:
        lane.run(30, *range(1, len(lane.tellers)))
    lane.world.clock = end + 30_000
    times: dict[bytes, int | None] = dict.fromkeys(withdrawals, end + 20000)
    lane.tellers[0] = TellerTasks(lane.council, lane.world.tellers[0].seed, TimedReceiver(times), keys=lane.keys[0])
    lane.run(3000)
    assert lane.result(ballot)["outcome"] == "no quorum"
    assert ballot.withdrawn()
    assert ballot.votes is not None
    assert not ballot.votes.turns


@pytest.mark.slow
@pytest.mark.parametrize("profile", PROFILES[1:])
def test_dishonest_teller_cannot_choose_whose_vote_is_decrypted(profile: str) -> None:
    lane = SecretCouncil("Ben", "Cyd", "Dan", "Eve", profile=profile)
    ballot, casts, _ = hold_withdrawn_ballot(lane)
    for keys in lane.keys:
        keys.forget = lambda key, ballots: None  # even with their keys, the tellers must decrypt nothing
    lane.world.clock += 1000
    falsify_next_operation(
        lane, 0, lambda body, parts: (body, (encode([sorted(casts[:3]), []]),)), until="teller.close"
    )
    lane.run(3000)
    assert ballot.votes is not None
    assert ballot.sealed(ballot.current, ballot.current.agreement.decided[1])  # the others can only refuse to open them
    assert not ballot.votes.turns
    assert not ballot.certified
    assert ballot.withdrawn()
    assert len(get_remaining_keys(lane, ballot)) == len(lane.keys)
    assert is_unopenable(lane.council, ballot, 0)  # so the keys can be deleted


def test_ballot_stays_sealed_if_one_required_teller_knew_of_the_withdrawal() -> None:
    """One teller knew of the secret ballot's withdrawal when it closed the ballot, and the others did not.

    If all tellers are needed to decrypt the votes, it is enough that one of them knew in time.
    """
    lane = SecretCouncil("Ben", "Cyd", profile="3-liar")
    ballot = lane.open(PLAIN)
    lane.world.say(lane.people[0], "ballot.withdraw", {"ballot": ballot.id}, (ballot.id,))
    lane.run(1, 0)
    for who in lane.people:
        lane.vote(ballot, who, "yes")
    (withdrawal,) = ballot.withdrawals
    for number in (1, 2):
        times: dict[bytes, int | None] = {withdrawal: None}
        lane.tellers[number] = TellerTasks(
            lane.council, lane.world.tellers[number].seed, TimedReceiver(times), keys=lane.keys[number]
        )
    lane.run(3000)
    assert len(ballot.current.closes) == 3
    assert ballot.votes is not None
    assert not ballot.votes.turns
    assert ballot.withdrawn()


def test_a_teller_that_still_has_its_key_does_not_open_a_withdrawn_ballot() -> None:
    """The requests were signed in time, but arrive after the teller has agreed on the votes."""
    lane = SecretCouncil("Ben", "Cyd", profile="1")
    lane.keys[0].forget = lambda key, ballots: None
    ballot = lane.open(PLAIN)
    for who in lane.people:
        lane.vote(ballot, who, "yes")
    body = {"ballot": ballot.id}
    requests = [lane.world.draft(who.device_seed(), "ballot.withdraw", body, (ballot.id,)) for who in lane.people[1:]]
    lane.run(900, until="teller.precommit")
    for request in requests:
        lane.world.insert(request)
    lane.run(3000)
    assert not list_early_closers(ballot.instances)
    assert ballot.sealed(ballot.current, ballot.current.agreement.decided[1])
    assert not ballot.votes.turns


def test_a_teller_that_closed_early_leaves_the_opening_to_the_others() -> None:
    """Only this teller knew of the withdrawal, so the ballot does not count as withdrawn."""
    lane = SecretCouncil("Ben", "Cyd", profile="4")
    ballot = lane.open(PLAIN)
    tellers = lane.world.tellers
    first = [teller.key for teller in tellers].index(ballot.votes.quorums[0][0])
    withdrawal = lane.world.say(lane.people[0], "ballot.withdraw", {"ballot": ballot.id}, (ballot.id,))
    lane.run(1, first)
    for who in lane.people:
        lane.vote(ballot, who, "yes")
    for number in {0, 1, 2, 3} - {first}:
        late = TimedReceiver({withdrawal: None})
        lane.tellers[number] = TellerTasks(lane.council, tellers[number].seed, late, keys=lane.keys[number])
    lane.run(3000)
    assert list_early_closers(ballot.instances) == {tellers[first].key}
    assert {turn.teller for turn in ballot.votes.turns.values()} == set(ballot.votes.tellers[1:])


def test_insufficient_withdrawals_do_not_keep_a_ballot_sealed() -> None:
    members = [Membership(seed(name)) for name in ("ada", "ben", "cyd")]
    roll = dict.fromkeys(members)
    late = [Withdrawal(withdrawal, False, 7) for withdrawal in members]
    assert not is_withdrawn_in_time(late, roll, 7)
    assert is_withdrawn_in_time(late, roll, 8)
    # The opener's withdrawal alone is not enough here.
    assert not is_withdrawn_in_time([Withdrawal(members[0], True, 1)], roll, 8)
    lane = SecretCouncil("Ben", "Cyd", profile="3-liar")
    ballot = lane.open(PLAIN)
    assert ballot.votes is not None
    member = Withdrawal(lane.council.membership_of(ballot.id), False, 0)
    lane.run(900, until="teller.close")
    assert not is_left_sealed([member], ballot.roll, ballot.instances, 1, ballot.votes.quorums)


# --- keys of ballots that never get a result -----------------------------------------------------


def test_the_keys_of_a_ballot_that_cannot_be_opened_are_deleted_after_a_month() -> None:
    lane = SecretCouncil("Ben", "Cyd", profile="3-liar")
    ballot = lane.open(PLAIN)
    for who in lane.people:
        lane.vote(ballot, who, "yes")
    lane.run(900, until="teller.precommit")
    lane.run(900, 0, 1)  # the third is offline from now on
    assert len(get_remaining_keys(lane, ballot)) == 3
    lane.tellers[0].astray = True
    lane.world.clock = compute_latest_end(ballot) + KEY_RETENTION
    lane.run(0, 0, 1)
    assert len(get_remaining_keys(lane, ballot)) == 2  # a teller with a wrong clock keeps its key
    lane.tellers[0].astray = False
    lane.run(0)
    assert not get_remaining_keys(lane, ballot)


def test_keys_of_a_declined_ballot_are_deleted_after_its_latest_possible_end() -> None:
    lane = SecretCouncil("Ben", "Cyd")
    named = lane.council.ballot_box.keys.to_name([teller.key for teller in lane.world.tellers])
    for keys in lane.keys[:2]:
        keys.kept.clear()
    ballot = lane.open(PLAIN, named)
    assert ballot.refused()
    lane.run(0)
    # A teller that declined may still join those that accepted, and may not have heard from them yet.
    assert len(get_remaining_keys(lane, ballot)) == 1
    lane.world.clock = compute_latest_end(ballot)
    lane.run(0)
    assert not get_remaining_keys(lane, ballot)
    assert [len(keys.kept) for keys in lane.keys] == [SPARE_KEYS] * 3


def test_replaced_tellers_sign_nothing_more_and_delete_their_keys() -> None:
    lane = SecretCouncil("Ben", "Cyd")
    ballot = lane.open(PLAIN)
    for who in lane.people:
        lane.vote(ballot, who, "yes")
    assert len(get_remaining_keys(lane, ballot)) == 3
    assert isinstance(lane.world.insert(make_replacement(lane.world, lane.people)), InsertedOperation)
    for later in (0, 60_000, 120_000):
        assert [teller.poll(ballot.current.deadline + later) for teller in lane.tellers] == [None] * 3
    assert not get_remaining_keys(lane, ballot)


def test_remaining_teller_opens_no_votes_of_an_abandoned_ballot() -> None:
    lane = SecretCouncil("Ben", "Cyd")
    ballot = lane.open(PLAIN)
    for who in lane.people:
        lane.vote(ballot, who, "yes")
    assert isinstance(
        lane.world.insert(make_replacement(lane.world, lane.people, lane.world.tellers[0])), InsertedOperation
    )
    lane.run(3000, 0)
    assert not ballot.current.closes
