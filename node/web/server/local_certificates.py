"""Choose certificates for phones in the local network.

If the router directs the web server's host name to this computer, these phones keep working while the internet
connection is down.
"""

import ssl
from collections.abc import Iterator
from contextlib import contextmanager


class CertificateSelector:
    """Selects the TLS certificate by the host name that a client asks for (SNI).

    own: the certificate for the group's own host name, as opposed to the names that a gateway lends.
    """

    def __init__(self, own: ssl.SSLContext | None) -> None:
        self.default_context = own or ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        """The TLS context for the port to which the phones connect."""
        self._of: dict[str, ssl.SSLContext] = {}
        others = None if own else ssl.ALERT_DESCRIPTION_UNRECOGNIZED_NAME

        def choose(phone: ssl.SSLObject, name: str | None, _: ssl.SSLContext) -> int | None:
            chosen = self._of.get((name or "").lower())
            if chosen is None:
                return others
            phone.context = chosen
            return None

        self.default_context.sni_callback = choose

    @contextmanager
    def use_certificate(self, name: str, context: ssl.SSLContext) -> Iterator[None]:
        """Context manager: serve the host `name` with the certificate in `context`. A port in `name` is ignored."""
        host = name.partition(":")[0]
        self._of[host] = context
        try:
            yield
        finally:
            del self._of[host]
