"""Search all texts in a member's councils.

The normalized texts stay in memory after the first search, and each search adds the new ones. Texts that were erased in
the meantime are detected when a result is shown, since it is read from the council's log.
"""

from array import array
from bisect import bisect_right
from collections.abc import Callable, Container, Iterator, Mapping, Sequence
from heapq import merge
from itertools import accumulate, repeat
from typing import Final, NamedTuple

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.current_text import find_current_text
from folkmoot.web import operation_hooks
from folkmoot.web.member_texts import TextKey, find_body, find_import, find_reason_index, find_subject, is_shown
from folkmoot.web.search_entries import Excerpt, has_terms, list_entries, list_parts, read_part, search_entry
from folkmoot.web.search_text import normalize_for_search, parse_query
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.annotations import EditComment

MAX_RESULTS: Final = 50
"""The maximum number of results. People can narrow a search by adding a word."""

_MIN_BLOCK_TEXTS: Final = 1000
"""The number of new texts that are searched one by one. If there are more, they are joined into a block."""
_BATCH_SIZE: Final = 4000
"""The number of operations that are read at a time."""

_COUNTED_WORDS: Final = 3
"""The number of the longest search words that are counted in a block, in order to search for the rarest."""


class SearchResult(NamedTuple):
    """An entry that contains all words of a search.

    id: the operation that the text is attached to.
    before, match, after: an excerpt in three parts, so that the page can highlight the word that was found (`match`).
    """

    council: Council
    id: bytes
    subject: bytes
    """The proposal, ballot or motion that the text belongs to."""
    attachment: int
    """The position of the entry's first text among the operation's attachments, or `CHOICES`."""
    time: int
    """The time at which the text was written, in ms. For the text of a ballot, the ballot's deadline."""
    before: str
    match: str
    after: str


class SearchIndex:
    """An in-memory full-text index of the comments, proposals and other texts of the councils on one web server."""

    def __init__(self) -> None:
        self._texts: dict[bytes, _CouncilTexts] = {}

    def search(
        self, service: CouncilSource, councils: list[Council], query: str, *, only_decided: bool = False
    ) -> list[SearchResult]:
        """Return up to `MAX_RESULTS` texts in these councils that contain all terms of `query`, the newest first.

        only_decided: whether to search only the texts in force and those of counted ballots.
        """
        words = parse_query(query)
        texts = [(council, self._get_current_texts(service, council)) for council in councils]
        if not words:
            return []  # An empty search only loads the index, while the user is still typing.
        find = _CouncilTexts.find_decided if only_decided else _CouncilTexts.find_hits
        hits = merge(
            *(zip(find(indexed, words), repeat(council)) for council, indexed in texts), key=lambda hit: hit[0]
        )
        results = list[SearchResult]()
        repetitions = _Repetitions(service, words)
        for (negated_time, (id, index)), council in hits:
            if not is_shown(council, id):
                continue
            excerpt = search_entry(service, council, (id, index), words)
            if excerpt is None:  # A text was erased after it was indexed.
                self._texts[council.id].renew_entry(service, (negated_time, (id, index)))
                continue
            result = SearchResult(council, id, find_subject(council, id), index, -negated_time, *excerpt)
            if repetitions.add(result):
                results.append(result)
            if len(results) == MAX_RESULTS:
                break
        return results

    def _get_current_texts(self, service: CouncilSource, council: Council) -> "_CouncilTexts":
        texts = self._get_texts(council)
        while texts.update(service):
            pass
        return texts

    def _get_texts(self, council: Council) -> "_CouncilTexts":
        texts = self._texts.get(council.id)
        if texts is None or texts.council is not council:  # The council may have switched branches.
            texts = self._texts[council.id] = _CouncilTexts(council)
        return texts

    def update_in_steps(self, service: CouncilSource, council: Council) -> Iterator[None]:
        """Index a council's new texts, yielding every few milliseconds so that requests are not blocked."""
        while self._get_texts(council).update(service):
            yield


_Hit = tuple[int, TextKey]  # The time is negated, so that the newest text sorts first.


def is_in_force(council: Council, id: bytes) -> bool:
    """Return whether an operation is the version of a text that is in force."""
    text = council.head.in_force(council.discussion.proposal_of[id]) if id in council.discussion.proposal_of else None
    return text is not None and text.version == id


