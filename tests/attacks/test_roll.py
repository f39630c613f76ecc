"""Tests: one person has one vote. Keys cannot be shared, removals are fair, and a council with very few members decides
little.
"""

import pytest

from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.operations.kinds import enrolment_message, node_message
from folkmoot_protocol.council.operations.members import revocation_message
from folkmoot_protocol.council.rules import Rules
from folkmoot_protocol.keys import (
    ENROLMENT_DOMAIN,
    NODE_DOMAIN,
    POSSESSION_DOMAIN,
    REVOCATION_DOMAIN,
    derive_public_key,
    sign,
)
from tests.support.councils.roll_changes import enrol, rekey, sign_due_changes, sign_lapse
from tests.support.councils.small_councils import Person, Teller, attachment, broken_rule, seed

from .councils import found_with_members, leave, membership, new_tellers, remove, revoke

# --- keys -------------------------------------------------------------------------------------


def test_a_device_is_enrolled_under_one_membership_only() -> None:
    world, (_ada, ben, cyd) = found_with_members("Ben", "Cyd")
    enrol(world, ben, cyd.device_seed())
    assert sign_due_changes(world) == []
    leave(world, cyd)
    assert sign_due_changes(world) == ["leave"]
    enrol(world, ben, cyd.device_seed())  # The key stays blocked after Cyd has left.
    enrol(world, ben, world.teller.seed)  # A teller's key is blocked too.
    assert sign_due_changes(world) == []


def test_a_key_renewal_needs_new_and_proven_keys() -> None:
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    message = enrolment_message(membership(world, cyd), ben.key, Person("Cyd", 1).device())
    bens = {
        **rekey(world, cyd, Person("Cyd", 1)),
        "person": ben.key,
        "grant": sign(ben.seed, ENROLMENT_DOMAIN, message),
        "possession": sign(Person("Cyd", 1).device_seed(), POSSESSION_DOMAIN, message),
    }
    world.assent(ben, world.move(ada, bens))
    assert sign_lapse(world) == "the new keys are in use already, or were"
    unproven = {**rekey(world, cyd, Person("Cyd", 1)), "possession": bytes(64)}
    world.assent(ben, world.move(ada, unproven))
    assert sign_lapse(world) == "the new keys are not proven"
    stale = {**rekey(world, cyd, Person("Cyd", 1)), "replaces": ben.key}
    world.assent(ben, world.move(ada, stale))
    assert sign_lapse(world) == "the membership does not have the key that was to be replaced"


def test_a_key_renewal_revokes_all_old_devices_and_keeps_the_membership() -> None:
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    enrol(world, cyd, cyd.device_seed(1))
    assert sign_due_changes(world) == ["enrol-device"]
    who = membership(world, cyd)
    fresh = Person("Cyd", 1)
    motion = world.move(ada, rekey(world, cyd, fresh))
    world.assent(cyd, motion)  # A thief with Cyd's device is not counted, since the motion concerns Cyd.
    assert world.council.count(world.council.pending().motions[motion]).of == 2
    world.assent(ben, motion)
    assert sign_due_changes(world) == ["rekey"]
    member = world.council.head.members[who]
    assert (member.person, member.devices) == (fresh.key, frozenset({fresh.device()}))
    for n in range(2):
        assert broken_rule(world.insert(world.draft(cyd.device_seed(n), "merge", {}))) == "standing"
    assert world.say(fresh, "merge", {}) in world.council
    # Signatures by the old person key are no longer valid.
    enrol(world, ben, ben.device_seed(1))
    body_grant = sign(cyd.seed, ENROLMENT_DOMAIN, enrolment_message(who, cyd.key, cyd.device(2)))
    body = {"membership": who, "device": cyd.device(2), "grant": body_grant}
    possession = sign(cyd.device_seed(2), POSSESSION_DOMAIN, enrolment_message(who, cyd.key, cyd.device(2)))
    world.say(ben, "device.enrol", {**body, "possession": possession})
    assert sign_due_changes(world) == ["enrol-device"]


