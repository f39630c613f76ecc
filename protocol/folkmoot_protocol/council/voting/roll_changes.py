"""Track who joined or left the council while a ballot ran, according to the council's epochs.

This determines who may vote in the ballot now, and which such changes its tellers may report when they close it.
"""

from collections.abc import Callable, Iterable, Mapping
from typing import Any

from ...ids import Membership
from ..epoch.branch import BranchEpoch
from ..membership.roll import Member
from .electorate import Electorate

__all__ = ["RollChanges"]


class RollChanges(Electorate):
    """Tracks who was admitted or left while a ballot ran, from the council's epochs.

    link: returns an epoch by its number, -1 for the latest.
    welcome: takes a new member and the epoch that admitted her, and returns whether she may join the ballot's voters.
    """

    def __init__(
        self, *known: Any, link: Callable[[int], BranchEpoch], welcome: Callable[[Member, BranchEpoch], bool]
    ) -> None:
        super().__init__(*known)
        self._link = link
        self._may_vote = welcome
        self._cached_voters: tuple[object, Mapping[Membership, Member]] = (None, self.roll)

    def row(self, who: Membership) -> Member:
        """Return a member's `Member` record, with her keys, from the epoch that admitted her."""
        return self._link(self._persons.since[who]).members[who]

    def key(self, who: Membership) -> bytes | None:
        """Return the public key that a member had when the ballot was opened, or when she was admitted later.

        None if she was never a member.

        who: any of her membership ids; she has several if she left and joined again.
        """
        if who in self._whole:
            return self._whole[who].person
        return self.row(who).person if who in self._persons.since else None

    def joined(self, members: Iterable[Membership]) -> set[Membership]:
        """Return the new members who may vote in a ballot because they joined between its opening and its start.

        A ballot starts when enough tellers have agreed to count it.

        members: the council's members when it started.
        """
        return {self.place(member) for member in members if self._is_new(member) and self._may_join(self.place(member))}

    def gone(self, members: Iterable[Membership]) -> set[Membership]:
        """Return the people who could vote in the ballot when it was opened, and have left the council since.

        members: the council's present members.
        """
        current = {self._persons.first(member) for member in members}
        return {member for member in self.roll if self._persons.first(member) not in current}

    def fits(self, people: Iterable[Membership], link: BranchEpoch) -> bool:
        """Return whether each of `people` had joined or left the council during the ballot, as of the epoch `link`.

        This validates the changes that a teller reports in its close (its list of the votes that arrived in time).

        link: the epoch on which the close builds.
        """
        gone = self.gone(link.members)
        return all(member in gone or self._has_joined_by(member, link.number) for member in people)

    def _has_joined_by(self, member: Membership, number: int) -> bool:
        since = self._persons.since.get(member, number + 1)
        return since <= number and self._is_new(member) and self.place(member) == member and self._may_join(member)

    def _is_new(self, member: Membership) -> bool:
        """Return whether a person was not a member when the ballot was opened."""
        return self._persons.first(member) not in self._memberships_by_person

    def _may_join(self, member: Membership) -> bool:
        return self._may_vote(self.row(member), self._link(self._persons.since[member]))

    def present(self, people: Iterable[bytes], link: BranchEpoch) -> list[bytes]:
        """Translate the membership ids `people` to those that the same people have in the signed council state `link`.

        A person gets a new id by leaving and joining again. The ids of people who are not members in `link` stay
        unchanged. Duplicates are removed.
        """
        current = {self._persons.first(member): member for member in link.members}
        return list(dict.fromkeys(current.get(self._persons.first(Membership(who)), who) for who in people))

    def now(self, begun: int | None) -> Mapping[Membership, Member]:
        """Return the members who would be a ballot's eligible voters if it ended now, by their current membership.

        begun: the epoch on which the ballot began, or None if it has not.
        """
        latest = self._link(-1)
        if self._cached_voters[0] != (latest.number, begun):
            joined = self.joined(latest.members if begun is None else self._link(begun).members)
            asked = {self._persons.first(who) for who in (*self.roll, *joined)}
            voters = {who: member for who, member in latest.members.items() if self._persons.first(who) in asked}
            self._cached_voters = (latest.number, begun), voters
        return self._cached_voters[1]

    def shown(self, asked: Mapping[Membership, Member]) -> Mapping[Membership, Member]:
        """Return a ballot's voters keyed by the latest membership of each, which is new if she left and joined again.

        asked: the voters, keyed by the memberships under which the ballot lists them.
        """
        latest = self._link(-1).number
        # An `id` would mean another object once the state is loaded from its cache.
        if self._cached_voters[0] != (latest, asked):
            self._cached_voters = (
                (latest, asked),
                {self._persons.all(who)[-1]: member for who, member in asked.items()},
            )
        return self._cached_voters[1]
