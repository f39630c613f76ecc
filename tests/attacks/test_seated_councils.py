"""Tests of councils that are members of another council and lie there: their own tellers sign false states."""

from typing import Any

import pytest

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.operation_outcomes import InsertedOperation
from folkmoot_protocol.ids import Membership, digest
from folkmoot_protocol.light_client.epoch_link import MAX_PARENTS, EpochLink
from folkmoot_protocol.light_client.mandate import MAX_DELEGATES
from folkmoot_protocol.light_client.roll import MAX_PEOPLE, read_roll
from folkmoot_protocol.log.operation import MAX_PARTS
from tests.attacks.councils import forge_epoch
from tests.support.councils.small_councils import Person, World, seed
from tests.support.federations.federations import (
    VALLEY,
    build_application,
    build_mandate,
    decide,
    deliver_epochs,
    epochs_from,
    epochs_of,
    found_parent,
    found_test_commune,
    make_delegate,
    new_light_client,
    pack_seals,
    roll_bytes,
    seat_council,
)

NODE = seed("node", "mill 0")
Epoch = tuple[bytes, bytes, bytes | None]


def seat_child() -> tuple[World, World, list[Person], bytes]:
    """Return a parent council, a child council that is its member, the child's people, and the id of the child's
    membership.
    """
    parent = found_parent()
    child, people = found_test_commune("mill")
    return parent, child, people, seat_council(parent, child, people)


def forge_child_epoch(child: World, *effects: dict[str, Any], roll: bytes | None = None) -> Epoch:
    """Return an epoch of the child council, signed by its tellers, with the invented changes `effects`.

    roll: an invented list of members, or None for the true one.
    """
    record = forge_epoch(child, list(effects)).data
    if roll is not None:
        record = encode({**decode(record, MAX_PARTS), "roll": digest(roll)})
    return record, pack_seals(record, *child.tellers), roll


def encode_claimed_roll(*people: int) -> bytes:
    """Return the encoded list of members of a council whose members are councils, which claim to have these numbers of
    people.
    """
    rows = [
        [seed("a seat", n), seed("a council", n), 0, [], [], False, [0, bytes(32), claim, False, None]]
        for n, claim in enumerate(people)
    ]
    return encode(sorted(rows))


@pytest.mark.parametrize("claim", [-5, MAX_PEOPLE + 1, (1 << 64) - 1])
def test_a_child_with_an_impossible_number_of_people_is_ignored(claim: int) -> None:
    parent, child, _, seat_id = seat_child()
    carried = deliver_epochs(parent, NODE, seat_id, [forge_child_epoch(child, roll=encode_claimed_roll(claim))])
    assert parent.council.without_effect[carried].rule == "seat-roll"


def test_the_sum_of_claimed_people_is_capped() -> None:
    """The number of people whom member councils claim to have counts only up to a limit. Otherwise a lying member
    council could make the numbers of its parent council invalid, and so exclude that from its own federation.
    """
    parent, child, _, seat_id = seat_child()
    deliver_epochs(parent, NODE, seat_id, [forge_child_epoch(child, roll=encode_claimed_roll(MAX_PEOPLE, MAX_PEOPLE))])
    parent.say(VALLEY[0], "member.absent", {})
    parent.epoch()
    assert parent.council.head.seats[seat_id].people == MAX_PEOPLE
    assert read_roll(roll_bytes(parent.council)).people == MAX_PEOPLE
    # The members of a suspended council are no longer counted, all the way up.
    decide(parent, VALLEY, {"kind": "suspend", "seat": seat_id, "suspended": True})
    assert read_roll(roll_bytes(parent.council)).people == len(VALLEY)


def test_an_old_application_does_not_restore_a_seat() -> None:
    parent, child, people, seat_id = seat_child()
    decide(child, people, build_mandate(child, parent, people[1]))
    old = build_application(child)
    decide(child, people, {"kind": "recall", "parent": parent.council.id, "person": people[1].key})
    decide(child, people, {"kind": "part", "parent": parent.council.id})
    deliver_epochs(parent, NODE, seat_id, epochs_from(child, parent.council.head.seats[seat_id].number + 1))
    parent.epoch()
    left = child.council.head
    assert parent.council.data()["gone"] == [[child.council.id, left.number, left.digest]]

    def reapply(form: dict[str, Any]) -> dict[str, Any]:
        envelope = parent.draft(VALLEY[0].device_seed(), "seat.apply", form["body"], contents=form["contents"])
        assert isinstance(parent.insert(envelope), InsertedOperation)
        return decide(parent, VALLEY, {"kind": "seat", "application": envelope.operation.id}, envelope.operation.id)

    assert reapply(old)["why"] == "the council has not decided to belong to this one"
    decide(child, people, {"kind": "join", "parent": parent.council.id})
    granted = reapply(build_application(child))
    assert (granted["kind"], granted["number"]) == ("seat", left.number + 1)
    assert not parent.council.head.members[Membership(granted["seat"])].devices
    assert "gone" not in parent.council.data()


