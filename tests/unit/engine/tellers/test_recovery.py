"""Tests of a teller whose database was restored from a copy: which nodes it waits for before it signs, the longest
wait, and the message about it.
"""

from pathlib import Path

import pytest
import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.restored_teller import RecoveryTimeouts, TellerRecovery
from tests.attacks.councils import found_with_members
from tests.support.councils.small_councils import Person, Teller, World, seed, small_charter, wire
from tests.support.federations.federations import decide, found_parent
from tests.support.nodes.teller_rooms import DAY, MINUTE, Room, play

pytestmark = pytest.mark.trio

ADA, BEN, CLEO = Person("Ada"), Person("Ben"), Person("Cleo")
HALL = Teller("hall")
NAMES = {ADA.node: "Ada", BEN.node: "Ben", CLEO.node: "Cleo"}


class HallUser(Person):
    """A person who has no node of her own, but uses the one that is also the council's teller."""

    @property
    def node_seed(self) -> bytes:
        return seed("node", HALL.name)


class RecoveringTeller:
    """A teller whose database was restored from a copy, with a clock that the test sets."""

    def __init__(self, path: Path, node: bytes = HALL.node) -> None:
        self.now = 1000.0
        self.asked: list[bytes | None] = []
        self.service = CouncilService(Store(path), lambda: 0, node, HALL.key)
        self.service.load()
        self.recall = TellerRecovery(self.service, self.service._store, RecoveryTimeouts(5, 600), lambda: self.now)
        self.recall.request_sync = lambda _, peer: self.asked.append(peer)

    def why(self, world: World) -> str:
        return self.recall.describe_wait(world.council.id, lambda node: NAMES.get(node, "the hall")) or ""


async def create_teller(folder: Path, world: World, node: bytes = HALL.node) -> RecoveringTeller:
    teller = RecoveringTeller(folder / "hall.db", node)
    await teller.service.submit([wire(envelope) for envelope in world.said])
    return teller


def build_three_member_world() -> World:
    world = World()
    world.admit(BEN, ADA)
    world.admit(CLEO, ADA, BEN)
    return world


async def test_teller_waits_five_seconds_without_a_message_after_a_clean_shutdown(tmp_path: Path) -> None:
    world = build_three_member_world()
    hall = await create_teller(tmp_path, world)
    hall.recall.begin(world.council.id)
    assert hall.recall.is_waiting(world.council.id)
    assert hall.asked == [None]
    assert hall.why(world) == ""
    assert hall.recall.finish_expired() == 5
    hall.now += 5
    assert not hall.recall.is_waiting(world.council.id)
    assert hall.recall.finish_expired() is None


async def test_teller_waits_ten_minutes_after_a_crash_and_after_a_quick_restart(tmp_path: Path) -> None:
    world = build_three_member_world()
    hall = await create_teller(tmp_path, world)
    hall.recall.begin(world.council.id, cut_off=True)
    hall.now += 60
    assert "was not shut down properly" in hall.why(world)
    assert "for at most 9 more minutes" in hall.why(world)
    assert hall.recall.is_waiting_briefly(world.council.id)
    hall = RecoveringTeller(tmp_path / "hall.db")
    hall.recall.begin(world.council.id)  # this time the node had been stopped
    hall.now += 599
    assert "for at most 1 more minute" in hall.why(world)
    hall.now += 1
    hall.recall.finish_expired()
    hall.recall.begin(world.council.id)
    assert hall.recall.finish_expired() == 5


async def test_a_restored_teller_waits_until_it_heard_from_enough_nodes(tmp_path: Path) -> None:
    world = build_three_member_world()
    council = world.council.id
    hall = await create_teller(tmp_path, world)
    hall.recall.begin(council, restored=True)
    hall.now += 1e9
    assert "waits to hear from 2 of Ada, Ben and Cleo what it signed since" in hall.why(world)
    hall.recall.begin(council, away=True)
    hall.now += 1e9
    hall.recall.finish_expired()
    assert hall.recall.is_waiting(council), "a later start sets no timeout"
    assert RecoveringTeller(tmp_path / "hall.db").recall.is_waiting(council), "the wait is stored"
    assert not hall.recall.is_waiting_briefly(council)
    hall.recall.handle_answered(council, BEN.node)
    assert not hall.recall.handle_synced(council, BEN.node)
    hall.recall.handle_answered(council, BEN.node)  # a node that has synced is not asked again
    assert hall.asked == [None, None, BEN.node]
    assert "waits to hear from Ada or Cleo what" in hall.why(world)
    assert hall.recall.find_possible_sources(council) == {ADA.node, CLEO.node}
    assert hall.recall.handle_synced(council, ADA.node)
    assert not hall.recall.is_waiting(council)
    assert hall.recall.finish_expired() is None


