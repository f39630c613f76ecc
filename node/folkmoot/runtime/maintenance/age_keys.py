"""Read the keys that `age-keygen` prints: 32 bytes for X25519, in Bech32 (BIP 173)."""

from typing import Final

_ALPHABET: Final = "qpzry9x8gf2tvdw0s3jn54khce6mua7l"
_GENERATOR: Final = (0x3B6A57B2, 0x26508E6D, 0x1EA119FA, 0x3D4233DD, 0x2A1462B3)
_KEY_DIGITS: Final = 52
_CHECKSUM_DIGITS: Final = 6


def parse_public_key(text: str) -> bytes | None:
    """Return the key in `age1…`, or None if the text is anything else or has a typing mistake."""
    return _decode_key(text, "age")


def parse_secret_key(text: str) -> bytes | None:
    """Return the key in `AGE-SECRET-KEY-1…`, or None if the text is anything else or has a typing mistake."""
    return _decode_key(text, "age-secret-key-")


def _decode_key(text: str, prefix: str) -> bytes | None:
    start, _, rest = text.strip().lower().rpartition("1")
    digits = [_ALPHABET.find(letter) for letter in rest]
    if start != prefix or len(digits) != _KEY_DIGITS + _CHECKSUM_DIGITS or -1 in digits:
        return None
    codes = prefix.encode()
    if _compute_checksum([*(code >> 5 for code in codes), 0, *(code & 31 for code in codes), *digits]) != 1:
        return None
    bits = "".join(f"{digit:05b}" for digit in digits)
    return int(bits[:256], 2).to_bytes(32)


def _compute_checksum(digits: list[int]) -> int:
    checksum = 1
    for digit in digits:
        overflow = checksum >> 25
        checksum = (checksum & 0x1FFFFFF) << 5 ^ digit
        for bit, term in enumerate(_GENERATOR):
            if overflow >> bit & 1:
                checksum ^= term
    return checksum
