"""Ask connected witnesses whether they answer, since a dead connection stays open for a while."""

from collections.abc import Callable, Set
from dataclasses import dataclass
from typing import Final

import trio

from folkmoot.engine.transport import Host
from folkmoot.engine.transport.errors import HostError
from folkmoot.support.isolated_tasks import IsolatedNursery
from folkmoot_protocol.errors import Malformed

ANSWER_MS: Final = 10_000
"""How long a witness may take to answer, and how often it is asked."""


@dataclass(slots=True)
class _Questions:
    """When the latest question was sent to a peer, and the latest one that it has answered, in ms since 1970."""

    asked_at: int = 0
    proven_at: int = 0
    is_silent: bool = False


class WitnessQuestions:
    """The questions to the peers that are connected.

    clock: returns the time, in ms since 1970.
    on_answer: called when a peer has answered, or has failed to.
    """

    def __init__(self, host: Host, clock: Callable[[], int], on_answer: Callable[[], None]) -> None:
        self._host = host
        self._clock = clock
        self._on_answer = on_answer
        self._questions: dict[bytes, _Questions] = {}
        self.nursery: IsolatedNursery

    def list_answering(self, peers: Set[bytes]) -> set[bytes]:
        """Return the peers among these that are connected and have not missed their last answer. Ask the silent."""
        connected = self._host.list_connected_peers() & peers
        self._questions = {peer: one for peer, one in self._questions.items() if peer in connected}
        silent = {peer for peer, one in self._questions.items() if one.is_silent}
        self.ask(silent, self._clock() - ANSWER_MS)
        return connected - silent

    def has_answered(self, peer: bytes, since: int) -> bool:
        """Return whether a peer has answered a question that was sent at the time `since` or later."""
        return peer in self._questions and since <= self._questions[peer].proven_at <= self._clock()

    def find_latest_proof(self, peers: Set[bytes]) -> int:
        """Return when the latest question was sent that one of these peers has answered, or 0."""
        return max((one.proven_at for peer, one in self._questions.items() if peer in peers), default=0)

    def ask(self, peers: Set[bytes], since: int) -> None:
        """Send a question to each of these peers that is connected, and has not been asked since that time."""
        now = self._clock()
        for peer in sorted(self._host.list_connected_peers() & peers) if peers else ():
            questions = self._questions.setdefault(peer, _Questions())
            if not since <= questions.asked_at <= now:
                questions.asked_at = now
                self.nursery.start_isolated(self._await_answer, peer, questions, now)

    async def _await_answer(self, peer: bytes, questions: _Questions, asked_at: int) -> None:
        try:
            with trio.fail_after(ANSWER_MS / 1000):
                await self._host.fetch_addresses(peer)  # Nodes of every version, and gateways, answer this at once.
        except (HostError, Malformed, trio.TooSlowError):
            if questions.proven_at >= asked_at:
                return  # It has answered a later question, on a new connection.
            questions.is_silent = True
        else:
            questions.is_silent = False
            questions.proven_at = asked_at
        self._on_answer()
