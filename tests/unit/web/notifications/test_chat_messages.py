"""Tests of what a hall posts to a council's chat: a few messages with titles and links, however busy the day is."""

import re
from collections.abc import AsyncIterator, Iterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import pytest

from folkmoot.engine.home.hosted_room import HostedRoom, HostNotice
from folkmoot.web.notifications.chat_connection import ChatConnector, ChatRequest, ChatResponse
from folkmoot.web.notifications.chat_messages import find_next_chat_time, list_unreachable_chats, post_news
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.pages.counted_ballots import hold_vote
from tests.pages.halls import admit_member
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.pages.page_client import PageClient, open_pages
from tests.support.services.chat_server import GROUP, HOOK, TOKEN, ChatServer, run_chat_server
from tests.vectors.council_histories import PunctualWitness, run_tellers

pytestmark = pytest.mark.trio

ADA, BEN, CYD = Person("Ada"), Person("Ben"), Person("Cyd")
HOUR = 3_600_000
NOON = 1_790_164_800_000  # 23 September 2026, 12:00 UTC


@pytest.fixture
def server() -> Iterator[ChatServer]:
    with run_chat_server() as made:
        yield made


class LocalConnector(ChatConnector):
    """A connector that fails the test before anything is sent to a server other than the test's own."""

    async def send(self, request: ChatRequest) -> ChatResponse:
        assert request.origin in self.listed
        return await super().send(request)


@asynccontextmanager
async def open_hall(tmp_path: Path, server: ChatServer) -> AsyncIterator[PageClient]:
    charter = small_charter(durations={"notice": 3600})
    world = World(charter=charter, named=True, clock=NOON - 24 * HOUR)
    admit_member(world, BEN, [ADA])
    admit_member(world, CYD, [ADA, BEN])
    world.clock = NOON
    async with open_pages(tmp_path / "home", world) as made:
        made.hall.storage.zone = "UTC"
        made.hall.chat_connector = LocalConnector([server.origin])  # type: ignore[misc]  # final outside of tests
        yield made


FORMS: dict[str, dict[str, Any]] = {
    "matrix": {"address": "SERVER", "room": "#mill:chat.test", "token": TOKEN},
    "telegram": {"address": "SERVER", "token": TOKEN},
    "webhook": {"address": f"SERVER{HOOK}"},
}


async def connect_chat(house: PageClient, server: ChatServer, service: str = "webhook", **more: str) -> tuple[int, Any]:
    filled = {name: text.replace("SERVER", server.origin) for name, text in FORMS[service].items()}
    return await house.press(ADA, "/chat", {"service": service, "language": "en", **filled, **more})


