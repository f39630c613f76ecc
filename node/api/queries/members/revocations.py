"""The changes by which a member, a device, a program or a node loses access to a council."""

from typing import Final

from node.api.queries.cache import cached_by_epochs
from protocol.council.council import Council

REVOCATION_KINDS: Final = {
    "revoke-device": "phone",
    "revoke-node": "node",
    "leave": "left",
    "remove": "removed",
    "rekey": "keys",
}
"""The kind of an epoch's entry -> the name under which phones remember it."""


@cached_by_epochs
def count_revocations(council: Council) -> int:
    """Return how often access was revoked in a council. Phones fetch the list again when this number changes."""
    return sum(entry["kind"] in REVOCATION_KINDS for link in council.branch.links for entry in link.effects)
