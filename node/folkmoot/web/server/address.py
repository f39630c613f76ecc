"""The address at which browsers open a council's pages, and its certificate.

`localhost` always works, but only on this computer. Other devices use the web server's host name with a certificate,
which the node or a reverse proxy holds. A page that is sent over a network without encryption could be changed on its
way, and would then sign for an attacker.
"""

import socket
import ssl
from dataclasses import dataclass
from pathlib import Path

from folkmoot.engine.home.config import Config
from folkmoot.engine.home.phone_access import CERTIFICATE_FILE, KEY_FILE, find_certificate_times
from folkmoot.errors import Refused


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

    @property
    def port(self) -> int:
        """The TCP port to which browsers connect."""
        return int(self.host.partition(":")[2] or (443 if self.secure else 80))

    @classmethod
    def from_config(cls, config: Config, local_address: "HallAddress", listener: socket.socket | None) -> "HallAddress":
        """Return the address at which phones find the pages.

        This is the host name in the settings or, without one, `local_address`, which only works on this computer.

        listener: the socket for phones, if there is one. The demo for phones has no name, and uses its address.
        """
        if config.demo_ip and listener is not None:
            return cls(f"{config.demo_ip}:{listener.getsockname()[1]}")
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
    chain = folder / CERTIFICATE_FILE
    key = folder / KEY_FILE
    try:
        ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER).load_cert_chain(chain, key)  # A failure spoils its context.
        context.load_cert_chain(chain, key)
    except (OSError, ssl.SSLError) as error:
        raise Refused(
            "certificate",
            f"{chain} and {key} could not be loaded as a certificate and its key ({error}). Install them again.",
        ) from error
