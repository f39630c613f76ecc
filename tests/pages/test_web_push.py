"""Tests of a phone that gets notifications while its pages are closed.

They play the role of the browser maker's push service, and never contact a real one.
`test_browser_engines.py` lets Firefox decrypt a message.
"""

import json

import pytest
from playwright.sync_api import Browser, expect

from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.halls import ADA, BEN, Phones, RunningHall, find_barriers, set_page_hidden
from tests.pages.shortcuts import sign_in_phone

RECORD_SUBSCRIPTIONS = """
  const sends = self.fetch;  // the hall in these tests calls nobody: what it would be told is looked at here
  self.said = [];
  self.fetch = (path, how) => {
    if (how?.method !== "POST" || !String(path).endsWith("/bell")) return sends(path, how);
    said.push(JSON.parse(how.body));
    return Promise.resolve(new Response("{}"));
  };
"""
FAKE_SUBSCRIBE = """
  const made = { endpoint: "https://fcm.googleapis.com/fcm/send/ben", keys: { p256dh: "point", auth: "secret" } };
  self.asked = [];
  Notification.requestPermission = async () => "granted";
  Object.defineProperty(Notification, "permission", { value: "granted" });
  PushManager.prototype.subscribe = async function (how) {
    asked.push([how.userVisibleOnly, how.applicationServerKey.length]);
    return { toJSON: () => made };
  };
"""
RECORD_NOTIFICATION = """() => {
  self.shown = new Promise((done) => {
    registration.showNotification = async (...how) => done(how);
  });
}"""
"""A script that records notifications, since a headless Chromium does not show them."""
WAIT_FOR_ADDRESS = """async () => {
  while (!said.length) await new Promise((done) => setTimeout(done, 20));
  return said[0].address;
}"""
CLICK_NOTIFICATION = """(data) => {
  const pressed = Object.assign(new Event("notificationclick"), { notification: { data, close() {} }, waitUntil() {} });
  const opened = new Promise((done) => (clients.openWindow = done));
  const focused = new Promise((done) => (WindowClient.prototype.focus = async () => done('focused')));  // it needs a real press
  dispatchEvent(pressed);
  return Promise.race([opened, focused]);
}"""


@pytest.mark.slow
def test_iphone_user_is_told_to_open_the_page_from_the_home_screen(phones: Phones, hall: RunningHall) -> None:
    """On an iPhone, Safari supports notifications only for pages on the home screen, so no setting would help."""
    ben = sign_in_phone(phones, BEN)
    ben.add_init_script("delete self.Notification; delete self.PushManager;")
    ben.goto(f"{hall.path}/me?show=notifications")
    ben.get_by_text("On this phone, even when the page is closed").click()
    ben.get_by_role("button", name="Turn on notifications").click()
    expect(ben.get_by_text("On an iPhone, open this page from your home screen.")).to_be_visible()


@pytest.mark.long
def test_first_page_says_when_the_browser_withdrew_its_permission(phones: Phones, hall: RunningHall) -> None:
    """Chrome withdraws the permission for notifications from pages that send them and are never opened."""
    ben = sign_in_phone(phones, BEN)
    silenced = ben.get_by_role("heading", name="Your browser no longer allows notifications on this phone.")
    ben.evaluate("import(`${STATIC}/browser_storage.js`).then(({ keep }) => keep('bell', { at: Date.now() }))")
    ben.add_init_script("Object.defineProperty(Notification, 'permission', { value: 'denied' });")
    ben.goto(hall.path)
    expect(silenced).to_be_visible()
    assert find_barriers(ben) == []
    ben.get_by_role("button", name="Turn on notifications").click()
    expect(ben.get_by_text("Your browser blocks notifications.")).to_be_visible()
    ben.get_by_role("button", name="Leave them off").click()
    expect(silenced).to_be_hidden()


@pytest.mark.long
def test_notification_of_a_closed_page_opens_the_right_page(browser: Browser, hall: RunningHall) -> None:
    with Phones(browser, hall.url) as phones:
        ben = sign_in_phone(phones, BEN, service_workers="allow")
        ben.add_init_script(RECORD_SUBSCRIPTIONS + FAKE_SUBSCRIBE)
        ben.goto(f"{hall.path}/me?show=notifications")
        ben.evaluate("async () => { await navigator.serviceWorker.ready; }")
        ben.get_by_text("On this phone, even when the page is closed").click()
        assert find_barriers(ben) == []
        ben.get_by_role("button", name="Turn on notifications").click()
        ben.wait_for_function("() => said.length")
        assert ben.evaluate("[asked, said]") == [
            [[True, 65]],
            [{"address": "https://fcm.googleapis.com/fcm/send/ben", "point": "point", "secret": "secret"}],
        ]
        # The browser passes each decrypted message to the worker, whether or not a page is open.
        known: list[dict[str, str]] = []
        devtools, (worker,) = ben.context.new_cdp_session(ben), ben.context.service_workers
        devtools.on("ServiceWorker.workerRegistrationUpdated", lambda event: known.extend(event["registrations"]))
        devtools.send("ServiceWorker.enable")
        worker.evaluate(RECORD_NOTIFICATION)
        (registration_id,) = {one["registrationId"] for one in known if one["scopeURL"] == f"{hall.url}/"}
        path = hall.path.removeprefix(hall.url)
        message = {"title": "Ada asks, until 8 this evening.", "body": "", "path": path, "icon": "/icon.png"}
        devtools.send(
            "ServiceWorker.deliverPushMessage",
            {"origin": hall.url, "registrationId": registration_id, "data": json.dumps(message)},
        )
        title, options = worker.evaluate("() => shown")
        assert (title, options["body"], options["data"]) == (message["title"], "", path)
        assert worker.evaluate(CLICK_NOTIFICATION, options["data"]) == hall.path
        # The browser switches to another address while no page is open.
        worker.evaluate(f"() => {{ {RECORD_SUBSCRIPTIONS} {FAKE_SUBSCRIBE} }}")
        worker.evaluate("() => void dispatchEvent(new ExtendableEvent('pushsubscriptionchange'))")
        assert worker.evaluate(WAIT_FOR_ADDRESS) == "https://fcm.googleapis.com/fcm/send/ben"
        # Days later the phone sends its subscription again, in case the hall was restored from an older backup.
        ben.evaluate("import(`${STATIC}/browser_storage.js`).then(({ keep }) => keep('bell', { at: 0 }))")
        ben.goto(hall.path)
        ben.wait_for_function("() => said.length")
        assert ben.evaluate("said[0].address") == "https://fcm.googleapis.com/fcm/send/ben"


@pytest.mark.long
def test_notification_leads_to_its_message_in_a_page_that_is_still_open(phones: Phones, hall: RunningHall) -> None:
    address = hall.proposes(
        ADA, "Sweeping", "\n\n".join(f"Staircase {number} is swept weekly." for number in range(40))
    )
    ben = phones.of(BEN, service_workers="allow")
    ben.wait_for_function("() => navigator.serviceWorker.controller")
    ben.goto(address)
    set_page_hidden(ben, away=True)
    proposal = address.rpartition("/")[2]
    body = {"on": parse_operation_id(proposal), "text": 0}
    id = format_operation_id(
        hall.node.say(ADA, hall.world.council.id, "comment.write", body, ["Number 4?"], [proposal])
    )
    set_page_hidden(ben, away=False)
    assert ben.context.service_workers[-1].evaluate(CLICK_NOTIFICATION, f"{address}#{id}") == "focused"
    expect(ben.locator(f"#{id}")).to_be_in_viewport()
