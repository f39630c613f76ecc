"""A phone loses nothing to a second press, a corrected clock, an interrupted update or another user."""

import time
from pathlib import Path

import pytest
from playwright.sync_api import expect

import folkmoot.features.app
from folkmoot.engine.home.recovery_words import seed_to_words, words_to_seed
from folkmoot_protocol.ids import format_operation_id
from tests.pages.hall_commands import run_moot
from tests.pages.halls import (
    ADA,
    BEN,
    BROKEN,
    CLEO,
    Phones,
    drop_response,
    intercept_next,
    put_phone_away,
    run_hall,
    store_keys,
)
from tests.pages.messages import send_message
from tests.pages.other_councils import IDA, JON, KIM, found_council_of_three
from tests.pages.raw_requests import post_json, sign_in_headers
from tests.pages.shortcuts import open_phone, sign_in_phone
from tests.pages.signing_out import choose_pin, type_new_pin
from tests.pages.tabs import open_tab
from tests.pages.votes import expect_queued
from tests.pages.waiting import wait_for_app
from tests.support.councils.small_councils import Person
from tests.support.pages.offline_phones import count_operations, nothing_waits, open_stored_page, wait_until_cached
from tests.support.pages.phone_votes import cast_of
from tests.support.pages.stored_words import check_press_waits_for_paper

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def hall(tmp_path_factory):
    others = [found_council_of_three("Ash Lane", IDA, JON, KIM)]
    with run_hall(tmp_path_factory.mktemp("hall") / "home", others=others) as running:
        running.ash = others[0].council.id
        yield running


@pytest.fixture
def phones(browser, hall):
    with Phones(browser, hall.url, copies=0) as made:
        yield made


def open_invitation(phone, hall, inviter, council, label):
    """Open a new invitation to a council on a phone."""

    key = Person(label)
    invitation = hall.node.say(inviter, council, "council.invite", {"key": key.key, "uses": 1, "expires": None})
    letter = {"invitation": format_operation_id(invitation), "seed": key.seed.hex()}
    reply = post_json(hall, f"/c/{format_operation_id(council)}/letters", letter, **sign_in_headers(hall, inviter))
    phone.goto(f"{hall.url}/open#{reply.json['digits']}")


def read_words(phone):
    """Return the recovery words that a page shows, once it shows them."""

    expect(phone.locator("#words li")).to_have_count(24)
    return " ".join(phone.locator("#words li").all_inner_texts())


def wait_for_form(phone):
    """Wait until a press has led to another page, or has ended."""

    expect(phone.locator("form[aria-busy]:not([data-waits])")).to_have_count(0)


def dump_storage(phone):
    """Return all that a browser has stored for the hall as text, with bytes in hex."""
    return phone.evaluate("""async () => {
      const { listEntries } = await import(`${STATIC}/browser_storage.js`), { hex } = await import(`${STATIC}/ids.js`);
      return JSON.stringify(await listEntries(), (_, one) => (one instanceof Uint8Array ? hex(one) : typeof one === "bigint" ? `${one}` : one));
    }""")


def test_the_rescue_page_outlasts_an_interrupted_update(phones, hall):
    ben = open_stored_page(phones, f"{hall.path}/begin")
    wait_until_cached(ben, f"{hall.url}/rescue")
    phones.aside(ben)
    (worker,) = ben.context.service_workers
    # The worker gets a page of another release, whose script cannot be fetched.
    worker.evaluate("""async () => {
      const [name] = await caches.keys();
      const page = new Response('<script src="/static/000000000000/gone.js">', { headers: { whose: name.split(" ")[1] } });
      await Promise.allSettled([save(`${origin}/updated`, page)]);
    }""")
    assert worker.evaluate("async () => (await loadCopy('/rescue'))?.ok")


def test_pressing_i_will_bring_it_twice_without_a_connection_still_says_so(phones, hall):
    hall.node.say(ADA, hall.world.council.id, "list.add", {"to": "bringing", "title": 0}, ["Salad"])
    ben = open_phone(phones, BEN, f"{hall.path}/list/bringing")
    ben.context.set_offline(True)
    for _ in range(2):
        ben.get_by_role("button", name="I’ll bring it: Salad").click()
        wait_for_form(ben)
    ben.context.set_offline(False)
    ben.reload()
    nothing_waits(ben)
    assert count_operations(hall, "list.mark")["list.mark"] > 0


