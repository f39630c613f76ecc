"""Build the test vectors in which each epoch depends on one rule about twins (7.10)."""

from collections.abc import Callable
from typing import Any, Final

from tests.support.councils.small_councils import Person, Teller, small_charter
from tests.support.federations.federations import build_mandate, decide, found_test_commune, submit_application
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, EVA, RuleCases, adoption_effect, office_effect

__all__ = ["STORIES", "found_five", "move_apart", "twin_rules_vector", "twin_seats_vector"]

_PARENT: Final = bytes([7]) * 32
_DAY: Final = 86_400_000


def found_five(rules: str = "folkmoot/6", tellers: int = 1) -> RuleCases:
    """Return a council of Ada, Ben, Cyd, Dan and Eva, in which three decide on an office."""
    charter = small_charter(rules=[rules], tellers={1: "1", 3: "3-absence", 4: "4"}[tellers])
    cases = RuleCases(charter=charter, tellers=tuple(Teller(f"hall {number}") for number in range(tellers)))
    cases.gather(BEN, CYD, DAN, EVA)
    return cases


def move_apart(cases: RuleCases, effect: dict[str, Any], *people: Person, base: bytes = b"") -> list[bytes]:
    """Let each of these people move an effect on the latest epoch, or on `base`, alone. Return the motions' ids."""
    needs = [effect[name] for name in ("request", "version") if name in effect]
    return [cases.move(who, effect, deps=tuple(sorted({base or cases.base, *needs}))) for who in people]


def _withdraw(cases: RuleCases, who: Person, assent: bytes) -> None:
    cases.say(who, "motion.withdraw", {"assent": assent}, (assent,))


def _get_effect(cases: RuleCases) -> dict[str, Any]:
    return cases.council.branch.links[-1].effects[0]


def _count_together(cases: RuleCases) -> None:
    effect = office_effect("Cook", cases.membership(ADA))
    motions = move_apart(cases, effect, BEN, CYD, DAN)
    cases.expect("7.10: three twins are counted together", "office")
    assert (_get_effect(cases)["reason"], _get_effect(cases)["assents"]) == (motions[0], sorted(motions))
    cases.assent(EVA, motions[-1])
    cases.expect("7.10: a decision ends the assents to its twins")

    effect = office_effect("Baker", cases.membership(ADA))
    first, second, third = move_apart(cases, effect, BEN, BEN, BEN)
    assents = [cases.assent(CYD, first), cases.assent(CYD, second), cases.assent(CYD, second)]
    cases.expect("7.10: each person counts once among twins")
    last = cases.assent(DAN, first)
    cases.expect("7.10: twins are decided with the lowest assent of each person", "office")
    assert _get_effect(cases)["reason"] == first
    assert _get_effect(cases)["assents"] == sorted([min(first, second, third), min(assents[0], assents[2]), last])

    _, second, _ = move_apart(cases, office_effect("Smith", cases.membership(ADA)), BEN, CYD, BEN)
    cases.assent(DAN, second)
    cases.expect("7.10: the twin with most of the assents is decided", "office")
    assert _get_effect(cases)["reason"] == second


def _compare_fields(cases: RuleCases) -> None:
    ada, ben = cases.membership(ADA), cases.membership(BEN)
    move_apart(cases, office_effect("Keys", ada, ben), ADA, BEN)
    move_apart(cases, office_effect("Keys", ben, ada), CYD)
    cases.expect("7.10: the order of `members` makes no difference to twins", "office")
    assert _get_effect(cases)["members"] == [ada, ben]

    text = cases.proposal(ADA)
    move_apart(cases, adoption_effect(text), ADA)
    move_apart(cases, adoption_effect(text, matter="", replaces=None), BEN)
    move_apart(cases, adoption_effect(text, matter="heating"), CYD)
    cases.expect("7.10: motions with another `matter` are no twins")
    cases.say(DAN, "motion.move", {"effect": adoption_effect(text), "reason": 0}, (text,), texts=("It is cold.",))
    cases.expect("7.10: missing fields and the `reason` make no difference to twins", "adopt")

    instruction = {"kind": "instruct", "parent": _PARENT, "ballot": _PARENT, "split": [[1, 1, "yes"]]}
    move_apart(cases, instruction, ADA)
    (second,) = move_apart(cases, {**instruction, "why": "", "allowed": []}, BEN)
    move_apart(cases, {**instruction, "why": "It is cheap."}, CYD)
    cases.expect("7.10: motions with another `why` are no twins")
    move_apart(cases, instruction, DAN)
    cases.expect("7.10: twins lapse once", "the council does not belong to that one")
    cases.assent(EVA, second)
    cases.expect("7.10: a lapse ends the assents to twins")


