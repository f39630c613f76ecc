"""People who share a browser keep their own keys and words in any order, and the laws notice if they do not."""

import pytest

from tests.pages.halls import run_hall
from tests.support.harness.repetitions import repetitions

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


PLANTED = [
    ("no question about the user", "apart", "Annika apply mill, Bruno apply ash"),
    ("renewal deletes", "kept", "Annika apply, Annika grant, Annika write_down, Annika renew"),
    ("the server is told first", "signed out", "Annika apply pin, Annika grant, Annika sign_out off"),
    ("no question for a PIN", "reachable", "Annika apply pin, Annika grant, Annika pause, Annika sign_in"),
    ("sign-out deletes", "kept", "Annika apply, Annika grant, Annika sign_out off, Annika sign_in"),
    ("answers outlast sign-out", "signed out", "Annika apply pin, Annika grant, Annika sign_out"),
]
"""A fault, the law that has to find it, and the order. The last two are further faults for the same laws."""


@pytest.mark.parametrize("planted", repetitions(PLANTED, quick=0, long=4), ids=lambda one: one[0])
def test_the_laws_find_a_planted_fault(browser, hall, planted):
    fault, law, order = planted
    with begin_story(browser, hall, write_diary=print) as story:
        story.play(parse_order(order))
    with begin_story(browser, hall, fault, print) as story, pytest.raises(BrokenLaw) as broken:
        story.play(parse_order(order))
    assert broken.value.law == law
