"""Tests of messages about tellers that do not count: whose computer to switch on, and why one's own has stopped."""

from pathlib import Path

import pytest

from folkmoot.testing import address
from tests.support.harness.clocks import use_clock
from tests.support.nodes.homes import PASSPHRASE, PATIENCE, Home, MemberPair, found_together, run_in_thread


@pytest.mark.slow
def test_members_are_told_whom_to_ask_about_an_offline_teller(tmp_path: Path) -> None:
    two = MemberPair(Home(tmp_path / "ana"), Home(tmp_path / "ben"))
    advice = "Ask ana to type: moot doctor"
    with run_in_thread(two.ben.path):
        with run_in_thread(two.ana.path) as ana_node:
            two.ana.person("ana")
            two.ben.person("ben")
            found_together(two, "--min", "2")
            two.ben.moot("node", "peers", "add", address(ana_node.node))
            assert advice not in two.ben.moot("council", "show").out
        two.ben.client().wait(None, lambda: advice in two.ben.moot("council", "show").out or None, float(PATIENCE))
        assert advice in two.ben.moot("doctor").out
        done = two.ben.moot("absent", "--wait", "--seconds", "0.1", passphrase=PASSPHRASE)
        assert (done.code, advice in done.err) == (1, True)


def test_members_are_told_why_the_local_teller_has_stopped(tmp_path: Path) -> None:
    """The clock was an hour fast and was corrected while the computer was off, so its teller signs nothing."""
    home = Home(tmp_path / "hall")
    home.person("ana")
    with use_clock() as clock:
        clock.pass_by(3600)
        with run_in_thread(home.path, clock):
            home.sign("council", "found", "--name", "Mill", "--min", "1", "--reason", "few")
    with run_in_thread(home.path):
        home.sign("propose", "A bench", "--text", "Of larch.")
        done = home.moot("assent", "A bench", "--wait", "--seconds", "0.1", passphrase=PASSPHRASE)
        assert done.code == 1
        assert "This computer does the counting, but the teller has stopped, because this computer's clock" in done.err
        assert done.err.endswith("To see what to do: moot doctor\n")


@pytest.mark.slow
def test_vote_is_not_opened_while_a_change_of_its_voters_is_pending(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Ben removes Ana from the committee while the teller, which counts the votes, is offline.

    If he opened a ballot in the committee then, the teller would refuse to count it.
    """
    monkeypatch.setattr("folkmoot.client.ballots._SETTLING_SECONDS", 0.1)
    two = MemberPair(Home(tmp_path / "ana"), Home(tmp_path / "ben"))
    command = ("ballot", "open", "Gravel?", "--committee", "Roads", "--in", "2d")
    with run_in_thread(two.ben.path):
        with run_in_thread(two.ana.path) as ana_node:
            two.ana.person("ana")
            two.ben.person("ben")
            found_together(two, "--min", "2", "--threshold", "adoption=at_least:1/2")
            two.ben.moot("node", "peers", "add", address(ana_node.node))
            two.ben.sign(
                "committee", "form", "Roads", "ana", "ben", "--remit", "Holes", "--wait", "--seconds", PATIENCE
            )
        two.ben.sign("committee", "change", "Roads", "--without", "ana")
        done = two.ben.moot(*command, passphrase=PASSPHRASE)
        assert done.code == 1
        assert "The vote was not started. A recent decision changes who can vote" in done.err
        assert "Ask ana to type: moot doctor" in done.err
        assert two.ben.moot("ballot", "list", "--json").json["ballots"] == []
        two.ben.sign("ballot", "open", "A bench?", "--in", "2d")  # everyone is asked as before
