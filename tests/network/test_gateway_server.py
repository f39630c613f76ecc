"""Tests of a gateway: which phones are connected, which wait, and which are refused.

A gateway is a public server that forwards phones to halls, the web servers of councils.
"""

import logging
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import AsyncExitStack, asynccontextmanager, closing
from pathlib import Path

import pytest
import trio

from folkmoot.engine.storage.store import Store
from folkmoot.engine.transport import Host, Stream
from folkmoot.errors import Refused
from folkmoot.runtime.demo.village import free_ports
from folkmoot.runtime.gateway.byte_relay import CALL_PREFIX, PHONE_PROTOCOL
from folkmoot.runtime.gateway.invitation import parse_invitation
from folkmoot.runtime.gateway.name_registry import NameRegistry
from folkmoot.runtime.gateway.server import GatewayServer
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot_protocol.codec import decode
from tests.unit.runtime.gateway.test_tls_client_hello import client_hello

from .libp2p_hosts import host_settings, run_hosts

pytestmark = pytest.mark.trio


@pytest.fixture
def home(tmp_path: Path) -> Path:
    """Return the data folder of the gateway."""
    tmp_path.chmod(0o700)
    return tmp_path


Answer = Callable[[trio.SocketStream], Awaitable[None]]


async def greet_phone(stream: trio.SocketStream) -> None:
    """Answer a forwarded phone: echo its first 16 bytes, and read from it until it disconnects."""
    first = await stream.receive_some(65536)
    await stream.send_all(first[:16])
    while await stream.receive_some(65536):
        pass


class GatewaySetup:
    """A running gateway, and a hall that uses it under the name `mill`.

    port: the gateway's port on 127.0.0.1.
    """

    def __init__(self, gate: GatewayServer, names: NameRegistry, hall: Host, port: int) -> None:
        self.gate, self.names, self.hall, self.port = gate, names, hall, port
        self.called: list[bytes] = []

    async def call(self, ticket: bytes, answer: Answer = greet_phone) -> None:
        """Connect the hall to the gateway, to pick up one waiting phone.

        ticket: identifies the phone.
        answer: handles the connection to it.
        """
        self.called.append(ticket)
        async with await trio.open_tcp_stream("127.0.0.1", self.port) as stream:
            await stream.send_all(CALL_PREFIX + ticket)
            await answer(stream)

    async def visit(self, name: str = "mill.gate.test", source: str = "127.0.0.1") -> bytes:
        """Connect a phone from the address `source` to the hall `name`, and return the first bytes that it receives."""
        async with await self.phone(name, source) as phone:
            return bytes(await phone.receive_some(100))

    async def phone(self, name: str = "mill.gate.test", source: str = "127.0.0.1") -> trio.SocketStream:
        """Connect a phone from the address `source` to the gateway, and name the hall as browsers do in TLS."""
        phone = await trio.open_tcp_stream("127.0.0.1", self.port, local_address=source)
        await phone.send_all(client_hello(name))
        return phone


@asynccontextmanager
async def run_gateway_with_hall(folder: Path, port: int | None = None) -> AsyncIterator[GatewaySetup]:
    """Run a gateway on `port` (by default any free one), with a hall that answers every phone."""
    listen_port = free_ports(1)[0] if port is None else port
    async with run_hosts(host_settings(1), host_settings(2)) as (gate_host, hall_host), trio.open_nursery() as nursery:
        with closing(Store(folder / "folkmoot.db")) as store:
            names = NameRegistry(folder / "gate" / "names.json", store)
            gate = GatewayServer(gate_host, names, "gate.test", (f"/ip4/127.0.0.1/tcp/{listen_port}",), FaultCounter())
            names.redeem_invitation("mill", names.invite("mill"), hall_host.peer)
            setup = GatewaySetup(gate, names, hall_host, listen_port)

            async def handle_phone(stream: Stream) -> None:
                match decode(await stream.receive(1024) or b"", 1024):
                    case ["phone", bytes(ticket)]:
                        nursery.start_soon(setup.call, ticket)

            hall_host.handle(PHONE_PROTOCOL, handle_phone)
            await hall_host.dial(gate_host.addresses[0])
            await nursery.start(gate.run)
            yield setup
            nursery.cancel_scope.cancel()


@pytest.mark.long
async def test_250_simultaneous_phones_are_all_forwarded(home: Path, caplog: pytest.LogCaptureFixture) -> None:
    caplog.set_level(logging.INFO, "folkmoot")
    async with run_gateway_with_hall(home) as setup:
        caplog.clear()
        marks: list[bytes] = []

        async def visit(number: int) -> None:
            marks.append(await setup.visit(source=f"127.0.1.{number + 1}"))

        async with trio.open_nursery() as nursery:
            for number in range(250):
                nursery.start_soon(visit, number)
        assert len(set(marks)) == 250, "each has its own mark"
        assert {len(mark) for mark in marks} == {16}
        assert caplog.messages == [], "nothing tells when somebody was there"


@pytest.mark.slow
async def test_unknown_name_gets_a_tls_error_and_offline_hall_a_closed_connection(home: Path) -> None:
    """A name that no web server has is refused with a TLS error.

    If a council's web server is offline, the connection ends without one, since browsers would show it as a danger.
    """
    async with run_gateway_with_hall(home) as setup:
        for unknown in ("ash.gate.test", "mill.other.test", "gate.test"):
            assert (await setup.visit(unknown))[:1] == b"\x15"
        setup.names.invite("fir")
        assert await setup.visit("fir.gate.test") == b""
        assert len(await setup.visit("MILL.gate.test")) == 16


