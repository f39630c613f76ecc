"""Sample people and rooms for a host, and the state of the process of each room."""

import time
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager

from folkmoot.engine.storage.store import Store
from folkmoot.runtime.hosting.room_registry import RoomRegistry
from folkmoot.runtime.hosting.wake_record import WakeRecord, load_wake_record
from tests.support.councils.small_councils import Person
from tests.support.nodes.hosts import HostHome

ADA, BEN = Person("Ada"), Person("Ben")
MILL, LANE = "abcdefghjk", "mnpqrstuvw"


def find_process(host: HostHome, label: str) -> int | None:
    """Return the process id of a hosted council, or None if its process is not running."""
    pid = (host.path / "rooms" / label / "lock").read_text()
    return int(pid) if pid else None


def find_sleep(host: HostHome, label: str) -> WakeRecord | None:
    """Return when a hosted council has to be started again, or None while its process is running."""
    record = load_wake_record(host.path / "rooms" / label)
    return None if record is None or record.running else record


@contextmanager
def open_registry(host: HostHome, now: Callable[[], float] = time.time) -> Iterator[RoomRegistry]:
    """Open the list of councils of a host that is not running."""
    with closing(Store(host.config.database_path)) as store:
        yield RoomRegistry(host.path / "gate" / "rooms.json", store, now)
