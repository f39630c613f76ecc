"""Tellers with the node's own database, clock checks and connection test, on a simulated clock and without sockets.

`world` has every operation, and members write there, as on their phones. Computers that are on get all of them.
"""

import shutil
from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import Any
from unittest import mock

import trio
import trio.testing

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.database import copy_database
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.clock import Clock
from folkmoot.engine.tellers.last_minute import LastMinute
from folkmoot.engine.tellers.teller import Teller as NodeTeller
from folkmoot.engine.transport.errors import HostError
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot_protocol.council.charter import ASSEMBLY_RULES
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.council.voting.ballot import Ballot
from tests.attacks.councils import found_with_members, membership, new_tellers
from tests.support.assemblies.assembly_evenings import RULES, describe_result
from tests.support.councils.small_councils import Person, Teller, wire
from tests.vectors.council_histories import cast_in_ballot, decide

MINUTE = 60
HOUR = 3600
DAY = 86_400
HALL, BARN, MILL, FORGE = (Teller(name) for name in ("hall", "barn", "mill", "forge"))


class StandInHost:
    """A network in which `peers` are connected. They answer, unless they are among `silent_peers`."""

    def __init__(self, peers: set[bytes]) -> None:
        self.peers = peers
        self.silent_peers: set[bytes] = set()

    def list_connected_peers(self) -> set[bytes]:
        return self.peers

    async def fetch_addresses(self, peer: bytes) -> None:
        await trio.lowlevel.checkpoint()
        if peer in self.silent_peers:
            await trio.sleep(10)
            raise HostError("The peer did not answer.")

    async def switch(self, peer: bytes, *, on: bool) -> None:
        """Connect or disconnect a peer."""
        self.peers = self.peers | {peer} if on else self.peers - {peer}
        await trio.testing.wait_all_tasks_blocked()


class Computer:
    """A node that is wired as in `node/folkmoot/runtime/`. skew: how far its clock is ahead, ms."""

    def __init__(self, room: "Room", who: Teller, peers: set[bytes]) -> None:
        self.room = room
        self.who = who
        self.peers = peers
        self.path = room.folder / f"{who.name}.db"
        self.skew = self.slept = 0
        self.has_time_server = True
        self.is_on = False

    def now(self) -> int:
        return self.room.world.clock + self.skew

    def read_run_clock(self) -> int:
        return (self.room.world.clock if self.is_on else self.off_since) - self.slept

    async def start(self, **how: Any) -> None:
        self.is_on = True
        self.store = Store(self.path)
        clock = Clock(self.store, self.now, lambda: self.room.world.clock, lambda: self.has_time_server)
        self.service = CouncilService(self.store, self.now, self.who.node, self.who.key)
        self.service.load()
        self.teller = NodeTeller(self.service, self.store, self.who.seed, clock=clock, **how)
        self.service.observe(self.teller)
        self.host = StandInHost(self.peers)
        self.last_minute = LastMinute(
            self.host, self.service, self.store, self.read_run_clock, lambda _: False, self.teller.wake, FaultCounter()
        )
        self.teller.check_connection = self.last_minute.check_connection
        self.service.set_count_wait_finder(self.last_minute.find_wait)
        self.scope = await self.room.nursery.start(self._watch)
        self.last_minute.tick()
        if self.room.id not in self.service.councils:
            await self.service.submit([wire(self.room.world.said[0])])

    async def _watch(self, task_status: Any) -> None:
        async with trio.open_nursery() as nursery:
            with mock.patch.object(self.last_minute, "_run", trio.sleep_forever):  # `Room.run` ticks instead.
                self.last_minute.start(nursery)
            task_status.started(nursery.cancel_scope)

    async def stop(self) -> None:
        self.scope.cancel()
        await trio.testing.wait_all_tasks_blocked()
        self.last_minute.save()
        self.close_lid()
        self.store.close()

    def use_gate(self, gates: set[bytes]) -> None:
        """Put these gates into the settings. The test may change the set later."""
        self.last_minute.list_gates = self.last_minute.list_phone_gates = lambda: gates

    def close_lid(self) -> None:
        self.is_on = False
        self.off_since = self.room.world.clock

    def open_lid(self) -> None:
        self.is_on = True
        self.slept += self.room.world.clock - self.off_since

    def back_up(self) -> None:
        copy_database(self.path, self.path.with_suffix(".backup"))

    async def restore(self) -> None:
        """Start from the backup, fetch the rest from the members' nodes, and so end the wait for them."""
        self.path = Path(shutil.copy(self.path.with_suffix(".backup"), self.path.with_suffix(".restored")))
        await self.start(restored=True)
        await self.fetch()
        for node in self.room.world.council.head.listed():
            self.teller.handle_synced(self.room.id, node)

    async def fetch(self) -> None:
        world = self.room.world
        council = self.service.get_council(self.room.id)
        for envelope in [one for one in world.said if one.operation.id not in council]:
            await self.service.submit([wire(envelope)], world.founder.node)

    async def work(self) -> None:
        world = self.room.world
        id = self.room.id
        await self.fetch()
        for other in self.room.computers:
            if other is not self and other.is_on:
                self.teller.handle_clock_offset(other.who.node, other.skew - self.skew)
                self.teller.handle_synced(id, other.who.node)
        for _ in range(2):  # The test of the connection runs in between.
            await self.teller.sign_due_operations(id)
            await trio.testing.wait_all_tasks_blocked()
        for operation in self.service.get_council(id).dag.ids:
            if operation not in world.council:
                world.insert(self.service.find_envelope(id, operation))