async def test_a_restored_teller_waits_for_most_other_tellers(tmp_path: Path) -> None:
    names = ("hall", "mill", "school", "barn")
    world = World(charter=small_charter(tellers="4"), tellers=tuple(Teller(name) for name in names))
    hall = await create_teller(tmp_path, world)
    hall.recall.begin(world.council.id, restored=True)
    assert "waits to hear from the hall what" in hall.why(world)
    assert hall.recall.find_possible_sources(world.council.id) == {Teller(name).node for name in names[1:]}
    for name in names[1:]:
        assert hall.recall.is_waiting(world.council.id)
        hall.recall.handle_synced(world.council.id, Teller(name).node)
    assert not hall.recall.is_waiting(world.council.id)


async def test_a_teller_without_other_nodes_does_not_wait(tmp_path: Path) -> None:
    world = World(founder=Person(HALL.name))
    hall = await create_teller(tmp_path, world)
    hall.recall.begin(world.council.id, restored=True)
    assert not hall.recall.is_waiting(world.council.id)


async def test_restored_teller_waits_if_an_invited_person_may_have_joined(tmp_path: Path) -> None:
    """The copy of the teller's database lists only the founder. An invited person may have joined since then."""
    founder = Person(HALL.name)
    world = World(founder=founder)
    world.invite(founder)
    hall = await create_teller(tmp_path, world)
    hall.recall.begin(world.council.id, restored=True)
    assert "waits to hear from someone who has joined since" in hall.why(world)
    hall.recall.finish(world.council.id)
    hall.recall.begin(world.council.id)
    assert not hall.recall.is_waiting(world.council.id)


async def test_teller_keeps_waiting_only_if_an_imported_log_has_other_members(tmp_path: Path) -> None:
    founder = Person(HALL.name)
    world = World(founder=founder)
    begun = len(world.said)
    hall = await create_teller(tmp_path, world)
    hall.recall.mark_incomplete(world.council.id)
    hall.recall.begin(world.council.id, coming=True)
    assert hall.recall.finish_expired() == 5
    assert hall.recall.is_waiting(world.council.id)
    hall.now += 5
    hall.recall.finish_expired()
    assert not hall.recall.is_waiting(world.council.id)
    # The same, but the rest of the log contains Ben.
    hall.recall.mark_incomplete(world.council.id)
    hall.recall.begin(world.council.id, coming=True)
    world.admit(BEN, founder)
    await hall.service.submit([wire(envelope) for envelope in world.said[begun:]])
    hall.now += 5
    hall.recall.finish_expired()
    assert "waits to hear from Ben what" in hall.why(world)


async def test_if_members_have_only_phones_a_person_has_to_confirm_a_restored_copy(tmp_path: Path) -> None:
    """The teller's database was restored from a copy.

    A member could have admitted another after the copy was made, even if no invitation was open then.
    """
    founder = Person(HALL.name)
    world = World(founder=founder)
    world.admit(HallUser("Ben"), founder)
    council = world.council.id
    hall = await create_teller(tmp_path, world)
    hall.recall.begin(council)
    assert not hall.recall.is_waiting(council), "nothing speaks for a copy"
    assert hall.recall.find_possible_sources(council) is None
    hall.recall.begin(council, restored=True)
    hall.now += 1e9
    assert hall.recall.is_waiting(council)
    assert hall.recall.find_possible_sources(council) == frozenset()
    hall.recall.finish(council)
    assert not hall.recall.is_waiting(council)


