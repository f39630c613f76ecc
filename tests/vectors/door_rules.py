"""Build the test vectors of the door (7.2): who was asked, who took part, and who signed."""

from random import Random
from typing import Any, Final

from folkmoot_protocol.council.charter import ASSEMBLY_RULES, GROUP_RULES, SECRET_RULES, SHARES_RULES
from folkmoot_protocol.council.lapse_reasons import TOO_FEW_AGREED, TOO_FEW_ASKED
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.keys import REVOCATION_DOMAIN, sign
from folkmoot_protocol.log.operation import decode_envelope
from tests.attacks.councils import leave, membership, sign_new_teller
from tests.support.assemblies.assembly_evenings import SHARED_RULES
from tests.support.assemblies.convened_evenings import ConvenedEvening
from tests.support.councils.changing_rolls import readmit
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import Person, Teller, seed
from tests.vectors.chosen_people import choose, sign_acceptance
from tests.vectors.council_histories import decide
from tests.vectors.council_vectors import build_council_vector
from tests.vectors.door_cases import DOOR_RULES, FAY, HALF, MAJORITIES, DoorCases
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, EVA, MAJORITY, adoption_effect, office_effect
from tests.vectors.share_rules import build_rekey, build_shares

__all__ = ["door_assembly_vector", "door_founding_vector", "door_secret_vector", "door_shares_vector", "door_vector"]

_TWO_OF_THREE: Final = ("yes", "yes", "no")
_THREE: Final = ("yes", "yes", "yes")


def _build_join(name: object) -> dict[str, Any]:
    """Return an effect of the matter `charter` that is no rival of any other."""
    return {"kind": "join", "parent": seed("parent", name)}


def door_vector() -> dict[str, Any]:
    """Return the vector of a council that grows while its ballots run."""
    cases = DoorCases.found(BEN)
    for add_cases in (_add_asked, _add_signatures, _add_quorum, _add_erasures, _add_devices, _add_classes):
        add_cases(cases)
    return cases.describe("The door (7.2), in a council that changes while its ballots run")


def _add_asked(cases: DoorCases) -> None:
    cook, baker, smith = (cases.ask(office_effect(name)) for name in ("Cook", "Baker", "Smith"))
    question = {"rule": "approval/1", "options": ["Ada", "No one"]}
    failed = cases.ask({"kind": "elect", "office": "Porter", "candidates": [cases.council.id, None]}, question)
    plain = cases.open()
    cases.enact(cases.apply(CYD))
    cases.vote(cook, "yes")
    cases.expect("7.2, asked: two of three members were asked", "office")
    cases.carry(cases.apply(Person("Gil")))
    cases.vote(baker, "yes")
    cases.expect("7.2, asked: a member whom the same epoch admits is not one of today's", "admit", "office")
    for shows, ballot, choice in (
        ("half of the members are too few", smith, "yes"),
        ("an election of no one passes the door too", failed, [1]),
        ("a question without an effect", plain, "yes"),
    ):
        cases.vote(ballot, choice, choice)
        cases.expect(f"7.2, asked: {shows}", TOO_FEW_ASKED)
    cases.leave(Person("Gil"))
    cases.epoch()


def _add_signatures(cases: DoorCases) -> None:
    """Open ballots among three members, and count them among four."""
    newcomer = cases.apply(FAY)
    fay = newcomer["request"]
    effects = [
        cases.amend(purpose="to grow"),
        {"kind": "rekey", "membership": fay, "replaces": FAY.key, **Person("Fay", 1).enrolment(fay)},
        cases.apply(DAN),
        {"kind": "remove", "membership": fay},
        cases.appoint("1", Teller("barn")),
    ]
    ballots = [(effect["kind"], cases.ask(effect), cases.ask(effect)) for effect in effects]
    cases.enact(newcomer)
    for kind, refused, _ in ballots:
        cases.vote(refused, *_TWO_OF_THREE)
        cases.expect(f"7.2, signatures: half of the members are too few for `{kind}`", TOO_FEW_AGREED)
    for kind, _, passed in ballots:
        cases.vote(passed, *_THREE)
        cases.expect(f"7.2, signatures: more than half suffice for `{kind}`", kind)
    cases.tellers = (Teller("barn"),)


