from dataclasses import replace
from typing import Any

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import MAX_CHARTER
from folkmoot_protocol.council.epoch.effects import predict_lapse
from folkmoot_protocol.council.epoch.motions import MAX_MOTIONS
from folkmoot_protocol.council.epoch.record import ComposedEpoch, Decision, EpochState
from folkmoot_protocol.council.epoch.transition import MAX_ACTS, MAX_DECISIONS, compose_epoch
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.council.operations.kinds import (
    Admit,
    CharterChange,
    Effect,
    Remove,
    enrolment_message,
    node_message,
)
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, NODE_DOMAIN, POSSESSION_DOMAIN, derive_public_key, sign
from tests.attacks.councils import found_with_members, leave, membership, new_tellers, remove, revoke
from tests.support.councils.roll_changes import enrol, sign_due_changes, sign_lapse
from tests.support.councils.small_councils import Person, Teller, World, broken_rule, default_rules, seed, small_charter


def list_node(world: World, who: Person, n: int, *addresses: str, **more: Any) -> bytes:
    """Register a node of a member in the council, and return the node's key.

    n: the number of the node.
    addresses: the addresses at which it can be reached.
    more: other arguments of `World.say`.
    """
    secret = seed("a node", who.name, n)
    possession = sign(secret, NODE_DOMAIN, node_message(membership(world, who), derive_public_key(secret)))
    body = {"node": derive_public_key(secret), "possession": possession, "addresses": list(addresses)}
    world.say(who, "node.enrol", body, **more)
    return derive_public_key(secret)


def get_nodes(world: World, who: Person) -> dict[bytes, tuple[str, ...]]:
    """Return the keys of the member's nodes with their addresses."""
    return {key: listing.addresses for key, listing in world.council.head.members[membership(world, who)].nodes.items()}


# --- acts -------------------------------------------------------------------------------------


def test_nodes_are_enrolled_moved_and_revoked() -> None:
    world, (ada, _ben) = found_with_members("Ben")
    home = ada.node
    node = list_node(world, ada, 1, "/ip4/10.0.0.1/tcp/1")
    assert sign_due_changes(world) == ["enrol-node"]
    assert get_nodes(world, ada) == {home: (), node: ("/ip4/10.0.0.1/tcp/1",)}
    list_node(world, ada, 1, "/ip4/10.0.0.2/tcp/1")
    assert sign_due_changes(world) == ["enrol-node"]
    assert get_nodes(world, ada)[node] == ("/ip4/10.0.0.2/tcp/1",)
    world.say(ada, "node.revoke", {"node": node})
    world.say(ada, "node.revoke", {"node": node})
    assert sign_due_changes(world) == ["revoke-node"]
    assert get_nodes(world, ada) == {home: ()}


def test_a_node_without_proof_is_not_listed() -> None:
    world, (ada, _ben) = found_with_members("Ben")
    world.say(ada, "node.enrol", {"node": seed("node"), "possession": bytes(64), "addresses": []})
    assert sign_due_changes(world) == []


def test_changes_to_a_members_nodes_apply_in_the_order_they_were_signed() -> None:
    """If the tellers sign several changes at once, a node that was registered and then revoked is revoked, and its last
    addresses count.
    """
    for n in range(8):  # Each run gives the operations other ids.
        world, (ada, _ben) = found_with_members("Ben")
        world.clock += n
        gone = list_node(world, ada, 1)
        world.say(ada, "node.revoke", {"node": gone})
        moved = list_node(world, ada, 2, "/ip4/10.0.0.1/tcp/1")
        list_node(world, ada, 2, "/ip4/10.0.0.2/tcp/1")
        assert sign_due_changes(world) == ["enrol-node", "revoke-node", "enrol-node", "enrol-node"]
        assert get_nodes(world, ada) == {ada.node: (), moved: ("/ip4/10.0.0.2/tcp/1",)}


