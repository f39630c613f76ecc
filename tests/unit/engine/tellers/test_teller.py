from pathlib import Path

import pytest
import trio
import trio.testing

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.orphaned_operations import OrphanSubmitter
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.restored_teller import RecoveryTimeouts
from folkmoot.engine.tellers.teller import Teller as NodeTeller
from folkmoot_protocol.log.bundle import BundleHeader, pack_envelope, pack_header
from tests.attacks.councils import found_with_members, revoke
from tests.support.councils.small_councils import Person, Teller, World, small_charter, wire

pytestmark = pytest.mark.trio

ADA, BEN, CLEO = Person("Ada"), Person("Ben"), Person("Cleo")
HALL = Teller("hall")
NOW = 1_790_000_000_000


class TellerNode:
    """The node of a council's teller without a network: its store, its service and its teller."""

    def __init__(self, path: Path, *, restored: bool = False, now: int = NOW, patience: float = 0) -> None:
        self.store = Store(path)
        self.service = CouncilService(self.store, lambda: now, HALL.node, HALL.key)
        self.service.load()
        timeouts = RecoveryTimeouts(patience, patience)
        self.teller = NodeTeller(self.service, self.store, HALL.seed, restored=restored, patience=timeouts)

    async def hear(self, world: World, begin: int = 0) -> None:
        envelopes = world.said[begin:]
        await self.service.submit([wire(e) for e in envelopes])

    def number(self, world: World) -> int:
        return self.service.get_council(world.council.id).head.number


@pytest.fixture
def hall(tmp_path: Path) -> TellerNode:
    return TellerNode(tmp_path / "hall.db")


def propose_admission(world: World, who: Person, *others: Person) -> bytes:
    request = world.request(world.invite(ADA), who)
    motion = world.move(ADA, {"kind": "admit", "request": request}, (request,))
    for other in others:
        world.assent(other, motion)
    return request


async def test_a_teller_signs_due_operations_and_every_node_agrees(hall: TellerNode) -> None:
    world = World()
    propose_admission(world, BEN)
    await hall.hear(world)
    await hall.teller.sign_due_operations(world.council.id)
    assert hall.number(world) == 1
    (epoch,) = hall.service.get_council(world.council.id).heads()
    envelope = hall.service.find_envelope(world.council.id, epoch)
    assert envelope is not None
    world.insert(envelope)
    assert world.council.digest() == hall.service.get_council(world.council.id).digest()


async def test_a_teller_signs_nothing_while_nothing_is_due(hall: TellerNode) -> None:
    world = World()
    world.proposal(ADA)
    await hall.hear(world)
    before = len(hall.service.get_council(world.council.id))
    await hall.teller.sign_due_operations(world.council.id)
    assert len(hall.service.get_council(world.council.id)) == before


async def test_a_teller_does_not_sign_for_other_councils(hall: TellerNode) -> None:
    world = World(tellers=(Teller("elsewhere"),))
    propose_admission(world, BEN)
    await hall.hear(world)
    assert hall.teller.list_councils() == []
    await hall.teller.sign_due_operations(world.council.id)
    assert hall.number(world) == 0


async def test_running_teller_signs_due_epochs_automatically(hall: TellerNode) -> None:
    world = World()
    with trio.fail_after(30):
        async with trio.open_nursery() as nursery:
            nursery.start_soon(hall.teller.run)
            propose_admission(world, BEN)
            await hall.hear(world)
            while hall.number(world) < 1:
                await hall.service.changed.wait()
            nursery.cancel_scope.cancel()


async def test_operations_due_before_the_start_are_signed_at_the_start(tmp_path: Path) -> None:
    world = World()
    propose_admission(world, BEN)
    await TellerNode(tmp_path / "hall.db").hear(world)
    hall = TellerNode(tmp_path / "hall.db")
    with trio.fail_after(30):
        async with trio.open_nursery() as nursery:
            nursery.start_soon(hall.teller.run)
            while hall.number(world) < 1:
                await hall.service.changed.wait()
            nursery.cancel_scope.cancel()


