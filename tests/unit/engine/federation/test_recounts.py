"""A commune's tellers record one tally, with every answer that can still arrive, whatever happens at the closing time.

The tellers are the node's own, with its database, clock checks and witnesses.
"""

from types import SimpleNamespace

import pytest
import trio
import trio.testing

from folkmoot.engine.federation.recounts import Recounts
from folkmoot_protocol.log.operation import MAX_DEPS
from tests.attacks.councils import membership
from tests.support.councils.real_charters import DAY, HOUR
from tests.support.federations.tallies import Tree, found_commune, found_federation
from tests.support.nodes.teller_rooms import Computer

pytestmark = pytest.mark.trio

ROOFERS = {"rule": "approval/1", "options": ["Adler", "Birk", "Cato", "Dorn"]}
GATE = bytes([1]) * 32
MINUTE = 60_000


class Mill:
    """A commune with three answers so far, whose phones come through a gate."""

    def __init__(self, folder, nursery, tellers=1):
        self.valley = found_federation("Valley")
        self.tier = found_commune("Mill", self.valley, 8, tellers=tellers)
        self.world = self.tier.world
        self.tree = Tree(self.valley)
        self.ballot = self.tree.ask(ROOFERS)
        self.closing = self.tree.closing
        self.deadline = self.tree.ballot.body.deadline
        self.world.clock = self.valley.world.clock
        room = SimpleNamespace(folder=folder, nursery=nursery, world=self.world, id=self.tier.id, computers=[])
        nodes = {one.node for one in (*self.world.tellers, self.valley.world.teller)}
        self.computers = room.computers
        self.computers += [Computer(room, one, {GATE, *nodes} - {one.node}) for one in self.world.tellers]
        self.hall = self.computers[0]
        self.nursery = nursery
        for place in range(3):
            self.tier.answer(place, self.ballot, [place])

    async def start(self, *computers):
        for computer in computers or self.computers:
            await computer.start()
            computer.use_gate({GATE})
            computer.last_minute.note_phone()
            await computer.fetch()
            computer.service.submit_at_once(self.valley.world.said)
            computer.recounts = Recounts(
                computer.service,
                computer.who.seed,
                0.5,
                computer.service.faults,
                find_time=computer.teller.find_trusted_time,
                has_listened=computer.last_minute.has_listened_for_answers,
            )
            computer.duty = await self.nursery.start(self._do_duty, computer)
        await self.run(MINUTE)

    async def _do_duty(self, computer, task_status):
        with trio.CancelScope() as scope:
            task_status.started(scope)
            await computer.recounts.run()

    async def stop(self, computer):
        computer.duty.cancel()
        assert not computer.service.faults.counts
        await computer.stop()

    async def run(self, span, step=20_000):
        """Let `span` ms pass while the computers run."""
        end = self.world.clock + span
        running = [one for one in self.computers if one.is_on]
        while self.world.clock < end:
            passing = min(step, end - self.world.clock)
            self.world.clock += passing
            for computer in running:
                computer.last_minute.tick(has_run=True)
            trio.lowlevel.current_clock().jump(passing / 1000)
            await trio.testing.wait_all_tasks_blocked()
            said = None
            while said != len(self.world.said):
                said = len(self.world.said)
                for computer in running:
                    await computer.work()

    async def run_until(self, time):
        await self.run(time - self.world.clock, 12 * HOUR)

    def answer(self, place, **more):
        self.world.move(self.tier.people[place], self.tier.build_answer(self.ballot, [0, 3]), **more)
        self.world.clock -= 1000  # Signing takes no time, which a teller would take for a break.

    def list_tallies(self):
        """List how many answers each recorded tally has."""
        return [entry["of"] for entry in self.tier.list_entries()]


@pytest.fixture
async def open_mill(tmp_path, nursery):
    mills = []

    async def open(tellers=1):
        mills.append(Mill(tmp_path, nursery, tellers))
        await mills[0].start()
        return mills[0]

    yield open
    for computer in mills[0].computers:
        if computer.is_on:
            await mills[0].stop(computer)


async def test_an_answer_that_is_on_its_way_counts_and_neither_a_late_one_nor_a_restart_causes_a_second_tally(
    open_mill, mock_clock
):
    mill = await open_mill()
    assert mill.hall.recounts.next_wake == mill.closing + MINUTE  # A host starts a resting council then.
    await mill.run_until(mill.closing + 30_000)
    mill.answer(3)
    await mill.run(2 * MINUTE)
    assert mill.list_tallies() == [4]
    mill.answer(4)
    await mill.stop(mill.hall)
    await mill.start()
    await mill.run(8 * MINUTE, MINUTE)
    assert (mill.list_tallies(), mill.hall.recounts.next_wake) == ([4], None)


