"""Limit how often someone can enter a wrong code, since codes are short enough to be guessed."""

import time
from collections import Counter
from collections.abc import Callable
from typing import Final

from folkmoot.errors import Refused
from folkmoot_protocol.time_units import HOUR_SECONDS

CLIENT_TOKEN_PREFIX: Final = "~"
"""The first character of a client token, which a gateway sends in place of an IP address."""
_MAX_PER_ADDRESS: Final = 10
"""The maximum number of wrong codes per hour from one IP address."""
_MAX_PER_CLIENT_TOKEN: Final = 50
"""The maximum number of wrong codes per hour with one client token, which a gateway sends in place of an IP address.

All phones in the local Wi-Fi share one token, and may all join on the same evening.
"""
_MAX_SHORT_CODE_FAILURES: Final = 1_000
"""The maximum number of wrong codes with nine digits per hour, from all addresses together.

Codes of twelve digits are too long to guess, and have no such limit. It would allow a few strangers to lock everyone
out.
"""
_LONG_CODE_DIGITS: Final = 12


class AttemptLimit:
    """Limits the guessing of the numeric codes that people type to join, to sign in, or to pair a phone.

    It counts wrong codes per hour, for each address and for all of them together. An address is an IP address, or the
    client token that a gateway sends in place of one.
    """

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self._steady = clock
        self._window_start = clock()
        self._failures: Counter[str] = Counter()
        self._stale_cookies: set[int] = set()
        self._short_code_failures = 0

    def check(self, address: str, digits: str = "") -> None:
        """Raise `Refused` if too many wrong invitation, sign-in or pairing codes were entered in this hour.

        The limit applies to this address and, for short codes, to all addresses together.

        digits: the typed code.
        """
        now = self._steady()
        if now - self._window_start >= HOUR_SECONDS:
            self._window_start = now
            self._failures.clear()
            self._stale_cookies.clear()
            self._short_code_failures = 0
        limit = _MAX_PER_CLIENT_TOKEN if address.startswith(CLIENT_TOKEN_PREFIX) else _MAX_PER_ADDRESS
        if self._failures[address] >= limit or (
            len(digits) < _LONG_CODE_DIGITS and self._short_code_failures >= _MAX_SHORT_CODE_FAILURES
        ):
            raise Refused("tries", "Too many wrong codes were entered from here. Try again in an hour.")

    def record_stale_cookie(self, address: str, digits: str) -> None:
        """Count a wrong code in a cookie, but only once, since a browser sends an expired one again and again."""
        if hash(digits) not in self._stale_cookies:
            self._stale_cookies.add(hash(digits))
            self.record_failure(address, digits)

    def record_failure(self, address: str, digits: str = "") -> None:
        """Count a wrong invitation, sign-in or pairing code towards the hourly limits for the client at `address`.

        digits: the typed code.
        """
        self._failures[address] += 1
        self._short_code_failures += len(digits) < _LONG_CODE_DIGITS
