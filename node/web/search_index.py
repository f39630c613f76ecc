"""Search all texts in a member's councils.

The normalized texts stay in memory after the first search, and each search adds the new ones. Texts that were erased in
the meantime are detected when a result is shown, since it is read from the council's log.
"""

import unicodedata
from array import array
from bisect import bisect_right
from collections.abc import Callable, Container, Iterable, Iterator, Sequence
from datetime import datetime
from heapq import merge
from itertools import accumulate
from typing import Final, NamedTuple

from node.api.messages.attachments import attachment_text
from node.api.queries.comments import get_comment_subject, is_withdrawn_question
from node.api.queries.hidden_comments import is_hidden
from node.archives.entry import format_plain_text
from node.councils.council_service import CouncilService
from node.web.search_text import find_word, normalize_for_search
from protocol.council.council import Council
from protocol.council.household.archives import Archive
from protocol.council.operations.annotations import EditComment, SayInApp, Summarise, Touch, Undertake, is_valid_date
from protocol.council.operations.archives import AddToArchive

MAX_RESULTS: Final = 50
"""The maximum number of results. People who look for something else type another word."""
_CONTEXT_CHARS: Final = 70
"""The number of characters that are shown before and after the match."""

_MIN_BLOCK_TEXTS: Final = 1000
"""The number of new texts that are searched one by one. If there are more, they are joined into a block."""
_BATCH_SIZE: Final = 4000
"""The number of operations that are read at a time."""

_COUNTED_WORDS: Final = 3
"""The number of the longest search words that are counted in a block, in order to search for the rarest."""

_TextKey = tuple[bytes, int]


class SearchResult(NamedTuple):
    """A text that contains all words of a search.

    id: the operation that the text is attached to.
    before, match, after: an excerpt in three parts, so that the page can highlight the word that was found (`match`).
    """

    council: Council
    id: bytes
    subject: bytes
    """The proposal, ballot or motion that the text belongs to."""
    attachment: int
    """The position of the text among the operation's attachments."""
    time: int
    """The time at which the text was written, in ms. For the text of a ballot, the ballot's deadline."""
    before: str
    match: str
    after: str


class SearchIndex:
    """The texts of all councils on one web server, normalized so that they can be searched."""

    def __init__(self) -> None:
        self._texts: dict[bytes, _CouncilTexts] = {}

    def search(self, service: CouncilService, councils: list[Council], wanted: str) -> list[SearchResult]:
        """Return the texts in these councils that contain all words of `wanted`, the newest first."""
        words = normalize_for_search(wanted).split()
        texts = [(council, self._get_current_texts(service, council)) for council in councils]
        if not words:
            return []  # the texts are loaded now, while the first word is being typed
        hits = merge(*(_find_hits(council, known, words) for council, known in texts), key=lambda hit: hit[0])
        found = []
        for (before, (id, index)), council in hits:
            about = get_comment_subject(council, id)
            if is_hidden(council, id) or is_withdrawn_question(council, about):
                continue  # it can be read on the page where it was written
            written = _load_text(service, council, id, index)
            if written is None:
                self._texts[council.id].remove_text((id, index))  # erased in the meantime
                continue
            found.append(SearchResult(council, id, about, index, -before, *_build_excerpt(written, words[0])))
            if len(found) == MAX_RESULTS:
                break
        return found

    def _get_current_texts(self, service: CouncilService, council: Council) -> "_CouncilTexts":
        known = self._get_texts(council)
        while known.update(service):
            pass
        return known

    def _get_texts(self, council: Council) -> "_CouncilTexts":
        known = self._texts.get(council.id)
        if known is None or known.council is not council:  # the council is on another branch now
            known = self._texts[council.id] = _CouncilTexts(council)
        return known

    def update_in_steps(self, service: CouncilService, council: Council) -> Iterator[None]:
        """Index a council's new texts, yielding every few milliseconds so that requests are not blocked."""
        while self._get_texts(council).update(service):
            yield


_Hit = tuple[int, _TextKey]  # the negative time, so that the newest comes first


def _find_hits(council: Council, known: "_CouncilTexts", words: Sequence[str]) -> Iterator[tuple[_Hit, Council]]:
    return ((hit, council) for hit in known.find_hits(words))


