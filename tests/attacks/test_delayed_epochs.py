"""One teller of four tries to delay the next epoch, or to prevent it. The network is perfect."""

import pytest

from folkmoot_protocol.council.federation.epochs_to_carry import list_unreported_standpoints
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import digest
from folkmoot_protocol.log.operation import MAX_DEPS
from folkmoot_protocol.tellers.agreement import NIL_VALUE
from folkmoot_protocol.tellers.agreement_steps import PREVOTE, Timeouts
from tests.support.councils.four_tellers import DAY, DELAY, HALLS, HOUR, MINUTE, Network, use_up_rounds
from tests.support.federations.federation_ballots import NODE, SIMPLE, YES
from tests.support.federations.federations import (
    VALLEY,
    build_mandate,
    decide,
    deliver_epochs,
    epochs_from,
    found_parent,
    found_test_commune,
    seat_council,
)

from .councils import found_with_members, membership


def start_network(liars_round=0):
    """Return the tellers of a new council, of which the proposer of this round lies, and the members."""
    world, people = found_with_members("Ben", "Cyd", halls=HALLS)
    return Network(
        world, world.council.ballot_box.epoch(world.council.head.number).agreement.proposer(liars_round)
    ), people


def agree_on_cashier(world, people):
    """Let all members agree to a motion, and return the last assent."""
    motion = world.move(people[0], {"kind": "office", "office": "Cashier", "members": [membership(world, people[1])]})
    return [world.assent(who, motion) for who in people[1:]][-1]


def has_cashier(network):
    return all("Cashier" in node.council.head.offices for node in network.nodes.values())


def propose(network, record, needs=()):
    return network.lie("propose", 0, {"valid_round": -1, "record": 0}, needs, record)


# --- rounds ---------------------------------------------------------------------------------------


