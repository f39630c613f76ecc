"""Tests: an epoch (a numbered, signed state of a council) makes exactly the changes that follow from the operations
below it.
"""

from collections.abc import Callable
from dataclasses import replace
from typing import Any

import pytest

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council import charter as charters
from folkmoot_protocol.council.charter import UnknownRules
from folkmoot_protocol.council.council import Council, Heads
from folkmoot_protocol.council.epoch.record import ComposedEpoch, seal_epoch
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_epoch
from folkmoot_protocol.council.membership.roll import Member
from folkmoot_protocol.council.operation_outcomes import (
    EpochEntered,
    InsertedOperation,
    RefusedOperation,
    WaitingOperation,
)
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.log.operation import Content, Draft, Envelope
from tests.support.councils.operation_delivery import comparable_state, deliver
from tests.support.councils.small_councils import Person, Teller, World, broken_rule, build_epoch_operation

from .councils import copy_council, forge_epoch, found_with_members, insert_signed_epoch, remove


def get_due_epoch(world: World) -> ComposedEpoch:
    """Return the epoch (the next numbered state of the council) that its teller should sign now."""
    record = world.council.compose()
    assert isinstance(record, ComposedEpoch)
    return record


def found_with_two_changes() -> tuple[World, list[Person]]:
    """Found a council whose tellers must sign two changes: a motion removes Dov, and Cyd has declared
    herself absent.
    """
    world, people = found_with_members("Ben", "Cyd", "Dov")
    world.say(people[2], "member.absent", {})
    remove(world, people[3], *people[:3])
    assert len(get_due_epoch(world).effects) == 2
    return world, people


# --- reasons ----------------------------------------------------------------------------------


def test_an_epoch_without_any_reason_is_refused() -> None:
    world, _ = found_with_members("Ben")
    before = comparable_state(world.council)
    assert broken_rule(insert_signed_epoch(world, forge_epoch(world, []))) == "epoch-reasons"
    assert comparable_state(world.council) == before


def test_an_admission_without_a_valid_reason_is_refused() -> None:
    """The only teller adds someone to the list of members, for an invented reason, for one that was already used, and
    for none.
    """
    world, _ = found_with_members("Ben")
    head = world.council.head
    eve = Person("Eve")
    member = Member(Membership(bytes(32)), eve.key, head.number + 1, frozenset({eve.device()}))
    stuffed = replace(head, members={**head.members, member.membership: member})
    used = next(effect for effect in world.council.branch.links[1].effects)
    effect = {"kind": "admit", "membership": member.membership, "person": eve.key, "device": eve.device()}
    for reason in ({}, {"reason": bytes(32)}, {"reason": used["reason"], "assents": used["assents"]}):
        assert (
            broken_rule(insert_signed_epoch(world, forge_epoch(world, [{**effect, **reason}], stuffed)))
            == "epoch-reasons"
        )
    assert broken_rule(insert_signed_epoch(world, forge_epoch(world, [], stuffed))) == "epoch-reasons"
    assert world.council.head == head


def test_an_epoch_that_omits_a_reason_is_refused() -> None:
    world, _ = found_with_two_changes()
    complete = get_due_epoch(world)
    for omitted in range(2):
        effects = [dict(effect) for n, effect in enumerate(complete.effects) if n != omitted]
        assert broken_rule(insert_signed_epoch(world, forge_epoch(world, effects, complete.state))) == "epoch-reasons"
        assert broken_rule(insert_signed_epoch(world, forge_epoch(world, effects))) == "epoch-reasons"
    assert isinstance(insert_signed_epoch(world, complete), InsertedOperation)


@pytest.mark.parametrize(
    "change",
    [
        lambda effects: effects.reverse(),
        lambda effects: effects.append(effects[0]),
        lambda effects: effects[0].update(why="because"),
        lambda effects: effects[1].update(assents=effects[1]["assents"][:1]),
        lambda effects: effects[1].update(membership=effects[0]["membership"]),
        lambda effects: effects[0].update(kind="return"),
    ],
)
def test_an_epoch_with_changed_effects_is_refused(change: Callable[[list[dict[str, Any]]], None]) -> None:
    world, _ = found_with_two_changes()
    whole = get_due_epoch(world)
    effects = [dict(effect) for effect in whole.effects]
    change(effects)
    assert broken_rule(insert_signed_epoch(world, forge_epoch(world, effects, whole.state))) == "epoch-reasons"