async def test_teller_whose_wait_just_ends_first_reads_the_records_of_a_repair(tmp_path: Path) -> None:
    world = World()
    propose_admission(world, BEN)
    hall = TellerNode(tmp_path / "hall.db")
    await hall.hear(world)
    id = world.council.id
    propose_admission(world, CLEO)
    header = pack_header(BundleHeader(id, len(world.said), (world.said[-1].operation.id,)))
    (tmp_path / "folkmoot-unplaced-1.bundle").write_bytes(header + b"".join(map(pack_envelope, world.said)))
    hall.teller.orphans = OrphanSubmitter(hall.service, tmp_path, 0.0)
    # The wait ends between the teller's first and second look at the clock.
    readings = iter([0.0])
    hall.teller.recovery._deadlines[id] = 1.0
    hall.teller.recovery._steady_clock = lambda: next(readings, 2.0)

    for _ in range(2):
        await hall.teller.sign_due_operations(id)

    head = hall.service.get_council(id).head
    assert len(head.members) == 3
    assert head.number == 1, "one epoch admits both"


async def test_teller_stopped_after_signing_publishes_the_same_record(tmp_path: Path) -> None:
    """The power failed after the teller had signed the council's next state, and by now it would compose a different
    one.
    """
    world = World()
    propose_admission(world, BEN)
    hall = TellerNode(tmp_path / "hall.db")
    await hall.hear(world)
    record = hall.service.get_council(world.council.id).compose()
    assert record is not None
    assert hall.teller._find_due(world.council.id) is not None  # saved, but never published

    hall = TellerNode(tmp_path / "hall.db")
    before = len(world.said)
    propose_admission(world, CLEO)
    await hall.hear(world, before)
    other = hall.service.get_council(world.council.id).compose()
    assert other is not None
    assert other.digest != record.digest
    await hall.teller.sign_due_operations(world.council.id)
    links = hall.service.get_council(world.council.id).branch.links
    assert [link.digest for link in links[1:]] == [record.digest]
    assert len(hall.service.get_council(world.council.id).pending().motions) == 1  # Cleo's waits for Ben's assent now


async def test_a_restored_teller_waits_for_half_of_the_others(tmp_path: Path) -> None:
    """The teller runs on an old copy of its database. Only the members have what it has signed since."""
    world = World()
    for who in (BEN, CLEO):
        world.admit(who, *list_members(world))
    hall = TellerNode(tmp_path / "hall.db")
    await hall.hear(world)
    old = len(world.said)

    first = propose_admission(world, Person("Dan"), BEN, CLEO)
    record = world.epoch()
    assert record is not None

    hall = TellerNode(tmp_path / "hall.db", restored=True)
    assert "restored from a copy" in (hall.teller.find_silence_reason(world.council.id) or "")
    unheard = world.said[old:-1]  # all that led to the epoch, but not the epoch
    await hall.service.submit([envelope.encode() for envelope in unheard])
    await hall.teller.sign_due_operations(world.council.id)
    assert first not in hall.service.get_council(world.council.id).head.members
    hall.teller.handle_synced(world.council.id, ADA.node)
    hall.teller.handle_synced(world.council.id, Person("stranger").node)
    assert hall.teller.find_silence_reason(world.council.id) is not None
    # The teller stays silent after a restart.
    hall = TellerNode(tmp_path / "hall.db")
    assert hall.teller.find_silence_reason(world.council.id) is not None
    hall.teller.handle_synced(world.council.id, ADA.node)
    await hall.hear(world, old)
    hall.teller.handle_synced(world.council.id, BEN.node)
    assert hall.teller.find_silence_reason(world.council.id) is None
    assert hall.service.get_council(world.council.id).head.digest == record.digest


def list_members(world: World) -> list[Person]:
    by_key = {person.key: person for person in (ADA, BEN, CLEO)}
    return [by_key[member.person] for member in world.council.head.members.values()]


async def test_restored_teller_without_other_nodes_does_not_wait(tmp_path: Path) -> None:
    world = World(founder=Person(HALL.name))
    await TellerNode(tmp_path / "hall.db").hear(world)
    hall = TellerNode(tmp_path / "hall.db", restored=True)
    assert hall.teller.find_silence_reason(world.council.id) is None


