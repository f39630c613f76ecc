"""Tests of seats: how a council joins another one, which of its claims are accepted, and how it leaves."""

from collections.abc import Callable
from typing import Any

import pytest

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.epoch.record import ComposedEpoch
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_replacement
from folkmoot_protocol.council.membership.roll import SeatStatus
from folkmoot_protocol.council.operation_outcomes import RefusedOperation
from folkmoot_protocol.ids import Membership, digest
from folkmoot_protocol.log.operation import Content
from tests.attacks.councils import copy_council, forge_epoch, new_tellers
from tests.support.councils.operation_delivery import comparable_state
from tests.support.councils.small_councils import Person, Teller, World, broken_rule, build_epoch_operation, seed
from tests.support.federations.federations import (
    VALLEY,
    build_application,
    decide,
    deliver_epochs,
    epochs_from,
    epochs_of,
    found_parent,
    found_test_commune,
    pack_epochs,
    pack_seals,
    roll_bytes,
    seat_council,
    submit_application,
)
from tests.support.harness.table_tests import for_each_row

NOTHING = seed("nothing")


def get_broken_rule(world: World, operation: bytes) -> str:
    """Return the rule by which an operation in the log has no effect."""
    return world.council.without_effect[operation].rule


def list_due_effects(world: World) -> list[str]:
    """Return the kinds of the changes that the council's teller would sign now."""
    record = world.council.compose()
    return [] if record is None else [effect["kind"] for effect in record.effects]


def make_seated_child(*, halls: int = 1, visibility: str = "seats") -> tuple[World, World, list[Person], bytes]:
    """Return a parent council, its child council, the child's members, and the id of the child's membership.

    halls: how many tellers the child has. visibility: what the parent's charter says its members can see of each other.
    """
    parent = found_parent(visibility=visibility)
    child, people = found_test_commune("mill", halls=halls)
    return parent, child, people, seat_council(parent, child, people)


def test_a_council_joins_by_decisions_on_both_sides() -> None:
    parent, child, people, application = make_seated_child()
    member = parent.council.head.members[Membership(application)]
    head = child.council.head
    assert (member.person, member.devices, member.absent) == (child.council.id, frozenset(), False)
    assert member.seat == SeatStatus(head.number, head.digest, 3)
    assert list(member.nodes) == [Teller("mill 0").node]
    assert child.council.head.parents == {parent.council.id}
    assert parent.council.head.seats[application].sole
    data = parent.council.data()
    assert data["seats"] == [[application, head.number, head.digest]]
    assert child.council.data()["parents"] == [parent.council.id]
    assert not {"parents", "believed", "carried"} & data.keys()
    assert comparable_state(copy_council(parent)) == comparable_state(parent.council)
    assert people


def test_a_council_that_did_not_decide_gets_no_seat() -> None:
    parent = found_parent()
    child, people = found_test_commune("mill")
    asked = submit_application(parent, parent.founder, child)
    lapse = decide(parent, VALLEY, {"kind": "seat", "application": asked}, asked)
    assert lapse["why"] == "the council has not decided to belong to this one"
    decide(child, people, {"kind": "join", "parent": parent.council.id})
    # Later epochs are added to the application, and the seat is requested again.
    carried = deliver_epochs(parent, parent.founder.device_seed(), asked, epochs_from(child, 3), after=asked)
    assert parent.council.data()["carried"][0][0] == asked
    assert carried not in parent.council.without_effect
    granted = decide(parent, VALLEY, {"kind": "seat", "application": asked}, asked)
    assert (granted["kind"], granted["number"]) == ("seat", 3)
    assert "carried" not in parent.council.data()


