"""Build the test vector in which each operation breaks one rule of chapter 4, 7.1 or 7.3, or depends on one."""

from collections.abc import Sequence
from typing import Any

from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.charter import GROUP_RULES
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.operation_outcomes import InsertedOperation, RivalEpoch, WaitingOperation
from folkmoot_protocol.log.operation import Draft, Envelope
from tests.attacks.councils import new_tellers
from tests.support.councils.small_councils import Person, Teller, seed, small_charter
from tests.vectors.chosen_people import choose, sign_acceptance
from tests.vectors.rule_cases import ADA, BEN, CYD, DAN, EVA, RuleCases, office_effect

__all__ = ["record_rules_vector"]

_ALL = (ADA, BEN, CYD, DAN)


class _RecordCases(RuleCases):
    """A council that receives epochs which were put together by hand."""

    def compose(self) -> dict[str, Any]:
        """Return the fields of the record that is due."""
        record = self.council.compose()
        assert record is not None
        fields: dict[str, Any] = decode(record.data, 1 << 17)
        return fields

    def enter(self, shows: str, envelope: Envelope) -> None:
        """Insert a valid `council.epoch` that depends on the rule `shows`."""
        assert isinstance(self.insert(envelope), InsertedOperation), shows
        self.base = self.show(shows, envelope.operation.id)

    def compose_replacement(self, teller: Teller) -> dict[str, Any]:
        """Return the fields of the record by which the members make this teller the only one."""
        record = self.council.compose_replacement(new_tellers(self.council, teller))
        assert isinstance(record, ComposedEpoch)
        fields: dict[str, Any] = decode(record.data, 1 << 17)
        return fields


def record_rules_vector() -> dict[str, Any]:
    """Return the test vector of a council that receives operations without standing, false epochs and replacements."""
    cases = _RecordCases(charter=small_charter(rules=["folkmoot/1", GROUP_RULES]))
    cases.gather(BEN, CYD, DAN)
    for add_cases in (
        _add_log_cases,
        _forms,
        _add_copy_cases,
        _add_former_teller_cases,
        _add_late_accept_cases,
        _add_replacement_cases,
        _add_empty_roll_cases,
    ):
        add_cases(cases)
    return cases.vector(
        "Operations without standing, epochs whose record or signatures are not well formed, rivals, and replacements of the tellers (chapters 4, 7.1, 7.3 and 7.5)."
    )


def _add_log_cases(cases: _RecordCases) -> None:
    founding = dict(cases.said[0].operation.body)
    cases.write(ADA, "council.found", founding, breaks="4, condition 2: `council.found` with deps")
    cases.show("4: a kind that no one knows is inserted", cases.write(BEN, "weather.report", {"rain": True}))
    stranger = cases.draft(seed("stranger"), "weather.report", {})
    cases.refuse("4, standing: a stranger writes a kind that no one knows", stranger)
    deps = tuple(sorted((cases.base, stranger.operation.id)))
    waiting = Draft(cases.council.id, ADA.device(), stranger.operation.depth + 1, deps, cases.clock, "merge", {})
    assert isinstance(cases.insert(waiting.signed(ADA.device_seed())), WaitingOperation)
    cases.broken[cases.received[-1].operation.id] = "4, condition 3: one of its deps is not in the log"
    both = tuple(sorted((cases.council.id, cases.base)))
    cases.show("4: the epoch of an operation is the greatest of its deps", cases.say(DAN, "merge", {}, deps=both))
    shallow = Draft(cases.council.id, ADA.device(), 1, both, cases.clock, "merge", {})
    cases.refuse("4, condition 3: its depth follows from the lower dep", shallow.signed(ADA.device_seed()))
    invitation, choice = cases.invite(ADA), choose(cases, ADA, EVA)
    by_invitation = cases.draft(invitation.seed, "council.accept", EVA.enrolment(invitation.id), deps=(invitation.id,))
    cases.refuse("4, standing for `council.accept`: signed with the key of an invitation", by_invitation)
    accepted = sign_acceptance(cases, choice, EVA)
    for kind in ("council.request", "merge"):
        other = cases.draft(EVA.device_seed(), kind, dict(accepted.operation.body), deps=(choice,))
        cases.refuse(f"4, standing: someone who was chosen writes `{kind}`", other)
    request = cases.draft(EVA.device_seed(), "council.request", EVA.enrolment(choice), deps=(choice,))
    cases.refuse("4, standing for `council.request`: the dep is a choice", request)
    cases.insert(accepted)
    cases.expect("7.9: under `folkmoot/1`, an answer admits no one")