class _CouncilTexts:
    """The texts of one council, normalized so that they can be searched."""

    def __init__(self, council: Council) -> None:
        self.council = council
        self._seen: object = None  # the service replaces this object at each change
        self._rows = 0
        self._limbo = frozenset[int]()
        self._blocks: list[_Block] = []
        self._new: list[tuple[_Hit, str]] = []
        self._missing: dict[_TextKey, int] = {}

    def update(self, service: CouncilService) -> bool:
        """Add the next batch of the council's new texts to the index, and return whether more remain."""
        if self._seen is service.changed:
            return False
        council, dag, begin = self.council, self.council.dag, self._rows
        if dag.limbo != self._limbo:
            gone, back, self._limbo = dag.limbo - self._limbo, self._limbo - dag.limbo, frozenset(dag.limbo)
            if gone:
                self._remove_texts({dag.ids[row] for row in gone})
            self._missing.update(one for row in back for one in _list_texts(council, dag.ids[row]))
        self._rows = _find_step_end(council, begin)
        self._missing.update(one for id in dag.ids[begin : self._rows] for one in _list_texts(council, id))
        self._add_texts(service.list_texts(council.id, begin, self._rows))
        more = self._rows < len(dag.ids)
        if not more:
            self._seen = service.changed
            there = ((place, attachment_text(service, council, *place)) for place in list(self._missing))
            self._add_texts((*place, said.encode()) for place, said in there if said is not None)
        if len(self._new) > _MIN_BLOCK_TEXTS:
            self._blocks.append(_Block(sorted(self._new)))
            self._new = []
        return more

    def _add_texts(self, texts: Iterable[tuple[bytes, int, bytes]]) -> None:
        """Add texts to the index in normalized form, if `_list_texts` has listed them and they are not indexed yet.

        So comments and the titles and texts of proposals are added, while others, such as attached files, are skipped.

        texts: for each, the operation's id, the attachment's index, and the text in UTF-8.
        """
        for id, index, data in texts:
            time = self._missing.pop((id, index), None)
            if time is not None:
                written = data.decode("utf-8", "replace")
                if id in self.council.archives.said:
                    written = format_plain_text(written)
                self._new.append(((-time, (id, index)), normalize_for_search(written)))

    def find_hits(self, words: Sequence[str]) -> Iterator[_Hit]:
        """Yield the texts that contain all these words, the newest first.

        The search goes only as far as the caller reads.
        """
        new = (hit for hit, said in sorted(self._new) if all(word in said for word in words))
        return merge(new, *(block.find_hits(words) for block in self._blocks))

    def remove_text(self, place: _TextKey) -> None:
        """Remove one text from the council's search index, after it was erased.

        place: `(operation id, attachment index)` of the text.
        """
        self._remove_texts({place[0]}, place[1])

    def _remove_texts(self, gone: Container[bytes], index: int | None = None) -> None:
        """Remove the texts of the operations whose ids are in `gone` from the council's search index.

        index: remove only the attachment with this index.
        """

        def stays(place: _TextKey) -> bool:
            return place[0] not in gone or index not in (None, place[1])

        self._new = [one for one in self._new if stays(one[0][1])]
        for block in self._blocks:
            block.keep_only(stays)


class _Block:
    """Many texts joined into one string, which is faster to search than a thousand separate ones.

    texts: sorted, the newest first.
    """

    def __init__(self, texts: Sequence[tuple[_Hit, str]]) -> None:
        self._hits = [hit for hit, _ in texts]
        self._begins = array("Q", accumulate((len(said) + 1 for _, said in texts), initial=0))
        self.text = "".join([f"{said}\n" for _, said in texts])

    def find_hits(self, words: Sequence[str]) -> Iterator[_Hit]:
        """Yield the texts in this block of the search index that contain all `words`, the newest first.

        Each is given as `(negated time in ms, (operation id, attachment index))`.
        """
        hits, text, begins = self._hits, self.text, self._begins
        likely = sorted(words, key=len)[-_COUNTED_WORDS:]
        rarest = likely[0] if len(likely) == 1 else min(likely, key=text.count)
        at = text.find(rarest)
        while at >= 0:
            place = bisect_right(begins, at) - 1
            end = begins[place + 1]
            if all(text.find(word, begins[place], end) >= 0 for word in words):
                yield hits[place]
            at = text.find(rarest, end)

    def keep_only(self, stays: Callable[[_TextKey], bool]) -> None:
        """Blank out the texts in this block of the search index for which `stays` returns False.

        stays: is called with `(operation id, attachment index)` of each text.
        """
        for at, (_, place) in enumerate(self._hits):
            if not stays(place):
                begin, end = self._begins[at : at + 2]
                self.text = self.text[:begin] + "\n" * (end - begin) + self.text[end:]


