"""Certificates of votes, which prove a result to anyone: the time to verify one with 50 casts, and the time from a
ballot's deadline to its certificate.

The raw reference for verifying is PyNaCl's verification of the same signatures in the same run. The ratio shows
everything else: decoding, hashing and counting again. The time from deadline to certificate is measured on real nodes
over loopback: four tellers, one of which also votes, all in one process.
"""

from contextlib import AsyncExitStack
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from time import perf_counter
from typing import Any

import trio
from nacl.bindings import crypto_sign_open

from bench._count import TELLERS, TellerGroup, build_ballot_body, sign_operation
from bench._village import BenchCouncil, seed
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.runtime.run import Node, read_clock
from folkmoot.support.peer_addresses import parse_address
from folkmoot.testing import address, node_at, settled
from folkmoot_protocol.council.teller_tasks.next_action import TellerAction
from folkmoot_protocol.council.voting.certificate import (
    Certificate,
    build_certificate,
    read_certificate,
    verify_certificate,
)
from folkmoot_protocol.council.voting.decision_record import decision_message
from folkmoot_protocol.keys import DECISION_DOMAIN, OPERATION_DOMAIN
from folkmoot_protocol.log.operation import decode_envelope

__all__ = ["run", "table"]

OPEN_FOR = 30_000  # ms
LAST_WAIT = 1_500  # ms


class _SkippingClock:
    """The real time plus `skipped` ms. Nodes take neither a jump nor a stall on such a clock for an outage."""

    skipped = 0

    def __call__(self) -> int:
        return read_clock() + self.skipped


def run(quick: bool) -> dict[str, Any]:
    """Return `verify`: the times to verify a certificate, in ms; `certify`: the ms from a ballot's deadline to its
    certificate at the first and last node.

    quick: use fewer votes and repetitions.
    """
    return {
        "verify": _time_verification(10 if quick else 50, 3 if quick else 20),
        "certify": _time_certification(1 if quick else 3),
    }


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    verify, certify = result["verify"], result["certify"]
    return (
        f"verify   {verify['casts']} casts, {verify['signatures']} signatures: {verify['ms']:.1f} ms, "
        f"raw verification {verify['raw_ms']:.1f} ms   ratio {verify['ratio']:.2f}\n"
        f"         without the casts {verify['bare_ms']:.2f} ms   ({verify['bytes']} and {verify['bare_bytes']} bytes)\n"
        f"certify  {certify['tellers']} tellers: {certify['first_ms']:.0f} ms after the deadline, at every node after "
        f"{certify['last_ms']:.0f} ms (grace {certify['grace_ms']} ms)"
    )


# --- verifying --------------------------------------------------------------------------------


def _time_verification(casts: int, times: int) -> dict[str, Any]:
    village = BenchCouncil(casts, TELLERS)
    full, bare = _certificates(village)
    data, bare_data = full.encode(), bare.encode()
    known = frozenset(full.tellers)
    assert verify_certificate(read_certificate(data), known).refusal is None
    full_seconds = _time_best(lambda: verify_certificate(read_certificate(data), known), times)
    bare_seconds = _time_best(lambda: verify_certificate(read_certificate(bare_data), known), times)
    signed = _signed(full)
    raw = _time_best(lambda: [crypto_sign_open(message, key) for message, key in signed], times)
    return {
        "casts": casts,
        "signatures": len(signed),
        "bytes": len(data),
        "bare_bytes": len(bare_data),
        "ms": full_seconds * 1e3,
        "bare_ms": bare_seconds * 1e3,
        "raw_ms": raw * 1e3,
        "ratio": raw / full_seconds,
    }


def _certificates(village: BenchCouncil) -> tuple[Certificate, Certificate]:
    """Hold a ballot in which everyone votes, and return its certificate with the votes and without them."""
    count = TellerGroup(village)
    deadline = count.now + 60_000
    ballot = count.say(seed("device", 0), TellerAction("ballot.open", build_ballot_body(village.council, deadline)))
    count.settle()
    for member in range(village.members):
        body = {"ballot": ballot, "revision": 0, "choice": "yes" if member % 3 else "no"}
        count.say(seed("device", member), TellerAction("ballot.cast", body, (ballot,)))
    state = village.council.ballot_box.ballots[ballot]
    count.now = deadline
    count.wait(lambda: state.certified)
    proof = state.certified[0]
    return (
        build_certificate(state, proof, lambda id: count.said[id], casts=True),
        build_certificate(state, proof, lambda id: count.said[id], casts=False),
    )


