"""Determine what one teller does next in an agreement, from the log and a clock that is passed in.

The log is the write-ahead log: round, step and lock are read from the teller's own messages
when they come back through `Agreement`, so replaying what is on disk restores them. Store a
message before you send it.

| step      | leaves when                                                      | says          |
|-----------|------------------------------------------------------------------|---------------|
| propose   | it is my turn and I have a value                        (l. 14)  | propose       |
|           | a proposal came                                     (l. 22, 28)  | prevote       |
|           | the time is up                                          (l. 57)  | prevote nil   |
| prevote   | q prevotes for one value                            (l. 36, 44)  | precommit     |
|           | q prevotes in all, and the time is up               (l. 34, 61)  | precommit nil |
| precommit | q precommits in all, and the time is up             (l. 47, 65)  | (next round)  |
| any       | more than f tellers speak in a higher round             (l. 55)  | (that round)  |
"""

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Final

from ..time_units import DAY_MS
from .agreement import NIL_VALUE, Agreement, MessageType

__all__ = ["AgreementProgress", "IntendedMessage", "Timeouts"]

PROPOSE: Final = 1
PREVOTE: Final = 2
PRECOMMIT: Final = 3


@dataclass(frozen=True, slots=True)
class Timeouts:
    """How long a teller waits in each step of an agreement, in ms. The wait doubles with each round, up to `cap`.

    It is short at first, so that over a good network a silent proposer is skipped within seconds. Over a bad one,
    doubling finds the right wait after a few more rounds.
    """

    propose: int = 3_000
    prevote: int = 1_500
    precommit: int = 1_500
    cap: int = DAY_MS

    def of(self, step: int, round: int) -> int:
        """Return how long a teller waits for the others' messages in one step of a consensus round, in ms.

        step: `PROPOSE`, `PREVOTE` or `PRECOMMIT`.
        round: counted from 0. The wait doubles with each round, up to `cap`.
        """
        base = (self.propose, self.prevote, self.precommit)[step - 1]
        return min(self.cap, base << min(round, 32))


@dataclass(frozen=True, slots=True)
class IntendedMessage:
    """A proposal, prevote or precommit that a teller is about to send in the tellers' consensus (Tendermint).

    needs: the ids of the operations on which the message must directly build.
    """

    sort: MessageType
    round: int
    value: bytes
    valid_round: int
    needs: tuple[bytes, ...]


