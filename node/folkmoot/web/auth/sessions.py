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

from folkmoot_protocol.codec import encode
from folkmoot_protocol.keys import SESSION_DOMAIN, verify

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
    """One web server's in-memory table of signed-in browsers, which maps each session cookie to a device's key.

    A session only identifies the device. Whether it still belongs to a member is checked at each request.
    """

    def __init__(
        self, origin: str, now: Callable[[], float] = time.time, steady: Callable[[], float] = time.monotonic
    ) -> None:
        self._origin = origin
        self._now = now
        self._steady = steady
        self._secret = secrets.token_bytes(32)
        self._open: dict[str, tuple[bytes, float]] = {}
        self._brief_cookies: set[str] = set()

    def create_challenge(self) -> str:
        """Return a challenge for a browser to sign, in hex.

        It is not stored, so no one can fill the memory with challenges.
        """
        timestamp = int(self._now()).to_bytes(8, "big")
        return (timestamp + hmac.digest(self._secret, timestamp, "sha256")).hex()

    def is_valid_answer(self, key: bytes, challenge: str, signature: str) -> bool:
        """Return whether a browser that wants to sign in has signed a recent challenge from this web server.

        The signature has to cover this server's origin. The browser signs the origin in its address bar, so another
        server cannot pass on our challenge and sign in with the answer.

        key: the browser's public key.
        challenge, signature: in hex.
        """
        try:
            raw_challenge = bytes.fromhex(challenge)
            raw_signature = bytes.fromhex(signature)
        except ValueError:
            return False
        is_ours = hmac.compare_digest(raw_challenge[8:], hmac.digest(self._secret, raw_challenge[:8], "sha256"))
        is_fresh = is_ours and self._now() < int.from_bytes(raw_challenge[:8], "big") + _CHALLENGE_SECONDS
        return is_fresh and verify(key, SESSION_DOMAIN, encode([self._origin, raw_challenge]), raw_signature)

    def create_session(self, device: bytes, *, brief: bool = False) -> str:
        """Sign a browser in for 12 hours, and return the cookie of its new session.

        If the browser has too many sessions, its oldest one ends.

        device: the browser's public key.
        brief: whether to end the session after ten idle minutes instead, since others use the same computer.
        """
        now = self._steady()
        self._open = {cookie: session for cookie, session in self._open.items() if now < session[1]}
        device_cookies = [cookie for cookie, session in self._open.items() if session[0] == device]
        for cookie in device_cookies[: max(0, len(device_cookies) + 1 - _MAX_PER_DEVICE)]:
            del self._open[cookie]
        self._brief_cookies &= self._open.keys()
        cookie = secrets.token_urlsafe(32)
        self._open[cookie] = (device, now + (_SHARED_SESSION_SECONDS if brief else _SESSION_SECONDS))
        if brief:
            self._brief_cookies.add(cookie)
        return cookie

    def find_device(self, cookie: str) -> bytes | None:
        """Return the public key of the browser that is signed in with this cookie.

        None if there is no such session, or it has ended. On a shared computer, each call extends the session.
        """
        device, until = self._open.get(cookie, (None, 0.0))
        now = self._steady()
        if device is None or now >= until:
            return None
        if cookie in self._brief_cookies:
            self._open[cookie] = (device, now + _SHARED_SESSION_SECONDS)
        return device

    def is_brief(self, cookie: str) -> bool:
        """Return whether this cookie's session is on a shared computer, where it ends after ten idle minutes."""
        return cookie in self._brief_cookies

    def export_sessions(self) -> dict[str, SavedSession]:
        """Return all sessions by their cookies, for the next process of this web server."""
        clock_offset = self._now() - self._steady()
        return {
            cookie: SavedSession(device, until + clock_offset, cookie in self._brief_cookies)
            for cookie, (device, until) in self._open.items()
        }

    def restore_sessions(self, saved: Mapping[str, SavedSession]) -> None:
        """Continue the sessions that `export_sessions` returned in the last process.

        None of them lasts longer than a new session would.
        """
        now = self._now()
        for cookie, session in saved.items():
            remaining = min(session.until - now, _SHARED_SESSION_SECONDS if session.brief else _SESSION_SECONDS)
            if remaining > 0:
                self._open[cookie] = (session.device, self._steady() + remaining)
                self._brief_cookies |= {cookie} if session.brief else set()

    def end_session(self, cookie: str) -> None:
        """End the session with this cookie."""
        self._open.pop(cookie, None)
