"""A council's mandate: who its delegates in another council are, and how long they may vote there."""

from dataclasses import dataclass, replace
from typing import Annotated, Any, Final

import msgspec

from ..codec import encode
from ..keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, verify
from .epoch_record import Bytes32, Signature

__all__ = [
    "MAX_DELEGATES",
    "Delegate",
    "Mandate",
    "MandateShown",
    "delegate_message",
    "read_mandate",
    "remove_delegate",
]

MAX_DELEGATES: Final = 8
"""The highest number of delegates in one mandate (the right to vote for a council in another): the one who votes, and
her substitutes.
"""


def delegate_message(child: bytes, parent: bytes, person: bytes, device: bytes) -> bytes:
    """Return the message that a delegate signs with two keys to represent one council in another.

    She signs with her person's key and `ENROLMENT_DOMAIN`, and with her device's key and `POSSESSION_DOMAIN`.

    child: the id of the council that she represents.
    parent: the id of the council in which she represents it.
    person, device: her public keys.
    """
    return encode([child + parent, person, device])


class Delegate(msgspec.Struct, frozen=True, forbid_unknown_fields=True):
    """A person who would represent her council in another, with a device that is only used for that.

    person, device: her public key, and that of the device.
    grant, possession: the signatures of these two keys by which she agrees (see `delegate_message`).
    """

    person: Bytes32
    device: Bytes32
    grant: Signature
    possession: Signature

    def proven(self, child: bytes, parent: bytes) -> bool:
        """Return whether the person agreed to represent a council in another one, with valid signatures of her own key
        and of the device's key.

        child: the id of the council that she represents.
        parent: the id of the council in which she represents it.
        """
        message = delegate_message(child, parent, self.person, self.device)
        return verify(self.person, ENROLMENT_DOMAIN, message, self.grant) and verify(
            self.device, POSSESSION_DOMAIN, message, self.possession
        )


Time = Annotated[int, msgspec.Meta(ge=0)]


class MandateShown(msgspec.Struct, frozen=True):
    """The fields of a decision that appoints delegates to a parent council (a mandate), as they appear in the council's
    signed record of changes.
    """

    parent: Bytes32
    delegates: Annotated[list[Delegate], msgspec.Meta(max_length=MAX_DELEGATES)]
    since: Time
    until: Time


@dataclass(frozen=True, slots=True)
class Mandate:
    """The right of some people, the delegates, to represent their council in another.

    delegates: `(person, device)`. The first one votes, and the others are her substitutes.
    since, until: ms. The mandate covers what is decided before `until`, and then ends on its own.
    """

    delegates: tuple[tuple[bytes, bytes], ...]
    since: int
    until: int

    def without(self, person: bytes) -> "Mandate | None":
        """Return the mandate (the right to vote for the council in another) after this person was recalled, or None if
        no delegate is left.
        """
        remaining = tuple(pair for pair in self.delegates if pair[0] != person)
        return replace(self, delegates=remaining) if remaining else None


def read_mandate(child: bytes, effect: dict[str, Any]) -> tuple[bytes, Mandate] | None:
    """Parse a council's decision that appoints delegates, and return `(id of the parent council, mandate)`.

    Delegates without valid signatures are left out. Return None if no delegate is left, or `effect` cannot be parsed.

    child: the id of the council that decided.
    effect: the decision, as the council's signed record states it.
    """
    try:
        parsed = msgspec.convert(effect, MandateShown, strict=True, builtin_types=(bytes,))
    except msgspec.ValidationError:
        return None
    valid = tuple(
        (delegate.person, delegate.device) for delegate in parsed.delegates if delegate.proven(child, parsed.parent)
    )
    return (parsed.parent, Mandate(valid, parsed.since, parsed.until)) if valid else None


def remove_delegate(mandates: dict[bytes, Mandate], parent: object, person: object) -> None:
    """Remove `person` from a council's delegates to the council `parent`, if she is one. Her substitute then votes.

    mandates: the id of each parent council -> the delegates there and their term. It is changed in place.
    """
    if type(parent) is bytes and type(person) is bytes and parent in mandates:
        mandate = mandates[parent].without(person)
        if mandate is None:
            del mandates[parent]
        else:
            mandates[parent] = mandate
