"""Choose an item of a list by a part of its title, and refuse a part that fits several."""

from collections.abc import Callable, Mapping, Sequence
from typing import Final, TypeVar

from folkmoot.cli.terminal.formatting import one_line, short_id
from folkmoot.cli.terminal.full_names import check_named_in_full
from folkmoot.errors import Refused
from folkmoot.support.name_matching import is_copied_id, normalized_name

_T = TypeVar("_T")
_MAX_CANDIDATES: Final = 10


def join_candidates(candidates: Sequence[str]) -> str:
    """Join the first descriptions of what a typed text can mean, and say if there are more."""
    return "; ".join(candidates[:_MAX_CANDIDATES]) + ("; and more" if len(candidates) > _MAX_CANDIDATES else "")


def _list_titles(titles: Mapping[str, str | None]) -> str:
    return join_candidates([f"{short_id(id)} ('{one_line(title or '', 80)}')" for id, title in titles.items()])


def _are_alike(titles: Mapping[str, str | None]) -> bool:
    return len({normalized_name(title or id) for id, title in titles.items()}) <= 1


def check_one_title(query: str, titles: Mapping[str, str | None]) -> None:
    """Raise `Refused` if the items that `query` matches have different `titles`, which are given by id."""
    if not _are_alike(titles):
        raise Refused(
            "ambiguous", f"{query!r} matches several: {_list_titles(titles)}. Type more of the title, or the id."
        )


def pick_titled(
    items: Sequence[_T],
    query: str,
    identify: Callable[[_T], tuple[str, str | None]],
    refuse: Callable[[str], Refused],
    noun: str,
    is_open: Callable[[_T], bool] = lambda _: False,
) -> _T:
    """Return the item whose title is or contains `query`, or whose id starts with it.

    identify: returns an item's id and title.
    refuse: builds the error to raise from a text that says that no item matches, or which ones do.
    noun: what an item is called, such as `question`.
    is_open: picks one of several items that have the same title.
    """
    wanted = normalized_name(query)
    by_id = {identify(item)[0]: item for item in items}
    titles = dict(map(identify, items))
    searched = {id: "" if is_copied_id(wanted) else normalized_name(title or "") for id, title in titles.items()}
    ids = [id for id in titles if searched[id] == wanted]
    if not ids:
        ids = [id for id in titles if id.startswith(wanted) or wanted in searched[id]]
    matches = {id: titles[id] for id in ids}
    running = [id for id in ids if is_open(by_id[id])]
    if len(running or ids) == 1 and _are_alike(matches):
        (id,) = running or ids
        check_named_in_full(query, [titles[id]], [id])
        return by_id[id]
    problem = f"several {noun}s: {_list_titles(matches)}" if matches else f"no {noun}"
    raise refuse(f"{query!r} matches {problem}. Type more of the title, or the id.")
