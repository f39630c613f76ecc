"""Keep track of new phones while they wait to be paired with an owner who has a key on a computer.

That computer signs for the phone, so that no one has to type 24 recovery words. The phone shows a code and waits. `moot
device add` sends this code with the owner's signature, and the phone then sends its proofs for her memberships. All of
this stays in memory, for a quarter of an hour.
"""

import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Final

import trio

from folkmoot.engine.serialization.phone_code import format_phone_code
from folkmoot.errors import Refused

_EXPIRY_SECONDS: Final = 15 * 60
"""How long a new phone can wait for its owner, in seconds."""
_MAX_DEVICES: Final = 256


@dataclass(slots=True)
class PendingDevice:
    """A new phone that shows a pairing code, and waits for its owner to enter that code on a computer.

    device: the phone's public key.
    until: when the code expires, in seconds on the monotonic clock.
    person: the owner's public key, once they have entered the code.
    proofs: the id of each of the owner's memberships -> the phone's signature that proves that it holds its key.
    proven: set when `proofs` has arrived.
    """

    device: bytes
    until: float
    person: bytes | None = None
    proofs: Mapping[str, str] = field(default_factory=dict)
    proven: trio.Event = field(default_factory=trio.Event)


class PendingDevices:
    """The new phones that wait to be paired with their owners, looked up by the pairing code that each one shows."""

    def __init__(self, now: Callable[[], float] = time.monotonic) -> None:
        self._now = now
        self._open: dict[str, PendingDevice] = {}

    def register(self, device: bytes) -> PendingDevice:
        """Register a new phone that waits for its owner to enter its pairing code, and return the registration.

        A phone that is already waiting keeps its registration. Raises `Refused` if too many phones are waiting.

        device: the phone's public key.
        """
        now = self._now()
        self._open = {digits: entry for digits, entry in self._open.items() if now < entry.until}
        digits = format_phone_code(device)
        pending = self._open.get(digits)
        if pending is not None and pending.device == device:
            return pending
        if len(self._open) >= _MAX_DEVICES:
            raise Refused("phones", "Too many phones are waiting to be added. Try again in a quarter of an hour.")
        self._open[digits] = PendingDevice(device, now + _EXPIRY_SECONDS)
        return self._open[digits]

    def end(self, device: bytes) -> None:
        """Forget a phone's registration, and who its owner is."""
        self._open.pop(format_phone_code(device), None)

    def find(self, digits: str) -> PendingDevice | None:
        """Return the new phone that shows the pairing code `digits`, or None if the code is unknown or has expired."""
        pending = self._open.get(digits)
        return pending if pending is not None and self._now() < pending.until else None
