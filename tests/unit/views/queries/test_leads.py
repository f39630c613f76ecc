"""The query for how a commune's answers stand."""

import pytest

from tests.support.councils.real_charters import HOUR
from tests.support.federations.lead_pages import open_cedar
from tests.support.federations.leads import Cedar
from tests.vectors.council_histories import run_tellers

pytestmark = pytest.mark.trio


async def test_the_standing_follows_the_answers_and_shows_only_a_recorded_lead(tmp_path):
    cedar = Cedar(12)
    async with open_cedar(tmp_path, cedar) as pages:
        standing = await pages.build_standing()
        assert (standing.counts, standing.minimum, standing.threshold) == (True, 3, None)
        assert standing.deadline == cedar.start + 169 * HOUR - 600_000
        assert standing.summary == "None of us has answered yet."
        cedar.answer([0, 1], "yes")
        cedar.answer([2, 3, 4], "abstain")
        assert (await pages.build_standing()).summary.endswith(
            "at least 3 of us must give the same one. Abstentions do not count towards that."
        )
        cedar.world.move(cedar.people[5], cedar.build_answer("yes"))
        standing = await pages.build_standing()
        assert (standing.lead, standing.is_waiting) == (None, True)
        assert "Then 'Yes' will lead, with 3 of the 3" in standing.summary
        cedar.answer([2, 3], "no")
        standing = await pages.build_standing()
        assert [(one.choice, one.count) for one in standing.answers] == [("yes", 3), ("no", 2), ("abstain", 1)]
        assert standing.summary.startswith("'Yes' is leading, with 3 of the 5 who take a side.")
        cedar.answer([4], "no")
        assert "none has more than 3 of the 6" in (await pages.build_standing()).summary
        cedar.answer([0, 1, 5, 6], "no")
        standing = await pages.build_standing()
        assert (standing.decision, standing.lead, standing.counts) == ("No", None, False)


async def test_after_the_end_the_lead_is_the_one_that_was_counted(tmp_path):
    cedar = Cedar(12)
    cedar.answer(range(3), "yes")
    assert cedar.count(delegate="no") == "yes"
    async with open_cedar(tmp_path, cedar) as pages:
        assert (await pages.build_standing()).summary == "'Yes' led, with 3 of the 3 who took a side."
        cedar.answer(range(3, 7), "no")
        assert (await pages.build_standing()).summary == "'Yes' led. It took the lead with 3 of our answers."


async def test_a_lead_does_not_count_in_an_older_federation(tmp_path):
    cedar = Cedar(6, above="folkmoot/8")
    cedar.answer(range(3), "yes")
    async with open_cedar(tmp_path, cedar) as pages:
        standing = await pages.build_standing()
    assert (standing.counts, standing.summary, standing.lead.count) == (False, "", 3)


async def test_members_are_told_why_a_vote_above_was_extended(tmp_path):
    cedar = Cedar(6)
    async with open_cedar(tmp_path, cedar) as pages:
        assert "so voting continues" not in await pages.read(0)
        cedar.top.clock = cedar.world.clock = cedar.start + 175 * HOUR
        run_tellers(cedar.top, cedar.valley.tellers, 120)
        assert cedar.ballot.current.number == 1
        for path in (None, ""):
            assert "Valley: The counting computer was off, busy or cut off at" in await pages.read(0, path)


async def test_the_questions_page_adds_up_the_ticks_for_each_option(tmp_path):
    cedar = Cedar(12, question={"rule": "approval/1", "options": ["Adler", "Birk", "Cole"]})
    async with open_cedar(tmp_path, cedar) as pages:
        cedar.answer([0, 1], [0, 1])
        cedar.answer([2], [1, 2])
        assert "How many chose each: Birk 3, Adler 2, Cole 1." in await pages.read(0)
        cedar.answer([3, 4, 5, 6], [1])
        cedar.count(delegate=[0])
        assert "How many chose each: Birk 7, Adler 2, Cole 1." in await pages.read(0)
