"""What reaches a node after a member's last look is news once, whatever its date."""

import json
import shutil
from datetime import UTC

import pytest

from folkmoot.engine.storage.arrival_times import format_arrival_name
from folkmoot.features.meeting.queries import MAX_DELAY
from folkmoot.formats.parsing.dates import today
from folkmoot.views.queries.news_times import NewsTimes, save_reported_arrivals
from folkmoot.web.notifications.email_delivery import MailServer
from folkmoot.web.notifications.email_digests import send_emails
from folkmoot.web.opened_pages import get_page_key
from folkmoot.web.read_marks import get_discussion_key
from tests.support.assemblies.small_assemblies import ADA, BEN, DOV
from tests.support.harness.repetitions import repetitions
from tests.support.pages.late_arrivals import (
    CYD,
    DAY,
    HOUR,
    Mill,
    arrive_after_a_look,
    count_tellings,
    is_news_after_opening_its_page,
    offline,
    open_reader,
    serving,
)
from tests.support.services.chat_server import run_chat_server
from tests.support.services.notification_services import FakeMailServer
from tests.unit.features.test_rota_pages import propose_rota
from tests.unit.plugins.test_running_plugins import ask_api
from tests.unit.web.notifications.test_chat_messages import LocalConnector, connect_chat, post_due_news, read_text

pytestmark = pytest.mark.trio


_EVENTS = {
    "terminal": ("invitation", "cancellation", "mention", "proposal", "decision", "departure"),
    "pages": ("invitation", "cancellation", "mention", "question", "decision", "departure"),
    "push": ("invitation", "cancellation", "mention", "proposal"),
}
_CASES = sorted(
    ((channel, event) for channel, events in _EVENTS.items() for event in events),
    key=lambda case: case[1] not in ("cancellation", "question"),
)


@pytest.mark.parametrize("case", repetitions(_CASES, quick=4, long=0), ids="-".join)
async def test_a_delay_does_not_change_what_is_told(tmp_path, case):
    channel, event = case
    at_once = await count_tellings(tmp_path / "at-once", channel, event, is_late=False)
    assert at_once[0]
    assert await count_tellings(tmp_path / "late", channel, event) == at_once


async def test_a_cancellation_after_the_page_was_opened_is_news(tmp_path):
    assert await is_news_after_opening_its_page(tmp_path, "cancellation", is_late=False)


@pytest.mark.parametrize("channel", ["pages", "push"])
async def test_a_late_mention_is_told_once(tmp_path, channel):
    assert await count_tellings(tmp_path, channel, "mention") == [True, False]


async def test_only_looking_at_now_hides_nothing(tmp_path):
    mill = Mill()
    async with open_reader(tmp_path, mill, "pages") as reader:
        reader.look = reader.read
        assert await arrive_after_a_look(mill, reader, "invitation") in await reader.read()


async def test_the_daily_email_has_a_late_invitation(tmp_path):
    mill = Mill()
    with serving(FakeMailServer()) as mail:
        async with open_reader(tmp_path, mill, "pages") as reader:
            house = reader.house
            hall = house.hall
            hall.mailboxes._now = lambda: mill.world.clock / 1000
            hall.mail_server = MailServer(f"smtp://127.0.0.1:{mail.server_address[1]}", "hall@mill.example")
            await house.press(CYD, "/mail", {"address": "cyd@home.example"})
            digits = next(filter(str.isdigit, mail.came.get(timeout=20).get_content().split()))
            await house.press(CYD, "/mail/digits", {"digits": digits})

            async def read_mail() -> str:
                await send_emails(hall, hall.mail_server)
                return "" if mail.came.empty() else mail.came.get().get_content()

            reader.look = read_mail
            assert await arrive_after_a_look(mill, reader, "invitation", delay=DAY) in await read_mail()


async def read_chat_after(folder, event: str, delay: int) -> bool:
    mill = Mill()
    with run_chat_server() as chat:
        async with open_reader(folder, mill, "pages") as reader:
            reader.house.hall.chat_connector = LocalConnector([chat.origin])
            await connect_chat(reader.house, chat)

            async def read_chat() -> str:
                chat.posted.clear()
                await post_due_news(reader.house)
                return " ".join(map(read_text, chat.posted))

            reader.look = read_chat
            return await arrive_after_a_look(mill, reader, event, delay=delay) in await read_chat()


