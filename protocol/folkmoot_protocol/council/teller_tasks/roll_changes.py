"""One teller's reports about people who joined or left while a ballot ran, under the rules `folkmoot/4`.

The teller dates these changes like votes: by the time at which it learned of them.

Times such as `now` are in ms.
"""

from collections.abc import Iterable, Set
from dataclasses import dataclass, field

from ...ids import Membership
from ...log.operation import MAX_PARTS
from ...tellers.ballot_close import compute_cast_limit
from ...tellers.secret_votes import compute_turn_size
from ..assembly.item_ballot import ItemBallot, ProxyVote
from ..core import CoreCouncil
from ..epoch.state import EpochState
from ..voting.ballot import Ballot
from ..voting.roll_changes import RollChanges
from .base import TellerEnvironment
from .proposed_closes import ATTENDANCE_PERIOD

__all__ = ["RollChangeTasks"]


def _get_electorate_rules(state: EpochState) -> tuple[object, ...]:
    """Return a tuple that changes if ballots ask other members, follow other rules, or may be opened by other people.

    It has the memberships, the charter, the tellers, the holders of the office that opens ballots, the committees and
    the members' shares.
    """
    openers = state.offices.get(state.charter.ballots.openers)
    return state.members.keys(), state.charter, state.tellers, openers, state.committees, state.shares


