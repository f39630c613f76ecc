"""A teller's task of confirming sign-ups for limited places. Its confirmations fix the order of the sign-ups."""

from ..council import Council
from ..operations.signup import MAX_CONFIRMED
from .base import TellerAction

__all__ = ["find_signup_confirmation"]


def find_signup_confirmation(council: Council, key: bytes) -> TellerAction | None:
    """Return the next operation with which the teller `key` confirms that it has received members' sign-ups.

    Members sign up for something with limited places, and these confirmations fix who came first. None if the teller
    has confirmed all sign-ups, or is not one of the council's tellers.
    """
    if key not in {teller.key for teller in council.head.tellers}:
        return None
    for signup in council.signups.all():
        seen = [id for id, tellers in signup.unconfirmed.items() if key not in tellers][:MAX_CONFIRMED]
        if seen:
            return TellerAction("teller.signups", {"on": signup.id, "seen": seen}, (signup.id, *seen))
    return None