def test_absence_and_return_apply_in_the_order_in_which_they_were_signed() -> None:
    for n in range(8):
        world, (ada, _ben) = found_with_members("Ben")
        world.clock += n
        world.say(ada, "member.absent", {})
        world.say(ada, "member.return", {})
        assert sign_due_changes(world) == ["absent", "return"]
        world.say(ada, "member.absent", {})
        world.say(ada, "member.absent", {})
        assert sign_due_changes(world) == ["absent"]
        world.say(ada, "member.return", {})
        world.say(ada, "member.absent", {})
        assert sign_due_changes(world) == ["return", "absent"]
        assert world.council.head.members[membership(world, ada)].absent


@default_rules("folkmoot/1")
def test_a_revoked_devices_request_in_the_same_epoch_has_no_effect() -> None:
    world, (_ada, ben) = found_with_members("Ben")
    world.say(ben, "member.absent", {})
    list_node(world, ben, 1)
    revoke(world, ben)
    assert sign_due_changes(world) == ["revoke-device"]
    assert not world.council.head.members[membership(world, ben)].absent


def test_unproven_or_late_acts_have_no_effect() -> None:
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    world.say(ben, "member.leave", {"grant": bytes(64)})
    who = membership(world, ben)
    world.say(ben, "device.revoke", {"membership": who, "device": ben.device(), "grant": bytes(64)})
    body = {"membership": who, "device": ben.device(1), "grant": bytes(64), "possession": bytes(64)}
    world.say(ben, "device.enrol", body)
    world.say(ben, "device.enrol", {**body, "membership": seed("nobody")})
    assert sign_due_changes(world) == []
    enrol(world, ben, ben.device_seed(1))
    assert sign_due_changes(world) == ["enrol-device"]
    # The proof of possession is signed with a different key than the enrolled one.
    message = enrolment_message(who, ben.key, ben.device(2))
    grant = sign(ben.seed, ENROLMENT_DOMAIN, message)
    possession = sign(cyd.device_seed(), POSSESSION_DOMAIN, message)
    world.say(ben, "device.enrol", {**body, "device": ben.device(2), "grant": grant, "possession": possession})
    assert sign_due_changes(world) == []
    leave(world, cyd)
    world.say(cyd, "member.absent", {})
    assert sign_due_changes(world) == ["leave"]
    assert ada.key in world.council.head.persons()


@default_rules("folkmoot/1")
def test_more_acts_than_one_epoch_holds_wait_for_the_next() -> None:
    world, (ada, ben) = found_with_members("Ben")
    for n in range(MAX_ACTS + 4):
        list_node(world, ada, 1, f"/ip4/10.0.0.{n}/tcp/1")
    world.say(ben, "member.absent", {})
    assert sign_due_changes(world) == ["enrol-node"] * MAX_ACTS
    assert sign_due_changes(world) == ["enrol-node"] * 4 + ["absent"]
    assert sign_due_changes(world) == []
    assert f"/ip4/10.0.0.{MAX_ACTS + 3}/tcp/1" in str(get_nodes(world, ada))


# --- motions ----------------------------------------------------------------------------------


@default_rules("folkmoot/1")
def test_motions_take_effect_by_class_then_by_assents_then_by_id() -> None:
    world, (ada, ben, cyd, dov) = found_with_members("Ben", "Cyd", "Dov")
    proposals = [world.proposal(ada, str(n)) for n in range(3)]
    motions = [world.move(ada, {"kind": "adopt", "proposal": p, "version": p}, (p,)) for p in proposals]
    for person in (ben, cyd, dov):
        world.assent(person, motions[0])
    for motion in motions[1:]:
        world.assent(ben, motion)
        world.assent(cyd, motion)
    removal = remove(world, dov, ada, ben, cyd)
    record = world.epoch()
    assert record is not None
    reasons = [effect["reason"] for effect in record.effects]
    assert reasons == [removal, motions[0], *sorted(motions[1:])]
    assert record.effects[1]["assents"] == sorted(record.effects[1]["assents"])


@default_rules("folkmoot/1")
def test_more_motions_than_one_epoch_holds_wait_for_the_next() -> None:
    world, (ada, ben) = found_with_members("Ben")
    proposals = [world.proposal(ada, str(n)) for n in range(MAX_MOTIONS + 2)]
    for proposal in proposals:
        motion = world.move(ada, {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,))
        world.assent(ben, motion)
    assert sign_due_changes(world) == ["adopt"] * MAX_MOTIONS
    assert sign_due_changes(world) == ["adopt"] * 2
    assert len(world.council.head.adopted) == MAX_MOTIONS + 2


