"""Build the test vectors in which each operation breaks one rule of chapters 4, 5 and 7, or an epoch depends on one."""

from dataclasses import replace
from typing import Any

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.charter import GROUP_RULES
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.epoch.signatures import sign_epoch
from folkmoot_protocol.council.operations.kinds import node_message
from folkmoot_protocol.ids import digest
from folkmoot_protocol.keys import NODE_DOMAIN, sign
from folkmoot_protocol.log.operation import Content, Envelope
from tests.support.councils.small_councils import Person, Teller, public_key, seed, small_charter
from tests.vectors.chosen_people import choose, sign_acceptance
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, EVA, RuleCases, office_effect
from tests.vectors.secret_ballot_rules import prove_ballot_key

__all__ = ["epoch_rules_vector", "group_rules_vector", "order_rules_vector"]

_BAD_SIGNATURE = bytes(64)
_SIZE = {"min": 3, "max": 24, "reason": "a test"}


def _list_kinds(record: ComposedEpoch | None) -> list[str]:
    """Return the kinds of an epoch's effects, or an empty list if there was no epoch."""
    return [] if record is None else [effect["kind"] for effect in decode(record.data, 1 << 17)["effects"]]


def _change_rules(cases: RuleCases, rules: str, *by: Person) -> None:
    charter = cases.council.charter
    cases.decide(
        {"kind": "charter", "charter": {**charter.data(), "rules": [rules]}, "replaces": charter.digest()}, *by
    )
    assert "charter" in _list_kinds(cases.epoch())


# --- folkmoot/1 -----------------------------------------------------------------------------------


def epoch_rules_vector() -> dict[str, Any]:
    """Return the test vector of a council under `folkmoot/1` in which each rule of 7.1, 7.2 and 7.5 matters once."""
    cases = RuleCases(charter=small_charter(rules=["folkmoot/1"], size=_SIZE, limits={"nodes": 1}))
    cases.say(ADA, "member.absent", {})  # This and the motion wait while the council is forming.
    cases.say(ADA, "member.return", {})
    cases.move(ADA, office_effect("Cook", cases.council.id))
    cases.admit(BEN, ADA)
    cases.admit(CYD, ADA, BEN)
    assert _list_kinds(cases.epoch()) == ["absent", "return"]
    for add_cases in (
        _add_request_cases,
        _add_reference_cases,
        _add_own_act_cases,
        _add_motion_cases,
        _add_false_epoch_cases,
        _add_former_teller_cases,
        _add_longest_charter_case,
        _add_unkept_request_cases,
    ):
        add_cases(cases)
    return cases.vector(
        "Requests, own acts, motions and epochs under `folkmoot/1` (chapters 4 to 8). `breaks` names the one rule that an operation breaks; the epochs leave out the acts that are dropped."
    )


def _add_request_cases(cases: RuleCases) -> None:
    invitation = cases.invite(ADA, uses=9)
    valid = {**DAN.enrolment(invitation.id), **DAN.listing(invitation.id)}
    for breaks, body in {
        "the grant is not valid": {**valid, "grant": _BAD_SIGNATURE},
        "the proof of possession is not valid": {**valid, "possession": _BAD_SIGNATURE},
        "the node's proof is not valid": {**valid, "node_possession": _BAD_SIGNATURE},
        "a node without its proof": {**valid, "node_possession": None},
    }.items():
        request = cases.draft(invitation.seed, "council.request", body, deps=(invitation.id,))
        cases.insert(request)
        assert request.operation.id in cases.council.without_effect
        cases.broken[request.operation.id] = f"5: {breaks}"


