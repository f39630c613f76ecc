"""The bodies (fields) of operations by which members change their own status: devices, nodes, absences and leaving."""

from itertools import pairwise
from typing import Annotated, Final

import msgspec

from ...codec import encode
from .base import Addresses, Body, Bytes32, Signature

__all__ = [
    "MEMBER_KINDS",
    "Absent",
    "EnrolDevice",
    "EnrolNode",
    "EnrolProgram",
    "Leave",
    "Return",
    "RevokeDevice",
    "RevokeNode",
    "are_program_kinds",
    "leave_message",
    "program_message",
    "revocation_message",
]

_FORBIDDEN_PREFIXES: Final = (
    "ballot", "book", "council", "device", "member", "motion", "node", "program", "replacement", "seat", "teller", "trace",
)  # fmt: skip
"""The first words of the kinds of operations that no program may write: they decide something, concern money, or change
who may write.
"""
_FORBIDDEN_KINDS: Final = ("proposal.withdraw", "talk.erase")
"""Further kinds of operations that no program may write, since they can prevent a decision."""


class Leave(Body, frozen=True):
    """`member.leave`: the author leaves the council.

    grant: a signature over the id of her membership, made with her person key, so that a device's key alone cannot end
        the membership.
    """

    grant: Signature


class Absent(Body, frozen=True):
    """`member.absent`: the author declares herself away, so that motions can pass without her.

    Until she acts or returns, she is left out of the total from which a motion's required support is computed.
    """


class Return(Body, frozen=True):
    """`member.return`: a member ends her absence."""


class EnrolDevice(Body, frozen=True):
    """`device.enrol`: adds a device to a member. Any member's device may publish it.

    grant: the signature by which the member's person key enrols the device.
    possession: the signature by which the device's own key agrees.
    """

    membership: Bytes32
    device: Bytes32
    grant: Signature
    possession: Signature


class RevokeDevice(Body, frozen=True):
    """`device.revoke`: removes a device from a member, so that it can no longer sign for her.

    grant: a signature over `[membership, device]`, made with that member's person key (her main key, not a device's).
    """

    membership: Bytes32
    device: Bytes32
    grant: Signature


class EnrolProgram(Body, frozen=True):
    """`program.enrol`: lets a program, such as a bot, write some kinds of operations in a member's name.

    device: the program's public key.
    kinds: the kinds that it may write, such as `comment.write`.
    grant, possession: the signatures by the member's person key and by the program's key.
    """

    membership: Bytes32
    device: Bytes32
    kinds: Annotated[
        list[Annotated[str, msgspec.Meta(min_length=1, max_length=64)]], msgspec.Meta(min_length=1, max_length=32)
    ]
    grant: Signature
    possession: Signature


def are_program_kinds(kinds: list[str]) -> bool:
    """Return whether this is a valid list of the kinds of operations that a member's program may write.

    The kinds have to be sorted and unique. None may decide or prevent anything, write in the accounts, or change who
    may write: `comment.write` and `order.say` are allowed, but `ballot.cast` and `book.entry` are not.
    """
    ascending = all(first < second for first, second in pairwise(kinds))
    return ascending and not any(
        kind in _FORBIDDEN_KINDS or kind.split(".")[0] in _FORBIDDEN_PREFIXES for kind in kinds
    )


def program_message(membership: bytes, person: bytes, device: bytes, kinds: list[str]) -> bytes:
    """Return the message that a person signs, with `ENROLMENT_DOMAIN`, to let a program write operations
    of these kinds.

    The program's key signs it too, with `POSSESSION_DOMAIN`, to agree.

    membership, device: the member, and the program's key.
    """
    return encode([membership, person, device, kinds])


class EnrolNode(Body, frozen=True):
    """`node.enrol`: adds a node to the author's entry in the list of members, or updates its network addresses.

    possession: the signature by which the node agrees to be listed.
    """

    node: Bytes32
    possession: Signature
    addresses: Addresses


class RevokeNode(Body, frozen=True):
    """`node.revoke`: removes one of the author's nodes from the list of members and their nodes."""

    node: Bytes32


MEMBER_KINDS: Final[dict[str, type[Body]]] = {
    "member.leave": Leave,
    "member.absent": Absent,
    "member.return": Return,
    "device.enrol": EnrolDevice,
    "device.revoke": RevokeDevice,
    "program.enrol": EnrolProgram,
    "node.enrol": EnrolNode,
    "node.revoke": RevokeNode,
}


def leave_message(council: bytes, membership: bytes) -> bytes:
    """Return the message that a person signs, with `LEAVE_DOMAIN`, to leave the council.

    membership: the person's membership id.
    """
    return council + membership


def revocation_message(council: bytes, membership: bytes, device: bytes) -> bytes:
    """Return the message that a person signs, with `REVOCATION_DOMAIN`, to revoke a device.

    membership: the membership id of the device's owner.
    """
    return council + membership + device
