"""Browser tests of a federation's picture, and of the buttons that renew or recall its delegate."""

import time
from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, Page, expect

from folkmoot.formats.i18n.languages import list_languages, load_language
from folkmoot.web.components.federation.federation_picture import PictureCommune, UpperTier, draw_federation
from folkmoot.web.rendering import _build_environment
from folkmoot.web.static_files import get_static_path
from folkmoot_protocol.ids import format_operation_id
from tests.pages.halls import Phones, RunningHall, find_barriers, run_hall, wait_until_idle
from tests.support.federations.delegate_federations import DelegateFederation
from tests.support.federations.endorsing_federations import found_federation, found_named_commune
from tests.support.federations.federations import build_mandate
from tests.support.harness.repetitions import covered_by, repetitions

pytestmark = pytest.mark.long
DAY = 86_400_000
NAMES = ["Cedar", "Wohnungsbaugenossenschaftsverwaltung am Mühlenweg", "تعاونية سكان وادي الشمس", "MÜHLENHOF WUMMEWEG"]
NAMES += ["Saint-Étienne-du-Rouvray", "山田町内会連合会", "Mill Street", "Çamlıhemşin"]
LANGUAGES = sorted(list_languages(), key=lambda code: code != "ar")
"""Arabic comes first, for its direction."""
Site = tuple[RunningHall, DelegateFederation, str]

FIND_FAULTS = """() => [...document.querySelectorAll('svg.chart[role=img]')].flatMap((svg) => {
  // A line of text is a third higher than its letters.
  const boxes = [...svg.querySelectorAll('text, .badge')].map((one) => {
    const { left, right, top, bottom } = one.getBoundingClientRect(), middle = (top + bottom) / 2;
    const half = one.matches('text') ? parseFloat(getComputedStyle(one).fontSize) * svg.getScreenCTM().a / 2 : middle - top;
    return { name: one.textContent || 'computer', left, right, top: middle - half, bottom: middle + half, isCentred: one.matches('[text-anchor=middle]') };
  });
  const discs = [...svg.querySelectorAll(':scope > circle')].map((one) => one.getBoundingClientRect());
  const holds = (a, b) => a.left <= b.left && b.right <= a.right && a.top <= b.top && b.bottom <= a.bottom;
  const meet = (a, b) => Math.min(a.right - b.left, b.right - a.left, a.bottom - b.top, b.bottom - a.top) > 1;
  const frame = svg.getBoundingClientRect(), page = { left: 0, right: innerWidth, top: frame.top, bottom: frame.bottom };
  return boxes.flatMap((box, index) => [
    ...((box.isCentred ? discs : [page]).some((room) => holds(room, box)) ? [] : [`${box.name} sticks out`]),
    ...boxes.slice(index + 1).filter((other) => meet(box, other)).map((other) => `${box.name} covers ${other.name}`),
  ]).map((fault) => `${svg.ariaLabel}: ${fault}`);
}).concat(document.documentElement.scrollWidth > innerWidth ? ['scrolls sideways'] : [])"""


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Site]:
    """Run Cedar, one of six communes in a federation that is part of a larger one. Its delegate's term ends soon."""
    valley = DelegateFederation(*NAMES[:6], named=True)
    top = found_federation(found_named_commune("Coast", 2), valley, name="Riverland")
    cedar, now = valley.below[0], time.time_ns() // 1_000_000
    cedar.world.clock = valley.world.clock = now - DAY
    cedar.decide(build_mandate(cedar.world, valley.world, *cedar.people, since=now - 80 * DAY, until=now + 10 * DAY))
    valley.bring(0)
    ferry = valley.open_vote()
    valley.vote(0, ferry, "yes")
    valley.answer(0, ferry, "no")
    with run_hall(tmp_path_factory.mktemp("cedar") / "home", others=[cedar.world, valley.world, top.world]) as hall:
        yield hall, valley, f"{hall.place(cedar.world)}/federation/{format_operation_id(valley.id)}"


def render_pictures(code: str) -> Iterator[str]:
    """Yield pictures of several sizes in this language, with long names, in two tiers and in three."""
    language = load_language(code)
    template = _build_environment(language).from_string(
        '{% from "federation_picture.html" import picture with context %}{{ picture(it, words) }}'
    )
    communes = [
        PictureCommune(
            f"{NAMES[n % 8]}{'' if n < 8 else n}",
            (24, 3, 1200)[n % 3],
            not n,
            n % 4 == 1,
            n != 1,
            "off" if n % 2 else "on",
        )
        for n in range(25)
    ]
    for count in (2, 4, 5, 6, 7, 25):
        for upper in (None, UpperTier(NAMES[4], 123_456, communes[1:count])):
            picture = draw_federation(NAMES[count % 8], communes[:count], language, "Maximiliane Weber", upper)
            yield template.render(it=picture, words=f"{count} communes")


def open_pictures(phone: Page, hall: RunningHall, code: str) -> None:
    """Open a page that has only those pictures, and the hall's styles."""
    page = f"""<!doctype html><html lang="{code}" dir="{load_language(code).direction}"><meta charset="utf-8">
        <link rel="icon" href="data:,"><link rel="stylesheet" href="{get_static_path()}/hall.css">
        <main class="snug">{"".join(render_pictures(code))}</main>"""
    phone.route("**/pictures", lambda route: route.fulfill(body=page, content_type="text/html"))
    phone.goto(f"{hall.url}/pictures")


