"""Tests of evidence that tellers signed another history (branch): each piece is stored once, up to a limit."""

from pathlib import Path
from typing import Any

import pytest

from folkmoot.engine.councils.branch_evidence import MAX_PER_EPOCH, MAX_RIVALS, BranchEvidence
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import OnOtherBranch
from folkmoot.engine.storage.store import Store
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_epoch
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import Content, Draft, Envelope
from tests.support.councils.small_councils import Person, World, seed

ADA = Person("Ada")


def compose_rival_records(world: World, count: int) -> list[ComposedEpoch]:
    """Return `count` different valid records for the council's next epoch."""
    old = tuple(world.council.heads())
    composed = []
    for _ in range(count):
        absence = world.say(ADA, "member.absent", {}, deps=old)
        record = world.council.compose((absence,))
        assert isinstance(record, ComposedEpoch)
        composed.append(record)
    return composed


def publish_epoch(world: World, record: ComposedEpoch, round: int = 0) -> Envelope:
    """Return the operation with which the teller publishes an epoch record.

    round: the round of agreement in which it signs; each round gives a different operation.
    """
    teller = world.teller
    parts = (
        Content(b"", record.data),
        Content(b"", pack_signatures(round, [(teller.key, sign_epoch(teller.seed, record.digest, round))])),
    )
    depth = 1 + max(world.council.dag.depth[world.council.dag.rows[dep]] for dep in record.basis)
    body = {"number": record.number, "record": 0, "signatures": 1}
    draft = Draft(world.council.id, teller.key, depth, record.basis, 0, "council.epoch", body, parts)
    return draft.signed(teller.seed)


def start_service(path: Path) -> CouncilService:
    service = CouncilService(Store(path), lambda: 0, bytes(32))
    service.load()
    return service


@pytest.mark.trio
async def test_a_lying_tellers_epochs_do_not_fill_the_disk(tmp_path: Path) -> None:
    world = World(founder=ADA)
    first, *others = [publish_epoch(world, record) for record in compose_rival_records(world, MAX_PER_EPOCH + 5)]
    world.insert(first)
    service = start_service(tmp_path / "store.db")
    await service.submit([envelope.encode() for envelope in world.said])
    stranger = b"s" * 32
    for outcome in await service.submit([other.encode() for other in others], stranger):
        assert isinstance(outcome, OnOtherBranch)
    kept = service.list_rivals(world.council.id)
    assert len(kept) == MAX_PER_EPOCH
    # The limit still applies to peers after a restart, but not to operations that are submitted locally.
    service = start_service(tmp_path / "store.db")
    await service.submit([others[-1].encode()], stranger)
    assert service.list_rivals(world.council.id) == kept
    await service.submit([others[-1].encode()])
    assert len(service.list_rivals(world.council.id)) == MAX_PER_EPOCH + 1


@pytest.mark.trio
async def test_one_rival_in_many_operations_is_kept_once(tmp_path: Path) -> None:
    world = World(founder=ADA)
    mine, theirs = compose_rival_records(world, 2)
    carriers = [publish_epoch(world, theirs, round) for round in range(5)]
    assert len({carrier.operation.id for carrier in carriers}) == 5
    world.insert(publish_epoch(world, mine))
    service = start_service(tmp_path / "store.db")
    await service.submit([envelope.encode() for envelope in world.said])
    for carrier in carriers:
        (outcome,) = await service.submit([carrier.encode()], b"s" * 32)
        assert isinstance(outcome, OnOtherBranch)
    assert len(service.list_rivals(world.council.id)) == 1


def claim_epoch(number: int, name: int, effect: dict[str, Any]) -> Envelope:
    """Return an operation that claims to publish an epoch, without valid teller signatures.

    name: a number that makes the operation unique.
    effect: the change that the epoch makes.
    """
    fields = {"version": 1, "number": number, "previous": bytes(32), "basis": [bytes([name]) * 32], "effects": [effect]}
    parts = (Content(b"", encode(fields)), Content(b"", b"nothing"))
    body = {"number": number, "record": 0, "signatures": 1}
    author = seed("author")
    return Draft(bytes(32), derive_public_key(author), 1, (bytes(32),), 0, "council.epoch", body, parts).signed(author)


def test_tellers_signatures_do_not_displace_members_signatures() -> None:
    evidence = BranchEvidence([])
    lies = [claim_epoch(number, name, {"kind": "leave"}) for number in range(1, 20) for name in range(MAX_PER_EPOCH)]
    assert [evidence.add(lie) for lie in lies] == [True] * MAX_RIVALS + [False] * (len(lies) - MAX_RIVALS)
    assert evidence.add(claim_epoch(1, 9, {"kind": "tellers", "by": "members"}))
    assert not evidence.add(claim_epoch(1, 9, {"kind": "tellers", "by": "members"})), "it is here"


def test_operations_other_than_epochs_are_not_evidence() -> None:
    author = seed("author")
    merge = Draft(bytes(32), derive_public_key(author), 1, (bytes(32),), 0, "merge", {}).signed(author)
    evidence = BranchEvidence([merge.encode(), claim_epoch(1, 1, {}).encode()])
    assert not evidence.add(merge)
    assert not evidence.add(claim_epoch(1, 1, {}))
    assert evidence.add(claim_epoch(1, 2, {}))