@dataclass(slots=True)
class RollChangeTasks:
    """Works out, for one teller, who joined or left the council while a ballot ran.

    The teller reports these people with its list of votes, and holds back ballots while the electorate is changing.

    key: the teller's key.
    """

    council: CoreCouncil
    key: bytes
    surroundings: TellerEnvironment
    _since: tuple[int, int] | None = field(default=None, init=False)
    """The number of the latest epoch, and since when the one after it is awaited, ms."""

    def moving(self, now: int) -> int:
        """Return the time (ms) until which this teller holds back ballots because the electorate is about to change.

        The teller waits for the council's next epoch, if that changes who may vote, the rules, or who
        may open ballots. Returns 0 if no such change is pending.

        now: the teller's clock, ms.
        """
        head = self.council.head
        is_due = self.council.fold.unabsorbed.method.may_be_due()
        if not is_due or _get_electorate_rules(self.council.coming()) == _get_electorate_rules(head):
            self._since = None
            return 0
        if self._since is None or self._since[0] != head.number:
            self._since = head.number, now
        return self._since[1] + head.charter.durations.grace * 1000

    def leaving(self, ballot: Ballot, end: int, *, late: bool) -> bool:
        """Return whether a voter left before a ballot ended, but is still in the council's latest epoch.

        end: when the ballot ended, ms.
        late: whether this teller was offline then, and therefore also trusts the timestamp on the departure.
        """
        if ballot.comings is None:
            return False
        gone = ballot.comings.gone(self.council.head.members)
        leavers = ballot.comings.gone(self.council.coming().members) - gone
        return any(self._is_departed_by(ballot, member, end, late=late) for member in leavers)

    def asked(self, ballot: Ballot, comings: RollChanges) -> tuple[Set[Membership], int]:
        """Return `(voters, limit)`: who may vote in a ballot, and how many votes per voter a teller may list.

        The limit keeps the teller's list of timely votes (its close) from growing too large. The voters include people
        who have left since the ballot was opened. People who joined later are only included if the list has room for
        everyone's newest vote.

        comings: who was admitted or left while the ballot ran.
        """
        start_epoch = ballot.began()
        roll = comings.roll.keys()
        joined = (
            set[Membership]() if start_epoch is None else comings.joined(self.council.branch.links[start_epoch].members)
        )
        if later := comings.joined(self.council.head.members) - joined:
            # A further acceptance can move the beginning back, but this teller stands by its receipts.
            joined |= later.intersection(map(comings.place, self._list_confirmed_voters(ballot)))
        if not joined:
            return roll, ballot.share
        people = len(roll) + len(joined)
        seats = sum(1 for member in roll if comings.roll[member].seat is not None)
        limit = compute_cast_limit(people + seats, ballot.body.hidden)
        fits = not ballot.secret or compute_turn_size(len(ballot.body.question.options), people) <= MAX_PARTS
        return (roll | joined, min(limit, ballot.share)) if limit and fits else (roll, ballot.share)

    def _list_confirmed_voters(self, ballot: Ballot) -> list[Membership]:
        """Return the members and seats for which this teller has confirmed a vote or a standpoint."""
        confirmed = {id for id in ballot.list_votes() if self.key in ballot.seen.get(id, ())}
        seats = [standpoint.seat for standpoint in map(ballot.standpoints.of, confirmed) if standpoint is not None]
        votes = map(ballot.cast, confirmed - ballot.standpoints.told.keys())
        return seats + [vote.owner if isinstance(vote, ProxyVote) else Membership(vote.voter) for vote in votes]

    def people(self, ballot: Ballot, end: int, *, late: bool) -> list[bytes]:
        """Return the memberships whose joining or leaving changes who counts as a voter in a ballot that has ended.

        This teller signs them together with its list of timely votes. They are the members who joined after the ballot
        was opened but before the tellers accepted it, and those who had left by its end.

        end: when the ballot ended, ms.
        late: whether this teller was offline then, and therefore relies on the members' own timestamps.
        """
        comings = ballot.comings
        if comings is None:
            return []
        gone = comings.gone(self.council.head.members)
        first = next((close for close in ballot.instances[0].closes.values() if close.teller == self.key), None)
        # If the ballot was extended, the first list still applies: the votes of people who have left since then count,
        # and people who have returned can vote. But that list could not name departures that no epoch had recorded.
        named = set() if first is None else set(map(Membership, first.people))
        was_late = late if first is None else first.at >= end + ATTENDANCE_PERIOD
        joined = (self.asked(ballot, comings)[0] if first is None else named) - comings.roll.keys()
        joined_and_gone = joined - {comings.place(member) for member in self.council.head.members}
        left = {member for member in gone | joined_and_gone if self._is_departed_by(ballot, member, end, late=was_late)}
        if first is not None and was_late:
            # What arrived after the first sync that followed that close may be backdated.
            known_by = first.at + ATTENDANCE_PERIOD
            left = {member for member in left if self._is_departed_by(ballot, member, known_by, late=False)}
        return sorted((joined - left) | (gone & (left | named)))

    def list_departed_proxies(self, ballot: ItemBallot, *, late: bool) -> set[Membership]:
        """Return the members without voting shares who left the council before an assembly ballot's original deadline.

        Such members can only vote as proxies. The ballot does not ask them, so a teller's list of votes cannot report
        their departure. Members who have joined again are not included.

        late: whether this teller was offline at the deadline, and therefore also relies on the members' own timestamps.
        """
        current = {ballot.place(member) for member in self.council.coming().members}
        gone = filter(ballot.is_without_shares, ballot.whole.keys() - current)
        return {member for member in gone if self._is_departed_by(ballot, member, ballot.body.deadline, late=late)}

    def _is_departed_by(self, ballot: Ballot, member: Membership, end: int, *, late: bool) -> bool:
        """Return whether `member` had left the council, or was removed, before the time `end` (ms).

        Normally the time that counts is when this teller received the departure.

        late: whether this teller was offline at `end`, and therefore also trusts the timestamp on the departure.
        """
        assert ballot.comings is not None
        departures = self.council.parted()
        operations, signed_at = departures[next(id for id in ballot.comings.memberships(member) if id in departures)]
        return self._is_received_by(operations, end) or (late and signed_at < end)

    def _is_received_by(self, operations: Iterable[bytes], end: int) -> bool:
        return all((at := self.surroundings.received(id)) is not None and at < end for id in operations)