async def test_teller_waits_for_others_after_its_database_was_lost(tmp_path: Path) -> None:
    """The teller's database is empty, so the others know more about what it signed than it does."""
    world = World()
    hall = TellerNode(tmp_path / "hall.db", restored=True)
    hall.service.observe(hall.teller)
    await hall.service.submit([world.said[0].encode()], ADA.node)
    assert "restored from a copy" in (hall.teller.find_silence_reason(world.council.id) or "")
    hall.teller.handle_synced(world.council.id, ADA.node)
    assert hall.teller.find_silence_reason(world.council.id) is None


async def test_a_person_can_confirm_that_nothing_is_missing(tmp_path: Path) -> None:
    world = World()
    await TellerNode(tmp_path / "hall.db").hear(world)
    hall = TellerNode(tmp_path / "hall.db", restored=True)
    hall.teller.resume_signing(world.council.id)
    assert hall.teller.find_silence_reason(world.council.id) is None


async def test_one_of_several_tellers_enters_no_epoch_alone(hall: TellerNode) -> None:
    names = ("hall", "mill", "school", "barn")
    world = World(charter=small_charter(tellers="4"), tellers=tuple(Teller(name) for name in names))
    propose_admission(world, BEN)
    await hall.hear(world)
    await hall.teller.sign_due_operations(world.council.id)
    assert hall.number(world) == 0


@pytest.mark.slow
async def test_four_tellers_agree_on_an_epoch(tmp_path: Path) -> None:
    tellers = tuple(Teller(name) for name in ("hall", "mill", "school", "barn"))
    world = World(charter=small_charter(tellers="4"), tellers=tellers)
    propose_admission(world, BEN)
    halls = []
    for teller in tellers:
        hall = TellerNode(tmp_path / f"{teller.name}.db")
        hall.teller = NodeTeller(hall.service, hall.store, teller.seed)
        await hall.hear(world)
        halls.append(hall)
    id = world.council.id
    # Every operation goes to all, until no one has anything to sign.
    while any([await _sign_and_broadcast(hall, halls, id) for hall in halls]):
        pass
    assert [hall.number(world) for hall in halls] == [1, 1, 1, 1]
    assert len({hall.service.get_council(id).digest() for hall in halls}) == 1


async def _sign_and_broadcast(signer: TellerNode, halls: list[TellerNode], council: bytes) -> bool:
    known = set(signer.service.get_council(council).dag.ids)
    await signer.teller.sign_due_operations(council)
    news = [operation for operation in signer.service.get_council(council).dag.ids if operation not in known]
    for other in halls:
        await other.service.submit(signer.service.load_envelopes(council, news))
    return bool(news)


async def test_teller_stops_signing_if_a_copy_of_its_home_signs(tmp_path: Path) -> None:
    """A peer sends an operation with the teller's own signature, written after the teller started."""
    world = World()
    propose_admission(world, BEN)
    hall, copy = TellerNode(tmp_path / "hall.db"), TellerNode(tmp_path / "copy.db", now=NOW + 3_600_000)
    hall.service.observe(hall.teller)
    for one in (hall, copy):
        await one.hear(world)
    await copy.teller.sign_due_operations(world.council.id)
    (epoch,) = copy.service.get_council(world.council.id).heads()
    await hall.service.submit(copy.service.load_envelopes(world.council.id, [epoch]), ADA.node)
    assert hall.number(world) == 1
    assert "is running a copy of this node" in (hall.teller.find_silence_reason(world.council.id) or "")
    hall.teller.resume_signing(world.council.id)
    assert hall.teller.find_silence_reason(world.council.id) is None


async def test_signatures_of_a_running_copy_silence_a_teller(hall: TellerNode, tmp_path: Path) -> None:
    world = World()
    propose_admission(world, BEN)
    copy = TellerNode(tmp_path / "copy.db")
    for one in (hall, copy):
        await one.hear(world)
    propose_admission(world, CLEO)
    await copy.hear(world, len(world.said) - 3)
    for one in (hall, copy):
        await one.teller.sign_due_operations(world.council.id)
        assert one.teller.find_silence_reason(world.council.id) is None
    theirs = copy.service.get_council(world.council.id).dag.ids
    await hall.service.submit(copy.service.load_envelopes(world.council.id, theirs), ADA.node)
    hall.teller.confirm_no_newer_copy(world.council.id)  # This says nothing about a running copy.
    assert "is running a copy of this node" in (hall.teller.find_silence_reason(world.council.id) or "")
    hall.teller.resume_signing(world.council.id)
    assert hall.teller.find_silence_reason(world.council.id) is None


