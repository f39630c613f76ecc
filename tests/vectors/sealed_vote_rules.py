"""Build the test vector in which each step of a secret ballot breaks one rule of 17.1 or 17.2, or depends on one."""

from collections.abc import Sequence
from typing import Any

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.epoch.signatures import pack_signatures
from folkmoot_protocol.council.voting.decision_record import decision_message, read_decision
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import DECISION_DOMAIN, sign
from folkmoot_protocol.secret_ballots.elliptic_curve_group import (
    NEUTRAL_POINT,
    draw_scalar,
    encode_point,
    multiply_base,
    write_scalars,
)
from folkmoot_protocol.secret_ballots.threshold_encryption import seal_points, seal_vote
from tests.support.councils.small_councils import Teller, small_charter
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, FOUR_TELLERS, MAJORITY, AgreementMessages, office_effect
from tests.vectors.secret_ballot_rules import SecretCases, prove_ballot_key

__all__ = ["sealed_vote_rules_vector"]

_ONE, _TWO, _THREE, _FOUR = FOUR_TELLERS
_ALL = (ADA, BEN, CYD, DAN)
_OPTIONS = ["Stove", "Pump"]


class _OneQuorum(SecretCases):
    """A council whose secret ballots name the keys of the first three of its four tellers."""

    def start(self) -> None:
        """Admit three more members, and publish the keys."""
        super().start()
        self.keys, self.sums = self.keys[:3], self.sums[:1]

    def open_secret(self, question: Any = MAJORITY, keys: Sequence[bytes] = (), **more: Any) -> bytes:
        """Open a secret ballot, and return its id. If the fourth teller would have to propose, open another one."""
        while True:
            ballot = super().open_secret(question, keys, **more)
            if ballot in self.broken or self.proposer(ballot) != _FOUR:
                return ballot


def sealed_vote_rules_vector() -> dict[str, Any]:
    """Return the test vector of a council with four tellers, whose secret ballots name the keys of three."""
    charter = small_charter(tellers="4", rules=["folkmoot/3", "folkmoot/secret/1"])
    cases = _OneQuorum(charter=charter, tellers=FOUR_TELLERS)
    cases.start()
    for add_cases in (
        _add_key_cases,
        _add_opening_cases,
        _add_cast_cases,
        _add_turn_cases,
        _add_choice_cases,
        _add_votes_against_cases,
        _add_charter_cases,
    ):
        add_cases(cases)
    return cases.vector(
        "Secret ballots of one quorum, with votes of each sort that say nothing (17.1, 17.2 and 17.4). `breaks` names the one rule that an operation breaks."
    )


def _add_key_cases(cases: SecretCases) -> None:
    for breaks, signer, key in (
        ("17.1: a member publishes a key", BEN, prove_ballot_key(5, 7, cases.council.id + BEN.device())),
        ("17.4: the key is proven for another teller", _ONE, prove_ballot_key(5, 7, cases.council.id + _TWO.key)),
        ("17.4: the key is the neutral point", _ONE, prove_ballot_key(0, 7, cases.council.id + _ONE.key)),
    ):
        cases.write(signer, "teller.key", {"key": key[:32], "proof": key[32:]}, breaks=breaks)


def _add_opening_cases(cases: SecretCases) -> None:
    second = cases.publish_key(_ONE, 5)
    cases.open_secret(keys=cases.keys[:2], breaks="17.1: it names the keys of two tellers")
    cases.open_secret(keys=[*cases.keys, second], breaks="17.1: it names two keys of one teller")
    cases.open_secret(keys=[*cases.keys, cases.keys[0]], breaks="17.1: it names a key twice")
    cases.open_secret(hidden=True, breaks="17.1: it is hidden too")
    cases.open_secret(weights=[[cases.council.id, 1, 1]], breaks="17.1: it has weights")
    cases.open_secret({"rule": "sortition/1", "options": _OPTIONS}, breaks="17.1: it draws lots")
    for best, breaks in ((255, "17.1: `best` is 255"), (254, "")):
        cases.open_secret({"rule": "score/1", "options": _OPTIONS, "settings": {"best": best}}, breaks=breaks)
    cases.show(
        "17.1: `best` is ignored where it has no meaning", cases.open_secret({**MAJORITY, "settings": {"best": 255}})
    )


