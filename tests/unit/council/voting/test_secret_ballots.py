"""Tests of secret ballots: what counts, what has no effect, and what even a quorum of dishonest tellers cannot do."""

from typing import Any

import msgspec
import pytest

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.charter import FIRST_RULES, SECRET_RULES, parse_charter
from folkmoot_protocol.council.epoch.signatures import pack_signatures
from folkmoot_protocol.council.membership.roll import Member, SeatStatus
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.voting.ballot_terms import check_opening
from folkmoot_protocol.council.voting.decision_record import decision_message
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.keys import DECISION_DOMAIN, sign
from folkmoot_protocol.log.operation import Content
from folkmoot_protocol.secret_ballots.elliptic_curve_group import GROUP_ORDER, NEUTRAL_POINT
from folkmoot_protocol.secret_ballots.threshold_encryption import create_ballot_key, seal_points
from folkmoot_protocol.tellers.ballot_question import BallotQuestion, tally_votes
from tests.attacks.councils import compare_orders, copy_council, membership, sign_new_teller
from tests.support.councils.operation_delivery import comparable_state
from tests.support.councils.secret_ballots import CHANCE, SecretCouncil, encrypt_vote
from tests.support.councils.small_councils import seed
from tests.vectors.council_histories import accept_anyway

pytestmark = pytest.mark.slow

PLAIN = {"rule": "majority-simple/1"}
FOUR = ("Ben", "Cyd", "Dov")
THREE = ["Oak", "Elm", "Ash"]


@pytest.fixture(scope="module")
def lane() -> SecretCouncil:
    return SecretCouncil(*FOUR)


def try_operation(council: SecretCouncil, seed: bytes, kind: str, body: dict[str, Any], needs: tuple[bytes, ...] = (), parts: Any = ()) -> str | None:  # fmt: skip
    """Sign an operation with `seed`; return the rule that it breaks, or None if it takes effect.

    needs: the operations to which it refers.
    parts: its attachments.
    """
    world = council.world
    envelope = world.draft(seed, kind, body, needs, contents=tuple(Content(b"", part) for part in parts))
    world.insert(envelope)
    refusal = world.council.without_effect.get(envelope.operation.id)
    return None if refusal is None else refusal.rule


# --- results ----------------------------------------------------------------------------------


@pytest.mark.parametrize("profile", ["1", "3-absence", "3-liar", "4"])
def test_secret_ballot_is_opened_and_takes_effect(profile: str) -> None:
    council = SecretCouncil("Ben", "Cyd", "Dov", "Eve", profile=profile)
    eve = membership(council.world, council.people[4])
    ballot = council.open(PLAIN, effect={"kind": "remove", "membership": eve})
    for who, choice in zip(council.people, ["yes", "yes", "yes", "yes", "no"], strict=True):
        council.vote(ballot, who, choice)
    council.run(900)
    record = council.result(ballot)
    assert record["outcome"] == "decided"
    assert dict(record["result"]["rounds"][0]["answers"]) == {"yes": 4, "no": 1, "abstain": 0}
    assert eve not in council.council.head.members
    assert comparable_state(copy_council(council.world)) == comparable_state(council.council)


def test_turns_of_replaced_tellers_have_no_effect_in_any_order() -> None:
    council = SecretCouncil(*FOUR)
    ballot = council.open(PLAIN)
    for who in council.people:
        council.vote(ballot, who, "yes")
    replacement, before = sign_new_teller(council.world, *council.people), len(council.world.said)
    council.run(900)
    assert {"close", "unseal", "count", "certify"} <= compare_orders(council.world, before, replacement)


def test_new_keys_of_replaced_tellers_cannot_be_named_in_any_order() -> None:
    council = SecretCouncil(*FOUR)
    replacement, before = sign_new_teller(council.world, *council.people), len(council.world.said)
    council.keys[0].kept.clear()  # makes the teller publish new keys
    council.run(60)
    assert compare_orders(council.world, before, replacement) == {"key"}


