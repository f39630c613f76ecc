"""Tests of the pages for quick questions, which members answer with one press, without a browser."""

import re
from datetime import UTC, datetime
from pathlib import Path

import pytest

from folkmoot.features.quick.pages import list_end_times
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.farm_councils import ADA, BEN, CYD, make_council
from tests.support.councils.small_councils import World
from tests.support.pages.page_client import open_pages, plain_page_text
from tests.unit.council.federation.test_founder_handover import leave
from tests.vectors.council_histories import open_ballot

pytestmark = pytest.mark.trio
HOUR = 3_600_000


async def test_one_press_on_the_first_page_answers_a_question_and_shows_the_result(tmp_path: Path) -> None:
    world, _ = make_council()
    body = {"title": 0, "until": world.clock + 2 * HOUR, "answers": ["Pizza", "Soup"]}
    ask = world.say(ADA, "quick.ask", body, texts=("Pizza or soup?",))
    path = f"/quick/{format_operation_id(ask)}"
    async with open_pages(tmp_path, world) as hall:
        page = await hall.page(BEN)
        assert re.search(r"Pizza or soup\? \S+ has a question, open until", plain_page_text(page))
        assert 'data-act="quickly"' in page
        world.say(BEN, "quick.say", {"ask": ask, "says": [[1, "yes"]]}, (ask,))
        await hall.hears()
        page = await hall.page(BEN)
        assert "Nothing is waiting for you." in plain_page_text(page)
        assert "Soup: 1 of 3. Your answer: Soup" in plain_page_text(page)
        world.say(ADA, "quick.say", {"ask": ask, "says": [[1, "yes"]]}, (ask,))
        world.say(CYD, "quick.say", {"ask": ask, "says": [[0, "yes"]]}, (ask,))
        await hall.hears()
        page = plain_page_text(await hall.page(BEN))
        assert "News Pizza or soup? Soup: 2 of 3" in page
        page = await hall.page(BEN, path)
        assert "Change my answer" in page
        assert "To make it binding for all of us:" in plain_page_text(page)
        assert "Pizza or soup? Not binding. Soup: 2 of 3" in plain_page_text(await hall.page(BEN, "/decided"))
        asked = await hall.page(BEN, f"/new?what=vote&quick={format_operation_id(ask)}")
        assert "Pizza or soup?</textarea>" in asked
        assert "Pizza\nSoup</textarea>" in asked


async def test_pending_items_are_sorted_by_deadline_and_only_the_first_is_expanded(tmp_path: Path) -> None:
    world, teller = make_council()
    question = {"rule": "majority-simple/1"}
    world.proposal(ADA, "A bench")
    open_ballot(world, teller, question, title="Which stove?", deadline=world.clock + 20 * HOUR)
    open_ballot(world, teller, question, title="Which tree?", deadline=world.clock + 90 * HOUR)
    world.say(ADA, "quick.ask", {"title": 0, "until": world.clock + 30 * HOUR}, texts=("Who is in?",))
    over = world.say(ADA, "quick.ask", {"title": 0, "until": world.clock + 2 * HOUR}, texts=("Soup today?",))
    for who in (ADA, BEN, CYD):
        world.say(who, "quick.say", {"ask": over, "says": [[0, "yes"]]}, (over,))
    async with open_pages(tmp_path, world) as hall:
        page = await hall.page(BEN)
        order = ["Which stove?", "Who is in?", "Which tree?", "A bench", 'id="news"', "Soup today?"]
        positions = [page.index(one) for one in order]
        assert positions == sorted(positions)
        assert len(re.findall(r"<details[^>]* open>", page)) == 1
        assert "Yes: 3 of 3" in plain_page_text(page)


async def test_just_answered_question_keeps_its_position_and_shows_the_answer(tmp_path: Path) -> None:
    world, _ = make_council()
    asked = {"title": 0, "until": world.clock + 2 * HOUR}
    ask, other = (world.say(ADA, "quick.ask", asked, texts=(text,)) for text in ("Who is in?", "Soup today?"))
    async with open_pages(tmp_path, world) as hall:
        world.say(BEN, "quick.say", {"ask": ask, "says": [[0, "yes"]]}, (ask,))
        await hall.hears()
        hall.adds["answered"] = f"{format_operation_id(ask)} {format_operation_id(other)} nonsense"
        page = await hall.page(BEN)
        world.say(BEN, "quick.say", {"ask": other, "says": [[0, "no"]]}, (other,))
        await hall.hears()
        assert (await hall.page(BEN)).count("data-answered") == 2, "nothing else waits"
        hall.adds.clear()
        assert page.index("Who is in?") < page.index("Soup today?")
        assert "Your answer: Yes + Change my answer" in plain_page_text(page).replace("Change", "+ Change")
        assert page.count("data-answered") == 1, "the other one was not answered"
        assert "data-answered" not in await hall.page(BEN)


