"""Tests of what `moot doctor` finds about things that wait for people: following its advice resolves them."""

import shlex
from collections.abc import Iterator
from contextlib import AbstractContextManager
from pathlib import Path

import pytest

from folkmoot.engine.home.config import Config
from folkmoot.loopback_nodes import give_keys
from folkmoot.views.schemas import CouncilLine, Outcome, ProposalAnswer, ProposalLine
from folkmoot.views.schemas.maintenance import BundleTaken
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_replacement
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.bundle import BundleHeader, pack_envelope, pack_header
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import new_tellers
from tests.network.councils import keys_of
from tests.support.councils.small_councils import Person, Teller, World, build_epoch_operation, small_charter, wire
from tests.support.federations.federations import (
    deliver_epochs,
    found_parent,
    found_test_commune,
    roll_bytes,
    seat_council,
)
from tests.support.nodes.homes import PATIENCE, Home, RunningNode, run_in_thread

WAIT = ("--wait", "--seconds", PATIENCE)


@pytest.fixture
def here(tmp_path: Path) -> Iterator[RunningNode]:
    """A running node with the keys of Ana and Ben; Ana has founded the council Mill."""
    with run_in_thread(tmp_path / "home") as node:
        for name in ("ana", "ben"):
            node.home.person(name)
        small = ("--min", "1", "--reason", "few", "--notice", "0", "--discussion", "0", "--grace", "1s")
        node.home.sign("--as", "ana", "council", "found", "--name", "Mill", *small)
        yield node


def list_findings(home: Home, check: str) -> list[tuple[str, str]]:
    """Return the message and the advice of each finding of `moot doctor` in the check with this name."""
    done = home.moot("doctor", "--json")
    return [(one["message"], one["advice"]) for one in done.json["findings"] if one["check"] == check]


def follow_advice(home: Home, who: str, advice: str, *more: str) -> None:
    """Run the command that `moot doctor` advised, as `who`. more: further options."""
    words = shlex.split(advice.partition("moot ")[2])
    home.sign("--as", who, *words, *more)


@pytest.mark.slow
def test_the_doctor_lists_applicants_and_open_motions(here: RunningNode) -> None:
    home = here.home
    assert list_findings(home, "requests") == []
    home.sign("--as", "ben", "join", home.sign("--as", "ana", "invite", "--json").json["ticket"])
    ((message, advice),) = list_findings(home, "requests")
    assert message.startswith("ben asked to join Mill on ")
    assert message.endswith(". No one has agreed yet.")
    follow_advice(home, "ana", advice, *WAIT)
    assert list_findings(home, "requests") == []

    home.sign("--as", "ana", "propose", "A bell", "--text", "Brass.")
    home.sign("--as", "ana", "assent", "A bell")
    ((message, advice),) = list_findings(home, "motions")
    assert message == "Mill: ben can agree to adopt 'A bell' (1 of the 2 needed have)."
    client = home.client()
    (council,) = client.get("/v1/councils", list[CouncilLine])
    path = f"/v1/councils/{council.council}/proposals"
    (bell,) = client.get(path, list[ProposalLine])
    brief = client.get(f"{path}/{bell.proposal}", ProposalAnswer, brief="true")
    assert (len(brief.get_text().motions), brief.motions, brief.get_text().text) == (1, [], None)
    follow_advice(home, "ben", advice, *WAIT)
    assert list_findings(home, "motions") == []

    home.sign("--as", "ana", "deed", "A bell", "--mine", "--by", "0d", "--stands", "going")
    ((message, advice),) = list_findings(home, "deeds")
    assert message == "Mill, ana: 'A bell': You took this on, and it is due. How is it going?"
    assert advice.startswith("moot deed ")
    assert advice.endswith(" --stands done | going | stuck")


def test_the_doctor_lists_members_who_can_vote(here: RunningNode) -> None:
    home = here.home
    home.sign("--as", "ana", "ballot", "open", "Bell", "--in", "1h", *WAIT)
    ((message, advice),) = list_findings(home, "ballots")
    assert message.startswith("Mill: ana can vote on 'Bell' until ")
    assert advice.startswith("moot ballot cast ")