def test_the_last_tick_is_sent_if_an_earlier_one_may_have_arrived(phones):
    phone = phones.new()
    phones.aside(phone)
    script = """async () => {
      const { createName, listQueued, store } = await import(`${STATIC}/outbox.js`);
      const owner = { publicKey: Uint8Array.of(1) };
      for (const [state, steps] of [["taken", { signed: {} }], ["free", {}], ["taken", {}]]) {
        await store(owner, createName(), { kind: "list.mark", owner: "01", needs: ["salad"], body: { state }, steps });
      }
      return (await listQueued(owner)).map(([, item]) => item.body.state);
    }"""
    assert phone.evaluate(script) == ["taken"]


def test_waiting_messages_keep_their_order_when_the_clock_is_corrected(phones, hall):
    ben = open_phone(phones, BEN, hall.proposes(ADA, "A porch swing", "Of oak."))
    ben.context.set_offline(True)
    ben.clock.set_system_time(time.time() + 600)
    send_message(ben, "At six.")
    ben.clock.set_system_time(time.time())
    send_message(ben, "No, at seven.")
    ben.context.set_offline(False)
    ben.reload()
    nothing_waits(ben)
    ben.reload()
    assert ben.locator(".msg .said").all_inner_texts() == ["At six.", "No, at seven."]


def ask_to_join(phones, hall, name):
    """Return the phone of an applicant to Mill Lane, and her words, which she has not written down."""
    phone = phones.new()
    open_invitation(phone, hall, ADA, hall.world.council.id, f"letter for {name}")
    phone.get_by_label("Your name").fill(name)
    phone.get_by_role("button", name="Ask to join").click()
    return phone, read_words(phone)


def read_key(phone):
    """Return the public key that a browser has stored."""
    return phone.evaluate("""async () => (await import(`${STATIC}/ids.js`)).personText(
      (await (await import(`${STATIC}/browser_storage.js`)).kept("device")).publicKey)""")


def write_down(tablet, words):
    """Follow the link to the stored words, and confirm that they are on paper."""
    tablet.get_by_role("link", name="Write down your 24").click()
    assert read_words(tablet) == words
    number = int(tablet.get_by_text("what is word").inner_text().split()[-1].rstrip("?"))
    tablet.locator("#word").fill(words.split()[number - 1])
    with tablet.expect_navigation():
        tablet.get_by_role("button", name="Yes, I have").click()


def type_words(tablet, hall, member, pin=""):
    """Ask to add a tablet with a member's recovery words."""
    tablet.goto(f"{hall.url}/phone")
    tablet.get_by_label("Your 24 recovery words").fill(seed_to_words(member.seed))
    if pin:
        tablet.get_by_text("Other people use this computer too").click()
        type_new_pin(tablet, pin)
    tablet.get_by_role("button", name="It’s me").click()


def test_joining_with_old_words_keeps_words_that_are_not_on_paper_yet(phones, hall):
    dora, unwritten = ask_to_join(phones, hall, "Dora")
    only_copy = words_to_seed(unwritten).hex()
    assert only_copy in dump_storage(dora)
    open_invitation(dora, hall, IDA, hall.ash, "a second letter")
    dora.get_by_label("Your name").fill("Dora")
    dora.get_by_text("Were you a member before?").click()
    dora.get_by_label("Your 24 recovery words").fill(seed_to_words(Person("Dora, years ago").seed))
    dora.get_by_role("button", name="Ask to join").click()
    expect(dora.get_by_text("holds other recovery words")).to_be_visible()
    phones.aside(dora)
    is_kept = only_copy in dump_storage(dora)
    assert is_kept, "her only copy of her key in Mill Lane is gone"


def test_a_member_is_not_given_the_key_of_an_applicant_who_used_the_same_tablet(phones, hall):
    tablet, words = ask_to_join(phones, hall, "Emil")
    emils = read_key(tablet)
    type_words(tablet, hall, CLEO)
    expect(tablet.locator("#said")).to_contain_text("holds other recovery words")
    write_down(tablet, words)
    type_words(tablet, hall, CLEO)
    expect(tablet.locator("#said")).to_contain_text("Someone has asked to join")
    assert read_key(tablet) == emils
    with tablet.expect_response("**/phones") as enrolled:
        tablet.get_by_role("button", name="It’s me").click()
    assert enrolled.value.ok
    assert enrolled.value.request.post_data_json["device"] != emils


