"""Say in plain words which limit some input exceeds.

msgspec and the codec report a limit only as text. Pass that text on unchanged: the API and the library reword it where
a refusal leaves them, and the pages translate its `Excess`.
"""

import re
from typing import Final, Literal, NamedTuple

Unit = Literal["bytes", "characters", "entries", "value"]

_SENTENCES: Final[dict[Unit, str]] = {
    "bytes": "{subject} is too large. The limit is {limit}. Shorten it, or split it up.",
    "characters": "{subject} is too long. The limit is {limit} characters. Shorten it.",
    "entries": "{subject} has too many entries. The limit is {limit} entries. Leave some out.",
    "value": "{subject} is too high. The limit is {limit}. Choose a lower number.",
}
_UNITS_BY_TYPE: Final[dict[str, Unit]] = {
    "array": "entries",
    "bytes": "bytes",
    "float": "value",
    "int": "value",
    "object": "entries",
    "str": "characters",
}
_MSGSPEC_ERROR: Final = re.compile(
    r"Expected `(array|bytes|float|int|object|str)` (?:of length )?<= (\d+)(?:\.0)?(?!\.?\d|e)"
    r"(?: - at `(?:key` in `)?\$?\.?([^`]*)`)?"
)
_CODEC_ERROR: Final = re.compile(r"the data has \d+ bytes, more than the (\d+) allowed")


class Excess(NamedTuple):
    """A limit that was exceeded. subject: what exceeds it, as the beginning of a sentence."""

    limit: int
    unit: Unit
    subject: str = "This"

    def describe(self) -> str:
        """Return the message of the refusal, in English."""
        limit = "{} {}".format(*round_size(self.limit)) if self.unit == "bytes" else self.limit
        return _SENTENCES[self.unit].format(subject=self.subject, limit=limit)


def round_size(size: int) -> tuple[int, Literal["bytes", "KiB", "MiB"]]:
    """Return a number of bytes in the largest unit that loses less than 1 KiB, rounded down."""
    if size < 1 << 10:
        return size, "bytes"
    if size < 1 << 20 or size % (1 << 20) >= 1 << 10:
        return size >> 10, "KiB"
    return size >> 20, "MiB"


def find_excess(error: str, field: str = "") -> Excess | None:
    """Return the limit that an error of msgspec or of the CBOR decoder reports. None if it reports another fault.

    field: the name of the value, if the error has none.
    """
    if match := _MSGSPEC_ERROR.search(error):
        name = match[3] or field
        return Excess(int(match[2]), _UNITS_BY_TYPE[match[1]], f"The field `{name}`" if name else "This")
    if match := _CODEC_ERROR.search(error):
        return Excess(int(match[1]), "bytes")
    return None


def reword_excess(message: str) -> str:
    """Return the plain message for an error that reports a limit, and any other message as it is."""
    excess = find_excess(message)
    return message if excess is None else excess.describe()
