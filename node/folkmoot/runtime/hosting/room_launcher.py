"""The process that starts hosted councils.

It has loaded everything that they need, so that a new process starts at once and shares its memory. Only this process
may change users. It has one thread, and reads nothing that comes from a phone.
"""

import contextlib
import gc
import logging
import os
import selectors
import signal
import socket
import time
import traceback
from pathlib import Path
from typing import Final, NoReturn

import msgspec

from folkmoot.engine.home.config import Config
from folkmoot.runtime.hosting.lost_rooms import LOST_EXIT_CODE
from folkmoot.runtime.hosting.messages import (
    MAX_MESSAGE_BYTES,
    AllFound,
    CreateRoom,
    KillRoom,
    LauncherReport,
    LauncherRequest,
    ListRooms,
    RemoveRoom,
    RoomCreated,
    RoomEnded,
    RoomFound,
    RoomRemoved,
    StartRoom,
    create_socket_pair,
)
from folkmoot.runtime.hosting.privileges import become_user
from folkmoot.runtime.hosting.room_certificate import RoomCertificate
from folkmoot.runtime.hosting.room_homes import RoomHomes
from folkmoot.runtime.hosting.wake_record import WakeRecord, load_wake_record
from folkmoot.support.program_copy import copy_program

log: Final = logging.getLogger("folkmoot.hosting")
_END_SECONDS: Final = 20.0
"""The time, in seconds, that the processes of hosted councils have to end after the host has ended."""
_OOM_SCORE: Final = b"500"
"""The number added to the OOM score of a hosted council's process.

If memory runs out, Linux then kills such processes before the host.
"""


