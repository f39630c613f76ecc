"""Tests of signing in: with `moot hall` on the node's computer, with an invitation, or with recovery words."""

import json
import os
import re
import subprocess
import sys
from datetime import datetime, timedelta

import pytest
from playwright.sync_api import Page, expect

from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot.web.error_messages import REFUSAL_MESSAGES
from folkmoot_protocol.ids import OperationId, format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import Draft
from tests.pages.hall_commands import run_moot
from tests.pages.halls import (
    ADA,
    BEN,
    BROKEN,
    Phones,
    RunningHall,
    drop_response,
    find_barriers,
    intercept_next,
    open_pending_item,
    put_phone_away,
    store_keys,
)
from tests.pages.other_councils import EVE, FINN, GUL
from tests.pages.raw_requests import RawResponse, post_json, send_request, sign_in_headers
from tests.pages.signing_out import type_new_pin
from tests.pages.tabs import open_settings, open_tab
from tests.support.councils.small_councils import Person, attachment
from tests.support.pages.stored_words import check_press_waits_for_paper


@pytest.mark.long
def test_person_with_a_key_in_this_home_signs_in_with_the_passphrase(phones: Phones, hall: RunningHall) -> None:
    store_keys(hall.node.home, ADA, "correct horse")
    with run_moot(hall, "--as", "Ada", "hall") as command:
        assert command.stdin is not None
        assert command.stderr is not None
        assert "If it asks whether it is you, press the button there" in command.stderr.readline()
        browser = phones.new()
        browser.goto(command.stderr.readline().strip())
        expect(browser.get_by_role("heading", name="Are you Ada?")).to_be_visible()
        check_press_waits_for_paper(browser, "Yes, it’s me")
        browser.get_by_role("button", name="Yes, it’s me").click()
        expect(browser.get_by_text("Now type your passphrase")).to_be_visible()
        command.stdin.write("correct horse\n")
        command.stdin.flush()
        expect(browser.get_by_role("navigation", name="Mill Lane")).to_be_visible()
        assert command.wait() == 0
        assert command.stdout is not None
        assert re.fullmatch(r"Your browser can now sign for you, at http://localhost:\d+\n", command.stdout.read())
    expect(browser.get_by_text("moot key export Ada")).to_be_visible()  # she has never seen her words
    assert find_barriers(browser) == []
    open_settings(browser, "Add a device")
    expect(browser.get_by_text("moot key export Ada")).to_be_visible()


def test_address_of_the_pages_is_printed_without_a_question(hall: RunningHall) -> None:
    environment = {**os.environ, "MOOT_HOME": str(hall.node.home), "PYTHONPATH": str(hall.node.program)}
    command = [sys.executable, "-m", "cli", "hall", "--no-browser", "--json"]
    done = subprocess.run(command, env=environment, capture_output=True, text=True, check=True)
    assert json.loads(done.stdout) == {"url": hall.url, "device": None}
    assert done.stderr == ""


def read_stored_seed(phone: Page) -> list[int]:
    """Return the seed of the recovery words that a phone still stores, or an empty list if it stores none."""
    seed: list[int] = phone.evaluate(
        "import(STATIC + '/browser_storage.js').then(({ kept }) => kept('words')).then((seed) => [...(seed ?? [])])"
    )
    return seed


def create_invitation(hall: RunningHall, key: Person, uses: int = 1) -> tuple[OperationId, str]:
    """Invite someone to the council Oak Yard as Eve; return the id of the invitation, and its code.

    No one is admitted to that council during the tests.

    key: the keys of the invitation.
    uses: how many people can use it.
    """
    oak = hall.others["Oak Yard"]
    invitation = hall.node.say(EVE, oak.council.id, "council.invite", {"key": key.key, "uses": uses, "expires": None})
    written = {"invitation": format_operation_id(invitation), "seed": key.seed.hex()}
    path = hall.place(oak).removeprefix(hall.url)
    return invitation, post_json(hall, f"{path}/letters", written, **sign_in_headers(hall, EVE)).json["digits"]


