"""Build the test vector in which each epoch depends on one rule of 7.6, the rules `folkmoot/3`."""

from typing import Any

from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person, Teller, small_charter
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, EVA, RuleCases, adoption_effect, office_effect

__all__ = ["turn_rules_vector"]

_ALL = (ADA, BEN, CYD, DAN, EVA)
_THREE = (ADA, BEN, CYD)
_OTHERWISE = "it was decided otherwise meanwhile"
_DAY = 86_400_000


def turn_rules_vector() -> dict[str, Any]:
    """Return the test vector of a council of five whose epochs each depend on one rule of 7.6."""
    cases = RuleCases(charter=small_charter(durations={"motion_epochs": 1000}, rules=["folkmoot/3"]))
    cases.gather(*_ALL[1:])
    groups = (
        _add_order_cases,
        _add_act_cases,
        _add_assent_cases,
        _add_repeated_assent_cases,
        _add_subject_cases,
        _add_supporter_cases,
        _add_unknown_assent_cases,
        _ballots,
        _add_votes_against_cases,
        _add_author_cases,
        _add_roll_cases,
        _add_age_case,
        _add_forming_cases,
    )
    for add_cases in groups:
        add_cases(cases)
    return cases.vector("A council under `folkmoot/3` (7.6). `shows` names the rule on which an epoch depends.")


def _assent(cases: RuleCases, who: Person, motion: bytes, *deps: bytes) -> bytes:
    """Write an assent that only builds on the motion and `deps`, not even on the latest epoch. Return its id."""
    return cases.say(who, "motion.assent", {"motion": motion}, deps=tuple(sorted({motion, *deps})))


def _withdraw(cases: RuleCases, who: Person, assent: bytes, device: int = 0) -> bytes:
    return cases.say(who, "motion.withdraw", {"assent": assent}, (assent,), device=device)


def _add_phone(cases: RuleCases, who: Person, device: int) -> None:
    cases.say(who, "device.enrol", cases.prove_device(who, who.device_seed(device)))
    cases.epoch()


def _add_order_cases(cases: RuleCases) -> None:
    motion = cases.decide(office_effect("Cook"), ADA, BEN)
    second = cases.received[-1].operation.id
    cases.assent(CYD, motion)
    cases.say(DAN, "merge", {})
    cases.write(BEN, "motion.withdraw", {"assent": second}, [second])
    cases.expect("7.6: a withdrawal with old deps comes after an assent of which others have heard", "office")
    for shows, who in (("its author", CYD), ("a teller", cases.teller)):
        motion = cases.decide(office_effect(f"Heard by {shows}"), ADA, BEN)
        second = cases.received[-1].operation.id
        cases.write(who, "merge", {}, [cases.assent(CYD, motion)])
        cases.write(BEN, "motion.withdraw", {"assent": second}, [cases.write(BEN, "merge", {}, [second]), second])
        cases.expect(f"7.6: an assent on which only {shows} builds was not heard, so a withdrawal comes first")
    _add_phone(cases, BEN, 1)
    motion = cases.decide(office_effect("Baker"), CYD, DAN)
    fork = cases.council.heads()
    cases.assent(BEN, motion, device=1)
    deeper = cases.write(ADA, "merge", {}, fork)
    cases.revoke(BEN, BEN.device(1), deps=(deeper,))
    cases.expect("7.6: a revocation is early", "revoke-device")
    ballot = cases.ask(office_effect("Smith"))
    motion = cases.decide(office_effect("Smith"), ADA, BEN)
    fork = cases.council.heads()
    cases.assent(CYD, motion)
    cases.cast(BEN, ballot, "no", [cases.write(BEN, "merge", {}, fork)])
    cases.expect("7.6: a vote against is early")
    fay = Person("Fay")
    cases.admit(fay, *_THREE)
    motion = cases.decide(office_effect("Driver"), ADA, BEN, fay)
    fork = cases.council.heads()
    cases.assent(CYD, motion)
    cases.leave(fay, deps=(cases.write(fay, "merge", {}, fork),))
    cases.expect("7.6: leaving is early", "leave", "office")


