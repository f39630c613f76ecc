"""Signing out locks a key, with or without the server. Only a deliberate choice deletes one."""

import pytest

from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.halls import ADA, BEN, CLEO, KEEP, Phones, expect, find_barriers, put_phone_away, run_hall
from tests.pages.other_councils import DORA, IDA, JON, KIM, found_council_of_three
from tests.pages.signing_out import (
    BASIC_PAGES,
    HAS_PIN,
    LIST_CACHED_PAGES,
    LOCK_ANOTHER_KEY,
    PIN,
    choose_pin,
    enter_pin,
    expect_locked,
    type_new_pin,
)
from tests.pages.test_phone_mishaps import dump_storage, open_invitation, read_key, type_words
from tests.pages.votes import expect_sent
from tests.pages.waiting import wait_until
from tests.support.councils.small_councils import World, small_charter
from tests.support.pages.phone_votes import send_vote

pytestmark = pytest.mark.long

COUNT_COPIES = "async () => (await (await import(STATIC + '/copy_store.js')).listCopiedCouncils()).length"
HAS_REVOKED = "async () => !(await (await import(STATIC + '/browser_storage.js')).listEntries('replaces ')).length"
REVOKE_REPLACED = """async () => (await import(`${STATIC}/replaced_keys.js`)).revokeReplacedKeys(
  { device: await (await import(`${STATIC}/browser_storage.js`)).kept("device") })"""
HAS_WORKER = "async () => navigator.serviceWorker.controller && (await caches.match('/words'))"


@pytest.fixture(scope="module")
def hall(tmp_path_factory):
    others = [World(DORA, small_charter("Elm Row")), found_council_of_three("Ash Lane", IDA, JON, KIM)]
    with run_hall(tmp_path_factory.mktemp("hall") / "home", others=others) as running:
        yield running


@pytest.fixture
def phones(browser, hall):
    with Phones(browser, hall.url, copies=0) as made:
        yield made


def press(page, button):
    page.get_by_role("button", name=button, exact=True).click()


def list_devices(hall, council, name):
    roll = hall.node.ask("GET", f"/v1/councils/{format_operation_id(hall.others[council].council.id)}/roll")
    return next(one["devices"] for one in roll if one["name"] == name)


def open_sign_out(page):
    page.goto(page.evaluate("document.querySelector('a.me').href") + "?show=sign-out")


def sign_out_and_choose_pin(page, pin=PIN):
    open_sign_out(page)
    press(page, "Sign out")
    choose_pin(page, pin)
    expect_locked(page)


def sign_in(page, who, pin=PIN):
    enter_pin(page, pin)
    expect(page.locator(".me")).to_have_text(who.name)


def test_a_lone_founder_keeps_her_key_and_her_unwritten_words(phones):
    dora = phones.of(DORA, council="Elm Row")
    dora.evaluate(KEEP, ["words", "unwritten words"])
    open_sign_out(dora)
    expect(dora.get_by_role("checkbox")).to_have_count(0)
    press(dora, "Sign out")
    dora.get_by_label("Choose a 4-digit PIN").fill(PIN)
    dora.get_by_label("The same PIN again").fill("2719")
    press(dora, "Lock and sign out")
    expect(dora.get_by_text("The two PINs differ.")).to_be_visible()
    choose_pin(dora)
    expect_locked(dora)
    assert "unwritten words" not in dump_storage(dora)
    enter_pin(dora)
    expect(dora.get_by_role("navigation", name="Elm Row")).to_be_visible()
    assert "unwritten words" in dump_storage(dora)

    open_sign_out(dora)
    press(dora, "Remove my PIN")
    expect(dora.get_by_role("heading", name="My devices")).to_be_visible()
    dora.clock.install()
    dora.clock.fast_forward("11:00")
    dora.reload()
    expect(dora.get_by_role("heading", name="My devices")).to_be_visible()


def test_a_key_that_scripts_can_read_is_encrypted(phones):
    phone = phones.new()
    phones.aside(phone)
    script = """async () => {
      const [{ kept, lockUp, settle }, { slowKey }, { come, lockKey }, { people }] = await Promise.all(
        ["browser_storage", "key", "pin_lock", "shared_computer"].map((name) => import(`${STATIC}/${name}.js`)));
      const device = await settle([() => slowKey(new Uint8Array(32).fill(7))]);
      await lockKey(device, "2718");
      await lockUp();
      const [locked] = await people();
      return ["secret" in locked, String((await come(locked.name, "2718")).publicKey) === String(device.publicKey)];
    }"""
    assert phone.evaluate(script) == [False, True]


