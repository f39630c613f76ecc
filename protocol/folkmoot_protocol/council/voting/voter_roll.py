"""The members whom a ballot asks.

They are fixed when it opens or, from `folkmoot/4` on, change until its end as people join and leave.
"""

from collections.abc import Mapping
from typing import Any

from ...ids import Membership
from ..membership.roll import Member
from ..operations.ballots import Accept
from .ballot_terms import BallotTerms
from .close_attempt import CloseAttempt
from .decision_record import VerifiedDecision, read_decision
from .electorate import Electorate
from .roll_changes import RollChanges

__all__ = ["BallotRoll"]


class BallotRoll(BallotTerms):
    """The base class of `Ballot` that tracks who may vote, as members join and leave while the ballot runs."""

    instances: list[CloseAttempt]

    def __init__(self, *terms: Any, again: bool = False) -> None:
        self._opening_roll: Mapping[Membership, Member] = {}
        self.electorate: Electorate | None = None
        """The people who have a say under the rules `folkmoot/4`, otherwise None."""
        self.comings: RollChanges | None = None
        """The same object as `electorate` if this node has the council's epochs and therefore knows who joined and
        left, otherwise None.
        """
        super().__init__(*terms, again=again)
        self.accepts: dict[bytes, tuple[bytes, bytes]] = {}
        """The operation by which a teller accepted the ballot -> (the teller, its commitment to random numbers for
        lots).
        """
        self.begun: dict[bytes, int] = {}
        """The operation by which a teller accepted the ballot -> the number of the epoch on which that operation
        builds.
        """
        self.final: VerifiedDecision | None = None
        """The certificate that ends the ballot, from the last attempt to close it. If there are several, it is the one
        with the lowest id.
        """
        self._init_args = terms, again
        self._terms: dict[tuple[int, bytes], BallotTerms] = {}
        self._final_terms: tuple[VerifiedDecision | None, BallotTerms] = (None, self)

    @property
    def roll(self) -> Mapping[Membership, Member]:
        """The members who may vote in the ballot, by their present memberships.

        Under the rules `folkmoot/4` this can change until the result is signed, as people join and leave. Under earlier
        rules it is fixed when the ballot opens.
        """
        if self.comings is None:
            return self._opening_roll
        final = self._get_final_terms()
        return self.comings.now(self.began()) if final is None else self.comings.shown(final.roll)

    @roll.setter
    def roll(self, roll: Mapping[Membership, Member]) -> None:
        self._opening_roll = roll

    def gone(self) -> int:
        """Return how many of the people whom a ballot asked when it was opened had left by its end.

        It is 0 while the ballot runs, and before version `folkmoot/4` of the rules.
        """
        final = None if self.comings is None else self._get_final_terms()
        return 0 if final is None else len(self._opening_roll.keys() - final.roll.keys())

    def _get_final_terms(self) -> BallotTerms | None:
        """Return the question and the voters with which the ballot was counted. None until its result is signed."""
        if self.final is None:
            return None
        if self.final is not self._final_terms[0]:
            record = read_decision(self.final.record)
            self._final_terms = self.final, self.terms(self.instances[record["instance"]], record["value"])
        return self._final_terms[1]

    def terms(self, instance: CloseAttempt, value: bytes) -> BallotTerms:
        """Return the question and the final list of voters with which to count a ballot.

        When a ballot ends, each teller publishes a list of the votes that were on time and of the people who joined or
        left meanwhile. The voters follow from the lists on which the tellers then agree.

        instance: the tellers' attempt to agree on these lists.
        value: the hash of the agreed lists.
        """
        if self.electorate is None:
            return self
        key = (instance.number, value)
        if key not in self._terms:
            args, again = self._init_args
            people = self.electorate.asked(instance.closes_of(value), self.profile.f)
            changed = None if people is self._opening_roll else people
            self._terms[key] = BallotTerms(*args, again=again, people=changed)
        return self._terms[key]

    def add_accept(self, operation: bytes, teller: bytes, body: Accept, epoch: int = 0) -> None:
        """Record a teller's promise to count this ballot's votes (`teller.accept`).

        operation: the id of the teller's operation.
        body: its fields, with the hash that commits the teller to its random numbers for drawing lots.
        epoch: the number of the latest epoch on which that operation builds.
        """
        self.accepts[operation] = (teller, body.commitment)
        self.begun[operation] = epoch

    def discard(self, operation: bytes) -> None:
        """Remove a teller's promise to count, if that is the operation which the log no longer keeps."""
        self.accepts.pop(operation, None)
        self.begun.pop(operation, None)

    def began(self) -> int | None:
        """Return the number of the epoch in which the ballot began, or None if not yet.

        A ballot begins once more tellers have accepted it than may be dishonest.
        """
        earliest: dict[bytes, int] = {}
        for accept, (teller, _) in self.accepts.items():
            earliest[teller] = min(self.begun[accept], earliest.get(teller, self.begun[accept]))
        return sorted(earliest.values())[self.profile.f] if len(earliest) > self.profile.f else None

    def person(self, who: Membership) -> bytes | None:
        """Return the personal public key of a member who is or may become a voter in the ballot, otherwise None."""
        if self.comings is not None:
            return self.comings.key(who)
        return self._opening_roll[who].person if who in self._opening_roll else None

    def list_revoking_keys(self, who: Membership, device: bytes, members: Mapping[Membership, Member]) -> set[bytes]:
        """Return the personal keys whose revocation of a device cancels its votes in the ballot.

        A key that the council has replaced since the opening has no power over the member's present devices.

        members: the roll of the latest epoch.
        """
        first = self.person(who)
        member = members.get(who)
        if first is None or member is None:
            return set() if first is None else {first}
        return {member.person} if device in member.devices else {member.person, first}

    def pins(self, who: Membership, device: bytes) -> bool:
        """Return whether `device` was one of the devices of the voter `who` when the ballot was opened."""
        return who in self._opening_roll and device in self._opening_roll[who].devices

    def voter(self, who: Membership, members: Mapping[Membership, Member]) -> Member | None:
        """Return the member `who` if a vote of hers can be accepted for now, otherwise None.

        Under the rules `folkmoot/4` this includes members who were admitted after the ballot was opened, unless it asks
        only selected members. Whether their votes count is determined when it ends.

        members: all members in the epoch on which her vote builds.
        """
        if self.electorate is None:
            return self._opening_roll.get(who)
        # It is only determined at the end of the ballot whether a new member joined before it began.
        barred = self.voters is not None and self.electorate.place(who) not in self._opening_roll
        return None if barred else members.get(who)

    def place(self, who: Membership) -> Membership:
        """Return the membership under which the ballot lists a voter, given any membership of hers.

        The two differ if she left the council and joined again after the ballot was opened.
        """
        return who if self.electorate is None else self.electorate.place(who)

    def now(self, who: Membership) -> Membership:
        """Return the id of a person's latest membership, given any of hers. She gets a new one each time she rejoins.

        If this ballot does not track who joins and leaves, return `who` unchanged.
        """
        return who if self.comings is None else self.comings.memberships(who)[0]
