"""Which version of the rules a council gets, and what an older one is told about the newest."""

from pathlib import Path

import pytest

from folkmoot.client.charters import build_new_charter
from folkmoot.engine.councils.continuation import copy_charter, is_charter_copied
from folkmoot.engine.p2p.peer_connections import KnownPeer
from folkmoot_protocol import NEWEST_RULES
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.charter import GROUP_RULES, KNOWN_RULES, SECRET_RULES, parse_charter
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS
from tests.support.councils.deciding_councils import V3World
from tests.support.councils.small_councils import wire
from tests.support.federations.delegate_federations import VALLEY, DelegateFederation
from tests.support.federations.leads import federate, found_commune
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import charter_change

UPGRADE = "/rules/change?rule=rules"
EXPLANATIONS = ("cannot withhold or outvote it", "has to come before such a loss", "Every commune needs the latest")
OFFER = "Better rules are available"
COST = "a sixth of us, and at least three, can bind us to an answer if they are more than half of those who take a side"
COMMUNES_COST = "a sixth of the members, and at least three, can bind it to an answer"
SHARED = "is shared among our answers, even if they differ. These answers are due up to a day earlier"
COMMUNES_SHARED = "is shared among its members’ answers"
PRIVACY = "gets all our answers together, without names"
COMMUNES_PRIVACY = "sends all its members’ answers together, without names"


def read_proposed_rules(page: str) -> list[str]:
    effect = page.partition('data-effect="')[2].partition('"')[0]
    return decode(bytes.fromhex(effect), 1 << 16)["charter"]["rules"]


@pytest.mark.parametrize("template", ["federation", "commune", "working-group"])
def test_new_and_continued_councils_get_the_newest_version(template: str) -> None:
    assert build_new_charter(template, "Valley", "", {}).rules == [NEWEST_RULES]
    for old_version in ("folkmoot/6", "folkmoot/7", "folkmoot/8", "folkmoot/9", NEWEST_RULES):
        old = build_new_charter("federation", "Valley", "", {"rules": old_version})
        assert old.rules == [old_version]
        new = copy_charter(old, "Valley 2", 3, "few", template)
        assert new.rules == [NEWEST_RULES]
        assert is_charter_copied(old, new)
        assert is_charter_copied(old, parse_charter(new.data() | {"rules": ["folkmoot/7"]})), (
            "an earlier release's copy"
        )
        assert not is_charter_copied(old, parse_charter(new.data() | {"rules": ["folkmoot/6"]}))
        assert not is_charter_copied(old, parse_charter(new.data() | {"rules": [NEWEST_RULES, SECRET_RULES]}))


@pytest.mark.trio
@pytest.mark.parametrize("version", ["folkmoot/6", "folkmoot/7"])
async def test_federation_is_told_what_the_upgrade_gives_and_needs(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, version: str
) -> None:
    valley = DelegateFederation("Barn", "Mill", rules=version)
    known = dict.fromkeys((valley.world.teller.node, valley.below[0].world.teller.node), KNOWN_RULES)
    known[valley.below[1].world.teller.node] = KNOWN_RULES - {NEWEST_RULES}
    met = [KnownPeer(key, (), "heard", True, None, None, tuple(rules)) for key, rules in known.items()]
    async with open_pages(tmp_path, valley.world) as hall:
        monkeypatch.setattr(hall.hall.local.network, "list_known_peers", lambda: met)
        rules = await hall.page(VALLEY[0], "/rules")
        assert f'{UPGRADE}"' in rules
        assert "Switch before that happens" in rules
        form = await hall.page(VALLEY[0], UPGRADE)
        assert read_proposed_rules(form) == [NEWEST_RULES]
        motion = valley.world.move(VALLEY[0], charter_change(valley.world, rules=[NEWEST_RULES]))
        await hall.hears()
        for page in (form, await hall.page(VALLEY[1], f"/m/{format_operation_id(motion)}")):
            assert [words for words in (*EXPLANATIONS, COMMUNES_COST, COMMUNES_PRIVACY) if words not in page] == []
            assert "Ask Mill to install the latest version of Folkmoot first" in page


@pytest.mark.trio
async def test_upgraded_federation_is_offered_nothing(tmp_path: Path) -> None:
    valley = DelegateFederation("Barn", rules=NEWEST_RULES)
    async with open_pages(tmp_path, valley.world) as hall:
        assert f'{UPGRADE}"' not in await hall.page(VALLEY[0], "/rules?section=all")
        assert "Better rules" not in await hall.page(VALLEY[0], "/rules")


@pytest.mark.trio
@pytest.mark.parametrize("version", ["folkmoot/7", "folkmoot/8", "folkmoot/9", NEWEST_RULES])
async def test_rules_for_assemblies_bring_no_upgrade_with_them(tmp_path: Path, version: str) -> None:
    street = V3World("Ben", "Cyd", rules=[version])
    async with open_pages(tmp_path, street.world) as hall:
        assert version in read_proposed_rules(await hall.page(street.people[0], "/assembly/rules?kind=other"))


