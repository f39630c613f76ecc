"""Reconcile a restored database with the lists of councils and names that have survived in a host's data folder."""

import time
from pathlib import Path
from typing import Final

import msgspec

from folkmoot.engine.storage.metadata import NodeMetadata
from folkmoot.runtime.gateway.database_backed_file import Edition
from folkmoot.runtime.hosting.saved_lists import SavedLists, merge_names
from folkmoot_protocol.time_units import DAY_SECONDS

_REOPEN_SECONDS: Final = 30 * DAY_SECONDS
"""The least time that an administrator gets to reopen a council before it is deleted."""


def keep_rooms_closed(restored: NodeMetadata, home: Path) -> None:
    """Keep the blocks and moves in the database `restored`, even if the list in `home` has a higher edition.

    That list may come from a snapshot that never knew them. Only the lost database could tell this from a reopening.
    """
    latest = SavedLists(restored, home).rooms
    rooms = dict(latest.holds)
    for label, saved in SavedLists(restored).rooms.holds.items():
        if label not in rooms:
            continue
        room = msgspec.structs.replace(rooms[label], moved=rooms[label].moved or saved.moved)
        if saved.blocked and not room.blocked and not room.moved:
            until = max(saved.closed_until, int(time.time()) + _REOPEN_SECONDS)
            room = msgspec.structs.replace(room, blocked=saved.blocked, closed_until=until)
        rooms[label] = room
    if rooms != latest.holds:
        restored.save_fact("rooms", msgspec.json.encode(Edition(latest.edition + 1, rooms)))


def keep_names_ended(restored: NodeMetadata, home: Path) -> None:
    """Keep the ends and moves of names in the database `restored`, even if the list in `home` has a higher edition."""
    latest = SavedLists(restored, home)
    names = merge_names(latest, SavedLists(restored))
    if names != latest.names.holds:
        restored.save_fact("gate names", msgspec.json.encode(Edition(latest.names.edition + 1, names)))
