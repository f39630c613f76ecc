import random
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.event_feed import MissedEvents
from folkmoot.engine.councils.operation_observers import StoredOperation
from folkmoot.engine.councils.stored_council import StoredCouncil
from folkmoot.engine.councils.submission_result import (
    Accepted,
    AlreadyStored,
    OnOtherBranch,
    Rejected,
    WaitingForDependencies,
)
from folkmoot.engine.storage.metadata import PendingJoin
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused, StoreFailed
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot_protocol.council.operation_outcomes import AttachmentsErased, EpochEntered, OperationAdded
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import Content, Draft, Envelope, decode_envelope, decode_header
from tests.support.councils.small_councils import Person, Teller, World, seed, wire

NODE = derive_public_key(seed("node", "here"))
STRANGER = derive_public_key(seed("node", "stranger"))
pytestmark = pytest.mark.trio

ADA, BEN = Person("Ada"), Person("Ben")


def start_service(path: Path, node: bytes = NODE, teller: bytes | None = None) -> CouncilService:
    service = CouncilService(Store(path), lambda: 1_790_000_000_000, node, teller)
    service.load()
    return service


@pytest.fixture
def path(tmp_path: Path) -> Path:
    return tmp_path / "folkmoot.db"


@pytest.fixture
def service(path: Path) -> CouncilService:
    return start_service(path)


def build_discussion(world: World | None = None) -> World:
    """Return a council of two members with a comment and a decision, or add these to `world`."""
    world = world or World()
    world.admit(BEN, ADA)
    proposal = world.proposal(ADA)
    world.say(BEN, "comment.write", {"on": proposal, "text": 0}, (proposal,), texts=("Which stove?",))
    motion = world.move(ADA, {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,))
    world.assent(BEN, motion)
    world.epoch()
    return world


def encode_log(world: World) -> list[bytes]:
    return [wire(envelope) for envelope in world.said]


def get_refusal_rule(outcome: object) -> str:
    assert isinstance(outcome, Rejected), outcome
    return outcome.refusal.rule


class EventRecorder:
    """Records the events that the `CouncilService` reports."""

    def __init__(self) -> None:
        self.arrivals: list[StoredOperation] = []
        self.lacks: list[tuple[bytes, bytes | None]] = []
        self.pending: list[PendingJoin] = []
        self.completions: list[tuple[bytes, bytes, bytes | None]] = []

    def handle_saved(self, arrivals: Sequence[StoredOperation]) -> None:
        self.arrivals += arrivals

    def handle_missing(self, council: bytes, source: bytes | None) -> None:
        self.lacks.append((council, source))

    def handle_attachment(self, council: bytes, operation: bytes, source: bytes | None) -> None:
        self.completions.append((council, operation, source))

    def handle_pending_join(self, pending_join: PendingJoin) -> None:
        self.pending.append(pending_join)


async def test_accepted_operations_survive_a_power_failure(path: Path, service: CouncilService) -> None:
    world = build_discussion()
    outcomes = await service.submit(encode_log(world))
    assert {type(outcome) for outcome in outcomes} == {Accepted}
    # Start a second node on a copy of the files, without closing the database first.
    copy = path.with_name("copy.db")
    for end in ("", "-wal"):
        copy.with_name(copy.name + end).write_bytes(path.with_name(path.name + end).read_bytes())
    again = start_service(copy)
    assert again.councils[world.council.id].digest() == world.council.digest()
    assert again.councils[world.council.id].items.ids(0, len(world.said)) == world.council.items.ids(0, len(world.said))


async def test_any_order_with_duplicates_gives_the_same_state(tmp_path: Path) -> None:
    world = build_discussion()
    for n in range(5):
        service = start_service(tmp_path / f"{n}.db")
        await service.submit(encode_log(world)[:1])
        shuffled = encode_log(world)[1:] * 2
        random.Random(n).shuffle(shuffled)
        await service.submit(shuffled, ADA.node)
        assert service.councils[world.council.id].digest() == world.council.digest()


