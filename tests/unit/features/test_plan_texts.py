"""What the page of a text says about the plan from which it was made."""

import pytest

from folkmoot.features.plan.messages import write_plan_text
from folkmoot.features.plan.postings_queries import PlanWords
from folkmoot.features.plan.proposals_queries import has_totals
from folkmoot.formats.i18n.languages import list_languages, load_language
from folkmoot_protocol.ids import format_operation_id
from tests.support.pages.tier_pages import open_hall
from tests.unit.features.test_plans import Planners
from tests.vectors.council_histories import open_ballot


@pytest.mark.trio
async def test_text_warns_its_readers_of_outdated_or_false_figures(tmp_path):
    p = Planners()
    p.answer(p.ben, 99, 20)
    outdated = p.take("propose")
    p.answer(p.ben, 30, 20)
    true = p.take("propose")
    kind, body, needs, texts = p.draft("propose")
    false = p.world.say(p.cyd, kind, body, needs, texts=[one.replace("10 short", "Enough") for one in texts])
    voted = p.world.say(p.ben, kind, body, needs, texts=[one.replace("10 short", "1 short") for one in texts])
    effect = {"kind": "adopt", "proposal": voted, "version": voted}
    vote = open_ballot(p.world, p.tiers[0].tellers, {"rule": "majority-simple/1"}, effect=effect, pins=[voted])
    async with open_hall(tmp_path, p.tiers) as pages:
        assert "may differ from the plan" in await pages.page(p.ben, f"/b/{format_operation_id(vote)}")
        for text in (outdated, true, false):
            page = await pages.page(p.ben, f"/p/{format_operation_id(text)}")
            assert 'id="plan-source"' in page
            assert ("may differ from the plan" in page.partition('id="text"')[0]) == (text != true)
        now = await pages.page(p.ben)
        assert [one for one in (outdated, true, false) if f'data-what="{format_operation_id(one)}"' in now] == [true]


def test_true_text_is_recognised_in_every_language():
    p = Planners()
    for needed in ("0", "20", "12345,5"):
        p.answer(p.ben, needed, 20)
        plan = p.read()
        for code in list_languages():
            text = write_plan_text(plan, load_language(code))
            assert has_totals(text, PlanWords(plan.title, plan.items), plan.totals), text
