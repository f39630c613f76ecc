"""Tests of `moot hide`, `moot summary` and the names of attached files, at a running node."""

from pathlib import Path

from tests.support.nodes.homes import PASSPHRASE, run_in_thread
from tests.unit.cli.test_overview import found_council, run_overview


def test_a_discussion_is_summarized_and_no_one_can_hide_their_own_comment(tmp_path: Path) -> None:
    """Members summarize a long discussion. An author's request to hide a comment would not count, so it is refused."""
    plan = tmp_path / "the plan.txt"
    plan.write_text("oak")
    with run_in_thread(tmp_path / "home") as node:
        home = found_council(node)
        home.sign("--as", "ana", "propose", "Bins", "--text", "By the gate.", "--attach", str(plan))
        home.sign("--as", "ana", "amend", "Bins", "--text", "By the shed.", "--attach", str(plan))
        shown = run_overview(home, "show", "Bins", "--all")
        assert shown.count("'the plan.txt', 3 bytes") == 2
        assert "moot touched 'Bins' --text TEXT" in shown
        home.sign("--as", "ana", "summary", "Bins", "--text", "For: air.")
        home.sign("--as", "ana", "summary", "Bins", "--text", "For: air. Against: noise.")
        assert "    For: air. Against: noise.\n" in run_overview(home, "show", "Bins")

        comment = home.sign("--as", "ana", "comment", "Bins", "--text", "Nonsense.", "--json").json["comment"]
        own = home.moot("--as", "ana", "hide", comment, "--reason", "Rude.", passphrase=PASSPHRASE)
        assert (own.code, "To delete it: moot erase" in own.err) == (1, True)
        assert "Nonsense." in run_overview(home, "show", "Bins")
        done = home.sign("--as", "ana", "hide", comment, "--show", "--json").json
        assert (done["on"], done["hidden"]) == (comment, False)
        assert home.moot("hide", comment).code == 2
