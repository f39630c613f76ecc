"""A command reports no success that did not happen, and `moot` tells a member that she was removed."""

import json
import os

import pytest

from folkmoot import Person
from folkmoot.cli.actions.motions import motions
from folkmoot.cli.commands.subcommands import _ballot_cast
from folkmoot.client import Client
from folkmoot.client.enrolment import build_founding, build_teller, get_node_proofs, submit_founding
from folkmoot.engine.home.keystore import Secrets
from folkmoot.errors import Refused
from folkmoot.views.schemas import Outcome
from folkmoot.views.schemas.ballots import BallotAnswer
from tests.support.councils.small_councils import small_charter
from tests.support.nodes.homes import PASSPHRASE, run_in_thread
from tests.support.nodes.two_computers import WAIT, wait_until

pytestmark = pytest.mark.slow
SMALL = ("--min", "1", "--reason", "few", "--notice", "0", "--discussion", "0")


@pytest.fixture
def hall(tmp_path):
    with run_in_thread(tmp_path / "hall") as node:
        node.home.person("ana")
        node.home.sign("council", "found", "--name", "Mill", *SMALL)
        yield node.home


@pytest.fixture
def laptop(tmp_path):
    with run_in_thread(tmp_path / "laptop") as node:
        yield node.home


def attempt(home, name, *words):
    return home.moot("--as", name, *words, passphrase=PASSPHRASE)


def ask_to_join(hall, home, name):
    home.person(name)
    ticket = hall.sign("--as", "ana", "invite", "--json").json["ticket"]
    done = home.sign("--as", name, "join", ticket, "--json")
    assert "already" not in done.err
    return ticket, done.json


def list_joining(home):
    return home.moot("council", "list", "--json").json["joining"]


def run_before(monkeypatch, module, name, action):
    """Let `action` happen just before a command calls the function `name`."""
    original = getattr(module, name)

    def call(*args):
        monkeypatch.setattr(module, name, original)
        action(*args)
        return original(*args)

    monkeypatch.setattr(module, name, call)


def test_a_delivered_request_is_neither_corrected_nor_cancelled(hall, laptop):
    for home, name in (hall, "cleo"), (laptop, "ben"):
        ticket, asked = ask_to_join(hall, home, name)
        wait_until(laptop, lambda: all(one["state"] == "delivered" for one in list_joining(laptop)))
        assert "The earlier request stands" in home.sign("--as", name, "join", ticket, "--as-name", "Oak").err
    done = attempt(hall, "cleo", "leave", "-c", asked["council"])
    assert (done.code, done.out) == (1, "")
    assert "already have your request" in done.err


def test_a_computer_stops_waiting_for_an_answer_to_a_delivered_request(hall, laptop):
    for name in "ben", "cleo":
        _, asked = ask_to_join(hall, laptop, name)
    wait_until(laptop, lambda: all(one["state"] == "delivered" for one in list_joining(laptop)))
    leave = ("leave", "-c", asked["council"])
    done = attempt(laptop, "ben", *leave)
    assert (done.code, "no longer waits" in done.out, "cancelled" in done.out) == (0, True, False)
    assert "can still grant it" in done.err
    assert attempt(laptop, "cleo", *leave, "--json").json == {"operation": None, "effective": False}
    assert list_joining(laptop) == []


def test_the_library_warns_that_the_earlier_request_stands(hall, caplog):
    hall.person("ben")
    ticket = hall.sign("--as", "ana", "invite", "--json").json["ticket"]
    ben = Person("ben", hall.path, passphrase=PASSPHRASE)
    request = ben.join(ticket, letter="Helo.")
    assert "earlier request" not in caplog.text
    assert ben.join(ticket, letter="Hello.") == request
    assert "The earlier request stands" in caplog.text


def test_only_ones_own_request_is_cancelled(hall, laptop):
    laptop.moot("node", "peers", "away", hall.moot("node", "status", "--json").json["peer"])
    ask_to_join(hall, laptop, "ben")
    _, cleos = ask_to_join(hall, laptop, "cleo")
    leave = ("leave", "-c", cleos["council"])
    assert laptop.moot(*leave).code == 1
    assert attempt(laptop, "cleo", *leave, "--dry-run").code == 0
    assert [attempt(laptop, "ben", *leave).code for _ in range(2)] == [0, 1]
    assert [one["request"] for one in list_joining(laptop)] == [cleos["request"]]


@pytest.mark.parametrize(("removed", "other"), [("ana", "ben"), ("ben", "ana")])
def test_a_removed_member_is_told(hall, removed, other):
    for name in "ben", "cleo":
        ask_to_join(hall, hall, name)
    hall.sign("--as", "ana", "admit", "--all", *WAIT)
    hall.sign("--as", other, "remove", removed, "--yes")
    hall.sign("--as", "cleo", "remove", removed, "--yes", *WAIT)
    assert f"{removed} was removed from Mill" in hall.moot("--as", removed).out
    assert "was removed from Mill" not in hall.moot("--as", other).out


