"""Tests in every browser engine: a member's typical visit to the council's pages, and differences between
the engines. CI leaves out Chromium where other files take the same steps in it.
"""

import json
import shutil
from base64 import urlsafe_b64decode
from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, Playwright

from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot.web.notifications.web_push import encrypt_message
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.keys import derive_public_key
from tests.pages.conftest import ENGINES
from tests.pages.halls import ADA, BEN, CLEO, PhonePool, Phones, RunningHall, expect, launch_firefox, unfold
from tests.pages.idle_waits import NothingLeftToDo, idle_limit
from tests.pages.push_service import PushService
from tests.pages.secret_councils import UMA
from tests.pages.signing_out import choose_pin
from tests.pages.test_apps import propose_app
from tests.pages.test_keyboard import tab_to
from tests.pages.test_phone_copies import COUNT_COPIES
from tests.pages.test_web_push import RECORD_SUBSCRIPTIONS
from tests.pages.webkit import Browser as WebKit
from tests.support.harness.repetitions import covered_by, repetitions
from tests.support.pages.phone_votes import send_vote

pytestmark = pytest.mark.long

_WAIT_FOR_NOTIFICATIONS = """async () => {
  const worker = await navigator.serviceWorker.ready;
  for (;;) {
    const found = await worker.getNotifications();
    if (found.length) return found.map(({ title, data }) => [title, data]);
    await new Promise((done) => setTimeout(done, 20));
  }
}"""
_PREPARE_PASTE = """async (text) => {
  await Promise.all([...document.querySelectorAll("link[data-part]")].map(({ href }) => import(href)));
  document.activeElement.value = text;
  // A page that inserts without end then fails the test, instead of freezing the browser.
  let edits = 0;
  addEventListener("beforeinput", (event) => ++edits > 30 && event.stopImmediatePropagation(), true);
}"""
_FEW_PROCESSES = {
    "fission.webContentIsolationStrategy": 0,
    "dom.ipc.processCount": 1,
    "dom.ipc.keepProcessesAlive.web": 1,
    "dom.ipc.processPrelaunch.enabled": False,
}
"""Settings with which Firefox shows all pages in one process, instead of starting several for each phone."""
_FAIL_AND_RECOVER = """async () => {
    const { keep, kept } = await import(STATIC + "/browser_storage.js");
    const { open } = IDBFactory.prototype, { close, transaction } = IDBDatabase.prototype, repeat = setInterval;
    const opened = [], closed = new Set();
    function note(...names) {
        const request = open.apply(this, names);
        request.addEventListener("success", () => opened.push(request.result));
        return request;
    }
    function mend() {
        self.setInterval = repeat;
        IDBFactory.prototype.open = note;
        IDBDatabase.prototype.transaction = transaction;
    }
    IDBDatabase.prototype.close = function () { closed.add(this); close.call(this); };
    const lose = () => { throw new DOMException("Connection to Indexed Database server lost", "UnknownError"); };
    function silence(prototype, name, answer) {
        self.setInterval = (then) => repeat(then, 5);
        prototype[name] = () => answer;
    }
    const readThrice = () => Promise.all([1, 2, 3].map(() => kept("value").catch(({ message }) => message)));
    const nextTask = () => new Promise((done) => {
        const { port1, port2 } = new MessageChannel();
        port1.onmessage = done;
        port2.postMessage(null);
    });
    const countOpen = () => opened.filter((one) => !closed.has(one)).length;
    async function untilClosed() { for (let tasks = 0; countOpen() && tasks < 1000; tasks++) await nextTask(); }
    mend();
    await Promise.all([keep("value", "kept"), readThrice()]);
    const shared = opened.length, reads = [];
    const faults = [
        () => (IDBDatabase.prototype.transaction = lose),
        () => silence(IDBDatabase.prototype, "transaction", { objectStore: () => ({ get: () => ({}) }), commit() {} }),
        async () => (await untilClosed(), (IDBFactory.prototype.open = lose)),
        async () => (await untilClosed(), silence(IDBFactory.prototype, "open", {})),
    ];
    for (const fail of faults) {
        await fail();
        reads.push(await readThrice());
        mend();
        reads.push(await readThrice());
    }
    await untilClosed();
    return { reads, shared, open: countOpen() };
}"""
_USE_STORAGE_UNTIL_LEFT = """async () => {
    const store = new (await import(STATIC + "/copy_store.js")).CopyStore("other");
    addEventListener("pagehide", () => store.get(["state"]).catch(() => null));  // a browser may refuse by then
    await store.write(0, [["state", {}]]);
    const { change } = await import(STATIC + "/browser_storage.js"), { commit } = IDBTransaction.prototype;
    await new Promise((begun) => change("count", () => {
        // Further requests hold this transaction open, as a slow disk would.
        IDBTransaction.prototype.commit = function () {
            IDBTransaction.prototype.commit = commit;
            const hold = () => void (this.objectStore("kept").count().onsuccess = hold);
            begun(hold());
        };
    }, 1));
}"""


