"""Build the test vectors of `folkmoot/9` in a commune: which answer leads, and when that is recorded (7.13)."""

from collections.abc import Iterable
from random import Random
from typing import Any, Final, Self

from folkmoot_protocol.council.charter import SECRET_RULES
from folkmoot_protocol.council.epoch.draft import MAX_EPOCH_DECISIONS
from folkmoot_protocol.council.lapse_reasons import DECIDED_OTHERWISE
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import Person, seed
from tests.support.federations.federations import decide, submit_application
from tests.vectors.answer_rules import ANSWER_RULES
from tests.vectors.council_vectors import build_council_vector
from tests.vectors.door_cases import FAY, MAJORITIES, SIX, DoorCases
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, EVA, MAJORITY, office_effect
from tests.vectors.waiting_cases import build_upward, found_commune

__all__ = [
    "LEAD_RULES",
    "CommuneCases",
    "build_answer",
    "leads_age_vector",
    "leads_ballots_vector",
    "leads_charter_vector",
    "leads_minimum_vector",
    "leads_older_vector",
    "leads_room_vector",
    "leads_secret_vector",
    "leads_vector",
]

LEAD_RULES: Final = "folkmoot/9"
_FIRST: Final = SIX[:3]
_LAST: Final = SIX[3:]


def build_answer(question: str, choice: Any = "yes", **fields: Any) -> dict[str, Any]:
    return build_upward("instruct", **{"ballot": seed(question), "split": [[1, 1, choice]], **fields})


class CommuneCases(DoorCases):
    """A commune with a parent. Among `SIX`, three answers can lead, and four decide."""

    @classmethod
    def join(cls, **changes: Any) -> Self:
        """Return a commune of `SIX` that has joined its parent. changes: of the charter."""
        cases = cls.found(*SIX[1:], **{"rules": [LEAD_RULES]} | changes)
        cases.enact(build_upward("join"))
        return cases

    def answer(self, people: Iterable[Person], question: str, choice: Any = "yes", **fields: Any) -> list[bytes]:
        """Let each of these people move an answer, and return the ids. fields: of the effect."""
        return [self.move(who, build_answer(question, choice, **fields)) for who in people]

    def withdraw(self, who: Person, assent: bytes) -> None:
        self.say(who, "motion.withdraw", {"assent": assent}, (assent,))

    def expect_leads(self, shows: str, *choices: Any) -> None:
        """Sign an epoch, and assert that it only has leads for these choices. `...` stands for the end of a lead."""
        self.expect(shows, *["lead"] * len(choices))
        entries = self.council.branch.links[-1].effects
        assert [one.get("choice", ...) for one in entries if one["kind"] == "lead"] == list(choices), shows

    def describe(self, what: str) -> dict[str, Any]:
        """Return the test vector. what: its subject."""
        return self.vector(f"{what}, under `{LEAD_RULES}`. `shows` names the rule on which a step depends.")


def leads_vector() -> dict[str, Any]:
    """Return the vector of answers that are given, changed and withdrawn."""
    cases = CommuneCases.join()
    first = cases.move(ADA, build_answer("ferry"))
    cases.assent(BEN, first)
    cases.answer([CYD], "ferry", split=[[1, 2, "yes"]])
    cases.answer([DAN], "ferry", split=[], allowed=["yes"])
    cases.expect_leads("7.13, answers: a part and a free choice are none, and two are too few")
    cases.answer([ADA], "ferry", why="Cheap.")
    cases.answer([CYD], "ferry", split=[[2, 2, "yes"]], why="Safe.")
    cases.expect_leads("7.13, answers: 2/2 and reasons make no difference, and each supporter has one assent", "yes")
    cases.answer([DAN, EVA], "ferry", "no")
    cases.expect_leads("7.13, entry: there is none while the same choice leads")
    (sixth,) = cases.answer([FAY], "ferry", "no")
    cases.expect_leads("7.13, count: half of those who take a side are too few", ...)
    cases.withdraw(FAY, sixth)
    cases.expect_leads("7.13, counted: after a withdrawal", "yes")
    cases.answer([CYD], "ferry", "no")
    cases.expect_leads("7.13, new answer: it ends the member's other choice", "no")
    cases.answer([FAY], "ferry", "no")
    cases.expect("7.13, entry: a decision removes the lead without one", "instruct")
    cases.answer(_FIRST, "ferry")
    cases.expect_leads("7.13, count: nothing leads after a decision")

    cases.answer(_LAST, "bridge", "abstain")
    cases.answer(_FIRST, "bridge")
    cases.expect_leads("7.13, count: `abstain` never leads, and takes no side", "yes")
    cases.answer([ADA, BEN], "roof", [1, 0])
    cases.answer([CYD], "roof", [True, False])
    cases.answer([DAN], "roof", [1, 0])
    cases.answer(_FIRST, "well", None)
    cases.expect_leads("7.13, answers: choices are compared as CBOR, and null is one", [1, 0], None)
    cases.answer(_FIRST, "ferry", parent=seed("stranger"))
    cases.expect_leads("7.13, count: nothing leads for a council that is no parent")
    _add_devices(cases)
    return cases.describe("Leading answers (7.13)")


