"""No ordinary press locks a member out of a browser, or gives her key or her recovery words to its next user."""

import pytest
from playwright.sync_api import expect

from folkmoot.client import Client
from folkmoot.engine.home.config import load_config
from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_operation_id
from tests.pages.hall_commands import run_moot
from tests.pages.halls import ADA, BEN, BROKEN, CLEO, KEEP, Phones, drop_response, intercept_next, run_hall, store_keys
from tests.pages.other_councils import IDA, JON, KIM, found_council_of_three
from tests.pages.raw_requests import post_json, sign_in_headers
from tests.pages.signing_out import HAS_PIN, LOCK_ANOTHER_KEY, PIN, choose_pin, enter_pin, type_new_pin
from tests.pages.test_phone_mishaps import dump_storage, open_invitation, read_key, read_words, type_words
from tests.pages.test_restored_backup import leave_council
from tests.support.harness.repetitions import repetitions

pytestmark = pytest.mark.long

IS_IT_YOU = "Someone already uses this browser."
LOCK_BENS_KEY = """async (seed) => {
  const { shut } = await import(`${STATIC}/pin_lock.js`), random = crypto.getRandomValues;
  crypto.getRandomValues = (bytes) => (bytes.length === 32 ? Uint8Array.from(seed) : random.call(crypto, bytes));
  await shut("shut ", "2718", { called: "Ben", by: "ben" });
}"""


@pytest.fixture(scope="module")
def hall(tmp_path_factory):
    """Mill Lane and Ash Lane, at one address. Ada, Ben and Cleo stay a majority while two people are admitted."""
    others = [found_council_of_three("Ash Lane", IDA, JON, KIM)]
    with run_hall(tmp_path_factory.mktemp("hall") / "home", others=others) as running:
        running.mill = running.world.council.id
        running.ash = others[0].council.id
        yield running


@pytest.fixture
def phones(browser, hall):
    with Phones(browser, hall.url, copies=0) as made:
        yield made


def list_entries(hall, path):
    return hall.node.ask("GET", f"/v1/councils/{format_operation_id(hall.mill)}/{path}")


def find_member(hall, name):
    return next((one for one in list_entries(hall, "roll") if one["name"] == name), None)


def wait_for(hall, look):
    return Client(load_config(hall.node.home)).wait(None, lambda: look() or None, 100)


def fill_in_invitation(phone, hall, name, council=None):
    council = council or hall.mill
    open_invitation(phone, hall, ADA if council == hall.mill else IDA, council, f"letter for {name}")
    phone.get_by_label("Your name").fill(name)


def press(phone, button):
    phone.get_by_role("button", name=button).click()


def apply(phone, hall, name):
    """Ask to join Mill Lane, and return the words that the browser then shows."""
    fill_in_invitation(phone, hall, name)
    press(phone, "Ask to join")
    return read_words(phone)


def admit(hall, name):
    (request,) = [one["request"] for one in list_entries(hall, "requests") if name in str(one)]
    effect = {"kind": "admit", "request": parse_operation_id(request)}
    for who in (ADA, BEN, CLEO):
        if not find_member(hall, name):
            hall.node.say(who, hall.mill, "motion.move", {"effect": effect}, needs=[request])
    return wait_for(hall, lambda: find_member(hall, name))


def put_on_paper(phone, hall):
    """Open the sheet of words, and confirm that they are on paper."""
    phone.goto(f"{hall.url}/words")
    words = read_words(phone).split()
    number = int(phone.get_by_text("what is word").inner_text().split()[-1].rstrip("?"))
    phone.locator("#word").fill(words[number - 1])
    with phone.expect_navigation():
        press(phone, "Yes, I have")


def open_renewal(phone, hall, name):
    address = f"/c/{format_operation_id(hall.mill)}/letters/again"
    body = {"membership": find_member(hall, name)["membership"]}
    reply = post_json(hall, address, body, **sign_in_headers(hall, ADA))
    phone.goto(f"{hall.url}/open#{reply.json['digits']}")


def has_words(phone):
    return phone.evaluate("async () => Boolean(await (await import(`${STATIC}/browser_storage.js`)).kept('words'))")


def test_neither_a_visitors_key_nor_an_unused_invitation_hides_the_pin(phones, hall):
    computer = phones.new()
    phones.aside(computer)
    computer.evaluate(LOCK_BENS_KEY, list(BEN.device_seed()))
    computer.goto(f"{hall.url}/phone")
    computer.get_by_text("My key is on a computer").click()
    press(computer, "Show what to type")
    expect(computer.locator("#digits")).to_be_visible()
    fill_in_invitation(computer, hall, "Dora")
    press(computer, "Ask to join")
    expect(computer.get_by_text("Type a 4-digit PIN.")).to_be_visible()

    computer.goto(hall.url)
    computer.get_by_role("link", name="Do you have a PIN in this browser?").click()
    computer.get_by_label("Your 4-digit PIN").fill("2718")
    press(computer, "It’s me")
    expect(computer.get_by_role("navigation", name="Mill Lane")).to_be_visible()


