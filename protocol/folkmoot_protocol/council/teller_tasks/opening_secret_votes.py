"""A teller's tasks in decrypting (opening) secret ballots.

It publishes unused public keys, with which voters will encrypt their votes in future ballots. After a ballot, it takes
its turn (shuffles the votes and removes its layer of encryption), and signs the result.

The teller follows three rules. It decrypts only one set of votes per ballot. After a quorum agreed on that set, it
waits for the charter's `grace` period, in which it could learn of a rival set. And it builds only on steps that it has
verified itself. Other nodes cannot check most of this, and a missing check would go unnoticed as long as everyone is
honest.

Times such as `now` are in ms.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, field
from functools import partial
from typing import Final, Protocol

from ...keys import DECISION_DOMAIN, sign, verify
from ...secret_ballots.elliptic_curve_group import RandomBelow
from ...secret_ballots.opening_turns import TurnPosition, find_agreed_value, find_turn_and_deadline
from ...secret_ballots.threshold_encryption import create_ballot_key
from ...tellers.agreement import NIL_VALUE
from ...tellers.ballot_close import ExtendedBallot
from ...tellers.deferred_work import DeferredWork
from ...tellers.secret_votes import SecretVotes
from ...time_units import DAY_MS, HOUR_MS
from ..core import CoreCouncil
from ..epoch.signatures import pack_signatures
from ..voting.ballot import Ballot
from ..voting.close_attempt import CloseAttempt
from ..voting.decision_record import decision_message
from ..voting.lost_keys import LOST_KEY_RULE, has_usable_turn, lacks_keys, list_keyless_tellers
from ..voting.withdrawal import list_early_closers
from .accepting_keys import KEY_SHARING_PERIOD, can_share_key
from .base import TellerAction
from .checked_turns import CheckedTurns
from .proposed_closes import get_latest_end, has_overtime

__all__ = [
    "KEY_RETENTION",
    "MAX_ISOLATED_WAIT",
    "SPARE_KEYS",
    "BallotKeys",
    "OpeningTasks",
    "compute_latest_end",
    "has_conflicting_values",
    "is_unopenable",
]

SPARE_KEYS: Final = 2
"""The number of unused keys for secret ballots that a teller keeps published, so that new ballots can name them."""
MAX_ISOLATED_WAIT: Final = HOUR_MS
"""The time for which a teller in contact only with tellers waits for another node before it opens votes, ms.

Other nodes may have another value, on which dishonest tellers agreed elsewhere. But they may also be away for weeks.
"""
KEY_RETENTION: Final = 30 * DAY_MS
"""The time for which tellers keep the keys for a ballot after the latest end that it can have, ms.

