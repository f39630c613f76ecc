"""A node in its own process, for benchmarks of the network: `python -m bench._peer ROLE HOME ...`.

It prints one line of JSON when it is ready, and one when it is done.
"""

import json
import logging
import os
import sys
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from subprocess import PIPE, Popen
from typing import Any

import trio

from bench._village import BenchCouncil
from folkmoot.engine.councils.operation_observers import StoredOperation
from folkmoot.engine.home.keystore import NodeKeys
from folkmoot.engine.p2p.retry_interval import RetryIntervals
from folkmoot.engine.storage.metadata import PendingJoin
from folkmoot.support.peer_addresses import parse_address
from folkmoot.testing import address, node_at
from folkmoot_protocol.log.operation import decode_envelope

__all__ = ["cpu_seconds", "keys_of", "print_json", "run_peer"]

SELDOM = RetryIntervals(every=3600.0)
"""Intervals so long that nodes only sync when there is something new, and never because time has passed."""


def keys_of(village: BenchCouncil, member: int) -> NodeKeys:
    """Return the keys of a member's node.

    village: the council.
    member: the member's number.
    """
    return NodeKeys(village.node_seed(member), b"t" * 32)


def print_json(value: dict[str, Any]) -> None:
    """Print a message as one line of JSON, for the process that waits for it."""
    print(json.dumps(value), flush=True)


def cpu_seconds(process: int, *, ended: bool = False) -> float:
    """Return the CPU time of the process with this id.

    ended: whether to include its own processes that have ended.
    """
    own = time.clock_gettime(~process << 3 | 2)  # like clock_getcpuclockid(3) on Linux; /proc counts in 10 ms
    if not ended:
        return own
    fields = Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()
    return own + sum(map(int, fields[13:15])) / os.sysconf("SC_CLK_TCK")


@contextmanager
def run_peer(*args: str) -> Iterator[Popen[str]]:
    """Run `python -m bench._peer` with these arguments until the end of the block. The caller reads its standard
    output.
    """
    with Popen([sys.executable, "-m", "bench._peer", *args], stdout=PIPE, stdin=PIPE, text=True) as process:
        try:
            yield process
        finally:
            process.kill()


async def serve(home: Path, count: int, texts: bool) -> None:
    """Run a node with this many operations, which sends them to every peer that asks.

    home: its data folder.
    texts: whether the operations are comments with a text.
    """
    village = BenchCouncil()
    async with node_at(home, keys=keys_of(village, 0), pace=SELDOM) as node:
        await node.service.submit(village.founding())
        encoded = list(village.talk(count, texts=texts))
        await node.service.submit(encoded)
        size = sum(map(len, encoded)) + sum(map(len, village.founding()))
        print_json({"address": address(node), "operations": len(node.service.councils[village.id]), "bytes": size})
        await trio.sleep_forever()


class _AgeRecorder:
    """Records the age of each operation when it is on disk here: the clock minus the operation's own time, in ms."""

    def __init__(self) -> None:
        self.ages: list[float] = []
        self.last = 0

    def handle_saved(self, arrivals: Sequence[StoredOperation]) -> None:
        """Record the ages of these operations."""
        self.last = time.time_ns()
        now = self.last / 1_000_000
        self.ages += [now - decode_envelope(arrival.envelope).operation.time for arrival in arrivals]

    def handle_missing(self, council: bytes, source: bytes | None) -> None:
        """Do nothing, since only stored operations are measured."""

    def handle_attachment(self, _council: bytes, _operation: bytes, _source: bytes | None) -> None:
        """Do nothing, since only stored operations are measured."""

    def handle_pending_join(self, pending_join: PendingJoin) -> None:
        """Do nothing, since only stored operations are measured."""


async def listen(home: Path, member: int, publisher: str, count: int) -> None:
    """Run a member's node that waits until this many operations have arrived, twice. Each time it prints how old they
    were.

    home: its data folder.
    publisher: the address of the node that sends them.
    """
    village = BenchCouncil()
    async with node_at(home, keys=keys_of(village, member), pace=SELDOM) as node:
        await node.service.submit(village.founding())
        await node.peer_connections.add_peer(parse_address(publisher))
        events = node.host.events()
        while parse_address(publisher).peer not in node.host.list_connected_peers():
            await anext(events)
        for _ in range(2):
            recorder = _AgeRecorder()
            node.service.observe(recorder)
            print_json({"ready": member})
            while len(recorder.ages) < count:
                await node.service.changed.wait()
            ages = sorted(recorder.ages)
            print_json({"last": recorder.last, "p50": ages[len(ages) // 2], "p95": ages[len(ages) * 95 // 100]})


def main(args: Sequence[str]) -> None:
    """Run this process as the node that `args` describes: its role (`serve` or `listen`), its data folder, and further
    arguments.
    """
    logging.disable()
    role, home, *rest = args
    if role == "serve":
        trio.run(serve, Path(home), int(rest[0]), rest[1] == "texts")
    else:
        trio.run(listen, Path(home), int(rest[0]), rest[1], int(rest[2]))


if __name__ == "__main__":
    main(sys.argv[1:])
