"""Tests of what the commands and the library tell the people of a new federation, with real nodes."""

import re
import sys
from contextlib import ExitStack
from unittest import mock

import pytest

from folkmoot import Person
from folkmoot.engine.home.config import load_config
from folkmoot.testing import people
from tests.support.nodes.homes import PASSPHRASE, Home
from tests.support.nodes.two_computers import wait_until

pytestmark = [
    pytest.mark.slow,
    pytest.mark.xdist_group("first_federation"),
    pytest.mark.usefixtures("preloaded_commands"),
]


@pytest.fixture(scope="module")
def valley(real_time_moot):
    """Yield the home, Ben as a member of Mill, and Ben as its delegate in Valley."""
    with ExitStack() as stack:
        with mock.patch.object(sys, "executable", real_time_moot.python):
            (otto,) = stack.enter_context(people("otto"))
        ana, ben, cleo, dan = (
            Person.create(name, otto.home, passphrase=PASSPHRASE, patience=90) for name in ("ana", "ben", "cleo", "dan")
        )
        mill = ana.found("Mill", ben)
        barn = cleo.found("Barn", dan)
        id = ana.found(
            "Valley",
            template="federation",
            durations={"notice": 0, "discussion": 0, "grace": 1},
            endorsement={"threshold": ["at_least", 2, 3], "notice": 0},
        )
        founder = ana.at(id)
        for commune, other, delegate in (mill, ana, ben), (barn, cleo, dan):
            offer = delegate.stand(commune, id)
            for member in other.at(commune), delegate.at(commune):
                member.federate(founder.invite_councils())
                member.mandate(offer)
        founder.wait_for(ana.hand_over(id, mill, barn), timeout=120)
        yield Home(otto.home), ben.at(mill), ben.at(id)


def test_a_program_comments_once_at_home_on_a_vote_of_the_federation(valley):
    home, member, delegate = valley
    ballot = delegate.open_ballot("A bridge?", lasts="3d")
    wait_until(home, lambda: ballot in [one["id"] for one in member.get("/asked")])
    ids = {member.comment(ballot, "Please answer.", once=ballot) for _ in range(2)}
    assert [one["comment"] for one in member.get(f"/asked/{ballot}")["discussion"]] == list(ids)


def test_a_delegate_is_told_that_the_communes_decide(valley):
    home, _, _ = valley
    assert (
        "goes to the communes" in home.sign("propose", "A ferry", "--text", "One.", "-c", "Valley", "--as", "ben").out
    )


def test_an_untested_teller_is_not_counted_as_off(valley):
    home, member, _ = valley
    with people("zoe") as (zoe,):
        offer = re.search(r"mootteller1\w+", Home(zoe.home).moot("node", "teller", member.council).out)[0]
        notes = home.sign("motion", "tellers", offer, "-c", "Mill", "--as", "ben").err
    assert "Not tested yet: the computer …" in notes
    assert "counted as off" not in notes


def test_a_computer_without_members_says_for_whom_it_counts():
    with people("ana", "ben") as (ana, ben):
        ana.found("Mill", ben)
        home = Home(ana.home)
        load_config(ana.home).keys_dir.rename(ana.home / "put-aside")
        assert "This computer counts the votes of Mill." in home.moot().out
        assert "No decision takes effect in Mill" in home.moot("node", "stop").err
        assert "No decision takes effect in Mill" in home.moot().out


def test_a_program_is_warned_of_yes_and_no_as_options_and_gets_its_vote(valley, caplog):
    _, _, delegate = valley
    ballot = delegate.open_ballot("Vendre ?", options=["Oui", "NON", "Abstention"], lasts="3d")
    assert "For a yes-or-no vote" in caplog.text
    assert delegate.get(f"/ballots/{ballot}")["question"]["options"] == ["Oui", "NON", "Abstention"]