def _add_reference_cases(cases: RuleCases) -> None:
    proposal, other, invitation = cases.proposal(BEN), cases.proposal(BEN, "Another"), cases.invite(BEN)
    request, motion = cases.request(invitation, DAN), cases.move(BEN, office_effect("Baker"))
    later = cases.say(BEN, "merge", {})
    adopt = {"kind": "adopt", "proposal": proposal, "version": proposal}
    amend = {"proposal": proposal, "replaces": proposal, "text": 0}
    for kind, body in (
        ("council.uninvite", {"invitation": invitation.id}),
        ("motion.move", {"effect": {"kind": "admit", "request": request}}),
        ("motion.move", {"effect": adopt}),
        ("motion.move", {"effect": {"kind": "erase", "operation": proposal, "attachment": 0}}),
        ("motion.assent", {"motion": motion}),
        ("motion.withdraw", {"assent": motion}),
        ("proposal.amend", amend),
        ("proposal.withdraw", {"proposal": proposal}),
        ("talk.erase", {"operation": proposal, "attachments": [0]}),
    ):
        cases.write(BEN, kind, body, [later], texts=["Two."], breaks="3: an operation that the body names is not a dep")
    for breaks, kind, body in (
        ("it admits something that is no request", "motion.move", {"effect": {"kind": "admit", "request": motion}}),
        ("it adopts the version of another proposal", "motion.move", {"effect": {**adopt, "version": other}}),
        ("the matter is blank", "motion.move", {"effect": {**adopt, "matter": " "}}),
        ("it assents to something that is no motion", "motion.assent", {"motion": proposal}),
        ("it amends the version of another proposal", "proposal.amend", {**amend, "replaces": other}),
        ("it withdraws another member's proposal", "proposal.withdraw", {"proposal": proposal}),
        ("an index names no content", "comment.write", {"on": proposal, "text": 1}),
    ):
        cases.write(CYD, kind, body, [proposal, other, motion], texts=["Two."], breaks=f"5: {breaks}")
    cases.write(CYD, "council.uninvite", {"invitation": motion}, [motion])  # these two change nothing
    cases.write(CYD, "motion.withdraw", {"assent": motion}, [motion])
    comment = {"on": proposal, "text": 0}
    cases.write(CYD, "comment.write", comment, [proposal], parts=[b"Two."], breaks="5: an index names a part")
    program = cases.prove_device(BEN, seed("program"), ["comment.write"])
    cases.write(BEN, "program.enrol", program, breaks="7.8: the rules have no programs")
    cases.write(BEN, "council.choose", {"person": DAN.key}, breaks="7.9: the rules do not allow choosing")
    key = prove_ballot_key(5, 7, cases.council.id + cases.teller.key)
    body = {"key": key[:32], "proof": key[32:]}
    cases.write(cases.teller, "teller.key", body, breaks="17: the rules do not allow secret ballots")


def _add_own_act_cases(cases: RuleCases) -> None:
    """Write acts that are each dropped for one reason, and then one more act than an epoch has room for."""
    cyd, enrol = cases.membership(CYD), cases.prove_device(CYD, CYD.device_seed(1))

    def enrol_node(node: bytes) -> dict[str, Any]:
        possession = sign(node, NODE_DOMAIN, node_message(cyd, public_key(node)))
        return {"node": public_key(node), "possession": possession, "addresses": []}

    for kind, body in (
        ("device.enrol", {**enrol, "grant": _BAD_SIGNATURE}),
        ("device.enrol", {**enrol, "possession": _BAD_SIGNATURE}),
        ("device.enrol", cases.prove_device(CYD, BEN.device_seed())),
        ("device.enrol", cases.prove_device(CYD, cases.teller.seed)),
        ("device.revoke", {"membership": cyd, "device": CYD.device(), "grant": _BAD_SIGNATURE}),
        ("node.enrol", {**enrol_node(CYD.node_seed), "possession": _BAD_SIGNATURE}),
        ("node.enrol", enrol_node(seed("a second node"))),
        ("node.revoke", {"node": BEN.node}),
    ):
        cases.say(CYD, kind, body)
    for number in range(50):
        cases.say(CYD, "member.return" if number % 2 else "member.absent", {})
    assert [len(_list_kinds(cases.epoch())) for _ in range(2)] == [48, 2]


def _add_motion_cases(cases: RuleCases) -> None:
    """Decide motions that take effect in the order of their assents, and new keys that lapse."""
    for number in range(3):
        cases.decide(office_effect(f"Gardener {number}"), ADA, BEN)
        cases.decide(office_effect(f"Driver {number}"), ADA, BEN, CYD)
    cyd = cases.membership(CYD)
    rekey = {"kind": "rekey", "membership": cyd, "replaces": CYD.key}
    cases.decide({**rekey, **Person("Cyd", 1).enrolment(cyd), "possession": _BAD_SIGNATURE}, ADA, BEN)
    cases.decide({**rekey, **BEN.enrolment(cyd, 1)}, ADA, BEN)
    assert _list_kinds(cases.epoch())[:2] == ["lapse", "lapse"]