async def test_a_silenced_teller_does_not_wake_up(tmp_path: Path) -> None:
    """The time for the teller's next operation passes, but it must not wake up for it while something prevents it from
    signing.
    """
    world = World(charter=small_charter(durations={"notice": 0, "discussion": 0}))
    times = [NOW]
    hall = TellerNode(tmp_path / "hall.db")
    hall.service.clock = lambda: times[-1]
    terms = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "deadline": NOW + 600_000}
    ballot = world.say(ADA, "ballot.open", {"title": 0, **terms}, texts=("Shall we?",))
    await hall.hear(world)
    await hall.teller.sign_due_operations(world.council.id)
    assert hall.service.get_council(world.council.id).ballot_box.ballots[ballot].accepted()
    hall.teller.recovery.mark_incomplete(world.council.id)
    times.append(NOW + 700_000)
    with trio.fail_after(30):
        async with trio.open_nursery() as nursery:
            nursery.start_soon(hall.teller.run)
            await trio.testing.wait_all_tasks_blocked()
            nursery.cancel_scope.cancel()
    assert not hall.service.get_council(world.council.id).ballot_box.ballots[ballot].certified


async def test_restored_teller_signs_nothing_while_its_log_arrives_piecemeal(tmp_path: Path) -> None:
    """The log arrives operation by operation after the database was lost. At the council's founding there was no other
    member.

    The rest of the log shows who has joined since.
    """
    household = Person(HALL.name)
    world = World(founder=household)
    world.admit(BEN, household)
    hall = TellerNode(tmp_path / "hall.db", restored=True)
    hall.service.observe(hall.teller)
    unheard = world.said[:-1]  # all that led to the epoch, but not the epoch
    for envelope in unheard:
        await hall.service.submit([wire(envelope)], BEN.node)
        await hall.teller.sign_due_operations(world.council.id)
    assert hall.number(world) == 0
    await hall.hear(world)
    hall.teller.handle_synced(world.council.id, BEN.node)
    assert hall.teller.find_silence_reason(world.council.id) is None
    assert hall.service.get_council(world.council.id).head.digest == world.council.head.digest


async def test_teller_named_late_in_a_log_reads_it_all_before_signing(hall: TellerNode) -> None:
    world = World(tellers=(Teller("elsewhere"),))
    change = {"kind": "tellers", "profile": "1", "tellers": [HALL.keys(world.council.id)]}
    world.move(ADA, {**change, "replaces": world.council.head.tellers_digest()})
    world.epoch()
    asked: list[bytes] = []
    hall.teller.recovery.request_sync = lambda council, peer: asked.append(council)
    hall.service.observe(hall.teller)
    await hall.service.fetch_council(world.council.id, [])
    for envelope in world.said:
        assert not asked
        await hall.service.submit([wire(envelope)])
    assert asked == [world.council.id]


async def test_vote_of_a_device_revoked_before_the_tellers_appointment_is_not_counted(hall: TellerNode) -> None:
    """The signed state that appointed this teller does not contain the revocation of Ben's device.

    The revocation still came before the end of each later ballot.
    """
    world, (ada, ben) = found_with_members(
        "Ben", halls=(Teller("elsewhere"),), durations={"notice": 0, "discussion": 0}
    )
    change = {"kind": "tellers", "profile": "1", "tellers": [HALL.keys(world.council.id)]}
    change["replaces"] = world.council.head.tellers_digest()
    world.assent(ben, world.move(ada, change))
    basis = tuple(world.council.heads())
    revoke(world, ben, carrier=ada)
    record = world.council.compose(basis)
    assert record is not None
    world.insert(world.teller.seal(world.council, record))
    terms = {"epoch": record.digest, "question": {"rule": "majority-simple/1"}, "deadline": NOW + 600_000}
    ballot = world.say(ada, "ballot.open", {"title": 0, **terms}, texts=("Shall we?",))
    await hall.hear(world)
    await hall.teller.sign_due_operations(world.council.id)
    stolen = world.say(ben, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, (ballot,))
    own = world.say(ada, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "no"}, (ballot,))
    await hall.hear(world, len(world.said) - 2)
    hall.service.clock = lambda: NOW + 600_000
    await hall.teller.sign_due_operations(world.council.id)
    (close,) = hall.service.get_council(world.council.id).ballot_box.ballots[ballot].current.closes.values()
    assert own in close.casts
    assert stolen not in close.casts


