"""Ballots that end once everyone whom they ask has voted.

The opener requests this before anyone else votes, and the tellers agree. The rules that all nodes check are not
affected: tellers only close earlier, and count as always. They announce their agreement first, since tellers with an
older program wait until the deadline and would list votes that the others do not have.

From `folkmoot/7` on, an endorsement ends without any request once every council has said yes or abstained, and the
yeses suffice. A lead is neither. A long one also ends once it is settled (`settled_endorsements.py`).
"""

from collections.abc import Collection, Set
from dataclasses import dataclass
from typing import Final

from ...ids import Membership
from ..core import CoreCouncil
from ..federation.endorsement_consent import find_concerned_seat
from ..federation.mandates import exceeds_term_limit
from ..operations.ballot_effects import read_effect
from ..voting.ballot import Ballot
from ..voting.endorsement import meets_threshold
from .base import TellerEnvironment
from .settled_endorsements import find_usual_end, list_settling_reports

__all__ = ["VOTE_CHANGE_PERIOD", "EarlyCloseTasks", "ends_when_all_agree", "has_every_answer", "may_end_early"]

VOTE_CHANGE_PERIOD: Final = 600_000
"""The time, in ms, in which people can still change their votes before an early end.

It begins when the last member has voted, or when those who had not have left.
"""


def ends_when_all_agree(ballot: Ballot) -> bool:
    """Return whether an endorsement ends early if every council says yes. A reviewer keeps its time for questions."""
    return ballot.endorsing and ballot.charter.behaviour.delegates_only_propose and ballot.charter.check is None


def may_end_early(ballot: Ballot) -> bool:
    """Return whether the tellers close a ballot at the time that `EarlyCloseTasks.at` gives."""
    return ballot.ends_early() or ends_when_all_agree(ballot)


def has_every_answer(council: CoreCouncil, ballot: Ballot, lost: Set[tuple[bytes, bytes]], now: int = 0) -> bool:
    """Return whether a teller that has this log waits for no further answer, but at most `VOTE_CHANGE_PERIOD`.

    lost: (membership, device) pairs whose votes no longer count.
    now: ms. A settled endorsement waits for answers until its usual end.
    """
    if ballot.endorsing:
        usual_end = find_usual_end(council, ballot)
        if usual_end is not None and usual_end <= now and list_settling_reports(council, ballot) is not None:
            return True
        return _list_unanimous_reports(council, ballot) is not None
    voters = (cast.voter for cast in ballot.casts.values() if (cast.voter, cast.device) not in lost)
    return set(map(ballot.place, ballot.roll)) <= {ballot.place(Membership(voter)) for voter in voters}


def _list_unanimous_reports(council: CoreCouncil, ballot: Ballot) -> list[Collection[bytes]] | None:
    """List the reports of each council's answer, or return None if one is silent or objects, or too few say yes."""
    head = council.head
    standpoints = ballot.standpoints
    if head.charter.check is not None or not ballot.roll:
        return None
    # The first few who answer must not end it for the others.
    reports = standpoints.list_standing_yeses(only_decided=True)
    if _is_enough(council, ballot, reports.keys() & ballot.roll.keys()):
        reports |= standpoints.list_standing_abstentions()
    if any(seat not in reports or standpoints.lack(seat, head.seats[seat], frozenset()) for seat in ballot.roll):
        return None
    coming = council.coming().seats  # A changed answer may have arrived, and wait for its epoch.
    if any(standpoints.lack(seat, coming[seat], frozenset()) for seat in ballot.roll.keys() & coming.keys()):
        return None
    return [reports[seat] for seat in ballot.roll]


def _is_enough(council: CoreCouncil, ballot: Ballot, yes: Set[Membership]) -> bool:
    """Return whether the yes of these councils lets an endorsement end early if all others abstain.

    It never does for a relay, or for a decision about a council's seat.
    """
    subject = ballot.body.endorses
    assert subject is not None
    if ballot.body.effect is not None or find_concerned_seat(council.head, subject) is not None:
        return False
    return meets_threshold(ballot, yes)