def _add_cast_cases(cases: SecretCases) -> None:
    ballot = cases.open_secret()
    for size in (127, 129):
        cases.cast(BEN, ballot, None, sealed=0, parts=[bytes(size)], breaks=f"17.1: a sealed vote of {size} bytes")
    cases.cast(BEN, ballot, "yes", sealed=0, parts=[bytes(128)], breaks="17.1: a sealed vote with a choice")
    body = {"ballot": ballot, "revision": 0, "reason": 0, "sealed": 1}
    cases.write(
        BEN,
        "ballot.cast",
        body,
        [ballot],
        texts=["Why."],
        parts=[bytes(128)],
        breaks="17.1: a sealed vote with a reason",
    )
    unproven = cases.show(
        "17.1: a vote has an effect without a valid proof", cases.cast(BEN, ballot, None, sealed=0, parts=[bytes(128)])
    )
    cases.write(_FOUR, "teller.accept", {"ballot": ballot, "commitment": bytes(32)}, [ballot], breaks="17.1: a teller whose key is not named accepts")  # fmt: skip
    casts = [unproven, *(cases.seal(who, ballot, b"\0") for who in (ADA, CYD))]
    agreed = cases.agree(ballot, [cases.close(teller, ballot, casts) for teller in FOUR_TELLERS[:3]])
    assert read_decision(agreed.record)["outcome"] == "no quorum"
    cases.send(_FOUR, "prevote", ballot, agreed.closes, "17.1: a teller whose key is not named prevotes", value=b"")
    cases.unseal(_ONE, agreed, [bytes(96 * 2), bytes(32 * 15)], agreed.precommits, breaks="17.4: a turn for two votes")
    cases.show("17.2: two votes are no quorum", cases.certify(ballot, agreed.record, agreed.precommits))


