"""Tests: a hall keeps its certificate whatever an authority replies, and pauses as long as the authority asks."""

import json
import time
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from email.utils import formatdate
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from threading import Thread
from types import SimpleNamespace
from typing import Any

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from folkmoot.errors import Refused
from folkmoot.runtime.gateway.acme_account import AcmeAccount
from folkmoot.runtime.gateway.renewal_info import get_certificate_id, update_renewal_time
from folkmoot.runtime.gateway.tls_certificate import find_renewal_time, get_wait_seconds, obtain_certificate
from tests.support.services.root_certificates import drop_root_certificates

NAME = "hall.mill.test"
HOUR = 3600
DAY = 86_400
BUSY = {"type": "urn:ietf:params:acme:error:rateLimited", "detail": "Service busy; retry later."}
PEM = serialization.Encoding.PEM
ISSUER_KEY, HALL_KEY, OTHER_KEY = (ec.generate_private_key(ec.SECP256R1()) for _ in range(3))


def issue(
    name: str, key: ec.EllipticCurvePrivateKey, signer: ec.EllipticCurvePrivateKey = ISSUER_KEY, start_day: int = 0
) -> bytes:
    now = datetime.now(UTC) + timedelta(days=start_day)
    subject, issuer = (x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, one)]) for one in (name, "issuer.test"))
    builder = x509.CertificateBuilder(issuer, subject, key.public_key(), 7, now, now + timedelta(days=64))
    builder = builder.add_extension(x509.SubjectAlternativeName([x509.DNSName(name)]), critical=False)
    builder = builder.add_extension(x509.AuthorityKeyIdentifier.from_issuer_public_key(signer.public_key()), False)
    return builder.sign(signer, hashes.SHA256()).public_bytes(PEM)


ISSUER = issue("issuer.test", ISSUER_KEY)
LEAF = issue(NAME, HALL_KEY)
CHAIN = LEAF + ISSUER
RENEWAL_PATH = f"/renewalInfo/{get_certificate_id(x509.load_pem_x509_certificate(LEAF))}"


def encode_key(key: ec.EllipticCurvePrivateKey) -> bytes:
    return key.private_bytes(PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption())


class Authority:
    """`replies` has each path's usual body. `first` has the (status, Retry-After, body) that come before it."""

    def __init__(self, url: str) -> None:
        self.url = url
        self.asked = list[str]()
        self.first = dict[str, list[tuple[int, int | str, Any]]]()
        order = {"status": "valid", "authorizations": [], "finalize": f"{url}/finalize", "certificate": f"{url}/chain"}
        self.replies: dict[str, Any] = {
            "/dir": {name: f"{url}/{name}" for name in ("newNonce", "newAccount", "newOrder", "renewalInfo")},
            **dict.fromkeys(("/newOrder", "/finalize", "/order"), order),
            "/chain": CHAIN,
        }


