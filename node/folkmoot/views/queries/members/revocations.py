"""The changes by which a member, a device, a program or a node loses access to a council."""

from typing import Final

from folkmoot.engine.councils.history_index import list_entries
from folkmoot_protocol.council.council import Council

REVOCATION_KINDS: Final = {
    "revoke-device": "phone",
    "revoke-node": "node",
    "leave": "left",
    "remove": "removed",
    "rekey": "keys",
}
"""The kind of an epoch's entry -> the name under which phones remember it."""


def count_revocations(council: Council) -> int:
    """Return how often access was revoked in a council. Phones fetch the list again when this number changes."""
    return sum(len(list_entries(council, kind)) for kind in REVOCATION_KINDS)
