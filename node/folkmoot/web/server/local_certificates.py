"""Choose certificates for phones in the local network.

If the router directs the web server's host name to this computer, these phones keep working while the internet
connection is down.
"""

import ssl
from collections.abc import Iterator
from contextlib import contextmanager


class CertificateSelector:
    """Selects the TLS certificate by the host name that a client asks for (SNI).

    own_context: the certificate for the group's own host name, as opposed to the names that a gateway lends.
    """

    def __init__(self, own_context: ssl.SSLContext | None) -> None:
        self.default_context = own_context or ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        """The TLS context for the port to which the phones connect."""
        self._contexts: dict[str, ssl.SSLContext] = {}
        unknown_name_alert = None if own_context else ssl.ALERT_DESCRIPTION_UNRECOGNIZED_NAME

        def select_context(connection: ssl.SSLObject, name: str | None, _: ssl.SSLContext) -> int | None:
            context = self._contexts.get((name or "").lower())
            if context is None:
                return unknown_name_alert
            connection.context = context
            return None

        self.default_context.sni_callback = select_context

    @contextmanager
    def use_certificate(self, name: str, context: ssl.SSLContext) -> Iterator[None]:
        """Context manager: serve the host `name` with the certificate in `context`. A port in `name` is ignored."""
        host = name.partition(":")[0]
        self._contexts[host] = context
        try:
            yield
        finally:
            del self._contexts[host]
