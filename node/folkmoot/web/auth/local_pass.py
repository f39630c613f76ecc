"""The *pass*: a cookie that tells a browser on this computer from the visitor of a tunnel.

The kernel takes such a visitor for the user who runs the tunnel. But a tunnel leads to one port, and only a second port
gives out the pass (`pass_port.py`). A pass is valid only for the local user who fetched it, and gives no rights
that this user lacks.
"""

import hmac
import logging
import secrets
from collections.abc import Mapping
from contextlib import suppress
from functools import cached_property
from pathlib import Path
from typing import Any, Final

from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot_protocol.time_units import DAY_SECONDS

SCOPE_KEY: Final = "local_pass"
"""Where a request (ASGI) for the pages at `localhost` has their `LocalPass`."""
_LIFETIME_SECONDS: Final = 365 * DAY_SECONDS
log: Final = logging.getLogger("folkmoot.hall")


class LocalPass:
    """Makes and checks the passes for the pages at `port` of `localhost`.

    path: the file with the secret, which is created at its first use. It lets open pages outlast a restart.
    """

    def __init__(self, port: int, path: Path) -> None:
        self._port = port
        self._path = path

    def build_header(self, user: int | None) -> bytes:
        """Return the value of `Set-Cookie` that gives `user` her pass. None stands for users whom the system hides."""
        return b"%s; Path=/; Max-Age=%d; HttpOnly; SameSite=Lax" % (self._build_cookie(user), _LIFETIME_SECONDS)

    def is_shown(self, scope: Mapping[str, Any], user: int | None) -> bool:
        """Return whether a request (ASGI) has the pass of `user`."""
        cookies = [one.strip() for name, value in scope["headers"] if name == b"cookie" for one in value.split(b";")]
        return any(hmac.compare_digest(cookie, self._build_cookie(user)) for cookie in cookies)

    def _build_cookie(self, user: int | None) -> bytes:
        # Browsers do not separate cookies by port, and a computer may run several halls.
        return f"pass{self._port}={hmac.digest(self._secret, str(user).encode(), 'sha256').hex()}".encode()

    @cached_property
    def _secret(self) -> bytes:
        with suppress(OSError, Refused):  # A secret that is missing, or that others could read, is replaced.
            if secret := private_files.read(self._path):
                return secret
        secret = secrets.token_hex(32).encode()
        try:
            private_files.write(self._path, secret)
        except (OSError, Refused) as error:  # On a full disk, the administrator needs her page most.
            log.warning("%s was not saved, so reload the administrator's page after a restart: %s", self._path, error)
        return secret
