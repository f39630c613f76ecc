"""Tests of repeating an earlier vote or proposal: the form is filled in with the earlier values."""

import html
import re
from pathlib import Path

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.life.page_links import serve_pages
from tests.life.stories import commune_after
from tests.support.councils.farm_councils import ADA, BEN, hold_pledge_round, make_council
from tests.support.pages.page_client import open_pages, plain_page_text

pytestmark = pytest.mark.trio


def find_form(page: str, link: str) -> str:
    """Return the target of the link whose text is `link`, relative to the council's address."""
    match = re.search(rf'<a(?: class="do quiet")? href="/c/[^/]+(/[^"]+)">{link}</a>', page)
    assert match is not None, plain_page_text(page)
    return html.unescape(match[1])


async def test_repeating_a_vote_prefills_the_form(tmp_path: Path) -> None:
    world, teller = make_council()
    question = {"rule": "schulze-winning/1", "options": ["Lake", "Hills"]}
    camp = hold_pledge_round(world, teller, [[[0], [1]], [[0], [1]], [[1], [0]]], question, hidden=True)
    lots = hold_pledge_round(world, teller, [], {"rule": "sortition/1", "options": ["Ada", "Ben"]})
    async with open_pages(tmp_path, world) as hall:
        form = await hall.page(BEN, find_form(await hall.page(BEN, camp), "Ask the same again"))
        assert "Ask the same again" not in await hall.page(BEN, lots), "the form does not offer this way to vote"
    assert ">Lake\nHills</textarea>" in form
    assert 'value="schulze-winning/1" checked' in form
    assert 'value="hidden" checked' in form
    assert 'value="all" required>' in form


async def test_repeating_a_proposal_prefills_the_form(tmp_path: Path) -> None:
    world, _ = make_council()
    body = {"title": 0, "text": 1, "files": [2]}
    camp = world.say(ADA, "proposal.open", body, texts=("A camp", "By the lake.", "a map"))
    path = f"/p/{format_operation_id(camp)}"
    async with open_pages(tmp_path, world) as hall:
        assert "Propose the same again" not in await hall.page(BEN, path), "it is still open"
        world.say(ADA, "proposal.withdraw", {"proposal": camp}, (camp,))
        await hall.hears()
        form = await hall.page(BEN, find_form(await hall.page(BEN, path), "Propose the same again"))
    assert ">A camp</textarea>" in form
    assert "By the lake.</textarea>" in form
    assert f"/operations/{format_operation_id(camp)}/contents/2" in form


async def test_a_rule_in_force_is_not_proposed_again(tmp_path: Path) -> None:
    c = commune_after("Ada propose; Ben agree 1; Cyd agree 1")
    path = f"/p/{format_operation_id(c.made[1])}"
    async with serve_pages(tmp_path, c) as hall:
        ada = c.people["Ada"]
        assert "Propose the same again" in await hall.page(ada.person, path, device=ada.device)
        c.say("Ada", "talk.rule", {"on": c.made[1], "rule": True}, c.made[1])
        await hall.hears()
        assert "Propose the same again" not in await hall.page(ada.person, path, device=ada.device)


async def test_an_adopted_rota_links_to_making_the_next_one(tmp_path: Path) -> None:
    c = commune_after("Ada task; Ada list_; Ben agree 2; Cyd agree 2")
    texts = [plan.on for _, plan in c.council.rota.lists()]
    async with serve_pages(tmp_path, c) as hall:
        ada = c.people["Ada"]
        page = await hall.page(ada.person, f"/p/{format_operation_id(texts[0])}", device=ada.device)
        assert find_form(page, "Make the next rota").startswith("/rota/next?weeks=")


async def test_a_card_says_how_many_agree_beside_its_buttons(tmp_path: Path) -> None:
    world, _ = make_council()
    text = "“Felt” was an idea for “The noise?”: 5 yes · 1 OK · 0 no"
    world.say(ADA, "proposal.open", {"title": 0, "text": 1}, texts=("Felt under all chairs", text))
    async with open_pages(tmp_path, world) as hall:
        card = plain_page_text(await hall.page(BEN))
    assert re.search(r"0 no .* 0 agree\. 2 are needed\. I agree", card), card
