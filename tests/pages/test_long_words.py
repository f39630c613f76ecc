"""No page is wider than a phone, although every name, title and text has a long German compound.

The pages are found from the routes and by following links. A node in this process renders them, and the browser only
lays them out, without their scripts.
"""

import re
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from html import unescape
from unittest import mock

import pytest
import trio

from folkmoot.web.app import build_litestar_app
from folkmoot.web.static_files import load_static_text
from folkmoot_protocol.ids import format_operation_id
from tests.life import commune, stories
from tests.life.page_links import serve_pages
from tests.life.test_all_texts import STORY
from tests.life.test_every_route import list_routes
from tests.support.assemblies.assembly_pages import ROOF
from tests.support.assemblies.small_assemblies import ADA, BEN, MINUTE, AssemblyCouncil
from tests.support.councils import small_councils
from tests.support.federations import federations
from tests.support.harness.repetitions import covered_by
from tests.support.pages.page_client import open_pages
from tests.vectors.council_histories import cast_in_ballot

pytestmark = pytest.mark.long
WORD = "Wohnungsbaugenossenschaftsmitgliederversammlung"
PAGES_PER_KIND = 2
FIND_OVERFLOW = """(html) => {
  const parsed = new DOMParser().parseFromString(html, "text/html");
  document.body.replaceWith(parsed.body);
  const isCut = (part) => part !== document.body && (getComputedStyle(part).overflowX !== "visible" || isCut(part.parentElement));
  function find() {
    // A part with a fixed position does not widen the page, so each part is measured too.
    const outside = [...document.body.querySelectorAll("*")].filter((part) => part.getBoundingClientRect().right > innerWidth + 1 && part.checkVisibility() && !isCut(part.parentElement));
    if (outside.length) return outside.at(-1).outerHTML.slice(0, 150);
    return document.documentElement.scrollWidth > innerWidth ? "a word sticks out of its box" : "";
  }
  const folded = find();
  for (const fold of document.querySelectorAll("details")) Object.assign(fold, { name: "", open: true });
  return folded || find();
}"""


def add_word(create):
    """Return `create` with `WORD` added to its first argument, unless that is a file or structured data."""

    def create_with_word(text="Mill Lane", **options):
        is_plain = isinstance(text, str) and text[:1] not in "{[<"
        return create(f"{text} {WORD}" if is_plain else text, **options)

    return create_with_word


def build_councils():
    """Return a commune in a federation that has used each feature, and a council in the middle of its assembly."""
    with (
        mock.patch.object(small_councils, "attachment", add_word(small_councils.attachment)),
        mock.patch.object(commune, "attachment", add_word(commune.attachment)),
        mock.patch.object(commune, "small_charter", add_word(commune.small_charter)),
        mock.patch.object(commune, "found_parent", partial(federations.found_parent, name=WORD)),
        # A cached commune would lack the word, or pass it on to other tests.
        mock.patch.object(stories, "_pickle_new_commune", stories._pickle_new_commune.__wrapped__),
    ):
        c = stories.commune_after(f"{STORY}; Ada asks; Ada invite", above=True)
        for rule in ("approval/1", "schulze-winning/1", "majority-judgement/1"):
            question = {"rule": rule, "options": [WORD, f"Keine {WORD}"]}
            body = {"epoch": c.council.head.digest, "question": question, "deadline": c.world.clock + 9000 * MINUTE}
            c.world.say(c.people["Ada"].person, "ballot.open", {**body, "title": 0}, texts=(rule,))
        us = AssemblyCouncil()
        call = us.call(*[ROOF] * 3)
        us.reach(call)
        decided = us.open(call, 0)
        for who in (ADA, BEN):
            cast_in_ballot(us.world, decided, who, "yes")
        us.wait(5 * MINUTE)
        us.open(call, 1)
    return c, us


async def collect_pages(hall, who, todo, follows=True):
    """Return address -> HTML for the addresses `todo`, and for a few pages of each kind to which links lead."""
    pages = {}
    kinds = Counter()
    for address in todo:
        status, page = await hall.asks(who, f"/{address}", "de")
        if status == 200 and "<main" in page:
            pages[address] = page
        links = re.findall(r'href="(/c/[^"#]+)', page) if follows and address in pages else []
        for link in map(unescape, links):
            kind = re.sub(r"\w{50,}|\d+|=[^&]*", "", link)
            limit = 4 * PAGES_PER_KIND if kind.endswith(("/b/", "/p/", "/m/")) else PAGES_PER_KIND
            if link not in todo and kinds[kind] < (1 if "?" in link else limit):
                kinds[kind] += 1
                todo.append(link)
    return pages


async def render_pages(home):
    c, us = build_councils()
    routes = [path for method, path, _ in list_routes(build_litestar_app(secure=False)) if method == "GET"]
    plain = [path for path in routes if path.startswith("/c/") and path.count("{") == 1 and "events" not in path]
    own = format_operation_id(c.council.id)
    async with serve_pages(home / "commune", c) as hall:
        todo = [*(path.replace("{council:str}", own) for path in plain), f"/c/{own}/search?q={WORD}"]
        pages = await collect_pages(hall, c.people["Ben"].person, todo)
        for who in (c.people["Ben"].person, None):
            found = await collect_pages(hall, who, [path for path in routes if "{" not in path], follows=False)
            pages |= {f"{address} ({who and who.name})": page for address, page in found.items()}
    async with open_pages(home / "assembly", us.world) as hall:
        (call,) = us.world.council.ballot_box.assemblies.all
        address = f"/c/{format_operation_id(us.world.council.id)}/assembly/{format_operation_id(call)}"
        for part in ("", "/wall", "/minutes"):
            pages[address + part] = await hall.page(ADA, f"/{address}{part}", "de")
    return pages


@covered_by(
    "tests/pages/test_demo.py::test_demo_visitor_acts_as_nina_and_finds_an_amendment_and_a_talk",
    "tests/pages/test_main_pages.py::test_pages_are_accessible_at_every_width_in_both_colour_schemes",
)
def test_no_page_is_wider_than_a_phone(browser, tmp_path):
    with ThreadPoolExecutor() as threads:  # Playwright's event loop runs in this thread.
        pages = threads.submit(trio.run, render_pages, tmp_path).result()
    assert sum(WORD in page.partition("<main")[2] for page in pages.values()) > 80
    with browser.new_page(viewport={"width": 360, "height": 740}) as phone:
        phone.set_content(f'<!doctype html><html lang="de" dir="ltr"><style>{load_static_text("hall.css")}</style>')
        for planted in (f'<p style="white-space: nowrap">{WORD * 2}</p>', '<p style="position: fixed; width: 400px">a'):
            assert phone.evaluate(FIND_OVERFLOW, planted)
        found = {address: phone.evaluate(FIND_OVERFLOW, page) for address, page in pages.items()}
    assert {address: part for address, part in found.items() if part} == {}