def decide(world: World, effect: dict[str, Any]) -> None:
    """Let Ada make a motion for this change of the council, and Ben assent to it."""
    world.assent(Person("Ben"), world.move(world.founder, effect))


def charter_change(world: World, **changes: Any) -> dict[str, Any]:
    charter = {**world.council.charter.data(), **changes}
    return {"kind": "charter", "charter": charter, "replaces": world.council.charter.digest()}


def test_an_invalid_charter_change_lapses() -> None:
    world, _ = found_with_members("Ben")
    size = {"min": 1, "max": 1, "reason": "alone"}
    for change, reason in (
        ({"name": " "}, "the new charter is not valid: charter-name"),
        ({"more": 1}, "the new charter is not valid: charter"),
        ({"tellers": "3-absence"}, "the tellers' profile changes with the tellers, not with the charter"),
        ({"size": size}, "the council has more members than the new charter allows"),
        ({"size": {**size, "min": 3, "max": 9}}, "the council has fewer members than the new charter asks for"),
    ):
        decide(world, charter_change(world, **change))
        assert sign_lapse(world) == reason


def test_tellers_are_replaced_with_their_profile() -> None:
    world, (ada, _ben) = found_with_members("Ben")
    three = (Teller("barn"), Teller("mill"), Teller("forge"))
    effect = new_tellers(world.council, *three, profile="3-absence").data() | {"kind": "tellers"}
    decide(world, effect)
    decide(world, {**new_tellers(world.council, Teller("other")).data(), "kind": "tellers"})
    record = world.epoch()
    assert record is not None
    assert [e["kind"] for e in record.effects] == ["tellers", "lapse"]
    assert record.effects[1]["why"] == "the tellers were changed meanwhile"
    assert world.council.charter.tellers == "3-absence"
    assert world.council.charter == small_charter(tellers="3-absence")
    assert {teller.key for teller in world.council.head.tellers} <= {teller.key for teller in (*three, Teller("other"))}
    assert world.council.entitled(world.council.head.tellers[0].node)
    assert ada.node in world.council.head.entitled()


def test_an_invalid_teller_change_lapses() -> None:
    world, _ = found_with_members("Ben")
    barn = new_tellers(world.council, Teller("barn")).data() | {"kind": "tellers"}
    for change, reason in (
        ({"profile": "3-absence"}, "the profile does not fit the number of tellers"),
        ({"profile": "2"}, "the profile does not fit the number of tellers"),
        (
            {"tellers": [{**barn["tellers"][0], "possession": bytes(64)}]},
            "a teller did not prove possession of its key",
        ),
    ):
        decide(world, {**barn, **change})
        assert sign_lapse(world) == reason


