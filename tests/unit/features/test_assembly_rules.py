"""Tests of the page on which a council allows its general assemblies to decide."""

import re
from pathlib import Path

import pytest

from node.api.messages.motions.rule_changes import describe_rule_changes
from node.documents.charter_text import describe_assemblies
from node.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from node.i18n.languages import Language
from protocol.codec import decode
from protocol.council.charter import ASSEMBLY_RULES, NEWEST_RULES, parse_charter
from tests.support.councils.small_councils import small_charter
from tests.support.pages.page_client import open_pages
from tests.unit.web.pages.test_pledge_rounds import ADA, make_council, plain_page_text

LANGUAGE = Language()


@pytest.mark.parametrize("kind", SUGGESTED_RULES)
def test_suggested_rules_make_a_valid_charter(kind: str) -> None:
    old = small_charter(rules=[NEWEST_RULES])
    rules = {"rules": [NEWEST_RULES, ASSEMBLY_RULES], "assembly": build_assembly_rules(SUGGESTED_RULES[kind])}
    new = parse_charter({**old.data(), **rules}).data()
    lines = describe_rule_changes(old.data(), new, 20, LANGUAGE)
    assert lines[0] == "General assemblies can decide, with short votes on an agenda."
    assert not [line for line in lines if "Another rule" in line]
    assert describe_rule_changes(new, old.data(), 20, LANGUAGE) == ["General assemblies can no longer decide anything."]


@pytest.mark.trio
async def test_members_choose_rules_for_their_kind_of_group(tmp_path: Path) -> None:
    world, _ = make_council()
    async with open_pages(tmp_path, world) as hall:
        assert "A co-op in Germany" in plain_page_text(await hall.page(ADA, "/assembly/rules"))
        page = await hall.page(ADA, "/assembly/rules?kind=coop-de&notice=21&proxies=1")
        assert "Everyone gets the agenda at least 21 days before the assembly." in plain_page_text(page)
        assert "Each member can vote for 1 other person who asks them to." in plain_page_text(page)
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
        assert "More than half of the votes, counted by members and by shares" in plain_page_text(page).replace(
            "it takes m", "M"
        )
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
            await hall.page(ADA, "/assembly/rules?kind=coop-de&notice=-5&quorum=x&again=x&special=x&proxies=99")
        )
        assert "The agenda can be sent at any time before the assembly." in page
        assert "up to 20 other people" in page


def test_only_the_changed_rule_is_described() -> None:
    rules = build_assembly_rules(SUGGESTED_RULES["coop-at"])
    first = parse_charter(
        {**small_charter(rules=[NEWEST_RULES]).data(), "rules": [NEWEST_RULES, ASSEMBLY_RULES], "assembly": rules}
    )
    second = {**first.data(), "assembly": {**rules, "proxies": 0}}
    assert describe_rule_changes(first.data(), second, 20, LANGUAGE) == [
        "No one can vote for someone else.",
        "Invitations to assemblies that were sent before this change become invalid.",
    ]
    broken = {**first.data(), "assembly": {"notice": "soon"}}
    assert describe_rule_changes(first.data(), broken, 20, LANGUAGE) == ["Another rule changes too: assembly."]


def test_assembly_rules_are_described_for_the_terminal() -> None:
    rules = build_assembly_rules(SUGGESTED_RULES["coop-de"])
    assert describe_assemblies(rules) == [
        "general assemblies can decide what was on an agenda that everyone had 15 days before",
        "the agenda names the majority of each item: ordinary (more than 1/2), special (at least 3/4)",
        "each member can vote for up to 2 others there",
    ]
    assert describe_assemblies(None) == []
