"""One ballot, and the states through which it goes (10.1, 10.2).

No field stores the state. It follows from the operations that the log keeps, in whichever order they arrived, so a
ballot can also go back if the log drops one. There is no clock here: a deadline changes nothing until tellers close the
ballot. Of its tellers, q are a quorum and f may be dishonest.

    state       reached by                                                      shown by
    ---------   -------------------------------------------------------------   --------------------------
    opened      `ballot.open`, or the opening of an assembly's item
    accepted    `teller.accept` by q tellers                                    `accepted()`
    closing     `teller.close`: a teller lists the votes that it had in time    `current.closes`
    agreed      precommits by q tellers, in one round, for one set of closes    `current.decided()`
    certified   `teller.certify`, with the record and q signatures              `final`
    recorded    an epoch that names the certificate                             `note_recorded` was called

    opened --> accepted --> closing --> agreed --> certified --> recorded
                  ^                      |  |          ^
                  +------ extended ------+  +- sealed -+

    extended    Too few of the agreed closes say that their teller was online. Voting goes on, in a new attempt with a
                later deadline (`instances`). If no extension is left, the ballot is counted or lapses.
    sealed      The agreed votes are secret (`sealed`). A quorum decrypts them with `teller.unseal`, and signs the
                result with `teller.count`.

A certificate's outcome is `decided`, `no quorum` or `lapsed`. Only the first can have an effect, and `epoch/door.py`
judges whether it does. No state makes a vote invalid, but it counts only if enough of the agreed closes list it. A
close only needs the accept of its own teller: it is the door that asks whether the ballot was accepted.

A ballot can also end without a decision:

    refused     So many tellers signed `teller.decline`, and no accept, that no quorum is left. Or it is not accepted,
                and fewer than q of its tellers still serve, or their term is over (`refused()`). It has to be opened
                again.
    stranded    It is accepted and not certified, but fewer than q of its tellers still serve (`left()`).
    withdrawn   Members ask for this with `ballot.withdraw` (`called_off()`), but it is up to the tellers
                (`withdrawn()`). They close it early, without votes, and certify that. A secret ballot may stay sealed
                instead, and a lot is declined.

These three are no reason to refuse an operation, and further accepts can revive a refused ballot. `ballot.early` adds
no state: once q tellers heed it (`ends_early()`), they close the ballot after everyone has voted.

`Ballot` is the last of a chain of classes. Each adds one job and the tables for it, and calls only those before it.
Its `discard` takes an operation out of these tables again. `all_ballots.py` hands each operation to its ballot.

    ballot_terms.py     the question, the charter and the tellers
    voter_roll.py       who is asked; this also reads `instances` and `final`, since the count fixes the roll
    ballot_votes.py     the votes, and the receipts for them
    ballot_count.py     the record that follows from a set of closes
    ballot_closing.py   the closes, the agreement on them, and extensions
    ballot_result.py    the certificates, and their effect
    ballot.py           whether it runs at all: accepted, refused or withdrawn
"""

from collections.abc import Callable, Mapping, Set
from typing import Any, Literal

from ...ids import Membership
from ..charter import TELLER_PROFILES
from ..epoch.branch import BranchEpoch
from ..membership.roll import Member
from ..operations.ballots import Decline
from .ballot_closing import hash_repeatedly
from .ballot_result import BallotResult
from .ballot_terms import filter_voters
from .decision_record import VerifiedDecision, read_decision
from .withdrawal import WITHDRAWN_RULE, Withdrawal, find_withdrawal_time, find_withdrawer, is_left_sealed

__all__ = ["Ballot", "VerifiedDecision", "hash_repeatedly"]


