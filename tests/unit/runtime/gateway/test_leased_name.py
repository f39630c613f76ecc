"""Tests: the certificate for a name leased from a gateway is renewed in time, despite sleep, revocation or new keys."""

import base64
import json
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from datetime import UTC, datetime, timedelta
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from threading import Thread
from types import SimpleNamespace
from typing import Any

import pytest
import trio
from trio.testing import MockClock

from folkmoot.errors import Refused
from folkmoot.runtime.gateway.acme_account import AcmeAccount
from folkmoot.runtime.gateway.lease import NameLease
from folkmoot.runtime.gateway.leased_name import LeasedName
from folkmoot.runtime.gateway.renewal_info import update_renewal_time
from folkmoot.runtime.gateway.tls_certificate import find_renewal_time, format_caa_record, obtain_certificate
from tests.support.services.tls_certificates import create_certificate

NAME, DAY = "hall.mill.test", 86_400
LEASE = NameLease(bytes(32), 4747, NAME, domain="gate.test")


class FakeAuthority:
    """A certificate authority with a fixed answer at each of its addresses, which records the requests."""

    def __init__(self, url: str) -> None:
        self.url, self.asked = url, list[str]()
        self.orders = list[dict[str, Any]]()
        self.says: dict[str, Any] = {
            "/dir": {
                **{name: f"{url}/{name}" for name in ("newNonce", "newAccount", "newOrder", "renewalInfo")},
                "meta": {"caaIdentities": ["authority.test"]},
            },
            "/newNonce": {},
            "/newAccount": {},
        }


@pytest.fixture
def ours() -> Iterator[FakeAuthority]:
    with serve_authority() as made:
        yield made


