"""The people who have a say in a ballot under the rules `folkmoot/4`.

These are the members when it began, except those who had left by its end.
"""

from collections import Counter
from collections.abc import Container, Iterable, Mapping
from functools import cached_property

from ...ids import Membership
from ...tellers.ballot_close import CastVote, TellerClose
from ..membership.persons import Persons
from ..membership.roll import Member

__all__ = ["Electorate", "sort_by_precedence"]


def sort_by_precedence(casts: Iterable[CastVote], persons: Persons) -> list[CastVote]:
    """Sort one person's votes, or her choices of a proxy, so that the one that would count comes first.

    The latest membership comes first (if she left and rejoined), then the highest revision, then the latest time, and
    then the lowest id.
    """

    def get_key(cast: CastVote) -> tuple[int, int, int, bytes]:
        member = Membership(cast.voter)
        return -persons.all(member).index(member), -cast.revision, -cast.time, cast.id

    return sorted(casts, key=get_key)


class Electorate:
    """Determines who may vote in one ballot, given its tellers' reports of who was admitted and who left.

    number: the number of the epoch on which the ballot was opened.
    whole: all members in that epoch.
    roll: the members in that epoch who may vote in the ballot.
    """

    def __init__(
        self, number: int, whole: Mapping[Membership, Member], roll: Mapping[Membership, Member], persons: Persons
    ) -> None:
        self._number = number
        self._whole = whole
        self.roll = roll
        self._persons = persons

    @cached_property
    def _memberships_by_person(self) -> Mapping[Membership, Membership]:
        return {self._persons.first(member): member for member in self._whole}

    def place(self, who: Membership) -> Membership:
        """Return the membership under which a person is listed as a voter in this ballot.

        A person gets a new membership each time that she joins. The ballot uses the one that she had when it was
        opened, or else the first one that she had afterwards.

        who: any membership of hers.
        """
        at_opening = self._memberships_by_person.get(self._persons.first(who))
        if at_opening is not None:
            return at_opening
        later = (member for member in self._persons.all(who) if self._persons.since.get(member, 0) > self._number)
        return next(later, who)

    def is_same_person(self, first: Membership, second: Membership) -> bool:
        """Return whether two memberships belong to one person.

        Comparing their `place` instead would depend on later epochs if she was no member when the ballot was opened.
        """
        return self._persons.first(first) == self._persons.first(second)

    def memberships(self, who: Membership) -> list[Membership]:
        """Return all memberships that a person had in the council, the latest first.

        who: any of them.
        """
        return self._persons.all(who)[::-1]

    def row(self, who: Membership) -> Member:
        """Return a placeholder `Member` for someone who was admitted after the ballot was opened.

        It contains only the membership, since that is all that tellers report.
        """
        return Member(who, b"", 0, frozenset())

    def asked(self, closes: Iterable[TellerClose], f: int) -> Mapping[Membership, Member]:
        """Return the members who may vote, after applying the admissions and departures that the tellers reported.

        closes: the tellers' agreed lists of votes, which contain these reports.
        f: how many tellers may be dishonest. A change counts if more than `f` tellers report it.
        """
        reports = Counter(who for close in closes for who in close.people)
        changed = {Membership(who) for who, count in reports.items() if count > f}
        if not changed:
            return self.roll
        joined = {who: self.row(who) for who in sorted(changed - self._whole.keys())}
        return {who: member for who, member in self.roll.items() if who not in changed} | joined

    def chosen(self, casts: Iterable[CastVote], asked: Container[Membership]) -> dict[Membership, CastVote]:
        """Map each person who is entitled to vote to her one vote that counts.

        If she left, rejoined and voted under several memberships, the vote of the latest membership counts.

        casts: at most one vote for each membership.
        asked: the memberships in the ballot's list of voters, which are also the keys of the result.
        """
        vote_by_member: dict[Membership, CastVote] = {}
        for cast in sorted(casts, key=lambda cast: self._get_rank(Membership(cast.voter))):
            member = self.place(Membership(cast.voter))
            if member in asked:
                vote_by_member[member] = cast
        return vote_by_member

    def sort_votes(self, casts: Iterable[CastVote]) -> list[CastVote]:
        """Sort one person's votes so that the one that would count comes first."""
        return sort_by_precedence(casts, self._persons)

    def returned(self, voters: Iterable[bytes]) -> list[tuple[bytes, bytes]]:
        """Return `(new membership, original membership)` for each voter who left the council and joined again.

        A person gets a new membership each time that she joins, and the ballot lists her under the original one. The
        pairs of one person are in the order of her memberships.

        voters: the memberships under which people voted.
        """
        later = {Membership(who) for who in voters if self.place(Membership(who)) != who}
        return sorted(
            ((member, self.place(member)) for member in later),
            key=lambda pair: (pair[1], self._get_rank(Membership(pair[0]))),
        )

    def _get_rank(self, member: Membership) -> int:
        return self._persons.all(member).index(member)
