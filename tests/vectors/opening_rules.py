"""Build the test vector in which each opening or vote breaks one rule of 10.1 or 10.4, or is just within one."""

from typing import Any

from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.tellers.votes_hidden_until_close import BOX_SIZE
from tests.support.councils.small_councils import small_charter
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, MAJORITY, RuleCases, office_effect

__all__ = ["opening_rules_vector"]

_OPTIONS = ["Stove", "Pump"]
_HALF = ["at_least", 1, 2]


def _question(rule: str, **settings: Any) -> dict[str, Any]:
    """Return a question with these settings, and with two options unless the rule asks for yes or no."""
    options = (
        {}
        if rule in ("majority-simple", "majority-absolute", "majority-qualified", "consent")
        else {"options": _OPTIONS}
    )
    return {"rule": f"{rule}/1", **options, "settings": settings}


def _pool(*shares: Any, classes: Any = ("old", "new")) -> dict[str, Any]:
    return _question("sortition", classes=list(classes) if isinstance(classes, tuple) else classes, shares=list(shares))


_BUDGET = _question("equal-shares-points", budget=2, costs=[1, 1])
_LOT = _question("sortition")
_APPROVAL = _question("approval")
_INVALID_QUESTIONS = {
    "an unknown rule": _question("loudest"),
    "a rule of another version": {"rule": "majority-simple/2"},
    "options in a question that is adopted": {**MAJORITY, "options": _OPTIONS},
    "an unknown setting": _question("majority-simple", colour="red"),
    "an unknown setting beside options": _question("approval", colour="red"),
    "a `threshold` with `majority-simple/1`": _question("majority-simple", threshold=_HALF),
    "a `base` with `majority-absolute/1`": _question("majority-absolute", base="roll"),
    "a `block` with `majority-qualified/1`": _question("majority-qualified", threshold=_HALF, block="stops"),
    "a `base` with `consent/1`": _question("consent", base="cast"),
    "a `quorum` with `approval/1`": _question("approval", quorum=_HALF),
    "a `status_quo` with `irv/1`": _question("irv", status_quo=0),
    "a threshold that is no array": _question("consent", threshold="1/2"),
    "a threshold with a fourth element": _question("consent", threshold=[*_HALF, 1]),
    "a threshold of an unknown sort": _question("consent", threshold=["most", 1, 2]),
    "a threshold whose a is text": _question("consent", threshold=["at_least", "1", 2]),
    "a threshold whose b is text": _question("consent", threshold=["at_least", 1, "2"]),
    "a threshold whose a is 0": _question("consent", threshold=["at_least", 0, 2]),
    "a threshold whose b is 0": _question("consent", threshold=["at_least", 1, 0]),
    "a threshold above the whole": _question("consent", threshold=["at_least", 3, 2]),
    "a threshold of more than the whole": _question("consent", threshold=["more_than", 2, 2]),
    "a `quorum` above the whole": _question("consent", quorum=["at_least", 3, 2]),
    "a `block_threshold` above the whole": _question("consent", block="share", block_threshold=["at_least", 3, 2]),
    "grades without `best`": _question("score"),
    "a `best` of 0": _question("score", best=0),
    "a `best` that is text": _question("score", best="5"),
    "a `best` of 101 with `majority-judgement/1`": _question("majority-judgement", best=101),
    "a `status_quo` that is no option": _question("schulze-margins", status_quo=2),
    "a negative `status_quo`": _question("schulze-margins", status_quo=-1),
    "a `status_quo` that is text": _question("schulze-margins", status_quo="0"),
    "a `threshold` without `status_quo`": _question("schulze-winning", threshold=_HALF),
    "a `threshold` above the whole beside `status_quo`": _question("schulze-winning", status_quo=0, threshold=["at_least", 3, 2]),
    "costs without `budget`": _question("equal-shares-cost", costs=[1, 1]),
    "a negative `budget`": _question("equal-shares-cost", budget=-1, costs=[1, 1]),
    "a budget without `costs`": _question("equal-shares-cost", budget=2),
    "a cost too few": _question("equal-shares-cost", budget=2, costs=[1]),
    "a cost too many": _question("equal-shares-cost", budget=2, costs=[1, 1, 1]),
    "a negative cost": _question("equal-shares-cost", budget=2, costs=[1, -1]),
    "a cost that is text": _question("equal-shares-cost", budget=2, costs=[1, "1"]),
    "a pool with fewer options than seats": {**_LOT, "seats": 3},
    "shares of a pool without classes": _question("sortition", shares=[["new", 0, 1], ["old", 1, 1]]),
    "classes of a pool that are no array": _pool(["n", 1, 2], ["o", 1, 2], classes="no"),
    "classes of a pool that are numbers": _pool([0, 1, 2], [1, 1, 2], classes=(0, 1)),
    "shares of a pool that are no array": _question("sortition", classes=["old", "old"], shares="old"),
    "a share of a pool that is no array": _pool("new", ["old", 1, 1]),
    "a share of a pool with a fourth element": _pool(["new", 1, 2, 0], ["old", 1, 2]),
    "a share of a pool whose a is text": _pool(["new", "1", 2], ["old", 1, 2]),
    "a share of a pool whose b is text": _pool(["new", 1, "2"], ["old", 1, 2]),
    "a share of a pool whose b is negative": _pool(["new", 0, -1], ["old", 1, 1]),
    "a share of a pool below 0": _pool(["new", -1, 2], ["old", 3, 2], classes=("old", "old")),
    "a class of a pool with two shares": _pool(["old", 1, 2], ["old", 1, 2], classes=("old", "old")),
    "shares of a pool that add up to 2": _pool(["new", 1, 1], ["old", 1, 1]),
    "shares of a pool that add up to 1/2": _pool(["new", 1, 4], ["old", 1, 4]),
}  # fmt: skip
_VALID_QUESTIONS = {
    "a threshold of the whole": _question("consent", threshold=["at_least", 1, 1]),
    "a threshold of any size": _question("consent", threshold=["more_than", 10**12, 10**12 + 1]),
    "settings without a meaning are ignored": _question("consent", best=0, budget="x", costs=1, classes=2, shares=3),
    "a `best` of 100 with `majority-judgement/1`": _question("majority-judgement", best=100),
    "a `best` of 101 with `score/1`": _question("score", best=101),
    "a `threshold` beside `status_quo`": _question("schulze-winning", status_quo=1, threshold=_HALF),
    "a budget and costs of 0": _question("equal-shares-cost", budget=0, costs=[0, 0]),
    "a pool with as many options as seats": {**_LOT, "seats": 2},
    "a share of a pool of 0": _pool(["new", 0, 1], ["old", 1, 1]),
}
_CHOICES: list[tuple[dict[str, Any], Any, dict[str, Any]]] = [
    (MAJORITY, "abstain", {"no choice": None, "an answer that is a number": 0, "an answer of another rule": "agree"}),
    (_question("consent"), "block", {"`yes` with `consent/1`": "yes"}),
    (_APPROVAL, [], {"approvals that are no array": 0, "an approval that is text": ["0"], "a negative approval": [-1], "an approval twice": [0, 0]}),
    (_question("score", best=2), [None, 2], {"more grades than options": [1, 1, 1], "a negative grade": [0, -1], "a grade that is text": [0, "1"], "a grade that is `true`": [0, True]}),
    (_question("majority-judgement", best=2), [0, 2], {"a judgement above the best": [0, 3]}),
    (_question("stv-scottish"), [[0, 1]], {"a tier that is no array": [0], "a negative option in a tier": [[-1]], "an option twice in one tier": [[0, 0]]}),
    (_BUDGET, [[0, 0], [1, 7]], {
        "a project that is no array": [0], "a project with a third element": [[0, 1, 1]], "points for no project": [[2, 1]], "negative points": [[0, -1]],
        "points that are text": [[0, "1"]], "projects in descending order": [[1, 1], [0, 1]], "a project twice": [[0, 1], [0, 1]],
    }),
]  # fmt: skip
"""Questions, each with one valid choice and with invalid choices keyed by their fault."""