def test_impossible_seat_decisions_lapse_with_a_reason() -> None:
    """The decision to admit a council to a federation lapses if it is impossible, with the reason."""
    parent, child, people, application = make_seated_child()
    ada = parent.founder

    def lapse(effect: dict[str, Any], *needs: bytes) -> str:
        return str(decide(parent, VALLEY, effect, *needs)["why"])

    assert lapse({"kind": "seat", "application": application}, application) == (
        "there is no such application, or it was granted"
    )
    twin = submit_application(parent, ada, child)
    assert lapse({"kind": "seat", "application": twin}, twin) == "the council sits here already"
    assert lapse({"kind": "suspend", "seat": parent.council.id, "suspended": True}) == "no such council sits here"
    assert lapse({"kind": "suspend", "seat": NOTHING, "suspended": True}) == "no such council sits here"
    assert lapse({"kind": "suspend", "seat": application, "suspended": False}) == "the seat is not suspended"
    assert lapse({"kind": "believe", "seat": NOTHING, "epoch": NOTHING}) == "no such council sits here"
    assert lapse({"kind": "believe", "seat": application, "epoch": NOTHING}) == (
        "that council's members replaced no tellers by this epoch"
    )
    assert lapse({"kind": "join", "parent": parent.council.id}) == "a council does not belong to itself"
    assert lapse({"kind": "part", "parent": NOTHING}) == "the council does not belong to that one"
    again = decide(child, people, {"kind": "join", "parent": parent.council.id})
    assert again["why"] == "the council belongs to that one already"
    full = {**parent.charter.data(), "size": {"min": 1, "max": 5, "reason": "a test"}}
    decide(parent, VALLEY, {"kind": "charter", "charter": full, "replaces": parent.council.charter.digest()})
    third, others = found_test_commune("barn")
    decide(third, others, {"kind": "join", "parent": parent.council.id})
    asked = submit_application(parent, ada, third)
    assert lapse({"kind": "seat", "application": asked}, asked) == "the council is full"


def test_seats_are_granted_only_to_applicants() -> None:
    parent, child, _, _ = make_seated_child()
    comment = parent.say(parent.founder, "merge", {})
    for needs in ((), (comment,)):
        motion = parent.move(parent.founder, {"kind": "seat", "application": comment}, needs)
        assert get_broken_rule(parent, motion) == "motion-seat"
    made = build_application(child)
    envelope = parent.draft(parent.teller.seed, "seat.apply", made["body"], contents=made["contents"])
    parent.insert(envelope)
    assert get_broken_rule(parent, envelope.operation.id) == "voice"


@for_each_row(
    ("changed", "rule"),
    [
        ({"founding": b"\xff"}, None),
        ({"epochs": encode(None)}, "carry-epochs"),
        ({"epochs": encode([[b"", b"", None]] * 65)}, "carry-epochs"),
        ({"epochs": encode([[b"", b""]])}, "carry-epochs"),
        ({"epochs": encode([[b"", None, None]])}, "carry-epochs"),
        ({"epochs": encode([[b"", b"", "roll"]])}, "carry-epochs"),
        ({"epochs": encode([[b"", b"", encode(None)]])}, "seat-roll"),
        ({"epochs": encode([[encode({}), b"", None]])}, "seat-record"),
    ],
)
def test_an_application_with_invalid_proofs_has_no_effect(changed: dict[str, bytes], rule: str | None) -> None:
    """A council's application to join a federation has no effect if its proofs are invalid, and is not listed.

    changed: false data in the application. rule: the rule that it breaks, if known.
    """
    parent = found_parent()
    child, _ = found_test_commune("mill")
    asked = submit_application(parent, parent.founder, child, **changed)
    assert rule is None or get_broken_rule(parent, asked) == rule
    assert asked in parent.council.without_effect
    assert not parent.council.fold.seats.is_application(asked)


def test_an_application_without_a_founding_operation_has_no_effect() -> None:
    parent = found_parent()
    child, _ = found_test_commune("mill")
    asked = submit_application(parent, parent.founder, child, founding=child.said[1].encode())
    assert get_broken_rule(parent, asked) == "seat-founding"


# --- carrying -------------------------------------------------------------------------------------


def test_a_listed_node_carries_epochs_without_anyones_help() -> None:
    parent, child, people, application = make_seated_child()
    node = seed("node", "mill 0")
    barn = Teller("barn")
    decide(child, people, {"kind": "tellers", **new_tellers(child.council, barn).data()})
    carried = deliver_epochs(parent, node, application, epochs_from(child, 4))
    assert carried not in parent.council.without_effect
    assert list_due_effects(parent) == ["carried"]  # A change of tellers alone causes an epoch.
    record = parent.epoch()
    assert record is not None
    (effect,) = record.effects
    head = child.council.head
    assert effect == {
        "kind": "carried", "seat": application, "child": child.council.id, "number": 4, "epoch": head.digest,
        "left": False, "reason": carried,
    }  # fmt: skip
    assert list(parent.council.head.members[Membership(application)].nodes) == [barn.node]
    # Only the new teller's node can carry epochs now.
    child.tellers = (barn,)
    decide(child, people, {"kind": "join", "parent": NOTHING})
    stranger = parent.draft(
        node, "seat.carry", {"seat": application, "epochs": 0}, contents=(Content(b"", pack_epochs([])),)
    )
    assert isinstance(parent.council.insert(stranger), RefusedOperation)
    deliver_epochs(parent, seed("node", "barn"), application, epochs_from(child, 5))
    assert comparable_state(copy_council(parent)) == comparable_state(parent.council)


