"""Read a text that was sent as a message: an invitation, an offer, a slip, an application or a proof.

On its way, such a text gets a greeting and a signature, quotation marks, new line breaks and another encoding.
"""

import re
from collections.abc import Iterator
from itertools import islice
from typing import Final, NamedTuple

MAX_MESSAGE_BYTES: Final = 1 << 20
"""How much of a file is searched for a code."""
_MAX_STARTS: Final = 8
_PREFIX_LENGTH: Final = 16
_PIECE: Final = re.compile(r"[^\W_]+")
_QUOTING: Final = re.compile(r"^[ \t]*>[> \t]*", re.MULTILINE)


class EnclosedJson(NamedTuple):
    """A JSON object in a message, not yet parsed."""

    text: str
    has_other_text: bool


def find_codes(message: str, prefix: re.Pattern[str]) -> Iterator[list[str]]:
    """Yield the runs of letters and digits from each of the first few places at which a code begins.

    A code can be broken anywhere, and nothing marks its end, so the caller joins runs until they are valid.
    """
    pieces = _PIECE.findall(message)
    beginnings = [piece[:_PREFIX_LENGTH] for piece in pieces]
    starts = (at for at in range(len(pieces)) if prefix.match("".join(beginnings[at : at + _PREFIX_LENGTH])))
    for start in islice(starts, _MAX_STARTS):
        yield pieces[start:]


def find_json(message: str) -> EnclosedJson:
    """Return the text from the first opening brace to the last closing one, without the marks that quote its lines."""
    before, brace, rest = _QUOTING.sub("", message).partition("{")
    inside, closing, after = rest.rpartition("}")
    if not closing:
        return EnclosedJson(brace + rest, bool(before.strip()))
    return EnclosedJson(brace + inside + closing, bool(before.strip() or after.strip()))
