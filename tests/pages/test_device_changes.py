"""Tests of adding a phone, with the 24 recovery words or with an invitation, and of removing a lost one."""

import pytest
from playwright.sync_api import Locator, Page, expect

from folkmoot.engine.home.recovery_words import seed_to_words
from tests.pages.halls import BEN, CLEO, Phones, RunningHall, find_barriers, put_phone_away, set_page_hidden, unfold
from tests.pages.other_councils import LEA, MAX, NOA
from tests.pages.raw_requests import post_json, send_request, sign_in_headers
from tests.pages.signatures import sign_assents, split_address
from tests.pages.tabs import open_settings, open_tab
from tests.pages.votes import expect_queued
from tests.support.pages.phone_proposals import propose


def add_phone_with_words(phones: Phones, hall: RunningHall, lost: bool = False) -> Page:
    """Enter Ben's 24 recovery words on a new phone, which then waits for a member's confirmation; return its page.

    lost: whether he says that he has lost his old phone.
    """
    new = phones.new()
    new.goto(f"{hall.url}/phone")
    new.get_by_label("Your 24 recovery words").fill(seed_to_words(BEN.seed))
    if lost:
        new.get_by_label("I have lost my old phone").check()
    new.get_by_role("button", name="It’s me").click()
    return new


def open_confirmation(phones: Phones) -> Page:
    """Return Cleo's page, once it asks her to confirm Ben's new phone."""
    cleo = phones.of(CLEO)
    card = cleo.locator("#turns .turn", has_text="Ben has a new phone.")
    expect(card).to_be_visible()
    # If another item is expanded, the new one is collapsed when it arrives.
    unfold(card)
    return cleo


def find_other_phones(phones: Phones, hall: RunningHall) -> tuple[Page, Locator, int]:
    """Return the page on which Ben manages his phones, the buttons to remove his other phones,
    and how many there are.
    """
    ben = phones.of(BEN)
    ben.goto(f"{hall.path}/me")  # the page is complete then, so they can be counted
    others = ben.get_by_text("Lost it?", exact=True)
    return ben, others, others.count()


@pytest.mark.long
def test_confirming_a_new_phone_revokes_the_lost_one(phones: Phones, hall: RunningHall) -> None:
    first = add_phone_with_words(phones, hall)
    cleo = open_confirmation(phones)
    cleo.get_by_role("button", name="Yes, confirm it").click()
    expect(cleo.get_by_text("Thank you. The new phone is confirmed.")).to_be_in_viewport()
    put_phone_away(cleo)
    expect(first.get_by_role("navigation", name="Mill Lane")).to_be_visible()
    propose(first, "A hammock", "Between the walnut and the wall.")
    put_phone_away(first)
    second = add_phone_with_words(phones, hall, lost=True)
    expect(second.get_by_text("Tick the one that you have lost")).to_be_visible()
    assert find_barriers(second) == []
    second.get_by_role("checkbox", name="In use since").first.check()
    second.get_by_role("button", name="It’s me").click()
    expect(second.get_by_text("Now a member has to confirm it.")).to_be_visible()
    cleo = open_confirmation(phones)
    expect(cleo.get_by_text("The old one is lost, and will be removed.")).to_be_visible()
    assert find_barriers(cleo) == []
    cleo.get_by_role("button", name="Yes, confirm it").click()
    expect(second.get_by_role("heading", name="What you agreed to on your lost phone")).to_be_visible()
    put_phone_away(cleo)
    assert find_barriers(second) == []
    second.locator("#fallen").get_by_role("link", name="Read it and answer").click()
    expect(second.get_by_text("Between the walnut and the wall.")).to_be_visible()
    second.get_by_role("button", name="Yes, I agree").click()
    expect(second.get_by_role("heading", name="You agree.")).to_be_visible()
    second.goto(hall.path)
    expect(second.get_by_role("heading", name="What you agreed to")).to_have_count(0)
    put_phone_away(second)
    first.reload()
    expect(first.get_by_role("heading", name="This device can no longer act for you.")).to_be_visible()
    phones.aside(first)
    second.goto(hall.asks("Do we hang it up?"))
    second.get_by_role("radio", name="Yes").check()
    second.route("**/operations", lambda route: route.abort())
    second.locator(".send .do").click()
    expect_queued(second)
    # People can remove their other phones from any phone that they still have.
    ben, others, before = find_other_phones(phones, hall)
    others.first.click()
    ben.get_by_role("button", name="Remove").first.click()
    expect(ben.get_by_text("Type the 24 words as proof of identity.")).to_be_visible()
    ben.get_by_label("Your 24 recovery words").first.fill(seed_to_words(CLEO.seed))
    ben.get_by_role("button", name="Remove").first.click()
    expect(ben.get_by_text("These are not the right 24 words.")).to_be_visible()
    ben.get_by_label("Your 24 recovery words").first.fill(seed_to_words(BEN.seed))
    ben.get_by_role("button", name="Remove").first.click()
    expect(ben.get_by_text("Removed on")).to_be_visible()
    open_settings(ben)
    expect(ben.get_by_role("heading", name="My devices")).to_be_visible()
    expect(others).to_have_count(before - 1)
    # The removed phone's open page finds out by itself, although a vote waits there.
    set_page_hidden(second, False)
    expect(second.get_by_role("heading", name="This device can no longer act for you.")).to_be_visible()
    expect(second.get_by_text("It was removed from your devices")).to_be_visible()


