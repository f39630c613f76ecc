"""Address records, in which a node signs where it can be dialled, and the frames that carry them."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import Final

from folkmoot.engine.transport.public_dial import is_allowed_port
from folkmoot.support.peer_addresses import is_public_address, parse_address
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.keys import derive_public_key, sign, verify

MAX_ADDRESSES: Final = 4
MAX_NAMES: Final = 3
"""The most names in the record of a node that also has a public IP address."""
MAX_RECORD_BYTES: Final = 1024
MAX_COUNTER: Final = (1 << 63) - 1
MAX_KNOWN: Final = 1024
"""The most counters in a `known` frame."""
RECORDS_PER_FRAME: Final = 64
MAX_FRAME_BYTES: Final = RECORDS_PER_FRAME * (MAX_RECORD_BYTES + 3) + 16
_MAX_ADDRESS_BYTES: Final = 880  # Together with key, counter and signature, this fits into a record.
_DOMAIN: Final = b"folkmoot addresses 1\n"


@dataclass(frozen=True, slots=True)
class AddressRecord:
    """The public addresses of a node, signed with its key.

    counter: of two records of one node, the one with the higher counter counts.
    addresses: multiaddrs without PeerId, as signed; empty if the node cannot be dialled.
    encoded: the record as it is sent and stored.
    """

    node: bytes
    counter: int
    addresses: tuple[str, ...]
    encoded: bytes


def select_public_addresses(addresses: Iterable[str]) -> tuple[str, ...]:
    """Return those of a node's multiaddrs that belong in its record and may be dialled: names first, IPv6 last."""
    public = [
        text
        for text in dict.fromkeys(addresses)
        if is_public_address(text) and (address := parse_address(text)).peer is None and is_allowed_port(address.port)
    ]
    surplus = [text for text in public if not text.startswith("/ip")][MAX_NAMES:]
    selected: list[str] = []
    for text in sorted(public, key=lambda text: (text in surplus, text.startswith("/ip"), text.startswith("/ip6"))):
        if len(selected) < MAX_ADDRESSES and len("".join(selected) + text) <= _MAX_ADDRESS_BYTES:
            selected.append(text)
    return tuple(selected)


def sign_record(seed: bytes, counter: int, addresses: Sequence[str]) -> AddressRecord:
    """Sign a record with the seed of a node's key."""
    node = derive_public_key(seed)
    fields = [node, counter, list(addresses)]
    return AddressRecord(node, counter, tuple(addresses), encode([*fields, sign(seed, _DOMAIN, encode(fields))]))


def parse_record(data: bytes) -> AddressRecord:
    """Parse a record and verify its signature. Raise `Malformed` if either fails.

    The addresses may be any texts, so that later versions can add other kinds.
    """
    match decode(data, MAX_RECORD_BYTES):
        case [bytes(node), counter, [*addresses], bytes(signature)] if (
            _is_counter(counter) and len(addresses) <= MAX_ADDRESSES and all(isinstance(a, str) for a in addresses)
        ):
            if not verify(node, _DOMAIN, encode([node, counter, addresses]), signature):
                raise Malformed("record-signature", "an address record is not signed by the node that it names.")
            return AddressRecord(node, counter, tuple(addresses), data)
    raise Malformed("record", "an address record has the wrong form.")


def encode_known(counters: Mapping[bytes, int]) -> bytes:
    """Return the frame that says which records a node has: the first 1,024 of these counters, by node key."""
    return encode(["known", [[node, counter] for node, counter in counters.items()][:MAX_KNOWN]])


def encode_records(records: Sequence[AddressRecord]) -> bytes:
    """Return the frame with up to 64 records."""
    return encode(["records", [record.encoded for record in records]])


def parse_frame(data: bytes) -> dict[bytes, int] | list[bytes]:
    """Return the counters of a `known` frame, or the unchecked records of a `records` frame. Raise `Malformed`."""
    match decode(data, MAX_FRAME_BYTES):
        case ["known", [*pairs]] if len(pairs) <= MAX_KNOWN and all(map(_is_known_pair, pairs)):
            return dict(pairs)
        case ["records", [*records]] if len(records) <= RECORDS_PER_FRAME and all(
            isinstance(r, bytes) for r in records
        ):
            return records
    raise Malformed("record-frame", "a frame about address records has the wrong form.")


def _is_known_pair(pair: object) -> bool:
    match pair:
        case [bytes(node), counter]:
            return len(node) == 32 and _is_counter(counter)
    return False


def _is_counter(value: object) -> bool:
    return type(value) is int and 0 <= value <= MAX_COUNTER