def test_a_device_revoked_together_with_its_enrolment_is_not_enrolled(rules: Rules) -> None:
    """A device is registered and revoked before the tellers sign either, and must not be registered later."""
    world, (ada, ben) = found_with_members("Ben")
    enrol(world, ben, ben.device_seed(1))
    revoke(world, ben, 1)
    assert sign_due_changes(world) == (["enrol-device", "revoke-device"] if rules.decisions_in_sequence else [])
    assert ben.device(1) not in world.council.head.members[membership(world, ben)].devices
    world.say(ada, "member.absent", {})
    assert sign_due_changes(world) == ["absent"]
    # The device stays revoked if the enrolment is written again later.
    enrol(world, ben, ben.device_seed(1))
    assert sign_due_changes(world) == []
    enrol(world, ben, ben.device_seed(2))
    assert sign_due_changes(world) == ["enrol-device"]


def test_a_member_cannot_revoke_the_device_of_another() -> None:
    world, (ada, ben) = found_with_members("Ben")
    device = ben.device(1)
    body = {"membership": membership(world, ben), "device": device, "grant": bytes(64)}
    world.say(ada, "device.revoke", body)
    # Ada signs for herself, with Ben's next device: this bars the device only from her own membership.
    grant = sign(ada.seed, REVOCATION_DOMAIN, revocation_message(world.council.id, membership(world, ada), device))
    world.say(ada, "device.revoke", {**body, "membership": membership(world, ada), "grant": grant})
    enrol(world, ben, ben.device_seed(1))
    assert sign_due_changes(world) == ["enrol-device"]


def test_a_member_can_leave_and_revoke_her_device_at_once(rules: Rules) -> None:
    world, (_ada, ben) = found_with_members("Ben")
    leave(world, ben)
    revoke(world, ben)
    # In sequence, the device has already ended with the membership (7.6).
    assert sign_due_changes(world) == (["leave"] if rules.decisions_in_sequence else ["revoke-device", "leave"])
    assert not isinstance(world.insert(world.draft(ben.device_seed(), "member.absent", {})), InsertedOperation)
    assert len(world.council.head.members) == 1


def test_a_members_device_key_cannot_become_a_teller_key() -> None:
    world, (ada, ben) = found_with_members("Ben")

    class Twin(Teller):
        @property
        def seed(self) -> bytes:
            return ben.device_seed()

    effect = new_tellers(world.council, Twin("twin"))
    assert broken_rule(world.council.compose_replacement(effect)) == "tellers"
    world.assent(ben, world.move(ada, effect.data() | {"kind": "tellers"}))
    assert sign_lapse(world) == "a teller's key is a member's device"


def test_devices_and_nodes_beyond_the_charters_limits_are_not_enrolled() -> None:
    world, (ada, _ben) = found_with_members("Ben", limits={"devices": 2, "nodes": 2})
    for n in range(1, 4):
        enrol(world, ada, ada.device_seed(n))
    who = membership(world, ada)
    for n in range(4):
        secret = seed("node of Ada", n)
        possession = sign(secret, NODE_DOMAIN, node_message(who, derive_public_key(secret)))
        world.say(ada, "node.enrol", {"node": derive_public_key(secret), "possession": possession, "addresses": []})
    record = world.epoch()
    assert record is not None
    assert [effect["kind"] for effect in record.effects] == ["enrol-device", "enrol-node"]
    member = world.council.head.members[who]
    assert (len(member.devices), len(member.nodes)) == (2, 2)


