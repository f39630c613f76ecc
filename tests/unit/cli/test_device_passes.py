"""Tests of a member at a new computer, which gets her old key or a new one, and then downloads the council.

It is allowed to do that with a pass, a text that another member's node gives her.
"""

from collections.abc import Iterator
from pathlib import Path

import pytest

from folkmoot.engine.home.keystore import Keystore
from folkmoot.engine.home.recovery_words import seed_to_words
from folkmoot.views.schemas.hall import HallAnswer
from tests.support.nodes.homes import (
    CHEAP,
    PASSPHRASE,
    PATIENCE,
    Home,
    RunningNode,
    clone_home,
    run_in_thread,
    wait_until_in_sync,
)

# These tests start from copies of one council, which is founded once, so they run on the same worker.
pytestmark = pytest.mark.xdist_group("new computer")

WAIT = ("--wait", "--seconds", PATIENCE)
OLDER = ("--rules", "folkmoot/1")
"""Options for the first version of the rules, under which one of two members is enough to give the other one a new key.
"""


@pytest.fixture(scope="module")
def begun(tmp_path_factory: pytest.TempPathFactory) -> Home:
    """Ana's data folder. Ben joined her council with the same computer; his own is gone."""
    with run_in_thread(tmp_path_factory.mktemp("begun") / "ana") as node:
        for name in ("ana", "ben"):
            node.home.person(name)
        node.home.found("ana", "--name", "Mill", "--min", "2", "--reason", "few", *OLDER)
        ticket = node.home.sign("--as", "ana", "invite", "--json").json["ticket"]
        node.home.sign("--as", "ben", "join", ticket, "--no-node")
        node.home.sign("--as", "ana", "admit", "ben", *WAIT)
    return node.home


@pytest.fixture
def mill(begun: Home, tmp_path: Path) -> Iterator[RunningNode]:
    """A running node on a fresh copy of Ana's data folder."""
    with run_in_thread(clone_home(begun, tmp_path / "ana")) as node:
        yield node


def get_bens_membership(mill: RunningNode) -> str:
    """Return the id of Ben's membership, which any member can look up."""
    membership_id = mill.home.moot("--as", "ana", "device", "list", "ben", "--json").json["membership"]
    assert isinstance(membership_id, str)
    return membership_id


def test_member_with_a_new_key_joins_from_a_new_computer(mill: RunningNode, tmp_path: Path) -> None:
    with run_in_thread(tmp_path / "new") as new:
        new.home.person("ben")
        offer = new.home.sign("device", "offer", get_bens_membership(mill), "--json").json["offer"]
        early = mill.home.moot("--as", "ana", "device", "pass", offer)
        assert (early.code, "does not list this device yet" in early.err) == (1, True)
        mill.home.sign("--as", "ana", "motion", "rekey", offer, "--alone", *WAIT)
        device_pass = mill.home.moot("--as", "ana", "device", "pass", offer, "--json").json["pass"]
        wrong = mill.home.moot("--as", "ana", "join", device_pass, passphrase=PASSPHRASE)
        assert (wrong.code, "is not for ana's key on this computer" in wrong.err) == (1, True)
        done = new.home.sign("join", device_pass, *WAIT)
        assert done.out == "You are now a member of Mill. To see it: moot council show\n"
        assert new.home.sign("join", device_pass, *WAIT, "--json").json["state"] == "admitted"
        old = mill.home.moot("--as", "ben", "propose", "A bench", "--text", "Of larch.", passphrase=PASSPHRASE)
        assert (old.code, "has given ben a new key, so this one no longer works there" in old.err) == (1, True)
        check_new_computer_syncs(new.home, mill.home)


@pytest.mark.long
def test_another_member_can_enrol_a_new_computer_with_the_old_key(mill: RunningNode, tmp_path: Path) -> None:
    secrets = Keystore(mill.home.config.keys_dir, cost=CHEAP).unlock("ben", PASSPHRASE.encode())
    with run_in_thread(tmp_path / "new") as new:
        Keystore(new.home.config.keys_dir, cost=CHEAP).create("ben", PASSPHRASE.encode(), secrets.person_seed)
        offer = new.home.sign("device", "offer", get_bens_membership(mill)).out
        done = mill.home.sign("--as", "ana", "device", "enrol", offer, *WAIT)
        message, command = done.out.splitlines()
        assert (
            message
            == "The new computer can now sign for ben. To copy the council to it, type this on the new computer:"
        )
        new.home.sign(*command.split()[1:], *WAIT)
        check_new_computer_syncs(new.home, mill.home)


@pytest.mark.slow
@pytest.mark.parametrize("keeps_node", [False, True])
def test_a_stolen_device_is_revoked_with_its_node(mill: RunningNode, tmp_path: Path, keeps_node: bool) -> None:
    ben = ("--as", "ben")
    secrets = Keystore(mill.home.config.keys_dir, cost=CHEAP).unlock("ben", PASSPHRASE.encode())
    with run_in_thread(tmp_path / "laptop") as laptop:
        Keystore(laptop.home.config.keys_dir, cost=CHEAP).create("ben", PASSPHRASE.encode(), secrets.person_seed)
        offer = laptop.home.sign("device", "offer", get_bens_membership(mill)).out
        enrolled = mill.home.sign(*ben, "device", "enrol", offer, *WAIT, "--json").json
    options = ["--keep-node"] if keeps_node else []
    lines = mill.home.sign(*ben, "device", "revoke", enrolled["device"], *options, *WAIT).out.splitlines()
    assert ("can still read everything" in mill.home.moot(*ben).out) == keeps_node
    if keeps_node:
        assert lines[-1] == f"moot node revoke {enrolled['node']}"
        assert lines[-1] in mill.home.moot(*ben, "device", "list").err
        mill.home.sign(*ben, *lines[-1].split()[1:], *WAIT)
    assert enrolled["node"] not in mill.home.moot(*ben, "device", "list").out
    assert mill.home.sign(*ben, "node", "revoke", enrolled["node"], *WAIT, "--json").json["effective"]