class RoomLauncher:
    """Starts and ends the processes of hosted councils.

    requests: the socket on which the requests of the gateway process arrive.
    """

    def __init__(self, requests: socket.socket, homes: RoomHomes, certificate: RoomCertificate) -> None:
        self._requests = requests
        self._homes = homes
        self._certificate = certificate
        self._running: dict[int, str] = {}
        """Process id -> label of the hosted council that it runs."""
        self._waiting: dict[str, tuple[StartRoom, socket.socket]] = {}
        """Hosted councils to start as soon as their previous process has ended, by label."""

    def serve(self) -> None:
        """Answer requests until the gateway process has ended, and then wait for all hosted councils to end."""
        wakeup_reader, wakeup_writer = socket.socketpair()
        wakeup_writer.setblocking(False)
        signal.set_wakeup_fd(wakeup_writer.fileno(), warn_on_full_buffer=False)
        signal.signal(signal.SIGCHLD, lambda *_: None)
        with selectors.DefaultSelector() as selector:
            selector.register(self._requests, selectors.EVENT_READ)
            selector.register(wakeup_reader, selectors.EVENT_READ)
            deadline: float | None = None
            while deadline is None or (self._running and time.monotonic() < deadline):
                for key, _ in selector.select(None if deadline is None else 1.0):
                    if key.fileobj is wakeup_reader:
                        wakeup_reader.recv(1000)
                        self._reap()
                    elif not self._handle_request():
                        deadline = time.monotonic() + _END_SECONDS
                        selector.unregister(self._requests)
        for pid in self._running:
            os.kill(pid, signal.SIGKILL)

    def _handle_request(self) -> bool:
        """Answer one request of the gateway process, such as to start a hosted council.

        Return False if the gateway process has ended.
        """
        try:
            data, files, _, _ = socket.recv_fds(self._requests, MAX_MESSAGE_BYTES, 1)
        except ConnectionResetError:  # The gateway has ended without reading the last reports.
            return False
        if not data:
            return False
        request: LauncherRequest = msgspec.json.decode(data, type=LauncherRequest)
        match request:
            case StartRoom(label):
                self._waiting[label] = request, socket.socket(fileno=files[0])
                if label not in self._running.values():
                    self._start(label)
            case CreateRoom(label):
                try:
                    self._report(RoomCreated(label, self._homes.create(label)))
                except OSError as error:
                    self._report(RoomCreated(label, error=str(error.strerror)))
            case RemoveRoom(label, purge):
                try:
                    if purge:
                        self._homes.purge(label)
                    else:
                        self._homes.mark_deleted(label)
                    self._report(RoomRemoved(label))
                except OSError as error:
                    self._report(RoomRemoved(label, str(error.strerror)))
            case KillRoom(label):
                for pid in [pid for pid, room in self._running.items() if room == label]:
                    os.kill(pid, signal.SIGKILL)
            case ListRooms():
                for label in self._homes.list_labels():
                    try:
                        user = self._homes.assign_user(label)
                    except OSError as error:  # The other councils can still start.
                        log.error("The room %s cannot be used: %s", label, error)
                        continue
                    home = self._homes.get_path(label)
                    # Without a record it starts at once, which shows whether it is lost.
                    wake = load_wake_record(home) if os.path.exists(Config(home).database_path) else None
                    self._report(RoomFound(label, wake, user))
                self._report(AllFound(self._homes.problem, self._homes.list_half_deleted()))
        return True

    def _report(self, report: LauncherReport) -> None:
        with contextlib.suppress(BrokenPipeError, ConnectionResetError):  # The gateway has ended.
            self._requests.sendall(msgspec.json.encode(report))

    def _reap(self) -> None:
        """Report the hosted councils whose processes have ended.

        If a new process was requested for one of them meanwhile, start it.
        """
        while self._running:
            pid, status = os.waitpid(-1, os.WNOHANG)
            if not pid:
                return
            label = self._running.pop(pid)
            wake = load_wake_record(self._homes.get_path(label))
            if status and wake is not None:  # On a full disk, the record is that of an earlier run.
                wake = WakeRecord(running=True, count=wake.count)
            self._report(RoomEnded(label, wake, os.waitstatus_to_exitcode(status) == LOST_EXIT_CODE))
            if label in self._waiting:
                self._start(label)

    def _start(self, label: str) -> None:
        """Fork the process of a hosted council.

        label: the council's subdomain.
        """
        request, channel = self._waiting.pop(label)
        with channel:
            try:
                self._homes.close_other_files()
                user = self._homes.assign_user(label)
                self._certificate.refresh()
                pid = os.fork()
            except OSError as error:
                log.error("The room %s cannot start: %s", label, error)
                is_lost = request.was_founded and not os.path.exists(self._homes.get_path(label))
                self._report(RoomEnded(label, None, is_lost))
                return
            if pid == 0:
                self._run_room_and_exit(request, channel, user)
            self._running[pid] = label

    def _run_room_and_exit(self, request: StartRoom, channel: socket.socket, user: int) -> NoReturn:
        """Run a hosted council in this process, which was just forked, and then exit.

        channel: the socket to the gateway process.
        user: the id of the council's Unix user.
        """
        code = 1
        try:
            signal.set_wakeup_fd(-1)
            signal.signal(signal.SIGCHLD, signal.SIG_DFL)
            _close_other_files(channel)
            with contextlib.suppress(OSError):  # A container may not allow this.
                Path("/proc/self/oom_score_adj").write_bytes(_OOM_SCORE)
            if user:
                become_user(user)
            from folkmoot.runtime.hosting.room_process import run_room

            code = run_room(self._homes.get_path(request.label), request, self._certificate.context, channel)
        except BaseException:  # noqa: BLE001  # Print any error, as the interpreter would.
            traceback.print_exc()
        finally:
            os._exit(code)


def _close_other_files(channel: socket.socket) -> None:
    """Close all files that a new process has inherited, except its standard streams and `channel`."""
    for name in os.listdir("/proc/self/fd"):
        if (descriptor := int(name)) > 2 and descriptor != channel.fileno():
            with contextlib.suppress(OSError):  # The descriptor that `listdir` used is closed already.
                os.close(descriptor)


def start_launcher(homes: RoomHomes, certificate: RoomCertificate) -> socket.socket:
    """Fork the process that starts hosted councils, and return the socket for requests to it.

    Call this before any thread or event loop starts, since a forked process has neither.

    homes: the data folders of hosted councils.
    """
    from folkmoot.runtime.hosting.preloading import preload_modules, rehearse_room

    preload_modules()
    gc.freeze()
    ours, theirs = create_socket_pair()
    if os.fork():
        theirs.close()
        return ours
    try:
        ours.close()
        os.umask(0o077)
        os.setsid()  # Ctrl-C must reach only the gateway, which then ends the hosted councils.
        # systemd sends SIGTERM to all processes, but this one has to end last.
        signal.signal(signal.SIGTERM, signal.SIG_IGN)
        copy_program()  # All hosted councils share this copy.
        with contextlib.suppress(OSError):  # If this fails, hosted councils only start more slowly.
            rehearse_room(certificate.context)
        RoomLauncher(theirs, homes, certificate).serve()
    except BaseException:  # noqa: BLE001  # Print any error, as the interpreter would.
        traceback.print_exc()
    finally:
        os._exit(0)
