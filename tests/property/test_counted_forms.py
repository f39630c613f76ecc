"""A random form with tick boxes and remarks is counted with its true totals, or refused."""

import re
from collections import Counter
from collections.abc import Sequence
from random import Random

import pytest

from folkmoot.formats.file_formats.elections.tables import named_candidates
from folkmoot.formats.file_formats.elections.tables.election import read_table
from folkmoot.formats.file_formats.spreadsheets.text_tables import parse_rows
from folkmoot_protocol.counting.elections import ApprovalElection
from folkmoot_protocol.errors import Malformed
from tests.support.files.random_forms import COMMA_OPTIONS, PLAIN_OPTIONS, build_form
from tests.support.harness.repetitions import repetitions

pytestmark = pytest.mark.slow


def count_forms(options: Sequence[str], several: float, forms: int, *, answers: bool = False) -> int:
    """Check the totals of random forms, and return how many were not refused.

    answers: whether to add `--separator comma` if a refusal names it.
    """
    counted = 0
    for seed in range(forms):
        text, expected = build_form(Random(seed), options, several)
        rows = parse_rows(text.splitlines())
        try:
            file = read_table(rows, ballots="approvals")
        except Malformed as refusal:
            if not answers or "--separator comma" not in refusal.message:
                continue
            file = read_table(rows, ballots="approvals", separator="comma")
        (election,) = file.elections
        assert isinstance(election, ApprovalElection)
        totals = Counter(election.candidates[number] for _, ticks in election.ballots for number in ticks)
        assert totals == expected, f"wrong totals:\n{text}"
        counted += 1
    return counted


@pytest.mark.parametrize("several", repetitions([0.4, 0.2, 0.7], quick=1, long=0))
def test_nearly_all_forms_without_commas_in_options_are_counted(several: float) -> None:
    assert count_forms(PLAIN_OPTIONS, several, 300, answers=True) >= 285


@pytest.mark.parametrize("several", repetitions([0, 0.7, 0.2], quick=2, long=0))
def test_commas_in_options_give_no_wrong_totals(several: float) -> None:
    assert sum(count_forms(options, several, 30) for options in COMMA_OPTIONS) > 0


ADVISED_OPTIONS = (
    PLAIN_OPTIONS,
    ("Tuesday", "Friday", "Saturday 10am", "Sunday 3pm", "Monday", "other"),
    ("Pizza", "Salad", "Soup", "Rice", "something vegan", "other"),
    ("Mon | 18:00", "Tue | 18:00", "Wed | 19:00", "Thu | 19:00", "Online", "Later"),
    ("Children < 6", "Students", "People > 65", "Carers", "Mill → Quay", "Bar/Café"),
    *COMMA_OPTIONS,
)


def count_cells(cells: list[str], separator=None) -> Counter[str]:
    rows = [(line, [cell]) for line, cell in enumerate(["Which?", *cells], 1)]
    (election,) = read_table(rows, question="Which", ballots="approvals", separator=separator).elections
    assert isinstance(election, ApprovalElection)
    return Counter(election.candidates[number] for _, ticks in election.ballots for number in ticks)


def follow_advice(cells: list[str], votes: list[list[str]]) -> Counter[str]:
    """Correct the cells that each refusal names, in place, until they are counted. Return the totals."""
    while True:
        try:
            return count_cells(cells)
        except Malformed as refusal:
            message = refusal.message
        if all(";" in cell or len(vote) == 1 for cell, vote in zip(cells, votes, strict=True)):
            assert "--separator semicolon" in message
            return count_cells(cells, "semicolon")
        named = re.search("'(.+?)…?' may be one name or two", message)
        assert named, message
        rows = [row for row, cell in enumerate(cells) if named[1] in cell and not cell.endswith(";")]
        assert rows, f"nothing is left to correct: {message}"
        for row in rows:
            cells[row] = "; ".join(votes[row]) + ";"


@pytest.mark.parametrize("forms", repetitions([20, 200], quick=1, long=0))
def test_following_the_advice_of_each_refusal_gives_the_true_totals(forms: int) -> None:
    corrected = 0
    for options in ADVISED_OPTIONS:
        for seed in range(forms):
            rng = Random(seed)
            sizes = rng.choices([1, 1, 2, 3], k=rng.randint(6, 25))
            votes = [sorted(rng.sample(options, size), key=options.index) for size in sizes]
            expected = Counter(name for vote in votes for name in vote)
            saved = [", ".join(vote) for vote in votes]
            cells = saved.copy()
            totals = follow_advice(cells, votes)
            if cells != saved:
                corrected += 1
                assert totals == expected, cells
            if not any("," in name for name in options):
                assert follow_advice([cell.replace(",", ";") for cell in saved], votes) == expected, saved
    assert corrected > forms


def test_a_reader_that_splits_at_every_comma_is_found(monkeypatch: pytest.MonkeyPatch) -> None:
    def split_all(texts: Sequence[tuple[int, str]], *_: object, **__: object) -> object:
        return {text: text.split(", ") for _, text in texts}

    monkeypatch.setattr(named_candidates, "split_comma_lists", split_all)
    with pytest.raises(AssertionError, match="wrong totals"):
        count_forms(COMMA_OPTIONS[0], 0.4, 10)
