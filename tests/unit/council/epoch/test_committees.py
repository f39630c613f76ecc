"""Tests of forming, changing and dissolving a council's committees.

A committee's decisions are binding only within its subject.
"""

from typing import Any

import msgspec
import pytest

from folkmoot_protocol.council.membership.roll import compute_roll_digest
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.certificate import build_certificate, verify_certificate
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import found_with_members, leave, membership
from tests.support.councils.roll_changes import sign_due_changes, sign_lapse
from tests.support.councils.small_councils import Person, World, broken_rule, default_rules
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, charter_change, decide, run_tellers

PLAIN = {"rule": "majority-simple/1"}
ROADS = "Roads"
REMIT = "Repairs of the lane up to 500 a month."


class CommitteeCouncil:
    """A council of Ada, Ben, Cyd and Dov, who form committees."""

    def __init__(self) -> None:
        self.world, self.people = found_with_members("Ben", "Cyd", "Dov", durations={"discussion": 0, "notice": 0})
        self.ids = {person.name: membership(self.world, person) for person in self.people}
        self.duty = [TellerTasks(self.world.council, self.world.teller.seed, PunctualWitness())]

    def members(self, *names: str) -> list[bytes]:
        return [self.ids[name] for name in names]

    def form(self, *names: str, committee: str = ROADS, remit: str = REMIT) -> dict[str, Any]:
        return {"kind": "form", "committee": committee, "remit": remit, "members": self.members(*names)}

    def decide(self, *effects: dict[str, Any]) -> list[str]:
        """Let everyone agree to these effects, and return the kinds of the effects that the teller then signs."""
        for effect in effects:
            decide(self.world, self.people, effect)
        return sign_due_changes(self.world)

    def why(self, effect: dict[str, Any]) -> str:
        """Let everyone agree to an impossible change of the council, and return the reason for
        which the motion lapses.
        """
        decide(self.world, self.people, effect)
        return sign_lapse(self.world)

    def open(self, who: str, **terms: Any) -> bytes:
        """Let someone open a ballot for ten minutes, in the committee 'Roads' unless `terms` says otherwise.

        Return its id.
        """
        body = {"epoch": self.state.digest, "question": PLAIN, "deadline": self.world.clock + 600_000, "title": 0}
        body |= {"committee": ROADS, **terms}
        return self.world.say(Person(who), "ballot.open", body, tuple(terms.get("pins", ())), texts=("Shall we?",))

    def ballot(self, who: str, **terms: Any) -> bytes:
        """Open a ballot in the committee 'Roads' that the teller agrees to count, and return its id.

        terms: other fields of the ballot.
        """
        ballot = self.open(who, **terms)
        assert ballot not in self.world.council.without_effect, self.world.council.without_effect[ballot]
        run_tellers(self.world, self.duty, 0, "teller.accept")
        return ballot

    def refused(self, who: str, **terms: Any) -> str:
        """Open an invalid ballot in the committee 'Roads', and return the rule that it breaks.

        terms: other fields of the ballot.
        """
        return self.world.council.without_effect[self.open(who, **terms)].rule

    def cast(self, ballot: bytes, **choices: str) -> None:
        for name, choice in choices.items():
            cast_in_ballot(self.world, ballot, Person(name), choice)

    def certify(self, ballot: bytes) -> dict[str, Any]:
        """Let the ballot end, and return what its result changes in the council."""
        run_tellers(self.world, self.duty, 700)
        certified = self.world.council.ballot_box.ballots[ballot].certified[0]
        return self.world.council.settled[certified.operation][1]

    def record(self, ballot: bytes) -> dict[str, Any]:
        return read_decision(self.world.council.ballot_box.ballots[ballot].certified[0].record)

    @property
    def state(self) -> Any:
        return self.world.council.head


@pytest.fixture
def lane() -> CommitteeCouncil:
    return CommitteeCouncil()


def get_broken_rule(world: World, effect: dict[str, Any]) -> str:
    """Make a motion for an impossible change of the council, and return the rule that it breaks. effect: the change."""
    return world.council.without_effect[world.move(world.founder, effect)].rule