@pytest.mark.long
def test_a_member_who_lost_all_computers_returns_with_another_members_help(mill: RunningNode, tmp_path: Path) -> None:
    seed = Keystore(mill.home.config.keys_dir, cost=CHEAP).unlock("ben", PASSPHRASE.encode()).person_seed
    offers = []
    for number in range(5):
        with run_in_thread(tmp_path / str(number)) as one:
            Keystore(one.home.config.keys_dir, cost=CHEAP).create("ben", PASSPHRASE.encode(), seed)
            offers.append(one.home.sign("device", "offer", get_bens_membership(mill)).out)
    *lost, new = offers
    nodes = [mill.home.sign("--as", "ben", "device", "enrol", one, *WAIT, "--json").json["node"] for one in lost]
    mill.home.sign("--as", "ana", "device", "enrol", new, *WAIT)
    full = mill.home.moot("--as", "ana", "device", "pass", new)
    assert (full.code, "no longer has another computer, you can use this one" in full.err) == (1, True)
    mill.home.sign("--as", "ben", "node", "revoke", nodes[0], *WAIT)
    assert mill.home.moot("--as", "ana", "device", "pass", new).out.startswith("mootpass1")


@pytest.mark.long
def test_unlisted_node_reports_why_it_is_waiting(mill: RunningNode, tmp_path: Path) -> None:
    council = mill.home.moot("council", "list", "--json").json["councils"][0]["council"]
    address = mill.home.moot("node", "status").out.partition("Its address: ")[2].split()[0]
    secrets = Keystore(mill.home.config.keys_dir, cost=CHEAP).unlock("ben", PASSPHRASE.encode())
    with run_in_thread(tmp_path / "new") as new:
        Keystore(new.home.config.keys_dir, cost=CHEAP).create("ben", PASSPHRASE.encode(), secrets.person_seed)
        assert new.home.moot("node", "follow", council, "--from", address).code == 0

        def shows_reason() -> bool | None:
            why = "one of its nodes was reached, but no member has added this node yet"
            return new.home.moot("council", "list").out == f"joining {council[:15]}: {why}\n" or None

        new.home.client().wait(None, shows_reason, float(PATIENCE))
        offer = new.home.sign("device", "offer", get_bens_membership(mill)).out
        mill.home.sign("--as", "ben", "device", "enrol", offer, *WAIT)
        assert new.home.moot("council", "list", *WAIT).code == 0
        check_new_computer_syncs(new.home, mill.home)


@pytest.mark.slow
def test_printed_recovery_words_can_be_typed_in_their_rows(tmp_path: Path) -> None:
    """The paper shows the 24 recovery words in numbered rows.

    If the command stopped reading after the first row, the shell would take the others for commands, and keep them in
    its history.
    """
    old, new = Home(tmp_path / "old"), Home(tmp_path / "new")
    person = old.person("ben")
    paper = old.sign("key", "export", "ben").out
    assert paper.count("\n") == 4
    done = new.moot("key", "import", "ben", passphrase=PASSPHRASE, stdin=paper)
    assert done.out.endswith(f"ben: {person}\n"), done.err


def check_new_computer_syncs(new: Home, old: Home) -> None:
    """Check that a proposal from Ben's new computer reaches the old one, and that both have the same data."""
    proposal = new.sign("propose", "A bench", "--text", "Of larch.", "--json").json["proposal"]
    old.moot("show", proposal, "--wait", "here", "--seconds", PATIENCE)
    wait_until_in_sync(new, old)  # waits, since the new node's enrolment may still be syncing


@pytest.mark.slow
def test_joining_by_address_goes_on_when_it_is_typed_again(mill: RunningNode, tmp_path: Path) -> None:
    address = mill.home.client().get("/v1/hall", HallAnswer).url
    words = seed_to_words(Keystore(mill.home.config.keys_dir).unlock("ben", PASSPHRASE.encode()).person_seed)
    with run_in_thread(tmp_path / "new") as new:
        home = new.home
        assert "No member at" in home.moot("join", address, stdin=f"{seed_to_words(bytes(32))}\n").err
        assert Keystore(home.config.keys_dir).names() == []
        early = home.moot("join", address, "--seconds", "0.01", stdin=f"{words}\n", passphrase=PASSPHRASE)
        assert (early.code, "Stopped waiting." in early.err) == (1, True), early.err
        offer = home.sign("device", "offer", get_bens_membership(mill), "--json").json["offer"]
        device = mill.home.sign("--as", "ana", "device", "enrol", offer, "--json", *WAIT).json["device"]
        for _ in range(2):
            assert home.sign("join", address, "--json", *WAIT).json["state"] == "admitted"
        mill.home.sign("--as", "ben", "device", "revoke", device, *WAIT)
        assert "key was removed" in home.moot("join", address, *WAIT, passphrase=PASSPHRASE).err


@pytest.mark.parametrize(
    ("address", "message"),
    [
        ("http://127.0.0.2:1", "Type the address with https://."),
        ("https://[", "is not the address of a hall"),
        ("https://ben@localhost:1", "is not the address of a hall"),
    ],
)
def test_unsafe_web_addresses_are_refused(tmp_path: Path, address: str, message: str) -> None:
    assert message in Home(tmp_path).moot("join", address, "--dry-run").err
