"""Tests that the slow proofs of secret votes are computed in a thread, so that the node stays responsive."""

import threading
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Any
from unittest import mock

import pytest
import trio

from folkmoot.engine.councils import council_service as module
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import Accepted, WaitingForDependencies
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.ballot_key_file import BallotKeyFile
from folkmoot.engine.tellers.teller import Teller
from folkmoot_protocol.council.epoch.signatures import pack_signatures
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.decision_record import decision_message
from folkmoot_protocol.keys import DECISION_DOMAIN, sign
from folkmoot_protocol.log.operation import Content, Envelope
from folkmoot_protocol.tellers import secret_votes
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import wire

pytestmark = [pytest.mark.trio, pytest.mark.slow]

QUESTION = {"rule": "majority-simple/1"}
PROOFS = ("verify_sealed_vote", "verify_turn", "take_turn", "decode_votes")


class CallCounter(Counter[str]):
    """A count of the slow computations for secret votes, by function name.

    `in_the_way` lists those that ran in the thread of the event loop.
    """

    def __init__(self) -> None:
        super().__init__()
        self.in_the_way: list[str] = []

    def watched(self, name: str) -> Any:
        real, loop_thread = getattr(secret_votes, name), threading.current_thread()

        def call(*args: Any) -> Any:
            self[name] += 1
            if threading.current_thread() is loop_thread:
                self.in_the_way.append(name)
            return real(*args)

        return call


@pytest.fixture
def calls() -> Iterator[CallCounter]:
    calls = CallCounter()
    with mock.patch.multiple(secret_votes, **{name: calls.watched(name) for name in PROOFS}):
        yield calls


def hold_secret_ballot(lane: SecretCouncil, *, liar: bool = False) -> Ballot:
    """Return a finished secret ballot with three votes.

    liar: whether a fourth member submits a copy of one of them.
    """
    ballot = lane.open(QUESTION)
    assert ballot.votes is not None
    for who in lane.people[:3]:
        cast = lane.vote(ballot, who, "yes")
    if liar:
        lane.hand_in(ballot, lane.people[3], ballot.votes.sealed[cast][1])
    lane.run(900)
    assert ballot.certified
    return ballot


def start_service(folder: Path, now: list[int] | None = None, *keys: bytes) -> CouncilService:
    clock = now or [0]
    service = CouncilService(Store(folder / "db"), lambda: clock[0], *(keys or (bytes(32),)))
    service.load()
    return service


def find_first_of_kind(envelopes: list[Envelope], kind: str) -> int:
    return next(position for position, envelope in enumerate(envelopes) if envelope.operation.kind == kind)


async def test_secret_votes_verified_outside_the_loop_give_the_same_state(tmp_path: Path, calls: CallCounter) -> None:
    lane = SecretCouncil("Ben", "Cyd", "Dov")
    ballot = hold_secret_ballot(lane, liar=True)
    calls.clear()
    calls.in_the_way.clear()
    service = start_service(tmp_path)
    outcomes = await service.submit([wire(envelope) for envelope in lane.world.said])
    assert all(isinstance(outcome, Accepted) for outcome in outcomes)
    council = service.get_council(lane.council.id)
    assert council.digest() == lane.council.digest()
    assert lane.result(council.ballot_box.ballots[ballot.id]) == lane.result(ballot)
    # Each listed vote and each turn of the quorum is verified only once.
    assert calls == {"verify_sealed_vote": 3, "verify_turn": 2, "decode_votes": 1}
    assert calls.in_the_way == []
    service.close()


async def test_other_tasks_run_while_hundreds_of_operations_are_inserted(tmp_path: Path) -> None:
    lane = SecretCouncil("Ben", "Cyd")
    hold_secret_ballot(lane)
    founding, *rest = [wire(envelope) for envelope in lane.world.said]
    service = start_service(tmp_path)
    await service.submit([founding])
    council, sizes = service.get_council(lane.council.id), set[int]()
    with mock.patch.object(module, "_MAX_STEP", 0.0):
        async with trio.open_nursery() as nursery:

            async def submit() -> None:
                outcomes = await service.submit(rest, bytes(32))  # from a peer
                assert all(isinstance(outcome, Accepted) for outcome in outcomes)
                nursery.cancel_scope.cancel()

            nursery.start_soon(submit)
            while True:
                sizes.add(len(council))
                await trio.lowlevel.checkpoint()
    assert len(sizes) > len(rest) / 2
    assert council.digest() == lane.council.digest()
    service.close()


