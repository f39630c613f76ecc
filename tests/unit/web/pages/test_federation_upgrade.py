"""Which version of the rules a council gets and is offered: `folkmoot/8` is for federations only."""

from pathlib import Path

import pytest

from node.client.charters import build_new_charter
from node.engine.councils.continuation import copy_charter, is_charter_copied
from node.engine.p2p.peer_connections import KnownPeer
from protocol import FEDERATION_RULES, NEWEST_RULES
from protocol.codec import decode
from protocol.council.charter import KNOWN_RULES, SECRET_RULES, parse_charter
from protocol.ids import format_operation_id
from tests.support.councils.deciding_councils import V3World
from tests.support.federations.delegate_federations import VALLEY, DelegateFederation
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import charter_change

UPGRADE = "/rules/change?rule=rules"
EXPLANATIONS = ("cannot withhold or outvote it", "has to come before such a loss", "Every commune needs the latest")


def read_proposed_rules(page: str) -> list[str]:
    effect = page.partition('data-effect="')[2].partition('"')[0]
    return decode(bytes.fromhex(effect), 1 << 16)["charter"]["rules"]


@pytest.mark.parametrize(
    ("template", "version"),
    [("federation", FEDERATION_RULES), ("commune", NEWEST_RULES), ("working-group", NEWEST_RULES)],
)
def test_new_and_continued_councils_get_the_version_of_their_template(template: str, version: str) -> None:
    assert build_new_charter(template, "Valley", "", {}).rules == [version]
    for old_version in ("folkmoot/6", NEWEST_RULES, FEDERATION_RULES):
        old = build_new_charter("federation", "Valley", "", {"rules": old_version})
        assert old.rules == [old_version]
        new = copy_charter(old, "Valley 2", 3, "few", template)
        assert new.rules == [version]
        assert is_charter_copied(old, new)
        assert not is_charter_copied(old, parse_charter(new.data() | {"rules": ["folkmoot/6"]}))
        assert not is_charter_copied(old, parse_charter(new.data() | {"rules": [version, SECRET_RULES]}))


@pytest.mark.trio
@pytest.mark.parametrize("version", ["folkmoot/6", NEWEST_RULES])
async def test_federation_is_told_what_the_upgrade_gives_and_needs(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, version: str
) -> None:
    valley = DelegateFederation("Barn", "Mill", rules=version)
    known = dict.fromkeys((valley.world.teller.node, valley.below[0].world.teller.node), KNOWN_RULES)
    known[valley.below[1].world.teller.node] = KNOWN_RULES - {FEDERATION_RULES}
    met = [KnownPeer(key, (), "heard", True, None, None, tuple(rules)) for key, rules in known.items()]
    async with open_pages(tmp_path, valley.world) as hall:
        monkeypatch.setattr(hall.hall.local.network, "list_known_peers", lambda: met)
        rules = await hall.page(VALLEY[0], "/rules")
        assert f'{UPGRADE}"' in rules
        assert "Switch before that happens" in rules
        form = await hall.page(VALLEY[0], UPGRADE)
        assert read_proposed_rules(form) == [FEDERATION_RULES]
        motion = valley.world.move(VALLEY[0], charter_change(valley.world, rules=[FEDERATION_RULES]))
        await hall.hears()
        for page in (form, await hall.page(VALLEY[1], f"/m/{format_operation_id(motion)}")):
            assert [words for words in EXPLANATIONS if words not in page] == []
            assert "Ask Mill to install the latest version of Folkmoot first" in page


@pytest.mark.trio
async def test_upgraded_federation_is_offered_nothing(tmp_path: Path) -> None:
    valley = DelegateFederation("Barn", rules=FEDERATION_RULES)
    async with open_pages(tmp_path, valley.world) as hall:
        assert f'{UPGRADE}"' not in await hall.page(VALLEY[0], "/rules?section=all")
        assert "Better rules" not in await hall.page(VALLEY[0], "/rules")


@pytest.mark.trio
@pytest.mark.parametrize("version", [NEWEST_RULES, FEDERATION_RULES])
async def test_council_without_seats_keeps_its_version(tmp_path: Path, version: str) -> None:
    street = V3World("Ben", "Cyd", rules=[version])
    async with open_pages(tmp_path, street.world) as hall:
        assert "Better rules" not in await hall.page(street.people[0], "/rules")
        assert version in read_proposed_rules(await hall.page(street.people[0], "/assembly/rules?kind=other"))


@pytest.mark.trio
async def test_federation_is_warned_of_a_motion_for_the_rules_of_ordinary_councils(tmp_path: Path) -> None:
    valley = DelegateFederation("Barn", rules=FEDERATION_RULES)
    motion = valley.world.move(VALLEY[0], charter_change(valley.world, rules=[NEWEST_RULES]))
    async with open_pages(tmp_path, valley.world) as hall:
        assert "This goes back to older rules" in await hall.page(VALLEY[1], f"/m/{format_operation_id(motion)}")
