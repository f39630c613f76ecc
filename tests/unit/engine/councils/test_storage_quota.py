"""Tests of the charter's limit on the size of each member's attachments, which every node enforces for itself."""

from pathlib import Path

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.submission_result import Accepted, Rejected
from folkmoot.engine.storage.store import Store
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.log.operation import Content, Envelope
from tests.attacks.councils import revoke
from tests.support.councils.program_keys import Bot, enrol
from tests.support.councils.small_councils import Person, Teller, World, small_charter, wire
from tests.support.harness.step_counter import count_instructions

pytestmark = pytest.mark.trio

ADA, BEN = Person("Ada"), Person("Ben")
HALL = Teller("hall")
PEER = b"p" * 32
LIMIT = 1 << 20


def found_council() -> World:
    world = World(founder=ADA, charter=small_charter(limits={"devices": 2, "nodes": 2, "storage": LIMIT}))
    world.admit(BEN, ADA)
    return world


def start_service(path: Path) -> CouncilService:
    service = CouncilService(Store(path), lambda: 0, bytes(32))
    service.load()
    return service


def write_comment(world: World, who: Person, *sizes: int) -> Envelope:
    """Write a comment as `who` with attachments of these sizes, in bytes, and return the operation."""
    contents = tuple(Content(bytes([n, size % 251]) * 8, bytes(size)) for n, size in enumerate(sizes))
    body = {"on": world.council.id, "text": 0}
    envelope = world.draft(who.device_seed(), "comment.write", body, (world.council.id,), contents=contents)
    world.insert(envelope)
    return envelope


async def fill_quota(service: CouncilService, source: bytes | None) -> World:
    """Return a council in which Ben has nearly used up his quota for attachments.

    source: the node that sends his operations.
    """
    world = found_council()
    await service.submit([wire(envelope) for envelope in world.said])
    for _ in range(16):
        (outcome,) = await service.submit([wire(write_comment(world, BEN, 60_000))], source)
        assert isinstance(outcome, Accepted)
    return world


async def test_local_operation_over_the_quota_is_rejected(tmp_path: Path) -> None:
    path = tmp_path / "store.db"
    world = await fill_quota(start_service(path), None)
    service = start_service(path)  # the usage must be read from disk after a restart
    more = write_comment(world, BEN, 60_000, 60_000)
    (outcome,) = await service.submit([wire(more)])
    assert isinstance(outcome, Rejected)
    assert outcome.refusal.rule == "storage"
    assert "1 MB" in outcome.refusal.message
    assert service.predict_outcome(wire(more)) == outcome
    # Operations without attachments are always accepted, so Ben can still take part. Others have their own quota.
    world = await fill_quota(start_service(tmp_path / "other.db"), None)
    for envelope in (world.draft(BEN.device_seed(), "merge", {}), write_comment(world, ADA, 60_000)):
        (outcome,) = await service.submit([wire(envelope)])
        assert isinstance(outcome, Accepted)


