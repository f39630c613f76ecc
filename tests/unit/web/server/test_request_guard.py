"""Tests of the requests that the web server refuses, the messages it shows, and its timeouts for slow clients."""

import json
import re
from pathlib import Path
from typing import Any

import pytest
import trio
import trio.testing

from folkmoot.formats.i18n.languages import load_language
from folkmoot.web.error_messages import describe_refusal, get_refusal_messages
from folkmoot.web.server.address import HallAddress
from folkmoot.web.server.https_redirect import build_https_notice, build_https_redirect
from folkmoot.web.server.request_guard import RequestGuard

ROOT = Path(__file__).resolve().parents[4]


@pytest.mark.trio
async def test_an_incomplete_request_times_out(autojump_clock: trio.testing.MockClock) -> None:
    sent: list[Any] = []
    parts = iter([{"type": "http.request", "body": b"{", "more_body": True}])

    async def app(scope: Any, receive: Any, send: Any) -> None:
        while (await receive())["more_body"]:
            pass

    async def receive() -> Any:
        return next(parts, None) or await trio.sleep_forever()

    async def send(message: Any) -> None:
        sent.append(message)

    headers = [(b"host", b"hall.test"), (b"origin", b"https://hall.test")]
    await RequestGuard(app, HallAddress("hall.test"))(
        {"type": "http", "method": "POST", "headers": headers}, receive, send
    )
    assert sent[0]["status"] == 408
    assert json.loads(sent[1]["body"])["message"].startswith("Only part of what you sent arrived.")


@pytest.mark.trio
async def test_a_client_waiting_for_updates_does_not_time_out(autojump_clock: trio.testing.MockClock) -> None:
    statuses: list[Any] = []

    async def app(scope: Any, receive: Any, send: Any) -> None:
        assert (await receive())["type"] == "http.request"
        assert (await receive())["type"] == "http.disconnect"
        await send({"type": "http.response.start", "status": 200, "headers": []})

    parts = iter([(0, {"type": "http.request", "body": b""}), (12 * 3600, {"type": "http.disconnect"})])

    async def receive() -> Any:
        pause, message = next(parts)
        await trio.sleep(pause)
        return message

    async def send(message: Any) -> None:
        statuses.append(message["status"])

    scope = {"type": "http", "method": "GET", "headers": [(b"host", b"hall.test")]}
    await RequestGuard(app, HallAddress("hall.test"))(scope, receive, send)
    assert statuses == [200]


async def _send_request(
    address: HallAddress, scope_type: str = "http", method: str = "GET", *headers: tuple[bytes, bytes], path: str = "/"
) -> list[Any]:
    """Return the ASGI messages with which the guard answers a request for an existing page."""
    sent: list[Any] = []

    async def app(scope: Any, receive: Any, send: Any) -> None:
        await send({"type": "http.response.start", "status": 200, "headers": []})

    async def send(message: Any) -> None:
        sent.append(message)

    scope = {
        "type": scope_type,
        "method": method,
        "path": path,
        "headers": [(b"host", address.host.encode()), *headers],
    }
    await RequestGuard(app, address)(scope, trio.sleep_forever, send)
    return sent


@pytest.mark.trio
async def test_requests_need_one_host_header_and_the_halls_own_origin() -> None:
    address, own = HallAddress("hall.test"), (b"origin", b"https://hall.test")
    cases: list[tuple[int, str, list[tuple[bytes, bytes]]]] = [
        (200, "GET", []),
        (200, "POST", [own]),
        (421, "GET", [(b"host", b"hall.test")]),  # Two host headers are refused, even if they are equal.
        (403, "POST", [own, own]),
        (403, "DELETE", []),
        (403, "POST", [(b"origin", b"http://hall.test")]),
        # Browsers treat another hall under the same domain as the same site.
        (403, "POST", [(b"origin", b"https://lane.test")]),
    ]
    for status, method, headers in cases:
        answer, *_ = await _send_request(address, "http", method, *headers)
        assert answer["status"] == status, (method, headers)
        assert (b"strict-transport-security", b"max-age=31536000") in answer["headers"]
    (local_answer,) = await _send_request(HallAddress("localhost:8080", secure=False))
    assert b"strict-transport-security" not in dict(local_answer["headers"])
    assert await _send_request(address, "websocket") == [{"type": "websocket.close"}]


def test_every_explained_refusal_rule_is_used_in_the_source() -> None:
    source = "".join(path.read_text() for room in ("protocol", "node") for path in (ROOT / room).rglob("*.py"))
    used = set(re.findall(r'"([\w.-]+)"(?!: )', source))  # A key of a dictionary is not a use.
    assert [rule for rule in get_refusal_messages() if rule not in used] == []


def test_pages_mention_commands_only_to_people_who_typed_one() -> None:
    assert {
        rule for rule in get_refusal_messages() if re.search(r"\bmoot\b", describe_refusal(rule, load_language()))
    } == {"hall-door"}
    assert describe_refusal("ballot.grade", load_language()) == describe_refusal("choice", load_language())
    assert describe_refusal("canonical", load_language()).endswith(": canonical.")


@pytest.mark.parametrize(
    ("request_", "place"),
    [(b"GET /open?x=1 HTTP/1.1\r\nhost: hall.test\r\n\r\n", "/open?x=1"), (b"GET /a\rb HTTP/1.1\r\n", "/"), (b"", "/")],
)
def test_port_80_redirects_to_the_same_page_over_https(request_: bytes, place: str) -> None:
    head, _, page = build_https_redirect("https://hall.test", request_).partition(b"\r\n\r\n")
    assert head.startswith(b"HTTP/1.1 308 ")
    assert f"\r\nlocation: https://hall.test{place}\r\n".encode() in head
    assert f"content-length: {len(page)}\r\n".encode() in head


@pytest.mark.parametrize("request_", [b"", b"GET / HTTP/1.1\r\nAccept-Language: \xff;q=x\r\n", b"\x00" * 100])
def test_without_https_all_visitors_get_the_same_notice(request_: bytes) -> None:
    head, _, page = build_https_notice("https://hall.test", request_).partition(b"\r\n\r\n")
    assert f"content-length: {len(page)}\r\n".encode() in head
    assert b'<a href="https://hall.test/">' in page


@pytest.mark.trio
async def test_only_the_requests_of_a_rescue_may_come_from_other_sites() -> None:
    address, other = HallAddress("hall.test"), (b"origin", b"https://lane.test")
    paths = {"/rescue/api/exchange": 200, "/rescue/api/../../done": 403, "/rescue/api/": 403, "/keeper/rescue": 403}
    for path, status in paths.items():
        answer, *_ = await _send_request(address, "http", "POST", other, path=path)
        assert (answer["status"], b"access-control-allow-origin" in dict(answer["headers"])) == (status, status == 200)