def _forms(cases: _RecordCases) -> None:
    cases.decide(office_effect("Cook"), ADA, BEN, CYD)
    record = cases.compose()
    invalid: Any
    for breaks, invalid in {
        "the record is no map": list(record.values()),
        "`previous` is text": {**record, "previous": record["previous"].hex()},
        "`effects` is no array": {**record, "effects": record["effects"][0]},
        "an effect is no map": {**record, "effects": ["office"]},
        "`basis` is no array": {**record, "basis": record["basis"][0]},
        "`basis` is empty": {**record, "basis": []},
        "`basis` has text": {**record, "basis": [one.hex() for one in record["basis"]]},
        "the record lacks a field": {name: value for name, value in record.items() if name != "roll"},
    }.items():
        cases.refuse(f"7: {breaks}", cases.publish(invalid, like=record))
    valid = cases.sign_epoch_record(record)
    (pair,) = valid["signatures"]
    last = b"\xff" * 32
    for breaks, invalid in {
        "the signatures are no map": [0, [pair]],
        "the round is `false`": cases.sign_epoch_record(record, round=False),
        "the round is negative": cases.sign_epoch_record(record, round=-1),
        "the round is 2^32": cases.sign_epoch_record(record, round=1 << 32),
        "the list of signatures is no array": {"round": 0, "signatures": {"0": pair}},
        "a signature is no array": {"round": 0, "signatures": [pair, last]},
        "a signature has a third element": {"round": 0, "signatures": [[*pair, b""]]},
        "a signature is text": {"round": 0, "signatures": [pair, [last, "s" * 64]]},
        "a stranger's signature is there twice": {"round": 0, "signatures": [pair, *[[last, bytes(64)]] * 2]},
    }.items():
        cases.refuse(f"7: {breaks}", cases.publish(record, invalid))
    cases.refuse("7: the record is an attachment", cases.publish(record, salt=bytes(16)))
    cases.refuse("4, standing: a stranger publishes a valid epoch", cases.publish(record, author=seed("stranger")))
    cases.refuse(
        "7.3: the members signed another effect", cases.publish(record, cases.sign_epoch_record(record, *_ALL))
    )
    signed = cases.sign_epoch_record(record, cases.teller, Teller("stranger"), round=(1 << 32) - 1)
    signed["signatures"].append([last, bytes(64)])
    cases.enter(
        "7: a member publishes it, in the last round, with signatures that are ignored", cases.publish(record, signed)
    )


def _add_copy_cases(cases: _RecordCases) -> None:
    rival = cases.compose_replacement(Teller("rival"))
    cases.decide(office_effect("Baker"), ADA, BEN, CYD)
    record = cases.compose()
    cases.epoch()
    more = {**record, "basis": sorted([*record["basis"], cases.council.id])}
    cases.refuse("7: a copy of an epoch whose deps are more than the basis", cases.publish(record, like=more))
    elsewhere = {**record, "previous": seed("another epoch")}
    cases.refuse("7.1: another record of an epoch, with another `previous`", cases.publish(elsewhere))
    cases.refuse(
        "7.1: another record of an epoch, signed by too few members",
        cases.publish(rival, cases.sign_epoch_record(rival, ADA, BEN)),
    )
    envelope = cases.publish(rival, cases.sign_epoch_record(rival, ADA, BEN, CYD))
    assert isinstance(cases.insert(envelope), RivalEpoch)
    cases.broken[envelope.operation.id] = "7.1: another record of an epoch, signed by enough members"
    cases.enter("7: a copy of an epoch is the same epoch", cases.publish(record))


