"""Ask a peer for its addresses with libp2p's identify protocol, which every node answers."""

from libp2p.identity.identify.identify import ID, parse_identify_response
from multiaddr import Multiaddr  # type: ignore[import-untyped]

from protocol.errors import Malformed

from .stream import Stream

IDENTIFY = str(ID)
_MAX_RESPONSE_BYTES = 16 * 1024
_TIMEOUT = 10.0  # seconds


async def read_addresses(stream: Stream) -> list[str]:
    """Read a peer's identify response from `stream`, and return the multiaddrs that it lists, without the PeerId.

    Raise `Malformed` if the response is invalid.
    """
    data = await stream.receive_rest(_MAX_RESPONSE_BYTES, _TIMEOUT)
    try:
        return [str(Multiaddr(address)) for address in parse_identify_response(data).listen_addrs]
    except Exception as error:  # libp2p lets any error of its parsers through.
        raise Malformed("identify", "the peer did not name its addresses.") from error
