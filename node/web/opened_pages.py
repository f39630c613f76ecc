"""The pages that a browser has opened lately, so that the home page shows news until someone reads it.

Only the browser stores them, so that the web server has no list of who reads what.
"""

from collections.abc import Mapping
from hashlib import sha256
from typing import Final

_MINUTE_MS: Final = 60_000
_MAX_PAGES: Final = 60
"""The maximum number of pages in the cookie. It has the latest ones."""
_KEY_LENGTH: Final = 7


def get_page_key(path: str) -> str:
    """Return a short hash of a page's path, which identifies the page in the cookie of recently opened pages.

    The query and the fragment are ignored.
    """
    return sha256(path.partition("#")[0].partition("?")[0].encode()).hexdigest()[:_KEY_LENGTH]


def parse_opened_pages(cookie: str) -> dict[str, int]:
    """Parse the cookie that lists a browser's recently opened pages.

    Return a dict that maps the hash of each page's path (`get_page_key`) to when it was last opened (ms).
    """
    opened = dict[str, int]()
    for entry in cookie.split("."):
        key, minute = entry[:_KEY_LENGTH], entry[_KEY_LENGTH:]
        if minute.isascii() and minute.isalnum():
            try:
                opened[key] = int(minute, 36) * _MINUTE_MS
            except ValueError:
                continue
    return opened


def format_opened_pages(opened: Mapping[str, int]) -> str:
    """Return the value of the cookie in which a browser remembers the pages that it opened recently.

    If there are too many pages, the latest are kept.

    opened: the hash of each page's path (`get_page_key`) -> when it was last opened (ms).
    """
    latest = sorted(opened.items(), key=lambda entry: entry[1])[-_MAX_PAGES:]
    return ".".join(f"{key}{_to_base_36(time // _MINUTE_MS)}" for key, time in latest)


def _to_base_36(number: int) -> str:
    digits = ""
    while number:
        number, rest = divmod(number, 36)
        digits = "0123456789abcdefghijklmnopqrstuvwxyz"[rest] + digits
    return digits or "0"
