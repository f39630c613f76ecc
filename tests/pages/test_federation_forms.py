"""Browser tests of a delegate's rarer forms, on one node that has the logs of her commune and its federation."""

import re
from contextlib import contextmanager
from itertools import count

import pytest
from playwright.sync_api import expect

from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot.runtime.run import read_clock
from folkmoot_protocol.ids import format_operation_id
from tests.pages.editor import propose_text, sign_text
from tests.pages.halls import find_barriers, open_pending_item, unfold, wait_until_done
from tests.pages.valleys import press_button, run_hall
from tests.support.federations.endorsing_federations import found_federation, found_named_commune
from tests.support.federations.federations import build_mandate, submit_application
from tests.support.federations.towers import DAY, build_tower, set_clocks
from tests.support.harness.repetitions import covered_by
from tests.support.pages.phone_keys import KEEP

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def tiers():
    """A commune and its district, which asks about joining Coast and about its delegate there. Elder wants a seat."""
    home, district = build_tower(2, start=read_clock() - DAY)
    home.decide({"kind": "hand-up", "parent": district.id, "matter": "roads", "handed": True})
    district.bring(0)
    coast = found_federation(name="Coast")
    end = set_clocks([home, district]) + 7 * DAY
    mandate = build_mandate(district.world, coast.world, home.people[0], device=9, until=end + DAY)
    for effect in ({"kind": "join", "parent": coast.id}, mandate):
        district.ask(district.decide(effect)["subject"], deadline=end)
    elder = found_named_commune("Elder", 1)
    elder.decide({"kind": "join", "parent": district.id})
    submit_application(district.world, district.world.founder, elder.world)
    text = district.world.proposal(district.people[0], "A mower", "One for all.")
    district.world.move(district.people[0], {"kind": "adopt", "proposal": text, "version": text}, (text,))
    return home, district


@pytest.fixture(scope="module")
def delegate(tiers):
    return tiers[0].people[0]


@pytest.fixture(scope="module")
def commune(browser, tmp_path_factory, real_time_moot, tiers, delegate):
    home, district = tiers
    with run_hall(tmp_path_factory.mktemp("forms"), real_time_moot, browser, home.world, district.world) as running:
        running.phones.copies = 0
        phone = running.of(delegate)
        phone.evaluate(KEEP, [f"above {format_operation_id(district.id)}", list(delegate.device_seed(5))])
        yield running


def list_open_effects(commune, kind, council=""):
    motions = commune.hall.ask("GET", f"/v1/councils/{commune.find_council(council)}/motions")
    return [one["effect"] for one in motions if one["kind"] == kind and one["state"] == "open"]


@contextmanager
def keep_later_operations_back(phone):
    """Let only the next request with operations arrive, as if the phone were closed after it."""
    requests = count()
    phone.route("**/operations", lambda route: route.abort() if next(requests) else route.fallback())
    yield
    phone.unroute("**/operations")


def test_one_press_answers_about_joining_and_the_delegate(commune, delegate, tiers):
    """Both answers are recorded by the time that the phone confirms one, since people then put it away."""
    phone = commune.open(delegate)
    card = phone.locator("#turns [data-item]", has_text="Your answer counts for both questions.")
    unfold(card)
    assert find_barriers(phone) == []
    with keep_later_operations_back(phone):
        card.get_by_role("button", name="Yes", exact=True).click()
        expect(phone.locator("#signed")).to_contain_text("You agreed")
        assert len(list_open_effects(commune, "instruct")) == 2
    answers = {one["ballot"]: one["split"] for one in list_open_effects(commune, "instruct")}
    assert answers == {ballot.hex(): [[1, 1, "yes"]] for ballot in tiers[1].world.council.ballot_box.running}
    expect(card).to_have_count(0)


