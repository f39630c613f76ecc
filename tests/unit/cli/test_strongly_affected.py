"""Tests of `moot touched`, with which members say that a vote strongly affects them: what the others read, and what is
refused.
"""

from pathlib import Path

import pytest

from tests.support.nodes.homes import PATIENCE, run_in_thread
from tests.unit.cli.test_overview import found_council, run_overview

WAIT = ("--wait", "--seconds", PATIENCE)


@pytest.mark.slow
def test_strongly_affected_members_are_shown_to_the_others(tmp_path: Path) -> None:
    with run_in_thread(tmp_path / "home") as node:
        home = found_council(node)
        home.sign("--as", "ben", "join", home.sign("--as", "ana", "invite", "--json").json["ticket"])
        home.sign("--as", "ana", "admit", "ben", *WAIT)
        home.sign("--as", "ana", "propose", "Bins", "--text", "By the gate.")
        asked = run_overview(home, "--as", "ben", "show", "Bins")
        assert "Does this strongly affect you? Say how, and what would help.\n  moot touched '" in asked
        annotation = home.sign("--as", "ben", "touched", "Bins", "--text", "Below my window.", "--json").json
        assert annotation.keys() == {"touched", "on"}
        read = run_overview(home, "--as", "ana", "show", "Bins")
        assert "This strongly affects ben.\n  ben:\n    Below my window.\n" in read
        home.sign("--as", "ana", "comment", annotation["touched"], "--text", "Behind the shed, then.")
        assert "Behind the shed, then." in run_overview(home, "--as", "ben", "show", "Bins")
        assert "Does this strongly affect you" not in run_overview(home, "--as", "ben", "show", "Bins")
        home.sign("--as", "ben", "touched", "Bins", "--no-more")
        assert "strongly.\n" not in run_overview(home, "--as", "ana", "show", "Bins")

        home.sign("--as", "ana", "ballot", "open", "Bell?", "--in", "1h", *WAIT)
        home.sign("--as", "ana", "ballot", "cast", "Bell?", "yes")
        home.sign("--as", "ben", "touched", "Bell?")
        assert "This strongly affects ben." in run_overview(home, "--as", "ana", "ballot", "show", "Bell?")
        assert "Since you voted, ben has said that this strongly affects them." in run_overview(home, "--as", "ana")

        both = home.moot("--as", "ben", "touched", "Bell?", "--text", "x", "--no-more")
        assert (both.code, both.out) == (2, "")
