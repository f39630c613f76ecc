"""Find out which accounts can use a file on Windows, which has access control lists instead of modes."""

import ctypes
import os
import struct
import sys
from collections.abc import Iterator
from ctypes import byref, c_void_p
from functools import cache
from pathlib import Path
from typing import Final

from folkmoot.errors import Refused
from folkmoot.support.system import windows
from folkmoot.support.system.shell import quote_argument

assert sys.platform == "win32"

_EVERYONE: Final = "S-1-1-0"
_TRUSTED: Final = frozenset({"S-1-5-18", "S-1-5-32-544", "S-1-3-0", "S-1-3-4"})
"""The system and the administrators, who can take any file, as root can, and two placeholders for a file's owner."""
_APP_PREFIX: Final = "S-1-15-"
"""Rights of sandboxed apps apply only if the app's user has them too."""
_HARMLESS_RIGHTS: Final = 0x0012_00A8  # SYNCHRONIZE, READ_CONTROL, FILE_READ_ATTRIBUTES, FILE_TRAVERSE, FILE_READ_EA
_ALLOWING_TYPES: Final = (0, 9)  # ACCESS_ALLOWED_ACE_TYPE, and the same with a condition
_SE_FILE_OBJECT = 1
_OWNER_AND_DACL = 5
_SDDL_REVISION = 1


@cache
def get_own_account() -> str:
    """Return the security identifier of this program's user."""
    return windows.read_account(os.getpid())


def create_folder(path: Path) -> None:
    """Create a folder whose contents only this user, the system and administrators can use, or raise `OSError`."""
    # `os.mkdir` ignores the mode before Python 3.11.10 and 3.12.4. Later it names only the owner, which in an
    # administrator's terminal is not the user.
    rules = "D:P" + "".join(f"(A;OICI;FA;;;{account})" for account in (get_own_account(), "SY", "BA"))
    descriptor = c_void_p()
    parse = windows.security.ConvertStringSecurityDescriptorToSecurityDescriptorW
    windows.check_call(parse(rules, _SDDL_REVISION, byref(descriptor), None))
    try:
        layout = struct.Struct("IPi0P")  # SECURITY_ATTRIBUTES
        windows.check_call(
            windows.kernel.CreateDirectoryW(str(path), layout.pack(layout.size, descriptor.value, False))
        )
    finally:
        windows.kernel.LocalFree(descriptor)


def check_private(path: Path) -> None:
    """Raise `Refused` if other users have access to a path, and `OSError` if its permissions cannot be read."""
    if others := list_other_accounts(path):
        own = f'"*{get_own_account()}:{"(OI)(CI)" if path.is_dir() else ""}F"'
        removed = " ".join(f"*{account}" for account in others)
        raise Refused(
            "private-mode",
            f"Other users of this computer could read or change {path}, so Folkmoot does not use it. "
            "Keep Folkmoot's data in a new folder on this computer's own disk (MOOT_HOME). Or, if this is yours and only "
            f"Folkmoot uses it, type: icacls {quote_argument(str(path))} /inheritance:r /grant:r {own} /remove:g {removed}",
        )


def list_other_accounts(path: Path) -> list[str]:
    """Return the other users and groups that own a path, or may read or change it or new files in it.

    Raise `OSError` if its permissions cannot be read.
    """
    owner = c_void_p()
    rules = c_void_p()
    descriptor = c_void_p()
    if error := windows.security.GetNamedSecurityInfoW(
        str(path), _SE_FILE_OBJECT, _OWNER_AND_DACL, byref(owner), None, byref(rules), None, byref(descriptor)
    ):
        raise ctypes.WinError(error)
    try:
        if not owner.value or not rules.value:  # The disk has no permissions, like most USB sticks.
            return [_EVERYONE]
        accounts = {windows.format_account(owner.value), *_list_allowed_accounts(rules.value)}
    finally:
        windows.kernel.LocalFree(descriptor)
    return sorted(one for one in accounts - _TRUSTED - {get_own_account()} if not one.startswith(_APP_PREFIX))


def _list_allowed_accounts(address: int) -> Iterator[str]:
    """Yield the accounts to which the ACL at this address grants access.
    Denials are ignored, which is the safe side.
    """
    (count,) = struct.unpack("4xH2x", ctypes.string_at(address, 8))
    address += 8
    for _ in range(count):
        kind, size, rights = struct.unpack("BxHI", ctypes.string_at(address, 8))
        if kind in _ALLOWING_TYPES and rights & ~_HARMLESS_RIGHTS:
            yield windows.format_account(address + 8)
        address += size