def test_nodes_can_only_carry_epochs() -> None:
    parent, _, _, _ = make_seated_child()
    node = seed("node", "mill 0")
    merge = parent.draft(node, "merge", {})
    assert broken_rule(parent.council.insert(merge)) == "standing"
    assert parent.council.standings.carrier(Teller("mill 0").node, 0) is None


def test_news_without_urgency_waits_for_the_next_epoch() -> None:
    """The parent council's tellers do not sign anything only because a commune has admitted someone. They include it
    when they next sign.
    """
    parent, child, people, application = make_seated_child(visibility="members")
    decide(child, people, {"kind": "join", "parent": NOTHING})
    deliver_epochs(parent, parent.founder.device_seed(), application, epochs_from(child, 4))
    assert list_due_effects(parent) == []
    parent.say(parent.founder, "member.absent", {})
    assert list_due_effects(parent) == ["carried", "absent"]
    parent.epoch()
    assert parent.council.head.seats[application].number == 4


def test_the_order_and_number_of_deliveries_make_no_difference() -> None:
    parent, child, people, application = make_seated_child()
    start = parent.council.heads()
    ada, node = parent.founder.device_seed(), seed("node", "mill 0")
    for name in ("barn", "forge", "inn"):
        decide(child, people, {"kind": "tellers", **new_tellers(child.council, Teller(name)).data()})
        child.tellers = (Teller(name),)
    epochs = [(record, signatures, None) for record, signatures in epochs_of(child.council, child.said)[3:]]
    bare = len(parent.said)
    first = deliver_epochs(parent, ada, application, epochs[:2], deps=tuple(start))
    second = deliver_epochs(parent, node, application, epochs[2:], after=first)
    whole = deliver_epochs(parent, node, application, epochs, deps=tuple(start))
    assert not {first, second, whole} & parent.council.without_effect.keys()
    record = parent.council.compose()
    assert record is not None
    assert [(effect["number"], effect["reason"]) for effect in record.effects] == [(6, min(second, whole))]
    for extra, number in (([parent.said[bare]], 5), ([parent.said[-1]], 6)):
        other = copy_council(parent, [*parent.said[:bare], *extra]).compose()
        assert other is not None
        assert [effect["number"] for effect in other.effects] == [number]


def test_accepted_epochs_are_not_carried_again() -> None:
    parent, child, people, application = make_seated_child()
    ada = parent.founder.device_seed()
    decide(child, people, {"kind": "tellers", **new_tellers(child.council, Teller("barn")).data()})
    for _ in range(2):
        deliver_epochs(parent, ada, application, epochs_from(child, 4))
    parent.epoch()
    assert "carried" not in parent.council.data()
    late = deliver_epochs(parent, ada, application, epochs_from(child, 4))
    assert get_broken_rule(parent, late) == "seat-known"
    assert list_due_effects(parent) == []


@pytest.mark.parametrize(
    ("made", "rule"),
    [
        (lambda p, c, s: deliver_epochs(p, p.founder.device_seed(), NOTHING, epochs_from(c)), "carry-seat"),
        (lambda p, c, s: deliver_epochs(p, p.founder.device_seed(), s, epochs_from(c, 1)), "seat-stale"),
        (lambda p, c, s: deliver_epochs(p, p.founder.device_seed(), s, [], after=p.council.heads()[0]), "carry-after"),
        (lambda p, c, s: deliver_epochs(p, p.founder.device_seed(), NOTHING, [], after=s), "carry-after"),
        (lambda p, c, s: deliver_epochs(p, p.founder.device_seed(), s, [(b"", b"", None)]), "seat-record"),
        (lambda p, c, s: deliver_epochs(p, p.founder.device_seed(), s, []), "carry-epochs"),
    ],
)
def test_invalid_deliveries_have_no_effect(made: Callable[[World, World, bytes], bytes], rule: str) -> None:
    parent, child, _, application = make_seated_child()
    assert get_broken_rule(parent, made(parent, child, application)) == rule