@pytest.mark.parametrize(("name", "button"), [("Finn", "Show what to type"), ("Gita", "Ask to join")])
def test_neither_pairing_nor_a_second_applicant_takes_an_applicants_key(phones, hall, name, button):
    tablet, words = ask_to_join(phones, hall, name)
    first_key = read_key(tablet)
    is_pairing = button == "Show what to type"

    def begin(letter):
        if is_pairing:
            tablet.goto(f"{hall.url}/phone")
            tablet.get_by_text("My key is on a computer").click()
        else:
            open_invitation(tablet, hall, ADA, hall.world.council.id, letter)
            tablet.get_by_label("Your name").fill("Hugo")
        tablet.get_by_role("button", name=button).click()

    begin("a letter for Hugo")
    expect(tablet.get_by_text("holds other recovery words")).to_be_visible()
    write_down(tablet, words)
    begin("another letter for Hugo")
    expect(tablet.get_by_text("Someone has asked to join")).to_be_visible()
    assert read_key(tablet) == first_key
    tablet.get_by_role("button", name=button).click()
    if is_pairing:
        expect(tablet.locator("#digits")).to_be_visible()
        expect(tablet.get_by_text("Someone has asked to join")).to_be_hidden()
    else:
        assert read_words(tablet) != words
    assert read_key(tablet) != first_key


def ask_to_add_phone(tablet, hall, member):
    """Type a member's words, and return the key that then waits to be confirmed."""
    type_words(tablet, hall, member)
    expect(tablet.locator("#mine[data-waits]")).to_have_count(1)
    return read_key(tablet)


def test_another_member_does_not_take_the_key_of_a_phone_that_waits_to_be_confirmed(phones, hall):
    tablet = phones.new()
    bens = ask_to_add_phone(tablet, hall, BEN)
    assert ask_to_add_phone(tablet, hall, BEN) == bens  # He himself is not asked.
    type_words(tablet, hall, CLEO, pin="1618")
    expect(tablet.locator("#said")).to_contain_text("Someone has asked to join")
    type_words(tablet, hall, CLEO)
    expect(tablet.locator("#said")).to_contain_text("Someone has asked to join")
    assert read_key(tablet) == bens
    with tablet.expect_response("**/phones") as enrolled:
        tablet.get_by_role("button", name="It’s me").click()
    assert enrolled.value.ok
    assert enrolled.value.request.post_data_json["device"] != bens


def test_an_applicant_does_not_take_the_key_of_a_phone_that_waits_to_be_confirmed(phones, hall):
    tablet = phones.new()
    bens = ask_to_add_phone(tablet, hall, BEN)
    open_invitation(tablet, hall, ADA, hall.world.council.id, "a letter for Ingrid")
    tablet.get_by_label("Your name").fill("Ingrid")
    tablet.get_by_role("button", name="Ask to join").click()
    expect(tablet.get_by_text("Someone has asked to join")).to_be_visible()
    tablet.get_by_role("button", name="Ask to join").click()
    read_words(tablet)
    assert read_key(tablet) != bens


@pytest.mark.parametrize(("waiting", "name"), [(BEN, "Ben"), (CLEO, "Ada")])
def test_pairing_uses_a_waiting_key_only_for_its_own_member(phones, hall, waiting, name):
    store_keys(hall.node.home, {"Ben": BEN, "Ada": ADA}[name], "correct horse")
    tablet = phones.new()
    first_key = ask_to_add_phone(tablet, hall, waiting)
    tablet.goto(f"{hall.url}/phone")
    tablet.get_by_text("My key is on a computer").click()
    tablet.get_by_role("button", name="Show what to type").click()
    expect(tablet.locator("#digits")).to_be_visible()
    digits = tablet.locator("#digits").inner_text()
    with run_moot(hall, "--as", name, "device", "add", hall.url, digits) as command:
        print("correct horse", file=command.stdin, flush=True)
        if waiting is BEN:
            expect(tablet.get_by_text("Are you Ben?")).to_be_visible()
        else:
            expect(tablet.get_by_text("Someone has asked to join")).to_be_visible()
            tablet.get_by_role("button", name="Show what to type").click()
            expect(tablet.locator("#digits")).not_to_have_text(digits)
        command.kill()
    assert (read_key(tablet) == first_key) == (waiting is BEN)


def test_signing_in_from_a_terminal_does_not_take_an_applicants_key(phones, hall):
    store_keys(hall.node.home, CLEO, "correct horse")
    tablet, words = ask_to_join(phones, hall, "Kira")
    kiras = read_key(tablet)
    type_words(tablet, hall, CLEO)
    write_down(tablet, words)
    with run_moot(hall, "--as", "Cleo", "hall") as command:
        print("correct horse", file=command.stdin, flush=True)
        command.stderr.readline()
        tablet.goto(command.stderr.readline().strip())
        tablet.get_by_role("button", name="Yes, it’s me").click()
        expect(tablet.get_by_text("Someone has asked to join")).to_be_visible()
        assert read_key(tablet) == kiras
        tablet.get_by_role("button", name="Yes, it’s me").click()
        expect(tablet.get_by_role("navigation", name="Mill Lane")).to_be_visible()
        assert command.wait() == 0
    assert read_key(tablet) != kiras


