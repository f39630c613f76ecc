"""Load the TLS certificate that a hosting server uses for all its councils and its start page, and keep it current."""

import logging
import ssl
from pathlib import Path
from typing import Final

import trio

from folkmoot.engine.home.phone_access import find_certificate_times
from folkmoot.errors import Refused
from folkmoot.web.server.address import apply_certificate, load_certificate

log: Final = logging.getLogger("folkmoot.hosting")
_FIRST_CHECK_SECONDS: Final = 5.0


class RoomCertificate:
    """The TLS certificate of a server that hosts councils, from the files in `folder`.

    Hosted councils cannot read the files. They get a copy in memory when they start.
    """

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._file_times: tuple[int, int] | None = None
        self.context: ssl.SSLContext | None = None
        """The TLS context, or None if there is no certificate yet."""
        self.chain = b""
        """The certificate in `context`. Only this shows a renewal, since the files are written again every day."""
        self.refresh()

    def refresh(self) -> None:
        """Load the certificate into `context` if its files have changed. Log an error if it is invalid."""
        file_times = find_certificate_times(self._folder)
        if file_times in (None, self._file_times):
            return
        self._file_times = file_times
        try:
            if self.context is not None:
                apply_certificate(self.context, self._folder)
            elif (context := load_certificate(self._folder)) is not None:
                # With HTTP/2, a browser would send requests for one room on its connection to another, since the
                # certificate is valid for both.
                context.set_alpn_protocols(["http/1.1"])
                self.context = context
        except Refused as error:
            log.error("%s", error.message)
        else:
            self.chain = (self._folder / "certificate.pem").read_bytes()

    async def wait_until_present(self) -> None:
        """Wait until there is a certificate."""
        while self.context is None:
            await trio.sleep(_FIRST_CHECK_SECONDS)
            self.refresh()
