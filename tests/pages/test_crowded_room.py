"""In a crowded room, a phone shows a vote, its result and a meeting's item before its turn, and its forms work."""

from collections.abc import Iterator
from contextlib import ExitStack, closing, contextmanager
from http.client import HTTPConnection
from pathlib import Path
from urllib.parse import urlsplit

import pytest
from playwright.sync_api import Browser, Page, Route, expect

from folkmoot.features.assembly.charter_messages import SUGGESTED_RULES, build_assembly_rules
from folkmoot_protocol.council.charter import ASSEMBLY_RULES, NEWEST_RULES
from folkmoot_protocol.ids import parse_operation_id
from tests.pages.halls import ADA, Phones, run_hall, wait_until_idle
from tests.pages.test_assembly_evening import ANA, BEN, CLEO, DOV, EVA, ITEMS, PhoneAssembly, paste_agenda
from tests.pages.valleys import press_button, run_commune
from tests.support.harness.clocks import use_clock
from tests.support.harness.repetitions import covered_by
from tests.support.pages.offline_phones import phone_with_worker, wait_until_cached
from tests.warm_moot import PreloadedMoot

pytestmark = [pytest.mark.long, pytest.mark.slow]
NO_TURNS = """{
  const listen = EventSource.prototype.addEventListener;
  EventSource.prototype.addEventListener = function (type, listener) {
    listen.call(this, type, (event) => (type === "changed" ? (window.takeTurn = () => listener(event)) : listener(event)));
  };
}"""
WATCH_PREVIEWS = """{
  const listen = EventSource.prototype.addEventListener;
  EventSource.prototype.addEventListener = function (type, listener) {
    listen.call(this, type, listener);
    if (type === "preview") listen.call(this, type, () => (window.hasPreview = true));
  };
  document.addEventListener("previewed", () => (window.fateAfterPreview ??= document.querySelector("#votes [data-fate]")?.dataset.fate));
}"""


@contextmanager
def crowd(page: Page) -> Iterator[None]:
    """Fill the queue with pages of this member that never reload."""
    address = urlsplit(page.url)
    cookie = "; ".join(f"{one['name']}={one['value']}" for one in page.context.cookies())
    path = page.locator("body").get_attribute("data-path")
    with ExitStack() as stack:
        for _ in range(200):
            connection = stack.enter_context(closing(HTTPConnection("127.0.0.1", address.port, timeout=60)))
            connection.request("GET", f"{path}/events?behind=true", headers={"host": address.netloc, "cookie": cookie})
            assert stack.enter_context(connection.getresponse()).status == 200
        yield


def open_without_turns(page: Page, address: str) -> list[str]:
    """Open a page that ignores its turns. Return a list that gets its further requests for itself."""
    page.add_init_script(NO_TURNS)
    with page.expect_response("**/events"):
        page.goto(address)
    wait_until_idle(page)
    reloads: list[str] = []
    page.on("request", lambda request: reloads.append(request.url) if request.url == address else None)
    return reloads