def _withdraw_from_twins(cases: RuleCases) -> None:
    effect = office_effect("Porter", cases.membership(ADA))
    first, second = move_apart(cases, effect, ADA, BEN)
    cases.assent(ADA, second)
    _withdraw(cases, ADA, first)
    cases.move(CYD, effect)
    cases.expect("7.10: one withdrawal covers all twins")
    _withdraw(cases, DAN, cases.move(DAN, office_effect("Porter", cases.membership(BEN))))
    cases.move(DAN, effect)
    cases.expect("7.10: a withdrawal leaves the assents of others", "office")
    assert _get_effect(cases)["reason"] == second
    cases.move(BEN, effect)
    _withdraw(cases, BEN, second)
    cases.decide(effect, CYD, DAN)
    cases.expect("7.10: a withdrawal from a decided motion leaves its twins", "office")


def _meet_rival_decisions(cases: RuleCases) -> None:
    ada, eva = office_effect("Driver", cases.membership(ADA)), office_effect("Driver", cases.membership(EVA))
    before = cases.base
    cases.decide(ada, ADA, BEN, CYD)
    cases.epoch()
    move_apart(cases, eva, CYD, DAN, base=before)
    informed = cases.move(EVA, eva)
    cases.assent(DAN, informed)
    _withdraw(cases, DAN, cases.assent(DAN, informed))
    move_apart(cases, eva, DAN, base=before)
    cases.expect("7.10: a new twin does not revive assents that did not know a decision")
    cases.assent(CYD, informed)
    cases.assent(DAN, informed)
    cases.expect("7.10: assents to twins that knew a decision are sufficient", "office")

    ada, eva = office_effect("Clerk", cases.membership(ADA)), office_effect("Clerk", cases.membership(EVA))
    before = cases.base
    cases.decide(ada, ADA, BEN, CYD)
    cases.epoch()
    move_apart(cases, ada, DAN, base=before)
    cases.expect("7.10: a late twin decides nothing")
    move_apart(cases, eva, BEN, CYD, DAN, EVA, base=before)
    cases.expect("7.10: the mover of a late twin supports the decision")
    move_apart(cases, eva, ADA, base=before)
    cases.expect("7.10: twins with more assents than a decision has supporters", "office")


def _grow_old(cases: RuleCases) -> None:
    effect = office_effect("Gardener", cases.membership(ADA))
    old = cases.decide(effect, ADA, EVA)
    cases.decide(cases.amend(durations={"motion_epochs": 1}), ADA, BEN, CYD, DAN)
    cases.assent(DAN, old)
    cases.move(ADA, effect)
    _withdraw(cases, ADA, old)
    cases.move(BEN, effect)
    record = cases.epoch()
    assert record is not None
    assert {effect["kind"] for effect in record.effects} == {"charter", "lapse"}
    cases.show("7.10: a motion that is too old is no twin", cases.base)
    cases.move(CYD, effect)
    cases.expect("7.10: a withdrawal from a motion that is too old leaves its twins", "office", "too old", "too old")


