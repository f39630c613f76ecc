"""Tests of how a node uses a gateway: which connections it accepts, and which faults it detects.

A gateway is a public server that forwards phones to the node.
"""

import shutil
import socket
import ssl
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from pathlib import Path
from typing import Any

import pytest
import trio

from folkmoot.api.http_connection_limits import ConnectionLimits
from folkmoot.engine.home.config import Config, Settings
from folkmoot.engine.transport import Host
from folkmoot.engine.transport.errors import HostError, Unreachable, WrongPeer
from folkmoot.engine.transport.gateway_dial import request_node
from folkmoot.engine.transport.public_dial import Connect
from folkmoot.errors import Refused
from folkmoot.loopback_nodes import LOOPBACK
from folkmoot.runtime.gateway.byte_relay import PHONE_PROTOCOL
from folkmoot.runtime.gateway.client import GatewayClient
from folkmoot.runtime.gateway.gate_request import ask_gateway
from folkmoot.runtime.gateway.invitation import parse_invitation
from folkmoot.runtime.maintenance.gate_doctor import examine_gate_connection
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot.support.peer_addresses import peer_id_text
from folkmoot.testing import node_at
from folkmoot.views.schemas.gate import LookAnswer
from folkmoot.web.server.address import load_certificate
from folkmoot_protocol.codec import encode
from tests.support.services.tls_certificates import create_certificate

from .libp2p_hosts import host_settings, run_hosts
from .loopback_gates import lead_names_here, run_gateway

pytestmark = pytest.mark.trio
NAME = "mill.gate.test"


