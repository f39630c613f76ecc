"""Tests of a teller's next operation for ballots and for changes of the council.

They include the cases in which it signs nothing, and the proposals that it rejects.
"""

from typing import Any

import pytest

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.operations.members import revocation_message
from folkmoot_protocol.council.teller_tasks.ballots import ATTENDANCE_PERIOD
from folkmoot_protocol.council.teller_tasks.next_action import MAX_LOOSE_HEADS, TellerAction, TellerTasks
from folkmoot_protocol.keys import REVOCATION_DOMAIN, sign
from folkmoot_protocol.log.operation import MAX_PARTS
from folkmoot_protocol.tellers.agreement import NIL_VALUE
from tests.attacks.councils import copy_council
from tests.support.councils.ballot_councils import ADA, BEN, CYD, HOUR, BallotCouncil
from tests.support.councils.small_councils import Person, default_rules
from tests.support.harness.step_counter import count_instructions
from tests.unit.council.voting.test_ballot_refusals import (
    by_teller,
    make_closed_ballot,
    open_ballot,
    opening_body,
    try_as_ada,
)

SECOND = 1_000


def found_with_four_tellers(**charter: Any) -> BallotCouncil:
    """Return a council of Ada, Ben and Cyd with four tellers. charter: terms of its charter."""
    hall = BallotCouncil("4", 4, **charter)
    hall.admit(BEN, ADA)
    hall.admit(CYD, ADA, BEN)
    return hall


@pytest.fixture
def hall() -> BallotCouncil:
    return found_with_four_tellers()


def poll_teller(hall: BallotCouncil, number: int) -> TellerAction | None:
    """Return the next action of the teller with this number, if there is one."""
    return hall.tellers[number][1].poll(hall.now)


def number_of(hall: BallotCouncil, key: bytes) -> int:
    """Return the number of the teller with this key."""
    return next(n for n, (teller, _) in enumerate(hall.tellers) if teller.key == key)


# --- accept or decline --------------------------------------------------------------------------


def open_and_poll(hall: BallotCouncil, **more: Any) -> TellerAction:
    """Open a ballot, and return the first teller's answer: it agrees or refuses to count the ballot.

    more: other fields of the ballot.
    """
    hall.now = max(hall.now, hall.world.clock)
    needs = (more["proposal"],) if "proposal" in more else ()
    ballot = hall.world.say(ADA, "ballot.open", opening_body(hall, **more), needs, texts=("A stove?",))
    assert ballot not in hall.world.council.without_effect
    hall.note()
    action = poll_teller(hall, 0)
    assert action is not None
    assert action.body["ballot"] == ballot
    return action


def test_each_teller_accepts_a_ballot_with_its_own_commitment(hall: BallotCouncil) -> None:
    action = open_and_poll(hall)
    assert action.kind == "teller.accept"
    assert by_teller(hall, 0, action.kind, action.body, action.needs) is None
    other = poll_teller(hall, 1)
    assert other is not None
    assert (other.kind, other.body["ballot"]) == ("teller.accept", action.body["ballot"])
    assert other.body["commitment"] != action.body["commitment"]
    # Until enough tellers have accepted, it does nothing more, even after the deadline.
    hall.now += 2 * HOUR
    assert poll_teller(hall, 0) is None


def test_a_ballot_with_too_short_notice_is_declined() -> None:
    hall = found_with_four_tellers(durations={"notice": 3_600, "discussion": 0})
    assert open_and_poll(hall, deadline=hall.world.clock + 10 * HOUR).kind == "teller.accept"
    declined = open_and_poll(hall, deadline=hall.world.clock + HOUR - SECOND)
    assert (declined.kind, declined.body["rule"]) == ("teller.decline", "notice")
    assert by_teller(hall, 0, declined.kind, declined.body, declined.needs) is None
    action = poll_teller(hall, 0)  # It declines only once.
    assert action is not None
    assert action.kind == "teller.accept"