@pytest.mark.long
def test_signing_out_for_good_removes_the_browser(phones: Phones, hall: RunningHall) -> None:
    new = phones.new()
    new.goto(f"{hall.url}/phone")
    new.get_by_label("Your 24 recovery words").fill("bread wine")
    new.get_by_role("button", name="It’s me").click()
    expect(new.get_by_text("These are not the right 24 words.")).to_be_visible()
    new.get_by_label("Your 24 recovery words").fill(" ".join(word[:4] for word in seed_to_words(BEN.seed).split()))
    new.get_by_role("button", name="It’s me").click()
    open_confirmation(phones).get_by_role("button", name="Yes, confirm it").click()
    expect(new.get_by_role("navigation", name="Mill Lane")).to_be_visible()
    _, others, before = find_other_phones(phones, hall)
    open_settings(new, "This device")
    new.get_by_label("I won’t use this browser again").check()
    # No recovery words are needed, because the phone's removal was signed in advance when it was added.
    new.get_by_role("button", name="Sign out").click()
    expect(new.get_by_role("heading", name="This page is for members.")).to_be_visible()
    expect(others).to_have_count(before - 1)


@pytest.mark.long
def test_member_who_lost_everything_gets_new_keys_from_the_council(phones: Phones, hall: RunningHall) -> None:
    lea = phones.of(LEA, council="Fir Lane")
    open_tab(lea, "Us")
    lea.get_by_role("link", name="Noa").click()
    lea.get_by_text("New recovery words").click()
    lea.get_by_role("button", name="Create an invitation for Noa").click()
    digits = lea.locator("#digits").inner_text()
    assert find_barriers(lea) == []
    put_phone_away(lea)
    new = phones.new()
    code = {"text": digits.replace(" ", "")}
    assert post_json(hall, "/open", code).status == 200
    new.goto(f"{hall.url}/open#{code['text']}")
    expect(new.get_by_role("heading", name="Are you Noa?")).to_be_visible()
    assert find_barriers(new) == []
    new.get_by_role("button", name="Yes, it’s me").click()
    expect(new.locator("#words li")).to_have_count(24)
    new.get_by_role("link", name="Remind me tomorrow").click()
    expect(new.get_by_text("Your neighbours have been asked.")).to_be_visible()
    # The invitation has been used: no one can join with it again.
    assert post_json(hall, "/open", code).status == 403
    lea.goto(hall.place(hall.others["Fir Lane"]))
    expect(lea.get_by_text("Once 2 of us have confirmed it, the new phone acts for Noa")).to_be_visible()
    assert find_barriers(lea) == []
    expect(lea.locator("#keys1")).to_contain_text(new.locator("#own-code:visible").inner_text())
    assert find_barriers(new) == []
    lea.get_by_role("button", name="Yes, it’s Noa").click()
    expect(lea.get_by_role("heading", name="Give Noa new recovery words?")).to_be_visible()
    lea.wait_for_url("**/m/*")
    put_phone_away(lea)
    motion = lea.url.removeprefix(hall.url)
    page = send_request(hall, "GET", motion, cookie=sign_in_headers(hall, MAX)["cookie"])
    assert b"Only say yes if Noa has told you so" in page.said
    old_session = sign_in_headers(hall, NOA)["cookie"]
    assert send_request(hall, "GET", motion, cookie=old_session).status == 200
    sign_assents(hall.node, *split_address(motion), [MAX])
    expect(new.get_by_role("link", name="Noa", exact=True)).to_be_visible()
    assert send_request(hall, "GET", motion, cookie=old_session).status == 403