async def test_hall_can_use_its_own_domain_name(home: Path) -> None:
    async with run_gateway_with_hall(home) as setup:
        assert (await setup.visit("hall.mill.test"))[:1] == b"\x15"
        text, address = setup.gate.invite("Hall.Mill.test.")
        invited = parse_invitation(text)
        assert (invited.name, invited.domain) == (address, "gate.test")
        setup.names.redeem_invitation("hall.mill.test", invited.secret, setup.hall.peer)
        assert len(await setup.visit("hall.mill.test")) == 16
        assert "hall.mill.test" in [lease.name for lease in setup.gate.leases()]
        for below in ("gate.test", "hall.mill.gate.test"):
            with pytest.raises(Refused, match="can only have one word before"):
                setup.gate.invite(below)
        setup.gate.end("hall.mill.test")
        assert await setup.visit("hall.mill.test") == b""


async def test_late_hall_still_gets_the_waiting_phone(home: Path) -> None:
    async with run_gateway_with_hall(home) as setup:
        gate_host = setup.gate._host
        await gate_host.disconnect(setup.hall.peer)
        async with await setup.phone() as phone, trio.open_nursery() as nursery:
            nursery.start_soon(setup.hall.dial, gate_host.addresses[0])
            assert len(await phone.receive_some(100)) == 16


async def test_phones_of_a_sleeping_hall_are_disconnected(home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """The computer that serves the council's pages is suspended: its connections stay open, but it sends nothing."""
    async with run_gateway_with_hall(home) as setup, await setup.phone() as phone:
        assert len(await phone.receive_some(100)) == 16
        with monkeypatch.context() as patch:
            patch.setattr("folkmoot.runtime.gateway.server._RECONNECT_SECONDS", 0.1)
            await setup.gate._host.disconnect(setup.hall.peer)
            assert await phone.receive_some(100) == b""
        await setup.hall.dial(setup.gate._host.addresses[0])
        assert len(await setup.visit()) == 16


async def test_hall_that_never_connects_does_not_affect_others(home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    async def ignore(stream: Stream) -> None:
        await stream.receive(1024)

    async with run_gateway_with_hall(home) as setup, run_hosts(host_settings(3)) as (silent,):
        silent.handle(PHONE_PROTOCOL, ignore)
        await silent.dial(setup.gate._host.addresses[0])
        setup.names.redeem_invitation("ash", setup.names.invite("ash"), silent.peer)
        async with await setup.phone("ash.gate.test"):
            assert len(await setup.visit()) == 16
        monkeypatch.setattr("folkmoot.runtime.gateway.server._RECONNECT_SECONDS", 0.1)
        assert await setup.visit("ash.gate.test") == b""


async def test_used_or_unknown_ticket_is_refused(home: Path) -> None:
    async with run_gateway_with_hall(home) as setup, await setup.phone() as phone:
        assert len(await phone.receive_some(100)) == 16
        for ticket in (setup.called[0], bytes(16)):
            async with await trio.open_tcp_stream("127.0.0.1", setup.port) as line:
                await line.send_all(CALL_PREFIX + ticket)
                assert await line.receive_some(100) == b""


async def test_removed_hall_is_disconnected_at_once(home: Path) -> None:
    async with run_gateway_with_hall(home) as setup, await setup.phone() as inside:
        assert len(await inside.receive_some(100)) == 16
        setup.gate.end("Mill.gate.test")
        assert await inside.receive_some(100) == b""
        assert await setup.visit() == b""
        setup.names.redeem_invitation("mill", setup.names.invite("mill"), setup.hall.peer)
        assert len(await setup.visit()) == 16


async def test_connections_of_halls_use_no_slots_of_phones(home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("folkmoot.runtime.gateway.server._MAX_CONNECTIONS", 20)
    async with run_gateway_with_hall(home) as setup:
        inside = [await setup.phone() for _ in range(20)]
        for phone in inside:
            assert len(await phone.receive_some(100)) == 16
        assert await setup.visit() == b"", "all places are taken"
        for phone in inside:
            await phone.aclose()


async def test_phone_on_plain_http_is_redirected_to_https(home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    https, http = free_ports(2)
    monkeypatch.setattr("folkmoot.runtime.gateway.server._HTTPS", https)
    monkeypatch.setattr("folkmoot.runtime.gateway.server._HTTP", http)

    async def fetch(name: bytes) -> bytes:
        async with await trio.open_tcp_stream("127.0.0.1", http) as phone:
            await phone.send_all(b"GET /open HTTP/1.1\r\nHost: " + name + b"\r\n\r\n")
            return bytes(await phone.receive_some(65536))

    async with run_gateway_with_hall(home, https) as setup:
        assert b"location: https://mill.gate.test/open" in await fetch(b"Mill.gate.test")
        assert await fetch(b"elsewhere.test") == await fetch(b"ash.gate.test") == b""
        assert len(await setup.visit()) == 16


async def test_phones_from_one_address_cannot_take_all_places_of_a_name(
    home: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("folkmoot.runtime.gateway.server._MAX_PHONES_PER_SOURCE", 3)
    async with run_gateway_with_hall(home) as setup, AsyncExitStack() as phones:
        while True:
            phone = await phones.enter_async_context(await setup.phone(source="127.0.0.2"))
            if not await phone.receive_some(100):
                break
        assert len(setup.called) == 3
        assert len(await setup.visit(source="127.0.0.3")) == 16
