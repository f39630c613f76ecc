"""Build the test vector in which each step breaks one rule of 7.7, 7.8 or 7.9, or depends on one."""

from typing import Any

from folkmoot_protocol.council.charter import GROUP_RULES
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.ids import format_operation_id
from tests.support.councils.small_councils import Person, public_key, seed, small_charter
from tests.vectors.chosen_people import sign_acceptance
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, EVA, RuleCases, adoption_effect, office_effect

__all__ = ["newer_rules_vector"]

_ALL = (ADA, BEN, CYD, DAN, EVA)
_THREE = (ADA, BEN, CYD)
_FAY, _GUS = Person("Fay"), Person("Gus")
_DECIDING_PREFIXES = (
    "ballot",
    "book",
    "council",
    "device",
    "member",
    "motion",
    "node",
    "program",
    "replacement",
    "seat",
    "teller",
    "trace",
)


def newer_rules_vector() -> dict[str, Any]:
    """Return the test vector of a group under `folkmoot/4` and `folkmoot/5` whose steps each depend on one rule."""
    cases = RuleCases(charter=small_charter(rules=["folkmoot/4", GROUP_RULES], size={"min": 1, "max": 3, "reason": "a test"}, limits={"devices": 2}))  # fmt: skip
    for add_cases in (
        _add_chosen_cases,
        _add_motion_cases,
        _add_removal_cases,
        _add_roll_change_cases,
        _add_missed_end_cases,
        _add_erasure_cases,
        _add_program_cases,
        _add_forming_case,
    ):
        add_cases(cases)
    return cases.vector(
        "A group under `folkmoot/4` and `folkmoot/5` (7.7 to 7.9). `shows` names the rule on which a step depends."
    )


def _admit(cases: RuleCases, who: Person, *by: Person, device: int = 0) -> bytes:
    """Decide to admit `who` with the device of this number, without signing an epoch; return the membership's id."""
    invitation = cases.invite(ADA)
    body = who.enrolment(invitation.id, device)
    request = cases.draft(invitation.seed, "council.request", body, deps=(invitation.id,))
    cases.insert(request)
    cases.decide({"kind": "admit", "request": request.operation.id}, *by)
    return request.operation.id


def _add_chosen_cases(cases: RuleCases) -> None:
    choices = [cases.write(ADA, "council.choose", {"person": who.key}) for who in (BEN, CYD, DAN, EVA)]
    cases.say(ADA, "council.uninvite", {"invitation": choices[3]}, (choices[3],))
    cases.enrol_node(ADA)
    cases.epoch()
    cases.insert(sign_acceptance(cases, choices[3], EVA))
    cases.expect("7.9: a choice that was withdrawn admits no one")
    for choice, who in zip(choices[:2], (BEN, CYD), strict=True):
        cases.insert(sign_acceptance(cases, choice, who))
    cases.expect("7.9: the only member has decided for all whom she chose", "admit", "admit")
    request = sign_acceptance(cases, choices[2], DAN)
    cases.insert(request)
    cases.expect("7.9: an answer waits while the council is full")
    cases.decide(cases.amend(size={"max": 24}), *_THREE)
    cases.decide({"kind": "admit", "request": request.operation.id}, *_THREE)
    cases.expect("7.9: a motion admits someone whose answer waits", "charter", "admit")
    cases.admit(EVA, *_THREE)


def _add_motion_cases(cases: RuleCases) -> None:
    _admit(cases, _FAY, *_THREE)
    cases.decide(office_effect("Cook"), *_THREE)
    cases.decide(cases.appoint("1", cases.teller), *_THREE)
    cases.expect("7.7: someone who is admitted counts neither for motions of that epoch nor in their minimum", "admit", "office", "tellers")  # fmt: skip
    cases.say(_FAY, "member.absent", {})
    cases.epoch()
    cases.say(_FAY, "member.return", {})
    cases.decide(office_effect("Baker"), *_THREE)
    cases.decide(office_effect("Smith"), ADA, BEN, _FAY)
    cases.expect("7.7: someone who returns only counts in that epoch if she assents", "return", "office")
    motion = cases.decide(office_effect("Miller"), *_THREE)
    cases.leave(_FAY)
    cases.assent(_FAY, motion)
    moved = cases.move(_FAY, office_effect("Tailor"))
    for who in _THREE:
        cases.assent(who, moved)
    cases.expect("7.7: someone who has left neither moves nor assents", "leave")
    text = cases.proposal(BEN)
    ballot, motion = cases.ask(adoption_effect(text)), cases.decide(adoption_effect(text, matter="Heat"), ADA, BEN)
    cases.cast(BEN, ballot, "no", cases.council.heads())
    cases.assent(CYD, motion)
    cases.expect("7.7: a vote against `adopt` ends assents whatever `matter` they name")


