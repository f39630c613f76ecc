"""The list of the councils that a server hosts.

It says since when each exists, when it was last used, and whether the administrator has closed it.
"""

import re
import secrets
import time
from collections.abc import Callable, Mapping
from pathlib import Path
from typing import Final, Literal

import msgspec

from folkmoot.engine.storage.metadata import NodeMetadata
from folkmoot.errors import Refused
from folkmoot.runtime.gateway.database_backed_file import DatabaseBackedFile
from folkmoot_protocol.time_units import DAY_SECONDS

_LETTERS: Final = "abcdefghjkmnpqrstuvwxyz23456789"
"""The characters of a hosted council's label, without those that look alike.

A label is the part of a host name before the server's domain.
"""
_LABEL: Final = re.compile(f"[{_LETTERS}]{{10}}")
DECISIONS_FACT: Final = "room decisions"
CLOSED_SECONDS: Final = 30 * DAY_SECONDS
"""The time, in seconds, for which the server keeps a council that was closed, or has moved to another computer."""
BLOCKED_SECONDS: Final = 180 * DAY_SECONDS
"""The time, in seconds, for which the files of a blocked council are kept, in case the authorities ask for them."""


class RegisteredRoom(msgspec.Struct, frozen=True):
    """The data that a server stores about a council that it hosts, without names, texts and network addresses.

    Times are in s since 1970.

    since: when its data folder was created.
    used: the day on which a member last used it.
    people: 0 before the council is founded, 1 while its founder is alone, otherwise 2.
    user: the id of its Unix user, 0 if it has none of its own.
    closed: the administrator's reason for closing the council, empty while it is open.
    blocked: the reason for blocking it, so that no one can open it; otherwise empty.
    closed_until: when a closed or blocked council will be deleted. Until then, members of a closed one can download
        everything.
    move: an invitation to this server's gateway, with which the council can move to a computer of its own; empty unless
        the administrator allows it.
    moved: since when phones are sent to that computer, or 0. `DeletionCountdown` shifts it, like `closed_until`.
    council: the hash of the council's id, or empty if that is not known yet.
    is_rescue: whether the folder was created for a council that phones bring from another server.
    """

    since: int
    used: int
    people: int = 0
    user: int = 0
    closed: str = ""
    closed_until: int = 0
    blocked: str = ""
    move: str = ""
    moved: int = 0
    council: str = ""
    is_rescue: bool = False

    @property
    def was_founded(self) -> bool:
        """Whether there has been a council. A rescue counts once it is decided."""
        return self.people > (1 if self.is_rescue else 0)

    @property
    def kept_until(self) -> int:
        """When a closed, blocked or moved council will be deleted. A move does not shorten a block."""
        return max(self.moved + CLOSED_SECONDS, self.closed_until) if self.moved else self.closed_until

    @property
    def state(self) -> Literal["open", "closed", "blocked", "moved"]:
        """What visitors find at the council's address. A move does not undo closing or blocking."""
        if self.blocked:
            return "blocked"
        if self.closed:
            return "closed"
        return "moved" if self.moved else "open"


