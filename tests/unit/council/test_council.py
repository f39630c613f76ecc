from collections.abc import Callable
from typing import Any

import pytest

from folkmoot_protocol.council.council import Council, Heads
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.operation_outcomes import (
    InsertedOperation,
    KnownOperation,
    OperationAdded,
    RefusedOperation,
    WaitingOperation,
)
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.ids import OperationId
from folkmoot_protocol.keys import derive_public_key, sign
from folkmoot_protocol.log.operation import MAX_DEPS, Content, Draft, Envelope
from tests.attacks.councils import copy_council, found_with_members, leave, membership
from tests.support.councils.operation_delivery import comparable_state
from tests.support.councils.small_councils import (
    Person,
    Teller,
    World,
    attachment,
    broken_rule,
    default_rules,
    seed,
    small_charter,
)
from tests.support.harness.table_tests import for_each_row

ADA = Person("Ada")


def _fields(envelope: Envelope) -> dict[str, Any]:
    operation = envelope.operation
    return {field: getattr(operation, field) for field in operation.__struct_fields__}


# --- insertion --------------------------------------------------------------------------------


def test_operation_is_inserted_only_once() -> None:
    world = World()
    envelope = world.draft(ADA.device_seed(), "merge", {})
    outcome = world.insert(envelope)
    assert outcome == InsertedOperation(1, 0, True, (OperationAdded(envelope.operation.id, "merge", None),))
    assert world.insert(envelope) == KnownOperation()


def test_invalid_operations_do_not_enter_the_log() -> None:
    world, (_, ben) = found_with_members("Ben")
    envelope = world.draft(ben.device_seed(), "merge", {})
    fields = _fields(envelope)

    def changed(**changes: Any) -> Envelope:
        return Envelope(type(envelope.operation)(**{**fields, "id": seed("id"), **changes}), ())

    assert broken_rule(world.insert(changed(council=seed("other")))) == "council"
    absent = (OperationId(seed("a")), OperationId(seed("b")))
    assert world.insert(changed(deps=(absent[0], *fields["deps"], absent[1]))) == WaitingOperation(absent)
    assert broken_rule(world.insert(changed(signature=bytes(64)))) == "signature"
    assert broken_rule(world.insert(changed(author=derive_public_key(seed("stranger"))))) == "signature"
    draft = Draft(world.council.id, ben.device(), 9, envelope.operation.deps, 0, "merge", {})
    assert broken_rule(world.insert(draft.signed(ben.device_seed()))) == "depth"
    stranger = world.draft(seed("stranger"), "merge", {})
    outcome = world.insert(stranger)
    assert isinstance(outcome, RefusedOperation)
    assert outcome.refusal.rule == "standing"
    assert "epoch 1" in outcome.refusal.message
    early = world.draft(ben.device_seed(), "merge", {}, deps=(world.council.id,))
    assert broken_rule(world.insert(early)) == "standing"  # it builds on the log before Ben's admission


def test_a_signature_checked_elsewhere_is_not_checked_again() -> None:
    world = World()
    good = world.draft(ADA.device_seed(), "merge", {})
    fields = {**_fields(good), "signature": sign(seed("x"), b"", b"")}
    unsigned = Envelope(type(good.operation)(**fields), ())
    assert broken_rule(world.insert(unsigned)) == "signature"
    assert isinstance(world.council.insert(unsigned, verified=True), InsertedOperation)


def test_unknown_kinds_are_stored_and_change_nothing() -> None:
    world = World()
    digest = world.council.digest()
    id = world.say(ADA, "garden.plan", {"beds": [1, 2, {"deep": True}]})
    assert id in world.council
    assert id not in world.council.without_effect
    assert world.council.digest() == digest
    assert world.council.heads() == [id]


def test_operation_with_an_invalid_body_is_stored_without_effect() -> None:
    world = World()
    id = world.say(ADA, "motion.assent", {"motion": 5})
    assert world.council.without_effect[id].rule == "body"


# --- without effect ---------------------------------------------------------------------------

NOTHING = seed("nothing")
Maker = Callable[[World, bytes, bytes], tuple[str, dict[str, Any], tuple[bytes, ...]]]


