"""The calls to Windows that Python's own library lacks. Use them through `folkmoot.support.system`."""

import ctypes
import errno
import msvcrt
import os
import signal
import socket
import struct
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from ctypes import byref, wintypes
from ctypes.wintypes import DWORD, HANDLE
from ipaddress import ip_address
from pathlib import Path
from typing import Any, Final

assert sys.platform == "win32"

kernel: Final = ctypes.WinDLL("kernel32", use_last_error=True)
security: Final = ctypes.WinDLL("advapi32", use_last_error=True)
for _function in (kernel.CreateFileW, kernel.CreateEventW, kernel.OpenEventW, kernel.OpenProcess):
    _function.restype = HANDLE
kernel.GetTickCount64.restype = ctypes.c_uint64

_LOCKED_BYTE: Final = 1 << 30
"""Windows lets no one else read locked bytes, so the lock is on one far beyond the end of the file."""
_LOCKFILE_FAIL_IMMEDIATELY = 1
_LOCKFILE_EXCLUSIVE_LOCK = 2
_ERROR_SHARING_VIOLATION = 32
_ERROR_LOCK_VIOLATION = 33
_ERROR_INSUFFICIENT_BUFFER = 122
_DELETE = 0x1_0000
_GENERIC_WRITE = 0x4000_0000
_FILE_READ_ATTRIBUTES = 0x80
_FILE_SHARE_ALL = 7
_OPEN_EXISTING = 3
_FILE_FLAG_BACKUP_SEMANTICS = 0x0200_0000
_EVENT_MODIFY_STATE = 2
_INFINITE = 0xFFFF_FFFF
_PROCESS_QUERY_LIMITED_INFORMATION = 0x1000
_TOKEN_QUERY = 8
_TOKEN_USER = 1
_TCP_TABLE_OWNER_PID_CONNECTIONS = 4
_TCP_ESTABLISHED = 5
_WM_ENDSESSION = 0x16
_GWLP_WNDPROC = -4


def check_call(succeeded: object) -> None:
    """Raise the `OSError` of the last call to `kernel` or `security`, unless it succeeded."""
    if not succeeded:
        raise ctypes.WinError(ctypes.get_last_error())


@contextmanager
def _own_handle(value: int | None) -> Iterator[HANDLE]:
    """Yield the handle that a call has just returned, and close it afterwards. Raise `OSError` if the call failed."""
    check_call(value not in (None, HANDLE(-1).value))
    try:
        yield HANDLE(value)
    finally:
        kernel.CloseHandle(HANDLE(value))


def _open_path(path: Path, access: int) -> int:
    flags = _FILE_FLAG_BACKUP_SEMANTICS  # Folders open only with this.
    return int(kernel.CreateFileW(str(path), access, _FILE_SHARE_ALL, None, _OPEN_EXISTING, flags, None))


def read_uptime() -> int:
    """Return how long this computer has been running, in ms, including sleep and hibernation."""
    return int(kernel.GetTickCount64())


def read_time_awake() -> int:
    """Return how long this computer has been running, in ms, without sleep and hibernation."""
    ticks = ctypes.c_uint64()  # of 100 ns
    check_call(kernel.QueryUnbiasedInterruptTime(byref(ticks)))
    return ticks.value // 10_000


def _locate_lock() -> "ctypes.Array[ctypes.c_char]":
    return ctypes.create_string_buffer(struct.pack("PPIIP", 0, 0, _LOCKED_BYTE, 0, 0))  # OVERLAPPED


def unlock_file(descriptor: int) -> None:
    """Release the lock of an open file, if it has one. If that fails, closing the file still releases it."""
    kernel.UnlockFileEx(HANDLE(msvcrt.get_osfhandle(descriptor)), 0, 1, 0, _locate_lock())


def lock_file(descriptor: int, *, shared: bool, wait: bool) -> None:
    """Lock an open file until it is closed. Raise `BlockingIOError` if another lock is in the way."""
    flags = (0 if shared else _LOCKFILE_EXCLUSIVE_LOCK) | (0 if wait else _LOCKFILE_FAIL_IMMEDIATELY)
    locked = kernel.LockFileEx(HANDLE(msvcrt.get_osfhandle(descriptor)), flags, 0, 1, 0, _locate_lock())
    if not locked and ctypes.get_last_error() == _ERROR_LOCK_VIOLATION:
        raise BlockingIOError(errno.EAGAIN, "The file is locked")
    check_call(locked)


def flush_folder(folder: Path) -> None:
    """Ask that the names in a folder be written to disk. Raise `OSError` if the disk or its permissions prevent it."""
    with _own_handle(_open_path(folder, _GENERIC_WRITE)) as handle:
        check_call(kernel.FlushFileBuffers(handle))


def is_held_open(file: Path) -> bool:
    """Return whether a program has opened a file without allowing others to rename or delete it."""
    try:
        with _own_handle(_open_path(file, _DELETE)):
            return False
    except OSError as error:
        return error.winerror == _ERROR_SHARING_VIOLATION


def read_change_time(path: Path) -> int:
    """Return when a file or its attributes last changed, in units of 100 ns. FAT only knows the last write."""
    info = (ctypes.c_int64 * 5)()  # FILE_BASIC_INFO: created, read, written, changed, attributes
    with _own_handle(_open_path(path, _FILE_READ_ATTRIBUTES)) as handle:
        check_call(kernel.GetFileInformationByHandleEx(handle, 0, info, ctypes.sizeof(info)))
    return int(info[3] or info[2])


