"""Tests of the pages of a pledge round, which asks everyone how much they can give, and of its result."""

import re
from pathlib import Path

import pytest
from msgspec import to_builtins

from folkmoot.formats.parsing.pledges import build_pledge_question
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS
from tests.attacks.councils import leave, membership
from tests.pages.secret_councils import UMA, VIC, WIM, found_birch_close
from tests.support.councils.farm_councils import ADA, BEN, CYD, QUESTION, build_classes, hold_pledge_round, make_council
from tests.support.councils.small_councils import World, small_charter
from tests.support.federations.federations import decide
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.vectors.council_histories import cast_in_ballot, open_ballot

pytestmark = pytest.mark.trio


async def test_a_round_without_answers_can_be_repeated(tmp_path: Path) -> None:
    world, teller = make_council()
    path = hold_pledge_round(world, teller, [])
    async with open_pages(tmp_path, world) as hall:
        page = await hall.page(BEN, path)
        assert "No one voted, but at least 2 had to." in plain_page_text(page)
        link = re.search(r'href="([^"]+/needed\?after=[^"]+)"', page)
        assert link is not None, "it can be asked once more"
        once_more = await hall.page(BEN, link[1].partition("/c/")[2].partition("/")[2].join(("/", "")))
        assert 'value="225"' in once_more


async def test_an_election_is_never_shown_as_a_round(tmp_path: Path) -> None:
    world, teller = make_council()
    people = [membership(world, who) for who in (BEN, CYD, ADA)]
    effect = {"kind": "elect", "office": "Treasurer", "candidates": people}
    ballot = open_ballot(world, teller, QUESTION, effect=effect)
    async with open_pages(tmp_path, world) as hall:
        page = plain_page_text(await hall.page(BEN, f"/b/{format_operation_id(ballot)}"))
        assert "The winners get the role “Treasurer”." in page
        assert "Still more, at most" not in page, "its options have the names of the candidates"
        assert "We need" not in page


async def test_voters_read_who_will_see_the_amount_before_typing_it(tmp_path: Path) -> None:
    world, teller = make_council()
    ballots = {
        "with your name.": open_ballot(world, teller, QUESTION),
        "after the end, with your name.": open_ballot(world, teller, QUESTION, hidden=True),
    }
    async with open_pages(tmp_path, world) as hall:
        for notice, ballot in ballots.items():
            page = await hall.page(BEN, f"/b/{format_operation_id(ballot)}")
            assert (
                0 < page.find(notice) < page.find('inputmode="numeric"') < page.find("People who have less give less")
            )


async def test_amounts_are_never_visible_by_default(tmp_path: Path) -> None:
    world, _ = make_council()
    checked = re.compile(r'name="sees" value="(\w+)"[^>]* checked')
    async with open_pages(tmp_path / "plain", world) as hall:
        assert checked.findall(await hall.page(BEN, "/needed")) == ["hidden"]
    secret = found_birch_close()
    async with open_pages(tmp_path / "secret", secret) as hall:
        assert checked.findall(await hall.page(UMA, "/needed")) == ["secret"]
    unready = World(UMA, small_charter("Young", rules=secret.council.charter.rules))
    for number, who in enumerate((VIC, WIM), 1):
        unready.admit(who, *(UMA, VIC)[:number])
    async with open_pages(tmp_path / "unready", unready) as hall:
        page = await hall.page(UMA, "/needed")
        assert checked.findall(page) == []
        assert page.count('name="sees"') == page.count(" required", page.find('class="sees"')) == 3


async def test_rounds_are_not_offered_when_votes_are_weighted(tmp_path: Path) -> None:
    world, _ = make_council()
    halves = [
        {"name": "a", "members": [format_operation_id(membership(world, ADA))], "share": [1, 2]},
        {"name": "b", "share": [1, 2]},
    ]
    data = world.council.charter.data()
    divided = {**data, "ballots": {**data["ballots"], "classes": {"by": "shares", "of": halves}}}
    motion = world.move(ADA, {"kind": "charter", "charter": divided, "replaces": world.council.charter.digest()})
    world.assent(BEN, motion)
    world.assent(CYD, motion)
    assert world.epoch() is not None
    async with open_pages(tmp_path, world) as hall:
        page = await hall.page(BEN, "/needed")
        assert "Votes here do not all have the same weight" in page
        assert "<form" not in page.partition("<main")[2].partition("</main")[0]