@pytest.mark.parametrize(
    ("question", "choices"),
    [
        ({"rule": "consent/1"}, ["agree", "block", "abstain", "disagree"]),
        ({"rule": "majority-absolute/1"}, ["yes", "no", "yes", "abstain"]),
        ({"rule": "approval/1", "options": THREE}, [[0, 2], [2], [], [1, 2]]),
        ({"rule": "score/1", "options": THREE, "settings": {"best": 254}}, [[254, None, 0], [1, 2, 3], [None] * 3, [9, 8, 7]]),
        ({"rule": "majority-judgement/1", "options": THREE, "settings": {"best": 5}}, [[5, None, 0], [1, 2, 3], [None] * 3, [0, 5, 1]]),
        ({"rule": "schulze-winning/1", "options": THREE}, [[[2], [0, 1]], [[0]], [], [[2], [1], [0]]]),
        ({"rule": "irv/1", "options": THREE}, [[[2], [0]], [[0]], [[0, 1, 2]], [[2], [1], [0]]]),
        ({"rule": "stv-scottish/1", "options": THREE, "seats": 1}, [[[2], [0]], [[0]], [[2]], [[2], [1], [0]]]),
        ({"rule": "equal-shares-points/1", "options": THREE, "settings": {"budget": 9, "costs": [3, 4, 5]}}, [[[0, 255]], [[0, 1], [2, 1]], [], [[0, 3]]]),
        ({"rule": "equal-shares-cost/1", "options": THREE, "settings": {"budget": 9, "costs": [3, 4, 5]}}, [[[0, 1]], [[0, 1], [2, 1]], [], [[0, 1]]]),
    ],
    ids=lambda given: given["rule"] if isinstance(given, dict) else "",
)  # fmt: skip
def test_each_rule_counts_as_if_the_votes_were_open(
    lane: SecretCouncil, question: dict[str, Any], choices: list[Any]
) -> None:
    ballot = lane.open(question)
    for who, choice in zip(lane.people, choices, strict=True):
        assert lane.council.without_effect.get(lane.vote(ballot, who, choice)) is None
    lane.run(900)
    result = lane.result(ballot)["result"]
    asked = msgspec.convert(question, BallotQuestion)
    assert result == tally_votes(asked, [(1, choice) for choice in choices], 4, 4, b"")
    assert "refused" not in result


def test_an_impossible_sealed_choice_counts_as_an_empty_vote(lane: SecretCouncil) -> None:
    ballot = lane.open({"rule": "score/1", "options": THREE, "settings": {"best": 5}})
    assert ballot.votes is not None
    for who in lane.people[:2]:
        lane.vote(ballot, who, [5, 1, None])
    strange = seal_points(
        [[NEUTRAL_POINT]] * len(ballot.votes.sums),
        ballot.votes.sums,
        ballot.id + membership(lane.world, lane.people[2]),
        CHANCE,
    )
    lane.hand_in(ballot, lane.people[2], strange)
    lane.vote(ballot, lane.people[3], [200, 3, 1])  # no such grade
    lane.run(900)
    record = lane.result(ballot)
    assert (record["voted"], record["result"]["rounds"][0]["sums"]) == (4, [10, 2, 0])


def test_the_last_valid_vote_counts(lane: SecretCouncil) -> None:
    ada, ben, cyd, dov = lane.people
    ballot = lane.open(PLAIN)
    assert ballot.votes is not None
    first = lane.vote(ballot, ada, "no")
    second = lane.vote(ballot, ada, "yes", revision=1, replaces=first)
    of_ben = lane.vote(ballot, ben, "no")
    stolen = ballot.votes.sealed[of_ben][1]
    copied = lane.hand_in(ballot, ada, stolen, revision=2, replaces=second)
    lane.vote(ballot, cyd, "yes")
    lane.hand_in(ballot, dov, stolen)
    lane.run(900)
    record = lane.result(ballot)
    assert dict(record["result"]["rounds"][0]["answers"]) == {"yes": 2, "no": 1, "abstain": 0}
    assert all(copied not in close.casts for close in ballot.current.closes.values())


def test_fewer_than_three_votes_are_never_opened(lane: SecretCouncil) -> None:
    ballot = lane.open(PLAIN)
    for who in lane.people[:2]:
        lane.vote(ballot, who, "yes")
    lane.run(900)
    assert lane.result(ballot)["outcome"] == "no quorum"
    assert ballot.votes is not None
    assert not ballot.votes.turns


# --- what has no effect -----------------------------------------------------------------------


def test_a_charter_needs_a_version_in_addition_to_optional_rules(lane: SecretCouncil) -> None:
    data = lane.council.charter.data()
    assert parse_charter(data).secret
    with pytest.raises(Malformed, match="do not name a version"):
        parse_charter({**data, "rules": [SECRET_RULES]})


