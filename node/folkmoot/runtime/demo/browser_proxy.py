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

from folkmoot.support.tls import create_unverified_context

_DROPPED_HEADERS: Final = {
    "connection",
    "content-length",
    "keep-alive",
    "strict-transport-security",
    "transfer-encoding",
}
_CHUNK_BYTES: Final = 1 << 16
_SECURE_COOKIE: Final = "__Host-"
"""The prefix of cookie names that browsers accept only by https."""
_PLAIN_COOKIE: Final = "host-"
_SIGNED_ORIGIN: Final = re.compile(rb'("session", encode\(\[(?:location\.)?origin),')
"""The places in the pages' scripts where a browser signs a server's address to sign in.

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
        self.secure_address = re.compile(rf"https://((?:[a-z0-9-]+\.)*{re.escape(domain)}:\d+)".encode())

    def start(self) -> None:
        """Answer browsers in a thread, until this process ends."""
        threading.Thread(target=self.serve_forever, daemon=True).start()


class _Handler(BaseHTTPRequestHandler):
    server: BrowserProxy

    def do_GET(self) -> None:
        """Pass a request on to the server for hosted councils, and return its answer."""
        name, _, port = self.headers["host"].partition(":")
        tls_context = create_unverified_context()
        upstream = http.client.HTTPSConnection(name, int(port or 80), context=tls_context)
        body = self.rfile.read(int(self.headers["content-length"] or 0))
        try:
            upstream.sock = tls_context.wrap_socket(
                socket.create_connection((self.server.host_ip, self.server.server_port)), server_hostname=name
            )
            upstream.request(self.command, self.path, body or None, self._list_request_headers())
            self._relay_response(upstream.getresponse())
        except (OSError, http.client.HTTPException):
            self.close_connection = True  # The browser or the host has disconnected.
        finally:
            upstream.close()

    do_POST = do_PUT = do_GET  # noqa: N815  # the names that http.server calls

    def _list_request_headers(self) -> dict[str, str]:
        headers = {name.lower(): value for name, value in self.headers.items() if name.lower() != "connection"}
        if "origin" in headers:
            headers["origin"] = headers["origin"].replace("http://", "https://")
        if "cookie" in headers:
            headers["cookie"] = re.sub(rf"(^|; ){_PLAIN_COOKIE}", rf"\1{_SECURE_COOKIE}", headers["cookie"])
        return headers

    def _relay_response(self, response: http.client.HTTPResponse) -> None:
        self.send_response(response.status)
        for name, value in response.headers.items():
            if name.lower() == "set-cookie":
                value = re.sub("; *secure", "", value.replace(_SECURE_COOKIE, _PLAIN_COOKIE), flags=re.IGNORECASE)
            if name.lower() == "content-security-policy":
                value = value.replace("'self' https:", "'self' http:")
            if name.lower() not in _DROPPED_HEADERS:
                self.send_header(name, self._rewrite_to_http(value.encode()).decode())
        self.send_header("connection", "close")
        self.end_headers()
        if response.headers["content-length"]:
            data = response.read()
            if response.headers["content-encoding"] == "gzip":
                data = gzip.compress(_SIGNED_ORIGIN.sub(rb'\1.replace("http:", "https:"),', gzip.decompress(data)), 1)
            is_cbor = response.headers["content-type"] == "application/cbor"  # It has lengths and signatures.
            self.wfile.write(data if is_cbor else self._rewrite_to_http(data))
            return
        while chunk := response.read1(_CHUNK_BYTES):  # An event stream can stay open for hours.
            self.wfile.write(chunk)
            self.wfile.flush()

    def _rewrite_to_http(self, text: bytes) -> bytes:
        return self.server.secure_address.sub(rb"http://\1", text)

    def log_message(self, format: str, *args: object) -> None:
        """Print nothing about requests."""
