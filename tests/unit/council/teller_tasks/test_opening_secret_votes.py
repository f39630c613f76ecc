"""Tests of how a teller decrypts secret ballots, including rules that only matter if another teller is dishonest."""

from dataclasses import replace
from random import Random
from typing import Any

import pytest

from folkmoot.views.queries.ballots.ballot_states import find_void_reason
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.teller_tasks.opening_secret_votes import (
    MAX_ISOLATED_WAIT,
    SPARE_KEYS,
    has_conflicting_values,
    is_unopenable,
)
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.log.operation import Content
from folkmoot_protocol.secret_ballots.elliptic_curve_group import NEUTRAL_POINT, add_points, multiply_base
from folkmoot_protocol.tellers.agreement import NIL_VALUE
from tests.attacks.councils import revoke
from tests.life.commune import MemoryService
from tests.support.councils.secret_ballots import SecretCouncil
from tests.vectors.council_histories import PunctualWitness

PLAIN = {"rule": "majority-simple/1"}
DAY = 86_400
ELSEWHERE = b"\7" * 32


def open_and_vote(council: SecretCouncil, question: dict[str, Any] = PLAIN, keys: list[bytes] | None = None) -> Ballot:
    """Return a secret ballot in which everyone has voted yes, and which is still open.

    question: how it is counted. keys: the tellers' ballot keys to use.
    """
    ballot = council.open(question, keys)
    for who in council.people:
        council.vote(ballot, who, "yes")
    return ballot


def decryption_turns(ballot: Ballot) -> list[tuple[int, int]]:
    """Return which decryption steps of a secret ballot the tellers have done so far.

    Each is the number of the group of tellers that decrypts together, and the teller's place in that group.
    """
    assert ballot.votes is not None
    return [(turn.quorum, turn.place) for turn in ballot.votes.turns.values()]


def get_teller_index(council: SecretCouncil, key: bytes) -> int:
    return [teller.key for teller in council.world.tellers].index(key)


@pytest.fixture
def lane() -> SecretCouncil:
    return SecretCouncil("Ben", "Cyd")


# --- keys -------------------------------------------------------------------------------------


def test_keys_are_created_in_advance_and_deleted_after_the_ballot(lane: SecretCouncil) -> None:
    assert [len(keys.kept) for keys in lane.keys] == [SPARE_KEYS] * 3
    before = [set(keys.kept) for keys in lane.keys]
    ballot = open_and_vote(lane)
    assert ballot.votes is not None
    lane.run(0)
    assert [len(keys.kept) for keys in lane.keys] == [SPARE_KEYS + 1] * 3
    lane.run(900, until="teller.certify")
    for old, keys, teller in zip(before, lane.keys, lane.tellers, strict=True):
        teller.poll(lane.world.clock)
        assert old <= keys.kept.keys()  # on another branch the votes may have to be opened again
    lane.world.epoch()
    lane.run(0)
    assert ballot.id in lane.council.head.decided
    for old, keys in zip(before, lane.keys, strict=True):
        assert len(keys.kept) == SPARE_KEYS
        assert len(old - keys.kept.keys()) == 1
    assert not {key for keys in lane.keys for key in keys.kept} & set(ballot.votes.keys.values())


def test_ballot_keys_depend_only_on_randomness() -> None:
    """The two councils differ only in their randomness, and so do the keys of their secret ballots.

    So a teller's stolen seed reveals no key of an old vote.
    """
    one, other = (SecretCouncil("Ben", profile="1", chance=Random(seed).randrange) for seed in ("one", "other"))
    assert one.council.id == other.council.id
    assert one.world.tellers[0].seed == other.world.tellers[0].seed
    assert not one.keys[0].kept.keys() & other.keys[0].kept.keys()


def test_a_teller_that_lost_its_keys_declines_and_publishes_others(lane: SecretCouncil) -> None:
    named = lane.council.ballot_box.keys.to_name([teller.key for teller in lane.world.tellers])
    lane.keys[0].kept.clear()
    ballot = lane.open(PLAIN, named)
    assert ballot.declines == {lane.world.tellers[0].key: "lost key"}  # The others accepted it meanwhile.
    assert ballot.accepted()
    # The next ballot names the key that the teller has published since.
    assert not lane.open(PLAIN).declines