def _add_devices(cases: CommuneCases) -> None:
    cases.say(CYD, "device.enrol", cases.prove_device(CYD, CYD.device_seed(1)))
    cases.epoch()

    def write(device: int, question: str, choice: str, *deps: bytes) -> bytes:
        body = {"effect": build_answer(question, choice)}
        envelope = cases.draft(CYD.device_seed(device), "motion.move", body, deps=tuple(sorted({cases.base, *deps})))
        cases.insert(envelope)
        return envelope.operation.id

    write(0, "gate", "yes")
    write(1, "gate", "no")
    cases.answer([ADA, BEN], "gate")
    cases.expect_leads("7.13, count: a member whose devices disagree gives no choice")
    write(0, "gate", "yes")
    cases.expect_leads("7.13, new answer: it ends one by another device in its past", "yes")
    others = cases.answer([ADA, BEN], "barn")
    write(1, "barn", "no")
    write(1, "barn", "yes", *others)
    cases.expect_leads("7.13, new answer: it ends one by the same device that is not in its past", "yes")
    cases.answer([ADA, BEN], "weir")
    write(1, "weir", "yes")
    cases.epoch()
    cases.revoke(CYD, CYD.device(1))
    cases.expect("7.13, counted: not after a revocation", "revoke-device")
    cases.answer([DAN], "weir", "abstain")
    cases.expect_leads("7.13, count: an answer by a revoked device is left out", ...)


def leads_ballots_vector() -> dict[str, Any]:
    """Return the vector of the commune's own ballots, on the leading answer and on others."""
    cases = CommuneCases.join()
    cases.answer(_FIRST, "ferry")
    ballot = cases.ask(build_answer("ferry", why="Cheap."))
    cases.epoch()
    noes = [cases.cast(who, ballot, "no") for who in _LAST]
    cases.expect_leads("7.13, votes: those against take a side", ...)
    cases.cast(FAY, ballot, "abstain", revision=1, replaces=noes[-1])
    cases.expect_leads("7.13, votes: another vote cancels one against", "yes")
    cases.cast(ADA, ballot, "no")
    cases.expect_leads("7.13, votes: a supporter's no ends her answer", ...)

    cases.answer(_FIRST, "bridge", "no")
    cases.epoch()
    cases.vote(cases.ask(build_answer("bridge")), "no", None, None, "yes", "yes", "yes")
    cases.expect("7.13, ballots: as many yeses as opponents", DECIDED_OTHERWISE)
    cases.vote(cases.ask(build_answer("bridge", split=[], allowed=["no"])), None, None, None, "yes", "yes")
    cases.expect("7.13, ballots: a free choice is another instruction", DECIDED_OTHERWISE)
    cases.vote(cases.ask(build_answer("bridge")), "yes", None, None, "yes", "yes")
    cases.expect("7.13, ballots: a supporter who votes yes is no opponent", "instruct")

    cases.answer(_FIRST, "roof")
    cases.vote(cases.ask(build_answer("roof")), None, None, None, "yes")
    cases.expect("7.13, ballots: one for the leading answer has no opponents", "lead", "instruct")
    cases.answer(_FIRST, "well", "abstain")
    cases.vote(cases.ask(build_answer("well")), None, None, None, "yes")
    cases.expect("7.13, ballots: those who answer `abstain` are no opponents", "instruct")

    cases.answer(_FIRST, "gate")
    ballot = cases.ask(build_answer("gate", split=[[2, 2, "yes"]]))
    for who in _LAST:
        cases.cast(who, ballot, "no")
    cases.expect_leads("7.11: a vote against 2/2 is one against 1/1", "yes", ...)
    return cases.describe("Ballots beside a leading answer (7.13)")