@covered_by(
    "tests/unit/web/pages/test_matters.py::test_requests_are_asked_as_questions_with_their_consequences",
    "tests/unit/web/pages/test_matters.py::test_common_council_sees_which_communes_handed_up_what",
    "tests/pages/test_translated_pages.py::test_translated_forms_about_a_parent_council_sign",
)
def test_a_subject_is_handed_over_and_a_text_has_to_name_one(commune, delegate):
    phone = commune.open(delegate, "/matters")
    phone.get_by_text("Hand a subject over to").click()
    phone.get_by_label("Which subject?").fill("meadows")
    press_button(phone, "Ask the others")
    phone.wait_for_url("**/m/*")
    expect(phone.get_by_role("heading", name="Let District decide “meadows”?")).to_be_visible()

    commune.open(delegate, "/new?what=proposal", "District")
    phone.get_by_label("What should happen?").fill("Gravel")
    phone.get_by_label("The text", exact=True).fill("Ten tonnes.")
    sign_text(phone)
    expect(phone.get_by_text("Choose which subject this text is about.")).to_be_visible()
    phone.get_by_label("Which subject is it about?").select_option("roads")
    propose_text(phone)
    assert "roads" in [one.get("matter") for one in list_open_effects(commune, "adopt", "District")]


def test_a_delegate_agrees_to_put_a_text_to_the_communes(commune, delegate):
    phone = commune.open(delegate)
    open_pending_item(phone, "A mower")
    press_button(phone, "Put it to the communes")
    expect(phone.get_by_role("button", name="Withdraw my agreement")).to_be_visible()


def test_a_later_commune_gets_the_delegates_agreement(commune, delegate):
    phone = commune.open(delegate, "/communes", "District")
    press_button(phone, "Yes, Elder may decide with us")
    wait_until_done(phone, "Yes, Elder may decide with us")
    assert len(list_open_effects(commune, "seat", "District")) == 1


def test_a_delegate_founds_a_third_tier(commune, delegate):
    phone = commune.open(delegate, "/together?start=true", "District")
    phone.get_by_label("What is this council called?").fill("Region")
    phone.get_by_label("What is this council for?").fill("The river.")
    phone.get_by_role("textbox", name="Your 24 recovery words").fill(seed_to_words(delegate.seed))
    press_button(phone, "Start")
    expect(phone.get_by_label("The text to send")).to_have_value(re.compile("mootway1"))
    for kind in ("join", "mandate"):
        (effect,) = list_open_effects(commune, kind, "District")
        assert format_operation_id(bytes.fromhex(effect["parent"])) == commune.find_council("Region")


@covered_by(
    "tests/unit/web/pages/test_found_parent_council.py::test_one_question_covers_joining_a_parent_council_and_the_delegate",
    "tests/pages/test_federation_forms.py::test_one_press_answers_about_joining_and_the_delegate",
)
def test_a_yes_to_joining_and_the_delegate_is_only_confirmed_whole(browser, tmp_path, real_time_moot):
    """Of five members, four have to agree to joining, and three to the delegate."""
    home = found_named_commune("Mill", 5)
    valley = found_federation(name="Valley")
    ana, ben, cleo, dan, _ = home.people
    now = home.world.clock = read_clock() - 60_000
    home.world.move(ana, {"kind": "join", "parent": valley.id})
    home.world.move(ana, build_mandate(home.world, valley.world, ana, since=now, until=now + 100 * DAY))
    path = f"/together/{format_operation_id(valley.id)}"
    with run_hall(tmp_path, real_time_moot, browser, home.world, valley.world) as commune:
        commune.phones.copies = 0
        phone = commune.open(ben, path)
        with keep_later_operations_back(phone):
            press_button(phone, "Yes")
            expect(phone.get_by_text("You agree. Now it is up to the others.")).to_be_visible()

        phone = commune.open(cleo, path)
        press_button(phone, "Yes")
        expect(phone.get_by_text("Your yes to the delegate is not recorded yet")).to_be_visible()

        # This yes decides the joining, which has to arrive before the yes to the delegate can be signed.
        phone = commune.open(dan, path)
        receipts = []

        def count_receipts(route):
            receipts.append(phone.locator("#signed").count())
            route.fallback()

        phone.route("**/operations", count_receipts)
        press_button(phone, "Yes")
        expect(phone.get_by_text("represents us.")).to_be_visible()
        expect(phone.locator("#signed")).to_contain_text("You agreed")
        assert receipts == [0, 0]
