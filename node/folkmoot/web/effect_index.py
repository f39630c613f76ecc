"""Search the effects that a council has decided, by the words that pages use for them.

Each language is indexed at its first search, and later searches add only the new epochs. A match is worded again before
it is returned, so nothing is found by a name or title that was erased in the meantime.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, field
from typing import Final, NamedTuple
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.motions.effect_sentences import EffectWording
from folkmoot.views.messages.motions.effect_wording import word_entry
from folkmoot.views.messages.people import PeopleNames
from folkmoot.web.search_text import normalize_for_search
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch_entry import EpochEntry


class FoundEffect(NamedTuple):
    """An entry of an epoch's record whose wording has all terms of a search."""

    epoch: int
    entry: EpochEntry
    wording: EffectWording


@dataclass(slots=True)
class _Index:
    """The normalized wording of each effect in the first `epochs` epochs, by its epoch and its position there.

    names: the members' names with which they were worded.
    """

    epochs: int = 1
    names: dict[bytes, str | None] = field(default_factory=dict)
    texts: dict[tuple[int, int], str] = field(default_factory=dict)


_INDEXES: Final = WeakKeyDictionary[Council, dict[str, _Index]]()


def join_rows(wording: EffectWording) -> str:
    """Return what holds after an effect, as one text without check codes."""
    rows = (row for row in wording.rows if row.sort != "code" and row.after)
    return " · ".join(f"{row.label}: {row.after}" if row.label and row.sort != "rule" else row.after for row in rows)


def find_effects(
    service: CouncilSource, council: Council, names: PeopleNames, terms: Sequence[str]
) -> Iterator[FoundEffect]:
    """Yield the decided effects with all terms from `parse_query`, the newest first. Without terms, only index them."""
    texts = _update_index(service, council, names).texts
    for epoch, position in [key for key in reversed(texts) if terms and terms[0] in texts[key]]:
        entry = council.branch.links[epoch].effects[position]
        if all(term in texts[epoch, position] for term in terms) and (
            wording := word_entry(service, council, names, entry)
        ):
            text = texts[epoch, position] = _normalize(wording)
            if all(term in text for term in terms):
                yield FoundEffect(epoch, entry, wording)


def _update_index(service: CouncilSource, council: Council, names: PeopleNames) -> _Index:
    indexes = _INDEXES.setdefault(council, {})
    code = names.language.code
    present: dict[bytes, str | None] = {id: names.own_name(id) for id in council.branch.people}
    index = indexes.get(code)
    if index is None or not index.names.items() <= present.items():  # A name has arrived late, or was erased.
        index = indexes[code] = _Index()
    for link in council.branch.links[index.epochs :]:
        for position, entry in enumerate(link.effects):
            if entry["kind"] != "adopt":  # Texts are found by their own words.
                with service.faults.isolate("features", f"a decision in epoch {link.number}"):
                    if wording := word_entry(service, council, names, entry):
                        index.texts[link.number, position] = _normalize(wording)
    index.epochs = len(council.branch.links)
    index.names = present
    return index


def _normalize(wording: EffectWording) -> str:
    return normalize_for_search(f"{wording.title} {join_rows(wording)}")
