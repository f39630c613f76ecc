"""Check the certificate chain that an authority has sent, before it replaces the one in use. Slow to import.

The root is not checked, since a group may use an authority of its own, which only its phones trust.
"""

from itertools import pairwise
from pathlib import Path
from typing import Final

from cryptography import x509
from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm

from folkmoot.errors import Refused
from folkmoot.runtime.gateway.acme_client import CertificateKey

_CLOCK_TOLERANCE_SECONDS: Final = 300
"""How far the clock of the computer that issues certificates may be ahead of the one that delivers them."""


def check_chain(chain: bytes, name: str, key: CertificateKey, now: float, current: Path) -> None:
    """Raise `Refused` unless a PEM chain is for `name` and `key`, is valid now, and each part is issued by the next.

    now: the authority's time (s since 1970), so that a wrong clock here rejects no good certificate.
    current: the file with the chain in use, which may not exist.
    """
    try:
        certificates = x509.load_pem_x509_certificates(chain)
        names = certificates[0].extensions.get_extension_for_class(x509.SubjectAlternativeName).value
        has_key = certificates[0].public_key() == key.public_key()
        for certificate, issuer in pairwise(certificates):
            certificate.verify_directly_issued_by(issuer)
    except (
        ValueError,
        TypeError,
        InvalidSignature,
        UnsupportedAlgorithm,
        x509.DuplicateExtension,
        x509.ExtensionNotFound,
        x509.InvalidVersion,
    ) as error:
        raise Refused("certificate", "the authority sent no valid chain of certificates") from error
    # The parser skips a part that was cut off, and a private key, which RFC 8555, 11.4 forbids.
    if chain.count(b"-----BEGIN") != len(certificates):
        raise Refused("certificate", "the authority sent something other than whole certificates")
    if not has_key or name not in names.get_values_for_type(x509.DNSName):
        raise Refused("certificate", "the authority sent a certificate for another name or key")
    if not all(_is_valid_at(certificate, now) for certificate in certificates):
        raise Refused("certificate", "the authority sent a certificate that has expired or is not valid yet")
    # An authority whose root issues certificates may leave the root out. Otherwise, phones need the issuer.
    if len(certificates) == 1 and _has_working_issuer(current, now):
        raise Refused("certificate", "the authority sent a certificate without its issuer")


def _is_valid_at(certificate: x509.Certificate, now: float) -> bool:
    start = certificate.not_valid_before_utc.timestamp() - _CLOCK_TOLERANCE_SECONDS
    return start <= now < certificate.not_valid_after_utc.timestamp()


def _has_working_issuer(path: Path, now: float) -> bool:
    """Return whether a file has a certificate that is valid now, followed by another."""
    try:
        certificates = x509.load_pem_x509_certificates(path.read_bytes())
    except (OSError, ValueError):
        return False
    return len(certificates) > 1 and _is_valid_at(certificates[0], now)