def test_a_ballot_about_a_deleted_text_is_declined() -> None:
    """The ballot was opened on a computer that had not received the deletion of the text."""
    hall = found_with_four_tellers(durations={"notice": 0, "discussion": 0})
    proposal = hall.world.proposal(BEN)
    hall.world.say(BEN, "talk.erase", {"operation": proposal, "attachments": [1]}, (proposal,))
    declined = open_and_poll(hall, proposal=proposal, pins=[proposal])
    assert (declined.kind, declined.body["rule"]) == ("teller.decline", "text")


def test_a_ballot_whose_question_is_deleted_is_declined() -> None:
    hall = found_with_four_tellers(durations={"notice": 0, "discussion": 0})
    hall.now = max(hall.now, hall.world.clock)
    ballot = hall.world.say(ADA, "ballot.open", opening_body(hall), texts=("A stove?",))
    hall.world.say(ADA, "talk.erase", {"operation": ballot, "attachments": [0]}, (ballot,))
    hall.note()
    declined = poll_teller(hall, 0)
    assert declined is not None
    assert (declined.kind, declined.body["rule"]) == ("teller.decline", "text")


def test_a_ballot_is_declined_if_its_proposal_was_not_discussed_long_enough() -> None:
    hall = found_with_four_tellers(durations={"notice": 0, "discussion": 3_600})
    proposal = hall.world.proposal(BEN)
    hall.note()
    begun = hall.seen[proposal]
    hall.now = begun + HOUR - SECOND
    declined = open_and_poll(hall, proposal=proposal, deadline=begun + 10 * HOUR)
    assert (declined.kind, declined.body["rule"]) == ("teller.decline", "discussion")
    assert by_teller(hall, 0, declined.kind, declined.body, declined.needs) is None
    hall.now = begun + HOUR
    assert open_and_poll(hall, proposal=proposal, deadline=begun + 20 * HOUR).kind == "teller.accept"


@default_rules("folkmoot/3")
def test_a_ballot_opened_on_an_earlier_epoch_is_declined() -> None:
    hall = found_with_four_tellers()
    late = TellerTasks(hall.world.council, hall.tellers[3][0].seed, hall)
    tip = hall.world.council.branch.links[-1].operation
    body = opening_body(hall)
    hall.now += HOUR
    hall.world.move(ADA, {"kind": "remove", "membership": hall.world.council.head.persons()[CYD.key]})
    hall.world.assent(BEN, hall.world.council.heads()[0])
    before = hall.world.council.head.number
    hall.until(hall.now + HOUR)
    assert hall.world.council.head.number == before + 1
    ballot = hall.world.say(ADA, "ballot.open", {**body, "deadline": hall.now + HOUR}, deps=(tip,), texts=("Stove?",))
    assert ballot not in hall.world.council.without_effect
    action = late.poll(hall.now)
    assert action is not None
    assert (action.kind, action.body) == ("teller.decline", {"ballot": ballot, "rule": "epoch"})


def test_a_teller_with_a_wrong_clock_signs_nothing_that_depends_on_it(hall: BallotCouncil) -> None:
    tasks = hall.tellers[0][1]
    tasks.astray = True
    ballot = hall.world.say(ADA, "ballot.open", opening_body(hall), texts=("A stove?",))
    assert tasks.poll(hall.now) is None
    tasks.astray = False
    hall.until(hall.now + SECOND)
    hall.cast(ADA, ballot, "yes")
    tasks.astray = True
    hall.now = hall.world.council.ballot_box.ballots[ballot].body.deadline - SECOND
    assert tasks.poll(hall.now) is None
    hall.now += 2 * SECOND
    assert tasks.poll(hall.now) is None
    # The others count without it. It still takes part in steps that do not depend on the time.
    hall.until(hall.now + HOUR)
    stored = hall.world.council.ballot_box.ballots[ballot]
    assert stored.certified[0].round == 0
    assert {close.teller for close in stored.instances[0].closes.values()} == {t.key for t, _ in hall.tellers[1:]}