def test_a_committee_is_formed_changed_and_dissolved(lane: CommitteeCouncil) -> None:
    assert lane.decide(lane.form("Ben", "Cyd")) == ["form"]
    formed = lane.state.committees[ROADS]
    assert (formed.remit, list(formed.members), formed.since) == (REMIT, lane.members("Ben", "Cyd"), lane.state.number)

    assert lane.decide({"kind": "reform", "committee": ROADS, "members": lane.members("Dov")}) == ["reform"]
    changed = lane.state.committees[ROADS]
    assert (changed.remit, list(changed.members), changed.since) == (REMIT, lane.members("Dov"), formed.since)

    assert lane.decide({"kind": "reform", "committee": ROADS, "remit": "The lane."}) == ["reform"]
    changed = lane.state.committees[ROADS]
    assert (changed.remit, list(changed.members), changed.since) == (
        "The lane.",
        lane.members("Dov"),
        lane.state.number,
    )
    since = changed.since
    lane.decide({"kind": "reform", "committee": ROADS, "remit": "The lane."})
    assert lane.state.committees[ROADS].since == since < lane.state.number

    assert lane.decide({"kind": "dissolve", "committee": ROADS}) == ["dissolve"]
    assert not lane.state.committees


def test_decisions_that_no_longer_fit_lapse(lane: CommitteeCouncil) -> None:
    lane.decide(lane.form("Ben", "Cyd"))
    assert lane.why(lane.form("Dov")) == "there is a committee of that name already"
    nobody = {"kind": "reform", "committee": ROADS, "members": [bytes(32)]}
    for effect in (nobody, {**lane.form("Ben", committee="Bridges"), "members": [bytes(32)]}):
        assert lane.why(effect) == "nobody of them is a member any more"
    for effect in ({"kind": "dissolve", "committee": "Bridges"}, {"kind": "reform", "committee": "B", "remit": "x"}):
        assert lane.why(effect) == "there is no such committee any more"
    assert lane.why({"kind": "overrule", "ballot": bytes(32)}) == (
        "no committee decided that, or it is set aside already"
    )
    assert list(lane.state.committees[ROADS].members) == lane.members("Ben", "Cyd")


def test_a_motion_for_an_invalid_committee_has_no_effect(lane: CommitteeCouncil) -> None:
    twice = {**lane.form("Ben"), "members": lane.members("Ben", "Ben")}
    nothing = {"kind": "reform", "committee": ROADS}
    blank = {"kind": "reform", "committee": ROADS, "remit": " \t"}
    for effect in (twice, nothing, blank, lane.form("Ben", committee=" ")):
        assert get_broken_rule(lane.world, effect) == "motion-committee"
    assert get_broken_rule(lane.world, {**lane.form("Ben"), "members": []}) == "body"


def test_leaving_the_council_ends_committee_memberships(lane: CommitteeCouncil) -> None:
    lane.decide(lane.form("Ben", "Cyd"), lane.form("Cyd", committee="Bridges"))
    leave(lane.world, Person("Cyd"))
    lane.world.epoch()
    assert {name: list(c.members) for name, c in lane.state.committees.items()} == {ROADS: lane.members("Ben")}


def test_the_state_digest_includes_committees(lane: CommitteeCouncil) -> None:
    before = lane.world.council.data()
    assert "committees" not in before
    lane.decide(lane.form("Ben"))
    number = lane.state.number
    assert lane.world.council.data()["committees"] == [[ROADS, REMIT, lane.members("Ben"), number]]


# --- committee decisions ----------------------------------------------------------------------


def test_only_committee_members_vote_in_its_ballots(lane: CommitteeCouncil) -> None:
    lane.decide(lane.form("Ben", "Cyd", "Dov"))
    ballot = lane.ballot("Ben")
    lane.cast(ballot, Ben="yes", Cyd="yes", Dov="no")
    assert (
        lane.world.council.without_effect[cast_in_ballot(lane.world, ballot, Person("Ada"), "no")].rule == "cast-roll"
    )
    effect = lane.certify(ballot)
    assert (effect["kind"], effect["committee"]) == ("decision", ROADS)
    assert lane.state.resolved == {ballot: ROADS}
    record = lane.record(ballot)
    assert record["committee"] == [ROADS, REMIT]
    assert (record["people"], record["voted"], record["result"]["elected"]) == (3, 3, [0])
    assert record["roll"] == compute_roll_digest(lane.world.council.ballot_box.ballots[ballot].whole)
    assert ["resolved", [[ballot, ROADS]]] in [list(item) for item in lane.world.council.data().items()]


