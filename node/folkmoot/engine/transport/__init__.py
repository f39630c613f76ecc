"""Connections and streams between nodes. Only this package imports libp2p.

Importing the package does not load libp2p yet. `open_host` does that when it starts the node's network endpoint.
"""

from .dial_race import DialTarget
from .errors import (
    FrameRejected,
    HostError,
    ListenFailed,
    MessageTooLarge,
    NotConnected,
    PeerRejected,
    ProtocolUnsupported,
    StreamError,
    StreamReset,
    StreamStalled,
    Unreachable,
    WrongPeer,
)
from .events import Connected, Disconnected, Discovered, Event, EventStream
from .host import Host, open_host
from .settings import HostSettings
from .stream import MAX_FRAME, Stream, StreamHandler

__all__ = [
    "MAX_FRAME",
    "Connected",
    "DialTarget",
    "Disconnected",
    "Discovered",
    "Event",
    "EventStream",
    "FrameRejected",
    "Host",
    "HostError",
    "HostSettings",
    "ListenFailed",
    "MessageTooLarge",
    "NotConnected",
    "PeerRejected",
    "ProtocolUnsupported",
    "Stream",
    "StreamError",
    "StreamHandler",
    "StreamReset",
    "StreamStalled",
    "Unreachable",
    "WrongPeer",
    "open_host",
]
