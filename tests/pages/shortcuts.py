"""Skip the steps that a browser test is not about: the home page, and the phones of members who only write or read."""

import re
from html import unescape
from typing import Any

from playwright.sync_api import Page

from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from tests.pages.halls import Phones, RunningHall
from tests.pages.signatures import split_address
from tests.support.councils.small_councils import Person
from tests.support.pages.served_html import fetch_html


def sign_in_phone(phones: Phones, who: Person, **options: Any) -> Page:
    """Return a new phone that is signed in, but has not opened a page yet.

    options: as in `Phones.new`.
    """
    phone = phones.new(**options)
    phones.sign_in(phone, who)
    return phone


def open_phone(phones: Phones, who: Person, address: str, **options: Any) -> Page:
    """Return a new phone that is signed in, and shows the page at `address`."""
    phone = sign_in_phone(phones, who, **options)
    phone.goto(address)
    return phone


def sign_text_on(hall: RunningHall, who: Person, address: str, text: str, kind: str = "comment.write") -> str:
    """Sign a comment, a suggestion or a summary on what the page at `address` shows, and return its id."""
    council, item = split_address(address)
    body = {"on": parse_operation_id(item), "text": 0}
    return format_operation_id(hall.node.say(who, parse_operation_id(council), kind, body, [text], [item]))


def fetch_text(hall: RunningHall, who: Person, address: str) -> str:
    """Return the words of a page's main part as the server sends it, including folded and hidden ones."""
    main = fetch_html(hall, who, address).partition(">")[2].partition("</main>")[0]
    return " ".join(unescape(re.sub(r"<[^>]+>", "", main)).split())
