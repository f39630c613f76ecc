"""Run `moot ARGUMENTS` with the clock of a test, or the test's node if there are no arguments.

No command or setting does this, so a real node never follows such a clock. For each line on its stdin, the node prints
an `IdleReport` once it has nothing more to do.
"""

import runpy
import signal
import sys
import threading
from functools import partial
from typing import TYPE_CHECKING
from unittest import mock

import msgspec
import trio
import trio.testing

from folkmoot.cli.terminal.formatting import print_lines
from folkmoot.engine.home.config import load_config
from folkmoot.errors import Refused
from folkmoot.runtime.demo.moved_clock import MovedClock, follow_clock
from folkmoot.runtime.demo.village import IdleReport

if TYPE_CHECKING:
    from folkmoot.runtime.run import Node


class _IdleReporter(trio.abc.Instrument):
    """Tells the test when the node is idle, and how much it has done."""

    def __init__(self, node: "Node") -> None:
        self._node = node
        self._token = trio.lowlevel.current_trio_token()
        self._steps = 0

    def before_task_step(self, task: trio.lowlevel.Task) -> None:
        # The children of Trio's root task only carry the test's questions.
        if task.parent_nursery is not None and task.parent_nursery.parent_task.parent_nursery is not None:
            self._steps += 1

    def answer_questions(self) -> None:
        for _ in sys.stdin:
            report = trio.from_thread.run(self._wait_until_idle, trio_token=self._token)
            print_lines(msgspec.json.encode(report).decode())
            sys.stdout.flush()
        signal.raise_signal(signal.SIGINT)  # The test was killed.

    async def _wait_until_idle(self) -> IdleReport:
        await trio.testing.wait_all_tasks_blocked()
        while trio.testing.active_thread_count():
            await trio.testing.wait_all_threads_completed()
            await trio.testing.wait_all_tasks_blocked()
        node = self._node
        operations = sum(len(council.dag) for council in node.service.councils.values())
        wakes = [wake for wake in (node.teller.next_wake, node.recounts.next_wake) if wake is not None]
        return IdleReport(self._steps, operations, wakes)


def _begin_reports(node: "Node", _port: int) -> None:
    reporter = _IdleReporter(node)
    trio.lowlevel.add_instrument(reporter)
    print_lines("Node started.")
    sys.stdout.flush()
    threading.Thread(target=reporter.answer_questions, daemon=True).start()


def _run_node() -> None:
    from folkmoot.runtime.run import run

    try:
        run(load_config(), _begin_reports)
    except Refused as refused:
        sys.exit(refused.message)


def _main() -> None:
    clock = MovedClock(load_config().moved_clock_path)
    with follow_clock(clock), mock.patch("trio.run", partial(trio.run, clock=clock)):
        if sys.argv[1:]:
            runpy.run_module("folkmoot", run_name="__main__")
        else:
            _run_node()


if __name__ == "__main__":
    _main()
