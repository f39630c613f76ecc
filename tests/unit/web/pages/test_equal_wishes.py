"""Members who wish the same apart still make a majority."""

import pytest

from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person
from tests.support.federations.federations import decide, found_test_commune, submit_application
from tests.support.harness.repetitions import repetitions
from tests.support.pages.signing_scenes import ADA, BEN, CLEO, Commune, press_agree, type_command

DAN = Person("Dan")


def terms_seconds_apart(us):
    """Terms of less than a week are not rounded."""
    return [us.term(ADA, days=3, shift=-seconds / 86_400) for seconds in (5, 0)]


def terms_days_apart(us):
    return [us.term(ADA, shift=-days) for days in (2, 0)]


def answer(us, **more):
    return {"kind": "instruct", "parent": us.parent.council.id, "ballot": bytes(32), "split": [[1, 1, "yes"]], **more}


def different_reasons(us):
    return [answer(us, why=why) for why in ("It is near.", "It is cheap.")]


def shares_in_another_order(us):
    split = [[2, 3, "yes"], [1, 3, "no"]]
    return [answer(us, split=one) for one in (split, split[::-1])]


def list_decided(us):
    return [one["kind"] for one in record.effects] if (record := us.epoch()) else []


@pytest.mark.slow
@pytest.mark.parametrize(
    "wishes",
    repetitions([terms_days_apart, different_reasons, terms_seconds_apart, shares_in_another_order], quick=2, long=0),
)
def test_a_waiting_command_joins_the_same_wish_made_apart(tmp_path, wishes):
    us = Commune()
    adas, bens = wishes(us)
    words = "assent", format_operation_id(us.move(BEN, bens)), "--wait", "--seconds", "2"
    type_command(tmp_path, us, *words, running=True, once_signed=lambda: us.move(ADA, adas))
    assert bens["kind"] in list_decided(us)


@pytest.mark.parametrize("wishes", [terms_seconds_apart, terms_days_apart])
def test_four_of_five_appoint_a_delegate_with_one_press_each(tmp_path, wishes):
    us = Commune("Dan", "Eva")
    motions = [us.move(who, effect) for who, effect in zip((ADA, CLEO), wishes(us), strict=True)]
    for who, motion in zip((BEN, DAN), motions, strict=True):
        press_agree(tmp_path / who.name, us, f"/m/{format_operation_id(motion)}", who=who)
    assert "mandate" in list_decided(us)


def test_agreeing_again_by_id_joins_the_other_term(tmp_path):
    us = Commune()
    adas, bens = terms_days_apart(us)
    us.move(ADA, adas)
    type_command(tmp_path, us, "assent", format_operation_id(us.move(BEN, bens)))
    assert "mandate" in list_decided(us)


def test_two_entries_of_one_application_do_not_split_a_majority(tmp_path):
    us, (child, people) = Commune("Dan", "Eva"), found_test_commune("Mill")
    decide(child, people, {"kind": "join", "parent": us.council.id})
    applications = [(who, submit_application(us, who, child)) for who in (ADA, CLEO)]
    best, other = (us.move(who, {"kind": "seat", "application": id}, (id,)) for who, id in applications)
    us.assent(DAN, best)
    type_command(tmp_path, us, "assent", format_operation_id(other))
    assert "seat" in list_decided(us)