def opening_rules_vector() -> dict[str, Any]:
    """Return the test vector of a council under `folkmoot/1` whose openings and votes each break one rule."""
    cases = RuleCases(charter=small_charter(rules=["folkmoot/1"]))
    cases.gather(BEN, CYD)
    for add_cases in (
        _add_question_cases,
        _add_term_cases,
        _add_election_cases,
        _add_class_cases,
        _add_cast_cases,
        _add_hidden_cast_cases,
        _add_ending_cases,
        _add_charter_cases,
    ):
        add_cases(cases)
    return cases.vector("Openings and votes (10.1 and 10.4). `breaks` names the one rule that each of them breaks.")


def _add_question_cases(cases: RuleCases) -> None:
    for breaks, question in _INVALID_QUESTIONS.items():
        cases.open(question, breaks=f"10.4: {breaks}")
    for shows, question in _VALID_QUESTIONS.items():
        cases.show(f"10.4: {shows}", cases.open(question))
    for question, valid, others in _CHOICES:
        ballot = cases.open(question)
        for breaks, choice in others.items():
            cases.cast(BEN, ballot, choice, breaks=f"10.4: {breaks}")
        cases.cast(BEN, ballot, valid)
    cases.cast(BEN, cases.open(_LOT), [], breaks="10.4: a vote in a lot")