@pytest.mark.slow
def test_a_few_applicants_are_named_and_the_others_counted(here: RunningNode) -> None:
    home = here.home
    ticket = home.sign("--as", "ana", "invite", "--uses", "5", "--json").json["ticket"]
    for name in ("cleo", "dan", "eva", "finn"):
        home.person(name)
        home.sign("--as", name, "join", ticket)
    assert list_findings(home, "requests")[3:] == [("1 more is waiting.", "moot admit")]


def run_teller_node(folder: Path, world: World) -> AbstractContextManager[RunningNode]:
    """Run a node that is the council's teller, on a computer where no member has a key."""
    give_keys(Config(folder / "hall"), keys_of(world.teller))
    return run_in_thread(folder / "hall")


def submit_each(home: Home, *envelopes: Envelope) -> list[str]:
    """Submit operations to a node one by one, without their attachments, and return the outcome of each."""
    encoded = [wire(one) for one in envelopes]
    return [home.client().send("/v1/operations", one, Outcome).state for one in encoded]


def build_world_with_comments(*texts: str) -> World:
    world = World()
    for text in texts:
        comment = {"on": world.council.id, "text": 0}
        world.say(world.founder, "comment.write", comment, (world.council.id,), texts=(text,))
    return world


def test_the_doctor_lists_operations_with_missing_dependencies(tmp_path: Path) -> None:
    world = build_world_with_comments("first", "second", "third")
    founding, first, *others = world.said
    with run_teller_node(tmp_path, world) as hall:
        assert submit_each(hall.home, founding, *others) == ["accepted", "waiting", "waiting"]
        ((message, _),) = list_findings(hall.home, "waiting")
        assert ": some imported entries (2) are waiting" in message
        assert submit_each(hall.home, first) == ["accepted"]
        assert list_findings(hall.home, "waiting") == []


def write_bundle(world: World, file: Path) -> str:
    """Write all operations of a council to a file, as `moot bundle write` does, and return its path."""
    envelopes = sorted(world.said, key=lambda one: (one.operation.depth, one.operation.id))
    head = pack_header(BundleHeader(world.council.id, len(envelopes), tuple(world.council.heads())))
    file.write_bytes(b"".join([head, *map(pack_envelope, envelopes)]))
    return str(file)


@pytest.mark.long
def test_the_doctor_does_not_ask_for_operations_of_another_branch(tmp_path: Path) -> None:
    """The operations belong to another history of the council (a branch), which its teller has also signed.

    No file could bring those on which they build.
    """
    ada, ben = Person("Ada"), Person("Ben")
    ours, theirs = World(ada), World(ada)
    for world, away in ((ours, ada), (theirs, ben)):
        world.admit(ben, ada)
        world.say(away, "member.absent", {})
        world.epoch()
    theirs.proposal(ben, title="On their side")
    with run_teller_node(tmp_path, ours) as hall:
        submit_each(hall.home, ours.said[0])
        assert "split" not in hall.home.moot("bundle", "read", write_bundle(ours, tmp_path / "ours")).out
        output = hall.home.moot("bundle", "read", write_bundle(theirs, tmp_path / "theirs")).out
        assert "entries of the other branch are not imported. To see both branches: moot council branch\n" in output
        ((_, advice_on_waiting),) = list_findings(hall.home, "waiting")
        assert advice_on_waiting.startswith("Entries of another branch are not imported")

        # The members agree to continue on this branch.
        ((_, advice),) = list_findings(hall.home, "branch")
        assert advice == "Talk to each other first. Then: moot council branch"
        assert hall.home.moot("council", "branch").out.endswith(": moot council branch --stay\n")
        assert "Other branch: " in hall.home.moot("council", "branch", "--stay").out
        assert list_findings(hall.home, "branch") == []
        assert list_findings(hall.home, "waiting")[0][1] == advice_on_waiting
        assert hall.home.moot("council", "branch", "--stay", "--choose", "x").code == 2


def test_missing_attachments_are_reported(tmp_path: Path) -> None:
    world = build_world_with_comments("x" * 200_000)
    with run_teller_node(tmp_path, world) as hall:
        submit_each(hall.home, *world.said)
        ((message, _),) = list_findings(hall.home, "attachments")
        assert ": 1 text or file has not arrived here yet" in message