def in_every_engine(*, ci: list[str]) -> pytest.MarkDecorator:
    """Run a test in every engine, like the mark `engines`, but in CI only in those of `ci`."""
    cases = []
    for case in repetitions(dict.fromkeys([*ci, "chromium", *ENGINES]), quick=0, long=len(ci)):
        (engine,) = case.values
        if engine == "chromium":
            cases.append(pytest.param("browser", marks=case.marks, id=engine))
            continue
        program = ENGINES[engine]
        skip = pytest.mark.skipif(not shutil.which(program), reason=f"{program} is not installed")
        cases.append(pytest.param(engine, marks=[*case.marks, pytest.mark.xdist_group("engines"), skip]))
    return pytest.mark.parametrize("phones", cases, indirect=True)


@pytest.fixture(scope="module")
def push_service() -> Iterator[PushService]:
    with PushService() as service:
        yield service


@pytest.fixture(scope="module")
def firefox(playwright: Playwright, push_service: PushService) -> Iterator[Browser]:
    """One Firefox for this file, since it is slow to start, and uses the processor for as long as it is open."""
    with launch_firefox(playwright, **push_service.preferences, **_FEW_PROCESSES) as browser:
        yield browser


@pytest.mark.engines
def test_the_administrators_page_opens_without_a_press(phones: Phones, hall: RunningHall) -> None:
    ada = phones.new(service_workers="allow")
    ada.goto(f"{hall.url}/keeper#program")
    expect(ada.get_by_text("This is version")).to_be_visible()
    ada.goto(f"{hall.url}/wall")
    expect(ada.get_by_role("heading", name="Your meeting will appear here.")).to_be_visible()