def test_a_node_that_is_no_teller_of_a_ballot_signs_nothing_about_it(hall: BallotCouncil) -> None:
    open_ballot(hall)
    stranger = TellerTasks(hall.world.council, BEN.device_seed(), hall)
    assert stranger.poll(hall.now + 2 * HOUR) is None


# --- which casts were on time -------------------------------------------------------------------


def get_listed_casts(hall: BallotCouncil, ballot: bytes, number: int = 0) -> set[bytes]:
    """Return the votes that the teller with this number lists when it closes the ballot at the deadline."""
    hall.now = hall.world.council.ballot_box.ballots[ballot].body.deadline
    action = poll_teller(hall, number)
    assert action is not None
    assert action.kind == "teller.close"
    return set(decode(action.parts[0], MAX_PARTS)[0])


def test_casts_of_a_device_revoked_before_the_deadline_are_not_listed(hall: BallotCouncil) -> None:
    world, council = hall.world, hall.world.council.id
    ballot = open_ballot(hall)
    for who in (ADA, BEN, CYD):
        hall.cast(who, ballot, "yes")
    casts = hall.world.council.ballot_box.ballots[ballot].casts
    by_device = {cast.device: id for id, cast in casts.items()}
    persons = world.council.head.persons()

    def revoke(whose: bytes, device: bytes, grant: bytes) -> None:
        body = {"membership": whose, "device": device, "grant": grant}
        world.say(ADA, "device.revoke", body)
        hall.note()

    bens, cyds = persons[BEN.key], persons[CYD.key]
    message = revocation_message(council, bens, BEN.device())
    # Ada cannot revoke Ben's device, and a revocation for an unknown membership has no effect.
    revoke(bens, BEN.device(), sign(ADA.seed, REVOCATION_DOMAIN, message))
    revoke(
        bytes(32), CYD.device(), sign(CYD.seed, REVOCATION_DOMAIN, revocation_message(council, bytes(32), CYD.device()))
    )
    assert get_listed_casts(hall, ballot) == set(casts)
    hall.now -= SECOND
    revoke(bens, BEN.device(), sign(BEN.seed, REVOCATION_DOMAIN, message))
    hall.now += 2 * SECOND
    late = revocation_message(council, cyds, CYD.device())
    revoke(cyds, CYD.device(), sign(CYD.seed, REVOCATION_DOMAIN, late))
    assert get_listed_casts(hall, ballot) == set(casts) - {by_device[BEN.device()]}
    assert get_listed_casts(hall, ballot, 1) == set(casts) - {by_device[BEN.device()]}


def test_a_revocation_is_judged_by_the_roll_of_each_ballot(hall: BallotCouncil) -> None:
    """Dov votes in the second ballot, and then revokes the device with which he did so. His vote no longer counts.

    He cannot vote in the first ballot, since he was admitted later. This must not affect the second one.
    """

    dov = Person("Dov")
    first = open_ballot(hall, deadline=hall.now + 10 * HOUR)
    hall.admit(dov, ADA, BEN)
    second = open_ballot(hall, deadline=hall.now + 20 * HOUR)
    hall.cast(dov, second, "yes")
    who = hall.world.council.head.persons()[dov.key]
    message = revocation_message(hall.world.council.id, who, dov.device())
    body = {"membership": who, "device": dov.device(), "grant": sign(dov.seed, REVOCATION_DOMAIN, message)}
    hall.world.say(dov, "device.revoke", body)
    hall.note()
    assert get_listed_casts(hall, first) == set()
    assert get_listed_casts(hall, second) == set()


def test_a_close_lists_no_more_of_a_voters_casts_than_her_share(hall: BallotCouncil) -> None:
    ballot = open_ballot(hall)
    stored = hall.world.council.ballot_box.ballots[ballot]
    casts = []
    for n in range(stored.share + 2):  # A dishonest voter signs the first revision repeatedly.
        body = {"ballot": ballot, "revision": 0, "choice": "yes" if n % 2 else "no"}
        casts.append(hall.world.say(ADA, "ballot.cast", body, deps=(ballot,)))
        hall.now += 1
        hall.note()
    hall.cast(BEN, ballot, "yes")
    listed_casts = get_listed_casts(hall, ballot)
    assert set(casts) & listed_casts == set(casts[-stored.share :])
    assert len(listed_casts) == stored.share + 1