def test_a_delivery_that_names_no_dependency_has_no_effect() -> None:
    parent, child, _, application = make_seated_child()
    body = {"seat": application, "epochs": 0, "after": application}
    head = parent.council.heads()[0]
    part = Content(b"", pack_epochs(epochs_from(child)))
    envelope = parent.draft(parent.founder.device_seed(), "seat.carry", body, contents=(part,), deps=(head,))
    parent.insert(envelope)
    assert get_broken_rule(parent, envelope.operation.id) == "carry-after"


def test_two_epochs_with_one_number_are_reported_and_block_nothing() -> None:
    parent, child, people, application = make_seated_child()
    ada = parent.founder.device_seed()
    lies = [forge_epoch(child, [{"kind": "part", "parent": seed("a parent", n)}]).data for n in range(2)]
    start = tuple(parent.council.heads())
    for lie in lies:
        deliver_epochs(parent, ada, application, [(lie, pack_seals(lie, *child.tellers), None)], deps=start)
    (pair,) = parent.council.fold.seats.rivals(application)
    assert {link.number for link in pair} == {4}
    assert len(pair) == 2
    parent.say(parent.founder, "member.absent", {})
    parent.epoch()
    # If two arrive at once, every node chooses the same one.
    assert parent.council.head.seats[application].digest == pair[0].digest
    assert parent.council.fold.seats.rivals(NOTHING) == []
    assert people


def test_a_rival_epoch_that_arrives_late_is_only_reported() -> None:
    parent, child, people, application = make_seated_child()
    lie = forge_epoch(child, [{"kind": "part", "parent": parent.council.id}]).data
    old = tuple(parent.council.heads())
    decide(child, people, {"kind": "tellers", **new_tellers(child.council, Teller("barn")).data()})
    deliver_epochs(parent, parent.founder.device_seed(), application, epochs_from(child, 4))
    parent.epoch()
    late = deliver_epochs(
        parent, parent.founder.device_seed(), application, [(lie, pack_seals(lie, Teller("mill 0")), None)], deps=old
    )
    assert late not in parent.council.without_effect
    assert list_due_effects(parent) == []
    assert len(parent.council.fold.seats.rivals(application)) == 1
    assert Membership(application) in parent.council.head.members
    parent.say(parent.founder, "member.absent", {})
    parent.epoch()
    assert parent.council.head.seats[application].number == 4


# --- leaving and removal --------------------------------------------------------------------------


def test_a_child_leaves_by_its_own_decision() -> None:
    parent, child, people, application = make_seated_child()
    decide(child, people, {"kind": "part", "parent": parent.council.id})
    deliver_epochs(parent, seed("node", "mill 0"), application, epochs_from(child, 4))
    record = parent.epoch()
    assert record is not None
    assert record.effects[0]["left"] is True
    head = parent.council.head
    assert (dict(head.seats), dict(head.carried), len(head.members)) == ({}, {}, 4)
    assert parent.council.standings.carrier(Teller("mill 0").node, head.number) is None
    # It returns with a new application, and a new membership.
    decide(child, people, {"kind": "join", "parent": parent.council.id})
    asked = submit_application(parent, parent.founder, child)
    assert decide(parent, VALLEY, {"kind": "seat", "application": asked}, asked)["kind"] == "seat"
    assert parent.council.branch.seats_of(child.council.id) == {application, asked}
    assert not parent.council.branch.seats_of(parent.council.id)


def test_a_removed_child_cannot_reuse_its_application() -> None:
    parent, _, _, application = make_seated_child()
    removed = decide(parent, VALLEY, {"kind": "remove", "membership": application})
    assert (removed["kind"], dict(parent.council.head.seats)) == ("remove", {})
    lapse = decide(parent, VALLEY, {"kind": "seat", "application": application}, application)
    assert lapse["why"] == "there is no such application, or it was granted"