def _signed(certificate: Certificate) -> list[tuple[bytes, bytes]]:
    """Return the signatures that have to be checked to verify a certificate: (signature and message, key)."""
    signed = []
    for data in [certificate.opening, *(certificate.closes or []), *(certificate.casts or [])]:
        operation = decode_envelope(data).operation
        signed.append((operation.signature + OPERATION_DOMAIN + operation.header, operation.author))
    message = DECISION_DOMAIN + decision_message(certificate.record, certificate.round)
    return [*signed, *((signature + message, key) for key, signature in certificate.signatures)]


def _time_best(work: Any, times: int) -> float:
    best = float("inf")
    for _ in range(times):
        start = perf_counter()
        work()
        best = min(best, perf_counter() - start)
    return best


# --- from deadline to certificate -------------------------------------------------------------


def _time_certification(times: int) -> dict[str, Any]:
    with TemporaryDirectory() as folder:
        waits = trio.run(_hold_ballots, Path(folder), times)
    first, last = min(waits)
    return {"tellers": TELLERS, "ballots": times, "first_ms": first, "last_ms": last, "grace_ms": 1_000}


async def _hold_ballots(folder: Path, times: int) -> list[tuple[int, int]]:
    village = BenchCouncil(8, TELLERS)
    clock = _SkippingClock()
    async with AsyncExitStack() as stack:
        nodes = []
        for number in range(TELLERS):
            keys = NodeKeys(village.node_seed(number), village.teller_seed(number))
            starting = node_at(folder / str(number), keys=keys, chance=number, clock=clock)
            nodes.append(await stack.enter_async_context(starting))
        for node in nodes:
            await node.service.submit(village.founding())
        for node in nodes:
            for other in nodes:
                if other is not node:
                    await node.peer_connections.add_peer(parse_address(address(other)))
        council = village.id
        for node in nodes:
            await _wait_for_contact(node, council)
        return [await _hold_ballot(village, nodes, clock) for _ in range(times)]


async def _wait_for_contact(node: Node, council: bytes) -> None:
    """Wait until a node has synced this council with all other tellers."""
    while node.teller.count_contacts(node.service.get_council(council)) < TELLERS - 1:  # noqa: ASYNC110  # has no event
        await trio.sleep(0.05)


async def _hold_ballot(village: BenchCouncil, nodes: list[Node], clock: _SkippingClock) -> tuple[int, int]:
    """Hold one ballot, and return the ms from its deadline to the certificate at the first and at the last node."""
    council, first = village.id, nodes[0]
    for node in nodes:
        node.last_minute.tick(has_run=True)  # An idle teller has not noticed the others yet.
    deadline = clock() + OPEN_FOR
    opening = TellerAction("ballot.open", build_ballot_body(first.service.get_council(council), deadline))
    ballot = await _submit_action(first, village, 0, opening)
    for node in nodes:
        await settled(node, lambda node=node: _is_accepted(node, council, ballot))  # type: ignore[misc]  # called at once
    for member in range(village.members):
        body = {"ballot": ballot, "revision": 0, "choice": "yes"}
        await _submit_action(nodes[member % TELLERS], village, member, TellerAction("ballot.cast", body, (ballot,)))
    for node in nodes:
        await settled(node, partial(_has_casts, node, council, ballot, village.members))
    clock.skipped += max(0, deadline - LAST_WAIT - clock())
    for node in nodes:
        node.teller.wake()
    ends: list[int] = []

    async def wait(node: Node) -> None:
        state = node.service.get_council(council).ballot_box.ballots[ballot]
        await settled(node, lambda: bool(state.certified) or len(state.instances) > 1)
        ends.append(clock())

    async with trio.open_nursery() as nursery:
        for node in nodes:
            nursery.start_soon(wait, node)
    counted = first.service.get_council(council).ballot_box.ballots[ballot]
    assert len(counted.instances) == 1, "the ballot was extended: the tellers were not in contact"
    return min(ends) - deadline, max(ends) - deadline


def _is_accepted(node: Node, council: bytes, ballot: bytes) -> bool:
    state = node.service.get_council(council).ballot_box.ballots.get(ballot)
    return state is not None and state.accepted()


def _has_casts(node: Node, council: bytes, ballot: bytes, count: int) -> bool:
    return len(node.service.get_council(council).ballot_box.ballots[ballot].casts) == count


async def _submit_action(node: Node, village: BenchCouncil, member: int, action: TellerAction) -> bytes:
    envelope = sign_operation(
        node.service.get_council(village.id), seed("device", member), action, node.service.clock()
    )
    await node.service.submit([envelope.encode()])
    return envelope.operation.id
