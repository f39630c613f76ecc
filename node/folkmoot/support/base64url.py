"""Base64 with the alphabet for URLs, and without padding (RFC 7515, appendix C)."""

from base64 import urlsafe_b64decode, urlsafe_b64encode


def encode_base64url(data: bytes) -> str:
    return urlsafe_b64encode(data).rstrip(b"=").decode()


def decode_base64url(text: str) -> bytes:
    """Decode a text with or without padding, and skip other ASCII signs. Raise `ValueError` if that fails."""
    return urlsafe_b64decode(f"{text}==")
