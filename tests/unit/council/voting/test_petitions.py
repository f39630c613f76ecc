"""Tests of recall by petition: if enough members ask for a ballot on recalling a delegate, it is held soon.

This holds whatever the charter demands of other ballots.
"""

from typing import Any

import pytest

from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from tests.attacks.councils import copy_council, membership
from tests.support.councils.operation_delivery import comparable_state
from tests.support.councils.small_councils import Person
from tests.support.federations.federations import build_mandate, decide, found_parent, found_test_commune
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, run_tellers

NAMES = ("Ada", "Ben", "Cyd", "Dan", "Eva", "Fay")


class Petition:
    """A council of six members with a delegate, Ben, in another council.

    Ordinary ballots need long notice and supporters, and only the chair can open them.
    """

    def __init__(self, *, limits: bool = True, notice: int = 60) -> None:
        self.parent = found_parent()
        mandate_limits = {"term": 10**6, "terms": 9, "notice": notice, "petition": ["at_least", 1, 2]}
        self.child, self.people = found_test_commune("mill", *NAMES)
        self.ada, self.ben, *self.others = self.people
        decide(self.child, self.people, {"kind": "join", "parent": self.parent.council.id})
        since = self.child.clock
        decide(
            self.child,
            self.people,
            build_mandate(self.child, self.parent, self.ben, since=since, until=since + 500_000_000),
        )
        office = {"kind": "office", "office": "Chair", "members": [membership(self.child, self.ben)]}
        decide(self.child, self.people, office)
        old = self.child.council.charter
        charter = {**old.data(), **({"mandates": mandate_limits} if limits else {})}
        charter["durations"] = {**charter["durations"], "notice": 86_400}
        charter["ballots"] = {**charter["ballots"], "supporters": 2, "openers": "Chair"}
        decide(self.child, self.people, {"kind": "charter", "charter": charter, "replaces": old.digest()})
        self.effect = {"kind": "recall", "parent": self.parent.council.id, "person": self.ben.key}
        self.motion = self.child.move(self.ada, self.effect)

    def opened(self, who: Person, *supports: bytes, **more: Any) -> bytes:
        """Open a ballot on Ben's recall that ends in two minutes, and return its id.

        supports: the ids of the operations with which members support it.
        more: other fields of the ballot.
        """
        body = {
            "epoch": self.child.council.head.digest,
            "question": {"rule": "majority-simple/1"},
            "title": 0,
            "deadline": self.child.clock + 120_000,
            "effect": self.effect,
            "supports": list(supports),
            **more,
        }
        return self.child.say(who, "ballot.open", body, supports, texts=("Shall Ben go on?",))

    def why(self, ballot: bytes) -> str | None:
        refusal = self.child.council.without_effect.get(ballot)
        return None if refusal is None else refusal.rule


def test_petition_opens_a_recall_ballot_with_short_notice() -> None:
    world = Petition()
    child, (cyd, dan, *_) = world.child, world.others
    assents = [child.assent(cyd, world.motion)]
    assert world.why(world.opened(dan, world.motion)) == "ballot-supporters"
    ballot = world.opened(dan, world.motion, *assents)
    assert world.why(ballot) is None
    tellers = [TellerTasks(child.council, child.teller.seed, PunctualWitness())]
    run_tellers(child, tellers, 0, "teller.accept")
    assert child.council.ballot_box.ballots[ballot].accepted()
    for who in world.people:
        cast_in_ballot(child, ballot, who, "no" if who == world.ben else "yes")
    run_tellers(child, tellers, 1000)
    assert not child.council.head.mandates
    assert comparable_state(copy_council(child)) == comparable_state(child.council)


def test_notice_for_recalls_and_conditions_for_other_ballots_still_apply() -> None:
    for limits in (False, True):
        world = Petition(limits=limits, notice=3600)
        child = world.child
        support = [child.assent(who, world.motion) for who in world.others[:2]]
        supports = (world.motion, *support) if limits else ()
        ballot = world.opened(world.ada if limits else world.ben, *supports, **({} if limits else {"effect": None}))
        assert world.why(ballot) == (None if limits else "ballot-supporters")
        if limits:
            run_tellers(child, [TellerTasks(child.council, child.teller.seed, PunctualWitness())], 0, "teller.decline")
            assert set(child.council.ballot_box.ballots[ballot].declines.values()) == {"notice"}


def test_recall_is_an_ordinary_ballot_if_the_charter_does_not_limit_mandates() -> None:
    world = Petition(limits=False)
    assents = [world.child.assent(who, world.motion) for who in world.others]
    assert world.why(world.opened(world.ada, world.motion, *assents)) == "ballot-opener"
    assert world.why(world.opened(world.ben, world.motion, *assents)) == "ballot-supporters"


@pytest.mark.slow
@pytest.mark.parametrize("fault", ["other", "twice", "gone"])
def test_invalid_petitions_are_refused(fault: str) -> None:
    world = Petition()
    child, (cyd, dan, eva, _) = world.child, world.others
    motion = world.motion
    if fault == "other":
        motion = child.move(world.ada, {**world.effect, "person": cyd.key})
    assents = [child.assent(cyd, motion), child.assent(cyd if fault == "twice" else eva, motion)]
    if fault == "gone":
        decide(child, [*world.people], {"kind": "remove", "membership": membership(child, eva)})
    assert world.why(world.opened(dan, *assents)) == "ballot-supporters"


def test_supporters_of_a_proposal_count_as_a_petition() -> None:
    world = Petition()
    child, (cyd, dan, eva, _) = world.child, world.others
    proposal = child.proposal(cyd, "Ben", "He does not say what we told him to.")
    supports = [child.say(who, "ballot.support", {"proposal": proposal}, (proposal,)) for who in (cyd, eva)]
    named = {"proposal": proposal, "supports": supports}
    ballot = world.opened(dan, proposal, *supports, **named)
    assert world.why(ballot) is None