@pytest.mark.trio
@pytest.mark.parametrize(
    ("version", "loss"),
    [
        ("folkmoot/7", "withhold or reverse"),
        ("folkmoot/8", "leading answer"),
        ("folkmoot/9", "exactly the same answer"),
    ],
)
async def test_federation_is_warned_of_a_motion_for_older_rules(tmp_path: Path, version: str, loss: str) -> None:
    valley = DelegateFederation("Barn")
    motion = valley.world.move(VALLEY[0], charter_change(valley.world, rules=[version]))
    async with open_pages(tmp_path, valley.world) as hall:
        page = await hall.page(VALLEY[1], f"/m/{format_operation_id(motion)}")
        assert "This goes back to older rules" in page
        assert loss in page


@pytest.mark.trio
@pytest.mark.parametrize(
    ("kind", "gain", "cost"),
    [
        ("alone", "counts only once after a restore", COST),
        ("commune", "Our answer to a federation can count", COST),
        ("federation", "answer can count even if few of its members", COMMUNES_COST),
    ],
)
async def test_an_older_council_is_told_once_what_it_gains_and_pays(tmp_path: Path, kind, gain, cost) -> None:
    council = found_commune("Cedar", 4, "folkmoot/7")
    if kind != "alone":
        valley = federate(council, rules="folkmoot/8")
        council = valley if kind == "federation" else council
    reader = council.people[0]
    council.world.clock += DAY_MS
    async with open_pages(tmp_path, council.world) as hall:
        council.world.clock += 1000
        tallies = (COMMUNES_SHARED, COMMUNES_PRIVACY) if kind == "federation" else (SHARED, PRIVACY)
        for path in ("", "", "/rules"):
            page = await hall.page(reader, path)
            assert [words for words in (OFFER, gain, cost, *tallies) if words not in page] == []
        form = await hall.page(reader, UPGRADE)
        assert [words for words in (cost, *tallies) if words not in form] == []
        assert ("Every commune needs the latest" in form) == (kind == "federation")
        assert ("the vote has to be repeated" in form) == (kind != "federation")
        opened = hall.given
    council.world.clock += DAY_MS
    async with open_pages(tmp_path, council.world) as hall:  # A restart does not renew the news.
        assert OFFER not in await hall.page(reader, **opened)
        assert OFFER in await hall.page(reader), "another browser has not opened it"
        council.world.clock += 30 * DAY_MS
        assert OFFER not in await hall.page(reader)
        assert OFFER in await hall.page(reader, "/rules")


@pytest.mark.trio
async def test_a_council_with_leading_answers_is_only_told_what_is_new(tmp_path: Path) -> None:
    street = V3World("Ben", "Cyd", rules=["folkmoot/9"])
    street.world.clock += DAY_MS
    async with open_pages(tmp_path, street.world) as hall:
        street.world.clock += 1000
        for path in ("", UPGRADE):
            page = await hall.page(street.people[0], path)
            assert [words for words in (SHARED, PRIVACY, COST, "after a restore") if words in page] == [SHARED, PRIVACY]


@pytest.mark.trio
@pytest.mark.parametrize("kind", ["newest", "group", "founded since"])
async def test_other_councils_get_no_news_of_an_upgrade(tmp_path: Path, kind: str) -> None:
    rules = {"newest": [NEWEST_RULES], "group": ["folkmoot/7", GROUP_RULES]}.get(kind, ["folkmoot/7"])
    street = V3World("Ben", "Cyd", rules=rules)
    world = street.world
    now = world.clock + DAY_MS
    world.clock = world.council.time_of(world.council.id) - 1 if kind == "founded since" else now
    async with open_pages(tmp_path, world, is_empty=True) as hall:
        world.clock = now
        await hall.hears()
        assert OFFER not in await hall.page(street.people[0])


@pytest.mark.trio
async def test_whoever_is_asked_to_agree_to_an_upgrade_reads_its_cost(tmp_path: Path) -> None:
    street = V3World("Ben", "Cyd", "Dov", rules=["folkmoot/7"])
    effect = charter_change(street.world, rules=[NEWEST_RULES])
    pages = {"m": street.world.move(street.people[0], effect), "b": street.vote(effect)}
    async with open_pages(tmp_path / "street", street.world) as hall:
        for prefix, id in pages.items():
            page = await hall.page(street.people[1], f"/{prefix}/{format_operation_id(id)}")
            assert COST in page
            assert PRIVACY in page
        assert 'data-act="agree"' not in await hall.page(street.people[1]), "Now leads to the page"
    cedar = found_commune("Cedar", 4, NEWEST_RULES)  # It starts to send lists without a decision of its own.
    valley = federate(cedar, rules="folkmoot/8")
    valley.decide(valley.build_charter_change(rules=[NEWEST_RULES]))
    (subject,) = valley.world.council.head.waiting()
    question = valley.ask(subject)
    async with open_pages(tmp_path / "cedar", cedar.world) as hall:
        await hall.node.service.submit([wire(one) for one in valley.world.said])
        page = await hall.page(cedar.people[1], f"/question/{format_operation_id(question)}")
        assert COMMUNES_COST in page
        assert COMMUNES_PRIVACY in page
        now = await hall.page(cedar.people[1])
        assert COMMUNES_PRIVACY in now or 'data-act="tell"' not in now
