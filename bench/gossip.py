"""Measure libp2p's gossip between nodes, compared with plain streams: the same bytes, between the same processes, in
the same run.

One node publishes batches of operations to four others, each in its own process, over loopback: first as fast as the
receivers confirm them, then twenty times a second, like a busy council. `ratio` is the throughput of gossip over that
of plain streams.
"""

import multiprocessing
import os
import struct
import time
from collections.abc import AsyncIterator, Awaitable, Callable
from dataclasses import dataclass, field
from multiprocessing.connection import Connection
from statistics import quantiles
from typing import Any

import trio

from folkmoot.engine.transport import Host, HostSettings, Stream, open_host
from folkmoot.support.peer_addresses import PeerKey

__all__ = ["run", "table"]

_TOPIC = "/folkmoot/bench/1"
_RAW = "/bench/raw/1"
_DONE = "/bench/done/1"
_LOOPBACK = ("/ip4/127.0.0.1/tcp/0",)
_HEADER = struct.Struct(">IQ")  # number of the message, monotonic nanoseconds when it was sent
_RECEIPT = struct.Struct(">IQ")  # number of the message, nanoseconds that it took
_MAX_IN_FLIGHT = 16  # unconfirmed messages allowed when sending at full speed
_PACE = 20  # messages a second while pacing
_LOSS_TIMEOUT = 5.0  # seconds to wait for stragglers before a message counts as lost


@dataclass
class _Tally:
    """The receivers' confirmations: the number of a message -> the nanoseconds that it took to each of them."""

    receivers: int
    took: dict[int, list[int]] = field(default_factory=dict)
    changed: trio.Event = field(default_factory=trio.Event)

    def note(self, receipt: bytes) -> None:
        number, nanoseconds = _RECEIPT.unpack(receipt)
        self.took.setdefault(number, []).append(nanoseconds)
        self.changed.set()
        self.changed = trio.Event()

    async def has(self, number: int) -> None:
        """Wait until every receiver has confirmed the message with this number."""
        while len(self.took.get(number, ())) < self.receivers:
            await self.changed.wait()


Send = Callable[[bytes], Awaitable[None]]


def run(quick: bool) -> dict[str, Any]:
    """Return the throughput and delays of gossip and of plain streams, with 4 receivers.

    quick: send a tenth of the messages, to one receiver.
    """
    receivers = 1 if quick else 4
    operations = 500
    size = 240
    fast, paced = (20, 20) if quick else (200, 200)
    spawn = multiprocessing.get_context("spawn")
    pipes, processes = [], []
    for _ in range(receivers):
        ours, theirs = spawn.Pipe()
        processes.append(spawn.Process(target=_receive, args=(theirs,), daemon=True))
        processes[-1].start()
        pipes.append(ours)
    try:
        addresses = [pipe.recv() for pipe in pipes]
        body = os.urandom(operations * size - _HEADER.size)
        measured = trio.run(_publish, addresses, body, fast, paced)
        for pipe in pipes:
            pipe.send("that is all")
        usage: list[float] = [pipe.recv() for pipe in pipes]
    finally:
        for process in processes:
            process.join(timeout=10)
            process.terminate()
    raw, gossip = measured["raw"], measured["gossip"]
    return {
        "ratio": round(raw["seconds"] / gossip["seconds"], 3),
        "gossip_operations_per_s": round(fast * operations / gossip["seconds"]),
        "raw_operations_per_s": round(fast * operations / raw["seconds"]),
        "receivers": receivers,
        "operations_in_a_message": operations,
        "bytes_in_an_operation": size,
        "messages_per_s": _PACE,
        "paced_operations_per_s": _PACE * operations,
        "lost": gossip["lost"],
        "gossip_p50_ms": gossip["p50_ms"],
        "gossip_p95_ms": gossip["p95_ms"],
        "raw_p50_ms": raw["p50_ms"],
        "raw_p95_ms": raw["p95_ms"],
        "p95_ratio": round(gossip["p95_ms"] / raw["p95_ms"], 2),
        "receiver_cpu_s": round(sum(usage) / receivers, 2),
    }


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    rows = [
        ("as fast as the receivers take it", "gossip", "plain streams", "ratio"),
        (
            "operations/s to each of the receivers",
            f"{result['gossip_operations_per_s']:,}",
            f"{result['raw_operations_per_s']:,}",
            f"{result['ratio']:.2f}",
        ),
        (f"{result['messages_per_s']} messages/s of {result['operations_in_a_message']} operations", "", "", ""),
        ("median, ms", f"{result['gossip_p50_ms']:.1f}", f"{result['raw_p50_ms']:.1f}", ""),
        (
            "95th percentile, ms",
            f"{result['gossip_p95_ms']:.1f}",
            f"{result['raw_p95_ms']:.1f}",
            f"{result['p95_ratio']:.2f}",
        ),
        ("messages lost", f"{result['lost']}", "0", ""),
    ]
    return "\n".join(f"{name:<42}{gossip:>12}{raw:>16}{ratio:>8}".rstrip() for name, gossip, raw, ratio in rows)


