"""Tell whether the riders of a text have changed. Any member can add one while the others read the text."""

from collections.abc import Sequence

from folkmoot.views.queries import hooks
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import digest


def list_riders(council: Council, version: bytes, ballot: bytes | None = None) -> list[hooks.Rider]:
    """List a version's riders, from all features.

    ballot: the vote that would adopt it. Riders that were attached after that began cannot apply, and are left out.
    """

    def can_apply(rider: bytes) -> bool:
        return ballot is None or council.dag.builds_on(ballot, [rider])

    return [rider for list_own in hooks.list_riders.functions for rider in list_own(council, version, can_apply)]


def compute_riders_key(riders: Sequence[hooks.Rider]) -> str:
    """Return a digest of what the riders do, or an empty text if there are none. A mere repetition leaves it."""
    effects = dict[bytes, bytes]()
    for rider in riders:
        fields = {name: value for name, value in rider.body.data().items() if name != "on"}
        effects.setdefault(encode(fields), encode([fields, list(rider.confirmed)]))
    return digest(encode(list(effects.values()))).hex() if effects else ""


def has_riders_to_read(riders: Sequence[hooks.Rider], member: bytes) -> bool:
    """Return whether a rider is someone else's, or would make entries of the accounts count without confirmations."""
    return any(rider.author != member or rider.confirmed for rider in riders)