def _add_quorum(cases: DoorCases) -> None:
    short, met = (cases.ask(office_effect(name)) for name in ("Clerk", "Driver"))
    cases.decide(cases.amend(ballots={"quorum": ["at_least", 3, 4]}), ADA, BEN, CYD)
    cases.enact(cases.apply(EVA))
    cases.vote(short, "yes", "yes")
    cases.expect("7.2, quorum: today's quorum applies", TOO_FEW_AGREED)
    cases.vote(met, "yes", "abstain", "abstain")
    cases.expect("7.2, quorum: it refers to those who were asked, and an office needs nothing more", "office")
    cases.enact(cases.amend(ballots={"quorum": ["at_least", 1, 100]}))
    office, joining = cases.ask(office_effect("Host")), cases.ask(_build_join("left"))
    alone, three = cases.cast(EVA, office, "yes"), [cases.cast(who, joining, "yes") for who in (ADA, BEN, EVA)]
    cases.leave(EVA)
    cases.epoch()
    cases.count(office, [alone])
    cases.expect("7.2, quorum: a voter who has left does not count", TOO_FEW_AGREED)
    cases.count(joining, three)
    cases.expect("7.2, signatures: a supporter who has left does not count", TOO_FEW_AGREED)


def _add_erasures(cases: DoorCases) -> None:
    text, draft = cases.proposal(ADA, "A stove"), cases.proposal(ADA, "A bench")
    cases.carry(cases.amend(thresholds={"erasure": ["at_least", 1, 4]}))
    cases.enact(adoption_effect(text))
    erasure = {"kind": "erase", "operation": text, "attachment": 0}
    cases.decide({**erasure, "operation": draft}, ADA)
    cases.expect("7.2, erasure: a text that is not in force needs only the threshold", "erase")
    motion = cases.decide(erasure, ADA, BEN)
    cases.expect("7.2, erasure: a motion of half of the members stays open")
    cases.assent(CYD, motion)
    cases.expect("7.2, erasure: a motion of more than half", "erase")
    cases.vote(cases.ask({**erasure, "attachment": 1}), *_TWO_OF_THREE)
    cases.expect("7.2, erasure: a ballot with half of the members", TOO_FEW_AGREED)
    cases.vote(cases.ask({**erasure, "attachment": 1}), *_THREE)
    cases.expect("7.2, erasure: a ballot with more than half", "erase")


def _add_devices(cases: DoorCases) -> None:
    """Let Cyd cast the third yes of four members in several ballots, with a device that she then loses."""

    def cast_three(device: int, ballot: bytes = b"") -> tuple[bytes, list[bytes]]:
        ballot = ballot or cases.ask(_build_join(cases.clock))
        third = cases.say(
            CYD, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "yes"}, (ballot,), device=device
        )
        return ballot, [cases.cast(ADA, ballot, "yes"), cases.cast(BEN, ballot, "yes"), third]

    cases.say(CYD, "device.enrol", cases.prove_device(CYD, CYD.device_seed(1)))
    running = cases.ask(_build_join("running"))
    cases.accept(cases.teller, running)
    cases.epoch()
    passing, early, late, stolen = cast_three(1, running), cast_three(1), cast_three(1), cast_three(0)
    cases.revoke(CYD, CYD.device(1))
    acceptances = [cases.accept(cases.teller, ballot) for ballot, _ in (early, stolen)]
    cases.epoch()
    cases.count(*passing)
    cases.expect("7.2, devices: enrolled and revoked during the ballot", "join")
    cases.count(*early)
    cases.expect("7.2, devices: revoked by the epoch that absorbed the first acceptance", "join")
    cases.count(*late)
    cases.expect("7.2, devices: revoked by the epoch before that", TOO_FEW_AGREED)
    cases.decide(build_rekey(cases, CYD), ADA, BEN, DAN)
    cases.count_accepted(*stolen, acceptances)
    cases.expect("7.2, devices: the device of a replaced key", "rekey", TOO_FEW_AGREED)


