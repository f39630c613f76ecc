"""Tests of the founding rules of a hosted council, and of the usual rules that later replace them by a vote."""

from folkmoot.engine.councils.founding_rules import (
    FOUNDING_PEOPLE,
    VOTE_HOURS,
    build_usual_charter,
    create_founding_charter,
    is_founding_charter,
)
from folkmoot_protocol.council.charter import NEWEST_RULES, parse_charter


def test_one_member_admits_newcomers_until_the_usual_rules_apply() -> None:
    founding = create_founding_charter("Larch House", "friends")
    usual = parse_charter(build_usual_charter(founding))
    needed = [
        [charter.thresholds["admission"].needed(people) for people in (1, 2, 7, 12)] for charter in (founding, usual)
    ]
    assert needed == [[1, 1, 1, 1], [1, 2, 4, 7]]
    sizes = [(charter.size.min, charter.size.max, charter.limits.storage >> 20) for charter in (founding, usual)]
    assert sizes == [(1, FOUNDING_PEOPLE, 1), (1, 50, 10)]
    assert [is_founding_charter(charter) for charter in (founding, usual)] == [True, False]
    assert founding.rules == usual.rules == [NEWEST_RULES]
    assert founding.durations.notice < VOTE_HOURS * 3600, "otherwise the teller declines the vote"