@pytest.mark.parametrize("field", ["roll", "charter", "tellers", "council", "version", "more"])
def test_a_record_with_a_changed_field_is_refused(field: str) -> None:
    world, _ = found_with_two_changes()
    record = get_due_epoch(world)
    data = decode(record.data, len(record.data))
    data[field] = 2 if field == "version" else bytes(32)
    changed = replace(record, data=encode(data))
    assert broken_rule(insert_signed_epoch(world, changed)) in {"epoch-reasons", "epoch-record"}


def test_an_epoch_with_a_reason_outside_its_basis_is_refused() -> None:
    """An epoch (a signed state of the council) may only apply operations on which it builds. Later ones wait for the
    next epoch.
    """
    world, people = found_with_members("Ben", "Cyd")
    world.say(people[2], "member.absent", {})
    early = get_due_epoch(world)
    world.say(people[1], "member.absent", {})
    whole = get_due_epoch(world)
    effects = [dict(effect) for effect in whole.effects]
    assert (
        broken_rule(insert_signed_epoch(world, forge_epoch(world, effects, whole.state, basis=early.basis)))
        == "epoch-reasons"
    )
    assert isinstance(insert_signed_epoch(world, early), InsertedOperation)
    assert [effect["kind"] for effect in get_due_epoch(world).effects] == ["absent"]


def test_a_lying_teller_can_delay_a_decision_but_not_omit_it() -> None:
    """A teller can ignore the newest operations for a while, but a decision takes effect as soon as a signed state
    builds on it.
    """
    world, people = found_with_members("Ben", "Cyd")
    old = tuple(world.council.heads())
    motion = remove(world, people[2], *people[:2])
    aside = world.say(people[1], "member.absent", {}, deps=old)
    delayed = world.council.compose([aside])
    assert isinstance(delayed, ComposedEpoch)
    assert isinstance(insert_signed_epoch(world, delayed), InsertedOperation)
    assert motion in world.council.pending().motions
    assert [effect["kind"] for effect in get_due_epoch(world).effects] == ["remove"]


# --- position in the log ----------------------------------------------------------------------


def test_an_epoch_that_does_not_follow_the_latest_is_refused() -> None:
    world, _ = found_with_two_changes()
    record = get_due_epoch(world)
    head = world.council.head
    skipped = seal_epoch(replace(head, number=head.number + 1), record.basis, list(record.effects), record.state)
    assert broken_rule(insert_signed_epoch(world, skipped)) == "epoch-previous"
    other = seal_epoch(replace(head, digest=world.council.branch.links[1].digest), record.basis, [], record.state)
    assert broken_rule(insert_signed_epoch(world, other)) == "epoch-previous"


def test_an_epoch_whose_basis_lacks_the_latest_epoch_is_refused() -> None:
    world, (ada, _ben) = found_with_members("Ben")
    aside = world.say(ada, "member.absent", {}, deps=(world.council.id,))
    record = world.council.compose([aside])
    assert isinstance(record, ComposedEpoch)
    assert broken_rule(insert_signed_epoch(world, record)) == "epoch-basis"


def test_an_epoch_whose_basis_differs_from_its_deps_is_refused() -> None:
    world, people = found_with_two_changes()
    record = get_due_epoch(world)
    more = world.say(people[0], "merge", {}, deps=(world.council.id,))
    signatures = [(world.teller.key, sign_epoch(world.teller.seed, record.digest))]
    for deps in ((*record.basis, more), (world.council.id,)):
        envelope = build_epoch_operation(world.council, record, signatures, world.teller.seed, deps)
        assert broken_rule(world.insert(envelope)) == "epoch-basis"
    doubled = seal_epoch(world.council.head, (*record.basis, *record.basis), list(record.effects), record.state)
    envelope = build_epoch_operation(world.council, doubled, signatures, world.teller.seed, record.basis)
    assert broken_rule(world.insert(envelope)) == "epoch-basis"


