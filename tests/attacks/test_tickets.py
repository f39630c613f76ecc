"""Tests: an invitation code admits as many people as the invitation allows, if the members agree, and no one twice."""

from typing import Any

import pytest

from folkmoot_protocol.council.operation_outcomes import InsertedOperation, KnownOperation
from folkmoot_protocol.council.operations.kinds import enrolment_message
from folkmoot_protocol.keys import ENROLMENT_DOMAIN, POSSESSION_DOMAIN, derive_public_key, sign
from folkmoot_protocol.log.operation import Draft, Envelope
from tests.support.councils.small_councils import Invitation, Person, World, broken_rule, seed

from .councils import copy_council, found_with_members, leave, remove


def draft_request(world: World, invitation: Invitation, body: dict[str, Any], **changes: Any) -> Envelope:
    """Return a request to join a council with this body, signed with the key in the invitation code. It is not
    inserted.

    changes: other fields of the operation, or another `seed` to sign with.
    """
    fields: dict[str, Any] = {
        "council": world.council.id,
        "author": derive_public_key(invitation.seed),
        "depth": invitation.depth + 1,
        "deps": (invitation.id,),
        "time": world.clock,
        "kind": "council.request",
        "body": body,
    }
    secret = changes.pop("seed", invitation.seed)
    return Draft(**{**fields, "author": derive_public_key(secret), **changes}).signed(secret)


def insert_request(world: World, invitation: Invitation, body: dict[str, Any]) -> bytes:
    """Insert a request to join a council with this body, signed with the key in the invitation code,
    and return its id.
    """
    envelope = draft_request(world, invitation, body)
    assert isinstance(world.insert(envelope), InsertedOperation)
    return envelope.operation.id


def decide_admission(world: World, request: bytes) -> dict[str, Any]:
    """Let all members agree to admit the person who made a request, and return this decision as the council's teller
    records it.
    """
    motion = world.move(world.founder, {"kind": "admit", "request": request}, (request,))
    for person in list_members(world)[1:]:
        world.assent(person, motion)
    record = world.epoch()
    assert record is not None
    return next(effect for effect in record.effects if effect["reason"] == motion)


def list_members(world: World) -> list[Person]:
    known = [world.founder, *[Person(name, n) for name in ("Ben", "Cyd", "Dov", "Eva") for n in range(2)]]
    return [person for person in known if person.key in world.council.head.persons()]


def test_a_ticket_admits_no_more_people_than_it_allows() -> None:
    world, (ada, *_) = found_with_members()
    invitation = world.invite(ada, uses=2)
    requests = [world.request(invitation, Person(name)) for name in ("Ben", "Cyd", "Dov")]
    assert decide_admission(world, requests[0])["kind"] == "admit"
    assert decide_admission(world, requests[1])["kind"] == "admit"
    third = decide_admission(world, requests[2])
    assert (third["kind"], third["why"]) == ("lapse", "the invitation is used up")
    assert len(world.council.head.members) == 3


def test_only_one_of_two_simultaneous_uses_of_a_ticket_succeeds() -> None:
    world, (ada, *_) = found_with_members()
    invitation = world.invite(ada, uses=1)
    for name in ("Ben", "Cyd"):
        request = world.request(invitation, Person(name))
        world.move(ada, {"kind": "admit", "request": request}, (request,))
    record = world.epoch()
    assert record is not None
    assert [effect["kind"] for effect in record.effects] == ["admit", "lapse"]
    assert len(world.council.head.members) == 2


def test_a_request_cannot_be_used_twice() -> None:
    """A member leaves the council, and a second motion tries to admit her again with her old request to join."""
    world, (ada, *_) = found_with_members()
    ben = Person("Ben")
    request = world.request(world.invite(ada, uses=5), ben)
    assert decide_admission(world, request)["kind"] == "admit"
    assert isinstance(world.insert(world.said[-3]), KnownOperation)
    leave(world, ben)
    assert world.epoch() is not None
    assert decide_admission(world, request) | {"assents": []} == {
        "kind": "lapse",
        "why": "the request was used already, or is not proven",
        "reason": world.said[-2].operation.id,
        "assents": [],
    }


def test_a_person_cannot_be_on_the_roll_twice() -> None:
    world, (ada, *_) = found_with_members()
    ben = Person("Ben")
    invitation = world.invite(ada, uses=5)
    first = world.request(invitation, ben)
    body = {**ben.enrolment(invitation.id, 1), **ben.listing(invitation.id)}
    second = insert_request(world, invitation, body)
    assert decide_admission(world, first)["kind"] == "admit"
    assert decide_admission(world, second)["why"] == "the person is on the roll already"