def test_secret_operations_have_no_effect_unless_the_charter_enables_them() -> None:
    """The outcome is the same as in a program without secret ballots, whatever the secret-ballot fields contain."""
    council = SecretCouncil(*FOUR, profile="1", rules=[FIRST_RULES])
    teller, ada = council.world.tellers[0], council.people[0].device_seed()
    assert not council.keys[0].kept
    published = create_ballot_key(council.council.id + teller.key, CHANCE)[1]
    key = {"key": published[:32], "proof": published[32:]}
    assert try_operation(council, teller.seed, "teller.key", key) == "secret-rules"
    terms = {"epoch": council.council.head.digest, "question": PLAIN, "deadline": council.world.clock + 600_000}
    tip = tuple(council.council.heads())
    for secret, rule in (([tip[0]], "secret-rules"), ([], "body"), (None, "body")):
        opening = {"title": 0, **terms, "secret": secret}
        envelope = council.world.draft(ada, "ballot.open", opening, tip, contents=(Content(bytes(16), b"Who?"),))
        council.world.insert(envelope)
        assert council.council.without_effect[envelope.operation.id].rule == rule
    ballot = council.world.say(council.people[0], "ballot.open", {"title": 0, **terms}, texts=("Shall we?",))
    cast = {"ballot": ballot, "revision": 0, "choice": "yes"}
    assert try_operation(council, ada, "ballot.cast", {**cast, "sealed": None}, (ballot,)) == "body"
    assert try_operation(council, ada, "ballot.cast", {**cast, "sealed": 0}, (ballot,), [b"?"]) == "cast-open"
    assert try_operation(council, ada, "ballot.cast", cast, (ballot,)) is None


def test_invalid_ballot_keys_are_refused(lane: SecretCouncil) -> None:
    teller, other = lane.world.tellers[:2]
    published = create_ballot_key(lane.council.id + teller.key, CHANCE)[1]
    key = {"key": published[:32], "proof": published[32:]}
    assert try_operation(lane, other.seed, "teller.key", key) == "secret-key"  # the key of another teller
    assert try_operation(lane, teller.seed, "teller.key", {**key, "key": seed("no point")}) in (
        "secret-point",
        "secret-key",
    )
    mine = create_ballot_key(lane.council.id + lane.people[0].device(), CHANCE)[1]
    key = {"key": mine[:32], "proof": mine[32:]}
    assert try_operation(lane, lane.people[0].device_seed(), "teller.key", key) == "teller"


def test_ballots_that_cannot_be_secret_are_refused(lane: SecretCouncil) -> None:
    ada = lane.people[0]
    key_ids = lane.council.ballot_box.keys.to_name([teller.key for teller in lane.world.tellers])
    twice = [id for id, (teller, _) in lane.council.ballot_box.keys.all.items() if teller == lane.world.tellers[0].key][
        :2
    ]
    who = membership(lane.world, ada)
    classes = {"by": "each", "of": [{"name": "a", "members": [], "share": None}, {"name": "b"}]}
    lots = {"rule": "sortition/1", "options": THREE}
    high = {"rule": "score/1", "options": THREE, "settings": {"best": 255}}
    no_key = next(
        (head for head in lane.council.heads() if head not in lane.council.ballot_box.keys.all), lane.council.id
    )
    for more, rule in (
        ({"secret": key_ids[:1]}, "ballot-keys"),
        ({"secret": twice}, "ballot-keys"),
        ({"secret": [*key_ids[:2], key_ids[0]]}, "ballot-keys"),
        ({"secret": [*key_ids[:2], no_key]}, "ballot-keys"),
        ({"hidden": True}, "ballot-secret"),
        ({"weights": [[who, 2, 1]]}, "ballot-secret"),
        ({"classes": classes}, "ballot-classes"),
        ({"question": lots}, "ballot-lot"),
        ({"question": high}, "ballot-secret"),
        ({"endorses": bytes(32)}, "endorsement"),
        ({}, None),
    ):
        terms = {"epoch": lane.council.head.digest, "question": PLAIN, "deadline": lane.world.clock + 600_000}
        body = {"title": 0, "secret": key_ids, **terms, **more}
        needs = tuple(dict.fromkeys(body["secret"]))
        envelope = lane.world.draft(
            ada.device_seed(), "ballot.open", body, needs, contents=(Content(bytes(16), b"Who?"),)
        )
        lane.world.insert(envelope)
        refusal = lane.council.without_effect.get(envelope.operation.id)
        assert (None if refusal is None else refusal.rule) == rule, (more, refusal)


