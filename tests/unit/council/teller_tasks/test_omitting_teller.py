"""Tests that one liar of four cannot leave out a vote that three tellers have confirmed."""

from dataclasses import replace

import pytest

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.charter import ASSEMBLY_RULES
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.council.teller_tasks.base import TellerAction
from folkmoot_protocol.council.voting.ballot import Ballot
from tests.attacks.councils import found_with_members, membership, revoke
from tests.support.assemblies.assembly_evenings import RULES, describe_result
from tests.support.councils.separate_tellers import SeparateTellers, TellerNode
from tests.support.councils.sleeping_councils import ValleyVote
from tests.support.councils.small_councils import Person, World
from tests.support.nodes.teller_rooms import BARN, FORGE, HALL, HOUR, MILL, MINUTE, is_confirmed
from tests.vectors.council_histories import cast_in_ballot, decide


def found(*others: str) -> tuple[World, list[Person], SeparateTellers]:
    durations = {"discussion": 0, "notice": 0}
    world, people = found_with_members(*others, halls=(HALL, BARN, MILL, FORGE), durations=durations)
    return world, people, SeparateTellers(world)


def open_ballot(world: World, seconds: int) -> Ballot:
    body = {"epoch": world.council.head.digest, "question": {"rule": "majority-simple/1"}, "title": 0}
    body["deadline"] = world.clock + 1000 * seconds
    return world.council.ballot_box.ballots[world.say(world.founder, "ballot.open", body, texts=("Sell the barn?",))]


def work(tellers: SeparateTellers, seconds: float, nodes: list[TellerNode]) -> None:
    """Give these nodes all operations, and let them work."""
    tellers.deliver(nodes)
    tellers.run(seconds, nodes)


class Ahead:
    """The tasks of an honest teller whose clock is `ms` ahead."""

    def __init__(self, node: TellerNode, ms: int) -> None:
        self.tasks = node.tasks
        self.ms = ms
        node.tasks = self
        node.received = lambda operation: node.arrivals.get(operation, 1) + ms

    def poll(self, now: int) -> TellerAction | None:
        return self.tasks.poll(now + self.ms)

    @property
    def wake(self) -> int | None:
        return None if self.tasks.wake is None else self.tasks.wake - self.ms


class Omitting:
    """The tasks of a liar. Its close leaves out `votes`, and its proposals leave out the close of `witness`."""

    def __init__(self, node: TellerNode, votes: list[bytes], witness: TellerNode) -> None:
        self.tasks = node.tasks
        self.council = node.council
        self.votes = votes
        self.witness = witness
        node.tasks = self

    def poll(self, now: int) -> TellerAction | None:
        action = self.tasks.poll(now)
        if action is not None and action.kind == "teller.close":
            lists = [[id for id in ids if id not in self.votes] for ids in decode(action.parts[0], 1 << 20)]
            return replace(action, parts=(encode(lists),))
        if action is not None and action.kind == "teller.propose" and "closes" in action.body:
            closes = self.council.ballot_box.ballots[action.body["of"]].current.closes
            kept = [id for id in action.body["closes"] if closes[id].teller != self.witness.key]
            return replace(action, body={**action.body, "closes": kept})
        return action

    @property
    def wake(self) -> int | None:
        return self.tasks.wake


@pytest.mark.parametrize("ahead", [0, 30_000])
def test_a_confirmed_vote_counts_although_one_honest_clock_is_ahead(ahead: int) -> None:
    world, people, tellers = found("Ben", "Cyd", "Dov", "Eve")
    ballot = open_ballot(world, 120)
    liar = next(node for node in tellers.nodes if node.key == ballot.current.agreement.proposer(0))
    early, witness, _ = (node for node in tellers.nodes if node is not liar)
    Ahead(early, ahead)
    for person, choice in zip(people, ("yes", "yes", "no"), strict=False):
        cast_in_ballot(world, ballot.id, person, choice)
    work(tellers, 90, tellers.nodes)
    last = [cast_in_ballot(world, ballot.id, person, "no") for person in people[3:]]
    Omitting(liar, last, witness)
    work(tellers, 15, tellers.nodes)
    assert all(is_confirmed(ballot, vote) for vote in last)
    work(tellers, 300, tellers.nodes)
    assert describe_result(world.council, ballot.id) == "rejected 2:3"


