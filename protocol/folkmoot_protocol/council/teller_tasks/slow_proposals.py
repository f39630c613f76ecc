"""How long a teller waits for a proposal that has to be passed on from computer to computer.

If a quorum is never on together, timeouts of seconds would waste round after round, until they exceed the hours for
which a computer is on.
"""

from typing import Final

from ...tellers.agreement_steps import AgreementProgress
from ...time_units import DAY_MS
from .base import TellerEnvironment

__all__ = ["wait_for_slow_proposal"]

_PATIENCE: Final = 4 * DAY_MS
_CONTACT_POLL_INTERVAL: Final = 600_000


def wait_for_slow_proposal(progress: AgreementProgress, surroundings: TellerEnvironment, now: int) -> int:
    """Return when the timeout for a proposal may begin, ms, and schedule the next look at the teller's contacts.

    It is 0 in the teller's first round, and while it reaches a quorum.
    """
    own = progress.agreement.messages_by_teller.get(progress.key)
    if not own or surroundings.in_contact() >= progress.agreement.context.q - 1:
        return 0
    since = surroundings.received(own[-1].id)
    if since is None or not since <= now < since + _PATIENCE:
        return 0
    progress.sleep_until(now + _CONTACT_POLL_INTERVAL)
    return since + _PATIENCE
