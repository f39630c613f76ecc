"""Work out from a node's data folder whether phones can open its pages, and how."""

from pathlib import Path
from typing import Final, Literal

from folkmoot.engine.home.config import Config

CERTIFICATE_FILE: Final = "certificate.pem"
KEY_FILE: Final = "certificate.key"


def find_phone_access(config: Config) -> Literal["none", "direct", "proxy"]:
    """Return how phones can connect at the node's own address. Names that gateways lend do not count.

    With an address but no certificate, they need a reverse proxy. Whether one is running is not checked.
    """
    if not config.settings.hall and not config.demo_ip:
        return "none"
    return "proxy" if find_certificate_times(config.hall_path) is None else "direct"


def find_certificate_times(folder: Path) -> tuple[int, int] | None:
    """Return when the certificate and its key were written, in ns. None if one of the files is missing.

    The times show whether the certificate was renewed.
    """
    try:
        return (folder / CERTIFICATE_FILE).stat().st_mtime_ns, (folder / KEY_FILE).stat().st_mtime_ns
    except FileNotFoundError:
        return None