async def wait_until(house: PageClient, time: int) -> None:
    """Advance the clock to `time`, and post the news every ten minutes as the hall does."""
    while house.world.clock < time:
        house.world.clock = min(time, house.world.clock + HOUR // 6)
        await post_due_news(house)


async def post_due_news(house: PageClient) -> None:
    await house.hears()
    for id, room in house.hall.storage.chat_rooms.list_all():
        await post_news(house.hall, id, room)


def read_text(body: dict[str, Any]) -> str:
    return str(body.get("text") or body["body"])


def open_vote(world: World, title: str, hours: int) -> bytes:
    """Let Ada open a vote that ends after `hours`, and return its id."""
    teller = TellerTasks(world.council, world.teller.seed, PunctualWitness())
    question = {"rule": "majority-simple/1"}
    terms = {"epoch": world.council.head.digest, "question": question, "deadline": world.clock + hours * HOUR}
    ballot = world.say(ADA, "ballot.open", {"title": 0, **terms}, texts=(title,))
    run_tellers(world, [teller], 0, "teller.accept")
    return ballot


@pytest.mark.slow
@pytest.mark.parametrize("service", FORMS)
async def test_a_busy_day_is_summarised_in_three_messages(tmp_path: Path, server: ChatServer, service: str) -> None:
    async with open_hall(tmp_path, server) as house:
        world = house.world
        assert await connect_chat(house, server, service) == (200, {"done": True})
        for number in range(12):
            text = world.proposal(BEN, f"Proposal {number}")
            world.say(CYD, "comment.write", {"on": text, "text": 0}, (text,), texts=("Why?",))
            if number == 6:
                open_vote(world, "A bonfire tonight?", 3)
            await wait_until(house, NOON + number * HOUR // 4)
        await wait_until(house, NOON + 18 * HOUR)
        first, bonfire, evening = map(read_text, server.posted)
        assert "our server posts here what there is to decide" in first
        assert "A bonfire tonight?" in bonfire
        assert "Proposal" not in bonfire
        assert "Proposal 11" in evening
        assert "7 more" in evening
        assert [one for one in ("Cyd", "Ben", "Why") if one in first + bonfire + evening] == []
        assert "Answers in this chat do not count." in evening


@pytest.mark.slow
async def test_the_evening_before_its_end_a_vote_is_mentioned_once_more(tmp_path: Path, server: ChatServer) -> None:
    async with open_hall(tmp_path, server) as house:
        await connect_chat(house, server)
        open_vote(house.world, "Do we buy a boat?", 72)
        await wait_until(house, NOON + 96 * HOUR)
        evenings = [read_text(body) for body in server.posted[1:]]
        assert ["boat" in text for text in evenings] == [True, True]
        hold_vote(house.world, "A bench?", "majority-simple/1", (), [(ADA, "yes"), (BEN, "yes")])
        await wait_until(house, house.world.clock + 24 * HOUR)
        assert "Decided" in read_text(server.posted[-1])
        assert "Approved, 2 to 0" in read_text(server.posted[-1])


async def test_news_after_a_quiet_day_waits_for_the_evening(tmp_path: Path, server: ChatServer) -> None:
    async with open_hall(tmp_path, server) as house:
        await connect_chat(house, server)
        house.world.clock = NOON + 22 * HOUR
        await post_due_news(house)
        house.world.proposal(BEN, "A bench")
        await post_due_news(house)
        assert (len(server.posted), find_next_chat_time(house.hall)) == (1, NOON + 30 * HOUR)
        house.world.clock = NOON + 30 * HOUR
        await post_due_news(house)
        assert "A bench" in read_text(server.posted[1])


async def test_a_sleeping_hall_wakes_for_a_second_vote_that_ends_soon(tmp_path: Path, server: ChatServer) -> None:
    async with open_hall(tmp_path, server) as house:
        await connect_chat(house, server)
        open_vote(house.world, "A bonfire tonight?", 2)
        await post_due_news(house)
        first = house.world.clock
        open_vote(house.world, "Soup at five?", 5)
        await post_due_news(house)
        assert len(server.posted) == 2
        house.world.clock = find_next_chat_time(house.hall)
        assert house.world.clock == first + 3 * HOUR
        await post_due_news(house)
        assert "Soup at five?" in read_text(server.posted[2])


async def test_a_council_that_its_server_has_closed_posts_nothing(tmp_path: Path, server: ChatServer) -> None:
    async with open_hall(tmp_path, server) as house:
        await connect_chat(house, server)
        open_vote(house.world, "A bonfire tonight?", 2)
        house.hall.room = HostedRoom("https://mill.valley.test", HostNotice("Valley"), closed="Stolen goods.")
        await post_due_news(house)
        assert (len(server.posted), find_next_chat_time(house.hall)) == (1, None)


@pytest.mark.slow
async def test_messages_do_not_pile_up_while_the_chat_is_unreachable(tmp_path: Path, server: ChatServer) -> None:
    async with open_hall(tmp_path, server) as house:
        await connect_chat(house, server)
        server.answers = [(503, {"message": "Down"})] * 1000
        for day in range(8):
            house.world.proposal(BEN, f"Proposal {day}")
            assert list_unreachable_chats(house.hall) == []
            await wait_until(house, NOON + 24 * (day + 1) * HOUR)
        assert list_unreachable_chats(house.hall) == ["Mill Lane: 503 Down"]
        assert len(server.answers) > 970, "it tries again less and less often"
        assert "It has accepted nothing for a week." in await house.page(BEN, "/us")
        assert "503 Down" in await house.page(BEN, "/chat")
        server.answers = []
        await wait_until(house, NOON + 11 * 24 * HOUR)
        assert len(server.posted) == 2
        assert "3 more" in read_text(server.posted[1])
        assert list_unreachable_chats(house.hall) == []


async def test_chat_connected_by_a_former_member_pauses_until_a_member_resumes_it(
    tmp_path: Path, server: ChatServer
) -> None:
    async with open_hall(tmp_path, server) as house:
        await connect_chat(house, server)
        remove = {"kind": "remove", "membership": house.world.council.head.persons()[ADA.key]}
        house.world.assent(CYD, house.world.move(BEN, remove))
        assert house.world.epoch(house.world.clock) is not None
        house.world.proposal(BEN, "A bench")
        await wait_until(house, NOON + 30 * HOUR)
        assert "Ada connected this chat, and is no longer a member." in read_text(server.posted[1])
        assert len(server.posted) == 2
        assert find_next_chat_time(house.hall) is None
        assert (await house.press(BEN, "/chat/continue", {}))[0] == 200
        await wait_until(house, NOON + 32 * HOUR)
        assert "A bench" in read_text(server.posted[2])


async def test_messages_follow_a_telegram_group_to_its_new_id(tmp_path: Path, server: ChatServer) -> None:
    async with open_hall(tmp_path, server) as house:
        await connect_chat(house, server, "telegram")
        moved = {"ok": False, "description": "Bad Request: upgraded", "parameters": {"migrate_to_chat_id": GROUP - 1}}
        server.answers = [(400, moved)]
        house.world.proposal(BEN, "A bench")
        await wait_until(house, NOON + 7 * HOUR)
        assert server.posted[1]["chat_id"] == str(GROUP - 1)
        house.world.proposal(BEN, "A pond")
        await wait_until(house, NOON + 31 * HOUR)
        assert server.posted[2]["chat_id"] == str(GROUP - 1)


async def test_the_chat_is_only_connected_if_it_accepts_the_first_message(tmp_path: Path, server: ChatServer) -> None:
    async with open_hall(tmp_path, server) as house:
        rules = {
            "chat-address": {"address": "http://127.0.0.1:9/hooks/x"},
            "chat-refused": {"address": f"SERVER{HOOK}x"},
        }
        for rule, fields in rules.items():
            status, reply = await connect_chat(
                house, server, **{k: v.replace("SERVER", server.origin) for k, v in fields.items()}
            )
            assert (status, reply["rule"]) == (400, rule)
        assert (await connect_chat(house, server, "telegram", token="4711:wrong_token"))[1]["rule"] == "chat-token"
        assert (await connect_chat(house, server, "matrix", room="#hill:chat.test"))[1]["rule"] == "chat-refused"
        assert house.hall.storage.chat_rooms.list_all() == []
        for _ in range(16):
            await connect_chat(house, server, address="nothing")
        assert (await connect_chat(house, server))[1]["rule"] == "chat-often"


async def test_no_page_shows_the_secret_and_one_press_deletes_it(tmp_path: Path, server: ChatServer) -> None:
    async with open_hall(tmp_path, server) as house:
        await connect_chat(house, server, "telegram")
        file = house.hall.local.config.hall_path / "chat.json"
        assert TOKEN in file.read_text()
        assert file.stat().st_mode & 0o077 == 0
        page = await house.page(BEN, "/chat")
        assert "Ada connected it today." in re.sub("[\u2066-\u2069]", "", page)
        assert TOKEN not in page
        assert (await house.press(BEN, "/chat/end", {}))[0] == 200
        assert TOKEN not in file.read_text()
