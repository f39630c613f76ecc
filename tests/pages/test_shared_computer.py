"""Tests of a shared computer: each person signs in with a PIN, and no one can act for the previous person."""

import re

import pytest
from playwright.sync_api import Page, expect

from folkmoot.engine.home.recovery_words import seed_to_words
from tests.pages.halls import (
    BEN,
    BROKEN,
    CLEO,
    SIGN_IN,
    Phones,
    RunningHall,
    drop_response,
    find_barriers,
    intercept_next,
    put_phone_away,
    wait_until_idle,
)
from tests.pages.shortcuts import open_phone
from tests.pages.signing_out import type_new_pin
from tests.pages.tabs import open_settings
from tests.support.councils.small_councils import Person

pytestmark = pytest.mark.long


def open_pin_form(hall: RunningHall, computer: Page, who: Person) -> None:
    """Type the recovery words of `who`, and say that the computer is shared."""
    computer.goto(f"{hall.url}/phone")
    computer.get_by_label("Your 24 recovery words").fill(seed_to_words(who.seed))
    computer.get_by_text("Other people use this computer too").click()


def add_person(phones: Phones, computer: Page, who: Person, pin: str) -> None:
    """Send the open form with a PIN, confirm the computer on the phone of `who`, and sign out again."""
    type_new_pin(computer, pin)
    intercept_next(computer, "**/phones", drop_response)
    computer.get_by_role("button", name="It’s me").click()
    expect(computer.get_by_text(BROKEN)).to_be_visible()
    computer.get_by_role("button", name="It’s me").click()
    expect(computer.get_by_text("Now a member has to confirm it.")).to_be_visible()
    other = phones.of(who)
    other.get_by_role("button", name="Yes, confirm it").click()
    expect(computer.get_by_role("navigation", name="Mill Lane")).to_be_visible()
    put_phone_away(other)
    open_settings(computer, "This device")
    computer.get_by_role("button", name="Sign out").click()
    expect(computer.get_by_role("heading", name="Who are you?")).to_be_visible()


def test_window_left_open_cannot_be_used_by_the_next_person(phones: Phones, hall: RunningHall) -> None:
    computer = open_phone(phones, BEN, hall.proposes(BEN, "A kettle", "For the hall."))
    field = computer.get_by_label("Your comment")
    field.fill("I bring one.")
    computer.evaluate(SIGN_IN, list(CLEO.device_seed()))  # in another window
    computer.get_by_role("button", name="Send").last.click()
    expect(computer.locator(".me")).to_have_text("Cleo")
    expect(computer.get_by_text("No comments yet.")).to_be_visible()


def test_each_person_signs_in_with_a_pin(phones: Phones, hall: RunningHall) -> None:
    hall.asks("Do we buy a new keyboard?")  # The home page looks up its reader's vote, which needs her key.
    computer = phones.new()
    computer.clock.install()
    open_pin_form(hall, computer, BEN)
    type_new_pin(computer, "12")
    computer.get_by_role("button", name="It’s me").click()
    expect(computer.get_by_text("Type a 4-digit PIN.")).to_be_visible()
    assert find_barriers(computer) == []
    add_person(phones, computer, BEN, "2718")
    open_pin_form(hall, computer, CLEO)
    add_person(phones, computer, CLEO, "٣١٤١")
    assert find_barriers(computer) == []
    assert computer.get_by_role("option").all_inner_texts() == ["Ben", "Cleo"], "each once, though an answer was lost"
    computer.get_by_label("Your name").select_option("Cleo")
    computer.get_by_label("Your 4-digit PIN").fill("2718")
    computer.get_by_role("button", name="It’s me").click()
    expect(computer.get_by_text("That PIN is wrong.")).to_be_visible()

    def sign_in_cleo() -> None:
        computer.get_by_label("Your 4-digit PIN").fill("3141")
        computer.get_by_role("button", name="It’s me").click()
        expect(computer.get_by_role("link", name="Cleo", exact=True)).to_be_visible()

    sign_in_cleo()
    # Cleo goes home, and another person opens the page that she has closed.
    phones.aside(computer)
    computer.clock.fast_forward("11:00")
    computer.goto(hall.path)
    expect(computer.get_by_role("heading", name="Who are you?")).to_be_visible()
    computer.get_by_label("Your name").select_option("Cleo")
    sign_in_cleo()
    # The next day she leaves it open. Its timer is set once it has started.
    wait_until_idle(computer)
    computer.clock.fast_forward("11:00")
    expect(computer.get_by_role("heading", name="Who are you?")).to_be_visible()
    # Her last press may have happened while the page was signing her out.
    computer.evaluate(
        "import(STATIC + '/browser_storage.js').then(({ change }) => change('device', (device) => ({ ...device, until: Infinity })))"
    )
    list_keys = "import(STATIC + '/browser_storage.js').then(({ names }) => names()).then((all) => all.filter((name) => !/^(shut |end |idle$)/.test(name)))"
    assert computer.evaluate(list_keys) == []


def test_nothing_personal_is_stored_once_the_key_is_gone(phones: Phones) -> None:
    computer = phones.new()
    phones.aside(computer)
    script = """async () => {
      const { clear, keep, keepIfSignedIn, names, ownDevice } = await import(STATIC + "/browser_storage.js");
      await ownDevice();
      for (const name of ["out council", "said ballot", "words"]) await keep(name, "hers");
      const clearing = clear();
      let left = await names();
      while (left.includes("device")) left = await names();
      await clearing;
      await keepIfSignedIn("out council", "a late answer");
      return [left, await names()];
    }"""
    assert computer.evaluate(script) == [[], []]