class _CouncilTexts:
    """The in-memory search index of one council: normalized copies of its comments, proposals and other texts."""

    def __init__(self, council: Council) -> None:
        self.council = council
        self._last_change: object = None  # The service replaces its `changed` event at each change.
        self._indexed_rows = 0
        self._limbo = frozenset[int]()
        self._blocks: list[_Block] = []
        self._new: list[tuple[_Hit, str]] = []
        self._proposed: list[tuple[_Hit, str]] = []  # The texts of versions and ballots, a second time.
        self._missing: dict[_Hit, list[TextKey]] = {}  # The texts of an entry that could not be read yet.

    def update(self, service: CouncilSource) -> bool:
        """Add the next batch of the council's new texts to the index, and return whether more remain."""
        if self._last_change is service.changed:
            return False
        council = self.council
        dag = self.council.dag
        start = self._indexed_rows
        if dag.limbo != self._limbo:
            removed = dag.limbo - self._limbo
            restored = self._limbo - dag.limbo
            self._limbo = frozenset(dag.limbo)
            if removed:
                self._remove_texts({dag.ids[row] for row in removed})
            for row in restored:
                self._missing.update(
                    ((-time, key), list_parts(council, key)) for key, time in list_entries(council, dag.ids[row])
                )
        self._indexed_rows = _find_step_end(council, start)
        self._add_rows(service, start, self._indexed_rows)
        has_more = self._indexed_rows < len(dag.ids)
        if not has_more:
            self._last_change = service.changed
            for hit, parts in list(self._missing.items()):
                if any(read_part(service, council, key) is not None for key in parts):
                    self._add_entry(service, hit, {})
        if len(self._new) > _MIN_BLOCK_TEXTS:
            self._blocks.append(_Block(sorted(self._new)))
            self._new = []
        return has_more

    def _add_rows(self, service: CouncilSource, start: int, end: int) -> None:
        """Add the entries of the operations at these positions in the log. Their texts are read from disk at once."""
        council = self.council
        loaded = dict[TextKey, str]()
        hits = [(-time, key) for id in council.dag.ids[start:end] for key, time in list_entries(council, id)]
        with_entries = {id for _, (id, _) in hits}
        for id, index, data in service.list_texts(council.id, start, end):
            if id not in with_entries:
                if not _is_text(data) or find_reason_index(service, council, id) != index:
                    continue
                hits.append((-council.time_of(id), (id, index)))
            loaded[id, index] = data.decode("utf-8", "replace")
        for hit in hits:
            self._add_entry(service, hit, loaded)

    def _add_entry(self, service: CouncilSource, hit: _Hit, loaded: Mapping[TextKey, str]) -> None:
        """Add what can be read of an entry, and note what is missing. An earlier copy with fewer texts does no harm.

        loaded: attachments that were already read.
        """
        council = self.council
        texts = list[str]()
        missing = list[TextKey]()
        for key in list_parts(council, hit[1]):
            text = read_part(service, council, key, loaded.get(key))
            if text is None:
                missing.append(key)
            else:
                texts.append(normalize_for_search(text))
        if missing:
            self._missing[hit] = missing
        else:
            self._missing.pop(hit, None)
        if texts:
            self._new.append((hit, "\n".join(texts)))  # No term has a line break, so no phrase spans two texts.
            id = hit[1][0]
            if id in council.discussion.proposal_of or id in council.ballot_box.ballots:
                self._proposed.append(self._new[-1])

    def find_decided(self, words: Sequence[str]) -> Iterator[_Hit]:
        """Yield those results of `find_hits` that are in force or belong to a counted ballot."""
        for hit, text in sorted(entry for entry in self._proposed if words[0] in entry[1]):
            ballot = self.council.ballot_box.ballots.get(id := hit[1][0])
            if has_terms(text, words) and (is_in_force(self.council, id) if ballot is None else ballot.final):
                yield hit

    def find_hits(self, words: Sequence[str]) -> Iterator[_Hit]:
        """Yield the texts that contain all these words, the newest first.

        The search goes only as far as the caller reads.
        """
        new = (hit for hit, text in sorted(self._new) if has_terms(text, words))
        return merge(new, *(block.find_hits(words) for block in self._blocks))

    def renew_entry(self, service: CouncilSource, hit: _Hit) -> None:
        """Replace an entry by what is left of it, after one of its texts was erased."""
        id, index = hit[1]
        self._remove_texts({id}, index)
        self._add_entry(service, hit, {})

    def _remove_texts(self, ids: Container[bytes], index: int | None = None) -> None:
        """Remove the texts of the operations whose ids are in `ids` from the council's search index.

        index: remove only the entry with this index.
        """

        def should_keep(key: TextKey) -> bool:
            return key[0] not in ids or index not in (None, key[1])

        self._new = [entry for entry in self._new if should_keep(entry[0][1])]
        self._proposed = [entry for entry in self._proposed if should_keep(entry[0][1])]
        for block in self._blocks:
            block.keep_only(should_keep)


