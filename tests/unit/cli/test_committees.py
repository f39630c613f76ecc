"""Tests of committees with `moot` commands: forming them, asking them, overruling them and dissolving them."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.nodes.shared_computer import WAIT, Hall, found_mill

# These tests share one node, so they run on the same worker.
pytestmark = pytest.mark.xdist_group("committees")

REMIT = "Repairs of the lane up to 500 a month."


@pytest.fixture(scope="module")
def hall(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Hall]:
    """The council Mill with the committee 'Roads' of Ana and Ben."""
    with found_mill(tmp_path_factory.mktemp("hall")) as hall:
        done = hall.sign("ana", "committee", "form", "Roads", "ana", "ben", "--remit", REMIT, "--reason", "Holes.")
        assert (
            "You agreed to this: form the committee 'Roads' with ana and ben, to decide on: Repairs of the lane"
            in done.out
        )
        decide(hall, "ben")
        yield hall


def decide(hall: Hall, who: str) -> None:
    """Let `who` give the last missing agreement to the only open motion."""
    (motion,) = hall.look("motion", "list", "--json").json["motions"]
    hall.sign(who, "assent", motion["motion"], *WAIT)


@pytest.fixture(scope="module")
def gravel(hall: Hall) -> str:
    """Let the committee decide in a ballot on gravel for the lane, and return the ballot's id."""
    ballot = hall.open("ben", "Gravel for the lane?", "--committee", "roads", "--in", "5m")
    hall.sign("ana", "ballot", "cast", ballot, "yes")
    refused = hall.moot("cleo", "ballot", "cast", ballot, "no")
    assert "Only those who were in the committee 'Roads' when the vote started can answer." in refused.err
    hall.ballot(ballot, "final")
    return ballot


def test_committee_ballot_is_decided_by_its_members_only(hall: Hall, gravel: str) -> None:
    answer = hall.ballot(gravel)
    assert (answer["committee"], answer["remit"], answer["people"]) == ("Roads", REMIT, 2)
    assert answer["result"]["beyond_recall"]
    shown = hall.look("ballot", "show", gravel).out
    assert f"only for the committee 'Roads', which may decide on:\n    {REMIT}\n" in shown
    (roads,) = hall.look("committee", "show", "--json").json["committees"]
    assert (roads["committee"], roads["remit"], roads["dissolved"]) == ("Roads", REMIT, False)
    assert [member["name"] for member in roads["members"]] == ["ana", "ben"]
    assert [(one["ballot"], one["state"]) for one in roads["decisions"]] == [(gravel, "stands")]
    out = hall.look("committee", "show", "Roads").out
    assert out.startswith(f"Roads  ana, ben\nRoads  may decide on:\nRoads    {REMIT}\nRoads  'Gravel for the lane?' (")
    assert "Adopted (1-0)." in out


def test_minutes_and_certificate_say_that_a_committee_decided(hall: Hall, gravel: str) -> None:
    minutes = hall.look("minutes", gravel).out
    assert "2 members of the committee 'Roads'" in minutes
    assert REMIT in minutes
    reads = hall.look("certificate", "get", gravel, "--json").json["reads"]
    assert (reads["committee"], reads["remit"]) == ("Roads", REMIT)


def test_a_committee_can_change_nothing_in_the_council(hall: Hall) -> None:
    for options in (("--remove", "cleo"), ("--elect", "Chair", "--rule", "approval", "--option", "ana")):
        done = hall.moot("ana", "ballot", "open", "More?", "--committee", "Roads", "--in", "1h", *options)
        assert (done.code, done.out) == (1, "")
        assert "A committee's decisions cannot change the council" in done.err
    done = hall.moot("cleo", "ballot", "open", "More?", "--committee", "Roads", "--in", "1h")
    assert "Only members of the committee 'Roads' can start its votes: ana, ben." in done.err


