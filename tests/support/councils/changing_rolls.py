"""Test helpers for members who join and leave under version 4 of the council's rules."""

import random
from collections.abc import Iterable

import pytest

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.rules import NEWEST_RULES
from folkmoot_protocol.council.voting.certificate import build_certificate, verify_certificate
from folkmoot_protocol.log.operation import Draft, Envelope
from tests.attacks.councils import copy_council
from tests.support.councils.council_replicas import Computers
from tests.support.councils.operation_delivery import build_replica, comparable_state
from tests.support.councils.small_councils import Invitation, Person, World, public_key
from tests.vectors.council_histories import decide

__all__ = ["NIGHTS", "RULES", "assert_converges", "assert_verifiable", "make_rejoin_request", "readmit"]

RULES = {"rules": [NEWEST_RULES], "durations": {"discussion": 0, "notice": 0}}
NIGHTS = pytest.mark.parametrize("awake", [True, False], ids=["awake", "asleep"])


def assert_converges(world: World) -> None:
    """Assert that a council which receives the same operations in another order reaches the same state and results."""
    for seed in range(3):
        others = world.said[1:]
        random.Random(seed).shuffle(others)
        assert build_replica(world.said[0], others).digest() == world.council.digest()
    assert comparable_state(copy_council(world)) == comparable_state(world.council)


def assert_verifiable(council: Council, envelopes: Iterable[Envelope], ballot: bytes) -> None:
    """Assert that the result of a ballot can be verified, with its votes, by someone who has only its certificate.

    envelopes: the council's operations.
    """
    known = {envelope.operation.id: envelope for envelope in envelopes}
    state = council.ballot_box.ballots[ballot]
    findings = verify_certificate(
        build_certificate(state, state.certified[max(state.certified)], known.__getitem__, casts=True)
    )
    assert findings.refusal is None, findings.refusal
    assert any("counted again" in line or "shuffled and opened" in line for line in findings.proved), findings


def make_rejoin_request(council: bytes, invitation: Invitation, who: Person, device: int, time: int) -> Envelope:
    """Return a request by which a former member asks to join again, with her old key and another device.

    The request is not inserted.

    device: the number of the device.
    time: ms.
    """
    body = who.enrolment(invitation.id, device)
    deps, depth = (invitation.id,), invitation.depth + 1
    draft = Draft(council, public_key(invitation.seed), depth, deps, time, "council.request", body)
    return draft.signed(invitation.seed)


def readmit(where: World | Computers, who: Person, device: int, *by: Person, invitation: Invitation) -> bytes:
    """Let a former member ask to join again with this device, and `by` admit her.

    where: the council, or the computers that hold it. Return the request's id, which also identifies her new
    membership.
    """
    if isinstance(where, World):
        envelope = make_rejoin_request(where.council.id, invitation, who, device, where.clock)
        where.insert(envelope)
        request = envelope.operation.id
        decide(where, list(by), {"kind": "admit", "request": request}, (request,))
    else:
        request = where.enter("ada", make_rejoin_request(where.world.council.id, invitation, who, device, where.now))
        where.agree("ada", by, {"kind": "admit", "request": request}, request)
    return request
