"""Tests of a council's first evening: it is founded in a browser on the node's computer, and others join."""

import re
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page, Route, expect

from folkmoot.engine.home.recovery_words import words_to_seed
from tests.pages.halls import BROKEN, Phones, drop_response, find_barriers, intercept_next
from tests.pages.tabs import open_tab
from tests.support.councils.small_councils import Person
from tests.support.files.recovery_words import reveals_key
from tests.support.harness.repetitions import covered_by
from tests.support.pages.local_browser import Browser as Here
from tests.support.pages.local_browser import run_empty_node
from tests.warm_moot import PreloadedMoot

pytestmark = pytest.mark.long
ANA = Person("Ana")
_PRIVATE_WINDOW = "navigator.storage.getDirectory = () => Promise.reject(new DOMException('', 'SecurityError'))"
"""A script that raises the error with which Firefox refuses storage in a private window."""


@contextmanager
def open_browsers(browser: Browser, home: Path, moot: PreloadedMoot) -> Iterator[Phones]:
    """Run a node without any council, and open browsers on its computer."""
    with run_empty_node(home, warm=moot) as (_, here), Phones(browser, f"http://localhost:{here.port}") as phones:
        yield phones


@pytest.fixture
def evening(browser: Browser, tmp_path: Path, real_time_moot: PreloadedMoot) -> Iterator[Phones]:
    """Browsers on a computer whose node has no council yet."""
    with open_browsers(browser, tmp_path / "hall", real_time_moot) as phones:
        yield phones


def submit_founding_form(page: Page, name: str) -> None:
    """Fill in the form that founds a council, with `name` as the founder, and press "Start"."""
    page.get_by_label("Council’s name").fill("Mill Street")
    page.get_by_label("How many people?").fill("3")
    page.locator("#begin").get_by_label("Your name").fill(name)
    page.get_by_role("button", name="Start", exact=True).click()


def abort_request(route: Route) -> None:
    """Break a phone's connection before the council's web server receives anything of its request."""
    route.abort()


def test_a_founders_browser_sends_no_secret_key(evening: Phones) -> None:
    ana, requests = evening.new(), []
    ana.on("request", lambda request: requests.append(request))
    ana.goto(evening.url)
    submit_founding_form(ana, "Ana")
    words = ana.locator("#words li")
    expect(words).to_have_count(24)
    seed = words_to_seed(" ".join(words.all_inner_texts()))
    assert any(request.post_data_buffer for request in requests if "/begin?" in request.url)
    assert not reveals_key(b"".join(one.url.encode() + (one.post_data_buffer or b"") for one in requests), seed)
    is_extractable = """async () => {
      const { kept } = await import(STATIC + '/browser_storage.js');
      return (await kept('device')).secret.extractable;
    }"""
    assert ana.evaluate(is_extractable) is False


