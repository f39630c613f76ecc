"""Measure how one operation spreads in a council of 32 nodes, and the traffic of these nodes while nothing happens.

Each node is a process with the usual intervals, and can be dialled on loopback. One is the teller's. The operations are
comments of 700 characters. *Silent* nodes are stopped, but keep their connections: the teller, and three of the
author's peers. Traffic is that of whole IP packets, in and out. For the idle traffic the nodes' clocks run faster, and
the last operation counts as hours old. On a busy machine pings then time out, which adds traffic.

The limits: each other node needs one copy; nothing is faster than the first node that gets it; and each connection
needs a ping a minute, to stay open in routers.
"""

import multiprocessing
import os
import signal
import time
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from statistics import fmean, median, median_low
from tempfile import TemporaryDirectory
from typing import Any, Final

from bench._measured_node import NodeState, run_measured_node
from bench._peer import keys_of
from bench._village import BenchCouncil, seed
from folkmoot.engine.p2p.neighbours import NEIGHBOURS
from folkmoot.engine.p2p.sync import Syncer
from folkmoot.runtime.demo.village import free_ports
from folkmoot_protocol.time_units import DAY_SECONDS

__all__ = ["run", "table"]

_MONTH_SECONDS: Final = 30 * DAY_SECONDS
_PING_BYTES: Final = 2 * (52 + 30) + 52  # a ping, its answer, and TCP's acknowledgement of that
_SYNC_PERIOD: Final = 480  # the seconds in which each idle node syncs once, on average
_PATIENCE: Final = 60


