"""Build the vector of certificates that a lying sole teller, or someone without a key, has made."""

from dataclasses import replace as replace_fields
from random import Random
from typing import Any, Final

from msgspec.structs import replace

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import SECRET_RULES
from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.council.voting.certificate import Certificate
from folkmoot_protocol.council.voting.certificate_format import convert_tuples
from folkmoot_protocol.council.voting.decision_record import decision_message, encode_decision_record, read_decision
from folkmoot_protocol.ids import digest
from folkmoot_protocol.keys import DECISION_DOMAIN, ENROLMENT_DOMAIN, sign
from folkmoot_protocol.log.operation import Content, decode_envelope
from folkmoot_protocol.tellers.ballot_close import compute_close_value
from folkmoot_protocol.tellers.secret_votes import encode_secret_choice, get_choice_format
from folkmoot_protocol.tellers.votes_hidden_until_close import compute_commitment
from tests.attacks.councils import membership
from tests.support.assemblies.small_assemblies import DOV, MINUTE, AssemblyCouncil
from tests.support.councils.secret_ballots import SecretCouncil
from tests.support.councils.small_councils import Person, World, default_rules, seed
from tests.vectors.council_histories import cast_in_ballot
from tests.vectors.door_cases import DOOR_RULES, SIX, DoorCases, found_with_four_voters
from tests.vectors.door_certificates import certify_ballot
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, EVA, MAJORITY
from tests.vectors.stated_certificates import StatedCertificates

__all__ = ["forged_certificates_vector"]

_CHOICES: Final = ((ADA, "yes"), (BEN, "yes"), (CYD, "no"), (DAN, "no"), (EVA, "no"))
_DEVICE: Final = "certificate-device"
_INVENTED: Final = bytes(32)
"""A membership that the council never had."""


@default_rules(DOOR_RULES)
def forged_certificates_vector() -> dict[str, Any]:
    """Return the files that a reader refuses, and those that it accepts with the `doubts` of chapter 12."""
    files = StatedCertificates()
    for add in (
        _add_false_owners,
        _add_votes_that_no_log_has,
        _add_unasked_voters,
        _add_hidden_votes,
        _add_proxies,
        _add_opened_votes,
    ):
        add(files)
    return files.describe("Certificates in which a sole teller lies, or that were edited, with the `doubts` to report")


def _sign_result(world: World, true: Certificate, **changed: Any) -> dict[str, Any]:
    """Return the `record` and `signatures` of a result with these fields changed, which the sole teller signs."""
    record = encode(true.fields() | changed)
    signature = sign(world.teller.seed, DECISION_DOMAIN, decision_message(record, true.round))
    return {"record": record, "signatures": [(world.teller.key, signature)]}


def _count_only(world: World, true: Certificate, counted: dict[bytes, bytes], **evidence: Any) -> Certificate:
    """Let the teller sign a result for the same list of votes. counted: a voter -> the vote that counts for her."""
    fields = true.fields()
    ballot = world.council.ballot_box.ballots[fields["ballot"]]
    instance, value = ballot.current, fields["value"]
    casts = [replace_fields(ballot.cast(cast), voter=voter) for voter, cast in sorted(counted.items())]
    facts = (instance.closes_of(value), instance.outcome(value), casts)
    record = encode_decision_record(ballot.terms(instance, value), 0, value, *facts)
    return replace(true, **_sign_result(world, true, **read_decision(record)), **evidence)


def _list_other_votes(world: World, true: Certificate, *lists: list[bytes], **evidence: Any) -> Certificate:
    """Let the teller sign the same result for another close. lists: those of its part `casts`."""
    body = decode_envelope(true.closes[0]).operation.body
    close = world.draft(
        world.teller.seed, "teller.close", body, contents=(Content(b"", encode([*map(sorted, lists)])),)
    )
    signed = _sign_result(world, true, value=compute_close_value([close.operation.id]))
    return replace(true, **signed, closes=[close.encode()], **evidence)


def _move_devices(world: World, true: Certificate, devices: dict[bytes, list[bytes]], **result: Any) -> Certificate:
    """Let the teller sign a result for a roll on which these members have other devices. result: other changes."""
    roll = [(*row[:3], sorted(devices.get(row[0], row[3])), *row[4:]) for row in true.roll]
    signed = _sign_result(world, true, roll=digest(encode(convert_tuples(roll))), **result)
    return replace(true, **signed, roll=roll)


def _get_id(envelope: bytes) -> bytes:
    return decode_envelope(envelope).operation.id