def _add_act_cases(cases: RuleCases) -> None:
    _add_phone(cases, ADA, 1)
    for _ in range(9):
        cases.enrol_node(ADA)
    cases.say(ADA, "member.absent", {})
    cases.revoke(ADA, ADA.device(1))
    cases.enrol_node(BEN)
    cases.expect("7.6: the ninth act of a kind waits, but not a revocation or another member", *["enrol-node"] * 8, "revoke-device", "enrol-node")  # fmt: skip
    cases.say(ADA, "member.return", {})
    cases.expect("7.6: acts that waited come first", "enrol-node", "absent", "return")
    gus = Person("Gus")
    cases.admit(gus, *_THREE)
    for _ in range(9):
        cases.enrol_node(gus)
    cases.leave(gus)
    cases.expect("7.6: leaving does not wait", *["enrol-node"] * 8, "leave")


def _add_assent_cases(cases: RuleCases) -> None:
    motion = cases.decide(office_effect("Miller"), ADA, BEN)
    for who in (DAN, EVA):
        cases.say(who, "member.absent", {})
    cases.expect("7.6: only an assent makes a motion due", "absent", "absent")
    cases.assent(BEN, motion)
    for who in (DAN, EVA):
        cases.say(who, "member.return", {})
    cases.expect("7.6: a repeated assent makes a motion due", "office", "return", "return")
    _add_phone(cases, BEN, 2)
    motion = cases.decide(office_effect("Tailor"), ADA, BEN)
    _withdraw(cases, BEN, cases.assent(BEN, motion, device=2))
    assent = cases.assent(CYD, motion)
    cases.expect("7.6: withdrawing one assent withdraws those of all devices")
    _withdraw(cases, DAN, assent)
    cases.revoke(BEN, BEN.device(2))
    _assent(cases, BEN, motion, *cases.council.heads())
    cases.expect("7.6: no one withdraws the assent of another member", "revoke-device", "office")
    _add_phone(cases, BEN, 3)
    motion, invitation, proposal = (
        cases.decide(office_effect("Porter"), BEN, ADA),
        cases.invite(BEN),
        cases.proposal(BEN),
    )
    ballot = cases.ask(office_effect("Porter"))
    cases.revoke(BEN, BEN.device(3))
    cases.say(DAN, "merge", {})
    _withdraw(cases, BEN, motion, 3)
    cases.say(BEN, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "no"}, (ballot,), device=3)
    cases.say(BEN, "council.uninvite", {"invitation": invitation.id}, (invitation.id,), device=3)
    cases.say(BEN, "proposal.withdraw", {"proposal": proposal}, (proposal,), device=3)
    cases.assent(CYD, motion)
    cases.decide(adoption_effect(proposal), *_THREE)
    cases.decide({"kind": "admit", "request": cases.request(invitation, Person("Hal"))}, *_THREE)
    cases.expect("7.6: a device that was revoked withdraws nothing", "revoke-device", "office", "adopt", "admit")
    cases.leave(Person("Hal"))
    cases.epoch()


def _add_repeated_assent_cases(cases: RuleCases) -> None:
    _add_phone(cases, BEN, 5)
    motion = cases.move(ADA, office_effect("Carter"))
    cases.assent(BEN, motion, device=5)
    cases.enrol_node(ADA)
    cases.epoch()
    _assent(cases, BEN, motion)
    cases.revoke(BEN, BEN.device(5))
    cases.assent(CYD, motion)
    cases.expect("7.6: an assent need not know that of another device", "revoke-device", "office")
    motion = cases.move(ADA, office_effect("Cooper"))
    _withdraw(cases, BEN, cases.assent(BEN, motion))
    cases.assent(CYD, motion)
    cases.enrol_node(ADA)
    cases.epoch()
    _assent(cases, BEN, motion)
    cases.expect("7.6: an assent need not know an earlier one that has ended", "office")