def _find_step_end(council: Council, begin: int) -> int:
    """Return the log position (exclusive) at which the indexing step that starts at `begin` ends.

    A step ends early after an operation that adds to an archive, since one of those can have as much text as a thousand
    comments.
    """
    ids, archived = council.dag.ids, council.archives.said
    end = min(begin + _BATCH_SIZE, len(ids))
    return next((row + 1 for row in range(begin, end) if ids[row] in archived), end) if archived else end


def _load_text(service: CouncilService, council: Council, id: bytes, index: int) -> str | None:
    """Return the attachment number `index` of the operation `id` as text, for the excerpt in a search result.

    Texts from an imported archive are converted to plain text. None if this node lacks the attachment, for example
    because it was erased.
    """
    written = attachment_text(service, council, id, index)
    return format_plain_text(written) if written is not None and id in council.archives.said else written


def _list_archived_texts(archive: Archive, id: bytes, added: AddToArchive) -> Iterator[tuple[_TextKey, int]]:
    """Yield `((operation id, attachment index), time in ms)` for the texts that an operation added to an archive.

    An archive holds texts imported from elsewhere. Texts that a later operation replaced are skipped. The time is the
    day on which the text's entry began if that is known, and otherwise the archive's time.
    """
    for text, (entry, page, day) in zip(added.texts, added.pages, strict=True):
        stored = archive.pages[entry, page]
        if (stored.operation, stored.text) == (id, text):
            known = day is not None and is_valid_date(day)
            time = datetime.fromisoformat(f"{day}T12:00Z").timestamp() * 1000 if known else archive.time
            yield (id, text), round(time)


def _list_texts(council: Council, id: bytes) -> Iterator[tuple[_TextKey, int]]:
    """Yield `((operation id, attachment index), time in ms)` for each searchable text of the operation `id`.

    These are comments and their edits, the titles and texts of proposals and ballots, archived texts, what members
    wrote in an app, summaries, and the texts of assignments and of members who are strongly affected. The time of a
    ballot's text is its deadline.
    """
    talk = council.talk
    if (remark := talk.remarks.get(id)) is not None:
        yield (id, remark.text), remark.time
    elif id in talk.proposal_of:
        version = talk.proposals[talk.proposal_of[id]].versions[id]
        indexes = (version.body.title, version.body.text)
        yield from (((id, index), version.time) for index in indexes if index is not None)
    elif (ballot := council.box.ballots.get(id)) is not None:
        asked = (ballot.body.title, ballot.body.text)
        yield from (((id, index), ballot.body.deadline) for index in asked if index is not None)
    elif (added := council.archives.said.get(id)) is not None:
        if isinstance(added.body, AddToArchive) and (archive := council.archives.find(added.body.on)) is not None:
            yield from _list_archived_texts(archive, id, added.body)
    elif (annotation := council.beside.said.get(id)) is not None and isinstance(annotation.body, SayInApp):
        yield from (
            ((id, index), annotation.time)
            for index in (annotation.body.title, annotation.body.text)
            if index is not None
        )
    elif annotation is not None and isinstance(annotation.body, EditComment | Touch | Summarise | Undertake):
        yield from () if annotation.body.text is None else [((id, annotation.body.text), annotation.time)]


def _build_excerpt(written: str, word: str) -> tuple[str, str, str]:
    """Return the part of a text before the first match of `word`, the match itself, and the part after it.

    If there is no match, return the beginning of the text.
    """
    flat = unicodedata.normalize("NFC", " ".join(written.split()))
    found = find_word(flat, word)
    if found is None:
        return flat[: 2 * _CONTEXT_CHARS], "", "…" if len(flat) > 2 * _CONTEXT_CHARS else ""
    at, end = found
    before, after = flat[max(0, at - _CONTEXT_CHARS) : at], flat[end : end + _CONTEXT_CHARS]
    return (
        f"{'…' if at > _CONTEXT_CHARS else ''}{before}",
        flat[at:end],
        f"{after}{'…' if end + _CONTEXT_CHARS < len(flat) else ''}",
    )
