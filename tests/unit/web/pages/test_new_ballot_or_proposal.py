"""Tests of what the button "New" offers, and of the form that puts a version of a proposal to a vote."""

import re
from pathlib import Path

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.unit.web.pages.test_proposal_list import ADA, BEN, build_street

pytestmark = pytest.mark.trio


async def test_new_group_is_offered_five_ways_to_begin(tmp_path: Path) -> None:
    async with open_pages(tmp_path, build_street()) as hall:
        page = await hall.page(BEN, "/begin")
        assert "Ask a quick question" in page
        links = re.findall(
            r'<li[^>]*>\s*<a [^>]*href="/c/\w+([^"]*)".*?<strong[^>]*>([^<]*)',
            page[page.index('id="begin"') : page.index("</main>")],
            re.DOTALL,
        )
        assert [words for _, words in links] == [
            "Talk about something",
            "Propose a text",
            "Vote or elect",
            "Let’s meet",
        ]
        for (address, _), act in zip(links, ("openTalk", "propose", "ask", "callMeeting"), strict=True):
            assert f'data-act="{act}"' in await hall.page(BEN, address)
        assert re.findall(r'name="candidate"[^>]*><[^>]*>(\w+)', await hall.page(BEN, links[2][0])) == ["Ada", "Ben"]


async def test_vote_form_shows_and_names_exactly_the_requested_version(tmp_path: Path) -> None:
    world = build_street()
    fee, bench = world.proposal(ADA, "The fee", "40 euros."), world.proposal(ADA, "A bench")
    body = {"proposal": fee, "replaces": fee, "text": 0, "title": 1}
    replaced, other = (
        world.say(BEN, "proposal.amend", body, (fee,), texts=(f"{n} euros.", "A high fee")) for n in (9, 400)
    )
    about = f"/new?about={format_operation_id(fee)}"
    async with open_pages(tmp_path, world) as hall:
        for query, version, shown in (
            ("", fee, "text by Ada The fee 40 euros."),
            (f"&text={format_operation_id(other)}", other, "text by Ben A high fee 400 euros."),
        ):
            page = await hall.page(ADA, about + query)
            assert shown in plain_page_text(page)
            assert f'data-version="{format_operation_id(version)}" data-holds=""' in page
        page = await hall.page(ADA, f"{about}&text={format_operation_id(replaced)}")
        assert "This text is no longer open" in page
        assert 'data-act="ask"' not in page
        assert (await hall.asks(ADA, f"{about}&text={format_operation_id(bench)}"))[0] == 403
