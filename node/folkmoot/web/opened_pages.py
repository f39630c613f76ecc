"""The pages that a browser has opened lately, so that the home page shows news until someone reads it.

Only the browser stores them, so that the web server has no list of who reads what.
"""

import re
from collections.abc import Mapping
from hashlib import sha256
from typing import Final

_MINUTE_MS: Final = 60_000
_MAX_PAGES: Final = 60
"""The maximum number of pages in the cookie. It has the latest ones."""
_KEY_LENGTH: Final = 7
_ENTRY: Final = re.compile(rf"([0-9a-f]{{{_KEY_LENGTH}}})(?:-([0-9a-f]{{1,12}})|([0-9a-z]{{1,6}}))")
"""A key with a time in ms or, in older cookies, in minutes."""


def get_page_key(path: str) -> str:
    """Return a short hash of a page's path, which identifies the page in the cookie of recently opened pages.

    The query and the fragment are ignored.
    """
    return sha256(path.partition("#")[0].partition("?")[0].encode()).hexdigest()[:_KEY_LENGTH]


def parse_opened_pages(cookie: str) -> dict[str, int]:
    """Parse the cookie that lists a browser's recently opened pages.

    Return a dict that maps the hash of each page's path (`get_page_key`) to when it was last opened (ms).
    """
    entries = filter(None, map(_ENTRY.fullmatch, cookie.split(".")))
    return {entry[1]: int(entry[2], 16) if entry[2] else int(entry[3], 36) * _MINUTE_MS for entry in entries}


def get_forgotten_time(opened: Mapping[str, int]) -> int:
    """Return the time (ms) up to which a full cookie may have dropped pages. 0 if it is not full."""
    return min(opened.values()) if len(opened) >= _MAX_PAGES else 0


def format_opened_pages(opened: Mapping[str, int]) -> str:
    """Return the value of the cookie in which a browser remembers the pages that it opened recently.

    If there are too many pages, the latest are kept.

    opened: the hash of each page's path (`get_page_key`) -> when it was last opened (ms).
    """
    latest = sorted(opened.items(), key=lambda entry: entry[1])[-_MAX_PAGES:]
    return ".".join(f"{key}-{time:x}" for key, time in latest)
