"""Compare and merge a server's lists with those in its backup: councils, refused councils, names and the start link.

The higher edition of a list wins. But a server that was reset to a snapshot counts its editions anew. So no entry is
dropped, a move stays, and the later decision about a council or end of a name wins whatever the editions are.
"""

import time
from contextlib import closing
from pathlib import Path
from typing import Final, TypeVar

import msgspec

from folkmoot.engine.home.config import Config
from folkmoot.engine.storage.database import is_blank
from folkmoot.engine.storage.metadata import NodeMetadata
from folkmoot.engine.storage.store import Store
from folkmoot.runtime.gateway.database_backed_file import Edition, read_latest_edition
from folkmoot.runtime.gateway.name_registry import RegisteredName
from folkmoot.runtime.hosting.room_registry import DECISIONS_FACT, RegisteredRoom, load_decision_times
from folkmoot.runtime.hosting.start_link import LINK_FACT, LINK_REPLACED_FACT
from folkmoot.support import private_files
from folkmoot_protocol.time_units import DAY_SECONDS

_FILES: Final = {"rooms": "gate/rooms.json", "refused councils": "gate/refused.json", "gate names": "gate/names.json"}
_DELETED_REASON: Final = "It had been deleted, according to the restored backup."
_DELETED_SECONDS: Final = 30 * DAY_SECONDS
T = TypeVar("T")


class SavedLists:
    """The lists in a database, and in the files of its data folder `home`. Reading them changes nothing."""

    def __init__(self, metadata: NodeMetadata, home: Path | None = None) -> None:
        def read(fact: str, kind: type[T]) -> Edition[T]:
            path = None if home is None else home / _FILES[fact]
            return read_latest_edition(path, metadata, fact, kind) or Edition(0, kind())

        self.rooms: Final = read("rooms", dict[str, RegisteredRoom])
        self.refused: Final = read("refused councils", list[str])
        self.names: Final = read("gate names", dict[str, RegisteredName])
        self.decided: Final = load_decision_times(metadata)
        self.link: Final = metadata.load_fact(LINK_FACT)
        self.link_replaced: Final = int(metadata.load_fact(LINK_REPLACED_FACT) or b"0")


def load_rooms(config: Config) -> dict[str, RegisteredRoom]:
    """Return a host's list of councils, by label. The host may be running."""
    if is_blank(config.database_path):
        return {}
    with closing(Store(config.database_path, read_only=True)) as store:
        return SavedLists(store, config.home).rooms.holds


def find_newer_facts(here: SavedLists, backup: SavedLists) -> dict[str, bytes]:
    """Return the merged value of each fact about which the backup knows more. Empty if it is merely older."""
    facts = dict[str, bytes]()

    def add_if_newer(fact: str, ours: Edition[T], theirs: Edition[T], merged: T) -> None:
        if merged != ours.holds or theirs.edition > ours.edition:
            facts[fact] = msgspec.json.encode(Edition(max(ours.edition + 1, theirs.edition), merged))

    merged = {label: _merge_room(label, here, backup) for label in here.rooms.holds | backup.rooms.holds}
    add_if_newer("rooms", here.rooms, backup.rooms, {label: room for label, room in merged.items() if room is not None})
    if facts:
        later = {label: at for label, at in backup.decided.items() if at > here.decided.get(label, 0)}
        facts[DECISIONS_FACT] = msgspec.json.encode(here.decided | later)
    add_if_newer("refused councils", here.refused, backup.refused, sorted({*here.refused.holds, *backup.refused.holds}))
    add_if_newer("gate names", here.names, backup.names, merge_names(here, backup))
    if backup.link and (backup.link_replaced, backup.rooms.edition) > (here.link_replaced, here.rooms.edition):
        facts[LINK_FACT] = backup.link
        facts[LINK_REPLACED_FACT] = b"%d" % backup.link_replaced
    return facts


def write_list_files(home: Path, facts: dict[str, bytes]) -> None:
    """Write the second copies of merged lists, after `facts` were saved in the database."""
    for fact in sorted(facts.keys() & _FILES.keys()):
        private_files.write(home / _FILES[fact], facts[fact])


def merge_names(here: SavedLists, backup: SavedLists) -> dict[str, RegisteredName]:
    """Return the names of both lists, each with its latest holder, and revoked if one list has missed that."""
    lower, higher = sorted((backup.names, here.names), key=lambda names: names.edition)
    merged = lower.holds | higher.holds
    for label, name in lower.holds.items():
        merged[label] = _merge_name(name, merged[label])
    return merged


def _merge_name(lower: RegisteredName, higher: RegisteredName) -> RegisteredName:
    """Merge the records of a name from the lists with the lower and the higher edition.

    A record that knows more holders is the later one. Otherwise it is the one that knows a later revocation.
    """
    earlier, later = sorted((lower, higher), key=lambda name: name.last_ended)
    if not _collect_holders(earlier) > _collect_holders(later):
        return later
    if later.is_revoked and later.last_ended > earlier.last_ended:
        return earlier.revoke(later.last_ended)
    return msgspec.structs.replace(earlier, last_ended=later.last_ended)


def _collect_holders(name: RegisteredName) -> set[bytes]:
    return {name.hall, *name.before} - {b""}


def _merge_room(label: str, here: SavedLists, backup: SavedLists) -> RegisteredRoom | None:
    """Return what the merged list says about a council, or None if it stays deleted."""
    ours = here.rooms.holds.get(label)
    theirs = backup.rooms.holds.get(label)
    our_time = here.decided.get(label, 0)
    their_time = backup.decided.get(label, 0)
    is_backup_newer = (their_time, backup.rooms.edition) > (our_time, here.rooms.edition)
    if ours is None:
        return theirs if theirs is not None and theirs.was_founded and is_backup_newer else None
    if theirs is None:
        if their_time > max(our_time, ours.used) and ours.state == "open":
            # A restore deletes nothing at once. But it may have been blocked or moved, so it must not open.
            until = int(time.time()) + _DELETED_SECONDS
            return msgspec.structs.replace(ours, blocked=_DELETED_REASON, closed_until=until)
        return ours
    newer = theirs if is_backup_newer else ours
    founded = next((room for room in (newer, ours, theirs) if room.was_founded), newer)
    return msgspec.structs.replace(
        newer,
        people=founded.people,
        council=founded.council,
        used=max(ours.used, theirs.used),
        moved=ours.moved or theirs.moved,
    )