def _add_rival_case(
    cases: RuleCases, waiting: dict[str, Any], decided: dict[str, Any], shows: str, *effects: str
) -> None:
    """Let two members assent to one effect, three decide another, and then a third member assent to the first."""
    motion = cases.decide(waiting, ADA, BEN)
    cases.decide(decided, *_THREE)
    cases.assent(CYD, motion)
    cases.expect(f"7.6: {shows}", *effects)


def _add_subject_cases(cases: RuleCases) -> None:
    ada, ben = cases.membership(ADA), cases.membership(BEN)
    _add_rival_case(
        cases,
        office_effect("Cook", ada),
        office_effect("Cook", ben),
        "a decision ends assents on the same office",
        "office",
    )
    _add_rival_case(
        cases,
        office_effect("Judge", ada),
        office_effect("Cook", ada),
        "another office is another subject",
        "office",
        "office",
    )
    garden = {"kind": "form", "committee": "Garden", "remit": "Seeds", "members": [ada]}
    remit, members = (
        {"kind": "reform", "committee": "Garden", **one} for one in ({"remit": "Tools"}, {"members": [ben]})
    )
    dissolve = {"kind": "dissolve", "committee": "Garden"}
    for reform in (remit, members):
        _add_rival_case(cases, reform, garden, "`form` decides the remit and the members", "form")
        _add_rival_case(cases, reform, reform, "`reform` decides what it names", "reform")
        _add_rival_case(cases, reform, dissolve, "`dissolve` decides the remit and the members", "dissolve")
    _add_rival_case(
        cases, garden, dissolve, "an effect that lapses decides nothing", "there is no such committee any more", "form"
    )
    _add_rival_case(cases, remit, members, "remit and members are two subjects", "reform", "reform")
    text = cases.proposal(BEN, "A bench")
    erase = {"kind": "erase", "operation": text, "attachment": 0}
    _add_rival_case(cases, erase, adoption_effect(text), "`adopt` ends motions to erase its version", "adopt")
    _add_rival_case(cases, {**erase, "attachment": 1}, erase, "`erase` decides nothing", "erase", "erase")


def _add_supporter_cases(cases: RuleCases) -> None:
    """Decide an office, and let members who have not received this decision assent to a rival motion."""
    ada, ben = cases.membership(ADA), cases.membership(BEN)
    _add_phone(cases, DAN, 1)
    for name, shows, late, rivals, effects in (
        ("Clerk", "as many assents as the decision has supporters are too few", None, 3, []),
        ("Usher", "more assents than the decision has supporters are enough", None, 4, ["office"]),
        ("Warden", "a later assent supports the decision too", 0, 4, []),
        ("Ranger", "a later assent by a revoked device does not support the decision", 1, 4, ["office"]),
    ):
        before = cases.base
        decided = cases.decide(office_effect(name, ada), *_THREE)
        if late == 1:
            cases.revoke(DAN, DAN.device(1))
        if late is not None:
            cases.assent(DAN, decided, device=late)
        cases.epoch()
        motion = cases.say(ADA, "motion.move", {"effect": office_effect(name, ben)}, deps=(before,))
        for who in _ALL[1:rivals]:
            _assent(cases, who, motion)
        cases.expect(f"7.6: {shows}", *effects)
    before = cases.base
    cases.decide(office_effect("Guide", ada), *_ALL)
    cases.epoch()
    motion = cases.say(ADA, "motion.move", {"effect": office_effect("Guide", ben)}, deps=(before,))
    for who in (BEN, CYD):
        cases.assent(who, motion)
    cases.expect("7.6: the assents that know of the decision are too few")
    cases.assent(DAN, motion)
    cases.expect("7.6: the assents that know of the decision are sufficient alone", "office")