class Ballot(BallotResult):
    """One ballot: its question and voters, the votes cast, and the tellers' messages up to the signed result."""

    def __init__(self, *terms: Any, again: bool = False, keys: Mapping[bytes, bytes] | None = None) -> None:
        """Create a ballot from the arguments of `BallotTerms`.

        again: whether the member councils are asked a second time about an adopted text, because the council that
            reviews it sent it back.
        keys: for a secret ballot, each teller's signing key -> its public key for encrypting the votes.

        Raises `Malformed` if some of these keys cancel each other out.
        """
        super().__init__(*terms, again=again, keys=keys)
        self.withdrawals: dict[bytes, Withdrawal] = {}
        """The requests to end the ballot without a result."""
        self.early: set[bytes] = set()
        """The opener's requests to close the ballot as soon as everyone has voted."""
        self.heeding: dict[bytes, bytes] = {}
        """The operation in which a teller agrees to close the ballot as soon as everyone has voted -> the teller."""
        self.lasts = 0
        """How long the ballot is open, by its opener's clock, ms."""
        self.serving: Callable[[], Set[bytes]] = lambda: frozenset(self.tellers)
        """Return the keys of all tellers whose terms run now, of any epoch."""
        self.get_head: Callable[[], BranchEpoch] | None = None
        """Returns the council's latest epoch. None if only the ballot is known, as in a certificate."""
        self._declines: dict[bytes, tuple[bytes, str]] = {}  # operation -> (teller, rule)

    def discard(self, operation: bytes) -> None:
        """Remove an operation of this ballot that the log no longer keeps, with everything that follows from it.

        The operations that build on it have to be removed first.
        """
        super().discard(operation)
        self.withdrawals.pop(operation, None)
        self.early.discard(operation)
        self.heeding.pop(operation, None)
        self._declines.pop(operation, None)

    # --- the tellers' answers ---------------------------------------------------------------------

    def add_decline(self, operation: bytes, teller: bytes, body: Decline) -> None:
        """Record that a teller declined the ballot.

        operation: the id of the teller's operation, whose `body` has the reason.
        """
        self._declines[operation] = (teller, body.rule)

    @property
    def declines(self) -> dict[bytes, str]:
        """The tellers that declined the ballot: each teller's key -> the short name of the rule that the ballot breaks,
        according to that teller.
        """
        return {teller: rule for _, (teller, rule) in sorted(self._declines.items())}

    def map_declines(self, rule: str) -> dict[bytes, bytes]:
        """Map each operation that declines the ballot with this rule to its teller."""
        return {id: teller for id, (teller, given) in self._declines.items() if given == rule}

    @property
    def counting(self) -> tuple[bytes, ...]:
        """The keys of the tellers that can count the votes. In a secret ballot, only those that can help decrypt."""
        return self.tellers if self.votes is None else self.votes.tellers

    def accepted(self) -> bool:
        """Return whether a quorum of tellers promised to count the votes. Without that, the ballot has no effect."""
        return len({teller for teller, _ in self.accepts.values()}) >= self.profile.q

    def left(self) -> bool:
        """Return whether too few tellers are left to count the votes, because the others have stopped serving."""
        return len(self.serving() & set(self.counting)) < self.profile.q

    def is_past_term(self) -> bool:
        """Return whether it is too late for its tellers to accept the ballot, since the council has others now.

        The same tellers with another quorum count as others. Rules without a door let honest tellers accept a ballot
        just after their term, and its result counts. There, this only applies to a secret ballot of a sole teller.
        """
        if self.get_head is None:
            return False
        head = self.get_head()
        if not head.one_door and not (self.secret and self.profile.n == 1):
            return False
        tellers = {teller.key for teller in head.tellers}
        return tellers != set(self.tellers) or TELLER_PROFILES[head.profile].q != self.profile.q

    def declined(self) -> bool:
        """Return whether so many tellers refused to count the votes that the others cannot form a quorum.

        A teller refuses if the ballot breaks a rule, for example by arriving too close to its deadline.
        """
        accepting = {teller for teller, _ in self.accepts.values()}
        return len(self.declines.keys() - accepting) > len(self.counting) - self.profile.q

    def refused(self) -> bool:
        """Return whether the ballot can never run, because its tellers declined it, or did not accept it in time.

        It has to be opened again. Honest tellers do not join those who have accepted it.
        """
        return self.declined() or (not self.accepted() and (self.left() or self.is_past_term()))

    def ends_early(self) -> bool:
        """Return whether enough tellers agreed to close the ballot as soon as everyone has voted."""
        return len(set(self.heeding.values())) >= self.profile.q

    # --- withdrawal -------------------------------------------------------------------------------

    def list_withdrawing_rolls(self) -> list[Mapping[Membership, Member]]:
        """Return the groups of which more than half can withdraw the ballot: its voters,
        and all who have a vote today.
        """
        present = filter_voters(self.whole if self.get_head is None else self.get_head().members, None)
        if self.asks_councils:
            return []
        return [present] if self.drawn else [self.roll, present]

    def called_off(self) -> Literal["opener", "council"] | None:
        """Return who withdrew the ballot, so that it ends without a result, or None if it is not withdrawn.

        `opener` is the member who opened it, before anyone else voted. `council` is more than half of its voters, or
        of the present members.
        """
        for roll in self.list_withdrawing_rolls() if self.withdrawals else ():
            valid = [request for request in self.withdrawals.values() if request.first or request.who in roll]
            if (withdrawer := find_withdrawer(valid, len(roll))) is not None:
                return withdrawer
        return None

    def find_withdrawal(self, received: Callable[[bytes], int | None]) -> int | None:
        """Return when a teller learned that the ballot is withdrawn, in ms by its clock, or None if it is not.

        received: returns when an operation arrived there.
        """
        votes = self.votes_of_others()
        rolls = self.list_withdrawing_rolls()
        times = [find_withdrawal_time(self.withdrawals, votes, roll, received) for roll in rolls]
        return min((at for at in times if at is not None), default=None)

    def list_abandoning_tellers(self) -> set[bytes]:
        """Return the tellers that will not draw this lot, because the members withdrew it."""
        return set(self.map_declines(WITHDRAWN_RULE).values())

    def withdrawn(self) -> bool:
        """Return whether the ballot was withdrawn, so that it decides nothing.

        This requires a request to withdraw it, and that more tellers than may be dishonest ended it before its
        deadline. The votes of a withdrawn secret ballot stay encrypted, so it may never get a signed result. Nor
        does a lot, which so many tellers have to abandon that no quorum is left.
        """
        if not self.withdrawals:
            return False
        if self.final is None and self.drawn:
            return len(self.list_abandoning_tellers()) > max(self.profile.f, self.profile.n - self.profile.q)
        if self.final is None:
            requests = self.withdrawals.values()
            votes = self.votes
            return votes is not None and any(
                is_left_sealed(requests, roll, self.instances, self.profile.f, votes.quorums)
                for roll in self.list_withdrawing_rolls()
            )
        record = read_decision(self.final.record)
        instance = self.instances[record["instance"]]
        early_closes = [close for close in instance.closes_of(record["value"]) if instance.is_cut_short(close)]
        return len(early_closes) > self.profile.f and record["outcome"] != "decided"
