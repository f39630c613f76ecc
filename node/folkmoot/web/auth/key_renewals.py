"""New keys for members who lost their phone and recovery words.

The web server stores these keys until the other members decide whether they belong to the same person. Memberships are
given by their ids.
"""

from pathlib import Path

import msgspec
import trio

from folkmoot.web.json_file import JsonFile
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import Rekey
from folkmoot_protocol.ids import Membership


class KeyRenewal(msgspec.Struct, frozen=True):
    """New keys for a member who lost their phone and recovery words.

    Together with the old key, they form a `Rekey`, a change to which the other members have to agree.

    person, device: the new public keys of the member and of their phone.
    grant: the signature by `person` that the phone may sign for the member.
    possession: the phone's signature, which proves that it holds its key.
    """

    membership: bytes
    person: bytes
    device: bytes
    grant: bytes
    possession: bytes

    def build_effect(self, replaces: bytes) -> Rekey:
        """Return the replacement of a person's key, as the change to which the other members have to agree.

        replaces: the person's current key.
        """
        return Rekey(self.membership, self.person, self.device, self.grant, self.possession, replaces)


class KeyRenewals:
    """Stores the new keys of members who lost theirs, until the other members decide whether to accept them.

    Each membership has at most one set of keys here, and submitting it takes a one-time invitation code for that
    membership, so no one can fill up the file.
    """

    def __init__(self, path: Path) -> None:
        self._store = JsonFile(path, KeyRenewal)
        self.proposing = trio.Lock()
        """Held while a member proposes new keys, so that two members do not start the same motion."""

    def add_renewal(self, renewal: KeyRenewal) -> None:
        """Store the new keys of a member who lost theirs, in place of any that they submitted before.

        The caller has verified the signatures in `renewal`.
        """
        self._store.put(renewal.membership.hex(), renewal)

    def has_renewal(self, renewal: KeyRenewal) -> bool:
        """Return whether a member who lost their keys has already submitted the new keys in `renewal`.

        The signatures can differ, since Safari creates a new one each time.
        """
        stored = self._store.get(renewal.membership.hex())
        return stored is not None and (stored.person, stored.device) == (renewal.person, renewal.device)

    def list_waiting(self, council: Council) -> list[Rekey]:
        """Return the key replacements that members requested after losing their keys, and that no one has proposed yet.

        Keys that are or were in use in the council are left out.
        """
        head = council.head
        renewals = [(renewal, head.members.get(Membership(renewal.membership))) for _, renewal in self._store.items()]
        return [
            renewal.build_effect(member.person)
            for renewal, member in renewals
            if member is not None and member.person != renewal.person and renewal.device not in head.devices_ever
        ]

    def list_undecided(self, council: Council) -> list[Rekey]:
        """Return the key replacements that wait for the members, whether or not one of them has proposed them."""
        proposed = [one.effect for one in council.pending().motions.values() if isinstance(one.effect, Rekey)]
        return [*self.list_waiting(council), *proposed]

    def drop(self, membership: bytes, person: bytes) -> None:
        """Delete the stored replacement keys of a member, once a motion to accept them is in the council's log.

        person: the member's new public key. Nothing is deleted if the stored entry has a different one.
        """
        stored = self._store.get(membership.hex())
        if stored is not None and stored.person == person:
            self._store.drop(membership.hex())
