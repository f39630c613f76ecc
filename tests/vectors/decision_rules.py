"""Build the test vector in which each epoch depends on one rule of 7.2, under the rules `folkmoot/1`
and `folkmoot/2`.
"""

from typing import Any

from folkmoot_protocol.council.operations.kinds import enrolment_message, teller_message
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, TELLER_DOMAIN, sign
from tests.support.councils.small_councils import Person, Teller, public_key, seed, small_charter
from tests.vectors.chosen_people import sign_acceptance
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, EVA, RuleCases, adoption_effect, office_effect

__all__ = ["decision_rules_vector"]

_ALL = (ADA, BEN, CYD, DAN)
_SIZE = {"min": 1, "max": 24, "reason": "a test"}


def decision_rules_vector() -> dict[str, Any]:
    """Return the test vector of a council whose epochs each depend on one rule of 7.2."""
    charter = small_charter(rules=["folkmoot/1"], limits={"devices": 2, "nodes": 1}, durations={"motion_epochs": 2})
    cases = RuleCases(charter=charter)
    cases.gather(BEN, CYD, DAN)
    for add_cases in (
        _add_act_cases,
        _add_assent_cases,
        _add_age_cases,
        _add_order_cases,
        _add_lapse_cases,
        _add_certificate_cases,
        _add_minimum_cases,
        _add_forming_cases,
    ):
        add_cases(cases)
    return cases.vector(
        "Own acts, motions and certified ballots (7.2). `shows` names the rule on which an epoch depends."
    )


def _enrol(cases: RuleCases, who: Person, device: int) -> None:
    cases.say(ADA, "device.enrol", cases.prove_device(who, who.device_seed(device)))


def _add_act_cases(cases: RuleCases) -> None:
    _enrol(cases, BEN, 1)
    _enrol(cases, BEN, 2)
    cases.expect("7.2: an act that exceeds `limits.devices` is dropped", "enrol-device")
    cases.admit(EVA, *_ALL)
    cases.say(CYD, "member.absent", {})
    _enrol(cases, BEN, 2)
    _enrol(cases, EVA, 1)
    cases.leave(EVA)
    cases.revoke(BEN, BEN.device(1))
    cases.expect("7.2: the order of own acts", "revoke-device", "leave", "enrol-device", "absent")
    cases.admit(Person("Eva", 3), *_ALL)
    cases.leave(Person("Eva", 3))
    cases.revoke(Person("Eva", 3), Person("Eva", 3).device())
    cases.expect("7.2: someone can leave with a device that is revoked", "revoke-device", "leave")
    cases.say(CYD, "member.absent", {})
    cases.say(DAN, "member.return", {})
    cases.expect("7.2: an act that would change nothing is dropped")
    cases.say(CYD, "member.return", {})
    cases.say(CYD, "member.leave", {"grant": bytes(64)})
    cases.expect("7.2: leaving without the person's signature is dropped", "return")
    cases.say(BEN, "member.absent", {}, device=2)
    cases.say(BEN, "node.revoke", {"node": BEN.node}, device=2)
    cases.revoke(BEN, BEN.device(2))
    cases.expect("7.2: acts by a device that is no longer enrolled are dropped", "revoke-device")
    _enrol(cases, BEN, 1)
    cases.expect("7.2: a revoked device is not enrolled again")
    cases.revoke(BEN, BEN.device(3))
    cases.expect("7.2: revoking a device that is not enrolled has no effect now")
    _enrol(cases, BEN, 3)
    cases.expect("7.2: a device that was revoked before its enrolment is not enrolled")
    cases.say(ADA, "device.enrol", cases.prove_device(CYD, BEN.device_seed(3)))
    cases.expect("7.2: another membership can enrol that device", "enrol-device")
    cases.say(ADA, "device.enrol", {**cases.prove_device(BEN, BEN.device_seed(4)), "membership": bytes(32)})
    cases.expect("7.2: an act about a membership that is not on the roll is dropped")


def _add_assent_cases(cases: RuleCases) -> None:
    motion = cases.decide(office_effect("Cook"), ADA, BEN)
    cases.assent(BEN, motion)
    cases.expect("7.2: each person counts once")
    assent = cases.assent(CYD, motion)
    cases.say(CYD, "motion.withdraw", {"assent": assent}, (assent,))
    cases.expect("7.2: an assent that was withdrawn does not count")
    assent = cases.assent(DAN, motion)
    cases.say(CYD, "motion.withdraw", {"assent": assent}, (assent,))
    cases.expect("7.2: no one withdraws the assent of another member", "office")
    _enrol(cases, DAN, 1)
    cases.epoch()
    motion = cases.move(DAN, office_effect("Baker"), device=1)
    cases.revoke(DAN, DAN.device(1))
    cases.epoch()
    for who in (ADA, BEN):
        cases.assent(who, motion)
    cases.expect("7.2: an assent by a device that is no longer enrolled does not count")
    cases.say(CYD, "member.absent", {})
    cases.expect("7.2: the roll of the epoch before says which motions are due", "absent")
    cases.expect("7.2: absent members who did not assent do not count", "office")
    motion = cases.decide(office_effect("Smith"), ADA, CYD)
    cases.expect("7.2: an absent member who assented counts among all")
    cases.assent(BEN, motion)
    cases.say(CYD, "member.return", {})
    cases.epoch()
    dan = cases.membership(DAN)
    cases.decide({"kind": "remove", "membership": dan}, ADA, DAN)
    cases.decide({"kind": "rekey", "membership": dan, "replaces": DAN.key, **Person("Dan", 1).enrolment(dan)}, ADA, DAN)
    cases.expect("7.2: the assent of the person whom a motion concerns does not count")


