"""Phones that are notified while their pages are closed: where each can be reached, and what it was notified of.

A phone is given by the public key with which it signs, its `device`.
"""

import re
import time
from base64 import urlsafe_b64decode
from collections.abc import Callable
from pathlib import Path
from typing import Final

import msgspec
import trio
from msgspec import structs

from node.errors import Refused
from node.web.json_file import JsonFile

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
_DAY: Final = 86_400
_MIN_INTERVAL_SECONDS: Final = 900
"""The shortest time between two messages to a phone, in seconds."""


class PushSubscription(msgspec.Struct, frozen=True):
    """The address for push messages to a phone, and the keys that encrypt them. Times are seconds since 1970.

    address: the URL at the browser's push service to which messages are posted.
    point, secret: the browser's public key and its authentication secret (RFC 8291).
    sent: when the last message was sent.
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
        return self._store.get(device.hex())

    @property
    def has_subscriptions(self) -> bool:
        """True if any phone has subscribed."""
        return bool(self._store.items())

    def subscribe(self, device: bytes, address: str, point: str, secret: str, language: str) -> None:
        """Subscribe a phone to notifications. Raises `Refused` for an address or a key that is not from a browser.

        address: the URL at the browser's push service.
        point, secret: the browser's public key and authentication secret (RFC 8291), in base64 as browsers send them.
        """
        if not _PUSH_SERVICE_URL.fullmatch(address):
            raise Refused("bell", "This is not the address of a known push service.")
        from node.web.notifications.web_push import is_public_key

        key, shared = _decode_base64(point), _decode_base64(secret)
        if not is_public_key(key) or len(shared) != _SECRET_BYTES:
            raise Refused("bell", "This is not a browser's key.")
        previous = self.find_subscription(device)
        announced = previous.told if previous else ()
        self._store.put(device.hex(), PushSubscription(address, key, shared, language, announced, self._now()))
        self.changed.set()
        self.changed = trio.Event()

    def unsubscribe(self, device: bytes) -> None:
        """Stop notifying a phone."""
        self._store.drop(device.hex())

    def list_all(self) -> list[tuple[bytes, PushSubscription]]:
        """List all subscribed phones, each with its key."""
        return [(bytes.fromhex(name), subscription) for name, subscription in self._store.items()]

    def list_due(self) -> list[tuple[bytes, PushSubscription]]:
        """List `(key, subscription)` for each phone whose waiting time after the last message or failure is over."""
        # Use absolute differences, since a message may have been sent while the clock was years ahead.
        now = self._now()
        return [
            (device, subscription)
            for device, subscription in self.list_all()
            if abs(now - subscription.sent) >= _MIN_INTERVAL_SECONDS
            and abs(now - subscription.tried) >= max(_MIN_INTERVAL_SECONDS, subscription.pause)
        ]

    def get_next_attempt(self, subscription: PushSubscription, *, today: bool) -> float:
        """Return the earliest time (s since 1970) at which a phone may get its next message.

        today: whether the message is too urgent to wait for the daily one.
        """
        retry_at = subscription.tried + max(_MIN_INTERVAL_SECONDS, subscription.pause)
        return max(subscription.sent + (_MIN_INTERVAL_SECONDS if today else _DAY), retry_at)

    def is_daily_message_due(self, subscription: PushSubscription) -> bool:
        """Return whether a day has passed since a phone got its last message."""
        return abs(self._now() - subscription.sent) >= _DAY

    def record_known_items(self, device: bytes, keys: tuple[str, ...], *, sent: bool = False) -> None:
        """Record which open votes, questions and tasks a phone's owner knows about, so they are not announced again.

        device: the phone's public key.
        keys: the keys that identify these votes, questions and tasks. They replace the earlier list.
        sent: whether a push message has just been sent.
        """
        if (subscription := self.find_subscription(device)) is not None:
            times = {"since": self._now(), "sent": self._now()} if sent else {}
            self._store.put(device.hex(), structs.replace(subscription, told=keys, **times))

    def record_failure(self, device: bytes, pause: float) -> None:
        """Record that a push service temporarily refused a notification for a phone, which delays the next attempt.

        device: the phone's public key.
        pause: for how many seconds the service asks to wait.
        """
        if (subscription := self.find_subscription(device)) is not None:
            self._store.put(device.hex(), structs.replace(subscription, tried=self._now(), pause=pause))


def _decode_base64(text: str) -> bytes:
    try:
        return urlsafe_b64decode(text.rstrip("=") + "=" * (-len(text.rstrip("=")) % 4))
    except ValueError:
        return b""