def test_a_teller_lists_the_votes_that_it_has_confirmed(hall: BallotCouncil) -> None:
    """When it closes a ballot, a teller lists the votes that it has received. Its database was restored from an old
    copy.

    It no longer knows when the vote arrived, but it had confirmed it.
    """
    ballot = open_ballot(hall)
    hall.cast(ADA, ballot, "yes")
    hall.cast(BEN, ballot, "yes")
    first, second = hall.world.council.ballot_box.ballots[ballot].casts
    assert (
        by_teller(hall, 0, "teller.seen", {"ballot": ballot, "casts": 0}, (ballot,), parts=(encode([first]),)) is None
    )
    deadline = hall.world.council.ballot_box.ballots[ballot].body.deadline
    hall.seen |= {first: deadline + SECOND, second: deadline + SECOND}
    assert get_listed_casts(hall, ballot) == {first}
    assert get_listed_casts(hall, ballot, 1) == set()


# --- closing and agreeing -----------------------------------------------------------------------


def test_a_teller_that_missed_the_deadline_did_not_attend(hall: BallotCouncil) -> None:
    ballot = open_ballot(hall)
    for late, attended in ((ATTENDANCE_PERIOD - 1, True), (ATTENDANCE_PERIOD, False)):
        hall.now = hall.world.council.ballot_box.ballots[ballot].body.deadline + late
        action = poll_teller(hall, 0)
        assert action is not None
        assert action.body["attended"] is attended


def test_with_too_few_closes_nothing_is_proposed(hall: BallotCouncil) -> None:
    ballot = open_ballot(hall)
    hall.now = hall.world.council.ballot_box.ballots[ballot].body.deadline
    for number in (0, 1):
        assert hall._act(*hall.tellers[number])
    hall.now += HOUR
    assert poll_teller(hall, 0) is None
    assert poll_teller(hall, 1) is None
    hall.now += 60_000  # A minute after a pause, a teller looks for unconfirmed entries.
    assert poll_teller(hall, 0) is None
    assert hall.tellers[0][1].wake is None


def propose_closes(hall: BallotCouncil, ballot: bytes, closes: list[bytes]) -> list[TellerAction]:
    """Let a teller propose which closes of a ballot count, and return the other tellers' votes on the proposal.

    A close is a teller's signed list of the votes that it received in time.
    """
    instance = hall.world.council.ballot_box.ballots[ballot].instances[0]
    proposer = number_of(hall, instance.agreement.proposer(0))
    body = {"of": ballot, "instance": 0, "round": 0, "valid_round": -1, "closes": sorted(closes)}
    assert by_teller(hall, proposer, "teller.propose", body, tuple(sorted(closes))) is None
    actions = [poll_teller(hall, n) for n in range(4) if n != proposer]
    return [action for action in actions if action is not None and action.kind == "teller.prevote"]


def test_a_proposal_that_omits_a_long_known_close_gets_no_vote(hall: BallotCouncil) -> None:
    ballot = make_closed_ballot(hall)
    grace = hall.world.council.charter.durations.grace * 1000
    hall.now += grace
    few = sorted(hall.world.council.ballot_box.ballots[ballot].instances[0].closes)[:3]
    hall.now += 1
    prevotes = propose_closes(hall, ballot, few)
    assert [action.body["value"] for action in prevotes] == [NIL_VALUE] * 3


def test_a_proposal_that_omits_a_recent_close_is_voted_for(hall: BallotCouncil) -> None:
    ballot = make_closed_ballot(hall)
    few = sorted(hall.world.council.ballot_box.ballots[ballot].instances[0].closes)[:3]
    prevotes = propose_closes(hall, ballot, few)
    assert NIL_VALUE not in [action.body["value"] for action in prevotes]
    assert len(prevotes) == 3


