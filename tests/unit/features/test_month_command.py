"""Test of `moot month` with three people at one computer, from planning the work to the confirmed hours."""

import shlex
from pathlib import Path

import pytest

from folkmoot.formats.parsing.dates import day_start
from tests.support.nodes.shared_computer import SECONDS, WAIT, found_mill


@pytest.mark.slow
@pytest.mark.usefixtures("midday")
def test_month_is_planned_and_its_hours_confirmed_from_the_terminal(tmp_path: Path) -> None:
    with found_mill(tmp_path) as hall:
        assert "moot rota task Cooking daily" in hall.look("month", "show").out
        assert hall.moot("ana", "month", "ask").err.startswith("moot: There are no tasks in that month.")
        hall.sign("ana", "rota", "task", "Cooking", "daily")
        assert "Ask how many hours each of us can give.\n  moot month ask" in hall.look("month", "show").out
        refused = hall.moot("ana", "month", "propose")
        assert refused.err.startswith("moot: There is no rota to propose yet. Ask how many hours")
        assert (
            "is not a month. Write it like May or 2027-05." in hall.moot("ana", "month", "ask", "--of", "Kitchen").err
        )
        asked = hall.sign("ana", "month", "ask", "Our kitchen", "--hours", "60", "--in", "5m", *WAIT)
        assert "You asked everyone: 'Our kitchen', 60 hours in all" in asked.out
        assert "Say how many hours you can give.\n  moot ballot cast" in hall.look("month", "show").out
        for who, hours in (("ana", "10, 12"), ("ben", "20"), ("cleo", "28")):
            hall.sign(who, "ballot", "cast", "Our kitchen", hours)
        assert hall.ballot("Our kitchen", "final")["brief"]["given"][0]["enough"] == 1
        assert "moot month propose" in hall.look(who="ana").out
        made = hall.sign("ana", "month", "propose")
        assert made.out.startswith("We need 60 hours. There is enough: 60 of 60. Hours from each of us: cleo 28")
        shown = hall.look("month", "show").out
        assert "  cleo: 28 hours, 1" in shown
        hall.sign("ben", *shlex.split(made.out.partition("To agree: moot ")[2]), "--wait", *SECONDS)
        assert "The rota is agreed." in hall.look("month", "show").out
        last = hall.look("month", "show", "--json").json["last"]
        hall.clock.reach(day_start(last) + 36 * 3_600_000)  # noon of the day after
        assert "The tasks that you did: Cooking." in hall.moot("cleo", "month", "did", "1h", "--task", "Bins").err
        done = hall.sign("cleo", "month", "did", "1h30m", "--json").json["entries"]
        assert done
        assert hall.moot("cleo", "month", "did").err.startswith("moot: There is nothing to record")
        assert hall.moot("cleo", "month", "yes").code == 1
        shown = hall.look("month", "show", who="ben").out
        assert "cleo did these" in shown
        assert "moot month yes" in shown
        assert hall.sign("ben", "month", "yes", "--json").json["entries"] == done
