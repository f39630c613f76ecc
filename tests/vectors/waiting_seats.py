"""Build the test vectors of seats under `folkmoot/7`: granting them, deciding about them, and hearing them (15.6)."""

from typing import Any

from folkmoot_protocol.council.charter import ASSEMBLY_RULES, SHARES_RULES
from folkmoot_protocol.council.lapse_reasons import COUNCILS_ANSWERED, TOO_FEW_AGREED, TOO_FEW_ASKED
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.light_client.reviews import compute_question_id
from tests.support.assemblies.assembly_evenings import SHARED_RULES
from tests.support.councils.small_councils import Person
from tests.support.federations.federations import build_mandate, deliver_epochs, epochs_from
from tests.vectors.door_cases import DOOR_RULES
from tests.vectors.rule_cases import ADA, BEN, adoption_effect, office_effect
from tests.vectors.waiting_cases import PARENT, WaitingCases, build_upward, found_commune

__all__ = [
    "waiting_age_vector",
    "waiting_ballots_vector",
    "waiting_delegates_vector",
    "waiting_founding_vector",
    "waiting_recount_vector",
    "waiting_reviews_vector",
    "waiting_seats_vector",
]


def _build_suspension(cases: WaitingCases, name: str, suspended: bool = True) -> dict[str, Any]:
    return {"kind": "suspend", "seat": cases.seats[name], "suspended": suspended}


def waiting_founding_vector() -> dict[str, Any]:
    """Return the vector of a federation without a text, which grows while its councils are asked."""
    cases = WaitingCases.federate("mill", size={"min": 2, "max": 24, "reason": "a test"})
    subject = cases.refer(build_upward("join"))
    one_asked = cases.ask_councils(subject)
    cases.carry(cases.apply_for_seat("barn"))
    cases.expect("15.6, founding: `seat` is exempt while there is a founder and no text", "seat")
    cases.count(one_asked, [])
    cases.expect("7.2, endorsements: half of today's seats were asked", TOO_FEW_ASKED)
    cases.enact(cases.apply_for_seat("weir"))
    refused, passed = cases.ask_councils(subject), cases.ask_councils(subject)
    cases.enact(cases.apply_for_seat("well"))
    cases.count(refused, cases.hear(refused, mill="yes", barn="yes"))
    cases.expect("7.2, endorsements: half of today's seats said yes", TOO_FEW_AGREED)
    cases.count(passed, cases.hear(passed, mill="yes", barn="yes", weir="yes"))
    cases.expect("7.2, endorsements: more than half of today's seats said yes", "join")
    cases.leave(ADA)
    cases.epoch()
    subject = cases.refer(cases.apply_for_seat("yard"))
    cases.show("15.6, founding: `seat` waits once the founders have left", cases.base)
    for name in ("barn", "weir", "well"):
        cases.bring(name, "part")
    cases.epoch()
    assert cases.council.head.forming
    cases.show("15.6, founding: a forming council asks its seats", cases.ask_councils(subject))
    cases.carry(cases.apply_for_seat("forge"))
    cases.expect("15.6, founding: `seat` is exempt while the council is forming and has no text", "seat")
    return cases.describe("The founding of a federation (15.6), and endorsements at the door (7.2)")


def waiting_seats_vector() -> dict[str, Any]:
    """Return the vector of decisions about a seat, in a federation whose councils otherwise have to be unanimous."""
    cases = WaitingCases.federate(endorsement={"threshold": ["at_least", 1, 1], "notice": 0})
    cases.enact(adoption_effect(cases.proposal(ADA)))
    for name in ("mill", "barn", "weir"):
        cases.carry(cases.apply_for_seat(name))
    cases.expect("15.6, founding: the first seats are exempt, even after a text", "seat", "seat", "seat")
    cases.answer(cases.refer(cases.apply_for_seat("well")), mill="yes", barn="yes", weir="yes")
    cases.expect("15.6, founding: after a text, a further seat needs the councils", "seat")
    removal = {"kind": "remove", "membership": cases.seats["well"]}
    suspension, restoration = _build_suspension(cases, "weir"), _build_suspension(cases, "weir", False)
    for shows, effect, agreeing, outcome in (
        ("the others miss the threshold", removal, ("mill", "barn", "well"), "returned"),
        ("it cannot block its removal", removal, ("mill", "barn", "weir"), "remove"),
        ("it cannot block its suspension", suspension, ("mill", "barn"), "suspend"),
        ("restoring it waits too", restoration, (), "returned"),
        ("one of two councils cannot suspend the other", _build_suspension(cases, "barn"), ("mill",), "returned"),
    ):
        cases.answer(cases.refer(effect), **dict.fromkeys(agreeing, "yes"))
        cases.expect(f"15.6, about a seat: {shows}", outcome)
    cases.answer(cases.refer(cases.lose_teller("barn")), mill="yes")
    cases.expect("15.6, about a seat: one of two councils can believe the other", "believe")
    return cases.describe("Decisions about a seat (15.6)")