async def test_false_proof_is_refused_when_verified_outside_the_loop(tmp_path: Path, calls: CallCounter) -> None:
    """All tellers sign the result of a secret ballot although one of them did not decrypt the votes."""
    lane = SecretCouncil("Ben", "Cyd")
    ballot = lane.open(QUESTION)
    for who in lane.people:
        lane.vote(ballot, who, "yes")
    lane.run(900, until="teller.unseal")
    assert ballot.votes is not None
    (turn,) = ballot.votes.turns.values()
    seeds = {teller.key: teller.seed for teller in lane.world.tellers}

    def say(kind: str, body: dict[str, Any], on: bytes, *parts: bytes) -> bytes:
        contents = tuple(Content(b"", part) for part in parts)
        envelope = lane.world.draft(seeds[second], kind, {"ballot": ballot.id, **body}, (on,), contents=contents)
        lane.world.insert(envelope)
        return envelope.operation.id

    second = ballot.votes.quorums[turn.quorum][1]
    unseal = {"value": turn.value, "quorum": turn.quorum, "rows": 0, "proof": 1, "after": turn.id}
    false_turn = say("teller.unseal", unseal, turn.id, *turn.parts)
    record = ballot.record(ballot.current, turn.value)
    signatures = sorted((key, sign(seed, DECISION_DOMAIN, decision_message(record, 0))) for key, seed in seeds.items())
    certify = {"instance": 0, "round": 0, "record": 0, "signatures": 1, "turn": false_turn}
    certificate = say("teller.certify", certify, false_turn, record, pack_signatures(0, signatures))
    calls.clear()
    calls.in_the_way.clear()
    service = start_service(tmp_path)
    await service.submit([wire(envelope) for envelope in lane.world.said])
    council = service.get_council(lane.council.id)
    assert council.without_effect == lane.council.without_effect
    assert council.without_effect[certificate].rule == "certify-record"
    assert council.ballot_box.checked[false_turn] is False
    assert (calls["verify_turn"], calls.in_the_way) == (2, [])
    service.close()


async def test_waiting_operations_are_verified_outside_the_loop(tmp_path: Path, calls: CallCounter) -> None:
    lane = SecretCouncil("Ben", "Cyd")
    hold_secret_ballot(lane)
    calls.in_the_way.clear()
    service = start_service(tmp_path)
    envelopes = lane.world.said
    missing = find_first_of_kind(envelopes, "teller.count")
    await service.submit([wire(envelope) for envelope in envelopes[:missing]])
    rest = [wire(envelope) for envelope in envelopes[missing:]]
    assert all(isinstance(outcome, WaitingForDependencies) for outcome in await service.submit(rest[1:]))
    await service.submit(rest[:1])
    assert service.get_council(lane.council.id).digest() == lane.council.digest()
    assert calls.in_the_way == []
    service.close()


async def test_the_same_operations_from_two_peers_are_verified_once(tmp_path: Path, calls: CallCounter) -> None:
    lane = SecretCouncil("Ben", "Cyd")
    hold_secret_ballot(lane)
    calls.clear()
    service = start_service(tmp_path)
    envelopes = [wire(envelope) for envelope in lane.world.said]
    await service.submit(envelopes[:1])
    async with trio.open_nursery() as nursery:
        for _ in range(2):
            nursery.start_soon(service.submit, envelopes[1:])
    assert service.get_council(lane.council.id).digest() == lane.council.digest()
    assert calls == {"verify_sealed_vote": 3, "verify_turn": 2, "decode_votes": 1}
    service.close()


async def test_a_teller_that_is_stopped_while_it_shuffles_opens_the_votes_after_its_next_start(
    tmp_path: Path, calls: CallCounter
) -> None:
    lane = SecretCouncil("Ben", "Cyd", profile="1")
    ballot = lane.open(QUESTION)
    for who, choice in zip(lane.people, ("yes", "yes", "no"), strict=True):
        lane.vote(ballot, who, choice)
    calls.clear()
    calls.in_the_way.clear()
    (hall,), (kept,) = lane.world.tellers, lane.keys
    keys = BallotKeyFile(tmp_path)
    for key, secret in kept.kept.items():
        keys.keep(key, secret)
    now = [lane.world.clock]

    def start_teller() -> tuple[CouncilService, Teller]:
        service = start_service(tmp_path, now, hall.node, hall.key)
        return service, Teller(service, service._store, hall.seed, ballot_keys=BallotKeyFile(tmp_path))

    async def count(teller: Teller, ballot: Ballot) -> None:
        while not ballot.certified:
            now[0] += 1_000
            await teller.sign_due_operations(lane.council.id)

    service, teller = start_teller()
    await service.submit([wire(envelope) for envelope in lane.world.said])
    now[0] = ballot.body.deadline
    take_turn = secret_votes.take_turn
    with trio.CancelScope() as scope:

        def cancel_and_take_turn(*args: Any) -> Any:
            trio.from_thread.run_sync(scope.cancel)
            return take_turn(*args)

        with mock.patch.object(secret_votes, "take_turn", cancel_and_take_turn):
            await count(teller, service.get_council(lane.council.id).ballot_box.ballots[ballot.id])
    assert scope.cancelled_caught
    service.close()

    service, teller = start_teller()
    calls.in_the_way.clear()  # blocking is harmless during startup
    reloaded = service.get_council(lane.council.id).ballot_box.ballots[ballot.id]
    assert reloaded.votes is not None
    assert reloaded.votes.turns == {}
    await count(teller, reloaded)
    assert len(reloaded.votes.turns) == 1
    assert lane.result(reloaded)["result"]["elected"] == [0]
    assert calls.in_the_way == []
    service.close()
