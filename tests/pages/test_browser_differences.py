"""Tests of differences between Chromium and other browsers, each imitated in Chromium."""

import re
from datetime import UTC, datetime, timedelta

import pytest
from playwright.sync_api import Route, expect

from tests.pages.halls import BEN, CLEO, Phones, RunningHall, find_barriers, intercept_next, set_page_hidden
from tests.pages.tabs import open_settings, open_tab
from tests.pages.test_sign_in import create_invitation
from tests.pages.waiting import wait_until
from tests.support.councils.small_councils import Person
from tests.support.harness.repetitions import covered_by

pytestmark = pytest.mark.long

_IPHONE = """
    Object.defineProperty(navigator, "standalone", { value: false });
    StorageManager.prototype.persist = () => new Promise(() => {});  // Firefox, until somebody answers
"""
_PHOTO = """async () => {
    const whole = self.createImageBitmap;
    self.createImageBitmap = (file) => whole(file, { imageOrientation: "none" });  // Safari before 17
    const canvas = Object.assign(document.createElement("canvas"), { width: 40, height: 20 });
    canvas.getContext("2d").fillRect(0, 0, 40, 20);
    const plain = await new Promise((done) => canvas.toBlob(done, "image/jpeg"));
    // It lies on its side, says its EXIF.
    const exif = [0xff, 0xe1, 0, 34, 69, 120, 105, 102, 0, 0, 77, 77, 0, 42, 0, 0, 0, 8, 0, 1, 1, 18, 0, 3, 0, 0, 0, 1, 0, 6, 0, 0, 0, 0, 0, 0];
    const file = new File([plain.slice(0, 2), Uint8Array.from(exif), plain.slice(2), "ftypmp42 +52.52"], "bench.MP");  // and a film is behind it
    const [form, field, files] = [document.createElement("form"), document.createElement("input"), new DataTransfer()];
    field.type = "file";
    files.items.add(file);
    field.files = files.files;
    form.append(field);
    const [{ name, data }] = await (await import(STATIC + "/files.js")).chosen(form, "large");
    const { width, height } = await whole(new Blob([data]));
    return [name, width, height, new TextDecoder().decode(data).includes("+52.52")];
}"""
_USE_STORAGE = """async () => {
    const { transaction } = IDBDatabase.prototype, { commit } = IDBTransaction.prototype;
    let [begun, ended] = [0, 0];
    IDBDatabase.prototype.transaction = function (...what) { begun++; return transaction.apply(this, what); };
    IDBTransaction.prototype.commit = function () { ended++; commit.call(this); };
    const { change, forget, keep, kept, listEntries, names } = await import(STATIC + "/browser_storage.js");
    await keep("draft", { title: "A bench" });
    await change("draft", (it) => ({ ...it, text: "By the oak." }));
    await change("nothing", () => "something");
    // The page is left during this change, and comes back.
    const { get } = IDBObjectStore.prototype;
    IDBObjectStore.prototype.get = function (name) {
        IDBObjectStore.prototype.get = get;
        queueMicrotask(() => dispatchEvent(new Event("pagehide")));
        return get.call(this, name);
    };
    await change("draft", (it) => ({ ...it, title: `${it.title}!` }));
    const found = [await kept("draft"), await names(), (await listEntries("dra")).length];
    await forget("draft");
    return [...found, await names(), begun, ended];
}"""


def test_iphone_is_advised_to_install_the_page(phones: Phones, hall: RunningHall) -> None:
    phone = phones.new()
    phone.add_init_script(_IPHONE)
    phone.goto(f"{hall.url}/open#{create_invitation(hall, Person('an iPhone'))[1]}")
    expect(phone.get_by_text("Add to Home Screen")).to_be_visible()
    expect(phone.get_by_text("Do not use a private window")).to_be_visible()
    assert find_barriers(phone) == []
    phone.get_by_label("Your name").fill("Irmela")
    phone.get_by_role("button", name="Ask to join").click()
    expect(phone.locator("#words li")).to_have_count(24)
    expect(phone.get_by_text("Do it now")).to_be_visible()
    expect(phone.get_by_role("link", name="Remind me tomorrow")).to_be_hidden()
    phone.get_by_text("As numbers").click()
    expect(phone.locator("#numbers li").first).to_have_text(re.compile(r"^\d{1,4}$"))
    assert find_barriers(phone) == []
    phone.emulate_media(media="print")
    expect(phone.locator("#words")).to_be_visible()
    expect(phone.locator("#paper")).to_be_hidden()
    manifest = phone.evaluate("fetch(document.querySelector('link[rel=manifest]').href).then((one) => one.json())")
    assert (manifest["display"], manifest["start_url"]) == ("standalone", "/")
    assert phone.evaluate("(name) => fetch(name).then(({ status }) => status)", manifest["icons"][0]["src"]) == 200


def test_browser_without_cookies_gets_an_explanation_and_stops_asking(phones: Phones, hall: RunningHall) -> None:
    phone, requests = phones.new(), []

    def drop_cookies(route: Route) -> None:
        requests.append(1)
        answer = route.fetch()
        phone.context.clear_cookies()  # the cookies that Playwright took from the answer
        route.fulfill(status=answer.status, body=answer.body(), content_type="application/json")

    phone.route("**/session", drop_cookies)
    phones.sign_in(phone, BEN)
    phone.goto(hall.url)
    expect(phone.get_by_text("This browser does not accept cookies")).to_be_visible()
    assert len(requests) == 2, "once for the key, and once at the door"
    # A person who blocks all cookies also blocks all other storage of a page.
    blocked = "{ get() { throw new DOMException('denied', 'SecurityError'); } }"
    phone.add_init_script(
        f"for (const name of ['sessionStorage', 'indexedDB']) Object.defineProperty(self, name, {blocked});"
    )
    phone.reload()
    expect(phone.get_by_text("This is a private window, which saves nothing.")).to_be_visible()