async def test_restarting_changes_nothing(path: Path, service: CouncilService) -> None:
    world = build_discussion()
    await service.submit(encode_log(world))
    again = start_service(path)
    outcomes = await again.submit(encode_log(world))
    assert {type(outcome) for outcome in outcomes} == {AlreadyStored}
    assert [envelope.encode() for envelope in again.list_envelopes(world.council.id)] == [
        envelope.encode() for envelope in service.list_envelopes(world.council.id)
    ]


async def test_envelopes_are_loaded_unchanged(service: CouncilService) -> None:
    world = build_discussion()
    await service.submit(encode_log(world))
    by_id = {envelope.operation.id: wire(envelope) for envelope in world.said}
    for id, data in by_id.items():
        envelope = service.find_envelope(world.council.id, id)
        assert envelope is not None
        assert envelope.encode() == data
    ids = sorted(by_id)
    assert service.load_envelopes(world.council.id, ids) == [by_id[id] for id in ids]
    assert service.find_envelope(world.council.id, b"x" * 32) is None
    assert service.find_envelope(b"x" * 32, ids[0]) is None


@pytest.mark.parametrize(
    "sizes",
    [
        (0,),
        (23,),
        (24, 255),
        (256, 0, 65_280),
        (65_536,),
        (65_535, 1),
        (65_535, 2, 1),
        (65_537, 5),
        (40_000, 40_000, 20_000),
        (1,) * 30,
    ],
)
async def test_attachments_are_forwarded_unchanged_whatever_their_sizes(
    service: CouncilService, sizes: tuple[int, ...]
) -> None:
    world = World()
    contents = tuple(Content(seed(n)[:16], bytes([n]) * size) for n, size in enumerate(sizes))
    body = {"on": world.council.id, "text": 0}
    envelope = world.draft(ADA.device_seed(), "comment.write", body, (world.council.id,), contents=contents)
    world.insert(envelope)
    await service.submit(encode_log(world))
    for index, content in enumerate(contents):
        assert await service.add_attachment(world.council.id, envelope.operation.id, index, content) is None
    assert service.load_envelopes(world.council.id, [envelope.operation.id]) == [wire(envelope)]
    loaded = service.find_envelope(world.council.id, envelope.operation.id)
    assert loaded is not None
    assert loaded.encode() == wire(envelope)


async def test_a_draft_names_the_heads(service: CouncilService) -> None:
    world = build_discussion()
    await service.submit(encode_log(world))
    draft = service.get_heads(world.council.id)
    assert draft.deps == tuple(sorted(world.council.heads()))
    assert draft.epoch == world.council.head.number
    with pytest.raises(Refused, match="not in the council's log"):
        service.get_heads(world.council.id, [b"x" * 32])
    with pytest.raises(Refused, match="does not have the council"):
        service.get_heads(b"x" * 32)


async def test_garbage_is_rejected_and_harms_nothing(service: CouncilService) -> None:
    world = build_discussion()
    (garbage, truncated, *rest) = await service.submit([b"garbage", encode_log(world)[0][:-1], *encode_log(world)])
    assert get_refusal_rule(garbage) == "cbor"
    assert get_refusal_rule(truncated) == "cbor"
    assert {type(outcome) for outcome in rest} == {Accepted}


async def test_a_wrong_signature_is_rejected(service: CouncilService) -> None:
    world = build_discussion()
    forged = [
        Envelope(decode_header(envelope.operation.header, bytes(64)), envelope.contents).encode()
        for envelope in world.said
    ]
    assert get_refusal_rule((await service.submit(forged[:1]))[0]) == "signature"
    await service.submit(encode_log(world)[:1])
    assert get_refusal_rule((await service.submit(forged[1:2]))[0]) == "signature"
    # The forged operation does not block the real one, not even among those that wait.
    await service.submit(forged[2:])
    assert {type(outcome) for outcome in await service.submit(encode_log(world)[1:])} == {Accepted}