def invite_cleo_to_renew(phones, hall):
    """Return the link with which Cleo asks for new recovery words."""
    ada = phones.of(ADA)
    open_tab(ada, "Us")
    ada.get_by_role("link", name="Cleo").click()
    ada.get_by_text("New recovery words").click()
    ada.get_by_role("button", name="Create an invitation for Cleo").click()
    link = f"{hall.url}/open#{ada.locator('#digits').inner_text().replace(' ', '')}"
    put_phone_away(ada)
    return link


def test_a_member_who_asks_for_new_words_does_not_get_those_of_a_withdrawn_request(phones, hall):
    link = invite_cleo_to_renew(phones, hall)
    tablet = phones.new()
    tablet.goto(link)
    # A withdrawn request leaves this behind. The hall does not know its key.
    store_request = """async (council) => {
      const { ownDevice } = await import(`${STATIC}/browser_storage.js`), { keyOf } = await import(`${STATIC}/key.js`);
      const { prepareEnd } = await import(`${STATIC}/person_key.js`);
      await prepareEnd(await keyOf(new Uint8Array(32)), await ownDevice(), Uint8Array.from(council), new Uint8Array(32));
    }"""
    expect(tablet.get_by_role("button", name="Yes, it’s me")).to_be_enabled()
    tablet.evaluate(store_request, list(hall.world.council.id))
    check_press_waits_for_paper(tablet, "Yes, it’s me")


def test_a_member_who_asks_for_new_words_does_not_get_an_applicants(phones, hall):
    link = invite_cleo_to_renew(phones, hall)
    tablet, words = ask_to_join(phones, hall, "Jara")
    jaras = read_key(tablet)
    tablet.goto(link)
    tablet.get_by_role("button", name="Yes, it’s me").click()
    expect(tablet.get_by_text("holds other recovery words")).to_be_visible()
    write_down(tablet, words)
    tablet.goto(link)
    tablet.get_by_role("button", name="Yes, it’s me").click()
    expect(tablet.get_by_text("Someone has asked to join")).to_be_visible()
    tablet.get_by_role("button", name="Yes, it’s me").click()
    assert read_words(tablet) != words
    assert read_key(tablet) != jaras


def test_pairing_waits_until_the_words_of_a_withdrawn_request_are_on_paper(phones, hall):
    tablet = phones.new()
    tablet.goto(f"{hall.url}/phone")
    tablet.get_by_text("My key is on a computer").click()
    check_press_waits_for_paper(tablet, "Show what to type")
    tablet.get_by_role("button", name="Show what to type").click()
    expect(tablet.locator("#digits")).to_be_visible()


def test_a_hidden_answer_is_gone_even_if_the_copies_cannot_be_deleted(phones):
    ben = sign_in_phone(phones, BEN)
    stored = ben.evaluate("""async () => {
      const { clear, keep, kept } = await import(`${STATIC}/browser_storage.js`);
      await keep("vote on a tree", { isSealed: true, words: "Quince" });
      indexedDB.databases = () => { throw new Error("The storage has failed."); };
      const [{ status }] = await Promise.allSettled([clear()]);
      return [status, await kept("device"), (await kept("vote on a tree")).words];
    }""")
    assert stored == ["rejected", None, ""]


def test_a_quotation_keeps_no_direction_mark_of_a_name(phones):
    ben = sign_in_phone(phones, BEN)
    quote = "async (text) => new (await import(`${STATIC}/effect_formats.js`)).EffectFormats().formatProse(text)"
    assert ben.evaluate(quote, "Ask \u200e\u2068ليلى\u2069") == ben.evaluate(quote, "Ask ليلى")


