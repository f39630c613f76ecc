"""Build the test vector in which each operation of a teller breaks one rule of 10.2 or 10.3, or depends on one."""

from typing import Any

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_epoch
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import digest, format_operation_id
from folkmoot_protocol.tellers.votes_hidden_until_close import compute_commitment
from tests.support.councils.small_councils import Person, Teller, small_charter
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, FOUR_TELLERS, RuleCases, office_effect

__all__ = ["agreement_rules_vector"]

_ONE, _TWO, _THREE, _FOUR = FOUR_TELLERS
_SALT = bytes(16)


def agreement_rules_vector() -> dict[str, Any]:
    """Return the test vector of a council with four tellers, whose lists, messages and certificates each
    break a rule.
    """
    charter = small_charter(tellers="4", rules=["folkmoot/5"], durations={"extensions": 1})
    cases = RuleCases(charter=charter, tellers=FOUR_TELLERS)
    cases.gather(BEN, CYD, DAN)
    for add_cases in (
        _add_list_cases,
        _add_opening_cases,
        _add_message_cases,
        _add_epoch_message_cases,
        _add_extension_cases,
        _add_effect_cases,
        _add_later_teller_case,
    ):
        add_cases(cases)
    return cases.vector(
        "Lists of votes, messages of tellers and certificates (10.2 and 10.3). `breaks` names the one rule that each of them breaks."
    )


def _write_variant(cases: RuleCases, breaks: str, *parts: bytes, deps: Any = None, **fields: Any) -> None:
    """Repeat the latest valid operation as the first teller, with different parts, dependencies or fields."""
    valid = next(one.operation for one in reversed(cases.received) if one.operation.id not in cases.broken)
    cases.write(_ONE, valid.kind, {**valid.body, **fields}, deps or valid.deps, parts=parts, breaks=breaks)


def _add_list_cases(cases: RuleCases) -> None:
    ballot = cases.open()
    casts, unknown = sorted(cases.cast(who, ballot, "yes") for who in (ADA, BEN)), cases.cast(CYD, ballot, "yes")
    lists = {
        "is no array": {},
        "has text": [casts[0].hex()[:32]],
        "has an id of 31 bytes": [casts[0][:31]],
        "is in descending order": casts[::-1],
        "has a vote twice": casts[:1] * 2,
        "has a vote that is not in its past": [unknown],
    }
    cases.write(_ONE, "teller.seen", {"ballot": ballot, "casts": 0}, [ballot, *casts], parts=[encode(casts)])
    for fault, listed in lists.items():
        _write_variant(cases, f"10.2: the list of a receipt {fault}", encode(listed))
    cases.close(_ONE, ballot, casts)
    for fault, listed in lists.items():
        _write_variant(cases, f"10.2: the list of a close {fault}", encode([listed, []]))
    _write_variant(cases, "10.2: the list of a close is not canonical", encode([casts, []]) + b"\0")
    for fault, part in {
        "is no array": {"0": casts, "1": []},
        "is one list": casts,
        "has three lists": [casts, [], []],
    }.items():
        _write_variant(cases, f"7.7: the part `casts` {fault}", encode(part))
    _write_variant(cases, "10.2: a close without an accept", encode([casts, []]), deps=casts)


def _add_opening_cases(cases: RuleCases) -> None:
    ballot = cases.open(hidden=True)
    hidden = {"boxes": 0, "commitment": compute_commitment(_SALT, "yes")}
    casts = sorted(cases.cast(who, ballot, None, parts=[encode([])], **hidden) for who in (ADA, BEN, CYD, DAN))
    openings = [[cast, _SALT, "yes"] for cast in casts]
    cases.close(_ONE, ballot, casts, openings=openings)
    for fault, invalid in {
        "are no array": {},
        "have one that is no array": [casts[0]],
        "have one with a fourth element": [[*openings[0], 0]],
        "name a vote by text": [["c" * 32, _SALT, "yes"]],
        "have a salt that is text": [[casts[0], "s" * 16, "yes"]],
        "have a salt of 15 bytes": [[casts[0], _SALT[1:], "yes"]],
        "are in descending order": openings[::-1],
        "open a vote twice": openings[:1] * 2,
    }.items():
        _write_variant(cases, f"10.2: the openings {fault}", encode([casts, []]), encode(invalid))
    opened = [*openings[:2], openings[3]]
    assert read_decision(cases.count(ballot, casts[:3], openings=opened))["voted"] == 2
    cases.show("10.2: a hidden vote only counts if it is listed and opened", cases.received[-1].operation.id)


