"""Tests that a comment stays at the paragraph that was chosen."""

import pytest

from folkmoot.formats.texts.quotes import QuotedText

ROOM, VAN, LONG = "# Room\n\nIt costs 10 euros.\n\n", "# Van\n\nIt costs 10 euros.\n\n", "word " * 50


@pytest.mark.parametrize("source", [ROOM + VAN, ROOM + ROOM, f"{LONG}one.\n{LONG}two.", "- Tea towels\n- Tea"])
def test_each_paragraph_is_told_from_those_that_begin_alike(source: str) -> None:
    text = QuotedText(source)
    for index in range(len(text.paragraphs)):
        assert text.split(f"{text.quote(index)}\n\nWhy?") == (index, "Why?")
        assert text.find_same(text, index) == index


@pytest.mark.parametrize(("later", "index"), [(VAN + ROOM, 1), (f"Hello.\n\n{ROOM}{VAN}", 4), (ROOM, None)])
def test_comment_follows_its_paragraph_and_not_the_twin(later: str, index: int | None) -> None:
    assert QuotedText(later).find_same(QuotedText(ROOM + VAN), 3) == index


def test_line_number_cannot_move_a_quotation_to_other_words() -> None:
    assert QuotedText(ROOM + VAN).split("> # Room\n\n> ¶ 5\n\nWhy?") == (0, "> ¶ 5\n\nWhy?")