def test_pin_opens_nothing_of_the_person_before(phones: Phones) -> None:
    computer = phones.new()
    phones.aside(computer)
    script = """async () => {
      const { keep, kept } = await import(STATIC + "/browser_storage.js");
      const { come, sharedDevice } = await import(STATIC + "/pin_lock.js");
      const read = () => Promise.all(["words", "said ballot"].map(kept));
      const ben = await sharedDevice("2718", "Ben", "ben");
      const kofi = await sharedDevice("1618", "Kofi", "kofi", { words: "his words" });
      const seen = [];
      for (const enter of [() => come(kofi.shut, "1618"), () => come(ben.shut, "2718"), () => sharedDevice("3141", "Cleo", "cleo")]) {
        await come(kofi.shut, "1618");
        await keep("said ballot", "his vote");
        await enter();
        seen.push(await read());
      }
      return [...seen, await come(kofi.shut, "1618").then(read)];
    }"""
    assert computer.evaluate(script) == [["his words", "his vote"], [None, None], [None, None], ["his words", None]]


def test_pin_in_an_old_tab_deletes_no_one_who_has_joined_since(phones: Phones) -> None:
    computer = phones.new()
    phones.aside(computer)
    script = """async () => {
      const { keep, kept, ownDevice } = await import(STATIC + "/browser_storage.js");
      const { come, sharedDevice } = await import(STATIC + "/pin_lock.js");
      const ben = await sharedDevice("2718", "Ben", "ben");
      await ownDevice();
      await keep("words", "her words");
      return [await come(ben.shut, "2718").catch((error) => error.message), await kept("words")];
    }"""
    assert computer.evaluate(script) == ["taken", "her words"]


def test_same_invitation_and_pin_give_two_people_their_own_keys(phones: Phones) -> None:
    computer = phones.new()
    phones.aside(computer)
    script = """async () => {
      const { kept } = await import(STATIC + "/browser_storage.js");
      const { sharedDevice } = await import(STATIC + "/pin_lock.js");
      const ben = await sharedDevice("1234", "Ben", "poster", { words: "his words" });
      const cleo = await sharedDevice("1234", "Cleo", "poster", { words: "her words" });
      return [ben.shut === cleo.shut, await kept("words")];
    }"""
    assert computer.evaluate(script) == [False, "her words"]


def test_new_pin_deletes_no_words_that_are_not_on_paper(phones: Phones) -> None:
    computer = phones.new()
    phones.aside(computer)
    script = """async () => {
      const { keep, kept, ownDevice } = await import(STATIC + "/browser_storage.js");
      const { sharedDevice } = await import(STATIC + "/pin_lock.js");
      await ownDevice();
      await keep("words", "her words");
      return [await sharedDevice("2718", "Ben", "begin").then(() => null, (error) => error.message), await kept("words")];
    }"""
    assert computer.evaluate(script) == ["taken", "her words"]


def test_input_in_an_old_tab_lets_no_key_without_a_pin_expire(phones: Phones) -> None:
    computer = phones.new()
    phones.aside(computer)
    script = """async () => {
      const { kept, ownDevice } = await import(STATIC + "/browser_storage.js");
      const { watch } = await import(STATIC + "/shared_computer.js");
      const previous = await ownDevice();
      const listen = self.addEventListener, listeners = {};
      self.addEventListener = (type, listener) => (listeners[type] = listener);  // so that its end can be awaited
      watch({ ...previous, until: Date.now() }, () => {});
      self.addEventListener = listen;
      await listeners.keydown();
      return "until" in (await kept("device"));
    }"""
    assert computer.evaluate(script) is False


def test_old_sheet_of_words_deletes_no_later_words(phones: Phones, hall: RunningHall) -> None:
    storage = "import(STATIC + '/browser_storage.js')"
    store_words = f"(byte) => {storage}.then((m) => m.keep('words', new Uint8Array(32).fill(byte)))"
    computer = phones.new()
    phones.aside(computer)
    computer.evaluate(store_words, 1)
    computer.goto(f"{hall.url}/words")
    button = computer.get_by_role("button", name="Yes, I have")
    expect(button).to_be_enabled()
    computer.evaluate(store_words, 2)  # in another tab
    asked = re.search(r"what is word (\d+)\?", computer.locator("#paper").inner_text())
    assert asked is not None
    computer.get_by_label(asked[0]).fill(computer.locator("#words li").nth(int(asked[1]) - 1).inner_text())
    button.click()
    computer.wait_for_url(f"{hall.url}/")
    assert computer.evaluate(f"{storage}.then((m) => m.kept('words')).then((seed) => seed?.[0])") == 2


def test_sheet_of_words_closes_when_the_session_ends(phones: Phones, hall: RunningHall) -> None:
    computer = phones.new()
    computer.clock.install()
    phones.aside(computer)
    computer.evaluate("""async () => {
      const { sharedDevice } = await import(STATIC + "/pin_lock.js");
      await sharedDevice("1618", "Kofi", "kofi", { words: new Uint8Array(32) });
    }""")
    computer.goto(f"{hall.url}/words")
    expect(computer.locator("#words li")).to_have_count(24)
    computer.clock.fast_forward("11:00")
    expect(computer.get_by_role("heading", name="Who are you?")).to_be_visible()
