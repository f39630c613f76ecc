"""Measure a host, a server that runs many councils, each in a process that stops (sleeps) while no one uses it: its
memory, the first page, and votes that end all at once.

The host, its councils and the phones run on loopback. Memory is the proportional set size, in which memory that several
processes share counts once. The votes end in the same minute, and a minute before that everything is killed. The
councils allow no extensions, since they would otherwise wait for votes after that outage.
"""

import os
import shutil
import signal
import time
from itertools import product
from pathlib import Path
from statistics import median
from tempfile import TemporaryDirectory
from typing import Any, Final

import psutil
import trio

from folkmoot_protocol.ids import parse_operation_id
from tests.support.councils.small_councils import Person, World
from tests.support.nodes.hosts import HostHome, host_council, load_ballot, make_voting_council

__all__ = ["run", "table"]

_LETTERS: Final = "abcdefgh"
_ADA: Final = Person("Ada")
_TEMPLATE: Final = "zzzzzzzzzz"
_PATIENCE_SECONDS: Final = 300


def run(quick: bool) -> dict[str, Any]:
    """Return the measurements of a host with `councils` that sleep, and of `votes` that end at once.

    `asleep` and `awake`: bytes of memory for the whole host, and for each council that is awake. `cpu`: the share of a
    core while all sleep. `first` and `slowest`: the median and the longest time until the first page of a sleeping
    council, in seconds. `results`: how many of the votes were counted, and `late`: the seconds from the end of the
    votes until the last result has been read.
    """
    councils, votes, ahead = (1, 1, 20) if quick else (100, 200, 60)
    with TemporaryDirectory() as folder:
        result = _measure_sleep(Path(folder) / "asleep", councils, 2 if quick else 30)
        return {**result, **_measure_votes(Path(folder) / "votes", votes, ahead)}


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as readable sentences."""
    return "\n".join(
        [
            f"{result['councils']} councils asleep: {result['asleep'] / 1e6:.0f} MB and {100 * result['cpu']:.2f} % of a core",
            f"a council awake: {result['awake'] / 1e6:.0f} MB; its first page after {result['first']:.2f} s, at most {result['slowest']:.2f} s",
            f"{result['votes']} votes that end at once, killed before: {result['results']} results within {result['late']:.0f} s",
        ]
    )


def _measure_sleep(folder: Path, councils: int, seconds: int) -> dict[str, Any]:
    host = HostHome(folder)
    host.set_up(councils + 1)
    trio.run(host_council, host, _TEMPLATE, World(founder=_ADA))
    labels = _copy_room(host, councils)
    with host.running() as process:
        while any((host.path / "rooms" / label / "wake.json").exists() is False for label in labels) or _list_rooms(
            process
        ):
            time.sleep(0.5)
        processes = [process, *_list_children(process)]
        before = sum(map(_read_cpu, processes))
        time.sleep(seconds)
        cpu = (sum(map(_read_cpu, processes)) - before) / seconds
        asleep, times = sum(map(_read_memory, processes)), []
        for label in labels[:20]:
            start = time.perf_counter()
            host.phone(label).ask("/")
            times.append(time.perf_counter() - start)
        awake = median(map(_read_memory, _list_rooms(process)))
    return {
        "councils": councils,
        "asleep": asleep,
        "cpu": cpu,
        "awake": awake,
        "first": median(times),
        "slowest": max(times),
    }


def _measure_votes(folder: Path, votes: int, ahead: int) -> dict[str, Any]:
    host = HostHome(folder)
    host.set_up(votes + 1)
    ends = time.time() + 3 * ahead
    world, ballot = make_voting_council(_ADA, round(1000 * ends), extensions=0)
    trio.run(host_council, host, _TEMPLATE, world)
    with host.running():
        ada = host.phone(_TEMPLATE, _ADA)
        ada.sign_in()
        ada.say(
            world.council.id,
            "ballot.cast",
            {"ballot": parse_operation_id(ballot), "revision": 0, "choice": "yes"},
            [ballot],
        )
    labels = _copy_room(host, votes)
    with host.running() as process:
        time.sleep(max(0.0, ends - ahead - time.time()))
        os.kill(process, signal.SIGSTOP)  # Otherwise it would start the councils again.
        # The host comes last, because the others end by themselves once it is gone.
        for pid in [*_list_rooms(process), *_list_children(process), process]:
            os.kill(pid, signal.SIGKILL)
    with host.running():
        time.sleep(max(0.0, ends + 1 - time.time()))
        for label in labels:
            while load_ballot(host.path / "rooms" / label, world, ballot).current.agreement.decided is None:
                if time.time() > ends + _PATIENCE_SECONDS:
                    raise TimeoutError(f"The council {label} has not counted its vote.")
                time.sleep(0.5)
        late = time.time() - ends
    ballots = [load_ballot(host.path / "rooms" / label, world, ballot) for label in labels]
    return {
        "votes": votes,
        "results": sum(state.current.agreement.decided is not None for state in ballots),
        "late": late,
    }


def _copy_room(host: HostHome, count: int) -> list[str]:
    """Copy the data folder of a hosted council `count` times, and return the names of the copies.

    host: the server with the hosted councils.
    """
    labels = ["".join(letters) + "aaaaaa" for letters in product(_LETTERS, repeat=4)][:count]
    for label in labels:
        shutil.copytree(host.path / "rooms" / _TEMPLATE, host.path / "rooms" / label)
    return labels


def _list_children(process: int) -> list[int]:
    return [child.pid for child in psutil.Process(process).children()]


def _list_rooms(process: int) -> list[int]:
    """Return the ids of the processes of the hosted councils that are awake.

    process: the id of the host's process, whose only child starts them.
    """
    return [room for launcher in _list_children(process) for room in _list_children(launcher)]


def _read_memory(process: int) -> int:
    lines = Path(f"/proc/{process}/smaps_rollup").read_text().splitlines()
    return next(int(line.split()[1]) * 1024 for line in lines if line.startswith("Pss:"))


def _read_cpu(process: int) -> float:
    """Return the CPU seconds that a process has used."""
    fields = Path(f"/proc/{process}/stat").read_text().rpartition(")")[2].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")