class _Block:
    """Many texts joined into one string, which is faster to search than a thousand separate ones.

    texts: sorted, the newest first.
    """

    def __init__(self, texts: Sequence[tuple[_Hit, str]]) -> None:
        self._hits = [hit for hit, _ in texts]
        self._offsets = array("Q", accumulate((len(text) + 1 for _, text in texts), initial=0))
        self.text = "".join([f"{text}\n" for _, text in texts])

    def find_hits(self, words: Sequence[str]) -> Iterator[_Hit]:
        """Yield the texts in this block of the search index that contain all `words`, the newest first.

        Each is given as `(negated time in ms, (operation id, attachment index))`.
        """
        hits = self._hits
        text = self.text
        offsets = self._offsets
        longest = sorted(words, key=len)[-_COUNTED_WORDS:]
        rarest = longest[0] if len(longest) == 1 else min(longest, key=text.count)
        position = text.find(rarest)
        while position >= 0:
            index = bisect_right(offsets, position) - 1
            end = offsets[index + 1]
            if all(text.find(word, offsets[index], end) >= 0 for word in words):
                yield hits[index]
            position = text.find(rarest, end)

    def keep_only(self, should_keep: Callable[[TextKey], bool]) -> None:
        """Blank out the texts in this block of the search index for which `should_keep` returns False.

        should_keep: is called with `(operation id, attachment index)` of each text.
        """
        for index, (_, key) in enumerate(self._hits):
            if not should_keep(key):
                start, end = self._offsets[index : index + 2]
                self.text = self.text[:start] + "\n" * (end - start) + self.text[end:]


def _is_text(data: bytes) -> bool:
    """Return whether an attachment may be a text. Those of tellers are not, and are too many to look up on the disk."""
    return not b"\x80" <= data[:1] <= b"\xbf"  # CBOR lists and maps begin like this, and UTF-8 never does.


def _find_step_end(council: Council, start: int) -> int:
    """Return the log position (exclusive) at which the indexing step that starts at `start` ends.

    A step ends early after an operation with imported texts, since one of those can have as much text as a thousand
    comments.
    """
    ids = council.dag.ids
    imports = [texts.get_operations(council) for texts in operation_hooks.imported_texts.values]
    end = min(start + _BATCH_SIZE, len(ids))
    return min(
        (row + 1 for imported in imports if imported for row in range(start, end) if ids[row] in imported), default=end
    )


class _Repetitions:
    """Recognizes the results of one search that would only repeat others.

    Each operation is listed once, a comment together with its edits. Versions of a proposal with the same excerpt are
    listed once too: as the proposal's text if that is among them, and otherwise as the newest.
    """

    def __init__(self, service: CouncilSource, terms: Sequence[str]) -> None:
        self._service = service
        self._terms = terms
        self._listed: set[bytes] = set()
        self._versions: dict[bytes, dict[Excerpt, bytes]] = {}  # proposal -> excerpt -> version

    def add(self, result: SearchResult) -> bool:
        """Return whether to list a result, and remember it for the following ones."""
        council = result.council
        id = result.id
        body = find_body(council, id)
        if find_import(body) is not None:
            return True  # Each of its texts is another entry.
        if id in council.discussion.proposal_of:
            if result.subject not in self._versions:
                self._versions[result.subject] = self._search_current_text(council, result.subject)
            if self._versions[result.subject].setdefault((result.before, result.match, result.after), id) != id:
                return False
        original = body.on if isinstance(body, EditComment) else id
        is_new = original not in self._listed
        self._listed.add(original)
        return is_new

    def _search_current_text(self, council: Council, proposal: bytes) -> dict[Excerpt, bytes]:
        current = find_current_text(council, council.discussion.proposals[proposal]).version.id
        entries = list_entries(council, current) if is_shown(council, current) else ()
        excerpts = (search_entry(self._service, council, key, self._terms) for key, _ in entries)
        return {excerpt: current for excerpt in excerpts if excerpt is not None}
