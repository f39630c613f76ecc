"""Tests of the limits that protect a council's web server: connections, invalid requests and repeated requests."""

import selectors
import socket
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, contextmanager, suppress

import pytest
from playwright.sync_api import expect

from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import ADA, BEN, Phones, RunningHall, set_page_hidden
from tests.pages.raw_requests import post_json, send_request, sign_in_headers
from tests.support.councils.small_councils import World, wire

pytestmark = pytest.mark.long


@contextmanager
def open_connections(hall: RunningHall, *sources: str) -> Iterator[list[socket.socket]]:
    """Open an idle connection to a council's web server from each of these local addresses."""
    port = int(hall.url.rpartition(":")[2])
    with ExitStack() as stack:
        yield [
            stack.enter_context(socket.create_connection(("127.0.0.1", port), 60, (source, 0))) for source in sources
        ]


def wait_until_closed(connections: list[socket.socket], count: int) -> int:
    """Wait until the server has closed at least `count` of these connections; return how many it has closed."""
    with selectors.DefaultSelector() as selector:
        for connection in connections:
            selector.register(connection, selectors.EVENT_READ)
        while len(ready := selector.select(60)) < count:
            assert ready, "the hall closes none"
        return len(ready)


def test_connections_are_limited_to_64_per_address_and_256_in_all(named: RunningHall) -> None:
    """Visitors above a limit get an error, but signed-in members, who may share a router, are still served."""
    path, ada = named.path.removeprefix(named.url), sign_in_headers(named, ADA)["cookie"]
    with open_connections(named, *["127.0.0.2"] * 64):
        response = send_request(named, "GET", "/open", source="127.0.0.2")
        assert (response.status, response.said) == (
            503,
            b"Too many people are using the server right now. Try again in a minute.",
        )
        assert send_request(named, "GET", path, source="127.0.0.2", cookie=ada).status == 200
        assert send_request(named, "GET", "/open", source="127.0.0.3").status == 200, "others come in"
        others = [f"127.0.0.{last}" for last in (4, 5, 6, 7) for _ in range(48)]
        with open_connections(named, *others):
            assert send_request(named, "GET", "/open", source="127.0.0.8").status == 503, "256 are all"
            assert send_request(named, "GET", path, source="127.0.0.8", cookie=ada).status == 200
            with open_connections(named, *["127.0.0.8"] * 17) as more:
                assert wait_until_closed(more, 1) >= 1, "and some who say nothing"
    while True:  # the slots are freed once the hall notices that the connections have closed
        try:
            if send_request(named, "GET", "/open", source="127.0.0.2").status == 200:
                break
        except OSError:
            continue


def test_visitor_cannot_store_anything_on_the_hall(hall: RunningHall) -> None:
    council = hall.world.council.id
    path = f"{hall.path.removeprefix(hall.url)}"
    envelope = wire(hall.world.said[-1])
    cbor = {"origin": hall.url, "content_type": "application/cbor"}
    answers = [
        send_request(hall, "POST", "/operations", envelope, **cbor),
        send_request(hall, "POST", f"{path}/operations", encode([envelope]), **cbor),
        send_request(hall, "PUT", f"{path}/operations/{format_operation_id(council)}/contents/0", b"", **cbor),
        post_json(hall, f"{path}/letters", {"invitation": format_operation_id(council), "seed": "00" * 32}),
    ]
    assert [answer.status for answer in answers] == [403] * 4
    # Nor can a member found another council there.
    founding = wire(World(founder=BEN).said[0])
    assert send_request(hall, "POST", "/operations", founding, **{**cbor, **sign_in_headers(hall, ADA)}).status == 403


def test_invalid_requests_do_not_stop_the_node(hall: RunningHall) -> None:
    for junk in (
        b"\x16\x03\x01",
        b"\x00" * 1000,
        b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + b"\xff" * 100,
        b"GET / HTTP/9\r\n\r\n",
    ):
        with open_connections(hall, "127.0.0.1") as (connection,):
            connection.sendall(junk)
            connection.shutdown(socket.SHUT_WR)
            with suppress(ConnectionError):
                while connection.recv(4096):
                    pass
        assert send_request(hall, "GET", "/open").status == 200


def test_simultaneous_sign_ins_get_separate_sessions(hall: RunningHall) -> None:
    with ThreadPoolExecutor(12) as phones:
        cookies = list(phones.map(lambda _: sign_in_headers(hall, ADA)["cookie"], range(24)))
    assert len(set(cookies)) == 24


def test_a_wrong_signature_is_refused_as_a_stranger(hall: RunningHall) -> None:
    challenge = post_json(hall, "/challenge", {}).json["challenge"]
    key = {
        "key": "did:key:z6MkiTBz1ymuepAQ4HEHYSF1H8quG5GLVVQR3djdX3mDooWp",
        "challenge": challenge,
        "signature": "00" * 64,
    }
    for path in ("/session", "/who"):
        response = post_json(hall, path, key)
        assert (response.status, response.json["rule"]) == (403, "stranger")


