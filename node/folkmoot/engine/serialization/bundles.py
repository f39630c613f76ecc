"""The size limits of bundles, bundles of requests to join, and two kinds of short texts.

`NodeLogHeads` is a text that says which operations a node has, so that another node only packs the missing ones. A
*slip* is a small bundle as a text, for a QR code or to be read out.
"""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from folkmoot.engine.serialization.checksummed_text import decode_checksummed, encode_checksummed, has_checksummed
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.bundle import BundleHeader, pack_envelope, pack_header
from folkmoot_protocol.log.operation import decode_envelope

if TYPE_CHECKING:
    from folkmoot_protocol.council.council import Council

_HEADS_PREFIX: Final = "moothave1"
SLIP_PREFIX: Final = "mootslip1"
"""The prefix of a slip, which is a text that contains a few operations."""
MAX_SLIP_FILE_BYTES: Final = 1 << 20
"""The size, in bytes, up to which a small bundle in a file is filled with related operations.

The operations for which it is made are always included, and large attachments are not counted. A bundle is a file with
operations.
"""
MAX_SLIP_BYTES: Final = 2000
"""The size, in bytes, of the largest bundle that fits into one QR code as a text."""
MAX_BATCH_BYTES: Final = 512 * 1024
"""The size, in bytes, at which a batch of envelopes ends. The last envelope can exceed it."""
_MAX_HEADS: Final = 16


@dataclass(frozen=True, slots=True)
class NodeLogHeads:
    """The heads of a council's log on one node: the latest operations, on which no others build.

    They show which operations that node does not have. Ids have 32 bytes.
    """

    council: bytes
    heads: tuple[bytes, ...]

    def text(self) -> str:
        """Encode the ids of the council and of its latest operations as a text to copy, `moothave1...`."""
        return encode_checksummed(_HEADS_PREFIX, encode([self.council, list(self.heads)]))

    @classmethod
    def from_council(cls, council: "Council") -> "NodeLogHeads":
        """Return the heads of a council's log on this node: its latest operations, on which no others build.

        If there are very many, only those with the longest chains of operations below them are included. A bundle made
        for this node then contains a few operations that it already has.
        """
        dag = council.dag
        heads = sorted(council.heads(), key=lambda id: (-dag.depth[dag.rows[id]], id))
        return cls(council.id, tuple(heads[:_MAX_HEADS]))

    @classmethod
    def parse(cls, text: str) -> "NodeLogHeads":
        """Parse a text like `moothave1...`, which says which operations of a council another node has.

        Raises `Malformed` if it is something else, or was mistyped.
        """
        value = decode(_decode_text(_HEADS_PREFIX, text, "a text of 'moot bundle have'"), 4096)
        if type(value) is not list or len(value) != 2 or type(value[1]) is not list:
            raise Malformed(
                "have", "This text is damaged or incomplete. Ask for a new one, made with: moot bundle have"
            )
        if any(type(id) is not bytes or len(id) != 32 for id in [value[0], *value[1]]):
            raise Malformed(
                "have", "This text is damaged or incomplete. Ask for a new one, made with: moot bundle have"
            )
        return cls(value[0], tuple(value[1]))


def pack_join_requests(council: bytes, requests: Iterable[bytes]) -> bytes:
    """Pack requests to join a council into a bundle.

    This is for an applicant who does not have the council's log yet.

    requests: the encoded envelopes of the requests.
    """
    envelopes = [decode_envelope(request) for request in requests]
    header = BundleHeader(council, len(envelopes), tuple(envelope.operation.id for envelope in envelopes))
    return b"".join([pack_header(header), *map(pack_envelope, envelopes)])


def format_slip(bundle: bytes) -> str:
    """Encode a small bundle as a text to copy, which begins with `mootslip1`."""
    return encode_checksummed(SLIP_PREFIX, bundle)


def parse_slip(text: str) -> bytes:
    """Decode the text that begins with `mootslip1` in a message into a bundle.

    Raises `Malformed` if it was mistyped.
    """
    return _decode_text(SLIP_PREFIX, text, "a slip")


def _decode_text(prefix: str, text: str, description: str) -> bytes:
    if not has_checksummed(prefix, text):
        raise Malformed("slip", f"This is not {description}, which would start with '{prefix}'.")
    message = "The text has a typing error. Copy all of it again, and put it in quotes if it has several lines."
    too_long = Malformed("slip", f"This is too long to be {description}.")
    return decode_checksummed(prefix, text, 2 * MAX_SLIP_BYTES, Malformed("slip-checksum", message), too_long)
