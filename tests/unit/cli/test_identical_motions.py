"""Tests: members who make the same motion decide together, whether or not they knew of each other's motion."""

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import pytest

from folkmoot.cli.actions.motions import motions
from folkmoot.views.queries.motions import assent_operations, motion_drafts
from folkmoot.views.schemas import ProposalAnswer
from tests.support.nodes.homes import PATIENCE, run_in_thread
from tests.unit.cli.test_motions import Hall

# These tests share one node, so they stay on one worker.
pytestmark = [pytest.mark.xdist_group("same motion"), pytest.mark.slow]

WAIT = ("--wait", "--seconds", PATIENCE)
QUICK = ("--notice", "0", "--discussion", "0", "--grace", "1s")


@contextmanager
def run_hall(home: Path, *options: str) -> Iterator[Hall]:
    """Run a council of Ana, Ben and Cleo, whose node is the teller. options: of `moot council found`."""
    with run_in_thread(home) as node:
        hall = Hall(node.home)
        few = ("--min", "1", "--reason", "few", "--threshold", "admission=at_least:1/50", *QUICK, *options)
        node.home.found("ana", "--name", "Mill", *few)
        ticket = hall.sign("ana", "invite", "--uses", "2", "--json").json["ticket"]
        for name in ("ben", "cleo"):
            hall.sign(name, "join", ticket)
        hall.sign("ana", "admit", "ben", "cleo", *WAIT)
        yield hall


@pytest.fixture(scope="module")
def hall(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Hall]:
    """A council in which two members are enough to decide, and whose rules count each motion alone."""
    with run_hall(tmp_path_factory.mktemp("hall") / "home", "--rules", "folkmoot/5") as hall:
        yield hall


def move_separately(hall: Hall, who: str, *args: str) -> str:
    """Make a motion, or agree to one, as if its author knew no equal motions. Return the motion's id.

    args: the `moot` command.
    """
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(motions, "identical_motions", lambda voice, effect: [])
        patch.setattr(motion_drafts, "_list_open_motions", lambda council, effect, now: [])
        patch.setattr(assent_operations, "_list_equal_motions", lambda council, motion: [council.motions[motion]])
        motion: str = hall.sign(who, *args, "--json").json["motion"]
    return motion


def move_together(hall: Hall, first: tuple[str, ...], second: tuple[str, ...]) -> None:
    """Let Ana run the first `moot` command and Ben the second, and check that their common motion is decided."""
    moved = hall.sign("ana", *first, "--json").json
    joined = hall.sign("ben", *second, *WAIT, "--json").json
    assert (moved["state"], joined["motion"], joined["state"]) == ("open", moved["motion"], "effective")


def test_equal_motions_are_merged_however_they_are_typed(hall: Hall) -> None:
    hall.sign("cleo", "propose", "A bench", "--text", "Of larch.")
    move_together(hall, ("motion", "adopt", "A bench"), ("motion", "adopt", "a bench"))
    assert "Decided: " in hall.sign("cleo", "motion", "adopt", "A bench").out
    move_together(
        hall, ("motion", "office", "The Keys", "cleo", "ben"), ("motion", "office", "the  keys", "ben", "cleo")
    )
    warm = ("motion", "charter", "--purpose", "To keep warm")
    move_together(hall, warm, warm)
    done = hall.moot("cleo", *warm)
    assert (done.code, done.err) == (1, "moot: This is already in the charter, so there is nothing to change.\n")
    remit = ("--remit", "Repairs of the lane.")
    roads = ("committee", "form", "Roads", "ana", "cleo", *remit)
    move_together(hall, roads, ("committee", "form", "roads", "cleo", "ana", *remit))
    move_together(hall, ("committee", "dissolve", "Roads"), ("committee", "dissolve", "roads"))


