"""Measure how fast new operations reach four connected nodes, each in its own process, until they are verified there
and on disk.

First, operations are sent as fast as the nodes can take them, in bursts that wait for no one, to measure how many a
second reach the slowest node. Then they are sent at a human pace, to measure how old an operation is when it is on disk
at the others. The raw reference is PyNaCl's verification on one core of the publisher's process in the same run. Five
processes share the machine's cores.
"""

import json
import os
from contextlib import ExitStack
from pathlib import Path
from subprocess import Popen
from tempfile import TemporaryDirectory
from time import time_ns
from typing import Any

import trio

from bench._peer import SELDOM, keys_of, run_peer
from bench._village import BenchCouncil, seed, time_verification
from folkmoot.runtime.run import Node, read_clock
from folkmoot.testing import address, node_at
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.operation import Draft, decode_envelope

__all__ = ["run", "table"]

LISTENERS = 4
PACE = 20  # bursts a second at a human pace


def run(quick: bool) -> dict[str, Any]:
    """Return how many operations a second reach the other nodes, and how old they are then.

    quick: send fewer operations, to one node.

    `latency` has these ages in ms, at the slowest node.
    """
    with TemporaryDirectory() as folder, ExitStack() as stack:
        return trio.run(_publish, Path(folder), stack, 50 if quick else 5_000, 1 if quick else LISTENERS)


async def _publish(folder: Path, stack: ExitStack, count: int, nodes: int) -> dict[str, Any]:
    village = BenchCouncil()
    async with node_at(folder / "publisher", keys=keys_of(village, 0), pace=SELDOM) as node:
        await node.service.submit(village.founding())
        args = ("listen", str(folder), address(node), str(count))
        listeners = [
            stack.enter_context(run_peer("listen", f"{folder}/{member}", str(member), args[2], args[3]))
            for member in range(1, nodes + 1)
        ]
        for listener in listeners:
            await _read_report(listener)
        encoded = list(village.talk(count))
        sample = [decode_envelope(data) for data in encoded[:1_000]]
        verifying = time_verification(sample)
        start_ns = time_ns()
        for begin in range(0, count, 500):
            await node.service.submit(encoded[begin : begin + 500])
        fast = [await _read_report(listener) for listener in listeners]
        verifying += time_verification(sample)
        for listener in listeners:
            await _read_report(listener)
        await _submit_paced(node, village, count)
        slow = [await _read_report(listener) for listener in listeners]
    per_s = count / ((max(report["last"] for report in fast) - start_ns) / 1e9)
    verify_per_s = 2 * len(sample) / verifying
    return {
        "ratio": per_s / verify_per_s,
        "push_per_s": per_s,
        "verify_per_s": verify_per_s,
        "operations": count,
        "listeners": nodes,
        "cores": os.cpu_count(),
        "latency": {"p50_ms": max(report["p50"] for report in slow), "p95_ms": max(report["p95"] for report in slow)},
    }


async def _read_report(process: "Popen[str]") -> dict[str, Any]:
    assert process.stdout is not None
    line = await trio.to_thread.run_sync(process.stdout.readline)
    report = json.loads(line)
    assert isinstance(report, dict)
    return report


async def _submit_paced(node: Node, village: BenchCouncil, count: int) -> None:
    """Submit this many of the council's operations to a node, five at a time, each signed just before."""
    author = seed("device", 0)
    for burst in range(count // 5):
        envelopes = []
        draft = node.service.get_heads(village.id)
        for number in range(5):
            body = {"answer": seed(burst, number), "value": number}
            operation = Draft(
                village.id, derive_public_key(author), draft.depth, draft.deps, read_clock(), "poll.answer", body
            )
            envelopes.append(operation.signed(author).encode())
        await node.service.submit(envelopes)
        await trio.sleep(1 / PACE)


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    latency = result["latency"]
    return (
        f"as fast as possible  {result['push_per_s']:8.0f}/s at the slowest of {result['listeners']}"
        f"   raw verification {result['verify_per_s']:8.0f}/s   ratio {result['ratio']:.3f}"
        f"   ({result['cores']} cores for {result['listeners'] + 1} processes)\n"
        f"at a human pace      on disk elsewhere after {latency['p50_ms']:.0f} ms (p50), {latency['p95_ms']:.0f} ms (p95)"
    )
