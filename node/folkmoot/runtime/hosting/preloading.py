"""Load everything that hosted councils need before the first one starts.

Their processes are forked from this one, and share its memory.
"""

import gc
import shutil
import socket
import ssl
import tempfile
import threading
import time
from contextlib import suppress
from importlib import import_module
from pathlib import Path
from typing import Final

from folkmoot.api.app import build_litestar_application
from folkmoot.engine.home.hosted_room import HostedRoom, HostNotice
from folkmoot.engine.transport.libp2p_import import import_libp2p
from folkmoot.plugins.loading import load_plugins
from folkmoot.runtime.gateway.client_tokens import TOKEN_LENGTH
from folkmoot.runtime.hosting.messages import MAX_MESSAGE_BYTES, StartRoom, create_socket_pair
from folkmoot.support.gc_pause import paused_gc
from folkmoot.support.hook_registry import feature_modules
from folkmoot.support.tls import create_unverified_context
from folkmoot.web.app import build_litestar_app

_LAZY_MODULES: Final = (
    *(
        f"folkmoot.engine.transport.{name}"
        for name in ("connections", "gossipsub", "yamux", "incoming_streams", "swarm")
    ),
    "hypercorn.protocol.h11",
    "hypercorn.trio.worker_context",
    "folkmoot.runtime.hosting.room_process",
    "folkmoot.web.notifications.web_push",
)
"""The modules that a node usually imports only when it needs them, and that are loaded here in advance."""
_REHEARSAL_HOST: Final = "rehearsal.invalid"


def preload_modules() -> None:
    """Import the program, and build its routes.

    Call this in the process from which those of hosted councils are forked.
    """
    with paused_gc():
        import_libp2p()
        for name in _LAZY_MODULES:
            import_module(name)
        for part in ("pages", "pending", "queries", "messages", "calendar", "texts", "kinds", "observers"):
            feature_modules(part)
        load_plugins()
        build_litestar_application()
        build_litestar_app(True)


def rehearse_room(certificate: ssl.SSLContext | None) -> None:
    """Run a temporary hosted council, and open its first page, so that everything it needs is loaded and computed once.

    The processes of hosted councils are forked from this one, and share its memory.

    certificate: the server's, or None if it has none yet; then no page is opened.
    """
    from folkmoot.runtime.hosting.room_process import run_room

    folder = Path(tempfile.mkdtemp(prefix="folkmoot-rehearsal-"))
    ours, theirs = create_socket_pair()
    visitor = threading.Thread(target=_open_first_page, args=(ours, certificate is not None))
    visitor.start()
    try:
        about = HostedRoom(f"https://{_REHEARSAL_HOST}", HostNotice(""))
        run_room(folder / "home", StartRoom("", about, int(time.time()), 0), certificate, theirs)
    finally:
        theirs.close()
        visitor.join()
        shutil.rmtree(folder, ignore_errors=True)
    # Trio keeps its worker threads for some seconds, and a forked process would lack them.
    while threading.active_count() > 1:
        time.sleep(0.1)
    gc.collect()
    gc.freeze()


def _open_first_page(channel: socket.socket, has_certificate: bool) -> None:
    """Open the first page of the temporary hosted council as a phone would, and then let its process end.

    channel: the socket to the process.
    has_certificate: whether there is a certificate; without one, no page is opened.
    """
    phone, accepted = socket.socketpair()
    with channel, phone, accepted:
        if has_certificate:
            context = create_unverified_context()  # The certificate is this server's own.
            phone.setblocking(False)
            tls = context.wrap_socket(phone, server_hostname=_REHEARSAL_HOST, do_handshake_on_connect=False)
            with suppress(ssl.SSLWantReadError):
                tls.do_handshake()
            hello = accepted.recv(MAX_MESSAGE_BYTES)
            socket.send_fds(channel, [b"0" * TOKEN_LENGTH + hello], [accepted.fileno()])
            accepted.close()
            tls.setblocking(True)
            with tls:
                tls.do_handshake()
                tls.sendall(f"GET / HTTP/1.1\r\nhost: {_REHEARSAL_HOST}\r\naccept: text/html\r\n\r\n".encode())
                tls.recv(1)
        channel.shutdown(socket.SHUT_WR)
        while channel.recv(MAX_MESSAGE_BYTES):
            pass
