"""The lock after ten minutes says so, and keeps an unsent text behind its author's PIN."""

import pytest

from tests.pages.halls import BEN, expect, find_barriers, wait_until_idle
from tests.pages.shortcuts import open_phone
from tests.pages.signing_out import choose_pin, enter_pin, expect_locked
from tests.pages.test_phone_mishaps import dump_storage
from tests.pages.waiting import wait_until

TEXT = "I cannot pay my share this month."
HAS_DRAFT = """async (text) => {
  const [{ kept }, { listDraftTexts }] = await Promise.all(["browser_storage", "drafts"].map((name) => import(`${STATIC}/${name}.js`)));
  return (await listDraftTexts(await kept("device"))).includes(text);
}"""
RECORD_SESSION_STORAGE = """self.written = [];
  const { setItem } = Storage.prototype;
  Storage.prototype.setItem = function (name, value) { written.push(value); setItem.call(this, name, value); };"""

TYPE_AT_ONCE = """(field, text) => {
  const { encrypt } = SubtleCrypto.prototype;
  self.writes = 0;
  SubtleCrypto.prototype.encrypt = function (...args) { writes++; return encrypt.apply(this, args); };
  for (const letter of text) {
    field.value += letter;
    field.dispatchEvent(new Event("input", { bubbles: true }));
  }
}"""
"""A script that types faster than any storage can write, and counts the encrypted writes."""


def write_comment(page):
    page.get_by_label("Your comment").fill(TEXT)
    wait_until(page, f"() => ({HAS_DRAFT})({TEXT!r})")


@pytest.mark.long
def test_the_lock_keeps_a_text_for_its_author_alone(phones, hall):
    address = hall.proposes(BEN, "A ladder", "For the attic.")
    settings = f"{hall.path}/me?show=sign-out"
    computer = open_phone(phones, BEN, settings)
    computer.clock.install()
    computer.add_init_script(RECORD_SESSION_STORAGE)
    computer.get_by_role("button", name="Sign out").click()
    choose_pin(computer)
    expect(computer.get_by_role("heading", name="This page is for members.")).to_be_visible()
    enter_pin(computer)
    expect(computer.locator(".me")).to_have_text("Ben")
    computer.goto(address)
    write_comment(computer)
    # The page might be closed now, and never get to encrypt anything.
    assert TEXT not in str(dump_storage(computer)) + str(computer.evaluate("written"))
    computer.get_by_label("Your comment").evaluate(TYPE_AT_ONCE, " Sorry.")
    wait_until(computer, f"() => ({HAS_DRAFT})({TEXT + ' Sorry.'!r})")
    assert computer.evaluate("writes") == 1, "storing keeps up with typing"
    write_comment(computer)

    wait_until_idle(computer)
    computer.clock.fast_forward("11:00")
    expect(computer.get_by_role("heading", name="This browser is locked.")).to_be_visible()
    assert find_barriers(computer) == []
    enter_pin(computer)
    expect(computer.get_by_label("Your comment")).to_have_value(TEXT)

    # Signing out deletes it, as the question says.
    computer.goto(settings)
    computer.get_by_role("button", name="Sign out").click()
    expect(computer.get_by_role("dialog")).to_contain_text(TEXT)
    computer.get_by_role("button", name="Sign out anyway").click()
    expect_locked(computer)
    expect(computer.get_by_role("heading", name="This page is for members.")).to_be_visible()
    enter_pin(computer)
    expect(computer.locator(".me")).to_have_text("Ben")
    assert not computer.evaluate(HAS_DRAFT, TEXT)

    # Removing the PIN does not.
    computer.goto(address)
    write_comment(computer)
    computer.goto(settings)
    computer.get_by_role("button", name="Remove my PIN").click()
    computer.wait_for_url("**/me")
    computer.goto(address)
    expect(computer.get_by_label("Your comment")).to_have_value(TEXT)
