"""Let a signal end a node that is still reading its logs, during which Trio delivers none."""

import signal
from collections.abc import Callable, Iterable, Iterator
from contextlib import ExitStack, contextmanager


class EarlyStop(BaseException):
    """Raised to end a start, with the signal's name. It is no `Exception`, so that nothing takes it for a fault."""


@contextmanager
def catch_early_stop(numbers: Iterable[signal.Signals]) -> Iterator[Callable[[], None]]:
    """Collect these signals, and yield a function that raises `EarlyStop` once one has arrived.

    The end of the block raises it too, so that no signal is lost.
    """
    received: list[int] = []

    def check_stop() -> None:
        if received:
            raise EarlyStop(signal.Signals(received[0]).name)

    with ExitStack() as stack:
        for number in numbers:
            previous = signal.signal(number, lambda arrived, _: received.append(arrived))
            stack.callback(signal.signal, number, previous)
        yield check_stop
    check_stop()
