"""Tests of `moot meeting`: calling a meeting, and its agenda."""

import re
import time
from pathlib import Path

import pytest

from folkmoot.formats.parsing.durations import format_local_time
from tests.support.nodes.homes import PASSPHRASE, PATIENCE, run_in_thread
from tests.walkthroughs.terminal import Step, Terminal


@pytest.mark.slow
@pytest.mark.usefixtures("midday")
def test_meeting_is_called_held_and_minuted_from_the_terminal(tmp_path: Path) -> None:
    local_now = format_local_time(time.time_ns() // 1_000_000)
    with run_in_thread(tmp_path / "home") as node:
        home = node.home
        home.moot("council", "found", "--name", "Mill", "ana", "ben", passphrase=f"{PASSPHRASE}\n{PASSPHRASE}")
        assert 'moot meeting call "Tuesday 7pm"' in home.moot("meeting", "show").err
        assert (
            "That time has passed."
            in home.moot("meeting", "call", "1.1.2020 19:00", "--as", "ana", passphrase=PASSPHRASE).err
        )
        called = home.sign("meeting", "call", "tomorrow", "--where", " In  the hall", "--as", "ana", "--json").json
        assert (called["where"], called["stage"]) == ("In the hall", "called")
        home.sign("propose", "A bench", "--text", "Of larch.", "--as", "ben")
        home.sign("meeting", "point", "The noise", "--as", "ben")
        shown = home.moot("meeting", "show").out
        assert ", 7 pm, In the hall\n1. A bench: " in shown
        assert "\n2. The noise: ben wants to talk about this.\n" in shown
        assert "Are you coming to the meeting?" in home.moot("--as", "ben").out
        later = home.sign(
            "meeting", "call", "31.12.2098 19:00", "--instead", called["meeting"], "--as", "ana", "--json"
        ).json
        assert later["at"] > called["at"]
        assert "moot meeting answer CHOICE 2098-12-31" in home.moot("--as", "ben").out
        home.sign("meeting", "answer", "from-home", "2098-12-31", "--as", "ben")
        shown = home.moot("meeting", "show").out
        assert "Coming: ana\nFrom home: ben\nThat is enough" in shown
        assert home.moot("meeting", "show", "--json").json["replies"]["missing"] == []
        assert "only the person who called" in home.moot("meeting", "off", "--as", "ben", passphrase=PASSPHRASE).err
        home.sign("meeting", "off", "--as", "ana")
        assert "(cancelled)" in home.moot("meeting", "list").out
        current = home.sign("meeting", "call", local_now, "--as", "ben", "--json").json
        board = tmp_path / "board.html"
        home.moot("meeting", "show", "--html", str(board))
        assert "<b>The noise</b>" in board.read_text()
        home.sign("meeting", "begin", "--as", "ana")
        home.sign("meeting", "note", "Quiet after ten.", "--about", "2", "--as", "ana")
        home.sign("assent", "A bench", "--as", "ben")
        home.sign("assent", "A bench", "--as", "ana", "--wait", "--seconds", PATIENCE)
        assert (
            "more people than" in home.moot("meeting", "end", "--room", "9", "--as", "ana", passphrase=PASSPHRASE).err
        )
        over = format_local_time(current["at"] + 1_200_000)
        home.sign("meeting", "end", "--room", "2", "--at", over, "--as", "ana")
        home.sign("meeting", "confirm", current["meeting"], "--as", "ben")
        day = local_now[:10]
        text = home.moot("minutes", day).out
        for expected in (
            "In the room: 2 of 2. Counted by ana.",
            "A bench\n    Decided on",
            "The noise\n    Quiet after ten. (ana)",
            "Confirmed by\n------------\n    ben\n",
        ):
            assert expected in text
        news = re.search(r"Minutes of our meeting on .*\n +(moot minutes .*)", home.moot("--as", "ben").out)
        assert news is not None
        assert home.moot(*news[1].split()[1:]).out == text
        home.moot("minutes", day, "--html", str(board), "--force")
        assert "<p>Minutes taken by</p>" in board.read_text()


@pytest.mark.slow
def test_a_second_meeting_at_the_same_time_is_questioned(tmp_path: Path) -> None:
    call = ("meeting", "call", "31.12.2098 19:00", "--json")
    with run_in_thread(tmp_path / "home") as node:
        home = node.home
        home.person("ana")
        home.sign("council", "found", "--name", "Mill", "--min", "1", "--reason", "few")
        home.sign(*call)
        home.sign("meeting", "off")
        first = home.sign(*call)
        moved = home.sign(*call, "--instead", first.json["meeting"], "--where", "In the yard")
        assert "already planned" not in first.err + moved.err
        terminal = Terminal(home.path, {"ana": PASSPHRASE})
        terminal.run(Step("moot meeting call '31.12.2098 19:00'", ["Have two meetings at that time? [y/N]: n"]), 1)
        second = home.sign(*call)
        assert "A meeting is already planned for that time" in second.err
        assert second.json["meeting"] != first.json["meeting"]


@pytest.mark.slow
@pytest.mark.usefixtures("midday")
def test_commands_say_what_they_did_and_refuse_what_has_no_effect(tmp_path: Path) -> None:
    with run_in_thread(tmp_path / "home") as node:
        home = node.home
        home.moot("council", "found", "--name", "Mill", "ana", "ben", passphrase=f"{PASSPHRASE}\n{PASSPHRASE}")

        def sign(*words: str) -> str:
            return home.sign(*words, "--as", "ana").out

        def refuse(*words: str) -> str:
            result = home.moot(*words, "--as", "ana", passphrase=PASSPHRASE)
            assert result.code == 1
            return result.err

        meeting = home.sign("meeting", "call", "31.12.2098 19:00", "--as", "ana", "--json").json["meeting"]
        assert "more than a day away" in refuse("meeting", "begin")
        assert "has not begun yet" in refuse("meeting", "note", "Too early.")
        sign("meeting", "call", format_local_time(time.time_ns() // 1_000_000), "--instead", meeting)
        sign("meeting", "point", "The noise")
        sign("meeting", "begin")
        assert "has already begun" in refuse("meeting", "off")
        assert "has already begun" in refuse("meeting", "call", "31.12.2098 19:00", "--instead", meeting)
        assert "no longer answer" in refuse("meeting", "answer", "no")
        assert "under item 1: The noise" in sign("meeting", "note", "Quiet after ten.", "--about", "1")
        note = home.sign("meeting", "note", "Ana is slow.", "--as", "ben", "--json").json["operation"]
        assert "Quiet after ten. (ana)\nSomething else\n    Ana is slow." in home.moot("minutes", meeting).out
        sign("hide", note, "--reason", "An insult")
        assert "Ana is slow." not in home.moot("minutes", meeting).out
        assert re.search(r"is a meeting, but this command needs [\w ]+\. ", refuse("hide", meeting, "--reason", "No"))
        assert "still to come" in refuse("meeting", "end", "--room", "2", "--at", "23:00")
        assert "has ended" in sign("meeting", "end", "--room", "2")
        assert "keep an earlier record" in sign("meeting", "end", "--room", "1", "--meeting", meeting)