After that, no one expects a result.
"""
CERTIFY_STEP: Final = 1_500
"""The interval, in ms, at which tellers publish a ballot's signed result one after the other, so that one publication
is usually enough.
"""


class BallotKeys(Protocol):
    """Interface to the secret keys with which a teller decrypts secret ballots, and to its record of which votes it has
    decrypted. Its node stores both on its disk and in no backup.
    """

    chance: RandomBelow
    """The system's random numbers. Never use any that follow from a seed: a restart would repeat them, which could
    reveal votes.
    """

    def keep(self, key: bytes, secret: int) -> None:
        """Store the private half (`secret`) of a new key pair for secret ballots on the disk.

        Call this before publishing the public half, `key`.
        """

    def secret(self, key: bytes) -> int | None:
        """Return the private key for votes encrypted to the public `key`, or None if it is lost or was deleted."""

    def forget(self, key: bytes, ballots: Iterable[bytes]) -> None:
        """Permanently delete the secret of a key for secret ballots, and the record of which votes it decrypted.

        ballots: the ids of the ballots that used the key. All of them are decided.
        """

    def pledge(self, ballot: bytes, value: bytes) -> bool:
        """Commit this teller, on its disk, to decrypting only one set of votes for a ballot. Call it before decrypting.

        Return False if the teller has already committed to a different set for this ballot.

        value: the hash by which the tellers agreed on the set.
        """

    def among_others(self) -> bool:
        """Return whether this node recently synced with a node that is not a teller's, or the council has no such node.

        If not, the teller may be cut off from the council, and waits longer before it decrypts votes.
        """


@dataclass(slots=True)
class OpeningTasks:
    """Determines what one teller has to publish to decrypt (open) secret ballots: keys, shuffles and signed results.

    seed, key: the teller's private seed and public key for signing.
    keys: the node's store of decryption keys. If it is None, the teller counts no secret ballots.
    """

    council: CoreCouncil
    seed: bytes
    key: bytes
    keys: BallotKeys | None
    wake: int | None = None
    _arrival_times: dict[bytes, int] = field(default_factory=dict)
    """A value on which the tellers agreed, or a turn in opening the votes (one teller's shuffle) -> when this teller
    first saw it, ms. After a restart all of them are new, so it only waits longer.
    """
    _fresh: bytes = field(default=b"", init=False)
    """The last key that was created, with its proof. No other is created until this one is in the log."""
    _ready: dict[bytes, tuple[TurnPosition, TellerAction]] = field(default_factory=dict, init=False)
    """A value on which the tellers agreed -> this teller's turn in opening the votes (its shuffle), from when it is
    computed until it is published.
    """

    def sleep_until(self, at: int) -> None:
        """Ask the program that runs this teller to look for its next task again at the time `at` (ms), or earlier."""
        self.wake = at if self.wake is None else min(self.wake, at)

    # --- keys -----------------------------------------------------------------------------------

    def ahead(self, passed: int) -> Iterator[TellerAction]:
        """Yield an operation that publishes a new key for secret ballots if fewer than `SPARE_KEYS` unused ones are
        left.

        Also delete the keys that no ballot needs any more, and report those that a ballot needs but that are lost.

        passed: a time that has certainly passed, ms. Only ballots that are over by then lose their keys.
        """
        register = self.council.ballot_box.keys
        head = self.council.head
        if self.keys is None or not (register.all or head.charter.secret):
            return
        unused_count = 0
        keyless = list[bytes]()
        for teller, key in register.all.values():
            if teller != self.key:
                continue
            ballot_ids = register.ballots_of(key)
            if self.keys.secret(key) is None:
                keyless += ballot_ids
                continue
            unused_count += not ballot_ids
            ballots = self._list_key_users(ballot_ids)
            if ballots and all(self._is_key_dispensable(ballot, passed) for ballot in ballots):
                self.keys.forget(key, ballot_ids)
        if head.charter.secret and unused_count < SPARE_KEYS and any(teller.key == self.key for teller in head.tellers):
            if not self._fresh or any(key == self._fresh[:32] for _, key in register.all.values()):
                secret, self._fresh = create_ballot_key(self.council.id + self.key, self.keys.chance)
                self.keys.keep(self._fresh[:32], secret)
            yield TellerAction("teller.key", {"key": self._fresh[:32], "proof": self._fresh[32:]})
        for ballot in filter(None, map(self.council.ballot_box.running.get, keyless)):
            if self._must_report_loss(ballot, passed):
                yield TellerAction("teller.decline", {"ballot": ballot.id, "rule": LOST_KEY_RULE}, (ballot.id,))

    def _must_report_loss(self, ballot: Ballot, past_time: int) -> bool:
        """Return whether others still count on a key of this teller for a ballot.

        past_time: as `passed` in `ahead`.
        """
        return (
            ballot.accepted()
            and self.key in ballot.serving() - list_keyless_tellers(ballot)
            and not is_unopenable(self.council, ballot, past_time)
            and not has_usable_turn(ballot, self.key)
        )

    def _list_key_users(self, ids: list[bytes]) -> list[Ballot]:
        """Return those of the ballots that name one key for which this teller keeps it.

        Once the key protects the votes of an accepted ballot, no one can prolong its life by naming it in a much later
        ballot.
        """
        ballots = [self.council.ballot_box.ballots[id] for id in ids if id in self.council.ballot_box.ballots]
        own = self._list_accepted(ids)
        ends = [ballot.body.deadline for ballot in ballots if ballot in own or ballot.accepted()]
        if not ends:
            return ballots
        latest = min(ends) + KEY_SHARING_PERIOD
        return [ballot for ballot in ballots if ballot in own or ballot.body.deadline <= latest]

    def _is_key_dispensable(self, ballot: Ballot, now: int) -> bool:
        """Return whether this teller no longer needs its decryption key for a secret ballot.

        A signed result alone does not suffice: if the tellers signed two versions of the council's history, the votes
        may have to be decrypted again in the other version. Nor does it suffice that the ballot was declined, or that
        this teller has not accepted it: other tellers may have accepted it in operations that have not arrived yet.

        now: a time that has certainly passed, ms.
        """
        if ballot.id in self.council.head.decided:
            return True
        if ballot.declined():
            return now >= compute_latest_end(ballot)
        if is_unopenable(self.council, ballot, now):
            return True
        return not ballot.accepted() and now >= compute_latest_end(ballot)

    def _list_accepted(self, ids: Iterable[bytes]) -> list[Ballot]:
        """Return those of the given secret ballots that this teller has agreed to count, and so to help decrypt.

        ids: the ids of the ballots.
        """
        ballots = [
            self.council.ballot_box.ballots[ballot] for ballot in ids if ballot in self.council.ballot_box.ballots
        ]
        return [ballot for ballot in ballots if any(teller == self.key for teller, _ in ballot.accepts.values())]

    def serves(self, votes: SecretVotes, now: int) -> bool:
        """Return whether this teller can help to decrypt the votes of a secret ballot.

        False if it lacks the secret of the key that the ballot names, or if it has accepted another ballot with the
        same key whose deadline has passed, or is far from this one's.

        now: the teller's clock, ms.
        """
        if self.keys is None or self.keys.secret(votes.keys[self.key]) is None:
            return False
        others = self._list_accepted(self.council.ballot_box.keys.ballots_of(votes.keys[self.key]))
        ballot = self.council.ballot_box.ballots[votes.ballot]
        return all(can_share_key(other, ballot, now) for other in others if other is not ballot)

    def spared(self, ballot: Ballot, now: int) -> bool:
        """Return whether this teller can still agree to count a secret ballot whose deadline has passed.

        False if another ballot with the same decryption key is still running, since the teller could then no longer
        decrypt that other ballot.

        now: the teller's clock, ms.
        """
        assert ballot.votes is not None
        ids = self.council.ballot_box.keys.ballots_of(ballot.votes.keys[self.key])
        others = [
            self.council.ballot_box.ballots[id]
            for id in ids
            if id in self.council.ballot_box.ballots and id != ballot.id
        ]
        return all(other.current.deadline <= now for other in others)

    # --- opening --------------------------------------------------------------------------------

    def deed(self, ballot: Ballot, now: int) -> TellerAction | DeferredWork | None:
        """Return this teller's next step in decrypting the votes of a closed secret ballot, or None if none is due.

        The step is either an operation to publish (its shuffle of the votes, its signature of the result, or the
        certificate), or a slow computation to run before calling again, such as verifying another teller's shuffle.

        now: the teller's clock, ms.
        """
        assert ballot.votes is not None
        agreed = _find_agreed_value(ballot)
        if agreed is None or self.keys is None:
            return None  # with two agreed values, a teller is dishonest, and decrypting could reveal a vote
        instance, value = agreed
        grace = ballot.charter.durations.grace * 1000
        start = self._arrival_times.setdefault(value, now) + grace
        # If only one quorum can open the votes, no other value can have been opened.
        is_isolated = len(ballot.votes.quorums) > 1 and not self.keys.among_others()
        if now < start or (is_isolated and now < start + MAX_ISOLATED_WAIT):
            self.sleep_until(start if now < start else min(now + grace, start + MAX_ISOLATED_WAIT))
            return None
        checked = CheckedTurns(ballot, ballot.votes, instance, value)
        turns = [turn.id for turn in ballot.votes.turns.values() if turn.value == value]
        work = checked.verify({turn: self._arrival_times.setdefault(turn, now) for turn in turns})
        if work is not None:
            return work
        last_turn = checked.find_last_turn()
        if last_turn is not None:
            action = self._publish_result(checked, last_turn, now)
            if action is not None:
                return action
        # Others may never verify a liar's last turn, so only another quorum is sure to get their signatures.
        if checked.is_complete():
            self._ready.pop(value, None)
            return None
        if ballot.withdrawn() or self.key in list_early_closers(ballot.instances):
            # A single list, from a dishonest teller or one that missed the withdrawal, would determine whose votes
            # are decrypted.
            return None
        # Members stop voting once they read that the keys are lost, so a false report must not lead to a count.
        return None if lacks_keys(ballot) else self._take_turn(checked, start, now, grace)

    def _take_turn(self, turns: CheckedTurns, start: int, now: int, grace: int) -> TellerAction | DeferredWork | None:
        """Shuffle the encrypted votes and remove this teller's layer of encryption, if it is this teller's turn.

        Return the slow computation as a job first, and the operation to publish on a later call. Return None if there
        is nothing to do now.

        turns: the verified steps of the tellers so far.
        start: the time from which the votes may be decrypted, ms.
        grace: how long to wait for a teller that does not take its turn, ms.
        """
        votes = turns.votes
        value = turns.value
        assert self.keys is not None
        # A disk that was restored from a backup may lack this teller's pledge, but the log still has its turn.
        if any(turn.teller == self.key and turn.value != value for turn in votes.turns.values()):
            return None
        ready = self._ready.pop(value, None)
        if ready is not None and ready[0] not in turns.turns:
            return ready[1]  # it was this teller's turn when the work began, however long that took
        secret = self.keys.secret(votes.keys[self.key])
        due = self._find_due_turn(turns, start, now, grace)
        if due is None or secret is None or not self.keys.pledge(turns.ballot.id, value):
            return None
        (quorum, position), previous = due
        body = {"ballot": turns.ballot.id, "value": value, "quorum": quorum, "rows": 0, "proof": 1}
        needs = turns.instance.agreement.quorum_for(value)
        if previous is not None:
            body["after"] = previous
            needs = (previous,)

        def store_action(parts: tuple[bytes, bytes]) -> None:
            self._ready[value] = ((quorum, position), TellerAction("teller.unseal", body, needs, parts))

        shuffle = partial(votes.speak, value, quorum, position, previous, turns.casts, secret, self.keys.chance)
        return DeferredWork(shuffle, store_action)

    def _find_due_turn(
        self, turns: CheckedTurns, start: int, now: int, grace: int
    ) -> tuple[TurnPosition, bytes | None] | None:
        """Return `(position, id of the turn before it or None)` if this teller has to take a turn now, otherwise None.

        The arguments are those of `_take_turn`.
        """
        votes = turns.votes
        abandoned = turns.find_abandoned_turn_before(self.key)
        if abandoned is not None:
            return (abandoned.quorum, abandoned.place + 1), abandoned.id
        closers = {close.teller for close in turns.instance.closes_of(turns.value)}
        absent = frozenset(votes.tellers) - closers
        excluded = turns.liars | list_keyless_tellers(turns.ballot)
        next_turn = find_turn_and_deadline(votes.quorums, turns.arrived_at, start, now, grace, absent, excluded)
        if next_turn is None:
            return None
        (quorum, position), until = next_turn
        if votes.quorums[quorum][position] != self.key:
            self.sleep_until(until)
            return None
        return (quorum, position), turns.turns.get((quorum, position - 1))

    def _publish_result(self, turns: CheckedTurns, last_turn: bytes, now: int) -> TellerAction | None:
        """Return the operation to publish after all votes of a secret ballot were decrypted, or None.

        First comes this teller's signature of the result. Once enough tellers have signed, it is the certificate with
        all signatures.

        turns: the tellers' checked shuffles.
        last_turn: the id of the one that completed the decryption.
        now: ms.
        """
        ballot = turns.ballot
        votes = turns.votes
        value = turns.value
        record = ballot.record(turns.instance, value, last_turn)
        message = decision_message(record, 0)
        signed = votes.signed.get(value, {})
        own_signature = sign(self.seed, DECISION_DOMAIN, message)
        if signed.get(self.key) != own_signature:
            body = {"ballot": ballot.id, "value": value, "turn": last_turn, "signature": own_signature}
            return TellerAction("teller.count", body, (last_turn,))
        valid = [
            (teller, sig) for teller, sig in sorted(signed.items()) if verify(teller, DECISION_DOMAIN, message, sig)
        ]
        if len(valid) < votes.q:
            return None
        order = [teller for teller, _ in valid]
        publish_at = self._arrival_times.setdefault(value + last_turn, now) + order.index(self.key) * CERTIFY_STEP
        if now < publish_at:
            self.sleep_until(publish_at)
            return None
        fields = {"ballot": ballot.id, "instance": turns.instance.number, "round": 0, "turn": last_turn}
        parts = (record, pack_signatures(0, valid))
        return TellerAction("teller.certify", {**fields, "record": 0, "signatures": 1}, (last_turn,), parts)


_Precommits = dict[tuple[int, bytes], set[bytes]]


def _collect_precommits(ballot: Ballot) -> tuple[_Precommits, dict[bytes, CloseAttempt]]:
    """Collect the tellers' final consensus votes (precommits) on which votes to count in a ballot.

    Return two mappings: `(round, hash of a proposal)` -> the tellers that voted for it, and the hash of a proposal ->
    the attempt to close the ballot in which it was made. Proposals that only extend the deadline are left out.
    """
    precommits: _Precommits = {}
    attempts: dict[bytes, CloseAttempt] = {}
    for instance in ballot.instances:
        for round, voters in instance.agreement.precommits.items():
            for value, tellers in voters.items():
                if value != NIL_VALUE and not isinstance(instance.outcome(value), ExtendedBallot):
                    precommits.setdefault((round, value), set()).update(tellers)
                    attempts[value] = instance
    return precommits, attempts


def _find_agreed_value(ballot: Ballot) -> tuple[CloseAttempt, bytes] | None:
    """Return `(attempt to close, agreed hash)` if a quorum of tellers has agreed which votes of a secret ballot to
    decrypt.

    Otherwise return None, also if they have agreed on two different sets of votes.
    """
    precommits, attempts = _collect_precommits(ballot)
    decided = find_agreed_value(precommits, ballot.profile.q)
    if decided is None or not ballot.sealed(attempts[decided], decided):
        return None
    return attempts[decided], decided


def has_conflicting_values(ballot: Ballot) -> bool:
    """Return whether quorums of tellers agreed on two different sets of votes to decrypt in a secret ballot.

    Only dishonest tellers can cause this. No votes are decrypted then, and the members have to vote again.
    """
    precommits = _collect_precommits(ballot)[0] if ballot.secret else {}
    return len({value for (_, value), tellers in precommits.items() if len(tellers) >= ballot.profile.q}) > 1


def is_unopenable(council: CoreCouncil, ballot: Ballot, now: int) -> bool:
    """Return whether honest tellers will never decrypt a secret ballot's votes, so that its keys can be deleted.

    This is the case, for example, if the ballot was withdrawn, or the tellers declined to count it.

    now: the current time, ms.
    """
    if ballot.epoch < council.head.replaced or ballot.refused() or has_conflicting_values(ballot) or ballot.withdrawn():
        return True
    return lacks_keys(ballot) or now >= compute_latest_end(ballot) + KEY_RETENTION


def compute_latest_end(ballot: Ballot) -> int:
    """Return the latest time at which a ballot can end, in ms, with all overtime and extensions from now on."""
    durations = ballot.charter.durations
    current = ballot.current
    extension = durations.extension * 1000
    end = get_latest_end(ballot)
    if has_overtime(ballot) and current.number == 0:
        end += extension + (end - current.deadline)  # The extension has an overtime of its own.
    return max(end, current.deadline + max(0, durations.extensions - current.number) * extension)
