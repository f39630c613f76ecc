"""Tests of closing a ballot early: if its opener chose so, it ends once everyone has voted, and all nodes agree."""

from typing import Any

import pytest

from folkmoot_protocol.council.operations import kinds
from folkmoot_protocol.council.operations.members import revocation_message
from folkmoot_protocol.council.teller_tasks.early_close import VOTE_CHANGE_PERIOD, EarlyCloseTasks, has_every_answer
from folkmoot_protocol.keys import REVOCATION_DOMAIN, sign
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
from tests.support.councils.small_councils import Person
from tests.support.federations.federations import found_parent, found_test_commune, seat_council
from tests.unit.council.federation.test_founder_handover import leave
from tests.unit.council.voting.test_withdrawal import PROFILES, ineffective_rule, make_council, withdraw

MINUTE = 60_000


def request_early_close(hall: BallotCouncil, who: Person, ballot: bytes, **more: Any) -> bytes:
    request = hall.world.say(who, "ballot.early", {"ballot": ballot}, (ballot,), **more)
    hall.note()
    return request


def has_ended(hall: BallotCouncil, ballot: bytes) -> bool:
    return bool(hall.world.council.ballot_box.ballots[ballot].certified)


@pytest.mark.slow
@pytest.mark.parametrize(("profile", "tellers"), PROFILES)
def test_a_ballot_ends_ten_minutes_after_the_last_vote(
    profile: str, tellers: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    hall = make_council(profile, tellers)
    proposal, ballot = open_adoption_ballot(hall)
    vote = hall.world.council.ballot_box.ballots[ballot]
    request_early_close(hall, ADA, ballot)
    hall.until(hall.now + 1000)
    assert vote.ends_early()
    for who in (ADA, BEN):
        hall.cast(who, ballot, "yes")
    hall.until(hall.now + 20 * MINUTE)
    assert not has_ended(hall, ballot), "Cyd is waited for"
    hall.cast(CYD, ballot, "yes")
    hall.until(hall.now + 9 * MINUTE)
    first = max(vote.casts, key=lambda id: vote.casts[id].voter == hall.world.council.head.persons()[CYD.key])
    body = {"ballot": ballot, "revision": 1, "choice": "no", "replaces": first}
    hall.world.say(CYD, "ballot.cast", body, (ballot, first))
    hall.until(hall.now + 9 * MINUTE)
    assert not has_ended(hall, ballot), "Cyd has thought better of it, and can do so again"
    hall.until(hall.now + 3 * MINUTE)
    assert hall.now < vote.body.deadline
    fields = get_certificate(hall, casts=True).fields()
    assert (fields["outcome"], fields["voted"]) == ("decided", 3)
    assert fields["result"]["rounds"][0]["answers"] == [["yes", 2], ["no", 1], ["abstain", 0]]
    assert not vote.withdrawn()
    hall.until(hall.now + HOUR)
    assert proposal in hall.world.council.head.adopted
    # A node whose program knows neither kind of operation agrees.
    for kind in ("ballot.early", "teller.early"):
        monkeypatch.delitem(kinds.OPERATION_KINDS, kind)
    assert copy_council(hall.world).digest() == hall.world.council.digest()


def test_ballot_without_a_request_to_close_early_stays_open_until_its_deadline() -> None:
    hall = make_council()
    _, ballot = open_adoption_ballot(hall)
    for who in (ADA, BEN, CYD):
        hall.cast(who, ballot, "yes")
    hall.until(hall.now + 30 * MINUTE)
    assert not has_ended(hall, ballot)


def test_only_the_opener_requests_an_early_close_before_others_vote() -> None:
    hall = make_council()
    _, ballot = open_adoption_ballot(hall)
    assert ineffective_rule(hall, request_early_close(hall, BEN, ballot)) == "early-opener"
    before = tuple(hall.world.council.heads())
    hall.cast(BEN, ballot, "yes")
    assert ineffective_rule(hall, request_early_close(hall, ADA, ballot)) == "early-opener"
    hall.now += 1000
    # Ada signs as if she had not seen Ben's vote, but the teller has it.
    request_early_close(hall, ADA, ballot, deps=tuple(sorted({*before, ballot})))
    hall.cast(ADA, ballot, "yes")
    hall.cast(CYD, ballot, "yes")
    hall.until(hall.now + 30 * MINUTE)
    assert not hall.world.council.ballot_box.ballots[ballot].heeding
    assert not has_ended(hall, ballot)


def test_an_offline_teller_learns_from_the_votes_whether_voters_knew() -> None:
    hall = make_council()
    _, ballot = open_adoption_ballot(hall)
    hall.world.say(ADA, "ballot.early", {"ballot": ballot}, (ballot,))
    for who in (ADA, BEN, CYD):
        hall.cast(who, ballot, "yes")  # the teller receives all of it at once
    hall.until(hall.now + 11 * MINUTE)
    assert has_ended(hall, ballot)


@pytest.mark.parametrize("older", [1, 2])
def test_tellers_without_early_close_support_lose_no_vote(older: int, monkeypatch: pytest.MonkeyPatch) -> None:
    hall = make_council("4", 4)
    keys = {teller.key for teller, _ in hall.tellers[:older]}
    for name in ("wish", "at"):
        original = getattr(EarlyCloseTasks, name)
        monkeypatch.setattr(
            EarlyCloseTasks, name, lambda self, *more, _=original: None if self.key in keys else _(self, *more)
        )
    _, ballot = open_adoption_ballot(hall)
    request_early_close(hall, ADA, ballot)
    for who in (ADA, BEN, CYD):
        hall.cast(who, ballot, "yes")
    hall.until(hall.now + 15 * MINUTE)
    # Three of four can count without the fourth; two cannot, and so do not begin.
    assert has_ended(hall, ballot) == (older == 1)
    hall.until(hall.now + 2 * HOUR)
    assert get_certificate(hall, casts=False).fields()["voted"] == 3
    assert copy_council(hall.world).digest() == hall.world.council.digest()


@pytest.mark.parametrize("tellers", [1, 4])
def test_a_teller_without_contact_waits_for_the_others(tellers: int, monkeypatch: pytest.MonkeyPatch) -> None:
    hall = make_council(str(tellers), tellers)
    _, ballot = open_adoption_ballot(hall)
    request_early_close(hall, ADA, ballot)
    for who in (ADA, BEN, CYD):
        hall.cast(who, ballot, "yes")
    with monkeypatch.context() as alone:
        alone.setattr(hall, "in_contact", lambda: 0)
        hall.until(hall.now + 15 * MINUTE)
        assert has_ended(hall, ballot) == (tellers == 1)
    hall.until(hall.now + 2 * MINUTE)
    assert has_ended(hall, ballot)


@pytest.mark.slow
@pytest.mark.usefixtures("each_version")
def test_a_member_with_a_lost_phone_is_waited_for() -> None:
    hall = make_council()
    _, ballot = open_adoption_ballot(hall)
    request_early_close(hall, ADA, ballot)
    for who in (ADA, BEN, CYD):
        hall.cast(who, ballot, "yes")
    cyd = hall.world.council.head.persons()[CYD.key]
    grant = sign(CYD.seed, REVOCATION_DOMAIN, revocation_message(hall.world.council.id, cyd, CYD.device()))
    hall.world.say(ADA, "device.revoke", {"membership": cyd, "device": CYD.device(), "grant": grant})
    hall.until(hall.now + 15 * MINUTE)
    assert not has_ended(hall, ballot)
    council = hall.world.council
    assert has_every_answer(council, council.ballot_box.ballots[ballot], set())
    assert not has_every_answer(council, council.ballot_box.ballots[ballot], {(cyd, CYD.device())})


@pytest.mark.usefixtures("each_version")
def test_a_ballot_ends_early_under_all_rules() -> None:
    hall = make_council()
    _, ballot = open_adoption_ballot(hall)
    request_early_close(hall, ADA, ballot)
    for who in (ADA, BEN, CYD):
        hall.cast(who, ballot, "yes")
    hall.until(hall.now + 15 * MINUTE)
    assert has_ended(hall, ballot)
    withdraw(hall, ADA, ballot)
    vote = hall.world.council.ballot_box.ballots[ballot]
    assert vote.withdrawals
    assert not vote.withdrawn(), "the opener cannot pass an early result off as a withdrawal"


@pytest.mark.parametrize("more", [{"hidden": True}, {"question": {"rule": "sortition/1", "options": ["a", "b"]}}])
def test_hidden_ballots_and_lots_cannot_close_early(more: dict[str, Any]) -> None:
    hall = make_council()
    world = hall.world
    body = {
        "epoch": world.council.head.digest,
        "question": {"rule": "majority-simple/1"},
        "title": 0,
        "deadline": hall.now + HOUR,
    }
    ballot = world.say(ADA, "ballot.open", {**body, **more}, texts=("Who?",))
    assert ineffective_rule(hall, request_early_close(hall, ADA, ballot)) == "early-ballot"
    assert (
        ineffective_rule(hall, world.say(ADA, "ballot.early", {"ballot": ballot}, deps=(world.said[0].operation.id,)))
        == "ballot"
    )


def test_the_vote_stays_open_ten_minutes_after_a_non_voter_leaves() -> None:
    hall = BallotCouncil("1", 1, rules=["folkmoot/4"])
    hall.admit(BEN, ADA)
    hall.admit(CYD, ADA, BEN)
    _, ballot = open_adoption_ballot(hall)
    request_early_close(hall, ADA, ballot)
    hall.until(hall.now + 1000)
    for who in (ADA, BEN):
        hall.cast(who, ballot, "yes")
    hall.until(hall.now + 20 * MINUTE)
    leave(hall.world, CYD)
    hall.note()
    left = hall.now
    hall.until(left + VOTE_CHANGE_PERIOD - 1000)
    assert not has_ended(hall, ballot)
    hall.until(left + VOTE_CHANGE_PERIOD + MINUTE)
    assert has_ended(hall, ballot)
    assert get_certificate(hall, casts=False).fields()["people"] == 2


def test_ballots_with_member_councils_stay_open_until_the_deadline() -> None:
    valley = found_parent(least=2)
    child, people = found_test_commune("mill")
    seat_council(valley, child, people)
    question = {"rule": "majority-simple/1"}
    body = {"epoch": valley.council.head.digest, "question": question, "title": 0, "deadline": valley.clock + HOUR}
    ballot = valley.say(valley.founder, "ballot.open", body, texts=("A ferry?",))
    request = valley.say(valley.founder, "ballot.early", {"ballot": ballot}, (ballot,))
    assert valley.council.without_effect[request].rule == "early-ballot"


def test_a_tellers_early_close_needs_the_openers_request() -> None:
    hall = make_council()
    _, ballot = open_adoption_ballot(hall)
    promise = hall.world.draft(hall.tellers[0][0].seed, "teller.early", {"ballot": ballot}, (ballot,))
    hall.world.insert(promise)
    assert ineffective_rule(hall, promise.operation.id) == "early-opener"
