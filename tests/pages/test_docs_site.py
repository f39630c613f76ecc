"""Tests: the site that `make docs` builds has working links and a search, and needs no other host."""

import re
import threading
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import unquote, urljoin, urlsplit

import pytest
from playwright.sync_api import expect

from scripts import docs
from scripts.links import ROOT

# This needs no hall, so it can run beside the two long groups of page tests.
pytestmark = [pytest.mark.long, pytest.mark.slow, pytest.mark.xdist_group("site")]
_QUESTIONS = [line.split(" -> ") for line in Path(__file__).with_name("site_questions.txt").read_text().splitlines()]
"""What readers ask, each with a part of the address of the section that answers it."""
_LIST_CUT_OFF = "all => all.filter(one => one.scrollWidth > one.clientWidth + 1).map(one => one.innerText.slice(0, 60))"


def find_broken_links(folder):
    pages = {f"/{path.relative_to(folder)}": path.read_text() for path in folder.rglob("*.html")}
    anchors = {name: {"", *re.findall(r' id="([^"]+)"', html)} for name, html in pages.items()}
    for name, html in pages.items():
        for target in set(re.findall(r'<\w[^<>]* (?:href|src)="([^":]+)"', html)):
            url = urlsplit(unquote(urljoin(name, target)))
            file = re.sub("/$", "/index.html", url.path)
            if not (folder / file[1:]).is_file() or url.fragment not in anchors.get(file, {""}):
                yield name, target


@pytest.fixture
def address(tmp_path):
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(SimpleHTTPRequestHandler, directory=tmp_path)) as server:
        thread = threading.Thread(target=server.serve_forever)
        thread.start()
        yield f"http://127.0.0.1:{server.server_port}/"
        server.shutdown()
        thread.join()


def test_the_site_has_working_links_and_a_search(tmp_path, address, browser) -> None:
    docs.build(tmp_path)
    assert list(find_broken_links(tmp_path)) == []
    assert [path.name for path in tmp_path.rglob("*.html") if "did\N{KEY}" in path.read_text()] == []

    with browser.new_context() as context:
        page, foreign = context.new_page(), []
        page.route(
            lambda url: not url.startswith(address), lambda route: (foreign.append(route.request.url), route.abort())
        )
        page.goto(f"{address}docs/")
        # The button does nothing until Vue has taken over the page.
        page.wait_for_function("() => Boolean(document.querySelector('#app').__vue_app__)")
        expect(page.locator(".VPSidebar a:visible")).to_have_count(9)
        listed = page.locator(".VPSidebar a").evaluate_all("all => all.map(one => one.pathname)")
        pages = {f"/{path.relative_to(ROOT).with_suffix('.html')}" for path in ROOT.glob("docs/**/*.md")}
        assert pages - set(listed) == {"/docs/index.html"}
        assert len(listed) == len(set(listed))
        page.get_by_role("button", name="Search").click()
        for question, first in [
            ("How do I restore a backup?", "/docs/guides/"),
            ("ticket-expired", "/errors.html#ticket-expired"),
            ("MemberAnswer", "/json/.*#memberanswer"),
        ]:
            page.locator("#localsearch-input").fill(question)
            expect(page.locator("a.result").first).to_have_attribute("href", re.compile(first))
        page.get_by_title("Display detailed list").click()  # Without excerpts, the pages need not be loaded.
        for question, answer in _QUESTIONS:
            page.locator("#localsearch-input").clear()
            expect(page.locator("a.result")).to_have_count(0)
            page.locator("#localsearch-input").fill(question)
            among_three = page.locator(f'.results > li:nth-child(-n+3) > a[href*="{answer}"]')
            expect(among_three.first, question).to_be_attached()
        for name in "api", "api/ballots", "library":
            page.goto(f"{address}docs/reference/{name}.html")
            for width in 360, 1280:
                page.set_viewport_size({"width": width, "height": 700})
                assert page.locator("html, main :is(h3, p, li)").evaluate_all(_LIST_CUT_OFF) == []
    assert foreign == []
