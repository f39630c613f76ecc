"""What a council was like just before one of its decisions."""

from collections.abc import Iterator, Sequence
from typing import Any

from folkmoot.engine.councils.history_index import list_entries
from folkmoot.views.messages.federation.referrals import find_entry_referral
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch_entry import EpochEntry
from folkmoot_protocol.council.operations.kinds import Move
from folkmoot_protocol.ids import Membership


def find_signed_effect(council: Council, id: bytes | None) -> dict[str, Any] | None:
    """Return the effect of the motion or ballot `id`, as plain data, or None."""
    if id in council.ballot_box.ballots:
        return council.ballot_box.ballots[id].body.effect
    body = council.motions[id].body if id is not None and id in council.motions else None
    return body.effect.data() if isinstance(body, Move) else None


def find_entry_effect(council: Council, entry: EpochEntry) -> dict[str, Any] | None:
    """Return the effect of the motion or ballot that led to an entry of an epoch's record, or None."""
    return find_signed_effect(council, entry.get("reason")) or find_signed_effect(council, entry.get("ballot"))


def find_settled_entry(council: Council, id: bytes | None) -> tuple[int, EpochEntry] | None:
    """Return the epoch and entry that settled a motion, ballot or certificate. None while it is open or waits."""
    reasons = sorted(council.ballot_box.ballots[id].certificates) if id in council.ballot_box.ballots else [id]
    settled = next((council.settled[one] for one in reasons if one in council.settled), None)
    if settled is not None and (referral := find_entry_referral(council, settled[1])) is not None:
        return referral.end
    return settled


class EarlierState:
    """The state before the motion, ballot or certificate `id` was settled.
    The present one if it is not, or for None.
    """

    def __init__(self, council: Council, id: bytes | None) -> None:
        self._council = council
        links = council.branch.links
        settled = find_settled_entry(council, id)
        self.link = links[-1 if settled is None else settled[0] - 1]
        """The last epoch before the decision."""
        self._since: Sequence[EpochEntry] = ()
        """What the decision's own epoch changed before it."""
        if settled is not None and settled[1] in (entries := links[settled[0]].effects):
            self._since = entries[: entries.index(settled[1])]
        self.charter = council.charters[self.link.number]

    def _list_backwards(self, parent: bytes, *kinds: str) -> Iterator[EpochEntry]:
        """Yield the earlier entries of some kinds about a parent, the latest first, back to
        when the council left it.
        """
        council = self._council
        kinds = (*kinds, "part")
        numbers = {number for kind in kinds for number, _ in list_entries(council, kind) if number <= self.link.number}
        for entries in (self._since, *(council.branch.links[number].effects for number in sorted(numbers)[::-1])):
            for entry in reversed(entries):
                if entry["kind"] in kinds and "parent" in entry and entry["parent"] == parent:
                    if entry["kind"] == "part":
                        return
                    yield entry

    def map_offices(self) -> dict[str, list[bytes]]:
        """Map each office to its holders."""
        gone = {entry["membership"] for entry in self._since if entry["kind"] in ("remove", "leave")}
        recent = {entry["office"]: entry["members"] for entry in self._since if entry["kind"] == "office"}
        offices: dict[str, Sequence[bytes]] = {**self.link.offices, **recent}
        return {office: [one for one in holders if one not in gone] for office, holders in offices.items()}

    def find_shares(self, membership: bytes) -> int | None:
        """Return a member's shares, or None for someone who was not a member."""
        member = self.link.members.get(Membership(membership))
        pairs = (pair for one in self._since if one["kind"] == "shares" for pair in one["shares"])
        recent = {who: int(count) for who, count in pairs}
        return recent.get(Membership(membership), None if member is None else member.shares)

    def get_tellers(self) -> tuple[str, list[bytes]]:
        """Return the tellers' profile and nodes."""
        if recent := [entry for entry in self._since if entry["kind"] == "tellers"]:
            return recent[-1]["profile"], [teller["node"] for teller in recent[-1]["tellers"]]
        return self.link.profile, [teller.node for teller in self.link.tellers]

    def find_committee(self, name: str) -> tuple[Sequence[bytes], str]:
        """Return a committee's members and remit, which are empty if it did not exist."""
        committee = self.link.committees.get(name)
        members: Sequence[bytes]
        members, remit = ((), "") if committee is None else (committee.members, committee.remit)
        for entry in self._since:
            if entry["kind"] in ("form", "reform") and entry["committee"] == name:
                members = entry["members"]
                remit = (find_entry_effect(self._council, entry) or {}).get("remit") or remit
        return members, remit

    def map_delegates(self, parent: bytes, at: int = 0) -> dict[bytes, bytes]:
        """Map the delegate and then the substitutes to their devices. Empty if their term ended before `at` (ms)."""
        recalled = set()
        for entry in self._list_backwards(parent, "mandate", "recall"):
            if entry["kind"] == "mandate":
                serving = entry["delegates"] if entry["until"] >= at else ()
                return {one["person"]: one["device"] for one in serving if one["person"] not in recalled}
            if entry["kind"] == "recall":
                recalled.add(entry["person"])
        return {}

    def is_handed_up(self, parent: bytes, matter: str) -> bool:
        """Return whether a parent decided on a matter."""
        entries = self._list_backwards(parent, "hand-up")
        return next((one["handed"] for one in entries if one["kind"] == "hand-up" and one["matter"] == matter), False)

    def map_suspensions(self) -> dict[bytes, bool]:
        """Map each seat to whether it was suspended."""
        seats: dict[bytes, bool] = {id: one.seat.suspended for id, one in self.link.members.items() if one.seat}
        return seats | {entry["seat"]: entry["suspended"] for entry in self._since if entry["kind"] == "suspend"}