def _add_classes(cases: DoorCases) -> None:
    cases.enact(cases.apply(Person("Hal")))
    workers = sorted(format_operation_id(cases.membership(who)) for who in (DAN, Person("Hal")))
    classes = {"by": "each", "of": [{"name": "users"}, {"name": "workers", "members": workers}]}
    cases.enact(cases.amend(ballots={"classes": classes}))
    cases.carry(office_effect("Warden"))
    cases.expect("7.2, classes: an office needs no majority in each", "office")
    for effect in (adoption_effect(cases.proposal(ADA, "A well")), cases.amend(purpose="to work")):
        motion = cases.carry(effect)
        cases.expect(f"7.2, classes: half of a class is too few for `{effect['kind']}`")
        cases.assent(Person("Hal"), motion)
        cases.expect(f"7.2, classes: more than half of each suffice for `{effect['kind']}`", effect["kind"])
    cases.say(Person("Hal"), "member.absent", {})
    cases.carry(adoption_effect(cases.proposal(ADA, "A shed")))
    cases.expect("7.2, classes: members who are away do not count", "absent", "adopt")


def door_founding_vector() -> dict[str, Any]:
    """Return the vector of the cases in which one member acts alone: as a founder, and on a host's first day."""
    cases = DoorCases.found(rules=[DOOR_RULES, GROUP_RULES], thresholds=MAJORITIES | {"admission": ["at_least", 1, 3]})
    ending = {"thresholds": {"admission": HALF}, "size": {"max": 25}, "limits": {"storage": 1 << 40}}
    endings = [
        (shows, cases.ask(cases.amend(**ending | more)), outcome)
        for shows, more, outcome in (
            ("a charter that changes something else too", {"purpose": "to rule"}, TOO_FEW_ASKED),
            ("a charter with `true` in place of 1", {"version": True}, TOO_FEW_ASKED),
            ("a charter that lowers `size.max`", {"size": {"max": 23}}, TOO_FEW_ASKED),
            ("a charter with a higher threshold", {"thresholds": {"admission": ["at_least", 2, 3]}}, TOO_FEW_ASKED),
            ("a charter that only ends it, and makes room", {}, "charter"),
        )
    ]
    ben, cyd, dan, eva = (choose(cases, ADA, who) for who in (BEN, CYD, DAN, EVA))
    cases.enact(office_effect("Host"))
    cases.insert(sign_acceptance(cases, ben, BEN))
    cases.insert(sign_acceptance(cases, cyd, CYD))
    cases.epoch()
    admission = cases.apply(FAY)
    refused, passed = cases.ask(admission), cases.ask(admission)
    cases.insert(sign_acceptance(cases, dan, DAN))
    cases.expect("7.9: a founder's choice needs no one else", "admit")
    cases.say(BEN, "council.uninvite", {"invitation": eva}, (eva,))
    cases.enact(office_effect("Cook"))
    cases.insert(sign_acceptance(cases, eva, EVA))
    cases.expect("7.10, invitations: any member withdraws a founder's choice")
    cases.vote(refused, "yes")
    cases.expect("7.2, signatures: a lower threshold refers to today's members", TOO_FEW_AGREED)
    cases.vote(passed, "yes", "yes")
    cases.expect("7.2, signatures: a lower threshold suffices", "admit")
    for shows, ballot, outcome in endings:
        cases.vote(ballot, "yes")
        cases.expect(f"7.2, first day: {shows}", outcome)
    return cases.describe("The exceptions of the door (7.2)")


def door_shares_vector() -> dict[str, Any]:
    """Return the vector of a council whose shares change while its ballots run."""
    rules = [DOOR_RULES, ASSEMBLY_RULES, SHARES_RULES]
    cases = DoorCases.found(BEN, CYD, rules=rules, assembly=SHARED_RULES, shares=1)
    most, half, unheard = (cases.ask(_build_join(number)) for number in range(3))
    rekey = cases.ask(build_rekey(cases, CYD))
    cases.enact(build_shares(cases, (ADA, 2), (CYD, 2)))
    cases.vote(most, "yes", "yes")
    cases.expect("7.2, shares: more than half of today's", "join")
    cases.enact(build_shares(cases, (ADA, 3), (BEN, 0)))
    cases.vote(unheard, "yes", "yes")
    cases.expect("7.2, shares: a member without any is not one of today's", TOO_FEW_AGREED)
    cases.decide(build_shares(cases, (ADA, 1), (BEN, 1)), ADA, CYD)
    cases.vote(half, "yes", "yes")
    cases.expect("7.2, shares: half of today's are too few", "shares", TOO_FEW_AGREED)
    cases.vote(rekey, "yes", "yes")
    cases.expect("7.2, shares: new keys do not need them", "rekey")
    _add_replacement(cases)
    return cases.describe("The door (7.2) where members have shares")


