"""An Ed25519 key that signs, whether its secret is in this process or elsewhere."""

from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Protocol

if TYPE_CHECKING:
    from protocol.log.operation import Draft, Envelope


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
        from protocol.keys import derive_public_key

        return derive_public_key(self.seed)

    def sign(self, domain: bytes, message: bytes) -> bytes:
        """Return the 64-byte signature over `domain + message`."""
        from protocol.keys import sign

        return sign(self.seed, domain, message)


def sign_draft(draft: "Draft", key: SigningKey) -> "Envelope":
    """Return the finished operation, signed with `key`, which is its author's."""
    from protocol.keys import OPERATION_DOMAIN
    from protocol.log.operation import Envelope, decode_header

    header = draft.header()
    return Envelope(decode_header(header, key.sign(OPERATION_DOMAIN, header)), draft.contents)