async def test_one_forgery_among_many_is_found(path: Path) -> None:
    world = World()
    for n in range(200):
        world.say(ADA, "merge", {"n": n})
    service = CouncilService(Store(path), lambda: 0, NODE)
    encoded = encode_log(world)
    await service.submit(encoded[:1])
    last = world.said[-1]
    forgery = Envelope(decode_header(last.operation.header, bytes(64)), ()).encode()
    outcomes = await service.submit([*encoded[1:-1], forgery, encoded[-1]])
    assert [type(outcome) for outcome in outcomes] == [Accepted] * 199 + [Rejected, Accepted]
    assert get_refusal_rule(outcomes[199]) == "signature"


async def test_strangers_cannot_add_councils(service: CouncilService) -> None:
    world = build_discussion()
    assert get_refusal_rule((await service.submit(encode_log(world)[:1], STRANGER))[0]) == "unasked"
    assert get_refusal_rule((await service.submit(encode_log(world)[1:2], STRANGER))[0]) == "unknown-council"
    assert not service.councils


async def test_council_is_accepted_from_a_peer_if_it_was_requested(service: CouncilService) -> None:
    world = build_discussion()
    await service.fetch_council(world.council.id, [(STRANGER, ())])
    assert isinstance((await service.submit(encode_log(world)[:1], STRANGER))[0], Accepted)


async def test_council_is_accepted_from_a_peer_by_the_node_of_its_teller(tmp_path: Path) -> None:
    world = build_discussion()
    hall = start_service(tmp_path / "hall.db", world.teller.node, world.teller.key)
    assert isinstance((await hall.submit(encode_log(world)[:1], ADA.node))[0], Accepted)
    other = start_service(tmp_path / "other.db", NODE, world.teller.key)
    assert get_refusal_rule((await other.submit(encode_log(world)[:1], ADA.node))[0]) == "unasked"


async def test_a_copied_consent_of_a_teller_brings_no_further_council(tmp_path: Path) -> None:
    worlds = [World(clock=1_790_000_000_000 + number) for number in range(101)]  # All have the same nonce.
    last = worlds[-1]
    hall = start_service(tmp_path / "hall.db", last.teller.node, last.teller.key)
    for world in worlds:
        await hall.submit(encode_log(world), STRANGER)
    assert len(hall.councils) == 1
    await hall.fetch_council(last.council.id, [(STRANGER, ())])
    assert isinstance((await hall.submit(encode_log(last), STRANGER))[0], Accepted)


async def test_an_operation_with_missing_dependencies_waits_and_they_are_requested(service: CouncilService) -> None:
    world = build_discussion()
    watch = EventRecorder()
    service.observe(watch)
    first, *rest = encode_log(world)
    await service.submit([first])
    outcome = (await service.submit(rest[-1:], STRANGER))[0]
    assert isinstance(outcome, WaitingForDependencies)
    assert outcome.missing
    assert watch.lacks == [(world.council.id, STRANGER)]
    await service.submit(rest[:-1])
    assert service.councils[world.council.id].digest() == world.council.digest()
    # The sender is still known when the operation is finally accepted.
    assert [arrival.source for arrival in watch.arrivals if arrival.envelope == rest[-1]] == [STRANGER]
    assert sorted(arrival.envelope for arrival in watch.arrivals) == sorted(encode_log(world))


async def test_events_report_only_what_is_on_disk(path: Path, service: CouncilService) -> None:
    world = build_discussion()
    with service.subscribe() as everything, service.subscribe(b"x" * 32) as nothing:
        await service.submit(encode_log(world))
        events = everything.drain()
        assert nothing.drain() == []
    added = [
        news.event.operation
        for news in events
        if not isinstance(news, MissedEvents) and isinstance(news.event, OperationAdded)
    ]
    assert added == [envelope.operation.id for envelope in world.said]
    epochs = [
        news.event.number
        for news in events
        if not isinstance(news, MissedEvents) and isinstance(news.event, EpochEntered)
    ]
    assert epochs == list(range(world.council.head.number + 1))