def _add_false_epoch_cases(cases: RuleCases) -> None:
    def publish(record: bytes, **more: Any) -> Envelope:
        fields = decode(record, 1 << 17)
        signatures = [[cases.teller.key, sign_epoch(cases.teller.seed, digest(record))]]
        parts = (Content(b"", record), Content(b"", encode({"round": 0, "signatures": signatures, **more})))
        body = {"number": fields["number"], "record": 0, "signatures": 1}
        return cases.draft(cases.teller.seed, "council.epoch", body, contents=parts, deps=tuple(fields["basis"]))

    cases.decide(office_effect("Smith"), ADA, BEN)
    record = cases.council.compose()
    assert record is not None
    cases.refuse("7: the signatures have a field too many", publish(record.data, more=1))
    idle = encode({**decode(record.data, 1 << 17), "basis": [cases.base], "effects": []})
    cases.refuse("7.2: nothing follows from the basis, so there is no epoch", publish(idle))
    cases.epoch()


def _add_former_teller_cases(cases: RuleCases) -> None:
    ballot = cases.open()
    cases.count(ballot, [cases.cast(who, ballot, "yes") for who in (ADA, BEN)])
    first, three = cases.teller, tuple(map(Teller, ("barn", "mill", "forge")))
    cases.replace_tellers("3-absence", three, ADA, BEN, CYD)
    cases.refuse("7.5: a former teller whose ballot has its certificate", cases.draft(first.seed, "merge", {}))
    cases.accept(three[0], cases.open())
    cases.replace_tellers("1", (Teller("well"),), ADA, BEN, CYD)
    cases.refuse("7.5: a former teller whose ballot too few accepted", cases.draft(three[0].seed, "merge", {}))
    well, shed = cases.teller, Teller("shed")
    cases.accept(well, cases.open())
    cases.decide(office_effect("Smith"), ADA, BEN)
    cases.epoch()
    cases.replace_without_tellers(shed, ADA, BEN)
    cases.refuse("7.5: a former teller whom the members replaced", cases.draft(well.seed, "merge", {}))


def _add_longest_charter_case(cases: RuleCases) -> None:
    """Adopt a charter of the maximum 8,192 bytes, so that a teller profile with a longer name no longer fits."""
    charter = {**cases.council.charter.data(), "purpose": "🌳" * 1500}
    trees, dots = divmod(8192 - len(encode(charter)), 4)
    charter["purpose"] += "🌳" * trees + "." * dots
    cases.decide({"kind": "charter", "charter": charter, "replaces": cases.council.charter.digest()}, ADA, BEN, CYD)
    assert _list_kinds(cases.epoch()) == ["charter"]
    tellers = cases.tellers
    cases.replace_tellers("3-absence", tuple(map(Teller, "abc")), ADA, BEN, CYD)
    assert cases.council.branch.links[-1].effects[0]["why"] == "the charter would not be valid: charter"
    cases.tellers = tellers


def _add_unkept_request_cases(cases: RuleCases) -> None:
    """Write more requests than an invitation has uses, and one on an invitation that a former member wrote too late."""
    before = cases.base
    cases.leave(CYD)
    cases.epoch()
    invitation = cases.invite(ADA)
    late = cases.say(CYD, "council.invite", {"key": public_key(invitation.seed), "uses": 1}, deps=(before,))
    depth = cases.council.dag.depth[cases.council.dag.rows[late]]
    for used, who in ((invitation, DAN), (invitation, EVA), (replace(invitation, id=late, depth=depth), DAN)):
        cases.request(used, who)


# --- folkmoot/3 to folkmoot/5 ---------------------------------------------------------------------


def order_rules_vector() -> dict[str, Any]:
    """Return the test vector of a council in which rules of 7.6, 7.7 and 7.8 each decide one epoch."""
    cases = RuleCases(charter=small_charter(size=_SIZE, rules=["folkmoot/3"]))
    cases.admit(BEN, ADA)
    cases.say(BEN, "member.absent", {})
    cases.say(BEN, "member.return", {})
    cases.decide(office_effect("Cook"), ADA, BEN)
    _request_admission(cases, CYD, ADA, BEN)
    assert _list_kinds(cases.epoch()) == ["admit", "absent", "return", "office"]
    for add_cases in (_add_assent_cases, _add_admission_cases):
        add_cases(cases)
    _change_rules(cases, "folkmoot/4", ADA, BEN, CYD, DAN, EVA)
    _add_former_member_cases(cases)
    _change_rules(cases, "folkmoot/5", ADA, BEN, CYD)
    _add_program_cases(cases)
    return cases.vector(
        "A council under `folkmoot/3`, `folkmoot/4` and `folkmoot/5` (7.6 to 7.8), in which each epoch depends on one rule. `breaks` names the one rule that an operation breaks."
    )


