"""Encrypt messages to phones (RFC 8291), and sign them with the web server's key (RFC 8292).

Only the phone can read them. Slow to import.
"""

import json
import re
import secrets
from hashlib import blake2b
from typing import Final
from urllib.parse import urlsplit

from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.asymmetric.utils import decode_dss_signature
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.kdf.hkdf import HKDF
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from folkmoot.support.base64url import encode_base64url

_RECORD_BYTES: Final = 4096
"""The size of an encrypted message that every push service has to accept, in bytes (RFC 8030, 7.2)."""
_SIGNATURE_SECONDS: Final = 12 * 3600
"""How long a signature is valid, in seconds. Push services accept a day at most."""
_RENEWAL_SECONDS: Final = 2 * 3600
"""How long a signature is used again, in seconds. Apple asks for at most one new signature an hour."""
_NO_CONTACT: Final = "mailto:noreply@example.com"
"""The contact of a web server that has no public address. Apple refuses all messages without one."""
_PRIVATE_CONTACT: Final = re.compile(
    r"(?:[@/][^.@/]*|\.(?:localhost|local|internal|invalid|home\.arpa)(?::\d+)?)$", re.IGNORECASE
)
"""Matches the end of a contact whose host exists only in a local network. Apple refuses such contacts too."""
_CURVE: Final = ec.SECP256R1()
_POINT_BYTES: Final = 65
"""The length of an uncompressed public key in bytes. Browsers use no other form."""
_CURVE_ORDER: Final = 0xFFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551


def encrypt_message(
    text: bytes,
    phone: bytes,
    secret: bytes,
    *,
    length: int = 0,
    key: ec.EllipticCurvePrivateKey | None = None,
    salt: bytes = b"",
) -> bytes:
    """Encrypt a message for the browser with the public key `phone` and the shared `secret`.

    length: the message is padded to this length, so that messages cannot be told apart by their size.
    key, salt: random unless a test sets them. Raises `ValueError` if `phone` is no valid key.
    """
    key = key or ec.generate_private_key(_CURVE)
    salt = salt or secrets.token_bytes(16)
    own_key = _encode_public_key(key.public_key())
    shared = key.exchange(ec.ECDH(), ec.EllipticCurvePublicKey.from_encoded_point(_CURVE, phone))
    seed = _derive_key(shared, secret, b"WebPush: info\0" + phone + own_key, 32)
    cipher = AESGCM(_derive_key(seed, salt, b"Content-Encoding: aes128gcm\0", 16))
    nonce = _derive_key(seed, salt, b"Content-Encoding: nonce\0", 12)
    header = salt + _RECORD_BYTES.to_bytes(4, "big") + bytes([len(own_key)]) + own_key
    return header + cipher.encrypt(nonce, (text + b"\2").ljust(length, b"\0"), None)


def is_public_key(data: bytes) -> bool:
    """Return whether messages can be encrypted for this public key of a browser."""
    try:
        ec.EllipticCurvePublicKey.from_encoded_point(_CURVE, data)
    except ValueError:
        return False
    return len(data) == _POINT_BYTES


class PushSender:
    """Signs the web server's requests to Web Push services (VAPID), with a key derived from `secret`.

    secret: the seed of the node's own key. Every backup contains it, so phones are still notified after one is
        restored.
    """

    def __init__(self, secret: bytes) -> None:
        seed = int.from_bytes(blake2b(secret, person=b"web push").digest())
        self._key: Final = ec.derive_private_key(seed % (_CURVE_ORDER - 1) + 1, _CURVE)
        self.public_key: Final = encode_base64url(_encode_public_key(self._key.public_key()))
        """The key that a browser is given when it subscribes, so that no one else can send to it."""
        self._headers: dict[tuple[str, str], tuple[float, str]] = {}  # (service, contact) -> (when signed, header)

    def sign_header(self, address: str, contact: str, now: float) -> str:
        """Return the `Authorization` header that proves to a push service that this web server sent a notification.

        address: the URL at the push service to which the notification is sent.
        contact: an `https:` or `mailto:` address at which the service can reach the sender, or empty.
        now: seconds since 1970.
        """
        url = urlsplit(address)
        subject = contact if contact and not _PRIVATE_CONTACT.search(contact) else _NO_CONTACT
        key = f"{url.scheme}://{url.netloc}", subject
        self._headers = {other: kept for other, kept in self._headers.items() if 0 <= now - kept[0] < _RENEWAL_SECONDS}
        if key not in self._headers:
            self._headers[key] = now, self._sign(*key, now)
        return self._headers[key][1]

    def _sign(self, service: str, subject: str, now: float) -> str:
        claims = {"aud": service, "exp": int(now) + _SIGNATURE_SECONDS, "sub": subject}
        parts = [
            encode_base64url(json.dumps(part, separators=(",", ":")).encode())
            for part in ({"typ": "JWT", "alg": "ES256"}, claims)
        ]
        r, s = decode_dss_signature(self._key.sign(".".join(parts).encode(), ec.ECDSA(hashes.SHA256())))
        return f"vapid t={'.'.join([*parts, encode_base64url(r.to_bytes(32, 'big') + s.to_bytes(32, 'big'))])}, k={self.public_key}"


def _encode_public_key(key: ec.EllipticCurvePublicKey) -> bytes:
    return key.public_bytes(Encoding.X962, PublicFormat.UncompressedPoint)


def _derive_key(secret: bytes, salt: bytes, info: bytes, length: int) -> bytes:
    return HKDF(hashes.SHA256(), length, salt, info).derive(secret)
