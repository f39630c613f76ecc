"""Test on three real nodes: members replace a teller that signs further epochs while they collect signatures."""

from contextlib import ExitStack

import pytest

from tests.support.nodes.homes import PATIENCE, admit_all, run_in_thread, wait_until_in_sync

WAIT = ("--wait", "--seconds", PATIENCE)


@pytest.mark.long
def test_nodes_follow_the_rival_epoch_and_decide_again(tmp_path):
    with ExitStack() as stack:
        homes = {name: stack.enter_context(run_in_thread(tmp_path / name)).home for name in ("ana", "ben", "cleo")}
        for name, home in homes.items():
            home.person(name)
        ana, ben, cleo = homes.values()
        ana.sign("council", "found", "--name", "Mill", "--min", "2", "--reason", "few")
        admit_all(homes, ana.sign("invite", "--uses", "2", "--json").json["ticket"])
        computer = ben.moot("node", "teller", "Mill", "--json").json["offer"]
        offer = ben.sign("council", "tellers", "replace", computer, "--json").json["offer"]

        for home, act in ((cleo, ("absent",)), (ben, ("absent", "--back"))):
            ana.sign(*act, *WAIT)
            wait_until_in_sync(ana, ben, cleo)
            shown = home.sign("council", "tellers", "sign", offer).out
            assert "ana is away" in shown
            assert ("--follow" in shown) == (home is ben)
        wait_until_in_sync(ana, ben, cleo)
        assert cleo.sign("council", "tellers", "replace", computer, "--json").json["offer"] == offer
        for home in (ben, cleo):
            assert "--follow" in home.moot("council", "tellers").out
            assert "have taken over" in home.sign("council", "tellers", "sign", offer, "--follow").out

        motion = ben.sign("motion", "office", "Cook", "cleo", "--json").json["motion"]
        wait_until_in_sync(ben, cleo)
        cleo.sign("assent", motion, *WAIT)
        assert "Cook" in ben.moot("council", "epochs").out
        assert "Cook" not in ana.moot("council", "epochs").out

        ana.sign("council", "tellers", "sign", offer, "--follow")
        wait_until_in_sync(ana, ben, cleo)
        assert "Cook" in ana.moot("council", "epochs").out

        # A reappointed teller signs again, although it has signed other epochs with these numbers.
        offer = ana.sign("council", "tellers", "replace", "--same", "--json").json["offer"]
        for home in (ana, ben):
            home.sign("absent", *(["--back"] if home is ana else []), *WAIT)
            wait_until_in_sync(ana, ben, cleo)
            home.sign("council", "tellers", "sign", offer)
        wait_until_in_sync(ana, ben, cleo)
        for home in (ben, cleo, ana):
            assert "have taken over" in home.sign("council", "tellers", "sign", offer, "--follow").out
        cleo.sign("absent", *WAIT)
        assert [teller["here"] for teller in ben.moot("council", "tellers", "--json").json["tellers"]] == [True]