def test_a_teller_without_a_key_store_declines_secret_ballots(lane: SecretCouncil) -> None:
    lane.tellers[0] = TellerTasks(lane.council, lane.world.tellers[0].seed, PunctualWitness())
    ballot = open_and_vote(lane)
    assert ballot.declines == {lane.world.tellers[0].key: "key"}
    lane.run(900)
    assert ballot.certified


def test_a_key_is_not_reused_after_one_of_its_ballots_has_ended(lane: SecretCouncil) -> None:
    named = lane.council.ballot_box.keys.to_name([teller.key for teller in lane.world.tellers])
    first = lane.open(PLAIN, named)
    second = lane.open(PLAIN, named)
    assert second.accepted()
    lane.world.clock += 600_000
    third = lane.open(PLAIN, named)
    assert first.accepted()
    assert set(third.declines.values()) == {"key"}
    assert third.refused()


# --- turns ------------------------------------------------------------------------------------


@pytest.mark.slow
@pytest.mark.parametrize("gone", [0, 1, 2])
def test_a_teller_that_vanishes_after_the_close_is_skipped(lane: SecretCouncil, gone: int) -> None:
    ballot = open_and_vote(lane)
    lane.run(900, until="teller.precommit")
    lane.run(60, *(number for number in range(3) if number != gone))
    assert lane.result(ballot)["result"]["elected"] == [0]


def test_a_teller_that_vanishes_after_a_turn_is_skipped(lane: SecretCouncil) -> None:
    ballot = open_and_vote(lane)
    lane.run(900, until="teller.unseal")
    assert ballot.votes is not None
    ((quorum, _),) = decryption_turns(ballot)
    _, second = ballot.votes.quorums[quorum]
    lane.run(300, *(number for number in range(3) if number != get_teller_index(lane, second)))
    assert len(decryption_turns(ballot)) == 3
    assert lane.result(ballot)["voted"] == 3


def test_votes_stay_encrypted_while_a_required_teller_is_offline() -> None:
    lane = SecretCouncil("Ben", "Cyd", profile="3-liar")
    ballot = open_and_vote(lane)
    lane.run(900, until="teller.unseal")
    assert ballot.votes is not None
    (first, second, third) = ballot.votes.quorums[0]
    lane.run(3600, get_teller_index(lane, first), get_teller_index(lane, second))
    assert decryption_turns(ballot) == [(0, 0), (0, 1)]
    assert not ballot.certified
    lane.run(60)  # The votes are decrypted once the third teller returns.
    assert ballot.certified
    assert third in ballot.votes.signed.popitem()[1]


def test_a_teller_decrypts_only_one_list_of_votes_per_ballot(lane: SecretCouncil) -> None:
    """A teller shuffles and decrypts only one list of a ballot's votes. Its database records which one.

    This holds even if it follows another history of the council, whose log does not show the decryption.
    """
    ballot = open_and_vote(lane)
    for keys in lane.keys:
        keys.pledged[ballot.id] = ELSEWHERE
    lane.run(900)
    assert decryption_turns(ballot) == []
    lane.keys[0].pledged.clear()
    lane.run(900)
    assert decryption_turns(ballot)
    assert {place for _, place in decryption_turns(ballot)} == {0}  # No other teller takes the second turn.


def test_a_restored_teller_learns_from_the_log_what_it_has_decrypted(lane: SecretCouncil) -> None:
    ballot = open_and_vote(lane)
    first = run_until_first_turn(lane, ballot)
    one = falsify_next_operation(lane, first, lambda body, parts: (body, parts))
    assert ballot.votes is not None
    ballot.votes.turns[one] = replace(ballot.votes.turns[one], value=ELSEWHERE)
    lane.keys[first].pledged.clear()
    lane.run(900, first)
    assert len(decryption_turns(ballot)) == 1