def waiting_recount_vector() -> dict[str, Any]:
    """Return the vector of answers that are counted again, in a federation that needs three quarters."""
    cases = WaitingCases.federate("mill", "barn", endorsement={"threshold": ["at_least", 3, 4], "notice": 0})
    two, three = dict.fromkeys(("mill", "barn"), "yes"), dict.fromkeys(("mill", "barn", "weir"), "yes")
    cases.answer(cases.refer(build_upward("join")), **two)
    cases.epoch()

    def relay() -> bytes:
        return cases.ask_councils(PARENT, effect=build_upward("instruct", ballot=PARENT))

    def count(ballot: bytes, answers: dict[str, str], shows: str, outcome: str) -> None:
        cases.count(ballot, cases.hear(ballot, **answers))
        cases.expect(f"15.6, {shows}", outcome)

    of_two = relay()
    cases.enact(cases.apply_for_seat("weir"))
    count(of_two, two, "recount: too few councils, with one that was not asked", TOO_FEW_AGREED)
    of_three, outgrown = relay(), relay()
    cases.enact(cases.apply_for_seat("well"))
    count(of_three, three, "recount: enough without the one that was not asked", "instruct")
    of_all, well, seat = relay(), cases.communes["well"], cases.seats["well"]
    well.admit(BEN, well.founder)
    deliver_epochs(cases, cases.teller.seed, seat, epochs_from(well, cases.council.head.seats[seat].number + 1))
    count(outgrown, three, "recount: too few people, with those who were not asked", TOO_FEW_AGREED)
    count(of_all, three, "recount: a council that was asked has grown", "instruct")
    ballot = relay()
    cases.count(ballot, [cases.tell(ballot, "well")])
    cases.expect("15.6, asked again: a standpoint without an answer is silence", COUNCILS_ANSWERED)
    count(relay(), {"mill": "no"}, "asked again: too few refuse to undo a yes", COUNCILS_ANSWERED)
    count(relay(), {"mill": "no", "barn": "abstain"}, "asked again: enough refuse or abstain", "instruct")
    count(relay(), {}, "asked again: silence after a no", "instruct")
    return cases.describe("The recount of an endorsement (15.6)")


def waiting_ballots_vector() -> dict[str, Any]:
    """Return the vector of the rules that let councils speak in every ballot."""
    cases = WaitingCases.federate()
    cases.enact(build_upward("join"))
    hidden = cases.show("10.1, seats: a hidden ballot where there are none", cases.open(hidden=True))
    cases.enact(cases.apply_for_seat("mill"))
    withdrawal = cases.write(ADA, "ballot.withdraw", {"ballot": hidden}, [hidden])
    cases.show("10.1, seats: a ballot from before the first one is withdrawn", withdrawal)
    cases.open(hidden=True, breaks="10.1, seats: the ballot is hidden")
    ballot = cases.open()
    cases.write(ADA, "ballot.withdraw", {"ballot": ballot}, [ballot], breaks="10.1, seats: the ballot is withdrawn")
    for add_cases in (_add_relays, _add_suspensions, _add_successor, _add_departure):
        add_cases(cases)
    return cases.describe("Ballots where there are seats (10.1, 15.4 and 15.6)")


def _add_relays(cases: WaitingCases) -> None:
    relay = build_upward("instruct", ballot=PARENT)
    cases.ask_councils(PARENT, ADA, "15.6, relays: a member opens one", effect=relay)
    for answer, why in (("yes", None), ("no", "mill")):
        ballot = cases.ask_councils(PARENT, effect=relay)
        cases.count(ballot, cases.hear(ballot, mill=answer))
        cases.expect(f"15.6, relays: a teller opens one, and the councils say {answer}", "instruct")
        assert (cases.entry["split"], cases.entry.get("why")) == ([[1, 1, answer]], why)
    for question, shows, outcome in ((PARENT, "the same", COUNCILS_ANSWERED), (bytes(32), "another", "instruct")):
        ballot = cases.ask(build_upward("instruct", ballot=question, split=[[1, 1, "yes"]]))
        cases.count(ballot, [cases.cast(who, ballot, "yes") for who in (ADA, Person("mill"))])
        cases.expect(f"15.6, after a relay: the delegates instruct for {shows} ballot", outcome)


