"""Tests: no one can pose as a peer without that peer's secret key."""

from typing import Any

import pytest
from libp2p.crypto.ed25519 import create_new_key_pair
from libp2p.crypto.keys import KeyPair
from libp2p.crypto.rsa import create_new_key_pair as create_rsa_pair
from libp2p.crypto.x25519 import create_new_key_pair as create_noise_pair
from libp2p.custom_types import TProtocol
from libp2p.io.trio import TrioTCPStream
from libp2p.network.connection.raw_connection import RawConnection
from libp2p.peer.id import ID
from libp2p.protocol_muxer.exceptions import MultiselectError
from libp2p.security.insecure.transport import PLAINTEXT_PROTOCOL_ID, InsecureTransport
from libp2p.security.noise.transport import PROTOCOL_ID as NOISE
from libp2p.security.noise.transport import Transport as Noise
from libp2p.security.secio.transport import ID as SECIO
from libp2p.security.secio.transport import Transport as Secio
from libp2p.security.security_multistream import SecurityMultistream

from folkmoot.engine.transport.swarm import encode_peer_id

from .libp2p_hosts import RemoteHost, host_settings, open_tcp, request_echo, run_host_pair, run_hosts

pytestmark = pytest.mark.trio


class ImpostorKey:
    """A private key that presents someone else's public key, which is all that the thief of an identity has."""

    def __init__(self, own: KeyPair, victim: KeyPair) -> None:
        self._own = own
        self._victim = victim

    def get_public_key(self) -> Any:
        return self._victim.public_key

    def __getattr__(self, name: str) -> Any:
        return getattr(self._own.private_key, name)


def make_impostor_keys() -> tuple[KeyPair, KeyPair]:
    victim = create_new_key_pair(bytes([2]) * 32)
    own = create_new_key_pair(bytes([66]) * 32)
    return KeyPair(ImpostorKey(own, victim), victim.public_key), victim  # type: ignore[arg-type]  # the fake key is deliberate


async def try_handshake(host: RemoteHost, protocol: TProtocol, transport: Any) -> Any:
    """Try to connect to `host` with this security protocol of libp2p. transport: our side of the handshake."""
    stream = await open_tcp(host)
    async with stream:
        selection = SecurityMultistream({protocol: transport})
        secured = await selection.secure_outbound(RawConnection(TrioTCPStream(stream), True), encode_peer_id(host.peer))
        # In Noise the initiator finishes first: only an answer shows whether the other side accepted.
        assert await secured.read(1)
        return secured


@pytest.mark.parametrize("protocol", [PLAINTEXT_PROTOCOL_ID, TProtocol(SECIO)])
async def test_unauthenticated_security_protocols_are_refused(protocol: TProtocol) -> None:
    """Unpatched libp2p accepts two protocols that do not prove who the other side is.

    With the first, anyone who knows a public key can pose as its owner.
    """
    pair, _ = make_impostor_keys()
    transports = {PLAINTEXT_PROTOCOL_ID: InsecureTransport(pair), TProtocol(SECIO): Secio(pair)}
    async with run_hosts(host_settings(1)) as (server,):
        with pytest.raises(MultiselectError):
            await try_handshake(server, protocol, transports[protocol])
        assert server.list_connected_peers() == set()


async def test_handshake_signed_with_another_key_is_refused() -> None:
    pair, _ = make_impostor_keys()
    async with run_hosts(host_settings(1)) as (server,):
        with pytest.raises(Exception, match=r"(?i)closed|eof|ended"):
            await try_handshake(server, NOISE, Noise(pair, create_noise_pair().private_key))
        assert server.list_connected_peers() == set()


async def test_same_handshake_with_the_right_key_is_accepted() -> None:
    """The control for `test_handshake_signed_with_another_key_is_refused`."""
    own = create_new_key_pair(bytes([66]) * 32)
    async with run_hosts(host_settings(1)) as (server,):
        secured = await try_handshake(server, NOISE, Noise(own, create_noise_pair().private_key))
        assert secured.get_remote_peer() == encode_peer_id(server.peer)


async def test_key_of_another_type_is_refused() -> None:
    """A node's name is always an Ed25519 key; libp2p would accept RSA, too."""
    own = create_rsa_pair(1024)
    assert len(ID.from_pubkey(own.public_key).to_bytes()) != 38
    async with run_hosts(host_settings(1)) as (server,):
        with pytest.raises(Exception, match=r"(?i)closed|eof|ended"):
            await try_handshake(server, NOISE, Noise(own, create_noise_pair().private_key))


async def test_every_start_has_its_own_noise_key() -> None:
    keys = []
    for _ in range(2):
        async with run_hosts(host_settings(1)) as (server,):
            own = create_new_key_pair(bytes([66]) * 32)
            secured = await try_handshake(server, NOISE, Noise(own, create_noise_pair().private_key))
            keys.append(secured.remote_permanent_pubkey.to_bytes())
            assert secured.get_remote_peer() == encode_peer_id(server.peer)
    assert keys[0] != keys[1]


async def test_host_offers_only_identify_ping_and_registered_protocols() -> None:
    async with run_host_pair() as (server, client):
        handlers = set(server._network.host.multiselect.handlers)
        assert handlers == {"/ipfs/id/1.0.0", "/ipfs/ping/1.0.0", "/test/echo/1"}
        assert await request_echo(client, server.peer)
