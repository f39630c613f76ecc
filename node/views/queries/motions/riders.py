"""Tell whether the riders of a text have changed. Any member can add one while the others read the text."""

from protocol.codec import encode
from protocol.council.council import Council
from protocol.council.operations.base import Body
from protocol.ids import digest


def compute_riders_key(council: Council, version: bytes) -> str:
    """Return a digest of what a version's riders do, or an empty text if it has none. A mere repetition leaves it."""
    # Of several closings the first applies, and of several lists the last.
    riders: list[Body] = [close.body for close in council.book.closes(version)]
    riders += [body for _, body in reversed(council.rota.lists()) if body.on == version]
    contents = dict.fromkeys(encode({**rider.data(), "on": None}) for rider in riders)
    return digest(encode(list(contents))).hex() if contents else ""


def confirms_entries(council: Council, version: bytes) -> bool:
    """Return whether a rider would make entries of the accounts count without their confirmations."""
    return any(close.body.entries for close in council.book.closes(version))