@pytest.mark.slow
def test_a_teller_in_contact_with_tellers_only_waits_for_another_node(lane: SecretCouncil) -> None:
    ballot = open_and_vote(lane)
    for keys in lane.keys:
        keys.alone = True
    lane.run(900)
    assert decryption_turns(ballot) == []
    lane.keys[0].alone = False
    lane.run(60)
    assert decryption_turns(ballot)
    assert not ballot.certified
    lane.run(MAX_ISOLATED_WAIT // 1000)  # the others may be away for weeks
    assert ballot.certified


def test_decryption_waits_until_the_agreed_list_has_been_known_for_a_while(lane: SecretCouncil) -> None:
    """Before a teller decrypts votes, it waits long enough to receive another list of votes, if dishonest tellers had
    one agreed elsewhere.
    """
    ballot = open_and_vote(lane)
    lane.run(900, until="teller.precommit")
    lane.run(5)
    assert ballot.current.agreement.decided is not None
    assert decryption_turns(ballot) == []
    lane.run(15)
    assert len(decryption_turns(ballot)) == 2


def falsify_next_operation(council: SecretCouncil, number: int, change: Any, *, until: str = "teller.unseal") -> bytes:
    """Change the next operation of one kind that a teller writes, and return the operation's id.

    number: the teller's index.
    change: gets the body and the attachments, and returns the changed ones.
    until: the kind of operation to change.
    """
    teller = council.tellers[number]
    now = council.world.clock
    while True:
        action = teller.poll(now)
        if action is None:
            assert teller.wake is not None
            now = teller.wake
        elif action.kind == until:
            break
        else:
            council.world.insert(_write(council, teller, action.kind, action.body, action.needs, action.parts))
    council.world.clock = max(council.world.clock, now)
    body, parts = change(action.body, action.parts)
    envelope = _write(council, teller, action.kind, body, action.needs, parts)
    outcome = council.world.insert(envelope)
    assert isinstance(outcome, InsertedOperation)
    assert council.council.without_effect.get(envelope.operation.id) is None
    return envelope.operation.id


def _write(council: SecretCouncil, teller: TellerTasks, kind: str, body: Any, needs: Any, parts: Any) -> Any:
    return council.world.draft(teller.seed, kind, body, needs, contents=tuple(Content(b"", part) for part in parts))


def run_until_first_turn(council: SecretCouncil, ballot: Ballot) -> int:
    """Run until the tellers have agreed which votes count, and return the number of the one that decrypts first."""
    council.run(900, until="teller.precommit")
    council.run(1)
    assert ballot.votes is not None
    return get_teller_index(council, ballot.votes.quorums[0][0])


def test_a_teller_with_an_invalid_turn_is_skipped_and_named(lane: SecretCouncil) -> None:
    ballot = open_and_vote(lane)
    liar = run_until_first_turn(lane, ballot)
    false_turn = falsify_next_operation(
        lane, liar, lambda body, parts: (body, (parts[0][32:64] + parts[0][32:], parts[1]))
    )
    lane.run(120, *(number for number in range(3) if number != liar))
    assert ballot.votes is not None
    assert lane.result(ballot)["voted"] == 3
    assert ballot.votes.checked[false_turn] is False
    assert ballot.votes.turns[false_turn].teller == lane.world.tellers[liar].key
    assert all(turn.after != false_turn for turn in ballot.votes.turns.values())


def test_points_outside_the_group_in_a_turn_do_not_stop_tellers(lane: SecretCouncil) -> None:
    """A dishonest teller publishes invalid curve points when it decrypts votes.

    libsodium raises an error of its own for such points, which would stop every program that checks them.
    """
    ballot = open_and_vote(lane)
    liar = run_until_first_turn(lane, ballot)
    half = (2**255 - 20).to_bytes(32, "little")  # of order 2
    bad = [NEUTRAL_POINT, half, add_points([multiply_base(5), half]), b"\xff" * 32, bytes(32)]
    # Corrupt a shuffled vote with each kind of bad point, then a layer and a commitment with one.
    places = [(0, 0, point) for point in bad] + [(0, -32, half), (1, 0, half)]
    one = falsify_next_operation(lane, liar, lambda body, parts: (body, (_replace_point(parts[0], 0, half), parts[1])))
    votes, casts = (
        ballot.votes,
        [cast.id for cast in ballot.counted(ballot.current, ballot.current.agreement.decided[1])],
    )
    assert votes is not None
    for number, (part, at, point) in enumerate(places):
        parts = list(votes.turns[one].parts)
        parts[part] = _replace_point(parts[part], at, point)
        id = bytes([number]) * 32
        votes.turns[id] = replace(votes.turns[one], id=id, parts=tuple(parts))
        assert votes.after(id, casts) is None
        del votes.turns[id]
    lane.run(900)
    assert lane.result(ballot)["result"]["elected"] == [0]


def _replace_point(part: bytes, at: int, point: bytes) -> bytes:
    at %= len(part)
    return part[:at] + point + part[at + 32 :]


def test_a_teller_builds_on_nothing_that_it_has_not_checked(lane: SecretCouncil) -> None:
    """A teller checks the decryption step before its own.

    A teller that decrypted whatever it receives could be made to reveal votes of an attacker's choice.
    """
    ballot = open_and_vote(lane)
    liar = run_until_first_turn(lane, ballot)
    falsify_next_operation(lane, liar, lambda body, parts: (body, (parts[0], parts[1][32:64] + parts[1][32:])))
    assert ballot.votes is not None
    second = get_teller_index(lane, ballot.votes.quorums[0][1])
    lane.run(120, second)
    assert (0, 1) not in decryption_turns(ballot)


def test_a_turn_based_on_a_false_one_is_refused_too(lane: SecretCouncil) -> None:
    ballot = open_and_vote(lane)
    liar = run_until_first_turn(lane, ballot)
    false_turn = falsify_next_operation(
        lane, liar, lambda body, parts: (body, (parts[0], parts[1][32:64] + parts[1][32:]))
    )
    assert ballot.votes is not None
    turn = ballot.votes.turns[false_turn]
    second, third = (
        get_teller_index(lane, ballot.votes.quorums[0][1]),
        get_teller_index(lane, ballot.votes.quorums[1][1]),
    )
    body = {"ballot": ballot.id, "value": turn.value, "quorum": 0, "rows": 0, "proof": 1, "after": false_turn}
    lane.world.insert(_write(lane, lane.tellers[second], "teller.unseal", body, (false_turn,), turn.parts))
    assert (0, 1) in decryption_turns(ballot)
    lane.run(300, third)
    assert not ballot.certified
    assert len(decryption_turns(ballot)) == 2  # Every remaining quorum includes one of the two liars.


def test_one_liar_ends_the_opening_if_all_tellers_are_required() -> None:
    lane = SecretCouncil("Ben", "Cyd", profile="3-liar")
    ballot = open_and_vote(lane)
    liar = run_until_first_turn(lane, ballot)
    falsify_next_operation(lane, liar, lambda body, parts: (body, (parts[0], parts[1][32:64] + parts[1][32:])))
    lane.run(300, *(number for number in range(3) if number != liar))
    assert decryption_turns(ballot) == [(0, 0)]


def test_duplicate_turns_decrypt_the_same_votes(lane: SecretCouncil) -> None:
    """A dishonest teller publishes its decryption step twice. The decrypted votes are the same, whichever of the two
    the next teller builds on.
    """
    ballot = open_and_vote(lane)
    liar = run_until_first_turn(lane, ballot)
    one = falsify_next_operation(lane, liar, lambda body, parts: (body, parts))
    assert ballot.votes is not None
    turn = ballot.votes.turns[one]
    body = {"ballot": ballot.id, "value": turn.value, "quorum": 0, "rows": 0, "proof": 1}
    needs = ballot.current.agreement.quorum_for(turn.value)
    bad = (turn.parts[0], turn.parts[1][32:64] + turn.parts[1][32:])
    for parts in (turn.parts, bad):
        lane.world.insert(_write(lane, lane.tellers[liar], "teller.unseal", body, needs, parts))
    lane.run(120)
    assert lane.result(ballot)["voted"] == 3


def test_a_signature_for_another_result_is_not_counted(lane: SecretCouncil) -> None:
    ballot = open_and_vote(lane)
    lane.run(900, until="teller.count")
    assert ballot.votes is not None
    (value,) = ballot.votes.signed
    (signed,) = ballot.votes.signed[value]
    liar = next(number for number in range(3) if lane.world.tellers[number].key != signed)
    falsify_next_operation(
        lane, liar, lambda body, parts: ({**body, "signature": bytes(64)}, parts), until="teller.count"
    )
    honest = [number for number in range(3) if number != liar]
    lane.run(120, *honest)
    (certified, *_) = ballot.certified.values()
    assert lane.world.tellers[liar].key not in dict(certified.signatures)


def test_a_restarted_teller_shuffles_in_a_new_order(lane: SecretCouncil) -> None:
    """A teller shuffles secret votes while decrypting them.

    If the same votes were decrypted twice in one order, they could be linked to the voters.
    """
    ballot = open_and_vote(lane)
    number = run_until_first_turn(lane, ballot)
    now = lane.world.clock + 60_000
    shuffles = []
    for _ in range(2):
        teller = lane.start(number)
        assert teller.poll(now) is None
        assert teller.wake is not None
        action = teller.poll(teller.wake)
        assert action is not None
        assert action.kind == "teller.unseal"
        shuffles.append(action.parts[0])
    ours, theirs = ({part[at : at + 32] for at in range(0, len(part), 32)} for part in shuffles)
    assert not ours & theirs
    assert ballot.votes is not None


# --- what counts ------------------------------------------------------------------------------


class TimedReceiver(PunctualWitness):
    """A stand-in for a teller's node that received some operations at given times in ms, and all others early."""

    def __init__(self, times: dict[bytes, int | None]) -> None:
        self.times = times

    def received(self, operation: bytes) -> int | None:
        return self.times.get(operation, 1)


def listed_votes(council: SecretCouncil, number: int, ballot: Ballot) -> frozenset[bytes]:
    """Return the votes that the teller with this number listed when it closed the ballot."""
    key = council.world.tellers[number].key
    return next(close.casts for close in ballot.current.closes.values() if close.teller == key)


def test_a_late_vote_is_listed_if_it_was_signed_in_time(lane: SecretCouncil) -> None:
    ballot = lane.open(PLAIN)
    votes = [lane.vote(ballot, who, "yes") for who in lane.people]
    deadline = ballot.current.deadline
    lane.world.clock = deadline + 1
    late = lane.vote(ballot, lane.people[0], "no", revision=1, replaces=votes[0])
    times: dict[bytes, int | None] = {votes[1]: deadline + 5, votes[2]: None, late: deadline + 6}
    lane.tellers[0] = TellerTasks(lane.council, lane.world.tellers[0].seed, TimedReceiver(times), keys=lane.keys[0])
    lane.run(60)
    assert listed_votes(lane, 0, ballot) == set(votes)


def test_a_revoked_devices_vote_is_dropped_though_a_teller_learns_of_it_late(lane: SecretCouncil) -> None:
    ballot = lane.open(PLAIN)
    votes = [lane.vote(ballot, who, "yes") for who in lane.people]
    early = revoke(lane.world, lane.people[1])
    lane.world.clock = deadline = ballot.current.deadline
    late = revoke(lane.world, lane.people[2])
    times: dict[bytes, int | None] = {early: deadline + 5, late: deadline + 5}
    lane.tellers[0] = TellerTasks(lane.council, lane.world.tellers[0].seed, TimedReceiver(times), keys=lane.keys[0])
    lane.run(60)
    assert listed_votes(lane, 0, ballot) == {votes[0], votes[2]}


def test_a_teller_that_missed_the_end_syncs_before_it_closes(lane: SecretCouncil) -> None:
    ballot = open_and_vote(lane)
    lane.world.clock = ballot.current.deadline + 30_000
    lane.tellers[0] = lane.start(0)
    lane.run(9, 0)
    assert not ballot.current.closes
    lane.run(3, 0)
    (close,) = ballot.current.closes.values()
    assert close.attended
    lane.run(60, 1, 2)  # They knew the ballot, but were offline at its deadline.
    assert len(ballot.current.closes) == 3


def test_a_copied_vote_is_confirmed_by_no_teller(lane: SecretCouncil) -> None:
    ballot = lane.open(PLAIN)
    mine = lane.vote(ballot, lane.people[0], "yes")
    assert ballot.votes is not None
    copied = lane.hand_in(ballot, lane.people[1], ballot.votes.sealed[mine][1])
    lane.tellers[0] = TellerTasks(lane.council, lane.world.tellers[0].seed, TimedReceiver({}), keys=lane.keys[0])
    lane.run(60, 0)
    assert mine in ballot.seen
    assert copied not in ballot.seen


def test_conflicting_lists_of_votes_are_not_decrypted(lane: SecretCouncil) -> None:
    """Dishonest tellers have also agreed on a second list of a ballot's votes. A teller that sees both lists decrypts
    neither.
    """
    ballot = open_and_vote(lane)
    lane.run(900, until="teller.unseal")
    agreement = ballot.current.agreement
    assert agreement.decided is not None
    value = agreement.decided[1]
    taken = decryption_turns(ballot)
    closes = ballot.current.values[value]
    other = tuple(close for close in ballot.current.closes if close != closes[0])
    agreement.precommits.setdefault(4, {})[NIL_VALUE] = {teller.key: [bytes(32)] for teller in lane.world.tellers}
    assert not has_conflicting_values(ballot)  # a round without a value is no second list
    ballot.current.values[ELSEWHERE] = other
    agreement.precommits.setdefault(5, {})[ELSEWHERE] = {teller.key: [bytes(32)] for teller in lane.world.tellers[:2]}
    lane.run(900)
    assert decryption_turns(ballot) == taken
    assert has_conflicting_values(ballot)
    assert "tellers lied" in find_void_reason(MemoryService(lane.world), lane.council, ballot)
    assert is_unopenable(lane.council, ballot, 0)


def test_a_teller_whose_keys_do_not_reach_the_log_creates_only_one(lane: SecretCouncil) -> None:
    """After a key for secret ballots had no effect in the log, the teller publishes none again.

    However often it is asked, its disk does not fill up.
    """
    teller, keys = lane.tellers[0], lane.keys[0]
    ballot = lane.open({"rule": "majority-simple/1"})
    lane.world.insert(_write(lane, teller, "teller.decline", {"ballot": ballot.id, "rule": "key"}, (), ()))
    lane.open({"rule": "majority-simple/1"})
    assert "teller.key" in {place[0] for place in teller.stuck}
    kept = len(keys.kept)
    for _ in range(5):
        assert teller.poll(lane.world.clock) is None
    assert len(keys.kept) == kept


# --- tellers that were offline --------------------------------------------------------------------


def open_without_third_teller(council: SecretCouncil, question: dict[str, Any], **more: Any) -> Ballot:
    """Open a secret ballot that two of three tellers agree to count, while the third is offline."""
    council.run = lambda *said, **known: None  # type: ignore[method-assign]  # no one answers at once
    ballot = council.open(question, **more)
    del council.run
    council.run(0, 0, 1)
    assert ballot.accepted()
    return ballot


def test_a_teller_that_missed_a_secret_vote_helps_to_open_it() -> None:
    """Two tellers agreed to count the secret vote, and one of them never returns after the end."""
    council = SecretCouncil("Ben", "Cyd", "Dov", "Eve")
    ballot = open_without_third_teller(council, PLAIN)
    for who, choice in zip(council.people, ["yes", "yes", "no", "yes", "no"], strict=True):
        council.vote(ballot, who, choice)
    council.run(660, 0)
    council.run(DAY, 0, 2)
    assert council.result(ballot)["outcome"] == "decided"


def test_a_returning_teller_first_joins_running_votes_with_the_same_key() -> None:
    council = SecretCouncil("Ben", "Cyd", "Dov", "Eve")
    named = council.council.ballot_box.keys.to_name([teller.key for teller in council.world.tellers])
    first = open_without_third_teller(council, PLAIN, keys=named)
    council.run(300, 0, 1)
    second = open_without_third_teller(council, PLAIN, keys=named)
    council.run(400, 0)
    third = council.tellers[2].key
    council.run(0, 2)
    assert [third in {who for who, _ in one.accepts.values()} for one in (first, second)] == [False, True]


def test_a_teller_that_declined_still_has_its_key_when_it_joins() -> None:
    """All three tellers are honest. The second first refuses to count the secret ballot, and joins the first before it
    learns that the third refused, too.
    """
    council = SecretCouncil("Ben", "Cyd", "Dov", "Eve")
    world, (_, two, three) = council.world, council.tellers
    council.run = lambda *said, **known: None  # type: ignore[method-assign]  # no one answers at once
    ballot = council.open(PLAIN)
    del council.run
    council.run(0, 0)
    heard = tuple(world.council.heads())
    for teller in (two, three):
        no = {"ballot": ballot.id, "rule": "notice"}
        world.insert(world.draft(teller.seed, "teller.decline", no, deps=(ballot.id,)))
    assert ballot.declined()
    council.run(1, 0)  # the first receives both before it learns that the second joins
    decline = next(id for id, (teller, _) in ballot._declines.items() if teller == three.key)
    declined = ballot._declines.pop(decline)
    action = two.poll(world.clock)
    while action is not None and action.kind == "teller.key":
        world.insert(world.draft(two.seed, action.kind, action.body))
        action = two.poll(world.clock)
    assert action is not None
    assert action.kind == "teller.accept"
    ballot._declines[decline] = declined
    world.insert(world.draft(two.seed, action.kind, action.body, deps=(ballot.id, *heard)))
    assert ballot.accepted()
    for who, choice in zip(council.people, ["yes", "yes", "no", "yes", "no"], strict=True):
        council.vote(ballot, who, choice)
    council.run(20 * DAY, 0, 1)  # the third is offline from now on, as one of three may be
    assert council.result(ballot)["outcome"] == "decided"
