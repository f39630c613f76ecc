"""After new keys, a member's new computer removes the node of her stolen one."""

import pytest

from tests.support.nodes.homes import PASSPHRASE, PATIENCE, run_in_thread, two_members, wait_until_listed

pytestmark = pytest.mark.slow

WAIT = ("--wait", "--seconds", PATIENCE)
ANA = ("--as", "ana")
NOTE = "your old computers are removed"


@pytest.fixture
def mill(tmp_path):
    """The computers of Ana and Cleo, and of Ben, and a new one."""
    with two_members(tmp_path, "--people", "3") as (hall, old), run_in_thread(tmp_path / "new") as new:
        hall.person("cleo")
        hall.sign("--as", "cleo", "join", hall.sign(*ANA, "invite", "--json").json["ticket"], "--no-node")
        wait_until_listed(old, "cleo", "admit", "requests")
        hall.sign(*ANA, "admit", "cleo")
        old.sign("admit", "cleo", *WAIT)
        yield hall, old, new.home


def show_ben(home):
    return home.moot(*ANA, "device", "list", "ben", "--json").json


def get_peer(home):
    return home.client().get("/v1/node", dict)["peer"]


def issue_pass(hall, new):
    """Give Ben new keys on the computer `new`, and return the pass for it."""
    new.person("ben")
    offer = new.sign("device", "offer", show_ben(hall)["membership"], "--json").json["offer"]
    hall.sign(*ANA, "motion", "rekey", offer)
    hall.sign("--as", "cleo", "assent", "last", *WAIT)
    return hall.moot(*ANA, "device", "pass", offer, "--json").json["pass"]


def wait_for_nodes(hall, *homes):
    peers = {get_peer(home) for home in homes}
    hall.client().wait(None, lambda: set(show_ben(hall)["nodes"]) == peers or None, float(PATIENCE))


def test_joining_with_new_keys_removes_the_old_node_once(mill):
    hall, _, new = mill
    device_pass = issue_pass(hall, new)
    assert NOTE in new.sign("join", device_pass, *WAIT).err
    assert NOTE not in new.sign("join", device_pass, *WAIT).err
    wait_for_nodes(hall, new)


def test_a_kept_node_stays_when_she_signs_later(mill):
    hall, old, new = mill
    new.sign("join", issue_pass(hall, new), "--keep-node", *WAIT)
    new.sign("node", "enrol", *WAIT)
    new.sign("node", "enrol", *WAIT)  # This builds on whatever the first one has signed.
    assert set(show_ben(hall)["nodes"]) == {get_peer(old), get_peer(new)}


def test_keys_that_take_effect_later_remove_other_nodes_at_their_first_signature(mill):
    hall, old, new = mill
    new.sign("join", issue_pass(hall, new), "--keep-node", *WAIT)
    new.person("fresh")
    moved = new.moot("--as", "ben", "motion", "rekey", "--to", "fresh", passphrase=f"{PASSPHRASE}\n{PASSPHRASE}")
    assert (moved.code, "--keep-node" in moved.err) == (0, True)
    hall.client().wait(None, lambda: "no open" not in hall.moot(*ANA, "motion", "list").out or None, float(PATIENCE))
    hall.sign(*ANA, "assent", "last")
    hall.sign("--as", "cleo", "assent", "last", *WAIT)
    new.client().wait(None, lambda: "no open motions" in new.moot("motion", "list").out or None, float(PATIENCE))
    proposed = new.sign("--as", "fresh", "propose", "A bench", "--text", "Of larch.")
    assert get_peer(old) in proposed.err
    wait_for_nodes(hall, new)