async def test_a_teller_back_after_days_first_checks_whether_others_replaced_it(tmp_path: Path) -> None:
    world = build_three_member_world()
    hall = await create_teller(tmp_path, world)
    hall.recall.begin(world.council.id, away=True)
    hall.now += 60
    assert "this node was off for days, and there may be new tellers by now" in hall.why(world)
    assert "for at most 9 more minutes" in hall.why(world)
    assert hall.recall.find_possible_sources(world.council.id) is None, "that is no copy"
    hall.now += 540
    assert not hall.recall.is_waiting(world.council.id)


@pytest.mark.parametrize(("days_off", "reason"), [(0, "was not shut down properly"), (2, "was off for days")])
async def test_quiet_days_before_a_crash_do_not_count_as_time_off(tmp_path: Path, days_off: int, reason: str) -> None:
    async def story(room: Room) -> str | None:
        hall = await room.add_computer(HALL)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(hall.teller.run)
            await room.run(3 * DAY, DAY / 2)
            nursery.cancel_scope.cancel()
        await hall.stop()
        await room.run(days_off * DAY, DAY)
        await hall.start(cut_off=True, patience=RecoveryTimeouts(5, 600))
        return hall.teller.find_silence_reason(room.id)

    assert reason in await trio.to_thread.run_sync(play, tmp_path, story)


async def test_a_quiet_teller_without_a_clock_battery_counts_after_a_power_cut(tmp_path: Path) -> None:
    async def story(room: Room) -> str:
        hall = await room.add_computer(HALL)
        hall.has_time_server = False
        async with trio.open_nursery() as nursery:
            nursery.start_soon(hall.teller.run)
            await room.run(195 * MINUTE, 61 * MINUTE)
            nursery.cancel_scope.cancel()
        await hall.stop()
        room.world.clock -= 50 * 60_000  # Such a computer starts with the time that it last saved.
        await hall.start(cut_off=True, patience=RecoveryTimeouts(5, 600))
        for node in room.world.council.head.listed():
            hall.teller.handle_synced(room.id, node)
        ballot = await room.open_ballot(5 * MINUTE)
        room.vote(ballot, "yes", *room.people[:3])
        await room.run(60 * MINUTE, MINUTE)
        return room.result(ballot)

    assert await trio.to_thread.run_sync(play, tmp_path, story) == "adopted 3:0"


@pytest.mark.parametrize(
    "starts", ["cut_off", "away", "cut_off+away", "cut_off away", "away cut_off", "restored cut_off"]
)
async def test_a_quorum_ends_the_wait_only_after_a_crash(tmp_path: Path, starts: str) -> None:
    halls = tuple(Teller(f"hall {n}") for n in range(4))
    world, _ = found_with_members(halls=halls)
    teller = await create_teller(tmp_path, world, halls[0].node)
    for start in starts.split():
        teller.recall.begin(world.council.id, **dict.fromkeys(start.split("+"), True))
    for node in (world.founder.node, halls[1].node, halls[2].node):
        assert teller.recall.is_waiting(world.council.id)
        teller.recall.handle_synced(world.council.id, node)
    assert teller.recall.is_waiting(world.council.id) == (starts != "cut_off")


@pytest.mark.parametrize("has_log", [True, False])
async def test_only_a_restored_teller_waits_for_a_parent_without_a_known_seat(tmp_path: Path, has_log: bool) -> None:
    """The parent may have seated the council after the copy was made."""
    parent = found_parent()
    world = World(founder=Person(HALL.name))
    decide(world, [world.founder], {"kind": "join", "parent": parent.council.id})
    hall = await create_teller(tmp_path, world)
    if has_log:
        await hall.service.submit([wire(envelope) for envelope in parent.said])
    hall.recall.begin(world.council.id)
    assert not hall.recall.is_waiting(world.council.id)
    hall.recall.begin(world.council.id, restored=True)
    assert "waits to hear from" in hall.why(world)
    await hall.service.submit([wire(envelope) for envelope in parent.said])
    hall.asked.clear()
    for peer in (BEN.node, parent.teller.node):
        hall.recall.handle_answered(parent.council.id, peer)
    assert hall.asked == [parent.teller.node]
    assert hall.recall.handle_synced(parent.council.id, parent.teller.node)
    hall.recall.handle_answered(parent.council.id, parent.teller.node)
    assert hall.asked == [parent.teller.node], "two nodes must not ask each other for ever"
