"""Resolve `*.test` to this computer, and no other name, in every Python process that has this folder first in its path.

No program that a test starts can therefore reach a real certificate authority. The environment variable NAMES can
point to a file with other loopback addresses: a line with only an address applies to all names, and a line with a name
and an address applies to that name.
"""

import os
import socket
from ipaddress import ip_address
from pathlib import Path
from typing import Any

_real_getaddrinfo = socket.getaddrinfo


def _resolve_locally(host: Any, *args: Any, **kwargs: Any) -> Any:
    name = host.decode() if isinstance(host, bytes) else host
    if name is not None and name != "localhost":
        try:
            if not ip_address(name.partition("%")[0]).is_loopback and name not in ("0.0.0.0", "::"):
                raise socket.gaierror(socket.EAI_NONAME, f"{name} is not this computer")
        except ValueError:
            if not name.endswith(".test"):
                raise socket.gaierror(socket.EAI_NONAME, f"{name} leads nowhere in a test") from None
            path = Path(os.environ.get("NAMES", "/nowhere"))
            lines = [line.split() for line in path.read_text().splitlines()] if path.exists() else []
            host = next((line[-1] for line in lines if line[:-1] in ([], [name])), "127.0.0.1")
    return _real_getaddrinfo(host, *args, **kwargs)


socket.getaddrinfo = _resolve_locally