def _add_age_cases(cases: RuleCases) -> None:
    """Let two motions age by two epochs with decisions. The two that `_add_assent_cases` left open expire as well."""
    first, second = (cases.decide(office_effect(name), ADA, BEN) for name in ("Miller", "Tailor"))
    cases.decide(office_effect("Cook"), *_ALL)
    cases.epoch()
    _enrol(cases, DAN, 2)
    cases.revoke(CYD, BEN.device(3))
    cases.say(DAN, "node.revoke", {"node": DAN.node})
    cases.enrol_node(DAN)
    cases.say(DAN, "member.absent", {})
    cases.say(DAN, "member.return", {})
    cases.count(cases.open(), [])
    cases.decide({"kind": "dissolve", "committee": "Garden"}, *_ALL)
    cases.epoch()
    cases.assent(CYD, first)
    cases.expect("7.2: effects that one member can cause do not make a motion older", "office")
    cases.assent(CYD, second)
    cases.enrol_node(ADA)
    cases.expect("7.2: a motion that is too old is not due, and lapses", "enrol-node", *["too old"] * 3)


def _add_order_cases(cases: RuleCases) -> None:
    eva = Person("Eva", 1)
    leaving, proposal = cases.admit(eva, *_ALL), cases.proposal(ADA)
    ada, fay = cases.membership(ADA), cases.request(cases.invite(ADA), Person("Fay"))
    garden = {"committee": "Garden", "remit": "Seeds", "members": [ada]}
    effects = [
        {"kind": "remove", "membership": leaving},
        {"kind": "rekey", "membership": leaving, "replaces": eva.key, **Person("Eva", 2).enrolment(leaving)},
        {"kind": "admit", "request": fay},
        {"kind": "erase", "operation": cases.proposal(ADA, "Another"), "attachment": 0},
        adoption_effect(proposal),
        office_effect("Cook", leaving, ada),
        cases.amend(purpose="to keep order"),
        cases.appoint("1", cases.teller),
        {"kind": "suspend", "seat": ada, "suspended": True},
        {"kind": "join", "parent": seed("parent")},
        {"kind": "part", "parent": seed("parent")},
        {"kind": "form", **garden},
        {"kind": "reform", **garden},
        {"kind": "dissolve", "committee": "Garden"},
        {"kind": "overrule", "ballot": proposal},
    ]
    for effect in reversed(effects):
        cases.decide(effect, *_ALL)
    cases.count(cases.open(), [])
    cases.enrol_node(ADA)
    cases.expect(
        "7.2: the order of acts, ballots and motions",
        *("enrol-node", "decision", "remove", "the membership does not have the key that was to be replaced", "admit"),
        *("erase", "adopt", "office", "charter", "tellers", "no such council sits here", "join", "part", "form"),
        *("reform", "dissolve", "no committee decided that, or it is set aside already"),
    )
    cases.decide(office_effect("Driver", fay), *_ALL)
    cases.decide({"kind": "form", **garden, "members": [fay]}, *_ALL)
    cases.epoch()
    cases.leave(Person("Fay"))
    cases.epoch()
    cases.decide({"kind": "dissolve", "committee": "Garden"}, *_ALL)
    cases.expect("7.2: a committee without members no longer exists", "there is no such committee any more")


