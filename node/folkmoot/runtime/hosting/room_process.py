"""The process that runs one council on a hosting server.

The process is an ordinary node, except that it opens no port: the server's main process (the host) accepts the
connections of members' phones and hands them over. The process exits when idle, and the host starts it again as needed.
"""

import contextlib
import logging
import math
import signal
import socket
import ssl
from collections.abc import AsyncIterator, Callable, Sequence
from functools import partial
from pathlib import Path
from typing import Final

import msgspec
import trio

from folkmoot.engine.councils.operation_observers import OperationObserver, StoredOperation
from folkmoot.engine.home.config import Config, load_config
from folkmoot.engine.home.hosted_room import HostedRoom, save_hosted_room
from folkmoot.engine.home.log_file import logging_to
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.engine.storage.database import is_blank
from folkmoot.engine.tellers.host_listening import HostListening
from folkmoot.engine.transport.gateway_dial import NODE_PROTOCOL
from folkmoot.runtime.gateway.client_tokens import TOKEN_LENGTH
from folkmoot.runtime.gateway.phone_connection import PhoneConnection
from folkmoot.runtime.gateway.tls_client_hello import ClientHelloParser
from folkmoot.runtime.hosting.counting_duty import CountingDuty
from folkmoot.runtime.hosting.lost_rooms import LOST_EXIT_CODE
from folkmoot.runtime.hosting.messages import (
    GIVE_WAY,
    MAX_MESSAGE_BYTES,
    REST,
    RemovalRequest,
    RestRequest,
    RoomReport,
    RoomState,
    StartRoom,
    WitnessRequest,
)
from folkmoot.runtime.hosting.outgoing_connections import OutgoingConnections
from folkmoot.runtime.hosting.peer_exchange import PeerExchange
from folkmoot.runtime.hosting.room_pages import RoomPages
from folkmoot.runtime.hosting.room_tasks import RoomTasks
from folkmoot.runtime.hosting.wake_record import WakeRecord, load_wake_record, save_wake_record
from folkmoot.runtime.hosting.wake_schedule import MAX_LEAD_SECONDS
from folkmoot.runtime.run import Node, open_node
from folkmoot.support.isolated_tasks import IsolatedNursery
from folkmoot.web.hosted_restore import settle_hosted_restore
from folkmoot_protocol.time_units import DAY_SECONDS

log: Final = logging.getLogger("folkmoot.hosting")
_VISITED_SECONDS: Final = 600.0
"""If someone has opened the pages, a hosted council's process ends after this many seconds without a request."""
_UNVISITED_SECONDS: Final = 5.0
"""If no one has opened the pages, a hosted council's process ends after this many seconds.

It was then started only for a task, such as counting a vote. If memory is short, it ends as soon as the task is done.
"""
_CONNECTING_SECONDS: Final = 10.0
"""The time, in seconds, that the process keeps running for a new connection's handshake and first request."""
_LOW_MEMORY_SECONDS: Final = 2.0
"""If someone has opened the pages, but other councils are waiting for memory, the process ends after this many seconds.

They are counted from the last request or new connection.
"""
_SOON_MS: Final = round(1000 * (MAX_LEAD_SECONDS + 30))
"""The time before the end of a vote in which a hosted council's process keeps running, in ms.

If it ended, the host would start it again at once.
"""
_ERRAND_SECONDS: Final = 300.0
"""The process keeps running for this many seconds after the last request to finish tasks such as notifications.

After that, it ends and tries again later.
"""
_CHECK_SECONDS: Final = 2.0
_INTERVALS: Final = RetryIntervals(recall=0.0, recall_most=0.0)
"""Retry intervals for a node whose data folder is certainly not in use on another computer.

If it was killed, it can count votes again without first asking other nodes what it has signed.
"""


