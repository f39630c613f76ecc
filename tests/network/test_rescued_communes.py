"""Two rescued communes unlock a federation of three, on real nodes and with the commands that `moot` prints."""

import re
import time
from contextlib import ExitStack

import pytest

from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.ids import parse_operation_id
from folkmoot_protocol.time_units import DAY_MS
from tests.network.test_federation_start import NAMES, START, Valley, open_person
from tests.support.harness.clocks import use_clock
from tests.support.harness.repetitions import covered_by
from tests.support.nodes.homes import PASSPHRASE
from tests.support.nodes.shared_computer import WAIT
from tests.support.nodes.two_computers import wait_until
from tests.unit.cli.test_printed_advice import type_advice

pytestmark = [pytest.mark.slow, pytest.mark.long]
ANA, VALLEY = ("--as", "ana"), ("-c", "Valley")
WARNING = "unknown counting computers for us"


def list_seats(home):
    return home.moot("seat", "list", *VALLEY, "--json").json["seats"]


def list_ballots(home):
    return [seat["vote"] for seat in list_seats(home) if seat["vote"]]


def list_questions(home, commune):
    council = open_person(home).at(commune).council
    turns = home.client().get(f"/v1/councils/{council}/turns", list[TurnAnswer])
    return [turn.id for turn in turns if turn.kind == "endorse"]


def is_warned(home):
    return WARNING in " ".join(home.moot().out.split())


def list_deadlines(home):
    return [ballot["deadline"] for ballot in home.moot("ballot", "list", *VALLEY, "--json").json["ballots"]]


def pass_deadlines(clock, home, is_done):
    """Jump to shortly before the open votes end. Tellers that are not connected at a deadline would extend it."""
    clock.reach(min(one for one in list_deadlines(home) if one * 1_000_000 > clock.wall()) - 180_000)
    with clock.hurrying():
        wait_until(home, is_done)


@covered_by(
    "tests/unit/engine/federation/test_stuck_federations.py::test_each_rescue_after_the_first_needs_a_resume",
    "tests/unit/engine/federation/test_rescue_reports.py::test_seat_bring_reports_a_rescue_and_its_advice_works",
    "tests/network/test_federation_start.py::test_one_of_two_communes_is_told_how_to_believe_the_other",
)
def test_two_rescued_communes_unlock_a_federation_of_three(tmp_path):
    with use_clock() as clock, ExitStack() as stack:
        valley = Valley(stack, tmp_path, NAMES[:3], clock)
        alder, *rescued = valley.homes.values()
        valley.found_and_apply("--rules", NEWEST_RULES, "--endorsement", "at_least:2/3")
        valley.type("Alder", *START, *valley.codes.values(), *WAIT)
        for name, home in zip(NAMES[1:], rescued, strict=False):
            valley.read(home)
            for who in ("ana", "ben"):
                home.sign("--as", who, "council", "tellers", "replace", "--same", "-c", name)
        wait_until(alder, lambda: sum(bool(seat["replaced"]) for seat in list_seats(alder)) == 2)

        doctor = alder.moot("doctor").out
        assert "cannot decide any more" not in doctor
        assert len(re.findall(r"moot seat believe \w+ --in 9d", doctor)) == 2
        for name in NAMES[1:3]:
            told = alder.moot(*ANA, "seat", "believe", name, *VALLEY, passphrase=PASSPHRASE).err
            assert "a motion would not help" in told
            type_advice(alder, told.replace("moot ", "moot --as ana "), "moot --as ana seat believe")
        assert "moot seat believe" not in alder.moot("doctor").out
        assert "already voting" in alder.moot(*ANA, "seat", "believe", "Birch", *VALLEY, passphrase=PASSPHRASE).err

        first, second = list_ballots(alder)
        for home in valley.homes.values():
            for ballot in (first, second):
                wait_until(home, lambda h=home, b=ballot: "To vote" in h.moot(*ANA, "ballot", "show", b, *VALLEY).out)
                home.sign(*ANA, "ballot", "cast", ballot, "yes", *VALLEY)
        for home in rescued:
            assert not is_warned(home)
        for home in valley.homes.values():
            wait_until(home, lambda home=home: home.moot("ballot", "list", *VALLEY).out.count("3 of 3") == 2)

        pass_deadlines(clock, alder, lambda: not any(seat["replaced"] for seat in list_seats(alder)))

        for home in valley.homes.values():
            wait_until(home, lambda home=home: not any(seat["replaced"] for seat in list_seats(home)))
            home.sign(*ANA, "motion", "charter", "--purpose", "To go on", *VALLEY)
        for name, home in zip(NAMES[1:], rescued, strict=False):
            wait_until(home, lambda home=home, name=name: list_questions(home, name))
            (question,) = list_questions(home, name)
            for who in ("ana", "ben"):
                home.sign("--as", who, "endorse", question, "yes", "-c", name)
        pass_deadlines(clock, alder, lambda: "To go on" in alder.moot("council", "charter", *VALLEY).out)


def test_moot_says_how_one_member_stops_a_rescue_that_never_happened(tmp_path):
    with ExitStack() as stack:
        valley = Valley(stack, tmp_path, NAMES[:3])
        alder, birch, _ = valley.homes.values()
        valley.found_and_apply("--rules", NEWEST_RULES, "--endorsement", "at_least:2/3")
        valley.type("Alder", *START, *valley.codes.values(), *WAIT)
        valley.read(alder)
        seat = next(one["seat"] for one in list_seats(alder) if one["name"] == "Birch")
        effect = {"kind": "believe", "seat": parse_operation_id(seat), "epoch": bytes(32)}
        terms = {"question": {"rule": "majority-simple/1"}, "deadline": int(time.time() * 1000) + 9 * DAY_MS}
        epoch = valley.read(alder).epoch_digest
        open_person(alder).at(valley.id).sign("ballot.open", title="Accept them?", epoch=epoch, effect=effect, **terms)
        wait_until(birch, lambda: is_warned(birch))
        wait_until(birch, lambda: birch.moot("ballot", "show", "Accept", *VALLEY, "--json").json["state"] == "open")
        assert not is_warned(alder)
        told = birch.moot().out
        assert birch.moot("doctor").code == 1
        type_advice(birch, told.replace("moot absent", "moot --as cleo absent"), "moot --as cleo absent")
        wait_until(birch, lambda: not is_warned(birch))
