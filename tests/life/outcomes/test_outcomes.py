"""Every screen tells the same outcome, and the law notices one that does not."""

import pytest

from tests.life.outcomes import planted_faults
from tests.life.outcomes.facts import find_facts
from tests.life.outcomes.list_law import count_sharers
from tests.life.outcomes.stories import FIRST_LIST_SEED, Plot, check_law, open_story, play_step, play_story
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
            "begin, suggest, amend; agree, answer Mill yyyy, answer Barn yyy, answer Hill yyy; finish",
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


ANSWERS = "begin, answer Mill AB AC BE CA FA, answer Barn BC BA EF, answer Hill AB CE FB, cast Mill FC"
LIST_STORIES = {
    "seats through three tiers": (
        Plot("Riverland", "seats", f"{ANSWERS}, answer Dock CE, cast Dock FE, cast North EC, close, finish"),
        {planted_faults.leave_the_figures_multiplied: {"figures"}},
    ),
    "an election": (
        Plot("North", "election", f"{ANSWERS}, answer Dock CE EA AF, close; finish"),
        {planted_faults.call_a_tally_a_lead: {"no decision", "lists"}},
    ),
    "an election that has ended": (
        Plot("North", "election", f"{ANSWERS}, answer Dock CE EA AF, close, finish"),
        {planted_faults.show_totals_in_an_election: {"lists"}},
    ),
    "ticks": (Plot("North", "ticks", f"{ANSWERS}, close, finish"), {planted_faults.show_the_lists_above: {"lists"}}),
    "a budget without the region's log": (Plot("Riverland", "budget", f"{ANSWERS}, close, finish", on_laptop=True), {}),
}
"""A story, and the clauses that have to find each fault that is planted at its end."""


@pytest.mark.parametrize("name", repetitions(LIST_STORIES, quick=0, long=1))
async def test_the_law_holds_for_shared_votes(tmp_path, name):
    plot, planted = LIST_STORIES[name]
    async with open_story(tmp_path, plot) as story:
        for step in plot.steps.split("; "):
            await play_step(story, step)
            assert count_sharers(story, story.home) == 5
            assert await check_law(story) == []
        for fault, clauses in planted.items():
            with fault():
                assert {one.clause for one in await check_law(story)} >= clauses, fault.__name__


SEEDS = [*range(6, 26), *range(FIRST_LIST_SEED, FIRST_LIST_SEED + 10)]


@pytest.mark.parametrize("seed", repetitions(SEEDS, quick=0, long=1))
async def test_the_law_holds_in_a_random_story(tmp_path, seed):
    assert await play_story(seed, tmp_path)