def _add_message_cases(cases: RuleCases) -> None:
    ballot = cases.open()
    closes = sorted(cases.close(teller, ballot) for teller in FOUR_TELLERS[:3])
    proposer, again = cases.proposer(ballot), cases.close(_ONE, ballot)

    def propose(breaks: str, named: list[bytes], teller: Teller = proposer, **fields: Any) -> bytes:
        return cases.send(teller, "propose", ballot, closes + named, breaks, closes=named, valid_round=-1, **fields)

    propose("V2: a proposal by a teller whose turn it is not", closes, cases.proposer(ballot, 1))
    propose("V2: closes by two tellers", closes[:2])
    propose("V2: two closes by one teller, beside two others", sorted([*closes, again]))
    propose("V2: closes in descending order", closes[::-1])
    propose("V2: a close twice", sorted([*closes, closes[0]]))
    propose("V2: an instance that has not begun", closes, instance=1)
    body = {"of": ballot, "instance": 0, "round": 0, "valid_round": -1, "closes": closes, "record": 0}
    cases.show(
        "V2: a `record` is ignored in a ballot", cases.write(proposer, "teller.propose", body, closes, parts=[b""])
    )
    agreed = cases.agree(ballot, closes)
    named = [closes[0], agreed.proposal, *agreed.prevotes]
    cases.send(_ONE, "prevote", ballot, named, "10.3: a value of 31 bytes", value=agreed.value[:31])
    cases.send(_ONE, "prevote", ballot, named, "V3: a close of another instance", value=b"", instance=1)
    cases.send(_ONE, "prevote", ballot, named, "V1: prevotes in place of precommits", value=b"", round=1)
    cases.send(_ONE, "precommit", ballot, named, "V4: no signature", value=agreed.value)
    cases.send(
        _ONE, "precommit", ballot, named, "V4: the signature is not valid", value=agreed.value, signature=bytes(64)
    )
    cases.show("V4: a precommit for nil needs no prevotes", cases.send(_FOUR, "precommit", ballot, closes, value=b""))
    nil, record, signed = cases.received[-1].operation.id, agreed.record, cases.sign_record(agreed.record)
    twice = cases.send(_ONE, "precommit", ballot, named, value=agreed.value, signature=signed[0][1])
    for breaks, deps, signatures in (
        ("a precommit for nil", [*agreed.precommits[:2], nil], None),
        ("three precommits by two tellers", [*agreed.precommits[:2], twice], None),
        ("prevotes in place of precommits", agreed.prevotes, None),
        ("two signatures", agreed.precommits, pack_signatures(0, signed[:2])),
        ("a signature twice", agreed.precommits, pack_signatures(0, [*signed[:2], signed[0]])),
        (
            "a fourth signature that is not valid",
            agreed.precommits,
            pack_signatures(0, [*signed, (_FOUR.key, bytes(64))]),
        ),
        (
            "a field too many in its signatures",
            agreed.precommits,
            encode({"round": 0, "signatures": [*map(list, signed)], "more": 1}),
        ),
        ("signatures that say another round", agreed.precommits, pack_signatures(1, signed)),
    ):
        cases.certify(ballot, record, deps, signatures, breaks=f"10.2: a certificate with {breaks}")
    cases.certify(ballot, record, agreed.precommits, instance=1, breaks="10.2: a certificate of another instance")
    cases.certify(ballot, record, agreed.precommits, turn=agreed.precommits[0], breaks="10.1: `turn` in an open ballot")
    body = {"ballot": ballot, "value": agreed.value, "turn": nil, "signature": signed[0][1]}
    cases.write(_ONE, "teller.count", body, [nil], breaks="10.1: `teller.count` in an open ballot")
    body = {"ballot": ballot, "instance": 0, "round": 0, "record": 0, "signatures": 1}
    parts = [record, pack_signatures(0, signed)]
    cases.show(
        "10.2: a member can publish a certificate",
        cases.write(BEN, "teller.certify", body, agreed.precommits, parts=parts),
    )