@pytest.mark.parametrize("event", ["invitation", "decision"])
async def test_the_chat_hears_of_what_is_nine_days_late(tmp_path, event):
    assert await read_chat_after(tmp_path, event, 9 * DAY)


async def test_since_in_the_api_still_means_the_date(tmp_path):
    mill = Mill()
    async with open_reader(tmp_path, mill, "pages") as reader:
        mill.world.clock += HOUR
        mill.decision()
        date = mill.world.clock
        mill.world.clock += 2 * DAY
        await reader.house.hears()
        assert [one["time"] for one in await ask_api(reader.house, f"/decided?since={date - 1}")] == [date]
        assert await ask_api(reader.house, f"/decided?since={date + HOUR}") == []


async def test_a_first_sync_does_not_make_the_past_news(tmp_path):
    mill = Mill()
    old = mill.decision()
    mill.world.clock += 60 * DAY
    recent = mill.proposal()
    mill.world.clock += DAY
    async with open_reader(tmp_path, mill, "terminal") as reader:
        said = await reader.look()
    assert (old in said, recent in said) == (False, True)


@pytest.mark.parametrize("channel", ["pages", "terminal"])
async def test_marks_of_0_4_0_hold_on_a_computer_to_which_the_council_has_moved(tmp_path, channel):
    mill = Mill()
    mill.world.clock += HOUR
    old = mill.decision()
    mark = mill.world.clock + HOUR
    mill.world.clock += DAY
    new = mill.invitation()
    mill.world.clock += DAY
    async with open_reader(tmp_path, mill, channel) as reader:
        reader.cookies = {"seen-pages1": f"{get_page_key(get_discussion_key(mill.member(CYD)))}-{mark:x}"}
        reader.house.node.config.seen_path.write_text(json.dumps({"at": mark, "since": mark - DAY}))
        said = await reader.look()
    assert (old in said, new in said) == (False, True)


async def test_an_older_copy_of_the_data_neither_repeats_its_past_nor_hides_what_is_new(tmp_path):
    mill = Mill()
    async with open_reader(tmp_path / "first", mill, "pages") as before:
        mill.world.clock += HOUR
        old = mill.decision()
        await before.house.hears()
    shutil.copytree(tmp_path / "first", tmp_path / "copy")
    async with open_reader(tmp_path / "first", mill, "pages") as before:
        mill.world.clock += HOUR
        mill.mention()
        assert old in await before.look()
    mill.world.clock += DAY
    new = mill.invitation()
    async with open_reader(tmp_path / "copy", mill, "pages") as after:
        after.cookies = before.cookies
        said = await after.look()
    assert (old in said, new in said) == (False, True)


async def test_opening_an_assembly_does_not_hide_a_cancellation_that_is_on_its_way(tmp_path):
    assert await is_news_after_opening_its_page(tmp_path, "cancellation")


async def test_it_is_still_news_after_a_restart(tmp_path):
    mill = Mill()
    async with open_reader(tmp_path, mill, "terminal") as reader:
        word = await arrive_after_a_look(mill, reader, "proposal")
    async with open_reader(tmp_path, mill, "terminal") as reader:
        said = await reader.look()
    assert (word in said, "Compost" in said) == (True, False)


@pytest.mark.parametrize("channel", ["pages", "terminal"])
async def test_news_from_a_fast_clock_stays_read_when_its_date_comes(tmp_path, channel):
    mill = Mill()
    async with open_reader(tmp_path, mill, channel) as reader:
        mill.world.clock += DAY
        word = mill.decision()
        mill.world.clock -= DAY - HOUR
        looks = [await reader.look()]
        for _ in range(2):
            mill.world.clock += 13 * HOUR
            looks.append(await reader.look())
    assert [word in said for said in looks] == [True, False, False]


async def test_a_reported_outcome_from_a_fast_clock_is_news_once(tmp_path):
    mill = Mill()
    async with open_reader(tmp_path, mill, "pages") as reader:
        service = reader.house.hall.local.service
        date = mill.world.clock + DAY
        told = []
        for _ in range(3):
            mark = mill.world.clock
            mill.world.clock += 13 * HOUR
            save_reported_arrivals(service, [(bytes(32), date)])
            told.append(NewsTimes(service, mark).is_new(date))
    assert told == [True, False, False]