@covered_by(
    "tests/unit/web/admin/test_first_council.py::test_a_person_at_the_computer_founds_its_only_council",
    "tests/unit/web/admin/test_first_council.py::test_the_founder_signs_the_rules_that_the_page_shows",
    "tests/unit/web/admin/test_first_council.py::test_a_newcomer_is_told_of_a_quorum_of_one",
    "tests/unit/web/admin/test_start_over.py::test_starting_over_keeps_the_old_home_and_creates_new_node_keys",
    "tests/pages/test_first_council.py::test_a_founders_browser_sends_no_secret_key",
    "tests/pages/test_first_council.py::test_second_computer_joins_with_an_invitation",
    "tests/pages/test_sign_in.py::test_new_member_joins_with_an_invitation",
)
def test_a_council_is_founded_despite_mishaps_and_invites_two_neighbours(evening: Phones) -> None:
    private = evening.new()
    private.add_init_script(_PRIVATE_WINDOW)
    private.goto(evening.url)
    submit_founding_form(private, "Ana")
    expect(private.get_by_text("This is a private window, which saves nothing.")).to_be_visible()
    private.close()

    late = evening.new()
    late.goto(evening.url)
    intercept_next(late, "**/begin?*", abort_request)
    submit_founding_form(late, "Dan")
    expect(late.get_by_text(BROKEN)).to_be_visible()

    ana = evening.new()
    ana.goto(evening.url)
    submit_founding_form(ana, "Anna")  # a typo
    expect(ana.locator("#words li")).to_have_count(24)
    ana.goto(f"{evening.url}/keeper")
    assert find_barriers(ana) == []
    ana.locator("#anew > summary").click()
    ana.get_by_role("button", name="Start again").click()
    ana.get_by_label("How many people?").fill("12")
    expect(ana.get_by_text("You can decide once 6 people have joined.")).to_be_visible()
    expect(ana.locator("#voters-decide :checked")).to_have_count(0)
    expect(ana.locator("#voters-decide input:invalid")).to_have_count(2)
    expect(ana.get_by_text("joining a federation or changing these rules takes a yes from most")).to_be_visible()
    expect(ana.get_by_label("If only 3 of 12 vote")).to_be_visible()
    expect(ana.locator("#rules .rule:visible")).to_have_text(["Votes can be secret.", "Assemblies cannot decide."])
    ana.get_by_label("Co-op").check()
    expect(ana.get_by_text("An item counts if half take part.")).to_be_visible()
    ana.get_by_label("Country").select_option(label="Germany")
    expect(ana.locator("#rules b:visible")).to_contain_text("An item counts however few take part.")
    assert find_barriers(ana) == []
    intercept_next(ana, "**/begin?*", drop_response)
    submit_founding_form(ana, "Ana")
    expect(ana.get_by_text("Someone already uses this browser.")).to_be_visible()  # It could be another founder.
    ana.get_by_role("button", name="Start", exact=True).click()
    expect(ana.get_by_text(BROKEN)).to_be_visible()
    server_error = {"rule": "fault", "message": "Something went wrong on the server."}
    intercept_next(ana, "**/session", lambda route: route.fulfill(status=500, json=server_error))
    ana.get_by_role("button", name="Start", exact=True).click()
    expect(ana.get_by_text("Something went wrong on the server.")).to_be_visible()
    ana.get_by_role("button", name="Start", exact=True).click()
    words = ana.locator("#words li")
    expect(words).to_have_count(24)

    # Ana adds her phone with her recovery words. As the only member, she confirms it herself.
    own = evening.new()
    own.goto(f"{evening.url}/phone")
    own.get_by_label("Your 24 recovery words").fill(" ".join(words.all_inner_texts()))
    own.get_by_role("button", name="It’s me").click()
    expect(own.get_by_text("Now confirm it on the computer where you started.")).to_be_visible()
    other = ana.context.new_page()
    other.goto(evening.url)
    other.get_by_role("button", name="Yes, confirm it").click()
    expect(own.get_by_role("navigation", name="Mill Street")).to_be_visible()
    other.close()
    own.close()

    # Dan tries again, but meanwhile another browser has founded the council.
    late.get_by_role("button", name="Start", exact=True).click()
    expect(late.get_by_text("There is already a council here: Mill Street.")).to_be_visible()
    late.reload()
    expect(late.get_by_role("heading", name="This page is for members.")).to_be_visible()
    expect(late.locator("#letter button")).to_be_enabled()
    expect(late.locator("#asked")).to_be_empty()
    # He cannot know that his founding never arrived: the server may have been emptied since.
    assert {"device", "words"} <= set(
        late.evaluate("import(STATIC + '/browser_storage.js').then(({ names }) => names())")
    )

    asked = re.search(r"what is word (\d+)\?", ana.locator("#paper").inner_text())
    assert asked
    ana.get_by_label("what is word").fill(words.nth(int(asked[1]) - 1).inner_text())
    ana.get_by_role("button", name="Yes, I have").click()
    expect(ana.get_by_text("What you write here is stored only on this computer.")).to_be_visible()
    ana.get_by_role("link", name="Create an invitation").click()
    expect(ana.get_by_label("For how many people?")).to_have_value("2")
    ana.get_by_role("button", name="Create an invitation").click()
    expect(ana.get_by_text("2 people can ask to join on this computer with its code")).to_be_visible()
    digits = re.sub(r"\D", "", ana.locator("#digits").inner_text())
    ana.close()

    for name in ("Ben", "Cleo"):
        phone = evening.new()
        phone.goto(f"{evening.url}/open#{digits}")
        expect(phone.get_by_text("2 people can ask to join with this invitation.")).to_be_visible()
        expect(phone.locator("#join b")).to_contain_text("however few take part. Even one member alone")
        phone.get_by_label("Your name").fill(name)
        phone.get_by_role("button", name="Ask to join").click()
        expect(phone.locator("#words li")).to_have_count(24)
        phone.close()
    late.goto(f"{evening.url}/open#{digits}")
    expect(late.get_by_text("As many people have asked to join with this invitation as it allows.")).to_be_visible()


def test_second_computer_joins_with_an_invitation(
    evening: Phones, browser: Browser, tmp_path: Path, real_time_moot: PreloadedMoot
) -> None:
    evening.copies = 0
    assert Here(int(evening.url.rpartition(":")[2])).begins(ANA).status == 200
    ana = evening.of(ANA, council="Mill Street")
    ana.get_by_role("link", name="Create an invitation").click()
    ana.get_by_label("For how many people?").fill("1")
    ana.get_by_role("button", name="Create an invitation").click()
    ana.get_by_text("For a computer that will keep a copy").click()
    invitation = ana.locator("#invitation").inner_text()
    assert find_barriers(ana) == []
    with open_browsers(browser, tmp_path / "mill", real_time_moot) as mill:
        ben = mill.new()
        ben.goto(mill.url)
        ben.get_by_role("link", name="Join or restore").click()
        ben.get_by_text("I have an invitation").click()
        form = ben.locator("#join")
        form.get_by_label("Your name").fill("Ben")
        form.get_by_label("The invitation").fill(invitation[:-9])
        form.get_by_role("button", name="Ask to join").click()
        expect(form.get_by_text("or part of it is missing")).to_be_visible()
        assert find_barriers(ben) == []
        form.get_by_label("The invitation").fill(f" {invitation}\n")
        intercept_next(ben, "**/begin/join", drop_response)
        form.get_by_role("button", name="Ask to join").click()
        expect(form.get_by_text(BROKEN)).to_be_visible()
        form.get_by_role("button", name="Ask to join").click()
        expect(ben.locator("#words li")).to_have_count(24)
        ben.goto(mill.url)
        expect(ben.get_by_text("The members have been asked.")).to_be_visible()
        expect(ben.get_by_role("button", name="Start", exact=True)).to_have_count(0)
        assert find_barriers(ben) == []
        open_tab(ana, "Us")
        ana.locator("#guests").get_by_role("button", name="Yes").click()
        expect(ben.get_by_role("navigation", name="Mill Street")).to_be_visible()
