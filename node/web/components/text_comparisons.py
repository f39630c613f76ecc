"""Compare versions and suggestions with the text of their proposal, outside the event loop, and remember the results."""

from collections.abc import Iterable, Mapping, Sequence
from hashlib import sha256
from itertools import accumulate
from typing import Final, NamedTuple
from weakref import WeakKeyDictionary

import trio

from node.api.messages.attachments import attachment_text, list_attached_files, proposal_title
from node.api.queries.proposal_status import map_proposed_matters
from node.api.queries.suggestions import read_suggested_text
from node.texts.changes import Change, list_changes
from node.texts.invisible import reveal_invisible
from node.texts.outcomes import OutcomeFinder
from node.texts.text_diff import MAX_TEXT_LENGTH, DiffPart, diff_texts
from node.web.visits import Visit
from protocol.council.council import Council
from protocol.council.discussion.proposals import Proposal, Version

_MAX_EXCERPT: Final = 2_000
"""The most characters of changed sentences that a card shows."""
MAX_TITLE_LENGTH: Final = 2_000
"""The most characters of a title that are compared."""
_MAX_CACHED: Final = 1_000
"""The number of comparisons that are remembered for each council."""


class Compared(NamedTuple):
    """The ids of three texts: `changed` is based on `base`, and is to be applied to `text`."""

    base: bytes
    text: bytes
    changed: bytes


class Comparison(NamedTuple):
    """How a suggestion or version differs from its base, and what applying it to the text would do.

    changes: the first differences, as many as a card has room for.
    more: the number of further differences.
    places: the indexes of the paragraphs of the text that it would change.
    is_known: False if a text is missing, erased, or too long to compare.
    """

    changes: Sequence[Change] = ()
    more: int = 0
    places: frozenset[int] = frozenset()
    is_contained: bool = False
    has_conflict: bool = False
    is_known: bool = True


class Differences(NamedTuple):
    """Everything in which two versions differ.

    title: the old and the new title, word by word. Empty if they are equal.
    added, removed: the names of files. A file without a name has an empty one, and a renamed one is in both.
    matters: the old and the new subject, each empty for none. None if they are equal.
    """

    text: Comparison
    title: Sequence[DiffPart] = ()
    added: Sequence[str] = ()
    removed: Sequence[str] = ()
    matters: tuple[str, str] | None = None

    @property
    def total(self) -> int:
        """The number of differences."""
        others = bool(self.title) + len(self.added) + len(self.removed) + bool(self.matters)
        return len(self.text.changes) + self.text.more + others


_File = tuple[object, str]
_UNKNOWN: Final = Comparison(is_known=False)
_COMPARISONS: "WeakKeyDictionary[Council, dict[Compared, Comparison]]" = WeakKeyDictionary()
_FILE_DIGESTS: "WeakKeyDictionary[Council, dict[tuple[bytes, int], bytes]]" = WeakKeyDictionary()


def read_text(visit: Visit, id: bytes) -> str | None:
    """Return the text of a version or suggestion. None if it was erased, or has not arrived."""
    talk = visit.council.talk
    if id not in talk.proposal_of:
        return read_suggested_text(visit.service, visit.council, id)
    return attachment_text(
        visit.service, visit.council, id, talk.proposals[talk.proposal_of[id]].versions[id].body.text
    )


async def compare_for_cards(visit: Visit, wanted: Iterable[Compared]) -> Mapping[Compared, Comparison]:
    """Return the comparison of each triple. Do not ask for an erased text, whose words may still be remembered."""
    cache = _COMPARISONS.setdefault(visit.council, {})
    results = {ids: cache.get(ids, _UNKNOWN) for ids in wanted}
    missing = [ids for ids, result in results.items() if result is _UNKNOWN]
    texts = {
        id: text for id in {id for ids in missing for id in ids} if (text := _read_comparable(visit, id)) is not None
    }
    if ready := [ids for ids in missing if texts.keys() >= set(ids)]:
        found = await trio.to_thread.run_sync(_compare_all, ready, texts, _MAX_EXCERPT)
        cache |= found
        results |= found
    while len(cache) > _MAX_CACHED:
        del cache[next(iter(cache))]
    return results


async def compare_in_full(visit: Visit, ids: Compared) -> Comparison:
    """Return a comparison that has all differences."""
    texts = {id: text for id in ids if (text := _read_comparable(visit, id)) is not None}
    ids = ids if ids.text in texts else ids._replace(text=ids.base)
    if not texts.keys() >= set(ids):
        return _UNKNOWN
    return (await trio.to_thread.run_sync(_compare_all, [ids], texts, None))[ids]


def _read_comparable(visit: Visit, id: bytes) -> str | None:
    text = read_text(visit, id)
    return None if text is None or len(text) > MAX_TEXT_LENGTH else text


def _compare_all(
    wanted: Sequence[Compared], texts: Mapping[bytes, str], most: int | None
) -> dict[Compared, Comparison]:
    """Compare triples of `texts`. most: the number of characters after which differences are only counted."""
    finders = {pair: OutcomeFinder(texts[pair[0]], texts[pair[1]]) for pair in {ids[:2] for ids in wanted}}
    results = dict[Compared, Comparison]()
    for ids in wanted:
        changes = list_changes(texts[ids.base], texts[ids.changed])
        outcome = finders[ids[:2]].find(texts[ids.changed], changes)
        sizes = accumulate(sum(len(words) for _, words in change.parts) for change in changes)
        shown = changes if most is None else changes[: sum(size <= most for size in sizes)]
        results[ids] = Comparison(
            shown, len(changes) - len(shown), outcome.places, outcome.is_contained, outcome.has_conflict
        )
    return results


def build_differences(visit: Visit, proposal: Proposal, old: Version, new: Version, text: Comparison) -> Differences:
    """Add the differences of two versions' titles, files and subjects to the comparison of their texts."""
    titles = [proposal_title(visit.service, visit.council, proposal, version) or "" for version in (old, new)]
    before, after = _list_files(visit, old), _list_files(visit, new)
    matters = map_proposed_matters(visit.council, proposal) if visit.council.head.seats else {}
    return Differences(
        text,
        compare_titles(*titles),
        _list_missing(after, before),
        _list_missing(before, after),
        None if matters.get(old.id) == matters.get(new.id) else (matters[old.id], matters[new.id]),
    )


def compare_titles(old: str, new: str) -> list[DiffPart]:
    """Return the differences between two titles, word by word. Empty if they are equal."""
    parts = [] if old == new else diff_texts(old[:MAX_TITLE_LENGTH], new[:MAX_TITLE_LENGTH])
    return [(kind, words if kind == "same" else reveal_invisible(words)) for kind, words in parts]


def _list_missing(files: Sequence[_File], others: Sequence[_File]) -> list[str]:
    """Return the names of those `files` that `others` lack, or have under another name."""
    return [
        name
        for digest, name in files
        if not any(digest == other and (name == called or not (name and called)) for other, called in others)
    ]


def _list_files(visit: Visit, version: Version) -> list[_File]:
    """Return the digest and the name of each file of a version. A file that is not here is unlike every other."""
    digests, files = _FILE_DIGESTS.setdefault(visit.council, {}), list[_File]()
    for file in list_attached_files(visit.service, visit.council, version.id, version.body.files or ()):
        key = version.id, file.index
        if key not in digests and (content := visit.service.find_attachment(visit.council.id, *key)) is not None:
            digests[key] = sha256(content.data).digest()
        files.append((digests.get(key, key), file.name or ""))
    return files
