"""Check that connections to a group's host name reach its own web server, and are not intercepted.

The owner of a gateway's domain could get a certificate for that name too, and impersonate the web server. A phone
cannot notice that, but the web server's node can: it connects to the gateway like a phone, and compares the keys.
"""

import trio

from folkmoot.runtime.gateway.tls_certificate import hash_public_key
from folkmoot.support.tls import create_unverified_context

_TIMEOUT_SECONDS = 20.0


async def fetch_key_hash(name: str, port: int, address: str) -> str:
    """Return the hash of the public key that a TLS server presents for the host name `name`.

    Raises `OSError` if there is no answer.

    address: the address to connect to.
    """
    context = create_unverified_context()  # Accept any certificate, since the caller compares its key.
    context.set_alpn_protocols(["h2", "http/1.1"])
    try:
        with trio.fail_after(_TIMEOUT_SECONDS):
            stream = await trio.open_tcp_stream(address, port)
            async with trio.SSLStream(stream, context, server_hostname=name, https_compatible=True) as tls:
                await tls.do_handshake()
                certificate = tls.getpeercert(binary_form=True)
                return hash_public_key(certificate if isinstance(certificate, bytes) else b"")
    except (trio.TooSlowError, trio.BrokenResourceError) as error:
        raise OSError(f"nobody answers for {name}") from error
