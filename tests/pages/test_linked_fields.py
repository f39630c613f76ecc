"""A field shows the whole text that a link puts into it."""

from urllib.parse import urlencode

import pytest
from playwright.sync_api import expect

from tests.pages.halls import BEN
from tests.pages.shortcuts import open_phone

pytestmark = pytest.mark.slow
LONG = "Flowers for the yard, for the stairs and for the kitchen, and all spending"
IS_CUT = "(field) => field.scrollHeight > field.clientHeight + 4"


def test_only_a_remit_from_a_link_grows(hall, phones):
    remit = "Flowers." + "\n" * 9 + "And all spending."
    ben = phones.of(BEN)
    ben.goto(f"{hall.path}/committee?{urlencode({'how': 'affected', 'remit': remit})}")
    assert not ben.locator("#remit").evaluate(IS_CUT)
    ben.goto(f"{hall.path}/committee")
    expect(ben.locator("#remit")).to_have_css("field-sizing", "fixed")


@pytest.mark.parametrize(("page", "name"), [("committee", "called"), ("hours", "what")])
def test_a_line_is_repeated_while_it_does_not_fit(hall, phones, page, name):
    ben = open_phone(phones, BEN, f"{hall.path}/{page}?{urlencode({name: LONG})}")
    if page == "hours":
        ben.locator("label:has([name=did])").first.click()
    whole = ben.locator("[data-full-text]")
    assert LONG in whole.evaluate("(box) => getComputedStyle(box, '::after').content")
    ben.locator(f"#{name}").fill("Flowers")
    expect(whole).to_have_count(0)
