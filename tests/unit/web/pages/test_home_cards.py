"""Tests of the home page's cards: each pending item has one, with its buttons or a link to the page that has them."""

import re
from datetime import timedelta
from pathlib import Path

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.life.commune import Commune
from tests.life.page_links import serve_pages
from tests.life.stories import commune_after
from tests.support.federations.reviewed_federations import ReviewedFederation
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio

ADOPTED = "Ada propose; Ben agree 1; Cyd agree 1"


async def read_cards(home: Path, commune: Commune, name: str) -> list[str]:
    """Return the HTML of the cards on the home page of the member `name`.

    home: a data folder for the node.
    """
    async with serve_pages(home, commune) as hall:
        html = await hall.page(commune.people[name].person, device=commune.people[name].device)
    cards = re.findall(r'<details class="lamp turn"[^>]* data-item=.*?</details>', html, re.DOTALL)
    ids = [re.search(r' id="(\S+)"', card)[1] for card in cards]
    assert len(ids) == len(set(ids))
    return cards


@pytest.mark.slow
@pytest.mark.parametrize(
    ("steps", "address"),
    [
        (f"{ADOPTED}; Ada take_on 1; Ada a_day - 4", "p/"),
        (f"{ADOPTED}; Ben look_again 1; Ada a_day - 4", "p/"),
        ("Ada propose; Ben refuse 1; Cyd refuse 1; Dov refuse 1", "p/"),
        ("Ada task; Ada list_; Dov leave", "rota/next"),
    ],
    ids=["a task that is due", "a decision to look at again", "a refused text", "a rota for someone who left"],
)
async def test_a_card_asks_for_agreement_only_to_open_proposals(tmp_path: Path, steps: str, address: str) -> None:
    (card,) = await read_cards(tmp_path, commune_after(steps), "Ada")
    assert "<form" not in card
    assert f"/{address}" in card


async def test_a_decision_with_two_requests_has_two_cards(tmp_path: Path) -> None:
    c = commune_after(ADOPTED)
    day = (c.day + timedelta(days=3)).isoformat()
    c.say("Ada", "talk.deed", {"on": c.made[1], "does": True, "by": day, "again": day}, c.made[1])
    c.pass_by(4 * 86_400_000)
    assert len(await read_cards(tmp_path, c, "Ada")) == 2


async def test_questions_of_a_reviewing_council_have_a_card(tmp_path: Path) -> None:
    c = ReviewedFederation()
    _, version = c.top.adopt()
    c.says("ask", version, "Who pays for the ferry?")
    async with open_pages(tmp_path, c.top.world) as hall:
        html = await hall.page(c.top.people[0])
    assert "We have been asked: Who pays for the ferry?" in html
    assert "/reviews#" in html
    assert f"/question/{format_operation_id(version)}" in html
