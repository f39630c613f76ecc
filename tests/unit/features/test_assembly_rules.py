"""Tests of the page on which a council allows its general assemblies to decide."""

import re
from pathlib import Path

import pytest

from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot.formats.documents.charter_text import describe_assemblies
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, NEWEST_RULES
from tests.support.councils.farm_councils import ADA, make_council
from tests.support.pages.page_client import open_pages, plain_page_text


@pytest.mark.trio
async def test_members_choose_rules_for_their_kind_of_group(tmp_path: Path) -> None:
    world, _ = make_council()
    async with open_pages(tmp_path, world) as hall:
        assert "A co-op in Germany" in plain_page_text(await hall.page(ADA, "/assembly/rules"))
        page = await hall.page(ADA, "/assembly/rules?kind=coop-de&notice=21&proxies=1")
        assert "The agenda goes out 21 calendar days ahead." in plain_page_text(page)
        assert "A member can be proxy for 1 other." in plain_page_text(page)
        assert "that person can decide alone" in page
        effect = re.search(r'data-effect="([0-9a-f]+)"', page)
        assert effect is not None
        world.move(ADA, decode(bytes.fromhex(effect[1]), 1 << 16))
        await hall.hears()
        assert "Someone has already asked" in await hall.page(ADA, "/assembly/rules?kind=coop-de&notice=21&proxies=1")


@pytest.mark.trio
async def test_owners_can_choose_to_count_shares(tmp_path: Path) -> None:
    world, _ = make_council()
    async with open_pages(tmp_path, world) as hall:
        page = await hall.page(ADA, "/assembly/rules?kind=other&counts=both&again=one")
        assert "we count both members and shares" in page
        effect = re.search(r'data-effect="([0-9a-f]+)"', page)
        assert effect is not None
        charter = decode(bytes.fromhex(effect[1]), 1 << 16)["charter"]
        assert (charter["shares"], charter["assembly"]["second"]["of"]) == (1, "heads")
        (owners,) = re.findall(
            r'data-effect="(\w+)"', await hall.page(ADA, "/assembly/rules?kind=owners-de&counts=shares")
        )
        assert decode(bytes.fromhex(owners), 1 << 16)["charter"]["shares"] == 0, "newcomers add nothing to thousandths"
        assert "each member has one vote" in plain_page_text(await hall.page(ADA, "/assembly/shares"))


@pytest.mark.trio
async def test_values_that_the_form_does_not_offer_are_ignored(tmp_path: Path) -> None:
    world, _ = make_council()
    async with open_pages(tmp_path, world) as hall:
        page = plain_page_text(
            await hall.page(ADA, "/assembly/rules?kind=coop-de&notice=0&quorum=x&again=x&special=x&proxies=20")
        )
        assert "The agenda can go out at the last moment." in page
        assert "proxy for 20 others" in page
        assert "Type a whole number." in await hall.page(ADA, "/assembly/rules?notice=-5")
        assert "the most is 20." in await hall.page(ADA, "/assembly/rules?proxies=21")
        assert "the most is 365." in await hall.page(ADA, "/assembly/rules?notice=366")


@pytest.mark.trio
async def test_only_the_changed_rule_is_described(tmp_path: Path) -> None:
    world, _ = make_council(
        rules=[NEWEST_RULES, ASSEMBLY_RULES], assembly=build_assembly_rules(SUGGESTED_RULES["coop-de"])
    )
    async with open_pages(tmp_path, world) as hall:
        page = await hall.page(ADA, "/rules/change?rule=assembly.notice&value=21")
        assert re.findall("<ins>(.*?)</ins>", page) == ["21"]
        assert "Invitations to assemblies that were sent before this change become invalid." in page
        page = await hall.page(ADA, "/rules/change?rule=assembly.second.after")
        assert "a second vote can end 30 minutes later" in page


def test_assembly_rules_are_described_for_the_terminal() -> None:
    rules = build_assembly_rules(SUGGESTED_RULES["coop-de"])
    assert describe_assemblies(rules) == [
        "general assemblies can decide what was on an agenda that everyone had 15 days before",
        "the agenda names the majority of each item: ordinary (more than 1/2), special (at least 3/4)",
        "each member can vote for up to 2 others there",
    ]
    assert describe_assemblies(None) == []