def _add_false_owners(files: StatedCertificates) -> None:
    cases = DoorCases.found(BEN, CYD, DAN, EVA)
    ballot, member = cases.open(), cases.membership
    cases.say(EVA, "device.enrol", cases.prove_device(EVA, EVA.device_seed(1)))
    cases.epoch()
    casts = {who.name: cases.cast(who, ballot, choice) for who, choice in _CHOICES[:4]}
    casts["Eva"] = cases.say(EVA, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "no"}, (ballot,), device=1)
    cases.count(ballot, list(casts.values()))
    true = certify_ballot(cases, ballot)
    files.accept("2 yes and 3 no, one of them from a phone that was enrolled later", true, 5, [], doubts={})

    def count(*voters: Person, **evidence: Any) -> Certificate:
        return _count_only(cases, true, {member(who): casts[who.name] for who in voters}, **evidence)

    def claim(device: bytes) -> tuple[bytes, bytes, bytes]:
        grant = sign(ADA.seed, ENROLMENT_DOMAIN, enrolment_message(member(ADA), ADA.key, device))
        body = {"membership": member(ADA), "device": device, "grant": grant, "possession": bytes(64)}
        return device, member(ADA), cases.draft(ADA.device_seed(), "device.enrol", body).encode()

    without_eva = (ADA, BEN, CYD, DAN)
    files.accept("`devices` omits a voter's phone", count(*without_eva, devices=[]), 4, [], doubts={"unowned": 1})
    ungranted = replace(true, devices=[(EVA.device(1), member(EVA), None)])
    files.accept("a phone without its grant", ungranted, 5, [], doubts={"ungranted": 1})
    files.refuse("a phone claimed without its consent", count(*without_eva, devices=[claim(EVA.device(1))]), _DEVICE)
    body = cases.prove_device(EVA, EVA.device_seed(1)) | {"grant": bytes(64)}
    self_made = (EVA.device(1), member(EVA), cases.draft(EVA.device_seed(1), "device.enrol", body).encode())
    files.refuse("a phone whose grant its member did not sign", replace(true, devices=[self_made]), _DEVICE)
    stolen = sorted([*true.devices, claim(CYD.device()), claim(DAN.device())])
    files.refuse("phones on the roll that another member claims", count(ADA, BEN, EVA, devices=stolen), _DEVICE)
    stolen = sorted([*true.devices, *((who.device(), _INVENTED, None) for who in (CYD, DAN))])
    invented = count(ADA, BEN, EVA, devices=stolen, back=[(_INVENTED, bytes([1]) * 32)])
    files.refuse("phones on the roll that `back` gives to an invented membership", invented, _DEVICE)
    counted = {max(map(member, (ADA, CYD, DAN))): casts["Ada"], member(BEN): casts["Ben"], member(EVA): casts["Eva"]}
    merged = _count_only(cases, true, counted, back=[(member(DAN), member(CYD)), (member(ADA), member(CYD))])
    files.refuse("`back` says that three members on the roll are one person", merged, "certificate-back")
    first_no = min((CYD, DAN), key=lambda who: casts[who.name])
    one_row = _move_devices(
        cases,
        count(ADA, BEN, first_no, EVA),
        {member(CYD): [], member(DAN): [], member(first_no): [CYD.device(), DAN.device()]},
    )
    files.accept("a roll that gives one member the phones of two", one_row, 4, [], doubts={"merged": 1})
    files.refuse("a row of `devices` twice", replace(true, devices=true.devices * 2), _DEVICE)
    files.refuse("a vote twice", replace(true, casts=[true.casts[0], *true.casts]), "certificate-order")
    files.refuse("votes out of order", replace(true, casts=true.casts[::-1]), "certificate-order")


def _add_votes_that_no_log_has(files: StatedCertificates) -> None:
    """Add files in which the teller lists an operation that no node would have given an effect."""
    cases = DoorCases.found(BEN, CYD)
    ballot = cases.open()
    cases.vote(ballot, "yes", "no", "no")
    true = certify_ballot(cases, ballot)
    vote = {"ballot": ballot, "revision": 0, "choice": "no"}
    for_another = {**vote, "for": _INVENTED}
    committed = {**vote, "commitment": bytes(32)}
    stranger = seed("a stranger")
    for why, author, kind, body, rule in (
        ("a vote for someone else outside an assembly", stranger, "proxy.cast", for_another, "certificate-cast"),
        ("an open vote with a commitment", stranger, "ballot.cast", committed, "cast-open"),
        ("a member's open vote with a commitment", BEN.device_seed(), "ballot.cast", committed, "cast-open"),
    ):
        casts = sorted([*true.casts, cases.draft(author, kind, body).encode()], key=_get_id)
        files.refuse(why, _list_other_votes(cases, true, [*map(_get_id, casts)], [], casts=casts), rule)
    shared = _move_devices(cases, true, {cases.membership(BEN): [BEN.device(), CYD.device()]})
    files.refuse("a roll on which several members have one device", shared, _DEVICE)


