"""Tests of `moot absent`: the day until which someone is absent, as people type it."""

from pathlib import Path

import pytest

from tests.support.harness.clocks import use_clock
from tests.support.nodes.homes import PASSPHRASE, PATIENCE, Home, run_in_thread

WAIT = ("--wait", "--seconds", PATIENCE)


def list_absent_members(home: Home) -> list[str]:
    members = home.moot("council", "roll", "--json").json["members"]
    return [member["name"] for member in members if member["absent"]]


@pytest.mark.slow
def test_a_member_away_until_a_day_is_back_on_it(tmp_path: Path) -> None:
    with use_clock() as clock, run_in_thread(tmp_path / "home", clock) as node:
        home = node.home
        home.moot("council", "found", "--name", "Mill", "ana", "ben", passphrase=f"{PASSPHRASE}\n{PASSPHRASE}")
        output = home.sign("absent", "--until", "in 5 minutes", *WAIT, "--as", "ben").out
        assert "You are away from Mill now.\nYou will be back on " in output
        assert list_absent_members(home) == ["ben"]
        home.sign("ballot", "open", "Bell?", "--in", "2d", "--as", "ana")
        (reminder,) = home.moot("remind", "--json").json["ballots"]
        assert [one["name"] for one in reminder["missing"]] == ["ana"], "nobody waits for who is away"
        clock.pass_by(6 * 60)  # only minutes, since a teller distrusts a clock that jumps by days
        home.client().wait(None, lambda: not list_absent_members(home) or None, float(PATIENCE))
        assert "That day has passed" in home.moot("absent", "--until", "1.1.2020", "--as", "ben").err