@in_every_engine(ci=["webkit"])
def test_member_signs_in_votes_and_comments(
    phones: Phones, hall: RunningHall, browser: Browser, pocket: PhonePool
) -> None:
    """The member signs in on a new phone by keyboard alone, votes, types while a comment arrives, and signs out."""
    cleo = phones.new()
    cleo.goto(hall.url)
    tab_to(cleo, "Set up this phone").press("Enter")
    expect(cleo.get_by_role("button", name="It’s me")).to_be_enabled()
    tab_to(cleo, "Your 24 recovery words").type(seed_to_words(CLEO.seed))
    tab_to(cleo, "It’s me").press("Enter")
    expect(cleo.get_by_text("Now a member has to confirm it.")).to_be_visible()
    with Phones(browser, hall.url, pocket, copies=0) as in_chromium:
        ada = in_chromium.of(ADA)
        card = ada.locator("#turns .turn", has_text="Cleo has a new phone.")
        unfold(card)  # Other tests can leave an older request in the shared hall, which is then the open one.
        yes = card.get_by_role("button", name="Yes, confirm it")
        expect(yes).to_be_enabled()
        tab_to(ada, "Yes, confirm it").press("Enter")
        expect(ada.get_by_text("Thank you. The new phone is confirmed.")).to_be_visible()
        expect(cleo.get_by_role("navigation", name="Mill Lane")).to_be_visible()
    cleo.wait_for_load_state()  # Firefox fails a navigation that begins while the one before is not complete

    # Safari keeps a page in memory after it is left, together with any storage transaction that it has begun.
    address = hall.asks("Do we fix the fence?")
    for _ in range(4 if isinstance(phones.browser, WebKit) else 1):
        cleo.goto(hall.path)
        cleo.evaluate(
            "(href) => document.body.prepend(Object.assign(document.createElement('a'), { href, text: 'Leave now' }))",
            address,
        )
        cleo.get_by_role("link", name="Leave now").click()
        expect(cleo.get_by_role("radio", name="Yes")).to_be_visible()
        cleo.wait_for_load_state()
    cleo.get_by_role("radio", name="Yes").check()
    send_vote(cleo, "Yes")

    title = f"Firewood {address[-6:]}"  # Each engine has its own, at the top of the shared list.
    proposal = hall.proposes(ADA, title, "Ash or oak.").rpartition("/")[2]
    cleo.wait_for_load_state()
    cleo.goto(hall.path)  # On a phone, a vote's page has no tabs.
    cleo.get_by_role("link", name="Topics").click()
    cleo.get_by_role("link", name=title).click()
    cleo.get_by_label("Your comment").fill("Ash burns well.")
    comment = {"on": parse_operation_id(proposal), "text": 0}
    hall.node.say(ADA, hall.world.council.id, "comment.write", comment, ["Oak lasts."], [proposal])
    expect(cleo.locator("#talk")).to_contain_text("Oak lasts.")
    expect(cleo.get_by_label("Your comment")).to_have_value("Ash burns well.")
    cleo.get_by_role("button", name="Send").last.click()
    expect(cleo.locator("#talk")).to_contain_text("Ash burns well.")

    # Neither an unfinished change nor a connection that such a page was just opening may hold up signing out.
    expect(cleo.get_by_label("Your comment")).to_have_value("")  # Otherwise she is warned of an unsent comment.
    expect(cleo.locator("#main .unsent")).to_have_count(0)
    cleo.wait_for_load_state()
    cleo.evaluate(_USE_STORAGE_UNTIL_LEFT)
    cleo.goto(f"{hall.url}/off")
    assert cleo.evaluate(COUNT_COPIES) > 0
    cleo.get_by_role("button", name="Sign out").click()
    choose_pin(cleo)
    expect(cleo.get_by_role("heading", name="You are signed out.")).to_be_visible()
    assert cleo.evaluate(COUNT_COPIES) == 1, "only that of the council that the server lacks stays"


@in_every_engine(ci=["firefox", "webkit"])
def test_secret_vote_is_encrypted_on_the_phone(phones: Phones, hall: RunningHall) -> None:
    uma = phones.of(UMA, council="Birch Close")
    uma.goto(hall.asks("Do we ask Tom to leave?", world=hall.others["Birch Close"], secret=True))
    uma.get_by_role("radio", name="Yes").check()
    send_vote(uma, "Yes")
    expect(uma.get_by_text("You cannot look up your answer later.")).to_be_visible()
    # WebKitGTK itself rejects keys whose seed begins with a zero byte, which affects one person in 256.
    seed = bytes(32)
    derive_key = "(seed) => import(STATIC + '/key.js').then(({ keyOf }) => keyOf(Uint8Array.from(seed))).then((key) => [...key.publicKey])"
    assert bytes(uma.evaluate(derive_key, list(seed))) == derive_public_key(seed)


@covered_by(
    "tests/pages/test_apps.py::test_confirmed_entry_is_posted_and_others_see_it",
    "tests/pages/test_apps.py::test_confirmation_shows_everything_that_is_signed",
)
@in_every_engine(ci=["firefox"])
def test_app_asks_for_confirmation_in_every_browser_engine(phones: Phones, hall: RunningHall) -> None:
    """The app runs with the member's session, finds the functions of `moot.js`, and reads the existing entries."""
    page = """<!doctype html><script type="module">import { list, say } from "/moot.js";
while (await say("note", `Word ${(await list()).length + 1}`));</script>"""
    ben = phones.of(BEN)
    ben.goto(propose_app(hall, "Notes", page))
    question = ben.locator("#ask")
    expect(question.locator("#words")).to_contain_text("Word 1")
    question.get_by_role("button", name="Yes").click()
    expect(question.locator("#words")).to_contain_text("Word 2")
    question.get_by_role("button", name="No").click()
    expect(question).to_be_hidden()


