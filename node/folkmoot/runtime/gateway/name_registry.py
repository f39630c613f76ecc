"""The host names that a gateway lends, and the hall to which each belongs.

A name that phones have opened once is never given to another hall, which could otherwise read the keys that members'
phones store under it.
"""

import re
import secrets
import time
from collections.abc import Callable, Collection, Mapping, Set
from hashlib import blake2b, sha256
from hmac import compare_digest
from pathlib import Path
from typing import Final

import msgspec

from folkmoot.engine.storage.metadata import NodeMetadata
from folkmoot.errors import Refused
from folkmoot.runtime.gateway.circles import Circles, apply_vote, replace_keeper
from folkmoot.runtime.gateway.database_backed_file import DatabaseBackedFile
from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.time_units import DAY_SECONDS

INVITATION_DAYS: Final = 7
"""Days for which an invitation is valid."""
_LABEL: Final = re.compile(r"[a-z0-9](?:[a-z0-9-]{0,38}[a-z0-9])?")
_OWN_DOMAIN: Final = re.compile(r"(?=.{4,200}$)(?:[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?\.)+[a-z][a-z0-9-]{0,61}[a-z0-9]")
"""Pattern of a group's own domain name, which leads to this gateway.

A gateway is a public server that forwards connections to nodes.
"""
_RESERVED_LABELS: Final = frozenset(
    [
        "abuse",
        "admin",
        "api",
        "autoconfig",
        "autodiscover",
        "dns",
        "ftp",
        "host",
        "hostmaster",
        "imap",
        "isatap",
        "localhost",
        "mail",
        "mta-sts",
        "mx",
        "ns",
        "ns1",
        "ns2",
        "ns3",
        "pop",
        "pop3",
        "postmaster",
        "root",
        "smtp",
        "ssh",
        "support",
        "webmail",
        "webmaster",
        "wpad",
        "www",
    ]
)
"""Labels that no hall can have, because programs or people expect the domain's own server under them.

A label is the part of a host name before the gateway's domain. A hall is a group's web server.
"""


class RegisteredName(msgspec.Struct, frozen=True):
    """The record of a host name that a gateway lends, and of the group's web server that uses it.

    hall: the key of the web server's node, empty until an invitation is used.
    since: when the invitation was used (s since 1970).
    invited: the hash of the latest invitation, which is valid until `until` (s since 1970).
    move: whether another node may use that invitation, because the group has a new computer.
    before: the nodes that had the name earlier.
    ended: whether the name is revoked until there is a new invitation.
    circles: the nodes that share the name.
    last_ended: when the name or its invitation was last revoked (s since 1970), or 0. It stays when the name is lent
        again, so that a restore can tell whether this record has undone a revocation, or has never known it.
    """

    hall: bytes = b""
    since: int = 0
    invited: bytes = b""
    until: int = 0
    move: bool = False
    before: tuple[bytes, ...] = ()
    ended: bool = False
    circles: Circles = msgspec.field(default_factory=dict)
    last_ended: int = 0

    @property
    def is_revoked(self) -> bool:
        """Whether the name was taken from its hall, or its first invitation was withdrawn."""
        return self.ended or not (self.hall or self.invited)

    def revoke(self, at: int) -> "RegisteredName":
        """Return this record as it is after a revocation at the time `at` (s since 1970)."""
        return msgspec.structs.replace(self, ended=bool(self.hall), invited=b"", until=0, move=False, last_ended=at)


