"""Find what versions and suggestions would do to the text of their proposal, outside the event loop."""

from collections.abc import Iterable, Mapping, Sequence
from typing import Final, NamedTuple
from weakref import WeakKeyDictionary

import trio

from folkmoot.formats.texts.changes import list_changes
from folkmoot.formats.texts.outcomes import OutcomeFinder
from folkmoot.formats.texts.text_diff import MAX_TEXT_LENGTH
from folkmoot.views.queries.discussion.text_changes import read_whole_text
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council

_MAX_CACHED: Final = 1_000
"""The number of comparisons that are remembered for each council."""


class Compared(NamedTuple):
    """The ids of three texts: `changed` is based on `base`, and is to be applied to `text`."""

    base: bytes
    text: bytes
    changed: bytes


class Comparison(NamedTuple):
    """What applying a suggestion or version to the text would do.

    places: the indexes of the paragraphs of the text that it would change.
    is_known: False if a text is missing, erased, or too long to compare.
    """

    places: frozenset[int] = frozenset()
    is_contained: bool = False
    has_conflict: bool = False
    is_known: bool = True


_UNKNOWN: Final = Comparison(is_known=False)
_COMPARISONS: "WeakKeyDictionary[Council, dict[Compared, Comparison]]" = WeakKeyDictionary()


def read_text(visit: Visit, id: bytes) -> str | None:
    """Return the text of a version or suggestion. None if it was erased, or has not arrived."""
    return read_whole_text(visit.service, visit.council, id)


async def compare_for_cards(visit: Visit, wanted: Iterable[Compared]) -> Mapping[Compared, Comparison]:
    """Return the comparison of each triple. Do not ask for an erased text, whose words may still be remembered."""
    cache = _COMPARISONS.setdefault(visit.council, {})
    results = {ids: cache.get(ids, _UNKNOWN) for ids in wanted}
    missing = [ids for ids, result in results.items() if result is _UNKNOWN]
    needed = {id for ids in missing for id in ids}
    texts = {id: text for id in needed if (text := _read_comparable(visit, id)) is not None}
    if ready := [ids for ids in missing if texts.keys() >= set(ids)]:
        found = await trio.to_thread.run_sync(_compare_all, ready, texts)
        cache |= found
        results |= found
    while len(cache) > _MAX_CACHED:
        del cache[next(iter(cache))]
    return results


def _read_comparable(visit: Visit, id: bytes) -> str | None:
    text = read_text(visit, id)
    return None if text is None or len(text) > MAX_TEXT_LENGTH else text


def _compare_all(wanted: Sequence[Compared], texts: Mapping[bytes, str]) -> dict[Compared, Comparison]:
    finders = {pair: OutcomeFinder(texts[pair[0]], texts[pair[1]]) for pair in {ids[:2] for ids in wanted}}
    results = dict[Compared, Comparison]()
    for ids in wanted:
        changes = list_changes(texts[ids.base], texts[ids.changed], words=False)
        outcome = finders[ids[:2]].find(texts[ids.changed], changes)
        results[ids] = Comparison(outcome.places, outcome.is_contained, outcome.has_conflict)
    return results