class HostChannel(trio.abc.Listener[PhoneConnection]):
    """The socket over which the host hands connections of phones and nodes to this process, and sends requests."""

    def __init__(self, channel: socket.socket) -> None:
        channel.setblocking(False)
        self._channel = channel
        self.accept_node: Callable[[trio.SocketStream, str], None] = lambda stream, _: stream.socket.close()
        """Takes over the connection of another node, with its client token."""
        self.note_tick: Callable[[HostListening], None] = lambda _: None
        """Called with each of the host's ticks."""
        self.phones = 0
        """The number of connections that the host has passed on so far."""
        self.last_connection = -math.inf
        """When the latest of them arrived (s, trio's clock)."""
        self.is_ended = False
        """True if this process has to end now."""
        self.asked = trio.Event()
        """Set at the next request of the host, and then replaced by a new event."""
        self.is_memory_short = False
        """True if the host wants this process to end as soon as it has nothing to do, since memory is short."""
        self.gives_way = False
        """True if the host wants to delete this council unless it has several members."""

    async def accept(self) -> PhoneConnection:
        """Wait until the server's main process hands over a connection from a member's browser, and return it.

        Meanwhile, record that process's requests, such as to free memory, and pass connections from other nodes to
        `accept_node`.
        """
        while True:
            await trio.lowlevel.wait_readable(self._channel.fileno())
            try:
                data, files, _, _ = socket.recv_fds(self._channel, MAX_MESSAGE_BYTES, 1)
            except BlockingIOError:
                continue
            if not data:
                self.end()
                await trio.sleep_forever()
            if not files:
                self._handle_message(data)
            else:
                self.phones += 1
                self.last_connection = trio.current_time()
                phone = trio.SocketStream(trio.socket.from_stdlib_socket(socket.socket(fileno=files[0])))
                hello = ClientHelloParser().feed(data[TOKEN_LENGTH:])
                if hello is not None and NODE_PROTOCOL in hello.protocols:
                    self.accept_node(phone, data[:TOKEN_LENGTH].decode())
                    continue
                return PhoneConnection(phone, data[:TOKEN_LENGTH].decode(), data[TOKEN_LENGTH:])

    def _handle_message(self, data: bytes) -> None:
        if data.startswith(b"{"):
            self.note_tick(msgspec.json.decode(data, type=HostListening))
            return
        self.is_memory_short |= data == REST
        self.gives_way |= data == GIVE_WAY
        self._notify()

    def ask_witnesses(self, since: int) -> None:
        """Send a `WitnessRequest` without waiting."""
        with contextlib.suppress(OSError):  # The host has ended or is stalled, which its missing ticks show.
            self._channel.send(msgspec.json.encode(WitnessRequest(since)))

    def end(self) -> None:
        """Tell this hosted council's process to exit, even if it still has work to do."""
        self.is_ended = True
        self._notify()

    def _notify(self) -> None:
        self.asked.set()
        self.asked = trio.Event()

    async def report(self, report: RoomReport) -> None:
        """Send the hosted council's state, or its request to exit or be deleted, to the server's main process.

        If that process is gone, tell this one to exit.
        """
        await trio.lowlevel.wait_writable(self._channel.fileno())
        try:
            self._channel.send(msgspec.json.encode(report))
        except (BrokenPipeError, ConnectionResetError):
            self.end()

    async def aclose(self) -> None:
        """Do nothing: Trio's `Listener` requires this method, but the socket to the host has to stay open."""
        await trio.lowlevel.checkpoint()


class DeadlineObserver(OperationObserver):
    """Saves the next deadline of a hosted council's votes whenever new operations arrive.

    With that time, the host can start the council's process before the vote ends. The deadline is on disk before anyone
    learns that the operation that opened the vote was accepted.

    last_saved: when an operation was last stored. The process keeps running for a while after that.
    """

    def __init__(self, home: Path, tasks: RoomTasks, duty: CountingDuty) -> None:
        self._home = home
        self._tasks = tasks
        self._duty = duty
        self._saved_end: int | None = None
        self.last_saved = 0.0
        """When something new was last stored (s, trio's clock)."""

    def handle_saved(self, arrivals: Sequence[StoredOperation]) -> None:
        """Save when the council's next vote ends, if these new operations have changed that."""
        self._duty.update()
        self._tasks.handle_saved(arrivals)
        self.last_saved = trio.current_time()
        next_end = self._tasks.find_next_end()
        if next_end != self._saved_end:
            save_wake_record(self._home, WakeRecord(running=True, count=next_end))
            self._saved_end = next_end


