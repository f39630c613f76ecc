"""Test: a member comments on a phone, and the others see it without reloading the page."""

from pathlib import Path

import pytest

from tests.pages.halls import (
    ADA,
    BEN,
    CLEO,
    Phones,
    RunningHall,
    expect,
    find_barriers,
    hide_pages,
    intercept_next,
    put_phone_away,
    wait_until_idle,
)
from tests.pages.messages import find_message, press_message, send_message, suggest
from tests.pages.shortcuts import fetch_text, open_phone, sign_text_on
from tests.pages.topics import find_topic
from tests.support.harness.repetitions import covered_by
from tests.support.pages.served_html import fetch_html


@pytest.mark.long
@covered_by(
    "tests/pages/test_shown_texts.py::test_withdrawal_is_of_the_own_agreement_to_what_is_shown",
    "tests/pages/test_receipts.py::test_receipt_leads_to_the_withdrawal_of_what_was_really_signed",
)
def test_member_agrees_and_withdraws_the_agreement(phones: Phones, hall: RunningHall) -> None:
    phone = phones.of(BEN)
    find_topic(phone, "Heat the hall").click()
    phone.get_by_role("button", name="Yes, I agree").click()
    expect(phone.get_by_text("You agree. It is decided once")).to_be_visible()
    phone.get_by_role("button", name="Withdraw my agreement").click()
    expect(phone.get_by_role("heading", name="Do you agree with the text by")).to_be_visible()


@covered_by(
    "tests/unit/web/pages/test_discussions.py::test_reply_leads_to_an_old_message_and_never_quotes_a_hidden_one",
    "tests/pages/test_main_pages.py::test_objection_and_reply_appear_in_the_discussion",
    "tests/pages/test_composer.py::test_every_chosen_or_pasted_photo_is_sent_once",
    "tests/pages/test_changed_texts.py::test_a_suggestion_survives_a_new_text",
    "tests/pages/test_browser_differences.py::test_iphone_hides_notices_explains_the_time_zone_and_rotates_photos",
)
@pytest.mark.long
def test_replying_sending_a_photo_and_suggesting_take_three_presses_each(
    phones: Phones, hall: RunningHall, tmp_path: Path
) -> None:
    address = hall.proposes(ADA, "Fees", "# Room\n\nIt costs 10 euros.\n\n# Van\n\nIt costs 10 euros.\n\nBook early.")
    cleo = open_phone(phones, CLEO, address, viewport={"width": 360, "height": 740})
    field, send = cleo.get_by_label("Your comment"), cleo.get_by_role("button", name="Send")
    cleo.evaluate("() => { window.presses = []; addEventListener('pointerdown', () => presses.push(1)); }")

    def count_presses() -> object:
        return cleo.evaluate("presses.splice(0).length")

    sign_text_on(hall, BEN, address, "Who has a key?")
    find_message(cleo, "Who has a key?").locator(".said").click()
    cleo.get_by_role("button", name="Reply").click()
    cleo.keyboard.type("I do.")
    first = cleo.locator("[aria-live] > .msg").element_handle()
    with hide_pages(cleo):
        for number in range(7):
            sign_text_on(hall, BEN, address, f"Key {number}")
    expect(find_message(cleo, "Key 6")).to_be_visible()
    expect(field).to_be_focused()
    assert first.evaluate("(message) => message.isConnected"), "screen readers hear only the new messages"
    height = first.evaluate("(message) => message.parentElement.offsetHeight - message.offsetTop")
    assert height <= 740 - 56 - 60, "eight messages fit between the bar and the composer"
    # After five seconds, the outbox would take the reply over, and empty the field too early.
    cleo.evaluate("""() => {
      const later = setTimeout;
      self.setTimeout = (then, ms, ...more) => later(then, ms === 5000 ? 180000 : ms, ...more);
    }""")
    intercept_next(cleo, "**/operations", lambda route: (field.fill("I do.And", early=True), route.continue_()))
    send.click()
    expect(field).to_have_value("And")  # typed while the reply was on its way
    field.clear()
    expect(find_message(cleo, "I do.").locator(".cited")).to_have_text("Ben Who has a key?")
    assert "You Who has a key?" in fetch_text(hall, BEN, address)
    expect(cleo.locator("#composer[aria-busy]")).to_have_count(0)
    assert count_presses() == 3

    suggest(cleo, "Book early.", "Book late.", "Plans change.")
    expect(find_message(cleo, "Plans change.").locator("ins")).to_contain_text("late")
    assert count_presses() == 3
    cleo.get_by_text("It costs 10 euros.").last.click()
    cleo.keyboard.type("Far too cheap.")
    assert find_barriers(cleo) == []
    send.click()
    expect(find_message(cleo, "Far too cheap.").locator(".cited")).to_have_text("Van It costs 10 euros.")
    assert count_presses() == 2

    photo = tmp_path / "van.png"
    photo.write_bytes(cleo.screenshot() + b"GPS 52.5 13.4")
    cleo.route("**/draft", lambda route: route.abort())
    with cleo.expect_file_chooser() as chooser:
        cleo.get_by_label("Add a photo or file").click()
    chooser.value.set_files(photo)
    send.click()
    expect(cleo.locator(".unsent")).to_contain_text("van.jpg")
    assert count_presses() == 2, "the third is in the phone's own list of photos"
    cleo.unroute("**/draft")
    cleo.reload()
    sent = cleo.locator(".msg img").evaluate("async ({ src }) => (await fetch(src)).text()")
    assert "JFIF" in sent
    assert "GPS 52.5" not in sent
    assert 'alt="Photo by Cleo"' in fetch_html(hall, BEN, address)
    cleo.locator(".msg:has(img) .time").click()
    cleo.locator("#talk").get_by_role("link", name="More").click()
    cleo.get_by_role("button", name="Delete this file").click()
    expect(cleo.get_by_text("This file was deleted.")).to_be_visible()
    assert "This file was deleted." in fetch_text(hall, BEN, address)


