"""Start and end the councils that a server hosts, and hand them the connections of their phones."""

import contextlib
import logging
import os
import socket
import time
from collections.abc import Callable, Collection
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final, TypeVar

import msgspec
import trio

from folkmoot.engine.context import HostInterface
from folkmoot.engine.home.hosted_room import HostedRoom, HostNotice, hash_council
from folkmoot.engine.tellers.last_minute import TICK_SECONDS, LastMinute
from folkmoot.errors import Refused
from folkmoot.runtime.hosting.free_memory import measure_free_memory
from folkmoot.runtime.hosting.health import FULL_DISK
from folkmoot.runtime.hosting.messages import (
    GIVE_WAY,
    MAX_MESSAGE_BYTES,
    REST,
    AllFound,
    CreateRoom,
    KillRoom,
    LauncherReport,
    LauncherRequest,
    ListRooms,
    RemovalRequest,
    RemoveRoom,
    RestRequest,
    RoomCreated,
    RoomEnded,
    RoomFound,
    RoomRemoved,
    RoomReport,
    RoomState,
    StartRoom,
    WitnessRequest,
    create_socket_pair,
)
from folkmoot.runtime.hosting.outgoing_connections import LocalHostAddress
from folkmoot.runtime.hosting.room_registry import RegisteredRoom, RoomRegistry
from folkmoot.runtime.hosting.start_page import StartPage
from folkmoot.runtime.hosting.wake_record import WakeRecord
from folkmoot.runtime.hosting.wake_schedule import WakeSchedule
from folkmoot.support.disk_space import measure_disk_use
from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery
from folkmoot.support.peer_addresses import is_public_ip

log: Final = logging.getLogger("folkmoot.hosting")
_MAX_LONELY: Final = 50
"""The maximum number of hosted councils with at most one person. A new one replaces the oldest."""
_ROOM_BYTES: Final = 60_000_000
"""The free memory, in bytes, that is needed to start the process of another hosted council."""
_MEMORY_CHECK_SECONDS: Final = 1.0
_MAX_MEMORY_WAIT: Final = 45.0
"""The longest time, in seconds, that a hosted council waits for free memory before its process starts anyway.

A vote is extended if that process starts more than a minute late.
"""
_START_SECONDS: Final = 10.0
"""The longest time, in seconds, that the host waits for a new process to answer before it starts others."""
_END_SECONDS: Final = 10.0
"""The time, in seconds, that the process of a hosted council has to end. After that, it is killed."""
_CHECK_SECONDS: Final = 60.0
"""The longest time between two checks of the schedule, in seconds, since the clock may be set in the meantime."""
_MAX_ATTEMPTS: Final = 3
"""How often the host tries to hand a phone's connection to a council's process, which may be just ending."""
T = TypeVar("T", bound=LauncherReport)


@dataclass(eq=False, slots=True)
class RoomProcessHandle:
    """The host's handle on the running process of a hosted council.

    line: the socket to the process.
    phones: how many phone connections were handed to it.
    last_phone: when the last one was handed over, on Trio's clock.
    answered: set once the process has sent its first message, or has exited.
    ended: set once it has exited.
    """

    line: socket.socket
    phones: int = 0
    last_phone: float = field(default_factory=trio.current_time)
    answered: trio.Event = field(default_factory=trio.Event)
    ended: trio.Event = field(default_factory=trio.Event)
    sending: trio.Lock = field(default_factory=trio.Lock)
    is_ending: bool = False

    async def hand_over(self, phone: trio.SocketStream, first_bytes: bytes) -> None:
        """Pass a phone's socket to the hosted council's process.

        first_bytes: the phone's client token (a text that stands for its IP address), followed by the bytes that were
            already read from the connection.
        """
        async with self.sending:  # Only one task at a time can wait for a socket.
            while True:
                with contextlib.suppress(BlockingIOError):
                    socket.send_fds(self.line, [first_bytes], [phone.socket.fileno()])
                    return
                await trio.lowlevel.wait_writable(self.line.fileno())

    def end(self) -> None:
        """Ask the hosted council's process to exit, and hand it no more connections from phones."""
        self.is_ending = True
        with contextlib.suppress(OSError):  # The process has just ended.
            self.line.shutdown(socket.SHUT_WR)


