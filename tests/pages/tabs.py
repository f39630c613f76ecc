"""Go to one of the five main pages on a phone."""

from tests.pages.halls import expect


def open_tab(phone, name):
    """Press a tab such as "Us". On a page below the tabs, first go back with its arrow."""
    tab = phone.locator("nav.places").get_by_role("link", name=name, exact=True)
    back = phone.locator("#bar > a.turned")
    for _ in range(4):
        expect(tab.or_(back).first).to_be_visible()
        if tab.is_visible():
            break
        phone.goto(back.evaluate("(link) => link.href"))
    tab.click()
