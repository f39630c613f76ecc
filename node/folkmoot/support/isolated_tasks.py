"""Run tasks that each handle one peer, record, connection or file, so that an error ends only that task.

In a plain trio nursery, an exception in any task ends all of them, and with them the node. Here only `FATAL_ERRORS` and
cancellation propagate. Other errors are logged once and counted, and `keep_running` retries with a growing delay.
"""

import logging
from collections import Counter
from collections.abc import Awaitable, Callable, Iterable, Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import dataclass
from typing import Any, Final, TypeVar

import trio

from folkmoot.errors import StoreFailed
from folkmoot.support.white_space import collapse_spaces

log = logging.getLogger("folkmoot")

FATAL_ERRORS: Final = (StoreFailed, trio.TrioInternalError)
"""The errors after which a node cannot continue: those of its disk and database, and those of its event loop."""
PART_DESCRIPTIONS: Final = {
    "api": "answered a program on this computer",
    "arrivals": "passed on new operations",
    "carrying": "delivered the decisions of one council to another",
    "connections": "exchanged data with another computer",
    "examining": "checked signatures",
    "features": "collected what is open or new in a council",
    "files": "read a file in its folder",
    "following": "looked for a council to which one of yours belongs",
    "gate": "connected phones to a hall",
    "hall": "served its pages to members' phones",
    "peers": "looked for other members' computers",
    "plugins": "ran a plug-in",
    "push": "sent notifications",
    "relay": "connected two members' computers",
    "returning": "looked for members who return today",
    "search": "searched the local network",
    "sync": "compared a council with another computer's",
    "teller": "counted or confirmed a decision",
}
"""What each part of the node was doing when an error occurred in it, as words for a sentence."""
_MAX_LOGGED_KINDS: Final = 256  # Remote peers could otherwise make the set of logged errors grow without limit.

_Task = Callable[..., Awaitable[Any]]
_FaultKey = tuple[str, ...]
_T = TypeVar("_T")
_R = TypeVar("_R")


@dataclass(slots=True)
class IsolationResult:
    """The outcome of a block that runs under `isolate`. `fault` is the exception that ended it, or None."""

    fault: Exception | None = None


class FaultCounter:
    """Counts the exceptions that ended a single task while the node continued.

    The counts are for the log, the metrics and `moot doctor`.
    """

    def __init__(self) -> None:
        self.counts: Counter[str] = Counter()
        """Part of the node -> the number of errors there."""
        self.latest: dict[str, str] = {}
        """Part of the node -> the last error there, on one line."""
        self._named: set[_FaultKey] = set()

    def record_fault(self, part: str, about: str, error: Exception) -> None:
        """Count an exception that the node survived, and log it. Each kind is logged with its traceback only once.

        part: the subsystem in which it occurred, such as `relay`.
        about: what was being processed, such as `a phone`.
        """
        self.counts[part] += 1
        self.latest[part] = collapse_spaces(f"{about}: {_format_fault(error)}")[:300]
        key = (part, *_identify_fault(error))
        if key in self._named or len(self._named) >= _MAX_LOGGED_KINDS:
            log.debug("An error ended one task again (%s): %s", part, self.latest[part])
            return
        self._named.add(key)
        log.error("An error ended one task, and the node continues (%s): %s", part, self.latest[part], exc_info=error)

    def build_each(self, part: str, about: str, items: Iterable[_T], build: Callable[[_T], _R]) -> list[_R]:
        """Return `build(item)` for each item. If it raises an exception, record that and skip the item.

        part: the subsystem that does the work, such as `features`.
        about: what is being processed, such as `a pending item`, for the log.
        """
        results = list[_R]()
        for item in items:
            with self.isolate(part, about):
                results.append(build(item))
        return results

    @contextmanager
    def isolate(self, part: str, about: str, expected: tuple[type[Exception], ...] = ()) -> Iterator[IsolationResult]:
        """Context manager: record and suppress an exception in the block.

        Yields an object whose `fault` is that exception. Cancellations and fatal errors are not suppressed.

        part: the subsystem that does the work, such as `features`.
        about: what is being processed, such as `a pending item`, for the log.
        expected: exceptions that the caller handles. They are raised, and not counted.
        """
        result = IsolationResult()
        try:
            yield result
        except expected:
            raise
        except BaseExceptionGroup as errors:
            # A group may contain ordinary errors together with a cancellation or a fatal error.
            fatal, faults = errors.split(_is_fatal)
            if isinstance(faults, ExceptionGroup):
                result.fault = faults
                self.record_fault(part, about, faults)
            if fatal is not None:
                raise fatal from None
        except FATAL_ERRORS:
            raise
        except Exception as error:  # noqa: BLE001  # Catching every error is the purpose of this method.
            result.fault = error
            self.record_fault(part, about, error)


