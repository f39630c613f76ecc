"""Tests that searches, typed names, mentions and the headings of tables agree on which spellings are equal."""

import pytest

from folkmoot.formats.file_formats.spreadsheets.word_matching import normalize_words
from folkmoot.support.name_matching import find_by_name
from folkmoot.views.messages.discussion.mentions import MentionFinder
from folkmoot.web.search_text import normalize_for_search

ALIKE = [
    ("موقد\u064bا", "موقدا"),
    ("مدرسة", "مدرسه"),
    ("\u06a9تاب\u06cc", "\u0643تاب\u064a"),
    ("أحمد", "احمد"),
    ("مح\u0640مد", "محمد"),
    ("ש\u05b8\u05c1לו\u05b9ם", "שלום"),
    ("غرفة ١٢", "غرفة 12"),
    ("Ħamrun Søby", "hamrun soby"),
]
DIFFERENT = [("नीना", "नाना"), ("がき", "かき"), ("١٢", "13")]


@pytest.mark.parametrize(("pairs", "expected"), [(ALIKE, True), (DIFFERENT, False)])
def test_all_readers_of_names_agree(pairs: list[tuple[str, str]], expected: bool) -> None:
    for written, typed in [*pairs, *(pair[::-1] for pair in pairs)]:
        verdicts = [
            normalize_for_search(written) == normalize_for_search(typed),
            bool(find_by_name([written], typed, lambda name: [name])),
            MentionFinder({b"member": written}).is_mentioned(b"member", f"@{typed}"),
            normalize_words(written) == normalize_words(typed),
        ]
        assert verdicts == [expected] * 4, (written, typed)