def _add_suspensions(cases: WaitingCases) -> None:
    cases.answer(cases.refer(cases.apply(BEN)), mill="yes")
    cases.epoch()
    before = cases.open()
    cases.decide(_build_suspension(cases, "mill"), ADA, BEN)
    cases.epoch()
    cases.answer(cases.entry["subject"], mill="yes")
    cases.expect("15.6, about a seat: its own yes counts towards more than half", "suspend")
    during = cases.open()
    cases.show("15.4: the delegate of a seat that was suspended later votes", cases.cast(Person("mill"), before, "yes"))
    assert read_decision(cases.count(before, cases.hear(before, mill="no")))["voted"] == 1
    cases.expect("15.4: a seat that was suspended after the opening is heard", "decision")
    cases.decide(_build_suspension(cases, "mill", False), ADA, BEN)
    cases.expect("15.6, exempt: restoring a seat while all are suspended", "suspend")
    cases.tell(during, "mill", "15.4: the seat was suspended at the opening")
    cases.cast(Person("mill"), during, "yes", breaks="15.4: the delegate's seat was suspended at the opening")


def _add_successor(cases: WaitingCases) -> None:
    ballot, delegate = cases.open(), Person("mill")
    first = cases.cast(delegate, ballot, "yes")
    cases.cast(delegate, ballot, "no", [first], breaks="10.1, seats: one device uses a revision twice")
    cases.bring("mill", **build_mandate(cases.communes["mill"], cases, delegate, device=1))
    cases.epoch()
    second = cases.say(delegate, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "no"}, (ballot,), device=1)
    assert second not in cases.council.without_effect
    cases.show("10.1, seats: another device begins at revision 0", second)


def _add_departure(cases: WaitingCases) -> None:
    cases.enact(office_effect("Jury", cases.seats["mill"]))
    election = {"kind": "elect", "office": "Jury", "candidates": [*map(cases.membership, (ADA, BEN))]}
    ballot = cases.ask(election, {"rule": "sortition/1", "options": ["Ada", "Ben"]})
    cases.bring("mill", "part")
    cases.vote(ballot)
    cases.expect("7.2, lots: the office of a seat that has just left is empty", "carried", "office")


def waiting_delegates_vector() -> dict[str, Any]:
    """Return the vector of a seat with shares, whose delegate is recalled."""
    rules, delegate = [DOOR_RULES, ASSEMBLY_RULES, SHARES_RULES], Person("mill")
    cases = WaitingCases.federate("mill", "barn", rules=rules, assembly=SHARED_RULES, shares=1, endorsement=None)
    cases.enact({"kind": "shares", "shares": [[cases.seats["mill"], 100]]})
    cases.bring("mill", "hand-up", matter="water", handed=True)
    cases.decide({"kind": "remove", "membership": cases.seats["mill"]}, ADA, Person("barn"))
    cases.expect("18.9: a seat keeps its shares when its epoch is carried", "carried")
    ballot = cases.ask(build_upward("join"))
    cases.count(ballot, [cases.cast(who, ballot, "yes") for who in (ADA, delegate)])
    cases.bring("mill", "recall", person=delegate.key)
    cases.expect("7.2, seats: the delegate who signed was recalled", "carried", TOO_FEW_AGREED)
    return cases.describe("A seat with shares, and its delegate (7.2 and 18.9)")


def waiting_age_vector() -> dict[str, Any]:
    """Return the vector of a delegate who asks the councils in vain while a motion is open."""
    cases, delegate = WaitingCases.federate("mill", durations={"motion_epochs": 2}), Person("mill")
    text = cases.refer(adoption_effect(cases.proposal(ADA)))
    motion = cases.decide(build_upward("join"), ADA)
    for _ in range(2):
        cases.count(cases.ask_councils(text, delegate), [])
        cases.expect("7.7, returned: no council answers", "returned")
    cases.assent(delegate, motion)
    cases.expect("7.7, returned: the motion has not aged", "referred")
    return cases.describe("Endorsements and the age of motions (7.7)")


def waiting_reviews_vector() -> dict[str, Any]:
    """Return the vector of a reviewer that asks about a waiting effect, and about a charter."""
    check = {"council": format_operation_id(found_commune("civic").council.id), "stay": 0, "questions": 1}
    cases = WaitingCases.federate("mill", "civic", check=check)
    for shows, effect, outcome in (
        ("does not hold up a waiting effect", build_upward("join"), "join"),
        ("holds up a charter", cases.amend(purpose="to be asked"), "endorsed"),
    ):
        subject = cases.refer(effect)
        cases.bring("civic", "ask", subject=subject, text="Why?")
        cases.answer(subject, mill="yes")
        cases.expect(f"15.8: a question {shows}", outcome)
    cases.carry({"kind": "answer", "subject": subject, "question": compute_question_id(subject, "Why?"), "text": "So."})
    cases.expect("15.8: the answer does not wait, and releases the charter", "answer", "charter")
    cases.refer(cases.amend(rules=["no such rules"]))
    cases.show("9: `amendment` has a charter that was not read", cases.base)
    return cases.describe("A reviewer (15.8)")
