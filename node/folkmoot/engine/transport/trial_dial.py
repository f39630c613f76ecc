"""Dial a peer only to show that this is possible: prove this node's key, and hang up."""

from contextlib import suppress
from typing import NamedTuple

import trio

from folkmoot.support.peer_addresses import Address, PeerKey

from .errors import Unreachable
from .gateway_dial import list_dial_modes, request_node
from .listeners import describe_error
from .public_dial import Connect, dialled_peer
from .swarm import Libp2pNetwork


class Trial(NamedTuple):
    """The result of `try_address`.

    ip: the address that accepted a connection, or None if none did.
    """

    ip: str | None
    is_proved: bool = False
    is_gated: bool = False


class _KeysProved(Exception):
    """Ends the handshake before streams are set up, so that neither side takes this for a connection to use."""


def _hang_up(_: PeerKey) -> None:
    raise _KeysProved


async def dial_and_hang_up(network: Libp2pNetwork, connect: Connect, ip: str, port: int, peer: PeerKey) -> None:
    """Complete a Noise handshake with `peer` at an address. Raise `Unreachable` if that fails.

    The caller sets the time limit.
    """
    try:
        stream = await connect(ip, port)
    except OSError as error:
        raise Unreachable(f"{ip}:{port}", describe_error(error)) from error
    await _prove_keys(network, stream, f"{ip}:{port}", peer)


async def try_address(
    network: Libp2pNetwork, connect: Connect, address: Address, peer: PeerKey, seconds: float
) -> Trial:
    """Try a Noise handshake with `peer` at an address, which may be that of a gateway. Call it in a task of its own."""
    dialled_peer.set(peer)
    ip = None
    with trio.move_on_after(seconds):
        for is_gated in list_dial_modes(address):
            with suppress(OSError, ValueError, Unreachable):  # The result reports the failure.
                async with await connect(address.host, address.port) as stream:
                    ip = stream.socket.getpeername()[0]
                    if not is_gated or await request_node(stream, address.host, peer):
                        await _prove_keys(network, stream, str(address), peer)
                        return Trial(ip, True, is_gated)
    return Trial(ip)


async def _prove_keys(network: Libp2pNetwork, stream: trio.SocketStream, address: str, peer: PeerKey) -> None:
    try:
        await network.handshake(stream, peer, _hang_up)
    except _KeysProved:
        return
    except Exception as error:  # libp2p can raise any error on malformed input.
        raise Unreachable(address, f"that node does not answer there ({type(error).__name__})") from error
    finally:
        stream.socket.close()