def leads_secret_vector() -> dict[str, Any]:
    """Return the vector of a secret ballot against the leading answer, and of one that refuses it."""
    terms = {"rules": [LEAD_RULES, SECRET_RULES], "thresholds": MAJORITIES, "ballots": {"quorum": ["at_least", 1, 100]}}
    council = SecretCouncil(*(who.name for who in SIX[1:]), profile="1", chance=Random("leads").randrange, **terms)
    world = council.world
    decide(world, SIX[:4], build_upward("join"))
    for who in _FIRST:
        world.move(who, build_answer("ferry", "no"))
    world.epoch()
    shown = {}
    for shows, choice, votes, outcomes in (
        ("a supporter who votes is taken not to have said yes", "yes", {0: "no", 3: "yes", 4: "yes", 5: "yes"}, [DECIDED_OTHERWISE]),
        ("a lost ballot counts as the no of all its voters", "no", {3: "no", 4: "no", 5: "yes"}, ["decision", "lead"]),
    ):  # fmt: skip
        ballot = council.open(MAJORITY, effect=build_answer("ferry", choice))
        for place, vote in votes.items():
            council.vote(ballot, SIX[place], vote)
        council.run(1800)
        link = world.council.branch.links[-1]
        assert [one.get("why", one["kind"]) for one in link.effects] == outcomes, shows
        shown[link.operation] = f"7.13, secret: {shows}"
    what = f"Secret ballots beside a leading answer (7.13), under `{LEAD_RULES}`. `shows` names the rule on which a step depends."
    return build_council_vector(what, world.said[0], world.said[1:], {}, shown)


def leads_age_vector() -> dict[str, Any]:
    """Return the vector of answers whose motions are too old after two decisions."""
    cases = CommuneCases.join(durations={"motion_epochs": 2})
    cases.answer([ADA], "ferry")
    cases.answer([DAN], "ferry", "no")
    cases.carry(office_effect("cook", cases.council.id))
    cases.answer([BEN], "ferry")
    cases.carry(office_effect("clerk", cases.council.id))
    cases.answer([CYD], "ferry")
    cases.expect("7.13, new answer: it makes the question's motions young again", "office", "office", "lead")
    for choice in ("no", "yes"):
        cases.answer([ADA], "ferry", choice)
    motion = cases.decide(office_effect("chair", cases.council.id), *_FIRST)
    for choice in ("no", "yes"):
        cases.answer([ADA], "ferry", choice)
    cases.assent(DAN, motion)
    cases.expect("7.13, entry: it does not count for the age of motions", *["lead"] * 4, "office")
    cases.carry(office_effect("cook"))
    cases.expect("7.13, counted: not when answers grow too old", "office", *["too old"] * 8)
    cases.answer([EVA], "ferry")
    cases.expect_leads("7.13, answers: those that are too old are none", ...)

    cases.answer([ADA, BEN], "bridge")
    for name in ("clerk", "chair"):
        cases.carry(office_effect(name))
    cases.answer([DAN], "bridge", "no")
    cases.carry(cases.amend(durations={"motion_epochs": 100}))
    cases.answer([CYD], "bridge")
    cases.expect("7.13, answers: they count again if the charter lets motions live longer", "office", "office", "charter", "lead")  # fmt: skip
    return cases.describe("Leading answers (7.13) and the age of motions (7.7)")


