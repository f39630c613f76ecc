"""Test of the accessibility check that page tests use: its cache of readable text styles hides no fault."""

import pytest

from tests.pages.halls import Phones, find_barriers

PAGE = """<!doctype html><html lang="en"><title>A page</title><main><h1>A page</h1>
<p>To be read</p><p style="color: #999">Too pale</p><div style="background: #666"><p>Too dark</p></div><input></main>"""


@pytest.mark.long
def test_low_contrast_is_reported_every_time(phones: Phones) -> None:
    phone = phones.new()
    for _ in range(2):
        phone.set_content(PAGE)
        missing, *pale = find_barriers(phone)
        assert missing.startswith("label: input")
        assert pale == ["color-contrast: p:nth-child(3), div > p"]
