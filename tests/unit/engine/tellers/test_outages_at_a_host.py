"""Tests: a hosted council goes by its host's listening, and does not wait because the host is quiet."""

from pathlib import Path

import msgspec
import pytest
import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.storage.store import Store
from folkmoot.engine.tellers.host_listening import HostListening
from folkmoot.engine.tellers.last_minute import LastMinute
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot_protocol.council.voting.ballot import Ballot
from tests.support.nodes.teller_rooms import DAY, HALL, HOUR, MINUTE, Room, StandInHost, play

WITNESS = b"w" * 32


class Server:
    """A host, with a hall at its gateway, and the process of the council that it hosts."""

    def __init__(self, room: Room) -> None:
        self.room = room
        self.network = StandInHost({WITNESS})
        self.local_peers: set[bytes] = set()
        self.store = Store(room.folder / "host.db")

    async def start(self) -> None:
        self.hall = await self.room.add_computer(HALL)
        self.restart()
        await self.wake_council()

    def restart(self) -> None:
        service = CouncilService(self.store, self.hall.now, b"s" * 32)
        self.listener = self._listen(self.network, service, self.store)
        self.listener.list_hosts_witnesses = self.network.list_connected_peers
        self.listener.list_local_peers = lambda: self.local_peers

    async def wake_council(self) -> None:
        """Replace the council's process by a new one, which gets the host's report before each of its ticks."""
        hall = self.hall
        await hall.stop()
        await hall.start()
        hosted = hall.last_minute = self._listen(hall.host, hall.service, hall.store, rests=True)
        hall.teller.check_connection = hosted.check_connection
        hosted.ask_host = lambda since: self.listener.ask_for_rooms(since)

        def tick(*, has_run: bool = False) -> None:
            self.listener.tick(has_run=has_run)
            message = msgspec.json.encode(self.listener.measure_for_rooms())
            hosted.note_host(msgspec.json.decode(message, type=HostListening))
            LastMinute.tick(hosted, has_run=has_run)

        hosted.tick = tick

    def _listen(
        self, network: StandInHost, service: CouncilService, store: Store, *, rests: bool = False
    ) -> LastMinute:
        listener = LastMinute(
            network, service, store, self.hall.now, lambda _: False, self.hall.teller.wake, FaultCounter(), rests=rests
        )
        listener._run = trio.sleep_forever  # `Room.run` ticks instead.
        listener.start(self.room.nursery)
        return listener

    async def apply(self, event: str) -> None:
        match event:
            case "witness leaves" | "witness returns":
                await self.network.switch(WITNESS, on=event == "witness returns")
            case "witness is silent":
                self.network.silent_peers.add(WITNESS)
            case "witness is local":
                self.local_peers.add(WITNESS)
            case "call":
                self.listener.note_phone(is_through_gate=False)
            case "host restarts":
                self.listener.save()
                self.restart()
                await self.wake_council()
            case "council has crashed" | "council wakes":
                await self.wake_council()
                if event == "council has crashed":
                    self.hall.last_minute.note_rest(until=0)
            case _:
                raise ValueError(event)

    async def measure_overtime(self, ballot: Ballot, events: dict[int, str]) -> int:
        """Play events (second after the deadline -> what happens). Return the minutes until the first close."""
        deadline = ballot.body.deadline
        for second, event in sorted(events.items()):
            await self.room.run_until(deadline + 1000 * (second - MINUTE), HOUR)
            await self.room.run_until(deadline + 1000 * second)
            await self.apply(event)
        await self.room.run_until(deadline - 1000 * MINUTE, HOUR)
        await self.room.run(10 * MINUTE, 10)
        if not ballot.instances[0].closes:
            await self.room.run_until(deadline + 3000 * DAY, 12 * HOUR)
        (close,) = ballot.instances[0].closes.values()
        return round((close.at - deadline) / 60_000)


LEAVES = {-HOUR: "witness leaves"}
CALLS = dict.fromkeys(range(-8 * MINUTE, -10, 40), "call")
STORIES = {
    "calm": ({-20: "council wakes"}, 0, False),
    "the witness is a laptop": ({-20 * HOUR: "witness leaves"}, 0, False),
    "the witness is in the same house": ({-23 * HOUR: "witness is local", **LEAVES}, 0, False),
    "phones call throughout": ({**LEAVES, **CALLS, 5: "call"}, 0, False),
    "the connection returns": ({**LEAVES, -20: "council wakes", HOUR: "witness returns"}, 61, True),
    "a call ends the wait": ({**LEAVES, HOUR: "call"}, 61, True),
    "it has returned recently": ({**LEAVES, -3 * MINUTE: "witness returns", -20: "council wakes"}, 6, False),
    "it stays away": (LEAVES, 3 * 24 * 60, True),
    "it breaks after the last call": ({**LEAVES, **CALLS}, 3 * 24 * 60, True),
    "it dies unnoticed": ({-3: "witness is silent"}, 3 * 24 * 60, True),
    "the host restarts": ({-30: "host restarts"}, 1, True),
    "the host restarts during an outage": ({**LEAVES, -10 * MINUTE: "host restarts"}, 3 * 24 * 60, True),
    "the council has crashed": ({-30: "council has crashed"}, 1, True),
}


@pytest.mark.parametrize(("events", "minutes", "is_extended"), STORIES.values(), ids=STORIES)
def test_hosted_vote_stays_open_until_its_host_has_listened(
    tmp_path: Path, events: dict[int, str], minutes: int, is_extended: bool
) -> None:
    async def story(room: Room) -> tuple[int, bool]:
        server = Server(room)
        await server.start()
        ballot = await room.open_ballot(DAY)
        room.vote(ballot, "yes", *room.people[:2])
        overtime = await server.measure_overtime(ballot, events)
        server.store.close()
        return overtime, len(ballot.instances) > 1

    assert play(tmp_path, story) == (minutes, is_extended)


@pytest.mark.parametrize(("is_back", "result"), [(False, "lapsed"), (True, "rejected 2:3")])
def test_assemblys_vote_lapses_if_the_outage_outlasts_its_extension(tmp_path: Path, is_back: bool, result: str) -> None:
    async def story(room: Room) -> str:
        server = Server(room)
        await server.start()
        await room.run(13 * HOUR, HOUR)
        await room.call_assembly()
        ballot = await room.open_item(2 * MINUTE)
        room.vote(ballot, "yes", *room.people[:2])
        await room.run(MINUTE, 10)
        await server.apply("witness leaves")
        await room.run(10 * MINUTE, 10)
        if is_back:
            await server.apply("witness returns")
            room.vote(ballot, "no", *room.people[2:])
        await room.run(30 * MINUTE, 30)
        server.store.close()
        return room.result(ballot)

    assert play(tmp_path, story, rules="folkmoot/9") == result