def _cast_and_agree(cases: SecretCases, ballot: bytes, votes: Sequence[bytes | list[bytes]]) -> AgreementMessages:
    """Cast `votes`, one per member and each given as bytes or as points, and let the tellers agree on them."""
    casts, heads = [], cases.council.heads()
    for who, vote in zip(_ALL, votes, strict=False):
        context = ballot + cases.membership(who)
        if isinstance(vote, list):
            sealed = seal_points([vote], cases.sums, context, cases.chance)
        else:
            sealed = seal_vote(vote.ljust(-(-len(vote) // 29) * 29, b"\0"), cases.sums, context, cases.chance)
        casts.append(cases.cast(who, ballot, None, heads, parts=[sealed], sealed=0))
    return cases.agree(ballot, [cases.close(teller, ballot, casts) for teller in FOUR_TELLERS[:3]])


def _open(cases: SecretCases, ballot: bytes, votes: Sequence[bytes | list[bytes]], shows: str) -> dict[str, Any]:
    """Let the tellers open these votes and certify the result. Return the result."""
    turns, record = cases.open_votes(_cast_and_agree(cases, ballot, votes))
    cases.show(shows, cases.certify(ballot, record, turns[2:], turn=turns[2]))
    result: dict[str, Any] = read_decision(record)["result"]
    return result


def _add_turn_cases(cases: SecretCases) -> None:
    ballot = cases.open_secret()
    agreed = _cast_and_agree(cases, ballot, [b"\0"] * 3)
    cases.certify(ballot, agreed.record, agreed.precommits, breaks="17.2: the certificate of a value that is sealed")
    turns, record = cases.open_votes(agreed)
    rows, proof = cases.prove_turn(agreed, 0)
    for breaks, teller, parts, deps, fields in (
        ("the second teller takes the first turn", _TWO, [rows, proof], agreed.precommits, {}),
        ("the third teller takes the second turn", _THREE, [rows, proof], turns[:1], {"after": turns[0]}),
        ("a turn after the last one", _ONE, [rows, proof], turns[2:], {"after": turns[2]}),
        ("a turn of a quorum that does not exist", _ONE, [rows, proof], agreed.precommits, {"quorum": 1}),
        ("a turn whose `rows` are too long", _ONE, [rows + bytes(32), proof], agreed.precommits, {}),
        ("a turn whose `proof` is too short", _ONE, [rows, proof[32:]], agreed.precommits, {}),
    ):
        cases.unseal(teller, agreed, parts, deps, breaks=f"17.2: {breaks}", **fields)
    signed = cases.sign_record(record)
    for breaks, signatures in {
        "two signatures": signed[:2],
        "a signature that is not valid": [*signed[:2], (_THREE.key, bytes(64))],
        "a member's signature": cases.sign_record(record, 0, ADA.device_seed()),
    }.items():
        cases.certify(
            ballot,
            record,
            turns[2:],
            pack_signatures(0, signatures),
            f"17.2: a certificate with {breaks}",
            turn=turns[2],
        )
    cases.certify(
        ballot, record, turns[2:], pack_signatures(1, signed), "17.2: a certificate of round 1", turn=turns[2], round=1
    )
    cases.certify(
        ballot, record, turns[2:], turn=turns[2], round=1, breaks="17.2: a certificate that is signed for round 1"
    )
    cases.certify(ballot, record, [turns[2], *agreed.precommits], breaks="17.2: a certificate without `turn`")
    cases.certify(ballot, record, turns[1:], turn=turns[1], breaks="17.2: `turn` is not the last one")
    cases.certify(
        ballot,
        agreed.record,
        turns[1:],
        turn=turns[1],
        breaks="17.2: `turn` is not the last one, and the record is sealed",
    )
    wrong_record = encode({**read_decision(record), "result": {**read_decision(record)["result"], "elected": []}})
    cases.certify(
        ballot, wrong_record, turns[2:], turn=turns[2], breaks="17.2: a result that does not follow from the votes"
    )
    _add_false_first_turn(cases, agreed, turns, record)
    fourth = (_FOUR.key, sign(_FOUR.seed, DECISION_DOMAIN, decision_message(record, 0)))
    certificate = cases.certify(ballot, record, turns[2:], pack_signatures(0, [*signed[:2], fourth]), turn=turns[2])
    cases.show("17.1: a teller whose key is not named can sign the result", certificate)


def _add_false_first_turn(cases: SecretCases, agreed: AgreementMessages, turns: list[bytes], record: bytes) -> None:
    """Publish the valid turns again, with a false proof of the layers in the first one, and a certificate for them."""
    parts = {one.operation.id: list(one.parts()) for one in cases.received if one.operation.id in turns}
    rows, proof = parts[turns[0]]
    last = cases.unseal(_ONE, agreed, [rows, proof[:-32] + write_scalars([1])], agreed.precommits)
    cases.show("17.2: a turn has an effect without a valid proof", last)
    for teller, turn in zip((_TWO, _THREE), turns[1:], strict=True):
        last = cases.unseal(teller, agreed, parts[turn], [last], after=last)
    cases.certify(
        agreed.ballot, record, [last], turn=last, breaks="17.2: the first turn's proof of the layers is not valid"
    )


def _add_choice_cases(cases: SecretCases) -> None:
    def open_with(rule: str, votes: Sequence[bytes | list[bytes]], shows: str, **fields: Any) -> dict[str, Any]:
        return _open(cases, cases.open_secret({"rule": rule, "options": _OPTIONS, **fields}), votes, f"17.4: {shows}")

    votes: list[bytes | list[bytes]] = [b"\1\0", b"\0\2", [multiply_base(5)], [NEUTRAL_POINT]]
    result = open_with("approval/1", votes, "an approval of 2, and points that carry no bytes, say nothing")
    assert result["rounds"][0]["sums"] == [1, 0]
    result = open_with(
        "schulze-margins/1",
        [b"\2\1", b"\1\3", b"\1\1", b"\1\2\1"],
        "a ranking with a gap, or a byte too many, says nothing",
    )
    assert result["rounds"][0]["pairwise"] == [[0, 0], [1, 0]]
    budget = {"budget": 3, "costs": [2, 2]}
    result = open_with("equal-shares-points/1", [b"\0\7", b"\1\2", b"\0\1"], "points for projects", settings=budget)
    assert result["elected"] == [1]
    wide = [bytes(29) + b"\1", b"\1" + bytes(28) + b"\1", [encode_point(b"\1" * 29), multiply_base(5)]]
    options = [str(number) for number in range(30)]
    result = open_with("approval/1", wide, "30 options take two points, and both have to carry bytes", options=options)
    assert result["rounds"][0]["sums"] == [1, *[0] * 28, 2]
    cases.epoch()


def _add_votes_against_cases(cases: SecretCases) -> None:
    for name, votes, shows, effects in (
        ("Cook", [b"\1", b"\1", b"\0"], "more votes against end the assents of all voters", ["decision"]),
        ("Baker", [b"\1", b"\2", b"\0"], "as many votes against as for end no assents", ["decision", "office"]),
    ):
        ballot, motion = cases.open_secret(effect=office_effect(name)), cases.decide(office_effect(name), CYD)
        _open(cases, ballot, votes, "17.2: the result of a ballot with an effect")
        for who in (BEN, DAN):
            cases.assent(who, motion)
        cases.expect(f"7.6: in a secret ballot, {shows}", *effects)
    _open(
        cases, cases.open_secret(effect=cases.amend(purpose="to be secret")), [b"\0"] * 3, "17.2: three votes in favour"
    )
    cases.expect("17.2: votes that were opened meet the charter's threshold", "charter")


def _add_charter_cases(cases: SecretCases) -> None:
    cases.decide(cases.amend(rules=["folkmoot/3"]), *_ALL)
    cases.epoch()
    cases.open_secret(breaks="17: valid keys, but the rules no longer allow secret ballots")
    cooks = {"name": "cooks", "members": [format_operation_id(cases.council.id)]}
    classes = {"by": "each", "of": [cooks, {"name": "others"}]}
    rules = ["folkmoot/3", "folkmoot/secret/1"]
    plain = cases.council.charter.data()
    cases.decide(cases.amend(rules=rules, ballots={"classes": classes}), *_ALL)
    cases.epoch()
    cases.open_secret(breaks="17.1: the charter has classes")
    cases.decide({**cases.amend(), "charter": {**plain, "rules": rules}}, *_ALL)
    cases.epoch()
    ballot, seven = cases.open_secret(), tuple(Teller(f"teller {number}") for number in range(7))
    for teller in FOUR_TELLERS[:3]:
        cases.accept(teller, ballot)
    cases.replace_tellers("7", seven, *_ALL)
    cases.publish_key(_ONE, 5, "17.1: a former teller publishes a key")
    keys = [cases.publish_key(teller, draw_scalar(cases.chance)) for teller in seven]
    cases.show("17.1: it has 21 quorums", cases.open_secret(keys=keys))
