"""Sessions of signed-in browsers.

A browser proves once that it holds its device's key, and then sends a random cookie until the session ends. Here, a
device is given by its public key.
"""

import hmac
import secrets
import time
from collections.abc import Callable, Mapping
from typing import Final

import msgspec

from protocol.codec import encode
from protocol.keys import SESSION_DOMAIN, verify

_CHALLENGE_SECONDS: Final = 60
"""How long a challenge is valid, in seconds."""
_SESSION_SECONDS: Final = 12 * 3600
"""The time in seconds after which a browser has to sign in again. Its user does not notice that."""
_SHARED_SESSION_SECONDS: Final = 600
"""The time in seconds without a request after which a session ends on a computer that several people use."""
_MAX_PER_DEVICE: Final = 8
"""The maximum number of sessions that one device can have at the same time."""


class SavedSession(msgspec.Struct, frozen=True):
    """A browser's session, saved so that it survives a restart of the web server.

    device: the browser's public key.
    until: when the session ends, in seconds since 1970.
    brief: whether it is a short session on a shared computer.
    """

    device: bytes
    until: float
    brief: bool


class Sessions:
    """The sessions of one web server, in memory.

    They only identify a device. Whether it still belongs to a member is checked at each request.
    """

    def __init__(
        self, origin: str, now: Callable[[], float] = time.time, steady: Callable[[], float] = time.monotonic
    ) -> None:
        self._origin = origin
        self._now = now
        self._steady = steady
        self._secret = secrets.token_bytes(32)
        self._open: dict[str, tuple[bytes, float]] = {}
        self._brief: set[str] = set()

    def create_challenge(self) -> str:
        """Return a challenge for a browser to sign, in hex.

        It is not stored, so no one can fill the memory with challenges.
        """
        made = int(self._now()).to_bytes(8, "big")
        return (made + hmac.digest(self._secret, made, "sha256")).hex()

    def is_valid_answer(self, key: bytes, challenge: str, signature: str) -> bool:
        """Return whether a browser that wants to sign in has signed a recent challenge from this web server.

        The signature has to cover this server's origin. The browser signs the origin in its address bar, so another
        server cannot pass on our challenge and sign in with the answer.

        key: the browser's public key.
        challenge, signature: in hex.
        """
        try:
            made, signed = bytes.fromhex(challenge), bytes.fromhex(signature)
        except ValueError:
            return False
        ours = hmac.compare_digest(made[8:], hmac.digest(self._secret, made[:8], "sha256"))
        fresh = ours and self._now() < int.from_bytes(made[:8], "big") + _CHALLENGE_SECONDS
        return fresh and verify(key, SESSION_DOMAIN, encode([self._origin, made]), signed)

    def create_session(self, device: bytes, *, brief: bool = False) -> str:
        """Sign a browser in for 12 hours, and return the cookie of its new session.

        If the browser has too many sessions, its oldest one ends.

        device: the browser's public key.
        brief: whether to end the session after ten idle minutes instead, since others use the same computer.
        """
        now = self._steady()
        self._open = {cookie: one for cookie, one in self._open.items() if now < one[1]}
        mine = [cookie for cookie, one in self._open.items() if one[0] == device]
        for cookie in mine[: max(0, len(mine) + 1 - _MAX_PER_DEVICE)]:
            del self._open[cookie]
        self._brief &= self._open.keys()
        cookie = secrets.token_urlsafe(32)
        self._open[cookie] = (device, now + (_SHARED_SESSION_SECONDS if brief else _SESSION_SECONDS))
        if brief:
            self._brief.add(cookie)
        return cookie

    def find_device(self, cookie: str) -> bytes | None:
        """Return the public key of the browser that is signed in with this cookie.

        None if there is no such session, or it has ended. On a shared computer, each call extends the session.
        """
        device, until = self._open.get(cookie, (None, 0.0))
        now = self._steady()
        if device is None or now >= until:
            return None
        if cookie in self._brief:
            self._open[cookie] = (device, now + _SHARED_SESSION_SECONDS)
        return device

    def is_brief(self, cookie: str) -> bool:
        """Return whether this cookie's session is on a shared computer, where it ends after ten idle minutes."""
        return cookie in self._brief

    def export_sessions(self) -> dict[str, SavedSession]:
        """Return all sessions by their cookies, for the next process of this web server."""
        ahead = self._now() - self._steady()
        return {
            cookie: SavedSession(device, until + ahead, cookie in self._brief)
            for cookie, (device, until) in self._open.items()
        }

    def restore_sessions(self, saved: Mapping[str, SavedSession]) -> None:
        """Continue the sessions that `export_sessions` returned in the last process.

        None of them lasts longer than a new session would.
        """
        now = self._now()
        for cookie, one in saved.items():
            left = min(one.until - now, _SHARED_SESSION_SECONDS if one.brief else _SESSION_SECONDS)
            if left > 0:
                self._open[cookie] = (one.device, self._steady() + left)
                self._brief |= {cookie} if one.brief else set()

    def end_session(self, cookie: str) -> None:
        """End the session with this cookie."""
        self._open.pop(cookie, None)
