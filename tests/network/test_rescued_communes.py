"""Two rescued communes unlock a federation of three, on real nodes and with the commands that `moot` prints."""

import re
from contextlib import ExitStack

import pytest

from node.views.schemas.pending import TurnAnswer
from protocol.council.rules import FEDERATION_RULES
from tests.network.test_federation_start import NAMES, START, Valley, open_person
from tests.support.harness.clocks import use_clock
from tests.support.nodes.homes import PASSPHRASE
from tests.support.nodes.two_computers import wait_until
from tests.unit.cli.test_printed_advice import type_advice

from .earlier_releases import WAIT

pytestmark = [pytest.mark.slow, pytest.mark.long]
ANA, VALLEY = ("--as", "ana"), ("-c", "Valley")


def list_seats(home):
    return home.moot("seat", "list", *VALLEY, "--json").json["seats"]


def list_ballots(home):
    return [seat["vote"] for seat in list_seats(home) if seat["vote"]]


def list_questions(home, commune):
    council = open_person(home).at(commune).council
    turns = home.client().get(f"/v1/councils/{council}/turns", list[TurnAnswer])
    return [turn.id for turn in turns if turn.kind == "endorse"]


def list_deadlines(home):
    return [ballot["deadline"] for ballot in home.moot("ballot", "list", *VALLEY, "--json").json["ballots"]]


def pass_deadlines(clock, home, is_done):
    """Jump to shortly before the open votes end. Tellers that are not connected at a deadline would extend it."""
    clock.reach(min(one for one in list_deadlines(home) if one * 1_000_000 > clock.wall()) - 180_000)
    with clock.hurrying():
        wait_until(home, is_done)


def test_two_rescued_communes_unlock_a_federation_of_three(tmp_path):
    with use_clock() as clock, ExitStack() as stack:
        valley = Valley(stack, tmp_path, NAMES[:3], clock)
        alder, *rescued = valley.homes.values()
        valley.found_and_apply("--rules", FEDERATION_RULES, "--endorsement", "at_least:2/3")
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
            assert "our records do not have" not in home.moot(*ANA).out + home.moot("doctor").out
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