def _request_admission(cases: RuleCases, who: Person, mover: Person, *others: Person) -> None:
    request = cases.request(cases.invite(mover), who)
    motion = cases.move(mover, {"kind": "admit", "request": request}, (request,))
    for other in others:
        cases.assent(other, motion)


def _add_assent_cases(cases: RuleCases) -> None:
    # The withdrawal of this motion is applied first, although it is deeper in the log than the assent.
    motion = cases.move(ADA, office_effect("Baker"))
    cases.write(BEN, "motion.assent", {"motion": motion}, [motion])
    cases.write(ADA, "motion.withdraw", {"assent": motion}, [motion, cases.write(ADA, "merge", {}, [motion])])
    cases.decide(office_effect("Cook"), CYD, ADA)
    assert _list_kinds(cases.epoch()) == ["office"]
    for name, choices in (("Smith", ["no"]), ("Driver", ["no", "yes"])):  # only a later vote allows the assent again
        ballot, motion = cases.open(effect=office_effect(name)), cases.move(ADA, office_effect(name))
        vote = cases.cast(BEN, ballot, choices[0])
        for choice in choices[1:]:
            cases.cast(BEN, ballot, choice, revision=1, replaces=vote)
        cases.decide(office_effect("Cook"), ADA, CYD)
        cases.epoch()
        cases.say(BEN, "motion.assent", {"motion": motion}, deps=(motion,))
        assert _list_kinds(cases.epoch()) == ["office"] * (len(choices) - 1)
    motion = cases.move(ADA, office_effect("Miller"))
    for _ in range(2):  # neither has the other in its past, so the second one is ignored
        cases.write(ADA, "motion.assent", {"motion": motion}, [motion])


def _add_admission_cases(cases: RuleCases) -> None:
    ballot = cases.open()
    _request_admission(cases, DAN, ADA, BEN)
    _request_admission(cases, EVA, ADA, BEN)  # two of three, because Dan does not count yet
    assert _list_kinds(cases.epoch()) == ["admit", "admit"]
    cases.write(DAN, "ballot.withdraw", {"ballot": ballot}, [ballot], breaks="10.1: the ballot does not ask its author")
    request = cases.request(cases.invite(ADA), Person("Fay"))
    ballot = cases.open(deps=[request], effect={"kind": "admit", "request": request})
    cases.count(ballot, [cases.cast(who, ballot, "no" if who is CYD else "yes") for who in (ADA, BEN, CYD)])
    assert _list_kinds(cases.epoch()) == ["decision"]  # adopted, but below the threshold of admissions


def _admit_again(cases: RuleCases, who: Person, device: int) -> bytes:
    """Admit a former member with a new device, and return her new membership."""
    invitation = cases.invite(ADA)
    request = cases.draft(
        invitation.seed, "council.request", who.enrolment(invitation.id, device), deps=(invitation.id,)
    )
    cases.insert(request)
    motion = cases.move(ADA, {"kind": "admit", "request": request.operation.id}, (request.operation.id,))
    for other in (BEN, CYD):
        cases.assent(other, motion)
    assert _list_kinds(cases.epoch()) == ["admit"]
    return request.operation.id