def test_ballot_must_build_on_the_keys_that_it_names(lane: SecretCouncil) -> None:
    named = lane.council.ballot_box.keys.to_name([teller.key for teller in lane.world.tellers])
    terms = {"epoch": lane.council.head.digest, "question": PLAIN, "deadline": lane.world.clock + 600_000}
    link = lane.council.branch.links[-1].operation
    envelope = lane.world.draft(
        lane.people[0].device_seed(), "ballot.open", {"title": 0, "secret": named, **terms}, deps=(link,),
        contents=(Content(bytes(16), b"Who?"),),
    )  # fmt: skip
    lane.world.insert(envelope)
    assert lane.council.without_effect[envelope.operation.id].rule == "ballot-keys"


def test_delegates_and_oversized_groups_cannot_vote_secretly(lane: SecretCouncil) -> None:
    head = lane.council.head
    (who, member), *_ = head.members.items()
    body = OpenBallot(head.digest, BallotQuestion("approval/1", [f"{n}" for n in range(100)]), 0, 0, secret=[bytes(32)])
    assert check_opening(body, head.members, head.charter) is None
    many = {Membership(n.to_bytes(32, "big")): member for n in range(256)}
    refusal = check_opening(body, many, head.charter)
    assert refusal is not None
    assert refusal.rule == "ballot-secret"
    del many[Membership((255).to_bytes(32, "big"))]
    assert check_opening(body, many, head.charter) is None
    seat = Member(who, b"", 0, frozenset(), seat=SeatStatus(0, b"", None, False))
    refusal = check_opening(body, {**head.members, who: seat}, head.charter)
    assert refusal is not None
    assert "delegates vote on behalf" in refusal.message


def test_incorrectly_sealed_votes_are_refused(lane: SecretCouncil) -> None:
    ada = lane.people[0]
    ballot = lane.open(PLAIN)
    good = encrypt_vote(ballot, membership(lane.world, ada), "yes")
    cast = {"ballot": ballot.id, "revision": 0}
    for more, parts, rule in (
        ({"choice": "yes"}, [], "cast-secret"),
        ({"choice": "yes", "sealed": 0}, [good], "cast-secret"),
        ({"choice": None, "sealed": 0}, [good[:-32]], "cast-secret"),
        ({"choice": None, "sealed": 1}, [good], "body"),
        ({"choice": None, "sealed": 0}, [good], None),
    ):
        assert try_operation(lane, ada.device_seed(), "ballot.cast", {**cast, **more}, (ballot.id,), parts) == rule, (
            more
        )
    with_reason = {**cast, "choice": None, "sealed": 0, "reason": 1}  # a reason would reveal the choice
    contents = (Content(b"", good), Content(bytes(16), b"It is larger."))
    reasoned = lane.world.draft(
        lane.people[1].device_seed(), "ballot.cast", with_reason, (ballot.id,), contents=contents
    )
    lane.world.insert(reasoned)
    assert lane.council.without_effect[reasoned.operation.id].rule == "cast-secret"
    hidden = lane.world.say(
        ada,
        "ballot.open",
        {"title": 0, "epoch": lane.council.head.digest, "question": PLAIN, "deadline": lane.world.clock + 600_000, "hidden": True},
        texts=("Hidden?",),
    )  # fmt: skip
    body = {"ballot": hidden, "revision": 0, "choice": None, "commitment": bytes(32), "boxes": 0, "sealed": 0}
    assert try_operation(lane, ada.device_seed(), "ballot.cast", body, (hidden,), [encode([])]) == "cast-hidden"


# --- turns and results ------------------------------------------------------------------------


@pytest.fixture
def opened() -> tuple[SecretCouncil, Any, bytes]:
    """A council, a ballot that one teller has begun to decrypt, and the digest of the votes agreed by the tellers."""
    council = SecretCouncil(*FOUR)
    ballot = council.open(PLAIN)
    for who in council.people:
        council.vote(ballot, who, "yes")
    council.run(900, until="teller.unseal")
    assert ballot.votes is not None
    (turn,) = ballot.votes.turns.values()
    return council, ballot, turn.value


