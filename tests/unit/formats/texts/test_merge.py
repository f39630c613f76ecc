"""Tests of merging suggested changes into a text."""

import re
from collections import Counter
from collections.abc import Callable
from itertools import count, permutations

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from folkmoot.formats.texts.merge import Draft, Question, is_contained, merge_amendment, merge_changes
from folkmoot.formats.texts.paragraphs import list_paragraphs, list_sentence_spans, normalize_line_breaks
from tests.support.harness.step_counter import count_instructions
from tests.unit.formats.texts.samples import RULES, draw_odd_versions, write_rules

Triple = tuple[str, str, str]
# Few and similar sentences, so that repetitions, moves and conflicts are common.
SIMILAR = st.builds(
    "{} {} {}".format,
    st.sampled_from(["Dogs", "Guests"]),
    st.sampled_from(["pay 30 euros", "pay 130 euros", "may stay", "may\nnot stay"]),
    st.sampled_from(["here.", "monthly.", "here.", "there"]),
)


@st.composite
def draw_triples(draw: st.DrawFn, *, is_traceable: bool = False) -> Triple:
    """Draw a base and two changes of it. is_traceable: every sentence has a word of its own, such as "n7"."""
    numbers = count()

    def write() -> str:
        return f"Rule n{next(numbers)} holds." if is_traceable else draw(SIMILAR)

    def pick(length: int) -> int:
        return draw(st.integers(0, length))

    base = [[write() for _ in range(1 + pick(2))] for _ in range(pick(5))]
    sides = [[list(paragraph) for paragraph in base] for _ in range(2)]
    for side in sides:
        for _ in range(pick(3)):
            kind = draw(st.sampled_from(["add", "remove", "move", "reword", "extend", "shorten"])) if side else "add"
            paragraph = [write()] if kind == "add" else side.pop(index := pick(len(side) - 1))
            if kind in ("add", "move"):
                side.insert(pick(len(side)), paragraph)
            elif kind != "remove":
                at = pick(len(paragraph))
                paragraph[at : at + (kind != "extend")] = [] if kind == "shorten" else [write()]
                side.insert(index, paragraph)
    gap = draw(st.sampled_from(["\n", "\n\n"]))
    first, ours, theirs = (gap.join(" ".join(one) for one in text if one) for text in (base, *sides))
    return first, ours, theirs


def merge(base: str, ours: str, theirs: str, answer: Callable[[Question], str] | None = None) -> Draft:
    draft = merge_changes(ours, [(base, theirs)])
    if answer is None:
        return draft
    return merge_changes(ours, [(base, theirs)], {question.key: answer(question) for question in draft.questions})


def list_sentences(text: str) -> set[str]:
    return {one.text[start:end] for one in list_paragraphs(text) for start, end in list_sentence_spans(one.text)}


@given(draw_triples())
def test_it_does_not_matter_which_side_is_ours(texts: Triple) -> None:
    base, ours, theirs = texts
    one, other = merge(base, ours, theirs), merge(base, theirs, ours, lambda question: question.theirs)
    assert len(one.questions) == len(other.questions)
    assert one.text.split() == other.text.split()


@given(draw_odd_versions(2))
def test_one_change_alone_is_taken_exactly(texts: Triple) -> None:
    base, changed, other = texts
    expected = Draft(normalize_line_breaks(changed), [], renumbered=False)
    assert merge_changes(changed, []) == merge(base, base, changed) == merge(base, changed, base) == expected
    assert merge(base, changed, changed) == expected
    assert merge(base, changed, other).text == merge(base, changed, other, lambda question: question.ours).text


@given(draw_triples())
@example(("Dogs may stay here.", "Dogs may stay here. Not there", "Dogs may stay here. Guests pay."))
def test_no_sentence_is_invented(texts: Triple) -> None:
    written = list_sentences(texts[1]) | list_sentences(texts[2])
    for answer in (None, lambda question: question.both or question.theirs):
        assert list_sentences(merge(*texts, answer).text) <= written


@given(draw_triples())
def test_no_new_sentence_is_dropped_without_a_question(texts: Triple) -> None:
    base, ours, theirs = map(list_sentences, texts)
    assert ours - base <= list_sentences(merge(*texts).text)
    assert theirs - base <= list_sentences(merge(*texts, lambda question: question.theirs).text)


