"""Tests of the ways to learn about pending items: a calendar, a feed, email, and a notice on an open page."""

import re
import threading
from collections.abc import Iterator
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, expect

from folkmoot.formats.i18n.languages import load_language
from folkmoot.runtime.maintenance.doctor import examine_home
from folkmoot.web.admin.doctor_messages import build_doctor_messages
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.halls import BEN, CLEO, SETTINGS, Phones, RunningHall, find_barriers, run_hall, set_page_hidden
from tests.pages.raw_requests import post_json, send_request, sign_in_headers
from tests.pages.tabs import open_settings
from tests.support.services.notification_services import FakeMailServer

HOSTILE = "Bins\r\nBcc: all@evil.example? <script> https://evil.example/x,y;z\\ BEGIN:VEVENT"


@pytest.fixture(scope="module")
def letterbox() -> Iterator[FakeMailServer]:
    with FakeMailServer() as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield server
        server.shutdown()


@pytest.fixture(scope="module")
def writing(tmp_path_factory: pytest.TempPathFactory, letterbox: FakeMailServer) -> Iterator[RunningHall]:
    """A council whose web server can send emails, since its administrator has set up a mail server."""
    port = letterbox.server_address[1]
    settings = f'{SETTINGS}mail_server = "smtp://127.0.0.1:{port}"\nmail_from = "hall@mill.example"\n'
    home: Path = tmp_path_factory.mktemp("writing") / "home"
    with run_hall(home, settings) as made:
        yield made


def check_choices(ben: Page, hall: RunningHall) -> None:
    """Ask for the words, decline the offer of notifications and use the bell. Begin and end at the email settings."""
    ben.get_by_label("Include the words").check()
    ben.locator("[data-act=includeWords]").get_by_role("button", name="Save").click()
    expect(ben.get_by_text("Saved.")).to_be_visible()
    expect(ben.get_by_label("Include the words")).to_be_checked()
    talk = hall.node.say(CLEO, hall.world.council.id, "talk.open", {"title": 0}, ["Slugs"])
    id = format_operation_id(talk)
    hall.node.say(BEN, hall.world.council.id, "comment.write", {"on": talk, "text": 0}, ["Ducks."], [id])
    ben.goto(f"{hall.path}/t/{id}")
    offer = ben.get_by_text("Do you want to know when someone answers?")
    offer.click()
    assert find_barriers(ben) == []
    ben.get_by_role("button", name="Leave them off").click()
    expect(offer).to_be_hidden()
    for pressed, words in ((True, "This topic is silent for you"), (False, "You follow this topic.")):
        ben.get_by_role("button", name="Notifications for this topic", pressed=pressed).click()
        expect(ben.get_by_text(words)).to_be_visible()
    expect(offer).to_be_hidden()
    ben.goto(f"{hall.path}/me?show=notifications")
    ben.get_by_text("By email", exact=True).click()


@pytest.mark.long
def test_emails_go_to_an_address_after_its_code_was_entered(
    browser: Browser, writing: RunningHall, letterbox: FakeMailServer
) -> None:
    writing.asks(HOSTILE)
    with Phones(browser, writing.url, copies=0) as phones:
        ben = phones.of(BEN)
        open_settings(ben, "Notifications")
        ben.get_by_text("By email", exact=True).click()
        ben.get_by_label("Your email address").fill("ben@home.example")
        ben.get_by_role("button", name="Email me").press("Enter")
        first = letterbox.came.get(timeout=60)
        assert (first["to"], first["from"]) == ("ben@home.example", "hall@mill.example")
        digits = re.search(r"\b\d{6}\b", first.get_content())
        assert digits is not None
        ben.get_by_label("What is the code in the email").fill("000000" if digits[0] != "000000" else "111111")
        ben.get_by_role("button", name="Confirm my address").click()
        expect(ben.get_by_text("That is not the code from the last email.")).to_be_visible()
        assert find_barriers(ben) == []
        ben.get_by_label("What is the code in the email").fill(digits[0])
        ben.get_by_role("button", name="Confirm my address").click()
        expect(ben.get_by_text("We email ben@home.example once an hour at most.")).to_be_visible()
        digest = letterbox.came.get(timeout=60)
        check_choices(ben, writing)
        laptop = phones.new()  # the browser in which he reads his email, where he is not signed in
        laptop.goto(digest["list-unsubscribe"].strip(" <>"))
        assert find_barriers(laptop) == []
        laptop.get_by_role("button", name="Stop these emails").click()
        expect(laptop.get_by_role("heading", name="You will get no more of these emails.")).to_be_visible()
        ben.get_by_role("button", name="Stop these emails").click()
        expect(ben.get_by_label("Your email address")).to_be_visible()
        # Later the server rejects all email, and the hall's administrator is informed.
        letterbox.takes = b"530 5.7.0 Authentication required\r\n"
        ben.get_by_label("Your email address").fill("ben@home.example")
        ben.get_by_role("button", name="Email me").press("Enter")
        expect(ben.get_by_text("The server cannot send email at the moment.")).to_be_visible()
    (finding,) = (one for one in examine_home(writing.node.home) if one.check == "mail")
    assert "530 5.7.0 Authentication required." in finding.message
    assert "Gmail only accepts an app password" in (finding.advice or "")
    assert [line.words for line in build_doctor_messages([finding], load_language("en"))] == [
        "Emails from the server are not being sent."
    ]
    body = digest.get_content().replace("\r\n", "\n")
    assert digest["to"] == "ben@home.example"
    assert digest["bcc"] is None
    assert "are waiting for you" in digest["subject"]
    assert "Bins Bcc" in body
    assert f"{writing.path}\n" in body
    assert re.search(r" \(until (?:[\d:]+ [ap]m|noon|midnight) on \d+ [A-Z][a-z]+[ )]", body), (
        "who reads it tomorrow has the same day"
    )
    # Members' texts never become links in the email, and the texts of proposals are not included.
    assert "evil.example" not in body
    assert "Buy a stove" not in body
    assert letterbox.came.empty()


