"""Tests of the page of a meeting, without a browser: its date, and the agenda that is put together automatically."""

import re
from datetime import UTC, datetime
from pathlib import Path
from typing import Any
from zoneinfo import ZoneInfo

import pytest

from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.features.meeting.agenda_pending import build_agenda
from folkmoot.features.meeting.current_pending import CurrentAgendaItem, build_current_point
from folkmoot.features.meeting.room_registry import get_rooms
from folkmoot.formats.i18n.languages import Language
from folkmoot.views.messages.reader_context import Reader
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.motions.decisions import list_decisions
from folkmoot.web.notifications.calendar_dates import list_calendar_events
from folkmoot.web.notifications.email_delivery import Mailbox
from folkmoot.web.notifications.email_digests import build_digest
from folkmoot_protocol.ids import format_operation_id
from tests.attacks.councils import membership
from tests.support.councils.farm_councils import ADA, BEN, CYD, make_council
from tests.support.councils.small_councils import Person, World
from tests.support.pages.meeting_gestures import press_gesture
from tests.support.pages.page_client import PageClient, open_pages, plain_page_text

pytestmark = pytest.mark.trio
HOUR, DAY = 3_600_000, 86_400_000


def write_meeting_operation(world: World, who: Person, word: str, *needs: bytes, words: str = "", **body: Any) -> bytes:
    return world.say(who, f"meet.{word}", body, needs, texts=(words,) if words else ())


def call_meeting(world: World, after: int = 3 * DAY) -> bytes:
    return write_meeting_operation(world, ADA, "call", at=world.clock + after, title=0, words="In the hall")


async def list_calendar(hall: PageClient, who: Person) -> list[tuple[str, int | None]]:
    member, language = membership(hall.world, who), Language(ZoneInfo("UTC"))
    events = list_calendar_events(
        hall.node.service, hall.node.service.councils[hall.world.council.id], member, language
    )
    return [(event.words, event.at) for event in events]


async def test_the_agenda_lists_open_items_and_those_not_reached_return(tmp_path: Path) -> None:
    world, _ = make_council()
    text = world.proposal(BEN, "A bench")
    first, point = call_meeting(world), write_meeting_operation(world, CYD, "point", title=0, words="The <noise>")
    asked = world.move(ADA, {"kind": "remove", "membership": membership(world, CYD)}, ())
    async with open_pages(tmp_path, world) as hall:
        page = await hall.page(BEN, f"/meet/{format_operation_id(first)}")
        titles = re.findall(r"<li>\s*<(?:a|b)[^>]*>([^<]+)<", page.partition('id="points"')[2])
        assert re.fullmatch(r"Remove \S+ from Farm", titles[0]), "it names whom it is about"
        assert titles[1:] == ["A bench", "The &lt;noise&gt;"]
        board = await hall.page(CYD, f"/meet/{format_operation_id(first)}/sheet")
        assert [*re.findall(r'<li><b dir="auto">([^<]+)<', board)] == titles, "the same on paper"
        assert f'/m/{format_operation_id(asked)}"' in page
        write_meeting_operation(world, BEN, "note", first, point, on=first, about=point)
        motion = world.move(BEN, {"kind": "adopt", "proposal": text, "version": text}, (text,))
        world.assent(ADA, motion)
        world.epoch()
        second = call_meeting(world, 10 * DAY)
        await hall.hears()
        page = plain_page_text(await hall.page(BEN, f"/meet/{format_operation_id(second)}"))
        assert titles[0] in page
        assert "A bench" not in page, "it is decided"
        assert "noise" not in page, "it was talked about"