def test_an_epoch_waits_for_its_missing_dependencies() -> None:
    world, _ = found_with_two_changes()
    count = len(world.said)
    assert isinstance(insert_signed_epoch(world, get_due_epoch(world)), InsertedOperation)
    other = copy_council(world, world.said[: count - 1])
    outcome = other.insert(world.said[-1])
    assert isinstance(outcome, WaitingOperation)
    assert outcome.missing == (world.said[count - 1].operation.id,)
    deliver(other, world.said)
    assert comparable_state(other) == comparable_state(world.council)


def test_an_epoch_restores_dropped_operations_in_its_basis() -> None:
    """After her removal, a member writes an operation that builds on older ones, and the log drops it. The council's
    next signed state builds on it nevertheless, so the log must keep it again.
    """
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    old = tuple(world.council.heads())
    remove(world, cyd, ada, ben)
    assert world.epoch() is not None
    late = world.draft(
        cyd.device_seed(), "proposal.open", {"title": 0, "text": 0}, deps=old, contents=(Content(b"s" * 16, b"t"),)
    )
    outcome = world.insert(late)
    assert isinstance(outcome, InsertedOperation)
    assert not outcome.kept
    assert late.operation.id not in world.council.discussion.proposals
    world.say(ada, "member.absent", {})
    record = world.council.compose([*world.council.heads(), late.operation.id])
    assert isinstance(record, ComposedEpoch)
    forged = forge_epoch(world, [], basis=record.basis)
    before = comparable_state(world.council)
    assert broken_rule(insert_signed_epoch(world, forged)) == "epoch-reasons"
    assert comparable_state(world.council) == before  # a refused epoch leaves nothing behind
    assert isinstance(insert_signed_epoch(world, record), InsertedOperation)
    assert late.operation.id in world.council.discussion.proposals


# --- one record, several operations -----------------------------------------------------------

THREE = (Teller("hall"), Teller("barn"), Teller("mill"))


def wrap_epoch(world: World, record: ComposedEpoch, *authors: bytes) -> list[Envelope]:
    """Return the same epoch (a signed state of the council) in several operations with signatures of different tellers.

    authors: the seeds that sign the operations, one each.
    """
    envelopes = []
    for n, author in enumerate(authors):
        by = [THREE[n % 3], THREE[(n + 1) % 3]]
        signatures = [(teller.key, sign_epoch(teller.seed, record.digest)) for teller in by]
        envelopes.append(build_epoch_operation(world.council, record, signatures, author))
    return envelopes


def test_one_record_in_two_operations_is_one_epoch() -> None:
    world, (ada, ben) = found_with_members("Ben", halls=THREE)
    world.say(ben, "member.absent", {})
    record = get_due_epoch(world)
    envelopes = wrap_epoch(world, record, THREE[0].seed, THREE[1].seed, ada.device_seed())
    first, *others = [world.insert(envelope) for envelope in envelopes]
    assert isinstance(first, InsertedOperation)
    assert any(isinstance(event, EpochEntered) for event in first.events)
    for other in others:
        assert isinstance(other, InsertedOperation)
        assert not any(isinstance(event, EpochEntered) for event in other.events)
        assert other.epoch == record.number
    assert world.council.head.number == record.number
    assert len(world.council.branch.links) == record.number + 1
    # Operations that build on either of the two are in the same epoch.
    for envelope in envelopes:
        operation = world.say(ada, "merge", {}, deps=(envelope.operation.id,))
        assert world.council.dag.epoch[world.council.dag.rows[operation]] == record.number
    # A node that received them in another order has the same council.
    other_way = copy_council(world, [*world.said[:-5], *reversed(world.said[-5:])])
    deliver(other_way, world.said)
    assert comparable_state(other_way) == comparable_state(world.council)


def test_a_second_copy_of_an_epoch_needs_a_quorum_too() -> None:
    world, (ada, ben) = found_with_members("Ben", halls=THREE)
    world.say(ben, "member.absent", {})
    record = get_due_epoch(world)
    good = wrap_epoch(world, record, THREE[0].seed)[0]
    assert isinstance(world.insert(good), InsertedOperation)
    one = [(THREE[0].key, sign_epoch(THREE[0].seed, record.digest))]
    assert (
        broken_rule(world.insert(build_epoch_operation(world.council, record, one, THREE[0].seed)))
        == "epoch-signatures"
    )
    assert (
        broken_rule(world.insert(build_epoch_operation(world.council, record, [], ada.device_seed())))
        == "epoch-signatures"
    )


