"""The laws hold in some random stories, find planted faults, and need their exceptions."""

from dataclasses import replace

import pytest

from tests.support.harness.case_selection import select_cases
from tests.support.harness.repetitions import repetitions

from . import planted_faults as faults
from . import test_assemblies, test_outages
from .laws import check
from .limits import LIMITS
from .play import play
from .random_stories import draw_story
from .story import COMMUNE, DAY, FEDERAL_KINDS, HOUR, MINUTE, SECOND, Act, Outage, Story

pytestmark = pytest.mark.long

END = 30 * MINUTE
VOTES = tuple((2 * MINUTE, Act("vote", (name, "yes"))) for name in ("Ben", "Cyd", "Dov", "Eve", "Fay"))
PROXY = ((-2 * HOUR, Act("appoint", ("Gil", "Ada"))), (3 * MINUTE, Act("vote_for", ("Gil", "no"))))
LAST_VOTE = (END - 20 * SECOND, Act("vote_by_phone", ("Ada", "no")))
LATE_VOTE = Act("vote", ("Hal", "no"))
BACKDATED = ((-20 * MINUTE, Act("vote_backdated", ("Hal", "no"))), (10 * MINUTE, Act("revoke", ("Hal",))))
RECALL = ((3 * DAY, Act("answer", (2, "recall"))),)
ABSTENTION = Act("answer", (1, "abstain"))
SLEEP = Outage("t0", "sleep", END - MINUTE, HOUR)
STALL = Outage("t0", "stall", END - 22 * SECOND, 10 * SECOND, SECOND // 2)
NO_LINE = replace(SLEEP, how="no line")
REMOVAL = ((-HOUR, Act("move_removal", ("Eve",))), (END - 20 * SECOND, Act("finish_removal")))
PHONES = Story("plain", (*VOTES, LAST_VOTE), phones_at="t0", has_steady_peer=True)
NEW_TELLER = replace(
    PHONES, changes=((-5 * MINUTE, ("t1",)),), outages=(Outage("t1", "no line", END // 2, HOUR),), phones_at="t1"
)
LIAR = Story("plain", (*VOTES, LAST_VOTE), 4, has_liar=True)


def miss_both_ends(how, unset_for=0, vote_at=-MINUTE):
    """Return a story whose teller is back five hours after the extension, and so after its overtime.

    vote_at: when Hal votes, from then.
    """
    second = Outage("t0", how, 2 * MINUTE, 5 * HOUR, unset_for=unset_for, acts=((vote_at, LATE_VOTE),))
    return Story("assembly", (*VOTES, *PROXY), outages=(replace(SLEEP, then=second),))


FAULTS = [
    (faults.ignore_own_future_signatures, miss_both_ends("restore", 6 * HOUR), "late"),
    (faults.resume_once_the_clock_is_set, miss_both_ends("restore", 20 * SECOND), "late"),
    (faults.trust_the_first_close, Story("secret", VOTES, outages=(replace(SLEEP, acts=BACKDATED),)), "same"),
    (faults.trust_an_unset_clock, miss_both_ends("restart", 20 * SECOND), "late"),
    (faults.take_votes_after_the_latest_end, miss_both_ends("restart", 20 * SECOND), "late"),
    (faults.forget_times_in_a_restore, miss_both_ends("restore"), "confirmed"),
    (
        faults.leave_earlier_operations_undated,
        Story("assembly", (*VOTES, *PROXY), changes=((-HOUR, ("t0", "t1", "t2", "t3")),)),
        "confirmed",
    ),
    (faults.accept_contested_closes, LIAR, "confirmed"),
]
STORIES = {repr(story): pytest.param(story, id=plant.__name__) for plant, story, _ in FAULTS}
"""The stories of the planted faults, each once."""
PLANTED_IN_CI = (faults.take_votes_after_the_latest_end, faults.forget_times_in_a_restore)
"""One for each law that has none in `test_outages.py`."""
EXCEPTIONS = [
    *test_outages.EXCEPTIONS,
    *test_assemblies.EXCEPTIONS,
    ("clock is ahead", Story("plain", (*VOTES, LAST_VOTE), skews={"t0": 25 * SECOND})),
    ("clock is slow", miss_both_ends("restart", HOUR)),
    ("clock is slow", Story("secret", VOTES, outages=(Outage("t0", "crash", END // 2, 2 * HOUR, 0, HOUR, BACKDATED),))),
    ("no witness", NEW_TELLER),
    (
        "phones' server is away among several tellers",
        Story("plain", (*VOTES, LAST_VOTE), 4, outages=(SLEEP,), phones_at="t0"),
    ),
    ("commune cannot deliver", Story("delegates", RECALL, outages=(Outage(COMMUNE, "restart", 2 * DAY, HOUR),))),
    ("lying teller", replace(LIAR, loses_confirmer=True)),
    (
        "backdated secret vote",
        Story(
            "secret", VOTES, outages=(replace(SLEEP, then=Outage("t0", "sleep", HOUR, 4 * DAY, acts=BACKDATED[:1])),)
        ),
    ),
]
HARMLESS = {
    "successor is off for two days": Story(
        "delegates", RECALL, changes=((HOUR, ("t1",)),), outages=(Outage("t1", "sleep", 2 * DAY, 2 * DAY),)
    ),
    "answer is changed after an early end": Story(
        "endorsement", (*((DAY, Act("answer", (place, "yes"))) for place in range(4)), (DAY + HOUR, ABSTENTION))
    ),
    "removal waits behind a broken line": replace(PHONES, acts=(*VOTES, *REMOVAL), outages=(NO_LINE,)),
    "new teller loses its line": replace(NEW_TELLER, has_spares=True),
    "line returns after a phone's last try": replace(PHONES, outages=(replace(NO_LINE, end=-5 * SECOND),)),
    "two of three tellers stall": Story("plain", (*VOTES, *REMOVAL), 3, outages=(STALL, replace(STALL, name="t1"))),
}


@pytest.mark.parametrize("seed", repetitions(range(12), quick=0, long=1))
def test_a_random_story_keeps_the_laws(seed):
    verdict = check(draw_story(seed))
    assert verdict.name in ("held", "excepted", "repeated"), verdict.details


@pytest.mark.parametrize("story", STORIES.values())
def test_the_story_of_a_planted_fault_keeps_the_laws_without_it(story):
    verdict = check(story)
    assert verdict.name == "held", verdict.details


@pytest.mark.parametrize(
    ("plant", "story", "law"), select_cases(FAULTS, in_ci=[one for one in FAULTS if one[0] in PLANTED_IN_CI])
)
def test_a_law_finds_a_planted_fault(plant, story, law, monkeypatch):
    plant(monkeypatch)
    assert check(story).name == law


@pytest.mark.parametrize("name", LIMITS)
def test_each_exception_is_still_needed(name):
    verdicts = [check(story) for limit, story in EXCEPTIONS if limit == name]
    assert {(one.name, one.limits) for one in verdicts} == {("excepted", frozenset([name]))}


@pytest.mark.parametrize("name", HARMLESS)
def test_a_mishap_needs_no_exception(name):
    verdict = check(HARMLESS[name], allows_exceptions=False)
    assert verdict.name == "held", verdict.details


@pytest.mark.parametrize("kind", FEDERAL_KINDS)
def test_a_communes_answer_counts_although_a_stall_holds_it_up(kind):
    answers = ((DAY, Act("answer", (0, "yes"))), (4 * DAY - 20 * SECOND, Act("answer", (1, "no"))))
    verdict = check(Story(kind, answers, outages=(replace(STALL, begin=4 * DAY - MINUTE),)))
    assert verdict.name == "held", verdict.details


@pytest.mark.parametrize(
    ("kind", "act"),
    [
        ("plain", Act("revoke", ("Dov",))),
        ("assembly", Act("appoint", ("Gil", None))),
        ("assembly", Act("revoke", ("Gil",))),
        ("secret", Act("revoke", ("Dov",))),
    ],
)
def test_a_revocation_or_change_of_proxy_applies_although_a_stall_holds_it_up(kind, act):
    earlier = (*PROXY, *VOTES) if kind == "assembly" else VOTES
    verdict = check(Story(kind, (*earlier, (END - 20 * SECOND, act)), outages=(STALL,)))
    assert verdict.name == "held", verdict.details
    assert verdict.diary.deadlines == [END]


def test_communes_answers_count_if_a_stall_leaves_no_time_to_report_them():
    answers = tuple((4 * DAY - 2 * MINUTE, Act("answer", (place, "yes"))) for place in range(4))
    stall = replace(STALL, begin=4 * DAY - 5 * MINUTE, end=SECOND)
    verdict = check(Story("endorsement", answers, outages=(stall,), skews={"t0": -3 * SECOND}))
    assert verdict.name == "held", verdict.details


def test_a_removal_applies_although_a_stall_holds_it_up():
    verdict = check(Story("plain", (*VOTES, *REMOVAL), outages=(STALL,)))
    assert verdict.name == "held", verdict.details


def test_a_removal_applies_although_a_stall_holds_it_up_while_the_gate_is_away():
    outages = (replace(STALL, end=45 * SECOND), replace(SLEEP, how="no gate"))
    verdict = check(replace(PHONES, acts=(*VOTES, *REMOVAL), outages=outages, has_gate=True))
    assert verdict.name == "held", verdict.details


def test_a_removal_applies_although_a_held_up_vote_is_read_first():
    vote = (END - 20 * SECOND, Act("vote_by_phone", ("Ada", "no")))
    stall = replace(STALL, begin=END - MINUTE)
    verdict = check(Story("plain", (*VOTES, *REMOVAL, vote), outages=(stall,), phones_at="t0"))
    assert verdict.name == "held", verdict.details


def test_a_teller_that_is_appointed_after_a_cancelled_assemblys_start_counts_none_of_its_votes():
    verdict = check(Story("assembly", ((-HOUR, Act("cancel")), *VOTES), changes=((-MINUTE, ("t1",)),)))
    assert verdict.name == "held", verdict.details


def test_a_teller_that_wakes_just_before_the_end_brings_back_no_revoked_secret_vote():
    nap = replace(SLEEP, end=-5 * SECOND, sync_delay=25 * SECOND)
    revocation = (END - 20 * SECOND, Act("revoke", ("Dov",)))
    verdict = check(Story("secret", (*VOTES, revocation), 4, outages=(nap,)))
    assert verdict.name == "held", verdict.details


def test_a_recall_counts_although_a_teller_without_a_battery_starts_just_before_the_end_by_its_clock():
    outage = Outage("t0", "restart", 4 * DAY - 72 * SECOND, 2 * HOUR, unset_for=2 * MINUTE)
    recall = (4 * DAY - MINUTE, Act("answer", (3, "recall")))
    verdict = check(Story("delegates", (recall,), outages=(outage,)))
    assert verdict.name == "held", verdict.details


def test_one_of_three_tellers_does_not_count_a_member_whose_removal_the_others_cannot_sign():
    outages = (SLEEP, replace(SLEEP, name="t1", how="clock ahead"))
    verdict = check(Story("plain", (*VOTES, *REMOVAL), 3, outages=outages))
    assert verdict.name == "held", verdict.details


def test_a_teller_whose_clock_is_behind_reports_an_answer_that_it_records_after_the_end():
    answers = ((DAY, Act("answer", (0, "yes"))), (4 * DAY - MINUTE, Act("answer", (3, "yes"))))
    outages = (
        Outage("t0", "restart", 4 * DAY - 2 * MINUTE, -5 * SECOND, unset_for=3 * MINUTE),
        Outage(COMMUNE, "sleep", 4 * DAY - 3 * MINUTE, HOUR),
    )
    verdict = check(Story("endorsement", answers, outages=outages))
    assert verdict.name == "held", verdict.details


def test_a_former_teller_without_a_line_waits_for_a_removal_that_its_successor_records_in_the_extension():
    outages = (replace(NO_LINE, name="t1", end=MINUTE), replace(NO_LINE, begin=END - 10 * SECOND, end=2 * DAY))
    story = Story("plain", (*VOTES, *REMOVAL), changes=((3 * MINUTE, ("t1",)),), outages=outages)
    verdict = check(story)
    assert verdict.name == "held", verdict.details


def test_assembly_loses_no_vote_in_eight_minutes_without_a_line() -> None:
    """That is longer than its extension, and the laws would allow a lapse."""
    acts = [(2 * MINUTE, Act("vote", (name, "yes"))) for name in ("Ada", "Ben")]
    acts += [(END - 2 * MINUTE, Act("vote_by_phone", (name, "no"))) for name in ("Cyd", "Dov", "Eve")]
    outage = Outage("t0", "no line", END - 3 * MINUTE, 8 * MINUTE)
    diary = play(Story("assembly", tuple(acts), outages=(outage,), phones_at="t0", has_gate=True))
    assert diary.outcome.result == "rejected 2:3"
    assert diary.ended_at < END + 16 * MINUTE