def _add_removal_cases(cases: RuleCases) -> None:
    cases.decide(cases.amend(thresholds={"removal": ["at_least", 1, 1]}), *_ALL)
    gus = _admit(cases, _GUS, *_THREE)
    cases.epoch()
    cases.settle(cases.ask(cases.appoint("1", cases.teller)), ["yes"] * 4)
    cases.expect("7.7: other matters keep their own thresholds", "tellers")
    cases.settle(cases.ask({"kind": "remove", "membership": gus}), ["yes"] * 4)
    cases.expect("7.7: four of six votes do not remove someone", "decision")
    cases.settle(cases.ask({"kind": "remove", "membership": gus}), ["yes"] * 5)
    cases.expect("7.7: the votes of all others remove someone", "remove")
    gus = _admit(cases, _GUS, *_THREE, device=1)
    cases.epoch()
    cases.decide({"kind": "remove", "membership": gus}, *_ALL)
    cases.expect("7.7: the assents of all others remove someone", "remove")


def _add_roll_change_cases(cases: RuleCases) -> None:
    hal, ida = Person("Hal"), Person("Ida")
    first = cases.admit(hal, *_THREE)
    guests = {"name": "guests", "members": [format_operation_id(first)], "share": [1, 2]}
    classes = {"by": "shares", "of": [guests, {"name": "others", "share": [1, 2]}]}
    plain, divided, before = cases.open(), cases.open(classes=classes), cases.base
    accept = cases.accept(cases.teller, plain)
    rekey = {"kind": "rekey", "membership": first, "replaces": hal.key, **Person("Hal", 1).enrolment(first)}
    cases.decide(rekey, *_ALL)
    joined = cases.admit(ida, *_ALL)
    stranger = _admit(cases, hal, *_ALL, device=1)
    cases.epoch()
    cases.close(cases.teller, plain, people=[first], breaks="7.7: someone who is on the roll is said to have left")
    cases.show(
        "7.7: a key that `rekey` replaced belongs to no one", cases.close(cases.teller, plain, people=[stranger])
    )
    cases.base, latest = before, cases.base
    cases.close(
        cases.teller, plain, deps=[accept], people=[joined], breaks="7.7: someone joined after the close's own epoch"
    )
    cases.base = latest
    cases.leave(hal, device=1)
    cases.leave(Person("Hal", 1))
    cases.epoch()
    record = read_decision(cases.settle(divided, ["yes", "no", "yes"], people=sorted([first, joined])))
    assert [name for name, *_ in record["weights"]] == ["others"]
    cases.show("7.7: a class whose people have left has no say", cases.received[-1].operation.id)
    back = _admit(cases, Person("Hal", 1), *_ALL, device=1)
    cases.epoch()
    cases.close(
        cases.teller, plain, people=[back], breaks="7.7: someone who returns with her new key is said to have joined"
    )
    cases.close(cases.teller, plain, people=[first], breaks="7.7: someone who has returned is said to have left")
    casts = [cases.cast(who, plain, "yes") for who in (*_THREE, ida)]
    assert read_decision(cases.count(plain, casts))["voted"] == 3
    cases.show(
        "7.7: the vote of someone who is not said to have joined does not count", cases.received[-1].operation.id
    )
    cases.leave(ida)
    cases.leave(Person("Hal", 1), device=1)
    cases.epoch()


def _miss_deadline(cases: RuleCases, shows: str, ballot: bytes, *outcomes: str) -> None:
    """Let the teller miss the end of a ballot once for each of these outcomes, and certify the last one."""
    casts, precommits = [cases.cast(who, ballot, "yes") for who in _THREE], list[bytes]()
    accept = cases.accept(cases.teller, ballot)
    for instance, outcome in enumerate(outcomes):
        close = cases.close(cases.teller, ballot, casts, [accept, *precommits], attended=False, instance=instance)
        agreed = cases.agree(ballot, [close], instance)
        assert read_decision(agreed.record)["outcome"] == outcome, shows
        precommits = agreed.precommits
    cases.show(shows, cases.certify(ballot, agreed.record, precommits, instance=instance))