def load_room_config(home: Path, room: HostedRoom) -> Config:
    """Return the settings for the node of a hosted council, which opens no port and sends no mail.

    Other nodes reach it through the host's gateway. It posts only to public chat servers, whatever the settings in its
    folder say.

    home: its data folder.
    room: its description.
    """
    saved = load_config(home).settings
    name = room.address.removeprefix("https://")
    host, _, port = name.partition(":")
    announce = () if room.closed else (f"/dns/{host}/tcp/{port or 443}",)
    settings = msgspec.structs.replace(
        saved,
        listen=(),
        announce=announce,
        peers=(),
        mdns=False,
        relay=False,
        examiners=0,
        hall=name,
        gate="",
        mail_server="",
        chat_servers=(),
    )
    return Config(home, settings)


def run_room(home: Path, start: StartRoom, certificate: ssl.SSLContext | None, channel: socket.socket) -> int:
    """Run the node of a hosted council until it has nothing to do, and return the exit code.

    home: its data folder.
    certificate: the server's, or None if it has none yet; then phones get no answer.
    channel: the socket to the host.
    start: the host's request to start this process.
    """
    if start.was_founded and is_blank(Config(home).database_path):
        return LOST_EXIT_CODE  # A node would create new keys here, which its backup does not match.
    previous = load_wake_record(home)
    save_wake_record(home, WakeRecord(running=True))  # This comes early, since everything else may fail.
    save_hosted_room(home, start.about)
    config = load_room_config(home, start.about)
    with logging_to(config, crashes=True):
        try:
            record: WakeRecord | None = trio.run(_run, config, start, certificate, channel, previous)
            if record is None:
                return LOST_EXIT_CODE
            save_wake_record(home, record)
        except BaseException:  # This is the top of the process, so only its log can say why it ended.
            log.exception("The room stops because of an internal error.")
            return 1
    return 0


async def _run(
    config: Config,
    start: StartRoom,
    certificate: ssl.SSLContext | None,
    channel: socket.socket,
    previous: WakeRecord | None,
) -> WakeRecord | None:
    """Run the node, and return when it has to run next, or None if its council is lost.

    previous: the record that its last process has left.
    """
    phones = HostChannel(channel)
    outgoing = None if start.entrance is None else OutgoingConnections(start.entrance)
    connect = _refuse_connection if outgoing is None else outgoing.connect
    with trio.open_signal_receiver(signal.SIGTERM) as signals:
        async with (
            open_node(config, retry_intervals=_INTERVALS, connect=connect, rests=True) as node,
            trio.open_nursery() as nursery,
        ):
            _confirm_home(node, start)
            _listen_through_host(node, phones, start, previous)
            if outgoing is not None:
                outgoing.attach(node)
            pages = RoomPages(node, start.about)
            tasks = RoomTasks(node, pages.hall, start)
            if tasks.is_lost():
                assert node.teller.orphans is not None  # Only a passive node has none.
                await node.teller.orphans.submit_unblocked()  # A restore may have left its records beside the log.
                if tasks.is_lost():
                    return None
                _confirm_home(node, start)
            pages.load_sessions()
            tasks.prepare_rescue()
            pages.hall.find_removal_time = tasks.find_removal_time
            exchange = PeerExchange(node)
            pages.hall.ask_to_follow = exchange.ask_to_follow
            duty = CountingDuty(node, exchange)
            observer = DeadlineObserver(config.home, tasks, duty)
            observer.handle_saved(())
            node.service.observe(observer)
            background = IsolatedNursery(nursery, "hall")
            background.start_isolated(_end_on_signal, signals, phones)
            if not start.about.closed:
                phones.accept_node = partial(_accept_node, tasks, background, node)
                background.keep_running(exchange.run)
            answer = partial(pages.serve, phones, certificate)
            refuse = partial(_refuse_phones, phones)
            background.keep_running(duty.serve, answer, refuse)
            if await _wait_until_unneeded(phones, pages, tasks, exchange, observer, duty):
                await pages.postpone_listening()
            pages.save_sessions()
            record = tasks.plan(exchange.plan(node.service.clock()))
            nursery.cancel_scope.cancel()
    return record