def test_impossible_requests_are_refused(hall: Hall) -> None:
    for args, reason in (
        (("form", "roads", "ana", "--remit", "x"), "There is already a committee called 'roads'"),
        (("form", " ", "ana", "--remit", "x"), "1 to 80 characters"),
        (("form", "Bridges", "ana", "--remit", " "), "1 to 1,000 characters"),
        (("form", "Bridges", "ana", "ana", "--remit", "x"), "named someone twice"),
        (("change", "Roads", "--add", "cleo", "--add", "cleo"), "named someone twice"),
        (("change", "Roads", "--add", "ana"), "Nothing would change"),
        (("change", "Roads"), "Nothing would change"),
        (("change", "Roads", "--without", "cleo"), "You can only remove people who are in the committee"),
        (("change", "Roads", "--without", "ana", "--without", "ben"), "no members left"),
        (("dissolve", "Bridges"), "No committee is called 'Bridges'. There are: 'Roads'."),
    ):
        done = hall.moot("ana", "committee", *args)
        assert (done.code, done.out) == (1, "")
        assert reason in done.err


@pytest.mark.slow
def test_council_can_overrule_change_and_dissolve_a_committee(hall: Hall, gravel: str) -> None:
    hall.sign("cleo", "committee", "overrule", gravel, "--reason", "Too dear.")
    decide(hall, "ben")
    assert "the council has set it aside." in hall.look("committee", "show").out
    assert "  Without effect: the council has set it aside." in hall.look("ballot", "show", gravel).out
    assert "it was set aside" in hall.moot("cleo", "committee", "overrule", gravel).err

    hall.sign("ana", "committee", "change", "Roads", "--add", "cleo", "--without", "ana")
    decide(hall, "ben")
    (roads,) = hall.look("committee", "show", "--json").json["committees"]
    assert [member["name"] for member in roads["members"]] == ["ben", "cleo"]

    running = hall.open("ben", "Sand, then?", "--committee", "Roads", "--in", "1h")
    out = hall.look("committee", "show").out
    assert "'Sand, then?' (" in out
    assert ". Open: 0 of 2 have voted." in out
    assert "No committee has decided that" in hall.moot("ana", "committee", "overrule", running).err
    hall.sign("ana", "committee", "dissolve", "Roads")
    decide(hall, "ben")
    gone = "the committee that asked no longer exists"
    shown = hall.look("ballot", "show", running).out
    assert "This vote will have no result: the committee that asked no longer exists." in shown
    assert "To vote:" not in shown
    assert "No vote is open." in hall.look("remind").out
    assert f"This vote will have no result: {gone}." in hall.moot("ben", "ballot", "cast", running, "yes").err
    assert hall.look("committee", "show").out.startswith("Roads  dissolved\n")
    epochs = hall.look("council", "epochs").out
    for words in (
        "the committee 'Roads' was formed: ana and ben (2 agreed)",
        "the vote 'Gravel for the lane?' was decided by the committee 'Roads'",
        "the council overturned what the committee 'Roads' decided in the vote 'Gravel for the lane?'",
        "the committee 'Roads' was changed: ben and cleo",
        "the committee 'Roads' was dissolved",
    ):
        assert words in epochs


@pytest.mark.slow
def test_a_committees_text_cannot_control_a_readers_terminal(hall: Hall, tmp_path: Path) -> None:
    hall.sign("ana", "committee", "form", "Bells", "ana", "--remit", "Ring\a and \x9b2J clear.")
    decide(hall, "ben")
    options = ("--option", "Loud\a", "--option", "Soft", "--rule", "schulze-winning", "--setting", "status_quo=1")
    ballot = hall.open("ana", "How loud?", "--committee", "Bells", *options, "--in", "5m")
    hall.sign("ana", "ballot", "cast", ballot, "2")
    hall.ballot(ballot, "certified")
    proof = str(tmp_path / "bells.cbor")
    hall.look("certificate", "get", ballot, "-o", proof)
    for shown in (hall.look("ballot", "show", ballot).out, hall.home.moot("certificate", "verify", proof).out):
        assert "Ring and 2J clear." in shown.replace("[U+0007]", "").replace("[U+009B]", "")
        assert shown.replace("\n", "").isprintable()