@pytest.mark.long
def test_mention_under_a_vote_is_new_for_its_reader_who_finds_it_a_good_point(
    phones: Phones, hall: RunningHall
) -> None:
    address = hall.asks("A pond by the gate?")
    cleo = open_phone(phones, CLEO, address)
    field = cleo.get_by_label("Your comment")
    expect(cleo.locator("#broken")).to_have_count(0)  # All parts of the script have arrived.
    field.press_sequentially("Frogs, @b")
    expect(cleo.get_by_role("group", name="Mention someone").get_by_role("button")).to_have_text(["Ben"])
    assert find_barriers(cleo) == []
    field.press("Tab")
    cleo.keyboard.press("Enter")
    cleo.keyboard.type("says.")
    expect(field).to_have_value("Frogs, @Ben says.")
    expect(cleo.locator("#composer")).to_contain_text("This mentions Ben.")
    cleo.get_by_role("button", name="Send").last.click()
    expect(cleo.locator("#talk .mention")).to_have_text("@Ben")

    put_phone_away(cleo)
    assert "Cleo has mentioned you in “A pond by the gate?”." in fetch_text(hall, BEN, hall.path)
    ben = open_phone(phones, BEN, address)
    like = press_message(ben, "Frogs").get_by_role("button", name="Good point")
    like.click()
    expect(like).to_have_attribute("aria-pressed", "true")
    assert "Good point: Ben" in fetch_text(hall, CLEO, address)
    send_message(ben, "And newts.")
    expect(ben.locator("#talk > li")).to_contain_text(["New for you", "Frogs", "And newts."])
    wait_until_idle(ben)

    ben.route("**/draft", lambda route: route.abort())
    like.click()
    expect(ben.locator(".unsent")).to_be_visible()
    ben.unroute("**/draft")
    ben.reload()
    press_message(ben, "Frogs")
    expect(like).to_have_attribute("aria-pressed", "false")
    expect(ben.get_by_text("New for you")).to_have_count(0)


@pytest.mark.long
@covered_by(
    "tests/unit/views/messages/test_strongly_affected.py::test_affected_members_are_shown_with_the_proposal_and_its_ballot",
    "tests/unit/cli/test_strongly_affected.py::test_strongly_affected_members_are_shown_to_the_others",
    "tests/pages/test_live_updates.py::test_error_is_shown_on_the_next_page",
    "tests/pages/test_main_pages.py::test_objection_and_reply_appear_in_the_discussion",
)
def test_comment_with_the_box_ticked_is_read_before_the_others_answer(phones: Phones, hall: RunningHall) -> None:
    address, ben, cleo = hall.proposes(ADA, "A drum circle", "On Sundays."), phones.of(BEN), phones.of(CLEO)
    ben.goto(address)
    ben.get_by_label("Your comment").fill("I work nights.")
    ben.get_by_role("checkbox", name="Strongly affects me").check()
    ben.get_by_role("button", name="Send").last.click()
    expect(ben.get_by_role("button", name="It no longer does")).to_be_visible()
    cleo.goto(address)
    expect(cleo.locator("#answer")).to_contain_text("I work nights.")