def test_a_seat_is_suspended_and_reinstated() -> None:
    parent, child, people, application = make_seated_child()
    ada = parent.founder
    assert decide(parent, VALLEY, {"kind": "suspend", "seat": application, "suspended": True})["kind"] == "suspend"
    member = parent.council.head.members[Membership(application)]
    assert (member.absent, member.seat and member.seat.suspended) == (True, True)
    decide(child, people, {"kind": "tellers", **new_tellers(child.council, Teller("barn")).data()})
    deliver_epochs(parent, ada.device_seed(), application, epochs_from(child, 4))
    parent.epoch()
    member = parent.council.head.members[Membership(application)]
    assert (member.absent, member.seat and member.seat.suspended) == (True, True)
    assert decide(parent, VALLEY, {"kind": "suspend", "seat": application, "suspended": True})["why"] == (
        "the seat is suspended already"
    )
    decide(parent, VALLEY, {"kind": "suspend", "seat": application, "suspended": False})
    assert not parent.council.head.members[Membership(application)].absent


def test_a_seat_counts_in_decisions_and_cannot_be_taken_over() -> None:
    parent, _, _, application = make_seated_child()
    ben = Person("Eva")
    request = parent.request(parent.invite(parent.founder), ben)
    motion = parent.move(parent.founder, {"kind": "admit", "request": request}, (request,))
    standing = parent.council.count(parent.council.pending().motions[motion])
    assert (len(standing.yes), standing.of) == (1, 5)
    rekey = {
        "kind": "rekey",
        "membership": application,
        "replaces": parent.council.head.members[Membership(application)].person,
    }
    lapse = decide(parent, VALLEY, {**rekey, **ben.enrolment(application, 1)})
    assert lapse["why"] == "the membership does not have the key that was to be replaced"


def test_reading_rights_depend_on_the_charter() -> None:
    listed = Person("mill Ben").node
    for visibility, reads in (("seats", True), ("members", False)):
        parent, _, _, _ = make_seated_child(visibility=visibility)
        assert parent.council.entitled(Teller("mill 0").node)
        assert parent.council.entitled(listed) is reads
        assert parent.council.entitled_at(parent.council.head.number) == parent.council.head.entitled()


# --- members that replaced the tellers ---------------------------------------------------------------


def test_a_teller_replacement_in_the_child_needs_the_parents_approval() -> None:
    parent, child, people, application = make_seated_child()
    ada = parent.founder
    record = child.council.compose_replacement(new_tellers(child.council, Teller("barn")))
    assert isinstance(record, ComposedEpoch)
    by = [(who.device(), sign_replacement(who.device_seed(), record.digest)) for who in people]
    signatures = pack_signatures(0, by)
    refused_without = deliver_epochs(parent, ada.device_seed(), application, [(record.data, signatures, None)])
    assert get_broken_rule(parent, refused_without) == "seat-roll"
    deliver_epochs(parent, ada.device_seed(), application, [(record.data, signatures, roll_bytes(child.council))])
    assert list_due_effects(parent) == []
    assert decide(parent, VALLEY, {"kind": "believe", "seat": application, "epoch": record.digest})["kind"] == "believe"
    assert parent.council.data()["believed"] == [[application, record.digest]]
    assert list_due_effects(parent) == ["carried"]
    parent.epoch()
    tip = parent.council.head.seats[application]
    assert (tip.number, tip.tellers, tip.by_members) == (4, ((Teller("barn").key, Teller("barn").node),), True)


def apply_after_recovery() -> tuple[World, World, bytes, ComposedEpoch]:
    """Let the members of a commune replace its tellers, and let the commune apply to join a federation.

    Return the federation, the commune, the id of the application, and the signed state that replaced the tellers.
    """
    parent, (child, people) = found_parent(), found_test_commune("mill")
    roll, barn = roll_bytes(child.council), Teller("barn")
    record = child.council.compose_replacement(new_tellers(child.council, barn))
    assert isinstance(record, ComposedEpoch)
    by = [(who.device(), sign_replacement(who.device_seed(), record.digest)) for who in people]
    child.insert(build_epoch_operation(child.council, record, by, people[0].device_seed()))
    child.tellers = (barn,)
    decide(child, people, {"kind": "join", "parent": parent.council.id})
    epochs = [
        (*epoch, roll if digest(epoch[0]) == record.digest else None) for epoch in epochs_of(child.council, child.said)
    ]
    return parent, child, submit_application(parent, parent.founder, child, epochs=pack_epochs(epochs)), record


