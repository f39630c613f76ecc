"""Read and write tickets, which contain what someone needs to ask to join a council, as a text or a QR code.

A ticket contains the secret key of an invitation, so anyone who has it can use it; the council's members still decide
whom they admit. The text is `moot1` and base32 in Crockford's alphabet (no I, L, O or U; case is ignored, and so are
spaces, line ends and punctuation, which mail programs add), with its length at the beginning and a checksum at the end,
so that an incomplete or mistyped ticket is detected at once.
"""

import contextlib
import io
from collections.abc import Iterable
from dataclasses import dataclass, field
from hashlib import sha256
from typing import TYPE_CHECKING, Final

from folkmoot.support.peer_addresses import is_local_only, parse_address
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.rules import RULES_BY_VERSION
from folkmoot_protocol.errors import Malformed, Misuse
from folkmoot_protocol.keys import derive_public_key

if TYPE_CHECKING:
    import segno

TICKET_VERSION: Final = 1
NEWER_RULES_VERSION: Final = 2
"""The lowest ticket version for rules that the first releases do not know, so that they refuse the ticket at once."""
_NEWEST_VERSION: Final = max(rules.ticket_version for rules in RULES_BY_VERSION.values())
MAX_NODES: Final = 8
MAX_ADDRESSES: Final = 8
_PREFIX: Final = "moot1"
_RULES_VERSIONS: Final = {version: rules.ticket_version for version, rules in RULES_BY_VERSION.items()}
_ALPHABET: Final = "0123456789abcdefghjkmnpqrstvwxyz"
# Letters that are easily confused have the same value.
_LETTER_VALUES: Final = {letter: value for value, letter in enumerate(_ALPHABET)} | {"o": 0, "i": 1, "l": 1}
_CHECKSUM_BYTES: Final = 5  # One mistyped ticket in 2^40 passes the check.
_MAX_TICKET_BYTES: Final = 4096
_LENGTH_LETTERS: Final = 4
_MAX_ADDRESS_LETTERS: Final = 224
"""The highest total length of one node's addresses. A ticket with eight nodes then still fits into a QR code."""


@dataclass(frozen=True, slots=True)
class TicketNode:
    """A node that accepts requests to join: its key (32 bytes) and its addresses (multiaddrs)."""

    key: bytes
    addresses: tuple[str, ...]


@dataclass(frozen=True, slots=True)
class Ticket:
    """An invitation to a council, with everything that is needed to ask to join it.

    invitation: the id of the operation with the invitation. A request to join names it as its only dependency.
    seed: the invitation's secret key.
    depth: the length of the longest chain of operations that leads to the invitation. A request has `depth + 1`.
    nodes: the nodes that accept requests to join.
    """

    council: bytes
    name: str
    """The council's name when the ticket was made, for people to read."""
    invitation: bytes
    seed: bytes = field(repr=False)
    depth: int
    epoch: int
    """The number of the latest epoch that was known when the ticket was made."""
    nodes: tuple[TicketNode, ...]
    version: int = TICKET_VERSION
    """The version of the format: see `get_ticket_version`."""

    @property
    def author(self) -> bytes:
        """The invitation's public key, which is the author of the requests to join that use this ticket."""
        return derive_public_key(self.seed)

    def encode(self) -> bytes:
        """Return the ticket's canonical bytes. Raises `Misuse` if they could not be read again."""
        data = encode(
            [
                self.version,
                self.council,
                self.name,
                self.invitation,
                self.seed,
                self.depth,
                self.epoch,
                [[node.key, list(node.addresses)] for node in self.nodes],
            ]
        )
        try:
            _decode_ticket(data)
        except Malformed as error:
            raise Misuse(error.message) from error
        return data


def get_ticket_version(rules: Iterable[str]) -> int:
    """Return the ticket version for a council with these rules. Unknown names need `NEWER_RULES_VERSION`."""
    return max(_RULES_VERSIONS.get(rule, NEWER_RULES_VERSION) for rule in rules)


def select_addresses(key: bytes, addresses: Iterable[str]) -> tuple[str, ...]:
    """Return as many valid addresses of the node `key` as fit into a ticket, in their order.

    Members can enter any text as an address, and a computer can have dozens of them. The first two that work from
    other networks are chosen before all others.
    """
    candidates = list(dict.fromkeys(addresses))
    preferred = [address for address in candidates if not is_local_only([address])][:2]
    selected: list[str] = []
    for address in dict.fromkeys(preferred + candidates):
        with contextlib.suppress(Malformed):
            fits = len(selected) < MAX_ADDRESSES and len("".join(selected) + address) <= _MAX_ADDRESS_LETTERS
            if fits and parse_address(address).peer in (None, key):
                selected.append(address)
    return tuple(sorted(selected, key=candidates.index))


def format_ticket(ticket: Ticket) -> str:
    """Return the ticket as a text, `moot1...`, without spaces."""
    data = ticket.encode()
    data += sha256(_PREFIX.encode() + data).digest()[:_CHECKSUM_BYTES]
    letter_count = len(data) * 8 // 5 + (1 if len(data) * 8 % 5 else 0)
    number = int.from_bytes(data, "big") << (letter_count * 5 - len(data) * 8)
    body = "".join([_ALPHABET[number >> 5 * (letter_count - 1 - index) & 31] for index in range(letter_count)])
    length = "".join([_ALPHABET[letter_count >> 5 * index & 31] for index in range(_LENGTH_LETTERS - 1, -1, -1)])
    return _PREFIX + length + body


