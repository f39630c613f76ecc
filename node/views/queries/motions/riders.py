"""Tell whether the riders of a text have changed. Any member can add one while the others read the text."""

from node.views.queries import hooks
from protocol.codec import encode
from protocol.council.council import Council
from protocol.ids import digest


def compute_riders_key(council: Council, version: bytes) -> str:
    """Return a digest of what a version's riders do, or an empty text if it has none. A mere repetition leaves it."""
    riders = _list_riders(council, version)
    contents = dict.fromkeys(map(_encode_effect, riders))
    return digest(encode(list(contents))).hex() if contents else ""


def has_riders_to_read(council: Council, version: bytes, member: bytes) -> bool:
    """Return whether a rider is someone else's, or would make entries of the accounts count without confirmations."""
    return any(rider.author != member or rider.confirmed for rider in _list_riders(council, version))


def _encode_effect(rider: hooks.Rider) -> bytes:
    fields = {name: value for name, value in rider.body.data().items() if name != "on"}
    return encode([fields, list(rider.confirmed)])


def _list_riders(council: Council, version: bytes) -> list[hooks.Rider]:
    return [rider for list_riders in hooks.list_riders.functions for rider in list_riders(council, version)]