def _add_unasked_voters(files: StatedCertificates) -> None:
    cases = DoorCases.found(BEN, CYD, DAN, EVA)
    ballot, eva = cases.open(), cases.membership(EVA)
    cases.say(EVA, "device.enrol", cases.prove_device(EVA, EVA.device_seed(1)))
    cases.epoch()
    casts = [cases.cast(who, ballot, choice) for who, choice in _CHOICES[:4]]
    casts.append(cases.say(EVA, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "no"}, (ballot,), device=1))
    cases.leave(EVA)
    cases.epoch()
    cases.count(ballot, casts, people=[eva])
    left = certify_ballot(cases, ballot)
    files.accept("a member who voted with a new phone, and left", left, 4, [], doubts={"unasked": 1})
    unreported = _list_other_votes(cases, left, casts, [])
    files.refuse("`voters` lacks a member whom no close reports as gone", unreported, "certificate-recount")

    cases = found_with_four_voters()
    cases.founder = CYD  # who opens the ballot, since Ada has no vote
    ballot = cases.open()
    cases.vote(ballot, "no", "no", "yes", "yes", "no")
    shareless = certify_ballot(cases, ballot)
    files.accept("votes of two members who have 0 shares", shareless, 3, [0], doubts={"unasked": 2})


def _add_hidden_votes(files: StatedCertificates) -> None:
    salt = bytes(16)
    for about, false_openings in (
        ("two hidden votes that the teller opens with a false salt", [[bytes([1]) * 16, "no"]] * 2),
        ("two hidden votes that the teller lists, and does not open", []),
    ):
        cases = DoorCases.found(*SIX[1:5])
        ballot = cases.open(hidden=True)
        casts = [
            cases.cast(who, ballot, None, parts=[encode([])], boxes=0, commitment=compute_commitment(salt, choice))
            for who, choice in _CHOICES
        ]
        openings = [[salt, "yes"], [salt, "yes"], [salt, "no"], *false_openings]
        cases.count(ballot, casts, openings=[[cast, *opening] for cast, opening in zip(casts, openings, strict=False)])
        files.accept(about, certify_ballot(cases, ballot), 3, [0], doubts={"unopened": 2})


def _add_proxies(files: StatedCertificates) -> None:
    hall = AssemblyCouncil(version=DOOR_RULES)
    world, call = hall.world, hall.call(("Shall we?", "ordinary", None, None, False))
    hall.reach(call)
    ballot, dov = hall.open(call, 0), hall.member(DOV)
    keys = DOV.enrolment(dov, 1)
    del keys["person"]
    world.say(DOV, "device.enrol", {"membership": dov, **keys})
    world.epoch()
    appointment = {"call": call, "to": hall.member(CYD), "revision": 0}
    give = world.say(DOV, "proxy.give", appointment, (call,), device=1)
    own = {hall.member(who): cast_in_ballot(world, ballot, who, choice) for who, choice in _CHOICES[:3]}
    world.say(CYD, "proxy.cast", {"ballot": ballot, "for": dov, "revision": 0, "choice": "no"}, (ballot, give))
    hall.wait(10 * MINUTE)
    true = certify_ballot(world, ballot)
    files.accept("2 yes and 2 no, one by a proxy who was appointed from a new phone", true, 4, [], doubts={})
    without = _count_only(world, true, own, devices=[])
    files.accept("`devices` omits the phone that appointed a proxy", without, 3, [0], doubts={"unowned": 2})
    assembly = replace(true.assembly, gives=[])
    unappointed = _list_other_votes(world, without, [*map(_get_id, true.casts)], [], [], assembly=assembly)
    files.accept("the teller lists a proxy's vote, and not its appointment", unappointed, 3, [0], doubts={"unowned": 1})
    twice = replace(true, assembly=replace(true.assembly, gives=true.assembly.gives * 2))
    files.refuse("an appointment twice", twice, "certificate-order")


def _add_opened_votes(files: StatedCertificates) -> None:
    lane = SecretCouncil(
        "Ben", "Cyd", "Dov", profile="1", rules=[DOOR_RULES, SECRET_RULES], chance=Random("forged").randrange
    )
    ballot = lane.open(MAJORITY)
    lane.vote(ballot, lane.people[1], "no")
    lane.run(3600)
    true = certify_ballot(lane.world, ballot.id)
    files.accept("a secret ballot that opened no votes", true, 1, None, doubts={})
    ben, cyd = lane.people[1:3]
    exchanged = {membership(lane.world, ben): [cyd.device()], membership(lane.world, cyd): [ben.device()]}
    invalid = _move_devices(lane.world, true, exchanged, voted=0, counted=digest(encode([])))
    files.accept("a roll by which the proof of a secret vote is not valid", invalid, 0, None, doubts={"unopened": 1})
    invented = [encode_secret_choice(*get_choice_format(ballot.body.question), "yes")]
    files.refuse("`votes` without a digest in the record", replace(true, votes=invented), "certificate-votes")