@pytest.mark.parametrize(
    ("late", "fetched", "tallies"),
    [
        pytest.param(20 * HOUR, 5 * MINUTE, [4], id="on the last day"),
        pytest.param(2 * DAY, 2 * MINUTE, [4], id="in overtime"),
        pytest.param(5 * DAY, 0, [], id="too late"),
    ],
)
async def test_a_laptop_that_wakes_without_a_connection_first_fetches_what_has_waited(
    open_mill, mock_clock, late, fetched, tallies
):
    mill = await open_mill()
    hall = mill.hall
    peers = hall.host.peers
    hall.close_lid()
    mill.world.clock = mill.closing + late
    hall.host.peers = set()
    hall.open_lid()
    hall.last_minute.tick()
    await mill.run(20 * MINUTE, 2 * MINUTE)
    hall.host.peers = peers
    await mill.run(fetched)
    mill.answer(3)
    await mill.run(3 * MINUTE)
    assert mill.list_tallies() == tallies


@pytest.mark.parametrize("is_silent", [False, True])
async def test_a_broken_gate_is_awaited_for_half_of_the_last_day(open_mill, mock_clock, is_silent):
    mill = await open_mill()
    await mill.run_until(mill.closing - HOUR)
    if is_silent:
        mill.hall.host.silent_peers.add(GATE)
    else:
        await mill.hall.host.switch(GATE, on=False)
    await mill.run_until(mill.closing)
    await mill.run(4 * MINUTE)
    await mill.run_until(mill.closing + 12 * HOUR - MINUTE)
    assert mill.list_tallies() == []
    await mill.run(3 * MINUTE)
    assert mill.list_tallies() == [3]


async def test_a_clock_that_the_phones_show_to_be_ahead_does_not_end_the_time_for_answers(open_mill, mock_clock):
    mill = await open_mill()
    hall = mill.hall
    await mill.stop(hall)
    hall.skew = 6 * HOUR
    hall.has_time_server = False
    await mill.start()
    for time, tallies in (mill.closing - 5 * HOUR, []), (mill.closing + MINUTE, [3]):
        await mill.run_until(time - 2 * HOUR)
        for person in mill.tier.people:
            hall.teller.handle_member_clock(mill.tier.id, membership(mill.world, person), mill.world.clock)
        await mill.run_until(time)
        await mill.run(2 * MINUTE)
        assert mill.list_tallies() == tallies


async def test_a_tally_builds_on_more_concurrent_answers_than_one_operation_can_name(open_mill, mock_clock):
    mill = await open_mill()
    await mill.run_until(mill.closing)
    await mill.stop(mill.hall)
    heads = tuple(mill.world.council.heads())
    for number in range(2 * MAX_DEPS):
        mill.world.move(mill.tier.people[3], mill.tier.build_answer(bytes([number]) * 32, [0]), deps=heads)
    waiting = mill.world.council.heads()
    await mill.start()
    await mill.run(7 * MINUTE, MINUTE)
    await mill.run(MINUTE)
    (entry,) = mill.tier.list_entries()
    assert all(mill.world.council.dag.builds_on(entry["reason"], [one]) for one in waiting)


@pytest.mark.slow
async def test_four_tellers_wait_for_a_quorum_and_ask_no_more_often_than_needed(open_mill, mock_clock):
    mill = await open_mill(tellers=4)
    awake = mill.computers[:2]
    third, fourth = mill.computers[2:]
    for computer in third, fourth:
        await mill.stop(computer)
        for other in awake:
            await other.host.switch(computer.who.node, on=False)
    await mill.run_until(mill.closing + HOUR)
    await mill.run(2 * MINUTE)
    for other in awake:
        await other.host.switch(third.who.node, on=True)
    await mill.start(third)
    mill.answer(3)  # Only the third had it.
    await mill.run(5 * MINUTE, MINUTE)
    await mill.run(3 * MINUTE, 10_000)
    mill.answer(4)
    await mill.start(fourth)
    await mill.run(9 * MINUTE, MINUTE)
    assert mill.list_tallies() == [4]
    assert sum(one.operation.kind == "teller.recount" for one in mill.world.said) == 2
