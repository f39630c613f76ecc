"""Refuse to run a node whose rules may have been replaced by those of another version."""

from importlib.metadata import distributions

from folkmoot.errors import Refused
from folkmoot.support.build import get_version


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