async def test_a_subscription_ends_with_the_service(service: CouncilService) -> None:
    world = World()
    with service.subscribe() as feed:
        await service.submit(encode_log(world))
        service.close()
        assert len([news async for news in feed]) == 2
    assert [news async for news in service.subscribe()] == []


def comment_with_file(world: World, size: int) -> tuple[Envelope, Content]:
    """Add a comment by Ada with a file of `size` bytes, and return the operation and the file."""
    text, file = Content(b"t" * 16, b"see the plan"), Content(b"f" * 16, bytes(size))
    envelope = world.draft(
        ADA.device_seed(),
        "comment.write",
        {"on": world.council.id, "text": 0},
        (world.council.id,),
        contents=(text, file),
    )
    world.insert(envelope)
    return envelope, file


async def test_large_attachment_is_listed_as_missing_until_it_arrives(path: Path, service: CouncilService) -> None:
    world = World()
    envelope, file = comment_with_file(world, 200_000)
    council, operation = world.council.id, envelope.operation.id
    watch = EventRecorder()
    service.observe(watch)
    await service.submit(encode_log(world))
    assert watch.lacks == [(council, None)]
    (wanted,) = service.list_missing_attachments(council)
    assert (wanted.operation, wanted.index, wanted.reference) == (operation, 1, file.reference())
    assert service.find_attachment(council, operation, 0) is not None
    assert service.find_attachment(council, operation, 1) is None
    assert await service.add_attachment(council, operation, 1, file) is None
    again = start_service(path)
    assert again.list_missing_attachments(council) == []
    assert again.find_attachment(council, operation, 1) == file
    # The attachment is still sent separately from the operation.
    travelling = again.find_envelope(council, operation)
    assert travelling is not None
    assert travelling.contents[1] is None


@pytest.mark.parametrize(
    ("place", "content", "expected"),
    [
        (("council", "operation", 1), Content(b"f" * 16, bytes(200_001)), "content-hash"),
        (("council", "operation", 1), Content(b"g" * 16, bytes(200_000)), "content-hash"),
        (("council", "operation", 2), Content(b"f" * 16, bytes(200_000)), "unknown-content"),
        (("council", "operation", -1), Content(b"f" * 16, bytes(200_000)), "unknown-content"),
        (("council", "other", 1), Content(b"f" * 16, bytes(200_000)), "unknown-operation"),
        (("other", "operation", 1), Content(b"f" * 16, bytes(200_000)), "unknown-operation"),
    ],
)
async def test_only_the_attachment_that_was_signed_is_kept(
    service: CouncilService, place: tuple[str, str, int], content: Content, expected: str
) -> None:
    world = World()
    envelope, _ = comment_with_file(world, 200_000)
    await service.submit(encode_log(world))
    names = {"council": world.council.id, "operation": envelope.operation.id, "other": b"x" * 32}
    refusal = await service.add_attachment(names[place[0]], names[place[1]], place[2], content)
    assert isinstance(refusal, Refusal)
    assert refusal.rule == expected
    assert len(service.list_missing_attachments(world.council.id)) == 1


async def test_missing_attachment_is_taken_from_a_second_envelope(service: CouncilService) -> None:
    world = World()
    envelope, _ = comment_with_file(world, 10)
    bare = Envelope(envelope.operation, (None, None))
    await service.submit([*encode_log(world)[:1], bare.encode()])
    assert len(service.list_missing_attachments(world.council.id)) == 2
    watch = EventRecorder()
    service.observe(watch)
    for _ in range(2):
        assert isinstance((await service.submit([wire(envelope)], STRANGER))[0], AlreadyStored)
    assert service.list_missing_attachments(world.council.id) == []
    # Observers are notified once, so that peers that asked for the attachment earlier can get it now.
    assert watch.completions == [(world.council.id, envelope.operation.id, STRANGER)]