def _add_unknown_assent_cases(cases: RuleCases) -> None:
    decided = cases.decide(office_effect("Sexton"), ADA, BEN)
    motion = cases.decide(office_effect("Sexton", cases.membership(BEN)), DAN, EVA)
    cases.enrol_node(ADA)
    cases.epoch()
    _assent(cases, CYD, decided)
    cases.expect("7.6: a decision that does not know of a rival motion", "office")
    cases.assent(BEN, motion)
    cases.assent(CYD, motion)
    cases.expect("7.6: assents that are not in the past of a decision still count", "office")
    record = decode(cases.received[-1].parts()[0], 1 << 17)
    idle = {**record, "number": record["number"] + 1, "previous": cases.council.head.digest, "basis": [cases.base]}
    cases.refuse("7.6: nothing follows from the basis, so there is no epoch", cases.publish({**idle, "effects": []}))


def _ballots(cases: RuleCases) -> None:
    ada, ben = cases.membership(ADA), cases.membership(BEN)
    for shows, holder, voters, effect in (
        ("a ballot with as many votes as a later decision has supporters lapses", ben, 3, _OTHERWISE),
        ("a ballot with more votes than a later decision has supporters stands", ben, 4, "office"),
        ("a ballot that decides the same as a later decision stands", ada, 3, "office"),
    ):
        ballot = cases.ask(office_effect("Cook", holder))
        cases.decide(office_effect("Cook", ada), *_THREE)
        cases.settle(ballot, ["yes"] * voters)
        cases.expect(f"7.6: {shows}", "office", effect)
    for shows, step, effect in (("later", 1, "office"), ("earlier", -1, _OTHERWISE)):
        for ballot in [cases.ask(office_effect("Cook", holder)) for holder in (ada, ben)][::step]:
            record = cases.settle(ballot, ["yes"] * 3)
        cases.certify(ballot, record, cases.received[-1].operation.deps)
        cases.expect(f"7.6: of two ballots with equal numbers, the {shows} one ends last, with two certificates", "office", effect)  # fmt: skip
    question = {"rule": "approval/1", "options": ["Ben", "No one"]}
    election = {"kind": "elect", "office": "Cook", "candidates": [ben, None]}
    ballot, motion = cases.ask(election, question), cases.decide(office_effect("Cook", ben), ADA, BEN)
    cases.settle(ballot, [[1]] * 3)
    cases.assent(CYD, motion)
    cases.expect("7.6: an election of no one decides the office", "decision")
    ballot = cases.ask(election, question)
    cases.decide(office_effect("Cook", ada), *_ALL)
    motion = cases.decide(office_effect("Cook", ben), ADA, BEN)
    cases.settle(ballot, [[1]] * 3)
    cases.assent(CYD, motion)
    cases.expect("7.6: an election of no one that would lapse decides nothing", "office", "decision", "office")
    for effect in (
        cases.amend(purpose="to mow"),
        adoption_effect(cases.proposal(BEN, "Who mows")),
        cases.appoint("1", cases.teller),
    ):
        cases.decide(effect, *_ALL)
        cases.decide({**effect, "replaces": bytes(32)}, *_ALL)
        cases.expect(f"7.6: `{effect['kind']}` is in place already", effect["kind"], "the same was decided already")
    ballot = cases.ask(office_effect("Cook", ben))
    cases.decide(office_effect("Cook", ada), *_ALL)
    cases.settle(ballot, ["yes"] * 3)
    cases.replace_without_tellers(Teller("barn"), *_ALL)
    cases.expect("7.6: the reason of 7.3 comes first", "office", "the members replaced the tellers after it was opened")