class RoomRegistry:
    """The list of the councils that one server hosts, by label (the part of its name before the domain).

    It is stored in a file of the server's data folder and in the database.
    """

    def __init__(self, path: Path, metadata: NodeMetadata, now: Callable[[], float] = time.time) -> None:
        self._path = path
        self._metadata = metadata
        self._saved: Final = DatabaseBackedFile(path, metadata, "rooms", dict[str, RegisteredRoom])
        self._refused: Final = DatabaseBackedFile(
            path.with_name("refused.json"), metadata, "refused councils", list[str]
        )
        self._now = now

    @property
    def by_label(self) -> Mapping[str, RegisteredRoom]:
        """All hosted councils by label (the part of its name before the domain), the oldest first."""
        return self._saved.value or {}

    @property
    def error(self) -> str:
        """Why the list of hosted councils cannot be read, as a sentence to show. Empty if there is no problem."""
        if not self._saved.is_unreadable:
            return ""
        return (
            f"{self._path} is damaged, so it is not known which councils are closed. All stay closed. Stop the node, and "
            "restore the file: moot restore FILE"
        )

    def choose_label(self) -> str:
        """Return a random, unguessable label for a new hosted council. It becomes the council's subdomain."""
        while (label := "".join(secrets.choice(_LETTERS) for _ in range(10))) in self.by_label:
            pass  # A collision is extremely unlikely.
        return label

    def add_room(self, label: str, user: int) -> None:
        """Register a hosted council. If it is registered already, store the new id of its Unix user.

        user: that id, or 0 if the council has no Unix user of its own.
        label: the part of the council's host name before the server's domain.
        """
        assert is_room_label(label)
        now = int(self._now())
        room = self.by_label.get(label, RegisteredRoom(now, _get_day(now)))
        if label not in self.by_label:
            self.insert_room(label, msgspec.structs.replace(room, user=user))
        elif room.user != user:
            self._save_room(label, msgspec.structs.replace(room, user=user))

    def insert_room(self, label: str, room: RegisteredRoom) -> None:
        """Add a council that the list lacks, such as one from a backup."""
        self._save_room(label, room)
        self._record_decision(label, 0)  # Finding a folder must not outrank a block that only a backup knows.

    def record_use(self, label: str, people: int, used: int) -> None:
        """Record how many members a hosted council has, and when one of them last used it (s since 1970).

        label: the council's subdomain.
        """
        room = self._get_room(label)
        updated = msgspec.structs.replace(room, people=min(people, 2), used=max(room.used, _get_day(used)))
        if updated != room:
            self._save_room(label, updated)

    def record_council(self, label: str, council: str, *, is_rescue: bool = False) -> None:
        """Record which council is at a subdomain, by the hash of its id. The first one stays."""
        room = self._get_room(label)
        if council and not room.council:
            self._save_room(label, msgspec.structs.replace(room, council=council, is_rescue=is_rescue))

    def list_lonely(self) -> list[str]:
        """Return the open rooms with at most one member, in the order in which they give way to new ones.

        Rescues that have begun come last, since those who have agreed to one cannot agree to another for a week.
        """
        rooms = self.by_label
        lonely = (label for label, room in rooms.items() if room.people <= 1 and room.state == "open")
        return sorted(lonely, key=lambda label: (rooms[label].people, rooms[label].is_rescue))

    def count_places(self) -> int:
        """Return how many councils count against the server's limit. Blocked ones do not, or spam could fill it."""
        return sum(room.state != "blocked" for room in self.by_label.values())

    def is_refused(self, council: str) -> bool:
        """Return whether the council with this hash is closed or blocked here, or was so when it was deleted."""
        if council in (self._refused.value or ()):
            return True
        return any(room.closed or room.blocked for room in self.by_label.values() if room.council == council)

    def close_room(self, label: str, reason: str, until: int) -> None:
        """Mark a hosted council as closed, so that its members can only read `reason` and download their data.

        Raises `Refused` if it has moved, or is blocked: its files must then be neither offered nor deleted early.

        label: the council's subdomain.
        until: when the council will be deleted (s since 1970).
        """
        room = self._get_unmoved_room(label)
        if room.blocked:
            raise Refused(
                "gate-room",
                f"This council is blocked, and closing would let its members download it. If you want that, first type: moot gate reopen {label}",
            )
        self._save_room(label, msgspec.structs.replace(room, closed=reason, closed_until=until))
        self._record_decision(label, self._now())

    def block_room(self, label: str, reason: str, until: int) -> None:
        """Block a council, so that no one can read or download anything. Raises `Refused` if it has moved.

        label: the council's subdomain.
        until: when it will be deleted (s since 1970).
        """
        room = self._get_unmoved_room(label)
        self._save_room(label, msgspec.structs.replace(room, blocked=reason, closed_until=until))
        self._record_decision(label, self._now())

    def reopen_room(self, label: str) -> None:
        """Reopen a council that was closed or blocked. Raises `Refused` if it has only moved.

        label: the council's subdomain.
        """
        room = self._get_room(label)
        if room.state == "moved":
            raise Refused(
                "gate-room",
                f"This council has moved to its own computer. If you ended its connection, type: moot gate invite {label}",
            )
        if room.state != "open":
            # No one could use it meanwhile, so it must not be deleted as unused when it starts.
            used = max(room.used, _get_day(int(self._now())))
            self._save_room(label, msgspec.structs.replace(room, closed="", closed_until=0, blocked="", used=used))
            self._record_decision(label, self._now())

    def allow_move(self, label: str, invitation: str) -> None:
        """Record that a hosted council may move from this server to a computer that its members run themselves.

        label: the council's subdomain.
        invitation: lets that computer use this server's gateway, which gives the council's pages a public address.
        """
        self._save_room(label, msgspec.structs.replace(self._get_room(label), move=invitation))

    def record_move(self, label: str) -> None:
        """Record that a hosted council has permanently moved from this server to a computer that its members run.

        label: the council's subdomain.
        """
        self._save_room(label, msgspec.structs.replace(self._get_room(label), move="", moved=int(self._now())))

    def shift_deletion(self, label: str, seconds: int) -> None:
        """Move the date on which a closed, blocked or moved council will be deleted. Negative for an earlier one."""
        room = self._get_room(label)

        def shift(at: int) -> int:
            return max(1, at + seconds) if at else 0  # 0 means that there is no such date.

        self._save_room(
            label, msgspec.structs.replace(room, closed_until=shift(room.closed_until), moved=shift(room.moved))
        )

    def remove_room(self, label: str) -> None:
        """Remove a hosted council from the list, after its data folder was deleted.

        label: the council's subdomain.
        """
        self._check_readable()
        removed = self.by_label.get(label)
        if removed is not None and removed.council and (removed.closed or removed.blocked):
            self._refused.save(sorted({*(self._refused.value or ()), removed.council}))
        self._saved.save({other: room for other, room in self.by_label.items() if other != label})
        if removed is not None:
            self._record_decision(label, self._now() if removed.people else None)

    def _record_decision(self, label: str, at: float | None) -> None:
        """Save the time of a decision about a council, or forget the council if `at` is None."""
        times = load_decision_times(self._metadata)
        previous = times.pop(label, 0)
        if at is not None:
            times[label] = max(previous + 1, int(at))
        self._metadata.save_fact(DECISIONS_FACT, msgspec.json.encode(times))

    def _get_room(self, label: str) -> RegisteredRoom:
        self._check_readable()
        room = self.by_label.get(label)
        if room is None:
            raise Refused(
                "gate-room", f"This host has no council at {label!r}: 'moot gate list' shows those that it has."
            )
        return room

    def _get_unmoved_room(self, label: str) -> RegisteredRoom:
        room = self._get_room(label)
        if room.moved:
            raise Refused(
                "gate-room",
                f"This council has moved to its own computer. To close its address, also for computers that share it: moot gate end {label} --all",
            )
        return room

    def _save_room(self, label: str, room: RegisteredRoom) -> None:
        self._check_readable()
        self._saved.save({**self.by_label, label: room})

    def _check_readable(self) -> None:
        if self.error:
            raise Refused("gate-rooms", self.error)


def load_decision_times(metadata: NodeMetadata) -> dict[str, int]:
    """Return when each council was last closed, blocked, reopened or deleted (s since 1970), or 1 if it was only added.

    A restore tells from these whether the server has undone what a backup says, or has never known it.
    """
    try:
        return msgspec.json.decode(metadata.load_fact(DECISIONS_FACT) or b"{}", type=dict[str, int])
    except msgspec.MsgspecError:
        return {}  # The editions of the lists then decide.


def is_room_label(text: str) -> bool:
    """Return whether a text has the form of a hosted council's label (the part of its name before the domain)."""
    return _LABEL.fullmatch(text) is not None


def _get_day(timestamp: int) -> int:
    """Return the beginning of the day (UTC) in which a time lies, both in s since 1970.

    The registry stores only days, since a host need not know at which time people meet.
    """
    return timestamp - timestamp % DAY_SECONDS