async def test_an_erased_attachment_is_deleted_for_good(path: Path, service: CouncilService) -> None:
    world = World()
    envelope, file = comment_with_file(world, 50_000)
    council, operation = world.council.id, envelope.operation.id
    await service.submit(encode_log(world))
    assert service.find_attachment(council, operation, 1) == file
    before = len(world.said)
    world.say(ADA, "talk.erase", {"operation": operation, "attachments": [0, 1]}, (operation,))
    with service.subscribe() as feed:
        await service.submit(encode_log(world)[before:])
        events = [news.event for news in feed.drain() if not isinstance(news, MissedEvents)]
    assert AttachmentsErased(operation, frozenset({0, 1})) in events
    for instance in (service, start_service(path)):
        assert instance.find_attachment(council, operation, 0) is None
        assert instance.find_attachment(council, operation, 1) is None
        assert instance.list_missing_attachments(council) == []
        await instance.submit([wire(envelope)], STRANGER)
        assert instance.find_attachment(council, operation, 0) is None
        refusal = await instance.add_attachment(council, operation, 1, file)
        assert isinstance(refusal, Refusal)
        assert refusal.rule == "erased"
        assert instance.councils[council].digest() == world.council.digest()


async def test_an_attachment_erased_before_its_arrival_is_never_stored(service: CouncilService) -> None:
    world = World()
    envelope, _ = comment_with_file(world, 1000)
    world.say(ADA, "talk.erase", {"operation": envelope.operation.id, "attachments": [1]}, (envelope.operation.id,))
    await service.submit(encode_log(world))
    assert service.find_attachment(world.council.id, envelope.operation.id, 0) is not None
    assert service.find_attachment(world.council.id, envelope.operation.id, 1) is None
    assert service.list_missing_attachments(world.council.id) == []


async def test_a_rival_epoch_is_kept_as_proof_beside_the_log(path: Path, service: CouncilService) -> None:
    ours, theirs = World(), World()
    request = ours.request(ours.invite(ADA), BEN)
    theirs.insert(ours.said[1])
    theirs.insert(ours.said[2])
    for world in (ours, theirs):
        if world is theirs:
            world.say(ADA, "merge", {})
        world.move(ADA, {"kind": "admit", "request": request}, (request,))
        world.epoch()
    await service.submit(encode_log(ours))
    outcomes = await service.submit(encode_log(theirs), STRANGER)
    (aside,) = [outcome for outcome in outcomes if isinstance(outcome, OnOtherBranch)]
    assert aside.refusal.rule == "rival"
    assert start_service(path).list_rivals(ours.council.id) == [(aside.id, encode_log(theirs)[-1])]
    assert service.councils[ours.council.id].head.digest == ours.council.head.digest


async def test_nothing_is_accepted_after_the_disk_failed(service: CouncilService) -> None:
    world = build_discussion()
    first, *rest = encode_log(world)
    await service.submit([first])
    watch = EventRecorder()
    service.observe(watch)
    service._store._db.execute("pragma query_only=on")
    with service.subscribe() as feed:
        with pytest.raises(StoreFailed):
            await service.submit(rest)
        assert feed.drain() == []
    assert watch.arrivals == []
    service._store._db.execute("pragma query_only=off")
    with pytest.raises(StoreFailed):
        await service.submit(rest)
    assert "cannot be written" in str(await service.disk.wait_for_failure())


async def test_inconsistent_store_is_refused(path: Path, service: CouncilService) -> None:
    world = build_discussion()
    await service.submit(encode_log(world))
    service._store._db.execute("delete from operations where row = 2")
    with pytest.raises(Refused, match="is inconsistent at operation"):
        start_service(path)


async def test_an_operation_that_changed_on_disk_is_found(path: Path, service: CouncilService) -> None:
    world = build_discussion()
    await service.submit(encode_log(world))
    service._store._db.execute("update operations set raw = (select raw from operations where row = 3) where row = 2")
    with pytest.raises(Refused, match="has a different hash"):
        start_service(path)


