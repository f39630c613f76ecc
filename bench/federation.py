"""Measure a decision by a commonwealth, which is a tree of councils in five tiers: 25 people in each of 390,625
councils, and four tiers above them.

Every one of 9,765,625 people signs a vote, and every vote is verified and counted. Each council's result is certified
and reported to the one above, up to the top. `bench._commonwealth` describes how each part is checked. Councils are
created when they are needed and deleted after they are counted, by as many processes as there are cores. Creating them
takes as long again and is not part of the ratio. The raw reference is PyNaCl's verification of every 32nd council's
signatures, alternating with the checks, in the same processes. The whole benchmark takes a quarter of an hour;
`--sample` runs a part of it, in a minute.
"""

import gc
import os
import resource
import sys
from concurrent.futures import Future, ProcessPoolExecutor
from multiprocessing import get_context
from time import perf_counter
from typing import Any

from click.termui import progressbar

from bench._commonwealth import CouncilTree, ParentBallot, Place, ReportedResult, WorkTotals
from bench._libraries import format_budget
from bench._logs import measure_stored_data
from folkmoot_protocol.council.voting.decision_record import read_decision
from folkmoot_protocol.light_client.trace import TRACE_FORMAT, Trace, VerifiedTrace, read_trace, verify_trace

__all__ = ["run", "sample", "table"]

WHOLE = (25, 25, 25, 25, 25)
SAMPLE = (4, 6, 25, 25, 25)
QUICK = (2, 2, 2, 2, 5)


def run(quick: bool) -> dict[str, Any]:
    """Return the measurements of a decision in all councils.

    quick: use fewer councils.

    `ratio`: the time in which PyNaCl alone verifies the signatures over that for checking everything, for each core.
    `cpu_ratio`: the same of CPU times. `limit`: what `cpu_ratio` would be if only the libraries that read the votes did
    any work.

    `budget`: the microseconds of CPU time for one signature, by part. `checks` are whether each vote may count, the
    count, its record, and the report to the council above.

    `seconds`: the time for everything. `checking`, `making`: the time for checking and for creating the councils, on
    all cores. `carried`: what one person's node stores of one decision, by the number of tiers. `trace`: the proof from
    the top down to one vote.
    """
    return _measure(QUICK if quick else WHOLE)


def sample() -> dict[str, Any]:
    """Measure some of the councils in the two highest tiers, with everything below them."""
    return _measure(SAMPLE)


def table(result: dict[str, Any]) -> str:
    """Return the measurements from `run` as a readable text."""
    sample_note = f"   A SAMPLE: {result['share']:.1%} of the whole" if result["sample"] else ""
    trace, last = result["trace"], result["carried"][-1]
    lines = [
        f"{result['casts']:,} casts in {result['councils']:,} councils of {result['tiers']} tiers{sample_note}",
        f"checked in {result['checking']:.0f} s on {result['cores']} cores, made in {result['making']:.0f} s",
        f"ratio to raw verification {result['ratio']:.3f} a core, of CPU time {result['cpu_ratio']:.3f} of {result['limit']:.3f} at most"
        f"   ({result['signatures']:,} signatures, raw {result['verify_per_s']:,.0f}/s a core)",
        f"for each signature {format_budget(result['budget'])}",
        f"memory of the largest process {result['memory'] / 2**20:.0f} MiB",
        f"trace from the top to one cast: {trace['bytes']:,} bytes, checked in {trace['ms']:.1f} ms",
        "one person's node carries, with so many tiers:",
    ]
    for row in result["carried"]:
        lines.append(f"  {row['tiers']}   {row['operations']:6,} operations   {row['bytes']:9,} bytes   {row['what']}")
    assert last["tiers"] == result["tiers"]
    return "\n".join(lines)