def test_the_only_key_is_deleted_only_after_a_question_and_locked_if_the_server_is_off(phones, hall):
    cleo = phones.of(CLEO)
    open_sign_out(cleo)
    cleo.get_by_label("I won’t use this browser again").check()
    press(cleo, "Sign out")
    expect(cleo.get_by_role("dialog")).to_contain_text("This is your only device in Mill Lane.")
    press(cleo, "Back")
    cleo.route("**/who", lambda route: route.abort())
    cleo.get_by_text("If you are asked for your 24 words").click()
    cleo.get_by_label("Your 24 recovery words").fill(seed_to_words(CLEO.seed))
    press(cleo, "Sign out")
    press(cleo, "Delete my key")
    expect(cleo.get_by_role("dialog")).to_contain_text("may still be one of your devices")
    choose_pin(cleo)
    sign_in(cleo, CLEO)


def test_a_pin_user_signs_out_on_the_offline_page_with_unwritten_words(phones, hall):
    stored = phones.new(service_workers="allow")  # It has never had a key without a PIN.
    phones.aside(stored)
    stored.evaluate(
        """async (seed) => {
          const { lockKey } = await import(`${STATIC}/pin_lock.js`), { slowKey } = await import(`${STATIC}/key.js`);
          const { keep, lockUp, settle } = await import(`${STATIC}/browser_storage.js`);
          await keep("words", new Uint8Array(32));
          await lockKey(await settle([() => slowKey(Uint8Array.from(seed))]), "2718");
          await lockUp();
        }""",
        list(BEN.device_seed()),
    )
    stored.goto(hall.url)
    sign_in(stored, BEN)
    wait_until(stored, HAS_WORKER)
    assert stored.evaluate(LIST_CACHED_PAGES) == BASIC_PAGES
    stored.context.set_offline(True)
    stored.goto(f"{hall.path}/me")
    press(stored, "Sign out")
    expect(stored.get_by_role("heading", name="You are signed out.")).to_be_visible()
    stored.context.set_offline(False)
    stored.goto(hall.path)
    expect_locked(stored)


def test_the_copy_stays_for_a_rescue_until_the_server_answers(browser, hall):
    with Phones(browser, hall.url) as phones:
        ben = phones.of(BEN, service_workers="allow")
        wait_until(ben, HAS_WORKER)
        wait_until(ben, COUNT_COPIES)
        ben.context.set_offline(True)
        ben.goto(f"{hall.url}/off")
        press(ben, "Sign out")
        expect(ben.get_by_role("dialog")).to_be_visible()
        assert find_barriers(ben) == []
        choose_pin(ben)
        expect(ben.get_by_role("heading", name="You are signed out.")).to_be_visible()
        ben.goto(f"{hall.url}/rescue")
        expect_locked(ben)
        expect(ben.locator("#rescue-copy")).to_be_empty()
        enter_pin(ben)
        expect(ben.locator("#rescue-copy")).to_contain_text("This phone has a copy of")

        ben.goto(f"{hall.url}/off")
        press(ben, "Sign out")
        choose_pin(ben)
        expect(ben.get_by_role("heading", name="You are signed out.")).to_be_visible()
        ben.context.set_offline(False)
        ben.goto(hall.path)
        expect_locked(ben)
        assert ben.evaluate(COUNT_COPIES) == 0


def test_an_open_rescue_page_loses_the_key_at_sign_out(browser, hall):
    with Phones(browser, hall.url) as phones:
        ben = phones.of(BEN)
        wait_until(ben, COUNT_COPIES)
        rescue = ben.context.new_page()
        rescue.route("**/rescue/api/**", lambda route: route.abort())
        rescue.goto(f"{hall.url}/rescue")
        expect(rescue.locator("#rescue-state")).to_contain_text("No computer at our usual address")
        ben.route("**/done", lambda route: route.abort())
        ben.goto(f"{hall.url}/off")
        press(ben, "Sign out")
        choose_pin(ben)
        expect_locked(rescue)
        # Beside another person's key, his keeps its PIN.
        rescue.evaluate(LOCK_ANOTHER_KEY)
        enter_pin(rescue)
        expect(rescue.locator("#rescue-copy")).to_contain_text("This phone has a copy of")
        assert rescue.evaluate(HAS_PIN)


def test_a_key_that_is_unlocked_for_a_rescue_is_not_taken_for_an_unused_one(phones, hall):
    ben = phones.of(BEN)
    ben.goto(f"{hall.url}/off")
    press(ben, "Sign out")
    choose_pin(ben)
    expect(ben.get_by_role("heading", name="You are signed out.")).to_be_visible()
    is_spare = """async (pin) => {
      const [{ isSpare }, { unlockForRescue }, { people }] = await Promise.all(
        ["key_holder", "pin_lock", "shared_computer"].map((name) => import(`${STATIC}/${name}.js`)));
      await unlockForRescue((await people())[0].name, pin);
      return isSpare({ rule: "stranger" });
    }"""
    phones.aside(ben)
    assert not ben.evaluate(is_spare, PIN), "a server that has lost her council does not know the key"


