"""Tests that every change is shown with its place, and that a new place is a change."""

import re
from random import Random

import pytest
from hypothesis import given

from folkmoot.formats.i18n.languages import load_language
from folkmoot.formats.texts.changes import compare_texts
from folkmoot.formats.texts.paragraphs import normalize_line_breaks
from folkmoot.views.messages.discussion.change_lines import format_differences
from tests.unit.formats.texts.samples import draw_odd_versions


def list_moves(before, after):
    changes = compare_texts(before, after).changes
    return [(one.origin.label, one.parts[-1][1], one.place.label) for one in changes if one.origin]


@pytest.mark.parametrize("form", ["# {}", "{}:", "{}", "1. {}"])
def test_an_item_that_changes_sides_is_the_only_change(form):
    allowed, banned = form.format("Allowed"), form.format("Banned")
    texts = (f"{allowed}\n- picnics\n- dogs\n\n{banned}\n- fires", f"{allowed}\n- picnics\n\n{banned}\n- dogs\n- fires")
    assert list_moves(*texts) == [(allowed.lstrip("# "), "- dogs", banned.lstrip("# "))]
    assert compare_texts(*texts).total == 1


@pytest.mark.parametrize(
    "text",
    [
        "# Allowed\n- dogs\n- cats",
        "Allowed:\n\nAll dogs.\n\nAll cats.",
        "§ 1 Allowed\n\nDogs.\n\nCats.",
        "# Allowed\n## Yard\n- dogs\n- cats",
    ],
)
def test_renaming_a_heading_lists_everything_below_it(text):
    (change,) = compare_texts(text, text.replace("Allowed", "Banned")).changes
    assert (change.origin, change.context) == (None, text.replace("\n\n", "\n").partition("\n")[2])


@pytest.mark.parametrize(
    "intro",
    [
        "We begin at 04:30. Call if you are ill.",
        "We begin at 04:00.\n\nCall if you are ill.",
        "We begin at 04:00. Call if you are ill.\n\nBring an apron.",
        "",
    ],
)
def test_an_edit_above_a_list_is_one_change_with_the_list_as_context(intro):
    wages = "• Early: 18 €\n• Shop: 16 €"
    texts = [f"# Shifts\n{one}\n\n{wages}" for one in ("We begin at 04:00. Call if you are ill.", intro)]
    for found in (compare_texts(*texts), compare_texts(*reversed(texts))):
        assert [(one.origin, one.context) for one in found.changes] == [(None, wages)]
        assert format_differences(found, load_language())[-1] == "  Unchanged below it: • Shop: 16 €"


def test_a_changed_item_under_a_renamed_heading_is_shown_once():
    found = compare_texts("# Wages\n- Early: 18\n- Shop: 16", "# Our wages\n- Early: 18\n- Shop: 17")
    assert [(one.origin, one.context) for one in found.changes] == [(None, "- Early: 18"), (None, "")]


def test_items_that_join_another_list_have_moved():
    text = "These are allowed.\n- dogs\n\n{}- fires"
    moves = list_moves(text.format("These are banned.\n"), text.format(""))
    assert moves == [("These are banned.", "- fires", "These are allowed.")]


@pytest.mark.parametrize(("between", "shown"), [("", ""), ("It is painted yellow. ", "… ")])
def test_an_ellipsis_appears_only_where_a_sentence_is_left_out(between, shown):
    text = f"We buy a stove. {between}It costs 900 euros."
    (change,) = compare_texts(text, text.replace("900", "1200")).changes
    assert (
        "".join(words for kind, words in change.parts if kind != "new") == f"We buy a stove. {shown}It costs 900 euros."
    )


def test_a_sentence_after_the_only_one_is_not_shown_at_the_beginning():
    found = compare_texts("We pay 10.", "We pay 10. Pupils pay nothing.")
    assert format_differences(found, load_language()) == [
        "At the beginning", "  Before: We pay 10.", "  After: We pay 10. Pupils pay nothing.",
    ]  # fmt: skip


def test_renumbering_sections_moves_nothing_unless_only_numbers_tell_them_apart():
    assert not list_moves("# 1. Yard\n- dogs", "# 1. Hall\n- prams\n# 2. Yard\n- dogs")
    assert list_moves("# 1. Floor\n- dogs\n# 2. Floor\n- cats", "# 2. Floor\n- dogs\n# 1. Floor\n- cats")


@pytest.mark.parametrize("gap", ["\n\n", "\n", " "])
def test_a_sentence_that_occurs_twice_is_told_apart_without_headings(gap):
    text = "\n\n".join(gap.join([name, "Book it first.", "It costs {} euros."]) for name in ("§ 1 Room", "§ 2 Van"))
    assert "Van" in " ".join(
        format_differences(compare_texts(text.format(10, 10), text.format(10, 40)), load_language())
    )


def test_plain_lines_say_before_and_after():
    found = compare_texts("# Money\nSpend 200.", "# Money\nSpend 2000.", "Rules", "Rules\u200b")
    assert format_differences(found, load_language()) == [
        "Title:", "  Before: Rules", "  After: Rules[U+200B]", "In Money", "  Before: Spend 200.", "  After: Spend 2000.",
    ]  # fmt: skip


@given(draw_odd_versions(1))
def test_different_texts_always_have_a_marked_change(texts):
    changes = compare_texts(*texts).changes
    assert bool(changes) == (normalize_line_breaks(texts[0]) != normalize_line_breaks(texts[1]))
    assert all(any(kind != "same" and text.strip() for kind, text in one.parts) for one in changes)


def read_meanings(lines):
    """Return the word of each line with its sign, heading and introducing line, without the product's code."""
    heading, intro, meanings = "", "", {}
    for line in lines:
        if line[0] != "-":
            heading, intro = (line, "") if line[0] == "#" else (heading, line)
        meanings[line.strip("#-:. ")] = line, heading, intro
    return meanings


@pytest.mark.slow
@pytest.mark.parametrize("intro", ["W{}x:", "W{}x."])
def test_whatever_is_not_shown_has_kept_its_words_place_and_order(intro):
    random, forms = Random(1), ["# W{}x", intro, "- W{}x", "- W{}x", "- W{}x"]
    for _ in range(400):
        old = [random.choice(forms).format(number) for number in range(random.randint(4, 12))]
        new = old.copy()
        for number in range(20, random.randint(21, 24)):
            taken = [new.pop(random.randrange(len(new)))] if random.random() < 0.8 else []
            at = random.randint(0, len(new))
            new[at:at] = random.choice([taken, taken, [], [random.choice(forms).format(number)]])
        changes = compare_texts("\n\n".join(old), "\n\n".join(new)).changes
        shown = set(re.findall(r"W\d+x", str([(one.parts, one.context) for one in changes])))
        before, after = ([one for one in read_meanings(side).items() if one[0] not in shown] for side in (old, new))
        assert before == after, (old, new)