def test_copied_proofs_in_a_new_request_are_refused() -> None:
    """Someone copies the signatures in Ben's request to join into one of her own, once while he is a member and once
    after he has left.
    """
    world, (ada, *_) = found_with_members()
    ben = Person("Ben")
    invitation = world.invite(ada, uses=5)
    body = {**ben.enrolment(invitation.id), **ben.listing(invitation.id)}
    first = world.request(invitation, ben)
    copy = insert_request(world, invitation, {**body, "addresses": ["/ip4/6.6.6.6/tcp/1"]})
    assert decide_admission(world, first)["kind"] == "admit"
    assert decide_admission(world, copy)["why"] == "the person is on the roll already"
    leave(world, ben)
    assert world.epoch() is not None
    late = insert_request(world, invitation, {**body, "addresses": ["/ip4/6.6.6.7/tcp/1"]})
    assert decide_admission(world, late)["why"] == "the device's key was used before"


@pytest.mark.parametrize(
    "change",
    [
        {"person": Person("Eve").key},
        {"device": Person("Eve").device()},
        {"grant": bytes(64)},
        {"possession": bytes(64)},
        {"node": Person("Eve").node},
        {"node_possession": bytes(64)},
    ],
)
def test_a_request_with_an_unproven_key_is_refused(change: dict[str, bytes]) -> None:
    world, (ada, *_) = found_with_members()
    ben = Person("Ben")
    invitation = world.invite(ada)
    body = {**ben.enrolment(invitation.id), **ben.listing(invitation.id), **change}
    request = insert_request(world, invitation, body)
    assert world.council.without_effect[request].rule == "request-proof"
    assert decide_admission(world, request)["why"] == "the request was used already, or is not proven"


def test_proofs_for_another_invitation_are_refused() -> None:
    world, (ada, *_) = found_with_members()
    ben = Person("Ben")
    one, other = world.invite(ada), world.invite(ada, uses=2)
    request = insert_request(world, other, {**ben.enrolment(one.id), **ben.listing(one.id)})
    assert world.council.without_effect[request].rule == "request-proof"
    half = insert_request(world, other, {**ben.enrolment(other.id), **ben.listing(one.id)})
    assert world.council.without_effect[half].rule == "request-proof"


def test_a_request_with_an_unproven_node_is_refused() -> None:
    world, (ada, *_) = found_with_members()
    ben = Person("Ben")
    invitation = world.invite(ada)
    request = insert_request(world, invitation, {**ben.enrolment(invitation.id), "node": ben.node})
    assert world.council.without_effect[request].rule == "request-proof"
    alone = insert_request(world, invitation, ben.enrolment(invitation.id))
    assert alone not in world.council.without_effect


def test_a_request_without_a_ticket_is_refused() -> None:
    world, (ada, ben) = found_with_members("Ben")
    eve = Person("Eve")
    invitation = world.invite(ada)
    body = {**eve.enrolment(invitation.id), **eve.listing(invitation.id)}
    head = world.council.heads()[0]
    for envelope in (
        draft_request(world, invitation, body, seed=seed("guessed")),
        draft_request(world, invitation, body, seed=ben.device_seed()),
        draft_request(world, invitation, body, deps=(world.council.id,), depth=1),
        draft_request(world, invitation, body, deps=tuple({head, world.council.id}), depth=invitation.depth + 1),
    ):
        assert broken_rule(world.insert(envelope)) == "standing"


def test_a_ticket_key_can_sign_only_a_request() -> None:
    world, (ada, *_) = found_with_members()
    invitation = world.invite(ada)
    for kind, body in (("merge", {}), ("motion.assent", {"motion": invitation.id}), ("comment.write", {})):
        assert broken_rule(world.insert(draft_request(world, invitation, body, kind=kind))) == "standing"


def test_an_invitation_by_a_teller_key_has_no_effect() -> None:
    world, _ = found_with_members()
    secret = seed("a teller's")
    envelope = world.draft(world.teller.seed, "council.invite", {"key": derive_public_key(secret), "uses": 9})
    assert isinstance(world.insert(envelope), InsertedOperation)
    operation = envelope.operation
    assert world.council.without_effect[operation.id].rule == "voice"
    invitation = Invitation(operation.id, secret, operation.depth)
    eve = Person("Eve")
    assert broken_rule(world.insert(draft_request(world, invitation, {**eve.enrolment(operation.id)}))) == "standing"


def test_a_request_after_the_ticket_expired_is_refused() -> None:
    world, (ada, *_) = found_with_members()
    invitation = world.invite(ada, uses=2, expires=world.clock + 10_000)
    in_time = world.request(invitation, Person("Ben"), time=world.clock + 9_000)
    late = world.request(invitation, Person("Cyd"), time=world.clock + 12_000)
    assert decide_admission(world, in_time)["kind"] == "admit"
    assert decide_admission(world, late)["why"] == "the invitation had expired"


