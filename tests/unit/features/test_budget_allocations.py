"""Tests that only the costs which voters saw count as money that a ballot has allocated."""

from pathlib import Path
from typing import Any

import pytest

from tests.support.councils.farm_councils import ADA, BEN, hold_pledge_round, make_council
from tests.support.pages.page_client import open_pages, plain_page_text

BUDGET = {"rule": "equal-shares-cost/1", "options": ["Roof"], "settings": {"budget": 9000, "costs": [9000]}}


@pytest.mark.parametrize(
    ("question", "choice", "allocates"),
    [
        (BUDGET, [[0, 1]], True),
        ({"rule": "majority-simple/1", "settings": {"costs": [9000]}}, "yes", False),
        ({"rule": "majority-simple/1", "settings": {"costs": []}}, "yes", False),
    ],
    ids=["budget", "unseen costs", "invalid costs"],
)
@pytest.mark.trio
async def test_only_a_budget_allocates_its_costs(tmp_path: Path, question: Any, choice: Any, allocates: bool) -> None:
    world, teller = make_council()
    lines = [["ours", b"", 500], ["place", b"till", -500]]
    world.say(ADA, "book.entry", {"day": "2026-09-21", "unit": "EUR", "lines": lines})
    ballot = hold_pledge_round(world, teller, [choice] * 3, question).removeprefix("/b/")
    async with open_pages(tmp_path, world) as hall:
        page = plain_page_text(await hall.page(BEN, f"/till/decision/{ballot}"))
    assert ("Allocated €9,000.00" in page) == allocates