def _add_replacement(cases: DoorCases) -> None:
    cyd = Person("Cyd", 1)
    cases.decide(build_shares(cases, (BEN, 0)), ADA, BEN, cyd)
    cases.epoch()
    cases.refuse("7.3, voters: two thirds signed, but only half of those with a vote", sign_new_teller(cases, ADA, BEN))
    cases.replace_without_tellers(Teller("barn"), ADA, cyd)
    cases.show("7.3, voters: two thirds signed, and more than half of those with a vote", cases.base)


def door_secret_vector() -> dict[str, Any]:
    """Return the vector of secret ballots whose losers leave, or revoke their devices, after the close."""
    terms = {"rules": [DOOR_RULES, SECRET_RULES], "thresholds": MAJORITIES}
    council = SecretCouncil("Ben", "Cyd", "Dan", "Eva", profile="1", chance=Random("secret door").randrange, **terms)
    world, shown = council.world, {}

    def revoke(who: Person, device: int = 0) -> None:
        member = membership(world, who)
        grant = sign(who.seed, REVOCATION_DOMAIN, world.council.id + member + who.device(device))
        world.say(ADA, "device.revoke", {"membership": member, "device": who.device(device), "grant": grant})

    returned = "nor does one who left and returned during the ballot"
    for shows, choices, act, outcome in (
        ("a voter who has left is taken to have said yes", (*_THREE, "no", "no"), lambda: leave(world, EVA), TOO_FEW_AGREED),
        ("enough are left without her", (*_THREE, "no"), lambda: leave(world, DAN), "join"),
        ("a loser gains nothing by revoking her device", _TWO_OF_THREE, lambda: revoke(CYD), "join"),
        (returned, ("yes", "yes"), lambda: revoke(CYD, 1), "join"),
    ):  # fmt: skip
        ballot = council.open(MAJORITY, effect=_build_join(shows))
        if shows == returned:
            decide(world, [ADA, BEN], {"kind": "remove", "membership": membership(world, CYD)})
            world.epoch()
            readmit(world, CYD, 1, ADA, BEN, invitation=world.invite(ADA))
            world.epoch()
            council.vote(ballot, CYD, "no", device=1)
        for who, choice in zip(council.people, choices, strict=False):
            council.vote(ballot, who, choice)
        council.run(900, until="teller.close")
        act()
        assert world.epoch() is not None
        council.run(900)
        link = world.council.branch.links[-1]
        assert [(one.get("why", one["kind"]), one["ballot"]) for one in link.effects] == [(outcome, ballot.id)], shows
        shown[link.operation] = f"7.2, secret: {shows}"
    what = "Secret ballots at the door (7.2), under `folkmoot/7`. `shows` names the rule on which a step depends."
    return build_council_vector(what, world.said[0], world.said[1:], {}, shown)


class _DoorEvening(ConvenedEvening):
    version = DOOR_RULES


def door_assembly_vector() -> dict[str, Any]:
    """Return the vector of an assembly without a real quorum, which few members attend."""
    story = [
        "-30 10:00 Eve writes rules", "-21 18:00 Ana calls house=ordinary:rules board=election,2",
        "0 20:05 Ana opens house 5", "0 20:06 Ana votes house yes",
        "0 20:15 Ana opens house 5", "0 20:16 Ana votes house no",
        "0 20:25 Ana opens house 5", "0 20:26 Ana,Ben vote house yes",
        "0 20:35 Ana opens board 5 Dov/Eve/nobody", "0 20:36 Ana,Ben vote board Dov+Eve", "0 20:36 Cleo votes board nobody",
    ]  # fmt: skip
    outcomes = {
        "one voter is too few": TOO_FEW_AGREED,
        "a rejected item passes the door too": TOO_FEW_AGREED,
        "two voters suffice": "adopt",
        "an election": "office",
    }
    evening = _DoorEvening(story, quorum=["at_least", 1, 1_000_000])
    results = [(link, one) for link in evening.council.branch.links for one in link.effects if "ballot" in one]
    assert [one.get("why", one["kind"]) for _, one in results] == list(outcomes.values()), [one for _, one in results]
    shown = {link.operation: f"7.2, assembly: {shows}" for (link, _), shows in zip(results, outcomes, strict=True)}
    first, *others = map(decode_envelope, evening["street"].log)
    what = "An assembly at the door (7.2), under `folkmoot/7`. `shows` names the rule on which a step depends."
    return build_council_vector(what, first, others, {}, shown)
