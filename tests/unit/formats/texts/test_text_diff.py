"""Tests of comparing two texts, and of the default end of a vote."""

from datetime import UTC, datetime
from zoneinfo import ZoneInfo

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.formats.texts.text_diff import align_sequences, diff_texts
from folkmoot.web.pages.new_ballot_or_proposal import suggest_deadlines

WORDS = st.lists(st.sampled_from("abc"), max_size=9)


def compute_lcs_length(old: list[str], new: list[str]) -> int:
    """Return the length of the longest common subsequence of two lists of words, computed with the usual table."""
    above = [0] * (len(new) + 1)
    for left in old:
        row = [0]
        for index, right in enumerate(new):
            row.append(above[index] + 1 if left == right else max(above[index + 1], row[index]))
        above = row
    return above[-1]


@given(WORDS, WORDS)
def test_alignment_finds_the_longest_common_subsequence(old: list[str], new: list[str]) -> None:
    pairs = list(align_sequences(old, new))
    assert [left for left, _ in pairs if left is not None] == list(range(len(old)))
    assert [right for _, right in pairs if right is not None] == list(range(len(new)))
    common = [(old[left], new[right]) for left, right in pairs if left is not None and right is not None]
    assert all(left == right for left, right in common)
    assert len(common) == compute_lcs_length(old, new)


@given(st.text("ab \n.", max_size=30), st.text("ab \n.", max_size=30))
def test_diff_contains_both_texts_exactly(before: str, after: str) -> None:
    assert "".join(words for kind, words in diff_texts(before, after) if kind != "new") == before
    assert "".join(words for kind, words in diff_texts(before, after) if kind != "gone") == after


RULE = "Whoever lives here keeps the stairs clear and closes the gate at night."
RULES = "".join(f"{number}. {RULE * 8}\n\n" for number in range(1, 300))


@pytest.mark.slow
@pytest.mark.parametrize(
    "after",
    [
        RULES + "The last rule is new.",
        "The first rule is new.\n\n" + RULES.replace("150. Whoever", "150. We whoever"),
        RULES.replace("gate", "door"),
        "a " * 60_000,
    ],
)
def test_long_texts_are_compared_to_their_end(after: str) -> None:
    diff = diff_texts(RULES, after)
    assert "".join(words for kind, words in diff if kind != "gone") == after
    assert sum(len(words) for kind, words in diff if kind == "new") < (
        len(after) / 10 if RULE[:20] in after else len(after) + 1
    )


def test_two_texts_that_repeat_a_word_are_compared_too() -> None:
    assert diff_texts("a b " * 5000, "b a a b " * 2500)


@pytest.mark.parametrize(
    ("now", "notice", "first", "usual"),
    [
        ("2026-12-16T12:00", 0, "2026-12-16", "2026-12-20"),
        ("2026-12-20T12:00", 0, "2026-12-20", "2026-12-27"),
        ("2026-12-16T12:00", 3, "2026-12-19", "2026-12-20"),
        ("2026-12-18T12:00", 3, "2026-12-21", "2026-12-27"),
        ("2026-03-27T12:00", 1, "2026-03-28", "2026-03-29"),  # the clocks change that night
    ],
)
def test_a_vote_ends_on_a_sunday_evening(now: str, notice: int, first: str, usual: str) -> None:
    zone = ZoneInfo("Europe/Berlin")
    begun = int(datetime.fromisoformat(now).replace(tzinfo=zone).timestamp() * 1000)
    ends, chosen = suggest_deadlines(begun, notice * 86_400, zone)
    shown = [
        datetime.fromtimestamp(one / 1000, UTC).astimezone(zone).strftime("%Y-%m-%d %H:%M") for one in (ends[0], chosen)
    ]
    assert shown == [f"{first} 20:00", f"{usual} 20:00"]
    assert chosen in ends
    assert ends == sorted(set(ends))


@pytest.mark.parametrize(
    ("now", "notice", "first"),
    [
        ("18:45", 0, "today 20:00"),
        ("19:45", 0, "today 22:00"),
        ("21:45", 0, "tomorrow 20:00"),
        ("16:45", 6, "tomorrow 20:00"),
        ("13:15", 6, "today 20:00"),
    ],
)
def test_a_vote_ends_tonight_where_the_charter_allows_it(now: str, notice: int, first: str) -> None:
    zone = ZoneInfo("Europe/Berlin")
    begun = datetime.fromisoformat(f"2026-12-16T{now}").replace(tzinfo=zone)
    ends, _ = suggest_deadlines(int(begun.timestamp() * 1000), notice * 3600, zone)
    shown = datetime.fromtimestamp(ends[0] / 1000, UTC).astimezone(zone)
    day = "today" if shown.date() == begun.date() else "tomorrow"
    assert f"{day} {shown:%H:%M}" == first