@dataclass(slots=True)
class AgreementProgress:
    """One teller's state in a run of the tellers' consensus (Tendermint): its round, its step and its locked value.

    fresh: called with the time in ms. Returns `(value, ids)`: the value that the teller would propose now, and the
        operations on which that proposal has to build. Returns None to wait.
    accepts: called with a value and the time in ms. Returns whether the teller votes for a new proposal of this value.
    """

    key: bytes
    agreement: Agreement
    timeouts: Timeouts
    fresh: Callable[[int], tuple[bytes, tuple[bytes, ...]] | None]
    accepts: Callable[[bytes, int], bool]
    support: Callable[[bytes], tuple[bytes, ...]]
    """Returns the ids of the operations on which any proposal of this value must directly build."""
    ripe: Callable[[], int]
    """Returns the time from which this teller can propose a new value, ms. It only starts to wait for another
    teller's proposal then.
    """
    round: int = 0
    step: int = PROPOSE
    lock: tuple[int, bytes] | None = None
    wake: int | None = None
    """The time at which to call `poll` again if nothing arrives before, in ms, or None to wait for an arrival."""
    _begun: dict[tuple[int, int], int] = field(default_factory=dict)
    """(step, round) -> when this teller started to wait in it."""
    _read: int = 0
    """The number of the teller's own messages that `recall` has read."""

    def recall(self) -> None:
        """Update this teller's consensus round, step and `lock` from its own messages in the log, as after a restart.

        The lock is the round and the value of its latest final vote (precommit) for a value.
        """
        own_messages = self.agreement.messages_by_teller.get(self.key, [])
        for message in own_messages[self._read :]:
            step = {"propose": PROPOSE, "prevote": PREVOTE, "precommit": PRECOMMIT}[message.sort]
            if (message.round, step) > (self.round, self.step):
                self.round = message.round
                self.step = step
            if message.sort != "precommit" or message.value == NIL_VALUE:
                continue
            if self.lock is None or message.round > self.lock[0]:  # lines 38-39: the lock is the teller's own precommit
                self.lock = (message.round, message.value)
        self._read = len(own_messages)

    def poll(self, now: int) -> IntendedMessage | None:
        """Return the next message to send, or None if there is nothing to send yet.

        now: the teller's clock, ms.

        Call this again once the message is in the log.
        """
        self.wake = None
        self.recall()
        agreement = self.agreement
        while agreement.decided is None:
            higher = agreement.highest_round(self.round)
            if higher > self.round:
                self._enter_round(higher)
            intent = self._find_proposal_or_prevote(now) if self.step == PROPOSE else None
            if intent is None and self.step == PREVOTE:
                intent = self._find_precommit(now)
            if intent is not None:
                return intent
            if not self._is_round_over(now):
                return None
            self._enter_round(self.round + 1)
        return None

    def reset_timers(self) -> None:
        """Let all waits begin again with the next call of `poll`."""
        self._begun.clear()

    def _is_round_over(self, now: int) -> bool:
        """Return whether the current consensus round has ended without a decision, so that the next one can start.

        That is the case once a quorum of tellers has precommitted, and the step has timed out.

        now: ms.
        """
        agreement = self.agreement
        if len(agreement.tellers_in(agreement.precommits, self.round)) < agreement.context.q:
            return False
        # Wait even after q precommits for nothing. Another teller may have locked a value, and if the next proposer
        # does not hear of that, a liar can make every round fail.
        return self._is_timed_out(PRECOMMIT, now)

    def _enter_round(self, round: int) -> None:
        self.round = round
        self.step = PROPOSE

    def _is_timed_out(self, step: int, now: int) -> bool:
        """Return whether this teller has waited long enough for the others in a step of the current consensus round.

        The first call starts the timer. If the time is not up, `wake` is set to its end at the latest.

        step: `PROPOSE`, `PREVOTE` or `PRECOMMIT`.
        now: the teller's clock, ms.
        """
        start = self._begun.setdefault((step, self.round), now)
        if step == PROPOSE:
            start = max(start, self.ripe())
        deadline = start + self.timeouts.of(step, self.round)
        if now >= deadline:
            return True
        self.sleep_until(deadline)
        return False

    def sleep_until(self, at: int) -> None:
        """Ask the caller to call `poll` again at the time `at` (ms), or earlier."""
        self.wake = at if self.wake is None else min(self.wake, at)

    def _build_message(
        self, kind: MessageType, value: bytes, needs: tuple[bytes, ...], valid_round: int = -1
    ) -> IntendedMessage:
        agreement = self.agreement
        previous_round = agreement.quorum(agreement.precommits, self.round - 1) if self.round else ()
        return IntendedMessage(kind, self.round, value, valid_round, tuple(dict.fromkeys((*needs, *previous_round))))

    def _find_proposal_or_prevote(self, now: int) -> IntendedMessage | None:
        agreement = self.agreement
        round = self.round
        proposed = any(self.key in proposers for proposers in agreement.proposals.get(round, {}).values())
        if agreement.proposer(round) == self.key and not proposed:
            if agreement.polka is not None and agreement.polka[0] < round:  # line 16: the valid value
                valid_round, value = agreement.polka
                polka = agreement.quorum(agreement.prevotes, valid_round, value)
                return self._build_message("propose", value, (*polka, *self.support(value)), valid_round)
            proposal = self.fresh(now)
            if proposal is not None:
                return self._build_message("propose", *proposal)
        for value, proposers in sorted(agreement.proposals.get(round, {}).items()):
            ids = [id for own_ids in proposers.values() for id in own_ids]
            valid_round = max(agreement.valid[id].valid_round for id in ids)
            if valid_round < 0:  # line 22
                is_acceptable = self.accepts(value, now) and (self.lock is None or self.lock[1] == value)
            else:  # line 28; the proposal was only accepted with a real polka
                is_acceptable = self.lock is None or self.lock[0] <= valid_round or self.lock[1] == value
            if is_acceptable:
                return self._build_message("prevote", value, (min(ids),))
            return self._build_message("prevote", NIL_VALUE, ())
        if self._is_timed_out(PROPOSE, now):
            return self._build_message("prevote", NIL_VALUE, ())
        return None

    def _find_precommit(self, now: int) -> IntendedMessage | None:
        agreement = self.agreement
        round = self.round
        for value, voters in sorted(agreement.prevotes.get(round, {}).items()):
            if value != NIL_VALUE and len(voters) >= agreement.context.q:
                return self._build_message("precommit", value, agreement.quorum(agreement.prevotes, round, value))
        prevoters = agreement.tellers_in(agreement.prevotes, round)
        if len(prevoters) >= agreement.context.q:
            nil = agreement.prevotes.get(round, {}).get(NIL_VALUE, {})
            if len(nil) >= agreement.context.q or self._is_timed_out(PREVOTE, now):
                return self._build_message("precommit", NIL_VALUE, ())
        return None