def test_doctor_reports_too_few_reachable_tellers(tmp_path: Path) -> None:
    tellers = tuple(map(Teller, ("north", "east", "south", "west")))
    world = World(Person("Vera"), small_charter(tellers="4"), tellers)
    with run_teller_node(tmp_path, world) as hall:
        submit_each(hall.home, *world.said)
        ((message, _),) = list_findings(hall.home, "tellers")
        assert "1 of the 4 counting computers can be reached from here, and 3 have to agree" in message
        done = hall.home.moot("doctor")
        assert done.code == 1
        assert "moot council tellers replace OFFER OFFER OFFER OFFER" in done.out


def test_doctor_ends_by_saying_that_a_council_cannot_decide(tmp_path: Path) -> None:
    with run_in_thread(tmp_path) as (home, *_):
        home.person("ana")
        home.sign("council", "found", "--name", "Mill", "--min", "3", "--reason", "few")
        assert home.moot("doctor").out.endswith("Decisions are on hold: see 'decisions' above.\n")


@pytest.mark.slow
def test_doctor_reports_a_decision_until_the_tellers_sign_it(tmp_path: Path) -> None:
    world = World(clock=1_700_000_000_000)
    world.move(world.founder, {"kind": "office", "office": "cook", "members": [world.council.id]})
    give_keys(Config(tmp_path), keys_of(world.founder))
    with run_in_thread(tmp_path) as (home, *_):
        submit_each(home, *world.said)
        (found,) = (one for one in home.moot("doctor", "--json").json["findings"] if one["check"] == "decisions")
        assert found["state"] == "bad"
        assert "is overdue. It is waiting for: " in found["message"]
        world.epoch()
        submit_each(home, world.said[-1])
        assert list_findings(home, "decisions") == []


def test_the_doctor_names_applicants_in_a_hall(tmp_path: Path) -> None:
    world = World()
    with run_teller_node(tmp_path, world) as hall:
        world.request(world.invite(world.founder), Person("Ben"))
        submit_each(hall.home, *world.said)
        ((message, advice),) = list_findings(hall.home, "requests")
        assert " asked to join " in message
        assert "moot admit " in advice


@pytest.mark.long
def test_the_doctor_asks_to_verify_a_communes_replacement_of_tellers(tmp_path: Path) -> None:
    parent, (child, people) = found_parent(), found_test_commune("mill")
    seat_id = seat_council(parent, child, people)
    before = roll_bytes(child.council)
    record = child.council.compose_replacement(new_tellers(child.council, Teller("hall")))
    assert not isinstance(record, Refusal)
    signed = [(who.device(), sign_replacement(who.device_seed(), record.digest)) for who in people]
    assert isinstance(
        child.insert(build_epoch_operation(child.council, record, signed, people[0].device_seed())), InsertedOperation
    )
    deliver_epochs(parent, people[2].node_seed, seat_id, [(record.data, pack_signatures(0, sorted(signed)), before)])
    with run_teller_node(tmp_path, parent) as hall:
        submit_all(hall.home, parent)
        ((message, advice),) = list_findings(hall.home, "requests")
        assert message.endswith(
            "What it has decided since then does not count in The valley until The valley accepts this."
        )
        assert "moot seat believe bafyrei" in advice
    give_keys(Config(tmp_path / "mill"), keys_of(people[2]))
    with run_in_thread(tmp_path / "mill") as mill:
        for world in (child, parent):
            submit_all(mill.home, world)
        ((message, advice),) = list_findings(mill.home, "seats")
        assert "has not accepted that yet" in message
        assert advice.startswith("Ask the members there to type: moot seat believe bafyrei")
        assert f" --code {record.digest[:10].hex('-', 2)}. " in advice


def submit_all(home: Home, world: World) -> None:
    """Submit all operations of a council in one request: its own teller would act after each single one."""
    assert submit_each(home, world.said[0]) == ["accepted"]
    path = f"/v1/councils/{format_operation_id(world.council.id)}/operations"
    assert home.client().send(path, encode([wire(one) for one in world.said[1:]]), BundleTaken).refused == []
