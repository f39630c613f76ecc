"""Build the test vector in which each operation about a secret ballot breaks one rule of chapter 17,
or depends on one.
"""

from collections.abc import Sequence
from random import Random
from typing import Any

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.secret_ballots.elliptic_curve_group import (
    GROUP_ORDER,
    compute_challenge,
    draw_scalar,
    multiply_base,
    write_scalars,
)
from folkmoot_protocol.secret_ballots.threshold_encryption import compute_quorum_keys, seal_vote
from folkmoot_protocol.tellers.ballot_close import compute_close_value
from tests.support.councils.small_councils import Person, Teller, small_charter
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, FOUR_TELLERS, MAJORITY, AgreementMessages, RuleCases

__all__ = ["SecretCases", "prove_ballot_key", "secret_rules_vector", "secret_values_vector"]

_ONE, _TWO, _THREE, _FOUR = FOUR_TELLERS
_PEOPLE = (ADA, BEN, CYD, DAN)


def prove_ballot_key(x: int, w: int, context: bytes) -> bytes:
    """Return the published form of the ballot key with the secret `x`. w: the random number of its proof."""
    e = compute_challenge(b"folkmoot ballot key 1\n", context, multiply_base(x), multiply_base(w))
    return multiply_base(x) + write_scalars([e, w + e * x])


class SecretCases(RuleCases):
    """A council whose four tellers have published a key for secret ballots."""

    def start(self) -> None:
        """Admit three more members, and publish the keys."""
        self.chance = Random("secret ballot rules").randrange
        for number, who in enumerate(_PEOPLE[1:], 1):
            self.admit(who, *_PEOPLE[:number])
        self.secrets = {teller.name: draw_scalar(self.chance) for teller in FOUR_TELLERS}
        self.keys = [self.publish_key(teller, self.secrets[teller.name]) for teller in FOUR_TELLERS]
        self.sums = compute_quorum_keys([multiply_base(x) for x in self.secrets.values()], 3)

    def publish_key(self, teller: Teller, x: int, breaks: str = "", context: bytes = b"") -> bytes:
        """Write a `teller.key` for the secret `x`, and return its id. context: for a proof that is not valid here."""
        key = prove_ballot_key(x, draw_scalar(self.chance), context or self.council.id + teller.key)
        return self.write(teller, "teller.key", {"key": key[:32], "proof": key[32:]}, breaks=breaks)

    def open_secret(self, question: Any = MAJORITY, keys: Sequence[bytes] = (), **more: Any) -> bytes:
        """Open a secret ballot, and return its id. keys: the `teller.key` operations, by default those of all four."""
        return self.open(question, keys or self.keys, secret=list(keys or self.keys), **more)

    def seal(self, who: Person, ballot: bytes, vote: bytes, proven_for: Person | None = None, **more: Any) -> bytes:
        """Write a sealed vote that begins with these bytes, and return its id. more: arguments of `cast`."""
        context = ballot + self.membership(proven_for or who)
        sealed = seal_vote(vote.ljust(29, b"\0"), self.sums, context, self.chance)
        return self.cast(who, ballot, None, parts=[sealed, *more.pop("parts", [])], sealed=0, **more)

    def prove_turn(self, agreed: AgreementMessages, place: int, after: bytes | None = None) -> tuple[bytes, bytes]:
        """Return the parts of the turn that the teller at this place takes in the first quorum."""
        ballot = self.ballot(agreed.ballot)
        assert ballot.votes is not None
        casts = [cast.id for cast in ballot.counted(ballot.instances[0], agreed.value)]
        return ballot.votes.speak(
            agreed.value, 0, place, after, casts, self.secrets[FOUR_TELLERS[place].name], self.chance
        )

    def unseal(
        self, teller: Teller, agreed: AgreementMessages, parts: Sequence[bytes], deps: Sequence[bytes], **more: Any
    ) -> bytes:
        """Write a turn, and return its id. more: `breaks`, and other fields of the operation."""
        breaks = more.pop("breaks", "")
        body = {"ballot": agreed.ballot, "value": agreed.value, "quorum": 0, "rows": 0, "proof": 1, **more}
        return self.write(teller, "teller.unseal", body, deps, parts=parts, breaks=breaks)

    def open_votes(self, agreed: AgreementMessages) -> tuple[list[bytes], bytes]:
        """Let the first quorum take its turns. Return their ids, and the record of the result."""
        turns = [self.unseal(_ONE, agreed, self.prove_turn(agreed, 0), agreed.precommits)]
        for place in (1, 2):
            parts = self.prove_turn(agreed, place, turns[-1])
            turns.append(self.unseal(FOUR_TELLERS[place], agreed, parts, turns[-1:], after=turns[-1]))
        ballot = self.ballot(agreed.ballot)
        return turns, ballot.record(ballot.instances[0], agreed.value, turns[-1])