def test_a_removed_member_cannot_grow_the_log_by_copying_an_old_epoch() -> None:
    """A removed member publishes an old signed state of the council again, in operations that build on what she wrote
    after her removal.
    """
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    world.say(ada, "member.absent", {})
    assert world.epoch() is not None
    carrier = world.said[-1]
    old, body = carrier.operation.deps, carrier.operation.body
    contents = tuple(content for content in carrier.contents if content is not None)
    remove(world, cyd, ben, ada)
    assert world.epoch() is not None
    size = len(world.council)
    junk = [world.draft(cyd.device_seed(), "merge", {}, deps=old) for _ in range(10)]
    for envelope in junk:
        assert isinstance(world.insert(envelope), InsertedOperation)
    deps = tuple({*old, *[envelope.operation.id for envelope in junk]})
    wrapped = world.draft(cyd.device_seed(), "council.epoch", body, deps=deps, contents=contents)
    assert broken_rule(world.insert(wrapped)) == "epoch-basis"
    assert len(world.council) == size
    # Exact copies are valid. However many she makes, at most one is kept: the one with the lowest id.
    copies = [world.draft(cyd.device_seed(), "council.epoch", body, deps=old, contents=contents) for _ in range(12)]
    for envelope in copies:
        assert isinstance(world.insert(envelope), InsertedOperation)
    lowest = min([carrier, *copies], key=lambda envelope: envelope.operation.id).operation.id
    assert world.council.branch.links[carrier.operation.body["number"]].operation == lowest
    kept = [e for e in copies if world.council.dag.is_kept(world.council.dag.rows[e.operation.id])]
    assert [envelope.operation.id for envelope in kept] == ([] if lowest == carrier.operation.id else [lowest])
    backwards = copy_council(world, [])
    deliver(backwards, reversed([*world.said, *copies]))
    assert comparable_state(backwards) == comparable_state(world.council)


def test_the_epoch_that_ends_a_tellers_term_is_kept() -> None:
    """The epoch (the council's signed state) that replaces a teller was published by that teller, and no one has built
    on it yet.
    """
    world, (ada, ben) = found_with_members("Ben")
    barn = Teller("barn")
    effect = {
        "kind": "tellers",
        "profile": "1",
        "tellers": [barn.keys(world.council.id)],
        "replaces": world.council.head.tellers_digest(),
    }
    world.assent(ben, world.move(ada, effect))
    assert world.epoch() is not None
    carrier = world.said[-1].operation.id
    assert world.council.heads() == [carrier]
    heads = world.council.draft()
    assert isinstance(heads, Heads)
    assert heads.epoch == world.council.head.number
    # A member and the former teller each publish a copy. Only the member may still write.
    operation, contents = world.said[-1].operation, tuple(c for c in world.said[-1].contents if c is not None)
    for seed in (ada.device_seed(), world.teller.seed):
        copy = world.draft(seed, operation.kind, operation.body, deps=operation.deps, contents=contents)
        assert isinstance(world.insert(copy), InsertedOperation)
    kept = {id for id in world.council.heads() if id in {envelope.operation.id for envelope in world.said[-3:]}}
    tellers_own = {carrier, world.said[-1].operation.id}
    assert world.said[-2].operation.id in kept
    assert len(kept & tellers_own) == (1 if min(e.operation.id for e in world.said[-3:]) in tellers_own else 0)
    other = copy_council(world, [*world.said[:-3], *reversed(world.said[-3:])])
    assert comparable_state(other) == comparable_state(world.council)


# --- rules that this program does not know ----------------------------------------------------


def add_rules_version(monkeypatch: pytest.MonkeyPatch) -> None:
    """Make this program know one more version of the council's rules, as a newer program would."""
    monkeypatch.setattr(charters, "KNOWN_RULES", charters.KNOWN_RULES | {"folkmoot/99"})


