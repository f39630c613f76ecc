"""Check whether the installed `lego` can use a DNS provider.

`lego dnshelp` cannot tell: it also lists the providers that Debian has removed from the program. `lego` looks up a
provider only after it has read an ACME directory, so it is run against one on this computer, without any token.
"""

import json
import os
import re
import shutil
import ssl
import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, HTTPServer
from ipaddress import ip_address
from pathlib import Path
from threading import Thread
from typing import Final

from folkmoot.errors import Refused

SUGGESTED_PROVIDERS: Final = ("desec", "digitalocean", "infomaniak", "inwx", "netcup", "ovh")
"""Some providers that Debian's `lego` includes."""
_TIMEOUT_SECONDS: Final = 60
_LOOPBACK: Final = "127.0.0.1"


def check_provider(name: str) -> None:
    """Raise `Refused` if the installed `lego` cannot use this DNS provider. Do nothing if `lego` is not installed."""
    if (lego := shutil.which("lego")) is None:
        return
    output = _try_provider(lego, name)
    if "unrecognized DNS provider" in output:
        reason = (
            f"The lego on this computer does not support the DNS provider {name!r}, even if 'lego dnshelp' lists it."
        )
    elif "HETZNER_API_KEY" in output and "HETZNER_API_TOKEN" not in output:
        reason = "The lego on this computer only knows an interface that Hetzner has shut down. Hetzner needs lego 4.27 or later."
    else:
        return
    raise Refused(
        "dns-provider",
        f"{reason} Install the latest lego from its makers, or choose another provider with --dns, such as {', '.join(SUGGESTED_PROVIDERS)}.",
    )


def _try_provider(lego: str, name: str) -> str:
    """Return the error messages of `lego` for a request with this provider, which fails for lack of a token."""
    with tempfile.TemporaryDirectory() as folder, _serve_directory(Path(folder) / "server.pem") as url:
        environment = {"PATH": os.environ.get("PATH", os.defpath), "LEGO_CA_CERTIFICATES": f"{folder}/server.pem"}

        def run(*args: str) -> str:
            try:
                done = subprocess.run(
                    [lego, *args],
                    cwd=folder,
                    env=environment,
                    input=b"",
                    capture_output=True,
                    timeout=_TIMEOUT_SECONDS,
                    check=False,
                )
            except (OSError, subprocess.TimeoutExpired) as error:
                raise Refused("host-lego", f"The program {lego} does not work ({error}). Install it again.") from error
            return (done.stdout + done.stderr).decode(errors="replace")

        options = ["--accept-tos", "--email", "a@check.invalid", "--domains", "check.invalid"]
        options += ["--dns", name, "--server", url, "--path", folder]
        is_version_4 = re.search(r"^ *renew ", run("--help"), re.MULTILINE) is not None
        return run(*options, "run") if is_version_4 else run("run", *options)


class _Directory(BaseHTTPRequestHandler):
    """An ACME directory whose addresses all refuse requests."""

    timeout = _TIMEOUT_SECONDS

    def do_GET(self) -> None:
        """Send the directory."""
        urls = {name: f"https://{self.headers['Host']}/{name}" for name in ("newNonce", "newAccount", "newOrder")}
        data = json.dumps(urls).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def do_HEAD(self) -> None:
        """Refuse a nonce, with a status after which `lego` does not try again."""
        self.send_error(403)

    def log_message(self, *_: object) -> None:
        """Keep the requests out of the terminal."""


@contextmanager
def _serve_directory(certificate: Path) -> Iterator[str]:
    """Serve an ACME directory on this computer, and yield its URL. It uses https, as recent versions of `lego` demand.

    certificate: where to write the server's self-signed certificate and its key.
    """
    _write_certificate(certificate)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(certificate)
    with HTTPServer((_LOOPBACK, 0), _Directory) as server:
        server.socket = context.wrap_socket(server.socket, server_side=True, do_handshake_on_connect=False)
        thread = Thread(target=server.serve_forever, kwargs={"poll_interval": 0.02})
        thread.start()
        try:
            yield f"https://{_LOOPBACK}:{server.server_port}/"
        finally:
            server.shutdown()
            thread.join()


def _write_certificate(path: Path) -> None:
    from cryptography import x509  # This library is slow to import.
    from cryptography.hazmat.primitives import hashes
    from cryptography.hazmat.primitives.asymmetric import ec
    from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

    key = ec.generate_private_key(ec.SECP256R1())
    now = datetime.now(UTC)
    name = x509.Name.from_rfc4514_string("CN=folkmoot")
    day = timedelta(days=1)
    builder = x509.CertificateBuilder(name, name, key.public_key(), x509.random_serial_number(), now - day, now + day)
    names = x509.SubjectAlternativeName([x509.IPAddress(ip_address(_LOOPBACK))])
    certificate = builder.add_extension(names, critical=False).sign(key, hashes.SHA256())
    secret = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
    path.write_bytes(certificate.public_bytes(Encoding.PEM) + secret)
