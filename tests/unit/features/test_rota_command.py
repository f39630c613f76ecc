"""Tests of `moot rota` on two nodes: defining tasks, adopting a rota, and swapping a shift."""

from pathlib import Path

import pytest

from tests.support.nodes.homes import PASSPHRASE, PATIENCE, Home, two_members
from tests.support.nodes.two_computers import wait_until


def wait_for_operation(home: Home, operation: str) -> None:
    assert home.moot("show", operation, "--wait", "here", "--seconds", PATIENCE).code == 0


@pytest.mark.slow
@pytest.mark.usefixtures("midday")
def test_a_rota_applies_once_both_agree_and_a_shift_is_swapped(tmp_path: Path) -> None:
    with two_members(tmp_path, "--min", "2", "--reason", "a test") as (ana, ben):
        assert "moot rota task Cooking daily" in ana.moot("rota", "list").out
        assert ana.moot("rota", "propose").code == 1
        assert "The next rota takes this into account" in ana.sign("rota", "task", "Cooking", "daily").out
        ana.sign("rota", "task", "Bins", "mon", "thursday", "--every", "2", "--people", "2")
        ana.sign("rota", "task", "cooking", "daily")
        ana.sign("rota", "say", "Cooking", "--was", "heavy", "--can", "rather-not")
        for misspelt in (("say", "Coking", "--can", "no"), ("task", "Coking", "never")):
            assert "There is no task called 'Coking'" in ana.moot("rota", *misspelt).err
        ana.sign("rota", "part", "half")
        ana.sign("rota", "part", "whole")
        listed = ana.moot("rota", "list").out
        assert "Cooking: every day; heavy\n" in listed
        assert "Bins: Monday and Thursday, every 2 weeks, 2 people; plain\n" in listed
        ana.sign("rota", "task", "Bins", "never")
        for wrong, code in (
            (("task", "Bins", "someday"), 1),
            (("say", "Bins"), 2),
            (("away", "9d", "8d"), 1),
            (("swap", "1d"), 1),
        ):
            assert ana.moot("rota", *wrong).code == code

        made = ana.sign("rota", "propose", "--weeks", "2", "--json").json
        wait_for_operation(ben, made["motion"])
        assert "ana has proposed a rota for" in ben.moot("rota", "list").out
        ben.sign("assent", made["proposal"], "--attached", made["attached"], "--wait")
        shifts = ben.moot("rota", "list", "--json").json["shifts"]
        assert len(shifts) == 14
        mine = [one["day"] for one in shifts if one["who"]["name"] == "ben"]
        assert len(mine) == 7
        output = ben.sign("rota", "swap").out
        assert (
            output
            == f"You asked the others for a replacement. Until someone takes over, it is still your shift: Cooking, {mine[0]}.\n"
        )
        offer = next(one["offer"] for one in ben.moot("rota", "list", "--json").json["shifts"] if one["offer"])
        wait_for_operation(ana, offer)
        assert (
            f"  ben needs a replacement. To take over: moot rota take {mine[0]} Cooking\n"
            in ana.moot("rota", "list").out
        )
        assert "ben is looking for someone to take over: Cooking (" in ana.moot().out
        assert ana.sign("rota", "take", mine[0], "cooking").out == f"This is your shift now: Cooking, {mine[0]}.\n"
        wait_until(ben, lambda: "  ana does this instead of you.\n" in ben.moot("rota", "list").out)
        assert (
            f"To find a replacement: moot rota swap {mine[0]} Cooking\n"
            in ana.sign("rota", "away", mine[0], mine[0]).out
        )
        away = ana.sign("rota", "away", "1d", "3d", "--json").json["operation"]
        assert away

        ana.sign("rota", "task", "Cooking", "daily", "--people", "2")
        made = ana.sign("rota", "propose", "--weeks", "1", "--from", "20d", "--json").json
        wait_for_operation(ben, made["motion"])
        ben.sign("assent", made["proposal"], "--attached", made["attached"], "--wait")
        wait_for_operation(ana, ben.sign("rota", "swap", "20d", "--json").json["operation"])
        assert "  ben needs a replacement.\n" in ana.moot("rota", "list").out
        assert "You already do this task on that day" in ana.moot("rota", "take", "20d", passphrase=PASSPHRASE).err
