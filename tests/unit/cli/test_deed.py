"""Tests of `moot deed`, with which members take on decided tasks, at a running node."""

from pathlib import Path

import pytest

from tests.support.nodes.homes import PASSPHRASE, PATIENCE, run_in_thread
from tests.unit.cli.test_overview import found_council, run_overview

WAIT = ("--wait", "--seconds", PATIENCE)


@pytest.mark.slow
def test_decisions_are_assigned_to_members(tmp_path: Path) -> None:
    with run_in_thread(tmp_path / "home") as node:
        home = found_council(node)
        home.sign("--as", "ben", "join", home.sign("--as", "ana", "invite", "--json").json["ticket"])
        home.sign("--as", "ana", "admit", "ben", *WAIT)
        home.sign("--as", "ana", "propose", "Bins", "--text", "By the gate.")
        early = home.moot("--as", "ben", "deed", "Bins", "--mine", passphrase=PASSPHRASE)
        assert (early.code, "'Bins' has not been decided" in early.err) == (1, True)
        home.sign("--as", "ana", "assent", "Bins")
        home.sign("--as", "ben", "assent", "Bins", *WAIT)
        assert "There is nothing left to do." in run_overview(home, "deed")
        home.sign("--as", "ana", "deed", "Bins", "--to-do")
        assert "  No one has taken this on yet.\n" in run_overview(home, "deed")

        done = home.sign("--as", "ben", "deed", "Bins", "--mine", "--by", "2099-03-01")
        assert done.out == "'Bins': ben will do this by 1 March 2099.\n"
        assert "  ben will do this by 1 March 2099.\n" in run_overview(home, "show", "Bins")
        assert "ben will do this by 1 March 2099." in run_overview(home, "minutes", "Bins")
        assert [one["title"] for one in home.moot("deed", "--json").json["decided"]] == ["Bins"]
        kept = home.sign("--as", "ben", "deed", "Bins", "--again", "2099-06-01", "--stands", "stuck")
        assert (
            kept.out
            == "'Bins': ben will do this by 1 March 2099. It is stuck. We will look at this again on 1 June 2099.\n"
        )
        home.sign("--as", "ben", "deed", "Bins", "--by", "none", "--again", "none", "--stands", "done")
        assert "Done by ben." in run_overview(home, "show", "Bins")
        assert "Bins" not in run_overview(home, "deed")
        home.sign("--as", "ana", "propose", "Quiet", "--text", "From 10 pm.", "--rule", "--move")
        home.sign("--as", "ben", "assent", "Quiet", *WAIT)
        late = home.moot("--as", "ana", "deed", "Quiet", "--to-do", passphrase=PASSPHRASE)
        assert (late.code, "'Quiet' stays a rule" in late.err) == (1, True)
        assert "Quiet" not in run_overview(home, "deed")
        assert [one["title"] for one in home.moot("minutes", "--rules", "--json").json["decisions"]] == ["Quiet"]

        for wrong in (("deed", "Bins"), ("deed", "--mine"), ("deed", "Bins", "--rule", "--mine")):
            assert home.moot(*wrong).code == 2
