"""Use the keyring of the Linux kernel, which keeps secrets for one user and for a limited time, in memory only.

The C library has no functions for it, so this module makes the system calls itself; see keyrings(7), add_key(2) and
keyctl(2).
"""

import ctypes
import platform
import sys
from functools import cache
from typing import Final

_CALLS_64_BIT: Final = {"x86_64": (248, 250), "aarch64": (217, 219), "riscv64": (217, 219)}
_CALLS_32_BIT: Final = {
    "x86_64": (286, 288),
    "i686": (286, 288),
    "aarch64": (309, 311),
    "armv7l": (309, 311),
    "armv6l": (309, 311),
}
"""Machine type -> the numbers of the system calls add_key and keyctl, for 64-bit and 32-bit programs."""
_USER_KEYRING: Final = -4
"""The keyring that all sessions of one user share."""
_SET_PERMISSIONS: Final = 5
_SEARCH: Final = 10
_READ: Final = 11
_SET_TIMEOUT: Final = 15
_INVALIDATE: Final = 21
_OWNER_PERMISSIONS: Final = 0x3F3F0000
_MAX_SECRET_BYTES: Final = 4096


@cache
def _get_call_numbers() -> tuple[int, int] | None:
    """Return the numbers of the system calls add_key and keyctl, or None if this system has no such keyring."""
    by_machine = _CALLS_64_BIT if sys.maxsize > 1 << 32 else _CALLS_32_BIT
    return by_machine.get(platform.machine()) if sys.platform == "linux" else None


def is_supported() -> bool:
    """Return whether this kind of system has the keyring. A container may still forbid its use."""
    return _get_call_numbers() is not None


def _call_kernel(number: int, *args: int | bytes | ctypes.Array[ctypes.c_char]) -> int:
    """Make the system call `number` with the arguments `args`. Return its result, which is negative for an error."""
    syscall = ctypes.CDLL(None).syscall
    syscall.restype = ctypes.c_long
    return int(syscall(ctypes.c_long(number), *(ctypes.c_long(arg) if isinstance(arg, int) else arg for arg in args)))


def store_secret(name: str, secret: bytes, seconds: int) -> bool:
    """Store a secret for a number of seconds, replacing an earlier one with that name.

    Returns False if the system has no keyring for it.
    """
    if (calls := _get_call_numbers()) is None:
        return False
    add_key, keyctl = calls
    key = _call_kernel(add_key, b"user", name.encode(), secret, len(secret), _USER_KEYRING)
    if key < 0:
        return False
    if (
        _call_kernel(keyctl, _SET_TIMEOUT, key, seconds) == 0
        and _call_kernel(keyctl, _SET_PERMISSIONS, key, _OWNER_PERMISSIONS) == 0
        and find_secret(name) == secret
    ):
        return True
    _call_kernel(keyctl, _INVALIDATE, key)  # Otherwise the key would never expire, or would be unreadable.
    return False


def _find_key(name: str) -> int:
    calls = _get_call_numbers()
    return -1 if calls is None else _call_kernel(calls[1], _SEARCH, _USER_KEYRING, b"user", name.encode(), 0)


def find_secret(name: str) -> bytes | None:
    """Return the secret that was stored under a name, or None if there is none or it has expired."""
    calls = _get_call_numbers()
    key = _find_key(name)
    if calls is None or key < 0:
        return None
    buffer = ctypes.create_string_buffer(_MAX_SECRET_BYTES)
    size = _call_kernel(calls[1], _READ, key, buffer, _MAX_SECRET_BYTES)
    return buffer.raw[:size] if 0 <= size <= _MAX_SECRET_BYTES else None


def delete_secret(name: str) -> bool:
    """Delete the secret that was stored under a name. Returns False if there was none."""
    calls = _get_call_numbers()
    key = _find_key(name)
    return calls is not None and key >= 0 and _call_kernel(calls[1], _INVALIDATE, key) == 0