def leads_charter_vector() -> dict[str, Any]:
    """Return the vector of a commune that raises its threshold, has classes, is forming, and grants a seat."""
    cases = CommuneCases.join()
    cases.enact(cases.amend(thresholds={"adoption": ["at_least", 3, 4]}))
    cases.answer(_LAST[:2], "ferry", "no")
    cases.answer(_FIRST, "ferry")
    cases.expect_leads("7.13, count: three of five miss the threshold `adoption`")
    cases.answer([EVA], "ferry", "abstain")
    cases.expect_leads("7.13, count: three of four meet the threshold `adoption`", "yes")

    plain = cases.council.charter.data()
    workers = {"name": "workers", "members": [format_operation_id(cases.membership(FAY))]}
    cases.enact(cases.amend(ballots={"classes": {"by": "shares", "of": [{"name": "users", "share": [1, 2]}, {**workers, "share": [1, 2]}]}}))  # fmt: skip
    cases.answer([ADA], "ferry")
    cases.expect_leads("7.13, count: nothing leads with classes, and the next count ends a lead", ...)
    cases.enact({**cases.amend(), "charter": {**plain, "size": {**plain["size"], "min": 6}}})
    cases.answer([ADA], "ferry")
    cases.epoch()

    cases.leave(FAY)
    cases.answer([ADA], "ferry")
    cases.expect("7.13, count: nothing leads while the council is forming", "leave", "lead")
    below = found_commune("below")
    decide(below, [below.founder], {"kind": "join", "parent": cases.council.id})
    cases.enact({"kind": "seat", "application": submit_application(cases, ADA, below)})
    assert not cases.council.head.forming
    cases.answer([ADA], "ferry")
    cases.answer([DAN], "ferry", "abstain")
    cases.expect_leads("7.13, count: where a council has a seat, nothing leads and no answer ends another")
    return cases.describe("Councils in which no answer leads (7.13)")


def leads_minimum_vector() -> dict[str, Any]:
    """Return the vector of a commune of 19, in which a sixth is more than three."""
    others = [Person(f"neighbour {number}") for number in range(13)]
    cases = CommuneCases.found(*SIX[1:], *others, rules=[LEAD_RULES])
    cases.decide(build_upward("join"), *SIX, *others[:4])
    cases.epoch()
    cases.answer(_FIRST, "ferry")
    cases.expect_leads("7.13, minimum: a sixth of 19 is rounded up")
    cases.say(CYD, "member.absent", {})
    cases.answer([DAN], "ferry", "no")
    cases.expect("7.13, minimum: an absent member lowers it, and her answer counts", "absent", "lead")
    return cases.describe("The fewest answers that lead (7.13)")


def leads_room_vector() -> dict[str, Any]:
    """Return the vector of a member who changes the lead more often than one epoch has room for."""
    cases = CommuneCases.join()
    cases.answer([ADA, BEN], "ferry")
    motions = [cases.answer([CYD], "ferry", choice)[0] for choice in ("yes", "no")]
    for turn in range(MAX_EPOCH_DECISIONS - 1):
        cases.assent(CYD, motions[turn % 2])
    cases.expect("7.13, entry: it counts among the 96", *["lead"] * MAX_EPOCH_DECISIONS)
    cases.expect_leads("7.13, entry: the next answer has waited for room", "yes")
    return cases.describe("An epoch that is full of leads (7.6, 7.13)")


def leads_older_vector() -> dict[str, Any]:
    """Return the vector of a commune that moves from `folkmoot/8` to `folkmoot/9` and back."""
    cases = CommuneCases.join(rules=[ANSWER_RULES])
    cases.answer([CYD], "ferry", "no")
    cases.answer(_FIRST, "ferry")
    cases.answer(_FIRST, "roof", "no")
    cases.vote(cases.ask(build_answer("roof")), None, None, None, "yes")
    cases.expect("A.8: no answer leads, or makes a ballot lapse", "instruct")
    cases.carry(cases.amend(rules=[LEAD_RULES]))
    cases.expect("A.8: the change causes no count", "charter")
    cases.answer([DAN], "ferry", "abstain")
    cases.expect_leads("A.8: a member with two choices from before the change gives none")
    cases.answer([CYD], "ferry")
    cases.expect_leads("A.8: assents from before the change are answers", "yes")
    barn = cases.answer(_FIRST, "barn")
    cases.answer(_FIRST, "well")
    cases.carry(cases.amend(rules=[ANSWER_RULES]))
    cases.expect("A.8: a change to older rules causes no count", "lead", "lead", "charter")
    cases.answer([DAN], "ferry", "no")
    cases.withdraw(ADA, barn[0])
    cases.cast(FAY, cases.ask(build_answer("well")), "abstain")
    cases.expect_leads("A.8: the next count ends a lead from before the change", ..., ..., ...)
    return cases.vector("Answers under `folkmoot/8`, and across changes to and from `folkmoot/9` (7.13, A.8).")
