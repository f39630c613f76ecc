"""Tests of warnings before commands that affect others: tellers that keep counting, and votes that become void."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.nodes.shared_computer import Hall, found_mill

from .test_motions import WAIT

MILL = ("-c", "Mill")


@pytest.fixture(scope="module")
def hall(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Hall]:
    with found_mill(tmp_path_factory.mktemp("hall")) as hall:
        yield hall


def test_voiding_a_vote_needs_confirmation(hall: Hall) -> None:
    """A program has to confirm explicitly that a vote becomes void, where the rules still allow it at all."""
    quick = ("--min", "1", "--reason", "few", "--notice", "0", "--discussion", "0", "--rules", "folkmoot/2")
    hall.home.found("ana", "--name", "Old", *quick)
    for name in ("Old", "Mill"):
        hall.sign("ana", "propose", "A bench", "--text", "Under the tree.", "-c", name)
        hall.open("ana", "A bench?", "--proposal", "A bench", "--adopt", "--in", "1h", "-c", name)
    for words in (("amend", "A bench", "--withdraw"), ("erase", "A bench")):
        done = hall.moot("ana", *words, "-c", "Old")
        assert (done.code, done.out) == (1, "")
        assert "'A bench?' is about this. If you go ahead, that vote will have no result." in done.err
        assert "add --yes" in done.err
    twice = hall.moot("ana", "ballot", "open", "Twice?", "--proposal", "A bench", "--adopt", "-c", "Old")
    assert "'A bench?' is about the same thing. It is open until " in twice.err
    done = hall.sign("ana", "amend", "A bench", "--withdraw", "--yes", "-c", "Old")
    assert done.out == "You have withdrawn 'A bench'.\n"
    done = hall.sign("ana", "amend", "A bench", "--withdraw", "-c", "Mill")
    assert "'A bench?' is about this, and will go on anyway." in done.err
    hall.sign("ben", "ballot", "cast", "A bench?", "yes", "-c", "Mill")


def test_an_author_is_told_that_the_vote_on_her_text_goes_on(hall: Hall) -> None:
    hall.sign("ana", "propose", "Dues", "--text", "Ten euros.", *MILL)
    hall.open("ben", "Shall we?", "--proposal", "Dues", "--adopt", "--in", "1h", *MILL)
    for change in (("--text", "Twenty euros."), ("--withdraw", "--yes")):
        said = hall.sign("ana", "amend", "Dues", *change, *MILL).err
        assert "The vote 'Shall we?' goes on until " in said
        assert "It is about another version of this text." in said
        assert "To ask to cancel it: moot ballot withdraw " in said
    assert "this vote goes on, and can still approve the text" in hall.look("ballot", "show", "Shall we?", *MILL).out


def test_a_vote_that_outlasts_the_protection_of_its_text_says_what_its_count_does(tmp_path: Path) -> None:
    with found_mill(tmp_path) as hall:
        runs = {"Hens": "80d", "Goats": "100d"}
        for title, duration in runs.items():
            hall.sign("ana", "propose", title, "--text", "Five of them.", *MILL)
            hall.open("ben", f"Keep {title}?", "--proposal", title, "--adopt", "--in", duration, *MILL)
            for name in ("ana", "ben"):
                hall.sign(name, "ballot", "cast", f"Keep {title}?", "yes", *WAIT, *MILL)
            hall.sign("ana", "erase", title, "--yes", *MILL)
        for title, is_void in (("Keep Hens?", False), ("Keep Goats?", True)):
            assert ("the text was deleted" in hall.look("ballot", "show", title, *MILL).out) == is_void
        for title, is_void in (("Keep Hens?", False), ("Keep Goats?", True)):
            counted = hall.ballot(title, "final")
            assert bool(counted["result"]["lapsed"]) == is_void


@pytest.mark.slow
def test_removing_a_tellers_owner_explains_how_to_replace_the_teller(hall: Hall) -> None:
    (node,) = hall.look("device", "list", "--json", *MILL).json["nodes"]
    hall.sign("ben", "node", "revoke", node, *WAIT, *MILL)
    hall.sign("cleo", "node", "revoke", node, *WAIT, *MILL)
    done = hall.sign("ben", "remove", "ana", *MILL)
    assert "ana runs a computer that counts for us." in done.err
    assert "moot motion tellers OFFER" in done.err
    done = hall.sign("cleo", "remove", "ana", *WAIT, *MILL)
    first, second, *_ = done.out.splitlines()
    assert first == "Decided: ana was removed."
    assert second.startswith("The computer that ana ran still counts for us")
    assert "The computer that ana ran still counts" in hall.look(who="ben").out
    assert "no member lists it any more" in hall.home.moot("doctor").out