async def test_a_changed_date_is_announced_and_only_the_caller_changes_it(tmp_path: Path) -> None:
    world, _ = make_council()
    first = call_meeting(world)
    page, ben = f"/meet/{format_operation_id(first)}", membership(world, BEN)
    async with open_pages(tmp_path, world) as hall:
        assert "has called a meeting: " in plain_page_text(await hall.page(BEN))
        assert "Change the date" in await hall.page(ADA, page)
        assert "Change the date" not in await hall.page(BEN, page)
        assert await list_calendar(hall, BEN) == [("Meeting: In the hall", world.council.meetings.all()[0].at)]
        box = Mailbox(world.council.id, "ben@example.org", "en")
        digest = build_digest(hall.hall, "hall@example.org", ben, box)
        assert digest is not None
        assert "Are you coming to the meeting?" in digest[0].get_content()
        write_meeting_operation(world, ADA, "call", first, on=first, at=world.clock + 5 * DAY)
        await hall.hears()
        again = build_digest(
            hall.hall, "hall@example.org", ben, Mailbox(world.council.id, "ben@example.org", "en", told=digest[1])
        )
        assert again is not None, "nobody comes on the wrong evening"
        write_meeting_operation(world, ADA, "call", first, on=first)
        await hall.hears()
        assert "This meeting is cancelled: " in plain_page_text(await hall.page(BEN))
        assert await list_calendar(hall, BEN) == []
        assert "callMeeting" in await hall.page(ADA, "/meet")


def answer_invitation(world: World, who: Person, meeting: bytes, says: str) -> None:
    at = world.council.meetings.meeting(meeting).at
    write_meeting_operation(world, who, "say", meeting, on=meeting, at=at, says=says)