def second_close(hall: BallotCouncil, ballot: bytes, number: int) -> bytes:
    """Let a dishonest teller close the ballot a second time, and claim that it was offline at the end.

    number: the teller's index. Return the operation's id.
    """
    stored = hall.world.council.ballot_box.ballots[ballot]
    key = hall.tellers[number][0].key
    own = next(id for id, (who, _) in stored.accepts.items() if who == key)
    before = set(stored.instances[0].closes)
    nonce = hall.tellers[number][1]._ballots._compute_nonce(stored, 0)
    body = {"ballot": ballot, "instance": 0, "casts": 0, "nonce": nonce, "at": hall.now, "attended": False}
    assert by_teller(hall, number, "teller.close", body, (own,), parts=(encode([[], []]),)) is None
    (close,) = stored.instances[0].closes.keys() - before
    return close


def test_an_extension_gets_no_vote_if_enough_tellers_attended(hall: BallotCouncil) -> None:
    ballot = make_closed_ballot(hall)
    instance = hall.world.council.ballot_box.ballots[ballot].instances[0]
    liar = number_of(hall, instance.agreement.proposer(0))
    mine = {id for id, close in instance.closes.items() if close.teller == hall.tellers[liar][0].key}
    others = sorted(set(instance.closes) - mine)
    prevotes = propose_closes(hall, ballot, [second_close(hall, ballot, liar), *others[:2]])
    assert [action.body["value"] for action in prevotes] == [NIL_VALUE] * 3


def test_an_extension_waits_for_closes_that_may_still_come(hall: BallotCouncil) -> None:
    ballot = open_ballot(hall)
    stored = hall.world.council.ballot_box.ballots[ballot]
    instance = stored.instances[0]
    liar = number_of(hall, instance.agreement.proposer(0))
    away = next(n for n in range(4) if n != liar)
    hall.now = stored.body.deadline
    for number in range(4):
        if number not in (liar, away):
            assert hall._act(*hall.tellers[number])
    second_close(hall, ballot, liar)
    prevotes = [action for action in propose_closes(hall, ballot, list(instance.closes)) if action.body["value"]]
    assert prevotes == []
    # A teller agrees if it first polls when no more closes can be expected.
    other = next(n for n in range(4) if n not in (liar, away))
    tasks = TellerTasks(hall.world.council, hall.tellers[other][0].seed, hall)
    hall.now += ATTENDANCE_PERIOD + hall.world.council.charter.durations.grace * 1000
    action = tasks.poll(hall.now)
    assert action is not None
    assert (action.kind, len(action.body["value"])) == ("teller.prevote", 32)


def test_tellers_publish_the_certificate_one_after_the_other(hall: BallotCouncil) -> None:
    ballot = make_closed_ballot(hall)
    stored = hall.world.council.ballot_box.ballots[ballot]
    agreement = stored.instances[0].agreement
    while agreement.decided is None:
        hall.note()
        next(pair for pair in hall.tellers if hall._act(*pair))
    order = list(agreement.context.tellers)
    first = order.index(agreement.proposer(agreement.decided[0]))
    for rank in (2, 1):
        tasks = hall.tellers[number_of(hall, order[(first + rank) % 4])][1]
        assert tasks.poll(hall.now) is None
        assert tasks.wake == hall.now + rank * 1_500
        assert tasks.poll(hall.now + rank * 1_500 - 1) is None
        action = tasks.poll(hall.now + rank * 1_500)
        assert action is not None
        assert action.kind == "teller.certify"


def test_precommits_of_different_rounds_extend_nothing(hall: BallotCouncil) -> None:
    ballot = make_closed_ballot(hall)
    instance = hall.world.council.ballot_box.ballots[ballot].instances[0]
    assert not instance.extended_in(frozenset(instance.closes))
    hall.until(hall.now + HOUR)
    assert instance.agreement.decided is not None
    counted = instance.agreement.quorum(instance.agreement.precommits, *instance.agreement.decided)
    assert not instance.extended_in(frozenset(counted))
    assert not instance.extended_in(frozenset(counted[:2]))