def _add_missed_end_cases(cases: RuleCases) -> None:
    cases.decide(cases.amend(durations={"extensions": 2}), *_ALL)
    cases.epoch()
    older = cases.open()
    cases.decide(cases.amend(rules=["folkmoot/5"]), *_ALL)
    cases.decide(office_effect("Cook"), *_THREE)
    cases.expect("7.8: an epoch decides nothing after the charter by which these rules begin", "charter")
    cases.expect("7.8: what waited follows under the new rules", "office")
    _miss_deadline(
        cases, "7.8: a ballot follows the charter on which it was opened", older, "extended", "extended", "lapsed"
    )
    _miss_deadline(
        cases, "7.8: a ballot is extended at most once, and then counted", cases.open(), "extended", "decided"
    )
    cases.decide(cases.amend(durations={"extensions": 0}), *_ALL)
    cases.epoch()
    _miss_deadline(cases, "7.8: a ballot is never extended if `extensions` is 0", cases.open(), "decided")
    cases.epoch()


def _add_erasure_cases(cases: RuleCases) -> None:
    other = cases.proposal(DAN, "Another")
    for shows, same, knows, effect in (
        ("an erasure that comes after the last assent, without knowing it, counts", True, False, "the text was erased"),
        ("an erasure that knows the last assent does not count", True, True, "adopt"),
        ("the erasure of another text does not count", False, False, "adopt"),
    ):
        text = cases.proposal(DAN, shows)
        cases.decide(adoption_effect(text), *_THREE)
        heard = cases.say(EVA, "merge", {})
        erased = text if same else other
        cases.write(DAN, "talk.erase", {"operation": erased, "attachments": [1]}, [erased, *[heard] * knows])
        cases.expect(f"7.8: {shows}", effect)


def _add_program_cases(cases: RuleCases) -> None:
    def enrol(who: Person, name: str, kinds: list[str], breaks: str = "") -> None:
        body = cases.prove_device(who, seed("program", name), kinds)
        cases.write(who, "program.enrol", body, cases.council.heads(), breaks=breaks)

    for kind in ("proposal.withdraw", "talk.erase", "ballot", *(f"{word}.note" for word in _DECIDING_PREFIXES)):
        enrol(
            BEN,
            kind,
            ["comment.write", kind][:: 1 if kind > "comment" else -1],
            f"7.8: a program may not write `{kind}`",
        )
    enrol(BEN, "descending", ["quick.ask", "comment.write"], "7.8: `kinds` in descending order")
    enrol(BEN, "twice", ["quick.ask"] * 2, "7.8: a kind twice in `kinds`")
    enrol(BEN, "first", ["ballots.note", "merge", "talk.book"])
    enrol(BEN, "second", ["merge"])
    cases.say(BEN, "device.enrol", cases.prove_device(BEN, BEN.device_seed(1)))
    cases.expect("7.8: devices and programs together do not exceed `limits.devices`", "enrol-program")
    enrol(CYD, "first", ["merge"])
    cases.say(CYD, "device.enrol", cases.prove_device(CYD, seed("program", "first")))
    cases.say(CYD, "program.enrol", cases.prove_device(CYD, DAN.device_seed(), ["merge"]))
    cases.say(
        CYD, "program.enrol", {**cases.prove_device(CYD, seed("program", "third"), ["merge"]), "kinds": ["quick.ask"]}
    )
    cases.expect("7.8: a program's key is used only once, and its proofs cover its kinds")
    cases.revoke(CYD, public_key(seed("program", "first")))
    cases.expect("7.8: no one revokes the program of another member")
    enrol(CYD, "fourth", ["merge"])
    dan = cases.membership(DAN)
    cases.decide({"kind": "rekey", "membership": dan, "replaces": DAN.key, **Person("Dan", 1).enrolment(dan)}, *_THREE)
    cases.expect("7.8: the limit is for each member", "enrol-program", "rekey")
    written = cases.draft(seed("program", "first"), "merge", {})
    cases.insert(written)
    cases.show("7.8: a program outlasts the new keys of another member", written.operation.id)


def _add_forming_case(cases: RuleCases) -> None:
    cases.decide(cases.amend(size={"min": 5}, durations={"motion_epochs": 3}), ADA, BEN, CYD, EVA)
    cases.leave(EVA)
    cases.epoch()
    _admit(cases, Person("Jon"), *_THREE)
    _admit(cases, Person("Kim"), *_THREE)
    cases.decide(office_effect("Porter"), *_THREE)
    cases.expect("7.7: after an epoch at which the council was forming, new members count", "admit", "admit")
