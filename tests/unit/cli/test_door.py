"""The terminal warns of what the door would refuse, and prints the commands that help."""

import shlex
from functools import partial

import pytest

from tests.support.harness.clocks import use_clock
from tests.support.nodes.homes import PASSPHRASE, PATIENCE, run_in_thread

WAIT = ("--wait", "--seconds", PATIENCE)


@pytest.mark.long
def test_small_council_lowers_its_minimum_and_confirms_a_lot(tmp_path):
    with use_clock() as clock, run_in_thread(tmp_path / "home", clock) as node:

        def moot(who, command, *more, code=0, passphrase=PASSPHRASE):
            done = node.home.moot("--as", who, *shlex.split(command), *more, passphrase=passphrase)
            assert done.code == code, done.err
            return done

        look = partial(moot, "ana", passphrase=None)

        def agree_to_suggestion(output, lead):
            command = output.partition(f"{lead}: moot ")[2].splitlines()[0]
            moot("ana", command)
            return moot("ben", command, *WAIT).out

        for name in ("ana", "ben"):
            node.home.person(name)
        moot("ana", "council found --name Mill --purpose Flour --min 25 --notice 0 --grace 1s")
        invitation = moot("ana", "invite --uses 2 --json").json
        moot("ben", "join", invitation["ticket"])
        moot("ana", "admit ben", *WAIT)
        assert "Only the member who made" in moot("ben", "invite withdraw", invitation["invitation"], code=1).err
        moot("ana", "invite withdraw", invitation["invitation"])
        assert agree_to_suggestion(look("").out, "that many members").startswith("Decided")

        lot = moot("ana", "ballot open Who --rule sortition --option ben --elect 'Party host' --in 5m --json", *WAIT)
        assert "only get the role if we agree to it afterwards" in lot.err
        clock.reach(lot.json["deadline"])
        shown = look("ballot show Who --wait final --seconds", PATIENCE).out
        assert agree_to_suggestion(shown, "confirm the lot").startswith("Decided: ben")
        look("certificate get Who -o", proof := str(tmp_path / "proof"))
        assert "Not proved: that this took effect." in look("certificate verify", proof).out
