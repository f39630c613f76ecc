"""Tests of the law of tallies, and that it finds the faults that are planted for it."""

import pytest

from tests.support.harness.repetitions import repetitions

from .answer_stories import BrokenLaw
from .planted_faults import TALLY_FAULTS
from .tally_laws import check_tally_story
from .tally_stories import Setting, draw_setting

pytestmark = pytest.mark.slow

STORIES = {
    "a waking teller does not listen": (Setting(mishap="asleep", tellers=1), "counted"),
    "tellers count again": (Setting(mishap="interrupted", tellers=1), "once"),
    "lost lists leave the divisor": (Setting(mishap="none", tellers=1, has_padding=True), "weight"),
    "one teller's request is enough": (Setting(mishap="none", tellers=4), "once"),
    "no time for the last answers": (Setting(mishap="none", tellers=1), "counted"),
    "a broken gate is awaited for ever": (Setting(mishap="broken gate", tellers=1), "counted"),
    "no tally in overtime": (Setting(mishap="overtime", tellers=1), "counted"),
    "a middle tier counts once": (Setting(mishap="asleep", tellers=1, levels=3), "counted"),
}
"""A fault -> the setting of a story that shows it, and the law that it breaks there."""


@pytest.mark.parametrize("seed", repetitions(range(60), quick=1, long=1))
def test_the_winners_are_those_of_a_direct_count(seed):
    check_tally_story(draw_setting(seed))


@pytest.mark.parametrize("fault", repetitions(TALLY_FAULTS, quick=0, long=3))
def test_a_law_finds_a_planted_fault(fault):
    setting, law = STORIES[fault]
    check_tally_story(setting)
    with TALLY_FAULTS[fault](), pytest.raises(BrokenLaw) as broken:
        check_tally_story(setting)
    assert broken.value.law == law
