"""What most communes answer is their federation's vote, through every tier, whatever the delegates do."""

from dataclasses import replace

import pytest

from tests.support.harness.case_selection import select_cases
from tests.support.harness.repetitions import repetitions

from . import planted_faults
from .laws import BrokenLaw
from .play import play_story
from .stories import AT_ONCE, Answer, Defiance, Motion, Rival, Story, draw_story

pytestmark = pytest.mark.slow

ALL, MOST = (0, 1, 2, 3, 4), (0, 1, 2)
MOST_SAY_YES = Answer(0, 0, MOST, "yes")
REGION_IS_SPLIT = (Answer(0, 1, (0,), "yes"), Answer(0, 1, (1,), "no"))
FOUR_TIERS = Story((MOST_SAY_YES, *REGION_IS_SPLIT), height=4)
ENDORSED_NO = Motion(5, 0, "no", tuple((0, one) for one in ALL))

FAULTS = [
    (
        planted_faults.prefer_instruction_for_the_ballot,
        replace(FOUR_TIERS, steps=(*FOUR_TIERS.steps, Rival(1, 0, MOST, "no", about="answer ballots"))),
        "guarantee",
    ),
    (
        planted_faults.let_a_minority_instruct,
        Story((Answer(0, 0, (0,), "no"), Answer(0, 0, (1,), "yes"), Rival(1, 0, (4,), "no", rule="majority-simple/1"))),
        "no minority",
    ),
    (planted_faults.forbid_a_text, Story((MOST_SAY_YES,)), "words"),
    (planted_faults.accept_any_title, Story((MOST_SAY_YES, Rival(1, 0, (4,), "yes"))), "words"),
    (planted_faults.accept_only_the_parents_own_questions, FOUR_TIERS, "words"),
    (planted_faults.accept_any_question, Story((Rival(1, 0, (4,), "yes", about="old"),)), "no question"),
    (planted_faults.give_all_tiers_one_deadline, FOUR_TIERS, "guarantee"),
    (
        planted_faults.accept_any_deadline,
        Story((MOST_SAY_YES, Rival(210, 0, ALL, "no", ends="at once")), notice=0),
        "guarantee",
    ),
    (
        planted_faults.open_only_both_sides,
        Story((Answer(0, 0, ALL, "abstain"), Defiance(1, 1, (2,), "no"))),
        "guarantee",
    ),
    (planted_faults.open_only_both_sides, Story((Answer(0, 0, MOST, "block"),), rule="consent/1"), "guarantee"),
    (planted_faults.endorse_without_answering, Story((MOST_SAY_YES, ENDORSED_NO)), "guarantee"),
    (
        planted_faults.accept_any_words,
        Story((Rival(AT_ONCE, 0, (), "yes", lie="false words"), MOST_SAY_YES), communes=3, liar=(0, "silent")),
        "words",
    ),
]
FAULTS_IN_CI = (
    planted_faults.endorse_without_answering,
    planted_faults.let_a_minority_instruct,
    planted_faults.forbid_a_text,
    planted_faults.accept_any_question,
)
"""One for each law."""
STORIES = {repr(story): pytest.param(story, id=plant.__name__) for plant, story, _ in FAULTS}
"""The stories of the planted faults, each once."""


@pytest.mark.parametrize("seed", repetitions(range(100), quick=1, long=0))
def test_the_top_counts_what_most_communes_answered(seed):
    play_story(draw_story(seed))


@pytest.mark.parametrize("story", STORIES.values())
def test_the_story_of_a_planted_fault_keeps_the_laws_without_it(story):
    play_story(story)


@pytest.mark.parametrize(
    ("plant", "story", "law"), select_cases(FAULTS, in_ci=[one for one in FAULTS if one[0] in FAULTS_IN_CI])
)
def test_the_laws_find_a_planted_fault(plant, story, law):
    with plant(), pytest.raises(BrokenLaw) as broken:
        play_story(story)
    assert broken.value.law == law


@pytest.mark.parametrize("plot", [(), (Rival(1, 0, ALL, "no"),)], ids=["forgetting", "defying"])
def test_older_rules_break_the_guarantee(plot):
    story = Story((MOST_SAY_YES, *plot))
    assert play_story(story).counted == "yes"
    with pytest.raises(BrokenLaw, match="guarantee"):
        play_story(replace(story, rules="folkmoot/7"))


def test_five_tiers_answer_in_seven_and_a_half_days_against_all_delegates():
    beside = [Answer(0, tier, (number,), choice) for tier in (1, 2) for number, choice in enumerate(("yes", "no"))]
    defiance = [Defiance(1, tier, MOST, "no") for tier in range(4)]
    assert play_story(Story((MOST_SAY_YES, *beside, *defiance), height=5, hours=181)) == ("yes", "yes")


@pytest.mark.parametrize("hours", [190, 240], ids=["after the tellers' ballots", "before them"])
def test_communes_can_change_their_answer_after_endorsing_a_motion(hours):
    """One commune is silent, so the endorsement is only counted after its week."""
    motion = ENDORSED_NO._replace(endorsers=ENDORSED_NO.endorsers[:4])
    assert play_story(Story((motion, Answer(9, 0, ALL, "yes")), hours=hours)).counted == "yes"


@pytest.mark.parametrize(
    ("story", "counted"),
    [
        (Story((Answer(0, 0, (0, 1), "yes"),), communes=4, hours=122), "no"),
        (Story((Answer(0, 0, (0, 1), "yes"),), communes=3, founder_stays=True), "no"),
        (Story((MOST_SAY_YES,), hours=131, notice=96), "no"),
        (Story((MOST_SAY_YES, Answer(1, 0, (0,), None))), "no"),
        (Story((MOST_SAY_YES, Answer(204, 0, ALL, "no"))), "yes"),
    ],
    ids=["half", "the founder counts", "too short", "a split answer", "a late change"],
)
def test_the_limits_of_the_guarantee(story, counted):
    steps = (*story.steps, Defiance(2, 1, (2,), "no"))
    assert play_story(replace(story, steps=steps)).counted == counted
