"""Keep texts from the keys that a council removed in epochs which a restore has lost.

A phone's copy can prove such an epoch by this node's own signature, even if the log cannot take it any more. The keys
stay on the roll, so they are refused here until the decision is repeated, or the administrator dismisses the epoch.
"""

from collections.abc import Callable, Container, Iterator
from typing import Final, NamedTuple

import msgspec

from folkmoot.engine.councils.history_index import list_entries
from folkmoot.engine.storage.store import Store
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.state import EpochState
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.light_client.epoch_record import EpochRecord

_FACT_PREFIX: Final = "lost removals "
_KEY_FIELDS: Final = {"remove": "", "leave": "", "rekey": "replaces", "revoke-device": "device", "revoke-node": "node"}
"""The kind of an epoch's entry -> its field with the key that it ends. Empty if it ends the membership."""


class LostRemoval(msgspec.Struct, frozen=True):
    """An entry of a lost epoch that ends a membership, or the member's `key`.

    known_since: the number of the council's latest epoch when this node learned of it.
    """

    kind: str
    membership: bytes
    key: bytes
    known_since: int


class WithheldKeys(NamedTuple):
    """The keys of the devices and nodes that are still on the roll, although a lost epoch has removed them."""

    removal: LostRemoval
    keys: frozenset[bytes]


class LostRemovals:
    """The removals in lost epochs, for each council of a node."""

    def __init__(self, store: Store, signal_change: Callable[[], None]) -> None:
        self._store = store
        self._signal_change = signal_change
        self._epochs: dict[bytes, dict[str, list[LostRemoval]]] = {}

    def add(self, council: Council, epoch_digest: bytes, record: EpochRecord) -> None:
        """Record the removals of an epoch whose signature is verified. One that was dismissed stays so."""
        epochs = self._load(council.id)
        number = council.head.number
        removals = [
            LostRemoval(entry["kind"], entry["membership"], entry.get(_KEY_FIELDS[entry["kind"]], b""), number)
            for entry in record.effects
            if entry["kind"] in _KEY_FIELDS and "membership" in entry
        ]
        if removals and epoch_digest.hex() not in epochs:
            self._save(council.id, epochs | {epoch_digest.hex(): removals})

    def dismiss(self, council: bytes, epochs: Container[str]) -> None:
        """Stop withholding texts because of these epochs, given as by `list_epochs`."""
        self._save(council, {epoch: [] if epoch in epochs else found for epoch, found in self._load(council).items()})

    def list_epochs(self, council: bytes) -> list[str]:
        """Return the digests (hex) of the lost epochs that are not dismissed."""
        return [epoch for epoch, removals in self._load(council).items() if removals]

    def list_withheld(self, council: Council) -> Iterator[WithheldKeys]:
        """Yield the removals that are neither repeated nor dismissed."""
        for removals in self._load(council.id).values():
            for removal in removals:
                keys = _list_keys(council.head, removal)
                if keys and not _is_listed_anew(council, removal):
                    yield WithheldKeys(removal, keys)

    def is_withheld(self, council: Council, key: bytes) -> bool:
        """Return whether a device or a node may get no texts of a council."""
        return any(key in withheld.keys for withheld in self.list_withheld(council))

    def is_lost(self, council: Council, device: bytes) -> bool:
        """Return whether a device is withheld although its owner stays a member. Groups refuse those too."""
        return any(device in withheld.keys and withheld.removal.key for withheld in self.list_withheld(council))

    def _load(self, council: bytes) -> dict[str, list[LostRemoval]]:
        if council not in self._epochs:
            stored = self._store.load_fact(_FACT_PREFIX + council.hex()) or b"{}"
            self._epochs[council] = msgspec.json.decode(stored, type=dict[str, list[LostRemoval]])
        return self._epochs[council]

    def _save(self, council: bytes, epochs: dict[str, list[LostRemoval]]) -> None:
        self._store.save_fact(_FACT_PREFIX + council.hex(), msgspec.json.encode(epochs))
        self._epochs[council] = epochs
        self._signal_change()


def _is_listed_anew(council: Council, removal: LostRemoval) -> bool:
    """Return whether a listed node was removed again in between. Unlike other keys, a node can return."""
    entries = list_entries(council, "revoke-node")
    return any(number > removal.known_since and entry.get("node") == removal.key for number, entry in entries)


def _list_keys(head: EpochState, removal: LostRemoval) -> frozenset[bytes]:
    member = head.members.get(Membership(removal.membership))
    if member is None:
        return frozenset()
    if removal.kind == "rekey":
        return member.devices if member.person == removal.key else frozenset()
    shared = {node for other in head.members.values() if other is not member for node in other.nodes}
    keys = member.devices | (member.nodes.keys() - shared)
    return frozenset(keys & {removal.key} if removal.key else keys)