class Rooms:
    """The councils that this server hosts, each at a subdomain of the server's domain.

    launcher: the socket to the process that starts them.
    entrance: where the server's gateway accepts connections.
    max_rooms: the maximum number of councils.
    last_minute: that of the server's own node, which listens for all of them.
    """

    def __init__(
        self,
        launcher: socket.socket,
        registry: RoomRegistry,
        home: Path,
        entrance: LocalHostAddress,
        build_start_page: "Callable[[Rooms], StartPage]",
        notice: HostNotice,
        max_rooms: int,
        faults: FaultCounter,
        last_minute: LastMinute,
        now: Callable[[], float] = time.time,
    ) -> None:
        self.registry: Final = registry
        self.rescue_megabytes = 0
        """The limit for the log of a council that phones bring here. If 0, none is taken."""
        self.paused = ""
        """Why no hosted council can start, as a sentence to show. Empty if there is no problem."""
        self.shared_user = ""
        """Why all hosted councils use the same Unix user, as a clause to show. Empty if each has its own."""
        self.on_move: Callable[[str, Collection[bytes]], None] = lambda *_: None
        """Called with a council's label and the nodes of its new tellers, before `has_moved` becomes true.

        If a council is deleted without having moved, it is called with no nodes.
        """
        launcher.setblocking(False)
        self._launcher = launcher
        self._home = home
        self._notice = notice
        self._max_rooms = max_rooms
        self._now = now
        self._domain = entrance.domain
        self._port = "" if entrance.port == 443 else f":{entrance.port}"
        self._entrance = entrance
        self._faults = faults
        self._last_minute = last_minute
        self._awake: dict[str, RoomProcessHandle] = {}
        self._schedule = WakeSchedule()
        self._cut_off: set[str] = set()
        """The labels of the resting councils with a vote that waits until the server can be reached."""
        self._existing_labels: set[str] = set()
        """The labels of the hosted councils whose homes existed when the host started."""
        self._lost: set[str] = set()
        self._disputes: dict[str, bool] = {}
        """Label -> whether that council disputed the server's clock in its last report."""
        self._restore_answers: dict[str, str] = {}
        self._removals: list[str] = []
        """The label of each call of `remove_room` that has not returned yet."""
        self._changed = trio.Event()
        self._ended = trio.Event()
        """Set when the process of any hosted council ends, and then replaced by a new event."""
        self._sending = trio.Lock()
        self._creating = trio.Lock()
        self._removing = trio.Lock()
        self._answers: dict[tuple[type, str], LauncherReport] = {}
        self._answered = trio.Event()
        self._starts = trio.Semaphore(2 * (os.cpu_count() or 1))
        self._start_page = build_start_page(self)

    @property
    def administration(self) -> HostInterface:
        """The interface through which the server's administrator lists, closes, blocks and reopens hosted councils."""
        return self._start_page.administration

    @property
    def origin(self) -> str:
        """The web address of the page on which people start a council."""
        return f"https://{self._domain}{self._port}"

    def resume(self) -> None:
        """Let hosted councils start again.

        The administrator has solved the problem that `paused` described, such as a clock that may be wrong.
        """
        self.paused = ""
        self._changed.set()
        self._changed = trio.Event()

    @property
    def awake(self) -> list[str]:
        """The labels (subdomains) of the hosted councils whose processes are running."""
        return list(self._awake)

    def list_overdue(self) -> list[str]:
        """Return the labels (subdomains) of the hosted councils whose start is more than two minutes overdue."""
        return self._schedule.list_overdue(self._now())

    def list_lost(self) -> list[str]:
        """Return the labels of the councils whose data was missing at their last start, unless blocked or moved."""
        return sorted(filter(self._is_served, self._lost))

    def list_failing(self) -> list[str]:
        """Return the labels of the councils that keep failing to start for any other reason."""
        running = {label for label, room in self._awake.items() if room.answered.is_set()}
        return sorted(filter(self._is_served, set(self._schedule.list_failing()) - running - self._lost))

    def list_disputing(self) -> list[str]:
        """Return the labels of the councils whose members' clocks contradict the server's, or that await the date."""
        return [label for label in self.registry.by_label if self._disputes.get(label)]

    def is_lost(self, name: str) -> bool:
        """Return whether the council with this host name waits for a restore."""
        return self._find_label(name) in self.list_lost()

    async def run(self, *, task_status: trio.TaskStatus[None] = trio.TASK_STATUS_IGNORED) -> None:
        """Start each hosted council when it has something to do, until cancelled. Then end all of them."""
        async with trio.open_nursery() as nursery:
            self._tasks = IsolatedNursery(nursery, "gate", self._faults)
            nursery.start_soon(self._follow_launcher)
            self._tasks.keep_running(self._wake_in_time)
            self._tasks.keep_running(self._send_ticks)
            self._tasks.keep_running(self._start_page.serve)
            self._tasks.keep_running(self._start_page.administration.run)
            await self._send(ListRooms())
            task_status.started()
            try:
                await trio.sleep_forever()
            finally:
                with trio.CancelScope(shield=True):
                    await self._end_all()

    def has_name(self, name: str) -> bool:
        """Return whether a host name is the server's own or that of a hosted council."""
        return name == self._domain or bool(self._find_label(name))

    def has_moved(self, name: str) -> bool:
        """Return whether the council with this host name has moved elsewhere, and is neither closed nor blocked."""
        record = self.registry.by_label.get(self._find_label(name))
        return record is not None and record.state == "moved"

    def _find_label(self, name: str) -> str:
        """Return the label (subdomain) of the hosted council with this host name. Empty if there is none."""
        label = name.removesuffix(f".{self._domain}")
        return label if label != name and label in self.registry.by_label else ""

    def get_address(self, label: str) -> str:
        """Return the web address of a hosted council.

        label: the council's subdomain.
        """
        return f"https://{label}.{self._domain}{self._port}"

    async def accept_phone(self, name: str, phone: trio.SocketStream, token: str, received: bytes) -> None:
        """Hand a phone's connection to the hosted council with the host name `name`, or to the start page.

        token: the phone's client token (a text that stands for its IP address).
        received: the bytes that were already read from its connection.
        """
        if _is_from_outside(phone):
            self._last_minute.note_phone(is_through_gate=False)
        label = self._find_label(name)
        for _ in range(_MAX_ATTEMPTS):
            room = None if label in self._lost else await self._wake(label)
            if room is None:
                return await self._start_page.accept_phone(phone, token, received)
            room.phones += 1
            room.last_phone = trio.current_time()
            try:
                return await room.hand_over(phone, token.encode() + received)
            except (BrokenPipeError, ConnectionResetError, trio.ClosedResourceError):
                await room.ended.wait()
        return None

    async def create_room(self, rescued: bytes = b"") -> str:
        """Create the data folder of a new hosted council, and return its web address.

        Raises `Refused` if the server accepts no more councils, or not this one.

        rescued: the id of a council that phones will bring from another server.
        """
        if rescued and (not self.rescue_megabytes or self.registry.is_refused(hash_council(rescued))):
            raise Refused("host-refused", "This server does not take that council.")
        if self.paused:
            raise Refused("host-closed", self.paused)
        if measure_disk_use(self._home) >= FULL_DISK:
            raise Refused("host-full", "This server has no room for another council: its disk is nearly full.")
        async with self._creating:  # Otherwise several new councils would replace the same old one.
            await self._replace_lonely_rooms()
            if self.registry.count_places() >= self._max_rooms:
                raise Refused("host-full", f"This server already has {self._max_rooms} councils, which is its limit.")
            label = self.registry.choose_label()
            created = await self._ask(CreateRoom(label), RoomCreated)
            if created.error:
                raise Refused("host-full", f"The folder for a new council cannot be created: {created.error}.")
            self.registry.add_room(label, created.user)
            if rescued:
                self.registry.record_council(label, hash_council(rescued), is_rescue=True)
        return self.get_address(label)

    async def end_room(self, label: str) -> None:
        """End the process of a hosted council, if it is running, and wait until it has ended.

        label: the council's subdomain.
        """
        room = self._awake.get(label)
        if room is None:
            return
        room.end()
        with trio.move_on_after(_END_SECONDS) as timeout:
            await room.ended.wait()
        if timeout.cancelled_caught:
            await self._send(KillRoom(label))
            await room.ended.wait()

    async def answer_restore(self, label: str, answer: str) -> None:
        """Restart a hosted council with the administrator's answer about a restore, and wait until it has started."""
        if label not in self.registry.by_label:
            raise Refused(
                "gate-room", f"This host has no council at {label}: 'moot gate list' shows those that it has."
            )
        self._restore_answers[label] = answer
        await self.end_room(label)
        room = await self._wake(label)
        if room is None:
            self._restore_answers.pop(label, None)
            raise Refused("gate-room", f"{label} cannot start now: 'moot gate list' says why.")
        with trio.move_on_after(_START_SECONDS):
            await room.answered.wait()

    def wake_soon(self, label: str) -> None:
        """Start a hosted council whose settings have changed, so that it plans its tasks and its deletion again."""
        self._schedule_wake(label, WakeRecord(running=False, later=round(1000 * self._now())))

    async def remove_room(self, label: str) -> None:
        """Delete a hosted council with its data folder. From this call on, nothing starts it again.

        label: the council's subdomain.
        """
        self._removals.append(label)
        try:
            async with self._removing:
                await self._remove_room(label)
        finally:
            self._removals.remove(label)

    def is_being_removed(self, label: str) -> bool:
        """Return whether the deletion of a hosted council has begun, or waits for that of another."""
        return label in self._removals

    async def _remove_room(self, label: str) -> None:
        if label not in self.registry.by_label:
            return  # The council has already been deleted at its own request.
        await self.end_room(label)
        self._schedule.remove_room(label)
        await self._remove_folder(RemoveRoom(label))
        if not self.registry.by_label[label].moved:
            self.on_move(label, ())  # Otherwise whoever has claimed the name for a move would now get its phones.
        self.registry.remove_room(label)
        await self._remove_folder(RemoveRoom(label, purge=True))

    async def _finish_deletion(self, label: str) -> None:
        if label not in self._existing_labels:  # Otherwise it has been restored since.
            await self.remove_room(label)
        async with self._removing:
            await self._remove_folder(RemoveRoom(label, purge=True))

    async def _remove_folder(self, request: RemoveRoom) -> None:
        removed = await self._ask(request, RoomRemoved)
        if removed.error:
            raise Refused("gate-room", f"The folder of {request.label} cannot be deleted: {removed.error}.")

    async def _replace_lonely_rooms(self) -> None:
        """Delete the oldest hosted councils with at most one member, if there are too many or the server is full.

        Councils that were never founded go first. Someone who keeps pressing "Start" thus displaces their own councils,
        and not that of a group that is about to begin.
        """
        rooms = self.registry.by_label
        lonely = [label for label in self.registry.list_lonely() if label not in self._lost]
        missing_places = self.registry.count_places() + 1 - self._max_rooms
        if missing_places > len(lonely):
            return  # The new council is refused anyway.
        surplus = max(len(lonely) + 1 - _MAX_LONELY, missing_places, 0)
        for label in lonely[:surplus]:
            if label not in self.registry.list_lonely():
                continue  # It has been deleted, closed or blocked in the meantime.
            if label not in self._awake and not rooms[label].people:
                await self.remove_room(label)  # No council was founded there.
                continue
            room = await self._wake(label)
            if room is None or label not in self.registry.list_lonely():
                continue
            with contextlib.suppress(OSError):  # The process has just ended.
                room.line.send(GIVE_WAY)
            with trio.move_on_after(_END_SECONDS):
                await room.ended.wait()
            async with self._removing:  # Wait until its data folder is deleted.
                pass

    def _may_run(self, label: str) -> bool:
        return self._is_served(label) and not (self.paused or self.registry.error or self.is_being_removed(label))

    def _is_served(self, label: str) -> bool:
        record = self.registry.by_label.get(label)
        return record is not None and not (record.blocked or record.moved)

    async def _wake(self, label: str) -> RoomProcessHandle | None:
        """Return the process of a hosted council, after starting it if necessary. None if it must not run.

        label: the council's subdomain.
        """
        while self._may_run(label):  # It can be blocked during each wait.
            room = self._awake.get(label)
            if room is None:
                await self._free_memory()
                if label not in self._awake and self._may_run(label):
                    return await self._start(label)
            elif room.is_ending:
                await room.ended.wait()
            else:
                return room
        return None

    async def _start(self, label: str) -> RoomProcessHandle:
        record = self.registry.by_label[label]
        ours, theirs = create_socket_pair()
        ours.setblocking(False)
        room = self._awake[label] = RoomProcessHandle(ours)
        self._schedule.remove_room(label)
        with theirs:
            is_clock_right = self._start_page.administration.is_clock_right()
            without_jump = self._start_page.administration.find_time_without_jump()
            about = self._build_hosted_room(label, record)
            start = StartRoom(
                label,
                about,
                record.since,
                record.used,
                is_clock_right,
                self._entrance,
                without_jump,
                record.was_founded,
                record.council,
                self._start_page.administration.is_clock_confirmed(),
                self._last_minute.measure_for_rooms(),
                self._restore_answers.pop(label, ""),
            )
            await self._send(start, theirs)
        self._tasks.start_isolated(self._follow_room, label, room)
        return room

    def _build_hosted_room(self, label: str, record: RegisteredRoom) -> HostedRoom:
        rescue = record.council if record.is_rescue and not self.registry.is_refused(record.council) else ""
        closing = (record.closed, record.closed_until)
        return HostedRoom(self.get_address(label), self._notice, *closing, record.move, rescue, self.rescue_megabytes)

    async def _free_memory(self) -> None:
        """If memory is short, ask idle processes of hosted councils to exit, and wait until enough memory is free.

        The least recently visited councils are asked first.
        """
        with trio.move_on_after(_MAX_MEMORY_WAIT):
            while self._is_memory_short():
                others = sorted(self._awake.values(), key=lambda room: room.last_phone)
                for room in others[: 1 + len(others) // 4]:
                    with contextlib.suppress(OSError):  # The process has just ended, or is busy.
                        room.line.send(REST)
                with trio.move_on_after(_MEMORY_CHECK_SECONDS):
                    await self._ended.wait()

    def _is_memory_short(self) -> bool:
        """Return whether there is not enough memory for another hosted council's process.

        This counts the memory that processes which are just starting will need.
        """
        starting = sum(not room.answered.is_set() for room in self._awake.values())
        return bool(self._awake) and measure_free_memory() < _ROOM_BYTES * (1 + starting)

    async def _send_ticks(self) -> None:
        """Keep telling the running councils how the server has listened, and wake those that have waited for that."""
        while True:
            await trio.sleep(TICK_SECONDS)
            listening = self._last_minute.measure_for_rooms()
            if listening.is_reached:
                for label in list(self._cut_off):
                    self.wake_soon(label)
            tick = msgspec.json.encode(listening)
            for room in self._awake.values():
                with contextlib.suppress(OSError):  # The process has just ended, or is stalled itself.
                    room.line.send(tick)

    async def _wake_in_time(self) -> None:
        """Keep starting hosted councils when they have work to do, even if no one opens their pages.

        Examples are counting a vote that ends, and sending a notification.
        """
        while True:
            changed = self._changed
            if self.paused:
                await changed.wait()
                continue
            self._schedule.follow_clock(self._now())
            for label in self._schedule.list_due(self._now()):
                await self._starts.acquire()
                self._schedule.remove_room(label)
                self._tasks.start_isolated(self._wake_for_task, label)
            with trio.move_on_after(min(max(0.0, self._schedule.find_next_time() - self._now()), _CHECK_SECONDS)):
                await changed.wait()

    async def _wake_for_task(self, label: str) -> None:
        """Start a hosted council's process for work that is due, such as counting a vote that ends.

        Wait until the process answers, so that only a few start at a time.

        label: the council's subdomain.
        """
        try:
            room = await self._wake(label)
            if room is not None:
                with trio.move_on_after(_START_SECONDS):
                    await room.answered.wait()
        finally:
            self._starts.release()

    async def _follow_room(self, label: str, room: RoomProcessHandle) -> None:
        """Handle the reports and requests of a hosted council's process (`room`) until it has ended.

        label: the council's subdomain.
        """
        try:
            while data := await _receive(room.line):
                room.answered.set()
                self._lost.discard(label)
                report: RoomReport = msgspec.json.decode(data, type=RoomReport)
                match report:
                    case RoomState(people, used, moved, council, tellers, is_clock_disputed):
                        self._disputes[label] = is_clock_disputed
                        with self._tasks.isolate("the use of a room"):  # A full disk must not end the process.
                            self.registry.record_use(label, people, used)
                            self.registry.record_council(label, council)
                            if moved:
                                self.on_move(label, tellers)
                                self.registry.record_move(label)
                                room.end()
                    case WitnessRequest(since):
                        self._last_minute.ask_for_rooms(since)
                    case RestRequest(phones) if phones == room.phones:
                        room.end()
                    case RemovalRequest() if not room.is_ending:
                        room.end()
                        self._tasks.start_isolated(self.remove_room, label)
            await room.ended.wait()
        finally:
            room.answered.set()
            trio.lowlevel.notify_closing(room.line.fileno())
            room.line.close()

    async def _follow_launcher(self) -> None:
        while True:
            await self._handle_launcher_report()

    async def _handle_launcher_report(self) -> None:
        data = await _receive(self._launcher)
        if not data:
            raise Refused("host-launcher", "The process that starts the councils was killed. Restart the node.")
        report: LauncherReport = msgspec.json.decode(data, type=LauncherReport)
        match report:
            case RoomFound(label, wake, user):
                self._existing_labels.add(label)
                # After a restore from a backup, the council may be unregistered or have another user.
                self.registry.add_room(label, user)
                self._schedule_wake(label, wake)
                if self.registry.by_label[label].state == "closed":
                    self.wake_soon(label)  # Its plan may date from before it was closed.
            case RoomEnded(label, wake, is_lost):
                if is_lost and label not in self._lost:
                    log.error("The room %s has lost its data, and waits for a restore.", label)
                    self._lost.add(label)
                if (room := self._awake.pop(label, None)) is not None:
                    room.is_ending = True
                    room.ended.set()
                    self._ended.set()
                    self._ended = trio.Event()
                self._schedule_wake(label, wake)
            case AllFound(problem, half_deleted):
                self.shared_user = problem
                for label in half_deleted:
                    self._tasks.start_isolated(self._finish_deletion, label)
                for label in self.registry.by_label.keys() - self._existing_labels - set(half_deleted):
                    if not self.registry.by_label[label].people:  # A backup leaves out rooms without a council.
                        self.registry.remove_room(label)
                    elif self.registry.by_label[label].was_founded:
                        self._lost.add(label)
                        self._schedule_wake(label, None)
                if problem:
                    log.warning(
                        "All councils run as the same user, so a fault in one could expose the files of the others: %s.",
                        problem,
                    )
            case RoomCreated(label) | RoomRemoved(label):
                self._answers[type(report), label] = report
                self._answered.set()
                self._answered = trio.Event()

    def _schedule_wake(self, label: str, wake: WakeRecord | None) -> None:
        """Plan when to start a hosted council whose process is not running.

        label: the council's subdomain.
        wake: when it has something to do next, or None if that is unknown.
        """
        self._cut_off.discard(label)
        if label in self.registry.by_label and label not in self._awake:
            self._schedule.add_room(label, wake, self._now())
            if wake is not None and wake.is_cut_off:
                self._cut_off.add(label)
            self._changed.set()
            self._changed = trio.Event()

    async def _ask(self, request: CreateRoom | RemoveRoom, kind: type[T]) -> T:
        """Send a request to the process that starts hosted councils, and return its answer, which is of type `kind`."""
        await self._send(request)
        while (answer := self._answers.pop((kind, request.label), None)) is None:
            await self._answered.wait()
        assert isinstance(answer, kind)
        return answer

    async def _send(self, request: LauncherRequest, *files: socket.socket) -> None:
        async with self._sending:
            while True:
                await trio.lowlevel.wait_writable(self._launcher.fileno())
                with contextlib.suppress(BlockingIOError):
                    socket.send_fds(self._launcher, [msgspec.json.encode(request)], [file.fileno() for file in files])
                    return

    async def _end_all(self) -> None:
        """End the processes of all hosted councils, and wait until they have saved everything."""
        for room in self._awake.values():
            room.end()
        with trio.move_on_after(_END_SECONDS):
            while self._awake:
                await self._handle_launcher_report()
        for label in self._awake:
            await self._send(KillRoom(label))


def _is_from_outside(phone: trio.SocketStream) -> bool:
    """Return whether a connection comes from the internet, and not from this server or its local network."""
    try:
        ip = phone.socket.getpeername()[0]
    except OSError:  # It has been reset already.
        return False
    return is_public_ip(ip) and ip != phone.socket.getsockname()[0]


async def _receive(channel: socket.socket) -> bytes:
    """Return the next message from a socket, or no bytes if the process at the other end has ended."""
    while True:
        await trio.lowlevel.wait_readable(channel.fileno())
        try:
            return channel.recv(MAX_MESSAGE_BYTES)
        except BlockingIOError:
            continue
        except ConnectionResetError:
            return b""