def test_new_words_are_new_and_the_working_key_stays_until_they_are_confirmed(phones, hall):
    phone = phones.new()
    old_words = apply(phone, hall, "Emil")
    old_key = read_key(phone)
    admit(hall, "Emil")
    open_renewal(phone, hall, "Emil")
    press(phone, "Yes, it’s me")
    expect(phone.get_by_text("Your present recovery words are not on paper yet.")).to_be_visible()
    expect(phone.get_by_role("link", name="write down your 24")).to_be_visible()
    put_on_paper(phone, hall)

    open_renewal(phone, hall, "Emil")
    intercept_next(phone, "**/keys", drop_response)
    press(phone, "Yes, it’s me")
    expect(phone.get_by_text(BROKEN)).to_be_visible()
    assert not has_words(phone)
    press(phone, "Yes, it’s me")
    asks_for_pin = phone.locator("#join:not([aria-busy])").get_by_text("Choose a PIN for both keys")
    expect(asks_for_pin).to_be_visible()
    with phone.expect_response("**/keys"):
        press(phone, "Yes, it’s me")
    expect(asks_for_pin).to_be_visible()
    assert read_key(phone) == old_key
    type_new_pin(phone, PIN)
    press(phone, "Yes, it’s me")
    assert read_words(phone) != old_words
    assert read_key(phone) != old_key

    phone.goto(f"{hall.url}/open")
    phone.get_by_label("Your name").select_option(index=1)
    enter_pin(phone)
    expect(phone.locator(".me")).to_have_text("Emil")
    assert read_key(phone) == old_key
    assert dump_storage(phone).count('"salt"') == 2, "the new key still waits"


def test_moot_hall_asks_before_it_adds_the_key_of_someone_who_is_signed_in(phones, hall):
    store_keys(hall.node.home, CLEO, "correct horse")
    computer = phones.of(IDA, council="Ash Lane", fresh=True)
    with run_moot(hall, "--as", "Cleo", "hall") as command:
        print("correct horse", file=command.stdin, flush=True)
        command.stderr.readline()
        computer.goto(command.stderr.readline().strip())
        press(computer, "Yes, it’s me")
        expect(computer.get_by_text(IS_IT_YOU)).to_be_visible()
        command.kill()
    assert format_did_key(IDA.device(0)) not in find_member(hall, "Cleo")["devices"]


def test_moot_hall_asks_for_a_pin_beside_a_key_that_was_locked_in_another_tab(phones, hall):
    store_keys(hall.node.home, ADA, "correct horse")
    computer = phones.new()
    with run_moot(hall, "--as", "Ada", "hall") as command:
        print("correct horse", file=command.stdin, flush=True)
        command.stderr.readline()
        computer.goto(command.stderr.readline().strip())
        expect(computer.get_by_role("button", name="Yes, it’s me")).to_be_enabled()
        computer.evaluate(LOCK_ANOTHER_KEY)
        press(computer, "Yes, it’s me")
        press(computer, "Back")
        expect(computer.locator("#knock")).to_contain_text("your key needs a PIN")
        assert '"device"' not in dump_storage(computer)
        press(computer, "Yes, it’s me")
        choose_pin(computer, button="Continue")
        expect(computer.get_by_role("navigation", name="Mill Lane")).to_be_visible()
        command.communicate()
    assert computer.evaluate(HAS_PIN)


def test_an_open_form_takes_nothing_of_a_new_member_nor_a_newcomer_her_words_once_she_has_left(phones, hall):
    tablet = phones.new()
    finns = apply(tablet, hall, "Finn")
    fill_in_invitation(tablet, hall, "Gita")
    admit(hall, "Finn")
    press(tablet, "Ask to join")
    expect(tablet.get_by_text("Someone is already signed in")).to_be_visible()

    tablet.goto(hall.url)
    leave_council(tablet, finns, "Mill Lane")
    wait_for(hall, lambda: not find_member(hall, "Finn"))
    fill_in_invitation(tablet, hall, "Gita Rao")
    press(tablet, "Ask to join")
    expect(tablet.get_by_text("holds other recovery words")).to_be_visible()

    put_on_paper(tablet, hall)
    tablet.evaluate(KEEP, ["said ballot", {"words": "his hidden answer"}])
    assert apply(tablet, hall, "Gita Berg") != finns
    assert "his hidden answer" not in dump_storage(tablet)