def test_a_teller_key_cannot_vote_or_propose() -> None:
    world, (ada, ben) = found_with_members("Ben")
    motion = remove(world, ben, ada)
    for kind, body in (
        ("motion.assent", {"motion": motion}),
        ("motion.move", {"effect": {"kind": "remove", "membership": membership(world, ada)}}),
        ("proposal.open", {"title": 0, "text": 0}),
        ("member.leave", {"grant": bytes(64)}),
    ):
        envelope = world.draft(world.teller.seed, kind, body, (motion,), contents=(attachment("x"),))
        assert isinstance(world.insert(envelope), InsertedOperation)
        assert world.council.without_effect[envelope.operation.id].rule == "voice"


# --- removal ----------------------------------------------------------------------------------


def test_a_member_cannot_agree_to_her_own_removal(rules: Rules) -> None:
    world, (ada, ben, cyd, dov) = found_with_members("Ben", "Cyd", "Dov")
    motion = remove(world, dov, ada)
    world.assent(dov, motion)  # Her assent does not count.
    count = world.council.count(world.council.pending().motions[motion])
    assert (set(count.yes), count.met) == ({membership(world, ada)}, False)
    # Under all rules but the first, more than half of all four have to agree (7.7).
    assert (count.of, count.needed) == ((4, 3) if rules.minimum_of_all_members else (3, 2))
    world.assent(ben, motion)
    if rules.minimum_of_all_members:
        assert sign_due_changes(world) == []
        world.assent(cyd, motion)
    assert sign_due_changes(world) == ["remove"]
    assert membership(world, cyd) in world.council.head.members


def test_a_motion_cannot_remove_two_members() -> None:
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    both = [membership(world, ben), membership(world, cyd)]
    for effect in (
        {"kind": "remove", "membership": both},
        {"kind": "remove", "memberships": both},
        {"kind": "remove", "membership": both[0], "and": {"kind": "remove", "membership": both[1]}},
        [{"kind": "remove", "membership": one} for one in both],
    ):
        envelope = world.draft(ada.device_seed(), "motion.move", {"effect": effect})
        assert isinstance(world.insert(envelope), InsertedOperation)
        assert world.council.without_effect[envelope.operation.id].rule == "body"
        assert envelope.operation.id not in world.council.motions


def test_two_members_who_remove_each_other_do_not_empty_the_council(rules: Rules) -> None:
    world, (ada, ben) = found_with_members("Ben")
    remove(world, ben, ada)
    remove(world, ada, ben)
    record = world.epoch()
    if rules.minimum_of_all_members:  # One of two is not more than half (7.7).
        assert record is None
        return
    assert record is not None
    assert [effect["kind"] for effect in record.effects] == ["remove", "lapse"]
    assert record.effects[1]["why"] == "nobody would be left"
    assert len(world.council.head.members) == 1


def test_operations_after_a_members_removal_are_not_kept() -> None:
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    before = world.say(cyd, "proposal.open", {"title": 0, "text": 1}, texts=("a", "b"))
    old = tuple(world.council.heads())
    remove(world, cyd, ada, ben)
    assert world.epoch() is not None
    size, digest = len(world.council), world.council.digest()
    for _ in range(10):
        outcome = world.insert(world.draft(cyd.device_seed(), "merge", {}, deps=old))
        assert isinstance(outcome, InsertedOperation)
        assert not outcome.kept
    assert (len(world.council), world.council.digest()) == (size, digest)
    assert before in world.council.discussion.proposals  # what she wrote as a member stays
    assert broken_rule(world.insert(world.draft(cyd.device_seed(), "merge", {}))) == "standing"


def test_a_readmitted_member_has_a_new_membership() -> None:
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    first = membership(world, cyd)
    remove(world, cyd, ada, ben)
    assert sign_due_changes(world) == ["remove"]
    back = Person("Cyd", 1)  # another device; the person's key may be the same
    second = world.admit(back, ada, ben)
    assert second != first
    assert broken_rule(world.insert(world.draft(cyd.device_seed(), "merge", {}))) == "standing"
    assert world.say(back, "merge", {}) in world.council


# --- forming ----------------------------------------------------------------------------------