async def test_a_teller_processes_a_batch_as_a_whole(hall: TellerNode, monkeypatch: pytest.MonkeyPatch) -> None:
    """A founder admits everyone who asked, in one batch of operations.

    If the first admission took effect alone, the others would need that person's assent.
    """
    world = World()
    requests = [world.request(world.invite(ADA), Person(name)) for name in ("Ben", "Cleo", "Dan")]
    begun = len(world.said)
    for request in requests:
        world.move(ADA, {"kind": "admit", "request": request}, (request,))
    monkeypatch.setattr("folkmoot.engine.councils.council_service._MAX_STEP", 0.0)  # as on a computer that is very slow
    async with trio.open_nursery() as nursery:
        nursery.start_soon(hall.teller.run)
        for batch in (world.said[:begun], world.said[begun:]):
            await hall.service.submit([wire(envelope) for envelope in batch])
            await trio.testing.wait_all_tasks_blocked()
        nursery.cancel_scope.cancel()
    assert hall.service.get_council(world.council.id).head.members.keys() >= set(requests)


async def test_no_one_stops_a_teller_with_its_old_epoch_or_by_naming_its_key(hall: TellerNode) -> None:
    world = World(clock=NOW - 3_600_000)
    world.admit(BEN, ADA)
    world.clock = NOW + 3_600_000
    change = {"kind": "tellers", "profile": "1", "tellers": [HALL.keys(world.council.id)]}
    world.move(BEN, {**change, "replaces": world.council.head.tellers_digest()})
    hall.service.observe(hall.teller)
    await hall.service.submit([wire(envelope) for envelope in world.said], BEN.node)
    assert hall.service.get_council(world.council.id).digest() == world.council.digest()
    assert not hall.teller.has_running_copy(world.council.id)


@pytest.mark.parametrize("is_older", [True, False])
async def test_restored_teller_waits_only_in_an_imported_council_that_is_older(tmp_path: Path, is_older: bool) -> None:
    world = World(clock=NOW - 3_600_000 if is_older else NOW)
    propose_admission(world, BEN)
    hall = TellerNode(tmp_path / "hall.db", restored=True)
    hall.service.observe(hall.teller)
    await hall.hear(world)
    hall.service.clock = lambda: NOW + 3_600_000
    await hall.teller.sign_due_operations(world.council.id)
    assert hall.number(world) == (0 if is_older else 1)
    assert not hall.teller.has_running_copy(world.council.id)


async def test_new_operations_neither_end_nor_renew_the_wait_after_a_restore(tmp_path: Path) -> None:
    world = World(clock=NOW)
    id = world.council.id
    await TellerNode(tmp_path / "hall.db").hear(world)
    hall = TellerNode(tmp_path / "hall.db", restored=True, patience=3600)
    hall.service.observe(hall.teller)
    propose_admission(world, BEN)
    await hall.hear(world)
    assert hall.teller.next_wake == 0
    async with trio.open_nursery() as nursery:
        nursery.start_soon(hall.teller.run)
        await trio.testing.wait_all_tasks_blocked()
        assert hall.number(world) == 0
        assert hall.teller.next_wake is None
        hall.teller.handle_synced(id, ADA.node)
        await trio.testing.wait_all_tasks_blocked()
        nursery.cancel_scope.cancel()
    assert hall.number(world) == 1
    assert not hall.teller.recovery.is_waiting(id)


async def test_teller_neither_loops_nor_signs_a_rival_if_its_saved_epoch_is_not_accepted(hall: TellerNode) -> None:
    world = World()
    propose_admission(world, BEN)
    await hall.hear(world)
    propose_admission(world, CLEO)  # The epoch builds on this, and the node lacks it.
    assert world.epoch() is not None
    hall.store.save_signed_epoch(world.council.id, 1, wire(world.said[-1]))
    with trio.fail_after(30):
        await hall.teller.sign_due_operations(world.council.id)
    assert hall.number(world) == 0
