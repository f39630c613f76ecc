"""No person founds a council for twelve or more without choosing what happens if few take part."""

import pytest

from folkmoot.client.charters import build_new_charter
from folkmoot_protocol.council.charter import parse_charter
from tests.support.harness.typist import type_line
from tests.support.nodes.homes import run_in_thread

FOUND = "moot council found --name Oak"


@pytest.fixture
def home(tmp_path):
    with run_in_thread(tmp_path / "home") as (home, _, _):
        home.person("ana")
        yield home


def test_only_a_person_whose_options_leave_it_open_is_asked(home):
    asked = ["--people 12", "--people 30 --supporters 2", "--people 30 --rules folkmoot/7"]
    settled = ["--voters-decide", "--quorum at_least:1/3", "--notice 1h", "--threshold charter=at_least:3/4"]
    unasked = ["--people 11", *(f"--people 30 {one}" for one in (*settled, "--json"))]
    ends = {options: type_line(home, "ana", f"{FOUND} {options}").end for options in (*asked, *unasked)}
    assert ends == dict.fromkeys(asked, "asks") | dict.fromkeys(unasked, "signs")


def test_the_question_has_both_prices_and_what_joining_a_federation_takes(home):
    screen = type_line(home, "ana", f"{FOUND} --people 30").screen
    assert "1. The usual rules. A vote only counts if 15 of 30 take part." in screen
    assert "2. Those who vote decide. If only 6 of 30 vote" in screen
    assert "joining a federation or changing these rules takes a yes from most of all members" in screen


@pytest.mark.parametrize(("answer", "quorum"), [(1, 15), (2, 6)])
def test_the_answer_becomes_the_charter(home, monkeypatch, answer, quorum):
    monkeypatch.setattr("folkmoot.cli.actions.motions.charter_prices.ask_number", lambda *_: answer)
    typed = type_line(home, "ana", f"{FOUND} --people 30", sign=True, agree=lambda question: "invit" not in question)
    assert typed.end == "done", typed.screen
    charter = parse_charter(home.moot("council", "charter", "--json").json["charter"])
    assert charter.ballots.quorum.needed(30) == quorum
    assert charter.thresholds["charter"].needed(30) > 15


def test_a_script_gets_the_usual_rules(home):
    home.sign("--as", "ana", "council", "found", "--name", "Oak", "--people", "30")
    charter = parse_charter(home.moot("council", "charter", "--json").json["charter"])
    assert charter.ballots == build_new_charter("commune", "Oak", "", {}).ballots