def test_a_forming_council_postpones_most_decisions(rules: Rules) -> None:
    world, (ada, ben) = found_with_members("Ben", size={"min": 3})
    assert world.council.head.forming
    proposal = world.proposal(ada)
    charter = {"kind": "charter", "charter": world.council.charter.data(), "replaces": world.council.charter.digest()}
    waiting = [
        world.move(ada, charter),
        world.move(ada, {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,)),
        world.move(ada, {"kind": "erase", "operation": proposal, "attachment": 0}, (proposal,)),
        world.move(ada, {"kind": "remove", "membership": membership(world, ben)}),
        world.move(ada, rekey(world, ben, Person("Ben", 1))),
    ]
    for motion in waiting:
        world.assent(ben, motion)
    world.say(ben, "member.absent", {})
    assert sign_due_changes(world) == []
    # While a council forms, only members' own devices, new tellers and admissions take effect.
    enrol(world, ben, ben.device_seed(1))
    assert sign_due_changes(world) == ["enrol-device"]
    revoke(world, ben, 1)
    assert sign_due_changes(world) == ["revoke-device"]
    tellers = new_tellers(world.council, Teller("barn")).data() | {"kind": "tellers"}
    world.assent(ben, world.move(ada, tellers))
    assert sign_due_changes(world) == ["tellers"]
    world.tellers = (Teller("barn"),)
    before = world.council.head.number
    world.admit(Person("Cyd"), ada, ben)
    world.epoch()
    # With three members, the motions with two assents are decided, and Ben's absence takes effect.
    kinds = [effect["kind"] for link in world.council.branch.links[before + 1 :] for effect in link.effects]
    assert kinds[:2] == ["admit", "absent"]
    if (
        rules.decisions_in_sequence
    ):  # They are checked by ascending id, and an adoption ends the assents to erase (7.11).
        assert sorted(kinds[2:]) == (["adopt", "charter"] if waiting[1] < waiting[2] else ["charter", "erase", "lapse"])
    else:
        assert kinds[2:] == ["erase", "lapse", "charter"]
    assert not world.council.head.forming


def test_a_council_below_its_minimum_size_is_forming_again() -> None:
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd", size={"min": 3})
    leave(world, cyd)
    assert sign_due_changes(world) == ["leave"]
    assert world.council.head.forming
    remove(world, ben, ada)
    assert sign_due_changes(world) == []
    leave(world, ben)
    assert sign_due_changes(world) == ["leave"]
    assert len(world.council.head.members) == 1


@pytest.mark.slow
@pytest.mark.parametrize("who", ["Ben", "Cyd"])
def test_absent_members_are_counted_once_they_assent(who: str, rules: Rules) -> None:
    world, people = found_with_members("Ben", "Cyd", "Dov", "Eva")
    ada, _ben, cyd, dov, eva = people
    for person in (cyd, dov, eva):
        world.say(person, "member.absent", {})
    assert sign_due_changes(world) == ["absent"] * 3
    effect = {"kind": "charter", "charter": world.council.charter.data(), "replaces": world.council.charter.digest()}
    motion = world.move(ada, effect)
    count = world.council.count(world.council.pending().motions[motion])
    assert (len(count.yes), count.of, count.needed) == ((1, 5, 3) if rules.minimum_of_all_members else (1, 2, 2))
    world.assent(Person(who), motion)
    count = world.council.count(world.council.pending().motions[motion])
    if rules.minimum_of_all_members:  # More than half of all five have to agree, whether or not they are away (7.7).
        assert (len(count.yes), count.of, count.needed, count.met) == (2, 5, 3, False)
        world.assent(eva, motion)
        assert sign_due_changes(world) == ["charter"]
        return
    assert (len(count.yes), count.of, count.needed) == ((2, 2, 2) if who == "Ben" else (2, 3, 2))
    assert count.met
    world.say(dov, "member.return", {})
    assert sign_due_changes(world) == ["return", "charter"]
