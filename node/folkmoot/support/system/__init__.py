"""What differs between Linux, macOS and Windows.

Only this package imports `fcntl` and `termios`, or calls Windows directly.

What exists only on Linux has modules of its own, which report when it is missing: systemd, the kernel's keyring, the
router's hardware address, and hosting.
"""

import errno
import os
import signal
import socket
import sys
import time
from contextlib import suppress
from ipaddress import ip_address
from pathlib import Path
from typing import Any, BinaryIO, Final

from folkmoot.errors import Refused

if sys.platform == "win32":
    from folkmoot.support.system import windows, windows_permissions

IS_WINDOWS: Final = sys.platform == "win32"
DETACHED: Final[dict[str, Any]] = {"creationflags": 0x0800_0200} if IS_WINDOWS else {"start_new_session": True}
"""The arguments of `Popen` for a process that outlives its terminal.

On Windows they are CREATE_NO_WINDOW and CREATE_NEW_PROCESS_GROUP.
With DETACHED_PROCESS, each child would open a window.
"""
_OPEN_FILES: Final = 4096
_WINDOWS_USER: Final = 1
_BUSY_FILE_PAUSES: Final = (0.01, 0.05, 0.1, 0.3, 0.5, 1.0) if IS_WINDOWS else ()  # s
_PROCESSES: Final = Path("/proc")
_IPV4_MAPPED_PREFIX: Final = "0000000000000000FFFF0000"
"""Linux's prefix for an IPv4 address, if a program uses it as an IPv6 address."""
_NO_FULL_SYNC_ERRORS: Final = (errno.ENOTSUP, errno.ENOTTY, errno.EINVAL)

Endpoint = tuple[str, int]
"""One end of a TCP connection: an IP address and a port."""


def _is_linux() -> bool:
    return sys.platform == "linux"


def refuse_on_windows(action: str, advice: str) -> None:
    """On Windows, raise `Refused` to say that Folkmoot cannot do `action` there, and what to do instead."""
    if IS_WINDOWS:
        raise Refused("system", f"On Windows, Folkmoot cannot {action}, so {advice}.")


def check_hosting_support() -> None:
    """Raise `Refused` unless this system can host councils, which Linux's capabilities keep apart."""
    if not _is_linux():
        raise Refused("system", "Only a server with Linux can host councils. Remove 'rooms' from settings.toml.")


def may_lose_local_network(process: int) -> bool:
    """Return whether the system may keep the process with this id from connecting to the local network.

    macOS 15 and later allow that to what runs in a terminal (Apple's TN3179), but not reliably to a detached process.
    """
    with suppress(ProcessLookupError, PermissionError):
        return sys.platform == "darwin" and os.getsid(process) == process
    return False


def read_wall_clock() -> int:
    """Return this computer's time, in ms since 1970."""
    return time.time_ns() // 1_000_000


def read_steady_clock() -> int:
    """Return how long this computer has been running, in ms, including sleep.

    Setting the clock does not change this.
    """
    if sys.platform == "win32":
        return windows.read_uptime()
    # On macOS, CLOCK_MONOTONIC includes sleep. On Linux it does not.
    return time.clock_gettime_ns(getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC)) // 1_000_000


def read_run_clock() -> int:
    """Return the time, in ms, of a clock that cannot be set, and that stands still while the computer sleeps."""
    if sys.platform == "win32":  # There, `time.monotonic` includes sleep.
        return windows.read_time_awake()
    return time.monotonic_ns() // 1_000_000


def has_all_root_certificates() -> bool:
    """Return whether Python sees every certificate authority that the system trusts.

    Windows fetches most of them only when one of its own programs needs them. On macOS, Python reads no keychain.
    """
    return sys.platform not in ("win32", "darwin")


def raise_open_file_limit() -> None:
    """Let this process open enough files and connections for a node, as far as allowed. macOS starts with 256."""
    if sys.platform != "win32":
        import resource

        soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
        wanted = _OPEN_FILES if hard == resource.RLIM_INFINITY else min(_OPEN_FILES, hard)
        if 0 <= soft < wanted:
            with suppress(OSError, ValueError):  # A sandbox may forbid this, and a small council needs no more.
                resource.setrlimit(resource.RLIMIT_NOFILE, (wanted, hard))


def limit_own_memory(max_bytes: int) -> None:
    """On Linux, limit the memory of this process and of each child, and make them the first to end if it runs out."""
    if sys.platform == "linux":
        import resource

        soft, hard = resource.getrlimit(resource.RLIMIT_DATA)
        if not 0 <= soft < max_bytes:
            resource.setrlimit(resource.RLIMIT_DATA, (max_bytes, hard))
        resource.setrlimit(resource.RLIMIT_CORE, (0, 0))  # Some libraries abort at the limit.
        with suppress(OSError):  # A sandbox may forbid this, and the limit still holds.
            (_PROCESSES / "self" / "oom_score_adj").write_text("1000")


def unlock_before_closing(file: int | BinaryIO) -> None:
    """Make sure that the lock of a file, if any, ends when it is closed next. Windows may otherwise keep it a while."""
    if sys.platform == "win32":
        windows.unlock_file(file if isinstance(file, int) else file.fileno())


