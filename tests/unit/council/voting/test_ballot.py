"""Tests of ballots from the opening to the certified result, with real signatures and tellers that share one log."""

import pytest

from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.voting.certificate import read_certificate, verify_certificate
from folkmoot_protocol.errors import Malformed
from tests.attacks.councils import compare_orders, sign_new_teller
from tests.support.councils.ballot_councils import (
    ADA,
    BEN,
    CYD,
    HOUR,
    BallotCouncil,
    get_certificate,
    open_adoption_ballot,
)
from tests.support.councils.small_councils import World


@pytest.fixture(
    params=[("1", 1), ("3-absence", 3), ("3-liar", 3), ("4", 4), pytest.param(("7", 7), marks=pytest.mark.long)],
    ids=lambda pair: str(pair[0]),
)
def hall(request: pytest.FixtureRequest) -> BallotCouncil:
    profile, tellers = request.param
    hall = BallotCouncil(profile, tellers)
    hall.admit(BEN, ADA)
    hall.admit(CYD, ADA, BEN)
    return hall


def test_a_ballot_is_certified_and_takes_effect(hall: BallotCouncil) -> None:
    proposal, ballot = open_adoption_ballot(hall)
    for who, choice in ((ADA, "yes"), (BEN, "yes"), (CYD, "no")):
        hall.cast(who, ballot, choice)
    hall.until(hall.now + 3 * HOUR)
    fields = get_certificate(hall, casts=False).fields()
    assert fields["outcome"] == "decided"
    assert fields["voted"] == 3
    assert fields["result"]["rounds"][0]["answers"] == [["yes", 2], ["no", 1], ["abstain", 0]]
    assert hall.world.council.head.adopted[proposal].version == proposal


@pytest.mark.slow
def test_a_late_cast_counts_only_at_a_sole_teller_that_has_not_closed(hall: BallotCouncil) -> None:
    _, ballot = open_adoption_ballot(hall)
    hall.cast(ADA, ballot, "yes")
    hall.cast(BEN, ballot, "yes")
    hall.now = hall.world.council.ballot_box.ballots[ballot].body.deadline + 30_000
    hall.cast(CYD, ballot, "no")
    hall.until(hall.now + HOUR)
    assert get_certificate(hall, casts=False).fields()["voted"] == (3 if len(hall.tellers) == 1 else 2)


@pytest.mark.slow
def test_without_a_quorum_nothing_is_decided(hall: BallotCouncil) -> None:
    proposal, ballot = open_adoption_ballot(hall)
    hall.cast(ADA, ballot, "yes")
    hall.until(hall.now + 3 * HOUR)
    assert get_certificate(hall, casts=False).fields()["outcome"] == "no quorum"
    assert proposal not in hall.world.council.head.adopted


@pytest.mark.slow
def test_tellers_that_missed_the_close_extend_the_ballot(hall: BallotCouncil) -> None:
    _, ballot = open_adoption_ballot(hall)
    for who in (ADA, BEN, CYD):
        hall.cast(who, ballot, "yes")
    hall.now += 3 * HOUR
    hall.until(hall.now + HOUR)
    assert len(hall.world.council.ballot_box.ballots[ballot].instances) == 2
    hall.until(hall.now + 48 * HOUR)
    assert get_certificate(hall, casts=False).fields()["voted"] == 3
    assert get_certificate(hall, casts=False).fields()["instance"] == 1


def test_a_cast_unseen_before_its_voters_removal_is_dropped() -> None:
    hall = BallotCouncil("1", 1)
    hall.admit(BEN, ADA)
    hall.admit(CYD, ADA, BEN)
    world = hall.world
    council = world.council
    _, ballot = open_adoption_ballot(hall)
    (tip,) = council.heads()
    removed = next(m for m, member in council.head.members.items() if member.person == CYD.key)
    cast = world.say(
        CYD, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, deps=tuple(sorted({tip, ballot}))
    )
    assert cast in council.ballot_box.ballots[ballot].casts
    motion = world.move(ADA, {"kind": "remove", "membership": removed}, deps=(tip,))
    assent = world.assent(BEN, motion, deps=(motion,))
    record = council.compose([assent])
    assert record is not None
    assert isinstance(world.insert(world.teller.seal(council, record)), InsertedOperation)
    assert removed not in council.head.members
    assert cast not in council.ballot_box.ballots[ballot].casts
    assert cast not in council.heads()


def test_a_link_names_the_nodes_of_its_roll_and_tellers() -> None:
    world = World()
    assert world.council.branch.links[0].nodes() == {ADA.node, world.teller.node}


@pytest.mark.slow
def test_certificate_is_verified_without_a_node(hall: BallotCouncil) -> None:
    _, ballot = open_adoption_ballot(hall)
    for who in (ADA, BEN, CYD):
        hall.cast(who, ballot, "yes")
    hall.until(hall.now + 3 * HOUR)
    tellers = frozenset(teller.key for teller, _ in hall.tellers)
    for casts in (False, True):
        certificate = get_certificate(hall, casts=casts)
        assert read_certificate(certificate.encode()) == certificate
        findings = verify_certificate(certificate, tellers)
        assert findings.refusal is None
        assert len(findings.proved) > casts
        strangers = verify_certificate(certificate, frozenset({bytes(32)}))
        assert strangers.refusal is not None


@pytest.mark.slow
def test_certificate_with_a_changed_byte_is_refused() -> None:
    hall = BallotCouncil("1", 1)
    hall.admit(BEN, ADA)
    hall.admit(CYD, ADA, BEN)
    _, ballot = open_adoption_ballot(hall)
    for who in (ADA, BEN, CYD):
        hall.cast(who, ballot, "yes")
    hall.until(hall.now + 3 * HOUR)
    data = get_certificate(hall, casts=True).encode()
    tellers = frozenset(teller.key for teller, _ in hall.tellers)
    for index in range(0, len(data), 7):
        changed = data[:index] + bytes([data[index] ^ 1]) + data[index + 1 :]
        try:
            findings = verify_certificate(read_certificate(changed), tellers)
        except Malformed:
            continue
        assert findings.refusal is not None, index


def open_question(hall: BallotCouncil, duration_ms: int) -> bytes:
    """Open a ballot that the tellers have not yet agreed to count, and return its id."""
    world = hall.world
    question = {"rule": "majority-simple/1"}
    body = {"epoch": world.council.head.digest, "question": question, "title": 0, "deadline": world.clock + duration_ms}
    return world.say(ADA, "ballot.open", body, texts=(f"{duration_ms} ms?",))


@pytest.mark.slow
@pytest.mark.parametrize(("profile", "tellers"), [("1", 1), ("3-absence", 3)])
def test_operations_of_replaced_tellers_have_no_effect_in_any_order(profile: str, tellers: int) -> None:
    hall = BallotCouncil(profile, tellers, durations={"notice": 0, "discussion": 0, "extension": 3600})
    hall.admit(BEN, ADA)
    world = hall.world
    for time in (HOUR // 2, HOUR):
        ballot = open_question(hall, time)
        world.say(BEN, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, deps=(ballot,))
    open_question(hall, 1)
    replacement, before = sign_new_teller(world, ADA, BEN), len(world.said)
    hall.now = world.clock
    hall.until(hall.now + HOUR // 4)
    hall.now += 2 * HOUR  # the tellers were off, so they extend both ballots
    hall.until(hall.now + HOUR)
    assert {"accept", "decline", "seen", "close", "precommit", "certify"} <= compare_orders(world, before, replacement)
