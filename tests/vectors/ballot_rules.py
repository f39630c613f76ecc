"""Build the test vector in which each operation about a ballot breaks one rule of chapter 10, or depends on one."""

from typing import Any

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.epoch.signatures import pack_signatures
from folkmoot_protocol.council.voting.ballot import hash_repeatedly
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import digest, format_operation_id
from folkmoot_protocol.tellers.votes_hidden_until_close import BOX_SIZE, compute_commitment
from tests.support.councils.small_councils import seed, small_charter
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, EVA, FOUR_TELLERS, MAJORITY, AgreementMessages, RuleCases

__all__ = ["ballot_rules_vector"]

_OPTIONS = ["Stove", "Pump"]
_APPROVAL = {"rule": "approval/1", "options": _OPTIONS}
_LOT = {"rule": "sortition/1", "options": _OPTIONS}
_SALT = bytes(16)
_ONE, _TWO, _THREE, _FOUR = FOUR_TELLERS


def ballot_rules_vector() -> dict[str, Any]:
    """Return the test vector of a council with four tellers, whose operations each break one rule of chapter 10."""
    cases = RuleCases(charter=small_charter(tellers="4", rules=["folkmoot/4"]), tellers=FOUR_TELLERS)
    for number, who in enumerate((BEN, CYD, DAN), 1):
        cases.admit(who, *(ADA, BEN, CYD)[:number])
    for add_cases in (
        _add_question_cases,
        _add_opening_cases,
        _add_cast_cases,
        _add_hidden_cast_cases,
        _add_list_cases,
        _add_counting_case,
        _add_agreement_cases,
        _add_epoch_cases,
    ):
        add_cases(cases)
    _add_weight_and_roll_cases(cases)
    return cases.vector(
        "Openings, votes, messages of tellers and certificates (chapter 10). `breaks` names the one rule that each of them breaks."
    )


def _add_question_cases(cases: RuleCases) -> None:
    half = ["at_least", 1, 2]
    pool = {"classes": ["old", "new"], "shares": [["new", 1, 2], ["old", 1, 2]]}
    cases.open({**_LOT, "settings": pool})
    for breaks, question in {
        "an unknown `base`": {"rule": "majority-qualified/1", "settings": {"threshold": half, "base": "all"}},
        "`majority-qualified/1` without a threshold": {"rule": "majority-qualified/1"},
        "an unknown `block`": {"rule": "consent/1", "settings": {"block": "waits"}},
        "`share` without `block_threshold`": {"rule": "consent/1", "settings": {"block": "share"}},
        "`block_threshold` without `share`": {"rule": "consent/1", "settings": {"block_threshold": half}},
        "no options to choose from": {"rule": "approval/1"},
        "`irv/1` for two seats": {"rule": "irv/1", "options": _OPTIONS, "seats": 2},
        "an option twice in a pool": {**_LOT, "options": ["Stove", "Stove"]},
        "classes of a pool without shares": {**_LOT, "settings": {"classes": pool["classes"]}},
        "shares that do not add up to 1": {**_LOT, "settings": {**pool, "shares": [["new", 1, 2], ["old", 1, 3]]}},
        "fewer classes than options": {**_LOT, "settings": {"classes": ["new"], "shares": [["new", 1, 1]]}},
        "a class without a share": {**_LOT, "settings": {**pool, "shares": [["new", 1, 1]]}},
        "a class with too few options": {**_LOT, "seats": 2, "settings": {**pool, "shares": [["new", 3, 4], ["old", 1, 4]]}},
    }.items():  # fmt: skip
        cases.open(question, breaks=f"10.4: {breaks}")