def build_join_request(world: World, who: Person = BEN) -> bytes:
    """Return the encoded request of `who` to join the council, without inserting it into `world`."""
    invitation = world.invite(ADA)
    body = {**who.enrolment(invitation.id), **who.listing(invitation.id)}
    draft = Draft(
        world.council.id,
        derive_public_key(invitation.seed),
        invitation.depth + 1,
        (invitation.id,),
        world.clock,
        "council.request",
        body,
    )
    return draft.signed(invitation.seed).encode()


async def test_a_request_is_kept_until_it_is_granted(tmp_path: Path) -> None:
    world = World()
    request = build_join_request(world)
    service = start_service(tmp_path / "ben.db", BEN.node)
    watch = EventRecorder()
    service.observe(watch)
    nodes = [(Teller("hall").node, ("/ip4/127.0.0.1/tcp/1",))]
    pending = await service.request_join(request, nodes)
    assert isinstance(pending, PendingJoin)
    assert watch.pending == [pending]
    # The hall has moved, so the same request is repeated with its new address.
    pending = await service.request_join(request, [(Teller("hall").node, ("/ip4/127.0.0.1/tcp/2",))])
    assert pending.nodes == ((Teller("hall").node, ("/ip4/127.0.0.1/tcp/2", "/ip4/127.0.0.1/tcp/1")),)
    service = start_service(tmp_path / "ben.db", BEN.node)
    assert service.list_pending_joins() == [pending]
    assert service.list_councils_to_fetch() == {world.council.id: pending}
    service.settle_join(pending.request, "delivered")
    assert [p.state for p in service.list_pending_joins()] == ["delivered"]
    # Meanwhile Ben is admitted elsewhere, and his node receives the council.
    (outcome,) = await (await start_hall_service(world, tmp_path)).submit([request])
    assert isinstance(outcome, Accepted)
    world.insert(decode_envelope(request))
    world.move(ADA, {"kind": "admit", "request": outcome.id}, (outcome.id,))
    world.epoch()
    await service.submit(encode_log(world), Teller("hall").node)
    assert [p.state for p in service.list_pending_joins()] == ["admitted"]
    assert service.list_councils_to_fetch() == {}
    service.settle_join(pending.request, "delivered")  # a late report of the delivery changes nothing
    assert [p.state for p in start_service(tmp_path / "ben.db", BEN.node).list_pending_joins()] == ["admitted"]


async def test_outdated_log_does_not_grant_a_request(tmp_path: Path) -> None:
    """Ben asks the council to list his node again, since it was removed together with his old device.

    The log here does not contain the removal yet, so it still lists the node. That must not be taken as the answer to
    his request.
    """
    world = build_discussion()
    service = start_service(tmp_path / "ben.db", BEN.node)
    await service.submit(encode_log(world))
    world.say(ADA, "member.absent", {})
    world.epoch()
    older_log = encode_log(world)
    world.say(ADA, "member.return", {})
    world.epoch()
    listing = world.draft(BEN.device_seed(), "node.enrol", {}, deps=(world.said[-1].operation.id,))
    assert isinstance(await service.request_join(listing.encode(), []), PendingJoin)
    for log, state in ((older_log, "waiting"), (encode_log(world), "admitted")):
        await service.submit(log)
        assert [p.state for p in service.list_pending_joins()] == [state]


async def start_hall_service(world: World, tmp_path: Path) -> CouncilService:
    service = start_service(tmp_path / "hall.db", Teller("hall").node)
    await service.submit(encode_log(world))
    return service


async def test_request_to_join_a_council_on_this_node_is_accepted_at_once(tmp_path: Path) -> None:
    world = World()
    request = build_join_request(world)
    outcome = await (await start_hall_service(world, tmp_path)).request_join(request, [])
    assert isinstance(outcome, Accepted)