def test_council_with_replaced_tellers_gets_a_seat_once_the_parent_believes_it() -> None:
    parent, child, asked, record = apply_after_recovery()
    granting = {"kind": "seat", "application": asked}
    assert decide(parent, VALLEY, granting, asked)["why"] == "the council has not decided to belong to this one"
    assert decide(parent, VALLEY, {"kind": "believe", "seat": asked, "epoch": record.digest})["kind"] == "believe"
    assert decide(parent, VALLEY, granting, asked)["epoch"] == child.council.head.digest


def test_only_epochs_before_an_unapproved_teller_replacement_are_accepted() -> None:
    parent, child, people, application = make_seated_child()
    ada = parent.founder.device_seed()
    decide(child, people, {"kind": "tellers", **new_tellers(child.council, Teller("inn")).data()})
    record = child.council.compose_replacement(new_tellers(child.council, Teller("barn")))
    assert isinstance(record, ComposedEpoch)
    by = [(who.device(), sign_replacement(who.device_seed(), record.digest)) for who in people]
    signed = (record.data, pack_signatures(0, by), roll_bytes(child.council))
    deliver_epochs(parent, ada, application, [*epochs_from(child, 4), signed])
    parent.epoch()
    assert parent.council.head.seats[application].number == 4
    assert parent.council.data()["carried"] == [[application, [record.digest]]]
    # An application cannot be granted twice, even if epochs are still carried to it.
    lapse = decide(parent, VALLEY, {"kind": "seat", "application": application}, application)
    assert lapse["why"] == "there is no such application, or it was granted"
    decide(parent, VALLEY, {"kind": "believe", "seat": application, "epoch": record.digest})
    parent.epoch()
    assert parent.council.head.seats[application].number == 5
    assert comparable_state(copy_council(parent)) == comparable_state(parent.council)


def test_a_former_nodes_late_delivery_returns_with_a_reference_to_it() -> None:
    parent, child, people, application = make_seated_child()
    node, old = seed("node", "mill 0"), tuple(parent.council.heads())
    decide(child, people, {"kind": "tellers", **new_tellers(child.council, Teller("barn")).data()})
    child.tellers = (Teller("barn"),)
    deliver_epochs(parent, parent.founder.device_seed(), application, epochs_from(child, 4))
    parent.epoch()
    lie = forge_epoch(child, [], of=child.council.head).data
    digest = parent.council.digest()
    # The former node builds on a state in which it could still carry. That is ignored until a member refers to it.
    late = deliver_epochs(parent, node, application, [(lie, pack_seals(lie, Teller("barn")), None)], deps=old)
    assert (parent.council.digest(), parent.council.fold.seats.rivals(application)) == (digest, [])
    assert late not in parent.council.without_effect
    parent.say(parent.founder, "merge", {}, (late,))
    assert get_broken_rule(parent, late) == "seat-order"
    carried = deliver_epochs(parent, node, application, epochs_from(child, 4), deps=old)
    assert carried not in parent.council.fold.seats.carried
    parent.say(parent.founder, "merge", {}, (carried,))
    assert carried in parent.council.fold.seats.carried
    assert comparable_state(copy_council(parent)) == comparable_state(parent.council)


def test_deliveries_are_dropped_with_their_carrier() -> None:
    parent, child, people, application = make_seated_child()
    node = seed("node", "mill 0")
    decide(child, people, {"kind": "tellers", **new_tellers(child.council, Teller("barn")).data()})
    aside = tuple(parent.council.heads())
    carried = deliver_epochs(parent, node, application, epochs_from(child, 4), deps=aside)
    assert carried in parent.council.fold.seats.carried
    motion = parent.move(VALLEY[0], {"kind": "remove", "membership": application}, deps=aside)
    tips = [parent.assent(who, motion, deps=(motion,)) for who in VALLEY[1:]]
    record = parent.council.compose(tips)
    assert record is not None
    parent.insert(parent.teller.seal(parent.council, record))
    assert carried not in parent.council.fold.seats.carried
    assert "carried" not in parent.council.data()
    assert comparable_state(copy_council(parent)) == comparable_state(parent.council)
