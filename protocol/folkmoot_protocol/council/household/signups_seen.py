"""A teller's task of confirming sign-ups for limited places. Its confirmations fix the order of the sign-ups."""

from dataclasses import dataclass
from typing import ClassVar, Protocol

from ..epoch.record import EpochState
from ..operations.signup import MAX_CONFIRMED
from ..teller_tasks.base import TellerAction
from .signups import Signups

__all__ = ["SignupTasks", "find_signup_confirmation"]


class _Council(Protocol):
    """The parts of a `Council` that this task reads."""

    @property
    def head(self) -> EpochState: ...
    @property
    def signups(self) -> Signups: ...


@dataclass(slots=True)
class SignupTasks:
    """The `SubjectTask` of the teller with the public key `key` for a council's sign-up lists."""

    precedes_epoch: ClassVar[bool] = True  # The next epoch may replace this teller while sign-ups still wait for it.
    council: _Council
    key: bytes
    wake: int | None = None

    def deed(self, now: int) -> TellerAction | None:
        """Return the teller's next confirmation, or None. It does not depend on the time."""
        return find_signup_confirmation(self.council, self.key)


def find_signup_confirmation(council: _Council, key: bytes) -> TellerAction | None:
    """Return the next operation with which the teller `key` confirms that it has received members' sign-ups.

    Members sign up for something with limited places, and these confirmations fix who came first. None if the teller
    has confirmed all sign-ups, or is not one of the council's tellers.
    """
    if key not in {teller.key for teller in council.head.tellers}:
        return None
    waiting = council.signups.list_unconfirmed(key)
    if waiting is None:
        return None
    offer = waiting[0]
    seen = waiting[1][:MAX_CONFIRMED]
    return TellerAction("teller.signups", {"on": offer, "seen": seen}, (offer, *seen), about=(offer, *seen))