def lock_file(file: int | BinaryIO, *, shared: bool = False, wait: bool = False) -> None:
    """Lock an open file, or a folder from `open_folder`, until it is closed.

    Raise `BlockingIOError` if another lock is in the way, unless `wait` is set, and `OSError` if the disk has no locks.
    """
    if sys.platform == "win32":
        return windows.lock_file(file if isinstance(file, int) else file.fileno(), shared=shared, wait=wait)
    import fcntl

    fcntl.flock(file, (fcntl.LOCK_SH if shared else fcntl.LOCK_EX) | (0 if wait else fcntl.LOCK_NB))


def sync_file(descriptor: int) -> None:
    """Wait until an open file or folder is on disk. Raise `OSError` if that fails."""
    if sys.platform == "darwin":
        import fcntl

        try:
            fcntl.fcntl(descriptor, fcntl.F_FULLFSYNC)  # There, `fsync` leaves the data in the drive's own cache.
            return
        except OSError as error:
            if error.errno not in _NO_FULL_SYNC_ERRORS:  # Network disks only have `fsync`.
                raise
    os.fsync(descriptor)


def open_folder(folder: Path) -> int:
    """Return a descriptor with which `lock_file` locks a folder. Raise `OSError` if that fails."""
    if sys.platform == "win32":  # Only files can be locked. This one is deleted when the last process closes it.
        return os.open(folder / ".folkmoot-lock", os.O_RDWR | os.O_CREAT | os.O_TEMPORARY)
    return os.open(folder, os.O_RDONLY | os.O_DIRECTORY)


def sync_names(folder: Path) -> None:
    """Wait until the names in a folder are on disk. Raise `OSError` if that fails. Windows does not promise this."""
    if sys.platform == "win32":
        with suppress(OSError):
            windows.flush_folder(folder)
        return
    descriptor = open_folder(folder)
    try:
        sync_file(descriptor)
    finally:
        os.close(descriptor)


def move_into_place(new: Path, path: Path) -> None:
    """Rename `new` to `path`, which may exist. On Windows, wait up to two seconds for readers and virus scanners."""
    for pause in _BUSY_FILE_PAUSES:
        with suppress(PermissionError):
            new.replace(path)
            return
        time.sleep(pause)
    new.replace(path)


def is_held_open(file: str) -> bool:
    """Return whether a file cannot be renamed because a program has it open, which happens only on Windows."""
    if sys.platform == "win32":
        return windows.is_held_open(Path(file))
    return False


def read_change_stamp(path: Path) -> int:
    """Return a number that changes whenever a file does. On Windows, `st_ctime` is the time of its creation."""
    if sys.platform == "win32":
        return windows.read_change_time(path)
    return path.stat().st_ctime_ns


def read_mode(path: Path) -> int:
    """Return the mode of a file or folder. On Windows it is always private: use `check_access_list` too."""
    mode = path.stat().st_mode
    return mode & ~0o077 if IS_WINDOWS else mode


def check_access_list(path: Path) -> None:
    """On Windows, raise `Refused` if other users have access to a path, and `OSError` if that cannot be found out."""
    if sys.platform == "win32":
        windows_permissions.check_private(path)


def create_private_folder(path: Path) -> None:
    """Create a folder that only this user can open, unless it exists. Raise `OSError` if that fails."""
    if sys.platform == "win32":
        with suppress(FileExistsError):  # The call below tells a folder from a file.
            windows_permissions.create_folder(path)
    path.mkdir(mode=0o700, exist_ok=True)


def get_user() -> int:
    """Return the id of this program's user. On Windows it is a fixed number, and not root's."""
    if sys.platform == "win32":
        return _WINDOWS_USER
    return os.geteuid()


def reserve_address(listener: socket.socket) -> None:
    """Let a socket bind a port that was just closed, but none in use. On Windows, SO_REUSEADDR would allow both."""
    listener.setsockopt(socket.SOL_SOCKET, getattr(socket, "SO_EXCLUSIVEADDRUSE", socket.SO_REUSEADDR), 1)


def list_stop_signals() -> list[signal.Signals]:
    """Return the signals, apart from Ctrl+C, that ask a program to end. Under nohup, SIGHUP has to stay ignored."""
    hangup = signal.Signals["SIGBREAK" if IS_WINDOWS else "SIGHUP"]
    return [signal.SIGTERM, *([] if signal.getsignal(hangup) is signal.SIG_IGN else [hangup])]


def accept_stop_requests(home: Path) -> None:
    """Let `request_stop` reach this process, which runs the node of the data folder `home`, as SIGTERM."""
    if sys.platform == "win32":
        windows.forward_stop_requests(home)


def request_stop(process: int, lock: Path) -> bool:
    """Ask the node that holds a lock file to stop. Return False if it is not the process with this id here."""
    if sys.platform == "win32":  # There, `os.kill` would end the process at once.
        return windows.request_stop(process, lock.parent)
    if not has_file_open(process, lock):
        return False
    with suppress(ProcessLookupError):  # The node may have just exited.
        os.kill(process, signal.SIGTERM)
    return True