async def test_todays_meeting_is_listed_and_pending_until_it_is_answered(tmp_path: Path) -> None:
    world, _ = make_council()
    first = call_meeting(world, HOUR // 2)
    async with open_pages(tmp_path, world) as hall:
        page = await hall.page(CYD)
        assert re.search(r"Monday All week Meeting \d+:\d+ [ap]m", plain_page_text(page))
        assert page.count("data-item=") == 1
        assert "data-item=" not in await hall.page(ADA), "who calls a meeting comes"
        answer_invitation(world, CYD, first, "no")
        await hall.hears()
        assert "data-item=" not in await hall.page(CYD)
        assert "1 coming. Your answer: I can’t" in await hall.page(CYD)
        world.clock += HOUR
        assert "data-item=" not in await hall.page(BEN), "it has begun"


async def test_the_page_of_a_meeting_shows_who_comes(tmp_path: Path) -> None:
    world, _ = make_council()
    first = call_meeting(world)
    path = f"/meet/{format_operation_id(first)}"
    answer_invitation(world, BEN, first, "from home")
    world.say(CYD, "member.absent", {})
    async with open_pages(tmp_path, world) as hall:
        page = plain_page_text(await hall.page(ADA, path))
        assert "1 coming, 1 from home That is enough to decide proposals at the meeting." in page
        assert "No answer yet" not in page, "no one waits for Cyd"
        assert "That is enough" not in await hall.page(BEN, path), "only the caller has to know"
        assert 'aria-pressed="true" disabled>From home<' in await hall.page(BEN, path)
        (event,) = list_calendar_events(hall.node.service, world.council, membership(world, BEN), Language())
        assert event.note == "1 coming, 1 from home. Your answer: From home"
        world.say(CYD, "member.return", {})
        write_meeting_operation(world, ADA, "call", first, on=first, at=world.clock + 4 * DAY)
        await hall.hears()
        page = plain_page_text(await hall.page(ADA, path))
        assert re.search(r"1 coming To decide proposals at the meeting, 1 more has to take part.* No answer yet", page)
        assert "Are you coming to the meeting?" in await hall.page(BEN), "it has moved, so he is asked again"
        assert "The meeting has been moved to" in await hall.page(BEN)


async def test_meeting_time_is_correct_on_the_day_the_clocks_change(tmp_path: Path) -> None:
    world, _ = make_council()
    zone = ZoneInfo("Europe/Berlin")
    world.clock = round(datetime(2027, 3, 20, 12, tzinfo=zone).timestamp() * 1000)
    async with open_pages(tmp_path, world) as hall:
        hall.hall.save_time_zone("Europe/Berlin")
        page = await hall.page(ADA, "/meet")
        for day in (27, 28, 29):
            noon = re.search(rf'<option value="(\d+)"[^>]*>\w+ {day} March<', page)
            seven = re.search(r'<option value="(-?\d+)"[^>]*>7 pm<', page)
            assert noon is not None
            assert seven is not None
            at = datetime.fromtimestamp((int(noon[1]) + int(seven[1])) / 1000, zone)
            assert (at.day, at.hour, at.minute) == (day, 19, 0)


async def test_date_poll_prefills_the_meeting_and_a_vote_can_end_at_it(tmp_path: Path) -> None:
    world, _ = make_council()
    body = {"title": 0, "until": world.clock + HOUR, "answers": ["2026-10-01 18:30", "2026-10-02 18:30"], "days": True}
    ask = world.say(ADA, "quick.ask", body, texts=("When?",))
    for who in (ADA, BEN, CYD):
        world.say(who, "quick.say", {"ask": ask, "says": [[0, "no"], [1, "yes"]]}, (ask,))
    async with open_pages(tmp_path, world) as hall:
        path = f"/meet?quick={format_operation_id(ask)}"
        assert path.replace("&", "&amp;") in await hall.page(ADA, f"/quick/{format_operation_id(ask)}")
        page = await hall.page(ADA, path)
        assert re.search(r"selected>Friday 2 October<", page)
        assert re.search(r"selected>6:30 pm<", page)
        assert await list_calendar(hall, ADA) == [], "a question is no date"
        assert "when we meet" not in await hall.page(ADA, "/new?what=vote")
        call_meeting(world)
        await hall.hears()
        assert "when we meet" in await hall.page(ADA, "/new?what=vote")


async def test_minutes_are_generated_and_show_later_additions(tmp_path: Path) -> None:
    """After the meeting, a discussed proposal gets a new title and a new member joins.

    Cyd then adds a note that comes earlier in the log's order.
    """
    world, _ = make_council()
    text, first = world.proposal(BEN, "Paint the hall green"), call_meeting(world, 0)
    begun = world.clock
    write_meeting_operation(world, ADA, "hold", first, on=first, begun=begun)
    async with open_pages(tmp_path, world) as hall:
        path = f"/meet/{format_operation_id(first)}"
        assert "We are meeting now." in await hall.page(BEN, path)
        write_meeting_operation(
            world, BEN, "note", first, text, on=first, about=text, text=0, words="Nobody is <against> it."
        )
        motion = world.move(BEN, {"kind": "adopt", "proposal": text, "version": text}, (text,))
        world.assent(ADA, motion)
        world.clock += 20_000
        world.epoch(world.clock)
        held = write_meeting_operation(
            world, ADA, "hold", first, on=first, begun=begun, ended=world.clock, people=[2, 1]
        )
        world.say(
            BEN, "proposal.amend", {"replaces": text, "title": 0, "text": 1}, (text,), texts=("Sell the hall", "All.")
        )
        request = world.request(world.invite(ADA), Person("Dov"))
        world.assent(BEN, world.move(ADA, {"kind": "admit", "request": request}, (request,)))
        world.epoch(world.clock + 100_000)
        await hall.hears()
        page = await hall.page(BEN, path)
        page_text = plain_page_text(page)
        assert "In the room: 2 of 3. From elsewhere: 1." in page_text, "as many as there were then"
        assert "Sell the hall" not in page_text
        assert page_text.count("Paint the hall green") == 3, "decided, talked about, and to be written about"
        assert "&lt;against&gt;" in page
        seen_match = re.search(r'data-saw="(\w+)"', page)
        assert seen_match is not None
        write_meeting_operation(
            world, BEN, "attest", first, held, on=first, held=held, saw=bytes.fromhex(seen_match[1])
        )
        await hall.hears()
        assert "was there and confirms the minutes." in plain_page_text(await hall.page(BEN, path))
        note = world.say(CYD, "meet.note", {"on": first, "text": 0}, texts=("Ben pays for the roof.",), deps=(first,))
        await hall.hears()
        more = f"/w/{format_operation_id(note)}"
        assert "Your note in the minutes" in await hall.page(CYD, more)
        assert re.search("A note by .* in the minutes", plain_page_text(await hall.page(BEN, more)))
        page_text = plain_page_text(await hall.page(BEN, path))
        assert "was there and confirms the minutes." not in page_text
        assert "confirmed the minutes before something was added." in page_text
        assert "Minutes of our meeting on" in plain_page_text(await hall.page(CYD, "/decided"))
        sheet = plain_page_text(await hall.page(CYD, f"{path}/sheet"))
        assert re.search(r"Decided on \d+ \w+ 20\d\d: 2 of us agreed", sheet), (
            "whoever reads it years later knows the day"
        )
        assert "Also present" in sheet, "some laws want two to sign"
        assert re.search("Confirmed by .*, before something was added", sheet)


async def test_an_item_is_shown_as_decided_only_if_it_is(tmp_path: Path) -> None:
    """A text that was amended after its adoption is open again, and a withdrawn text is not shown as decided."""
    world, _ = make_council()
    bench, swing = world.proposal(BEN, "A bench"), world.proposal(BEN, "A swing")
    world.assent(ADA, world.move(BEN, {"kind": "adopt", "proposal": bench, "version": bench}, (bench,)))
    world.epoch(world.clock)
    async with open_pages(tmp_path, world) as hall:
        service, reader = VisitorView(hall.node.service), Reader(world.clock)

        def build_point(proposal: bytes) -> CurrentAgendaItem:
            stored = service.councils[world.council.id]
            return build_current_point(
                service,
                stored,
                format_operation_id(proposal),
                build_agenda(service, stored, world.clock, reader),
                list_decisions(service, stored),
                reader,
            )

        assert build_point(bench).decided
        assert (build_point(swing).decided, build_point(swing).what) == (False, format_operation_id(swing))
        newer = world.say(
            CYD, "proposal.amend", {"proposal": bench, "replaces": bench, "text": 0}, (bench,), texts=("Of oak.",)
        )
        world.say(BEN, "proposal.withdraw", {"proposal": swing}, (swing,))
        await hall.hears()
        assert (build_point(bench).decided, build_point(bench).what, build_point(bench).holds) == (
            False,
            format_operation_id(newer),
            format_operation_id(bench),
        )
        assert (build_point(swing).decided, build_point(swing).over, build_point(swing).what) == (False, True, None)


async def test_the_latest_of_two_running_meetings_comes_first(tmp_path: Path) -> None:
    world, _ = make_council()
    meetings = [call_meeting(world, 0), call_meeting(world, 0)]
    for one in reversed(meetings):
        write_meeting_operation(world, ADA, "hold", one, on=one, begun=world.clock)
    async with open_pages(tmp_path, world) as hall:
        card = (await hall.page(BEN)).partition('id="day"')[2]
        assert re.findall(r"/meet/(\w+)", card)[0] == format_operation_id(meetings[0])
        status, _ = await press_gesture(hall, BEN, f"/meet/{format_operation_id(meetings[0])}/live", {"does": "lead"})
        room = get_rooms(hall.node.service).get_room(world.council.id, meetings[0])
        assert (status, room.leader) == (200, membership(world, BEN)), "the room that other computers hear of"
        # After a restart the attendance is unknown: the person who ends the meeting counts, and the field shows no 0.
        page = await hall.page(BEN, f"/meet/{format_operation_id(meetings[0])}")
        assert re.search(r'<input[^>]* name="room" required value="">', page)


async def test_notes_are_open_only_in_their_own_meeting(tmp_path: Path) -> None:
    world, _ = make_council()
    first, other = call_meeting(world, 0), call_meeting(world, 0)
    point = write_meeting_operation(world, CYD, "point", title=0, words="The noise")
    for begun in (first, other):
        write_meeting_operation(world, ADA, "hold", begun, on=begun, begun=world.clock)
    gestures = (
        {"does": "lead"},
        {"does": "come", "what": "room"},
        {"does": "point", "what": format_operation_id(point)},
    )
    async with open_pages(tmp_path, world) as hall:
        for on in (first, other):
            for gesture in gestures:
                assert (await press_gesture(hall, BEN, f"/meet/{format_operation_id(on)}/live", gesture))[0] == 200
        write_meeting_operation(
            world, BEN, "note", first, point, on=first, about=point, text=0, words="It stops at ten."
        )
        await hall.hears()
        pages = [await hall.page(BEN, f"/meet/{format_operation_id(on)}") for on in (other, first)]
        assert ["This is no longer open." in page for page in pages] == [True, False]


async def test_new_minutes_are_on_the_first_page_until_they_are_opened(tmp_path: Path) -> None:
    world, _ = make_council()
    on = call_meeting(world, 0)
    begun = world.clock
    write_meeting_operation(world, ADA, "hold", on, on=on, begun=begun)
    link = f'/meet/{format_operation_id(on)}" dir="auto">Minutes of our meeting on '
    async with open_pages(tmp_path, world) as hall:
        assert link not in await hall.page(CYD)
        world.clock += HOUR
        write_meeting_operation(world, ADA, "hold", on, on=on, begun=begun, ended=world.clock, people=[2, 0])
        await hall.hears()
        assert link in await hall.page(CYD)
        world.clock += 8 * DAY
        assert link in await hall.page(CYD)
        await hall.page(CYD, f"/meet/{format_operation_id(on)}")
        assert link not in await hall.page(CYD, **hall.given)


async def test_typed_remark_appears_on_all_phones_when_its_author_is_called(tmp_path: Path) -> None:
    """Ben takes part from home and types what he wants to say. A small group has no shared screen to show it on."""
    world, _ = make_council()
    on = call_meeting(world, 0)
    write_meeting_operation(world, ADA, "hold", on, on=on, begun=world.clock)
    page, ben = f"/meet/{format_operation_id(on)}", format_operation_id(membership(world, BEN))
    async with open_pages(tmp_path, world) as hall:
        for who, gesture in (
            (ADA, {"does": "lead"}),
            (BEN, {"does": "come", "what": "home"}),
            (BEN, {"does": "hand", "words": "I cannot pay <20> euros more."}),
        ):
            assert (await press_gesture(hall, who, f"{page}/live", gesture))[0] == 200
        words = "I cannot pay &lt;20&gt; euros more.</q>"
        assert words not in await hall.page(CYD, page)
        assert (await press_gesture(hall, ADA, f"{page}/live", {"does": "next", "who": ben}))[0] == 200
        assert [words in await hall.page(who, page) for who in (ADA, BEN, CYD)] == [True] * 3


async def test_a_cancelled_meeting_is_announced_at_once(tmp_path: Path) -> None:
    world, _ = make_council()
    meetings = [call_meeting(world, HOUR), call_meeting(world, HOUR), call_meeting(world, 3 * DAY)]
    write_meeting_operation(world, ADA, "call", meetings[0], on=meetings[0])
    write_meeting_operation(world, ADA, "call", meetings[1], on=meetings[1], at=world.clock + 2 * DAY)
    write_meeting_operation(world, ADA, "call", meetings[2], on=meetings[2])
    async with open_pages(tmp_path, world) as hall:
        items = list_inbox_items(
            hall.node.service, hall.node.service.councils[world.council.id], membership(world, BEN), zone=UTC
        )
        notices = [(item.urgency, item.says.partition(":")[0]) for item in items]
        assert notices == [
            (2, "This meeting is cancelled"),
            (2, "The meeting has been moved to %(words)s."),
            (6, "This meeting is cancelled"),
        ]


async def test_minutes_without_a_recorded_end_name_no_end_time(tmp_path: Path) -> None:
    """A vote that was opened during the meeting ends after the meeting is over. The minutes link to it."""
    world, _ = make_council()
    first, begun = call_meeting(world, 0), world.clock
    write_meeting_operation(world, ADA, "hold", first, on=first, begun=begun)
    asked = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "deadline": begun + DAY}
    vote = world.say(ADA, "ballot.open", {**asked, "title": 0}, texts=("Who has the keys?",))
    write_meeting_operation(world, BEN, "note", first, vote, on=first, about=vote)
    world.clock += DAY
    async with open_pages(tmp_path, world) as hall:
        page = await hall.page(BEN, f"/meet/{format_operation_id(first)}")
        assert "It began at " in page
        assert "No end time was recorded." in page
        assert f'/b/{format_operation_id(vote)}"' in page
        ends = re.search(r'<option value="(\d+)" selected>', page.partition('id="ended"')[2])
        assert ends is not None
        assert 2 * HOUR <= int(ends[1]) - begun < 3 * HOUR, "so long people meet"
        write_meeting_operation(world, CYD, "hold", first, on=first, begun=begun, ended=int(ends[1]), people=[2, 0])
        await hall.hears()
        assert "In the room: 2 of 3." in plain_page_text(await hall.page(BEN, f"/meet/{format_operation_id(first)}"))