def test_a_teller_change_lapses_if_the_charter_would_be_too_long() -> None:
    """The charter is at its maximum length and names the tellers' profile, so a longer profile name does not fit."""
    long = small_charter(template="t" * 40, size={"min": 1, "reason": "r" * 500}).data()
    room = MAX_CHARTER - len(encode(long))
    wide = {**long, "purpose": "\U0001f600" * ((room - 4) // 4)}
    wide["purpose"] += "x" * (MAX_CHARTER - len(encode(wide)))
    world, _ = found_with_members("Ben")
    decide(world, charter_change(world, **wide))
    assert sign_due_changes(world) == ["charter"]
    assert len(world.council.charter.encode()) == MAX_CHARTER
    three = (Teller("barn"), Teller("mill"), Teller("forge"))
    effect = new_tellers(world.council, *three, profile="3-absence")
    decide(world, effect.data() | {"kind": "tellers"})
    assert sign_lapse(world) == "the charter would not be valid: charter"
    assert broken_rule(world.council.compose_replacement(effect)) == "tellers"


# --- certified ballots ------------------------------------------------------------------------


def apply_decisions(world: World, *effects: Effect | None, **changes: Any) -> tuple[EpochState, list[dict[str, Any]]]:
    """Return the council's state and its changes after the teller has applied the results of ballots.

    effects: the change that each ballot makes. changes: fields of the state before.
    """
    head = replace(world.council.head, **changes)
    ballots = {
        seed("ballot", n): (seed("certificate", n), Decision(seed("ballot", n), 1, seed("record", n), effect))
        for n, effect in enumerate(effects)
    }
    record = compose_epoch(head, replace(head, decisions=ballots), world.council.heads())
    assert isinstance(record, ComposedEpoch)
    assert [effect["ballot"] for effect in record.effects] == sorted(ballots)[:MAX_DECISIONS]
    assert record.state.decided == set(sorted(ballots)[:MAX_DECISIONS])
    assert record.state.decisions.keys() == set(sorted(ballots)[MAX_DECISIONS:])
    return record.state, [dict(effect) for effect in record.effects]


def test_a_ballots_decision_takes_effect_like_a_motion() -> None:
    world, (_ada, ben) = found_with_members("Ben")
    state, (effect,) = apply_decisions(world, Remove(membership(world, ben)))
    assert effect == {
        "kind": "remove",
        "membership": membership(world, ben),
        "ballot": seed("ballot", 0),
        "record": seed("record", 0),
        "reason": seed("certificate", 0),
    }
    assert len(state.members) == 1


def test_a_decision_without_effect_is_recorded() -> None:
    world, _ = found_with_members("Ben")
    state, (effect,) = apply_decisions(world, None)
    assert effect["kind"] == "decision"
    assert state.members == world.council.head.members


def test_an_inapplicable_decision_lapses() -> None:
    world, (_ada, ben) = found_with_members("Ben")
    _, (effect,) = apply_decisions(world, Remove(seed("nobody")))
    assert (effect["kind"], effect["why"]) == ("lapse", "the membership had ended already")
    _, (effect,) = apply_decisions(world, None, replaced=2)
    assert effect["why"] == "the members replaced the tellers after it was opened"
    forming = small_charter(size={"min": 9, "max": 24, "reason": "a test"})
    _, (effect,) = apply_decisions(world, Remove(membership(world, ben)), charter=forming)
    assert effect["why"] == "the council is forming"
    _, (effect,) = apply_decisions(world, Admit(seed("nobody")), charter=forming)
    assert effect["why"] == "the request was used already, or is not proven"


def test_more_decisions_than_one_epoch_holds_wait_for_the_next() -> None:
    world, _ = found_with_members("Ben")
    _, effects = apply_decisions(world, *[None] * (MAX_DECISIONS + 2))
    assert len(effects) == MAX_DECISIONS


def test_no_epoch_is_composed_if_nothing_is_due() -> None:
    world, (ada, _ben) = found_with_members("Ben")
    assert world.council.compose() is None
    world.say(ada, "merge", {})
    world.move(ada, charter_change(world, purpose="x"))
    assert world.council.compose() is None
    assert world.epoch() is None


def test_composing_changes_nothing() -> None:
    world, (ada, _ben) = found_with_members("Ben")
    world.say(ada, "member.absent", {})
    before = world.council.digest()
    one = world.council.compose()
    assert isinstance(one, ComposedEpoch)
    assert compose_epoch(world.council.head, world.council.fold.unabsorbed.absorbed(one.basis), one.basis) == one
    assert world.council.digest() == before
    assert isinstance(world.insert(world.teller.seal(world.council, one)), InsertedOperation)


def test_a_teller_composes_the_epoch_that_it_absorbs_only_once() -> None:
    world, (ada, ben) = found_with_members("Ben")
    world.say(ada, "member.absent", {})
    early = world.council.compose()
    world.say(ben, "member.absent", {})
    record = world.council.compose()
    assert record is not None
    assert record != early
    assert world.council.compose() is record
    world.insert(world.teller.seal(world.council, record))
    assert world.council.head is record.state


def test_a_lapsed_decision_has_a_reason() -> None:
    world, (_ada, ben) = found_with_members("Ben")
    assert predict_lapse(world.council.pending(), Remove(membership(world, ben))) is None
    assert predict_lapse(world.council.pending(), Remove(seed("nobody"))) == "the membership had ended already"
    later = charter_change(world, rules=["folkmoot/99"])
    assert predict_lapse(world.council.pending(), CharterChange(later["charter"], later["replaces"])) is None