def test_a_key_that_another_council_needs_is_told_that_it_cannot_return(browser, tmp_path):
    with run_hall(tmp_path / "home", others=[found_council_of_three("Ash Lane", BEN, JON, KIM)]) as hall:
        hall.mill = hall.world.council.id
        with Phones(browser, hall.url, copies=0) as phones:
            ben = phones.new()
            phones.sign_in(ben, BEN)
            ben.goto(hall.path)
            leave_council(ben, seed_to_words(BEN.seed), "Mill Lane")
            wait_for(hall, lambda: not find_member(hall, "Ben"))
            fill_in_invitation(ben, hall, "Benjamin")
            press(ben, "Ask to join")
            expect(ben.get_by_text(IS_IT_YOU)).to_be_visible()
            press(ben, "Ask to join")
            expect(ben.get_by_text("This browser’s key is still needed.")).to_be_visible()
            assert (read_key(ben), has_words(ben)) == (format_did_key(BEN.device()), False)


def test_words_typed_while_an_applicant_was_admitted_do_not_take_her_key(phones, hall):
    tablet = phones.new()
    apply(tablet, hall, "Hana")
    put_on_paper(tablet, hall)
    tablet.goto(f"{hall.url}/phone")
    expect(tablet.get_by_role("button", name="It’s me")).to_be_enabled()
    admit(hall, "Hana")
    tablet.get_by_label("Your 24 recovery words").fill(seed_to_words(JON.seed))
    press(tablet, "It’s me")
    expect(tablet.locator("#said")).to_contain_text("Someone is already signed in")


def test_each_applicant_to_another_council_is_asked_whether_the_key_is_hers(phones, hall):
    tablet = phones.new()
    words = apply(tablet, hall, "Ines")
    fill_in_invitation(tablet, hall, "Jara", hall.ash)
    for name in ("Kira", "Ines Berg"):  # The second press is not by the person who was asked.
        tablet.get_by_label("Your name").fill(name)
        with tablet.expect_response("**/session"):
            press(tablet, "Ask to join")
        expect(tablet.locator("#join:not([aria-busy])")).to_contain_text(IS_IT_YOU)
    press(tablet, "Ask to join")
    assert read_words(tablet) == words


def test_a_namesake_is_asked_whether_the_key_is_hers(phones, hall):
    tablet = phones.new()
    apply(tablet, hall, "Ilka")
    open_invitation(tablet, hall, IDA, hall.ash, "letter for another Ilka")
    tablet.get_by_label("Your name").fill("Ilka")
    press(tablet, "Ask to join")
    expect(tablet.get_by_text(IS_IT_YOU)).to_be_visible()


def test_words_of_a_request_that_the_hall_does_not_know_are_not_passed_on_unasked(phones, hall):
    tablet = phones.new()
    fill_in_invitation(tablet, hall, "Lena")
    intercept_next(tablet, "**/operations", lambda route: route.abort())
    press(tablet, "Ask to join")
    expect(tablet.get_by_text(BROKEN)).to_be_visible()
    tablet.get_by_label("Your name").fill("Mona")
    press(tablet, "Ask to join")
    expect(tablet.get_by_text(IS_IT_YOU)).to_be_visible()
    expect(tablet.get_by_role("link", name="Only if the words in this browser are yours")).to_be_visible()


@pytest.mark.parametrize(("name", "pin"), [("Nils", ""), ("Nora", "1618")])
def test_a_repeated_request_shows_no_second_words_once_the_first_are_on_paper(phones, hall, name, pin):
    phone = phones.new()
    fill_in_invitation(phone, hall, name)
    phone.get_by_text("Other people use this computer too").click()
    type_new_pin(phone, pin)
    intercept_next(phone, "**/operations", drop_response)
    cookies = phone.context.cookies()
    press(phone, "Ask to join")
    expect(phone.get_by_text(BROKEN)).to_be_visible()
    phone.context.add_cookies(cookies)  # The lost response would have deleted the invitation's.
    with phone.context.new_page() as sheet:
        put_on_paper(sheet, hall)
    press(phone, "Ask to join")
    expect(phone.get_by_role("heading", name=f"Thank you, {name}.")).to_be_visible()
    assert not has_words(phone)


@pytest.mark.parametrize(("name", "pin"), [("Pia", ""), ("Rita", "1618")])
def test_a_refused_request_leaves_no_words_and_no_name(phones, hall, name, pin):
    late = phones.new()
    fill_in_invitation(late, hall, f"Late {name}")
    late.get_by_text("Other people use this computer too").click()
    type_new_pin(late, pin)
    first = phones.new()
    first.context.add_cookies(late.context.cookies())
    first.goto(late.url)
    first.get_by_label("Your name").fill(name)
    press(first, "Ask to join")
    read_words(first)
    press(late, "Ask to join")
    expect(late.locator("#join:not([aria-busy])")).to_contain_text("Someone has already asked to join")
    assert not has_words(late)
    assert name not in dump_storage(late)