def secret_rules_vector() -> dict[str, Any]:
    """Return the test vector of a council whose operations each break one rule of chapter 17."""
    charter = small_charter(tellers="4", rules=["folkmoot/3", "folkmoot/secret/1"])
    cases = SecretCases(charter=charter, tellers=FOUR_TELLERS)
    cases.start()
    _openings(cases)
    _turns(cases, _casts(cases), _agree_on_grades(cases))
    _add_many_teller_cases(cases)
    return cases.vector(
        "Keys, openings, votes, turns and certificates of secret ballots (chapter 17). `breaks` names the one rule that each of them breaks."
    )


def secret_values_vector() -> dict[str, Any]:
    """Return the test vector of a secret ballot with two proposed values, of which the tellers agreed on one."""
    charter = small_charter(tellers="4", rules=["folkmoot/3", "folkmoot/secret/1"])
    cases = SecretCases(charter=charter, tellers=FOUR_TELLERS)
    cases.start()
    ballot = cases.open_secret()
    casts = [cases.seal(who, ballot, b"\0") for who in _PEOPLE[:3]]
    closes = [cases.close(teller, ballot, casts) for teller in FOUR_TELLERS]
    agreed = cases.agree(ballot, closes[:3])
    others = sorted(closes[1:])
    rival = cases.send(cases.proposer(ballot), "propose", ballot, others, closes=others, valid_round=-1)
    first = cases.unseal(_ONE, agreed, cases.prove_turn(agreed, 0), agreed.precommits)
    parts = cases.prove_turn(agreed, 1, first)
    why = "17.2: the turn before is for another value that was proposed"
    cases.unseal(_TWO, agreed, parts, [rival, first], after=first, value=compute_close_value(others), breaks=why)
    second = cases.unseal(_TWO, agreed, parts, [rival, first], after=first)
    cases.show("17.2: the turn before is for the same value", second)
    return cases.vector("A turn continues only a turn for its own value, even if both values were proposed (17.2).")


def _openings(cases: SecretCases) -> None:
    workers = {"name": "workers", "members": [format_operation_id(cases.membership(BEN))]}
    cases.open_secret(classes={"by": "each", "of": [{"name": "users"}, workers]}, breaks="17.1: it has classes")
    cancelling = cases.publish_key(_THREE, -(cases.secrets[_ONE.name] + cases.secrets[_TWO.name]) % GROUP_ORDER)
    cases.open_secret(
        keys=[*cases.keys[:2], cancelling], breaks="17.4: the keys of a quorum add up to the neutral point"
    )
    void = cases.publish_key(_THREE, 5, "17.4: the key is proven for another council", bytes(32) + _THREE.key)
    cases.open_secret(keys=[*cases.keys[:2], void], breaks="17.1: it names a key without effect")


def _casts(cases: SecretCases) -> AgreementMessages:
    """Let the tellers agree on votes of which one is in only one close, one is not proven, and two are spoiled."""
    ballot = cases.open_secret()
    cases.write(ADA, "ballot.early", {"ballot": ballot}, [ballot], breaks="10.1: a secret ballot cannot end early")
    cases.cast(BEN, ballot, None, breaks="17.1: a vote without `sealed`")
    cases.seal(BEN, ballot, b"\0", commitment=bytes(32), breaks="17.1: a sealed vote with a commitment")
    cases.seal(BEN, ballot, b"\0", boxes=1, parts=[encode([])], breaks="17.1: a sealed vote with boxes")
    first = cases.seal(ADA, ballot, b"\0")
    unproven = cases.seal(ADA, ballot, b"\1", proven_for=BEN, revision=1, replaces=first)
    casts = [first, unproven, cases.seal(BEN, ballot, b"\1\1"), cases.seal(CYD, ballot, b"\7")]
    once = cases.seal(DAN, ballot, b"\0")
    closes = [cases.close(_ONE, ballot, [*casts, once]), *(cases.close(one, ballot, casts) for one in (_TWO, _THREE))]
    return cases.agree(ballot, closes)


