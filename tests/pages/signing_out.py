"""Sign out of a browser, and in again with a PIN."""

from tests.pages.halls import expect

PIN = "2718"
LIST_CACHED_PAGES = """async () => {
  const requests = await Promise.all((await caches.keys()).map(async (name) => (await caches.open(name)).keys()));
  return requests.flat().map(({ url }) => new URL(url).pathname).filter((path) => !path.startsWith("/static/")).sort();
}"""
BASIC_PAGES = ["/off", "/rescue", "/words"]
"""The stored pages that have no data, and stay after signing out."""


def choose_pin(page, pin=PIN):
    """Answer the question that follows "Sign out" if the key has no PIN yet."""
    dialog = page.get_by_role("dialog", name="Lock your key")
    dialog.get_by_label("Choose a 4-digit PIN").fill(pin)
    dialog.get_by_label("The same PIN again").fill(pin)
    dialog.get_by_role("button", name="Lock and sign out").click()


def enter_pin(page, pin=PIN):
    page.get_by_label("Your 4-digit PIN").fill(pin)
    page.get_by_role("button", name="It’s me").click()


def expect_locked(page):
    expect(page.get_by_role("heading", name="Who are you?")).to_be_visible()
