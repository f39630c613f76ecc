"""Measure how fast a new node fetches all operations of a council from another process over libp2p, until they are
verified and on disk.

It does so several times over one connection, each time into an empty database. The raw reference is PyNaCl's
verification of such signatures on one core of the fresh node's process. The two alternate, so that a machine whose
speed changes slows both. `traffic` is the data on the wire in both directions, relative to the bytes of the operations
themselves. All processes share the machine. If other programs run on it, the CPU seconds of each process are more
reliable than the clock.
"""

import gc
import json
from pathlib import Path
from tempfile import TemporaryDirectory
from time import perf_counter, process_time
from typing import Any

import trio

from bench._peer import cpu_seconds, run_peer
from bench._village import BenchCouncil, time_verification
from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.signature_pool import SignaturePool
from folkmoot.engine.p2p.sync_initiator import SyncInitiator
from folkmoot.engine.p2p.sync_session import SYNC_PROTOCOL
from folkmoot.engine.storage.store import Store
from folkmoot.engine.transport import HostSettings, open_host
from folkmoot_protocol.log.operation import Envelope, decode_envelope

__all__ = ["run", "table"]

LAPS = 5
"""The number of times that the whole council is fetched."""


def run(quick: bool) -> dict[str, Any]:
    """Return the time in which a new node fetches a whole council, compared with verifying its signatures.

    quick: use fewer operations, and fetch them once.

    `ratio`: the time in which PyNaCl alone verifies the signatures over that for fetching, for operations without
    attachments and a new node with one process. `two_cores`: the same with an additional process that verifies
    signatures. `comments`: the same for comments, each with a text.

    `cpu`: the CPU seconds of each process: the new node, its additional process (its start included), and the node that
    sends; and `verification`, those of PyNaCl alone for as many operations. `cpu_ratio`: the last of these over those
    of the new node and its additional process. `operations`: the number of all that arrived.
    """
    count = 200 if quick else 7_000  # no examiner starts for fewer operations
    laps = 1 if quick else LAPS
    one_core, two_cores = _measure(count, "plain", (1, 2), laps)
    (comments,) = _measure(count, "texts", (1,), laps)
    return {**one_core, "two_cores": two_cores, "comments": comments}


def _measure(count: int, kind: str, core_counts: tuple[int, ...], laps: int) -> list[dict[str, Any]]:
    with TemporaryDirectory() as folder, run_peer("serve", f"{folder}/server", str(count), kind) as server:
        assert server.stdout is not None
        offer = json.loads(server.stdout.readline())
        return [trio.run(_fetch, Path(folder), offer, cores, server.pid, laps) for cores in core_counts]


async def _fetch(folder: Path, offer: dict[str, Any], cores: int, server: int, laps: int) -> dict[str, Any]:
    village = BenchCouncil()
    signature_pool = SignaturePool(cores - 1, idle_seconds=600.0)
    sample = [decode_envelope(data) for data in village.talk(offer["operations"])]
    half = len(sample) // 2
    times = dict.fromkeys(("seconds", "verifying", "node", "server", "verification"), 0.0)
    traffic = 0

    def verify(part: list[Envelope]) -> None:
        start = process_time()
        times["verifying"] += time_verification(part)
        times["verification"] += process_time() - start

    async with open_host(HostSettings(village.node_seed(1))) as host, trio.open_nursery() as nursery:
        await nursery.start(signature_pool.run)
        peer_key = await host.dial(offer["address"])
        gc.freeze()  # like a node after its start
        for lap in range(laps):
            store = Store(folder / f"fresh{cores}-{lap}.db")
            service = CouncilService(store, lambda: 0, village.node(1), signature_pool=signature_pool)
            await service.fetch_council(village.id, [(village.node(0), ())])
            verify(sample[:half])
            server_cpu, own_cpu, start = cpu_seconds(server), process_time(), perf_counter()
            async with await host.open(peer_key, SYNC_PROTOCOL) as stream:
                report = await SyncInitiator(service, stream).run(village.id)
                await stream.finish()
            times["seconds"] += perf_counter() - start
            times["node"] += process_time() - own_cpu
            times["server"] += cpu_seconds(server) - server_cpu
            verify(sample[half:])  # half before and half after, so that changes in the machine's load affect both alike
            assert report.complete
            assert len(service.councils[village.id]) == offer["operations"]
            traffic += report.bytes_in + report.bytes_out
            store.close()
            del service, store
            gc.collect()  # not during the next measurement
        examiner = sum(map(cpu_seconds, signature_pool.worker_pids))
        nursery.cancel_scope.cancel()
    operations = laps * offer["operations"]
    return {
        "ratio": times["verifying"] / times["seconds"],
        "cpu_ratio": times["verification"] / (times["node"] + examiner),
        "sync_per_s": operations / times["seconds"],
        "verify_per_s": operations / times["verifying"],
        "traffic": traffic / (laps * offer["bytes"]),
        "operations": operations,
        "cores": cores,
        "bytes": offer["bytes"] / offer["operations"],
        "cpu": {
            "node": times["node"],
            "examiner": examiner,
            "server": times["server"],
            "verification": times["verification"],
        },
    }


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    lines = []
    parts = {"plain operations": result, "two cores": result["two_cores"], "comments with a text": result["comments"]}
    for name, part in parts.items():
        lines.append(
            f"{name:22s} {part['sync_per_s']:8.0f}/s   raw verification {part['verify_per_s']:8.0f}/s"
            f"   ratio {part['ratio']:.3f}   of CPU time {part['cpu_ratio']:.3f}   traffic {part['traffic']:.3f}"
            f"   ({part['operations']} of {part['bytes']:.0f} bytes; CPU seconds: "
            + ", ".join(f"{name} {seconds:.2f}" for name, seconds in part["cpu"].items())
            + ")"
        )
    return "\n".join(lines)