def _add_term_cases(cases: RuleCases) -> None:
    ben = cases.membership(BEN)
    cases.open(epoch=cases.council.id, breaks="10.1: `epoch` is an earlier one")
    cases.open(weights=[[ben, 1, 1]] * 2, breaks="10.1: two weights for one member")
    cases.open(_LOT, hidden=True, breaks="10.1: a hidden lot")
    cases.open(effect={"kind": "party"}, breaks="10.1: an unknown effect")
    cases.open(effect={**office_effect("Cook"), "term": 1}, breaks="10.1: an effect with an unknown field")
    cases.open(effect=office_effect("Cook", ben, ben), breaks="10.1: an effect that no motion could have")
    cases.open(_APPROVAL, effect=office_effect("Cook"), breaks="10.1: an effect of a question that is not adopted")
    for threshold, breaks in ((_HALF, "10.1: an effect with a threshold of half"), (["more_than", 1, 3], "10.1: an effect with a threshold of more than a third"), (["more_than", 1, 2], "")):  # fmt: skip
        cases.open(_question("consent", threshold=threshold), effect=office_effect("Cook"), breaks=breaks)
    body = dict(cases.received[-1].operation.body)
    cases.write(cases.teller, "ballot.open", body, texts=["A stove?"], breaks="10.1: a teller opens a ballot")
    cases.open(secret=[cases.base], breaks="17: `secret` under rules that do not allow it")


def _add_election_cases(cases: RuleCases) -> None:
    ben = cases.membership(BEN)
    elect = {"kind": "elect", "office": "Cook", "candidates": [ben, None]}
    cases.write(ADA, "motion.move", {"effect": elect}, breaks="10.1: a motion for an election")
    cases.open(effect={**elect, "candidates": [ben]}, breaks="10.1: an election by a question that is adopted")
    for breaks, fields in {
        "a candidate too few": {"candidates": [ben]},
        "a candidate too many": {"candidates": [ben, None, None]},
        "a candidate twice": {"candidates": [ben, ben]},
        "an election to a blank office": {"office": " "},
        "an election to an office of 81 characters": {"office": "x" * 81},
    }.items():
        cases.open(_APPROVAL, effect=elect | fields, breaks=f"10.1: {breaks}")
    for rule in (
        "score",
        "majority-judgement",
        "irv",
        "stv-scottish",
        "schulze-winning",
        "schulze-margins",
        "sortition",
    ):
        cases.show(f"10.1: an election by `{rule}/1`", cases.open(_question(rule, best=1), effect=elect))


def _divide(by: str, *members: bytes, **fields: Any) -> dict[str, Any]:
    """Return a division into two classes: these memberships, and all others.

    fields: other fields of the first class.
    """
    share = {"share": [1, 2]} if by == "shares" else {}
    named = {"name": "cooks", "members": sorted(map(format_operation_id, members)), **share, **fields}
    return {"by": by, "of": [named, {"name": "others", **share}]}


