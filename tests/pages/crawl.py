"""Follow a member's links to each kind of page, and report what no page may have."""

import re
from collections import deque
from urllib.parse import parse_qsl, urlsplit

from playwright.sync_api import Error

from tests.pages.halls import load_axe, run_axe, wait_until_idle

RAW_DATA = re.compile(
    r"bafy\w{6}|z6Mk\w{4}|12D3Koo\w|did:key|\b[0-9a-f]{16,}"  # ids and keys
    r"|\[[\[\d'\"]|\{['\"]|(?<!@)\b[a-z]+_[a-z_]+\b|%\(\w+\)s|\{\w+\}"  # lists, names of fields, and placeholders
    r"|\b\d{3,}00\b|\b\d{3,} seconds"
)
_READ_SENTENCES = """() => {
  for (const fold of document.querySelectorAll("main details")) fold.open = true;
  for (const code of document.querySelectorAll("samp, code, pre, .address, .said")) code.remove();
  return document.body.innerText;
}"""
_LIST_LINKS = """() => [...document.querySelectorAll("a[href]:not([download])")]
  .filter((link) => link.origin === location.origin).map((link) => link.href.split("#")[0])"""
_FETCH = "(at) => fetch(at).then((reply) => reply.status)"
_REPLACED = re.compile("Execution context was destroyed|axe is not defined|Failed to fetch")
_ONLY_FETCHED = re.compile(r"/contents/\d+$|^/words$")
"""Attached files, and a page whose script leads back to the home page unless the phone stores recovery words."""
_PAGES_PER_SUBJECT = 3
"""Votes, proposals and the like look different in each state."""


def _get_kind(address):
    parts = urlsplit(address)
    query = [(name, value if re.fullmatch(r"[a-z-]{1,20}", value) else "") for name, value in parse_qsl(parts.query)]
    return re.sub(r"[\w:]{25,}|\d+", "*", parts.path), *query


def crawl(phone):
    """Start at the phone's page, 320 px wide. Return the addresses that were opened, each with a list of its faults."""
    phone.set_viewport_size({"width": 320, "height": 640})
    # Chromium compiles such a script only once, but one that `find_barriers` evaluates again on each page.
    phone.add_init_script(f"self.loadAxe = () => {{ {load_axe()}\n }}")
    waiting, seen, faults = deque([phone.url.partition("#")[0]]), {}, {}
    while waiting:
        address = waiting.popleft()
        alike = seen.setdefault(kind := _get_kind(address), set())
        if address in alike or len(alike) == (_PAGES_PER_SUBJECT if re.search(r"/[bmp]/\*$", kind[0]) else 1):
            continue
        alike.add(address)
        is_opened = not _ONLY_FETCHED.search(urlsplit(address).path)
        status = phone.goto(address).status if is_opened else _repeat_if_replaced(_fetch, phone, address)
        faults[address] = [] if status == 200 else [f"status {status}"]
        if is_opened and status == 200:
            faults[address], links = _repeat_if_replaced(_inspect, phone)
            waiting += links
    return faults


def _repeat_if_replaced(step, phone, *args):
    """Run a step, and again if its page is replaced meanwhile. Pages reload by themselves, as when a vote ends."""
    try:
        return step(phone, *args)
    except Error as error:
        if not _REPLACED.search(error.message):
            raise
    wait_until_idle(phone)
    return step(phone, *args)


def _fetch(phone, address):
    """Return the status of an address."""
    return phone.evaluate(_FETCH, address)


def _inspect(phone):
    """Return the faults of the phone's page, and its links.

    `goto` has waited for its start. Another wait would load Playwright's large script for locators into each page.
    """
    phone.evaluate("loadAxe()")
    faults = run_axe(phone)
    links = phone.evaluate(_LIST_LINKS)
    if phone.evaluate("document.documentElement.scrollWidth > 320"):
        faults.append("too wide")
    faults += [line for line in phone.evaluate(_READ_SENTENCES).splitlines() if RAW_DATA.search(line)]
    return faults, links