def _add_opening_cases(cases: RuleCases) -> None:
    ben = cases.membership(BEN)

    def divide(by: str, member: str) -> dict[str, Any]:
        share = {"share": [1, 2]} if by == "shares" else {}
        return {"by": by, "of": [{"name": "users", **share}, {"name": "workers", "members": [member], **share}]}

    cases.open(_LOT, weights=[[ben, 2, 1]], breaks="10.1: a lot with weights")
    cases.open(_LOT, classes=divide("shares", format_operation_id(ben)), breaks="10.1: a lot with classes")
    stranger = format_operation_id(seed("stranger"))
    cases.open(classes=divide("shares", stranger), breaks="10.1: a class with a share is empty")
    cases.open(classes=divide("each", stranger))
    cases.open(classes=divide("each", "Ben"))  # A text that is not an id matches no member.
    elect = {"kind": "elect", "office": "Cook", "candidates": [ben, None]}
    cases.open(_APPROVAL, effect=elect)
    cases.open(_APPROVAL, effect={**elect, "term": 1}, breaks="10.1: an election has an unknown field")
    cases.open(_APPROVAL, effect={**elect, "candidates": [None, None]}, breaks="10.1: no candidate is a member")
    cases.open(_APPROVAL, effect={**elect, "candidates": [ben, bytes(32)]}, breaks="10.1: a candidate is a stranger")
    budget = {"rule": "equal-shares-cost/1", "options": _OPTIONS, "settings": {"budget": 2, "costs": [1, 1]}}
    cases.open(budget, effect=elect, breaks="10.1: an election by a rule for budgets")
    proposal = cases.proposal(BEN)
    support = cases.write(BEN, "ballot.support", {"proposal": proposal}, [proposal])
    cases.open(deps=[proposal], proposal=proposal, supports=[support], breaks="10.1: a support is not a dep")
    cases.open(deps=[support], proposal=proposal, breaks="10.1: the proposal is not a dep")
    adopt = {"kind": "adopt", "proposal": proposal, "version": proposal}
    cases.open(deps=[support], effect=adopt, breaks="10.1: the version that the effect adopts is not a dep")
    lot, ballot = cases.open(_LOT), cases.open()
    cases.write(ADA, "ballot.early", {"ballot": lot}, [lot], breaks="10.1: a lot cannot end early")
    early = cases.write(ADA, "ballot.early", {"ballot": ballot}, [ballot])
    for kind in ("ballot.early", "ballot.withdraw"):
        cases.write(ADA, kind, {"ballot": ballot}, [early], breaks="10.1: the ballot is not a dep")
    for kind, body, parts in (
        ("teller.accept", {"commitment": bytes(32)}, []),
        ("teller.decline", {"rule": "notice"}, []),
        ("teller.seen", {"casts": 0}, [encode([])]),
        ("teller.early", {}, []),
    ):
        named = {"ballot": ballot, **body}
        cases.write(_ONE, kind, named, [early], parts=parts, breaks="10.2: the ballot is not a dep")
        cases.write(BEN, kind, named, [ballot, early], parts=parts, breaks="10.2: not signed by a teller")
        cases.write(_ONE, kind, named, [ballot, early], parts=parts)


def _add_cast_cases(cases: RuleCases) -> None:
    void = cases.open(weights=[[bytes(32), 1, 1]], breaks="10.1: a weight for a stranger")
    cases.cast(BEN, void, "yes", breaks="10.1: the opening has no effect")
    approval, ranking = cases.open(_APPROVAL), cases.open({"rule": "irv/1", "options": _OPTIONS})
    grades = cases.open({"rule": "score/1", "options": _OPTIONS, "settings": {"best": 2}})
    for breaks, ballot, choice in (
        ("fewer grades than options", grades, [1]),
        ("a grade above the best", grades, [1, 3]),
        ("an approval of no option", approval, [2]),
        ("approvals in descending order", approval, [1, 0]),
        ("a ranking with no option", ranking, [[2]]),
        ("an empty tier", ranking, [[0], []]),
        ("an option in two tiers", ranking, [[0], [0]]),
    ):
        cases.cast(BEN, ballot, choice, breaks=f"10.4: {breaks}")
    ballot, elsewhere = cases.open(), cases.cast(BEN, approval, [0])
    cases.cast(BEN, ballot, "yes", commitment=bytes(32), breaks="10.1: a commitment in an open ballot")
    cases.cast(BEN, ballot, "yes", boxes=0, parts=[encode([])], breaks="10.1: boxes in an open ballot")
    cases.cast(BEN, ballot, "yes", replaces=elsewhere, breaks="10.1: revision 0 replaces a vote")
    cases.cast(BEN, ballot, "yes", revision=1, replaces=elsewhere, breaks="10.1: it replaces a vote in another ballot")
    invalid = cases.cast(BEN, ballot, "maybe", breaks="10.4: an answer that the rule does not have")
    cases.cast(BEN, ballot, "yes", revision=1, replaces=invalid, breaks="10.1: it replaces a vote without effect")
    last = cases.cast(BEN, ballot, "yes")
    cases.cast(BEN, ballot, "no", [last], revision=1, breaks="10.1: revision 1 without `replaces`")
    for revision in range(1, 64):
        last = cases.cast(BEN, ballot, "no", revision=revision, replaces=last)
    cases.cast(BEN, ballot, "no", revision=64, replaces=last, breaks="10.1: the revision is not below the share")