def test_waiting_for_a_motion_fails_only_if_it_can_no_longer_pass(hall, monkeypatch):
    hall.sign("propose", "Bell", "--text", "Brass.")
    for _ in range(2):
        hall.sign("assent", "Bell", *WAIT)
    ask_to_join(hall, hall, "ben")
    hall.sign("--as", "ana", "admit", "ben", *WAIT)
    bench = hall.sign("--as", "ana", "propose", "Bench", "--text", "Oak.", "--json").json["proposal"]
    run_before(monkeypatch, motions, "wait_for_decision", lambda ana, *_: ana.sign("proposal.withdraw", proposal=bench))
    done = attempt(hall, "ana", "assent", "Bench", *WAIT, "--json")
    assert (done.code, json.loads(done.out)["state"]) == (1, "lapsed")


def test_waiting_for_a_vote_fails_if_it_is_not_counted(hall, monkeypatch):
    ballot = hall.sign("ballot", "open", "Bell?", "--in", "1h", *WAIT, "--json").json["ballot"]

    def withdraw(ana, *_):
        ana.sign("ballot.withdraw", ballot=ballot)
        wait_until(hall, lambda: not ana.client.get(f"{ana.path}/ballots/{ballot}", BallotAnswer).is_undecided)

    run_before(monkeypatch, _ballot_cast, "cast_vote", withdraw)
    done = attempt(hall, "ana", "vote", "Bell?", "yes", *WAIT, "--json")
    assert (done.code, json.loads(done.out)["ballot"]) == (1, ballot)


def test_a_file_that_has_not_arrived_is_not_dropped(hall, tmp_path, monkeypatch):
    plan = tmp_path / "plan.bin"
    plan.write_bytes(os.urandom(300_000))
    send = Client.send
    with monkeypatch.context() as patch:
        patch.setattr(Client, "send", lambda *args, **how: None if how.get("method") == "PUT" else send(*args, **how))
        hall.sign("propose", "Roof", "--text", "Teh plan.", "--attach", str(plan), "--allow-location")
    amend = ("amend", "Roof", "--text", "The plan.")
    done = attempt(hall, "ana", *amend)
    assert done.code == 1
    assert "file has not arrived" in done.err
    hall.sign(*amend, "--without-files")


def test_a_tellers_offer_founds_only_one_council(hall, laptop):
    nonce = hall.moot("council", "nonce", "--json").json["nonce"]
    offer = laptop.moot("node", "teller", nonce, "--json").json["offer"]
    found = ("council", "found", "--people", "12", "--nonce", nonce, "--teller", offer, "--name")
    council = hall.sign(*found, "Bran", "--json").json["council"]
    client = Client(hall.config)
    founding = b"".join(client.read(f"/v1/councils/{council}/operations/{council}/envelope"))
    assert client.send("/v1/operations", founding, Outcome).state != "refused"
    done = attempt(hall, "ana", *found, "Barn")
    assert done.code == 1
    assert "moot council nonce" in done.err
    assert "Barn" not in hall.moot("council", "list").out


def test_a_tellers_offer_founds_nothing_on_another_computer(hall, laptop):
    """The teller may be off, and only the computer that made the nonce knows whether it was used."""
    nonce = laptop.moot("council", "nonce", "--json").json["nonce"]
    offer = laptop.moot("node", "teller", nonce, "--json").json["offer"]
    found = ("council", "found", "--people", "12", "--nonce", nonce, "--teller", offer, "--name", "Barn")
    for options in ((), ("--no-node",)):
        done = attempt(hall, "ana", *found, *options)
        assert done.code == 1
        assert "moot council nonce" in done.err
    assert "Barn" not in hall.moot("council", "list").out


def test_the_api_refuses_another_computers_nonce_but_takes_a_copy_of_its_council(hall, laptop):
    client = Client(hall.config)
    keys = Secrets(b"p" * 32, b"d" * 32)

    def found(nonce, founder_node):
        teller = build_teller(get_node_proofs(Client(laptop.config), nonce))
        node = get_node_proofs(Client(founder_node.config), nonce)
        body, contents = build_founding(keys, "Ana", small_charter(), nonce, [teller], node)
        return submit_founding(client, keys, body, contents)

    foreign = bytes.fromhex(laptop.moot("council", "nonce", "--json").json["nonce"])
    with pytest.raises(Refused, match="moot council nonce"):
        found(foreign, hall)
    assert found(foreign, laptop)
    assert found(b"a nonce that a program has made.", hall)