def _name_stop_event(process: int, home: Path) -> str:
    return f"Global\\folkmoot-stop-{process}-{home.stat().st_ino}"


def request_stop(process: int, home: Path) -> bool:
    """Ask the node of a data folder to stop. Return False if no such process of this user runs on this computer."""
    try:
        with _own_handle(kernel.OpenEventW(_EVENT_MODIFY_STATE, False, _name_stop_event(process, home))) as event:
            return bool(kernel.SetEvent(event))
    except OSError:
        return False


def forward_stop_requests(home: Path) -> None:
    """Raise SIGTERM in this process on `request_stop`, and when the user signs out or shuts the computer down."""
    event = HANDLE(kernel.CreateEventW(None, False, False, _name_stop_event(os.getpid(), home)))
    check_call(event)

    def wait_for_requests() -> None:
        while kernel.WaitForSingleObject(event, DWORD(_INFINITE)) == 0:
            signal.raise_signal(signal.SIGTERM)

    for task in (wait_for_requests, _wait_for_end_of_session):
        threading.Thread(target=task, daemon=True).start()


def _wait_for_end_of_session() -> None:
    """Run a hidden window, since only windows are told that the session ends."""
    user = ctypes.WinDLL("user32")
    arguments = (wintypes.HWND, wintypes.UINT, wintypes.WPARAM, wintypes.LPARAM)
    user.DefWindowProcW.argtypes = arguments
    user.DefWindowProcW.restype = wintypes.LPARAM
    user.CreateWindowExW.restype = wintypes.HWND

    def handle_message(window: int, message: int, first: int, second: int) -> int:
        if message == _WM_ENDSESSION and first:
            signal.raise_signal(signal.SIGTERM)
            threading.main_thread().join()  # Windows may end the process as soon as this function returns.
        return int(user.DefWindowProcW(window, message, first, second))

    procedure = ctypes.WINFUNCTYPE(wintypes.LPARAM, *arguments)(handle_message)
    if window := user.CreateWindowExW(0, "STATIC", "Folkmoot", 0, 0, 0, 0, 0, None, None, None, None):
        user.SetWindowLongPtrW(wintypes.HWND(window), _GWLP_WNDPROC, procedure)
        message = wintypes.MSG()
        while user.GetMessageW(byref(message), None, 0, 0) > 0:
            user.DispatchMessageW(byref(message))


def is_own_connection(client: tuple[str, int], server: tuple[str, int]) -> bool:
    """Return whether a program of this process's user has connected from `client` to `server`."""
    wanted = [(ip_address(host).packed, socket.htons(port)) for host, port in (client, server)]
    try:
        process = next((process for ends, process in _list_connections() if ends == wanted), None)
        return process is not None and read_account(process) == read_account(os.getpid())
    except OSError:  # The process has ended, or is another user's.
        return False


def _list_connections() -> Iterator[tuple[list[tuple[bytes, int]], int]]:
    """Yield both ends and the process id of each established TCP connection. Ports are in network byte order."""
    for state, here, port, there, other_port, process in _read_tcp_table(socket.AF_INET, "I4sH2x4sH2xI"):
        if state == _TCP_ESTABLISHED:
            yield [(here, port), (there, other_port)], process
    for here, port, there, other_port, state, process in _read_tcp_table(socket.AF_INET6, "16s4xH2x16s4xH2xII"):
        if state == _TCP_ESTABLISHED:
            yield [(here, port), (there, other_port)], process


def _read_tcp_table(family: int, row: str) -> Iterator[tuple[Any, ...]]:
    read = ctypes.WinDLL("iphlpapi").GetExtendedTcpTable
    size = DWORD(1 << 16)
    while True:
        table = ctypes.create_string_buffer(size.value)
        result = read(table, byref(size), False, int(family), _TCP_TABLE_OWNER_PID_CONNECTIONS, 0)
        if result == 0:
            return struct.iter_unpack(row, table.raw[4 : 4 + DWORD.from_buffer(table).value * struct.calcsize(row)])
        if result != _ERROR_INSUFFICIENT_BUFFER:
            raise ctypes.WinError(result)


def read_account(process: int) -> str:
    """Return the security identifier of the user who runs a process. Raise `OSError` if it may not be inspected."""
    token = HANDLE()
    with _own_handle(kernel.OpenProcess(_PROCESS_QUERY_LIMITED_INFORMATION, False, process)) as handle:
        check_call(security.OpenProcessToken(handle, _TOKEN_QUERY, byref(token)))
    info = ctypes.create_string_buffer(256)
    with _own_handle(token.value):
        check_call(security.GetTokenInformation(token, _TOKEN_USER, info, len(info), byref(DWORD())))
    return format_account(struct.unpack_from("P", info)[0])


def format_account(address: int) -> str:
    """Return the security identifier at a memory address as text, such as `S-1-5-18`."""
    text = ctypes.c_wchar_p()
    check_call(security.ConvertSidToStringSidW(ctypes.c_void_p(address), byref(text)))
    try:
        return str(text.value)
    finally:
        kernel.LocalFree(text)
