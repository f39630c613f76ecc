"""Tests of `moot hide`, `moot summary` and the names of attached files, at a running node."""

from pathlib import Path

from tests.support.nodes.homes import run_in_thread
from tests.unit.cli.test_overview import found_council, run_overview


def test_a_discussion_is_summarized_and_one_member_cannot_hide_a_comment(tmp_path: Path) -> None:
    """Members summarize a long discussion, and hide comments. One member's wish to hide a comment is not enough."""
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
        done = home.sign("--as", "ana", "hide", comment, "--reason", "Rude.", "--json").json
        assert (done["on"], done["hidden"]) == (comment, True)
        assert "Nonsense." in run_overview(home, "show", "Bins"), "one's own word about that does not count"
        home.sign("--as", "ana", "hide", comment, "--show")
        assert home.moot("hide", comment).code == 2