@contextmanager
def serve_authority() -> Iterator[FakeAuthority]:
    class Answer(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            if self.path == "/newOrder":
                authority.orders.append(json.loads(base64.urlsafe_b64decode(json.loads(body)["payload"] + "==")))
            authority.asked.append(self.path)
            reply = authority.says.get(self.path, {})
            self.send_response(403 if "type" in reply else 200)
            self.send_header("Replay-Nonce", "once")
            self.send_header("Location", f"{authority.url}/account/7")
            self.end_headers()
            if self.command != "HEAD":
                self.wfile.write(json.dumps(reply).encode())

        do_HEAD = do_POST = do_GET  # noqa: N815  # http.server requires these names

        def log_message(self, *args: object) -> None:
            """Ignore the log messages of the test's HTTP server."""

    with HTTPServer(("127.0.0.1", 0), Answer) as server:
        authority = FakeAuthority(f"http://127.0.0.1:{server.server_port}")
        thread = Thread(target=server.serve_forever)
        thread.start()
        try:
            yield authority
        finally:
            server.shutdown()
            thread.join()


def write_signed_certificate(folder: Path) -> None:
    """Write a hall certificate into the data folder `folder`, signed by an authority and valid for nine days."""
    create_certificate(folder / "authority", "authority.test")
    create_certificate(folder / "hall", NAME)
    command = ["openssl", "x509", "-in", "hall/certificate.pem", "-CA", "authority/certificate.pem", "-CAkey", "authority/certificate.key",
             "-days", "9", "-set_serial", "0x87654321", "-out", "hall/certificate.pem"]  # fmt: skip
    subprocess.run(command, check=True, capture_output=True, cwd=folder)


@pytest.mark.slow
def test_revoked_certificate_is_due_at_once(ours: FakeAuthority, tmp_path: Path) -> None:
    """The authority has revoked the web server's certificate. Browsers reject it, and the authority notifies no one."""
    write_signed_certificate(tmp_path)
    folder, now = tmp_path / "hall", time.time()
    usual = find_renewal_time(folder, NAME)
    assert usual == pytest.approx(now + 6 * DAY, abs=60)

    def suggest_window(start: float, end: float) -> None:
        at = [datetime.fromtimestamp(now + one * DAY, UTC).isoformat().replace("+00:00", "Z") for one in (start, end)]
        path = next(path for path in ours.asked if path.startswith("/renewalInfo/"))
        ours.says[path] = {"suggestedWindow": dict(zip(("start", "end"), at, strict=True))}

    update_renewal_time(folder, f"{ours.url}/dir", now)  # the reply has no renewal window
    assert find_renewal_time(folder, NAME) == usual
    assert ours.asked[-1].endswith(".AIdlQyE"), "the number as it stands in the certificate (RFC 9773, 4.1)"
    suggest_window(7, 8)
    update_renewal_time(folder, f"{ours.url}/dir", now + DAY)
    assert find_renewal_time(folder, NAME) == usual, "later than usual is too late where the hall is seldom on"
    suggest_window(-2, -1)
    update_renewal_time(folder, f"{ours.url}/dir", now + DAY + 3600)
    assert find_renewal_time(folder, NAME) == usual, "it is not asked again within six hours"
    update_renewal_time(folder, f"{ours.url}/dir", now + 2 * DAY)
    assert now - 2 * DAY < find_renewal_time(folder, NAME) < now - DAY
    create_certificate(tmp_path / "new", NAME)
    (tmp_path / "new" / "certificate.pem").replace(folder / "certificate.pem")
    (tmp_path / "new" / "certificate.key").replace(folder / "certificate.key")
    assert find_renewal_time(folder, NAME) > now, "the next one is another one"


@pytest.mark.slow
def test_an_order_names_the_certificate_that_it_replaces_unless_that_is_refused(
    ours: FakeAuthority, tmp_path: Path
) -> None:
    write_signed_certificate(tmp_path)
    (tmp_path / "hall" / "certificate.key").chmod(0o600)
    ours.says["/newOrder"] = {"type": "urn:ietf:params:acme:error:alreadyReplaced"}

    def list_replaced() -> list[str]:
        ours.orders.clear()
        with pytest.raises(Refused):
            obtain_certificate(NAME, tmp_path / "hall", AcmeAccount(f"{ours.url}/dir", b""), lambda _: None)
        return [order.get("replaces", "").partition(".")[2] for order in ours.orders]

    assert list_replaced() == ["AIdlQyE", ""]
    del ours.says["/dir"]["renewalInfo"]
    assert list_replaced() == [""]


def test_a_certificate_that_no_authority_issued_causes_no_request(ours: FakeAuthority, tmp_path: Path) -> None:
    create_certificate(tmp_path / "hall", NAME)
    update_renewal_time(tmp_path / "hall", f"{ours.url}/dir")
    assert ours.asked == []


@pytest.mark.trio
async def test_hall_with_new_keys_is_shown_its_new_caa_record(
    ours: FakeAuthority, tmp_path: Path, monkeypatch: Any
) -> None:
    """The node has started over with new keys, so it has a new account at the authority.

    The old DNS record names the previous account, so the authority refuses the new one.
    """
    monkeypatch.setattr("folkmoot.runtime.gateway.leased_name.describe_wrong_records", lambda *_: "")
    detail = f"CAA record for {NAME} prevents issuance"
    ours.says["/newOrder"] = {"type": "urn:ietf:params:acme:error:caa", "detail": detail}
    host: Any = SimpleNamespace()
    leased = LeasedName(LEASE, tmp_path / "hall", AcmeAccount(f"{ours.url}/dir", b"new keys"), host, lambda: None)
    with pytest.raises(Refused, match=detail) as refused:
        await leased.ensure_certificate(by_hand=True)
    record = f'{NAME}. CAA 0 issue "authority.test; accounturi={ours.url}/account/7"'
    assert format_caa_record(tmp_path / "hall", NAME) == record
    assert record in refused.value.message.splitlines()
    assert refused.value.rule == "gate-records"


@pytest.mark.trio
async def test_certificate_is_renewed_soon_after_the_computer_wakes(
    tmp_path: Path, monkeypatch: Any, autojump_clock: MockClock
) -> None:
    """Trio's clock stops while a computer sleeps. After a sleep or a correction of the clock, the node still soon
    checks whether it needs a new certificate.
    """
    create_certificate(tmp_path / "hall", NAME)
    begun, slept = time.time(), [0]
    awake = autojump_clock.current_time
    start = awake()
    now = SimpleNamespace(time=lambda: begun + slept[0] + awake() - start)
    for part in ("leased_name", "tls_certificate", "renewal_info"):
        monkeypatch.setattr(f"folkmoot.runtime.gateway.{part}.time", now)

    async def run_inline(work: Any) -> Any:  # the autojump clock does not wait for threads
        return work()

    monkeypatch.setattr("folkmoot.runtime.gateway.leased_name._run_in_thread", run_inline)
    host: Any = SimpleNamespace(list_connected_peers=lambda: {LEASE.peer}, changed=trio.Event())
    leased = LeasedName(LEASE, tmp_path / "hall", AcmeAccount("http://127.0.0.1:1/", b""), host, lambda: None)
    asked = trio.Event()

    async def certify() -> None:
        asked.set()
        await trio.sleep_forever()

    monkeypatch.setattr(leased, "ensure_certificate", certify)
    async with trio.open_nursery() as nursery:
        nursery.start_soon(leased.keep_certificate_fresh)
        await trio.sleep(3 * 3600)
        slept[0] = timedelta(days=7).total_seconds()
        woken = awake()
        await asked.wait()
        assert awake() - woken <= 600
        nursery.cancel_scope.cancel()