async def test_a_rounds_result_shows_totals_and_hides_unused_amounts(tmp_path: Path) -> None:
    world, teller = make_council()
    enough = hold_pledge_round(world, teller, [[50, 0, 0], [60, 15, 5], [75, 25, 50]])
    nearly = hold_pledge_round(world, teller, [[74, 5, 0], [75, 0, 0], [75, 0, 0]])
    short = hold_pledge_round(world, teller, [[0, 0, 0], [10, 0, 0], [15, 0, 0]])
    one_large = hold_pledge_round(world, teller, [[0, 0, 0], [10, 0, 0], [215, 0, 0]])
    async with open_pages(tmp_path, world) as hall:
        page = plain_page_text(await hall.page(BEN, enough))
        assert "There is enough: 225 of 225. Everyone gives the second amount they offered." in page
        assert "With the lower amounts, we were 40 short." in page
        assert "280" not in page, "what they would have given at most is not told"
        page = plain_page_text(await hall.page(BEN, nearly))
        assert page.index("cover the small shortfall") < page.index("Propose that we go ahead")
        text = plain_page_text(await hall.page(BEN, f"/new?what=proposal&after={nearly[3:]}"))
        assert "the easy one. Anyone who can gives more: we are 1 short." in text
        text = plain_page_text(await hall.page(BEN, f"/new?what=proposal&after={nearly[3:]}&given=1"))
        assert "Everyone gives the second amount they offered. There is enough: 229 of 225." in text
        page = plain_page_text(await hall.page(BEN, short))
        assert "We are still 200 short of 225." in page
        assert "Ask once more" in page
        text = plain_page_text(await hall.page(BEN, f"/new?what=proposal&after={short[3:]}"))
        assert "Anyone who can gives more: we are 200 short." in text
        assert "Without the largest amount, we would be 215 short." in plain_page_text(await hall.page(BEN, one_large))
        decide(world, [ADA, BEN, CYD], build_classes(world, ADA))
        await hall.hears()
        assert "Ask once more" not in await hall.page(BEN, short)


async def test_departed_members_contribute_nothing(tmp_path: Path) -> None:
    world, teller = make_council()
    enough = hold_pledge_round(world, teller, [[50, 0, 0], [60, 15, 5], [75, 25, 50]], text=0)
    async with open_pages(tmp_path, world) as hall:
        text = plain_page_text(await hall.page(BEN, f"/new?what=proposal&after={enough[3:]}"))
        assert re.search(r"There is enough: 225 of 225\. From each of us: \S+ \d+, \S+ \d+, \S+ \d+", text)
        leave(world, CYD)
        world.epoch()
        await hall.hears()
        page = plain_page_text(await hall.page(BEN, enough))
        assert "There is enough: 225 of 225." in page, "that is what was counted"
        assert re.search(
            r"This total includes people who have since left: \S+\. Without them, we are 100 short\.", page
        )
        assert "Ask once more" in page
        text = plain_page_text(await hall.page(BEN, f"/new?what=proposal&after={enough[3:]}"))
        assert "the second amount they offered. Anyone who can gives more: we are 100 short. From each of us: " in text
        assert "no one can look them up" not in text, "all can read them"
        assert "Shall we?</textarea>" in await hall.page(BEN, f"/needed?after={enough[3:]}"), "what people should know"


async def test_several_things_are_asked_for_in_one_vote(tmp_path: Path) -> None:
    world, teller = make_council()
    question = to_builtins(build_pledge_question([("Euros a month", 300), ("Hours", 12)], 3, secret=False, shares=4))
    votes = [[100, 0, 0, 2, 1, 0], [100, 0, 0, 2, 1, 0], [100, 0, 0, 2, 1, 0]]
    done = hold_pledge_round(world, teller, votes, question)
    running = open_ballot(world, teller, question)
    async with open_pages(tmp_path, world) as hall:
        page = plain_page_text(await hall.page(BEN, f"/b/{format_operation_id(running)}"))
        assert "We need 300. That takes 75 for each share, or 150 for two." in page
        page = plain_page_text(await hall.page(BEN, done))
        assert "We are still short of: Hours" in page
        assert "Euros a month : There is enough: 300 of 300." in page.replace("month:", "month :")


async def test_the_poster_says_how_much_is_needed(tmp_path: Path) -> None:
    world, teller = make_council()
    ballot = open_ballot(world, teller, QUESTION)
    async with open_pages(tmp_path, world) as hall:
        sheet = (await hall.page(BEN, f"/b/{format_operation_id(ballot)}")).partition('class="board poster"')[2]
        assert "We need 225. If each of us gives 75, that is enough." in sheet
        assert "Still more" not in sheet


async def test_a_small_shortfall_offers_another_round_last(tmp_path: Path) -> None:
    world, teller = make_council()
    by_one = hold_pledge_round(world, teller, [[75, 0, 0], [75, 0, 0], [74, 0, 0]])
    by_much = hold_pledge_round(world, teller, [[75, 0, 0], [75, 0, 0], [4, 0, 0]])
    async with open_pages(tmp_path, world) as hall:
        once_more, adds = "Ask once more", "Propose that those who can afford it give a little more"
        page = plain_page_text(await hall.page(BEN, by_one))
        assert "We are still 1 short of 225." in page
        assert 0 < page.find(adds) < page.find(once_more)
        page = plain_page_text(await hall.page(BEN, by_much))
        assert 0 < page.find(once_more) < page.find(adds)
        assert "Ask the others to allow it" in await hall.page(BEN, "/needed"), "secret votes"


async def test_latecomers_read_that_they_did_not_vote(tmp_path: Path) -> None:
    world, teller = make_council()
    ballot = open_ballot(world, teller, QUESTION)
    cast_in_ballot(world, ballot, ADA, [75, 0, 0])
    async with open_pages(tmp_path, world) as hall:
        page = f"/b/{format_operation_id(ballot)}"
        assert "You did not." not in await hall.page(BEN, page)
        world.clock += 600_000
        assert "You did not." not in await hall.page(BEN, page), "he can still vote in overtime"
        world.clock += 3 * DAY_MS
        assert "You did not." in await hall.page(BEN, page)
        assert "You did not." not in await hall.page(ADA, page)
