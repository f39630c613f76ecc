"""A random form with tick boxes and remarks is counted with its true totals, or refused."""

from collections import Counter
from collections.abc import Sequence
from random import Random

import pytest

from node.formats.file_formats.elections.tables import named_candidates
from node.formats.file_formats.elections.tables.election import read_table
from node.formats.file_formats.spreadsheets.text_tables import parse_rows
from protocol.counting.elections import ApprovalElection
from protocol.errors import Malformed
from tests.support.files.random_forms import COMMA_OPTIONS, PLAIN_OPTIONS, build_form

pytestmark = pytest.mark.slow


def count_forms(options: Sequence[str], several: float, forms: int) -> int:
    """Check the totals of random forms, and return how many were not refused."""
    counted = 0
    for seed in range(forms):
        text, expected = build_form(Random(seed), options, several)
        try:
            file = read_table(parse_rows(text.splitlines()), ballots="approvals")
        except Malformed:
            continue
        (election,) = file.elections
        assert isinstance(election, ApprovalElection)
        totals = Counter(election.candidates[number] for _, ticks in election.ballots for number in ticks)
        assert totals == expected, f"wrong totals:\n{text}"
        counted += 1
    return counted


@pytest.mark.parametrize("several", [0.2, 0.4, 0.7])
def test_nearly_all_forms_without_commas_in_options_are_counted(several: float) -> None:
    assert count_forms(PLAIN_OPTIONS, several, 300) >= 285


@pytest.mark.parametrize("several", [0, 0.2, 0.7])
def test_commas_in_options_give_no_wrong_totals(several: float) -> None:
    assert sum(count_forms(options, several, 30) for options in COMMA_OPTIONS) > 0


def test_a_reader_that_splits_at_every_comma_is_found(monkeypatch: pytest.MonkeyPatch) -> None:
    def split_all(texts: Sequence[tuple[int, str]], *_: object, **__: object) -> object:
        return {text: text.split(", ") for _, text in texts}, ()

    monkeypatch.setattr(named_candidates, "split_comma_lists", split_all)
    with pytest.raises(AssertionError, match="wrong totals"):
        count_forms(COMMA_OPTIONS[0], 0.4, 10)
