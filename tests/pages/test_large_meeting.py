"""Tests of a whole meeting: 24 people on two computers, a failing connection, a chair who leaves, a restart."""

import os
import signal
import subprocess
import sys
import time
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from folkmoot.client import Client
from folkmoot.engine.home.config import load_config
from folkmoot.formats.parsing.dates import today
from folkmoot.views.schemas import AgreeingAnswer
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.halls import (
    ADA,
    BEN,
    BROKEN,
    CLEO,
    Phones,
    RunningHall,
    admit_member,
    drop_response,
    hide_pages,
    intercept_next,
    run_adas_node,
    run_hall,
)
from tests.pages.raw_requests import post_json, sign_in_headers
from tests.pages.test_meeting import call_meeting
from tests.support.councils.small_councils import Person, World
from tests.support.harness.repetitions import covered_by
from tests.support.nodes.node_processes import ROOT
from tests.support.pages.meeting_gestures import sign_gesture
from tests.support.pages.offline_phones import KEPT, restart_node

pytestmark = pytest.mark.long

NAMES = [
    "Dov",
    "Eva",
    "Finn",
    "Gul",
    "Hana",
    "Ivo",
    "Jun",
    "Kim",
    "Lea",
    "Mio",
    "Nia",
    "Oto",
    "Pia",
    "Quin",
    "Rosa",
    "Sam",
    "Tom",
    "Uma",
    "Vic",
    "Wim",
    "Yara",
]
OTHERS = [Person(name) for name in NAMES]


def post_gesture(hall, who, headers, path, fields):
    request = sign_gesture(who, hall.world.council.id, path, fields)
    assert post_json(hall, path, request, **headers).status == 200