def test_a_text_that_a_committee_decided_on_cannot_be_erased(lane: CommitteeCouncil) -> None:
    lane.decide(lane.form("Ben", "Cyd"))
    roof, early = lane.world.proposal(Person("Dov"), "The roof"), lane.world.proposal(Person("Dov"), "The door")
    gone = {"operation": early, "attachments": [1]}
    ballot = lane.ballot("Ben", pins=[early, roof])
    lane.world.say(Person("Dov"), "talk.erase", gone, (early,))
    lane.cast(ballot, Ben="yes", Cyd="yes")
    lane.certify(ballot)
    for text in (roof, early):
        lane.world.say(Person("Dov"), "talk.erase", {"operation": text, "attachments": [0, 1]}, (text,))
    assert lane.world.council.erased(roof) == frozenset()
    assert lane.world.council.erased(early) == {1}, "that was erased before it was decided"


@pytest.mark.parametrize("first", [0, 1])
def test_the_first_of_two_decisions_keeps_a_text_whichever_ballot_arrived_last(
    lane: CommitteeCouncil, first: int
) -> None:
    lane.decide(lane.form("Ben", "Cyd"))
    roof = lane.world.proposal(Person("Dov"), "The roof")
    ballots = [
        lane.ballot("Ben", pins=[roof], deadline=lane.world.clock + 86_400_000 * (n != first) + 600_000) for n in (0, 1)
    ]
    for ballot in ballots:
        lane.cast(ballot, Ben="yes", Cyd="yes")
    lane.certify(ballots[first])
    lane.world.say(Person("Dov"), "talk.erase", {"operation": roof, "attachments": [0, 1]}, (roof,))
    assert ballots[1 - first] not in lane.state.decided
    run_tellers(lane.world, lane.duty, 2 * 86_400)
    assert ballots[1 - first] in lane.state.decided
    assert not lane.world.council.erased(roof)


def test_committee_ballots_ignore_the_charters_openers_and_classes(lane: CommitteeCouncil) -> None:
    lane.decide(lane.form("Ben", "Cyd"))
    lane.decide({"kind": "office", "office": "Chair", "members": lane.members("Ada")})
    classes = {
        "by": "each",
        "of": [{"name": "all"}, {"name": "one", "members": [format_operation_id(lane.ids["Ada"])]}],
    }
    ballots = {**lane.world.council.charter.data()["ballots"], "supporters": 3, "openers": "Chair", "classes": classes}
    lane.decide(charter_change(lane.world, ballots=ballots))
    ballot = lane.ballot("Ben")
    lane.cast(ballot, Ben="yes")
    assert lane.certify(ballot)["kind"] == "decision"
    assert "classes" not in lane.record(ballot)


@pytest.mark.parametrize(
    "effect",
    [
        {"kind": "office", "office": "Treasurer", "members": []},
        {"kind": "dissolve", "committee": "Bridges"},
        {"kind": "overrule", "ballot": bytes(32)},
        {"kind": "part", "parent": bytes(32)},
    ],
)
def test_a_committees_decision_changes_nothing_in_the_council(lane: CommitteeCouncil, effect: dict[str, Any]) -> None:
    """A decision of the committee cannot change the members, the charter, offices, other committees
    or adopted texts.
    """
    lane.decide(lane.form("Ben", "Cyd"))
    assert lane.refused("Ben", effect=effect) == "ballot-committee"


def test_a_committee_cannot_elect_to_an_office(lane: CommitteeCouncil) -> None:
    lane.decide(lane.form("Ben", "Cyd"))
    elect = {"kind": "elect", "office": "Chair", "candidates": lane.members("Ben")}
    question = {"rule": "approval/1", "options": ["Ben"]}
    assert lane.refused("Ben", question=question, effect=elect) == "ballot-committee"