def parse_ticket(text: str) -> Ticket:
    """Parse the text of an invitation ticket. Raises `Malformed` with the reason in one sentence."""
    if len(text) > 4 * _MAX_TICKET_BYTES:
        raise Malformed("ticket", "This is too long to be an invitation. Enter only the invitation.")
    compact = "".join(filter(str.isalnum, text.lower()))
    prefix = compact[: len(_PREFIX)].replace("0", "o").replace("l", "1").replace("i", "1")
    if prefix != _PREFIX and prefix.startswith("moot") and prefix[4:].isdigit():
        raise _build_version_error()
    if prefix != _PREFIX:
        raise Malformed("ticket", "This is not an invitation. Invitations start with 'moot1'.")
    values = []
    for letter in compact[len(_PREFIX) :]:
        if letter not in _LETTER_VALUES:
            raise Malformed(
                "ticket-letter", f"The invitation has a typing error: {letter!r} cannot occur in an invitation."
            )
        values.append(_LETTER_VALUES[letter])
    body = values[_LENGTH_LETTERS:]
    length = 0
    for value in values[:_LENGTH_LETTERS]:
        length = length << 5 | value
    if len(body) != length:
        problem = (
            "Part of the invitation is missing" if len(body) < length else "The invitation has too many characters"
        )
        raise Malformed(
            "ticket-length",
            f"{problem}. Copy it from 'moot1' to the end, and put it in quotes if it has several lines.",
        )
    number = 0
    for value in body:
        number = number << 5 | value
    size = length * 5 // 8
    data = (number >> length * 5 - size * 8).to_bytes(size, "big")
    checksum = data[-_CHECKSUM_BYTES:]
    data = data[:-_CHECKSUM_BYTES]
    if sha256(_PREFIX.encode() + data).digest()[:_CHECKSUM_BYTES] != checksum:
        raise Malformed(
            "ticket-checksum", "The ticket has a typing error. Compare it letter by letter, or copy it again."
        )
    return _decode_ticket(data)


def qr_text(ticket: Ticket, *, quiet: int = 2) -> str:
    """Return an invitation ticket as a QR code for a terminal, with two rows of dots in each line.

    quiet: the width of the empty border around it, in dots.
    """
    out = io.StringIO()
    _make_qr_code(ticket).terminal(out, border=quiet, compact=True)
    return out.getvalue()


def qr_svg(ticket: Ticket) -> str:
    """Return the ticket as a QR code in SVG, for a page or a poster."""
    out = io.BytesIO()
    _make_qr_code(ticket).save(out, kind="svg", scale=4, xmldecl=False)
    return out.getvalue().decode()


def qr_png(ticket: Ticket) -> bytes:
    """Return the ticket as a QR code in the bytes of a PNG file."""
    out = io.BytesIO()
    _make_qr_code(ticket).save(out, kind="png", scale=8)
    return out.getvalue()


def _make_qr_code(ticket: Ticket) -> "segno.QRCode":
    import segno  # Imported here, since it is rarely needed.

    # Capital letters and digits take 5.5 bits each in a QR code, small letters 8.
    return segno.make_qr(format_ticket(ticket).upper(), error="l", boost_error=True)


def _decode_ticket(data: bytes) -> Ticket:
    value = decode(data, _MAX_TICKET_BYTES)
    if (
        type(value) is not list
        or not value
        or type(value[0]) is not int
        or not TICKET_VERSION <= value[0] <= _NEWEST_VERSION
    ):
        raise _build_version_error()
    if len(value) != 8:
        raise _build_content_error()
    version, council, name, invitation, seed, depth, epoch, nodes = value
    if any(type(field) is not bytes or len(field) != 32 for field in (council, invitation, seed)):
        raise _build_content_error()
    if type(name) is not str or type(depth) is not int or type(epoch) is not int or depth < 1 or epoch < 0:
        raise _build_content_error()
    if type(nodes) is not list or len(nodes) > MAX_NODES:
        raise _build_content_error()
    return Ticket(council, name, invitation, seed, depth, epoch, tuple([_read_node(node) for node in nodes]), version)


def _read_node(value: object) -> TicketNode:
    if type(value) is not list or len(value) != 2 or type(value[0]) is not bytes or len(value[0]) != 32:
        raise _build_content_error()
    key, addresses = value
    if type(addresses) is not list or len(addresses) > MAX_ADDRESSES:
        raise _build_content_error()
    for address in addresses:
        if type(address) is not str or parse_address(address).peer not in (None, key):
            raise _build_content_error()
    return TicketNode(key, tuple(addresses))


def _build_version_error() -> Malformed:
    return Malformed(
        "ticket-version",
        "This invitation needs a newer version of Folkmoot. Install the latest one, and then join with the same invitation.",
    )


def _build_content_error() -> Malformed:
    return Malformed("ticket", "The ticket is damaged. Ask for a new one.")
