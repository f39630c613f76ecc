"""Wait for what a phone does in the background, such as storing a page or sending a queued answer."""

import re

from playwright.sync_api import Error, FrameLocator, Page, expect

from tests.pages.halls import PATIENCE

HAS_CHOICE = (
    "async () => (await (await import(`${STATIC}/browser_storage.js`)).names()).some((name) => /^picked /.test(name))"
)
"""A condition for `wait_until`: the phone has stored a choice that is not sent yet."""
NO_TIME_LIMITS = """{
  const repeat = setInterval;
  self.setInterval = (then, ms) => repeat(then, ms === 250 ? 60000 : ms);
}"""
"""A script that keeps a page from giving up on its storage or on the hall (`withinSeconds` in browser_storage.js)."""
_POLL = """async () => {
  const end = performance.now() + %d;
  while (!(await (%s)())) {
    if (performance.now() > end) return false;
    await new Promise((then) => (self.realSetTimeout ?? setTimeout)(then, 20));
  }
  return true;
}"""


def wait_until(phone: Page, condition: str) -> None:
    """Wait until a JavaScript function returns true, also if the phone opens another page meanwhile.

    The function may be asynchronous, unlike that of `wait_for_function`, which treats any promise as true.
    """
    while True:
        try:
            assert phone.evaluate(_POLL % (PATIENCE, condition)), condition
        except Error as error:
            if "Execution context was destroyed" not in error.message:
                raise
        else:
            return


def wait_for_app(phone: Page) -> FrameLocator:
    """Wait until the app on the phone's page has loaded with its scripts, and return its frame."""
    app = phone.frame_locator("#app")
    expect(app.locator("body")).to_be_attached()
    phone.frames[1].wait_for_url(re.compile("^http"))  # The frame is blank until the hall has answered.
    expect(app.locator("body")).to_be_visible()
    return app