@for_each_row(
    ("make", "rule"),
    [
        (lambda w, p, m: ("motion.assent", {"motion": NOTHING}, ()), "deps"),
        (lambda w, p, m: ("motion.assent", {"motion": p}, (p,)), "assent"),
        (lambda w, p, m: ("motion.withdraw", {"assent": NOTHING}, ()), "deps"),
        (lambda w, p, m: ("council.uninvite", {"invitation": NOTHING}, ()), "deps"),
        (lambda w, p, m: ("replacement.sign", {"offer": NOTHING, "signature": bytes(64)}, ()), "deps"),
        (lambda w, p, m: ("motion.move", {"effect": {"kind": "admit", "request": NOTHING}}, ()), "motion-request"),
        (lambda w, p, m: ("motion.move", {"effect": {"kind": "admit", "request": m}}, (m,)), "motion-request"),
        (
            lambda w, p, m: ("motion.move", {"effect": {"kind": "erase", "operation": NOTHING, "attachment": 0}}, ()),
            "motion-erase",
        ),
        (
            lambda w, p, m: ("motion.move", {"effect": {"kind": "adopt", "proposal": p, "version": NOTHING}}, ()),
            "motion-version",
        ),
        (
            lambda w, p, m: ("motion.move", {"effect": {"kind": "adopt", "proposal": m, "version": p}}, (p,)),
            "motion-version",
        ),
        (lambda w, p, m: ("proposal.amend", {"proposal": p, "replaces": NOTHING, "text": 0}, (p,)), "amend"),
        (lambda w, p, m: ("proposal.amend", {"proposal": m, "replaces": p, "text": 0}, (p,)), "amend"),
        (lambda w, p, m: ("proposal.amend", {"proposal": p, "replaces": m, "text": 0}, (m,)), "amend"),
        (lambda w, p, m: ("proposal.withdraw", {"proposal": p}, (p,)), "withdraw"),
        (lambda w, p, m: ("proposal.withdraw", {"proposal": NOTHING}, ()), "withdraw"),
        (lambda w, p, m: ("comment.write", {"on": NOTHING, "text": 0}, ()), "comment"),
        (lambda w, p, m: ("talk.erase", {"operation": p, "attachments": [0]}, (p,)), "erase"),
        (lambda w, p, m: ("talk.erase", {"operation": NOTHING, "attachments": [0]}, ()), "erase"),
    ],
)
def test_an_operation_without_effect_has_a_reason(make: Maker, rule: str) -> None:
    world, (ada, ben) = found_with_members("Ben")
    proposal = world.proposal(ada)
    motion = world.move(ada, {"kind": "remove", "membership": membership(world, ben)})
    kind, body, needs = make(world, proposal, motion)
    digest = world.council.digest()
    heads = world.council.heads()
    # The operation builds only on `needs`, so that nothing else is among its deps.
    envelope = world.draft(
        ben.device_seed(),
        kind,
        body,
        deps=needs or (world.council.branch.links[-1].operation,),
        contents=(attachment("x"),),
    )
    outcome = world.insert(envelope)
    assert isinstance(outcome, InsertedOperation)
    refusal = world.council.without_effect[envelope.operation.id]
    assert refusal.rule == rule
    assert outcome.events == (OperationAdded(envelope.operation.id, kind, refusal),)
    assert world.council.digest() == digest
    assert set(heads) <= {*world.council.heads(), *needs}


# --- drafts -----------------------------------------------------------------------------------


def test_a_draft_builds_on_all_heads() -> None:
    world, (ada, ben) = found_with_members("Ben")
    epoch = world.council.heads()[0]
    one = world.say(ada, "merge", {}, deps=(epoch,))
    two = world.say(ben, "merge", {}, deps=(epoch,))
    heads = world.council.draft()
    assert isinstance(heads, Heads)
    assert heads.deps == tuple(sorted([one, two]))
    assert heads.depth == 1 + max(world.council.dag.depth[world.council.dag.rows[dep]] for dep in heads.deps)
    assert heads.epoch == 1
    needing = world.council.draft((world.council.id,))
    assert isinstance(needing, Heads)
    assert set(needing.deps) == {one, two, world.council.id}


def test_a_draft_cannot_depend_on_missing_operations() -> None:
    assert broken_rule(World().council.draft((NOTHING,))) == "unknown-operation"


@pytest.mark.slow
def test_many_deep_heads_do_not_delay_the_council() -> None:
    """A member writes seventy long chains of operations on an old epoch. New drafts still build on the latest one."""
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    early = world.council.branch.links[1].operation  # Ben is a member, Cyd is not
    for _ in range(MAX_DEPS + 6):
        tip = early
        for _ in range(10):
            tip = world.say(ben, "merge", {}, deps=(tip,))
    deepest = world.council.heads()[:MAX_DEPS]
    assert all(world.council.dag.epoch[world.council.dag.rows[head]] == 1 for head in deepest)
    heads = world.council.draft()
    assert isinstance(heads, Heads)
    assert heads.epoch == 2
    assert world.say(cyd, "member.absent", {}) in world.council
    record = world.epoch()
    assert isinstance(record, ComposedEpoch)
    assert [effect["kind"] for effect in record.effects] == ["absent"]
    # Merges join the heads until they all fit into the deps of one operation.
    for _ in range(3):
        world.say(ada, "merge", {})
    assert len(world.council.heads()) == 1


# --- read access ------------------------------------------------------------------------------


def test_reading_rights_depend_on_the_charter() -> None:
    world, (ada, ben) = found_with_members("Ben")
    for node in (ada.node, ben.node, world.teller.node):
        assert world.council.entitled(node)
    assert not world.council.entitled(Person("Eve").node)
    leave(world, ben)
    assert world.council.entitled(ben.node)
    assert world.epoch() is not None
    assert not world.council.entitled(ben.node)


