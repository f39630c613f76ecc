"""Tests of revoking a device with which a member has voted and agreed to motions.

The votes and assents that become invalid are signed again with another device, or shown to the member.
"""

from collections.abc import Iterator
from typing import Any

import pytest

from folkmoot.engine.home.keystore import Keystore
from tests.support.nodes.homes import CHEAP, PASSPHRASE
from tests.support.nodes.shared_computer import WAIT, Hall, found_mill

# These tests share one node, so they stay on one worker.
pytestmark = pytest.mark.xdist_group("revoked")


@pytest.fixture(scope="module")
def hall(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Hall]:
    with found_mill(tmp_path_factory.mktemp("hall")) as hall:
        yield hall


def enrol_device(hall: Hall, name: str) -> str:
    """Register another device for Ben, and return its key. name: the name of the new key."""
    keystore = Keystore(hall.home.config.keys_dir, cost=CHEAP)
    keystore.create(name, PASSPHRASE.encode(), keystore.unlock("ben", PASSPHRASE.encode()).person_seed)
    membership = hall.look("device", "list", "ben", "--json").json["membership"]
    offer = hall.sign(name, "device", "offer", membership, "--no-node", "--json").json["offer"]
    key: str = hall.sign("ben", "device", "enrol", offer, *WAIT, "--json").json["device"]
    return key


def get_bens_vote(hall: Hall, ballot: str) -> Any:
    """Return Ben's vote in a ballot as everyone sees it."""
    return next(vote["cast"] for vote in hall.ballot(ballot)["votes"] if vote["voter"]["name"] == "ben")


def test_votes_and_assents_are_signed_again_before_the_device_is_revoked(hall: Hall) -> None:
    lost = enrol_device(hall, "ben2")
    hall.open("ana", "Larch?", "--in", "5m")
    hall.sign("ben2", "ballot", "cast", "Larch?", "no", "--reason", "Oak lasts.")
    moved = hall.sign("ben2", "motion", "office", "Treasurer", "ana", "--json").json["motion"]
    done = hall.sign("ben", "device", "revoke", lost, "--again", *WAIT)
    assert "your vote 'no' in 'Larch?'" in done.out
    assert "your agreement to give the role 'Treasurer' to ana" in done.out
    assert "2 of these were repeated from this computer." in done.out
    cast = get_bens_vote(hall, "Larch?")
    assert (cast["choice"], cast["reason"], cast["lost"]) == ("no", "Oak lasts.", False)
    assert hall.look("motion", "show", moved, "--json").json["yes"] == 1
    assert hall.ballot("Larch?", "certified")["result"]["voted"] == 1


def test_a_vote_on_another_device_during_the_prompt_is_changed(hall: Hall, monkeypatch: pytest.MonkeyPatch) -> None:
    enrol_device(hall, "ben9")
    hall.open("ana", "Willow?", "--in", "5m")

    def vote_elsewhere(*_: object, **__: object) -> str:
        hall.sign("ben9", "ballot", "cast", "Willow?", "no")
        return "yes"

    with monkeypatch.context() as patch:
        patch.setattr("click.prompt", vote_elsewhere)
        assert "You changed your vote" in hall.sign("ben", "ballot", "cast", "Willow?").out
    cast = get_bens_vote(hall, "Willow?")
    assert (cast["choice"], cast["revision"]) == ("yes", 1)


@pytest.mark.slow
def test_a_dropped_vote_is_reported_with_the_reason_and_the_command_to_repeat_it(hall: Hall) -> None:
    lost = enrol_device(hall, "ben3")
    hall.open("ana", "Beech?", "--in", "5m")
    hall.sign("ana", "ballot", "cast", "Beech?", "yes")
    with hall.clock.hurrying():  # A teller reports its received votes only periodically.
        hall.sign("ben3", "ballot", "cast", "Beech?", "no", *WAIT)
    done = hall.sign("ben", "device", "revoke", lost, *WAIT)  # Without a terminal, there is no prompt.
    assert "your vote 'no' in 'Beech?'" in done.out
    assert "type:\n  moot ballot cast " in done.out
    assert get_bens_vote(hall, "Beech?")["stands"] == "from a device that was removed: vote again"
    assert "1 of 3 has voted" in hall.look("ballot", "show", "Beech?").out
    assert "ben" in hall.look("remind", "Beech?").out
    assert hall.ballot("Beech?", "certified")["result"]["voted"] == 1
    assert get_bens_vote(hall, "Beech?")["stands"] == "not counted: its device was removed before the deadline"


@pytest.mark.long
def test_a_hidden_vote_is_named_and_not_repeated(hall: Hall) -> None:
    lost = enrol_device(hall, "ben4")
    ballot = hall.open("ana", "Elm?", "--hidden", "--in", "5m")
    hall.sign("ben4", "ballot", "cast", "Elm?", "yes")
    done = hall.sign("ben", "device", "revoke", lost, "--again", "--json").json
    assert (done["again"], done["lost"]) == ([], [ballot])


def test_a_device_that_revokes_itself_says_where_to_vote_again(hall: Hall) -> None:
    lost = enrol_device(hall, "ben5")
    hall.open("ana", "Ash?", "--in", "5m")
    hall.sign("ben5", "ballot", "cast", "Ash?", "yes")
    done = hall.sign("ben5", "device", "revoke", lost, "--again")
    assert "type on another computer of yours:\n  moot ballot cast " in done.out