def _add_class_cases(cases: RuleCases) -> None:
    ben, cyd = cases.membership(BEN), cases.membership(CYD)
    each, shares = _divide("each", ben), _divide("shares", ben)
    cooks, others = each["of"]
    both = _divide("each", ben, cyd)["of"][0]
    for breaks, classes in {
        "classes in descending order": {**each, "of": [others, cooks]},
        "a class with a blank name": _divide("each", ben, name=" "),
        "members of a class in descending order": {**each, "of": [{**both, "members": both["members"][::-1]}, others]},
        "a member of two classes": {**each, "of": [{**both, "name": "bakers"}, cooks, others]},
        "no class for all others": {
            **each,
            "of": [both, {**others, "members": [format_operation_id(cases.council.id)]}],
        },
        "a share beside `each`": _divide("each", ben, share=[1, 1]),
        "a class without a share": {**shares, "of": [{**cooks, "share": [1, 1]}, others]},
        "shares that add up to 3/2": _divide("shares", ben, share=[1, 1]),
        "shares that add up to 2": {**shares, "of": [{**one, "share": [1, 1]} for one in (cooks, others)]},
        "shares that add up to 1/2": {**shares, "of": [{**one, "share": [1, 4]} for one in (cooks, others)]},
        "an empty class under `folkmoot/1`": _divide("each", bytes(32)),
    }.items():
        cases.open(classes=classes, breaks=f"10.1: {breaks}")
    cases.open(_APPROVAL, classes=each, breaks="10.1: `each` with a question that is not adopted")
    cases.open(classes=each, weights=[[ben, 1, 1]], breaks="10.1: weights beside classes")
    cases.open(classes=each)
    cases.open(_APPROVAL, classes=shares)


def _add_cast_cases(cases: RuleCases) -> None:
    ballot = cases.open()
    cases.cast(ADA, ballot, "yes", sealed=0, parts=[bytes(128)], breaks="10.1: `sealed` in an open ballot")
    cases.write(cases.teller, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, [ballot], breaks="10.1: a teller votes")  # fmt: skip
    first = cases.cast(BEN, ballot, "yes")
    cases.cast(CYD, ballot, "no", revision=1, replaces=first, breaks="10.1: it replaces the vote of another voter")
    cases.cast(BEN, ballot, "no", revision=2, replaces=first, breaks="10.1: it skips a revision")
    cases.cast(
        BEN,
        ballot,
        "no",
        [cases.write(BEN, "merge", {}, [first])],
        breaks="10.1: a vote of the same revision is in its past",
    )
    second = cases.cast(BEN, ballot, "no", revision=1, replaces=first)
    cases.cast(
        BEN, ballot, "yes", [second], revision=1, replaces=first, breaks="10.1: it replaces a vote that was replaced"
    )
    cases.show("10.1: the vote of another voter may be in its past", cases.cast(CYD, ballot, "no", [second]))
    cases.admit(DAN, ADA, BEN, CYD)
    cases.cast(DAN, ballot, "yes", breaks="10.1: its author is not on the ballot's roll")


def _add_hidden_cast_cases(cases: RuleCases) -> None:
    ballot, box = cases.open(hidden=True), [cases.teller.key, bytes(BOX_SIZE)]
    hidden: dict[str, Any] = {"boxes": 0, "commitment": bytes(32)}
    for breaks, boxes in {
        "boxes that are not canonical": encode([box]) + b"\0",
        "boxes that are no array": encode({}),
        "a box that is no array": encode([box[1]]),
        "a box with a third element": encode([[*box, b""]]),
        "a box that is text": encode([[box[0], "b" * BOX_SIZE]]),
        "a box of 449 bytes": encode([[box[0], box[1][1:]]]),
        "a box of 451 bytes": encode([[box[0], box[1] + b"\0"]]),
        "a box for someone who is no teller": encode([[ADA.device(), box[1]]]),
        "two boxes for one teller": encode([box, box]),
    }.items():
        cases.cast(BEN, ballot, None, parts=[boxes], breaks=f"10.1: {breaks}", **hidden)
    cases.cast(BEN, ballot, None, commitment=bytes(32), breaks="10.1: a hidden vote without boxes")
    cases.cast(BEN, ballot, "yes", parts=[encode([box])], breaks="10.1: a hidden vote with a choice", **hidden)
    cases.cast(
        BEN, ballot, None, parts=[encode([box]), b""], sealed=1, breaks="10.1: `sealed` in a hidden ballot", **hidden
    )
    cases.cast(BEN, ballot, None, parts=[encode([box])], **hidden)
    cases.write(ADA, "ballot.early", {"ballot": ballot}, [ballot], breaks="10.1: a hidden ballot cannot end early")