@pytest.mark.long
def test_new_member_joins_with_an_invitation(phones: Phones, hall: RunningHall) -> None:
    finn = phones.of(FINN, council="Kiln Lane")
    open_tab(finn, "Us")
    finn.get_by_role("link", name="Invite someone").click()
    finn.get_by_label("Who is it for?").fill("Whoever lives <b>upstairs</b>")
    finn.get_by_role("button", name="Create an invitation").click()
    expect(finn.get_by_text("For Whoever lives <b>upstairs</b>", exact=True)).to_be_visible()
    finn.get_by_role("link", name="Create another one").click()
    finn.get_by_role("button", name="Withdraw").click()
    expect(finn.locator("#written")).to_contain_text("Withdrawn")
    finn.clock.set_fixed_time("2020-01-01")  # the invitation still expires by the hall's clock
    moments = [datetime.now().astimezone()]
    finn.get_by_role("button", name="Create an invitation").click()
    digits = finn.locator("#digits").inner_text()
    moments.append(datetime.now().astimezone())
    until = re.search(r"until (\d+ [A-Z][a-z]+)", finn.locator("main").inner_text())
    assert until is not None
    last_days = [one + timedelta(days=13) for one in moments]  # it expires at the same hour of the next day
    assert until[1] in [f"{day.day} {day:%B}" for day in last_days]
    assert find_barriers(finn) == []
    code = f"{hall.url}/open#{digits.replace(' ', '')}"
    finn.goto(code)  # he tries it himself
    expect(finn.get_by_role("navigation", name="Kiln Lane")).to_be_visible()
    assert "'letter" not in str(finn.context.cookies()), "or this would be his first page once his session ends"
    put_phone_away(finn)
    new = phones.new()
    new.goto(hall.url)
    new.get_by_label("The nine-digit code").fill("000 000 000")
    new.get_by_role("button", name="Continue").click()
    expect(new.get_by_text("This code is wrong or has expired.")).to_be_visible()
    new.get_by_label("The nine-digit code").fill(digits)
    intercept_next(new, "**/open", lambda one: one.abort())
    new.get_by_role("button", name="Continue").click()
    expect(new.get_by_text(BROKEN)).to_be_visible()  # the invitation is still valid
    new.get_by_role("button", name="Continue").click()
    expect(new.get_by_role("heading", name="The people of Kiln Lane invite you")).to_be_visible()
    new.get_by_label("Your name").fill("  ")
    new.get_by_role("button", name="Ask to join").click()
    expect(new.get_by_label("Your name")).to_be_focused()  # the name is required
    new.get_by_label("Your name").fill("Kofi")
    new.get_by_text("Other people use this computer too").click()
    type_new_pin(new, "1618")
    intercept_next(new, "**/operations", drop_response)
    new.get_by_role("button", name="Ask to join").click()
    expect(new.get_by_text(BROKEN)).to_be_visible()
    new.get_by_role("button", name="Ask to join").click()
    words = new.locator("#words li")
    expect(words).to_have_count(24)
    kiln = format_operation_id(hall.others["Kiln Lane"].council.id)
    assert [one["name"] for one in hall.node.ask("GET", f"/v1/councils/{kiln}/requests")] == ["Kofi"], "asked once"
    assert find_barriers(new) == []
    new.get_by_role("link", name="Remind me tomorrow").click()
    expect(new.get_by_role("heading", name="Thank you, Kofi.")).to_be_visible()
    expect(new.get_by_role("heading", name="This page is for members.")).to_be_hidden()
    expect(new.get_by_text("Your neighbours have been asked.")).to_be_visible()
    expect(new.get_by_text("Any member can invite you.")).to_be_hidden()
    assert find_barriers(new) == []
    new.goto(code)  # he opens the printed link again
    expect(new.get_by_text("Your neighbours have been asked.")).to_be_visible()
    # Another person uses the same computer with an invitation, and gets their own keys and words.
    kofis_seed = read_stored_seed(new)
    new.goto(f"{hall.url}/open#{create_invitation(hall, Person('another letter'))[1]}")
    expect(new.get_by_role("heading", name="The people of Oak Yard invite you")).to_be_visible()
    new.get_by_label("Your name").fill("Jon")
    new.get_by_role("button", name="Ask to join").click()
    apart = new.get_by_label("There is already a Jon here. How can people tell you apart?")
    expect(apart).to_be_focused()
    assert find_barriers(new) == []
    apart.fill("from flat 4")
    new.get_by_role("button", name="Ask to join").click()
    type_new_pin(new, "1414")
    new.get_by_role("button", name="Ask to join").click()
    expect(words).to_have_count(24)
    assert read_stored_seed(new) != kofis_seed
    oak = format_operation_id(hall.others["Oak Yard"].council.id)
    assert "Jon from flat 4" in [one["name"] for one in hall.node.ask("GET", f"/v1/councils/{oak}/requests")]
    new.goto(f"{hall.url}/phone")
    new.get_by_text("My key is on a computer").click()
    new.get_by_role("button", name="Show what to type").click()
    expect(new.locator("#digits")).not_to_be_empty()
    # A third person leaves without typing anything.
    new.evaluate("import(STATIC + '/browser_storage.js').then(({ clear }) => clear())")
    new.goto(hall.url)
    new.get_by_label("Your name").select_option("Kofi")
    new.get_by_label("Your 4-digit PIN").fill("1618")
    new.get_by_role("button", name="It’s me").click()
    expect(new.locator("#shared").get_by_text("Your neighbours have been asked.")).to_be_visible()
    assert read_stored_seed(new) == kofis_seed
    finn.goto(hall.url)
    open_pending_item(finn, "Kofi wants to join")
    expect(finn.get_by_role("heading", name="Let Kofi join?")).to_be_visible()
    assert find_barriers(finn) == []
    finn.get_by_role("button", name="I agree").click()
    expect(finn.get_by_text("You agree. Now it is up to the others.", exact=True)).to_be_visible()
    put_phone_away(finn)
    ((motion,),) = (one["motions"] for one in hall.node.ask("GET", f"/v1/councils/{kiln}/requests"))
    hall.node.say(
        GUL, parse_operation_id(kiln), "motion.assent", {"motion": parse_operation_id(motion)}, needs=[motion]
    )
    expect(new.get_by_role("heading", name="Welcome, Kofi.")).to_be_visible()
    for paper in (code, f"{hall.url}/open#000000000"):  # after it has expired, no one can find its code
        new.goto(paper)
        expect(new.get_by_role("link", name="Kofi", exact=True)).to_be_visible()
    assert find_barriers(new) == []
    new.goto(f"{hall.url}/words")  # he wanted to be reminded
    expect(words).to_have_count(24)
    asked = re.search(r"what is word (\d+)\?", new.locator("#paper").inner_text())
    assert asked is not None
    new.get_by_label(asked[0]).fill("none")
    new.get_by_role("button", name="Yes, I have").click()
    expect(new.get_by_text(f"That is not word {asked[1]}.")).to_be_visible()
    new.get_by_label(asked[0]).fill(words.nth(int(asked[1]) - 1).inner_text())
    new.get_by_role("button", name="Yes, I have").click()
    expect(new.get_by_role("link", name="Kofi", exact=True)).to_be_visible()
    expect(new.get_by_role("link", name="Your 24 recovery words")).to_have_count(0)


