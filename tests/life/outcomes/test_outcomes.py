"""Every screen tells the same outcome, and the law notices one that does not."""

import pytest

from tests.life.outcomes import planted_faults
from tests.life.outcomes.facts import find_facts
from tests.life.outcomes.stories import Plot, check_law, open_story, play_step, play_story
from tests.support.harness.repetitions import repetitions

pytestmark = [pytest.mark.trio, pytest.mark.long]

STORIES = {
    "a district's no, an extension and a tie": (
        Plot(
            "Riverland",
            "vote",
            "begin, answer Mill nnn, answer Barn nnn, answer Hill yyy, cast Dock y, count; oversleep; finish",
        ),
        ["vote", "vote", "rejected"],
        {
            (1, planted_faults.count_support_for_no_as_yes): {"counts", "members", "who"},
            (1, planted_faults.report_our_no_as_yes): {"who"},
            (3, planted_faults.search_only_at_home): {"told"},
        },
    ),
    "a suggestion comes into force": (
        Plot(
            "Riverland",
            "text",
            "begin, suggest, amend; agree, answer Mill yyyy, answer Barn yyy, answer Hill yyy, count; finish",
        ),
        ["delegates", "communes", "in force"],
        {
            (1, planted_faults.forget_what_replaced_a_wording): {"stage", "wording"},
            (3, planted_faults.list_every_wording): {"once"},
        },
    ),
    "a recall costs the quorum": (
        Plot("North", "voted text", "begin, put_to_vote, cast Mill y, cast Barn y, recall Barn; finish"),
        ["vote", "no quorum"],
        {},
    ),
    "a vote is repeated, and the communes then consent": (
        Plot(
            "Riverland",
            "voted text",
            "begin, put_to_vote, finish; put_to_vote, answer Mill yyyy, answer Barn yyy, answer Hill yyy, answer Dock yyy, count, count",
        ),
        ["no quorum", "communes"],
        {},
    ),
    "the first to agree is recalled": (
        Plot("North", "text", "begin, recall Mill; agree, answer Mill nnnn, answer Barn yyy, finish"),
        ["delegates", "refused"],
        {},
    ),
    "the region's log is not here": (
        Plot("Riverland", "text", "begin, suggest, amend, agree, answer Mill nnnn, finish", on_laptop=True),
        ["refused"],
        {},
    ),
}
"""A story, its stage after each step, and the clauses that have to find each fault that is planted after a step."""


@pytest.mark.parametrize(("plot", "stages", "planted"), STORIES.values(), ids=STORIES)
async def test_the_law_holds_and_finds_planted_faults(tmp_path, plot, stages, planted):
    async with open_story(tmp_path, plot) as story:
        for number, (step, stage) in enumerate(zip(plot.steps.split("; "), stages, strict=True), 1):
            await play_step(story, step)
            assert find_facts(story).stage == stage
            assert await check_law(story) == []
            for fault in [fault for after, fault in planted if after == number]:
                with fault():
                    assert {one.clause for one in await check_law(story)} >= planted[number, fault], fault.__name__


@pytest.mark.parametrize("seed", repetitions(range(6, 26), quick=0, long=1))
async def test_the_law_holds_in_a_random_story(tmp_path, seed):
    assert await play_story(seed, tmp_path)
