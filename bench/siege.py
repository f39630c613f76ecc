"""Measure how long an honest member waits for an answer during attacks by hostile peers, and the memory they leave.

Each type of hostile peer attacks a real node for some seconds, from its own process. Meanwhile, a member repeatedly
asks the node for a council of 100 comments, on one connection. The raw reference is the same request to the same node
before the attack. All processes share the machine's cores, so a part of the effect is the work of the hostile peers
themselves.
"""

import sys
import time
from pathlib import Path
from signal import SIGKILL
from statistics import median, quantiles
from subprocess import DEVNULL
from tempfile import TemporaryDirectory
from typing import Any

import trio

from folkmoot.engine.p2p.sync_messages import EndOfOperations, Hello, OperationRangeRequest, decode_frame, encode_frame
from folkmoot.engine.p2p.sync_session import SYNC_PROTOCOL
from folkmoot.engine.transport import Host, HostSettings, open_host
from folkmoot_protocol.ids import format_node_key
from tests.network.councils import HALL, all_envelopes, keys_of, make_people
from tests.network.hostile_peers import BESIEGERS, AttackTarget
from tests.support.councils.small_councils import World, small_charter
from tests.support.nodes.node_processes import NodeProcess

__all__ = ["run", "table"]

ADA, *FALSE = make_people(6)
_MAX_FRAME_BYTES = 1 << 20
_STARTUP_SECONDS = 5  # seconds for a process to begin


def run(quick: bool) -> dict[str, Any]:
    """Return the measurements for each type of hostile peer.

    quick: measure one type, for a shorter time.

    `quiet_ms`, `ms` and `p95_ms`: the times of an answer before the attack, and their median and 95th percentile during
    it; `before` and `after`: the node's memory in bytes.
    """
    world = World(founder=ADA, charter=small_charter(visibility="public"))
    for number, person in enumerate(FALSE):
        world.admit(person, ADA, *FALSE[:number])
    for n in range(100):
        world.say(ADA, "comment.write", {"on": world.council.id, "text": 0}, (world.council.id,), texts=(f"{n}" * 200,))
    names = list(BESIEGERS)[:1] if quick else list(BESIEGERS)
    return {"seconds": 1 if quick else 15, "peers": {name: _besiege(world, name, 1 if quick else 15) for name in names}}


def _besiege(world: World, name: str, seconds: float) -> dict[str, float]:
    with TemporaryDirectory() as folder:
        node = NodeProcess(Path(folder) / "hall", keys_of(HALL))
        node.settle("/ip4/127.0.0.1/tcp/0")
        node.hold(all_envelopes(world))
        node.begin()
        try:
            node.ready()
            address = node.ask("GET", "/v1/node")["addresses"][0]
            return trio.run(_measure, node, world.council.id, address, name, seconds)
        finally:
            node.end(SIGKILL)


async def _measure(node: NodeProcess, council: bytes, address: str, name: str, seconds: float) -> dict[str, float]:
    async with open_host(HostSettings(ADA.node_seed)) as honest:
        await honest.dial(f"{address}/p2p/{format_node_key(HALL.node)}")
        await _run_attacker(name, address, council, 1)  # Warm up, so that one-time allocations are not counted.
        quiet = await _time_requests(honest, council, seconds / 3)
        before = node.memory()
        async with trio.open_nursery() as nursery:
            nursery.start_soon(_run_attacker, name, address, council, seconds)
            await trio.sleep(min(3, seconds / 3))  # Wait for the attack to begin.
            busy = await _time_requests(honest, council, seconds)
        await trio.sleep(seconds)  # Let the node release what the attack left behind.
        after = node.memory()
    return {
        "quiet_ms": median(quiet),
        "ms": median(busy),
        "p95_ms": quantiles(busy, n=20)[-1],
        "asked": len(busy),
        "before": before,
        "after": after,
    }


async def _run_attacker(name: str, address: str, council: bytes, seconds: float) -> None:
    args = [sys.executable, "-m", "bench.siege", name, address, council.hex(), str(seconds)]
    with trio.move_on_after(seconds + _STARTUP_SECONDS):  # The process may not exit by itself.
        await trio.run_process(args, stdout=DEVNULL)


async def _time_requests(honest: Host, council: bytes, seconds: float) -> list[float]:
    """Repeatedly ask the node under attack for the whole council for this many seconds, and return the ms that each
    answer took.

    honest: the member's connection.
    council: its id.
    """
    times_ms: list[float] = []
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline or len(times_ms) < 2:
        start = time.perf_counter()
        async with await honest.open(HALL.node, SYNC_PROTOCOL) as stream:
            await stream.send(encode_frame(Hello(council, 1, 0, (council,))))
            await stream.receive(_MAX_FRAME_BYTES)
            await stream.send(encode_frame(OperationRangeRequest(0, b"")))
            while (data := await stream.receive(_MAX_FRAME_BYTES)) is not None and decode_frame(
                data
            ) != EndOfOperations():
                pass
        times_ms.append(1000 * (time.perf_counter() - start))
        await trio.sleep(0.05)
    return times_ms


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    lines = [f"{'':24}{'alone':>8}{'besieged':>10}{'p95':>8}   memory after / before"]
    for name, row in result["peers"].items():
        lines.append(
            f"{name:24}{row['quiet_ms']:5.0f} ms{row['ms']:7.0f} ms{row['p95_ms']:5.0f} ms"
            f"   {row['after'] / row['before']:.2f}   ({row['before'] / 1e6:.0f} MB)"
        )
    return "\n".join(lines)


async def _attack(name: str, address: str, council: bytes, seconds: float) -> None:
    siege, ends = (
        AttackTarget(address, HALL.node, council, FALSE, 300 if seconds > 1 else 30),
        time.monotonic() + seconds,
    )
    while time.monotonic() < ends:
        await BESIEGERS[name](siege)


if __name__ == "__main__":
    trio.run(_attack, sys.argv[1], sys.argv[2], bytes.fromhex(sys.argv[3]), float(sys.argv[4]))