def _add_former_teller_cases(cases: _RecordCases) -> None:
    hall, three = cases.teller, tuple(map(Teller, ("barn", "mill", "forge")))
    cases.decide(cases.appoint("3-absence", *three), *_ALL)
    record = cases.compose()
    cases.refuse(
        "7.1, condition 3: the new tellers signed", cases.publish(record, cases.sign_epoch_record(record, *three))
    )
    cases.epoch()
    cases.tellers, ballot = three, cases.open()
    accepts = [cases.accept(teller, ballot) for teller in three[:2]]
    cases.replace_tellers("1", (hall,), *_ALL)
    cases.show("7.5: a former teller who accepted a promised ballot has standing", cases.write(three[0], "merge", {}))
    cases.refuse("7.5: a former teller who did not accept the promised ballot", cases.draft(three[2].seed, "merge", {}))
    cases.send(three[0], "prevote", cases.council.head.digest, [], "10.3: a former teller votes on an epoch", value=b"")
    cases.say(BEN, "device.enrol", cases.prove_device(BEN, three[0].seed))
    cases.say(BEN, "device.enrol", cases.prove_device(BEN, three[2].seed))
    record = cases.compose()
    cases.refuse(
        "7.5: former tellers signed the epoch", cases.publish(record, cases.sign_epoch_record(record, *three[:2]))
    )
    cases.expect("7.5: only the key of a former teller whose term runs stays in use", "enrol-device")
    cases.write(three[0], "merge", {}, accepts)
    cases.replace_without_tellers(Teller("well"), ADA, BEN, CYD)
    cases.refuse("7.5: a former teller after the members replaced the tellers", cases.draft(three[0].seed, "merge", {}))


def _add_late_accept_cases(cases: _RecordCases) -> None:
    former, ballot = cases.teller, cases.open()
    cases.count(ballot, [])
    cases.epoch()
    cases.accept(former, ballot)
    cases.replace_tellers("1", (Teller("loft"),), *_ALL)
    cases.refuse(
        "7.5: a former teller who accepted a ballot after its certificate", cases.draft(former.seed, "merge", {})
    )
    former, ballot = cases.teller, cases.open()
    cases.decide(cases.appoint("1", Teller("yard")), *_ALL)
    record = cases.compose()
    cases.accept(former, ballot)
    cases.enter("7.5: the basis need not have every operation", cases.publish(record))
    cases.tellers = (Teller("yard"),)
    cases.refuse("7.5: a former teller whose accept was not absorbed", cases.draft(former.seed, "merge", {}))


def _add_replacement_cases(cases: _RecordCases) -> None:
    cases.say(DAN, "member.absent", {})
    cases.say(CYD, "device.enrol", cases.prove_device(CYD, Person("Old phone").device_seed()))
    cases.revoke(CYD, Person("Old phone").device())
    cases.epoch()
    cases.decide(office_effect("Smith"), ADA, BEN)
    shed = Teller("shed")
    record = cases.compose_replacement(shed)
    (effect,) = record["effects"]

    def refuse(breaks: str, invalid: dict[str, Any], signers: Sequence[Person] = _ALL) -> None:
        cases.refuse(f"7.3: {breaks}", cases.publish(invalid, cases.sign_epoch_record(invalid, *signers)))

    def change(**fields: Any) -> dict[str, Any]:
        return {**record, "effects": [{**effect, **fields}]}

    refuse("two of three who are present signed, but absent members count", record, (ADA, BEN))
    refuse("the third signature is by a stranger", record, (ADA, BEN, EVA))
    refuse("the third signature is by a revoked device", record, (ADA, BEN, Person("Old phone")))
    refuse("it replaces other tellers than the present ones", change(replaces=bytes(32)))
    refuse("the new teller is not proven", change(tellers=[shed.keys(bytes(32))]))
    refuse("the effect has a field too many", change(reason=cases.base))
    refuse("the effect is not well formed", change(tellers=[]))
    refuse("the effect is of another kind", change(kind="office"))
    refuse("`by` names others", change(by="tellers"))
    refuse("the record changes the roll", {**record, "roll": bytes(32)})
    refuse("the basis does not reach the latest epoch", {**record, "basis": [cases.council.id]})
    cases.enter(
        "7.3: `round` is ignored", cases.publish(record, cases.sign_epoch_record(record, ADA, BEN, DAN, round=5))
    )
    cases.tellers = (shed,)
    cases.expect("7.3: a replacement absorbs nothing", "office")


def _add_empty_roll_cases(cases: _RecordCases) -> None:
    for who in _ALL:
        cases.leave(who)
    cases.expect("7.2: the last member can leave", *["leave"] * 4)
    record = cases.compose_replacement(Teller("inn"))
    unsigned = cases.publish(record, {"round": 0, "signatures": []}, author=cases.teller.seed)
    cases.refuse("7.3: no one signed, and no one is on the roll", unsigned)