async def test_an_entry_that_is_dated_in_advance_does_not_hide_what_falls_due(tmp_path):
    mill = Mill()
    world = mill.world
    async with open_reader(tmp_path, mill, "pages") as reader:
        start = world.clock
        world.say(ADA, "meet.call", {"at": start + HOUR})
        world.clock = start + HOUR + MAX_DELAY
        mill.mention()
        world.clock = start + 1000
        await reader.house.hears()
        world.clock += 1000
        assert "mentioned" in await reader.look()
        world.clock += DAY
        assert "Did we meet?" in await reader.look()


async def read_twice(mill: Mill, reader, word: str) -> list[bool]:
    told = []
    for _ in range(2):
        mill.world.clock += 2 * HOUR
        told.append(word in (await reader.look()).lower())
    return told


@pytest.mark.parametrize(("channel", "is_late"), [("terminal", False), ("pages", True)])
async def test_a_look_after_a_meeting_began_does_not_hide_its_minutes(tmp_path, channel, is_late):
    mill = Mill()
    world = mill.world
    async with open_reader(tmp_path, mill, channel) as reader:
        world.clock += HOUR
        meeting = world.say(ADA, "meet.call", {"at": world.clock})
        start = {"on": meeting, "begun": world.clock}
        world.say(ADA, "meet.hold", start, (meeting,))
        world.clock += HOUR
        await reader.look()
        mill.mention()
        await reader.house.hears()
        world.clock += HOUR
        world.say(ADA, "meet.hold", {**start, "ended": world.clock - 500, "people": [2, 1]}, (meeting,))
        if is_late:
            world.clock += HOUR
            with offline(reader.house):
                assert await reader.look()
        assert await read_twice(mill, reader, "minutes") == [True, False]


def miss_an_order(mill: Mill) -> str:
    world = mill.world
    body = {"title": 0, "until": world.clock + DAY, "money": "EUR", "articles": [["Jam", "", 400, 1, 0]]}
    order = world.say(ADA, "order.open", body, texts=("Jam",))
    request = world.say(BEN, "order.say", {"order": order, "wants": [[0, 1, 1]]}, (order,))
    world.say(CYD, "order.say", {"order": order, "wants": [[0, 1, 1]]}, (order,))
    world.clock -= 60_000
    world.say(ADA, "order.sent", {"order": order, "says": [request]}, (order, request))
    return "too late"


def hand_over_a_shift(mill: Mill) -> str:
    world = mill.world
    world.say(ADA, "rota.task", {"task": "Cooking", "days": list(range(7))})
    first = today(world.clock + 20 * DAY, UTC)
    mill.text, rota = propose_rota(world, first, people=[[mill.member(CYD), 1]], shifts=[[0, 0, 0]])
    mill.decision()
    offer = world.say(CYD, "rota.swap", {"list": rota, "shift": 0}, (rota,))
    world.clock += HOUR
    world.say(DOV, "rota.take", {"swap": offer}, (offer,))
    return "taking over from you"


@pytest.mark.parametrize("act", [miss_an_order, hand_over_a_shift])
async def test_the_week_of_a_notice_begins_when_its_last_operation_arrives(tmp_path, act):
    mill = Mill()
    async with open_reader(tmp_path, mill, "pages") as reader:
        mill.world.clock += HOUR
        mill.mention()
        word = act(mill)
        delayed = mill.world.said.pop()
        mill.world.clock += 9 * DAY
        assert word not in await reader.look()
        mill.world.said.append(delayed)
        assert await read_twice(mill, reader, word) == [True, False]


async def test_a_damaged_time_of_arrival_is_ignored(tmp_path):
    mill = Mill()
    async with open_reader(tmp_path, mill, "pages") as reader:
        word = await arrive_after_a_look(mill, reader, "decision")
        reader.house.node.store.save_facts({format_arrival_name(2): b"17\0", "arrived:0x": b"1"})
        reader.house.node.store.save_fact("arrivals of reported outcomes", b"\x91\x93")
    async with open_reader(tmp_path, mill, "pages") as reader:
        assert word in await reader.read()