def test_invalid_turns_have_no_effect(opened: tuple[SecretCouncil, Any, bytes]) -> None:
    council, ballot, value = opened
    (turn,) = ballot.votes.turns.values()
    seeds = {teller.key: teller.seed for teller in council.world.tellers}
    first, second = ballot.votes.quorums[turn.quorum]
    (third,) = seeds.keys() - {first, second}
    rows, proof = turn.parts
    precommits = ballot.current.agreement.quorum_for(value)
    body = {"ballot": ballot.id, "value": value, "quorum": turn.quorum, "rows": 0, "proof": 1}
    after = {**body, "after": turn.id}
    link = council.council.branch.links[-1].operation

    def deps(*needs: bytes) -> tuple[bytes, ...]:
        return (link, *needs)

    for who, fields, needs, parts, rule in (
        (first, {**body, "value": bytes(32)}, deps(ballot.id), (rows, proof), "unseal-value"),
        (first, body, deps(ballot.id), (rows, proof), "unseal-value"),
        (second, body, deps(*precommits), (rows, proof), "unseal-turn"),
        (first, {**body, "quorum": 99}, deps(*precommits), (rows, proof), "unseal-turn"),
        (first, body, deps(*precommits), (rows[:-32], proof), "secret-length"),
        (second, after, deps(*precommits), (rows, proof), "unseal-turn"),
        (second, {**after, "after": precommits[0]}, deps(*precommits), (rows, proof), "unseal-turn"),
        (third, after, deps(turn.id), (rows, proof), "unseal-turn"),
        (second, {**after, "quorum": (turn.quorum + 1) % 3}, deps(turn.id), (rows, proof), "unseal-turn"),
        (second, after, deps(turn.id), (rows, proof), None),  # the proof is verified only on use
    ):
        contents = tuple(Content(b"", part) for part in parts)
        envelope = council.world.draft(seeds[who], "teller.unseal", fields, deps=needs, contents=contents)
        council.world.insert(envelope)
        refusal = council.council.without_effect.get(envelope.operation.id)
        assert (None if refusal is None else refusal.rule) == rule, (fields, refusal)
    last = envelope.operation.id
    count = {"ballot": ballot.id, "value": value, "turn": last, "signature": bytes(64)}
    link_only = council.world.draft(seeds[first], "teller.count", count, deps=deps(*precommits))
    council.world.insert(link_only)
    assert council.council.without_effect[link_only.operation.id].rule == "unseal-turn"


def test_decryption_of_too_few_votes_has_no_effect(lane: SecretCouncil) -> None:
    ballot = lane.open(PLAIN)
    for who in lane.people[:2]:
        lane.vote(ballot, who, "yes")
    lane.run(900)
    assert ballot.votes is not None
    assert ballot.current.agreement.decided is not None
    value = ballot.current.agreement.decided[1]
    first = next(teller for teller in lane.world.tellers if teller.key == ballot.votes.quorums[0][0])
    body = {"ballot": ballot.id, "value": value, "quorum": 0, "rows": 0, "proof": 1}
    parts = (bytes(2 * 96), bytes(2 * 128 + 7 * 32))
    needs = ballot.current.agreement.quorum_for(value)
    assert try_operation(lane, first.seed, "teller.unseal", body, needs, parts) == "unseal-value"


