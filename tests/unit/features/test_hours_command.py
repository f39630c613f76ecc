"""Tests of `moot hours` on two nodes: one member records hours of help, and the other confirms or refuses them."""

from pathlib import Path

import pytest

from tests.support.nodes.homes import PATIENCE, Home, two_members


def run_hours(home: Home, *args: str) -> str:
    result = home.moot("hours", *args)
    assert (result.code, result.err) == (0, "")
    return result.out


def wait_for_entry(home: Home, entry: str) -> None:
    assert home.moot("show", entry, "--wait", "here", "--seconds", PATIENCE).code == 0


@pytest.mark.slow
def test_an_hour_counts_once_the_helped_person_confirms_it(tmp_path: Path) -> None:
    with two_members(tmp_path) as (ana, ben):
        wrote = ben.sign("hours", "gave", "2h", "ana", "shelves").out
        assert wrote == "You helped ana for 2 hours. 'shelves' It counts in three days, unless someone objects.\n"
        entry = ben.moot("hours", "list", "--json").json["entries"][0]["entry"]
        wait_for_entry(ana, entry)
        asked = run_hours(ana, "list")
        assert asked.startswith("ben helped you for 2 hours. 'shelves' Is this correct? ")
        assert "You have given as much time as you have received.\nAn hour here is a promise" in asked
        assert "ben recorded help that you received. You can object " in ana.moot().out
        assert ana.sign("hours", "yes", entry).out == "ben helped you for 2 hours. 'shelves' It counts.\n"
        got = ana.sign("hours", "got", "30m", "ben").out
        assert got == "ben helped you for 30 minutes. It counts.\n", "what she owes is not for whoever looks on"
        asked = run_hours(ana, "list")
        assert "Is this correct?" not in asked
        assert "You have 2 hours and 30 minutes to give back.\n" in asked
        last = ana.moot("hours", "list", "--json").json["entries"][0]["entry"]
        wait_for_entry(ben, last)
        assert "You have given 2 hours and 30 minutes more than you have received.\n" in run_hours(ben, "list")

        ours = ben.sign("hours", "gave", "1h", "--for-us", "snow").out
        assert ours == "You spent 1 hour on something for all of us. 'snow' It counts once someone else confirms it.\n"
        again = ben.sign("hours", "gave", "1h", "ana", "--json").json["entries"][0]
        wait_for_entry(ana, ben.sign("hours", "gave", "45m", "ana", "--json").json["entries"][0])
        assert "2 entries by ben: 1 hour and 45 minutes from ben. Is all of this correct?" in run_hours(ana, "list")
        both = ana.sign("hours", "no", "--of", "ben").out
        shown = [line.partition("  ")[2].partition(".")[0] for line in both.splitlines()]
        assert shown == ["ben helped you for 45 minutes", "ben helped you for 1 hour", ""], (
            "all that she signs comes first"
        )
        assert both.endswith("\nYou said this was wrong.\n")
        wait_for_entry(ben, again)
        wait_for_entry(ana, ben.sign("comment", again, "--text", "It was so.", "--json").json["comment"])
        party = ben.sign("hours", "gave", "3h", "--for-us", "roof", "--and", "ana").out
        assert party.startswith(
            "You spent 3 hours on something for all of us. 'roof' It counts once someone else confirms"
        )
        assert party.endswith("ana spent 3 hours on something for all of us. You recorded this. 'roof' It counts.\n")
        assert run_hours(ben, "list", "--of", "ana", "--year", "1999").startswith("You have given ")
        assert "'shelves'" in run_hours(ben, "list", "--of", "ana")
        gift = ben.sign("hours", "gift", "30m", "ana", "get well").out
        assert gift == "You gave ana 30 minutes as a gift. 'get well' It counts.\n"
        undone = ben.sign("hours", "undo", entry).out
        assert undone == "You helped ana for 2 hours. 'shelves' This was undone and no longer counts.\n"
        assert "only the person who helped" in ben.moot("hours", "undo", entry).err.casefold()
        for wrong in (
            ("gave", "1h"),
            ("gave", "1h", "ana", "--for-us", "snow"),
            ("yes",),
            ("no", again, "--of", "ana"),
        ):
            assert ben.moot("hours", *wrong).code == 2
        for refused, why in (
            (ben.moot("hours", "got", "90s", "ana"), "whole minutes"),
            (
                ben.moot("hours", "gift", "30h", "ana"),
                "You can only give away hours that you have given and not received back: ",
            ),
            (ben.moot("hours", "gift", "1h", "ben"), "Name someone else"),
            (ben.moot("hours", "got", "30h", "ana"), "more than 13 hours"),
            (ben.moot("hours", "got", "999999w", "ana"), "more than 13 hours"),
            (ben.moot("hours", "yes", "--of", "ana"), "ana has not recorded anything for you to confirm."),
        ):
            assert (refused.code, refused.out) == (1, "")
            assert why in refused.err