def test_a_lying_tellers_other_proposals_cost_no_work_at_certification() -> None:
    def count_steps(lies: int) -> int:
        hall = found_with_four_tellers()
        ballot = make_closed_ballot(hall)
        instance = hall.world.council.ballot_box.ballots[ballot].instances[0]
        liar = number_of(hall, instance.agreement.proposer(0))
        for left_out in sorted(instance.closes)[:lies]:
            closes = sorted(instance.closes.keys() - {left_out})
            body = {"of": ballot, "instance": 0, "round": 0, "valid_round": -1, "closes": closes}
            assert by_teller(hall, liar, "teller.propose", body, tuple(closes)) is None
        hall.until(hall.now + HOUR)
        assert len(instance.values) >= lies
        (index, *_) = [n for n, envelope in enumerate(hall.world.said) if envelope.operation.kind == "teller.certify"]
        council = copy_council(hall.world, hall.world.said[:index])
        with count_instructions() as taken:
            assert isinstance(council.insert(hall.world.said[index], verified=True), InsertedOperation)
        assert council.ballot_box.ballots[ballot].certificates
        return taken.steps

    assert count_steps(4) < 1.2 * count_steps(0)


# --- tellership ---------------------------------------------------------------------------------


def test_a_teller_does_not_repeat_an_operation_without_effect(hall: BallotCouncil) -> None:
    ballot = hall.world.say(ADA, "ballot.open", opening_body(hall), texts=("A stove?",))
    tasks = hall.tellers[0][1]
    action = tasks.poll(hall.now)
    assert action is not None
    link = hall.world.council.branch.links[-1].operation
    assert by_teller(hall, 0, action.kind, action.body, (), deps=(link,)) == "ballot"
    assert tasks.poll(hall.now) is None
    assert tasks.stuck == {action.place}
    assert action.place[1] == ballot


def test_many_heads_are_merged_before_anything_is_published(hall: BallotCouncil) -> None:
    link = hall.world.council.branch.links[-1].operation
    for n in range(MAX_LOOSE_HEADS + 1):
        hall.world.say(BEN, "proposal.open", {"title": 0, "text": 1}, deps=(link,), texts=(f"Idea {n}", "Why not?"))
    hall.world.say(ADA, "ballot.open", opening_body(hall), texts=("A stove?",), deps=(link,))
    action = poll_teller(hall, 0)
    assert action is not None
    assert (action.kind, action.body) == ("merge", {})
    assert by_teller(hall, 0, action.kind, action.body, ()) is None
    action = poll_teller(hall, 0)
    assert action is not None
    assert action.kind == "teller.accept"


# --- epochs -------------------------------------------------------------------------------------


def make_epoch_due(hall: BallotCouncil) -> dict[str, Any]:
    """Let Ada and Ben remove Cyd, so that the tellers have to agree on the council's next state.

    Return the fields with which their operations about it begin.
    """
    hall.world.move(ADA, {"kind": "remove", "membership": hall.world.council.head.persons()[CYD.key]})
    hall.world.assent(BEN, hall.world.council.heads()[0])
    hall.note()
    return {"of": hall.world.council.head.digest, "instance": 0, "round": 0}


def test_malformed_epoch_messages_are_refused(hall: BallotCouncil) -> None:
    body = make_epoch_due(hall)
    agreement = hall.world.council.ballot_box.epoch(hall.world.council.head.number).agreement
    proposer = number_of(hall, agreement.proposer(0))
    record = hall.world.council.compose()
    assert record is not None

    def send(number: int, kind: str, *parts: bytes, **more: Any) -> str | None:
        return by_teller(hall, number, kind, {**body, **more}, (), parts=parts)

    assert send(proposer, "teller.prevote", value=NIL_VALUE, instance=1) == "epoch-instance"
    assert send(proposer, "teller.propose", valid_round=-1) == "propose-record"
    assert (
        send(proposer, "teller.propose", record.data, valid_round=-1, record=0, closes=[bytes(32)]) == "propose-record"
    )
    assert send((proposer + 1) % 4, "teller.propose", record.data, valid_round=-1, record=0) == "V2"
    assert send(proposer, "teller.precommit", value=record.digest, signature=bytes(64)) == "V4"
    assert try_as_ada(hall, "teller.prevote", {**body, "value": NIL_VALUE}) == "teller"
    assert send(proposer, "teller.propose", record.data, valid_round=-1, record=0) is None


