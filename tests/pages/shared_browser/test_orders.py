"""People who share a browser keep their own keys and words in any order, and the laws notice if they do not."""

import pytest

from tests.pages.halls import run_hall
from tests.support.harness.repetitions import covered_by, repetitions

from .laws import BrokenLaw
from .orders import parse_order
from .play import begin_story

pytestmark = pytest.mark.long


@pytest.fixture(scope="module")
def hall(tmp_path_factory):
    with run_hall(tmp_path_factory.mktemp("hall") / "home") as running:
        yield running


@pytest.mark.parametrize("seed", repetitions(range(20), quick=0, long=1))
def test_a_random_order_keeps_the_laws(browser, hall, seed):
    with begin_story(browser, hall, write_diary=print) as story:
        story.play_seed(seed)
    assert story.count_claims()


@pytest.mark.parametrize(
    "order",
    [
        "Carmen apply ash, Carmen renew mill",
        "Carmen renew, Carmen write_down, Carmen type_words, Carmen grant",
        "Bruno apply mill pin, Bruno grant, Annika apply ash pin, Bruno write_down",
    ],
)
def test_words_stay_apart_from_other_requests_and_sessions(browser, hall, order):
    with begin_story(browser, hall, write_diary=print) as story:
        story.play(parse_order(order))
    assert story.count_claims()


FORGOTTEN_PINS = [
    "Carmen type_words pin, Carmen grant, Bruno apply pin, Carmen forget, Carmen sign_in, Carmen type_words, "
    "Carmen grant, Carmen pause, Carmen sign_in, Bruno pause, Bruno sign_in",
    "Annika apply, Annika grant, Carmen type_words open, Annika sign_out, Carmen type_words open, Carmen press lose, "
    "Carmen forget, Carmen type_words, Carmen grant, Carmen sign_out, Annika sign_in",
    "Carmen type_words open, Bruno apply pin, Carmen press, Carmen grant, Carmen sign_out",
]


@covered_by(
    "tests/pages/test_signing_out.py::test_a_new_key_waits_through_a_reload_and_replaces_one_whose_pin_is_forgotten",
    "tests/pages/test_shared_computer.py::test_each_person_signs_in_with_a_pin",
)
@pytest.mark.parametrize("order", FORGOTTEN_PINS)
def test_forgotten_pins_and_added_devices_keep_the_laws(browser, hall, order):
    with begin_story(browser, hall, write_diary=print) as story:
        story.play(parse_order(order))
    assert story.count_claims()["type_words"]


PLANTED = [
    ("no question about the user", "apart", "Annika apply mill, Bruno apply ash"),
    ("no PIN for a further key", "locked", "Carmen type_words pin, Carmen forget, Bruno apply pin, Carmen type_words"),
    ("the server is told first", "signed out", "Annika apply pin, Annika grant, Annika sign_out off"),
    ("no question for a PIN", "reachable", "Annika apply pin, Annika grant, Annika pause, Annika sign_in"),
    ("renewal deletes", "kept", "Annika apply, Annika grant, Annika write_down, Annika renew"),
    ("sign-out deletes", "kept", "Annika apply, Annika grant, Annika sign_out off, Annika sign_in"),
    ("answers outlast sign-out", "signed out", "Annika apply pin, Annika grant, Annika sign_out"),
]
"""A fault, the law that has to find it, and the order. CI plays the first four."""


@pytest.mark.parametrize("planted", repetitions(PLANTED, quick=0, long=4), ids=lambda one: one[0])
def test_the_laws_find_a_planted_fault(browser, hall, planted):
    fault, law, order = planted
    with begin_story(browser, hall, fault, print) as story, pytest.raises(BrokenLaw) as broken:
        story.play(parse_order(order))
    assert broken.value.law == law


@covered_by(
    "tests/pages/shared_browser/test_orders.py::test_words_stay_apart_from_other_requests_and_sessions",
    "tests/pages/test_key_holders.py::test_each_applicant_to_another_council_is_asked_whether_the_key_is_hers",
    "tests/pages/test_key_holders.py::test_new_words_are_new_and_the_working_key_stays_until_they_are_confirmed",
    "tests/pages/test_signing_out.py::test_a_pin_user_signs_out_on_the_offline_page_with_unwritten_words",
    "tests/pages/test_signing_out.py::test_a_new_key_waits_through_a_reload_and_replaces_one_whose_pin_is_forgotten",
    "tests/pages/test_signing_out.py::test_the_copy_stays_for_a_rescue_until_the_server_answers",
    "tests/pages/test_phone_mishaps.py::test_a_hidden_answer_is_gone_even_if_the_copies_cannot_be_deleted",
    "tests/pages/test_shared_computer.py::test_each_person_signs_in_with_a_pin",
)
@pytest.mark.parametrize("order", [order for _, _, order in PLANTED])
def test_the_same_orders_keep_the_laws_without_a_fault(browser, hall, order):
    with begin_story(browser, hall, write_diary=print) as story:
        story.play(parse_order(order))
    assert story.count_claims()