def test_iphone_hides_notices_explains_the_time_zone_and_rotates_photos(phones: Phones, hall: RunningHall) -> None:
    phone = phones.of(CLEO, fresh=True)
    expect(phone.locator("#hours")).to_be_hidden()
    phone.add_init_script(_IPHONE)
    phone.add_init_script(
        "self.Notification = class { constructor() { throw new TypeError('Illegal constructor'); } };"
    )
    phone.clock.install(time=datetime.now(UTC) + timedelta(hours=3))
    open_settings(phone, "Notifications")
    expect(phone.get_by_text("Times here are the server’s local time.")).to_be_visible()
    expect(phone.get_by_text("Safari signs you out after a week")).to_be_visible()
    expect(phone.get_by_text("In your calendar")).to_be_visible()
    expect(phone.get_by_text("On this page, while it is open")).to_be_hidden()
    assert phone.evaluate(_PHOTO) == ["bench.jpg", 20, 40, False]


def test_page_commits_or_repeats_each_storage_transaction(phones: Phones) -> None:
    """Safari keeps a closed page with an open transaction in memory, and all later writes wait for it."""
    phone = phones.new()
    phones.aside(phone)
    assert phone.evaluate(_USE_STORAGE) == [{"title": "A bench!", "text": "By the oak."}, ["draft"], 1, [], 10, 9]


@covered_by(
    "tests/pages/test_notifications.py::test_open_page_announces_new_items_once_a_day",
    "tests/pages/test_connection_limits.py::test_hidden_page_closes_its_event_stream",
)
def test_pages_load_in_ten_tabs_with_notifications_on(phones: Phones, hall: RunningHall) -> None:
    phone = phones.of(CLEO, fresh=True)
    phone.context.grant_permissions(["notifications"])
    phone.evaluate(
        "import(STATIC + '/browser_storage.js').then(({ keep }) => keep('notices', { at: 0, ids: [], tried: true }))"
    )
    # A headless browser may report "denied" even so, and no hidden tab would listen.
    phone.context.add_init_script("Object.defineProperty(Notification, 'permission', { value: 'granted' })")
    tabs = [phone.context.new_page() for _ in range(9)]
    turns = "({ held, pending }) => [...held, ...pending].filter(({ name }) => name.startsWith('told ')).length"
    for number, tab in enumerate(tabs, 1):
        tab.goto(hall.path)
        expect(tab.get_by_role("navigation", name="Mill Lane")).to_be_visible()
        set_page_hidden(tab, away=True)
        wait_until(tab, f"() => navigator.locks.query().then({turns}).then((count) => count === {number})")
    # A frozen tab passes its turn on, and takes one again when it wakes.
    for tab in tabs[1:-1]:
        tab.evaluate("document.dispatchEvent(new Event('freeze'))")
    for frozen, following in (tabs[0], tabs[-1]), (tabs[-1], tabs[0]):
        with following.expect_request("**/events"):
            frozen.evaluate("document.dispatchEvent(new Event('freeze'))")
        frozen.evaluate("document.dispatchEvent(new Event('resume'))")
    for tab in tabs[1:-1]:
        tab.evaluate("document.dispatchEvent(new Event('resume'))")
    set_page_hidden(tabs[0], away=False)
    open_tab(tabs[0], "Us")
    expect(tabs[0].get_by_role("link", name="How we decide")).to_be_visible()


def test_page_warns_when_its_script_fails_to_load(phones: Phones, hall: RunningHall) -> None:
    """The connection fails between a page of the council and its script, so that no button would ever work."""
    ben = phones.of(BEN)
    intercept_next(ben, "**/static/**/page.js", lambda one: one.abort())
    ben.goto(hall.asks("Do we paint the boat?"))
    broken = ben.get_by_text("its buttons do not work")
    expect(broken).to_be_hidden()
    ben.evaluate("for (const one of document.getAnimations()) one.finish()")  # the time that the page waits
    expect(broken).to_be_visible()
    assert find_barriers(ben) == []
    broken.get_by_role("link", name="Reload the page").click()
    expect(ben.get_by_role("button", name="Vote", exact=True)).to_be_enabled()
    expect(broken).to_have_count(0)


def test_outdated_browser_gets_an_explanation(phones: Phones, hall: RunningHall) -> None:
    """Imitate an old browser, which does not support `:has()` and rejects the entire script."""
    ben = phones.of(BEN, fresh=True)
    notice = ben.get_by_text("This browser is too old for these pages")
    expect(notice).to_be_hidden()

    def disable_has_selector(route: Route) -> None:
        answer = route.fetch()
        route.fulfill(response=answer, body=answer.text().replace(":has(", ":had("))

    ben.route("**/static/**/hall.css", disable_has_selector)
    ben.route("**/static/**/page.js", lambda one: one.abort())
    ben.goto(hall.path)
    expect(notice).to_be_visible()
    ben.evaluate("for (const one of document.getAnimations()) one.finish()")
    expect(ben.get_by_text("its buttons do not work")).to_be_hidden()  # the connection is not the cause
    assert find_barriers(ben) == []
