"""Build histories with ballot operations that have no effect, each because of one rule.

The histories come from running the unit tests of these rules. Each test asserts which rule an operation breaks, and
that the same operation without the fault has an effect.
"""

from collections.abc import Callable
from typing import Any

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.voting.decision_record import decision_message
from folkmoot_protocol.keys import DECISION_DOMAIN, sign
from folkmoot_protocol.log.operation import Envelope
from folkmoot_protocol.tellers.agreement import NIL_VALUE
from tests.attacks.councils import leave
from tests.support.councils.secret_ballots import CHANCE, SecretCouncil
from tests.support.councils.small_councils import Person, default_rules
from tests.unit.council.voting import test_ballot_refusals as open_ballots
from tests.unit.council.voting import test_secret_ballots as secret_ballots

__all__ = ["invalid_ballots", "invalid_secret_ballots", "refused_openings"]

_OPEN_BALLOT_TESTS: list[Callable[[open_ballots.BallotCouncil], None]] = [
    open_ballots.test_teller_proposal_must_list_one_close_each_from_a_quorum,
    open_ballots.test_ballot_opened_on_an_old_roll_is_refused,
    open_ballots.test_ballot_with_an_impossible_quorum_is_refused,
    open_ballots.test_ballot_can_only_pin_texts_among_its_deps,
    open_ballots.test_a_support_of_something_other_than_a_proposal_has_no_effect,
    open_ballots.test_invalid_ballot_terms_are_refused,
    open_ballots.test_cast_must_build_on_an_existing_ballot,
    open_ballots.test_a_vote_by_a_non_voter_is_refused,
    open_ballots.test_cast_by_a_teller_is_refused,
    open_ballots.test_a_choice_unknown_to_the_rule_is_refused,
    open_ballots.test_revision_must_replace_the_voters_own_last_cast,
    open_ballots.test_cast_must_be_hidden_exactly_if_its_ballot_is,
    open_ballots.test_only_tellers_of_the_ballot_count_it,
    open_ballots.test_tellers_operations_on_a_ballot_have_to_name_it,
    open_ballots.test_receipt_may_only_list_casts_of_its_ballot_that_it_builds_on,
    open_ballots.test_close_must_match_its_accept_its_instance_and_its_deps,
    open_ballots.test_invalid_openings_of_hidden_votes_are_ignored,
    open_ballots.test_two_closes_of_one_teller_do_not_count_twice_towards_the_quorum,
    open_ballots.test_teller_vote_must_build_on_a_close_of_its_instance,
    open_ballots.test_invalid_certificates_in_the_log_have_no_effect,
    open_ballots.test_an_extension_is_not_certified,
    open_ballots.test_certificate_of_an_unknown_instance_is_refused,
]
_SECRET_BALLOT_TESTS: list[Callable[[SecretCouncil], None]] = [
    secret_ballots.test_invalid_ballot_keys_are_refused,
    secret_ballots.test_ballots_that_cannot_be_secret_are_refused,
    secret_ballots.test_ballot_must_build_on_the_keys_that_it_names,
    secret_ballots.test_incorrectly_sealed_votes_are_refused,
    secret_ballots.test_decryption_of_too_few_votes_has_no_effect,
]


@default_rules("folkmoot/3")
def invalid_ballots() -> tuple[Envelope, list[Envelope]]:
    """Return the history of a council with ballots, votes and messages of tellers that have no effect (chapter 10)."""
    hall = open_ballots.BallotCouncil("4", 4)
    hall.admit(open_ballots.BEN, open_ballots.ADA)
    hall.admit(open_ballots.CYD, open_ballots.ADA, open_ballots.BEN)
    for story in (*_OPEN_BALLOT_TESTS, _send_unjustified_messages, _open_invalid_questions, _propose_invalid_epochs):
        story(hall)
        # Let the tellers finish the ballots that are still open.
        hall.until(max(hall.now, hall.world.clock) + 3 * open_ballots.HOUR)
    return hall.world.said[0], hall.world.said[1:]


def _send_unjustified_messages(hall: open_ballots.BallotCouncil) -> None:
    """Let tellers send agreement messages that lack the messages which would justify them (10.3, V1 to V4)."""
    ballot = open_ballots.make_closed_ballot(hall)
    instance = hall.world.council.ballot_box.ballots[ballot].instances[0]
    closes, agreement = sorted(instance.closes), instance.agreement
    numbers = {teller.key: number for number, (teller, _) in enumerate(hall.tellers)}
    proposer = numbers[agreement.proposer(0)]
    other = (proposer + 1) % 4

    def send(number: int, kind: str, needs: tuple[bytes, ...], expected: str | None, **fields: Any) -> bytes:
        body = {"of": ballot, "instance": 0, "round": 0, **fields}
        rule = open_ballots.by_teller(hall, number, f"teller.{kind}", body, (), deps=tuple(sorted({closes[0], *needs})))
        assert rule == expected, (kind, fields, rule)
        return hall.world.said[-1].operation.id

    named = {"closes": closes, "valid_round": -1}
    send(other, "propose", tuple(closes), "V2", **named)  # it is not this teller's turn
    proposal = send(proposer, "propose", tuple(closes), None, **named)
    (value,) = instance.values
    send(0, "prevote", (proposal,), "V1", round=1, value=NIL_VALUE)
    send(0, "prevote", (), "V3", value=value)
    prevotes = tuple(send(number, "prevote", (proposal,), None, value=value) for number in range(3))
    record = hall.world.council.ballot_box.ballots[ballot].record(instance, value)

    def signed(number: int, round: int = 0) -> bytes:
        return sign(hall.tellers[number][0].seed, DECISION_DOMAIN, decision_message(record, round))

    send(0, "precommit", prevotes[:2], "V4", value=value, signature=signed(0))
    send(0, "precommit", prevotes, "V4", value=value, signature=signed(0, round=1))
    send(0, "precommit", prevotes, "V4", value=value, signature=signed(1))
    send(0, "precommit", prevotes, None, value=value, signature=signed(0))