def _add_hidden_cast_cases(cases: RuleCases) -> None:
    ballot = cases.open(hidden=True)
    boxes = [[teller.key, bytes(BOX_SIZE)] for teller in FOUR_TELLERS[:2]]
    cases.cast(BEN, ballot, None, boxes=0, parts=[encode(boxes)], breaks="10.1: a hidden vote without a commitment")
    hidden: dict[str, Any] = {"boxes": 0, "commitment": bytes(32)}
    cases.cast(BEN, ballot, None, parts=[encode(boxes[::-1])], breaks="10.1: boxes in descending order", **hidden)
    cases.cast(BEN, ballot, None, parts=[encode([[_ONE.key]])], breaks="10.1: a teller without a box", **hidden)
    openings = [
        [cases.cast(who, ballot, None, boxes=0, parts=[encode([])], commitment=compute_commitment(_SALT, choice)), _SALT, opened]
        for who, choice, opened in ((ADA, "yes", "yes"), (BEN, "yes", "yes"), (CYD, "yes", "no"), (DAN, "maybe", "maybe"))
    ]  # fmt: skip
    assert read_decision(cases.count(ballot, [cast for cast, *_ in openings], openings=openings))["voted"] == 2


def _add_list_cases(cases: RuleCases) -> None:
    ballot, other = cases.open(), cases.open()
    accept = cases.accept(_ONE, ballot)
    for breaks, listed in (
        ("a vote in another ballot", cases.cast(BEN, other, "yes")),
        ("a vote without effect", cases.cast(BEN, ballot, "maybe", breaks="10.4: an answer that the rule does not have")),
        ("an operation that is no vote", accept),
    ):  # fmt: skip
        body, why = {"ballot": ballot, "casts": 0}, f"10.2: it lists {breaks}"
        cases.write(_ONE, "teller.seen", body, [ballot, listed], parts=[encode([listed])], breaks=why)
        cases.close(_ONE, ballot, [listed], [accept], breaks=why)
    nonce = hash_repeatedly(seed("nonce", _ONE.name), 2)
    cases.close(_TWO, ballot, deps=[accept], nonce=nonce, breaks="10.2: it names the accept of another teller")
    cases.close(_ONE, other, deps=[other, accept], breaks="10.2: it names an accept of another ballot")
    cases.close(_ONE, ballot, deps=[accept], people=[bytes(32)], breaks="7.7: a stranger is said to have joined")


def _add_counting_case(cases: RuleCases) -> None:
    """Certify a ballot whose result depends on every rule that selects which of a voter's votes counts."""
    ballot = cases.open()
    first = cases.cast(ADA, ballot, "no")
    cases.clock -= 60_000  # The higher revision counts, although its time is earlier.
    casts = [first, cases.cast(ADA, ballot, "yes", revision=1, replaces=first), cases.cast(BEN, ballot, "no")]
    cases.clock -= 1000  # The times are equal, so the lower id counts.
    casts += [cases.cast(BEN, ballot, "yes"), cases.cast(CYD, ballot, "no"), cases.cast(CYD, ballot, "yes")]
    cases.clock += 60_000
    late = cases.cast(DAN, ballot, "no")  # only one close lists it
    lists = {_ONE.name: [*casts, late], _TWO.name: casts, _THREE.name: []}
    agreed = cases.agree(ballot, [cases.close(teller, ballot, lists[teller.name]) for teller in FOUR_TELLERS[:3]])
    assert read_decision(agreed.record)["voted"] == 3
    cases.certify(ballot, agreed.record, agreed.precommits)


