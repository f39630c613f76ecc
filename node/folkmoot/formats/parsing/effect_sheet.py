"""A waiting effect with all that is needed to describe it, for councils that do not have the log in which it waits.

A teller puts the sheet on the last line of its ballot's text.
"""

from base64 import urlsafe_b64decode, urlsafe_b64encode
from typing import Any, Final

import msgspec

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.operations.base import Body
from folkmoot_protocol.council.operations.kinds import CharterChange, Effect
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import digest

_PREFIX: Final = "mooteffect1"


class EffectSheet(Body, frozen=True):
    """An effect, and the names of what it refers to.

    council, members: the name of the council that decided it, and the number of its members.
    names: those of the people, councils, computers or texts that it is about, in the effect's order.
    parent: the name of the parent council that it is about.
    answer: an instruction's vote, in words.
    before: the charter that a new one replaces; for new tellers, only its field `tellers`.
    """

    effect: Effect
    council: str
    members: int
    names: list[str]
    parent: str = ""
    answer: str = ""
    before: dict[str, Any] | None = None


def format_sheet(sheet: EffectSheet) -> str:
    """Return a sheet as one line of text."""
    return _PREFIX + urlsafe_b64encode(encode(sheet.data())).decode()


def has_sheet(text: str) -> bool:
    """Return whether the last line of a text claims to be a sheet."""
    return text.rstrip().rpartition("\n")[2].startswith(_PREFIX)


def parse_sheet(line: str) -> EffectSheet | None:
    """Return the sheet that a line is, or None. Nothing shows that its effect is the one that it is said to be."""
    if not line.startswith(_PREFIX):
        return None
    try:
        data = urlsafe_b64decode(line.removeprefix(_PREFIX))
        return msgspec.convert(decode(data, len(data)), EffectSheet, strict=True, builtin_types=(bytes,))
    except (ValueError, Malformed, msgspec.ValidationError):
        return None


def read_sheet(text: str, subject: bytes | None) -> EffectSheet | None:
    """Return the sheet at the end of a text. None if there is none, or if its effect does not have the
    digest `subject`.
    """
    sheet = parse_sheet(text.rstrip().rpartition("\n")[2])
    if sheet is None:
        return None
    signed = sheet.effect.charter if isinstance(sheet.effect, CharterChange) else sheet.effect.data()
    # Otherwise any effect could be passed off as a charter that has its fields.
    is_disguised = isinstance(sheet.effect, CharterChange) and "kind" in signed
    return sheet if digest(encode(signed)) == subject and not is_disguised else None
