"""The entries of the search: texts that a member reads together, such as the title and the words of a version."""

from collections.abc import Iterable, Sequence
from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.support.unicode_forms import normalize
from folkmoot.support.white_space import collapse_spaces
from folkmoot.web.formatted_text import remove_formatting
from folkmoot.web.member_texts import CHOICES, TextKey, find_body, find_import, list_texts, read_text
from folkmoot.web.search_text import find_word, normalize_for_search
from folkmoot_protocol.council.council import Council

_CONTEXT_CHARS: Final = 70
"""The number of characters that are shown before and after the match."""

Excerpt = tuple[str, str, str]
"""The words before a match, the match, and the words after it."""


def list_entries(council: Council, id: bytes) -> Iterable[tuple[TextKey, int]]:
    """Return the entries of an operation, each as the key of its first own text and its time in ms.

    All texts of an operation are one entry, unless they were imported.
    """
    texts = list(list_texts(council, id))
    return texts[:1] if len(texts) > 1 and find_import(find_body(council, id)) is None else texts


def list_parts(council: Council, entry: TextKey) -> list[TextKey]:
    """List the texts of an entry, the title first.

    A version may have inherited its title. A vote also has the title of the version that it would adopt.
    """
    id = entry[0]
    body = None if id in council.discussion.remarks else find_body(council, id)
    if body is None or find_import(body) is not None:
        return [entry]
    ballot = council.ballot_box.ballots.get(id)
    title = _find_version_title(council, id if ballot is None else ballot.adopts)
    own = [key for key, _ in list_texts(council, id)]
    return own if title is None or title in own else [title, *own]


def _find_version_title(council: Council, version: bytes | None) -> TextKey | None:
    if version is None or version not in council.discussion.proposal_of:
        return None
    titled = council.discussion.proposals[council.discussion.proposal_of[version]].titled(version)
    return None if titled is None or titled.body.title is None else (titled.id, titled.body.title)


def read_part(service: CouncilSource, council: Council, key: TextKey, loaded: str | None = None) -> str | None:
    """Return a text like `read_text`, but as the pages show it. They do not format titles and options."""
    text = read_text(service, council, key, loaded)
    if text is None:
        return None
    plain = remove_formatting(text)
    if plain == text:
        return text
    body = find_body(council, key[0])
    return text if key[1] in (CHOICES, getattr(body, "title", None), *getattr(body, "titles", ())) else plain


def search_entry(service: CouncilSource, council: Council, entry: TextKey, terms: Sequence[str]) -> Excerpt | None:
    """Return an excerpt of an entry as it is now, or None unless it has all terms.

    The excerpt is from the title only if that has all terms. The other texts are then not read.
    """
    missing = list(terms)
    for key in list_parts(council, entry):
        text = read_part(service, council, key) or ""
        normalized = normalize_for_search(text)
        absent = [term for term in missing if term not in normalized]
        if not absent:
            return _build_excerpt(text, missing[0])
        missing = absent
    return None


def find_excerpt(text: str, terms: Sequence[str]) -> Excerpt | None:
    """Return an excerpt around the first term, or None unless the text has all terms from `parse_query`."""
    return _build_excerpt(text, terms[0]) if terms and has_terms(normalize_for_search(text), terms) else None


def has_terms(text: str, terms: Sequence[str]) -> bool:
    """Return whether a normalized text contains all terms."""
    return all(term in text for term in terms)


def _build_excerpt(text: str, word: str) -> Excerpt:
    """Return the part of a text before the first match of `word`, the match itself, and the part after it.

    If there is no match, return the beginning of the text.
    """
    flat = normalize("NFC", collapse_spaces(text))
    span = find_word(flat, word)
    if span is None:
        return flat[: 2 * _CONTEXT_CHARS], "", "…" if len(flat) > 2 * _CONTEXT_CHARS else ""
    start, end = span
    before = flat[max(0, start - _CONTEXT_CHARS) : start]
    after = flat[end : end + _CONTEXT_CHARS]
    return (
        f"{'…' if start > _CONTEXT_CHARS else ''}{before}",
        flat[start:end],
        f"{after}{'…' if end + _CONTEXT_CHARS < len(flat) else ''}",
    )
