"""Observe whether this node runs, and which of its witnesses are there. Times are in ms since 1970.

A host does this once for all its councils, which take over its `HostListening`.
"""

from collections.abc import Callable, Set
from dataclasses import replace
from typing import Final

from node.engine.tellers.host_listening import HOSTS_WITNESSES, HostListening, merge_presences
from node.engine.tellers.presence import MINUTE_MS, Presence, Presences
from node.engine.tellers.ways import CALLERS
from node.engine.tellers.witness_questions import ANSWER_MS, WitnessQuestions
from node.engine.transport import Host

_STALL_MS: Final = 2_000
"""The longest time between two ticks that is no break."""
_CALL_MS: Final = MINUTE_MS + ANSWER_MS
"""For how long a page's call shows that the connection works. One call is enough for a minute of listening."""
_ASKED_BY_HOST: Final = 3
"""How many witnesses a host asks at a time. It may have hundreds, and one answer is enough."""


class WitnessWatch:
    """Keeps `presences` up to date, and asks the witnesses.

    run_clock: as in `LastMinute`.
    on_answer: called when a witness has answered, or has failed to.
    """

    def __init__(
        self,
        host: Host,
        presences: Presences,
        clock: Callable[[], int],
        run_clock: Callable[[], int],
        on_answer: Callable[[], None],
    ) -> None:
        self.presences = presences
        self.questions = WitnessQuestions(host, clock, on_answer)
        self.local_peers: Set[bytes] = frozenset()
        self.ask_host: Callable[[int], None] = lambda since: None
        """In a hosted council, makes the host call `ask_for_rooms`."""
        self._clock = clock
        self._run_clock = run_clock
        self._on_answer = on_answer
        self._called_at = 0
        self._host_proven_at = 0
        self._host_ticked_at: int | None = None  # by `run_clock`

    def note_running(self, now: int, *, has_run: bool) -> bool:
        """Record whether this node runs, and its host listens. Return whether that was so since the last call.

        has_run: whether the program is known to have run in between.
        """
        own = self.presences.own
        if self._host_ticked_at is not None and self._run_clock() - self._host_ticked_at > _STALL_MS:
            own.is_here = False
            return False
        # A stall, a sleep and a step of the clock all show as a gap.
        is_unbroken = own.is_here and (has_run or abs(now - own.seen_at) <= _STALL_MS)
        own.note_here(now, is_unbroken=is_unbroken)
        return is_unbroken

    def note_call(self) -> None:
        """Record that someone has connected from outside the local network, without a gateway of another node."""
        self._called_at = self._clock()

    def survey(
        self, now: int, witnesses: Set[bytes], list_local_peers: Callable[[], Set[bytes]], running_ms: int | None
    ) -> None:
        """Record which of these witnesses are there. running_ms: as in `Presences.note_witnesses`."""
        self.presences.note_absences(now)
        present = self.questions.list_answering(witnesses)
        if 0 <= now - self._called_at <= _CALL_MS:
            present.add(CALLERS)
        self.local_peers = list_local_peers() if present else frozenset()
        self.presences.note_witnesses(now, present, self.local_peers, running_ms)

    def ask(self, witnesses: Set[bytes], since: int) -> None:
        """Ask these witnesses whether they answer, unless they have been asked since that time."""
        if HOSTS_WITNESSES in witnesses:
            self.ask_host(since)
        else:
            self.questions.ask(witnesses, since)

    def has_answered(self, deadline: int, peer: bytes, since: int) -> bool:
        """Return whether a witness has answered a question from the time `since` or later, for a ballot's deadline."""
        if peer == CALLERS:  # Pages cannot be asked, and a call before the deadline leaves its last moments in doubt.
            return self.presences.get(CALLERS).is_here and self._called_at >= min(since, deadline)
        if peer == HOSTS_WITNESSES:
            return since <= self._host_proven_at <= self._clock()
        return self.questions.has_answered(peer, since)

    # --- on a host ----------------------------------------------------------------------------------

    def measure_for_rooms(self) -> HostListening:
        """Return how this node has listened up to its last tick."""
        return HostListening(
            replace(self.presences.own),
            merge_presences(self._map_outsiders().values()),
            self.questions.find_latest_proof(self._map_outsiders().keys()),
            replace(self.presences.get(CALLERS)),
            self._called_at,
        )

    def ask_for_rooms(self, since: int) -> None:
        """Ask a few witnesses for a hosted council, unless they have been asked since that time."""
        here = sorted((one.since, peer) for peer, one in self._map_outsiders().items() if one.is_here)
        self.questions.ask({peer for _, peer in here[:_ASKED_BY_HOST]}, min(since, self._clock()))

    def _map_outsiders(self) -> dict[bytes, Presence]:
        witnesses = self.presences.witnesses
        return {peer: witnesses[peer] for peer in witnesses.keys() - {CALLERS, *self.local_peers}}

    # --- in a hosted council ------------------------------------------------------------------------

    def note_rest(self, until: int) -> None:
        """Record that this council's rest has only lasted until that time. From then on, it has had a break."""
        own = self.presences.own
        own.seen_at = min(own.seen_at, until)

    def note_host(self, listening: HostListening) -> None:
        """Take over what the host has measured. From now on, this node only listens while these calls keep coming."""
        self._host_ticked_at = self._run_clock()
        own = self.presences.own
        own.since = max(own.since, listening.program.since)
        own.back_at = max(own.back_at, listening.program.back_at)
        self.presences.witnesses[HOSTS_WITNESSES] = listening.witnesses
        self.presences.witnesses[CALLERS] = listening.callers
        self._called_at = listening.called_at
        self._host_proven_at = listening.proven_at
        self._on_answer()