@pytest.fixture(autouse=True)
def _names_lead_here(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    lead_names_here(tmp_path, monkeypatch)


@asynccontextmanager
async def run_hall(home: Path, node_settings: Settings = LOOPBACK) -> AsyncIterator[tuple[GatewayClient, Host]]:
    """Run a node that phones reach through a gateway. It only completes the TLS handshake with each phone."""
    async with node_at(home) as node, trio.open_nursery() as nursery:
        config = Config(home, node_settings)
        client = GatewayClient(
            node.host, node.peer_connections, node.store, config, node.keys.host_seed, FaultCounter(), node.service
        )
        await nursery.start(client.run)

        async def answer() -> None:
            while NAME not in {name.partition(":")[0] for name in client.certificate_folders}:
                await client.changed.wait()
            tls_context = load_certificate(home / "hall" / "gates" / NAME)
            assert tls_context is not None
            phones = client.open_listener(NAME)
            while True:
                phone = trio.SSLStream(await phones.accept(), tls_context, server_side=True, https_compatible=True)
                nursery.start_soon(greet, phone)

        async def greet(phone: Any) -> None:
            async with phone:
                await phone.do_handshake()

        nursery.start_soon(answer)
        yield client, node.host
        nursery.cancel_scope.cancel()


async def test_hall_detects_that_phones_reach_a_copy_of_it(tmp_path: Path) -> None:
    first, second = tmp_path / "first", tmp_path / "second"
    create_certificate(first / "hall" / "gates" / NAME, NAME)
    async with run_hosts(host_settings(1)) as (gate_host,), run_gateway(tmp_path, gate_host) as gateway:
        async with run_hall(first) as (client, _):
            await client.use(gateway.invite("mill")[0])
            assert [seen.answers for seen in await client.look()] == ["hall"]
        shutil.copytree(first, second)
        async with run_hall(first) as (client, one), run_hall(second) as (copy, other):
            for host in (one, other):
                while gate_host.peer not in host.list_connected_peers():
                    await host.peers_changed.wait()
            assert {seen.answers for each in (client, copy) for seen in await each.look()} == {"hall", "copy"}


async def test_hall_accepts_phones_only_from_its_own_gateway(tmp_path: Path) -> None:
    async with run_hosts(host_settings(1)) as (stranger,), run_hall(tmp_path / "home") as (_, host):
        await stranger.dial(host.addresses[0])
        async with await stranger.open(host.peer, PHONE_PROTOCOL) as stream:
            await stream.send(encode(["phone", bytes(16)]))
            with pytest.raises(HostError):
                await stream.receive(1024)


async def open_as_phone(name: str) -> None:
    """Complete a TLS handshake at a host name with its port. Raise `trio.BrokenResourceError` if no hall answers."""
    host, _, port = name.partition(":")
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    async with await trio.open_tcp_stream("127.0.0.1", int(port)) as stream:
        await trio.SSLStream(stream, context, server_hostname=host).do_handshake()


async def test_gateway_reaches_only_the_names_that_it_has_lent(tmp_path: Path) -> None:
    create_certificate(tmp_path / "home" / "hall" / "gates" / NAME, NAME)
    (tmp_path / "second").mkdir(mode=0o700)
    async with (
        run_hosts(host_settings(1), host_settings(2)) as (first_host, second_host),
        run_gateway(tmp_path, first_host) as first,
        run_gateway(tmp_path / "second", second_host) as second,
        run_hall(tmp_path / "home") as (client, host),
    ):
        at_first = await client.use(first.invite("mill")[0])
        await client.use(second.invite("barn")[0], meeting=True)
        # The second gateway now forwards the hall's name too, but the hall has not accepted that name from it.
        invitation, at_second = second.invite("mill")
        await ask_gateway(host, second_host.peer, ["use", "mill", parse_invitation(invitation).secret])
        await open_as_phone(at_first)
        with pytest.raises(trio.BrokenResourceError):
            await open_as_phone(at_second)

        await client.use(invitation)  # While a name moves, both gateways lend it.
        await open_as_phone(at_first)
        await open_as_phone(at_second)


async def test_other_nodes_reach_a_hall_at_the_name_that_its_phones_use(tmp_path: Path) -> None:
    create_certificate(tmp_path / "home" / "hall" / "gates" / NAME, NAME)
    async with (
        run_hosts(host_settings(1), host_settings(2, listen=())) as (gate_host, other),
        run_gateway(tmp_path, gate_host) as gateway,
    ):
        async with run_hall(tmp_path / "home") as (client, host):
            _, name = gateway.invite("mill")
            await client.use(gateway.invite("mill")[0])
            address = f"/dns/{NAME}/tcp/{name.partition(':')[2]}"
            while f"{address}/p2p/{peer_id_text(host.peer)}" not in host.addresses:
                await host.addresses_changed.wait()
            assert await other.dial(f"{address}/p2p/{peer_id_text(host.peer)}") == host.peer
            assert await other.fetch_addresses(host.peer) == [address]  # A stranger gets only the name.
            host.may_see_addresses = lambda peer: peer == other.peer
            assert await other.fetch_addresses(host.peer) == [one.partition("/p2p/")[0] for one in host.addresses]
            with pytest.raises(WrongPeer):
                await gate_host.dial(f"{address}/p2p/{peer_id_text(other.peer)}")
        with pytest.raises(Unreachable):
            await other.dial(f"{address.replace('mill.', 'barn.')}/p2p/{peer_id_text(gate_host.peer)}")


async def test_meeting_point_serves_nodes_but_no_phones_beside_a_halls_own_name(tmp_path: Path) -> None:
    named = Settings(listen=LOOPBACK.listen, mdns=False, hall="hall.test")
    async with (
        run_hosts(host_settings(1), host_settings(2, listen=())) as (gate_host, other),
        run_gateway(tmp_path, gate_host) as gateway,
        run_hall(tmp_path / "home", named) as (client, host),
    ):
        invitation = gateway.invite("mill")[0]
        name = await client.use(invitation, meeting=True)
        assert await client.use(invitation, meeting=True) == name
        port = int(name.partition(":")[2])
        (address,) = (address for address in host.addresses if NAME in address)  # An invitation may follow at once.
        assert await other.dial(address) == host.peer
        assert (client.certificate_folders, client.is_led) == ({}, False)
        assert not (tmp_path / "home" / "hall" / "gates").exists()
        phone = trio.SSLStream(
            await trio.open_tcp_stream("127.0.0.1", port), ssl.create_default_context(), server_hostname=NAME
        )
        async with phone.transport_stream:
            with pytest.raises(trio.BrokenResourceError):
                await phone.do_handshake()
        assert await examine(client) == [("ok", f"Other computers can reach this one through the gate, at {name}.")]
        gateway.end("mill")
        assert "no longer lends its name" in (await examine(client))[0][1]
        assert address not in host.addresses

        name = await client.use(gateway.invite("barn")[0], meeting=True)
        await client.use(gateway.invite("yard")[0], meeting=True)  # This replaces the dead name.
        with pytest.raises(Refused, match="already has two meeting points"):
            await client.use(gateway.invite("quay")[0], meeting=True)
        with pytest.raises(Refused, match="phones store their keys"):
            await client.use(gateway.invite("mill")[0])
        with pytest.raises(Refused, match="moot gate leave --meeting"):
            client.leave()
        assert client.leave(meeting=True) == name
        assert [text.split("/")[2] for text in host.gateway_addresses] == ["yard.gate.test"]


async def examine(client: GatewayClient) -> list[tuple[str, str]]:
    """Return the state and the message of what `moot doctor` finds about a node's gates."""
    answers = [LookAnswer(**status._asdict()) for status in await client.look()]
    return [(finding.state, finding.message) for answer in answers for finding in examine_gate_connection(answer)]


async def test_meeting_point_that_does_not_lead_here_is_reported(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    resolve = socket.getaddrinfo

    def resolve_only_the_gate(host: Any, *args: Any, **kwargs: Any) -> Any:
        if host in (NAME, NAME.encode()):
            raise socket.gaierror(socket.EAI_NONAME, "unknown")
        return resolve(host, *args, **kwargs)

    monkeypatch.setattr(socket, "getaddrinfo", resolve_only_the_gate)
    async with (
        run_hosts(host_settings(1)) as (gate_host,),
        run_gateway(tmp_path, gate_host) as gateway,
        run_hall(tmp_path / "home") as (client, _),
    ):
        with pytest.raises(Refused, match="a test connection to that name did not arrive"):
            await client.use(gateway.invite("mill")[0], meeting=True)
        assert [state for state, _ in await examine(client)] == ["bad"]


async def test_meeting_point_can_get_pages_and_then_keeps_them(tmp_path: Path) -> None:
    async with (
        run_hosts(host_settings(1)) as (gate_host,),
        run_gateway(tmp_path, gate_host) as gateway,
        run_hall(tmp_path / "home") as (client, _),
    ):
        invitation = gateway.invite("mill")[0]
        await client.use(invitation, meeting=True)
        create_certificate(tmp_path / "home" / "hall" / "gates" / NAME, NAME)
        for meeting in (False, True):
            name = await client.use(invitation, meeting=meeting)
            assert (list(client.certificate_folders), client.is_led) == ([name], True)


async def test_nodes_from_one_address_cannot_take_all_places_of_a_name(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("folkmoot.runtime.gateway.server._MAX_NODES_PER_SOURCE", 3)
    async with (
        run_hosts(host_settings(1)) as (gate_host,),
        run_gateway(tmp_path, gate_host) as gateway,
        run_hall(tmp_path / "home") as (client, host),
        AsyncExitStack() as streams,
    ):
        for label in ("mill", "barn"):
            port = int((await client.use(gateway.invite(label)[0], meeting=True)).partition(":")[2])

        async def connect(name: str, source: str) -> bool:
            stream = await streams.enter_async_context(
                await trio.open_tcp_stream("127.0.0.1", port, local_address=source)
            )
            return await request_node(stream, name, host.peer)

        assert [await connect(NAME, "127.0.0.2") for _ in range(4)] == [True, True, True, False]
        assert await connect(NAME, "127.0.0.3")
        assert await connect("barn.gate.test", "127.0.0.2")


async def test_stranger_at_a_gate_does_not_keep_out_those_from_other_addresses(tmp_path: Path) -> None:
    def connect_from(source: str) -> Connect:
        async def connect(_: str, port: int) -> trio.SocketStream:
            return await trio.open_tcp_stream("127.0.0.1", port, local_address=source)

        return connect

    sources = {2: "127.0.0.2", 3: "127.0.0.2", 4: "127.0.0.3"}
    strangers = [host_settings(name, connect=connect_from(source)) for name, source in sources.items()]
    async with (
        run_hosts(host_settings(1), *strangers) as (gate_host, first, second, newcomer),
        run_gateway(tmp_path, gate_host) as gateway,
        run_hall(tmp_path / "home") as (client, host),
    ):
        await client.use(gateway.invite("mill")[0], meeting=True)
        host._connections._admission._max_per_address = 1
        (address,) = (address for address in host.addresses if NAME in address)
        await first.dial(address)
        with pytest.raises(Unreachable):
            await second.dial(address)
        assert await newcomer.dial(address) == host.peer


async def test_phones_cannot_take_the_places_of_nodes(tmp_path: Path) -> None:
    async with (
        run_hosts(host_settings(1), host_settings(2)) as (gate_host, other),
        run_gateway(tmp_path, gate_host) as gateway,
        run_hall(tmp_path / "home") as (client, host),
    ):
        await client.use(gateway.invite("mill")[0], meeting=True)
        (address,) = (address for address in host.addresses if NAME in address)
        gateway._hall_limits = ConnectionLimits(10, 1)
        with gateway._hall_limits.reserve_slot("mill") as phone:
            assert phone is not None
            assert await other.dial(address) == host.peer


async def test_hall_with_a_name_does_not_change_its_gateway_by_mistake(tmp_path: Path) -> None:
    named = Settings(listen=LOOPBACK.listen, mdns=False, hall="hall.test")
    async with (
        run_hosts(host_settings(1)) as (gate_host,),
        run_gateway(tmp_path, gate_host) as gateway,
        run_hall(tmp_path / "home", named) as (client, _),
    ):
        with pytest.raises(Refused, match=r"called hall\.test, and phones store their keys under that name.*--instead"):
            await client.use(gateway.invite("mill")[0])
        assert [lease.state for lease in gateway.leases()] == ["invited"]
