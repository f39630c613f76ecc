"""Refuse to judge logs with a library that would judge them differently from other nodes."""

from importlib.metadata import distributions

from folkmoot.errors import Refused
from folkmoot.support.build import get_version
from folkmoot_protocol.secret_ballots.elliptic_curve_group import is_libsodium_sound


def check_libsodium() -> None:
    """Raise `Refused` if libsodium accepts invalid secret votes. Any council can open a secret ballot at any time."""
    if not is_libsodium_sound():
        raise Refused(
            "libsodium",
            "The library libsodium on this computer accepts invalid secret votes (CVE-2025-69277). "
            "Update libsodium, or install Folkmoot again with the official wheel of PyNaCl.",
        )


def check_protocol_version() -> None:
    """Raise `Refused` if the protocol's library is also installed by itself, in another version.

    Both wheels contain `folkmoot_protocol/`, so the later one has replaced the files of the other.
    """
    for library in distributions(name="folkmoot_protocol"):
        if library.version != get_version():
            raise Refused(
                "protocol-version",
                f"Folkmoot {get_version()} is installed together with folkmoot_protocol {library.version}, whose "
                "rules may have replaced its own. Uninstall both, and then install only Folkmoot.",
            )
