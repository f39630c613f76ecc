"""Look things up in a council's history without reading all of it again after each operation.

A federation gains an epoch for every answer of a commune, so these indexes only read what is new. They hold ids, since
a reference to the council would keep it in memory. Callers share the results, and must not change them.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TypeVar
from weakref import WeakKeyDictionary

from folkmoot_protocol.council.cached_value import CachedValue
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.branch import BranchEpoch
from folkmoot_protocol.council.epoch_entry import EpochEntry, InstructEntry
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot

T = TypeVar("T")


def fold_epochs(create: Callable[[], T], add: Callable[[T, Council, BranchEpoch], None]) -> Callable[[Council], T]:
    """Return a function that gives a council's value from `create`, after `add` has updated it once for each epoch.

    A `Council` only gains epochs. `add` must not keep an epoch's `operation`, which can still change.
    """
    folded = WeakKeyDictionary[Council, tuple[int, T]]()

    def get_value(council: Council) -> T:
        count, value = folded.get(council) or (0, create())
        if links := council.branch.links[count:]:
            folded.pop(council, None)  # If `add` fails, the next call starts again.
            for link in links:
                add(value, council, link)
            folded[council] = count + len(links), value
        return value

    return get_value


def _add_entries(entries: dict[str, list[tuple[int, EpochEntry]]], _: Council, link: BranchEpoch) -> None:
    for entry in link.effects:
        entries.setdefault(entry["kind"], []).append((link.number, entry))


_group_entries = fold_epochs(dict[str, list[tuple[int, EpochEntry]]], _add_entries)


def get_epoch_time(council: Council, number: int) -> int:
    """Return when an epoch was published, by its teller's clock, in ms."""
    return council.time_of(council.branch.links[number].operation)


def get_version(entry: EpochEntry) -> bytes:
    """Return the version or subject that an entry adopts, or on which it records an answer. Empty for other entries."""
    return entry["version"] if entry["kind"] in ("adopt", "in-force", "endorsed", "returned") else b""


def list_entries(council: Council, kind: str) -> Sequence[tuple[int, EpochEntry]]:
    """List the entries of one kind in a council's epochs, each with the number of its epoch, the oldest first."""
    return _group_entries(council).get(kind, ())


def _add_adoptions(entries: dict[bytes, EpochEntry], _: Council, link: BranchEpoch) -> None:
    entries |= {entry["version"]: entry for entry in link.effects if entry["kind"] == "adopt"}


_index_adoptions = fold_epochs(dict[bytes, EpochEntry], _add_adoptions)


def find_adoption(council: Council, version: bytes) -> EpochEntry | None:
    """Return the latest entry that adopted a version, or None if none has."""
    return _index_adoptions(council).get(version)


def _add_instructions(
    latest: dict[tuple[bytes, bytes], tuple[int, InstructEntry]], _: Council, link: BranchEpoch
) -> None:
    for entry in link.effects:
        if entry["kind"] == "instruct":
            latest[entry["parent"], entry["ballot"]] = link.number, entry


_index_instructions = fold_epochs(dict[tuple[bytes, bytes], tuple[int, InstructEntry]], _add_instructions)


def find_instruct_entry(council: Council, parent: bytes, ballot: bytes) -> tuple[int, InstructEntry] | None:
    """Return a council's latest decision on its vote in a parent's ballot, with the number of its epoch, or None."""
    return _index_instructions(council).get((parent, ballot))


@dataclass(slots=True)
class _Endorsements:
    """The ids of a council's endorsement ballots by what they ask about.

    changes_read: how much of `ballot_box.changed` they cover.
    """

    changes_read: int = 0
    ids: dict[bytes | None, dict[bytes, None]] = field(default_factory=dict)
    instruction_ballots: dict[bytes, dict[bytes, None]] = field(default_factory=dict)
    """The ids of the other ballots that decide an instruction, by the parent's ballot."""


_ENDORSEMENTS = WeakKeyDictionary[Council, _Endorsements]()
_APPLICATIONS = WeakKeyDictionary[Council, CachedValue[dict[bytes, bytes]]]()


def list_endorsements_about(council: Council, id: bytes | None) -> list[Ballot]:
    """List the ballots that ask to endorse the subject `id`, or that relay the parent council's ballot `id`."""
    ballots = council.ballot_box.ballots
    return [ballots[one] for one in _index_ballots(council).ids.get(id, ()) if one in ballots]


def list_instructing_ballots(council: Council, id: bytes) -> list[Ballot]:
    """List the ballots, other than relays, that decide how a council votes in its parent's ballot `id`."""
    ballots = council.ballot_box.ballots
    return [ballots[one] for one in _index_ballots(council).instruction_ballots.get(id, ()) if one in ballots]


def _index_ballots(council: Council) -> _Endorsements:
    ballot_box = council.ballot_box
    index = _ENDORSEMENTS.setdefault(council, _Endorsements())
    for changed in dict.fromkeys(ballot_box.changed[index.changes_read :]):
        if (ballot := ballot_box.ballots.get(changed)) is not None and ballot.endorsing:
            index.ids.setdefault(ballot.body.endorses, {})[changed] = None
            if isinstance(effect := read_effect(ballot.body.effect), Instruct):
                index.ids.setdefault(effect.ballot, {})[changed] = None
        elif ballot is not None and ballot.body.effect and ballot.body.effect["kind"] == "instruct":
            index.instruction_ballots.setdefault(ballot.body.effect["ballot"], {})[changed] = None
    index.changes_read = len(ballot_box.changed)
    return index


def map_applications(council: Council) -> Mapping[bytes, bytes]:
    """Map every council that ever applied for a seat in this one to its latest application."""
    carried = council.fold.seats.carried
    return _APPLICATIONS.setdefault(council, CachedValue()).of(
        (len(carried), next(reversed(carried.values()), None)),
        lambda: {record.links[0].council: id for id, record in carried.items() if record.seat == id},
    )