def _add_agreement_cases(cases: RuleCases) -> None:
    ballot, other = cases.open(), cases.open()
    agreed = cases.agree(ballot, [cases.close(teller, ballot) for teller in FOUR_TELLERS[:3]])
    extended = cases.agree(other, [cases.close(teller, other, attended=False) for teller in FOUR_TELLERS[:3]])
    _add_justification_cases(cases, agreed, extended)
    record, precommits = agreed.record, agreed.precommits
    stranger = pack_signatures(0, cases.sign_record(record, 0, ADA.device_seed()))
    cases.certify(ballot, record, precommits, stranger, breaks="10.2: a member has signed it too")
    backwards = encode({"round": 0, "signatures": [list(one) for one in cases.sign_record(record)[::-1]]})
    cases.certify(ballot, record, precommits, backwards, breaks="10.2: signatures in descending order")
    later = pack_signatures(1, cases.sign_record(record, 1))
    cases.certify(ballot, record, precommits, later, breaks="10.2: valid signatures of another round")
    cases.certify(ballot, record, precommits, round=1, breaks="10.2: precommits of another round")
    wrong_record = encode({**read_decision(record), "voted": 1})
    cases.certify(ballot, wrong_record, precommits, breaks="10.2: a record that does not follow from the value")
    third = cases.open()
    cases.certify(third, record, [third, *precommits], breaks="10.2: the record and precommits of another ballot")
    cases.certify(ballot, record, precommits)
    for breaks, closed, named in (
        ("10.2: two precommits for the extension", other, extended.precommits[:2]),
        ("10.2: the precommits did not extend the ballot", ballot, precommits),
        ("10.2: the precommits extended another ballot", ballot, extended.precommits),
        ("", other, extended.precommits),
    ):
        close = cases.close(_ONE, closed, deps=[cases.accept(_ONE, closed), *named], instance=1, breaks=breaks)
    named = [cases.accept(_ONE, other), *extended.precommits]
    cases.close(_ONE, other, deps=named, instance=2, breaks="10.2: the precommits extended an earlier instance")
    turn = {"ballot": ballot, "value": agreed.value, "quorum": 0, "rows": 0, "proof": 1}
    cases.write(_ONE, "teller.unseal", turn, precommits, parts=[b"", b""], breaks="17.2: the ballot is not secret")
    named = [close, *extended.precommits]
    cases.send(_ONE, "prevote", other, named, "V1: precommits of another instance", instance=1, round=1, value=b"")


