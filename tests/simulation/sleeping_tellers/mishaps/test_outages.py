"""Under the default settings, an outage or a wrong clock delays a result and does not change it."""

from dataclasses import replace

import pytest

from tests.support.harness.case_selection import select_cases

from . import planted_faults as faults
from .laws import check
from .story import DAY, HOUR, MINUTE, SECOND, Act, Outage, Story
from .village import NAMES

pytestmark = pytest.mark.long


def cast_by_phone(early, later="", at=0):
    """Return votes of the members in turn: those in `early` at the beginning, and those in `later` at the time `at`."""
    choices = [*((2 * MINUTE, choice) for choice in early.split()), *((at, choice) for choice in later.split())]
    return tuple(
        (time, Act("vote_by_phone", (name, choice))) for (time, choice), name in zip(choices, NAMES, strict=False)
    )


NO_LINE = Story(
    "endorsement",
    tuple((DAY if place < 2 else 4 * DAY - HOUR, Act("answer", (place, "yes"))) for place in range(4)),
    outages=(Outage("t0", "no line", 4 * DAY - 2 * HOUR, 30 * HOUR),),
)
GATE_AWAY = Outage("t0", "no gate", 2 * DAY - 4 * HOUR, 26 * HOUR)
NO_GATE = Story(
    "plain",
    cast_by_phone("yes yes yes no", "no no no", 2 * DAY - HOUR),
    outages=(GATE_AWAY,),
    phones_at="t0",
    has_gate=True,
    days=2,
)
DAYS_AHEAD = Story(
    "plain",
    cast_by_phone("yes yes yes no no", "no no", 7 * DAY - HOUR),
    outages=(Outage("t0", "clock at start", HOUR, -DAY, step=3 * DAY),),
    phones_at="t0",
    days=7,
)
HOURS_AHEAD = replace(
    DAYS_AHEAD, outages=(Outage("t0", "clock at start", HOUR, -2 * HOUR, step=20 * HOUR),), visits=((DAY, NAMES[:2]),)
)
ALL_AGREE = tuple((4 * DAY - HOUR, Act("answer", (place, "yes"))) for place in range(4))
CHANGED_ANSWER = Story(
    "endorsement",
    (*ALL_AGREE, (4 * DAY - 57 * MINUTE, Act("answer", (3, "no")))),
    outages=(Outage("t0", "no line", 4 * DAY - 58 * MINUTE, -20 * MINUTE),),
)
SHORT_VOTE = replace(NO_GATE, acts=cast_by_phone("yes yes yes no", "no no no", 20 * MINUTE), days=0)
SHORT_CUT = replace(GATE_AWAY, begin=10 * MINUTE)
RESTART = replace(SHORT_VOTE, outages=(replace(SHORT_CUT, end=2 * DAY, restarts=(5 * HOUR,)),))
HOST_STALL = replace(SHORT_VOTE, outages=(Outage("t0", "host stall", 10 * MINUTE, 5 * SECOND),), is_hosted=True)
DEAD_GATE = replace(SHORT_VOTE, acts=cast_by_phone("yes yes yes yes yes"), outages=(replace(SHORT_CUT, end=9 * DAY),))
SHORT_STALL = replace(
    SHORT_VOTE,
    acts=cast_by_phone("yes yes yes no", "no no no", 30 * MINUTE - 20 * SECOND),
    outages=(Outage("t0", "stall", 30 * MINUTE - 22 * SECOND, 10 * SECOND, SECOND // 2),),
)
LAPTOP = replace(SHORT_VOTE, outages=(), has_steady_peer=True, laptop_off_at=25 * MINUTE)
WRONG_PHONE = Story("plain", cast_by_phone("yes"), phones_at="t0", wrong_phone=("Ada", -DAY))


def sleep_twice(lasts, at, method="vote", sync_delay=0):
    """Return a story whose teller sleeps through both deadlines, and in which two more noes would reverse the result.

    lasts: for how long it sleeps after the second. at: when the two vote, from its return.
    """
    noes = tuple((at, Act(method, (name, "no"))) for name in NAMES[5:7])
    second = Outage("t0", "sleep", HOUR, lasts, sync_delay, acts=noes)
    first = Outage("t0", "sleep", 20 * MINUTE, HOUR, then=second)
    return Story("plain", cast_by_phone("yes yes yes no no"), outages=(first,), phones_at="t0")


FAULTS = [
    (faults.close_without_listening, sleep_twice(HOUR, -2 * HOUR, sync_delay=25 * SECOND), "rejected 3:4", "same"),
    (
        faults.close_before_nodes_have_redialled,
        sleep_twice(HOUR, -MINUTE, sync_delay=4 * MINUTE),
        "rejected 3:4",
        "same",
    ),
    (faults.take_no_votes_in_overtime, sleep_twice(HOUR, 30 * SECOND), "rejected 3:4", "same"),
    (faults.go_by_signed_times_in_overtime, sleep_twice(HOUR, -MINUTE, "vote_backdated"), "rejected 3:4", "equal"),
    (faults.overlook_the_line, NO_LINE, "adopted 4:0 4:0", "same"),
    (faults.end_early_without_a_line, CHANGED_ANSWER, "adopted 3:1 3:1", "same"),
    (faults.overlook_the_phones_gate, replace(NO_GATE, has_steady_peer=True), "rejected 3:4", "same"),
    (faults.forget_the_ways_in_a_restart, RESTART, "rejected 3:4", "same"),
    (faults.overlook_stalls, SHORT_STALL, "rejected 3:4", "same"),
    (faults.overlook_the_hosts_stalls, HOST_STALL, "rejected 3:4", "same"),
    (faults.trust_the_date_at_a_start, DAYS_AHEAD, "rejected 3:4", "same"),
    (faults.ignore_the_phones_clocks, HOURS_AHEAD, "rejected 3:4", "same"),
    (faults.wait_beyond_the_latest_end, DEAD_GATE, "adopted 5:0", "prompt"),
    (faults.extend_after_a_short_break, SHORT_STALL, "rejected 3:4", "prompt"),
    (faults.await_a_laptop_although_the_gate_answers, LAPTOP, "rejected 3:4", "prompt"),
    (faults.heed_a_single_phones_clock, WRONG_PHONE, "no quorum", "prompt"),
    (faults.extend_without_a_reason, HOST_STALL, "rejected 3:4", "why"),
]
SLOW_START = Outage("t0", "clock at start", MINUTE, 5 * DAY, acts=((-DAY, Act("vote", ("Hal", "yes"))),), step=-5 * DAY)
EXCEPTIONS = [
    ("arrives after the latest end", replace(SHORT_VOTE, outages=DEAD_GATE.outages)),
    ("no witness", replace(SHORT_VOTE, has_gate=False, outages=(replace(SHORT_CUT, how="no line"),))),
    ("clock is slow", replace(SHORT_VOTE, outages=(SLOW_START,))),
    ("clock is ahead", replace(HOURS_AHEAD, visits=((DAY, NAMES[:1]),))),
]


STORIES = {repr(story): pytest.param(story, result, id=plant.__name__) for plant, story, result, _ in FAULTS}
"""The stories of the planted faults, each once."""
PLANTED = [(plant, story, law) for plant, story, _, law in FAULTS]
PLANTED_IN_CI = (
    faults.overlook_stalls,
    faults.go_by_signed_times_in_overtime,
    faults.extend_after_a_short_break,
    faults.extend_without_a_reason,
)
"""One for each law."""


@pytest.mark.parametrize(("story", "result"), STORIES.values())
def test_an_outage_or_a_wrong_clock_changes_no_result(story, result):
    verdict = check(story)
    assert verdict.name == "held", verdict.details
    assert verdict.diary.outcome.result == result


@pytest.mark.parametrize(
    ("plant", "story", "law"), select_cases(PLANTED, in_ci=[one for one in PLANTED if one[0] in PLANTED_IN_CI])
)
def test_a_law_finds_a_planted_fault(plant, story, law, monkeypatch):
    plant(monkeypatch)
    assert check(story).name == law


@pytest.mark.parametrize(("how", "end"), [("stall", 45 * SECOND), ("host stall", 2 * HOUR)])
def test_secret_votes_count_although_a_stall_holds_them_up_for_over_a_minute(how, end):
    votes = cast_by_phone("yes yes yes no", "no no no", 25 * MINUTE + 5 * SECOND)
    stall = Outage("t0", how, 25 * MINUTE, end)
    verdict = check(Story("secret", votes, outages=(stall,), phones_at="t0", is_hosted=True))
    assert (verdict.name, verdict.diary.outcome.result) == ("held", "rejected 3:4"), verdict.details


@pytest.mark.parametrize("how", ["stall", "no line"])
def test_an_early_end_waits_for_a_changed_answer_although_a_peer_in_the_house_stays_connected(how):
    outage = replace(CHANGED_ANSWER.outages[0], how=how, sync_delay=SECOND // 2)
    verdict = check(replace(CHANGED_ANSWER, outages=(outage,), has_steady_peer=True, is_peer_in_house=True))
    assert (verdict.name, verdict.diary.outcome.result) == ("held", "adopted 3:1 3:1"), verdict.details


def test_a_teller_waits_for_a_new_gate_also_after_a_restart():
    outage = replace(SHORT_CUT, end=2 * HOUR, restarts=(15 * MINUTE,))
    verdict = check(replace(SHORT_VOTE, outages=(outage,), gate_since=MINUTE))
    assert (verdict.name, verdict.diary.outcome.result) == ("held", "rejected 3:4"), verdict.details