def _add_votes_against_cases(cases: RuleCases) -> None:
    ada, ben = cases.membership(ADA), cases.membership(BEN)
    teller = cases.appoint("1", cases.teller)
    listed = {**teller, "tellers": [{**teller["tellers"][0], "addresses": []}]}
    text = cases.proposal(BEN, "A swing")
    for shows, moved, asked, rule, choice, effects in (
        ("`disagree` ends the voter's assents", office_effect("Scribe"), office_effect("Scribe"), "consent/1", "disagree", []),
        ("`block` ends the voter's assents", office_effect("Herald"), office_effect("Herald"), "consent/1", "block", []),
        ("`abstain` ends no assents", office_effect("Mason"), office_effect("Mason"), "consent/1", "abstain", ["office"]),
        ("a vote against another effect ends no assents", office_effect("Fisher", ada), office_effect("Fisher", ben), "majority-simple/1", "no", ["office"]),
        ("the order of `members` makes no difference", office_effect("Weaver", ada, ben), office_effect("Weaver", ben, ada), "majority-simple/1", "no", []),
        ("a teller's addresses make no difference", teller, listed, "majority-simple/1", "no", []),
        ("a field that is left out is equal to its default", adoption_effect(text), adoption_effect(text, replaces=None, matter=""), "majority-simple/1", "no", []),
        ("another `matter` is another effect", adoption_effect(text, matter="Play"), adoption_effect(text), "majority-simple/1", "no", ["adopt"]),
    ):  # fmt: skip
        ballot, motion = cases.ask(asked, {"rule": rule}), cases.decide(moved, ADA, BEN)
        cases.cast(BEN, ballot, choice, cases.council.heads())
        cases.assent(CYD, motion)
        cases.expect(f"7.6: {shows}", *effects)
    cases.decide(office_effect("Scribe"), *_THREE)
    cases.expect("7.6: an assent that knows of the vote against counts", "office")


def _add_author_cases(cases: RuleCases) -> None:
    def erase(text: bytes) -> None:
        cases.say(BEN, "talk.erase", {"operation": text, "attachments": [1]}, (text,))

    def withdraw(text: bytes) -> None:
        cases.say(BEN, "proposal.withdraw", {"proposal": text}, (text,))

    for number, (shows, lasts, effect) in enumerate(
        (
            ("of 90 days adopts", 90 * _DAY, "adopt"),
            ("of more than 90 days does not adopt", 90 * _DAY + 1, "the text was erased"),
        )
    ):
        text = cases.proposal(BEN, f"Erased {number}")
        ballot = cases.ask(adoption_effect(text), deadline=cases.clock + 1000 + lasts)
        erase(text)
        cases.settle(ballot, ["yes"] * 3)
        cases.expect(f"7.6: a ballot {shows} a text that was erased after its opening", effect)
    text = cases.proposal(BEN, "Erased before")
    erase(text)
    cases.settle(cases.ask(adoption_effect(text)), ["yes"] * 3)
    cases.expect("7.6: a ballot does not adopt a text that was erased before its opening", "the text was erased")
    for shows, retract, effect in (
        ("a withdrawal that the last assent does not know prevents nothing", withdraw, "adopt"),
        ("an erasure counts for a motion even if the last assent does not know it", erase, "the text was erased"),
    ):  # fmt: skip
        text = cases.proposal(BEN, shows)
        motion = cases.decide(adoption_effect(text), ADA, BEN)
        retract(text)
        cases.enrol_node(ADA)
        cases.epoch()
        _assent(cases, CYD, motion)
        cases.expect(f"7.6: {shows}", effect)
    text = cases.proposal(BEN, "Withdrawn")
    withdraw(text)
    cases.decide(adoption_effect(text), *_THREE)
    cases.expect("7.6: a withdrawal in the past of the last assent prevents the effect", "the proposal was withdrawn")
    text = cases.proposal(BEN, "Adopted")
    cases.decide(adoption_effect(text), *_THREE)
    withdraw(text)
    cases.decide(adoption_effect(text, replaces=text), *_THREE)
    cases.expect("7.6: a proposal that is adopted cannot be withdrawn", "adopt", "adopt")
    erase(text)
    cases.decide(adoption_effect(text, replaces=text), *_THREE)
    cases.expect("7.6: an erased text that is adopted is in place already", "the same was decided already")
    text = cases.proposal(BEN, "Withdrawn under other rules")
    motion = cases.decide(adoption_effect(text), ADA, BEN)
    cases.decide(cases.amend(rules=["folkmoot/2"]), *_ALL)
    cases.epoch()
    withdraw(text)
    cases.decide(cases.amend(rules=["folkmoot/3"]), *_ALL)
    cases.epoch()
    _assent(cases, CYD, motion)
    cases.expect("7.6: a withdrawal that was absorbed under other rules always counts", "the proposal was withdrawn")