def test_unknown_rules_make_an_epoch_and_its_descendants_wait(monkeypatch: pytest.MonkeyPatch) -> None:
    world, (ada, ben) = found_with_members("Ben")
    count = len(world.said)
    before = copy_council(world)
    effect = {
        "kind": "charter",
        "charter": {**world.council.charter.data(), "rules": ["folkmoot/99"]},
        "replaces": world.council.charter.digest(),
    }
    world.assent(ben, world.move(ada, effect))
    with pytest.raises(UnknownRules, match="folkmoot/99"):
        world.council.compose()
    add_rules_version(monkeypatch)
    assert world.epoch() is not None
    after = world.say(ada, "member.absent", {})
    assert world.epoch() is not None
    monkeypatch.undo()
    # The older program accepts the operations before the decision, and keeps the decision and all later ones waiting.
    outcomes = deliver(before, world.said[count:])
    first, *later = [outcomes[envelope.operation.id] for envelope in world.said[count + 2 :]]
    assert first == WaitingOperation((), "folkmoot/99")
    assert all(isinstance(outcome, WaitingOperation) and outcome.missing for outcome in later)
    assert after not in before
    assert before.head.number == world.council.head.number - 2
    snapshot = snapshot_log(before)
    # However often it is delivered, it keeps waiting, and nothing accumulates.
    for _ in range(3):
        assert before.insert(world.said[count + 2]) == WaitingOperation((), "folkmoot/99")
    assert snapshot_log(before) == snapshot
    # After an update of the program, it continues where it stopped.
    add_rules_version(monkeypatch)
    deliver(before, world.said)
    assert comparable_state(before) == comparable_state(world.council)


def snapshot_log(council: Council) -> dict[str, Any]:
    """Return the part of a council's state that does not depend on the version of the rules."""
    return {"kept": council.dag.kept_rows(), "limbo": set(council.dag.limbo), "heads": council.heads()}


def test_a_motion_for_unknown_rules_does_not_stop_a_council() -> None:
    world, (ada, _ben) = found_with_members("Ben")
    effect = {
        "kind": "charter",
        "charter": {**world.council.charter.data(), "rules": ["folkmoot/99"]},
        "replaces": world.council.charter.digest(),
    }
    world.move(ada, effect)  # One assent of two members is not enough.
    assert world.council.compose() is None
    world.say(ada, "member.absent", {})
    assert world.epoch() is not None


def test_a_council_founded_with_unknown_rules_cannot_be_opened() -> None:
    world, _ = found_with_members()
    operation = world.said[0].operation
    body = {**operation.body, "charter": {**operation.body["charter"], "rules": ["folkmoot/1", "folkmoot/99"]}}
    draft = Draft(b"", operation.author, 0, (), 0, "council.found", body)
    with pytest.raises(UnknownRules, match="folkmoot/99"):
        Council.found(draft.signed(world.founder.device_seed()))


# --- malformed --------------------------------------------------------------------------------


@pytest.mark.parametrize(
    ("parts", "body", "rule"),
    [
        ((b"", b""), {}, "epoch-record"),
        ((b"\x80", None), {}, "epoch-record"),
        ((None, b"\x80"), {}, "epoch-signatures"),
        ((None, None), {"number": 9}, "epoch-record"),
        ((None, None), {"number": 0}, "body"),
        ((None, None), {"record": 2}, "body"),
        ((None, None), {"more": 1}, "body"),
    ],
)
def test_malformed_epochs_are_refused(parts: tuple[bytes | None, ...], body: dict[str, Any], rule: str) -> None:
    world, _ = found_with_two_changes()
    record = get_due_epoch(world)
    signatures = [(world.teller.key, sign_epoch(world.teller.seed, record.digest))]
    good = (record.data, pack_signatures(0, signatures))
    contents = tuple(Content(b"", own if own is not None else usual) for own, usual in zip(parts, good, strict=True))
    fields = {"number": record.number, "record": 0, "signatures": 1, **body}
    envelope = world.draft(world.teller.seed, "council.epoch", fields, deps=record.basis, contents=contents)
    outcome = world.insert(envelope)
    assert isinstance(outcome, RefusedOperation)
    assert outcome.refusal.rule == rule or (rule == "epoch-record" and outcome.refusal.rule == "cbor")


def test_an_epoch_without_its_contents_is_refused() -> None:
    world, _ = found_with_two_changes()
    record = get_due_epoch(world)
    envelope = world.teller.seal(world.council, record)
    bare = Envelope(envelope.operation, (None, None))
    assert broken_rule(world.insert(bare)) == "epoch-parts"
    half = Envelope(envelope.operation, (envelope.contents[0], None))
    assert broken_rule(world.insert(half)) == "epoch-parts"
    assert isinstance(world.insert(envelope), InsertedOperation)