def test_a_supporters_own_reason_becomes_a_comment(hall: Hall) -> None:
    stove = hall.sign("cleo", "propose", "Stove", "--text", "x", "--json").json["proposal"]
    moved = hall.sign("ana", "motion", "adopt", stove, "--reason", "It is cold.", "--json").json["motion"]
    hall.sign("ben", "motion", "adopt", stove, "--reason", "Mine broke.", *WAIT)
    shown = hall.look("motion", "show", moved)
    assert "  It is cold.\n" in shown.out
    assert shown.out.endswith("    Mine broke.\n")


def get_council_id(hall: Hall) -> str:
    council_id: str = hall.look("council", "list", "--json").json["councils"][0]["council"]
    return council_id


def test_an_assent_to_one_of_two_equal_motions_counts_for_both(hall: Hall) -> None:
    proposal = hall.sign("cleo", "propose", "Gate", "--text", "x", "--json").json["proposal"]
    first = move_separately(hall, "ana", "motion", "adopt", proposal)
    second = move_separately(hall, "ben", "motion", "adopt", proposal)
    assert first != second
    assert hall.sign("ana", "assent", second, *WAIT).out.endswith("Decided: 'Gate' was adopted.\n")
    answer = hall.home.client().get(f"/v1/councils/{get_council_id(hall)}/proposals/{proposal}", ProposalAnswer)
    assert sorted(motion.state for motion in answer.motions) == ["effective", "lapsed"]


def make_redundant_motion(hall: Hall, office: str) -> tuple[str, str]:
    """Give Cleo an office by a motion of Ana and Ben. Return the id of that motion, and of Cleo's own equal one."""
    left, other = (move_separately(hall, who, "motion", "office", office, "cleo") for who in ("cleo", "ana"))
    move_separately(hall, "ben", "assent", other, *WAIT)
    listed = [motion["motion"] for motion in hall.look("motion", "list", "--json").json["motions"]]
    assert left not in listed
    return other, left


@pytest.mark.long
def test_a_late_assent_does_not_restore_an_earlier_office_holder(hall: Hall) -> None:
    _, left = make_redundant_motion(hall, "Treasurer")
    move_together(hall, ("motion", "office", "Treasurer", "ben"), ("motion", "office", "Treasurer", "ben"))
    late = hall.moot("ana", "assent", left)
    assert late.code == 1
    assert "the same thing has already been decided" in late.err
    # The same command after the decision makes a new motion with one assent.
    again = hall.sign("ana", "motion", "office", "Treasurer", "cleo", "--json").json
    assert (again["motion"] == left, again["yes"], again["state"]) == (False, 1, "open")


def test_assents_to_equal_motions_are_withdrawn_after_the_decision(hall: Hall) -> None:
    done, left = make_redundant_motion(hall, "Chair")
    hall.sign("cleo", "assent", done)
    shown = hall.look("motion", "show", left, "--json").json
    assert (shown["state"], shown["epoch"]) == ("lapsed", None)
    assert [given["counts"] for given in shown["assents"]] == [False]


def test_the_newest_rules_show_and_count_equal_motions_as_one(tmp_path: Path) -> None:
    with run_hall(tmp_path / "home", "--threshold", "adoption=at_least:1/1") as hall:
        office = ("motion", "office", "Cook", "cleo")
        first = move_separately(hall, "ana", *office)
        assert move_separately(hall, "ben", *office, "--reason", "Her soup.") == first
        (listed,) = hall.look("motion", "list", "--json").json["motions"]
        second = listed["twins"][0]["motion"]
        shown = hall.look("motion", "show", second).out
        assert ("ana and ben asked for the same thing, and are counted together." in shown, "Her soup." in shown) == (True, True)  # fmt: skip
        hall.sign("ben", "assent", first, "--withdraw")
        assert hall.sign("cleo", "assent", second, "--json").json["yes"] == 2
        move_separately(hall, "ben", *office)
        assert hall.look("motion", "show", first, *WAIT, "--json").json["state"] == "effective"