def _add_epoch_message_cases(cases: RuleCases) -> None:
    of, record = cases.council.head.digest, encode({})
    first, value = int.from_bytes(digest(of), "big") % 4, digest(encode({}))
    body = {"of": of, "instance": 0, "round": 0, "valid_round": -1, "record": 0}
    cases.write(
        FOUR_TELLERS[first - 1],
        "teller.propose",
        body,
        parts=[record],
        breaks="V2: an epoch is proposed by another teller",
    )
    proposal = cases.write(FOUR_TELLERS[first], "teller.propose", body, parts=[record])
    cases.send(_ONE, "prevote", of, [], "V3: a prevote for an epoch without its proposal", value=value)
    cases.send(_ONE, "prevote", of, [], "V1: a prevote for an epoch without precommits", value=b"", round=1)
    cases.send(_ONE, "prevote", of, [], "7.4: a prevote for an epoch in instance 1", value=b"", instance=1)
    cases.send(_ONE, "prevote", cases.council.id, [], "10.3: `of` is an earlier epoch", value=b"")
    prevotes = [cases.send(teller, "prevote", of, [proposal], value=value) for teller in FOUR_TELLERS[:3]]
    for breaks, named, signature in (
        ("V4: a precommit for an epoch with two prevotes", prevotes[:2], sign_epoch(_ONE.seed, value)),
        ("V4: a precommit for an epoch without a signature", prevotes, None),
        ("V4: a precommit for an epoch with the signature of another round", prevotes, sign_epoch(_ONE.seed, value, 1)),
        ("", prevotes, sign_epoch(_ONE.seed, value)),
    ):
        cases.send(_ONE, "precommit", of, named, breaks, value=value, signature=signature)


def _add_extension_cases(cases: RuleCases) -> None:
    ballot = cases.open()
    casts, deadline = [cases.cast(who, ballot, "yes") for who in (ADA, BEN)], cases.ballot(ballot).body.deadline
    closes = [
        cases.close(teller, ballot, casts, attended=number > 0, at=deadline + 1000 * number)
        for number, teller in enumerate(FOUR_TELLERS[:3])
    ]
    agreed = cases.agree(ballot, closes)
    assert (
        read_decision(agreed.record)["deadline"] == deadline + 1000 + 1000 * cases.council.charter.durations.extension
    )
    cases.show("10.2: two closes that attended extend the ballot from the second greatest `at`", agreed.precommits[0])
    cases.certify(ballot, agreed.record, agreed.precommits, breaks="10.2: the certificate of an extension")
    accepts = [cases.accept(teller, ballot) for teller in FOUR_TELLERS[:3]]
    nils = [cases.send(teller, "precommit", ballot, closes, value=b"") for teller in FOUR_TELLERS[1:]]
    cases.close(
        _ONE, ballot, deps=[accepts[0], *nils], instance=1, breaks="10.2: precommits for nil did not extend the ballot"
    )
    later = [
        cases.close(teller, ballot, casts, [accept, *agreed.precommits], attended=False, instance=1)
        for teller, accept in zip(FOUR_TELLERS, accepts, strict=False)
    ]
    mixed = sorted([*later, cases.close(_FOUR, ballot)])
    proposer = cases.proposer(ballot, 0, 1)
    cases.send(
        proposer, "propose", ballot, mixed, "V2: closes of two instances", closes=mixed, valid_round=-1, instance=1
    )
    cases.send(_ONE, "prevote", ballot, later, "V3: a close of a later instance", value=b"")
    last = cases.agree(ballot, later, 1)
    assert read_decision(last.record)["outcome"] == "lapsed"
    shows = "7.8: if f is more than 0, a ballot lapses after its last extension"
    cases.show(shows, cases.certify(ballot, last.record, last.precommits, instance=1))
    cases.epoch()