@pytest.mark.parametrize("codes", repetitions([LANGUAGES[:1], LANGUAGES[1:]], quick=0, long=1), ids="-".join)
def test_labels_neither_overlap_nor_stick_out(browser: Browser, site: Site, codes: list[str]) -> None:
    hall, valley, address = site
    with Phones(browser, hall.url, copies=0) as phones:
        phone = phones.of(valley.below[0].people[1], council="Cedar")
        for code in codes:
            phone.set_extra_http_headers({"accept-language": code})
            for page in ("/delegate", ""):
                phone.goto(address + page)
                expect(phone.locator("html")).to_have_attribute("lang", code)
                phone.evaluate("document.querySelectorAll('main details').forEach((one) => { one.open = true })")
                assert phone.evaluate(FIND_FAULTS) == [], code
                if code == "ar" and not page:  # The demo has this page, but not from right to left or with three tiers.
                    assert find_barriers(phone) == []
        phone.locator("#glance a", has_text="Riverland").click()
        expect(phone.locator("#glance").get_by_text("Coast", exact=True)).to_be_visible()
        assert find_barriers(phone) == []
        for code in sorted({*codes, "de"}):  # German has the longest words.
            open_pictures(phone, hall, code)
            expect(phone.locator("svg.chart")).to_have_count(12)
            assert phone.evaluate(FIND_FAULTS) == [], code


@covered_by(
    "tests/unit/web/pages/test_federation.py::test_ballot_renews_or_recalls_and_the_seat_keeps_a_voice",
    "tests/unit/web/pages/test_federation.py::test_only_the_sitting_delegate_reuses_her_consent",
    "tests/unit/web/pages/test_recalls.py::test_members_who_opened_votes_while_apart_are_led_to_one",
    "tests/unit/web/pages/test_federation.py::test_communes_instruct_in_a_vote_that_fills_a_role_or_committee",
    "tests/pages/test_translated_pages.py::test_translated_forms_about_a_parent_council_sign",
)
def test_delegate_asks_for_another_term_without_her_words_and_faces_a_recall(browser: Browser, site: Site) -> None:
    hall, valley, address = site
    with Phones(browser, hall.url, copies=0) as phones:
        delegate, member = (phones.of(who, council="Cedar") for who in valley.below[0].people)
        for button, outcome in (
            ("Put it to a vote", "Another term for Cedar 1 in The valley?"),
            ("Ask the others", "Now it is up to the others."),
        ):
            delegate.goto(f"{address}/delegate")
            delegate.get_by_text("I’d like to keep representing us").click()
            delegate.get_by_role("button", name=button).click()
            expect(delegate.get_by_role("heading", name=outcome)).to_be_visible()

        # Her page is older than the member's vote, and her press goes to that vote instead of opening a second one.
        delegate.goto(f"{address}/delegate")
        delegate.get_by_text("Step down", exact=True).click()
        member.goto(f"{address}/delegate")
        member.get_by_text("Propose to recall Cedar 1").click()
        member.get_by_role("button", name="Start a vote").click()
        member.wait_for_url("**/b/*")
        delegate.locator("[data-act=recall] [value=vote]").click()
        for phone in (member, delegate):
            phone.wait_for_url("**/b/*")
            expect(phone.get_by_role("heading", name="Recall Cedar 1 from The valley?")).to_be_visible()
        assert member.url == delegate.url
        for phone in (member, delegate):
            phone.goto(f"{address}/delegate")
            expect(phone.locator("[data-act=recall]")).to_contain_text("You have voted yes.")


@covered_by(
    "tests/unit/web/pages/test_federation_margin.py::test_delegates_suspend_restore_and_remove_a_quiet_seat_and_allow_more_time",
    "tests/unit/web/pages/test_rules.py::test_a_delegate_names_a_reviewer_and_members_read_it",
    "tests/pages/test_rule_form.py::test_a_rule_is_proposed_only_with_its_difference_on_the_screen",
    "tests/pages/test_shown_motions.py::test_honest_motions_are_signed",
)
def test_margin_page_signs_a_pause_and_more_time(browser: Browser, site: Site) -> None:
    hall, valley, _ = site
    with Phones(browser, hall.url, copies=0) as phones:
        phone = phones.of(valley.people[0])
        for fold, button in (("#seats", "Propose a pause for Cedar"), ("#time", "Propose 14 days")):
            phone.goto(f"{hall.place(valley.world)}/federation/{format_operation_id(valley.id)}/margin")
            phone.locator(f"{fold} summary").click()
            assert find_barriers(phone) == []
            phone.get_by_role("button", name=button).click()
            phone.wait_for_url("**/m/*")

        # The rules' form previews what a reviewer would change.
        phone.goto(f"{hall.place(valley.world)}/rules/change?rule=check.council")
        wait_until_idle(phone)
        phone.get_by_role("radio", name="Cedar").check()
        expect(phone.locator("#outcome")).to_contain_text("A text waits until")
        assert find_barriers(phone) == []
