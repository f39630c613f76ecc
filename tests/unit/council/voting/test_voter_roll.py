"""Tests of ballots in which only some members can vote: whose votes count, and what the certificate proves."""

from typing import Any

import msgspec
import pytest

from folkmoot_protocol.council.charter import parse_charter
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.ballot_terms import check_opening
from folkmoot_protocol.council.voting.certificate import (
    Certificate,
    build_certificate,
    read_certificate,
    verify_certificate,
)
from folkmoot_protocol.council.voting.decision_record import compute_voters_digest, read_decision
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.log.operation import Envelope
from tests.attacks.councils import found_with_members, membership
from tests.support.councils.small_councils import Person, default_rules
from tests.vectors.council_histories import PunctualWitness, cast_in_ballot, run_tellers

ADA, BEN, CYD, DOV, EVE = (Person(name) for name in ("Ada", "Ben", "Cyd", "Dov", "Eve"))


class RestrictedBallot:
    """A council of five people with one teller, and a ballot in which only Ben, Cyd and Dov can vote."""

    @default_rules("folkmoot/3")  # Under newer rules, only a committee's ballot asks some of the members.
    def __init__(self, **more: Any) -> None:
        self.world, _ = found_with_members("Ben", "Cyd", "Dov", "Eve", durations={"discussion": 0, "notice": 0}, **more)
        self.asked = frozenset(membership(self.world, who) for who in (BEN, CYD, DOV))
        tellers = [TellerTasks(self.world.council, self.world.teller.seed, PunctualWitness())]
        council, deadline = self.world.council, self.world.clock + 600_000
        body = {"epoch": council.head.digest, "question": {"rule": "majority-simple/1"}, "deadline": deadline}
        ballot = self.world.say(ADA, "ballot.open", {"title": 0, **body}, texts=("A pump?",))
        original = council.ballot_box.ballots[ballot]
        terms = (
            original.body,
            original.epoch,
            original.charter,
            council.head.members,
            council.head.tellers,
            self.asked,
        )
        self.ballot = Ballot(ballot, council.id, original.opener, *terms)
        council.ballot_box.ballots[ballot] = council.ballot_box.running[ballot] = self.ballot
        run_tellers(self.world, tellers, 0, "teller.accept")
        for who, choice in ((BEN, "yes"), (CYD, "yes"), (DOV, "no")):
            cast_in_ballot(self.world, ballot, who, choice)
        self.outsider = cast_in_ballot(self.world, ballot, EVE, "no")
        run_tellers(self.world, tellers, 700)

    def certificate(self) -> Certificate:
        envelopes: dict[bytes, Envelope] = {envelope.operation.id: envelope for envelope in self.world.said}
        return build_certificate(self.ballot, self.ballot.certified[0], envelopes.__getitem__, casts=True)


@pytest.fixture(scope="module")
def part() -> RestrictedBallot:
    return RestrictedBallot()


def test_quorum_and_thresholds_are_computed_from_the_voters(part: RestrictedBallot) -> None:
    record = read_decision(part.ballot.certified[0].record)
    assert part.world.council.without_effect[part.outsider].rule == "cast-roll"
    assert (record["people"], record["voted"], record["outcome"]) == (3, 3, "decided")
    assert record["result"]["elected"] == [0]
    assert record["roll"] == part.world.council.head.roll_digest()
    assert record["voters"] == compute_voters_digest(part.asked)


def test_charters_classes_apply_only_if_the_whole_council_votes(part: RestrictedBallot) -> None:
    ballot = part.ballot
    ben = [format_operation_id(membership(part.world, BEN))]
    halves = {"by": "shares", "of": [{"name": "a", "members": ben, "share": [1, 2]}, {"name": "b", "share": [1, 2]}]}
    data = ballot.charter.data()
    charter = parse_charter({**data, "ballots": {**data["ballots"], "classes": halves}})
    cyd = frozenset({membership(part.world, CYD)})
    assert check_opening(ballot.body, ballot.whole, charter, cyd) is None
    terms = (
        ballot.id,
        ballot.council,
        ballot.opener,
        ballot.body,
        0,
        charter,
        ballot.whole,
        part.world.council.head.tellers,
    )
    assert Ballot(*terms).weights
    assert not Ballot(*terms, cyd).weights


def test_a_ballot_without_voters_is_refused(part: RestrictedBallot) -> None:
    members, charter = part.ballot.whole, part.ballot.charter
    refusal = check_opening(part.ballot.body, members, charter, frozenset({Membership(bytes(32))}))
    assert refusal is not None
    assert refusal.rule == "ballot-voters"


def test_a_certificate_names_the_voters_and_can_be_recounted(part: RestrictedBallot) -> None:
    good = part.certificate()
    findings = verify_certificate(read_certificate(good.encode()), frozenset(good.tellers))
    assert findings.refusal is None
    assert findings.proved[1].startswith("3 votes, each signed")
    assert findings.unproved[-1].startswith("That this vote was for 3 of the 5 members")
    for voters in (None, sorted(part.asked)[1:], sorted(part.ballot.whole)):
        other = read_certificate(msgspec.structs.replace(good, voters=voters).encode())
        refusal = verify_certificate(other).refusal
        assert refusal is not None
        assert refusal.rule == "certificate-voters"
