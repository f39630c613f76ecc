"""Find the one option that a word in a vote names.

A person, who confirms a summary, may use short forms. A program has to give a whole name or a position.
"""

import re
from collections.abc import Sequence
from typing import Final

from folkmoot.errors import Refused
from folkmoot.formats.parsing.option_names import match_options
from folkmoot.support.name_matching import normalized_name
from folkmoot.support.white_space import collapse_spaces

_AGAINST: Final = re.compile(r"[-!\u2010-\u2015\u2212] ?(?=[^\W\d])")
"""A sign before a name, by which a voter may mean no."""
_POSITION: Final = re.compile(r"#?0*(\d{1,9})", re.ASCII)


class UnclearOption(Refused):
    """A word does not name one option beyond doubt.

    candidates: the indexes of the options that it may mean. Empty if it is like none of them.
    """

    def __init__(self, message: str, candidates: Sequence[int]) -> None:
        super().__init__("choice", message)
        self.candidates = candidates


def find_option(options: Sequence[str], word: str, *, has_short_forms: bool) -> int:
    """Return the index of the option that `word` names by its name, or by its position from 1, such as `#2`.

    Raises `UnclearOption` if that takes a guess. Its message does not repeat a word that is like an option, since the
    vote may be secret.

    has_short_forms: whether a beginning or another spelling is enough, if only one option fits.
    """
    names = [normalized_name(option) for option in options]
    wanted = normalized_name(word)
    candidates = list_meanings(wanted, names)
    if has_short_forms and _is_plain_position(wanted, names):
        candidates = candidates[:1]
    if _AGAINST.match(wanted) and len(candidates) == 1 and not _AGAINST.match(names[candidates[0]]):
        raise Refused(
            "choice",
            f"{word.strip()!r} may mean a vote against '{options[candidates[0]]}'. Leave out the options that you do not want, and write the others without a sign.",
        )
    if len(candidates) == 1 and (has_short_forms or _is_exact(wanted, names, candidates[0])):
        return candidates[0]
    if not candidates:
        problem = f"{word.strip()!r} is not an option."
    elif len(candidates) > 1:
        problem = "The choice matches several options."
    else:
        problem = "The choice has to name each option in full."
    listing = ", ".join(
        f"{format_position(options, index)} {collapse_spaces(option)}" for index, option in enumerate(options)
    )
    raise UnclearOption(f"{problem} Write a name, or a position with its #: {listing}.", candidates)


def list_meanings(wanted: str, names: Sequence[str]) -> list[int]:
    """Return the indexes of the options that a normalized word may mean. A position comes first."""
    named = [index for index, name in enumerate(names) if name == wanted]
    position = _read_position(wanted, names)
    if position is None:
        return named or match_options(wanted, names)
    if wanted.startswith("#"):
        return list(dict.fromkeys([position, *named]))
    numbered = [index for index, name in enumerate(names) if _has_number(name, position + 1)]
    return named or list(dict.fromkeys([position, *numbered]))


def format_position(options: Sequence[str], index: int) -> str:
    """Return the position that names only this option: `#2`, or `#02` if another option is called `#2`."""
    others = {normalized_name(option) for other, option in enumerate(options) if other != index}
    digits = str(index + 1)
    while f"#{digits}" in others:
        digits = f"0{digits}"
    return f"#{digits}"


def _is_exact(wanted: str, names: Sequence[str], index: int) -> bool:
    """Return whether the only candidate needs no guess. Among `1 day`, `2 days` and `5 days`, a bare 3 does."""
    if wanted == names[index] or _is_plain_position(wanted, names):
        return True
    return _read_position(wanted, names) == index and not any(re.search(r"\d", name) for name in names)


def _is_plain_position(wanted: str, names: Sequence[str]) -> bool:
    """Return whether a word is a position with its `#`, or one that the option there has in its name, like `Plan 2`."""
    position = _read_position(wanted, names)
    return position is not None and (wanted.startswith("#") or _has_number(names[position], position + 1))


def _read_position(wanted: str, names: Sequence[str]) -> int | None:
    match = _POSITION.fullmatch(wanted)
    return int(match[1]) - 1 if match and 1 <= int(match[1]) <= len(names) else None


def _has_number(name: str, number: int) -> bool:
    return re.search(rf"(?<!\d)0*{number}(?!\d)", name) is not None