def _listen_through_host(node: Node, phones: HostChannel, start: StartRoom, previous: WakeRecord | None) -> None:
    """Let the teller go by the host's listening. Call this before it first runs.

    A rest is no break, since each connection ends it. A crash is one, and so is a start that comes later than planned.
    """
    if previous is None or previous.running:
        node.last_minute.note_rest(until=0)
    elif previous.count is not None:
        node.last_minute.note_rest(until=previous.count)
    node.last_minute.ask_host = phones.ask_witnesses
    phones.note_tick = node.last_minute.note_host
    if start.listening is not None:
        node.last_minute.note_host(start.listening)


def _accept_node(
    tasks: RoomTasks, background: IsolatedNursery, node: Node, stream: trio.SocketStream, token: str
) -> None:
    if tasks.is_rescuing():
        stream.socket.close()
    else:
        background.start_isolated(node.host.accept_from_gateway, stream, token)


def _confirm_home(node: Node, start: StartRoom) -> None:
    """Confirm to a hosted council's node that no other computer has newer data, and that the clock is right.

    An ordinary node asks its administrator these two questions. After a restore, the first is left to the host or the
    members. The clock is only confirmed if the host trusts it. A jump that the host has seen is passed on, so call this
    before the teller first runs.
    """
    settle_hosted_restore(node.service, node.teller, start.restore_answer)
    if start.is_clock_confirmed:
        node.teller.confirm_clock()
    elif start.is_clock_right:
        node.clock.accept_time()
    elif start.time_without_jump is not None:
        node.clock.note_jump(start.time_without_jump)


async def _end_on_signal(signals: AsyncIterator[int], phones: HostChannel) -> None:
    async for _ in signals:
        phones.end()


async def _refuse_connection(host: str, port: int) -> trio.SocketStream:
    raise OSError(f"this node does not connect to others, such as {host} on port {port}")


async def _refuse_phones(phones: HostChannel) -> None:
    """Close every browser connection without an answer, while this server no longer counts the council's votes.

    The pages keep any unsent input, and retry.
    """
    while True:
        await trio.aclose_forcefully(await phones.accept())


async def _wait_until_unneeded(
    phones: HostChannel,
    pages: RoomPages,
    tasks: RoomTasks,
    exchange: PeerExchange,
    observer: DeadlineObserver,
    duty: CountingDuty,
) -> bool:
    """Wait until the host ends this process, and ask the host to do so whenever the process is idle.

    Return whether the process had asked to end. If not, open pages have to reconnect at once, since the council may
    have been closed.

    tasks, exchange: report whether work is left, for the council and for its peers.
    observer: has the time at which the last operation arrived.
    duty: reports whether the council has moved to another computer.
    """
    started = trio.current_time()
    state = None
    has_asked = False
    while not phones.is_ended:
        tasks.used = max(tasks.used, pages.used)
        people = tasks.count_people()
        day = tasks.used // DAY_SECONDS
        moved = await duty.has_moved()
        is_disputed = tasks.is_clock_disputed()
        if (people, day, moved, is_disputed) != state:
            state = people, day, moved, is_disputed
            successors = duty.list_successors()
            await phones.report(RoomState(people, tasks.used, moved, tasks.name_council(), successors, is_disputed))
        if tasks.is_removable() or (phones.gives_way and people <= 1):
            await phones.report(RemovalRequest())
        phones.gives_way = False
        idle_limit = _VISITED_SECONDS if pages.last_request else _UNVISITED_SECONDS
        if phones.is_memory_short:
            idle_limit = _LOW_MEMORY_SECONDS if pages.last_request else 0.0
        idle_seconds = trio.current_time() - max(started, pages.last_request)
        is_waiting = idle_seconds < _ERRAND_SECONDS and not phones.is_memory_short and tasks.has_errands()
        connect_limit = _LOW_MEMORY_SECONDS if phones.is_memory_short else _CONNECTING_SECONDS
        is_connecting = trio.current_time() - phones.last_connection < connect_limit
        has_asked = idle_seconds >= idle_limit and not (
            pages.open_requests or is_connecting or is_waiting or tasks.is_counting(_SOON_MS)
        )
        if has_asked and not phones.is_memory_short:
            has_asked = not exchange.is_busy(trio.current_time() - max(started, observer.last_saved))
        if has_asked:
            await phones.report(RestRequest(phones.phones))
        with trio.move_on_after(_CHECK_SECONDS):
            await phones.asked.wait()
    return has_asked
