"""The node's registry of live meetings, through which all pages share each meeting's state, such as raised hands."""

from typing import Final
from weakref import WeakKeyDictionary

import trio

from folkmoot.features.meeting.room import MeetingRoom

_MAX_ROOMS: Final = 64


class RoomRegistry:
    """The meetings in progress on one node, each with its `MeetingRoom`, by council and meeting."""

    def __init__(self) -> None:
        self.open: dict[tuple[bytes, bytes], MeetingRoom] = {}
        self.changed = trio.Event()
        """Set at the next gesture, here or elsewhere, and then replaced by a new event."""

    def get_room(self, council: bytes, meeting: bytes) -> MeetingRoom:
        """Return the in-memory state of a live meeting, such as raised hands, and create it on first use.

        If there are too many rooms, the least recently used one is evicted.
        """
        room = self.open.pop((council, meeting), None) or MeetingRoom()
        # Reinserting the room moves it to the end, so that the least recently used rooms are evicted.
        self.open[council, meeting] = room
        while len(self.open) > _MAX_ROOMS:
            del self.open[next(iter(self.open))]
        return room

    def notify(self) -> None:
        """Wake the tasks that pass members' gestures, such as raised hands, on to other computers."""
        self.changed.set()
        self.changed = trio.Event()


_ROOMS: "Final[WeakKeyDictionary[object, RoomRegistry]]" = WeakKeyDictionary()


def get_rooms(service: object) -> RoomRegistry:
    """Return the registry of live meetings for the node that owns `service`. It is created on first use."""
    return _ROOMS.setdefault(service, RoomRegistry())