def test_strangers_page_polls_with_backoff(phones: Phones, hall: RunningHall) -> None:
    phone = phones.new()
    # This script makes timers fire at once, and records how long the page would have waited. A request's time
    # limit of 60 seconds keeps its length.
    phone.add_init_script("""
        const [later, pauses] = [setTimeout, []];
        self.waited = new Promise((done) => {
          self.setTimeout = (then, pause) => {
            if (Math.round(pause / 1000) === 60) return later(then, pause);
            return pauses.push(pause) < 20 ? later(then) : done(pauses);
          };
        });
    """)
    phone.goto(f"{hall.url}/open")
    phone.evaluate("import(STATIC + '/browser_storage.js').then(({ ownDevice }) => ownDevice()).then(() => {})")
    phone.reload()
    expect(phone.get_by_text("Your neighbours have been asked.")).to_be_visible()
    pauses = phone.evaluate("waited")
    assert pauses[:3] == [2000, 3000, 4500]
    assert pauses == sorted(pauses)
    assert pauses[-1] == 300_000


def test_hidden_page_closes_its_event_stream(phones: Phones) -> None:
    phone = phones.of(ADA)
    address = phone.url
    phone.goto("about:blank")  # otherwise the stream of the previous page might answer
    with phone.expect_response("**/events"):
        phone.goto(address)
    with phone.expect_event("requestfailed", lambda request: request.url.endswith("/events")):
        set_page_hidden(phone, away=True)
    with phone.expect_response("**/events"):
        set_page_hidden(phone, away=False)


def test_page_is_fetched_again_if_it_changed_before_its_stream_opened(phones: Phones) -> None:
    phone = phones.of(ADA, fresh=True)
    check_current = """() => new Promise((done) => {
      const told = new EventSource(`${document.body.dataset.path}/events`);
      told.addEventListener("ready", ({ data }) => {
        told.close();
        done(JSON.parse(data).moment === document.body.dataset.moment);
      });
    })"""

    def is_current() -> bool:
        phone.reload()
        return bool(phone.evaluate(check_current))

    # Recent operations of others may change the council between a page and its stream, but not every time.
    assert any(is_current() for _ in range(20))
    phone.add_init_script(
        "document.addEventListener('readystatechange', () => (document.body.dataset.moment = 'earlier'))"
    )
    with phone.expect_request(lambda request: request.resource_type == "xhr"):
        phone.reload()


def test_page_is_fetched_again_only_for_changes_that_it_does_not_show(phones: Phones, hall: RunningHall) -> None:
    phone = phones.of(ADA, fresh=True)
    # The test sends the page the same events as the hall would.
    phone.add_init_script("""
        self.Stream = EventSource;
        self.stream = new Promise((begun) => {
          self.EventSource = class extends EventTarget { constructor() { super(); begun(this); } close() {} };
        });
        self.tell = async (moment) => (await stream).dispatchEvent(new MessageEvent("changed", { data: JSON.stringify({ moment }) }));
    """)
    phone.reload()
    subscribe = """() => new Promise((ready) => {
      const told = new Stream(`${document.body.dataset.path}/events`);
      told.addEventListener("ready", ({ data }) => ready(JSON.parse(data).moment));
      self.changed = new Promise((came) => told.addEventListener("changed", ({ data }) => came(JSON.parse(data).moment)));
    })"""
    before = phone.evaluate(subscribe)
    hall.proposes(ADA, "A doormat", "Of coir.")
    after = phone.evaluate("changed")
    assert before != after
    fetched = phone.evaluate(
        """async (after) => {
          let fetched = 0;
          const { send } = XMLHttpRequest.prototype;
          XMLHttpRequest.prototype.send = function () { fetched += 1; send.call(this); };
          await tell(document.body.dataset.moment);
          const [shown, other] = [fetched, (await tell(after), fetched)];
          return { shown, other };
        }""",
        after,
    )
    assert fetched == {"shown": 0, "other": 1}
    # The stream ends when the session expires, and the page signs in again by itself.
    phone.evaluate("import(STATIC + '/submit_operation.js').then(({ call }) => call('/done', {}))")
    with phone.expect_response(lambda one: one.request.resource_type == "xhr" and one.ok):
        phone.evaluate("tell('another')")

    # A restart ends all sessions and streams. The page is then only fetched once its new stream gives it a turn.
    phone.evaluate("import(STATIC + '/live_update.js').then(({ renew }) => renew())")
    phone.evaluate("import(STATIC + '/submit_operation.js').then(({ call }) => call('/done', {}))")
    with phone.expect_response(lambda one: one.request.resource_type == "xhr" and one.ok):
        with phone.expect_request(lambda one: one.resource_type in ("xhr", "eventsource")) as first:
            phone.evaluate("stream.then((old) => { old.dispatchEvent(new Event('error')); EventSource = Stream; })")
        assert first.value.url.endswith("/events?behind=true")
