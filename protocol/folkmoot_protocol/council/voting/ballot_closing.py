"""End the voting in a ballot: the tellers' closes (their lists of votes), and their agreement on which to count.

Each attempt is a `CloseAttempt`. This module checks the closes, and begins another attempt after each extension.

Among the arguments of type `bytes`, `operation` is the id of an operation, and `teller` is a key.
"""

from collections.abc import Iterable, Mapping
from functools import partial
from hashlib import sha256
from typing import Any

from ...errors import Refusal
from ...ids import Membership
from ...keys import DECISION_DOMAIN, verify
from ...tellers.agreement import Agreement, AgreementContext, order_proposers
from ...tellers.ballot_close import TellerClose
from ..epoch.branch import BranchEpoch
from ..operations.ballots import CloseBody, Precommit, Prevote, Propose
from .ballot_count import BallotCount
from .close_attempt import NO_CLOSE, NO_VOTE, CloseAttempt
from .decision_record import decision_message

__all__ = ["BallotClosing", "hash_repeatedly"]


def hash_repeatedly(nonce: bytes, times: int) -> bytes:
    """Return the result of applying SHA-256 to a nonce this many times in a row."""
    for _ in range(times):
        nonce = sha256(nonce).digest()
    return nonce


class BallotClosing(BallotCount):
    """A ballot with the tellers' attempts to close it. `instances` lists them, and always has the first."""

    def __init__(self, *terms: Any, again: bool = False, keys: Mapping[bytes, bytes] | None = None) -> None:
        super().__init__(*terms, again=again, keys=keys)
        self.instances = [self.begin_instance(0, self.body.deadline)]

    def begin_instance(self, number: int, deadline: int) -> CloseAttempt:
        """Return a new attempt by the tellers to end the voting and agree on which votes count.

        A ballot needs another attempt each time that it is extended.

        number: the index of the attempt, from 0.
        deadline: when voting ends for this attempt, ms.
        """
        order, first_proposer = order_proposers(sha256(self.id + number.to_bytes(8, "big")).digest(), self.tellers)
        context = AgreementContext(
            order, self.profile.f, self.profile.q, first_proposer, partial(self._is_precommit_signed, number)
        )
        # In an endorsement, silence would count as a no.
        lasting = self.charter.behaviour.timely_votes_always_count and not self.endorsing
        # Only a chair can repeat a vote at once. Elsewhere, a lapse would let a lying teller void its own recall.
        is_sole_at_assembly = self.profile.n == 1 and self.assembly is not None
        return CloseAttempt(
            number,
            deadline,
            Agreement(context),
            self.charter.durations,
            secret=self.secret,
            lasting=lasting,
            can_lapse=is_sole_at_assembly and self.charter.behaviour.sole_teller_can_lapse,
            short_extension=None if self.assembly is None else self.assembly.vote,
        )

    def _is_precommit_signed(self, number: int, teller: bytes, round: int, value: bytes, signature: bytes) -> bool:
        """Return whether the signature in a teller's precommit, its final vote on which votes count, is valid.

        number: the index of the attempt to close the ballot.
        round: the round of the tellers' agreement.
        value: the hash of the tellers' lists of votes that the precommit is for.
        """
        record = self.record(self.instances[number], value)
        return verify(teller, DECISION_DOMAIN, decision_message(record, round), signature)

    def find_instance(self, number: int) -> CloseAttempt | None:
        """Return the attempt with this number, or None if it has not begun."""
        return self.instances[number] if number < len(self.instances) else None

    def get_end(self, instance: CloseAttempt, now: int) -> int:
        """Return when voting ends in one of the tellers' attempts to close the ballot (`instance`), in ms.

        This is the attempt's deadline, unless the ballot was extended so far beyond `now` that a clock must have been
        wrong. Then it is the original deadline plus the length of one extension, which the charter sets.
        """
        if instance.is_misdated(now):
            return self.body.deadline + self.charter.durations.extension * 1000
        return instance.deadline

    def judge_close(
        self, teller: bytes, body: CloseBody, casts: list[bytes], deps: tuple[bytes, ...]
    ) -> Refusal | None:
        """Return why a teller's close (its list of the votes that were on time) is invalid, or None if it is valid.

        The caller has to check that the listed votes are ancestors of the close in the log.

        casts: the ids of the listed votes.
        deps: the ids of the operations on which the close directly builds.
        """
        committed = {self.accepts[dep][1] for dep in deps if dep in self.accepts and self.accepts[dep][0] == teller}
        if hash_repeatedly(body.nonce, body.instance + 1) not in committed:
            return Refusal(
                "close-nonce", "the teller's list of votes does not match the random number to which it committed."
            )
        if body.instance and (
            body.instance >= len(self.instances) or not self.instances[body.instance - 1].extended_in(frozenset(deps))
        ):
            return Refusal(
                "close-instance", "the teller's list of votes does not name the agreement that extended the ballot."
            )
        if not self.list_votes() >= set(casts):
            return Refusal(
                "close-casts", "the teller's list of votes has an operation that is not a vote of this ballot."
            )
        return None

    def moved(self, people: Iterable[bytes], link: BranchEpoch) -> bool:
        """Return whether the council's history confirms a teller's report of who joined or left during the ballot.

        people: the reported memberships.
        link: the epoch on which the report builds.
        """
        return self.comings is not None and self.comings.fits(map(Membership, people), link)

    def add_close(
        self,
        operation: bytes,
        teller: bytes,
        body: CloseBody,
        casts: list[bytes],
        openings: list[Any],
        people: Iterable[bytes] = (),
        deps: Iterable[bytes] = (),
    ) -> None:
        """Add a teller's close, which is its list of the votes that arrived on time.

        operation: the id of the close.
        casts: the ids of the listed votes.
        openings: `[vote id, salt, choice]` for hidden votes. Those that do not match their commitment are dropped.
        people: the memberships that began or ended while the ballot ran, from version `folkmoot/4` of the rules on.
        """
        listed = self.standpoints.named(casts)
        if self.body.hidden:
            choices = {
                cast: choice for cast, salt, choice in openings if cast in listed and self.fits(cast, salt, choice)
            }
            self.opened |= choices
            listed = frozenset(choices)
        close = TellerClose(operation, teller, listed, body.nonce, body.at, body.attended, frozenset(people))
        self.instances[body.instance].closes[operation] = close
        deadline = self.instances[body.instance - 1].find_next_deadline(frozenset(deps)) if body.instance else None
        if deadline is not None:
            self.instances[body.instance].named[operation] = deadline

    def add_propose(self, operation: bytes, teller: bytes, body: Propose, deps: tuple[bytes, ...]) -> Refusal | None:
        """Add a teller's proposal of which closes (lists of votes) to count, or return why it has no effect.

        The proposal has to name one valid close each from at least a quorum of tellers.

        deps: the ids of the operations on which it directly builds.
        """
        instance = self.find_instance(body.instance)
        return NO_CLOSE if instance is None else instance.propose(operation, teller, body, deps)

    def add_vote(
        self, operation: bytes, teller: bytes, body: Prevote | Precommit, deps: tuple[bytes, ...]
    ) -> Refusal | None:
        """Add a teller's first or final vote (prevote or precommit) in the agreement on which votes count, or return
        why it has no effect.

        If the tellers agree on an extension, the next attempt to close the ballot starts.

        deps: the ids of the operations on which the message directly builds.
        """
        instance = self.find_instance(body.instance)
        refusal = NO_VOTE if instance is None else instance.vote(operation, teller, body, deps)
        if refusal is None and instance is not None and isinstance(body, Precommit) and body.value:
            self._update_next_instance(instance)
        return refusal

    def _update_next_instance(self, instance: CloseAttempt) -> None:
        """Begin, move or drop the attempt after `instance`, according to all extensions that were agreed in it."""
        number = instance.number + 1
        deadline = instance.find_next_deadline()
        if deadline is None:
            del self.instances[number:]
        elif instance is self.instances[-1]:
            self.instances.append(self.begin_instance(number, deadline))
        else:
            self.instances[number].deadline = deadline

    def discard(self, operation: bytes) -> None:
        """Also remove a close or a message of the agreement, with the extensions and revealed choices that need it."""
        super().discard(operation)
        if any(instance.discard(operation) for instance in self.instances):
            for instance in self.instances:
                self._update_next_instance(instance)
            listed = {cast for attempt in self.instances for close in attempt.closes.values() for cast in close.casts}
            self.opened = {cast: choice for cast, choice in self.opened.items() if cast in listed}
