"""What is said of a passed vote when members come or go, or tellers are late."""

import pytest

from folkmoot.views.queries.federation.passed_progress import list_tier_standings
from folkmoot.views.queries.federation.passed_questions import find_passed_question
from tests.support.councils.real_charters import DAY, HOUR
from tests.support.federations.answering_tiers import MARGIN, build_instruction, found_tiers, run_tower, seat_tiers

pytestmark = [pytest.mark.trio, pytest.mark.slow]

LASTS = 10 * DAY


def find_question(tier, id):
    return find_passed_question(tier.service, tier.council, id)


async def test_a_newcomer_raises_the_majority_and_the_lapse_is_shown(tmp_path, mock_clock):
    async with run_tower(tmp_path, seat_tiers(found_tiers({}, {}), communes=2, founder_stays=True)) as tower:
        valley = tower.tiers[0]
        id = tower.ask(LASTS)
        await tower.wait()
        for number in (0, 1):
            valley.decide_in_commune(number, build_instruction(valley, id, "no"))
        await tower.wait()
        valley.seat_newcomer()
        tower.now = max(tower.now, valley.world.clock)
        assert list_tier_standings(find_question(valley, id))[0].needed == 3
        await tower.wait(LASTS - MARGIN + HOUR)
        assert valley.find_answer(id) is None
        assert list_tier_standings(find_question(valley, id))[0].state == "no answer"


async def test_an_extension_asks_no_one_beyond_the_ballots_of_the_tier_above(tmp_path, mock_clock):
    slow = {"durations": {"extension": 3 * 86_400}, "liar": "silent"}
    async with run_tower(tmp_path, seat_tiers(found_tiers(slow, {}, {}))) as tower:
        valley = tower.tiers[0]
        last = tower.now + LASTS - MARGIN
        id = tower.ask(LASTS)
        await tower.wait()
        tasks = valley.tasks
        valley.tasks = []
        await tower.wait(LASTS - 2 * MARGIN + HOUR)
        valley.tasks = tasks
        for task in tasks:
            task.wake = tower.now
        await tower.wait()
        question = find_question(valley, id)
        assert question.running[0].ballot.current.deadline > last
        assert question.end == last
        await tower.wait(MARGIN)
        assert not find_question(valley, id).is_open
