"""Reach nodes behind a gateway, which accepts the connections for many names at one port.

    this node                          gateway                     the other node
    ClientHello: name, protocols   ->  reads the name          ->  reads the protocols
                                                               <-  ready
    Noise and Yamux               <->  relayed unchanged      <->  Noise and Yamux

To the gateway, this looks like the connection of a phone. Nothing after the ClientHello is TLS: Noise encrypts it. The
protocols are `folkmoot/1` and the PeerId of the other node. While a council moves from a server to a computer of its
own, a name leads to two nodes. A gateway is a public server that forwards connections to nodes.
"""

import ssl
from contextlib import suppress
from typing import Final

import trio

from folkmoot.support.peer_addresses import Address, PeerKey, peer_id_text

NODE_PROTOCOL: Final = "folkmoot/1"
"""The protocol name in a TLS ClientHello with which a node, and not a phone, connects to a gateway.

A gateway is a public server that forwards connections to nodes.
"""
_READY: Final = b"+"
_HTTPS: Final = 443


def list_dial_modes(address: Address) -> list[bool]:
    """Return the modes in which to try dialling `address`, the likeliest first.

    True means asking for the node by name, as a gateway (a public server that forwards connections) requires. False
    means a direct connection. Only a host name can lead to a gateway, and only the answer shows whether it does.
    """
    if not address.kind.startswith("dns"):
        return [False]
    return [True, False] if address.port == _HTTPS else [False, True]


async def request_node(stream: trio.SocketStream, name: str, peer: PeerKey) -> bool:
    """Ask a gateway to connect `stream` to the node `peer`.

    Return False, and close the stream, if that fails.

    name: the host name under which the gateway serves that node.
    """
    with suppress(trio.BrokenResourceError):
        await stream.send_all(build_client_hello(name, peer))
        if await stream.receive_some(len(_READY)) == _READY:
            return True
    stream.socket.close()
    return False


async def accept_node(stream: trio.SocketStream) -> bool:
    """Confirm to the node at the other end of `stream` that a gateway has connected it to this one.

    Return False, and close the stream, if that node has disconnected. A gateway is a public server that forwards
    connections to nodes.
    """
    try:
        await stream.send_all(_READY)
    except trio.BrokenResourceError:
        stream.socket.close()
        return False
    return True


def build_client_hello(name: str, peer: PeerKey) -> bytes:
    """Return the TLS ClientHello with which a node asks a gateway for the node `peer`.

    A gateway is a public server that forwards connections to nodes.

    name: the host name to connect to.
    """
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    incoming = ssl.MemoryBIO()
    outgoing = ssl.MemoryBIO()
    context.set_alpn_protocols([NODE_PROTOCOL, peer_id_text(peer)])
    with suppress(ssl.SSLWantReadError):
        context.wrap_bio(incoming, outgoing, server_hostname=name).do_handshake()
    return outgoing.read()
