"""Go to one of the five main pages on a phone, to the settings, or to a screen behind their rows."""

from tests.pages.halls import expect


def open_tab(phone, name):
    """Press a tab such as "Us". On a page below the tabs, first go back with its arrow."""
    _press_in_frame(phone, phone.locator("nav.places").get_by_role("link", name=name, exact=True))


def find_row(phone, title):
    """Return the link of the row with this title, whatever else it says."""
    return phone.locator("main a.voice").filter(has=phone.locator("strong").get_by_text(title, exact=True))


def press_row(phone, *titles):
    """Press a row on each of several screens."""
    for title in titles:
        find_row(phone, title).first.click()


def open_us_row(phone, *titles):
    """Press "Us", and then rows such as "Tools" and "Rota"."""
    open_tab(phone, "Us")
    press_row(phone, *titles)


def open_settings(phone, *titles):
    """Press the reader's name, and then rows such as "Notifications"."""
    _press_in_frame(phone, phone.locator("a.me:visible"))
    press_row(phone, *titles)


def _press_in_frame(phone, tab):
    back = phone.locator("#bar > a.turned")
    for _ in range(4):
        expect(tab.or_(back).first).to_be_visible()
        if tab.is_visible():
            break
        phone.goto(phone.evaluate("document.querySelector('#bar > a.turned').href"))
    tab.click()