def _agree_on_grades(cases: SecretCases) -> AgreementMessages:
    """Let the tellers agree on four votes with grades, of which one is above the best."""
    ballot = cases.open_secret({"rule": "score/1", "options": ["Stove", "Pump"], "settings": {"best": 2}})
    votes = (b"\3\1", b"\2\0", b"\1\2", b"\1\x09")
    casts = [cases.seal(who, ballot, vote) for who, vote in zip(_PEOPLE, votes, strict=True)]
    return cases.agree(ballot, [cases.close(teller, ballot, casts) for teller in FOUR_TELLERS[:3]])


def _turns(cases: SecretCases, agreed: AgreementMessages, other: AgreementMessages) -> None:
    """Open the votes of two ballots, with turns and certificates that each break one rule."""
    ballot = agreed.ballot
    (turns, record), (other_turns, other_record) = cases.open_votes(agreed), cases.open_votes(other)
    assert read_decision(record)["result"]["rounds"][0]["answers"] == [["yes", 2], ["no", 0], ["abstain", 2]]
    parts = cases.prove_turn(agreed, 0)
    void = cases.unseal(_ONE, agreed, parts, agreed.precommits[:2], breaks="17.2: the first turn names two precommits")
    cases.unseal(_ONE, agreed, parts, agreed.precommits, value=bytes(32), breaks="17.2: precommits for another value")
    elsewhere = [agreed.proposal, *other.precommits]
    cases.unseal(_ONE, agreed, parts, elsewhere, value=other.value, breaks="17.2: precommits about another ballot")
    for breaks, after, fields in (
        ("has no effect", void, {}),
        ("is of another quorum", turns[0], {"quorum": 1}),
        ("is for another value", turns[0], {"value": bytes(32)}),
        ("is of another ballot", other_turns[0], {"value": other.value}),
    ):
        why = f"17.2: the turn before {breaks}"
        cases.unseal(_TWO, agreed, parts, [agreed.proposal, after], after=after, breaks=why, **fields)
    count = {"ballot": ballot, "value": agreed.value, "turn": turns[2], "signature": cases.sign_record(record)[0][1]}
    cases.write(BEN, "teller.count", count, turns[2:], breaks="17.1: not signed by a teller")
    mixed = {**count, "turn": other_turns[2]}
    cases.write(_ONE, "teller.count", mixed, [turns[2], other_turns[2]], breaks="17.1: a turn of another ballot")
    cases.write(
        _ONE, "teller.count", {**count, "value": bytes(32)}, turns[2:], breaks="17.1: no one proposed the value"
    )
    cases.write(_ONE, "teller.count", {**count, "turn": turns[0], "signature": bytes(64)}, turns[:1])
    counted = cases.write(_ONE, "teller.count", count, turns[2:])
    cases.certify(ballot, record, [counted], turn=turns[2], breaks="17.2: the last turn is not a dep")
    cases.certify(ballot, record, turns[2:], turn=turns[2], instance=1, breaks="17.2: another instance")
    both = [turns[2], other_turns[2]]
    cases.certify(ballot, other_record, both, turn=other_turns[2], breaks="17.2: the turn is of another ballot")
    rows, proof = cases.prove_turn(agreed, 2, turns[1])
    false_turn = cases.unseal(_THREE, agreed, [rows, proof[:-96] + bytes(32) + proof[-64:]], turns[1:2], after=turns[1])
    cases.certify(
        ballot, record, [false_turn], turn=false_turn, breaks="17.2: the proof of the last shuffle is not valid"
    )
    cases.certify(ballot, record, turns[2:], turn=turns[2])
    cases.certify(other.ballot, other_record, other_turns[2:], turn=other_turns[2])


def _add_many_teller_cases(cases: SecretCases) -> None:
    tellers = tuple(Teller(f"teller {number}") for number in range(10))
    cases.replace_tellers("10", tellers, *_PEOPLE)
    keys = [cases.publish_key(teller, draw_scalar(cases.chance)) for teller in tellers[:9]]
    cases.open_secret(keys=keys, breaks="17.1: it has 36 quorums")
    cases.open_secret(keys=[*keys[:7], cases.keys[0]], breaks="17.1: it names the key of a former teller")
    cases.open_secret(keys=keys[:8])