def has_terminal() -> bool:
    """Return whether there is a terminal to ask for a passphrase, even if stdin is a file, such as an invitation."""
    try:
        os.close(os.open("CONIN$" if IS_WINDOWS else "/dev/tty", os.O_RDWR | getattr(os, "O_NOCTTY", 0)))
    except OSError:
        return False
    return True


def enlarge_pipe(descriptor: int, size: int) -> None:
    """Let a pipe hold `size` bytes, if the system allows that. Linux limits the total for each user."""
    if sys.platform == "linux":
        import fcntl

        with suppress(OSError):
            fcntl.fcntl(descriptor, fcntl.F_SETPIPE_SZ, size)


def count_typed_bytes() -> int:
    """Return how many bytes were typed at the terminal and not read yet, or 0 if there is no terminal."""
    if sys.platform == "win32":
        return 0  # There, early input is neither shown nor discarded.
    import fcntl
    import termios

    waiting = bytearray(4)
    with suppress(OSError), open("/dev/tty", "rb", buffering=0) as terminal:
        fcntl.ioctl(terminal, termios.FIONREAD, waiting)
    return int.from_bytes(waiting, sys.byteorder)


def wait_for_typed_input(seconds: float) -> bool:
    """Return whether someone answers at the terminal within `seconds`. The input stays unread."""
    if sys.platform == "win32":
        import msvcrt

        deadline = time.monotonic() + seconds
        while not msvcrt.kbhit() and time.monotonic() < deadline:
            time.sleep(0.05)  # `select` takes only sockets there.
        return bool(msvcrt.kbhit())
    import select

    return bool(select.select([sys.stdin], [], [], seconds)[0])


def discard_typed_input() -> None:
    """Discard what was typed at the terminal and not read yet. Do nothing if stdin is no terminal."""
    if sys.platform == "win32":
        import msvcrt

        while msvcrt.kbhit():
            msvcrt.getwch()
    else:
        import termios

        with suppress(OSError, termios.error):
            termios.tcflush(sys.stdin, termios.TCIFLUSH)


def read_parent_command() -> list[str]:
    """Return the command line of the parent process, or an empty list if it is unreadable or belongs to another job.

    An interactive shell gives each typed command a job (a process group) of its own. Windows has no such sign, so
    the list is always empty there.
    """
    if sys.platform == "win32":
        return []
    parent = os.getppid()
    try:
        if os.getpgid(parent) != os.getpgrp():
            return []
    except OSError:
        return []
    import psutil  # Typed commands have returned by now, and are spared this import.

    try:
        return list(psutil.Process(parent).cmdline())
    except psutil.Error:
        return []


def has_file_open(process: int, file: Path) -> bool:
    """Return whether the process with this id has `file` open. False if it has ended, or may not be inspected."""
    if _is_linux():
        # psutil lists nothing if one file is in a folder that is closed to this user, such as a log that root opened.
        opened = list((_PROCESSES / str(process) / "fd").glob("*"))
    else:
        import psutil

        try:
            opened = [Path(entry.path) for entry in psutil.Process(process).open_files()]
        except psutil.Error:
            return False
    for path in opened:
        with suppress(OSError):  # The file may have been closed or deleted since.
            if path.samefile(file):
                return True
    return False


def find_connection_user(client: Endpoint, server: Endpoint) -> int | None:
    """Return the id of the local user whose program has connected from `client` to `server`, or None if there is none.

    On macOS and Windows, the result is this program's user or None.
    """
    if sys.platform == "win32":
        return get_user() if windows.is_own_connection(client, server) else None
    if not _is_linux():
        return get_user() if _is_own_connection(client, server) else None
    endpoints = [_format_endpoint(*client), _format_endpoint(*server)]
    mapped = [_IPV4_MAPPED_PREFIX + endpoint for endpoint in endpoints]
    for table in ("tcp", "tcp6"):
        with suppress(FileNotFoundError):  # The second table is missing without IPv6.
            for line in (_PROCESSES / "self" / "net" / table).read_text().splitlines()[1:]:
                fields = line.split()
                # The kernel lists a closed connection as root's, without an inode.
                if fields[1:3] in (endpoints, mapped) and fields[9] != "0":
                    return int(fields[7])
    return None


def _format_endpoint(host: str, port: int) -> str:
    """Return one end of a connection in Linux's notation: each group of four bytes is a number in native byte order."""
    raw = ip_address(host).packed
    words = (int.from_bytes(raw[offset : offset + 4], sys.byteorder) for offset in range(0, len(raw), 4))
    return "".join(f"{word:08X}" for word in words) + f":{port:04X}"


def _is_own_connection(client: Endpoint, server: Endpoint) -> bool:
    import psutil

    for process in psutil.process_iter():
        with suppress(psutil.Error):  # The process has ended, or is protected.
            if process.uids().effective != get_user():
                continue
            for connection in process.net_connections("tcp"):
                ends = [
                    (end.ip.removeprefix("::ffff:"), end.port) for end in (connection.laddr, connection.raddr) if end
                ]
                if ends == [client, server]:
                    return True
    return False