def _add_ending_cases(cases: RuleCases) -> None:
    ballot, lot, proposal = cases.open(), cases.open(_LOT), cases.proposal(BEN)
    body = {"ballot": ballot}
    cases.write(ADA, "ballot.withdraw", {"ballot": lot}, [lot], breaks="10.1: a lot cannot be withdrawn")
    cases.write(
        cases.teller, "ballot.support", {"proposal": proposal}, [proposal], breaks="10.1: a teller supports a proposal"
    )
    for kind in ("ballot.withdraw", "ballot.early"):
        cases.write(cases.teller, kind, body, [ballot], breaks=f"10.1: a teller writes `{kind}`")
    cases.write(BEN, "ballot.early", body, [ballot], breaks="10.1: someone other than the opener ends it early")
    own, other = cases.cast(ADA, ballot, "yes"), cases.cast(BEN, ballot, "yes")
    cases.write(ADA, "ballot.early", body, [ballot, other], breaks="10.1: it ends early after someone else has voted")
    cases.show(
        "10.1: it can end early after the opener has voted", cases.write(ADA, "ballot.early", body, [ballot, own])
    )
    cases.show("10.1: a voter can withdraw it", cases.write(BEN, "ballot.withdraw", body, [ballot]))


def _add_charter_cases(cases: RuleCases) -> None:
    everyone, ben, cyd = (ADA, BEN, CYD, DAN), cases.membership(BEN), cases.membership(CYD)
    cases.decide(cases.amend(ballots={"openers": "Chair", "classes": _divide("each", cyd)}), *everyone)
    cases.decide({"kind": "form", "committee": "Garden", "remit": "Seeds", "members": [cases.council.id]}, *everyone)
    cases.epoch()
    cases.show("10.1: anyone opens ballots while no one holds the office", cases.open())
    cases.open(classes=_divide("each", ben), breaks="10.1: classes of its own beside those of the charter")
    cases.open(weights=[[ben, 2, 1]], breaks="10.1: weights beside the charter's classes")
    cases.leave(CYD)
    cases.epoch()
    cases.open(breaks="10.1: a class of the charter is empty")
    cases.show("10.1: a lot does not divide the roll", cases.open(_LOT))
    cases.show("10.2: the charter's classes do not divide a part of the roll", cases.open(committee="Garden"))
    cases.decide(office_effect("Chair", ben), ADA, BEN, DAN)
    cases.epoch()
    cases.open(_LOT, breaks="10.1: the opener does not hold the office")
    cases.show("10.1: the office does not apply to a committee", cases.open(committee="Garden"))
    cases.decide(office_effect("Chair", ben, cases.council.id), ADA, BEN, DAN)
    cases.decide(cases.amend(ballots={"supporters": 2}), ADA, BEN, DAN)
    cases.epoch()
    proposal = cases.proposal(BEN, "A pump")
    support = cases.write(BEN, "ballot.support", {"proposal": proposal}, [proposal])
    void = cases.write(BEN, "ballot.support", {"proposal": proposal}, [support], breaks="3: the proposal is not a dep")
    cases.open(
        _LOT, [proposal, void], proposal=proposal, supports=[void], breaks="10.1: its only support has no effect"
    )
    cases.open(_LOT, [support], supports=[support], breaks="10.1: it names a support, but no proposal")
    cases.show("10.1: the opener holds the office, and has one supporter", cases.open(_LOT, [proposal, support], proposal=proposal, supports=[support]))  # fmt: skip