@pytest.fixture
def authority(monkeypatch: pytest.MonkeyPatch) -> Iterator[Authority]:
    drop_root_certificates(monkeypatch)

    class Answer(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.rfile.read(int(self.headers.get("Content-Length", 0)))
            made.asked.append(self.path)
            first = made.first.get(self.path)
            status, pause, body = first.pop(0) if first else (200, 0, made.replies.get(self.path, {}))
            self.send_response(status)
            if self.command != "GET":
                self.send_header("Replay-Nonce", "b25jZQ")
            self.send_header("Location", f"{made.url}/order")
            if pause:
                self.send_header("Retry-After", str(pause))
            self.end_headers()
            if self.command != "HEAD":
                self.wfile.write(body if isinstance(body, bytes) else json.dumps(body).encode())

        do_HEAD = do_POST = do_GET  # noqa: N815  # http.server requires these names

        def log_message(self, *args: object) -> None:
            """Keep the test's output clean."""

    with HTTPServer(("127.0.0.1", 0), Answer) as server:
        made = Authority(f"http://127.0.0.1:{server.server_port}")
        thread = Thread(target=server.serve_forever, args=(0.01,))
        thread.start()
        yield made
        server.shutdown()
        thread.join()


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    tmp_path.chmod(0o700)
    (tmp_path / "certificate.key").touch(0o600)
    (tmp_path / "certificate.key").write_bytes(encode_key(HALL_KEY))
    return tmp_path


@pytest.fixture
def pauses(monkeypatch: pytest.MonkeyPatch) -> list[float]:
    """The pauses of the ACME client in seconds. They move its clock instead of taking time."""
    made = list[float]()
    clock = SimpleNamespace(time=time.time, monotonic=lambda: sum(made), sleep=made.append)
    monkeypatch.setattr("folkmoot.runtime.gateway.acme_client.time", clock)
    return made


def obtain(authority: Authority, folder: Path, now: float | None = None) -> None:
    obtain_certificate(NAME, folder, AcmeAccount(f"{authority.url}/dir", b""), lambda _: None, now)


def test_a_good_chain_is_stored(authority: Authority, folder: Path) -> None:
    obtain(authority, folder)
    assert (folder / "certificate.pem").read_bytes() == CHAIN


@pytest.mark.parametrize(
    "reply",
    [
        pytest.param(b"", id="empty"),
        pytest.param(b"<html>Maintenance</html>", id="page"),
        pytest.param(issue("other.test", HALL_KEY) + ISSUER, id="other name"),
        pytest.param(issue(NAME, OTHER_KEY) + ISSUER, id="other key"),
        pytest.param(issue(NAME, HALL_KEY, OTHER_KEY) + ISSUER, id="other issuer"),
        pytest.param(issue(NAME, HALL_KEY, start_day=-65) + ISSUER, id="expired"),
        pytest.param(issue(NAME, HALL_KEY, start_day=1) + ISSUER, id="not valid yet"),
        pytest.param(LEAF + issue("issuer.test", ISSUER_KEY, start_day=-65), id="expired issuer"),
        pytest.param(LEAF, id="no issuer"),
        pytest.param(CHAIN + ISSUER[:200], id="cut off"),
        pytest.param(ISSUER + LEAF, id="wrong order"),
        pytest.param(CHAIN + encode_key(OTHER_KEY), id="with a key"),
        pytest.param(b"\xff\xfe", id="no text"),
    ],
)
def test_an_unusable_chain_does_not_replace_a_working_one(authority: Authority, folder: Path, reply: bytes) -> None:
    obtain(authority, folder)
    authority.replies["/chain"] = reply
    with pytest.raises(Refused):
        obtain(authority, folder)
    assert (folder / "certificate.pem").read_bytes() == CHAIN


@pytest.mark.parametrize("path", ["/dir", "/newNonce"])
def test_maintenance_is_a_refusal(authority: Authority, folder: Path, path: str) -> None:
    authority.first[path] = [(503, 0, {"type": "urn:ietf:params:acme:error:serverInternal", "detail": "down"})] * 9
    with pytest.raises(Refused):
        obtain(authority, folder)


def test_an_authority_without_intermediate_certificates_can_renew(authority: Authority, folder: Path) -> None:
    for leaf in (LEAF, issue(NAME, HALL_KEY)):
        authority.replies["/chain"] = leaf
        obtain(authority, folder)
        assert (folder / "certificate.pem").read_bytes() == leaf


def test_an_unusable_first_chain_is_followed_by_a_pause(authority: Authority, folder: Path) -> None:
    authority.replies["/chain"] = b""
    now = time.time()
    with pytest.raises(Refused):
        obtain(authority, folder, now)
    assert get_wait_seconds(folder, NAME, now=now) == pytest.approx(HOUR)


@pytest.mark.parametrize(
    ("path", "status", "reply"),
    [
        ("/newOrder", 200, {}),
        ("/newOrder", 200, {"authorizations": 7}),
        ("/newOrder", 200, {"finalize": "nowhere"}),
        ("/newOrder", 400, {"subproblems": [7]}),
        ("/order", 200, {"status": "valid"}),
        ("/order", 200, {"status": "invalid", "error": "no"}),
        ("/order", 200, b"<html>"),
    ],
)
def test_an_invalid_reply_is_a_refusal(authority: Authority, folder: Path, path: str, status: int, reply: Any) -> None:
    authority.first[path] = [(status, 0, reply)]
    with pytest.raises(Refused):
        obtain(authority, folder)


@pytest.mark.parametrize("path", ["/dir", "/newNonce", "/finalize", "/chain"])
def test_a_request_is_repeated_after_a_short_pause(
    authority: Authority, folder: Path, pauses: list[float], path: str
) -> None:
    authority.first[path] = [(503, 3, BUSY)]
    obtain(authority, folder)
    assert (sum(pauses), (folder / "certificate.pem").read_bytes()) == (3, CHAIN)


def test_an_order_is_polled_when_the_authority_asks(authority: Authority, folder: Path, pauses: list[float]) -> None:
    authority.first["/finalize"] = [(200, 5, {"status": "processing"})]
    authority.first["/order"] = [(200, 30, {"status": "processing"})]
    obtain(authority, folder)
    assert pauses == [5, 30]


@pytest.mark.parametrize("path", ["/dir", "/newAccount", "/newOrder", "/chain"])
@pytest.mark.parametrize("is_date", [False, True])
def test_a_rate_limit_is_waited_for(authority: Authority, folder: Path, path: str, is_date: bool) -> None:
    now = time.time()
    authority.first[path] = [(429, formatdate(now + 34 * HOUR, usegmt=True) if is_date else 34 * HOUR, BUSY)]
    with pytest.raises(Refused):
        obtain(authority, folder, now)
    assert get_wait_seconds(folder, NAME, by_hand=True, now=now + 33 * HOUR) > 0
    assert get_wait_seconds(folder, NAME, now=now + 35 * HOUR) == 0


@pytest.mark.parametrize("reply", [(429, HOUR, BUSY), (429, 0, BUSY), (503, 0, b"<html>")])
def test_a_delayed_renewal_is_not_repeated_at_once_as_a_new_order(
    authority: Authority, folder: Path, reply: tuple[int, int, Any]
) -> None:
    obtain(authority, folder)
    authority.asked.clear()
    authority.first["/newOrder"] = [reply]
    with pytest.raises(Refused):
        obtain(authority, folder)
    assert authority.asked.count("/newOrder") == 1


def build_window(start_day: int, end_day: int) -> dict[str, Any]:
    now = datetime.now(UTC)
    days = {"start": start_day, "end": end_day}
    return {"suggestedWindow": {key: (now + timedelta(days=day)).isoformat() for key, day in days.items()}}


@pytest.mark.parametrize(
    ("status", "retry_after", "pause"),
    [(200, HOUR, HOUR), (200, 1, 60), (200, 9 * DAY, DAY), (200, 0, 6 * HOUR), (404, 0, 6 * HOUR), (503, DAY, DAY)],
)
def test_renewal_information_is_fetched_when_the_authority_asks(
    authority: Authority, folder: Path, status: int, retry_after: int, pause: int
) -> None:
    obtain(authority, folder)
    authority.first[RENEWAL_PATH] = [(status, retry_after, build_window(40, 41))]
    now = int(time.time())
    for seconds, requests in ((0, 1), (pause - 1, 1), (pause, 2), (65 * DAY, 2)):  # At the end, it has expired.
        update_renewal_time(folder, f"{authority.url}/dir", now + seconds)
        assert authority.asked.count(RENEWAL_PATH) == requests


def test_a_window_that_ends_before_it_starts_is_ignored(authority: Authority, folder: Path) -> None:
    obtain(authority, folder)
    usual = find_renewal_time(folder, NAME)
    authority.replies[RENEWAL_PATH] = build_window(2, 1)
    update_renewal_time(folder, f"{authority.url}/dir")
    assert (RENEWAL_PATH in authority.asked, find_renewal_time(folder, NAME)) == (True, usual)


def test_a_lasting_failure_is_tried_only_a_few_times_a_day(authority: Authority, folder: Path) -> None:
    """Authorities block a name after too many failed validations in a row."""
    authority.replies["/newOrder"] = {**authority.replies["/order"], "authorizations": [f"{authority.url}/proof"]}
    challenge = {"type": "tls-alpn-01", "url": f"{authority.url}/challenge", "token": "dG9rZW4" * 4}
    authority.replies["/proof"] = {"status": "invalid", "challenges": [challenge]}
    start = now = time.time()
    attempts = list[float]()
    while now < start + 4 * DAY:
        with pytest.raises(Refused):
            obtain(authority, folder, now)
        attempts.append(now)
        now += get_wait_seconds(folder, NAME, now=now) + 1800  # The task adds a random part of an hour.
    assert len([at for at in attempts if at > start + 3 * DAY]) <= 2