def test_a_withdrawn_invitation_admits_no_one() -> None:
    world, (ada, *_) = found_with_members()
    invitation = world.invite(ada)
    request = world.request(invitation, Person("Ben"))
    world.say(ada, "council.uninvite", {"invitation": invitation.id}, (invitation.id,))
    assert decide_admission(world, request)["why"] == "the invitation was withdrawn"
    world.say(ada, "council.uninvite", {"invitation": request}, (request,))  # A request cannot be uninvited.
    assert world.epoch() is None


def test_a_full_council_admits_no_one() -> None:
    world, (ada, *_) = found_with_members("Ben", size={"max": 3})
    invitation = world.invite(ada, uses=5)
    one, two = world.request(invitation, Person("Cyd")), world.request(invitation, Person("Dov"))
    assert decide_admission(world, one)["kind"] == "admit"
    assert decide_admission(world, two)["why"] == "the council is full"


def test_a_device_key_cannot_be_used_for_a_second_membership() -> None:
    """The device of another member, the device of a former member, and the key of a teller are all refused in a request
    to join.
    """
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    invitation = world.invite(ada, uses=9)
    leave(world, cyd)
    assert world.epoch() is not None
    eve = Person("Eve")
    for secret in (ben.device_seed(), cyd.device_seed(), world.teller.seed):
        message = enrolment_message(invitation.id, eve.key, derive_public_key(secret))
        body = {
            "person": eve.key,
            "device": derive_public_key(secret),
            "grant": sign(eve.seed, ENROLMENT_DOMAIN, message),
            "possession": sign(secret, POSSESSION_DOMAIN, message),
        }
        assert (
            decide_admission(world, insert_request(world, invitation, body))["why"]
            == "the device's key was used before"
        )
    assert eve.key not in world.council.head.persons()


def test_only_the_requests_with_the_lowest_ids_are_kept() -> None:
    """Twenty people use an invitation for two: every log keeps the same two requests to join, in whatever order they
    arrive.
    """
    world, (ada, *_) = found_with_members("Ben")
    invitation = world.invite(ada, uses=2)
    requests = [world.request(invitation, Person("Eve", n)) for n in range(20)]
    kept = [request for request in requests if world.council.dag.is_kept(world.council.dag.rows[request])]
    assert sorted(kept) == sorted(requests)[:2]
    other = copy_council(world, [*world.said[:-20], *reversed(world.said[-20:])])
    assert other.digest() == world.council.digest()
    # A request to which a member refers is kept for that reason.
    wanted = max(requests)
    motion = world.move(ada, {"kind": "admit", "request": wanted}, (wanted,))
    assert world.council.dag.is_kept(world.council.dag.rows[wanted])
    assert motion in world.council.motions


def test_backdated_tickets_of_a_removed_member_add_nothing_to_the_log() -> None:
    """After her removal, a member publishes backdated invitations, and many requests that use them."""
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    old = tuple(world.council.heads())
    honest = world.invite(cyd, uses=2)
    remove(world, cyd, ada, ben)
    assert world.epoch() is not None
    size = len(world.council)
    for n in range(3):
        secret = seed("flood", n)
        envelope = world.draft(
            cyd.device_seed(), "council.invite", {"key": derive_public_key(secret), "uses": 50}, deps=old
        )
        assert isinstance(world.insert(envelope), InsertedOperation)
        flood = Invitation(envelope.operation.id, secret, envelope.operation.depth)
        for number in range(5):
            world.request(flood, Person(f"puppet {n}", number))
    assert len(world.council) == size
    # The invitation from her time as a member still works, because an epoch included it.
    request = world.request(honest, Person("Dov"))
    assert len(world.council) == size + 1
    assert decide_admission(world, request)["kind"] == "admit"


def test_requests_on_a_removed_members_late_invitation_are_released() -> None:
    world, (ada, ben, cyd) = found_with_members("Ben", "Cyd")
    old = tuple(world.council.heads())
    remove(world, cyd, ada, ben)
    record = world.council.compose()
    assert record is not None
    secret = seed("unseen")
    envelope = world.draft(cyd.device_seed(), "council.invite", {"key": derive_public_key(secret), "uses": 3}, deps=old)
    assert isinstance(world.insert(envelope), InsertedOperation)
    invitation = Invitation(envelope.operation.id, secret, envelope.operation.depth)
    requests = [world.request(invitation, Person("Eve", n)) for n in range(2)]
    assert all(world.council.dag.is_kept(world.council.dag.rows[request]) for request in requests)
    assert isinstance(world.insert(world.teller.seal(world.council, record)), InsertedOperation)
    assert not any(world.council.dag.is_kept(world.council.dag.rows[request]) for request in requests)
    assert not world.council.dag.is_kept(world.council.dag.rows[invitation.id])