def _add_justification_cases(cases: RuleCases, agreed: AgreementMessages, other: AgreementMessages) -> None:
    """Send messages that each lack one part of their justification.

    other: the agreement about another ballot.
    """
    ballot, closes, value = agreed.ballot, agreed.closes, agreed.value

    def vote(sort: str, deps: list[bytes], breaks: str = "", teller: Any = _ONE, **fields: Any) -> bytes:
        return cases.send(teller, sort, ballot, [closes[0], *deps], breaks, **{"value": b"", **fields})

    def propose(deps: list[bytes], breaks: str = "", round: int = 0, valid_round: int = -1, **fields: Any) -> bytes:
        body = {"closes": closes, "round": round, "valid_round": valid_round, **fields}
        return cases.send(cases.proposer(ballot, round), "propose", ballot, [*body["closes"], *deps], breaks, **body)

    vote("prevote", [], "10.2: not signed by a teller", BEN)
    twice = [*agreed.precommits[:2], vote("precommit", [])]
    vote("prevote", twice, "V1: three precommits by two tellers", round=1)
    vote("prevote", agreed.precommits, "V1: precommits of two rounds before", round=2)
    vote("prevote", other.precommits, "V1: precommits about another ballot", round=1)
    elsewhere = cases.close(_FOUR, other.ballot)
    propose([], "V2: a close of another ballot", closes=sorted([*closes, elsewhere]))
    void = cases.close(_FOUR, ballot, nonce=bytes(32), breaks="10.2: the nonce does not fit the commitment")
    propose([], "V2: a close without effect", closes=sorted([*closes, void]))
    propose(agreed.prevotes, "V2: `valid_round` is not before the round", valid_round=0)
    doubled = [*agreed.prevotes[:2], vote("prevote", [agreed.proposal], value=value)]
    propose([*agreed.precommits, *doubled], "V2: three prevotes by two tellers", round=1, valid_round=0)
    again = propose([*agreed.precommits, *agreed.prevotes], round=1, valid_round=0)
    nils = [vote("prevote", [], teller=teller) for teller in FOUR_TELLERS[1:]]
    propose([*agreed.precommits, *nils], "V2: prevotes for nil", round=1, valid_round=0)
    later = [vote("prevote", [again, *agreed.precommits], teller=one, value=value, round=1) for one in FOUR_TELLERS[1:]]
    propose([*agreed.precommits, *later], "V2: prevotes of another round", round=1, valid_round=0)
    vote("prevote", [agreed.proposal], "V3: a proposal of another value", value=bytes(32))
    vote("prevote", [agreed.proposal, *agreed.precommits], "V3: a proposal of another round", value=value, round=1)
    for sort in ("prevote", "precommit"):
        cases.send(_ONE, sort, ballot, [agreed.proposal, elsewhere], "V3: a close of another ballot", value=b"")
    signed = {"value": value, "signature": cases.sign_record(agreed.record)[0][1]}
    vote("precommit", doubled, "V4: three prevotes by two tellers", **signed)
    vote("precommit", [*agreed.prevotes[:2], nils[2]], "V4: one of the prevotes is for nil", **signed)
    signed = {"value": value, "signature": cases.sign_record(agreed.record, 1)[0][1], "round": 1}
    vote("precommit", [*agreed.prevotes, *agreed.precommits], "V4: prevotes of another round", **signed)


def _add_epoch_cases(cases: RuleCases) -> None:
    of = cases.council.head.digest
    proposer = FOUR_TELLERS[int.from_bytes(digest(of), "big") % 4]
    body = {"of": of, "instance": 0, "round": 0, "valid_round": -1}
    for breaks, fields in (
        ("V2: the proposal of an epoch has no record", {}),
        ("V2: the proposal of an epoch has closes", {"record": 0, "closes": [cases.base]}),
        ("7.4: the instance of an epoch is not 0", {"record": 0, "instance": 1}),
        ("", {"record": 0}),
    ):
        cases.write(proposer, "teller.propose", body | fields, parts=[encode({})], breaks=breaks)
    cases.send(BEN, "prevote", of, [], "10.3: not signed by a teller", value=b"")


def _add_weight_and_roll_cases(cases: RuleCases) -> None:
    """Certify a ballot that only its opener's weights adopt, and one in which only one close says that Eva joined."""
    effect = {"kind": "office", "office": "Cook", "members": [cases.membership(ADA)]}
    ballot = cases.open(MAJORITY, effect=effect, weights=[[cases.membership(ADA), 5, 1]])
    cases.count(ballot, [cases.cast(who, ballot, "yes" if who is ADA else "no") for who in (ADA, BEN, CYD)])
    form = {"kind": "form", "committee": "Garden", "remit": "Seeds", "members": [cases.membership(ADA)]}
    cases.decide(form, ADA, BEN, CYD)
    cases.epoch()
    ballot, committee = cases.open(), cases.open(committee="Garden")
    casts = [cases.cast(who, ballot, "yes") for who in (ADA, BEN)]
    dan, eva = cases.membership(DAN), cases.admit(EVA, ADA, BEN, CYD)
    assert not cases.council.head.offices
    cases.leave(DAN)
    cases.epoch()
    cases.close(_FOUR, ballot, people=sorted([dan, eva], reverse=True), breaks="7.7: people in descending order")
    cases.close(_FOUR, committee, people=[eva], breaks="7.7: no one joins a committee's ballot")
    people = ([dan], [dan], sorted([dan, eva]))
    closes = [cases.close(one, ballot, casts, people=moved) for one, moved in zip(FOUR_TELLERS, people, strict=False)]
    agreed = cases.agree(ballot, closes)
    assert read_decision(agreed.record)["people"] == 3
    cases.certify(ballot, agreed.record, agreed.precommits)
    cases.epoch()
