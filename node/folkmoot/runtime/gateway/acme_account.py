"""The account with which a hall requests certificates from a certificate authority.

Its key is derived from the node's own key, which is in every backup. A CAA record may allow only this account to get
certificates for the hall's name, so a new computer with another account would get none.
"""

from dataclasses import dataclass, field
from hashlib import blake2b
from typing import TYPE_CHECKING, Final

if TYPE_CHECKING:
    from cryptography.hazmat.primitives.asymmetric import ec

_CURVE_ORDER: Final = 0xFFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551
"""The order of the curve P-256. A private key is a number between 1 and this order."""


@dataclass(frozen=True, slots=True)
class AcmeAccount:
    """An account with a certificate authority, whose key is derived from the node's own key.

    directory: URL of the authority's ACME directory.
    secret: the seed of the node's own key.
    """

    directory: str
    secret: bytes = field(repr=False)

    def derive_key(self) -> "ec.EllipticCurvePrivateKey":
        """Return the private key that signs the account's requests.

        The first call is slow, since it imports `cryptography`.
        """
        from cryptography.hazmat.primitives.asymmetric import ec

        number = int.from_bytes(blake2b(self.secret, person=b"acme account").digest())
        return ec.derive_private_key(number % (_CURVE_ORDER - 1) + 1, ec.SECP256R1())