class Room:
    """A council of Ada and `others`. Its votes need a quarter of the members, and assemblies an hour's notice."""

    def __init__(self, folder: Path, nursery: trio.Nursery, others: str, halls: tuple[Teller, ...], rules: str) -> None:
        self.folder = folder
        self.nursery = nursery
        self.world, self.people = found_with_members(
            *others.split(),
            halls=halls,
            durations={"discussion": 0, "notice": 0},
            rules=[rules, ASSEMBLY_RULES],
            assembly={**RULES, "notice": HOUR, "vote": MINUTE, "quorum": ["at_least", 1, 4]},
        )
        self.id = self.world.council.id
        self.computers: list[Computer] = []

    async def add_computer(self, who: Teller, *peers: bytes) -> Computer:
        """Start a node. peers: the nodes that are always connected to it."""
        computer = Computer(self, who, set(peers))
        self.computers.append(computer)
        await computer.start()
        await computer.work()
        computer.last_minute.tick(has_run=True)  # It would only notice its members' nodes after the first long step.
        return computer

    async def run(self, seconds: float, step: float = 5) -> None:
        end = self.world.clock + int(1000 * seconds)
        while True:
            count = -1
            while count != len(self.world.said):
                count = len(self.world.said)
                for computer in self.computers:
                    if computer.is_on:
                        await computer.work()
            if self.world.clock >= end:
                return
            passing = min(int(1000 * step), end - self.world.clock)
            running = [computer for computer in self.computers if computer.is_on]
            for computer in running:
                computer.last_minute.tick()
            self.world.clock += passing
            for computer in running:
                computer.last_minute.tick(has_run=True)
            if running:
                trio.lowlevel.current_clock().jump(passing / 1000)
                await trio.testing.wait_all_tasks_blocked()

    async def run_until(self, time: int, step: float = 5) -> None:
        await self.run((time - self.world.clock) / 1000, step)

    async def choose_tellers(self, *tellers: Teller, profile: str = "1") -> None:
        change = new_tellers(self.world.council, *tellers, profile=profile)
        decide(self.world, self.people, {"kind": "tellers", **change.data()})
        await self.run(30)
        assert {one.key for one in self.world.council.head.tellers} == {one.key for one in tellers}

    async def open_ballot(self, seconds: int) -> Ballot:
        return await self._open("ballot.open", seconds, {"question": {"rule": "majority-simple/1"}})

    async def _open(self, kind: str, seconds: int, fields: dict[str, Any], *needs: bytes) -> Ballot:
        world = self.world
        body = {"epoch": world.council.head.digest, "title": 0, "deadline": world.clock + 1000 * (seconds + 1)}
        id = world.say(world.founder, kind, body | fields, needs, texts=("Sell the barn?",))
        assert id not in world.council.without_effect, world.council.without_effect[id]
        await self.run(0)
        return world.council.ballot_box.ballots[id]

    async def call_assembly(self) -> None:
        world = self.world
        self.begins = world.clock + 2000 * HOUR
        body = {"epoch": world.council.head.digest, "begins": self.begins, "titles": [0]}
        body |= {"chairs": [membership(world, world.founder)], "items": [{"how": "ordinary"}]}
        self.call = world.say(world.founder, "assembly.convene", body, texts=("Sell the barn?",))
        await self.run(0)
        self.noticed = sorted(world.council.assemblies[self.call].confirmed)

    async def open_item(self, seconds: int) -> Ballot:
        """Wait until the assembly begins, and open its vote."""
        await self.run_until(self.begins, 10 * MINUTE)
        question = {"rule": "majority-qualified/1", "settings": dict(RULES["majorities"])["ordinary"]}
        fields = {"question": question, "call": self.call, "item": 0, "noticed": self.noticed}
        return await self._open("assembly.open", seconds, fields, self.call, *self.noticed)

    def appoint(self, owner: Person, proxy: Person) -> bytes:
        body = {"call": self.call, "to": membership(self.world, proxy), "revision": 0}
        return self.world.say(owner, "proxy.give", body, (self.call,))

    def vote(self, ballot: Ballot, choice: str, *people: Person) -> list[bytes]:
        return [cast_in_ballot(self.world, ballot.id, person, choice) for person in people]

    def vote_for(self, ballot: Ballot, choice: str, proxy: Person, owner: Person, appointment: bytes) -> bytes:
        body = {"ballot": ballot.id, "revision": 0, "choice": choice, "for": membership(self.world, owner)}
        return self.world.say(proxy, "proxy.cast", body, (ballot.id, appointment))

    def visit(self, *people: Person, skew: int = 0) -> None:
        """Let these members' phones tell their time to the computers that are on. skew: how far it is ahead, ms."""
        for computer in self.computers:
            for person in people if computer.is_on else ():
                computer.teller.handle_member_clock(self.id, membership(self.world, person), self.world.clock + skew)

    def result(self, ballot: Ballot) -> str:
        """Return words such as `adopted 3:1`, `no quorum`, `declined` or `open`."""
        return describe_result(self.world.council, ballot.id)


def is_confirmed(ballot: Ballot, vote: bytes) -> bool:
    return len(ballot.seen.get(vote, ())) >= ballot.profile.q


def play(
    folder: Path,
    story: Callable[[Room], Awaitable[Any]],
    others: str = "Ben Cyd Dov Eve",
    halls: tuple[Teller, ...] = (HALL,),
    rules: str = NEWEST_RULES,
) -> Any:
    """Run a story, and return its result."""

    async def main() -> Any:
        async with trio.open_nursery() as nursery:
            result = await story(Room(folder, nursery, others, halls, rules))
            nursery.cancel_scope.cancel()
        return result

    return trio.run(main, clock=trio.testing.MockClock())