@covered_by(
    "tests/unit/web/test_pasted_lists.py::test_a_pasted_list_loses_its_bullets_or_numbering_but_no_sign_before_a_number",
    "tests/pages/test_quick_questions.py::test_quick_question_is_asked_answered_and_summed_up",
)
@in_every_engine(ci=["webkit"])
def test_a_pasted_list_loses_its_bullets_once_and_gets_them_back(phones: Phones, hall: RunningHall) -> None:
    """Only WebKit sends `beforeinput` for the text that the page itself inserts."""
    ben = phones.of(BEN)
    ben.goto(f"{hall.path}/quick")
    ben.get_by_text("Answers", exact=True).click()
    field = ben.locator("[name=answers]")
    field.click()
    ben.evaluate(_PREPARE_PASTE, "- Pizza\n- Soup")
    for key in "axv":
        ben.keyboard.press(f"ControlOrMeta+{key}")
    expect(field).to_have_value("Pizza\nSoup")
    ben.get_by_role("button", name="Put them back").click()
    expect(field).to_have_value("- Pizza\n- Soup")


@in_every_engine(ci=["chromium", "webkit"])
def test_storage_reports_each_failure_recovers_and_closes_its_connections(phones: Phones) -> None:
    phone = phones.new()
    phones.aside(phone)
    failed = ["storage"] * 3
    recovered = ["kept"] * 3
    assert phone.evaluate(_FAIL_AND_RECOVER) == {"reads": [failed, recovered] * 4, "shared": 1, "open": 0}


@in_every_engine(ci=["chromium", "webkit"])
def test_a_missing_button_fails_with_the_words_of_the_page(phones: Phones) -> None:
    phone = phones.new()
    phone.evaluate("document.body.innerHTML = '<button>Send it</button>'")
    with pytest.raises(NothingLeftToDo, match=r"(?s)Vote.*The page said.*Send it"), idle_limit(0.2):
        phone.get_by_role("button", name="Vote").click()
    expect(phone.get_by_role("button", name="Send it")).to_be_visible()


@covered_by(
    "tests/unit/web/notifications/test_web_push.py::test_encryption_matches_the_rfc_8291_example",
    "tests/pages/test_web_push.py::test_notification_of_a_closed_page_opens_the_right_page",
)
@pytest.mark.xdist_group("engines")
@pytest.mark.skipif(not shutil.which("firefox-esr"), reason="Firefox is not installed")
def test_browser_decrypts_the_halls_push_message(
    firefox: Browser, push_service: PushService, hall: RunningHall
) -> None:
    with Phones(firefox, hall.url, copies=0) as phones:
        ben = phones.of(BEN, fresh=True, service_workers="allow")
        ben.add_init_script(RECORD_SUBSCRIPTIONS)
        ben.goto(f"{hall.path}/me?show=notifications")
        ben.evaluate("async () => { await navigator.serviceWorker.ready; }")
        ben.get_by_text("On this phone, even when the page is closed").click()
        ben.get_by_role("button", name="Turn on notifications").click()
        ben.wait_for_function("() => said.length")
        (subscription,) = ben.evaluate("said")
        point, secret = (urlsafe_b64decode(f"{subscription[name]}==") for name in ("point", "secret"))
        message = {"title": "Ada fragt, bis 8 Uhr.", "body": "", "path": "/c/1", "icon": "/icon.png"}
        push_service.send(encrypt_message(json.dumps(message).encode(), point, secret, length=1024))
        ack = push_service.came.get(timeout=60)
        assert (ack["messageType"], ack.get("updates", [ack])[0]["code"]) == ("ack", 100), ack
        shown = ben.evaluate(_WAIT_FOR_NOTIFICATIONS)
        assert shown == [[message["title"], message["path"]]]
        # Ben signs out while the hall is off: the next person at this phone must not read notifications for him.
        ben.goto(f"{hall.url}/off")
        ben.get_by_role("button", name="Sign out").click()
        choose_pin(ben)
        assert push_service.came.get(timeout=60)["messageType"] == "unregister"
