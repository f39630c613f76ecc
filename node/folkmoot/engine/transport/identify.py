"""Ask a peer for its addresses with libp2p's identify protocol, and answer such requests."""

from collections.abc import Iterable
from contextlib import suppress

from libp2p.abc import IHost
from libp2p.identity.identify.identify import AGENT_VERSION, ID, PROTOCOL_VERSION, parse_identify_response
from libp2p.identity.identify.pb.identify_pb2 import Identify
from libp2p.utils import encode_varint_prefixed
from multiaddr import Multiaddr  # type: ignore[import-untyped]

from folkmoot_protocol.errors import Malformed

from .stream import Stream

IDENTIFY = str(ID)
_MAX_RESPONSE_BYTES = 16 * 1024
_TIMEOUT = 10.0  # seconds


def build_response(host: IHost, addresses: Iterable[str]) -> bytes:
    """Return an identify response with this node's key and protocols, and these multiaddrs. It has no signed record."""
    encoded = []
    for text in addresses:
        # Multiaddr rejects host names such as `my_hall`, although they work in a network of containers.
        with suppress(ValueError):
            encoded.append(Multiaddr(text).to_bytes())
    response = Identify(
        protocol_version=PROTOCOL_VERSION,
        agent_version=AGENT_VERSION,
        public_key=host.get_public_key().serialize(),
        listen_addrs=encoded,
        protocols=[str(protocol) for protocol in host.get_mux().get_protocols() if protocol is not None],
    ).SerializeToString()
    return encode_varint_prefixed(response)


async def read_addresses(stream: Stream) -> list[str]:
    """Read a peer's identify response from `stream`, and return the multiaddrs that it lists, without the PeerId.

    Raise `Malformed` if the response is invalid.
    """
    data = await stream.receive_rest(_MAX_RESPONSE_BYTES, _TIMEOUT)
    try:
        return [str(Multiaddr(address)) for address in parse_identify_response(data).listen_addrs]
    except Exception as error:  # libp2p lets any error of its parsers through.
        raise Malformed("identify", "the peer did not name its addresses.") from error
