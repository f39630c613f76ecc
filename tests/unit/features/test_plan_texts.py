"""What the page of a text says about the plan from which it was made."""

import pytest

from node.features.plan.messages import write_plan_text
from node.features.plan.postings_queries import PlanWords
from node.features.plan.proposals_queries import has_totals
from node.i18n.languages import list_languages, load_language
from protocol.ids import format_operation_id
from tests.unit.features.test_plans import Planners
from tests.unit.web.pages.test_higher_delegates import open_hall


@pytest.mark.trio
async def test_text_warns_its_readers_of_outdated_or_false_figures(tmp_path):
    p = Planners()
    p.answer(p.ben, 99, 20)
    outdated = p.take("propose")
    p.answer(p.ben, 30, 20)
    true = p.take("propose")
    kind, body, needs, texts = p.draft("propose")
    false = p.world.say(p.cyd, kind, body, needs, texts=[one.replace("10 short", "Enough") for one in texts])
    async with open_hall(tmp_path, p.tiers) as pages:
        for text in (outdated, true, false):
            page = await pages.page(p.ben, f"/p/{format_operation_id(text)}")
            assert 'id="plan-source"' in page
            assert ("may differ from the plan" in page) == (text != true)


def test_true_text_is_recognised_in_every_language():
    p = Planners()
    for needed in ("0", "20", "12345,5"):
        p.answer(p.ben, needed, 20)
        plan = p.read()
        for code in list_languages():
            text = write_plan_text(plan, load_language(code))
            assert has_totals(text, PlanWords(plan.title, plan.items), plan.totals), text
