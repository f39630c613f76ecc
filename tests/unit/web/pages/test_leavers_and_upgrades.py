"""Tests of the pages under rules version 4, where members who have left no longer count, and of upgrading the rules."""

from pathlib import Path

import pytest

from folkmoot.engine.p2p.peer_connections import KnownPeer
from folkmoot_protocol.council.charter import KNOWN_RULES as KNOWN
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import leave
from tests.support.councils.changing_rolls import RULES
from tests.support.councils.deciding_councils import V3World
from tests.support.pages.page_client import open_pages

pytestmark = pytest.mark.trio


async def test_a_result_says_how_many_have_left_since(tmp_path: Path) -> None:
    street = V3World("Ben", "Cyd", **RULES)
    ada, ben, cyd = street.people
    ballot = street.vote(None, rule="majority-absolute/1")
    street.say(ballot, "yes", "yes", "no")
    async with open_pages(tmp_path / "home", street.world) as hall:
        warning = "These will lose your agreement or your vote"
        assert warning in await hall.page(cyd, "/leaving")
        leave(street.world, cyd)
        street.end(ballot)
        await hall.hears()
        assert "3 were asked; 1 has left since." in await hall.page(ben, f"/b/{format_operation_id(ballot)}")
        assert warning not in await hall.page(ada, "/leaving")


async def test_a_council_is_offered_the_newest_rules_and_told_if_its_computers_know_them(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    notice, known_rules = ("People who ask for the same thing separately are counted together.", tuple(sorted(KNOWN)))
    older = "People who have left are no longer counted, either for or against."
    for number, (rules, ready) in enumerate((("folkmoot/3", True), ("folkmoot/5", True), ("folkmoot/10", False))):
        street = V3World("Ben", "Cyd", rules=[rules])
        async with open_pages(tmp_path / str(number), street.world) as hall:
            path = "/rules/change?rule=rules"
            assert (f'{path}"' in await hall.page(street.people[0], "/rules")) == ready
            page = await hall.page(street.people[0], path)
            assert ("may be too old" in page) == ready
            nodes = [key for one in street.world.council.head.members.values() for key in one.nodes]
            met = [KnownPeer(key, (), "heard", True, None, None, known_rules) for key in nodes]
            monkeypatch.setattr(hall.hall.local.network, "list_known_peers", lambda met=met: met)
            page = await hall.page(street.people[0], path)
            assert (notice in page, "Propose and agree" in page, "may be too old" in page) == (ready, ready, False)
            assert (older in page) == (rules == "folkmoot/3")
            effect = page.partition('data-effect="')[2].partition('"')[0]
            assert (b"folkmoot/10" in bytes.fromhex(effect)) == ready


async def test_the_member_to_be_removed_counts_as_not_agreeing(tmp_path: Path) -> None:
    notice = "All the others together are always enough."
    for number, (charter, is_shown) in enumerate(((RULES, True), ({"rules": ["folkmoot/3"]}, False))):
        street = V3World("Ben", "Cyd", **charter)
        moved = street.decide(1, {"kind": "remove", "membership": street.ids["Cyd"]})
        async with open_pages(tmp_path / str(number), street.world) as hall:
            assert (notice in await hall.page(street.people[1], f"/m/{format_operation_id(moved)}")) == is_shown
