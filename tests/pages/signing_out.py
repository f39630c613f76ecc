"""Sign out of a browser, and in again with a PIN."""

from tests.pages.halls import expect

PIN = "2718"
LIST_CACHED_PAGES = """async () => {
  const requests = await Promise.all((await caches.keys()).map(async (name) => (await caches.open(name)).keys()));
  return requests.flat().map(({ url }) => new URL(url).pathname).filter((path) => !path.startsWith("/static/")).sort();
}"""
BASIC_PAGES = ["/off", "/rescue", "/words"]
"""The stored pages that have no data, and stay after signing out."""
LOCK_ANOTHER_KEY = (
    """async () => void (await (await import(`${STATIC}/pin_lock.js`)).shut("shut ", "9999", { called: "Quin" }))"""
)
"""A script that leaves the key of another person, who has signed out."""
HAS_PIN = """async () => Boolean((await (await import(`${STATIC}/browser_storage.js`)).kept("device")).shut)"""
"""A script that returns whether the key in use has a PIN."""


def type_new_pin(place, pin=PIN):
    """Fill in both fields for a new PIN, on a page or in a part of it."""
    place.get_by_label("Choose a 4-digit PIN").fill(pin)
    place.get_by_label("The same PIN again").fill(pin)


def choose_pin(page, pin=PIN, button="Lock and sign out"):
    """Answer the dialog that asks for a new PIN, as after "Sign out" if the key has none yet."""
    dialog = page.get_by_role("dialog", name="Lock your key")
    type_new_pin(dialog, pin)
    dialog.get_by_role("button", name=button).click()


def enter_pin(page, pin=PIN):
    page.get_by_label("Your 4-digit PIN").fill(pin)
    page.get_by_role("button", name="It’s me").click()


def expect_locked(page):
    expect(page.get_by_role("heading", name="Who are you?")).to_be_visible()
