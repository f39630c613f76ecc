"""Detect motions and ballots that would bring back a delegate, the holder of an office or a committee's member.

Their effects carry a whole list of people, and do not name the list that they replace. The rules therefore let them
undo a recall or a replacement of which their authors knew nothing.
"""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.record import Motion
from folkmoot_protocol.council.epoch_entry import EpochEntry
from folkmoot_protocol.council.federation.mandates import list_eligible_delegates
from folkmoot_protocol.council.operations.committees import Form, Reform
from folkmoot_protocol.council.operations.kinds import Office
from folkmoot_protocol.council.operations.seats import Mandated

_Role = tuple[str, str | bytes]
"""An office or a committee with its name, or the delegation to a parent with that council's id."""


class _Holder(NamedTuple):
    """Someone in a role.

    who: the membership, or a delegate's person key.
    device: the key with which a delegate signs in the parent.
    """

    who: bytes
    device: bytes = b""


def is_motion_outdated(council: Council, motion: Motion) -> bool:
    """Return whether an open motion brings someone back, and no one has moved the same with knowledge of that."""
    return brings_someone_back(council, motion.effect, motion.id) and all(
        brings_someone_back(council, twin.effect, twin.id) for twin in council.twins(motion)
    )


def brings_someone_back(council: Council, effect: object, proposed_in: bytes) -> bool:
    """Return whether an effect gives someone a place that she lost by a change which its proposer did not know.

    A delegate also loses a place if she gets another key, or becomes a substitute.

    proposed_in: the id of the motion or ballot.
    """
    if (proposed := _read_proposed(effect)) is None:
        return False
    role, listed = proposed
    epoch = council.dag.epoch[council.dag.rows[proposed_in]]
    links = council.branch.links
    later = [*(entry for link in links[epoch + 1 :] for entry in link.effects), *council.coming_effects()]
    changes = [entry for entry in later if _get_role(entry) == role]
    if not changes:
        return False
    holders: list[_Holder] = []
    for entry in (entry for link in links[: epoch + 1] for entry in link.effects if _get_role(entry) == role):
        holders = _apply_change(holders, entry)
    lost = set[tuple[bytes, object]]()
    for entry in changes:
        before = set(_list_places(role, holders))
        holders = _apply_change(holders, entry)
        if not _is_known(council, entry, proposed_in):
            lost |= before.difference(_list_places(role, holders))
    regained = lost.intersection(_list_places(role, listed)).difference(_list_places(role, holders))
    state = council.coming()
    eligible = list_eligible_delegates(state) if isinstance(effect, Mandated) else state.members
    return any(who in eligible for who, _ in regained)  # The rules pass over those who have left.


def _read_proposed(effect: object) -> tuple[_Role, list[_Holder]] | None:
    if isinstance(effect, Office):
        return ("office", effect.office), list(map(_Holder, effect.members))
    if isinstance(effect, Form | Reform):
        return ("committee", effect.committee), list(map(_Holder, effect.members or ()))
    if isinstance(effect, Mandated):
        return ("delegates", effect.parent), [_Holder(one.person, one.device) for one in effect.delegates]
    return None


def _get_role(entry: EpochEntry) -> _Role | None:
    if entry["kind"] == "office":
        return "office", entry["office"]
    if entry["kind"] in ("form", "reform", "dissolve"):
        return "committee", entry["committee"]
    if entry["kind"] in ("mandate", "recall", "part"):
        return "delegates", entry["parent"]
    return None


def _apply_change(holders: Sequence[_Holder], entry: EpochEntry) -> list[_Holder]:
    """Return those who hold a role after an entry about it."""
    if entry["kind"] == "mandate":
        return [_Holder(one["person"], one["device"]) for one in entry["delegates"]]
    if entry["kind"] == "recall":
        return [holder for holder in holders if holder.who != entry["person"]]
    if entry["kind"] in ("office", "form", "reform"):
        return list(map(_Holder, entry["members"]))
    return []


def _list_places(role: _Role, holders: Sequence[_Holder]) -> Iterator[tuple[bytes, object]]:
    """Yield each holder with each thing that she can lose: the role, her key, and a delegate's vote."""
    for holder in holders:
        yield holder.who, "role"
        yield holder.who, holder.device
    if holders and role[0] == "delegates":
        yield holders[0].who, "vote"


def _is_known(council: Council, entry: EpochEntry, operation: bytes) -> bool:
    """Return whether an operation builds on the decision behind an entry, which can precede the entry's epoch."""
    return "reason" in entry and council.dag.builds_on(operation, [entry["reason"], *entry.get("assents", ())])