def _measure(widths: Place) -> dict[str, Any]:
    start = perf_counter()
    cores = len(os.sched_getaffinity(0))
    result, work = _decide(widths, cores)
    seconds = perf_counter() - start
    people, councils = _count_tree(widths)
    assert (work.casts, work.councils) == (people, councils)
    raw, cpu = work.raw_seconds / work.raw, work.raw_cpu / work.raw
    libraries = work.libraries / work.read * work.casts / work.signatures
    budget = {"verification": cpu, "libraries": libraries, "checks": work.cpu / work.signatures - cpu - libraries}
    return {
        "sample": widths != WHOLE,
        "share": people / _count_tree(WHOLE)[0],
        "tiers": len(widths),
        "people": people,
        "casts": work.casts,
        "councils": work.councils,
        "signatures": work.signatures,
        "seconds": seconds,
        "checking": work.seconds / cores,
        "making": seconds - work.seconds / cores,
        "cores": cores,
        "ratio": work.signatures * raw / work.seconds,
        "cpu_ratio": work.signatures * cpu / work.cpu,
        "limit": cpu / (cpu + libraries),
        "budget": {part: spent * 1e6 for part, spent in budget.items()},
        "verify_per_s": 1 / raw,
        "memory": 1024
        * max(resource.getrusage(who).ru_maxrss for who in (resource.RUSAGE_SELF, resource.RUSAGE_CHILDREN)),
        "trace": _time_trace(result),
        "carried": measure_stored_data([len(Trace(1, TRACE_FORMAT, [leg], None).encode()) for leg in result.legs]),
    }


def _count_tree(widths: Place) -> tuple[int, int]:
    """Return the number of people and the number of councils in a tree of councils.

    widths: the number of seats in each tier, from the top down.
    """
    people, councils = 1, 0
    for width in widths:
        councils += people
        people *= width
    return people, councils


def _decide_subtree(widths: Place, place: Place, above: ParentBallot) -> tuple[ReportedResult, WorkTotals]:
    """Hold the votes in one council of the third tier and everything below it. This is the work of one process.

    widths: the number of seats in each tier.
    place: the council's place in the tree.
    above: the ballot of the council above.
    """
    gc.disable()  # counted councils contain no reference cycles
    commonwealth = CouncilTree(widths)
    result = commonwealth.decide(commonwealth.found(place, above.council), above)
    return result, commonwealth.work


def _decide(widths: Place, cores: int) -> tuple[ReportedResult, WorkTotals]:
    """Count the two highest tiers in this process, and everything below them in others. Return the result, and the work
    of all processes.

    widths: the number of seats in each tier.
    cores: the number of other processes.
    """
    tree = CouncilTree(widths)
    top = tree.found((), None)
    seats = tree.seats(top)
    asked = tree.ask(top, seats, None)
    above = ParentBallot(top.link.council, asked.ballot.id)
    with (
        ProcessPoolExecutor(cores, get_context("spawn")) as pool,
        progressbar(
            length=widths[0] * widths[1], label="Councils", file=sys.stderr, hidden=not sys.stderr.isatty()
        ) as bar,
    ):
        parts = []
        for seat in seats:
            below = tree.seats(seat)
            second = tree.ask(seat, below, above)
            parent = ParentBallot(seat.link.council, second.ballot.id)
            parts.append((second, [pool.submit(_decide_subtree, widths, council.place, parent) for council in below]))

        def collect(part: Future[tuple[ReportedResult, WorkTotals]]) -> ReportedResult:
            outcome, work = part.result()
            tree.work.add(work)
            bar.update(1)
            return outcome

        results = [tree.gather(second, [collect(future) for future in futures]) for second, futures in parts]
    return tree.gather(asked, results), tree.work


def _time_trace(result: ReportedResult) -> dict[str, Any]:
    """Verify the trace (a file that proves how a decision follows from votes) from the top to the vote of the first
    person. Return its size in `bytes`, the `ms` that this took, and the number of `councils`.

    result: the result of the highest council.
    """
    data = Trace(1, TRACE_FORMAT, list(result.legs), result.own).encode()
    times = []
    for _ in range(5):
        start = perf_counter()
        verify_trace(read_trace(data))
        times.append(perf_counter() - start)
    verified = verify_trace(read_trace(data))
    assert isinstance(verified, VerifiedTrace), verified
    assert verified.own is not None
    top = result.legs[0].ballot
    assert top is not None
    assert read_decision(top.record)["result"]["elected"] == [0]
    return {"bytes": len(data), "ms": min(times) * 1e3, "councils": len(verified.steps)}