async def test_news_stays_until_it_is_opened(tmp_path: Path) -> None:
    world, _ = make_council()
    ask = world.say(ADA, "quick.ask", {"title": 0, "until": world.clock + 2 * HOUR}, texts=("Soup today?",))
    async with open_pages(tmp_path, world) as hall:
        world.clock += 3 * HOUR
        for _ in range(2):
            assert "News Soup today?" in plain_page_text(await hall.page(BEN, **hall.given))
        world.clock += HOUR
        await hall.page(BEN, f"/quick/{format_operation_id(ask)}")
        assert "Soup today?" not in await hall.page(BEN, **hall.given)
        world.clock += 7 * 24 * HOUR
        assert "Soup today?" in await hall.page(BEN), "on a phone that has not opened it"


async def test_date_that_suits_everyone_beats_the_date_with_most_yes_answers(tmp_path: Path) -> None:
    world, _ = make_council()
    days = ["2027-03-01 19:00", "2027-03-02 19:00"]
    ask = world.say(
        ADA, "quick.ask", {"title": 0, "until": world.clock + HOUR, "answers": days, "days": True}, texts=("When?",)
    )
    world.say(ADA, "quick.say", {"ask": ask, "says": [[0, "yes"]]}, (ask,))
    async with open_pages(tmp_path, world) as hall:
        page = plain_page_text(await hall.page(ADA, f"/quick/{format_operation_id(ask)}"))
        assert "0 of 3 have answered for all days." in page
        for who, first, second in ((ADA, "yes", "yes"), (BEN, "yes", "if need be"), (CYD, "no", "if need be")):
            world.say(who, "quick.say", {"ask": ask, "says": [[0, first], [1, second]]}, (ask,))
        await hall.hears()
        assert "7 pm: 3 of 3, 2 of them if need be" in plain_page_text(await hall.page(BEN, "/quick"))


async def test_a_question_continues_without_its_author_and_drops_departed_members(tmp_path: Path) -> None:
    world = World(ADA, named=True)
    world.admit(BEN, ADA)
    world.admit(CYD, ADA, BEN)
    body = {"title": 0, "until": world.clock + 20 * HOUR, "answers": ["Pizza", "Soup"]}
    ask = world.say(ADA, "quick.ask", body, texts=("What do we cook?",))
    path = f"/quick/{format_operation_id(ask)}"
    world.say(ADA, "quick.say", {"ask": ask, "says": [[0, "yes"]]}, (ask,))
    async with open_pages(tmp_path, world) as hall:
        assert "1 of 3 have answered." in plain_page_text(await hall.page(BEN, path))
        leave(world, ADA)
        await hall.hears()
        page = await hall.page(BEN, path)
        assert "Ada has a question, open until " in plain_page_text(page)
        assert "0 of 2 have answered." in plain_page_text(page)
        assert page.count("Ada") == 1, "nobody waits for an answer of hers, or reads the one that she gave"
        assert 'data-act="enough"' not in page, "nobody else ends it"
        for who in (BEN, CYD):
            world.say(who, "quick.say", {"ask": ask, "says": [[1, "yes"]]}, (ask,))
        await hall.hears()
        assert "Soup: 2 of 2" in plain_page_text(await hall.page(CYD))


async def test_home_page_shows_no_tally_for_a_question_that_names_the_reader(tmp_path: Path) -> None:
    world = World(ADA, named=True)
    world.admit(BEN, ADA)
    world.admit(CYD, ADA, BEN)
    ask = world.say(BEN, "quick.ask", {"title": 0, "until": world.clock + HOUR}, texts=("Does Ada stay?",))
    for who in (BEN, CYD):
        world.say(who, "quick.say", {"ask": ask, "says": [[0, "no"]]}, (ask,))
    async with open_pages(tmp_path, world) as hall:
        assert 'class="who"' not in await hall.page(ADA)
        world.say(ADA, "quick.say", {"ask": ask, "says": [[0, "yes"]]}, (ask,))
        world.say(CYD, "comment.write", {"on": ask, "text": 0}, (ask,), texts=("She snores.",))
        await hall.hears()
        assert "Does Ada stay? 3 of 3 have answered." in plain_page_text(await hall.page(ADA))
        assert "She snores." in plain_page_text(await hall.page(BEN))
        # Once the question is withdrawn, no one can read the comments on it.
        member = format_operation_id(world.council.head.persons()[CYD.key])
        world.say(BEN, "quick.end", {"ask": ask, "back": True}, (ask,))
        await hall.hears()
        for path in ("", "/search?q=she", f"/us/{member}"):
            assert "snores" not in plain_page_text(await hall.page(BEN, path))


@pytest.mark.parametrize(
    ("now", "usual"),
    [
        ("2027-03-01 09:10", "2027-03-01 13:00"),
        ("2027-03-01 17:10", "2027-03-01 20:00"),
        ("2027-03-01 23:50", "2027-03-02 13:00"),
    ],
)
async def test_a_quick_question_ends_on_the_same_day_where_it_can(now: str, usual: str) -> None:
    def at(text: str) -> int:
        return round(datetime.fromisoformat(text).replace(tzinfo=UTC).timestamp() * 1000)

    end_times, default = list_end_times(at(now), UTC)
    assert default == at(usual)
    assert end_times == sorted(set(end_times))
    assert end_times[0] - at(now) <= 90 * 60_000
