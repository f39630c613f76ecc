"""Tests of a node's background tasks that are isolated from each other: which end alone, which are restarted, and which
may end the node.
"""

import itertools
import logging
from typing import Any

import pytest
import trio
from trio.testing import MockClock, wait_all_tasks_blocked

from folkmoot.errors import StoreFailed
from folkmoot.support.isolated_tasks import FaultCounter, IsolatedNursery, flatten_exceptions

pytestmark = pytest.mark.trio


async def test_fault_ends_only_its_own_task(autojump_clock: MockClock) -> None:
    faults, done = FaultCounter(), trio.Event()

    async def fail() -> None:
        raise KeyError("a field")

    async def work() -> None:
        await trio.sleep(1)
        done.set()

    async with trio.open_nursery() as nursery:
        isolated = IsolatedNursery(nursery, "sync", faults)
        isolated.start_isolated(fail)
        isolated.start_isolated(work)
    assert done.is_set()
    assert faults.counts == {"sync": 1}
    assert faults.latest["sync"].endswith("KeyError: 'a field'")


async def test_a_failing_task_is_restarted_at_growing_intervals(autojump_clock: MockClock) -> None:
    starts: list[float] = []

    async def fail() -> None:
        starts.append(trio.current_time())
        if len(starts) < 12:
            raise ValueError(len(starts))

    start = trio.current_time()
    async with trio.open_nursery() as nursery:
        IsolatedNursery(nursery, "sync").keep_running(fail)
    pauses = [round(later - earlier) for earlier, later in itertools.pairwise(starts)]
    assert pauses == [2, 4, 8, 16, 32, 64, 128, 256, 300, 300, 300]
    assert starts[0] == start


async def test_a_restarted_task_ends_with_its_scope_even_while_waiting(autojump_clock: MockClock) -> None:
    scope, failed = trio.CancelScope(), trio.Event()

    async def fail() -> None:
        failed.set()
        raise ValueError

    async with trio.open_nursery() as nursery:
        IsolatedNursery(nursery, "sync").keep_running(fail, within=scope)
        await failed.wait()
        scope.cancel()
    assert scope.cancelled_caught


async def test_retry_interval_is_reset_after_a_long_time_without_faults(autojump_clock: MockClock) -> None:
    starts: list[float] = []

    async def fail() -> None:
        starts.append(trio.current_time())
        if len(starts) == 4:
            await trio.sleep(1000)
        if len(starts) < 6:
            raise ValueError

    async with trio.open_nursery() as nursery:
        IsolatedNursery(nursery, "sync").keep_running(fail)
    assert [round(b - a) for a, b in itertools.pairwise(starts)] == [2, 4, 8, 1002, 4]


@pytest.mark.parametrize("ground", [StoreFailed("The disk is full."), trio.TrioInternalError()])
async def test_only_a_failed_disk_or_database_ends_more_than_one_task(ground: Exception) -> None:
    faults = FaultCounter()
    with pytest.raises(type(ground)), faults.isolate("sync", "a peer"):
        raise ground
    with pytest.raises(BaseExceptionGroup) as caught, faults.isolate("sync", "a peer"):
        raise ExceptionGroup("both", [ValueError("odd"), ground])
    assert flatten_exceptions(caught.value) == [ground]
    assert faults.counts == {"sync": 1}


async def test_a_cancellation_is_propagated_together_with_an_error() -> None:
    faults = FaultCounter()

    async def fail() -> None:
        try:
            await trio.sleep_forever()
        finally:
            raise ValueError("on its way out")

    with trio.CancelScope() as scope:
        with faults.isolate("sync", "a peer"):
            async with trio.open_nursery() as nursery:
                nursery.start_soon(fail)
                await wait_all_tasks_blocked()
                scope.cancel()
        await trio.lowlevel.checkpoint()
    assert scope.cancelled_caught
    assert faults.counts == {"sync": 1}


async def test_an_interrupt_is_raised_despite_a_simultaneous_fault() -> None:
    faults = FaultCounter()
    with pytest.raises(BaseExceptionGroup) as caught, faults.isolate("sync", "a peer"):
        raise BaseExceptionGroup("both", [ValueError("odd"), KeyboardInterrupt()])
    assert [type(leaf) for leaf in flatten_exceptions(caught.value)] == [KeyboardInterrupt]
    assert faults.counts == {"sync": 1}


async def test_a_failure_during_the_start_is_raised_to_the_caller_only() -> None:
    faults = FaultCounter()

    async def task(begins: bool, task_status: Any) -> None:
        if begins:
            task_status.started(7)
        raise ValueError("no")

    async with trio.open_nursery() as nursery:
        isolated = IsolatedNursery(nursery, "connections", faults)
        with pytest.raises(ValueError, match="no"):
            await isolated.start(task, False)
        assert not faults.counts
        assert await isolated.start(task, True) == 7
    assert faults.counts == {"connections": 1}


async def test_each_kind_of_fault_is_logged_once_with_its_traceback(caplog: pytest.LogCaptureFixture) -> None:
    faults = FaultCounter()
    for number in range(5):
        with faults.isolate("sync", f"peer {number}"):
            raise KeyError(number)
    with faults.isolate("sync", "a peer"):
        int("x")
    errors = [record for record in caplog.records if record.levelno == logging.ERROR]
    assert [record.exc_info is not None for record in errors] == [True, True]
    assert "peer 0: KeyError: 0" in errors[0].getMessage()
    assert faults.counts["sync"] == 6
    assert faults.latest["sync"] == "a peer: ValueError: invalid literal for int() with base 10: 'x'"


@pytest.mark.slow
async def test_errors_caused_by_strangers_do_not_fill_the_memory() -> None:
    faults = FaultCounter()
    for number in range(1000):
        with faults.isolate("sync", "a peer"):
            exec(compile("\n" * number + "raise ValueError", f"file {number}", "exec"))
    assert len(faults._named) == 256
    assert faults.counts["sync"] == 1000
