"""The phones that have reported a complete copy of a council's log, and when they last did."""

from pathlib import Path
from typing import Final

from folkmoot.web.json_file import JsonFile
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.time_units import DAY_MS

_RECENT_DAYS: Final = 7


class CopyHolders:
    """The phones with a copy from the last week, stored in `file`. Only the day of a phone's last report is stored."""

    def __init__(self, file: Path) -> None:
        self._days = JsonFile(file, int)

    def record(self, council: bytes, device: bytes, now: int) -> None:
        """Note that a phone has a complete copy at the time `now` (ms)."""
        name = _get_name(council, device)
        if self._days.get(name) != now // DAY_MS:
            self._days.drop(*(other for other, day in self._days.items() if not _is_recent(day, now)))
            self._days.put(name, now // DAY_MS)

    def list_members(self, council: Council, now: int) -> set[Membership]:
        """Return the members of a council who have a recent copy on a phone that is still theirs."""
        return {
            membership
            for membership, member in council.head.members.items()
            if any(_is_recent(self._days.get(_get_name(council.id, device)), now) for device in member.devices)
        }


def _get_name(council: bytes, device: bytes) -> str:
    return f"{council.hex()} {device.hex()}"


def _is_recent(day: int | None, now: int) -> bool:
    return day is not None and 0 <= now // DAY_MS - day < _RECENT_DAYS
