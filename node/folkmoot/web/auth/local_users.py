"""Identify the local user who requests a page at `localhost`.

The kernel knows whose program is at the other end of a local connection. So no key is needed, which others could read
in the process list while a browser opens it. A request that a local web server or a tunnel forwards comes from that
program's own user, whatever its headers say. So a request also needs that user's pass (`local_pass.py`).
"""

import os
import re
import sys
from collections.abc import Mapping
from contextlib import suppress
from pathlib import Path
from typing import Any, Final

from folkmoot.support import private_files
from folkmoot.support.system import find_connection_user, get_user
from folkmoot.web.auth import local_pass

_FORWARDING_HEADERS: Final = frozenset({b"forwarded", b"via", b"x-real-ip"})
_FORWARDING_PREFIX: Final = b"x-forwarded-"
_ADMINISTRATOR_GROUPS: Final = frozenset({"sudo", "admin", "wheel", "folkmoot"})
"""Groups whose members administer the computer, or the council on it."""
_LOGIN_DEFS: Final = Path("/etc/login.defs")
_DEFAULT_FIRST_USER: Final = 1000
"""The lowest user id of a person, if the system does not define it."""
_SERVICE_USERS: Final = range(61_184, 65_536)
"""User ids that systemd assigns to services, including `nobody` (systemd's UIDS-GIDS.md)."""
_NO_LOGIN_SHELLS: Final = ("nologin", "false")


def is_forwarded(scope: Mapping[str, Any]) -> bool:
    """Return whether the headers of a request (ASGI) say that a web server has forwarded it."""
    return any(name in _FORWARDING_HEADERS or name.startswith(_FORWARDING_PREFIX) for name, _ in scope["headers"])


def has_pass(scope: Mapping[str, Any]) -> bool:
    """Return whether a request (ASGI) comes from a browser on this computer, of any user."""
    return not is_forwarded(scope) and _shows_pass(scope, find_sender(scope))


def find_request_user(scope: Mapping[str, Any]) -> int | None:
    """Return the id of the local user whose browser sends this request (ASGI). None unless it has her pass."""
    user = find_sender(scope)
    return user if _shows_pass(scope, user) else None


def _shows_pass(scope: Mapping[str, Any], user: int | None) -> bool:
    passes: local_pass.LocalPass | None = scope.get(local_pass.SCOPE_KEY)
    return passes is not None and passes.is_shown(scope, user)


def find_sender(scope: Mapping[str, Any]) -> int | None:
    """Return the id of the local user whose program sends this request (ASGI). Grant nothing on it: it may be a tunnel.

    None if the request says that it was forwarded, comes from another computer, or its sender has disconnected.
    """
    if is_forwarded(scope) or not scope.get("client") or not scope.get("server"):
        return None
    return find_connection_user(tuple(scope["client"][:2]), tuple(scope["server"][:2]))


def is_person(user: int | None) -> bool:
    """Return whether a user id belongs to a person with an account here, or to the node itself.

    Other services are excluded.
    """
    if user is None or user == get_user():
        return user is not None
    if sys.platform == "win32":  # No other user is ever found there.
        return False
    import pwd

    if user < _get_first_user() or user in _SERVICE_USERS:
        return False
    try:
        return Path(pwd.getpwuid(user).pw_shell).name not in _NO_LOGIN_SHELLS
    except KeyError:
        return False


def _get_first_user() -> int:
    with suppress(OSError):
        if match := re.search(r"^\s*UID_MIN\s+(\d+)", _LOGIN_DEFS.read_text(errors="replace"), re.MULTILINE):
            return int(match[1])
    return _DEFAULT_FIRST_USER


def is_administrator(user: int | None, folder: Path) -> bool:
    """Return whether a Unix user administers this computer.

    Administrators are the user who set up the node (`save_administrator`), the node's own user, those who can become
    root, and members of the group `folkmoot`. Groups are read each time, so a user who is added to one need not log in
    again.

    folder: the web server's data folder.
    """
    if user is None or not is_person(user):
        return False
    return user in (get_user(), _load_administrator(folder)) or bool(_ADMINISTRATOR_GROUPS & _list_groups(user))


def save_administrator(folder: Path, user: int) -> None:
    """Make `user` an administrator of this node, by storing the user id in `folder`, which has the web server's data.

    The user id is valid only on this computer, so backups do not contain it.
    """
    private_files.write(folder / "keeper", b"%d\n" % user)


def _load_administrator(folder: Path) -> int | None:
    try:
        return int(private_files.read(folder / "keeper"))
    except (FileNotFoundError, ValueError):
        return None


def _list_groups(user: int) -> set[str]:
    if sys.platform == "win32":
        return set()
    import grp
    import pwd

    account = pwd.getpwuid(user)
    names = set()
    for group in os.getgrouplist(account.pw_name, account.pw_gid):  # includes groups from a network directory
        with suppress(KeyError):
            names.add(grp.getgrgid(group).gr_name)
    return names