@given(draw_triples(is_traceable=True))
@example(("Rule n0 holds.\nRule n1 holds. Rule n2 holds.", "Rule n3 holds.", "Rule n4 holds. Rule n2 holds.\nRule n0 holds."))  # fmt: skip
def test_a_merge_without_a_question_has_exactly_the_expected_words(texts: Triple) -> None:
    draft = merge(*texts)
    base, ours, theirs = ({*re.findall(r"n\d+", text)} for text in texts)
    expected = (ours & theirs) | ((ours | theirs) - base)
    assert draft.questions or Counter(re.findall(r"n\d+", draft.text)) == Counter(expected)


def test_neighbouring_changes_merge_in_any_order_and_are_then_contained() -> None:
    edits = [("stay outside", "are welcome on a lead"), ("30", "20"), ("March", "May"), ("gate.", "gate.\nNo fires.")]
    expected = "The fee is 20 euros a year. It is due on 1 May.\nDogs are welcome on a lead.\nThe last person locks the gate.\nNo fires."
    suggestions = [RULES.replace(*edit) for edit in edits]
    for order in permutations(suggestions):
        assert merge_changes(RULES, [(RULES, changed) for changed in order]) == (expected, [], False)
    assert all(is_contained(RULES, expected, changed) for changed in suggestions)
    assert not any(is_contained(RULES, RULES, changed) for changed in suggestions)
    assert not is_contained(RULES, expected, RULES.replace("30", "25"))
    assert not is_contained(RULES, expected, "Welcome.\n" + RULES)


WITHOUT_DOGS = RULES.replace("Dogs stay outside.\n", "")
FEE = "The fee is {} euros a {}."


@pytest.mark.parametrize(
    ("ours", "theirs", "wordings"),
    [
        (RULES.replace("30", "5"), RULES.replace("year", "month"), (FEE.format(30, "year"), FEE.format(5, "year"), FEE.format(30, "month"), None)),
        (RULES + "\nNo fires.", RULES + "\nHens are fine.", ("", "No fires.", "Hens are fine.", "No fires.\nHens are fine.")),
        (WITHOUT_DOGS, RULES.replace("Dogs", "Big dogs"), ("Dogs stay outside.", "", "Big dogs stay outside.", None)),
        (WITHOUT_DOGS, "Dogs stay outside.\n" + WITHOUT_DOGS, ("", "", "Dogs stay outside.", None)),
    ],
)  # fmt: skip
def test_a_person_has_to_choose(ours: str, theirs: str, wordings: tuple[str | None, ...]) -> None:
    draft = merge(RULES, ours, theirs)
    assert [(one.base, one.ours, one.theirs, one.both, one.answer) for one in draft.questions] == [(*wordings, None)]
    assert draft.text == ours


@pytest.mark.parametrize(
    ("answer", "start"), [("It is free.", "It is free. It"), ("", "It"), ("Free.\r\nReally.", "Free.\nReally. It")]
)
def test_an_answer_replaces_only_the_sentence_in_question(answer: str, start: str) -> None:
    draft = merge(RULES, RULES.replace("30", "20"), RULES.replace("30", "60").replace("March", "May"), lambda _: answer)
    assert draft.text.startswith(f"{start} is due on 1 May.\nDogs")
    assert [question.answer for question in draft.questions] == [answer.replace("\r", "")]


def test_two_additions_that_were_both_kept_are_contained() -> None:
    fires, hens = RULES + "\nNo fires.", RULES + "\nHens are fine."
    text = merge(RULES, fires, hens, lambda question: question.both or "").text
    assert text == RULES + "\nNo fires.\nHens are fine."
    assert is_contained(RULES, text, fires)
    assert is_contained(RULES, text, hens)


def test_an_answer_does_not_apply_to_other_wordings() -> None:
    changes = [(RULES, RULES.replace("30", fee)) for fee in ("20", "60", "90")]
    first, second = merge_changes(RULES, changes).questions
    draft = merge_changes(RULES, changes, {first.key: first.theirs, second.key: second.ours})
    assert [(one.change, one.answer) for one in draft.questions] == [(1, first.theirs), (2, None)]
    assert draft.text == changes[1][1]


def test_the_same_question_at_two_places_has_two_keys() -> None:
    base = "# Plots\nPay 30 euros.\n# Sheds\nPay 30 euros."
    assert len({one.key for one in merge(base, base.replace("30", "20"), base.replace("30", "60")).questions}) == 2


def test_a_sentence_is_not_merged_across_a_line_break() -> None:
    texts = [
        f"Each plot pays {fee} euros\nper {time} for water."
        for fee, time in ((30, "year"), (360, "year"), (30, "month"))
    ]
    assert [(one.base, one.ours, one.theirs) for one in merge(*texts).questions] == [tuple(texts)]


