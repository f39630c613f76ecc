"""Limit the disk space of each council on a shared server, so that one cannot fill the disk and prevent voting."""

import shutil
from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from pathlib import Path
from typing import Final

from folkmoot import kind_hooks
from folkmoot.engine.councils.disk_shares import REMEDY_KINDS
from folkmoot.errors import Refused
from folkmoot.support.disk_space import RESERVE_BYTES, measure_disk_use
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS
from folkmoot_protocol.log.operation import Envelope

_MAX_COUNCIL_BYTES: Final = 200_000_000
"""The maximum size of one council with its texts and files, in bytes."""
_STORED_PER_LOG_BYTE: Final = 3
"""The space that a rescued log gets for each of its bytes, since texts, indexes and later years come on top."""
_MAX_DISK_USE: Final = 0.9
"""The fraction of the disk in use at which files are no longer accepted."""
_DECIDING_QUOTAS: Final = 2
"""A council with more than this many times its quota cannot use the disk's reserve, which all others need."""
_RATIONED_QUOTAS: Final = 1.5
"""Beyond this many times its quota, a council's space is rationed, so that one member cannot stop all votes."""
_RATION_BYTES: Final = 500_000
"""What one person can then add until the council's process ends, and as much again with `REMEDY_KINDS`."""
_REMEDY_BYTES: Final = 10_000_000
"""The space beyond that for `REMEDY_KINDS`, in bytes."""
_DECIDING_GROUPS: Final = frozenset(
    {"assembly", "ballot", "member", "motion", "proxy", "replacement", "seat", "teller"}
)
_DECIDING_KINDS: Final = frozenset(
    {"council.epoch", "merge", "proposal.withdraw", "trace.bring"}
    | {"council.accept", "council.choose", "council.invite", "council.request", "device.enrol", "node.enrol"}
)
"""What else deciding and moving out need, including new keys and computers. Features add their own."""


def _is_for_deciding(kind: str) -> bool:
    if kind in OPERATION_KINDS and kind.partition(".")[0] in _DECIDING_GROUPS:
        return True
    return kind in _DECIDING_KINDS or any(kind in rules.always_accepted for rules in kind_hooks.kind_rules.values)


def _find_ration_owner(councils: Mapping[bytes, Council], council: Council, author: bytes) -> bytes:
    """Return an author's personal key. Empty for invitations and those only in groups, whom a member can invent."""
    standing = council.standings.at(author, council.head.number)
    if standing is None or standing.membership is None or standing.membership not in council.head.members:
        return b""
    person = council.head.members[standing.membership].person
    ordinary = [one for one in councils.values() if not one.charter.chooses]
    return person if council in ordinary or any(person in one.head.persons() for one in ordinary) else b""


class HostedSpace:
    """Refuses new files and operations once a hosted council exceeds its quota, or the server's disk is nearly full.

    home: the council's data folder.
    measure: returns the size of what it has stored, in bytes.
    rescue_megabytes: if phones have brought the council here, the host's limit for its log, which can raise the quota.
    """

    def __init__(self, home: Path, measure: Callable[[], int], rescue_megabytes: int = 0) -> None:
        self._home = home
        self._measure = measure
        self._rescued_bytes = _STORED_PER_LOG_BYTE * rescue_megabytes * 10**6
        self._used_rations: Counter[tuple[bytes, bool]] = Counter()

    @property
    def _quota(self) -> int:
        return max(_MAX_COUNCIL_BYTES, self._rescued_bytes)

    def check_file(self) -> None:
        """Raise `Refused` if there is no space for another file of this council."""
        if measure_disk_use(self._home) >= _MAX_DISK_USE:
            raise Refused("host-disk", "The server's disk is nearly full, so it accepts no files.")
        self._check_council_size(self._quota)

    def measure_room(self) -> int:
        """Return how many more bytes this council can store within its own limit and that of the server's disk.

        Negative if it has too many. It can still decide then: see `check_operation`.
        """
        disk = shutil.disk_usage(self._home)
        return min(int(_MAX_DISK_USE * disk.total) - (disk.total - disk.free), self._quota - self._measure())

    def check_operation(self, kind: str) -> None:
        """Raise `Refused` if there is no space for another operation of this kind, such as `comment.write`.

        What deciding, moving out and freeing space need may exceed the quota, and use the disk's reserve up to a bound.
        """
        is_in_reserve = shutil.disk_usage(self._home).free < RESERVE_BYTES
        is_essential = kind in REMEDY_KINDS or _is_for_deciding(kind)
        if is_essential and is_in_reserve:
            extra = _REMEDY_BYTES if kind in REMEDY_KINDS else 0
            self._check_council_size(_DECIDING_QUOTAS * self._quota + extra)
        elif is_in_reserve:
            raise Refused("host-disk", "The server's disk is full, so it accepts only votes.")
        elif not is_essential:
            self._check_council_size(self._quota)

    def reserve(self, councils: Mapping[bytes, Council], envelopes: Iterable[Envelope]) -> None:
        """Raise `Refused` if there is no space for these operations, or if an author has used up their ration."""
        is_rationed = self._measure() > _RATIONED_QUOTAS * self._quota
        for envelope in envelopes:
            self.check_operation(envelope.operation.kind)
            if is_rationed:
                self._use_ration(councils, envelope)

    def _use_ration(self, councils: Mapping[bytes, Council], envelope: Envelope) -> None:
        operation = envelope.operation
        council = councils.get(operation.council)
        # These are not stored, and would let anyone use up another's ration.
        if council is None or operation.id in council or not operation.signed():
            return
        ration = (_find_ration_owner(councils, council, operation.author), operation.kind in REMEDY_KINDS)
        if self._used_rations[ration] >= _RATION_BYTES:
            raise Refused("host-space", "This council has used all of its space on the server.")
        self._used_rations[ration] += len(envelope.encode())

    def _check_council_size(self, limit: int) -> None:
        if self._measure() > limit:
            raise Refused("host-space", "This council has used all of its space on the server.")
