"""A cursor of bounded size tells exactly which outcomes a reader has yet to hear."""

from random import Random

import pytest

from folkmoot.errors import Refused
from folkmoot.views.queries.outcomes.decision_cursors import LISTED, HeardOutcomes, compute_mark
from folkmoot_protocol.errors import Malformed

COUNCIL = bytes(32)
YEARS = {str(number): (number // 150, b"") for number in range(3 * LISTED)}
"""An id -> its time and figures. Many have the same time."""


def hear(cursor, outcomes, page=100):
    """Read all pages. Return each announced id with whether it is marked as changed, and the last cursor."""
    ids = {compute_mark(time, id, figures): id for id, (time, figures) in outcomes.items()}
    announced = []
    while True:
        heard = HeardOutcomes(COUNCIL, cursor, sorted(ids))
        announced += [(ids[mark], heard.add(mark)) for mark in heard.due[:page]]
        cursor = heard.format_cursor()
        assert len(cursor) < 8000
        assert len(announced) <= len(outcomes)
        if not heard.due:
            return announced, cursor


def test_late_and_changed_outcomes_come_once_however_old_they_are():
    chance = Random(1)
    outcomes = dict(YEARS)
    announced, cursor = hear("start", outcomes)
    assert sorted(announced) == sorted((id, False) for id in outcomes)
    for step in range(12):
        changed = {id: (chance.randrange(6), bytes([step])) for id in chance.sample(sorted(outcomes), 10)}
        late = {f"{step} {number}": (chance.randrange(6), b"") for number in range(10)}
        redated = {id: (chance.randrange(6), outcomes[id][1]) for id in chance.sample(sorted(outcomes), 5)}
        outcomes |= redated | changed | late
        announced, cursor = hear(cursor, outcomes, page=7)
        assert dict(announced) == dict.fromkeys(changed, True) | dict.fromkeys(late, False)
        assert announced == sorted(announced, key=lambda one: outcomes[one[0]][0])


def test_a_whole_history_that_arrives_after_later_outcomes_comes_once():
    own = {f"own {number}": (9, b"") for number in range(LISTED)}
    announced, _ = hear(hear("now", own)[1], own | YEARS)
    assert sorted(announced) == sorted((id, False) for id in YEARS)


def test_outcomes_that_a_restore_takes_away_for_a_while_are_not_repeated():
    restored = dict(list(YEARS.items())[:-LISTED])
    announced, cursor = hear(hear("now", YEARS)[1], restored | {"new": (9, b"")})
    assert announced == [("new", False)]
    assert hear(cursor, YEARS | {"new": (9, b"")})[0] == []


def test_too_many_differences_repeat_the_older_outcomes_and_miss_none():
    late = {f"late {number}": (0, b"") for number in range(LISTED)}
    announced, cursor = hear(hear("now", YEARS)[1], YEARS | late)
    assert len(announced) == len(YEARS) + len(late) - LISTED
    assert late.keys() <= dict(announced).keys()
    assert all(is_change for _, is_change in announced)
    assert hear(cursor, YEARS | late | {"last": (0, b"")})[0] == [("last", False)]


def test_other_texts_are_refused():
    cursor = hear("now", YEARS)[1]
    for text in ("", "é", "a", "0123456789ab-1-" + "0" * 24, cursor[:-9]):
        with pytest.raises(Malformed, match="not a cursor for decisions"):
            hear(text, YEARS)
    with pytest.raises(Refused, match="another council"):
        HeardOutcomes(bytes([1] * 32), cursor, [])


def test_a_cursor_stays_valid_if_old_outcomes_change_faster_than_they_are_read():
    outcomes = {str(number): (number, b"") for number in range(4 * LISTED)}
    cursor = hear("now", outcomes)[1]
    changed = [str(number) for number in range(2 * LISTED)]
    for start in range(0, len(changed), 20):
        outcomes |= {id: (int(id), b"later") for id in changed[start : start + 20]}
        marks = sorted(compute_mark(time, id, figures) for id, (time, figures) in outcomes.items())
        heard = HeardOutcomes(COUNCIL, cursor, marks)
        heard.add(heard.due[0])
        cursor = heard.format_cursor()
    assert changed[-1] in dict(hear(cursor, outcomes)[0])
