"""Nodes that listen nowhere answer at a name that a gateway has lent to one of them."""

import ssl
from contextlib import asynccontextmanager, closing
from pathlib import Path

import pytest
import trio

from folkmoot.engine.home.config import Config, Settings
from folkmoot.engine.storage.store import Store
from folkmoot.engine.transport import HostSettings
from folkmoot.engine.transport.errors import StreamReset
from folkmoot.errors import Refused
from folkmoot.loopback_nodes import LOOPBACK, QUICK, give_keys
from folkmoot.runtime.gateway.byte_relay import PHONE_PROTOCOL, TICKET_BYTES
from folkmoot.runtime.gateway.circles import derive_circle
from folkmoot.runtime.gateway.client import GatewayClient
from folkmoot.runtime.gateway.gate_request import ask_gateway
from folkmoot.runtime.gateway.invitation import parse_invitation
from folkmoot.runtime.gateway.lease import NameLease
from folkmoot.runtime.gateway.name_offers import MEET_PROTOCOL, Offer, encode_offers
from folkmoot.runtime.run import open_node, read_clock
from folkmoot.support.peer_addresses import parse_address, peer_id_text
from folkmoot_protocol.codec import encode
from tests.support.councils.small_councils import World

from .councils import GUARD, HALL, all_envelopes, keys_of, make_people, submit
from .libp2p_hosts import host_settings, run_hosts
from .loopback_gates import lead_names_here, run_gateway

pytestmark = pytest.mark.trio

ADA, BEN = make_people(2)