STORIES: Final[tuple[Callable[[RuleCases], None], ...]] = (
    _count_together,
    _compare_fields,
    _withdraw_from_twins,
    _meet_rival_decisions,
    _grow_old,
)
"""Each adds steps to a council of `found_five`, and asserts what its epochs decide."""


def twin_rules_vector() -> dict[str, Any]:
    """Return the test vector of a council that moves to `folkmoot/6`, and whose members then move twins."""
    cases = found_five("folkmoot/5")
    effect = office_effect("Host", cases.membership(ADA))
    first, *_ = move_apart(cases, effect, BEN, CYD, DAN)
    cases.expect("7.10: older rules count each motion alone")
    cases.decide(cases.amend(rules=["folkmoot/6"]), ADA, BEN, CYD, DAN)
    cases.assent(BEN, first)
    cases.expect("7.10: an epoch decides nothing after the charter that begins these rules", "charter")
    cases.expect("7.10: motions from before these rules are twins too", "office")
    _stop_forming(cases)
    for story in STORIES:
        story(cases)
    return cases.vector("A council under `folkmoot/6` (7.10). `shows` names the rule on which a step depends.")


def _stop_forming(cases: RuleCases) -> None:
    cases.decide(cases.amend(size={"min": 5}), ADA, BEN, CYD, DAN)
    cases.epoch()
    fay = Person("Fay")
    cases.admit(fay, ADA, BEN, CYD)
    cases.decide(cases.amend(size={"min": 6}), ADA, BEN, CYD, DAN)
    cases.leave(fay)
    cases.epoch()
    move_apart(cases, office_effect("Warden", cases.membership(ADA)), ADA, BEN, CYD, DAN)
    cases.expect("7.10: twins wait while the council is forming")
    gil = Person("Gil")
    request = cases.request(cases.invite(ADA), gil)
    move_apart(cases, {"kind": "admit", "request": request}, ADA, BEN, CYD)
    cases.expect("7.10: twins are decided once when the council stops forming", "admit", "office")
    cases.decide(cases.amend(size={"min": 1}), ADA, BEN, CYD, DAN)
    cases.leave(gil)
    cases.epoch()


def twin_seats_vector() -> dict[str, Any]:
    """Return the test vector of twins in a council of two people and two seats, whose mandates end."""
    cases = RuleCases(charter=small_charter(rules=["folkmoot/6"]))
    cases.gather(BEN)
    until, delegates = cases.clock + _DAY, []
    for name in ("North", "South"):
        child, people = found_test_commune(name, rules=["folkmoot/6"])
        decide(child, people, {"kind": "join", "parent": cases.council.id})
        decide(child, people, build_mandate(child, cases, people[0], until=until))
        cases.decide({"kind": "seat", "application": submit_application(cases, ADA, child)}, ADA, BEN)
        cases.epoch()
        delegates.append(people[0])
    north, south = delegates

    def move_at(time: int, who: Person, office: str) -> bytes:
        cases.clock = time - 1000
        return cases.move(who, office_effect(office, cases.membership(ADA)), device=5 if who in delegates else 0)

    move_at(until + _DAY, ADA, "Cook")
    move_at(until + _DAY, BEN, "Cook")
    move_at(until, north, "Cook")
    cases.expect("7.10: a former delegate gains nothing by backdating a twin")

    move_at(until + 9 * _DAY, ADA, "Baker")
    first = move_at(until - 2, north, "Baker")
    move_at(until - 1, south, "Baker")
    cases.expect("7.10: seats do not count for a twin from after their mandates")
    move_at(until, BEN, "Baker")
    cases.expect("7.10: a twin from the future does not silence the seats", "office")
    assert (_get_effect(cases)["reason"], len(_get_effect(cases)["assents"])) == (first, 3)

    for who in (ADA, north, south):
        move_at(until + 1, who, "Porter")
    cases.expect("7.10: twins of former delegates do not count")
    return cases.vector("Twins (7.10) where mandates end. `shows` names the rule on which a step depends.")
