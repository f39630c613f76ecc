"""Votes from two computers that had not heard of each other, in the terminal."""

import shutil

import pytest

from tests.support.nodes.homes import PASSPHRASE, Home, run_in_thread

ASKED = "You also answered on another device. For now, 'Yes' counts."
NOTE = "Your “Yes” stands. Your “No” does not count."


@pytest.mark.slow
@pytest.mark.parametrize("is_clear", [False, True])
def test_crossed_votes_are_reported_until_one_more_is_cast(tmp_path, monkeypatch, is_clear):
    monkeypatch.setattr("folkmoot.views.queries.last_answers._CLEAR_LEAD_MS", -(10**9) if is_clear else 10**9)
    names, vote = ("ana", "ben", "cyd"), ("--as", "ben", "vote", "A bridge?")
    with run_in_thread(tmp_path / "home") as running:
        home = running.home
        for name in names:
            home.person(name)
        home.moot("council", "found", "--name", "Mill", *names, passphrase="\n".join([PASSPHRASE] * 3))
        home.sign("--as", "ana", "ballot", "open", "A bridge?", "--in", "30d", "--wait")
    laptop = Home(shutil.copytree(home.path, tmp_path / "laptop"))
    laptop.sign(*vote, "no", "--offline", str(tmp_path / "vote"))
    with run_in_thread(home.path):
        for choice in ("abstain", "yes"):
            home.sign(*vote, choice)
        assert home.moot("submit", str(tmp_path / "vote")).code == 0
        overview = home.moot("--as", "ben")
        assert (NOTE in overview.err, ASKED in overview.out) == (is_clear, not is_clear)
        assert home.sign(*vote, "no", "--json").json["fate"] in ("sent", "confirmed")
        overview = home.moot("--as", "ben")
        assert (overview.err, "another device" in overview.out) == ("", False)
