"""A person is asked before she creates a second item with the same name. A script is not."""

import pytest

from tests.support.harness.typist import type_line
from tests.support.nodes.shared_computer import WAIT, found_mill

pytestmark = [pytest.mark.xdist_group("duplicates"), pytest.mark.long]


@pytest.fixture(scope="module")
def mill(tmp_path_factory):
    with found_mill(tmp_path_factory.mktemp("mill")) as hall:
        yield hall


def list_doubts(typed):
    return [question for question in typed.questions if "second" in question]


@pytest.mark.parametrize(
    "line",
    [
        "moot propose Bench --text Larch -c Mill",
        "moot propose Swing --text Oak --move -c Mill",
        "moot propose Noise --talk -c Mill",
        "moot ballot open Stove -c Mill",
        "moot survey ask Paths --statement Wide --statement Lit -c Mill",
        "moot order open Supper --article Jam=3 -c Mill",
        "moot ideas ask Garden -c Mill",
        "moot council found --name Orchard ana ben",
        "moot federation found Coast --endorsement-notice 7d",
    ],
)
def test_only_a_person_is_asked_and_before_her_passphrase(mill, line, monkeypatch):
    first = type_line(mill.home, "ana", line, sign=True)
    assert (first.end, list_doubts(first)) == ("done", []), first.screen
    declined = type_line(mill.home, "ana", line, agree=lambda question: "second" not in question)
    assert declined.end == "refused", declined.screen
    advice = declined.screen.partition("To see it: ")[2].splitlines()[0]
    assert type_line(mill.home, "ana", advice).end == "done"
    meant = type_line(mill.home, "ana", line)
    assert (meant.end, len(list_doubts(meant))) == ("signs", 1), meant.screen
    monkeypatch.setattr("folkmoot.cli.terminal.consent.is_run_by_script", lambda *_: True)
    scripted = type_line(mill.home, "ana", line)
    assert (scripted.end, list_doubts(scripted)) == ("signs", [])


def test_a_decided_title_can_be_used_again(mill):
    mill.sign("ana", "propose", "Dues", "--text", "Ten.", "--move", "-c", "Mill")
    mill.sign("ben", "assent", "Dues", "-c", "Mill", *WAIT)
    typed = type_line(mill.home, "ana", "moot propose Dues --text Twelve -c Mill")
    assert (typed.end, typed.questions) == ("signs", [])


def test_founding_a_council_again_keeps_its_name_without_a_question(mill):
    typed = type_line(mill.home, "ana", "moot council found --from Mill")
    assert (typed.end, list_doubts(typed)) == ("signs", []), typed.screen


def test_a_member_who_joins_again_is_told_that_he_is_one(mill):
    ticket = mill.sign("ana", "invite", "-c", "Mill", "--json").json["ticket"]
    typed = type_line(mill.home, "ben", f"moot join {ticket}", sign=True)
    assert typed.end == "refused"
    assert "You are already a member" in typed.screen
