"""Read and write signed texts that people copy from one computer to another, like tickets, but not secret.

A *device offer* says that a device, and possibly a node, belongs to a person. The person's key and the device's own
have signed this for one membership, and any member's device can enter it in the council. A *teller offer* says that a
node is ready to be a teller. A *delegate offer* says that someone would represent one council in another, with a
certain device. All are base58 after a word for the type, with a checksum at the end.

A *pass* goes in the opposite direction: it lets the computer of a device that others enrolled get the log. A *way*
tells members of a member council where the nodes of its parent are.
"""

from dataclasses import dataclass
from typing import Any, Final

from folkmoot.engine.serialization.checksummed_text import decode_checksummed, encode_checksummed, has_checksummed
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.operations.kinds import TellerKeys, enrolment_message, node_message
from folkmoot_protocol.council.rules import VERSIONS
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, NODE_DOMAIN, POSSESSION_DOMAIN, verify
from folkmoot_protocol.light_client.mandate import Delegate

_MAX_OFFER_BYTES: Final = 4096
_MAX_ADDRESSES: Final = 16
_MAX_NODES: Final = 8


@dataclass(frozen=True, slots=True)
class DeviceOffer:
    """A device, and possibly a node, that a person asks the members to add to their membership. Keys have 32 bytes.

    grant, possession: the signatures by which the person's key enrols the device, and the device's key agrees.
    node_possession: the signature by which the node agrees to be listed.
    """

    membership: bytes
    person: bytes
    device: bytes
    grant: bytes
    possession: bytes
    node: bytes | None = None
    node_possession: bytes | None = None
    addresses: tuple[str, ...] = ()

    def text(self) -> str:
        """Return this offer to add a device as a text, `mootdevice1...`."""
        return _encode_text(
            "mootdevice1",
            [
                self.membership,
                self.person,
                self.device,
                self.grant,
                self.possession,
                self.node,
                self.node_possession,
                list(self.addresses),
            ],
        )

    @classmethod
    def parse(cls, text: str) -> "DeviceOffer":
        """Return the offer to add a device in a text like `mootdevice1...`.

        Raises `Malformed` if it is something else, was mistyped, or has invalid signatures.
        """
        value = _decode_text(_DEVICE_PREFIX, "a device offer", text)
        if len(value) != 8 or not _are_bytes(value[:3], 32) or not _are_bytes(value[3:5], 64):
            raise _build_content_error("a device offer")
        *keys, node, node_possession, addresses = value
        if node is not None and not (_are_bytes([node], 32) and _are_bytes([node_possession], 64)):
            raise _build_content_error("a device offer")
        if not _are_addresses(addresses):
            raise _build_content_error("a device offer")
        membership, person, device, grant, possession = keys
        node_fields = (node, node_possession, tuple(addresses)) if node is not None else (None, None, ())
        offer = cls(membership, person, device, grant, possession, *node_fields)
        message = enrolment_message(offer.membership, offer.person, offer.device)
        is_valid = verify(offer.person, ENROLMENT_DOMAIN, message, offer.grant) and verify(
            offer.device, POSSESSION_DOMAIN, message, offer.possession
        )
        if is_valid and offer.node is not None and offer.node_possession is not None:
            is_valid = verify(
                offer.node, NODE_DOMAIN, node_message(offer.membership, offer.node), offer.node_possession
            )
        if not is_valid:
            raise _build_content_error("a device offer")
        return offer


@dataclass(frozen=True, slots=True)
class TellerOffer:
    """A node's signed offer to count a council's votes as a teller, with its public keys and network addresses.

    context: the council's id, or the nonce with which it will be founded.
    """

    context: bytes
    teller: TellerKeys

    def text(self) -> str:
        """Return this offer to be a teller as a text, `mootteller1...`."""
        return _encode_text("mootteller1", [self.context, *self._fields()])

    def _fields(self) -> list[Any]:
        return [self.teller.key, self.teller.node, self.teller.possession, list(self.teller.addresses or ())]

    @classmethod
    def parse(cls, text: str) -> "TellerOffer":
        """Return the offer to be a teller in a text like `mootteller1...`.

        Raises `Malformed` if it is something else, was mistyped, or is not signed by its key.
        """
        value = _decode_text(_TELLER_PREFIX, "a teller offer", text)
        if len(value) != 5 or not _are_bytes(value[:3], 32) or not _are_bytes(value[3:4], 64):
            raise _build_content_error("a teller offer")
        addresses = value[4]
        if not _are_addresses(addresses):
            raise _build_content_error("a teller offer")
        offer = cls(value[0], TellerKeys(value[1], value[2], value[3], addresses or None))
        if not offer.teller.proven(offer.context):
            raise _build_content_error("a teller offer")
        return offer


