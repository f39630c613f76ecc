"""Phones that are notified while their pages are closed: where each can be reached, and what it was notified of.

A phone is given by the public key with which it signs, its `device`.
"""

import re
import time
from collections.abc import Callable
from pathlib import Path
from typing import Final

import msgspec
import trio
from msgspec import structs

from folkmoot.errors import Refused
from folkmoot.support.base64url import decode_base64url
from folkmoot.web.json_file import JsonFile
from folkmoot.web.notifications.alert_state import AlertProgress, AlertSettings
from folkmoot_protocol.time_units import DAY_SECONDS

FILE_NAME: Final = "bells.json"

_PUSH_SERVICE_URL: Final = re.compile(
    r"https://(?:fcm\.googleapis\.com/(?:fcm/send|wp)"  # Chrome, and browsers based on it
    r"|jmt[0-9]{1,3}\.google\.com/fcm/send"  # newer versions of Chrome
    r"|updates\.push\.services\.mozilla\.com/wpush"
    r"|(?:[a-z0-9-]+\.){1,3}push\.apple\.com"
    r"|(?:[a-z0-9-]+\.){1,3}notify\.windows\.com"
    r")/[\w.~:/?=%&+-]{1,1000}",
    re.ASCII,
)
"""The addresses of push services, as browsers provide them.

The web server connects to no others; otherwise members could make it send requests to any computer near it.
"""
_SECRET_BYTES: Final = 16
_MIN_INTERVAL_SECONDS: Final = 900
"""The shortest time between two messages about pending items, and after a failure, in seconds."""


class PushSubscription(msgspec.Struct, frozen=True):
    """The address for push messages to a phone, and the keys that encrypt them. Times are seconds since 1970.

    address: the URL at the browser's push service to which messages are posted. Empty while it has expired.
    point, secret: the browser's public key and its authentication secret (RFC 8291).
    sent: when the last message about pending items was sent.
    """

    address: str
    point: bytes
    secret: bytes
    language: str
    told: tuple[str, ...] = ()
    """The keys of the votes, questions and tasks of which the phone was notified, as long as they are open."""
    since: float = 0.0
    """When the owner last learned of their pending items: on subscribing, or through the latest message."""
    sent: float = 0.0
    tried: float = 0.0
    """The time at which the push service last refused a message."""
    pause: float = 0.0
    """Seconds after `tried` for which the push service asked to wait."""
    settings: AlertSettings = msgspec.field(default_factory=AlertSettings)
    progress: AlertProgress = msgspec.field(default_factory=AlertProgress)


class PushSubscriptions:
    """The subscribed phones of the members who use a web server, by the phones' keys.

    They are stored in a file, and in no council's log.
    """

    def __init__(self, path: Path, now: Callable[[], float] = time.time) -> None:
        self._store = JsonFile(path, PushSubscription)
        self._now = now
        self.changed = trio.Event()
        """Set when a phone subscribes, and then replaced by a new event."""

    def find_subscription(self, device: bytes) -> PushSubscription | None:
        """Return a phone's subscription, or None."""
        subscription = self._store.get(device.hex())
        return subscription if subscription is not None and subscription.address else None

    @property
    def has_subscriptions(self) -> bool:
        """True if any phone has subscribed."""
        return bool(self.list_all())

    def subscribe(self, device: bytes, address: str, point: str, secret: str, language: str) -> None:
        """Subscribe a phone to notifications. Raises `Refused` for an address or a key that is not from a browser.

        address: the URL at the browser's push service.
        point, secret: the browser's public key and authentication secret (RFC 8291), in base64 as browsers send them.
        """
        if not _PUSH_SERVICE_URL.fullmatch(address):
            raise Refused("bell", "This is not the address of a known push service.")
        from folkmoot.web.notifications.web_push import is_public_key

        key = _decode_base64(point)
        shared = _decode_base64(secret)
        if not is_public_key(key) or len(shared) != _SECRET_BYTES:
            raise Refused("bell", "This is not a browser's key.")
        new = PushSubscription(address, key, shared, language, since=self._now())
        if (previous := self._store.get(device.hex())) is not None:
            new = structs.replace(new, told=previous.told, settings=previous.settings, progress=previous.progress)
        self._store.put(device.hex(), new)
        self.changed.set()
        self.changed = trio.Event()

    def unsubscribe(self, device: bytes) -> None:
        """Stop notifying a phone."""
        self._store.drop(device.hex())

    def keep_only(self, is_valid: Callable[[bytes], object]) -> None:
        """Delete everything about the phones whose keys fail this check."""
        self._store.drop(*(name for name, _ in self._store.items() if not is_valid(bytes.fromhex(name))))

    def update(self, device: bytes, **changes: object) -> None:
        """Change fields of a phone's subscription, if it has one."""
        if (subscription := self.find_subscription(device)) is not None:
            self._store.put(device.hex(), structs.replace(subscription, **changes))

    def list_all(self) -> list[tuple[bytes, PushSubscription]]:
        """List all subscribed phones, each with its key."""
        return [(bytes.fromhex(name), one) for name, one in self._store.items() if one.address]

    def get_next_attempt(self, subscription: PushSubscription, *, today: bool | None = None) -> float:
        """Return the earliest time (s since 1970) at which a phone may get its next message. 0 if it need not wait.

        today: whether the pending items are too urgent to wait for the daily message. None for an alert to talk.
        """
        pauses = [(subscription.tried, max(_MIN_INTERVAL_SECONDS, subscription.pause))]
        if today is not None:
            pauses.append((subscription.sent, _MIN_INTERVAL_SECONDS if today else DAY_SECONDS))
        # Use absolute differences, since a message may have been sent while the clock was years ahead.
        return max((last + pause for last, pause in pauses if abs(self._now() - last) < pause), default=0.0)

    def record_known_items(self, device: bytes, keys: tuple[str, ...], *, sent: bool = False) -> None:
        """Record which open votes, questions and tasks a phone's owner knows about, so they are not announced again.

        device: the phone's public key.
        keys: the keys that identify these votes, questions and tasks. They replace the earlier list.
        sent: whether a push message has just been sent.
        """
        self.update(device, told=keys, **({"since": self._now(), "sent": self._now()} if sent else {}))

    def record_failure(self, device: bytes, pause: float) -> None:
        """Record that a push service temporarily refused a notification for a phone, which delays the next attempt.

        device: the phone's public key.
        pause: for how many seconds the service asks to wait.
        """
        self.update(device, tried=self._now(), pause=pause)


def _decode_base64(text: str) -> bytes:
    try:
        return decode_base64url(text)
    except ValueError:
        return b""