@pytest.mark.parametrize("source", [None, PEER])
async def test_a_teller_over_the_limit_still_signs_epochs(tmp_path: Path, source: bytes | None) -> None:
    service = start_service(tmp_path / "store.db")
    world = found_council()
    parts = (Content(b"", bytes(LIMIT // 8)),)
    for _ in range(9):
        world.insert(world.draft(HALL.seed, "teller.seen", {"ballot": world.council.id, "casts": 0}, contents=parts))
    world.admit(Person("Cleo"), ADA, BEN)
    await service.submit([wire(world.said[0])])
    await service.submit([wire(envelope) for envelope in world.said[1:]], source)
    assert service._stored[world.council.id].quota.get_author_free_bytes(HALL.key) < 0
    assert len(service.get_council(world.council.id).head.members) == 3


async def test_a_file_that_is_sent_again_takes_no_more_space(tmp_path: Path) -> None:
    service, world = start_service(tmp_path / "store.db"), found_council()
    begun = [wire(one) for one in world.said]
    envelope = write_comment(world, BEN, LIMIT // 2 + 1)
    await service.submit([*begun, Envelope(envelope.operation, (None,)).encode()])
    (file,) = envelope.contents
    assert file is not None
    assert [await service.add_attachment(world.council.id, envelope.operation.id, 0, file) for _ in range(2)] == [
        None,
        None,
    ]


async def test_over_the_limit_a_peers_operation_is_accepted_without_its_attachments(tmp_path: Path) -> None:
    """All nodes must have the same operations of a council, however much space each of them has for attachments."""
    service = start_service(tmp_path / "store.db")
    world = await fill_quota(service, PEER)
    more = [write_comment(world, BEN, 30_000, 30_000), write_comment(world, BEN, 60_000)]
    for envelope in more:
        (outcome,) = await service.submit([wire(envelope)], PEER)
        assert isinstance(outcome, Accepted)
    assert service.get_council(world.council.id).digest() == world.council.digest()
    stored = [service.find_attachment(world.council.id, more[0].operation.id, n) is not None for n in range(2)]
    assert stored == [True, True], "there was room for these"
    late = write_comment(world, BEN, 60_000)
    await service.submit([wire(late)], PEER)
    assert service.find_attachment(world.council.id, late.operation.id, 0) is None
    assert service.list_missing_attachments(world.council.id) == [], "it is not asked for either"
    # It is not accepted either when a peer sends it, alone or with the operation.
    content = late.contents[0]
    assert content is not None
    refusal = await service.add_attachment(world.council.id, late.operation.id, 0, content, PEER)
    assert isinstance(refusal, Refusal)
    assert refusal.rule == "storage"
    await service.submit([wire(late)], PEER)
    assert service.find_attachment(world.council.id, late.operation.id, 0) is None


async def test_skipped_attachments_are_fetched_once_space_is_freed(tmp_path: Path) -> None:
    service = start_service(tmp_path / "store.db")
    world = await fill_quota(service, PEER)
    late = [write_comment(world, BEN, 60_000) for _ in range(3)]
    await service.submit([wire(envelope) for envelope in late], PEER)
    missing = [e for e in late if service.find_attachment(world.council.id, e.operation.id, 0) is None]
    assert missing
    comments = [e for e in world.said if e.operation.kind == "comment.write"][:4]
    for envelope in comments:
        needs = (envelope.operation.id,)
        world.say(BEN, "talk.erase", {"operation": envelope.operation.id, "attachments": [0]}, needs)
        await service.submit([wire(world.said[-1])], PEER)
    wanted = {each.operation for each in service.list_missing_attachments(world.council.id)}
    assert wanted == {e.operation.id for e in missing}
    content = missing[0].contents[0]
    assert content is not None
    assert await service.add_attachment(world.council.id, missing[0].operation.id, 0, content, PEER) is None


def erase_attachment(world: World, envelope: Envelope) -> Envelope:
    """Let Ben erase the first attachment of a comment, and return the operation that does so."""
    comment_id = envelope.operation.id
    world.say(BEN, "talk.erase", {"operation": comment_id, "attachments": [0]}, (comment_id,))
    return world.said[-1]


async def test_erased_attachments_free_exactly_their_own_space(tmp_path: Path) -> None:
    """The erasures arrive in the same request as the comments, before the attachments are stored."""
    service = start_service(tmp_path / "store.db")
    world = found_council()
    await service.submit([wire(envelope) for envelope in world.said])
    comments = [write_comment(world, BEN, 60_000) for _ in range(16)]
    more = [
        erase_attachment(world, comments[0]),
        erase_attachment(world, comments[0]),
        *(write_comment(world, BEN, 60_000) for _ in range(16)),
    ]
    await service.submit([wire(envelope) for envelope in (*comments, *more)], PEER)
    stored = [
        service.find_attachment(world.council.id, envelope.operation.id, 0) for envelope in (*comments, *more[2:])
    ]
    assert LIMIT - 120_000 < sum(len(content.data) for content in stored if content is not None) < LIMIT


@pytest.mark.slow
@pytest.mark.parametrize("source", [None, PEER])
@pytest.mark.parametrize("absent", [False, True])
async def test_a_batch_uses_as_much_quota_as_single_operations(
    tmp_path: Path, source: bytes | None, absent: bool
) -> None:
    world = found_council()
    start = len(world.said)
    for size in range(0, 900, 90):
        write_comment(world, BEN, size, 3 * size)
        world.insert(world.draft(ADA.device_seed(), "merge", {}))
    envelopes = world.said[start:]
    if absent:
        envelopes[-2] = envelopes[-2].bare(0)
    results = []
    for name, runs in {"together": [envelopes], "each": [[envelope] for envelope in envelopes]}.items():
        service = start_service(tmp_path / f"{name}.db")
        await service.submit([wire(envelope) for envelope in world.said[:start]])
        for run in runs:
            assert all(isinstance(outcome, Accepted) for outcome in await service.submit(list(map(wire, run)), source))
        quota = service._stored[world.council.id].quota
        kept = [
            service.find_attachment(world.council.id, envelope.operation.id, n)
            for envelope in envelopes
            for n in range(2)
        ]
        results.append(
            (
                kept,
                service.list_missing_attachments(world.council.id),
                [quota.get_author_free_bytes(who.device()) for who in (ADA, BEN)],
            )
        )
    assert results[0] == results[1]
    assert len(results[0][1]) == absent


@pytest.mark.long
async def test_erasing_many_texts_at_once_does_not_scan_the_disk_each_time(tmp_path: Path) -> None:
    async def count_steps(count: int) -> int:
        service = start_service(tmp_path / f"{count}.db")
        world = found_council()
        await service.submit([wire(envelope) for envelope in world.said])
        begun = len(world.said)
        for _ in range(count):
            erase_attachment(world, write_comment(world, BEN, 1))
        flood = [wire(envelope) for envelope in world.said[begun:]]
        with count_instructions() as taken:
            for data in flood:
                await service.submit([data], PEER)
        assert len(service.get_council(world.council.id)) == len(world.said)
        return taken.steps

    assert await count_steps(120) < 2.5 * await count_steps(60)


async def test_adding_an_operation_costs_the_same_after_many_as_after_few(tmp_path: Path) -> None:
    """While the total is small, the node does not look up the authors of attachments to enforce their quotas."""

    async def count_steps(count: int) -> int:
        path = tmp_path / f"{count}.db"
        world = found_council()
        for _ in range(count):
            write_comment(world, BEN, 1)
        await start_service(path).submit([wire(envelope) for envelope in world.said])
        service, last = start_service(path), wire(write_comment(world, BEN, 1))
        with count_instructions() as taken:
            await service.submit([last], PEER)
        assert len(service.get_council(world.council.id)) == len(world.said)
        return taken.steps

    assert await count_steps(80) < 1.2 * await count_steps(20)


@pytest.mark.slow
async def test_a_flood_does_not_hide_other_members_missing_attachments(tmp_path: Path) -> None:
    service = start_service(tmp_path / "store.db")
    world = await fill_quota(service, PEER)
    large = write_comment(world, ADA, 100_000)
    flood = [write_comment(world, BEN, 64_000) for _ in range(300)]
    await service.submit([wire(envelope) for envelope in (large, *flood)], PEER)
    assert [each.operation for each in service.list_missing_attachments(world.council.id, 16)] == [large.operation.id]


async def test_operations_above_the_quota_are_accepted_slowly_from_the_members_node(tmp_path: Path) -> None:
    """The quota only limits attachments: if a node refused operations, nodes would have different logs.

    Reading them slowly keeps a member from filling a disk within minutes.
    """
    service = start_service(tmp_path / "store.db")
    world = await fill_quota(service, BEN.node)
    id = world.council.id

    async def say(who: Person, count: int) -> None:
        for _ in range(count):
            envelope = world.draft(who.device_seed(), "spoken.at-length", {"words": "x" * 15_000})
            world.insert(envelope)
            (outcome,) = await service.submit([wire(envelope)], who.node)
            assert isinstance(outcome, Accepted), "it is never refused"

    assert service.compute_read_delay(id, BEN.node) == 0, "she has not used up everything yet"
    await say(BEN, 10)
    first = service.compute_read_delay(id, BEN.node)
    assert first > 5
    await say(BEN, 10)
    assert service.compute_read_delay(id, BEN.node) > first + 5, "the more she says, the longer it takes"
    await say(ADA, 10)
    assert [service.compute_read_delay(id, node) for node in (ADA.node, HALL.node, PEER)] == [0, 0, 0], (
        "others are heard as before"
    )
    assert service.compute_read_delay(bytes(32), BEN.node) == 0


async def test_a_peers_proposal_over_the_quota_is_accepted(tmp_path: Path) -> None:
    """Unlike comments, proposals are inserted one by one."""
    service = start_service(tmp_path / "store.db")
    world = found_council()
    service.submit_at_once(world.said)
    world.proposal(BEN, text="x" * (LIMIT + 1))
    for source, expected in ((None, Rejected), (PEER, Accepted)):
        (outcome,) = await service.submit([wire(world.said[-1])], source)
        assert isinstance(outcome, expected)


async def test_a_program_shares_the_quota_of_its_member(tmp_path: Path) -> None:
    service = start_service(tmp_path / "store.db")
    world = await fill_quota(service, None)
    start = len(world.said)
    enrol(world, BEN)
    world.epoch()
    await service.submit([wire(envelope) for envelope in world.said[start:]])
    (fitting,) = await service.submit([wire(write_comment(world, Bot("Ben"), 60_000))])
    assert isinstance(fitting, Accepted)
    surplus = wire(write_comment(world, Bot("Ben"), 60_000))
    (outcome,) = await service.submit([surplus])
    assert isinstance(outcome, Rejected)
    assert outcome.refusal.rule == "storage"
    assert service.predict_outcome(surplus) == outcome


async def test_a_revoked_key_shares_the_quota_of_its_member(tmp_path: Path) -> None:
    service = start_service(tmp_path / "store.db")
    world = await fill_quota(service, None)
    start = len(world.said)
    body = {"on": world.council.id, "text": 0}
    contents = (Content(bytes(16), bytes(60_000)),)
    late = [wire(world.draft(BEN.device_seed(), "comment.write", body, contents=contents)) for _ in range(2)]
    revoke(world, BEN, carrier=ADA)
    world.epoch()
    await service.submit([wire(envelope) for envelope in world.said[start:]])
    fitting, surplus = await service.submit(late)
    assert isinstance(fitting, Accepted)
    assert isinstance(surplus, Rejected)
    assert surplus.refusal.rule == "storage"


async def test_copies_in_one_batch_do_not_use_up_the_quota_of_their_author(tmp_path: Path) -> None:
    service = start_service(tmp_path / "store.db")
    world = found_council()
    await service.submit([wire(envelope) for envelope in world.said])
    await service.submit([wire(write_comment(world, BEN, 60_000))] * 20, PEER)
    assert service.get_author_free_bytes(world.council.id, BEN.device()) > LIMIT - 120_000