@dataclass(frozen=True, slots=True)
class DelegateOffer:
    """A person's signed offer to represent the council `child` in its parent council `parent`.

    delegate: the keys of the person and their device, with the signatures of both.
    name: what the person calls themselves.
    """

    child: bytes
    parent: bytes
    delegate: Delegate
    name: str

    def text(self) -> str:
        """Return this offer to represent a council as a text, `mootdelegate1...`."""
        delegate = self.delegate
        return _encode_text(
            DELEGATE_PREFIX,
            [self.child, self.parent, delegate.person, delegate.device, delegate.grant, delegate.possession, self.name],
        )

    @classmethod
    def parse(cls, text: str) -> "DelegateOffer":
        """Return the offer to represent a council in a text like `mootdelegate1...`.

        Raises `Malformed` if it is something else, was mistyped, or is not signed by the keys of the person and the
        device.
        """
        value = _decode_text(DELEGATE_PREFIX, "a delegate's offer", text)
        if (
            len(value) != 7
            or not _are_bytes(value[:4], 32)
            or not _are_bytes(value[4:6], 64)
            or type(value[6]) is not str
        ):
            raise _build_content_error("a delegate's offer")
        child, parent, person, device, grant, possession, name = value
        offer = cls(child, parent, Delegate(person, device, grant, possession), name)
        if not offer.delegate.proven(child, parent):
            raise _build_content_error("a delegate's offer")
        return offer


@dataclass(frozen=True, slots=True)
class DevicePass:
    """The data that a member's newly enrolled computer needs to add its node to the council and fetch the log.

    name: the council's name.
    operation: the id of an operation with an epoch that lists the device.
    depth: the depth of this operation in the log.
    nodes: `(node key, addresses)` of nodes that have the log.
    """

    council: bytes
    name: str
    membership: bytes
    device: bytes
    operation: bytes
    depth: int
    nodes: tuple[tuple[bytes, tuple[str, ...]], ...]
    newer: int = 0
    """Which version of the rules a program has to know, counted from 0 for the first one."""

    def text(self) -> str:
        """Return the pass (data with which a device's owner can get the log) as a text, `mootpass1...`.

        If it is for newer programs, it begins with `moot2pass` and so on.
        """
        nodes = [[key, list(addresses)] for key, addresses in self.nodes]
        return _encode_text(
            _PASS_PREFIXES[self.newer],
            [self.council, self.name, self.membership, self.device, self.operation, self.depth, nodes],
        )

    @classmethod
    def parse(cls, text: str) -> "DevicePass":
        """Decode a text like `mootpass1...` into the data with which a newly added computer fetches a council's log.

        Raises `Malformed` if it is something else, or was mistyped.
        """
        newer = next(
            (index for index, prefix in enumerate(_PASS_PREFIXES) if _remove_separators(text).startswith(prefix)), 0
        )
        value = _decode_text(_PASS_PREFIXES[newer], "a pass", text)
        if len(value) != 7 or not _are_bytes([value[0], *value[2:5]], 32) or type(value[1]) is not str:
            raise _build_content_error("a pass")
        council, name, membership, device, operation, depth, nodes = value
        if type(depth) is not int or depth < 0:
            raise _build_content_error("a pass")
        return cls(council, name, membership, device, operation, depth, _read_nodes(nodes, "a pass"), newer)

    @staticmethod
    def is_pass(text: str) -> bool:
        """Return whether a pasted text has the prefix of a device pass, such as `mootpass1`, unlike an invitation.

        A pass lets a member's newly added computer fetch the council's log.
        """
        return _remove_separators(text).startswith(_PASS_PREFIXES)


