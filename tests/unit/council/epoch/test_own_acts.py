"""Tests of what an epoch makes of enrolments, absences, erasures, withdrawals and requests to join."""

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.epoch import decision_sequence
from tests.attacks.councils import revoke
from tests.support.councils.deciding_councils import V3World
from tests.support.councils.roll_changes import enrol
from tests.support.councils.small_councils import Person, World


def test_a_device_that_an_earlier_epoch_revoked_in_advance_is_not_enrolled():
    street = V3World("Ben")
    world, ben = street.world, street.people[1]
    revoke(world, ben, 1)
    world.say(ben, "member.absent", {})
    assert world.epoch()
    for device in (1, 2):
        enrol(world, ben, ben.device_seed(device))
    street.sleep()
    assert world.council.head.members[street.ids["Ben"]].devices == {ben.device(0), ben.device(2)}


def test_an_act_waits_if_the_epoch_is_exactly_full(monkeypatch):
    def list_first_effects():
        street = V3World("Ben")
        for person in street.people:
            street.world.say(person, "member.absent", {})
        return street.world.epoch().effects

    first, _ = list_first_effects()
    monkeypatch.setattr(decision_sequence, "MAX_EFFECTS", len(encode(first)))
    assert list(list_first_effects()) == [first]


def test_an_author_cannot_erase_a_text_whose_adoption_no_epoch_has_yet():
    street = V3World("Ben")
    world, ben = street.world, street.people[1]
    text = world.proposal(ben)
    world.assent(ben, world.move(world.founder, {"kind": "adopt", "proposal": text, "version": text}, (text,)))
    world.say(ben, "talk.erase", {"operation": text, "attachments": [0, 1]}, (text,))
    assert not world.council.erased(text)


def test_a_newcomers_node_keeps_the_addresses_of_her_request():
    world, ben = World(), Person("Ben")
    invitation = world.invite(world.founder)
    address = "/ip4/192.0.2.1/tcp/4747"
    body = {**ben.enrolment(invitation.id), **ben.listing(invitation.id), "addresses": [address]}
    envelope = world.draft(invitation.seed, "council.request", body, deps=(invitation.id,))
    world.insert(envelope)
    request = envelope.operation.id
    world.move(world.founder, {"kind": "admit", "request": request}, (request,))
    world.epoch()
    assert world.council.head.members[request].nodes[ben.node].addresses == (address,)


def test_a_proposal_is_only_withdrawn_once_its_author_says_so():
    world = World()
    text = world.proposal(world.founder)
    assert not world.council.withdrawn(text)
    world.say(world.founder, "proposal.withdraw", {"proposal": text}, (text,))
    assert world.council.withdrawn(text)