@pytest.fixture(autouse=True)
def _names_lead_here(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    lead_names_here(tmp_path, monkeypatch)


@pytest.fixture
def world():
    world = World(founder=ADA)
    world.admit(BEN, ADA)
    return world


@asynccontextmanager
async def run_home(folder, who, world, *, days=0, relay=True, connect=trio.open_tcp_stream):
    config = Config(folder / who.name, Settings(listen=(), mdns=False, api_port=0, relay=relay))
    if not config.home.exists():
        give_keys(config, keys_of(who))
    async with (
        open_node(
            config, retry_intervals=QUICK, connect=connect, clock=lambda: read_clock() + days * 86_400_000
        ) as node,
        trio.open_nursery() as nursery,
    ):
        await submit(node, all_envelopes(world))
        client = GatewayClient(
            node.host,
            node.peer_connections,
            node.store,
            config,
            node.keys.host_seed,
            node.arrival_counts.faults,
            node.service,
        )
        await nursery.start(client.run)
        with trio.fail_after(GUARD):
            yield client, node.host
        nursery.cancel_scope.cancel()


async def wait_for_names(host, *labels):
    while [text.split("/")[2].partition(".")[0] for text in host.gateway_addresses] != list(labels):
        await host.addresses_changed.wait()


async def share_name(folder, world, gateway, host):
    """Let the teller take a name and share it with a running node, and switch the teller off."""
    async with run_home(folder, HALL, world) as (client, holder):
        await client.use(gateway.invite("mill")[0], meeting=True)
        await host.dial(holder.addresses[0])
        await wait_for_names(host, "mill")


async def send_frame(host, peer, protocol, frame):
    async with await host.open(peer, protocol) as stream:
        await stream.send(frame)
        await stream.finish()
        await stream.receive(0)


async def offer_names(host, keeper, world, leases):
    await keeper.dial(host.addresses[0])
    while keeper.peer not in host.list_connected_peers():
        await host.peers_changed.wait()
    offers = [Offer(derive_circle(world.council.id), lease) for lease in leases]
    await send_frame(host, keeper.peer, MEET_PROTOCOL, encode_offers(offers))


def listen_as(who):
    return HostSettings(keys_of(who).host_seed, listen=LOOPBACK.listen, mdns=False)


@pytest.mark.slow
async def test_keeper_answers_without_the_holder_until_the_name_is_ended_for_all(tmp_path, world):
    async with run_hosts(*map(host_settings, (1, 2))) as (gate, caller), run_gateway(tmp_path, gate) as gateway:
        async with run_home(tmp_path, BEN, world) as (_, ben):
            await share_name(tmp_path, world, gateway, ben)
        gateway.end("mill")
        async with run_home(tmp_path, BEN, world) as (client, ben):
            for host, peer in ((ben, gate.peer), (gate, ben.peer)):
                while peer not in host.list_direct_peers():
                    await host.peers_changed.wait()
            assert await caller.dial(ben.addresses[0]) == BEN.node
            assert [status.answers for status in await client.look()] == ["hall"]

            address, context = parse_address(ben.addresses[0]), ssl.create_default_context()
            context.set_alpn_protocols(["http/1.1", peer_id_text(BEN.node)])
            async with await trio.open_tcp_stream(address.host, address.port) as phone:
                with pytest.raises(trio.BrokenResourceError):
                    await trio.SSLStream(phone, context, server_hostname=address.host).do_handshake()

            gateway.end("mill", keepers=True)
            while BEN.node in caller.list_connected_peers():
                await caller.peers_changed.wait()
        async with run_home(tmp_path, BEN, world) as (_, ben):
            await wait_for_names(ben)


@pytest.mark.slow
async def test_keeper_can_decline_and_give_up_a_name(tmp_path, world):
    async with run_hosts(host_settings(1)) as (gate,), run_gateway(tmp_path, gate) as gateway:
        async with run_home(tmp_path, BEN, world) as (_, ben), run_home(tmp_path, ADA, world) as (client, ada):
            await share_name(tmp_path, world, gateway, ben)
            await ada.dial(ben.addresses[0])
            await wait_for_names(ada, "mill")
            assert client.leave(meeting=True).startswith("mill.gate.test")
            assert ada.addresses == []
        async with run_home(tmp_path, BEN, world, relay=False) as (_, ben):
            assert ben.addresses == []


@pytest.mark.slow
async def test_keeper_gives_up_one_gate_by_name_and_keeps_another(tmp_path, world):
    (folder := tmp_path / "other").mkdir()
    async with (
        run_hosts(*map(host_settings, (1, 2))) as (gate, other),
        run_gateway(tmp_path, gate) as gateway,
        run_gateway(folder, other) as neutral,
    ):
        async with run_home(tmp_path, BEN, world) as (client, ben):
            await share_name(tmp_path, world, gateway, ben)
            await client.use(neutral.invite("oak")[0], meeting=True)
            with pytest.raises(Refused, match=r"It uses: oak\.gate\.test, mill\.gate\.test"):
                client.leave(name="mill")
            assert client.leave(name="mill.gate.test") == "mill.gate.test"
            await wait_for_names(ben, "oak")
            while BEN.node in gate.list_connected_peers():
                await gate.peers_changed.wait()
        async with run_home(tmp_path, BEN, world) as (client, ben):
            await wait_for_names(ben, "oak")
            client.leave(name="oak.gate.test")
            await wait_for_names(ben)


@pytest.mark.slow
async def test_silent_name_is_dropped_after_thirty_days_if_another_way_works(tmp_path, world):
    async with (
        run_hosts(host_settings(1)) as (gate,),
        run_gateway(tmp_path, gate) as gateway,
        run_home(tmp_path, BEN, world) as (_, ben),
    ):
        await share_name(tmp_path, world, gateway, ben)
    async with run_home(tmp_path, BEN, world, days=31) as (_, ben), run_hosts(listen_as(ADA)) as (ada,):
        assert ben.gateway_addresses
        await ben.dial(ada.addresses[0])
        await wait_for_names(ben)


@pytest.mark.slow
async def test_member_gets_two_names_tried_at_public_addresses_and_a_stranger_none(tmp_path, world, monkeypatch):
    sender, attempts = trio.open_memory_channel(1000)

    async def refuse(host, port, list_own_addresses):
        sender.send_nowait(host)
        raise OSError("not public")

    monkeypatch.setattr("folkmoot.runtime.startup.network.connect_to_public", refuse)
    member = listen_as(ADA)
    async with run_hosts(host_settings(1), member) as hosts, run_home(tmp_path, BEN, world, connect=None) as (_, ben):
        for host, domain in zip(hosts, ("stranger", "ada"), strict=True):
            leases = [NameLease(bytes([n]) * 32, 4747, f"mill.{domain}{n}.test") for n in range(5)]
            await offer_names(host, ben, world, leases)
        assert {await attempts.receive() for _ in range(6)} == {"gate.ada0.test", "gate.ada1.test"}
        assert ben.addresses == []


@pytest.mark.slow
async def test_member_cannot_put_her_own_domain_in_front_of_a_gate(tmp_path, world, monkeypatch):
    sender, events = trio.open_memory_channel(1000)

    async def connect(host, port):
        if host.endswith("ada.test"):
            sender.send_nowait(host)
        return await trio.open_tcp_stream(host, port)

    async def ask(host, gateway, request):
        if request[1] == "barn" and host.peer == BEN.node:
            sender.send_nowait("asked")
        return await ask_gateway(host, gateway, request)

    monkeypatch.setattr("folkmoot.runtime.gateway.shared_names.ask_gateway", ask)
    async with (
        run_hosts(host_settings(1), listen_as(ADA)) as (gate, ada),
        run_gateway(tmp_path, gate) as gateway,
        run_home(tmp_path, BEN, world, connect=connect) as (_, ben),
    ):
        invitation = parse_invitation(gateway.invite("barn")[0])
        for host in (ada, ben):
            await host.dial(gate.addresses[0])
        await ask_gateway(ada, gate.peer, ["use", "barn", invitation.secret])
        await ask_gateway(ada, gate.peer, ["share", "barn", derive_circle(world.council.id), [ADA.node, BEN.node]])
        alias = NameLease(gate.peer, invitation.port, invitation.name.replace("gate.test", "ada.test"))
        await offer_names(ada, ben, world, [alias])
        assert [await events.receive() for _ in range(2)] == ["asked", "asked"]


async def test_last_offers_of_a_lost_computer_do_not_keep_out_a_new_name(tmp_path, world):
    sender, attempts = trio.open_memory_channel(1000)

    async def connect(host, port):
        if host.endswith(".test"):
            sender.send_nowait(host)
            raise OSError("the gate is gone")
        return await trio.open_tcp_stream(host, port)

    *dead, new = (NameLease(bytes([n]) * 32, 4747, f"mill.gate{n}.test") for n in range(3))
    async with run_hosts(listen_as(ADA)) as (ada,), run_home(tmp_path, BEN, world, connect=connect) as (_, ben):
        await offer_names(ada, ben, world, dead)
        await attempts.receive()
        async with run_hosts(listen_as(HALL)) as (lost,):
            await offer_names(lost, ben, world, dead)
        await offer_names(ada, ben, world, [new])
        while await attempts.receive() != new.gateway_address.host:
            pass


@pytest.mark.slow
async def test_offered_gate_cannot_make_a_keeper_open_connections_without_limit(tmp_path, world, monkeypatch):
    async def hang(host, port):
        await trio.sleep_forever()

    async with (
        run_hosts(host_settings(1)) as (gate,),
        run_gateway(tmp_path, gate) as gateway,
        run_home(tmp_path, BEN, world) as (_, ben),
    ):
        await share_name(tmp_path, world, gateway, ben)
        monkeypatch.setattr(ben, "connect_public", hang)

        async def call(times, ticket):
            for _ in range(times):
                await send_frame(gate, ben.peer, PHONE_PROTOCOL, encode(["phone", ticket]))

        await call(32, bytes(TICKET_BYTES))
        with pytest.raises(StreamReset):
            await call(1, b"a text of the gate's choice, for whichever server its name leads to")
        with pytest.raises(StreamReset):
            await call(33, bytes(TICKET_BYTES))


async def test_former_keepers_lose_their_reserved_places_at_the_gate(tmp_path):
    async with (
        run_hosts(*map(host_settings, (1, 2, 3, 4))) as (gate, holder, first, second),
        run_gateway(tmp_path, gate) as gateway,
    ):
        with trio.fail_after(GUARD):
            await holder.dial(gate.addresses[0])
            await ask_gateway(holder, gate.peer, ["use", "mill", parse_invitation(gateway.invite("mill")[0]).secret])
            for keeper in (first, second):
                await ask_gateway(holder, gate.peer, ["share", "mill", bytes(32), [holder.peer, keeper.peer]])
                await keeper.dial(gate.addresses[0])
                while gate.list_connected_peers() != {holder.peer, keeper.peer}:
                    await gate.peers_changed.wait()
            gateway.end("mill", keepers=True)
            while second.peer in gate.list_connected_peers():
                await gate.peers_changed.wait()


@pytest.mark.slow
@pytest.mark.parametrize("damaged", [b"test:x", b"test\xff"])
async def test_node_starts_without_a_saved_name_that_is_damaged(tmp_path, world, damaged):
    async with (
        run_hosts(host_settings(1)) as (gate,),
        run_gateway(tmp_path, gate) as gateway,
        run_home(tmp_path, BEN, world) as (_, ben),
    ):
        await share_name(tmp_path, world, gateway, ben)
    with closing(Store(Config(tmp_path / BEN.name, Settings()).database_path)) as store:
        store.save_fact("shared names", store.load_fact("shared names").replace(b"test:", damaged))
    async with run_home(tmp_path, BEN, world) as (_, ben):
        assert ben.addresses == []
