"""Hold back a sole teller's close while the gateway of its phones is away.

A sole teller's ballot has only one extension, which runs from the close. So that teller first waits for the gateway of
its phones, if that was away at the deadline: for minutes at an assembly, and otherwise for days if that can matter.
"""

from collections.abc import Awaitable, Callable, Mapping, Sequence, Set
from dataclasses import dataclass, field
from typing import Final

import msgspec
import trio

from node.engine.storage.store import Store
from node.engine.transport import Host
from node.support.isolated_tasks import IsolatedNursery
from protocol.council.council import Council
from protocol.council.operations.ballot_effects import read_effect
from protocol.council.operations.seats import Instruct
from protocol.council.teller_tasks.missing_votes import can_missing_votes_decide_extension
from protocol.council.teller_tasks.proposed_closes import can_get_first_extension
from protocol.council.voting.ballot import Ballot
from protocol.time_units import DAY_MS, HOUR_MS

_FACT_NAME: Final = "awaited gates"
PHONE_RETRY_MS: Final = 30_000
"""The longest pause of a phone that tries to send a vote (`vote_queue.js`)."""
ROOM_WAIT_MS: Final = 600_000
"""For how long after the deadline a sole teller holds back an assembly's close while its phones' gateway is away."""
_LONG_GATE_WAIT_MS: Final = 3 * DAY_MS
"""The same for a ballot that no room waits for, if the gateway is steady and the missing voters could decide."""
_GATE_RETURN_MS: Final = HOUR_MS
"""For how long the gateway has to be back to end that longer wait. By then, most phones are locked and try rarely."""
_GATE_RETRY_SECONDS: Final = 5.0
_WAKING_SECONDS: Final = 60.0
"""The time in which a computer that has woken reaches a gateway that works."""


@dataclass(slots=True)
class GateWait:
    """The wait of the ballots that have one deadline. By default, none waits."""

    ends: dict[bytes, int] = field(default_factory=dict)
    """Ballot -> until when its close waits, in ms since 1970."""
    silent_gates: set[bytes] = field(default_factory=set)
    """The gateways that phones needed, and that have not answered."""
    steady_gates: Set[bytes] = frozenset()
    answering_since: dict[bytes, int] = field(default_factory=dict)
    """Silent gateway that kept its connection -> since when it has answered again, by the run clock."""

    def holds(
        self,
        council: Council,
        ballot: Ballot,
        now: int,
        clock_offset: int,
        connected_since: Mapping[bytes, int],
        used_gates: Set[bytes],
    ) -> bool:
        """Return whether a ballot's close still has to wait.

        clock_offset: how far `now` is ahead of the run clock, ms.
        connected_since: connected peer -> when its connection began, by the run clock.
        used_gates: the gateways through which phones send their votes now.
        """
        if now >= self.ends.get(ballot.id, now):
            return False
        end = ballot.current.deadline - clock_offset
        # A router that restarts can connect for a moment, in which no phone tries.
        settled = now - clock_offset - (_GATE_RETURN_MS if ballot.assembly is None else PHONE_RETRY_MS)
        reconnected = {peer: since for peer, since in connected_since.items() if since >= end}
        returns = self.answering_since | reconnected
        back = {peer for peer, since in returns.items() if since <= settled and peer in connected_since}
        if self.silent_gates.intersection(used_gates) <= back:
            return False
        return ballot.assembly is not None or can_missing_votes_decide_extension(council, ballot)


def _is_answer(ballot: Ballot) -> bool:
    """Return whether a ballot collects answers for another council, where they would be too late after days."""
    return ballot.endorsing or (
        ballot.body.effect is not None and isinstance(read_effect(ballot.body.effect), Instruct)
    )


