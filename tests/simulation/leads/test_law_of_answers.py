"""The top counts what the commune's members meant, and everyone who reads the logs agrees.

Each planted fault has a short story of its own, which states no result: the laws judge it like a random one.
"""

from dataclasses import replace

import pytest

from tests.support.federations.lead_questions import LISTS
from tests.support.federations.leads import LEAD_RULES
from tests.support.harness.repetitions import repetitions

from .answer_stories import BrokenLaw, Setting
from .laws import check_story
from .lying_teller import LIES
from .planted_faults import FAULTS
from .random_stories import draw_story

VOTE = Setting(size=8)
APPROVAL = replace(VOTE, is_approval=True)


@pytest.mark.slow
@pytest.mark.parametrize("seed", repetitions(range(200), quick=2, long=0))
def test_the_top_counts_what_the_members_meant(seed):
    check_story(*draw_story(seed))


@pytest.mark.slow
@pytest.mark.parametrize("lie", LIES)
def test_one_teller_of_four_changes_no_lead(lie):
    def play(story):
        for choice in ("no", "yes"):
            story.answer_all(range(3), choice)
            story.lie(lie, "no")
        story.lie(lie, "no")

    assert check_story(replace(VOTE, tellers=4), play) == "lead"


def answer_yes(story):
    story.answer_all(range(3), "yes")
    story.sign_epoch()


def answer_with_a_word(story):
    answer_yes(story)
    return LISTS[1]


def abstain(story):
    answer_yes(story)
    story.answer_all(range(3, 6), "abstain")


def answer_after_a_lost_vote(story):
    story.open_ballot("yes")
    story.vote(range(3, 7), "no")
    story.end_ballot()
    answer_yes(story)


def vote_against_the_lead(story):
    answer_yes(story)
    story.open_ballot("yes")
    story.vote([0], "no")


def vote_it_down_in_secret(story, *, is_recorded=True):
    answer_yes(story)
    story.open_ballot("yes", is_secret=True)
    story.vote(range(3, 7), "no")
    story.end_ballot(is_recorded=is_recorded)


def answer_before_the_result_is_recorded(story):
    vote_it_down_in_secret(story, is_recorded=False)
    story.answer_all(range(3), "no")


def vote_against_the_other_side_in_secret(story):
    story.answer_all(range(4), "no")
    story.open_ballot("yes", is_secret=True)
    story.vote(range(4, 7), "yes")
    story.vote(range(2), "no")
    story.end_ballot()


def divide_into_classes(story):
    answer_yes(story)
    story.divide("each")
    story.answer(0, "yes")


def give_a_seat(story):
    answer_yes(story)
    story.give_seat()
    story.answer(0, "yes")


def become_too_small(story):
    answer_yes(story)
    story.leave(5)
    story.answer(0, "yes")


def disagree_with_herself(story):
    story.answer_all([1, 2], "yes")
    story.answer_twice(0, ["yes", "no"])


STORIES = {
    "noes take no side": (VOTE, answer_after_a_lost_vote, "counted"),
    "abstentions take a side": (VOTE, abstain, "counted"),
    "classes are ignored": (VOTE, divide_into_classes, "counted"),
    "seats are ignored": (VOTE, give_a_seat, "counted"),
    "a lead freezes": (replace(VOTE, fewest_members=8), become_too_small, "counted"),
    "no count after a vote": (VOTE, vote_against_the_lead, "counted"),
    "a vote makes no epoch": (VOTE, vote_against_the_lead, "foreseen"),
    "no count after a secret ballot": (VOTE, vote_it_down_in_secret, "counted"),
    "a full epoch goes on": (replace(VOTE, room=1), answer_before_the_result_is_recorded, "room"),
    "a secret no helps": (VOTE, vote_against_the_other_side_in_secret, "outnumbered"),
    "a lead comes first": (replace(APPROVAL, above=(LEAD_RULES,) * 2, history="refused"), answer_yes, "counted"),
    "leads erase": (replace(APPROVAL, subject="erase"), answer_yes, "counted"),
    "leads roll back": (replace(APPROVAL, subject="resume"), answer_yes, "counted"),
    "anyone may ask": (replace(APPROVAL, history="hurried"), answer_yes, "counted"),
    "a teller asks again": (replace(APPROVAL, history="refused"), answer_yes, "counted"),
    "a delegate asks first": (replace(APPROVAL, history="raced"), answer_yes, "counted"),
    "leads change the charter": (replace(VOTE, subject="charter"), answer_yes, "counted"),
    "both devices count": (VOTE, disagree_with_herself, "counted"),
    "any choice fits": (replace(VOTE, subject="trees"), answer_with_a_word, "counted"),
    "older parents count": (replace(VOTE, above=("folkmoot/8", LEAD_RULES)), answer_yes, "counted"),
}
IN_CI = ("noes take no side", "a vote makes no epoch", "a full epoch goes on", "a secret no helps")
"""One fault for each law."""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("setting", "play"),
    {(setting, play): pytest.param(setting, play, id=fault) for fault, (setting, play, _) in STORIES.items()}.values(),
)
def test_the_story_of_a_planted_fault_keeps_the_laws_without_it(setting, play):
    check_story(setting, play)


@pytest.mark.slow
@pytest.mark.parametrize("fault", repetitions(dict.fromkeys([*IN_CI, *FAULTS]), quick=len(IN_CI), long=0))
def test_a_law_finds_a_planted_fault(fault):
    setting, play, law = STORIES[fault]
    with FAULTS[fault](), pytest.raises(BrokenLaw) as broken:
        check_story(setting, play)
    assert broken.value.law == law
