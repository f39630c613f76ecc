"""The title of a budget vote names the currency that was typed, or else that of the council's accounts."""

import pytest

from folkmoot.errors import Refused
from folkmoot.formats.parsing.costs import names_currency
from folkmoot.views.queries.ballots.ballot_drafts import build_ballot_draft
from folkmoot.views.schemas.ballot_drafts import BallotAsked
from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.account_entries import write_entry
from tests.support.councils.farm_councils import ADA, make_council
from tests.support.pages.page_client import open_pages

RULE = "equal-shares-cost"


@pytest.mark.parametrize("title", ["Projects (€)", "Spend $500", "500 EUR for what?", "Our 500 euros", "Roof (kr)"])
def test_a_title_can_name_its_currency(title):
    assert names_currency(title)


@pytest.mark.parametrize("title", ["Projects", "What should we all try?", "A pen for the goats (north)"])
def test_ordinary_words_are_no_currency(title):
    assert not names_currency(title)


@pytest.mark.trio
@pytest.mark.parametrize("has_accounts", [False, True])
async def test_a_budget_vote_gets_one_currency(tmp_path, has_accounts):
    world, _ = make_council()
    if has_accounts:
        write_entry(world, ADA, (None, 500), (("place", "till"), -500), unit="CHF")
    membership = format_operation_id(world.council.head.persons()[ADA.key])
    async with open_pages(tmp_path, world) as hall:
        council = hall.node.service.councils[world.council.id]

        def plan_title(title, *options):
            asked = BallotAsked(membership, title, lasts=864_000, options=options, rule=RULE, settings={"budget": 500})
            return build_ballot_draft(hall.hall.local, council, asked).texts[0]

        assert plan_title("Spring", "Bench=300", "Lamp=20") == ("Spring (CHF)" if has_accounts else "Spring")
        assert plan_title("Autumn", "Bench=£300", "Lamp=20") == "Autumn (£)"
        assert plan_title("Winter, in euros", "Bench=300", "Lamp=20") == "Winter, in euros"
        with pytest.raises(Refused, match="different currencies"):
            plan_title("Spring", "Bench=£300", "Lamp=20 €")
        terms = encode({"question": {"rule": "approval/1", "options": ["Bench", "Lamp"], "settings": {"budget": 500}}})
        with pytest.raises(Refused, match="would ignore the setting 'budget'"):
            build_ballot_draft(hall.hall.local, council, BallotAsked(membership, "Spring", lasts=864_000, terms=terms))