def test_anyone_may_read_a_public_council() -> None:
    assert World(charter=small_charter(visibility="public")).council.entitled(Person("Eve").node)


def test_founder_can_found_a_council_without_a_node() -> None:
    body = World().said[0].operation.body
    plain = {field: value for field, value in body.items() if not field.startswith("node")}
    draft = Draft(b"", ADA.device(), 0, (), 0, "council.found", plain)
    council = Council.found(draft.signed(ADA.device_seed()))
    assert isinstance(council, Council)
    assert council.head.entitled() == {Teller("hall").node}


# --- authors ----------------------------------------------------------------------------------


def test_the_author_of_an_operation_is_found() -> None:
    world, (ada, ben) = found_with_members("Ben")
    by_member = world.say(ben, "merge", {})
    request = world.request(world.invite(ada), Person("Cyd"))
    by_teller = world.draft(world.teller.seed, "merge", {})
    world.insert(by_teller)
    assert world.council.membership_of(world.council.id) == membership(world, ada)
    assert world.council.membership_of(by_member) == membership(world, ben)
    assert world.council.membership_of(request) == request  # Cyd's future membership
    assert world.council.membership_of(by_teller.operation.id) is None
    assert world.council.membership_of(NOTHING) is None


# --- what tellers agree on --------------------------------------------------------------------


def test_only_a_correct_record_of_the_next_epoch_is_accepted() -> None:
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    aside = world.say(ada, "member.absent", {}, deps=(world.council.id,))
    world.say(cyd, "member.absent", {})
    record = world.council.compose()
    assert isinstance(record, ComposedEpoch)
    assert world.council.follows(record.data) == record
    assert world.council.read_record(record.data).basis == record.basis
    assert world.council.follows(b"\x80") is None
    elsewhere = copy_council(world, world.said[:-1])
    assert elsewhere.follows(record.data) is None  # this copy lacks an operation of the basis
    stale = world.council.compose([aside])
    assert isinstance(stale, ComposedEpoch)
    assert world.council.follows(stale.data) is None  # a basis without the last epoch
    assert isinstance(world.insert(world.teller.seal(world.council, record)), InsertedOperation)
    assert world.council.follows(record.data) is None  # the next epoch has a higher number
    world.say(ben, "member.absent", {})
    following = world.council.compose()
    assert isinstance(following, ComposedEpoch)
    for forged in (following.data.replace(b"absent", b"return"), following.data.replace(world.council.id, NOTHING)):
        assert forged != following.data
        assert world.council.follows(forged) is None


# --- the state --------------------------------------------------------------------------------


@default_rules("folkmoot/1")
def test_digest_changes_with_every_operation_except_a_merge() -> None:
    world, (ada, ben) = found_with_members("Ben")
    seen = {world.council.digest()}

    def assert_digest_changed() -> None:
        assert world.council.digest() not in seen
        seen.add(world.council.digest())

    proposal = world.proposal(ada)
    assert_digest_changed()
    world.say(ben, "comment.write", {"on": proposal, "text": 0}, (proposal,), texts=("yes",))
    assert_digest_changed()
    motion = world.move(ada, {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,))
    assert_digest_changed()
    assent = world.assent(ben, motion)
    assert_digest_changed()
    world.say(ben, "motion.withdraw", {"assent": assent}, (assent,))
    assert_digest_changed()
    world.assent(ben, motion)
    assert_digest_changed()
    assert world.epoch() is not None
    assert_digest_changed()
    invitation = world.invite(ada)
    assert_digest_changed()
    world.request(invitation, Person("Cyd"))
    assert_digest_changed()
    world.say(ada, "council.uninvite", {"invitation": invitation.id}, (invitation.id,))
    assert_digest_changed()
    world.say(ben, "member.absent", {})
    assert_digest_changed()
    world.say(ada, "talk.erase", {"operation": proposal, "attachments": [0]}, (proposal,))
    assert_digest_changed()
    world.say(ada, "proposal.withdraw", {"proposal": proposal}, (proposal,))
    assert_digest_changed()
    before = world.council.digest()
    world.say(ada, "merge", {})
    assert world.council.digest() == before


def test_missing_attachments_do_not_change_the_state() -> None:
    world, (ada, _ben) = found_with_members("Ben")
    world.proposal(ada)
    bare = [Envelope(e.operation, tuple(_drop_if_salted(content) for content in e.contents)) for e in world.said]
    assert comparable_state(copy_council(world, bare)) == comparable_state(world.council)


def _drop_if_salted(content: Content | None) -> Content | None:
    return content if content is not None and not content.salt else None


def test_refusal_message_is_a_sentence() -> None:
    outcome = World().council.draft((NOTHING,))
    assert isinstance(outcome, Refusal)
    assert str(outcome).endswith(".")
