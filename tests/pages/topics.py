"""Find a topic on a phone."""

from tests.pages.halls import expect
from tests.pages.tabs import open_tab


def find_topic(phone, title):
    """Open "Topics" and return the rows with a title. In a shared hall, old ones follow those of other tests."""
    open_tab(phone, "Topics")
    row = phone.locator(".topics a").filter(has=phone.get_by_text(title, exact=True))
    more = phone.get_by_role("link", name="Show more")
    expect(row.or_(more).first).to_be_visible()
    while not row.count():
        phone.goto(more.evaluate("(link) => link.href"))
    return row