def test_a_pin_that_was_typed_for_one_answer_signs_no_other(phones, hall):
    address = hall.asks("Which soup on Friday?", "approval/1", ["Lentil", "Leek"])
    cleo = open_phone(phones, CLEO, f"{hall.path}/paper")
    cleo.get_by_text("Someone with 24 recovery words").click()
    cleo.get_by_label("Their 24 recovery words").fill(seed_to_words(BEN.seed))
    cleo.get_by_label("A 4-digit PIN that only they know").first.fill("1618")
    cleo.get_by_role("button", name="Help them vote").click()
    cleo.get_by_role("link", name="Which soup on Friday?").click()
    cleo.get_by_role("checkbox", name="Leek").check()
    cleo.get_by_label("Ben reads this and types their PIN.").fill("1618")
    intercept_next(cleo, "**/operations", drop_response)
    cleo.get_by_role("button", name="Vote", exact=True).click()
    expect(cleo.get_by_text(BROKEN)).to_be_visible()
    cleo.get_by_role("checkbox", name="Lentil").check()  # Ben has gone, and her thumb slips.
    cleo.get_by_role("button", name="Vote", exact=True).click()
    wait_for_form(cleo)
    assert cast_of(hall, address, "Ben")["choice"] == [1]


def test_a_hidden_vote_that_stays_after_signing_out_does_not_name_its_answer(phones, hall):
    address = hall.asks("Which tree?", "approval/1", ["Quince", "Medlar"], hidden=True)
    ben = open_phone(phones, BEN, address)
    ben.get_by_role("checkbox", name="Quince").check()
    ben.context.route("**/operations", lambda route: route.abort())
    ben.get_by_role("button", name="Vote", exact=True).click()
    expect_queued(ben)
    ben.goto(f"{hall.url}/off")
    ben.get_by_role("button", name="Sign out").click()
    ben.get_by_role("button", name="Sign out anyway").click()
    choose_pin(ben)
    expect(ben.get_by_role("heading", name="You are signed out.")).to_be_visible()
    stored = dump_storage(ben)
    mentions = stored.count("Quince"), stored.count("Medlar")
    assert mentions[0] == mentions[1]


def test_a_hidden_answer_is_not_stored_after_another_tab_has_signed_out(phones, hall):
    address = hall.asks("Which hedge?", "approval/1", ["Hazel", "Privet"], hidden=True)
    ben = sign_in_phone(phones, BEN)
    ben.add_init_script("BroadcastChannel.prototype.addEventListener = () => {}")  # This tab has not heard of it yet.
    ben.goto(address)
    ben.get_by_role("checkbox", name="Hazel").check()

    def sign_out_meanwhile(route):
        response = route.fetch()
        other = ben.context.new_page()
        other.goto(f"{hall.url}/off")
        other.get_by_role("button", name="Sign out").click()
        other.get_by_role("button", name="Sign out anyway").click()
        choose_pin(other)
        expect(other.get_by_role("heading", name="You are signed out.")).to_be_visible()
        route.fulfill(response=response)

    intercept_next(ben, "**/operations", sign_out_meanwhile)
    with ben.expect_response("**/operations"):
        ben.get_by_role("button", name="Vote", exact=True).click()
    wait_for_form(ben)
    phones.aside(ben)
    stored = dump_storage(ben)
    mentions = stored.count("Hazel"), stored.count("Privet")
    assert mentions[0] == mentions[1]


def test_a_ranking_reads_out_a_name_with_dollar_signs_as_it_is(phones, hall):
    ben = open_phone(
        phones, BEN, hall.asks("Where do we eat?", "schulze-winning/1", ["Bistro ($$)", "Canteen ($)", "At home"])
    )
    ben.get_by_role("button", name="Bistro").click()
    assert "Bistro ($$)" in ben.locator("#told").text_content()


@pytest.mark.parametrize(("name", "word"), [("cakes", "bring"), ("tools", "lend")])
def test_example_apps_leave_out_what_members_have_hidden(phones, hall, name, word):
    council = hall.world.council.id
    page = (Path(folkmoot.features.app.__file__).parent / "examples" / f"{name}.html").read_text()
    app = hall.node.say(ADA, council, "proposal.open", {"title": 0, "text": 1, "files": [2]}, [name, "Try it.", page])
    needs = [format_operation_id(app)]
    body = {"on": app, "version": app, "word": word, "title": 0}
    rude = hall.node.say(CLEO, council, "app.say", body, ["Something rude"], needs)
    hall.node.say(CLEO, council, "app.say", body, ["Something kind"], needs)
    hiding = {"on": rude, "hidden": True, "reason": 0}
    for who in (ADA, BEN):
        hall.node.say(who, council, "talk.hide", hiding, ["Rude."], [format_operation_id(rude)])
    ben = open_phone(phones, BEN, f"{hall.path}/a/{format_operation_id(app)}")
    shown = wait_for_app(ben).locator("body")
    expect(shown).to_contain_text("Something kind")
    assert "Something rude" not in shown.inner_text()
