"""Tests of the DNS records for a council's own domain.

They point the domain at the gateway, and prevent others from obtaining a certificate for it.
"""

import json
import ssl
import urllib.request
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from threading import Thread

import pytest

from folkmoot.runtime.gateway.acme_account import AcmeAccount
from folkmoot.runtime.gateway.dns_records import describe_wrong_records, is_pointing_here
from folkmoot.runtime.gateway.lease import NameLease
from folkmoot.runtime.gateway.tls_certificate import format_caa_record, obtain_certificate
from tests.support.services.certificate_authority import run_authority

LEASE = NameLease(bytes(32), 4747, "hall.mill.test", domain="gate.test")


@pytest.fixture(scope="module")
def directory(tmp_path_factory: pytest.TempPathFactory) -> Iterator[str]:
    """The URL of an ACME directory that lists a CAA identity, as real authorities do and Debian's Pebble does not."""
    with run_authority(tmp_path_factory.mktemp("authority") / "pebble") as url:
        with urllib.request.urlopen(url, context=ssl.create_default_context()) as answer:
            listing = json.loads(answer.read())
        listing["meta"]["caaIdentities"] = ["authority.test"]

        class Directory(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                self.send_response(200)
                self.end_headers()
                self.wfile.write(json.dumps(listing).encode())

            def log_message(self, *args: object) -> None:
                """Discard the request log."""

        with HTTPServer(("127.0.0.1", 0), Directory) as server:
            thread = Thread(target=server.serve_forever)
            thread.start()
            yield f"http://127.0.0.1:{server.server_port}"
            server.shutdown()
            thread.join()


@pytest.mark.long
def test_missing_dns_records_are_listed_for_a_name_that_points_elsewhere(directory: str, tmp_path: Path) -> None:
    dns = {"gate.gate.test": ["192.0.2.7", "2001:db8::7"], "hall.mill.test": ["192.0.2.9"]}
    account = AcmeAccount(directory, b"the node's own")
    lines = describe_wrong_records(LEASE, account, dns.__getitem__).splitlines()
    assert lines[1].startswith('hall.mill.test. CAA 0 issue "authority.test; accounturi=https://')
    assert lines[2:4] == ["hall.mill.test. A 192.0.2.7", "hall.mill.test. AAAA 2001:db8::7"]
    # The account follows from the node's key, so the record names the account that obtains the certificate.
    tmp_path.chmod(0o700)
    obtain_certificate("hall.mill.test", tmp_path, AcmeAccount(directory, b"the node's own"), lambda _: None)
    assert format_caa_record(tmp_path, "hall.mill.test") == lines[1]
    assert lines[1] not in describe_wrong_records(LEASE, AcmeAccount(directory, b"another's"), dns.__getitem__)


def test_name_that_points_at_the_gateway_has_no_wrong_records() -> None:
    dns = {"gate.gate.test": ["192.0.2.7", "192.0.2.8"], "hall.mill.test": ["192.0.2.8"]}
    assert describe_wrong_records(LEASE, AcmeAccount("", b""), dns.__getitem__) == ""


@pytest.mark.long
def test_stale_record_is_reported(directory: str) -> None:
    """The domain name still has an AAAA record from before.

    Authorities and phones prefer it to an A record, and would reach the previous web host.
    """
    dns = {"gate.gate.test": ["192.0.2.7"], "hall.mill.test": ["192.0.2.7", "2001:db8:5::80"]}
    message = describe_wrong_records(LEASE, AcmeAccount(directory, b"the node's own"), dns.__getitem__)
    assert "Delete these, which lead elsewhere:\nhall.mill.test. AAAA 2001:db8:5::80\n" in message
    assert "switch that off (DNS only)" in message


def test_local_ipv4_override_counts_as_pointing_here(monkeypatch: pytest.MonkeyPatch) -> None:
    """In the council's own network, some routers return this computer's IPv4 address but the gateway's IPv6 address."""
    monkeypatch.setattr("folkmoot.runtime.gateway.dns_records.is_own_ip", "192.168.1.5".__eq__)
    dns = {"gate.gate.test": ["192.0.2.7", "2001:db8::7"], "hall.mill.test": ["192.168.1.5", "2001:db8::7"]}
    assert is_pointing_here(LEASE, dns.__getitem__)
    assert describe_wrong_records(LEASE, AcmeAccount("", b""), dns.__getitem__) == ""
    assert not is_pointing_here(LEASE, {**dns, "hall.mill.test": dns["gate.gate.test"]}.__getitem__)


def test_name_that_points_at_a_local_gateway_is_not_direct() -> None:
    dns = {"gate.gate.test": ["127.0.0.1"], "hall.mill.test": ["127.0.0.1"]}
    assert not is_pointing_here(LEASE, dns.__getitem__)


def test_failed_lookup_reports_no_wrong_records() -> None:
    def fail_lookup(_: str) -> list[str]:
        raise OSError

    assert describe_wrong_records(LEASE, AcmeAccount("", b""), fail_lookup) == ""