async def test_an_invalid_request_to_join_is_not_sent(service: CouncilService) -> None:
    world = World()
    with pytest.raises(Refused, match="not well-formed"):
        await service.request_join(b"garbage", [])
    envelope = world.draft(ADA.device_seed(), "merge", {})
    with pytest.raises(Refused, match="not a signed request"):
        await service.request_join(envelope.encode(), [])


async def test_requests_are_limited_in_number_and_can_be_withdrawn(service: CouncilService) -> None:
    for n in range(64):
        await service.fetch_council(b"%032d" % n, [])
    with pytest.raises(Refused, match="Withdraw one"):
        await service.fetch_council(b"x" * 32, [])
    service.withdraw_join(b"%032d" % 7)
    assert await service.fetch_council(b"x" * 32, []) is not None
    assert len(service.list_pending_joins()) == 64


async def test_stored_council_that_lists_this_node_is_not_fetched(tmp_path: Path) -> None:
    world = World()
    assert await (await start_hall_service(world, tmp_path)).fetch_council(world.council.id, []) is None


async def test_stored_council_that_does_not_list_this_node_is_fetched_again(service: CouncilService) -> None:
    """The stored log does not list this node, so no peer would send updates without being asked."""
    world = World()
    await service.submit(encode_log(world))
    assert await service.fetch_council(world.council.id, []) in service.list_pending_joins()


async def test_service_reports_petnames_disk_usage_and_peers(service: CouncilService) -> None:
    service.set_petname(BEN.key, "Benny")
    assert service.petnames() == {BEN.key: "Benny"}
    assert service.disk_bytes() > 0
    assert service.peers() == []


@pytest.mark.parametrize("together", [True, False])
async def test_only_the_operation_that_raises_an_unexpected_error_is_rejected(
    path: Path, monkeypatch: pytest.MonkeyPatch, together: bool
) -> None:
    """An operation causes an unexpected error in the program. Only this operation is left out, and the node continues.

    Otherwise an attacker who finds such a bug could stop everyone's nodes at each start, as peers keep sending the
    operation.
    """
    world = build_discussion()
    poison = world.say(ADA, "comment.write", {"on": world.council.id, "text": 0}, (world.council.id,), texts=("odd",))
    last = world.say(ADA, "comment.write", {"on": world.council.id, "text": 0}, (poison,), texts=("an answer",))
    add_operations = StoredCouncil.add_operations

    def fail(stored: StoredCouncil, encoded: Sequence[tuple[Envelope, bytes]], *rest: Any, **more: Any) -> bool:
        if any(envelope.operation.id == poison for envelope, _ in encoded):
            raise KeyError("a mistake")
        return add_operations(stored, encoded, *rest, **more)

    monkeypatch.setattr(StoredCouncil, "add_operations", fail)
    faults = FaultCounter()
    service = CouncilService(Store(path), lambda: 0, ADA.node, faults=faults)
    service.load()
    batch = encode_log(world)
    outcomes = await service.submit(batch, None) if together else [(await service.submit([data]))[0] for data in batch]
    assert [type(outcome) for outcome in outcomes[-2:]] == [Rejected, WaitingForDependencies]
    assert get_refusal_rule(outcomes[-2]) == "mistake"
    assert {type(outcome) for outcome in outcomes[:-2]} == {Accepted}
    assert service.disk.failure_reason is None
    assert faults.counts == {"arrivals": 1}
    assert get_refusal_rule((await service.submit([batch[-2]], BEN.node))[0]) == "mistake"
    assert faults.counts == {"arrivals": 1}, "it is not tried again"
    monkeypatch.undo()
    again = start_service(path)
    assert again.councils[world.council.id].digest() == service.councils[world.council.id].digest()
    # The next start, maybe of a newer program, tries again.
    assert {type(outcome) for outcome in await again.submit(batch)} == {AlreadyStored, Accepted}
    assert last in again.councils[world.council.id]