@pytest.mark.parametrize("is_backdated", [False, True])
def test_a_newcomers_confirmed_vote_outlasts_a_late_acceptance(is_backdated: bool) -> None:
    world, people, tellers = found("Ben", "Cyd", "Dov")
    *honest, fourth = tellers.nodes
    ballot = open_ballot(world, 3600)
    tellers.deliver([fourth])
    withheld = fourth.sign(fourth.tasks.poll(world.clock), world.clock)
    work(tellers, 5, honest[:1])  # The other two are still off.
    eve = Person("Eve")
    request = world.request(world.invite(people[0]), eve)
    decide(world, people, {"kind": "admit", "request": request}, (request,))
    work(tellers, 60, honest)
    choices = ("yes", "yes", "no", "no", "yes")
    votes = [cast_in_ballot(world, ballot.id, *vote) for vote in zip([*people, eve], choices, strict=True)]
    work(tellers, 60, honest)
    assert is_confirmed(ballot, votes[-1])
    if is_backdated:
        world.insert(withheld)
    work(tellers, 4000, honest)
    assert describe_result(world.council, ballot.id) == "adopted 3:2"


def test_a_phone_that_is_revoked_at_the_deadline_does_not_hold_up_the_count() -> None:
    """The fourth teller is off. Its owner can also arrange all this, with a phone of her own."""
    world, people, tellers = found("Ben", "Cyd", "Dov", "Eve")
    ballot = open_ballot(world, 120)
    on = tellers.nodes[:3]
    Ahead(on[0], 5_000)
    for person in people:
        cast_in_ballot(world, ballot.id, person, "yes")
    work(tellers, 30, tellers.nodes)
    work(tellers, (ballot.body.deadline - world.clock) / 1000 - 3, on)
    revoke(world, people[-1], carrier=people[0])
    work(tellers, 5 * MINUTE, on)
    assert describe_result(world.council, ballot.id) == "adopted 4:0"


@pytest.mark.parametrize("ahead", [0, 30_000])
def test_a_confirmed_proxy_vote_counts_although_the_liar_omits_the_appointment(ahead: int) -> None:
    world, (ada, ben, cyd) = found_with_members(
        "Ben",
        "Cyd",
        halls=(HALL, BARN, MILL, FORGE),
        rules=[NEWEST_RULES, ASSEMBLY_RULES],
        assembly={**RULES, "notice": HOUR, "vote": MINUTE},
    )
    tellers = SeparateTellers(world)
    body = {"epoch": world.council.head.digest, "begins": world.clock + 2000 * HOUR, "titles": [0]}
    body |= {"chairs": [membership(world, ada)], "items": [{"how": "ordinary"}]}
    call = world.say(ada, "assembly.convene", body, texts=("Sell the barn?",))
    work(tellers, 2 * HOUR, tellers.nodes)
    noticed = sorted(world.council.assemblies[call].confirmed)
    body = {"epoch": world.council.head.digest, "title": 0, "deadline": world.clock + 121_000, "call": call, "item": 0}
    body["question"] = {"rule": "majority-qualified/1", "settings": dict(RULES["majorities"])["ordinary"]}
    id = world.say(ada, "assembly.open", body | {"noticed": noticed}, (call, *noticed), texts=("Sell the barn?",))
    ballot = world.council.ballot_box.ballots[id]
    liar = next(node for node in tellers.nodes if node.key == ballot.current.agreement.proposer(0))
    early, witness, _ = (node for node in tellers.nodes if node is not liar)
    Ahead(early, ahead)
    cast_in_ballot(world, id, ada, "no")
    cast_in_ballot(world, id, ben, "yes")
    work(tellers, 95, tellers.nodes)
    given = world.say(cyd, "proxy.give", {"call": call, "to": membership(world, ben), "revision": 0}, (call,))
    body = {"ballot": id, "revision": 0, "choice": "yes", "for": membership(world, cyd)}
    vote = world.say(ben, "proxy.cast", body, (id, given))
    Omitting(liar, [given], witness)
    work(tellers, 5, tellers.nodes)
    assert is_confirmed(ballot, vote)
    work(tellers, 5 * MINUTE, tellers.nodes)
    assert describe_result(world.council, id) == "adopted 2:1"


@pytest.mark.parametrize("ahead", [0, 30_000])
@pytest.mark.parametrize("decision", ["no", "recall"])
def test_a_communes_confirmed_decision_counts_although_one_honest_clock_is_ahead(decision: str, ahead: int) -> None:
    net = ValleyVote()
    net.ask_delegates()
    liar, early, witness, _ = net.list_proposers()
    net[early].ahead = ahead
    net.run_to_end(-25)
    net.decide(2, decision, at=witness)
    net.run(15)
    reports = list(net.copies[witness].standpoints.told)
    assert any(is_confirmed(net.copies[witness], report) for report in reports)
    net[liar].tasks = net[liar].duty
    net[liar].duty = Omitting(net[liar], reports, net[witness].duty)
    net.run(5 * MINUTE)
    assert net.outcome == "rejected"