def lock_one_teller(network, round, victim):
    """Vote for nothing, but complete a polka for `victim` just before it stops waiting. Return the polka's value."""
    agreement = network.agreement
    network.run(DAY, lambda: round in agreement.proposals)
    network.vote_for_nothing(round)
    network.run(3 * DELAY)
    prevotes = agreement.prevotes[round]
    value = max(prevotes.keys() - {NIL_VALUE}, key=lambda one: len(prevotes[one]))
    if agreement.decided is None:
        prevote = network.lie("prevote", round, {"value": value}, agreement.quorum(agreement.proposals, round, value))
        network.send(prevote, [victim], Timeouts().of(PREVOTE, round) - 3 * DELAY // 2)
        network.run(DAY, lambda: len(agreement.tellers_in(agreement.precommits, round)) == 4)
    return value


def test_a_teller_cannot_prevent_epochs_by_locking_one_teller_in_each_round():
    """If the next proposer began before it heard of the lock, two values would take turns for ever."""
    network, people = start_network()
    world, agreement = network.world, network.agreement
    network.send(agree_on_cashier(world, people))
    network.run(5 * DELAY)
    world.proposal(people[2])  # The liar's record then differs from that of the others.
    record, victim = world.council.compose(), agreement.proposer(2)
    network.send(propose(network, b"junk"), [agreement.proposer(3)], DELAY - 1)
    network.send(propose(network, record.data, record.basis), [victim], 0)
    locked = lock_one_teller(network, 0, victim)
    assert list(agreement.precommits[0][locked]) == [victim]

    lock_one_teller(network, 1, agreement.proposer(1))
    network.run(MINUTE)
    assert agreement.decided == (1, locked)
    assert has_cashier(network)


@pytest.mark.parametrize("liars_round", [0, 1])
def test_a_teller_cannot_use_up_rounds_while_nothing_is_due(liars_round):
    """Each round would double the time for which the others wait when the members next decide something."""
    network, people = start_network(liars_round)
    use_up_rounds(network)
    assert set(network.agreement.messages_by_teller) == {network.liar.key}
    network.send(agree_on_cashier(network.world, people))
    network.run(MINUTE)
    assert has_cashier(network)


def test_a_teller_that_follows_the_liar_does_not_draw_the_others_in():
    """Tellers of earlier releases answer a vote for nothing with their own."""
    network, _ = start_network(1)
    follower = network.nodes.pop(network.agreement.proposer(2)).teller
    network.vote_for_nothing(0)
    network.liar = follower
    network.vote_for_nothing(0)
    network.run(DAY)
    assert len(network.agreement.messages_by_teller) == 2


def test_a_wrong_proposal_only_uses_up_the_liars_own_round():
    network, people = start_network()
    network.send(propose(network, b"junk"))
    network.run(DAY)
    network.vote_for_nothing(1)
    network.run(DAY)
    network.send(agree_on_cashier(network.world, people))
    network.run(MINUTE)
    assert network.agreement.decided[0] == 1
    assert has_cashier(network)


@pytest.mark.slow
def test_a_teller_cannot_keep_an_instruction_out_by_delaying_its_epoch():
    """The instruction reaches the common council twenty hours before the deadline."""
    parent, (child, people) = found_parent(halls=4), found_test_commune("mill")
    seat, ben = seat_council(parent, child, people), people[1]

    def carry():
        return deliver_epochs(parent, NODE, seat, epochs_from(child, parent.council.head.seats[seat].number + 1))

    decide(child, people, build_mandate(child, parent, ben))
    carry()
    parent.epoch()
    network = Network(parent, parent.tellers[3].key)
    use_up_rounds(network)
    terms = {"epoch": parent.council.head.digest, "question": SIMPLE, "deadline": network.now + 3 * DAY}
    ballot = parent.say(VALLEY[0], "ballot.open", {"title": 0, **terms}, texts=("Shall we buy a ferry?",))
    for who, choice, device in ((VALLEY[0], "yes", 0), (VALLEY[1], "no", 0), (ben, "no", 5)):
        vote = {"ballot": ballot, "revision": 0, "choice": choice}
        network.send(parent.say(who, "ballot.cast", vote, (ballot,), device=device))
    network.run(3 * DAY - 20 * HOUR)
    decide(child, people, {"kind": "instruct", "parent": parent.council.id, "ballot": ballot, "split": YES})
    network.send(carry())
    for _ in range(21):
        network.run(HOUR)
        if list(list_unreported_standpoints(parent.council, network.now)):
            parent.insert(tell := parent.draft(NODE, "seat.tell", {"ballot": ballot, "seat": seat}, (ballot,)))
            network.send(tell.operation.id)
    answers = dict(
        read_decision(parent.council.ballot_box.ballots[ballot].final.record)["result"]["rounds"][0]["answers"]
    )
    assert (answers["yes"], answers["no"]) == (2, 1)


# --- the limit on deps ----------------------------------------------------------------------------


def decide_under_heads(network, people, count):
    """Give all tellers at once a decision, and `count` parallel operations after it. Return their ids."""
    world, known = network.world, len(network.world.said)
    agree_on_cashier(world, people)
    last = world.proposal(people[0])
    heads = [
        world.say(people[2], "proposal.open", {"title": 0, "text": 1}, deps=(last,), texts=("Title", str(number)))
        for number in range(count)
    ]
    for node in network.nodes.values():
        for envelope in world.said[known:]:
            node.council.insert(envelope, verified=True)
    network.send(last)
    return heads


@pytest.mark.slow
@pytest.mark.parametrize(("liars_round", "heads"), [(0, MAX_DEPS - 3), (0, MAX_DEPS + 1), (1, MAX_DEPS)])
def test_many_heads_do_not_stop_three_tellers(liars_round, heads):
    network, people = start_network(liars_round)
    decide_under_heads(network, people, heads)
    network.run(MINUTE)
    assert has_cashier(network)


@pytest.mark.slow
@pytest.mark.parametrize("heads", [MAX_DEPS, MAX_DEPS + 1])
def test_tellers_only_agree_on_an_epoch_that_fits_into_an_operation(heads):
    """They could never publish another one, nor agree again."""
    network, people = start_network()
    record = network.world.council.compose(decide_under_heads(network, people, heads)).data
    network.send(propose(network, record))
    network.run(MINUTE)
    assert has_cashier(network)
    assert (network.world.council.head.digest == digest(record)) == (heads == MAX_DEPS)