def test_a_removed_council_returns_with_its_latest_known_epoch() -> None:
    """A removed council applies with an old signed state, and gets its latest known one instead.

    Its former tellers therefore cannot regain its seat in the other council.
    """
    parent, child, people, seat_id = seat_child()
    old = build_application(child)
    decide(child, people, build_mandate(child, parent, people[2]))
    deliver_epochs(parent, NODE, seat_id, epochs_from(child, parent.council.head.seats[seat_id].number + 1))
    parent.epoch()
    decide(parent, VALLEY, {"kind": "remove", "membership": seat_id})
    envelope = parent.draft(VALLEY[0].device_seed(), "seat.apply", old["body"], contents=old["contents"])
    parent.insert(envelope)
    granted = decide(parent, VALLEY, {"kind": "seat", "application": envelope.operation.id}, envelope.operation.id)
    assert granted["epoch"] == child.council.head.digest


def test_a_childs_parents_and_delegates_are_limited() -> None:
    child, people = found_test_commune("mill")
    chain = new_light_client(child.said[0])
    for record, signatures in epochs_of(child.council, child.said):
        chain.take(record, signatures)
    parents = [seed("a parent", number) for number in range(MAX_PARENTS + 2)]
    mandates = [build_mandate(child, child, people[1]) | {"parent": parent} for parent in parents]
    for effect in mandates:
        effect["delegates"] = [_describe_delegate(people[1], child, effect["parent"])]
    crowd = [_describe_delegate(Person("Eve", number), child, parents[0]) for number in range(MAX_DELEGATES + 1)]
    effects = [*({"kind": "join", "parent": parent} for parent in [b"", *parents]), *mandates]
    record, signatures, _ = forge_child_epoch(child, *effects, {**mandates[0], "delegates": crowd}, mandates[1])
    link = chain.take(record, signatures)
    assert isinstance(link, EpochLink)
    assert link.parents == frozenset(parents[:MAX_PARENTS])
    assert list(link.mandates) == parents[:MAX_PARENTS]
    assert len(link.mandates[parents[0]].delegates) == 1


def _describe_delegate(who: Person, child: World, parent: bytes) -> dict[str, bytes]:
    enrolled = make_delegate(who, child.council.id, parent)
    return {
        "person": enrolled.person,
        "device": enrolled.device,
        "grant": enrolled.grant,
        "possession": enrolled.possession,
    }


def test_a_council_cannot_join_too_many_parents() -> None:
    child, people = found_test_commune("mill", "Ada")
    for number in range(MAX_PARENTS):
        decide(child, people, {"kind": "join", "parent": seed("a parent", number)})
    lapse = decide(child, people, {"kind": "join", "parent": seed("one more")})
    assert lapse["why"] == "the council belongs to as many others as it can"


def test_a_childs_frequent_epochs_do_not_make_a_motion_lapse() -> None:
    """The parent council wants to remove a member council, which keeps changing its delegate.

    This causes many signed changes in the parent, but its motion does not run out of time.
    """
    parent = found_parent(durations={"notice": 0, "discussion": 0, "motion_epochs": 2})
    child, people = found_test_commune("mill")
    seat_id = seat_council(parent, child, people)
    motion = parent.move(VALLEY[0], {"kind": "remove", "membership": seat_id})
    for number in range(4):
        decide(child, people, build_mandate(child, parent, people[number % 3], device=5 + number))
        deliver_epochs(parent, NODE, seat_id, epochs_from(child, parent.council.head.seats[seat_id].number + 1))
        assert parent.epoch() is not None
    for other in VALLEY[1:]:
        parent.assent(other, motion)
    assert parent.epoch() is not None
    assert not parent.council.head.seats
