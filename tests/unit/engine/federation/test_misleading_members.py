"""Tests: a member's applications, epochs, addresses and ballots neither misdirect honest nodes nor multiply
their work.
"""

import pytest

from folkmoot.engine.councils.passed_questions import TIER_RULE, TIER_TITLE
from folkmoot.engine.federation.epoch_delivery import EpochCarrier
from folkmoot.engine.federation.parent_councils import list_parent_addresses
from folkmoot.engine.p2p.dial_schedule import MOST_ADDRESSES
from folkmoot.engine.serialization.key_offers import CouncilAddress
from folkmoot.views.messages.federation.answer_title import read_tier_instruction
from folkmoot_protocol.codec import encode
from tests.attacks.councils import membership
from tests.support.councils.small_councils import seed
from tests.support.federations.false_reports import on_a_node
from tests.support.federations.federations import (
    VALLEY,
    decide,
    deliver_epochs,
    epochs_from,
    found_parent,
    found_test_commune,
    seat_council,
    submit_application,
)
from tests.support.federations.towers import build_tower


def carry(folder, parent, child):
    """Let the parent's teller carry what is missing, twice. Return how many operations it wrote, and the parent."""

    async def ask(service):
        carrier = EpochCarrier(service, seed("node", parent.teller.name), parent.teller.seed, 0.0)
        council = service.councils[parent.council.id]
        for _ in range(2):
            await carrier.carry_now(council.id)
        return len(council.dag.ids) - len(parent.council.dag.ids), council.pending(), council.coming()

    return on_a_node(folder, [parent, child], ask)


@pytest.mark.parametrize("is_seated", [False, True])
def test_an_epoch_is_carried_once_however_often_the_application_is_repeated(tmp_path, is_seated):
    parent = found_parent()
    mill, people = found_test_commune("mill")
    if is_seated:
        seat = seat_council(parent, mill, people)
    else:
        decide(mill, people, {"kind": "join", "parent": parent.council.id})
        seat = submit_application(parent, parent.founder, mill)
    for _ in range(5):
        submit_application(parent, VALLEY[1], mill, epochs=encode([]))
    decide(mill, people, {"kind": "office", "office": "Cook", "members": []})
    written, pending, _ = carry(tmp_path, parent, mill)
    assert written == 1
    assert mill.council.head.digest in pending.carried[seat].links


def test_a_node_delivers_a_roll_that_a_member_has_withheld(tmp_path):
    parent = found_parent()
    mill, people = found_test_commune("mill", "Ann", "Bo", "Cy", "Di")
    seat = seat_council(parent, mill, people)
    decide(mill, people[:3], {"kind": "remove", "membership": membership(mill, people[3])})
    ((record, signatures, _),) = epochs_from(mill, mill.council.head.number)
    deliver_epochs(parent, parent.founder.device_seed(), seat, [(record, signatures, None)])
    written, _, coming = carry(tmp_path, parent, mill)
    assert (written, coming.seats[seat].people) == (1, 3)


def test_a_member_cannot_displace_anothers_address_of_the_parent(tmp_path):
    mill, people = found_test_commune("mill")
    parent = seed("valley")
    decide(mill, people, {"kind": "join", "parent": parent})

    def announce(person, node):
        address = CouncilAddress(parent, "The valley", ((seed(node), ()),)).text()
        mill.say(person, "comment.write", {"on": mill.council.id, "text": 0}, (mill.council.id,), texts=(address,))

    async def list_nodes(service):
        return set(dict(list_parent_addresses(service, service.councils[mill.council.id])[parent].nodes))

    announce(people[0], "true")
    for number in range(65):
        announce(people[2], f"false {number}")
    assert on_a_node(tmp_path / "member", [mill], list_nodes) == {seed("true"), seed("false 64")}
    decide(mill, people[:2], {"kind": "remove", "membership": membership(mill, people[2])})
    announce(people[0], "true")
    assert on_a_node(tmp_path / "removed", [mill], list_nodes) == {seed("true")}


def test_a_member_cannot_fill_all_places_for_the_addresses_of_a_node(tmp_path):
    mill, people = found_test_commune("mill")
    parent = seed("valley")
    for person, ports in ((people[0], [9]), (people[2], range(10, 26))):
        texts = tuple(f"/ip4/127.0.0.1/tcp/{port}" for port in ports)
        address = CouncilAddress(parent, "The valley", ((seed("true"), texts),)).text()
        mill.say(person, "comment.write", {"on": mill.council.id, "text": 0}, (mill.council.id,), texts=(address,))

    async def list_texts(service):
        return dict(list_parent_addresses(service, service.councils[mill.council.id])[parent].nodes)[seed("true")]

    assert "/ip4/127.0.0.1/tcp/9" in on_a_node(tmp_path, [mill], list_texts)[:MOST_ADDRESSES]


def test_a_ballot_is_an_answer_only_if_it_names_a_parent(tmp_path):
    """Otherwise a delegate could chain ballots in one council, each of which takes its title from the one before."""
    mill, district, region = build_tower(3)
    world = district.world

    def open_answer(parent):
        effect = {"kind": "instruct", "parent": parent, "ballot": bytes(32), "split": [[1, 1, "yes"]]}
        body = {"epoch": world.council.head.digest, "question": {"rule": TIER_RULE}, "title": 0, "effect": effect}
        body["deadline"] = world.clock + 10**9
        return world.say(mill.people[0], "ballot.open", body, texts=(TIER_TITLE,), device=5)

    ballots = [open_answer(region.id), open_answer(district.id)]

    async def ask(service):
        council = service.councils[district.id]
        return [read_tier_instruction(service, council, council.ballot_box.ballots[id]) is not None for id in ballots]

    assert on_a_node(tmp_path, [world], ask) == [True, False]