class _Swarm:
    """The running nodes of one council, by number. The teller has the number 0."""

    def __init__(self, folder: Path, size: int) -> None:
        addresses = [f"/ip4/127.0.0.1/tcp/{port}" for port in free_ports(size)]
        self.village = village = BenchCouncil(size, addresses=addresses)
        self.awake = list(range(size))
        context = multiprocessing.get_context("forkserver")
        context.set_forkserver_preload([run_measured_node.__module__])
        self._pipes, self._processes = [], []
        for number in self.awake:
            ours, theirs = context.Pipe()
            keys = keys_of(village, number)  # No teller's key, so the nodes write nothing themselves.
            args = (folder / str(number), keys, addresses[number], bytes(village.id), theirs)
            self._processes.append(context.Process(target=run_measured_node, args=args, daemon=True))
            self._pipes.append(ours)
            self._processes[-1].start()

    def close(self) -> None:
        for process in self._processes:
            process.kill()
            process.join()

    def start(self) -> None:
        """Give all nodes the log, and then let them go online together."""
        for pipe in self._pipes:
            pipe.send(self.village.founding())
            pipe.recv()
        self.ask()

    def ask(self, command: str = "state", value: object = None, numbers: Sequence[int] = ()) -> list[NodeState]:
        """Give a command to some nodes, by default all that are awake, and return their states."""
        for number in numbers or self.awake:
            self._pipes[number].send((command, value))
        return [self._pipes[number].recv() for number in numbers or self.awake]

    def silence(self, numbers: Sequence[int]) -> None:
        """Stop some nodes without ending their connections."""
        for number in numbers:
            self._signal(number, signal.SIGSTOP)
            self.awake.remove(number)

    def keep_only(self, numbers: Sequence[int]) -> None:
        """Wake these nodes, and kill all others."""
        for number in range(len(self._processes)):
            self._signal(number, signal.SIGCONT if number in numbers else signal.SIGKILL)
        self.awake = list(numbers)

    def _signal(self, number: int, kind: signal.Signals) -> None:
        pid = self._processes[number].pid
        assert pid is not None
        os.kill(pid, kind)

    def wait_until_settled(self) -> None:
        """Wait until all nodes have their neighbours, and their first syncs and doubled connections have ended."""
        before = None
        for _ in range(_PATIENCE):
            time.sleep(4)
            peers = [state.peers for state in self.ask()]
            if peers == before and min(map(len, peers)) > NEIGHBOURS:
                return time.sleep(4)
            before = peers
        raise TimeoutError("The nodes have not found their neighbours.")

    def spread_comment(self, author: int) -> dict[str, float]:
        """Write a comment on one node, and return what it took until all that are awake had it."""
        village, before = self.village, self.ask()
        text = f"{len(village.envelopes):4}" + "water " * 116
        village.say(seed("device", author), "comment.write", {"on": village.id, "text": 0}, (village.id,), text)
        (start,) = self.ask("submit", [village.envelopes[-1].encode()], [author])
        for _ in range(_PATIENCE):
            if all(state.operations == len(village.envelopes) for state in self.ask()):
                break
            time.sleep(1)
        else:
            raise TimeoutError("A comment has not reached all nodes.")
        time.sleep(1.5)  # The last nodes still name it to their peers.
        after = self.ask()
        delays = sorted(state.saved_at - start.saved_at for state in after)
        pairs = list(zip(before, after, strict=True))
        return {
            "copies": sum(new.copies - old.copies for old, new in pairs),
            "seconds": delays[-1],
            "first_seconds": delays[1],
            "bytes": sum(new.traffic - old.traffic for old, new in pairs) // 2,
        }

    def measure_idle(self, seconds: float, speed: float, pause: float) -> dict[str, float]:
        """Return the traffic in a month, from this many seconds on clocks that run `speed` times faster.

        pause: the seconds on these clocks before the measurement, in which pings and retries reach their intervals.
        """
        for number in self.awake:  # Spread the syncs evenly over their period.
            self.ask("quiet", 4096 + number * Syncer.QUIET_ROUNDS // len(self.awake), [number])
        self.ask("speed", speed)
        time.sleep(pause / speed)
        before, start = self.ask(), time.monotonic()
        time.sleep(seconds / speed)
        after, elapsed = self.ask("speed", 1), (time.monotonic() - start) * speed
        teller, *members = [(new.traffic - old.traffic) / elapsed for old, new in zip(before, after, strict=True)]
        connections = fmean(len(state.peers) for state in after[1:])
        return {
            "member_bytes": round(fmean(members) * _MONTH_SECONDS),
            "busiest_member_bytes": round(max(members) * _MONTH_SECONDS),
            "teller_bytes": round(teller * _MONTH_SECONDS),
            "limit_bytes": round(connections * _PING_BYTES * _MONTH_SECONDS / 60),
            "connections": connections,
            "teller_reconnections": after[0].connections - before[0].connections,
        }


@contextmanager
def _open_swarm(size: int) -> Iterator[_Swarm]:
    with TemporaryDirectory() as folder:
        swarm = _Swarm(Path(folder), size)
        try:
            swarm.start()
            swarm.wait_until_settled()
            yield swarm
        finally:
            swarm.close()


def _take_medians(rows: Sequence[dict[str, float]]) -> dict[str, float]:
    return {key: (median if "seconds" in key else median_low)([row[key] for row in rows]) for key in rows[0]}


def run(quick: bool) -> dict[str, Any]:
    """Return the medians for a comment with `all` nodes awake and with four `silent` ones, and the `idle` traffic.

    `away` is the idle traffic while only the teller and one member are online, without their attempts to dial.

    quick: use 7 nodes, fewer comments, and a shorter idle time.
    """
    size, comments = (7, 1) if quick else (32, 5)
    with _open_swarm(size) as swarm:
        idle = swarm.measure_idle(_SYNC_PERIOD / 4 if quick else _SYNC_PERIOD, 20 if quick else 10, 60)
        author = size - 1
        swarm.spread_comment(author)  # This opens the streams.
        normal = [swarm.spread_comment(author) for _ in range(comments)]
        peers = swarm.ask(numbers=[author])[0].peers
        swarm.silence([number for number in swarm.awake if swarm.village.node(number) in peers][:4])
        silent = [swarm.spread_comment(author) for _ in range(comments)]
        swarm.keep_only([0, author])
        away = swarm.measure_idle(_SYNC_PERIOD / 4 if quick else 2 * _SYNC_PERIOD, 30, 30 if quick else _SYNC_PERIOD)
    return {"nodes": size, "all": _take_medians(normal), "silent": _take_medians(silent), "idle": idle, "away": away}


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text. The targets are those for 32 nodes."""
    size, normal, silent, idle, away = (result[key] for key in ("nodes", "all", "silent", "idle", "away"))
    rows = [
        (f"{size} nodes", "measured", "target", "limit"),
        ("copies of one operation", normal["copies"], size + 12, size - 1),
        ("until all have it, s", f"{normal['seconds']:.3f}", 0.3, f"{normal['first_seconds']:.3f}"),
        ("its traffic in all, kB", f"{normal['bytes'] / 1e3:.0f}", "", ""),
        ("with the teller and three members silent: copies", silent["copies"], "", size - 5),
        ("  until all have it, s", f"{silent['seconds']:.3f}", 3, f"{silent['first_seconds']:.3f}"),
        (
            "idle traffic of a member's node in a month, MB",
            idle["member_bytes"] // 10**6,
            250,
            idle["limit_bytes"] // 10**6,
        ),
        ("  its connections", f"{idle['connections']:.1f}", "", ""),
        ("  of the busiest member's node", idle["busiest_member_bytes"] // 10**6, "", ""),
        ("  of the teller", idle["teller_bytes"] // 10**6, "", ""),
        ("  its reconnections, 0 unless the machine is busy", idle["teller_reconnections"], "", ""),
        (
            "  a member's, if all but the teller are offline",
            away["member_bytes"] // 10**6,
            "",
            away["limit_bytes"] // 10**6,
        ),
    ]
    return "\n".join(f"{name:<50}{value:>10}{target:>8}{limit:>8}".rstrip() for name, value, target, limit in rows)
