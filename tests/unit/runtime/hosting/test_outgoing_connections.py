"""Tests: to which computers a hosted council may connect. Its members can list any address.

No connection is opened here. `tests/unit/engine/transport/test_dial_race.py` has the table of forbidden addresses.
"""

import socket
from pathlib import Path
from typing import Any, NoReturn

import pytest

from folkmoot.engine.transport import Unreachable
from folkmoot.engine.transport.public_dial import dialled_peer
from folkmoot.runtime.hosting.outgoing_connections import LocalHostAddress, OutgoingConnections
from folkmoot.testing import node_at
from tests.network.councils import all_envelopes, submit
from tests.network.libp2p_hosts import host_settings, run_hosts
from tests.support.councils.small_councils import World

pytestmark = pytest.mark.trio

SERVER_IP = "11.0.0.1"
ENTRANCE = LocalHostAddress("valley.test", "0.0.0.0", 443)


@pytest.fixture(autouse=True)
def _names_lead_to_the_server(monkeypatch: pytest.MonkeyPatch) -> None:
    resolve = socket.getaddrinfo

    def resolve_locally(host: Any, *args: Any, **kwargs: Any) -> Any:
        name = host.decode() if isinstance(host, bytes) else host
        return resolve(SERVER_IP if name.endswith(".test") else host, *args, **kwargs)

    monkeypatch.setattr(socket, "getaddrinfo", resolve_locally)


async def name_target(ip: str, port: int) -> tuple[str, int]:
    return ip, port


async def test_council_reaches_the_gateway_and_no_other_service_of_its_server() -> None:
    outgoing = OutgoingConnections(ENTRANCE, name_target)
    for name, port in (("abcdefghjk.valley.test", 22), ("own-domain.test", 443)):
        assert await outgoing.connect(name, port) == ("127.0.0.1", 443)
    for host in ("127.0.0.1", "10.1.2.3", SERVER_IP, f"::ffff:{SERVER_IP}", "own-domain.test"):
        with pytest.raises(OSError, match="not public, or belongs to this computer"):
            await outgoing.connect(host, 8080)
    with pytest.raises(OSError, match="another service"):
        await outgoing.connect("11.0.0.2", 25)


async def test_local_host_allows_loopback_but_not_private_addresses() -> None:
    outgoing = OutgoingConnections(LocalHostAddress("valley.test", "127.0.0.1", 8443), name_target)
    assert await outgoing.connect("::1", 4747) == ("::1", 4747)
    with pytest.raises(OSError, match="not public"):
        await outgoing.connect("10.1.2.3", 4747)


async def is_allowed(outgoing: OutgoingConnections, peer: bytes, port: int) -> bool:
    token = dialled_peer.set(peer)
    try:
        return await outgoing.connect("11.0.0.2", port) == ("11.0.0.2", port)
    except OSError as error:
        if "too many connections have failed" not in str(error):
            raise
        return False
    finally:
        dialled_peer.reset(token)


@pytest.mark.slow
async def test_peers_cannot_use_up_the_attempts_of_others_or_of_tellers(tmp_path: Path) -> None:
    now, world = 1_800_000_000_000, World()
    first, *others, last = (bytes([number]) * 32 for number in range(6))
    async with node_at(tmp_path / "room", clock=lambda: now) as node:
        await submit(node, all_envelopes(world))
        outgoing = OutgoingConnections(ENTRANCE, name_target)
        outgoing.attach(node)
        assert await is_allowed(outgoing, first, 4747)
        outgoing._note_success(first, "/ip4/11.0.0.2/tcp/4747")
        assert sum([await is_allowed(outgoing, first, 2000) for _ in range(70)]) == 4
        assert sum([await is_allowed(outgoing, first, port) for port in range(2001, 2070)]) == 11
        for peer in others:
            assert sum([await is_allowed(outgoing, peer, port) for port in range(2000, 2013)]) == 12

        restarted = OutgoingConnections(ENTRANCE, name_target)
        restarted.attach(node)
        assert not await is_allowed(restarted, last, 2000)
        assert await is_allowed(restarted, world.teller.node, 2000)
        assert await is_allowed(restarted, first, 4747)
        assert await restarted.connect("abcdefghjk.valley.test", 443) == ("127.0.0.1", 443)
        now += 300_000
        assert [await is_allowed(restarted, first, 2000) for _ in range(2)] == [True, False]
        now += 3_300_000
        assert await is_allowed(restarted, last, 2000)


async def test_connection_knows_the_peer_that_is_dialled() -> None:
    peers = []

    async def refuse(ip: str, port: int) -> NoReturn:
        peers.append(dialled_peer.get())
        raise ConnectionRefusedError

    async with run_hosts(host_settings(1, connect=refuse), host_settings(2)) as (host, other):
        with pytest.raises(Unreachable):
            await host.dial(other.addresses[0])
    assert peers == [other.peer]
