"""Tests of `moot ideas`, from asking a question to proposing one of its ideas."""

from pathlib import Path

import pytest

from tests.support.nodes.shared_computer import found_mill

pytestmark = pytest.mark.xdist_group("ballots")

NOISE = "What about the noise?"


def test_ideas_are_collected_marked_and_suggested_as_a_proposal(tmp_path: Path) -> None:
    with found_mill(tmp_path) as hall:
        assert "There are no such questions." in hall.look("ideas", "list").out
        asked = hall.sign("ana", "ideas", "ask", NOISE, "--text", "Below 100 €.")
        assert "To add an idea of your own: moot ideas add" in asked.out
        hall.sign("ben", "ideas", "add", NOISE, "Felt under all chairs")
        hall.sign("cleo", "ideas", "add", NOISE, "Quiet after ten", "--text", "On weekdays.")
        assert "This idea has already been added." in hall.moot("ana", "ideas", "add", NOISE, "quiet after ten").err
        shown = hall.sign("ana", "ideas", "mark", NOISE, "felt under all chairs=yes", "Quiet after ten=no").out
        assert "Felt under all chairs\n    2 yes · 0 OK · 0 no" in shown
        assert "Leave it as it is: 0 yes · 0 OK · 0 no" in shown
        shown = hall.sign("cleo", "ideas", "mark", NOISE, "felt under all chairs=ok", "Quiet after ten=fine").out
        assert "2 yes · 1 OK · 0 no" in shown
        assert "0 yes · 1 OK · 1 no" in shown, "`fine` means `ok`"
        quiet = hall.look("ideas", "show", "noise", "--json").json["ideas"][1]
        hall.sign("ana", "comment", quiet["idea"], "--text", "I come home at eleven.")
        assert "    ana: I come home at eleven." in hall.look("ideas", "show", "noise").out
        hall.sign("ana", "hide", quiet["idea"], "--reason", "We do not speak so.")
        assert "(hidden)" in hall.look("ideas", "show", "noise").out
        hall.sign("ana", "hide", quiet["idea"], "--show")
        assert "(new to you)" not in hall.sign("ben", "ideas", "mark", NOISE, "--rest").out
        both = hall.sign("ben", "ideas", "add", NOISE, "Felt, and quiet", "--from", "Felt under all chairs", "--from", quiet["idea"], "--json").json  # fmt: skip
        assert [(one["title"], one["state"]) for one in both["others"]] == [("Felt under all chairs", "replaced")]
        for args, message in (
            (("mark", NOISE, "quiet"), "is not an answer"),
            (("mark", NOISE, "quiet=perhaps"), "is not an answer"),
            (("mark", NOISE, "quiet after ten=yes", "roof=no"), "matches no idea"),
            (("mark", NOISE), "Name an idea"),
            (("mark", "garden", "--rest"), "matches no question"),
            (("end", NOISE), "Only ana, who asked the question, can do this"),
        ):
            assert message in hall.moot("ben", "ideas", *args).err
        assert (
            "moot propose 'Quiet" in (over := hall.sign("ana", "ideas", "end", NOISE).out)
            or "moot propose 'Felt" in over
        )
        assert "over" in hall.look("ideas", "list").out
        assert hall.look("ideas", "list", "--json").json["questions"][0]["enough"]
        assert "You withdrew the question." in hall.sign("ana", "ideas", "end", NOISE, "--back").out


def test_a_sixth_idea_is_refused_unless_it_replaces_one(tmp_path: Path) -> None:
    with found_mill(tmp_path) as hall:
        hall.sign("ana", "ideas", "ask", NOISE)
        for title in ("Felt", "Rugs", "Slippers", "Curtains", "Cork"):
            hall.sign("ben", "ideas", "add", NOISE, title)
        assert "Only 5 ideas by each member" in hall.moot("ben", "ideas", "add", NOISE, "Doors").err
        assert "Doors" in hall.sign("ben", "ideas", "add", NOISE, "Doors", "--from", "Cork").out