def test_paragraphs_of_different_authors_do_not_run_together() -> None:
    draft = merge("Dogs may enter.", "Dogs may enter the yard", "Dogs may enter.\nOn Sundays we rest.")
    assert draft.text == "Dogs may enter the yard\n\nOn Sundays we rest."


def test_other_line_breaks_are_no_change_and_blank_lines_stay() -> None:
    base = "\nPay 30\neuros.\n \n\nDogs stay outside.\n"
    draft = merge(base, base.replace("30", "20"), base.replace("outside", "inside").replace("\n", "\r\n"))
    assert draft == ("\nPay 20\neuros.\n \n\nDogs stay inside.\n", [], False)


def test_changed_numbers_cause_a_warning() -> None:
    base = "1. Pay in March.\n2. Lock the gate.\n3. Breaking rule 2 ends the lease."
    inserted = "1. Pay in March.\n2. No radios.\n3. Lock the gate.\n4. Breaking rule 3 ends the lease."
    swapped = "1. Lock the gate.\n2. Pay in March.\n3. Breaking rule 2 ends the lease."
    assert merge(base, inserted, base + "\n4. Guests are exempt from rule 2.").renumbered
    assert merge(base, swapped, base.replace("ends", "suspends")).renumbered
    assert not merge(base, base.replace("March", "May"), base.replace("gate", "shed")).renumbered


@pytest.mark.parametrize("base", [None, "Rule.\n" * 2_001, "a" * 200_001], ids=["erased", "lines", "characters"])
def test_without_a_usable_base_the_whole_text_is_one_question(base: str | None) -> None:
    ours, theirs = f"First.\n{base}", f"{base}\nLast."
    [question] = merge_changes(ours, [(base, theirs)]).questions
    assert (question.base, question.ours, question.theirs) == (base or "", ours, theirs)
    assert merge_changes(ours, [(base, theirs)], {question.key: theirs}).text == theirs
    assert not is_contained(base, ours, theirs)
    assert is_contained(base, theirs, theirs)


@pytest.mark.slow
def test_the_cost_of_merging_grows_with_the_length() -> None:
    steps = []
    for length in (20, 80):
        base = write_rules(length).replace("\n\n", "\n# Next\n")
        with count_instructions() as counter:
            assert not merge(base, base.replace("Mondays", "Fridays"), base.replace("pays", "owes")).questions
        steps.append(counter.steps)
    assert steps[1] < 5 * steps[0]


def test_a_change_to_the_present_text_is_checked_without_merging() -> None:
    text = write_rules(400)
    with count_instructions() as counter:
        assert not is_contained(text, text, text + " Really.")
    assert counter.steps < 1_000


@pytest.mark.parametrize("sign", ["# {}", "{}:"])
def test_an_addition_to_a_removed_moved_or_renamed_section_is_a_question(sign):
    allowed, banned, quiet = (
        f"{sign.format(name)}\n{items}"
        for name, items in (("Allowed", "- prams\n- bikes"), ("Banned", "- cars"), ("Quiet", "- at night\n- at noon"))
    )
    base = f"{allowed}\n\n{banned}\n\n{quiet}"
    added = base.replace("- cars", "- cars\n- fireworks")
    for other in (f"{allowed}\n\n{quiet}", f"{allowed}\n\n{quiet}\n\n{banned}", base.replace("Banned", "Welcome")):
        assert [one.theirs for one in merge_changes(other, [(base, added)]).questions] == ["- fireworks"]
        assert [one.ours for one in merge_changes(added, [(base, other)]).questions] == ["- fireworks"]
    assert merge_amendment(base, base.replace("prams", "toys"), added) == added.replace("prams", "toys")


def test_an_addition_after_a_removed_paragraph_is_a_question():
    base = "Bikes are fine.\n\nFires are banned.\n\nWe meet in May."
    added = base.replace("banned.", "banned.\n\nSo are fireworks.")
    assert merge_changes(base.replace("Fires are banned.\n\n", ""), [(base, added)]).questions


def test_amendments_overlap_in_one_paragraph_or_under_a_renamed_heading():
    base = "# Allowed\nDogs may enter. Cats may sleep."
    for other in (base.replace("Cats", "Hens"), base.replace("Allowed", "Banned")):
        assert not merge_changes(other, [(base, base.replace("Dogs", "Pigs"))]).questions
        assert merge_amendment(base, other, base.replace("Dogs", "Pigs")) is None