@dataclass(frozen=True, slots=True)
class EarlyCloseTasks:
    """Determines whether and when one teller ends a ballot before its deadline because everyone has voted.

    key: the teller's public key.
    """

    council: CoreCouncil
    key: bytes
    surroundings: TellerEnvironment

    def wish(self, ballot: Ballot) -> bytes | None:
        """Return the id of the request to end `ballot` early, if this teller should publish its agreement now.

        The member who opened a ballot can request that it ends once everyone has voted. Return None if there is no such
        request, or if the teller has already agreed. Also return None if another member voted without having seen the
        request, and that vote reached the teller no later than the request did, or if an early end could make a
        mandate longer than the charter allows.
        """
        if not ballot.early or self.key in ballot.heeding.values():
            return None
        if any(member.seat is not None for member in ballot.roll.values()):
            return None  # A council that has joined the ballot can instruct its delegate until the deadline.
        received_at, request = min((self.surroundings.received(id) or 0, id) for id in ballot.early)
        if exceeds_term_limit(ballot.charter, read_effect(ballot.body.effect), received_at + VOTE_CHANGE_PERIOD):
            return None
        earlier_votes = [
            vote for vote in ballot.votes_of_others() if (self.surroundings.received(vote) or 0) <= received_at
        ]
        return request if all(self.council.dag.builds_on(vote, [request]) for vote in earlier_votes) else None

    def at(self, ballot: Ballot, lost: Set[tuple[bytes, bytes]]) -> int | None:
        """Return when a ballot can end early because everyone has voted, in ms by this teller's clock, or None if
        someone has not.

        lost: (membership, device) pairs whose votes no longer count.
        """
        if ballot.endorsing:
            ends = (self._find_unanimous_end(ballot), self._find_settled_end(ballot))
            return min((end for end in ends if end is not None), default=None)
        if len(ballot.casts) < len(ballot.roll):
            return None  # This runs after every vote, and the rest reads all of them.
        times: dict[Membership, int] = {}
        for id, cast in ballot.casts.items():
            at = 0 if self.key in ballot.seen.get(id, ()) else self.surroundings.received(id)
            if at is not None and (cast.voter, cast.device) not in lost:
                member = ballot.place(Membership(cast.voter))
                times[member] = max(times.get(member, 0), self.surroundings.received(id) or 0)
        if not {ballot.place(member) for member in ballot.roll} <= times.keys():
            return None
        return max([*times.values(), *self._list_departure_times(ballot, times.keys())], default=0) + VOTE_CHANGE_PERIOD

    def _find_unanimous_end(self, ballot: Ballot) -> int | None:
        """Return when an endorsement can end, ms, or None if a council is silent or objects, or too few say yes."""
        if (reports := _list_unanimous_reports(self.council, ballot)) is None:
            return None
        return self._compute_change_limit(ballot, reports)

    def _find_settled_end(self, ballot: Ballot) -> int | None:
        """Return when a long endorsement can end since silent councils would not change its result, ms, or None."""
        if (stop := self._find_stop(ballot)) is not None:
            return stop
        usual_end = find_usual_end(self.council, ballot, self.surroundings.received(ballot.id) or 0)
        if usual_end is None or (reports := list_settling_reports(self.council, ballot)) is None:
            return None
        return max(usual_end, self._compute_change_limit(ballot, reports))

    def _find_stop(self, ballot: Ballot) -> int | None:
        """Return since when q - f tellers have closed a long endorsement, ms, or None. One of them is honest.

        A changed answer can cross their closes. Waiting for weeks is then useless, since new answers may be left out.
        """
        closes = {id: close.teller for id, close in ballot.current.closes.items() if close.attended}
        is_stopped = len(set(closes.values())) >= ballot.profile.q - ballot.profile.f
        if not is_stopped or find_usual_end(self.council, ballot) is None:
            return None
        return max(self.surroundings.received(id) or 0 for id in closes)

    def _compute_change_limit(self, ballot: Ballot, reports: list[Collection[bytes]]) -> int:
        """Return until when councils can change the answers that end an endorsement, given each one's reports, ms."""
        times = [min(self.surroundings.received(id) or 0 for id in ids) for ids in reports]
        return max([*times, *self._list_departure_times(ballot, frozenset())], default=0) + VOTE_CHANGE_PERIOD

    def _list_departure_times(self, ballot: Ballot, voters: Set[Membership]) -> list[int]:
        """Return when this teller learned of the departures of members who left without voting, ms.

        There is one time for each operation that decided a departure, 0 if it is not known.
        """
        if ballot.comings is None:
            return []
        departures = self.council.parted()
        gone = ballot.comings.gone(ballot.roll) - voters
        causes = [departures[id][0] for member in gone for id in ballot.comings.memberships(member) if id in departures]
        return [self.surroundings.received(operation) or 0 for operations in causes for operation in operations]
