"""Wait for what a phone does in the background, such as storing a page or sending a queued answer."""

from playwright.sync_api import Error, Page

from tests.pages.halls import PATIENCE

_POLL = """async () => {
  const end = performance.now() + %d;
  while (!(await (%s)())) {
    if (performance.now() > end) return false;
    await new Promise((then) => (self.later ?? setTimeout)(then, 20));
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
