"""An Ed25519 key that signs, whether its secret is in this process or elsewhere."""

from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Final, Protocol

from folkmoot.errors import Refused
from folkmoot.support.size_limits import Excess, reword_excess
from folkmoot_protocol.errors import Malformed, Misuse

if TYPE_CHECKING:
    from folkmoot_protocol.log.operation import Draft, Envelope

_SIZE_RULES: Final = ("contents", "integer", "nesting", "parts", "size")
"""The rules of the format that too much input can break. Only a fault in this program breaks the others."""


class SigningKey(Protocol):
    """A key that can sign. Its secret may be out of reach."""

    @property
    def public(self) -> bytes:
        """The public key, 32 bytes."""

    def sign(self, domain: bytes, message: bytes) -> bytes:
        """Return the 64-byte signature over `domain + message`. Raise `Refused` if the key cannot be used now."""


@dataclass(frozen=True, slots=True)
class SeedKey:
    """A key whose 32-byte secret is in this process."""

    seed: bytes = field(repr=False)

    @property
    def public(self) -> bytes:
        """The public key, 32 bytes."""
        from folkmoot_protocol.keys import derive_public_key

        return derive_public_key(self.seed)

    def sign(self, domain: bytes, message: bytes) -> bytes:
        """Return the 64-byte signature over `domain + message`."""
        from folkmoot_protocol.keys import sign

        return sign(self.seed, domain, message)


def sign_draft(draft: "Draft", key: SigningKey) -> "Envelope":
    """Return the finished operation, signed with `key`, which is its author's.

    Raise `Refused`, which names the limit, if the operation is too large.
    """
    from folkmoot_protocol.keys import OPERATION_DOMAIN
    from folkmoot_protocol.log.operation import MAX_DEPS, Envelope, decode_header

    if len(draft.deps) > MAX_DEPS:
        raise Refused("size", Excess(MAX_DEPS, "entries", "The list of records to which this refers").describe())
    try:
        header = draft.header()
    except Misuse as misuse:
        fault = misuse.__cause__
        if not isinstance(fault, Malformed) or fault.rule not in _SIZE_RULES:
            raise
        message = reword_excess(fault.message)
        raise Refused("size", f"{message[:1].upper()}{message[1:]}") from misuse
    return Envelope(decode_header(header, key.sign(OPERATION_DOMAIN, header)), draft.contents)