def plan_gate_wait(
    ballots: Sequence[Ballot],
    gates: Set[bytes],
    steady_gates: Set[bytes],
    asked: Set[bytes],
    is_undecided: Callable[[Ballot], bool],
) -> GateWait:
    """Return which of a sole teller's ballots wait for the phones' gateway if that is silent, and until when.

    gates: the gateways that may have kept votes from these ballots.
    asked: the peers that the teller tests.
    is_undecided: returns whether the missing voters could decide a ballot.
    """
    ends = {}
    for ballot in ballots:
        if not can_get_first_extension(ballot, ballot.current):
            continue
        if ballot.assembly is not None:
            if gates & asked:
                ends[ballot.id] = ballot.current.deadline + ROOM_WAIT_MS
        elif steady_gates and not _is_answer(ballot) and is_undecided(ballot):
            ends[ballot.id] = ballot.current.deadline + _LONG_GATE_WAIT_MS
    return GateWait(ends, {*gates, *steady_gates}, steady_gates) if ends else GateWait()


class GateWaits:
    """Watches the gateways that a node waits for, and remembers them over a restart.

    clock: ms since 1970.
    run_clock: a clock, in ms, that stands still while the computer sleeps.
    ask_peer: returns whether a connected peer answers.
    """

    def __init__(
        self,
        host: Host,
        store: Store,
        clock: Callable[[], int],
        run_clock: Callable[[], int],
        ask_peer: Callable[[bytes], Awaitable[bool]],
    ) -> None:
        self._host = host
        self._store = store
        self._clock = clock
        self._run_clock = run_clock
        self._ask_peer = ask_peer
        # A wait has to outlast a restart, by which time the outage may have made the gateway unsteady.
        self._awaited = msgspec.json.decode(store.load_fact(_FACT_NAME) or b"[]", type=set[tuple[bytes, int]])

    def list_awaited(self, deadline: int) -> set[bytes]:
        """Return the gateways that were steady, but silent, at a deadline."""
        return {gate for gate, end in self._awaited if end == deadline}

    def begin(self, wait: GateWait, deadline: int, nursery: IsolatedNursery, slept_with: Set[bytes]) -> None:
        """Remember the silent gateways of a wait, and watch for their return.

        slept_with: if this computer slept through the deadline, the peers that were connected when it fell asleep.
        """
        self._save(wait.silent_gates & wait.steady_gates, deadline)
        for gate in wait.silent_gates:
            nursery.start_isolated(self._keep_asking, wait, gate)
        for gate in wait.silent_gates.intersection(slept_with):
            nursery.start_isolated(self._ask_after_sleep, wait, gate)

    async def _ask_after_sleep(self, wait: GateWait, gate: bytes) -> None:
        """Stop waiting for a gateway that answers right after a sleep, since only this computer was away."""
        with trio.move_on_after(_WAKING_SECONDS):
            while gate not in self._host.list_connected_peers() or not await self._ask_peer(gate):  # noqa: ASYNC110  # Nothing tells when a stale connection has been replaced.
                await trio.sleep(_GATE_RETRY_SECONDS)
            wait.silent_gates.discard(gate)

    def _save(self, gates: Set[bytes], deadline: int) -> None:
        recent = {(gate, end) for gate, end in self._awaited if end > deadline - _LONG_GATE_WAIT_MS}
        self._awaited = recent | {(gate, deadline) for gate in gates}
        self._store.save_facts({_FACT_NAME: msgspec.json.encode(self._awaited)}, wait_for_disk=False)

    async def _keep_asking(self, wait: GateWait, gate: bytes) -> None:
        """Notice the return of a gateway whose connection outlasts the outage, so that it never connects anew."""
        with trio.move_on_after(max(0, max(wait.ends.values()) - self._clock()) / 1000):
            while gate in self._host.list_connected_peers():
                has_answered = await self._ask_peer(gate)
                at = self._run_clock()
                if not has_answered:
                    wait.answering_since.pop(gate, None)
                elif at - wait.answering_since.setdefault(gate, at) >= _GATE_RETURN_MS:
                    return
                await trio.sleep(_GATE_RETRY_SECONDS)
