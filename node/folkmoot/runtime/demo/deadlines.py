"""Notice when the people of a demonstration miss a ballot's deadline, as they can on a busy computer."""

import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from folkmoot.client.reader import Reader
from folkmoot.errors import Refused
from folkmoot.runtime.demo.village import Home

_CONFIRMATION_SECONDS = 5
"""How long after a deadline to wait for the tellers to confirm what reached them in time."""


class MissedDeadline(Exception):
    """A ballot ended before everything had happened that the story needs. The message says which step failed."""


@dataclass(frozen=True, slots=True)
class Deadline:
    """The time by which the steps of a story have to be done.

    end: in seconds since 1970, since ballots use the wall clock.
    """

    end: float

    @property
    def remaining(self) -> float:
        """The seconds until the deadline; 0 once it has passed."""
        return max(0, self.end - time.time())

    def check(self) -> None:
        """Raise `TimeoutError` if the time is over."""
        if not self.remaining:
            raise TimeoutError("The time to vote was over.")

    def wait_for(self, reader: Reader, operation: str) -> None:
        """Do what `Reader.wait_for` does, but give up soon after the deadline."""
        reader.wait_for(operation, timeout=self.remaining + _CONFIRMATION_SECONDS)

    def wait_until(self, home: Home, council: str, condition: Callable[[], bool]) -> None:
        """Wait until `condition` returns True. Raise `TimeoutError` unless it does so before the deadline.

        home, council: the node, and the id of the council there, whose changes cause the condition to be checked again.
        """

        def look() -> bool | None:
            is_met = condition()
            self.check()
            return is_met or None

        try:
            home.client().wait(council, look, self.remaining)
        except TimeoutError as error:
            raise TimeoutError(f"The time to vote was over before the node of {home.name} had caught up.") from error


@contextmanager
def keep_deadline(seconds: int) -> Iterator[Deadline]:
    """Yield the deadline for a block that opens a ballot of this many seconds. It is no later than the ballot's own.

    Raise `MissedDeadline` if a step is refused or times out once it has passed.
    Earlier failures are raised as they are.
    """
    deadline = Deadline(time.time() + seconds)
    try:
        yield deadline
    except (Refused, TimeoutError) as error:
        if deadline.remaining:
            raise
        raise MissedDeadline(str(error)) from error