def _add_effect_cases(cases: RuleCases) -> None:
    def settle(shows: str, ballot: bytes, choices: list[Any], effect: str) -> None:
        cases.settle(ballot, choices)
        cases.expect(f"10.2: {shows}", effect)

    ada, ben = cases.membership(ADA), cases.membership(BEN)
    settle("one vote of four is no quorum", cases.ask(office_effect("Cook")), ["yes"], "decision")
    settle("a question that is rejected makes nothing due", cases.ask(office_effect("Cook")), ["yes", "no"], "decision")
    cooks = {"name": "cooks", "members": [format_operation_id(ada)]}
    divided = cases.ask(office_effect("Cook"), classes={"by": "each", "of": [cooks, {"name": "others"}]})
    settle("one class rejects the question", divided, ["no", "yes", "yes", "yes"], "decision")
    weighed = cases.ask(office_effect("Cook"), weights=[[ada, 5, 1]])
    settle("only `equal` adopts the question", weighed, ["no", "yes", "yes", "yes"], "decision")
    shares = {"by": "shares", "of": [{**cooks, "share": [3, 4]}, {"name": "others", "share": [1, 4]}]}
    settle(
        "only the opener's classes adopt the question",
        cases.ask(office_effect("Cook"), classes=shares),
        ["yes", "no", "no"],
        "decision",
    )
    dan = cases.membership(DAN)
    for effect in (
        cases.amend(purpose="to count"),
        {"kind": "join", "parent": bytes(32)},
        {"kind": "remove", "membership": dan},
        {"kind": "rekey", "membership": dan, "replaces": DAN.key, **Person("Dan", 1).enrolment(dan)},
        cases.appoint("4", *FOUR_TELLERS),
    ):
        settle(f"two of four are below the charter's threshold for `{effect['kind']}`", cases.ask(effect), ["yes", "yes", "abstain"], "decision")  # fmt: skip
    agreed = cases.ask(cases.amend(purpose="to agree"), {"rule": "consent/1"})
    settle("three of four who agree meet the charter's threshold", agreed, ["agree"] * 3, "charter")
    election, question = (
        {"kind": "elect", "office": "Cook", "candidates": [ada, ben]},
        {"rule": "approval/1", "options": ["Ada", "Ben"]},
    )
    settle(
        "`equal` elects someone else", cases.ask(election, question, weights=[[ada, 5, 1]]), [[0], [1], [1]], "decision"
    )
    cases.decide(cases.amend(ballots={"classes": shares}), ADA, BEN, CYD)
    cases.epoch()
    settle(
        "the charter's classes adopt the question without `equal`",
        cases.ask(office_effect("Cook")),
        ["yes", "no", "no"],
        "office",
    )
    request = cases.request(cases.invite(ADA), Person("Eva"))
    settle("an admission needs no threshold of the charter if f is 1", cases.ask({"kind": "admit", "request": request}), ["yes"] * 2, "admit")  # fmt: skip


def _add_later_teller_case(cases: RuleCases) -> None:
    ballot, barn = cases.open(), Teller("shed")
    cases.replace_tellers("1", (barn,), ADA, BEN, CYD)
    body = {"ballot": ballot, "commitment": bytes(32)}
    cases.write(barn, "teller.accept", body, [ballot], breaks="10.2: a teller of a later epoch accepts the ballot")