class IsolatedNursery:
    """Runs tasks so that an exception in one of them does not end the others.

    part: the name of the subsystem that runs them, such as `relay`, for the log and the metrics.
    """

    FIRST_DELAY = 2.0
    """The delay before a failed task starts again, in seconds. It doubles with each failure, up to `MAX_DELAY`."""
    MAX_DELAY = 300.0
    """The longest delay before a failed task starts again, in seconds."""

    def __init__(self, nursery: trio.Nursery, part: str, faults: FaultCounter | None = None) -> None:
        self.part = part
        self.faults = faults or FaultCounter()
        self._nursery = nursery

    def isolate(self, about: str) -> AbstractContextManager[IsolationResult]:
        """Context manager: record and suppress an exception in the block.

        Use it for one item of a loop, so that the other items are not affected.

        about: what is being processed, such as `a phone`, for the log.
        """
        return self.faults.isolate(self.part, about)

    def start_isolated(self, task: _Task, *args: Any) -> None:
        """Run a task in the background. An exception ends only this task."""
        self._nursery.start_soon(self._once, task, args)

    def keep_running(self, task: _Task, *args: Any, within: trio.CancelScope | None = None) -> None:
        """Run a task in the background until it returns, or `within` is cancelled.

        After an exception it starts again, with a longer delay each time.
        """
        self._nursery.start_soon(self._keep, task, args, within)

    async def start(self, task: _Task, *args: Any) -> Any:
        """Run a task in the background, and return the value with which it reports that it has started.

        Exceptions before that are raised here. Later ones end only the task.
        """
        return await self._nursery.start(self._start, task, args)

    async def _once(self, task: _Task, args: tuple[Any, ...]) -> None:
        with self.isolate(_get_task_name(task)):
            await task(*args)

    async def _keep(self, task: _Task, args: tuple[Any, ...], within: trio.CancelScope | None) -> None:
        delay = self.FIRST_DELAY
        with within or nullcontext():
            while True:
                started_at = trio.current_time()
                with self.isolate(_get_task_name(task)) as result:
                    await task(*args)
                if result.fault is None:
                    return
                if trio.current_time() - started_at > self.MAX_DELAY:
                    delay = self.FIRST_DELAY
                await trio.sleep(delay)
                delay = min(self.MAX_DELAY, 2 * delay)

    async def _start(self, task: _Task, args: tuple[Any, ...], task_status: trio.TaskStatus[Any]) -> None:
        status = _TrackedStatus(task_status)
        try:
            await task(*args, task_status=status)
        except Exception as error:
            if not status.begun:
                raise
            with self.isolate(_get_task_name(task)):
                raise error from None


class _TrackedStatus:
    """A `TaskStatus` of trio that also stores, in `begun`, whether the task has started."""

    def __init__(self, status: trio.TaskStatus[Any]) -> None:
        self._status = status
        self.begun = False

    def started(self, value: Any = None) -> None:
        self.begun = True
        self._status.started(value)


def _is_fatal(error: BaseException) -> bool:
    """Return whether an exception has to be passed on, because it is fatal or a cancellation.

    False for a group of exceptions, which is split so that each of them is checked.
    """
    return isinstance(error, FATAL_ERRORS) or not isinstance(error, Exception | BaseExceptionGroup)


def _get_task_name(task: _Task) -> str:
    return str(getattr(task, "__qualname__", task))


def _format_fault(error: BaseException) -> str:
    return "; ".join(dict.fromkeys(f"{type(leaf).__name__}: {leaf}" for leaf in flatten_exceptions(error)))


def _identify_fault(error: BaseException) -> _FaultKey:
    """Return a key by which repeats of an error are recognised: the type and source line of each exception in it."""
    origins = []
    for leaf in flatten_exceptions(error):
        traceback = leaf.__traceback__
        while traceback is not None and traceback.tb_next is not None:
            traceback = traceback.tb_next
        location = "" if traceback is None else f"{traceback.tb_frame.f_code.co_filename}:{traceback.tb_lineno}"
        origins.append(f"{type(leaf).__name__} {location}")
    return tuple(sorted(set(origins)))


def flatten_exceptions(error: BaseException) -> list[BaseException]:
    """Return the single exceptions in nested exception groups."""
    if isinstance(error, BaseExceptionGroup):
        return [leaf for part in error.exceptions for leaf in flatten_exceptions(part)]
    return [error]