def _add_roll_cases(cases: RuleCases) -> None:
    ada, ben, jon = cases.membership(ADA), cases.membership(BEN), Person("Jon")
    for effect in (cases.appoint("1", Teller("mill")), cases.appoint("3-absence", cases.teller)):
        cases.decide({**effect, "replaces": bytes(32)}, *_THREE)
    cases.expect("7.6: other tellers are not in place already", *["the tellers were changed meanwhile"] * 2)
    request = cases.request(cases.invite(ADA), jon)
    cases.decide({"kind": "admit", "request": request}, *_THREE)
    cases.decide(office_effect("Ostler"), *_THREE)
    cases.expect("7.6: someone who is admitted counts for other matters in that epoch", "admit")
    cases.say(jon, "member.absent", {})
    cases.epoch()
    cases.say(jon, "member.return", {})
    cases.decide(office_effect("Tanner"), *_THREE)
    cases.expect("7.6: someone who returns counts in that epoch", "return")
    cases.decide(cases.amend(thresholds={"removal": ["at_least", 1, 1]}), *_ALL)
    cases.decide({"kind": "form", "committee": "Roads", "remit": "Holes", "members": [ada, ben, request]}, *_ALL)
    cases.epoch()
    cases.settle(cases.ask({"kind": "remove", "membership": request}), ["yes"] * 5)
    cases.expect("10.2: the threshold of a removal by ballot refers to everyone", "decision")
    ballot = cases.open(committee="Roads")
    cases.leave(jon)
    cases.settle(ballot, ["yes"] * 2)
    cases.expect("7.6: a committee's ballot stands if someone whom it asked has left the council", "leave", "decision")
    guests = {"name": "guests", "members": [format_operation_id(request)]}
    divided = cases.ask(office_effect("Cook"), classes={"by": "each", "of": [guests, {"name": "others"}]})
    assert len(read_decision(cases.settle(divided, ["yes"] * 3))["classes"]) == 1
    cases.expect("7.6: a class without members has no say", "office")


def _add_age_case(cases: RuleCases) -> None:
    cases.decide(cases.amend(durations={"motion_epochs": 2}), *_ALL)
    for _ in range(2):  # all earlier motions are then too old
        cases.decide(office_effect("Cook"), *_THREE)
    cases.epoch()
    cases.decide(office_effect("Cook"), *_THREE)
    first, second = (cases.decide(office_effect(name), ADA, BEN) for name in ("Potter", "Glazier"))
    cases.decide(office_effect("Cook"), *_THREE)
    cases.enrol_node(ADA)
    cases.assent(CYD, first)
    cases.assent(CYD, second)
    cases.expect("7.6: a motion's age is counted in the decisions that follow it", "office", "office", "enrol-node", "office", "too old")  # fmt: skip


def _add_forming_cases(cases: RuleCases) -> None:
    cases.decide(cases.amend(size={"min": 5}, durations={"motion_epochs": 9}), *_ALL)
    cases.epoch()
    ballot = cases.ask(office_effect("Cook"))
    cases.leave(EVA)
    cases.say(DAN, "member.absent", {})
    cases.decide(office_effect("Baker"), *_THREE)
    cases.settle(ballot, ["yes"] * 3)
    cases.decide(cases.appoint("1", cases.teller), *_THREE)
    cases.expect("7.6: while the council is forming, a certificate takes effect, but no motion for an office", "leave", "office", "tellers")  # fmt: skip
    cases.decide({"kind": "admit", "request": cases.request(cases.invite(ADA), Person("Ida"))}, *_THREE)
    cases.expect("7.6: what waited follows as soon as the council stops forming", "admit", "absent", "office")