async def _publish(addresses: list[str], body: bytes, fast: int, paced: int) -> dict[str, dict[str, Any]]:
    tally = _Tally(len(addresses))

    async def read_receipts(stream: Stream) -> None:
        while (receipt := await stream.receive(_RECEIPT.size, timeout=600)) is not None:
            tally.note(receipt)

    async with open_host(HostSettings(os.urandom(32), _LOOPBACK, gossip=True)) as host:
        host.handle(_DONE, read_receipts)
        await host.subscribe(_TOPIC, _accept)
        peers = [await host.dial(address) for address in addresses]
        for peer in peers:
            await host.wait_for_subscriber(_TOPIC, peer)
        streams = [await host.open(peer, _RAW) for peer in peers]

        async def over_streams(message: bytes) -> None:
            async with trio.open_nursery() as nursery:
                for stream in streams:
                    nursery.start_soon(stream.send, message)

        async def over_gossip(message: bytes) -> None:
            await host.publish(_TOPIC, message)

        measured = {}
        for name, send in (("raw", over_streams), ("gossip", over_gossip)):
            await _send_at_full_speed(tally, send, body, range(5))  # warm up: windows and caches grow
            seconds = await _send_at_full_speed(tally, send, body, range(100, 100 + fast))
            measured[name] = {"seconds": seconds, **await _send_paced(tally, send, body, range(10_000, 10_000 + paced))}
        for stream in streams:
            await stream.reset()
    return measured


async def _send_at_full_speed(tally: _Tally, send: Send, body: bytes, numbers: range) -> float:
    """Send messages as fast as they are received, and return the seconds until every receiver has all of them.

    send: sends one message.
    body: the content of each.
    tally: the receivers' confirmations.
    numbers: those of the messages.
    """
    tally.took.clear()
    start = time.perf_counter()
    for number in numbers:
        if number - _MAX_IN_FLIGHT in numbers:
            await tally.has(number - _MAX_IN_FLIGHT)
        await send(_HEADER.pack(number, time.monotonic_ns()) + body)
    for number in numbers:
        await tally.has(number)
    return time.perf_counter() - start


async def _send_paced(tally: _Tally, send: Send, body: bytes, numbers: range) -> dict[str, Any]:
    """Send messages at a fixed rate, `_PACE` a second. Return the number of `lost` ones, and the median and 95th
    percentile of the ms that the others took.

    send: sends one message.
    body: the content of each.
    tally: the receivers' confirmations.
    numbers: those of the messages.
    """
    tally.took.clear()
    start = trio.current_time()
    for number in numbers:
        await trio.sleep_until(start + (number - numbers.start) / _PACE)
        await send(_HEADER.pack(number, time.monotonic_ns()) + body)
    with trio.move_on_after(_LOSS_TIMEOUT):
        for number in numbers:
            await tally.has(number)
    delays_ms = [nanoseconds / 1e6 for delays in tally.took.values() for nanoseconds in delays]
    cuts = quantiles(delays_ms, n=20)
    return {
        "lost": len(numbers) * tally.receivers - len(delays_ms),
        "p50_ms": round(cuts[9], 2),
        "p95_ms": round(cuts[18], 2),
    }


def _receive(pipe: Connection) -> None:
    """Receive messages in a process of its own.

    pipe: the connection to the process that measures.
    """
    trio.run(_run_receiver, pipe)
    usage = os.times()
    pipe.send(usage.user + usage.system)


async def _run_receiver(pipe: Connection) -> None:
    async with open_host(HostSettings(os.urandom(32), _LOOPBACK, gossip=True)) as host:

        async def confirm(stream: Stream) -> None:
            async with await host.open(stream.peer, _DONE) as done:
                while (message := await stream.receive(1 << 20, timeout=600)) is not None:
                    await done.send(_make_receipt(message))

        host.handle(_RAW, confirm)
        gossip = await host.subscribe(_TOPIC, _accept)
        pipe.send(host.addresses[0])
        async with trio.open_nursery() as nursery:
            nursery.start_soon(_gossip, host, gossip)
            await trio.to_thread.run_sync(pipe.recv)
            nursery.cancel_scope.cancel()


async def _gossip(host: Host, messages: AsyncIterator[tuple[PeerKey, bytes]]) -> None:
    streams: dict[PeerKey, Stream] = {}
    async for publisher, message in messages:
        if publisher not in streams:
            streams[publisher] = await host.open(publisher, _DONE)
        await streams[publisher].send(_make_receipt(message))


def _make_receipt(message: bytes) -> bytes:
    number, sent = _HEADER.unpack_from(message)
    return _RECEIPT.pack(number, time.monotonic_ns() - sent)


async def _accept(publisher: PeerKey, data: bytes) -> bool:
    return True
