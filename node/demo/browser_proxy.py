"""An HTTP-to-HTTPS proxy that lets the local browser open the pages of hosted councils in a demonstration.

The demonstration's server runs on this computer with a self-signed certificate. Browsers trust pages from `localhost`
and its subdomains without any certificate. So the proxy listens there over HTTP, forwards requests to the server over
HTTPS, and rewrites the addresses on the way.
"""

import gzip
import http.client
import re
import socket
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Final

from node.tls import create_unverified_context

_OWN_HEADERS: Final = {"connection", "content-length", "keep-alive", "strict-transport-security", "transfer-encoding"}
_CHUNK_BYTES: Final = 1 << 16
_SECURE_COOKIE: Final = "__Host-"
"""The prefix of cookie names that browsers accept only by https."""
_PLAIN_COOKIE: Final = "host-"
_SIGNED_ORIGIN: Final = (b"encode([location.origin,", b'encode([location.origin.replace("http:", "https:"),')
"""The place in the pages' scripts where a browser signs the page's address to sign in, and the replacement for it.

The host accepts only its own address, which begins with `https:`.
"""


class BrowserProxy(ThreadingHTTPServer):
    """An HTTP proxy that forwards the local browser's requests to the demonstration's HTTPS server for hosted councils.

    It listens on `port` of 127.0.0.1 for subdomains of `domain`, and forwards to the same port of `host_ip`.
    """

    daemon_threads = True

    def __init__(self, domain: str, port: int, host_ip: str) -> None:
        super().__init__(("127.0.0.1", port), _Handler)
        self.host_ip = host_ip
        self.secure_address = re.compile(rf"https://((?:[a-z0-9-]+\.)?{re.escape(domain)}:{port})".encode())

    def start(self) -> None:
        """Answer browsers in a thread, until this process ends."""
        threading.Thread(target=self.serve_forever, daemon=True).start()


class _Handler(BaseHTTPRequestHandler):
    server: BrowserProxy

    def do_GET(self) -> None:
        """Pass a request on to the server for hosted councils, and return its answer."""
        name, _, port = self.headers["host"].partition(":")
        trust = create_unverified_context()
        line = http.client.HTTPSConnection(name, int(port or 80))
        line.sock = trust.wrap_socket(
            socket.create_connection((self.server.host_ip, self.server.server_port)), server_hostname=name
        )
        body = self.rfile.read(int(self.headers["content-length"] or 0))
        try:
            line.request(self.command, self.path, body or None, self._list_request_headers())
            self._answer(line.getresponse())
        except (OSError, http.client.HTTPException):
            self.close_connection = True  # the browser or the host has ended it
        finally:
            line.close()

    do_POST = do_PUT = do_GET  # noqa: N815  # the names that http.server calls

    def _list_request_headers(self) -> dict[str, str]:
        headers = {name.lower(): value for name, value in self.headers.items() if name.lower() != "connection"}
        if "origin" in headers:
            headers["origin"] = headers["origin"].replace("http://", "https://")
        if "cookie" in headers:
            headers["cookie"] = re.sub(rf"(^|; ){_PLAIN_COOKIE}", rf"\1{_SECURE_COOKIE}", headers["cookie"])
        return headers

    def _answer(self, answer: http.client.HTTPResponse) -> None:
        self.send_response(answer.status)
        for name, value in answer.headers.items():
            if name.lower() == "set-cookie":
                value = re.sub("; *secure", "", value.replace(_SECURE_COOKIE, _PLAIN_COOKIE), flags=re.IGNORECASE)
            if name.lower() not in _OWN_HEADERS:
                self.send_header(name, self._make_plain(value.encode()).decode())
        self.send_header("connection", "close")
        self.end_headers()
        if answer.headers["content-length"]:
            data = answer.read()
            if answer.headers["content-encoding"] == "gzip":
                data = gzip.compress(_SIGNED_ORIGIN[1].join(gzip.decompress(data).split(_SIGNED_ORIGIN[0])), 1)
            self.wfile.write(self._make_plain(data))
            return
        while piece := answer.read1(_CHUNK_BYTES):  # a page may listen for hours
            self.wfile.write(piece)
            self.wfile.flush()

    def _make_plain(self, text: bytes) -> bytes:
        return self.server.secure_address.sub(rb"http://\1", text)

    def log_message(self, format: str, *args: object) -> None:
        """Print nothing about requests."""
