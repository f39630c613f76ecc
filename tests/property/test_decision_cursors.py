"""Properties of the cursors for decisions, with sizes so small that their lists and tables overflow."""

from base64 import urlsafe_b64encode
from contextlib import suppress
from unittest.mock import patch

import msgspec
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.views.queries.outcomes import decision_cursors
from folkmoot.views.queries.outcomes.decision_cursors import HeardOutcomes, Mark, compute_mark
from folkmoot_protocol.errors import Malformed

COUNCIL = bytes(32)
OUTCOMES = st.dictionaries(st.integers(0, 9), st.tuples(st.integers(0, 3), st.binary(max_size=1)))
"""A number -> the time and the figures of that outcome."""
RANKS = st.tuples(st.integers(-1, 4), st.integers(-(2**63), 2**64 - 1))


def list_marks(outcomes: dict[int, tuple[int, bytes]]) -> list[Mark]:
    return sorted(compute_mark(time, str(id), figures) for id, (time, figures) in outcomes.items())


@given(st.lists(st.tuples(OUTCOMES, st.integers(0, 10)), max_size=8))
def test_exactly_the_new_and_changed_outcomes_are_due(steps: list[tuple[dict[int, tuple[int, bytes]], int]]) -> None:
    """Between two pages, outcomes appear, change and get other dates. A reader may stop within a page."""
    outcomes = dict[int, tuple[int, bytes]]()
    told = dict[int, int]()
    cursor = "start"
    with patch.object(decision_cursors, "LISTED", 2):
        for changes, handled in steps:
            outcomes |= changes
            marks = list_marks(outcomes)
            heard = HeardOutcomes(COUNCIL, cursor, marks)
            assert heard.due == [one for one in marks if told.get(one.key) != one.value]
            for mark in heard.due[:handled]:
                assert heard.add(mark) == (mark.key in told)
                told[mark.key] = mark.value
            cursor = heard.format_cursor()


@given(st.binary(max_size=40), st.binary(max_size=40), RANKS, RANKS, OUTCOMES)
def test_a_reader_with_a_crafted_cursor_comes_to_an_end(
    listed: bytes,
    table: bytes,
    horizon: tuple[int, int],
    repeated: tuple[int, int],
    outcomes: dict[int, tuple[int, bytes]],
) -> None:
    cursor = urlsafe_b64encode(msgspec.msgpack.encode([COUNCIL[:6], listed, table, horizon, repeated])).decode()
    marks = list_marks(outcomes)
    heard = HeardOutcomes(COUNCIL, cursor, marks)
    for mark in heard.due:
        heard.add(mark)
    assert not HeardOutcomes(COUNCIL, heard.format_cursor(), marks).due


@given(st.text(max_size=8))
def test_other_text_is_malformed(text: str) -> None:
    with suppress(Malformed):
        HeardOutcomes(COUNCIL, text, [])
        assert text in ("start", "now")
