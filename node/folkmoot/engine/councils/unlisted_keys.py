"""Members' new devices and keys, which wait on this node until another member adds them to the council's log."""

from typing import NamedTuple


class UnlistedKeys(NamedTuple):
    """A new device of a member that is not on the council's list of members yet.

    membership: the member.
    device: the device's key.
    person: the member's new personal key, if they have lost the old one too; otherwise empty.
    doubters: the members who have said that they do not know about this device.
    is_computer: whether the device says that it is a computer.
    """

    membership: bytes
    device: bytes
    person: bytes = b""
    doubters: tuple[bytes, ...] = ()
    is_computer: bool = False