def _add_lapse_cases(cases: RuleCases) -> None:
    def lapse(shows: str, effect: dict[str, Any], why: str) -> None:
        cases.decide(effect, *_ALL)
        cases.expect(f"7.2: {shows}", why)

    choice = cases.write(ADA, "council.choose", {"person": EVA.key}, breaks="7.9: the rules do not allow choosing")
    cases.refuse(
        "4, standing for `council.accept`: the rules do not allow choosing", sign_acceptance(cases, choice, EVA)
    )
    invitation = cases.invite(ADA, uses=2, expires=cases.clock)
    unproven = cases.draft(invitation.seed, "council.request", EVA.enrolment(bytes(32)), deps=(invitation.id,))
    cases.insert(unproven)
    lapse("the request is not proven", {"kind": "admit", "request": unproven.operation.id}, "the request was used already, or is not proven")  # fmt: skip
    gus = cases.request(invitation, Person("Gus"), cases.council.head.invitations[invitation.id].expires)
    lapse("a request at the time when the invitation expires is in time", {"kind": "admit", "request": gus}, "admit")
    cases.leave(Person("Gus"))
    cases.epoch()
    dan = cases.membership(DAN)
    used = _prove_for(Person("Dan", 1), dan, DAN.device_seed(1))
    rekey = {"kind": "rekey", "membership": dan, "replaces": DAN.key, **used}
    lapse("the new device was used before", rekey, "the new keys are in use already, or were")
    barn, mill = Teller("barn"), Teller("mill")
    unfit = "the profile does not fit the number of tellers"
    lapse("a teller's key occurs twice", cases.appoint("3-absence", barn, mill, barn), unfit)
    lapse("the only teller is named twice", cases.appoint("1", barn, barn), unfit)
    message = teller_message(cases.council.id, DAN.device(1), DAN.node)
    phone = {"key": DAN.device(1), "node": DAN.node, "possession": sign(DAN.device_seed(1), TELLER_DOMAIN, message)}
    lapse(
        "a teller's key was a device", {**cases.appoint("1"), "tellers": [phone]}, "a teller's key is a member's device"
    )
    for addresses in (None, []):
        same = {**cases.teller.keys(cases.council.id), "addresses": addresses}
        lapse("a teller is written as it was moved", {**cases.appoint("1"), "tellers": [same]}, "tellers")
    text = cases.proposal(BEN, "A bench")
    lapse(
        "it replaces a version, but none is adopted",
        adoption_effect(text, replaces=text),
        "another version was adopted meanwhile",
    )
    cases.say(BEN, "talk.erase", {"operation": text, "attachments": [0]}, (text,))
    lapse("the author erased the title", adoption_effect(text), "the text was erased")
    lapse("a charter can allow exactly the members that there are", cases.amend(size={"min": 4, "max": 4}), "charter")
    lapse("the size of the charter at that point applies", cases.amend(size=_SIZE), "charter")


def _prove_for(person: Person, membership: bytes, device: bytes) -> dict[str, bytes]:
    """Return the keys of a person and of the device with this seed, and the proofs for a membership."""
    message = enrolment_message(membership, person.key, public_key(device))
    grant, possession = sign(person.seed, ENROLMENT_DOMAIN, message), sign(device, POSSESSION_DOMAIN, message)
    return {"person": person.key, "device": public_key(device), "grant": grant, "possession": possession}


def _add_certificate_cases(cases: RuleCases) -> None:
    ballots = [cases.ask(office_effect(name)) for name in ("Cook", "Baker", "Smith")]
    for ballot in ballots:
        record = cases.settle(ballot, ["yes"] * 3)
        precommits = cases.received[-1].operation.deps
        for _ in range(2):
            cases.certify(ballot, record, precommits)
    cases.expect("7.2: ballots ascend, each with its lowest certificate", *["office"] * 3)
    cases.certify(ballots[-1], record, precommits)
    cases.expect("7.2: a ballot is decided only once")


def _add_minimum_cases(cases: RuleCases) -> None:
    cases.decide(cases.amend(rules=["folkmoot/2"]), *_ALL)
    for who in (CYD, DAN):
        cases.say(who, "member.absent", {})
    cases.epoch()
    motions = [
        cases.decide(effect, ADA, BEN) for effect in (cases.amend(purpose="to meet"), cases.appoint("1", cases.teller))
    ]
    cases.decide(office_effect("Cook"), ADA, BEN)
    cases.expect("7.2: two of four are below the minimum, which offices do not have", "office")
    for motion in motions:
        cases.assent(CYD, motion)
    for who in (CYD, DAN):
        cases.say(who, "member.return", {})
    cases.expect("7.2: three of four reach the minimum", "return", "return", "charter", "tellers")


def _add_forming_cases(cases: RuleCases) -> None:
    cases.decide(cases.amend(size={"min": 4}, durations={"motion_epochs": 9}), *_ALL)
    cases.decide({"kind": "form", "committee": "Garden", "remit": "Seeds", "members": [cases.membership(ADA)]}, *_ALL)
    cases.epoch()
    request = cases.request(cases.invite(ADA), Person("Hal"))
    ballots = {
        "a committee's ballot lapses": (cases.open(committee="Garden"), 1, "the council is forming"),
        "a ballot without an effect is a decision": (cases.open(), 3, "decision"),
        "a ballot can change the tellers": (cases.ask(cases.appoint("1", cases.teller)), 3, "tellers"),
        "a ballot can admit someone": (cases.ask({"kind": "admit", "request": request}), 3, "admit"),
    }
    cases.leave(DAN)
    cases.epoch()
    cases.decide(cases.appoint("1", cases.teller), ADA, BEN, CYD)
    cases.decide(office_effect("Cook"), ADA, BEN, CYD)
    cases.say(BEN, "member.absent", {})
    cases.expect("7.2: while the council is forming, tellers are due, but offices and absences wait", "tellers")
    for shows, (ballot, voters, effect) in ballots.items():
        cases.settle(ballot, ["yes"] * voters)
        cases.expect(f"7.2: while the council is forming, {shows}", effect)
    cases.expect("7.2: what waited follows once the council is formed", "absent", "office")