class NameRegistry:
    """The host names that one gateway lends, stored in a file of its data folder and in the database."""

    def __init__(
        self, path: Path, metadata: NodeMetadata, now: Callable[[], float] = time.time, secret: bytes = b""
    ) -> None:
        """Load the host names that this gateway lends, from the file `path` or from the database.

        metadata: the node's database.
        now: returns the time in s since 1970.
        secret: the key for the receipts with which groups can prove that a name was lent to them. It stays the same as
            long as the gateway keeps its keys.
        """
        self._path = path
        self._secret = blake2b(secret, person=b"gate receipts").digest()
        self._saved: Final = DatabaseBackedFile(path, metadata, "gate names", dict[str, RegisteredName])
        self._now = now

    @property
    def by_label(self) -> Mapping[str, RegisteredName]:
        """All names that the gateway lends, the oldest first.

        The key is the label, which is the part before the gateway's domain, or the full name if a group has its own
        domain.
        """
        return self._saved.value or {}

    @property
    def error(self) -> str:
        """Why no names can be lent, as a sentence to show. Empty if there is no problem."""
        if not self._saved.is_unreadable:
            return ""
        return f"{self._path} is damaged, so the gate no longer knows which name belongs to which hall. It is closed, so that no one can get another hall's phones. Type 'moot node stop', and restore the names from a backup: moot restore FILE"

    def invite(self, label: str, *, move: bool = False) -> bytes:
        """Reserve a name, and return the secret with which a hall can claim it.

        Raises `Refused` if the name is invalid or belongs to another hall.

        move: let the hall that has the name claim it with a new computer.
        label: the name without the gateway's domain.
        """
        self._check_readable()
        if label == "gate":
            raise Refused("gate-name", "The gate itself uses that name. Choose another one for the hall.")
        if label in _RESERVED_LABELS:
            raise Refused(
                "gate-name",
                f"Some programs look for {label!r} automatically, and would mistake the hall for something else. Choose another name.",
            )
        if not _OWN_DOMAIN.fullmatch(label) and (not _LABEL.fullmatch(label) or label.startswith("xn--")):
            raise Refused(
                "gate-name",
                f"A hall cannot be called {label!r}. Use at most 40 letters from a to z, digits and hyphens. If the commune has its own domain, you can also use a full name such as hall.millstreet.org.",
            )
        record = self.by_label.get(label, RegisteredName())
        if record.hall and not record.ended and not move:
            raise Refused(
                "gate-lent",
                f"{label} already belongs to a hall, whose phones store their keys under that name. Choose another name for another hall. If the same hall has a new computer: moot gate invite {label} --move",
            )
        secret = secrets.token_bytes(16)
        until = int(self._now()) + INVITATION_DAYS * DAY_SECONDS
        self._save_name(
            label,
            msgspec.structs.replace(record, invited=sha256(secret).digest(), until=until, move=move or not record.hall),
        )
        return secret

    def redeem_invitation(self, label: str, secret: bytes, hall: bytes) -> None:
        """Give a host name to the node with the key `hall`, which presents an invitation for it.

        The same node can repeat the request. Raises `Malformed` if the invitation is invalid, expired or already used.

        label: the name without the gateway's domain.
        """
        self._check_readable()
        record = self.by_label.get(label, RegisteredName())
        is_unexpired = self._now() < record.until
        if (
            not secret
            or sha256(secret).digest() != record.invited
            or not (is_unexpired or (record.hall == hall and not record.ended))
        ):
            raise Malformed(
                "gate-invitation",
                "This invitation has already been used, is older than a week, or was replaced by a newer one. Ask the gate's administrator for another one.",
            )
        if record.hall == hall:
            if record.ended:
                self._save_name(label, msgspec.structs.replace(record, ended=False, until=0, move=False))
            return  # The hall may be repeating a request whose answer was lost.
        if not record.move:
            raise Malformed(
                "gate-invitation",
                "This invitation is for the hall's old computer. If the hall has a new one, ask the gate's administrator to type: moot gate invite NAME --move",
            )
        former_halls = (*(key for key in record.before if key != hall), *([record.hall] if record.hall else []))
        circles = replace_keeper(record.circles, record.hall, hall)  # The old computer may have been stolen.
        # Keep the hash of the used invitation, so that the hall can repeat a request whose answer was lost.
        lent = RegisteredName(
            hall, int(self._now()), record.invited, before=former_halls, circles=circles, last_ended=record.last_ended
        )
        self._save_name(label, lent)

    def settle_move(self, label: str, tellers: Collection[bytes]) -> None:
        """Leave a hosted council's name only to a computer that the council has moved to, and end its invitation.

        Any member can read that invitation and use it. If none of the nodes in `tellers` has done so, the name is
        revoked.
        """
        record = self.by_label.get(label)
        if record is None:
            return
        holders = (*record.before, record.hall)
        chosen = next((node for node in reversed(holders) if node in tellers), None)
        if chosen is None:
            self.revoke_name(label)
            return
        before = tuple(node for node in holders if node != chosen)
        circles = replace_keeper(record.circles, record.hall, chosen)
        self._save_name(
            label, msgspec.structs.replace(record, hall=chosen, before=before, circles=circles, until=0, move=False)
        )

    def create_receipt(self, label: str, hall: bytes) -> bytes:
        """Return a receipt with which the hall can prove later that the name is its own.

        label: the name without the gateway's domain.
        hall: the key of its node.
        """
        return blake2b(encode([label, hall]), key=self._secret, digest_size=16).digest()

    def restore_name(self, label: str, hall: bytes, receipt: bytes) -> None:
        """Register a host name again for the node with the key `hall`, if that node proves that it had the name.

        This is needed after the gateway was restored from a backup older than the lease. Nothing happens if the name
        has a holder, or if its invitation was revoked.

        label: the name without the gateway's domain.
        receipt: the proof, which this gateway issued to that node earlier with `create_receipt`.
        """
        record = self.by_label.get(label)
        is_free = record is None or bool(record.invited and not record.hall)
        if is_free and not self.error and compare_digest(receipt, self.create_receipt(label, hall)):
            last_ended = 0 if record is None else record.last_ended
            self._save_name(label, RegisteredName(hall, int(self._now()), last_ended=last_ended))

    def find_hall(self, label: str) -> bytes | None:
        """Return the key of the node that uses a name, or None if no hall uses it now.

        label: the name without the gateway's domain.
        """
        record = self.by_label.get(label)
        return record.hall if record is not None and record.hall and not record.ended else None

    def get_state(self, label: str, hall: bytes) -> str:
        """Return the state of a host name, as the gateway reports it to the node with the key `hall`.

        This is `lent` if that node has the name, `moved` if its group now uses a new computer, `ended` if the name was
        revoked, otherwise `none`.

        label: the name without the gateway's domain.
        """
        record = self.by_label.get(label, RegisteredName())
        if hall != record.hall:
            return "moved" if hall in record.before else "none"
        return "ended" if record.ended else "lent"

    def has_name(self, hall: bytes) -> bool:
        """Return whether this gateway lends a host name to the node with the key `hall`."""
        return any(record.hall == hall and not record.ended for record in self.by_label.values())

    def share(self, label: str, circle: bytes, sender: bytes, keepers: Set[bytes]) -> bool:
        """Record which keepers a node wants in a circle of a name, and return whether it is one of them afterwards."""
        self._check_readable()
        record = self.by_label.get(label)
        if record is None or (record.ended and sender == record.hall):
            return False
        day = int(self._now()) // DAY_SECONDS
        circles = apply_vote(record.circles, circle.hex(), sender, keepers, day, is_holder=sender == record.hall)
        if circles != record.circles:
            self._save_name(label, msgspec.structs.replace(record, circles=circles))
        return any(keeper.node == sender for keeper in circles.get(circle.hex(), ()))

    def list_keepers(self, label: str) -> set[bytes]:
        """Return the nodes that answer at a name, other than its holder."""
        record = self.by_label.get(label, RegisteredName())
        return {keeper.node for circle in record.circles.values() for keeper in circle} - {record.hall}

    def is_keeper(self, node: bytes) -> bool:
        """Return whether a node answers at a name that is lent to another one."""
        return any(node in self.list_keepers(label) for label in self.by_label)

    def revoke_name(self, label: str, *, keepers: bool = False) -> None:
        """Revoke a host name, so that phones can no longer reach its group's web server through this gateway.

        The name stays reserved: only the same node can get it back, with a new invitation.

        label: the name without the gateway's domain.
        keepers: also end its circles.
        """
        self._check_readable()
        record = self.by_label.get(label)
        if record is None:
            raise Refused("gate-name", f"No hall called {label!r} uses this gate. To see those that do: moot gate list")
        if keepers:
            record = msgspec.structs.replace(record, circles={})
        at = max(int(self._now()), record.last_ended + 1)  # The clock may have gone back.
        self._save_name(label, record.revoke(at))

    def _save_name(self, label: str, record: RegisteredName) -> None:
        self._saved.save({**self.by_label, label: record})

    def _check_readable(self) -> None:
        if self.error:
            raise Refused("gate-names", self.error)