def test_a_member_is_asked_before_she_uses_the_key_of_a_council_that_the_hall_lacks(phones, hall):
    tablet = phones.new()
    phones.aside(tablet)
    tablet.evaluate("""async () => {
      const { keep, ownDevice } = await import(`${STATIC}/browser_storage.js`), { personText } = await import(`${STATIC}/ids.js`);
      await keep(`councils ${personText((await ownDevice()).publicKey)}`, ["a council that is being restored"]);
    }""")
    key = read_key(tablet)
    type_words(tablet, hall, KIM)
    expect(tablet.locator("#said")).to_contain_text(IS_IT_YOU)
    type_words(tablet, hall, KIM, pin="1618")
    for _ in range(2):
        expect(tablet.locator("#mine:not([aria-busy]) #said")).to_contain_text("That person has to sign out first.")
        with tablet.expect_response("**/session"):
            press(tablet, "It’s me")
    assert read_key(tablet) == key
    tablet.get_by_role("link", name="Only if the key in this browser is yours").click()
    press(tablet, "Sign out")
    choose_pin(tablet)
    expect(tablet.get_by_role("heading", name="You are signed out.")).to_be_visible()
    type_words(tablet, hall, KIM, pin="1618")
    expect(tablet.locator("#said")).to_contain_text("Now a member has to confirm it.")
    assert dump_storage(tablet).count('"salt"') == 2


@pytest.mark.parametrize("failure", repetitions(["write", "signature"], quick=0, long=1))
def test_a_key_stays_if_no_new_one_can_be_stored(phones, failure):
    phone = phones.new()
    phones.aside(phone)
    script = """async (failure) => {
      const { kept, ownDevice, settle } = await import(`${STATIC}/browser_storage.js`), before = await ownDevice();
      const unusable = { publicKey: new Uint8Array(32), ...(failure === "write" && { secret: () => {} }) };
      const { message } = await settle([() => unusable]).catch((error) => error);
      return [message, String((await kept("device"))?.publicKey) === String(before.publicKey)];
    }"""
    assert phone.evaluate(script, failure) == ["private", True]


def test_arriving_words_are_never_stored_beside_another_persons_key(phones, hall):
    tablet = phones.new()
    apply(tablet, hall, "Olga")
    put_on_paper(tablet, hall)
    olgas = read_key(tablet)
    tablet.goto(f"{hall.url}/phone")
    script = """async ([seed, ...locked]) => {
      const [{ storeArrivedEntries }, { confirmDeletion }, { keyOf }] = await Promise.all(["arrived_keys", "key_holder", "key"].map((name) => import(`${STATIC}/${name}.js`)));
      const entries = [["device", await keyOf(Uint8Array.from(seed))], ["words", new Uint8Array(32)], ...locked];
      return storeArrivedEntries(entries, () => confirmDeletion(document.getElementById("mine"))).catch(({ message }) => message);
    }"""
    assert tablet.evaluate(script, [list(BEN.device_seed()), ["shut 00", {"called": "Pia"}]]) == "applicant"
    assert "Pia" not in dump_storage(tablet)
    assert tablet.evaluate(script, [[1] * 32]) is not None  # The hall does not know that key.
    assert (read_key(tablet), has_words(tablet)) == (olgas, False)
    assert tablet.evaluate(script, [list(BEN.device_seed())]) is None
    assert (read_key(tablet), has_words(tablet)) == (format_did_key(BEN.device()), True)

    tablet.evaluate(LOCK_ANOTHER_KEY)
    tablet.evaluate(f"(entries) => void (self.arrival = ({script})(entries))", [list(BEN.device_seed())])
    choose_pin(tablet, button="Continue")
    assert tablet.evaluate("self.arrival") is None
    assert (read_key(tablet), has_words(tablet)) == (format_did_key(BEN.device()), True)
    assert tablet.evaluate(HAS_PIN)


def test_signing_out_forgets_the_answers_that_earlier_releases_have_queued(phones):
    phone = phones.new()
    phones.aside(phone)
    script = """async () => {
      const { clear, keep, listEntries } = await import(`${STATIC}/browser_storage.js`);
      await keep("vote earlier", { words: "Quince" });
      await keep("vote open", { words: "Leek", isSealed: false });
      await clear();
      return (await listEntries("vote ")).map(([, { words }]) => words);
    }"""
    assert phone.evaluate(script) == ["", "Leek"]
