"""Tests: what `moot vote` says to a person who comes late, and to a script that names no vote."""

import shlex

import pytest

from tests.support.harness.typist import type_line
from tests.support.nodes.homes import PASSPHRASE
from tests.support.nodes.shared_computer import WAIT, found_mill

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def mill(tmp_path_factory):
    with found_mill(tmp_path_factory.mktemp("mill")) as hall:
        yield hall


def test_a_late_yes_shows_the_decision(mill):
    mill.sign("ana", "propose", "A bench", "--text", "Of larch.", "--move", "-c", "Mill")
    mill.sign("cleo", "assent", "A bench", *WAIT)
    late = type_line(mill.home, "ben", "moot vote bench yes")
    assert late.end == "refused"
    assert late.screen.startswith(type_line(mill.home, "ben", "moot show bench").screen)
    assert "Nothing was signed" in late.screen
    assert "no longer open" in mill.moot("ben", "vote", "bench", "yes").err


def test_vote_and_show_say_the_same_about_a_mistyped_title(mill):
    refused = type_line(mill.home, "ben", "moot vote 'A bnech' yes")
    assert "Nothing found" in refused.screen
    assert refused == type_line(mill.home, "ben", "moot show 'A bnech'")


@pytest.mark.parametrize(
    ("creation", "query"),
    [
        (("propose", "Tea, or coffee", "--text", "Tea.", "--move"), "coffee"),
        (("motion", "office", "baker", "ana"), "baker"),
    ],
)
def test_a_script_gets_an_assent_line_with_its_own_options(mill, creation, query):
    mill.sign("ben", "council", "found", "--name", f"Club for {query}")
    mill.sign("ana", *creation, "-c", "Mill")
    refused = mill.home.moot("--as", "ben", "vote", query, "yes", "-c", "Mill", "--yes", *WAIT)
    assert refused.code == 1
    words = shlex.split(refused.err.partition("To agree: moot ")[2])
    assert words[0] == "assent"
    assert sorted(words[2:]) == sorted(["--as", "ben", "-c", "Mill", "--yes", *WAIT])
    assert mill.look("show", query, "--json").json["state"] == "open"
    assert mill.home.moot(*words, passphrase=PASSPHRASE).code == 0
    assert mill.look("show", query, "--json").json["state"] in ("adopted", "effective")
    late = mill.moot("ben", "vote", query, "yes", "-c", "Mill")
    assert "no longer open" in late.err
    assert "moot assent" not in late.err


def test_no_reminder_is_drafted_for_a_withdrawn_vote(mill):
    mill.open("ana", "A shed?", "--in", "1h", "-c", "Mill")
    mill.sign("ana", "ballot", "withdraw", "A shed?", *WAIT)
    assert "no one to remind" in mill.look("remind", "shed", "-c", "Mill").out
    assert mill.look("remind", "shed", "-c", "Mill", "--json").json["ballots"][0]["text"] == ""
