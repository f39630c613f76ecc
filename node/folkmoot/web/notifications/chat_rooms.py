"""The chat rooms to which the web server posts, one for each council, stored in a file on its computer."""

import secrets
from collections import defaultdict
from pathlib import Path
from typing import Final

import msgspec
import trio
from msgspec import structs

from folkmoot.errors import Refused
from folkmoot.web.json_file import JsonFile
from folkmoot.web.notifications.chat_services import ChatAddress
from folkmoot_protocol.time_units import DAY_SECONDS

FILE_NAME: Final = "chat.json"
"""The file with the rooms, in the folder with the web server's data."""
_MAX_ATTEMPTS: Final = 20
"""How many times a day the members of a council can try to connect a chat. Each attempt sends requests elsewhere."""
_FIRST_PAUSE: Final = 1800
"""The time after a failure in which nothing is posted, in seconds.
It doubles with each further failure, up to a day.
"""
_WEEK: Final = 7 * DAY_SECONDS


class ChatRoom(msgspec.Struct, frozen=True):
    """The chat room to which a council's news is posted, with what was posted and when posting failed.

    Times are seconds since 1970.

    address: None if the messages go to the council's mailing list.
    language: the language of the messages.
    member: the membership of the person who connected the chat.
    since: when it was connected.
    """

    address: ChatAddress | None
    language: str
    member: bytes
    since: float
    told: tuple[str, ...] = ()
    """The keys of what was posted, so that nothing is posted twice."""
    sent: float = 0.0
    """The time of the latest daily message, or of the latest evening on which there was nothing to post."""
    urgent: float = 0.0
    """The time of the latest message about votes that end soon."""
    tried: float = 0.0
    """The time of the latest attempt that failed."""
    pause: float = 0.0
    """The time after `tried` in which nothing is posted, in seconds."""
    failing: float = 0.0
    """The time since which every attempt has failed, or 0."""
    error: str = ""
    """The reason for the latest failure, in the chat's own words."""
    is_orphaned: bool = False
    """True if the person who connected the chat has left, and the chat was told. Another member can continue."""
    is_rejected: bool = False
    """True if one of the failures since `failing` will not go away by itself, such as that of an expired token."""
    nonce: str = msgspec.field(default_factory=secrets.token_hex)
    """Tells the next message from earlier ones with the same words. It changes once a message has been posted."""

    def is_paused(self, now: float) -> bool:
        """Return whether posting is paused after a failed attempt. `now` is in seconds since 1970."""
        return self.failing > 0 and abs(now - self.tried) < self.pause

    def is_unreachable(self, now: float) -> bool:
        """Return whether someone has to act: the chat rejects the messages, or nothing could be posted for a week.

        now: the present time (s).
        """
        return self.failing > 0 and (self.is_rejected or now - self.failing >= _WEEK)


class ChatRooms:
    """Stores the chat room to which each council's news is posted. Arguments named `now` are seconds since 1970."""

    def __init__(self, path: Path) -> None:
        self._file = JsonFile(path, ChatRoom)
        self._attempts: defaultdict[bytes, list[float]] = defaultdict(list)
        self.changed = trio.Event()
        """Set when a room was connected."""

    def find(self, council: bytes) -> ChatRoom | None:
        """Return the chat room to which a council's news is posted, or None if no chat is connected."""
        return self._file.get(council.hex())

    def list_all(self) -> list[tuple[bytes, ChatRoom]]:
        """Return `(council id, chat room)` for each council that has connected a chat."""
        return [(bytes.fromhex(council), room) for council, room in self._file.items()]

    def record_attempt(self, council: bytes, now: float) -> None:
        """Record an attempt to connect a chat. Raise `Refused` if there were too many today."""
        self._attempts[council] = recent = [
            attempted_at for attempted_at in self._attempts[council] if abs(now - attempted_at) < DAY_SECONDS
        ]
        if len(recent) >= _MAX_ATTEMPTS:
            raise Refused("chat-often", "You have tried to connect a chat too often today. Try again tomorrow.")
        recent.append(now)

    def connect(self, council: bytes, room: ChatRoom) -> None:
        """Set the chat room to which a council's news is posted, replacing any earlier one."""
        self._file.put(council.hex(), room)
        self.changed.set()

    def disconnect(self, council: bytes) -> None:
        """Stop posting to a council's chat, and delete the stored access token."""
        self._file.drop(council.hex())

    def adopt(self, council: bytes, member: bytes) -> None:
        """Make `member` responsible for a council's chat, so that posting resumes after its earlier owner has left."""
        if (room := self.find(council)) is not None:
            self.connect(council, structs.replace(room, member=member, is_orphaned=False))

    def update(self, council: bytes, before: ChatRoom, **fields: object) -> None:
        """Change fields of a council's stored `ChatRoom`.

        before: the room as the caller read it. Nothing is changed if the chat was disconnected or replaced since then.
        """
        room = self.find(council)
        if room is not None and (room.since, room.member) == (before.since, before.member):
            self._file.put(council.hex(), structs.replace(room, **fields))

    def record_failure(
        self, council: bytes, room: ChatRoom, now: float, error: str, pause: float = 0.0, *, is_lasting: bool = False
    ) -> None:
        """Record that posting a council's news to its chat room failed with `error`, and pause further attempts.

        pause: for how many seconds the chat server asks to wait. If 0, the previous pause is doubled, to at least half
            an hour and at most a day.
        is_lasting: whether the failure will not go away by itself.
        """
        delay = pause or min(max(2 * room.pause, _FIRST_PAUSE), DAY_SECONDS)
        self.update(
            council,
            room,
            tried=now,
            pause=delay,
            failing=room.failing or now,
            error=error,
            is_rejected=room.is_rejected or is_lasting,
        )