@covered_by("tests/unit/web/pages/test_previews.py::test_a_vote_and_its_result_are_rendered_once_for_each_language")
def test_moments_arrive_before_the_turn(browser: Browser, tmp_path: Path, warm_moot: PreloadedMoot) -> None:
    charter = {
        "rules": [NEWEST_RULES, ASSEMBLY_RULES],
        "assembly": build_assembly_rules(SUGGESTED_RULES["coop-de"]),
        "durations": {"notice": 0, "discussion": 0, "grace": 1},
    }
    with (
        use_clock(warm_moot.clock),
        run_commune(tmp_path, warm_moot, browser, "Mill House", ANA, BEN, CLEO, DOV, EVA, **charter) as house,
    ):
        ana = house.of(ANA)
        home = ana.url
        ana.goto(f"{home}/assembly/new")
        paste_agenda(ana, ITEMS[:3])
        begins = int(ana.locator("#day").input_value()) + int(ana.locator("#hour").input_value())
        press_button(ana, "Call the assembly")
        expect(ana.get_by_text("The server had the invitation on")).to_be_visible()
        evening = PhoneAssembly(house, warm_moot, ana.url)
        warm_moot.clock.reach(begins)
        ana.goto(evening.address)
        dov = house.of(DOV)
        cleo = house.of(CLEO)
        reloads = open_without_turns(dov, evening.address)
        eva = house.of(EVA)
        eva.add_init_script(WATCH_PREVIEWS)
        slow_script: list[Route] = []
        eva.route("**/previews.part*", lambda route: slow_script.append(route))
        open_without_turns(eva, evening.address)
        with crowd(ana):
            votes = evening.open(ana, 0)
            eva.wait_for_function("() => window.hasPreview")
            expect(dov.get_by_role("radio", name="Yes")).to_be_visible()
        assert reloads == []
        dov.context.set_offline(True)
        dov.get_by_role("radio", name="Yes").check()
        press_button(dov, "Vote")
        expect(dov.locator("#failed")).to_contain_text("Item 1 was not sent.")
        dov.context.set_offline(False)
        press_button(dov, "Vote")
        expect(dov.locator(".fate[data-fate=confirmed]")).to_be_visible()

        # Eva has voted by the time that her phone can show its first preview.
        eva.wait_for_function("() => Boolean(window.takeTurn)")
        eva.evaluate("takeTurn()")
        eva.get_by_role("radio", name="Yes").check()
        press_button(eva, "Vote")
        expect(eva.locator(".fate[data-fate=confirmed]")).to_be_visible()
        wait_until_idle(eva)
        slow_script[0].continue_()
        with crowd(ana):
            body = {"ballot": parse_operation_id(votes[0].ballot), "revision": 0, "choice": "yes"}
            evening.say(BEN, "ballot.cast", body, votes[0].ballot)
            eva.wait_for_function("() => window.fateAfterPreview !== undefined")
        assert eva.evaluate("fateAfterPreview") == "confirmed"
        evening.answer(votes, [ANA], "yes")
        ballot_reloads = open_without_turns(cleo, f"{home}/b/{votes[0].ballot}")
        with crowd(ana):
            evening.end(votes)
            expect(dov.locator("#head")).to_contain_text(ITEMS[0])
            expect(dov.get_by_role("radio")).to_have_count(0)
            expect(cleo.locator("#head")).to_have_attribute("data-stage", "previewed")
            expect(cleo.get_by_role("radio")).to_have_count(0)
        assert ballot_reloads == []
        cleo.wait_for_function("() => Boolean(window.takeTurn)")
        cleo.evaluate("takeTurn()")
        expect(cleo.get_by_text("More details")).to_be_visible()

        council = parse_operation_id(evening.council)
        house.hall.say(EVA, council, "proposal.open", {"title": 0, "text": 1}, ["A bench", "We buy a bench."])
        ana.goto(f"{home}/meet")
        ana.locator("form[data-act=meetNow] button").click()
        expect(ana.get_by_role("heading", name="You are chairing")).to_be_visible()
        reloads = open_without_turns(cleo, ana.url)
        press_button(cleo, "Yes")
        expect(cleo.get_by_role("button", name="Raise my hand")).to_be_visible()
        reloads.clear()
        with crowd(ana):
            press_button(ana, "A bench")
            expect(cleo.get_by_role("heading", name="Do you agree: A bench?")).to_be_visible()
            ana.get_by_text("Someone without a phone wants to speak").click()
            ana.get_by_label("Who?").select_option(label="Dov")
            press_button(ana, "Raise their hand")
            press_button(ana, "Next speaker: Dov")
            expect(cleo.locator("#tells")).to_have_text("Dov is speaking.")
        assert reloads == []
        press_button(cleo, "Yes, I agree")
        expect(cleo.get_by_text("You agree.")).to_be_visible()


def test_a_hall_that_stays_crowded_still_lets_phones_store_their_pages(browser: Browser, tmp_path: Path) -> None:
    with run_hall(tmp_path / "home") as hall, Phones(browser, hall.url) as phones, crowd(phones.of(ADA)):
        ben = phone_with_worker(phones)
        wait_until_cached(ben, f"{hall.path}/decided")
        assert ben.evaluate("(page) => caches.match(page).then(({ headers }) => headers.has('crowded'))", ben.url)