def test_only_members_of_an_existing_committee_open_its_ballots(lane: CommitteeCouncil) -> None:
    lane.decide(lane.form("Ben", "Cyd"))
    assert lane.refused("Ada") == "ballot-committee"
    assert lane.refused("Ben", committee="Bridges") == "ballot-committee"


def test_votes_of_a_dissolved_committee_lapse(lane: CommitteeCouncil) -> None:
    lane.decide(lane.form("Ben", "Cyd"))
    ballot = lane.ballot("Ben")
    lane.cast(ballot, Ben="yes", Cyd="yes")
    decide(lane.world, lane.people, {"kind": "dissolve", "committee": ROADS})
    run_tellers(lane.world, lane.duty, 1)
    effect = lane.certify(ballot)
    assert (effect["kind"], effect["why"]) == ("lapse", "the committee was dissolved after it was opened")
    assert not lane.state.resolved


@default_rules("folkmoot/1")
def test_votes_opened_under_another_remit_lapse() -> None:
    lane = CommitteeCouncil()
    lane.decide(lane.form("Ben", "Cyd"))
    ballot = lane.ballot("Ben")
    lane.cast(ballot, Ben="yes", Cyd="yes")
    decide(lane.world, lane.people, {"kind": "reform", "committee": ROADS, "members": lane.members("Ben", "Dov")})
    run_tellers(lane.world, lane.duty, 1)
    assert lane.certify(ballot)["kind"] == "decision"  # The voters are fixed at the opening, as in every ballot.
    late = lane.ballot("Ben")
    lane.cast(late, Ben="yes")
    decide(lane.world, lane.people, {"kind": "reform", "committee": ROADS, "remit": "The lane's north side."})
    run_tellers(lane.world, lane.duty, 1)
    assert lane.certify(late)["why"] == "the committee was given another remit after it was opened"


def test_the_council_overrules_a_committees_decision(lane: CommitteeCouncil) -> None:
    lane.decide(lane.form("Ben", "Cyd"))
    ballot = lane.ballot("Ben")
    lane.cast(ballot, Ben="yes", Cyd="yes")
    lane.certify(ballot)
    overrule = {"kind": "overrule", "ballot": ballot}
    decide(lane.world, lane.people, overrule)
    record = lane.world.epoch()
    assert record is not None
    (effect,) = record.effects
    assert (effect["kind"], effect["decided"], effect["committee"]) == ("overrule", ballot, ROADS)
    assert not lane.state.resolved
    assert lane.why(overrule) == "no committee decided that, or it is set aside already"


def test_a_certificate_says_that_a_committee_decided(lane: CommitteeCouncil) -> None:
    lane.decide(lane.form("Ben", "Cyd"))
    ballot = lane.ballot("Ben")
    lane.cast(ballot, Ben="yes", Cyd="yes")
    lane.certify(ballot)
    folded = lane.world.council.ballot_box.ballots[ballot]
    envelopes: dict[bytes, Envelope] = {envelope.operation.id: envelope for envelope in lane.world.said}
    proofs = [
        build_certificate(folded, folded.certified[0], envelopes.__getitem__, casts=casts) for casts in (True, False)
    ]
    for proof in proofs:
        findings = verify_certificate(proof, frozenset(folded.tellers))
        assert findings.refusal is None
        assert f"The committee 'Roads' decided this, not the council. Its remit: {REMIT}" in findings.proved
    # A certificate that pairs this decision with an opening without a committee is refused.
    other = lane.world.say(
        lane.world.founder,
        "ballot.open",
        {"epoch": lane.state.digest, "question": PLAIN, "deadline": 0, "title": 0},
        texts=("Shall we?",),
    )
    opening = next(envelope for envelope in lane.world.said if envelope.operation.id == other)
    forged = msgspec.structs.replace(proofs[0], opening=opening.encode())
    assert broken_rule(verify_certificate(forged)) == "certificate-opening"