@pytest.mark.parametrize(("uses", "rule"), [(1, "ticket-used"), (2, "ticket-crowded")])
def test_an_invitation_accepts_as_many_requests_as_it_has_uses(hall: RunningHall, uses: int, rule: str) -> None:
    """A request beyond the limit is refused at once, since no one would inform that person later."""
    oak, key = hall.others["Oak Yard"].council.id, Person("letter", uses)
    invitation, digits = create_invitation(hall, key, uses)
    depth = hall.node.ask(
        "GET", f"/v1/councils/{format_operation_id(oak)}/operations/{format_operation_id(invitation)}"
    )["depth"]

    def request_to_join(name: str) -> RawResponse:
        who, contents = Person(name, uses), (attachment(name),)
        body = {**who.enrolment(invitation), "name": 0}
        draft = Draft(oak, key.key, depth + 1, (invitation,), 0, "council.request", body, contents)
        headers = {"origin": hall.url, "content_type": "application/cbor"}
        return send_request(hall, "POST", "/operations", draft.signed(key.seed).encode(), **headers)

    for name in ("Pia", "Pit")[:uses]:
        assert post_json(hall, "/open", {"text": digits}).status == 200
        assert request_to_join(name).json["state"] == "accepted"
    assert request_to_join("Pam").json["rule"] == rule
    again = post_json(hall, "/open", {"text": digits})
    assert (again.status, again.json) == (403, {"rule": rule, "message": REFUSAL_MESSAGES[rule]})


@pytest.mark.long
def test_opening_sign_in_pages_leaves_the_device_key_unchanged(phones: Phones, hall: RunningHall) -> None:
    read_key = "import(STATIC + '/browser_storage.js').then(({ kept }) => kept('device')).then((key) => key && [...key.publicKey])"
    ben, new = phones.of(BEN), phones.new()
    for phone, expected in ((ben, list(BEN.device())), (new, None)):
        for address in ("/open#123456789", "/phone", "/open#moot1", "/hello", "/words"):
            phone.goto(f"{hall.url}{address}")
            phone.wait_for_load_state("networkidle")
            if (phone, address) == (ben, "/phone"):
                expect(phone.get_by_text("Someone is already signed in on this phone.")).to_be_visible()
        phone.goto(f"{hall.url}/nothing")
        assert phone.evaluate(read_key) == expected


@pytest.mark.long
def test_pin_does_not_replace_the_key_of_an_applicant(phones: Phones, hall: RunningHall) -> None:
    computer = phones.new()
    computer.goto(f"{hall.url}/open#{create_invitation(hall, Person('letter for Isolde'))[1]}")
    computer.get_by_label("Your name").fill("Isolde")
    computer.get_by_role("button", name="Ask to join").click()
    expect(computer.locator("#words li")).to_have_count(24)
    computer.goto(f"{hall.url}/phone")
    computer.get_by_label("Your 24 recovery words").fill(seed_to_words(BEN.seed))
    computer.get_by_text("Other people use this computer too").click()
    type_new_pin(computer, "2718")
    computer.get_by_role("button", name="It’s me").click()
    expect(computer.locator("#said")).to_contain_text("holds other recovery words")
    computer.goto(hall.url)
    expect(computer.get_by_role("heading", name="Thank you, Isolde.")).to_be_visible()
