"""A federation records no refusal while enough communes have approved, in two ballots on the same question."""

import pytest

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.teller_tasks.split_approvals import was_approval_split
from folkmoot_protocol.council.voting.decision_record import is_decision_adopted, read_decision
from tests.support.councils.real_charters import DAY, HOUR, TimedWitness
from tests.support.federations import leads
from tests.support.federations.endorsing_federations import found_commune, found_federation
from tests.vectors.council_histories import run_tellers

RELAY = {"kind": "instruct", "parent": b"l" * 32, "ballot": b"b" * 32}
EACH_CASE = pytest.mark.parametrize("case", ["one is declined", "both are accepted", "relay"])


class Valley:
    """Two of its three communes have to approve. The question was opened twice."""

    def __init__(self, case):
        communes = [found_commune(name, 1) for name in ("Cedar", "Birch", "Dale")]
        rule = {"threshold": ["at_least", 2, 3], "notice": 0 if case == "both are accepted" else 7 * 86_400}
        self.tier = found_federation(*communes, endorsement=rule)
        self.world = world = self.tier.world
        self.tier.tellers = [TellerTasks(world.council, world.teller.seed, TimedWitness(world))]
        self.terms = {"effect": RELAY} if case == "relay" else {}
        self.subject = b"t" * 32 if case == "relay" else self.tier.adopt()[1]
        self.start = world.clock
        opener = None if case == "relay" else world.founder.device_seed(0)  # Only tellers open relays.
        self.ballots = [self.ask(), self.ask(who=opener, later=60_000)]

    def ask(self, later=0, **more):
        return self.tier.ask(self.subject, deadline=self.world.clock + 7 * DAY + HOUR + later, **self.terms, **more)

    def answer(self, *answers):
        for commune, ballot, answer in answers:
            self.tier.answer(commune, self.ballots[ballot], answer)

    def run_until(self, days):
        """Return the results so far: `approved`, `refused` or `lapsed`."""
        run_tellers(self.world, self.tier.tellers, int(self.start + days * DAY - self.world.clock) // 1000)
        finals = (self.world.council.ballot_box.ballots[id].final for id in self.ballots)
        return [name_result(read_decision(final.record)) for final in finals if final is not None]

    def is_split_blamed(self):
        return was_approval_split(self.world.council, self.world.council.ballot_box.ballots[self.ballots[0]])


def name_result(decision):
    if decision["outcome"] == "lapsed":
        return "lapsed"
    return "approved" if is_decision_adopted(decision) else "refused"


@EACH_CASE
def test_approvals_in_two_ballots_are_neither_a_refusal_nor_added_up(case):
    valley = Valley(case)
    valley.answer((0, 0, "yes"), (1, 1, "yes"))
    assert set(valley.run_until(12)) == {"lapsed"}
    assert valley.is_split_blamed()


@EACH_CASE
def test_a_commune_that_answers_again_after_the_deadline_completes_the_approval(case):
    valley = Valley(case)
    valley.answer((0, 0, "yes"), (1, 1, "yes"))
    assert valley.run_until(8.5) == []
    valley.answer((1, 0, "yes"))
    assert valley.is_split_blamed()
    assert valley.run_until(12)[0] == "approved"
    assert not valley.world.council.head.referred


@EACH_CASE
@pytest.mark.parametrize("answers", [[(1, 1, "no")], [(1, 1, "yes"), (1, 0, "no")]], ids=["elsewhere", "later"])
def test_a_true_refusal_is_not_delayed(case, answers):
    valley = Valley(case)
    valley.answer((0, 0, "yes"), *answers)
    assert valley.run_until(7.2)[0] == "refused"


@pytest.mark.parametrize(
    "answers",
    [[(0, 0, "yes"), (0, 1, "yes")], [(0, 0, "no"), (1, 1, "yes")], [(0, 0, "yes"), (1, 1, "yes"), (1, 0, "no")]],
    ids=["yes in both", "too few in all", "yes there and no here"],
)
def test_an_outage_is_not_put_down_to_a_duplicate(answers):
    valley = Valley("one is declined")
    valley.answer(*answers)
    valley.run_until(6)
    valley.world.clock = valley.start + 7 * DAY + 5 * HOUR  # The teller is off at the deadline.
    valley.run_until(7.3)
    assert valley.world.council.ballot_box.ballots[valley.ballots[0]].current.number == 1
    assert not valley.is_split_blamed()


def test_old_approvals_do_not_hold_up_the_next_ballot():
    valley = Valley("one is declined")
    valley.answer((0, 0, "yes"), (1, 1, "yes"))
    valley.run_until(12)
    valley.ballots.append(valley.ask())
    valley.answer((2, 2, "yes"))
    assert valley.run_until(19.2) == ["lapsed", "refused"]


@pytest.mark.parametrize(("is_by_teller", "result"), [(True, "lapsed"), (False, "refused")])
def test_a_lead_in_a_duplicate_is_an_approval_if_leads_count_there(is_by_teller, result):
    communes = [leads.found_commune(name, 6) for name in ("Cedar", "Birch")]
    tier = leads.federate(*communes)
    world = tier.world
    tier.tellers = [TellerTasks(world.council, world.teller.seed, TimedWitness(world))]
    _, text = tier.adopt()
    openers = None, None if is_by_teller else world.founder.device_seed(0)
    ballots = [tier.ask(text, who=who, deadline=world.clock + 7 * DAY) for who in openers]
    for place, ballot in enumerate(ballots):
        leads.answer(communes[place], range(3), leads.build_answer(tier, ballot, "yes"))
        tier.bring(place)
        tier.tells(place, ballot)
    run_tellers(world, tier.tellers, 12 * 86_400)
    assert name_result(read_decision(world.council.ballot_box.ballots[ballots[0]].final.record)) == result
