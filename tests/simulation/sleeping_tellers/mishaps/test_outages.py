"""Under the default settings, an outage or a wrong clock delays a result and does not change it."""

from dataclasses import replace

import pytest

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
ENDLESS_CUT = replace(NO_LINE, outages=(replace(NO_LINE.outages[0], end=9 * DAY),))
ALL_AGREE = tuple((4 * DAY - HOUR, Act("answer", (place, "yes"))) for place in range(4))
CHANGED_ANSWER = Story(
    "endorsement",
    (*ALL_AGREE, (4 * DAY - 57 * MINUTE, Act("answer", (3, "no")))),
    outages=(Outage("t0", "no line", 4 * DAY - 58 * MINUTE, -20 * MINUTE),),
)
SHORT_VOTE = replace(NO_GATE, acts=cast_by_phone("yes yes yes no", "no no no", 20 * MINUTE), days=0)
SHORT_CUT = replace(GATE_AWAY, begin=10 * MINUTE)
NEW_TELLER = replace(
    SHORT_VOTE, changes=((-5 * MINUTE, ("t1",)),), outages=(replace(SHORT_CUT, name="t1"),), phones_at="t1"
)
RESTART = replace(SHORT_VOTE, outages=(replace(SHORT_CUT, end=2 * DAY, restarts=(5 * HOUR,)),))
HOST_STALL = replace(SHORT_VOTE, outages=(Outage("t0", "host stall", 10 * MINUTE, 5 * SECOND),), is_hosted=True)
SETTLED = replace(NO_GATE, acts=cast_by_phone("yes yes yes yes yes"), outages=(replace(GATE_AWAY, end=9 * DAY),))
LAPTOP = replace(SHORT_VOTE, outages=(), has_steady_peer=True, laptop_off_at=25 * MINUTE)
BRIEF_GATE = replace(
    SETTLED, outages=(replace(GATE_AWAY, begin=2 * DAY - MINUTE, end=9 * DAY),), gate_since=2 * DAY - 11 * MINUTE
)
WRONG_PHONE = Story("plain", cast_by_phone("yes"), phones_at="t0", wrong_phone=("Ada", -DAY))

FAULTS = [
    (faults.count_an_extension_without_a_line, NO_LINE, "adopted 4:0 4:0", "same"),
    (faults.reject_at_the_last_deadline, ENDLESS_CUT, "lapsed", "same"),
    (faults.end_early_without_a_line, CHANGED_ANSWER, "adopted 3:1 3:1", "same"),
    (faults.extend_without_awaiting_the_gate, NO_GATE, "rejected 3:4", "same"),
    (faults.forget_the_gate_in_a_restart, RESTART, "rejected 3:4", "same"),
    (faults.watch_peers_only_once_appointed, replace(NEW_TELLER, has_spares=True), "rejected 3:4", "same"),
    (faults.overlook_the_hosts_stalls, HOST_STALL, "rejected 3:4", "same"),
    (faults.trust_the_date_at_a_start, DAYS_AHEAD, "rejected 3:4", "same"),
    (faults.ignore_the_phones_clocks, HOURS_AHEAD, "rejected 3:4", "same"),
    (faults.await_the_gate_in_a_settled_vote, SETTLED, "adopted 5:0", "prompt"),
    (faults.take_a_brief_gate_for_steady, BRIEF_GATE, "adopted 5:0", "prompt"),
    (
        faults.take_a_brief_gate_for_steady,
        replace(BRIEF_GATE, acts=cast_by_phone("yes yes yes no")),
        "adopted 3:1",
        "prompt",
    ),
    (faults.await_every_laptop, LAPTOP, "rejected 3:4", "prompt"),
    (faults.heed_a_single_phones_clock, WRONG_PHONE, "no quorum", "ends"),
    (faults.extend_without_a_reason, HOST_STALL, "rejected 3:4", "why"),
]
EXCEPTIONS = {
    "gate is away for four days": replace(NO_GATE, outages=(replace(GATE_AWAY, end=5 * DAY),)),
    "gate is away in a settled vote": replace(SETTLED, acts=cast_by_phone("yes " * 5, "no", 2 * DAY - HOUR)),
    "gate is new": NEW_TELLER,
    "no line in a settled endorsement": replace(
        ENDLESS_CUT,
        acts=tuple((DAY if place < 3 else 4 * DAY - HOUR, Act("answer", (place, "yes"))) for place in range(4)),
    ),
    "clock is behind": replace(
        SHORT_VOTE,
        outages=(
            Outage(
                "t0", "clock at start", MINUTE, 2 * HOUR, acts=((-MINUTE, Act("vote", ("Hal", "yes"))),), step=-2 * HOUR
            ),
        ),
    ),
    "clock is ahead, and no two phones say so": replace(HOURS_AHEAD, visits=((DAY, NAMES[:1]),)),
}


@pytest.mark.parametrize(("plant", "story", "result", "law"), FAULTS, ids=[plant.__name__ for plant, *_ in FAULTS])
def test_a_law_finds_a_planted_fault(plant, story, result, law, monkeypatch):
    verdict = check(story)
    assert verdict.name in ("held", "lapsed openly"), verdict.details
    assert verdict.diary.outcome.result == result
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


def test_a_restart_does_not_cost_a_new_gate_its_extension():
    outage = replace(SHORT_CUT, end=2 * HOUR, restarts=(15 * MINUTE,))
    verdict = check(replace(SHORT_VOTE, outages=(outage,), gate_since=MINUTE))
    assert (verdict.name, verdict.diary.outcome.result) == ("held", "rejected 3:4"), verdict.details
