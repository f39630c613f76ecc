"""Tests of splitting a text into paragraphs and sentences, and of quoting a paragraph."""

import pytest
from hypothesis import given

from folkmoot.formats.texts.invisible import reveal_controls
from folkmoot.formats.texts.paragraphs import (
    QuoteIndex,
    find_style,
    list_paragraphs,
    list_sentence_spans,
    normalize_line_breaks,
    quote_paragraph,
    split_quote,
)
from tests.support.harness.step_counter import count_instructions
from tests.unit.formats.texts.samples import ODD_TEXTS


def test_all_kinds_of_line_break_become_one() -> None:
    assert normalize_line_breaks("a\r\nb\rc\vd\u2028e\u2029f\n\rg") == "a\nb\nc\nd\ne\nf\n\ng"


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Each plot pays\nfor water.\nDogs stay outside.", [(1, "Each plot pays\nfor water."), (3, "Dogs stay outside.")]),
        ("\n# Plots\nKeep them tidy\r\n \r\nAlways", [(2, "# Plots"), (3, "Keep them tidy"), (5, "Always")]),
        ("§ 1 Ban\r\n(1) On\r\n•\tfire\r\n2.\tdogs", [(1, "§ 1 Ban"), (2, "(1) On"), (3, "•\tfire"), (4, "2.\tdogs")]),
        ("Banned\n- fires\n  at night\n  (a) all", [(1, "Banned"), (2, "- fires\n  at night"), (4, "  (a) all")]),
        ("Fees\n- 50 euros\n# of guests\nten", [(1, "Fees"), (2, "- 50 euros"), (3, "# of guests"), (4, "ten")]),
        ("Note: \n三月支付。\nहै।\nEnd", [(1, "Note: "), (2, "三月支付。"), (3, "है।"), (4, "End")]),
        (" \n", []),
    ],
)  # fmt: skip
def test_adjacent_lines_form_a_paragraph_unless_a_sign_separates_them(text: str, expected: list[object]) -> None:
    assert [(paragraph.line, paragraph.text) for paragraph in list_paragraphs(text)] == expected


@given(ODD_TEXTS)
def test_only_white_space_lies_between_paragraphs(text: str) -> None:
    normalized, offset = normalize_line_breaks(text), 0
    for paragraph in list_paragraphs(text):
        assert normalized[paragraph.start : paragraph.end] == paragraph.text
        assert normalized.count("\n", 0, paragraph.start) + 1 == paragraph.line
        assert not normalized[offset : paragraph.start].strip()
        offset = paragraph.end
    assert not normalized[offset:].strip()


@pytest.mark.parametrize(
    "line",
    [
        "> 50 euros",
        "# 5 Euro",
        "# of us",
        "# 2.5 m",
        "1.000 euros",
        "o gato",
        "300*12*2",
        "#5 is the shed",
        "> ٥٠",
        "- \nx",
    ],
)
def test_arithmetic_is_not_formatting(line: str) -> None:
    assert find_style(line) == ("prose", "")


def test_headings_and_the_items_of_word_processors_are_recognized():
    for line in ("# Quiet", "## 3. Guests", "# 1.2 Fees", "# § 4 Dogs", "# 费用", "# წესები"):
        assert find_style(line) == ("heading", line.split()[0] + " ")
    for sign in ("\uf0b7\t", "· ", "o\t", "– ", "a. ", "ii. ", "1.1 ", "・", "  (b) ", "一、", "•\xa0"):
        assert [find_style(one.text) for one in list_paragraphs(f"{sign}van\n{sign}sauna")] == [("item", sign)] * 2


def test_tags_and_marks_that_could_swap_numbers_are_revealed():
    for text in ("Pay \U000e0041", "א Pay \u202b500 - 5", "א Pay \u200f500 - 5", "שלם \u2066500 - 5", "שלם 0\u200f5"):
        assert reveal_controls(text).count("[U+") == 1
    for text in ("שלם \u200f2.50", "\U0001f3f4\U000e0067\U000e0062\U000e0077\U000e006c\U000e0073\U000e007f"):
        assert reveal_controls(text) == text


@pytest.mark.parametrize(
    ("text", "count"),
    [
        ("It costs thirty euros. Pay in March.", 2),
        ("الرسوم ثلاثون يورو. تدفع في مارس.", 2),
        ("费用是三十欧元。三月支付。", 2),
        ("शुल्क तीस यूरो है। मार्च में देना है।", 2),
        ("Am 1. März gilt Art. Fünf.", 1),
        ("It costs approx. thirty euros.", 1),
    ],
)
def test_sentences_are_split_only_where_that_is_safe(text: str, count: int) -> None:
    assert len(list_sentence_spans(text)) == count


@given(ODD_TEXTS)
def test_a_comment_finds_the_paragraph_that_it_quotes(text: str) -> None:
    paragraphs = list_paragraphs(text)
    for paragraph in paragraphs:
        quote, rest = split_quote(quote_paragraph(paragraph.text) + "\r\n\r\nWhy?\n\n> Really")
        assert quote is not None
        assert rest == "Why?\n\n> Really"
        index = QuoteIndex(paragraphs).find(quote)
        assert index is not None
        assert paragraphs[index].text.split() == paragraph.text.split()


def test_a_quotation_is_one_short_line_and_follows_its_paragraph() -> None:
    long = "Water\nthe plots " * 30
    assert quote_paragraph(long) == "> " + ("Water the plots " * 30)[:200]
    paragraphs = list_paragraphs(f"- Tea towels\n- Tea\n\n{long}daily.")
    quotes = [quote_paragraph(long)[2:], "- Tea", "- Te", "towels", " "]
    assert [QuoteIndex(paragraphs).find(quote) for quote in quotes] == [2, 1, 0, None, None]


@pytest.mark.parametrize("comment", ["Why?", ">Why?\n\nNo", "> 50: ask\n< 50: buy", f"> {'a' * 201}\n\nNo", "> \n\nNo"])
def test_other_comments_have_no_quotation(comment: str) -> None:
    assert split_quote(comment) == (None, comment)


def test_the_work_to_find_a_quotation_hardly_grows_with_the_text() -> None:
    def measure(count: int) -> int:
        index = QuoteIndex(list_paragraphs("".join(f"Plot {number} is free.\n" for number in range(count))))
        with count_instructions() as work:
            assert index.find("Plot") == 0
        return work.steps

    assert measure(2000) < 3 * measure(20)
