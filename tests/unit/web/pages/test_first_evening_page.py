"""Tests of the first page of a new council, when its members are in one room and when they are at home."""

import re
from pathlib import Path

import pytest

from folkmoot.engine.councils.founding_rules import VOTE_HOURS, build_usual_charter, create_founding_charter
from folkmoot.engine.home.hosted_room import HostedRoom, HostNotice, save_hosted_room
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import request_to_join
from tests.support.councils.small_councils import Person, World
from tests.support.pages.page_client import open_pages
from tests.support.pages.rule_forms import read_proposed

pytestmark = pytest.mark.trio
ADA, BEN, CLEO = map(Person, ("Ada", "Ben", "Cleo"))
ASKS = "Should more than half of us decide who joins?"
_HOUR = 3_600_000


def vote_on_usual_rules(world: World, who: Person) -> bytes:
    """Open the vote to replace the founding rules with the usual ones, as the founder's browser does; return its id."""
    charter = world.council.charter
    body = {
        "epoch": world.council.head.digest,
        "question": {"rule": "majority-simple/1"},
        "title": 0,
        "deadline": world.clock + VOTE_HOURS * _HOUR,
        "effect": {"kind": "charter", "charter": build_usual_charter(charter), "replaces": charter.digest()},
    }
    return world.say(who, "ballot.open", body, texts=("From tomorrow",))


async def test_a_group_is_asked_about_newcomers_until_it_has_the_usual_rules(tmp_path: Path) -> None:
    world = World(charter=create_founding_charter("Larch House", "friends"), named=True)
    home = tmp_path / "home"
    home.mkdir(mode=0o700)
    save_hosted_room(home, HostedRoom("https://k7fqm2xw9d.valley.test", HostNotice("Valley Federation")))
    async with open_pages(home, world) as hall:
        first = await hall.page(ADA)
        assert re.search(r'data-begins="beginEvening" data-effect="\w+" data-hours="25"', first)
        assert "Did something go wrong?" in first
        for who in (BEN, CLEO):
            request_to_join(world, who)
        await hall.hears()
        assert "Ben and Cleo want to join." in (page := await hall.page(ADA))
        assert "One yes is enough." in page
        for request in list(world.council.pending().requests):
            world.move(ADA, {"kind": "admit", "request": request}, (request,))
            assert world.epoch(world.clock) is not None
        await hall.hears()
        page = await hall.page(BEN)
        assert ("beginEvening" in page, ASKS in page) == (False, False), "the founder's browser opens the vote"
        world.clock += _HOUR
        assert ASKS in await hall.page(BEN)

        vote = vote_on_usual_rules(world, BEN)
        await hall.hears()
        page = await hall.page(CLEO)
        assert ("One of us is enough until" in page, ASKS in page) == (True, False)
        world.say(BEN, "ballot.withdraw", {"ballot": vote}, (vote,))
        await hall.hears()
        assert ASKS in await hall.page(CLEO), "it is asked again each day"
        question = {"title": 0, "until": world.clock + _HOUR}
        world.say(BEN, "quick.ask", question, texts=("Who is in?",))
        await hall.hears()
        page = await hall.page(CLEO)
        order = ["Who is in?", "Is someone missing?", "Should more than half", "Did something go wrong?"]
        assert sorted(order, key=page.index) == order, "what waits for her comes first"
        world.clock += VOTE_HOURS * _HOUR
        assert "Did something go wrong?" not in await hall.page(CLEO)

        charter = world.council.charter
        change = {"kind": "charter", "charter": build_usual_charter(charter), "replaces": charter.digest()}
        world.assent(CLEO, world.move(BEN, change))
        assert world.epoch(world.clock) is not None
        await hall.hears()
        assert ASKS not in await hall.page(CLEO)


async def test_offer_of_secret_votes_names_the_host_and_has_no_jargon(tmp_path: Path) -> None:
    world = World(charter=create_founding_charter("Larch House", "friends"), named=True)
    vote_on_usual_rules(world, ADA)
    for who in (BEN, CLEO):
        world.admit(who, ADA)
    save_hosted_room(tmp_path, HostedRoom("https://k7fqm2xw9d.valley.test", HostNotice("Valley Federation")))
    async with open_pages(tmp_path, world) as hall:
        page = await hall.page(BEN, "/new?what=vote")
    assert "Who can see how we voted? Only Valley Federation" in page
    assert "That is 2 of us, instead of 1" in page
    assert ("<ins>can</ins></span> be secret." in page, "folkmoot/" in page) == (True, False)


async def test_recovery_words_are_not_requested_until_the_second_day(tmp_path: Path) -> None:
    world = World(named=True)
    async with open_pages(tmp_path / "home", world) as hall:
        assert "data-unwritten" not in await hall.page(ADA)
        world.clock += 20 * _HOUR
        assert "data-unwritten" in await hall.page(ADA)


@pytest.mark.parametrize("path", ["/new?what=vote", "/rules?notice=2", "/assembly/rules?kind=coop-de"])
async def test_a_change_of_the_rules_on_the_first_day_keeps_safe_admission(path: str, tmp_path: Path) -> None:
    world = World(charter=create_founding_charter("Larch House", "friends"), named=True)
    vote_on_usual_rules(world, ADA)
    others = [BEN, CLEO, Person("Dov"), Person("Eli")]
    for who in others:
        world.admit(who, ADA)
    async with open_pages(tmp_path, world) as hall:
        page = await hall.page(BEN, path)
    assert "more than half of us have to agree to each newcomer" in page
    assert re.search("A member can store .*<del>1</del>.*<ins>10</ins>", page)
    effect = read_proposed(page)
    usual, motion = build_usual_charter(world.council.charter), world.move(ADA, effect)
    for who in others:
        world.assent(who, motion)
    world.epoch(world.clock)
    decided = world.council.charter.data()
    assert decided != usual, "it also has what was asked for"
    assert [decided[part] for part in ("thresholds", "size", "limits")] == [
        usual[part] for part in ("thresholds", "size", "limits")
    ]


@pytest.mark.parametrize("is_included", [True, False])
async def test_the_first_vote_is_not_needed_once_its_change_is_in_the_rules(is_included: bool, tmp_path: Path) -> None:
    world = World(charter=create_founding_charter("Larch House", "friends"), named=True)
    ballot, charter = vote_on_usual_rules(world, ADA), world.council.charter
    others = [BEN, CLEO, Person("Dov"), Person("Eli")]
    for who in others:
        world.admit(who, ADA)
    changed = {**(build_usual_charter(charter) if is_included else charter.data()), "name": "Larch Court"}
    motion = world.move(ADA, {"kind": "charter", "charter": changed, "replaces": charter.digest()})
    for who in others:
        world.assent(who, motion)
    world.epoch(world.clock)
    async with open_pages(tmp_path, world) as hall:
        page = await hall.page(BEN, f"/b/{format_operation_id(ballot)}")
    assert ("no longer needed" in page, "will have no result" in page) == (is_included, not is_included)
