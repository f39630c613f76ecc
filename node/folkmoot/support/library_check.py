"""Refuse to judge logs with a cryptographic library that would judge them differently from other nodes."""

from folkmoot.errors import Refused
from folkmoot_protocol.secret_ballots.elliptic_curve_group import is_libsodium_sound


def check_libsodium() -> None:
    """Raise `Refused` if libsodium accepts invalid secret votes. Any council can open a secret ballot at any time."""
    if not is_libsodium_sound():
        raise Refused(
            "libsodium",
            "The library libsodium on this computer accepts invalid secret votes (CVE-2025-69277). "
            "Update libsodium, or install Folkmoot again with the official wheel of PyNaCl.",
        )
