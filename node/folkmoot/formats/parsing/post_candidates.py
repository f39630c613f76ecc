"""Read the candidates for a post, which people type as `NAME (COMMUNE)`. Both names may contain brackets."""

from collections.abc import Iterable, Mapping, Sequence
from typing import Final

from folkmoot.errors import Refused
from folkmoot.formats.parsing.post_marks import PostCandidate, format_candidate
from folkmoot.support.name_matching import is_copied_id, normalized_name
from folkmoot.support.white_space import collapse_spaces
from folkmoot_protocol.ids import format_operation_id

_BRACKETS: Final = str.maketrans("\uff08\uff09", "()")
"""Keyboards for Chinese and Japanese have wide brackets."""


def has_post_candidate(options: Iterable[str], members: Iterable[str]) -> bool:
    """Return whether an option has the form `NAME (COMMUNE)`, and is not one of the names of `members`."""
    known = set(map(_simplify, members))
    return any(_list_readings(option) and _simplify(option) not in known for option in options)


def parse_post_candidate(option: str, communes: Mapping[bytes, Sequence[str]]) -> PostCandidate:
    """Return the candidate whom an option names. Raise `Refused` unless it names a person of exactly one commune.

    communes: each council's id -> the names by which it is known, first the one to show.
    """
    readings = _list_readings(option)
    if not readings or _find_communes(option, communes):
        raise Refused(
            "ballot-election",
            f"An election is between people or between communes, not both. Write {option!r} as NAME (COMMUNE) too, or name only communes.",
        )
    found = [PostCandidate(name, id) for name, commune in readings for id in _find_communes(commune, communes)]
    if not found:
        known = ", ".join(sorted(names[0] for names in communes.values()))
        raise Refused("member-unknown", f"The commune in {option!r} is not in this federation. These are: {known}.")
    if len(found) > 1:
        choices = " or ".join(repr(format_candidate(one.name, format_operation_id(one.commune))) for one in found)
        raise Refused("ambiguous", f"Several communes fit {option!r}. Name one by its id: {choices}.")
    return found[0]


def _list_readings(option: str) -> list[tuple[str, str]]:
    """List each way to split an option into a name and a commune."""
    text = collapse_spaces(option)
    plain = text.translate(_BRACKETS)
    if not plain.endswith(")"):
        return []
    return [(text[:at].strip(), text[at + 1 : -1].strip()) for at, sign in enumerate(plain) if sign == "(" and at > 0]


def _find_communes(typed: str, communes: Mapping[bytes, Sequence[str]]) -> list[bytes]:
    if is_copied_id(typed):  # Otherwise a commune could take another's id as its name.
        return [id for id in communes if format_operation_id(id).startswith(typed)]
    wanted = _simplify(typed)
    return [id for id, names in communes.items() if wanted in map(_simplify, names)]


def _simplify(name: str) -> str:
    return normalized_name(name).translate(_BRACKETS).replace(" ", "")
