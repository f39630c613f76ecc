"""The errors that can occur between this node and another.

HostError
├── ListenFailed         this machine does not let us listen there (port in use, ...)
├── Unreachable          no one answered as a node at that address
│   ├── WrongPeer        another node answered, with another key
│   └── PeerRejected     we block this peer, or have no place for it
├── NotConnected         there is no connection to that peer (any more)
├── ProtocolUnsupported  the peer does not speak that protocol
├── MessageTooLarge      we tried to publish or send more than the limit (our own fault)
└── StreamError          a stream failed; it is already reset
    ├── StreamReset      the other side reset it, or the connection ended
    ├── StreamStalled    the other side was too slow
    └── FrameRejected    the other side sent a frame that is too long, or only part of one

Bytes that are not an address at all are `folkmoot_protocol.errors.Malformed`.
"""

from folkmoot.support.peer_addresses import PeerKey, peer_id_text
from folkmoot_protocol.errors import FolkmootError


class HostError(FolkmootError):
    """The base class of the errors that can occur between this node and another."""


class ListenFailed(HostError):
    """The operating system does not let this program listen on an address, for example because the port is in use."""

    def __init__(self, address: str, reason: str) -> None:
        super().__init__(f"Cannot listen on {address}: {reason}.")
        self.address = address


class Unreachable(HostError):
    """No node could be reached at `address`. The message says why."""

    def __init__(self, address: str, reason: str) -> None:
        super().__init__(f"Cannot reach {address}: {reason}.")
        self.address = address
        self.reason = reason


class WrongPeer(Unreachable):
    """Another node than the expected one answers at that address."""

    def __init__(self, address: str, expected_peer: PeerKey) -> None:
        super().__init__(address, f"the node there is not {peer_id_text(expected_peer)}")
        self.expected = expected_peer


class PeerRejected(Unreachable):
    """The connection was not made, because this node blocks the peer or has too many connections already."""

    def __init__(self, peer: PeerKey, reason: str) -> None:
        super().__init__(peer_id_text(peer), reason)
        self.peer = peer


class NotConnected(HostError):
    """Raised when an action needs a connection to the node `peer`, and there is none or it has ended."""

    def __init__(self, peer: PeerKey) -> None:
        super().__init__(f"There is no connection to {peer_id_text(peer)}.")
        self.peer = peer


class ProtocolUnsupported(HostError):
    """`peer` does not speak `protocol`: a program of another version, or another program."""

    def __init__(self, peer: PeerKey, protocol: str) -> None:
        super().__init__(f"{peer_id_text(peer)} does not speak {protocol}.")
        self.peer = peer
        self.protocol = protocol


class MessageTooLarge(HostError, ValueError):
    """A message that this node was about to send exceeds the limit. Nothing was sent."""

    def __init__(self, size: int, limit: int) -> None:
        super().__init__(f"A message of {size} bytes is over the limit of {limit} bytes.")


class StreamError(HostError):
    """A stream (a two-way channel within a connection to a peer) failed, and can no longer be read or written."""


class StreamReset(StreamError):
    """The other side reset the stream, or the connection ended."""


class StreamStalled(StreamError):
    """Raised when a stream to a peer times out, because the peer sent or read too little within the time limit."""


class FrameRejected(StreamError):
    """A peer sent a frame (a length-prefixed message) that is too long, or ended the stream in the middle of one."""
