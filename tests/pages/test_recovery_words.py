"""Test of typing the 24 recovery words: the page accepts what the terminal accepts, and names a wrong word."""

import re

import pytest
from playwright.sync_api import expect

from folkmoot.engine.home.recovery_words import seed_to_words
from tests.pages.halls import BEN, Phones, RunningHall, find_barriers
from tests.support.files.recovery_words import RIGHT, SEED, WRONG

_PARSE_WORDS = """async (texts) => {
  const { seedOf } = await import(STATIC + '/recovery_words.js');
  return Promise.all(texts.map((text) => seedOf(text).then((seed) => [...seed], (why) => why.message)));
}"""

PAGE_WORDING = {
    "words 1 and 2 swapped": "words 1 and 2 the wrong way round",
    "Most of these words are not in any list": "Most of these words are not on the word list",
    "enter the English words": "type the original English words",
}
"""Parts of error messages about recovery words that differ: the terminal's wording -> that of the page."""


@pytest.mark.long
def test_page_accepts_the_same_recovery_words_as_the_terminal(phones: Phones, hall: RunningHall) -> None:
    phone = phones.new()
    phone.goto(f"{hall.url}/phone")
    seeds = phone.evaluate(_PARSE_WORDS, list(RIGHT.values()))
    assert [name for name, seed in zip(RIGHT, seeds, strict=True) if seed != list(SEED)] == []
    field, button = phone.get_by_label("Your 24 recovery words"), phone.get_by_role("button", name="It’s me")
    expect(field).to_have_attribute("autocorrect", "off")
    for typed, expected in WRONG.items():
        field.fill(typed)
        button.click()
        for part in expected:
            expect(phone.locator("#said")).to_contain_text(
                re.compile(re.escape(PAGE_WORDING.get(part, part)), re.IGNORECASE)
            )
    assert find_barriers(phone) == []
    field.fill(seed_to_words(BEN.seed, "french").upper())
    button.click()
    expect(phone.get_by_text("Now a member has to confirm it.")).to_be_visible()
