"""Tests of listing the differences between two versions."""

from collections.abc import Callable

import pytest
from hypothesis import given

from folkmoot.formats.texts.changes import format_changes, list_changes
from folkmoot.formats.texts.paragraphs import list_paragraphs, normalize_line_breaks
from tests.support.harness.step_counter import count_instructions
from tests.unit.formats.texts.samples import RULES, draw_odd_versions, write_rules


@pytest.mark.parametrize(
    ("before", "after", "lines"),
    [
        ("We spend 20 euros on paint.", "We spend 2000 euros on paint.", ["We spend [-20-] {+2000+} euros on paint."]),
        (RULES, RULES.replace("March", "May"), ["It is due on 1 [-March-] {+May+}."]),
        ("Pay -1,000.50 now", "Pay 1,000.50 now", ["Pay [--1,000.50-] {+1,000.50+} now"]),
        ("Cats purr. Dogs bark. Cows graze.", "Cats purr. Cows graze.", ["[-Dogs bark.-] "]),
        ("Cats purr. Dogs bark. Cows graze.", "Lions purr. Dogs bark. Cows sleep.", ["[-Cats-] {+Lions+} purr. … Cows [-graze-] {+sleep+}."]),
        ("- Banned:\n  - fires\n- barbecues", "- Banned:\n  - fires\n  - barbecues", ["{+··+}- barbecues"]),
        ("No dogs", "No dogs\t", ["No dogs{+→+}"]),
        ("No dogs", "No dogs\n", ["No dogs{+¶+}"]),
        ("No dogs.\nNo cats.", "No dogs.\n\nNo cats.", ["", "{+¶+}No cats."]),
        ("Dogs stay outside. Cats too.", "Dogs stay outside.\nCats too.", ["Dogs stay outside.[-·-] {+¶+}Cats too."]),
        ("Pay 20 30", "Pay \u206720 30\u2069", ["Pay [-20 30-] {+[U+2067]20 30[U+2069]+}"]),
        ("Pay 20 euros", "Pay 20\xa0euros", ["Pay 20[-·-] {+[U+00A0]+}euros"]),
        ("میروم", "می\u200cروم", ["[-میروم-] {+می[U+200C]روم+}"]),
        ("رفتم", "می\u200cروم", ["[-رفتم-] {+می\u200cروم+}"]),
        ("费用是三十欧元。三月支付。", "费用是九十欧元。三月支付。", ["费用是[-三-] {+九+}十欧元。"]),
        ("ค่าน้ำสิบ", "ค่าไฟสิบ", ["ค่า[-น้ำ-] {+ไฟ+}สิบ"]),
        ("", "One.\nTwo.", ["{+One.¶+}", "{+Two.+}"]),
        (RULES, RULES.replace("\n", "\r\n"), []),
    ],
)  # fmt: skip
def test_changed_sentences_are_marked_word_by_word(before: str, after: str, lines: list[str]) -> None:
    assert format_changes(before, after) == lines


@given(draw_odd_versions(1))
def test_every_difference_is_listed_and_visible(texts: tuple[str, str]) -> None:
    changes = list_changes(*texts)
    assert bool(changes) == (normalize_line_breaks(texts[0]) != normalize_line_breaks(texts[1]))
    for change in changes:
        marked = [text for kind, text in change.parts if kind != "same"]
        assert marked
        assert all(any(char.isprintable() and char != " " for char in text) for text in marked)
    old, new = ([paragraph.text for paragraph in list_paragraphs(text)] for text in texts)
    for change in reversed(changes):
        old[change.old.start : change.old.stop] = new[change.new.start : change.new.stop]
    assert old == new


def test_one_changed_paragraph_costs_little_more_than_splitting_the_texts() -> None:
    before = write_rules(40)
    with count_instructions() as splitting:
        list_paragraphs(before)
    with count_instructions() as comparing:
        assert len(list_changes(before, before.replace("Plot 20 is", "Plot 20 is not"))) == 1
    assert comparing.steps < 5 * splitting.steps


@pytest.mark.slow
@pytest.mark.parametrize(
    "write",
    [
        lambda count, word: "\n".join(f"{word} {number}." for number in range(count)),
        lambda count, word: f"{word} stay. They all stay here. " * count,
        lambda count, word: f"# Rules\n{word}.\n" * count,
    ],
)
def test_the_cost_of_comparing_grows_with_the_length(write: Callable[[int, str], str]) -> None:
    steps = []
    for count in (60, 240):
        before, after = write(count, "Dogs"), write(count, "Cats")
        with count_instructions() as counter:
            list_changes(before, after)
        steps.append(counter.steps)
    assert steps[1] < 5 * steps[0]