def admit_everyone(world: World) -> None:
    members = [ADA, BEN, CLEO]
    for who in OTHERS:
        admit_member(world, who, members[: len(members) // 2 + 1])
        members.append(who)


@pytest.fixture
def hall(tmp_path: Path) -> Iterator[RunningHall]:
    with run_hall(tmp_path / "hall", past=admit_everyone) as made:
        yield made


def read_minutes(home: Path, day: str) -> str:
    """Return the output of `moot minutes` for a day, on the computer with this data folder."""
    result = subprocess.run(
        [sys.executable, "-m", "cli", "minutes", day],
        cwd=ROOT,
        env={**os.environ, "MOOT_HOME": str(home)},
        capture_output=True,
        text=True,
        check=False,
    )
    return result.stdout or result.stderr


def join_meeting(phone: Page, address: str, answer: str = "Yes") -> None:
    phone.goto(address)
    phone.get_by_role("button", name=answer, exact=True).click()
    expect(phone.get_by_role("heading", name="Are you in the room?")).to_have_count(0)


def agree(phone: Page) -> None:
    phone.get_by_role("button", name="Yes, I agree").click()
    expect(phone.get_by_text("You agree.").or_(phone.get_by_text("Decided today")).first).to_be_visible()


def agree_without_phones(hall: RunningHall, address: str, people: list[Person]) -> None:
    """Let these people agree to the motion that adopts the proposal at `address`."""
    council, client = hall.world.council, Client(load_config(hall.node.home))
    path = f"/v1/councils/{format_operation_id(council.id)}/agreeing/{address.rpartition('/')[2]}"
    for who in people:
        membership = format_operation_id(council.head.persons()[who.key])
        (motion,) = client.get(path, AgreeingAnswer, membership=membership).assent
        hall.node.say(who, council.id, "motion.assent", {"motion": parse_operation_id(motion)}, needs=[motion])


@covered_by(
    "tests/unit/features/test_meeting_pages.py::test_typed_remark_appears_on_all_phones_when_its_author_is_called",
    "tests/unit/features/test_meeting_pages.py::test_minutes_are_generated_and_show_later_additions",
    "tests/unit/features/test_meeting_room.py::test_gestures_from_several_computers_merge_in_any_order",
    "tests/unit/features/test_meeting_room.py::test_a_meeting_has_no_leader_after_the_leaders_page_was_closed_for_a_while",
    "tests/unit/web/server/test_forwarders.py::test_the_meetings_screen_is_refused_through_a_proxy",
    "tests/pages/test_large_meeting.py::test_meeting_survives_double_taps_lost_answers_and_a_wrong_clock",
    "tests/pages/test_large_meeting.py::test_wall_counts_the_raised_hands_that_it_has_no_room_for",
    "tests/pages/test_voted_texts.py::test_text_in_a_meeting_stays_until_its_reader_asks_for_the_new_one",
    "tests/network/test_meeting_rooms.py::test_raised_hand_appears_on_the_other_nodes",
    "tests/unit/features/test_meeting_command.py::test_meeting_is_called_held_and_minuted_from_the_terminal",
)
def test_meeting_works_with_24_people(hall: RunningHall, browser: Browser, tmp_path: Path) -> None:
    bench = hall.proposes(ADA, "A bench in the square", "Of larch.")
    now = time.time_ns() // 1_000_000
    meeting = format_operation_id(
        hall.node.say(BEN, hall.world.council.id, "meet.call", {"at": now, "title": 0}, ["In the hall"])
    )
    url = f"{hall.path}/meet/{meeting}"
    with (
        Phones(browser, hall.url) as phones,
        run_adas_node(tmp_path / "ada", hall) as home,
        Phones(browser, home.url) as adas_phones,
    ):
        wall, ben, cleo = phones.of(CLEO, device=0), phones.of(BEN), phones.of(OTHERS[0], service_workers="allow")
        wall.set_viewport_size({"width": 1280, "height": 720})
        wall.goto(f"{url}/wall")
        ben.goto(url)
        ben.get_by_role("button", name="Start the meeting").click()
        expect(ben.get_by_text("You are chairing.")).to_be_visible()
        join_meeting(ben, url)
        ben.get_by_role("button", name="A bench in the square").click()
        # Browsers for all 24 people would take minutes, so most of them send their requests without one.
        room = [phones.of(who) for who in OTHERS[1:4]]
        for phone in (cleo, *room):
            join_meeting(phone, url)
        live_path = f"{url.removeprefix(hall.url)}/live"
        rest = [(who, sign_in_headers(hall, who)) for who in OTHERS[4:]]
        with hide_pages(cleo, *room):
            for who, phone in rest:
                post_gesture(hall, who, phone, live_path, {"does": "come", "what": "room"})
        expect(wall.get_by_text("1 of us agrees. It is decided once 13 agree.")).to_be_visible()
        # Ada reads her own computer's pages at home. Her raised hand and her words appear on the hall's wall.
        ada = adas_phones.of(ADA)
        join_meeting(ada, f"{home.path}/meet/{meeting}", "No, I’m joining from elsewhere")
        ada.get_by_label("What do you want to say?").fill("Oak lasts longer.")
        ada.locator("#from").get_by_role("button", name="Raise my hand").click()
        expect(wall.locator("#speakers li")).to_contain_text("from home")
        # Everyone wants to speak, and the list omits no one.
        for phone in room:
            phone.get_by_role("button", name="Raise my hand").click()
            expect(phone.get_by_role("button", name="Lower my hand")).to_be_visible()
        with hide_pages(cleo, *room):
            for who, phone in rest:
                post_gesture(hall, who, phone, live_path, {"does": "hand"})
        expect(wall.locator("#speakers")).to_contain_text("And 16 more")
        ben.locator("#hand").get_by_role("button").click()
        expect(wall.locator("#speakers .said")).to_have_text("Oak lasts longer.")
        ada.get_by_role("button", name="I’ve finished").click()
        expect(wall.locator("#speakers h2")).to_have_count(0)
        ben.get_by_role("button", name="Next speaker: Eva").click()
        expect(wall.locator("#speakers h2")).to_have_text("Eva")
        # The connection fails: the page says that the press had no effect, and the next press works.
        expect(room[0].get_by_role("button", name="I’ve finished")).to_be_visible()
        room[0].context.set_offline(True)
        room[0].get_by_role("button", name="I’ve finished").click()
        expect(room[0].get_by_text(BROKEN).first).to_be_visible()
        room[0].context.set_offline(False)
        room[0].get_by_role("button", name="I’ve finished").click()
        expect(wall.locator("#speakers h2")).to_have_count(0)
        agree(room[0])
        agree_without_phones(hall, bench, OTHERS[4:8])
        expect(wall.get_by_text("6 of us agree.")).to_be_visible()
        # The chair goes home, and the others see it.
        ben.close()
        expect(cleo.get_by_role("heading", name="No one is chairing at the moment.")).to_be_visible()
        cleo.locator("#turn").get_by_role("button", name="I’ll chair").click()
        expect(wall.get_by_text("Dov is chairing")).to_be_visible()
        # The hall's computer restarts: Ada's also stores the meeting, so people continue where they were.
        (listen,) = (one.partition("/p2p/")[0] for one in hall.node.ask("GET", "/v1/node")["addresses"])
        hall.node.end(signal.SIGTERM)
        restart_node(hall, listen)
        expect(wall.get_by_text("Dov is chairing")).to_be_visible()
        expect(wall.get_by_text("6 of us agree.")).to_be_visible()
        expect(cleo.get_by_text("You are chairing.")).to_be_visible()
        assert not [one for one in cleo.evaluate(KEPT) if "/meet/" in one], "no phone keeps a meeting that is on"
        agree_without_phones(hall, bench, OTHERS[8:13])
        for phone in room[1:]:  # they need not confirm again that they are here
            phone.goto(url)
            agree(phone)
        expect(wall.get_by_text("Decided.")).to_be_visible()
        cleo.get_by_text("We’ve finished").click()
        cleo.get_by_label("How many of us are in the room?").fill("22")
        cleo.get_by_label("How many are taking part from elsewhere?").fill("1")
        cleo.get_by_role("button", name="End the meeting").click()
        expect(wall.get_by_role("heading", name="Thank you. The meeting is over.")).to_be_visible()
    # A computer that was offline all evening writes exactly the same minutes.
    day = today(now).isoformat()
    written = read_minutes(hall.node.home, day)
    assert "In the room: 22 of 24. From elsewhere: 1. Counted by Dov." in written
    assert "A bench in the square\n    Decided on" in written
    with run_adas_node(tmp_path / "away", hall) as home:
        copy = ""
        for _ in range(100):
            copy = read_minutes(home.node.home, day)
            if copy == written:
                break
        assert copy == written


def test_wall_counts_the_raised_hands_that_it_has_no_room_for(hall: RunningHall, browser: Browser) -> None:
    address = call_meeting(hall)
    meeting = address.rpartition("/")[2]
    start = {"on": parse_operation_id(meeting), "begun": time.time_ns() // 1_000_000}
    hall.node.say(ADA, hall.world.council.id, "meet.hold", start, needs=[meeting])
    live_path = f"{address.removeprefix(hall.url)}/live"
    for who in OTHERS:
        post_gesture(hall, who, sign_in_headers(hall, who), live_path, {"does": "hand"})
    with Phones(browser, hall.url, copies=0) as phones:
        wall = phones.of(CLEO)
        wall.goto(f"{address}/wall")
        expect(wall.locator("#speakers li")).to_have_count(5)
        expect(wall.locator("#speakers")).to_contain_text("And 16 more")
        post_gesture(hall, BEN, sign_in_headers(hall, BEN), live_path, {"does": "hand"})
        expect(wall.locator("#speakers")).to_contain_text("And 17 more")


def test_meeting_survives_double_taps_lost_answers_and_a_wrong_clock(browser: Browser, tmp_path: Path) -> None:
    with run_hall(tmp_path / "hall") as hall, Phones(browser, hall.url, copies=0) as phones:
        stove, lamp = (
            hall.proposes(CLEO, title, "For the hall.").rpartition("/")[2] for title in ("A stove", "A lamp")
        )
        ben, ada = phones.of(BEN, fresh=True, hasty=False), sign_in_headers(hall, ADA)
        ben.clock.install(time=time.time() + 366 * 86_400)
        ben.goto(f"{hall.path}/meet")
        # Ben's operation arrives, but the response is lost. The page then lists the meeting, and he starts it there.
        intercept_next(ben, "**/operations", drop_response)
        ben.get_by_role("button", name="Start now").click()
        ben.get_by_role("link", name="Already planned").click()
        ben.get_by_role("button", name="Start the meeting").click()
        expect(ben.get_by_text("We are meeting now. You are chairing.")).to_be_visible()
        council = format_operation_id(hall.world.council.id)
        (meeting,) = hall.node.ask("GET", f"/v1/councils/{council}/meetings")
        assert meeting["stage"] == "on", "by the hall's hour"
        live_path = f"{ben.url.removeprefix(hall.url)}/live"
        ben.get_by_role("button", name="Yes", exact=True).click()

        def tap_again(name: str) -> None:
            """Tap the same spot again at once."""
            button = ben.get_by_role("button", name=name)
            expect(button).to_be_visible()
            while (box := button.bounding_box()) is None:
                pass  # the page is replaced once more at that moment
            ben.mouse.click(box["x"] + 9, box["y"] + 9)
            ben.clock.resume()
            expect(button).to_be_enabled()

        def stop_clock() -> None:
            """Stop the phone's clock until the next tap, which then comes at once even on a busy computer."""
            ben.clock.pause_at(ben.evaluate("Date.now() + 60_000") / 1000)

        ben.get_by_role("button", name="Raise my hand").click(trial=True)
        stop_clock()
        ben.get_by_role("button", name="Raise my hand").click()
        post_gesture(hall, ADA, ada, live_path, {"does": "lead"})
        tap_again("Lower my hand")
        expect(ben.get_by_text("Your hand is up. You are next.")).to_be_visible()
        stop_clock()
        # The meeting moves on to another item just before he says yes.
        for proposal, title in ((stove, "A stove"), (lamp, "A lamp")):
            post_gesture(hall, ADA, ada, live_path, {"does": "point", "what": proposal})
            expect(ben.get_by_role("heading", name=f"Do you agree: {title}?")).to_be_visible()
        tap_again("Yes, I agree")
        expect(ben.get_by_role("heading", name="Do you agree: A lamp?")).to_be_visible()
        expect(ben.get_by_text("You agree.")).to_have_count(0)
