"""The address at which browsers open a council's pages, and its certificate.

`localhost` always works, but only on this computer. Other devices use the web server's host name as soon as there is a
certificate. A page that is sent over a network without encryption could be changed on its way, and would then sign for
an attacker.
"""

import ssl
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from node.engine.home.config import Config
from node.errors import Refused

_CERTIFICATE_FILE: Final = "certificate.pem"
_KEY_FILE: Final = "certificate.key"


@dataclass(frozen=True, slots=True)
class HallAddress:
    """The address at which browsers open a council's pages.

    host: the name, and the port if it is not the usual one, as in the header `Host`.
    secure: whether they use https.
    """

    host: str
    secure: bool = True

    @property
    def origin(self) -> str:
        """The address without a path, as browsers send it in the header `Origin`."""
        return f"{'https' if self.secure else 'http'}://{self.host}"

    @classmethod
    def from_config(cls, config: Config, local_address: "HallAddress") -> "HallAddress":
        """Return the address at which phones find the pages.

        This is the host name in the settings or, without one, `local_address`, which only works on this computer.
        """
        return cls(config.settings.hall.lower()) if config.settings.hall else local_address

    @classmethod
    def for_localhost(cls, port: int) -> "HallAddress":
        """Return the address for this computer's own browser, which needs no name, no certificate and no connection."""
        return cls(f"localhost:{port}", secure=False)


def load_certificate(folder: Path) -> ssl.SSLContext | None:
    """Return a TLS context with the certificate in the web server's data folder, or None if there is none."""
    if find_certificate_times(folder) is None:
        return None
    context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
    apply_certificate(context, folder)
    context.set_alpn_protocols(["h2", "http/1.1"])
    return context


def apply_certificate(context: ssl.SSLContext, folder: Path) -> None:
    """Load the certificate in the folder into a TLS context. Raises `Refused` if it is invalid."""
    chain = folder / _CERTIFICATE_FILE
    key = folder / _KEY_FILE
    try:
        context.load_cert_chain(chain, key)
    except (OSError, ssl.SSLError) as error:
        raise Refused(
            "certificate",
            f"{chain} and {key} could not be loaded as a certificate and its key ({error}). Install them again.",
        ) from error


def find_certificate_times(folder: Path) -> tuple[int, int] | None:
    """Return when the certificate and its key were written, in ns. None if one of the files is missing.

    The times show whether the certificate was renewed.
    """
    try:
        return (folder / _CERTIFICATE_FILE).stat().st_mtime_ns, (folder / _KEY_FILE).stat().st_mtime_ns
    except FileNotFoundError:
        return None