def _add_former_member_cases(cases: RuleCases) -> None:
    ballot, proposal = cases.open(), cases.proposal(EVA)
    first = cases.cast(EVA, ballot, "no")
    casts = [first, cases.cast(EVA, ballot, "no", revision=1, replaces=first)]
    cases.leave(EVA)
    cases.move(EVA, office_effect("Tailor"))  # neither this nor the withdrawal is in the state
    cases.say(EVA, "proposal.withdraw", {"proposal": proposal}, (proposal,))
    cases.epoch()
    meanwhile, request = cases.open(), _admit_again(cases, EVA, 1)
    vote = {"ballot": ballot, "revision": 0, "choice": "yes"}  # The vote of the later membership counts.
    casts += [cases.say(EVA, "ballot.cast", vote, (ballot,), device=1), *(cases.cast(who, ballot, "yes") for who in (ADA, BEN))]  # fmt: skip
    cases.close(cases.teller, ballot, people=[request], breaks="7.7: someone who returned is said to have joined")
    cases.count(ballot, casts)
    motion = cases.decide({"kind": "remove", "membership": request}, ADA, BEN, CYD)
    assert _list_kinds(cases.epoch()) == ["decision"]  # three of five: the member counts as not agreeing
    cases.assent(DAN, motion)
    assert _list_kinds(cases.epoch()) == ["remove"]
    third = _admit_again(cases, EVA, 2)
    cases.close(cases.teller, meanwhile, people=[third], breaks="7.7: it is not the first membership after the opening")
    cases.decide({"kind": "remove", "membership": third}, ADA, BEN, CYD, DAN)
    cases.epoch()
    rival = cases.open(effect=office_effect("Cook", cases.membership(BEN)))
    cases.decide(office_effect("Cook", cases.membership(ADA)), ADA, BEN, DAN)
    dan = cases.membership(DAN)
    cases.leave(DAN)
    cases.epoch()
    cases.count(rival, [cases.cast(who, rival, "yes") for who in (ADA, BEN, CYD)], people=[dan])
    assert _list_kinds(cases.epoch()) == ["office"]  # three votes are more than the two supporters who are left


def _add_program_cases(cases: RuleCases) -> None:
    for field in ("grant", "possession"):
        cases.say(
            BEN, "program.enrol", {**cases.prove_device(BEN, seed("program"), ["comment.write"]), field: _BAD_SIGNATURE}
        )
    cases.say(BEN, "program.enrol", cases.prove_device(BEN, seed("another program"), ["comment.write"]))
    assert _list_kinds(cases.epoch()) == ["enrol-program"]


# --- folkmoot/group/1 -----------------------------------------------------------------------------


def group_rules_vector() -> dict[str, Any]:
    """Return the test vector of a group whose members choose people (7.9), with the answers that are refused."""
    cases = RuleCases(charter=small_charter(rules=["folkmoot/5", GROUP_RULES]))
    choice = choose(cases, ADA, BEN)
    body, contents = sign_acceptance(cases, choice, BEN).operation.body, sign_acceptance(cases, choice, BEN).contents
    by_teller = cases.write(cases.teller, "council.choose", {"person": BEN.key}, breaks="5: signed by a teller")
    invitation = cases.invite(ADA).id
    two_deps = tuple(sorted((choice, invitation)))
    for breaks, envelope in {
        "another person was chosen": sign_acceptance(cases, choice, CYD),
        "its author is not the device": sign_acceptance(cases, choice, BEN, author=CYD),
        "the grant is not valid": sign_acceptance(cases, choice, BEN, grant=_BAD_SIGNATURE),
        "the proof of possession is not valid": sign_acceptance(cases, choice, BEN, possession=_BAD_SIGNATURE),
        "the node's proof is not valid": sign_acceptance(cases, choice, BEN, node=BEN.node, node_possession=_BAD_SIGNATURE),
        "a node without its proof": sign_acceptance(cases, choice, BEN, node=BEN.node),
        "the body has an unknown field": sign_acceptance(cases, choice, BEN, more=1),
        "the choice has no effect": sign_acceptance(cases, by_teller, BEN),
        "the dep is an invitation": sign_acceptance(cases, invitation, BEN),
        "the deps are more than the choice": cases.draft(BEN.device_seed(), "council.accept", dict(body), contents=contents, deps=two_deps),
    }.items():  # fmt: skip
        cases.refuse(f"4, standing for `council.accept`: {breaks}", envelope)
    cases.insert(sign_acceptance(cases, choice, BEN))
    assert _list_kinds(cases.epoch()) == ["admit"]
    cases.insert(sign_acceptance(cases, choose(cases, ADA, CYD), CYD))
    cases.decide(office_effect("Cook"), ADA, BEN)
    assert _list_kinds(cases.epoch()) == ["office"]  # two members admit Cyd only by a motion
    return cases.vector(
        "A group whose members choose people (7.9). `breaks` names the one rule that an operation breaks."
    )