@dataclass(frozen=True, slots=True)
class CouncilAddress:
    """The address of a parent council: the nodes at which people in its member councils can reach it.

    council, name: the id and the name of the parent council.
    nodes: `(node key, addresses)` of its nodes.
    """

    council: bytes
    name: str
    nodes: tuple[tuple[bytes, tuple[str, ...]], ...]

    def text(self) -> str:
        """Encode the council's id, its name and the addresses of its nodes as a text to copy, `mootway1...`."""
        return _encode_text(
            WAY_PREFIX, [self.council, self.name, [[key, list(addresses)] for key, addresses in self.nodes]]
        )

    @classmethod
    def parse(cls, text: str) -> "CouncilAddress":
        """Decode a council's id, its name and the addresses of its nodes from a text like `mootway1...`.

        Raises `Malformed` if it is something else, or was mistyped.
        """
        value = _decode_text(WAY_PREFIX, "an invitation to a federation", text)
        if len(value) != 3 or not _are_bytes(value[:1], 32) or type(value[1]) is not str:
            raise _build_content_error("an invitation to a federation")
        council, name, nodes = value
        return cls(council, name, _read_nodes(nodes, "an invitation to a federation"))


def parse_seat_invitation(letter: str) -> tuple[CouncilAddress, str]:
    """Parse a letter that invites a council to join a parent council, into `(address, text)`.

    These are the parent's address and the text before it. Raises `Malformed` if the letter contains no address.
    """
    intro, prefix, rest = letter.partition(WAY_PREFIX)
    first_address = prefix + rest.partition(WAY_PREFIX)[0]
    return CouncilAddress.parse(first_address or letter), intro.strip()


DELEGATE_PREFIX: Final = "mootdelegate1"
"""The prefix of a `DelegateOffer` in the form of a text."""
PASS_PREFIX: Final = "mootpass1"
"""The prefix of a `DevicePass` in the form of a text."""
_PASS_PREFIXES: Final = (
    PASS_PREFIX,
    *(f"moot{number}pass" for number in range(2, 10)),
    *(f"moot9v{number}pass" for number in range(10, len(VERSIONS) + 1)),
)
"""The possible prefixes of a `DevicePass` in the form of a text. `DevicePass.newer` is the index of the right one.

Older programs take the later ones for a ticket of another version, and say so. A ticket is an invitation to join a
council. They would take `moot10pass` for a mistyped ticket, since tickets begin with `moot1`.
"""
WAY_PREFIX: Final = "mootway1"
"""The prefix of a `CouncilAddress` in the form of a text."""
_DEVICE_PREFIX: Final = "mootdevice1"
_TELLER_PREFIX: Final = "mootteller1"
_COMMANDS: Final = {
    _DEVICE_PREFIX: "moot device offer",
    _TELLER_PREFIX: "moot node teller",
    DELEGATE_PREFIX: "moot mandate stand",
    PASS_PREFIX: "moot device pass",
    WAY_PREFIX: "moot federation invite",
}
"""The command that prints a text with a certain prefix, usually on someone else's computer."""


def _read_nodes(value: Any, description: str) -> tuple[tuple[bytes, tuple[str, ...]], ...]:
    if type(value) is not list or not 0 < len(value) <= _MAX_NODES:
        raise _build_content_error(description)
    nodes = []
    for node in value:
        if type(node) is not list or len(node) != 2 or not _are_bytes(node[:1], 32) or not _are_addresses(node[1]):
            raise _build_content_error(description)
        nodes.append((node[0], tuple(node[1])))
    return tuple(nodes)


def _encode_text(prefix: str, value: list[Any]) -> str:
    return encode_checksummed(prefix, encode(value))


def _remove_separators(text: str) -> str:
    return "".join(filter(str.isalnum, text))


def _decode_text(prefix: str, description: str, text: str) -> list[Any]:
    if not has_checksummed(prefix, text):
        raise Malformed(
            "offer", f"This is not {description}, which would start with '{prefix}'. To make one: {_COMMANDS[prefix]}"
        )
    message = (
        f"There is a typing error in {description}. Copy all of it again, and put it in quotes if it has several lines."
    )
    too_long = Malformed("offer", f"This is too long to be {description}. Enter it without any other text.")
    data = decode_checksummed(prefix, text, 2 * _MAX_OFFER_BYTES, Malformed("offer-checksum", message), too_long)
    value = decode(data, _MAX_OFFER_BYTES)
    if type(value) is not list:
        raise _build_content_error(description)
    return value


def _are_bytes(values: list[Any], size: int) -> bool:
    return all(type(value) is bytes and len(value) == size for value in values)


def _are_addresses(value: Any) -> bool:
    return type(value) is list and len(value) <= _MAX_ADDRESSES and all(type(address) is str for address in value)


def _build_content_error(description: str) -> Malformed:
    return Malformed("offer", f"This looks like {description}, but its content is not valid. Ask for a new one.")
