"""Refuse a part of a title or name in a command that signs, unless a person has typed it.

What a script means may not have arrived, or may be gone. A part then fits something else, and no one reads the summary.
"""

from collections.abc import Callable, Iterable, Sequence
from typing import TypeVar

from folkmoot.cli.terminal.consent import is_unattended_signing
from folkmoot.cli.terminal.formatting import one_line, short_id
from folkmoot.cli.terminal.typed_command import repeat_with_council, repeat_with_word
from folkmoot.errors import Refused
from folkmoot.support.name_matching import find_by_name, is_named_in_full

_T = TypeVar("_T")


def check_named_in_full(
    query: str,
    names: Iterable[str | None],
    ids: Iterable[str] = (),
    *,
    exact: str | None = None,
    is_council: bool = False,
) -> None:
    """Raise `Refused` if a script would sign for an item that `query` only resembles.

    names, ids: those of the item that was found, the most important first.
    exact: what the corrected command has in place of `query`. By default, it is the first id, or else the first name.
    is_council: whether `query` is the value of `-c` or `MOOT_COUNCIL`.
    """
    known = [name for name in names if name]
    ids = list(ids)
    if not is_unattended_signing() or is_named_in_full(query, known, ids):
        return
    exact = exact or (short_id(ids[0]) if ids else known[0])
    found = f"'{one_line(known[0], 200)}'" if known else exact
    command = repeat_with_council(exact) if is_council else repeat_with_word(query, exact)
    advice = f"enter {exact!r} instead." if command is None else f"type: {command}"
    raise Refused(
        "name-partial",
        f"Nothing was signed, because a script has to give the whole title or name, or the id. {query!r} only resembles {found}. If you mean that, {advice}",
    )


def find_named(
    items: Sequence[_T], query: str, names: Callable[[_T], Iterable[str | None]], ids: Callable[[_T], Iterable[str]]
) -> list[_T]:
    """Return the result of `find_by_name`. A single match has to pass `check_named_in_full`."""
    matches = find_by_name(items, query, names, ids)
    if len(matches) == 1:
        name = next(iter(names(matches[0]))) or ""
        # The name reads better than the id, for example as an option in an election.
        is_usable = name.isprintable() and name[:1].isalnum() and find_by_name(items, name, names, ids) == matches
        exact = name if is_usable else None
        check_named_in_full(query, names(matches[0]), ids(matches[0]), exact=exact)
    return matches
