"""A delegate takes each step of a plan on her phone, and takes up a text on a subject."""

import time
from collections.abc import Iterator

import pytest
from playwright.sync_api import Browser, expect

from folkmoot_protocol.ids import format_operation_id
from tests.pages.editor import sign_text
from tests.pages.halls import find_barriers, open_pending_item
from tests.pages.valleys import LEA, Commune, follow_links, press_button, run_hall
from tests.support.federations.towers import DAY, build_tower
from tests.support.harness.repetitions import covered_by
from tests.support.pages.phone_keys import KEEP
from tests.warm_moot import PreloadedMoot

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def mill(
    browser: Browser, tmp_path_factory: pytest.TempPathFactory, real_time_moot: PreloadedMoot
) -> Iterator[Commune]:
    """A commune that has handed roads over to District, where Lea is its delegate."""
    commune, district = build_tower(2, "Lea", "Max", "Uma", start=time.time_ns() // 1_000_000 - DAY)
    commune.decide({"kind": "hand-up", "parent": district.id, "matter": "roads", "handed": True})
    district.bring(0)
    with run_hall(tmp_path_factory.mktemp("plans"), real_time_moot, browser, commune.world, district.world) as running:
        running.phones.copies = 0
        running.of(LEA).evaluate(KEEP, [f"above {format_operation_id(district.id)}", list(LEA.device_seed(5))])
        yield running


def test_a_plan_is_passed_down_answered_and_proposed(mill: Commune) -> None:
    lea = mill.open(LEA, "/plans/new", "District")
    lea.get_by_label("What is it about?").fill("Care in March")
    lea.get_by_label("What should we plan?").fill("1. Care (hours)\n2. Meals")
    press_button(lea, "Start a plan")
    lea.wait_for_url("**/plans/bafy*")
    address = lea.url

    open_pending_item(mill.open(LEA), "District is making a plan")
    press_button(lea, "Ask our members")
    expect(lea.get_by_text("All members can read your figures.")).to_be_visible()
    for needed, result in (("1.000", "can be read in two ways"), ("30 h", "10.50 short")):
        lea.get_by_label("I need").first.fill(needed)
        lea.get_by_label("I can provide").first.fill("19,5")
        press_button(lea, "Send my figures")
        expect(lea.locator("main")).to_contain_text(result)
        assert find_barriers(lea) == []
    press_button(lea, "Send our totals")
    expect(lea.get_by_text("matches our totals")).to_be_visible()

    lea.goto(address)
    expect(lea.locator("#plan-totals")).to_contain_text("10.50 short")
    press_button(lea, "Ask again")
    expect(lea.get_by_text("Round 2")).to_be_visible()
    follow_links(lea, "Propose this plan")
    lea.get_by_label("Which subject is it about?").select_option(label="No subject: for all communes")
    press_button(lea, "Propose and agree")
    lea.wait_for_url("**/p/*")
    expect(lea.locator("main")).to_contain_text("Care (hours): 30 needed · 19.50 offered")
    (plan,) = mill.hall.ask("GET", f"/v1/councils/{mill.find_council('District')}/plans")
    assert [(text["state"], text["matches"]) for text in plan["texts"]] == [("proposed", True)]


@covered_by(
    "tests/unit/views/queries/test_upward_proposals.py::test_the_delegate_has_to_choose_a_subject_and_can_correct_it",
    "tests/pages/test_upward_proposals.py::test_the_delegates_phone_copies_only_the_signed_bytes",
    "tests/unit/web/pages/test_matters.py::test_requests_are_asked_as_questions_with_their_consequences",
    "tests/unit/web/pages/test_matters.py::test_common_council_sees_which_communes_handed_up_what",
    "tests/pages/test_translated_pages.py::test_translated_forms_about_a_parent_council_sign",
)
def test_a_text_is_taken_up_only_with_its_subject(mill: Commune) -> None:
    lea = mill.open(LEA, "/new?what=proposal")
    lea.get_by_label("What should happen?").fill("Grit the roads")
    sign_text(lea, "Propose to District", kind="A rule")
    press_button(lea, "Take it up")
    expect(lea.locator("select:invalid")).to_be_focused()
    assert find_barriers(lea) == []
    lea.get_by_label("Which subject is it about?").select_option("roads")
    press_button(lea, "Take it up")
    expect(lea.get_by_role("heading", name="Taken up to District")).to_be_visible()
    motions = f"/v1/councils/{mill.find_council('District')}/motions"
    mill.until(lambda: any(one["effect"].get("matter") == "roads" for one in mill.hall.ask("GET", motions)))