def test_calendar_lists_open_votes_and_can_be_turned_off(hall: RunningHall) -> None:
    vote = hall.asks(HOSTILE)
    cleo, path = sign_in_headers(hall, CLEO), hall.path.removeprefix(hall.url)
    post_json(hall, f"{path}/calendar", {"open": True}, **cleo)
    page = send_request(hall, "GET", f"{path}/me?show=notifications", cookie=cleo["cookie"]).said.decode()
    calendar, feed = (
        re.search(rf"/{name}/[\w-]+\.{end}", page) for name, end in (("calendar", "ics"), ("feed", "xml"))
    )
    assert calendar is not None
    assert feed is not None
    assert f'href="webcal://{hall.url.partition("://")[2]}{calendar[0]}"' in page
    dates = send_request(hall, "GET", calendar[0])
    assert dates.headers["content-type"].startswith("text/calendar")
    lines = dates.said.replace(b"\r\n ", b"").decode().split("\r\n")
    (title,) = (line for line in lines if "Bins" in line)
    assert title.startswith("SUMMARY:Vote ends: Bins Bcc")
    assert "evil.example" not in title
    assert lines.count("BEGIN:VEVENT") == lines.count("END:VEVENT")
    assert send_request(hall, "GET", feed[0]).headers["content-type"].startswith("application/atom+xml")

    # The calendar omits votes that its owner has answered; its address cannot be guessed; and one press ends it.
    assert send_request(hall, "GET", "/calendar/guessed.ics").status == 403
    council = hall.world.council.id
    ballot = vote.rpartition("/")[2]
    hall.node.say(
        CLEO,
        council,
        "ballot.cast",
        {"ballot": parse_operation_id(ballot), "revision": 0, "choice": "yes"},
        needs=[ballot],
    )
    assert b"Bins" not in send_request(hall, "GET", calendar[0]).said
    post_json(hall, f"{path}/calendar", {"open": False}, **cleo)
    assert send_request(hall, "GET", calendar[0]).status == 403
    assert send_request(hall, "GET", feed[0]).status == 403


def test_only_a_public_council_has_a_public_feed(hall: RunningHall) -> None:
    elm = format_operation_id(hall.others["Elm Row"].council.id)
    feed = send_request(hall, "GET", f"/public/{elm}.xml")
    assert (feed.status, b"<title>Elm Row</title>" in feed.said) == (200, True)
    assert send_request(hall, "GET", f"/public/{format_operation_id(hall.world.council.id)}.xml").status == 403


@pytest.mark.long
def test_open_page_announces_new_items_once_a_day(phones: Phones, hall: RunningHall) -> None:
    phone = phones.of(CLEO, fresh=True)
    phone.context.grant_permissions(["notifications"])
    phone.add_init_script("""
        self.told = [];
        self.Notification = class { static permission = "granted"; static async requestPermission() { return "granted"; }
          constructor(title, { body }) { told.push(`${title}: ${body}`); document.body?.setAttribute("data-told", told.length); } };
    """)
    phone.reload()
    open_settings(phone, "Notifications")
    phone.get_by_text("On this page, while it is open").click()
    phone.get_by_role("button", name="Notify me here").click()
    expect(phone.get_by_text("Leave a page open")).to_be_visible()
    with phone.expect_response("**/events"):
        phone.reload()
    # The session ends after half a day, and the phone's clock was once years ahead.
    phone.evaluate("""import(STATIC + '/submit_operation.js').then(({ call }) => call('/done', {}))""")
    phone.evaluate(
        """import(STATIC + '/browser_storage.js').then(({ keep }) => keep('notices', { at: Date.now() + 1e12, ids: [], tried: true }))"""
    )
    set_page_hidden(phone, away=True)
    hall.asks("Do we sweep on Monday?")
    expect(phone.locator("body")).to_have_attribute("data-told", "1")
    hall.asks("Do we sweep on Tuesday?")
    (notice,) = phone.evaluate("told")
    assert notice.startswith("Mill Lane: ")
    assert "waiting for you" in notice
    at_once = """async (path) => {
        const [{ notice }, { keep }] = await Promise.all(['notifications', 'browser_storage'].map((name) => import(`${STATIC}/${name}.js`)));
        await keep('notices', { at: 0, ids: [], tried: true });
        await Promise.all([notice(path, 'Mill Lane'), notice(path, 'Mill Lane')]);
        return told.length;
    }"""
    with phone.expect_response(lambda one: one.request.resource_type == "xhr" and one.ok):
        set_page_hidden(phone, away=False)
    phones.aside(phone)  # the page announces new items, too
    assert phone.evaluate(at_once, hall.path.removeprefix(hall.url)) == 1, "of two things that come at once one is told"
