"""Tests of verifying the proofs of secret votes in advance, so that inserting an operation does not block."""

from typing import Any
from unittest import mock

import pytest

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.signatures import pack_signatures
from folkmoot_protocol.council.teller_tasks.base import TellerAction
from folkmoot_protocol.council.voting.precomputed_proofs import find_needed_proof, find_unproven_votes
from folkmoot_protocol.log.operation import Content, Envelope
from folkmoot_protocol.tellers import secret_votes
from folkmoot_protocol.tellers.deferred_work import DeferredWork
from tests.support.councils.secret_ballots import SecretCouncil

pytestmark = pytest.mark.slow

PLAIN = {"rule": "majority-simple/1"}


@pytest.fixture(scope="module")
def lane() -> SecretCouncil:
    """A council whose tellers decrypted three votes.

    Dov submitted a copy of Ada's vote, which a dishonest teller also lists.
    """
    lane = SecretCouncil("Ben", "Cyd", "Dov")
    ballot = lane.open(PLAIN)
    assert ballot.votes is not None
    casts = [lane.vote(ballot, who, "yes") for who in lane.people[:3]]
    last = lane.vote(ballot, lane.people[3], "no")
    lane.hand_in(ballot, lane.people[3], ballot.votes.sealed[casts[0]][1], revision=1, replaces=last)
    with mock.patch.object(secret_votes, "verify_sealed_vote"):
        lane.run(900, until="teller.close")
    ballot.votes.checked.clear()
    lane.run(900)
    return lane


def draft_as_teller(
    lane: SecretCouncil, kind: str, body: dict[str, Any], *parts: bytes, needs: tuple[bytes, ...] = ()
) -> Envelope:
    contents = tuple(Content(b"", part) for part in parts)
    return lane.world.draft(lane.tellers[0].seed, kind, body, needs, contents=contents)


def test_precomputed_proofs_lead_to_the_same_state(lane: SecretCouncil) -> None:
    founding, *rest = lane.world.said
    council = Council.found(founding)
    assert isinstance(council, Council)
    proof_count = 0
    for envelope in rest:
        while (work := find_needed_proof(council.ballot_box.ballots, envelope)) is not None:
            work.do()
            proof_count += 1
        with (
            mock.patch.object(secret_votes, "verify_sealed_vote", side_effect=AssertionError),
            mock.patch.object(secret_votes, "verify_turn", side_effect=AssertionError),
            mock.patch.object(secret_votes, "decode_votes", side_effect=AssertionError),
        ):
            council.insert(envelope)
    assert proof_count == 5  # the votes, Dov's earlier vote, two turns, and the decoding
    assert council.digest() == lane.council.digest()
    assert council.without_effect == lane.council.without_effect


def test_reading_the_votes_after_a_turn_verifies_every_proof(lane: SecretCouncil) -> None:
    (ballot, *_) = lane.council.ballot_box.ballots.values()
    (last,) = [turn for turn in ballot.votes.turns.values() if turn.place == 1]
    casts = [cast.id for cast in ballot.counted(ballot.current, last.value)]
    rows = ballot.votes.after(last.id, casts)
    ballot.votes.checked.clear()
    assert ballot.votes.after(last.id, casts) == rows
    assert ballot.votes.checked == {last.id: True, last.after: True}


def test_operations_without_effect_need_no_proof(lane: SecretCouncil) -> None:
    ballot = lane.open(PLAIN)
    for who in lane.people:
        lane.vote(ballot, who, "yes")
    lane.run(900, until="teller.unseal")
    assert ballot.votes is not None
    (turn,) = ballot.votes.turns.values()
    ballot.votes.checked.clear()
    fields = {"instance": 0, "round": 0, "record": 0, "signatures": 1}
    record, no_signatures = ballot.record(ballot.current, turn.value), pack_signatures(0, [])
    vote = {"of": ballot.id, "instance": 0, "round": 0, "value": turn.value, "signature": bytes(64)}

    def find_proof(envelope: Envelope) -> DeferredWork | None:
        return find_needed_proof(lane.council.ballot_box.ballots, envelope)

    assert find_proof(draft_as_teller(lane, "teller.precommit", vote)) is not None
    assert (
        find_proof(draft_as_teller(lane, "teller.certify", {"ballot": ballot.id, **fields}, record, no_signatures))
        is not None
    )
    assert find_proof(draft_as_teller(lane, "teller.precommit", {**vote, "of": bytes(32)})) is None
    assert find_proof(draft_as_teller(lane, "teller.precommit", {**vote, "value": b""})) is None
    assert find_proof(draft_as_teller(lane, "teller.precommit", {**vote, "round": "first"})) is None
    assert (
        find_proof(draft_as_teller(lane, "teller.certify", {"ballot": ballot.id, **fields}, encode({}), no_signatures))
        is None
    )
    unsigned = {"ballot": ballot.id, **fields, "turn": turn.id}
    assert (
        find_proof(draft_as_teller(lane, "teller.certify", unsigned, record, no_signatures, needs=(turn.id,))) is None
    )
    member = lane.world.draft(lane.people[0].device_seed(), "teller.precommit", vote)
    assert find_proof(member) is None
    lane.run(900)


def test_open_votes_need_no_proofs(lane: SecretCouncil) -> None:
    body = {"epoch": lane.council.head.digest, "question": PLAIN, "deadline": lane.world.clock + 600_000, "title": 0}
    id = lane.world.say(lane.people[0], "ballot.open", body, texts=("Shall we?",))
    lane.run(900)
    ballot = lane.council.ballot_box.ballots[id]
    (value,) = ballot.current.values
    assert find_unproven_votes(ballot, ballot.current, value) is None


def test_a_turn_that_arrived_while_it_was_computed_is_not_published_again(lane: SecretCouncil) -> None:
    """A teller that was restored from a backup receives its own earlier decryption while it computes a new one."""
    ballot = lane.open(PLAIN)
    for who in lane.people:
        lane.vote(ballot, who, "yes")
    lane.run(900, until="teller.prevote")
    assert ballot.votes is not None
    ballot.votes.checked.clear()  # a teller may learn of votes from the lists of others
    lane.run(900, until="teller.precommit")
    lane.run(1)
    assert ballot.votes is not None
    keys = [teller.key for teller in lane.tellers]
    first = keys.index(ballot.votes.quorums[0][0])
    restarted, now = lane.start(first), lane.world.clock
    while restarted.look(now) is None:
        assert restarted.wake is not None
        now = restarted.wake
    work = restarted.look(now)
    assert isinstance(work, DeferredWork)
    lane.run(900, first, until="teller.unseal")
    (turn,) = ballot.votes.turns.values()
    work.do()
    assert turn.teller == restarted.key
    while isinstance(task := restarted.look(now), DeferredWork):
        task.do()
    assert not isinstance(task, TellerAction)
    lane.run(900)
    assert len([entry for entry in ballot.votes.turns.values() if entry.teller == restarted.key]) == 1