def test_quorum_of_dishonest_tellers_cannot_certify_a_false_result(opened: tuple[SecretCouncil, Any, bytes]) -> None:
    """Nodes count only votes whose decryption they checked.

    All tellers sign another result here, and no node accepts it.
    """
    council, ballot, value = opened
    (turn,) = ballot.votes.turns.values()
    honest = [teller for teller in council.world.tellers if teller.key in ballot.votes.quorums[turn.quorum]]
    instance = ballot.current
    precommits = instance.agreement.quorum_for(value)
    sealed_record = ballot.record(instance, value)

    def certify(record: bytes, turn_id: bytes, needs: tuple[bytes, ...], round: int = 0) -> str | None:
        signatures = [
            (teller.key, sign(teller.seed, DECISION_DOMAIN, decision_message(record, round)))
            for teller in council.world.tellers
        ]
        body = {"ballot": ballot.id, "instance": 0, "round": round, "record": 0, "signatures": 1}
        parts = (record, pack_signatures(round, sorted(signatures)))
        turn = {"turn": turn_id} if turn_id else {}
        return try_operation(council, honest[0].seed, "teller.certify", {**body, **turn}, needs, parts)

    def change_record(**fields: Any) -> bytes:
        return encode({**decode(sealed_record, len(sealed_record)), **fields})

    forged = change_record(outcome="decided", votes=bytes(32), result={"elected": []})
    body = {"ballot": ballot.id, "instance": 0, "round": 0, "record": 0, "signatures": 1}
    assert (
        try_operation(council, honest[0].seed, "teller.certify", {**body, "turn": None}, (turn.id,), (forged, b""))
        == "body"
    )
    assert certify(forged, b"", precommits) == "certify-record"
    assert certify(sealed_record, b"", precommits) == "certify-extended"  # votes that are still sealed decide nothing
    assert certify(forged, turn.id, (turn.id,)) == "certify-record"  # the other teller has not decrypted yet
    assert certify(sealed_record, turn.id, (turn.id,)) == "certify-record"
    assert certify(forged, precommits[0], (precommits[0],)) == "certify-turn"
    council.run(900)
    (last,) = [entry.id for entry in ballot.votes.turns.values() if entry.place == 1]
    good = ballot.record(instance, value, last)
    assert certify(forged, last, (last,)) == "certify-record"
    assert certify(good, last, (last,), round=1) == "certify-turn"
    assert certify(good, last, (last,)) is None
    signatures = pack_signatures(0, [(honest[0].key, bytes(64))])
    body = {"ballot": ballot.id, "instance": 0, "round": 0, "record": 0, "signatures": 1, "turn": last}
    assert (
        try_operation(council, honest[0].seed, "teller.certify", body, (last,), (good, signatures))
        == "certify-signatures"
    )


def test_a_turn_by_a_teller_whose_key_the_ballot_does_not_name_has_no_effect() -> None:
    council = SecretCouncil(*FOUR)
    tellers = sorted(council.world.tellers, key=lambda teller: teller.key)
    ballot = council.open(PLAIN, council.council.ballot_box.keys.to_name([teller.key for teller in tellers[:2]]))
    accept_anyway(council.world, council.tellers, ballot.id)
    assert ballot.votes is not None
    assert len(ballot.votes.sums) == 1
    accept = {"ballot": ballot.id, "commitment": bytes(32)}
    assert try_operation(council, tellers[2].seed, "teller.accept", accept, (ballot.id,)) == "teller"
    for who in council.people:
        council.vote(ballot, who, "no")
    council.run(900)
    assert council.result(ballot)["result"]["elected"] == []


def test_vote_with_more_than_255_points_is_refused(lane: SecretCouncil) -> None:
    ballot = lane.open(
        {"rule": "equal-shares-points/1", "options": THREE, "settings": {"budget": 9, "costs": [3, 4, 5]}}
    )
    with pytest.raises(Malformed, match="255 points"):
        lane.vote(ballot, lane.people[0], [[0, 256]])


def test_ballot_whose_keys_cancel_out_is_refused() -> None:
    """Two tellers' keys are each valid, but their sum would leave every vote readable."""
    council = SecretCouncil(*FOUR, profile="3-absence")
    first, second, _ = council.world.tellers
    secret, published = create_ballot_key(council.council.id + first.key, CHANCE)

    class Against:
        """A source of randomness that gives a dishonest teller a secret that cancels out the other teller's."""

        def __init__(self) -> None:
            self.given = iter([GROUP_ORDER - secret - 1, 5])

        def __call__(self, below: int) -> int:
            return next(self.given)

    against = create_ballot_key(council.council.id + second.key, Against())[1]
    named = []
    for teller, key in ((first, published), (second, against)):
        assert try_operation(council, teller.seed, "teller.key", {"key": key[:32], "proof": key[32:]}) is None
        named.append(next(reversed(council.council.ballot_box.keys.all)))
    terms = {"epoch": council.council.head.digest, "question": PLAIN, "deadline": council.world.clock + 600_000}
    envelope = council.world.draft(
        council.people[0].device_seed(), "ballot.open", {"title": 0, "secret": named, **terms}, tuple(named),
        contents=(Content(bytes(16), b"Who?"),),
    )  # fmt: skip
    council.world.insert(envelope)
    assert council.council.without_effect[envelope.operation.id].rule == "secret-keys"