def _open_invalid_questions(hall: open_ballots.BallotCouncil) -> None:
    """Open ballots with questions that cannot be counted (10.4), and a secret one, which the charter does not allow."""
    options = ["Stove", "Pump"]
    for question, expected in (
        ({"rule": "majority-loudest/1"}, "counting.rule"),
        ({"rule": "majority-simple/1", "options": options}, "question-options"),
        ({"rule": "majority-simple/1", "settings": {"colour": "red"}}, "question-setting"),
        ({"rule": "score/1", "options": options}, "question-setting"),
        ({"rule": "majority-qualified/1", "settings": {"threshold": ["most", 2, 3]}}, "question-threshold"),
        (
            {"rule": "equal-shares-cost/1", "options": options, "settings": {"budget": 10, "costs": [1]}},
            "question-costs",
        ),
        ({"rule": "score/1", "options": options, "settings": {"best": 5}}, None),
    ):
        body = open_ballots.opening_body(hall, question=question)
        assert open_ballots.try_as_ada(hall, "ballot.open", body, title="A stove?") == expected, question
    (key, *_) = hall.world.council.heads()
    body = open_ballots.opening_body(hall, secret=[key])
    assert open_ballots.try_as_ada(hall, "ballot.open", body, (key,), title="A stove?") == "secret-rules"


def _propose_invalid_epochs(hall: open_ballots.BallotCouncil) -> None:
    """Let a teller propose the next epoch with an instance other than 0, and without a record (7.4)."""
    body = {"of": hall.world.council.head.digest, "instance": 0, "round": 0, "valid_round": -1}
    record = (encode({}),)
    assert open_ballots.by_teller(
        hall, 0, "teller.propose", {**body, "instance": 1, "record": 0}, (), parts=record
    ) == ("epoch-instance")
    assert open_ballots.by_teller(hall, 0, "teller.propose", body, ()) == "propose-record"


@default_rules("folkmoot/3")
def refused_openings() -> tuple[Envelope, list[Envelope]]:
    """Return a history with ballots opened while the council is too small, or without valid supporters (10.1)."""
    hall = open_ballots.BallotCouncil("1", 1, size={"min": 3, "max": 24, "reason": "a test"}, ballots={"supporters": 2})
    ada, ben, cyd = open_ballots.ADA, open_ballots.BEN, open_ballots.CYD
    hall.admit(ben, ada)
    world = hall.world
    proposal, other = world.proposal(ben), world.proposal(ben, "Another")
    support = world.say(ben, "ballot.support", {"proposal": proposal}, (proposal,))
    mine = world.say(ada, "ballot.support", {"proposal": proposal}, (proposal,))
    elsewhere = world.say(ben, "ballot.support", {"proposal": other}, (other,))

    def open_with(supports: list[bytes], expected: str | None) -> None:
        body = open_ballots.opening_body(hall, proposal=proposal, supports=supports)
        assert open_ballots.try_as_ada(hall, "ballot.open", body, (proposal, *supports), title="A stove?") == expected

    open_with([support], "ballot-forming")
    hall.admit(cyd, ada, ben)
    for supports in ([], [mine], [elsewhere]):
        open_with(supports, "ballot-supporters")
    open_with([support], None)
    leave(world, ben)
    hall.admit(Person("Dan"), ada, cyd)
    open_with([support], "ballot-supporters")  # by someone who has left
    return world.said[0], world.said[1:]


def invalid_secret_ballots() -> tuple[Envelope, list[Envelope]]:
    """Return a history with secret ballots, votes and decryption turns that have no effect (chapter 17)."""
    CHANCE.__self__.seed("secret ballots")  # other vectors and tests use the same source of randomness
    council = SecretCouncil(*secret_ballots.FOUR, rules=["folkmoot/1", "folkmoot/secret/1"])
    for story in _SECRET_BALLOT_TESTS:
        story(council)
    ballot = council.open(secret_ballots.PLAIN)
    for who in council.people:
        council.vote(ballot, who, "yes")
    council.run(900, until="teller.unseal")
    assert ballot.votes is not None
    (turn,) = ballot.votes.turns.values()
    secret_ballots.test_quorum_of_dishonest_tellers_cannot_certify_a_false_result((council, ballot, turn.value))
    again = council.open(secret_ballots.PLAIN)
    for who in council.people:
        council.vote(again, who, "yes")
    council.run(900, until="teller.unseal")
    assert again.votes is not None
    (turn,) = again.votes.turns.values()
    secret_ballots.test_invalid_turns_have_no_effect((council, again, turn.value))
    return council.world.said[0], council.world.said[1:]
