"""Determine which votes one teller confirms as cast before the end of a ballot.

Times such as `now` are in ms.
"""

from collections.abc import Callable, Mapping, Set
from dataclasses import dataclass, replace

from ...ids import Membership
from ...tellers.ballot_close import CastVote
from ...tellers.deferred_work import DeferredWork
from ...tellers.votes_hidden_until_close import Opening, open_box, unpack_boxes
from ..assembly.item_ballot import ItemBallot
from ..assembly.listed_votes import select_listed_votes
from ..core import CoreCouncil
from ..epoch.own_acts import is_revocation_signed
from ..federation.seat_votes import Standpoint
from ..operations.kinds import RevokeDevice
from ..voting.ballot import Ballot
from ..voting.close_attempt import CloseAttempt
from ..voting.withdrawal import is_withdrawn_in_time
from .base import TellerEnvironment
from .early_close import EarlyCloseTasks, may_end_early
from .list_shares import select_casts, select_reports
from .roll_changes import RollChangeTasks

__all__ = ["VotesInTime"]


@dataclass(frozen=True, slots=True)
class VotesInTime:
    """Determines which votes in a ballot reached one teller before the deadline, by that teller's clock.

    seed, key: the teller's private seed and public key.
    roll: reports who joined or left while the ballot ran.
    early: decides whether the ballot ends early because everyone has voted.
    """

    council: CoreCouncil
    seed: bytes
    key: bytes
    surroundings: TellerEnvironment
    roll: RollChangeTasks
    early: EarlyCloseTasks
    _opened: dict[bytes, Opening | None]
    """A vote in a hidden ballot -> the salt and choice that the voter sealed for this teller, or None if they do not
    match her commitment.
    """
    _signed: dict[tuple[bytes, bytes], bool]
    """Signatures that were checked before: (operation that revokes a device, person) -> whether that person signed the
    revocation.
    """
    trusts_revocation_times: bool = False
    """Whether a revocation that arrived late applies if its own time is before the deadline, as in a secret ballot."""

    def _find_withdrawal(self, ballot: Ballot) -> int | None:
        """Return when the ballot was withdrawn, in ms by this teller's clock, as far as it knows, or None."""

        def received(operation: bytes) -> int | None:
            return 0 if self.key in ballot.seen.get(operation, ()) else self.surroundings.received(operation)

        return ballot.find_withdrawal(received)

    def deadline(self, ballot: Ballot, instance: CloseAttempt) -> int:
        """Return when an attempt to close the ballot (`instance`) ends for this teller, ms.

        That is its deadline, or earlier if the ballot was withdrawn or all had voted.
        """
        at = self.called_off(ballot, instance)
        if at is None:
            at = self.all_voted(ballot, instance)
        return instance.deadline if at is None else at

    def end(self, ballot: Ballot, instance: CloseAttempt, now: int) -> int:
        """Return when this teller should end the voting in a ballot and publish its list of votes, ms.

        This is the deadline, or earlier if the ballot was withdrawn or all had voted. Unlike `deadline`, this method
        corrects an extension that a wrong clock has set too late. The time is final once this teller has closed the
        ballot in this attempt.

        instance: the attempt to close the ballot. Each extension starts a new one.
        now: this teller's clock, ms.
        """
        closed = [close.at for close in instance.closes.values() if close.teller == self.key]
        return min(self.deadline(ballot, instance), ballot.get_end(instance, min([now, *closed])))

    def called_off(self, ballot: Ballot, instance: CloseAttempt) -> int | None:
        """Return when a ballot was withdrawn, ms, or None if it was not withdrawn before the deadline.

        instance: the attempt to close the ballot, whose deadline applies.
        """
        if not ballot.withdrawals:
            return None
        at = self._find_withdrawal(ballot)
        if at is not None and at < instance.deadline:
            return at
        late = ballot.votes is not None and any(
            is_withdrawn_in_time(ballot.withdrawals.values(), roll, instance.deadline)
            for roll in ballot.list_withdrawing_rolls()
        )
        return instance.deadline - 1 if late else None

    def all_voted(self, ballot: Ballot, instance: CloseAttempt) -> int | None:
        """Return the time at which a ballot ends early because everyone has voted, ms, or None if it does not.

        The time is final once this teller has published its list of votes.

        instance: the current attempt to close the ballot. Only a time before its deadline is returned.
        """
        if not may_end_early(ballot):
            return None
        closed = [close.at for close in instance.closes.values() if close.teller == self.key]
        at = min(closed) if closed else self.early.at(ballot, self._list_revoked_devices(ballot, instance))
        return at if at is not None and at < instance.deadline else None

    def casts(self, ballot: Ballot, instance: CloseAttempt) -> list[bytes] | DeferredWork:
        """Return the ids of the votes for this teller's list (its close): those that arrived before the deadline.

        Each voter has a limited share of the list. Of encrypted votes, only valid ones are included. If some were not
        checked yet, return that work instead.

        There are none if the ballot was withdrawn before the deadline. Votes from a device are left out if its
        revocation arrived before the deadline too, since its owner can vote again from another one. So are votes that
        a member cast knowing that she was removed or had left, even if no epoch had recorded that.

        instance: the attempt to close the ballot.
        """
        if isinstance(ballot, ItemBallot):
            return self._select_proven(ballot, self._select_with_proxies(ballot, instance)[0])
        if self.called_off(ballot, instance) is not None:
            return []
        told = (
            ballot.standpoints.told
            if ballot.comings is None
            else ballot.standpoints.select_lowest(lambda id: self.is_timely(ballot, instance, id))
        )
        arrivals = [(self._get_arrival(ballot, instance, id), id) for id in (*ballot.casts, *told)]
        times = [(at, id) for at, id in arrivals if at is not None]
        may_vote = self._build_vote_check(ballot, instance)
        casts: list[CastVote] = []
        reports: list[tuple[bytes, Standpoint]] = []
        comings = ballot.comings
        limit = ballot.share
        eligible_voters: Set[Membership] = frozenset()
        if comings is not None:
            eligible_voters, limit = self.roll.asked(ballot, comings)
            times.sort(key=lambda arrival: ballot.age(arrival[1]))
        else:
            times.sort()
        for _, id in times:
            standpoint = ballot.standpoints.of(id)
            voter = ballot.casts[id].voter if standpoint is None else standpoint.seat
            if comings is not None and comings.place(Membership(voter)) not in eligible_voters:
                continue
            if standpoint is not None:
                reports.append((id, standpoint))
            elif (not ballot.body.hidden or self.opened(ballot, id) is not None) and may_vote(ballot.casts[id]):
                casts.append(ballot.casts[id])
        return self._select_proven(ballot, [*select_casts(ballot, casts, limit), *select_reports(reports, limit)])

    def is_complete(self, ballot: Ballot, instance: CloseAttempt, now: int) -> bool | DeferredWork:
        """Return whether this teller's close would be the same if all that it has now had arrived before the deadline.

        That covers votes, reports, proxies, withdrawals and revoked devices.
        """
        closes = []
        for attempt in (instance, replace(instance, deadline=now + 1)):
            casts = self.casts(ballot, attempt)
            if isinstance(casts, DeferredWork):
                return casts
            proxies = self.list_proxies(ballot, attempt) if isinstance(ballot, ItemBallot) else []
            closes.append((ballot.standpoints.named(casts), proxies, self.called_off(ballot, attempt) is None))
        return closes[0] == closes[1]

    def has_new_revocation(self, ballot: Ballot, instance: CloseAttempt) -> bool:
        """Return whether a device that has voted, or appointed a proxy, was revoked during this extension."""
        revoked = self._list_revoked_devices(ballot, instance)
        revoked -= self._list_revoked_devices(ballot, ballot.instances[instance.number - 1])
        signed = (*ballot.list_votes(), *ballot.proxies.kept) if isinstance(ballot, ItemBallot) else ballot.casts
        return any((cast.voter, cast.device) in revoked for cast in map(ballot.cast, signed))

    def is_timely(self, ballot: Ballot, instance: CloseAttempt, id: bytes) -> bool:
        """Return whether a vote or a report reached this teller before the deadline of an attempt."""
        return self._get_arrival(ballot, instance, id) is not None

    def _select_proven(self, ballot: Ballot, listed_ids: list[bytes]) -> list[bytes] | DeferredWork:
        """Return the ids of these votes, sorted, without encrypted votes whose proofs are not valid.

        If some proofs were not checked yet, return the computation that checks them instead.
        """
        if ballot.votes is not None:
            sealed = ballot.votes.sealed
            work = ballot.votes.unproven([id for id in listed_ids if id in sealed])
            if work is not None:
                return work
            listed_ids = [id for id in listed_ids if id not in sealed or ballot.votes.holds(id)]
        return sorted(listed_ids)

    def _get_arrival(self, ballot: Ballot, instance: CloseAttempt, id: bytes) -> int | None:
        """Return when a vote arrived, ms, or None if that was after the deadline of this attempt
        to close the ballot.
        """
        at = self.surroundings.received(id)
        if self.key in ballot.seen.get(id, ()):
            at = 0  # this teller has confirmed the vote, and a replaced disk may have lost its arrival time
        late = at is None or at >= instance.deadline
        if late and ballot.votes is not None and ballot.cast(id).time < instance.deadline:
            return instance.deadline - 1  # a late vote has no advantage, since no one knows any result yet
        return None if late else at

    def _list_departures(self, ballot: Ballot) -> Mapping[bytes, frozenset[bytes]]:
        return self.council.gone() if ballot.charter.behaviour.tellers_omit_former_voters else {}

    def _build_vote_check(self, ballot: Ballot, instance: CloseAttempt) -> Callable[[CastVote], bool]:
        """Return a function that says whether a vote may count: its device was not revoked, and it was not cast with
        knowledge of the voter's departure.

        An extension does not lose a vote that would have counted at the first deadline because its device is revoked
        afterwards.
        """
        revoked = self._list_revoked_devices(ballot, instance)
        departures = self._list_departures(ballot)
        first = ballot.instances[0].deadline
        revoked_early = self._list_revoked_devices(ballot, instance, first) if instance.deadline > first else revoked

        def may_vote(cast: CastVote) -> bool:
            at = self.surroundings.received(cast.id)
            if (cast.voter, cast.device) in (revoked_early if at is not None and at < first else revoked):
                return False
            return cast.voter not in departures or not self.council.dag.builds_on(cast.id, departures[cast.voter])

        return may_vote

    def list_proxies(self, ballot: ItemBallot, instance: CloseAttempt) -> list[bytes]:
        """Return the sorted ids of the proxy appointments (`proxy.give`) that this teller lists for a vote at an
        assembly: those that arrived before the deadline, as far as they fit into its list.
        """
        return sorted(self._select_with_proxies(ballot, instance)[1])

    def _select_with_proxies(self, ballot: ItemBallot, instance: CloseAttempt) -> tuple[list[bytes], list[bytes]]:
        """Return the ids of the timely votes on an assembly's agenda item, and of the operations that appoint proxies.

        Both are limited to what fits into this teller's list of votes (its close).
        """
        if self.called_off(ballot, instance) is not None or ballot.comings is None:
            return [], []
        may_vote = self._build_vote_check(ballot, instance)
        departed = self.roll.list_departed_proxies(ballot, late=instance.number > 0)
        valid = {
            cast.id
            for cast in map(ballot.cast, (*ballot.list_votes(), *ballot.proxies.kept))
            if self.is_timely(ballot, instance, cast.id)
            and may_vote(cast)
            and ballot.place(Membership(cast.voter)) not in departed
        }
        return select_listed_votes(ballot, valid, self.roll.asked(ballot, ballot.comings)[0])

    def _list_revoked_devices(
        self, ballot: Ballot, instance: CloseAttempt, before: int | None = None
    ) -> set[tuple[bytes, bytes]]:
        """Return (membership, device) for the devices whose revocation arrived before the deadline of `instance`.

        before: leave out the owners' revocations that were both signed and received from this time on, ms.
        """
        revoked = set()
        for id, body in self.council.ballot_box.revocations.items():
            times = [self.surroundings.received(id)]
            if before is not None and min(self.council.ballot_box.revoked[id], times[0] or 0) >= before:
                continue
            # A secret ballot lists late votes too, and one list is enough.
            if ballot.votes is not None or self.trusts_revocation_times:
                times.append(self.council.ballot_box.revoked[id])
            if any(at is not None and at < instance.deadline for at in times) and self._is_signed_by_owner(
                ballot, id, body
            ):
                revoked.add((body.membership, body.device))
        rekeyed = self.council.ballot_box.rekeyed.items() if ballot.charter.behaviour.tellers_omit_former_voters else ()
        for epoch, members in rekeyed:
            received_at = self.surroundings.received(epoch)
            if received_at is not None and received_at < instance.deadline:
                for member, devices in members:
                    revoked.update((member, device) for device in devices)
        return revoked

    def _is_signed_by_owner(self, ballot: Ballot, id: bytes, body: RevokeDevice) -> bool:
        persons = ballot.list_revoking_keys(Membership(body.membership), body.device, self.council.head.members)
        for person in persons:
            if (id, person) not in self._signed:
                self._signed[id, person] = is_revocation_signed(ballot.council, person, body)
        return any(self._signed[id, person] for person in persons)

    def opened(self, ballot: Ballot, cast: bytes) -> Opening | None:
        """Decrypt a vote in a ballot whose votes are hidden until it ends, and return its salt and choice.

        Return None if this teller cannot decrypt it, or if it does not match the hash that the voter published.

        cast: the id of the vote.
        """
        if cast not in self._opened:
            box = unpack_boxes(ballot.boxes[cast]).get(self.key)
            opening = None if box is None else open_box(self.seed, box)
            self._opened[cast] = opening if opening is not None and ballot.fits(cast, *opening) else None
        return self._opened[cast]
