"""New phones that have proved who owns them, and that a member still has to add to the council's log.

People and devices are given by their public keys, councils and memberships by their ids.
"""

from pathlib import Path

import msgspec
from msgspec import structs

from folkmoot.web.json_file import JsonFile
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.council.operations.members import revocation_message
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, REVOCATION_DOMAIN, verify


class LostPhone(msgspec.Struct, frozen=True):
    """A lost phone, and its owner's signature that revokes it, as needed for the operation `device.revoke`."""

    device: bytes
    grant: bytes


class NewPhone(msgspec.Struct, frozen=True):
    """A member's new phone, and the signatures needed to add it to the council with the operation `device.enrol`.

    device: the phone's public key.
    grant: the member's signature that the phone may sign for them.
    possession: the phone's signature, which proves that it holds its key.
    lost: the phones that it replaces.
    doubters: the members who have said that they do not know about it.
    lost_doubters: the lost phones that have said so. Whoever holds one may not be its owner.
    is_computer: whether it says that it is a computer, which will keep a copy of the council.
    """

    membership: bytes
    device: bytes
    grant: bytes
    possession: bytes
    lost: tuple[LostPhone, ...] = ()
    doubters: tuple[bytes, ...] = ()
    is_computer: bool = False
    lost_doubters: tuple[bytes, ...] = ()

    def is_doubted_by(self, member: bytes, device: bytes) -> bool:
        return member in self.doubters or device in self.lost_doubters

    def has_valid_proofs(self, council: bytes, person: bytes) -> bool:
        """Return whether all signatures of the new phone are valid.

        The person and the phone both have to sign that the phone is hers. For each lost phone, she has to sign that it
        no longer is.

        person: her public key.
        """
        message = enrolment_message(self.membership, person, self.device)
        enrolled = verify(person, ENROLMENT_DOMAIN, message, self.grant) and verify(
            self.device, POSSESSION_DOMAIN, message, self.possession
        )
        return enrolled and all(
            verify(person, REVOCATION_DOMAIN, revocation_message(council, self.membership, phone.device), phone.grant)
            for phone in self.lost
        )


class NewPhones:
    """A JSON file with the phones that members have begun to use, and that cannot sign for them yet.

    Each waits here until a member adds it to the council's log. A membership has at most one, and only the holder of
    the person's key can store it, so no one can fill up the file.
    """

    def __init__(self, path: Path) -> None:
        self._store = JsonFile(path, NewPhone)

    def add_phone(self, phone: NewPhone) -> None:
        """Save a member's new phone until a member adds it to the council's log, in place of any earlier one.

        The caller has to check its signatures first, with `has_valid_proofs`.
        """
        earlier = self._store.get(phone.membership.hex())
        if earlier is not None and earlier.device == phone.device:
            phone = structs.replace(phone, doubters=earlier.doubters, lost_doubters=earlier.lost_doubters)
        self._store.put(phone.membership.hex(), phone)

    def add_doubter(self, phone: NewPhone, member: bytes, device: bytes) -> None:
        """Record that a member has said on a device that she does not know about a waiting phone.

        Anyone can still confirm it.
        """
        if phone.is_doubted_by(member, device):
            return
        if member == phone.membership and any(lost.device == device for lost in phone.lost):
            phone = structs.replace(phone, lost_doubters=(*phone.lost_doubters, device))
        else:
            phone = structs.replace(phone, doubters=(*phone.doubters, member))
        self._store.put(phone.membership.hex(), phone)

    def list_waiting(self, council: Council) -> list[NewPhone]:
        """List the members' new phones that still have to be added to the council's log, the oldest first.

        Phones that were added and later removed are left out too.
        """
        phones = [phone for _, phone in self._store.items() if phone.membership in council.head.members]
        known = council.coming().devices_ever if phones else frozenset()
        return [phone for phone in phones if phone.device not in known]

    def drop(self, membership: bytes, device: bytes) -> None:
        """Remove a phone from the waiting list, after a member has added it to the council's log.

        Does nothing if the phone that is stored for `membership` has another key than `device`.
        """
        stored = self._store.get(membership.hex())
        if stored is not None and stored.device == device:
            self._store.drop(membership.hex())
