"""The parts of an epoch that other councils read: its record, and the tellers that it names."""

from typing import Annotated, Any, Literal

import msgspec

from ..codec import decode, encode
from ..errors import Malformed
from ..keys import TELLER_DOMAIN, verify
from ..log.operation import MAX_PARTS

__all__ = ["Bytes32", "EpochRecord", "Signature", "TellerChange", "TellerShown", "read_record"]

Bytes32 = Annotated[bytes, msgspec.Meta(min_length=32, max_length=32)]
Signature = Annotated[bytes, msgspec.Meta(min_length=64, max_length=64)]


class EpochRecord(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """The data that tellers sign for an epoch. All councils use this format.

    previous: the digest of the epoch before.
    basis: the ids of the operations on which it builds.
    effects: its changes, such as admissions, each as a map with a `kind`.
    roll, charter, tellers: the digests of the list of members, the charter and the tellers after these changes.
    """

    version: Literal[1]
    council: Bytes32
    number: Annotated[int, msgspec.Meta(ge=1)]
    previous: Bytes32
    basis: list[Bytes32]
    effects: list[dict[str, Any]]
    roll: Bytes32
    charter: Bytes32
    tellers: Bytes32

    @property
    def by_members(self) -> bool:
        """True if this epoch has to be signed by two thirds of the members, not by tellers.

        Its only change is then to replace the tellers, the nodes that normally sign epochs.
        """
        first = self.effects[0] if len(self.effects) == 1 else {}
        return (first.get("kind"), first.get("by")) == ("tellers", "members")


class TellerShown(msgspec.Struct, frozen=True):
    """A teller, as listed when a council is founded or its tellers are replaced.

    key, node: the teller's public key, and that of the node on which it runs.
    possession: a signature by `key`, which proves that the teller has this key.
    """

    key: Bytes32
    node: Bytes32
    possession: Signature

    def proven(self, context: bytes) -> bool:
        """Return whether `possession` is a valid signature by `key`, which proves that the teller has this key.

        context: the founding nonce, or the council's id.
        """
        return verify(self.key, TELLER_DOMAIN, encode([context, self.key, self.node]), self.possession)


class TellerChange(msgspec.Struct, frozen=True):
    """A council's new tellers, as listed in the epoch that appoints them.

    profile: the name of the setting for how many tellers there are, and how many of them have to sign.
    """

    profile: str
    tellers: list[TellerShown]


def read_record(data: bytes) -> EpochRecord:
    """Decode the record of an epoch from its canonical bytes.

    Raises `Malformed` if it is not one.
    """
    value = decode(data, MAX_PARTS)
    try:
        return msgspec.convert(value, EpochRecord, strict=True, builtin_types=(bytes,))
    except msgspec.ValidationError as error:
        raise Malformed("seat-record", f"this is not the record of an epoch: {error}.") from error