def test_an_invalid_record_gets_no_vote(hall: BallotCouncil) -> None:
    body = make_epoch_due(hall)
    agreement = hall.world.council.ballot_box.epoch(hall.world.council.head.number).agreement
    proposer = number_of(hall, agreement.proposer(0))
    wrong = {**body, "valid_round": -1, "record": 0}
    assert by_teller(hall, proposer, "teller.propose", wrong, (), parts=(b"no record",)) is None
    action = poll_teller(hall, (proposer + 1) % 4)
    assert action is not None
    assert (action.kind, action.body["value"]) == ("teller.prevote", NIL_VALUE)


def test_a_record_that_omits_a_long_due_decision_gets_no_vote(hall: BallotCouncil) -> None:
    body, council = make_epoch_due(hall), hall.world.council
    proposer = number_of(hall, council.ballot_box.epoch(council.head.number).agreement.proposer(0))
    record = council.compose()
    assert record is not None
    ada = council.head.persons()[ADA.key]
    later = hall.world.move(ADA, {"kind": "office", "office": "cook", "members": [ada]})
    hall.world.assent(BEN, later)
    hall.note()
    other = (proposer + 1) % 4
    poll_teller(hall, other)
    hall.now += council.charter.durations.grace * 1000 + 1
    first = {**body, "valid_round": -1, "record": 0}
    assert by_teller(hall, proposer, "teller.propose", first, (), parts=(record.data,)) is None
    action = poll_teller(hall, other)
    assert action is not None
    assert (action.kind, action.body["value"]) == ("teller.prevote", NIL_VALUE)


def test_a_record_that_had_a_quorum_of_prevotes_is_proposed_again_and_entered(hall: BallotCouncil) -> None:
    body = make_epoch_due(hall)
    council = hall.world.council
    agreement = council.ballot_box.epoch(council.head.number).agreement
    record = council.compose()
    assert record is not None
    proposer = number_of(hall, agreement.proposer(0))
    first = {**body, "valid_round": -1, "record": 0}
    assert by_teller(hall, proposer, "teller.propose", first, (), parts=(record.data,)) is None
    (proposal,) = agreement.valid
    next_proposer = number_of(hall, agreement.proposer(1))
    three = [next_proposer, (next_proposer + 1) % 4, (next_proposer + 2) % 4]
    for number in three:
        vote = {**body, "value": record.digest}
        assert by_teller(hall, number, "teller.prevote", vote, (proposal,)) is None
    for number in three:
        assert by_teller(hall, number, "teller.precommit", {**body, "value": NIL_VALUE}, ()) is None
    for _, tasks in hall.tellers:
        tasks.poll(hall.now)
    hall.now += 1_500  # The wait at the end of round 0.
    action = poll_teller(hall, next_proposer)
    assert action is not None
    assert (action.kind, action.body["round"], action.body["valid_round"]) == ("teller.propose", 1, 0)
    assert action.parts == (record.data,)
    number = council.head.number
    while agreement.decided is None:
        next(pair for pair in hall.tellers if hall._act(*pair))
    # A teller whose turn comes later waits for the others to publish it.
    order = list(agreement.context.tellers)
    later = hall.tellers[number_of(hall, order[(order.index(agreement.proposer(agreement.decided[0])) + 2) % 4])][1]
    assert later.poll(hall.now) is None
    assert later.poll(hall.now + 2_999) is None
    turn = later.poll(hall.now + 3_000)
    assert turn is not None
    assert turn.kind == "council.epoch"
    hall.until(hall.now + HOUR)
    assert council.head.number == number + 1
    assert council.branch.links[-1].digest == record.digest
