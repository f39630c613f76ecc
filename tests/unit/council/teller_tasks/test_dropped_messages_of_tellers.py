"""A teller that stays in office keeps working after the members have replaced the others by signatures."""

from folkmoot_protocol.council.epoch.signatures import sign_replacement
from folkmoot_protocol.log.operation import Content
from folkmoot_protocol.tellers.votes_hidden_until_close import compute_commitment, seal_boxes
from tests.attacks.councils import found_with_members, new_tellers
from tests.support.councils.separate_tellers import SeparateTellers
from tests.support.councils.small_councils import Teller, build_epoch_operation
from tests.vectors.council_histories import cast_in_ballot, decide

HALLS = tuple(map(Teller, ("hall", "barn", "mill", "forge")))


def begin(halls, *, hidden):
    """Return a council in which everyone has voted in a ballot of ten minutes."""
    world, people = found_with_members("Ben", "Cyd", halls=halls, durations={"discussion": 0, "notice": 0})
    tellers = SeparateTellers(world)
    terms = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "hidden": hidden}
    ballot = world.say(people[0], "ballot.open", {"title": 0, **terms, "deadline": world.clock + 600_000}, texts=("?",))
    tellers.deliver(tellers.nodes)
    tellers.run(5, tellers.nodes)
    for number, who in enumerate(people):
        if hidden:
            salt = bytes([number]) * 16
            body = {"ballot": ballot, "revision": 0, "commitment": compute_commitment(salt, "yes"), "boxes": 0}
            boxes = Content(b"", seal_boxes(tuple(one.key for one in halls), salt, "yes"))
            world.insert(world.draft(who.device_seed(), "ballot.cast", body, (ballot,), contents=(boxes,)))
        else:
            cast_in_ballot(world, ballot, who, "yes")
    tellers.deliver(tellers.nodes)
    tellers.run(30, tellers.nodes)
    return world, people, tellers, ballot


def sign_replacement_by(world, people, profile, *chosen):
    record = world.council.compose_replacement(new_tellers(world.council, *chosen, profile=profile))
    signatures = [(who.device(), sign_replacement(who.device_seed(), record.digest)) for who in people]
    return build_epoch_operation(world.council, record, signatures, people[0].device_seed())


def check_that_a_motion_takes_effect(world, people, tellers, nodes):
    decide(world, people, {"kind": "office", "office": "treasurer", "members": [min(world.council.head.members)]})
    tellers.deliver(nodes)
    tellers.run(3600, nodes)
    assert all("treasurer" in node.council.head.offices for node in nodes)


def drop_a_certificate(halls):
    """One teller is off while the others certify a hidden ballot. The members make it the only one."""
    world, people, tellers, ballot = begin(halls, hidden=True)
    stays, *others = tellers.nodes
    replacement = sign_replacement_by(world, people, "1", stays.teller)
    tellers.run(900, others, lambda node, action: world.council.ballot_box.ballots[ballot].final is not None)
    world.insert(replacement)
    assert world.council.head.replaced
    assert world.council.ballot_box.ballots[ballot].final is None

    stays.restart()
    tellers.deliver([stays])  # It gets the certificate, and then the replacement.
    check_that_a_motion_takes_effect(world, people, tellers, [stays])


def test_a_dropped_certificate_of_a_hidden_ballot_does_not_stop_the_teller():
    drop_a_certificate(HALLS[:3])


def drop_a_message(kind):
    """The members exchange one of four tellers. Its last message arrives just before the replacement."""
    world, people, tellers, ballot = begin(HALLS, hidden=False)
    proposer = world.council.ballot_box.ballots[ballot].current.agreement.proposer(0)
    leaves = next(node for node in tellers.nodes if node.key != proposer)
    stay = [node for node in tellers.nodes if node is not leaves]
    replacement = sign_replacement_by(world, people, "4", *(node.teller for node in stay), Teller("school"))
    action = tellers.run(900, [leaves, *stay], lambda node, action: node is leaves and action.kind == kind)
    for envelope in (leaves.sign(action, world.clock), replacement):
        world.insert(envelope)
    assert world.council.head.replaced

    tellers.deliver(stay)
    check_that_a_motion_takes_effect(world, people, tellers, stay)


def test_a_dropped_prevote_does_not_make_honest_tellers_write_for_ever():
    drop_a_message("teller.prevote")