def test_a_tab_that_waits_for_the_server_does_not_sign_in_after_sign_out(phones, hall):
    ben = phones.of(BEN)
    ben.goto(f"{hall.url}/off")
    waiting = ben.context.new_page()
    waiting.route("**/session", lambda route: route.abort())
    with waiting.expect_request("**/session"):
        waiting.goto(f"{hall.url}/open")
    press(ben, "Sign out")
    choose_pin(ben)
    expect_locked(waiting)


def test_wrong_pins_bring_a_pause_and_other_tabs_leave_at_once(phones, hall):
    ben = phones.of(BEN)
    other = ben.context.new_page()
    other.goto(hall.proposes(ADA, "A kettle", "For the hall."))
    expect(other.get_by_role("button", name="Yes, I agree")).to_be_enabled()
    sign_out_and_choose_pin(ben)
    expect_locked(other)
    other.close()
    for _ in range(5):
        enter_pin(ben, "0000")
        expect(ben.locator("#shared:not([aria-busy])")).to_contain_text("That PIN is wrong.")
    ben.reload()
    enter_pin(ben)
    expect(ben.get_by_text("Too many wrong PINs. Try again in 1 minute.")).to_be_visible()
    ben.evaluate("() => { const now = Date.now; Date.now = () => now() + 60000; }")
    sign_in(ben, BEN)


def test_a_new_key_waits_through_a_reload_and_replaces_one_whose_pin_is_forgotten(phones, hall):
    jon = phones.of(JON, council="Ash Lane", viewport={"width": 360, "height": 640})
    ash = hall.others["Ash Lane"]
    address = hall.asks("A new gate?", world=ash)
    jon.goto(address)
    jon.get_by_role("radio", name="Yes").check()
    send_vote(jon, "Yes")
    jon.goto(hall.place(ash))
    sign_out_and_choose_pin(jon, "1111")
    jon.evaluate(LOCK_ANOTHER_KEY)
    type_words(jon, hall, JON)
    expect(jon.locator("#said")).to_have_text("Type a 4-digit PIN.")
    jon.get_by_label("Choose a 4-digit PIN").fill(PIN)
    press(jon, "It’s me")
    expect(jon.locator("#said")).to_contain_text("The two PINs differ.")
    assert dump_storage(jon).count('"salt"') == 2, "nothing is stored yet"
    type_new_pin(jon)
    press(jon, "It’s me")
    expect(jon.locator("#said")).to_contain_text("Your earlier key in this browser is then replaced.")
    jon.reload()
    expect(jon.locator("#waiting")).to_contain_text("Now a member has to confirm it.")
    assert jon.evaluate("scrollY") == 0, "the notice is in sight"
    kim = phones.of(KIM, council="Ash Lane")
    press(kim, "Yes, confirm it")
    expect(jon.locator(".me")).to_have_text("Jon")
    put_phone_away(kim)
    # Removing the old key would cancel his vote, so that waits until the vote has ended.
    jon.goto(f"{hall.place(ash)}/me")
    expect(jon.get_by_role("link", name="Your earlier key in this browser")).to_be_visible()
    jon.evaluate(REVOKE_REPLACED)
    assert len(list_devices(hall, "Ash Lane", "Jon")) == 2
    jon.goto(address)
    expect_sent(jon, "Yes")
    ballot = address.rpartition("/")[2]
    for who in (IDA, KIM):
        hall.node.say(who, ash.council.id, "ballot.withdraw", {"ballot": parse_operation_id(ballot)}, needs=[ballot])
    jon.goto(hall.place(ash))
    wait_until(jon, HAS_REVOKED)
    assert list_devices(hall, "Ash Lane", "Jon") == [read_key(jon)]
    open_sign_out(jon)
    press(jon, "Sign out")
    expect(jon.get_by_role("option")).to_have_text(["Jon", "Quin"])
    sign_in(jon, JON)


def test_an_invitation_on_a_members_phone_says_who_is_signed_in(phones, hall):
    ben = phones.of(BEN)
    note = ben.get_by_text("You have opened an invitation, but Ben is signed in here.")
    expect(note).to_be_hidden()
    open_invitation(ben, hall, ADA, hall.world.council.id, "letter for a guest")
    expect(note).to_be_visible()
