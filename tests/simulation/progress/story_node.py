"""The nodes of a story, whose tellers may be appointed or replaced, and may run an earlier release."""

from __future__ import annotations

from collections.abc import Set
from dataclasses import dataclass, field
from importlib import import_module
from typing import TYPE_CHECKING, Any

from folkmoot_protocol.council.operation_outcomes import RivalEpoch
from folkmoot_protocol.council.teller_tasks.base import TellerAction
from folkmoot_protocol.council.teller_tasks.next_action import TellerTasks
from folkmoot_protocol.log.operation import Envelope
from tests.simulation.count.council import PATIENCE
from tests.simulation.count.node import Node
from tests.support.councils.council_replicas import Program
from tests.support.councils.small_councils import Teller

from .terms import find_opening_epoch, get_team, is_out_of_term, list_answers
from .violation import Violation

if TYPE_CHECKING:
    from .story import Story

__all__ = ["EarlierNode", "StoryNode"]


@dataclass(kw_only=True)
class StoryNode(Node):
    """A node that knows which others it can reach, and whose administrator chooses among rival epochs."""

    story: Story
    _rivals: set[int] = field(default_factory=set)
    """The numbers of the epochs for which a rival has arrived."""

    @property
    def node_key(self) -> bytes:
        """The key by which other nodes know this one."""
        return Teller(self.name.rstrip("'")).node

    def list_digests(self) -> list[bytes]:
        """Return the digest of each copy of the council that this node keeps."""
        return [self.council.digest()]

    def start_teller(self) -> None:
        self.teller = None
        if self.seed is not None:
            self.teller = TellerTasks(self.council, self.seed, self, PATIENCE, self.keys, has_synced=self._reaches)

    def in_contact(self) -> int:
        others = {teller.node for teller in self.council.head.tellers} - {self.node_key}
        return sum(self._reaches({other}) for other in others)

    def _reaches(self, node_keys: Set[bytes]) -> bool:
        peers = (peer for peer in self.story.all if peer.up and peer.node_key in node_keys)
        return any(self.story.linked(self.name, peer.name) for peer in peers)

    def hear(self, envelope: Envelope) -> bool:
        """Also restart with the members' replacement of the tellers, if it has a rival here and can be inserted."""
        is_new = super().hear(envelope)
        for number, replacement in self.story.replacements.items():
            if number not in self._rivals:
                continue
            self._rivals.remove(number)
            is_insertable = all(dep in self.council for dep in replacement.envelope.operation.deps)
            is_followed = any(link.digest == replacement.digest for link in self.council.branch.links)
            if is_insertable and not is_followed:
                self.choices[number] = replacement.digest
                self.story.restart(self)
                is_new = super().hear(replacement.envelope)
                self.flushed = len(self.log)  # A crash must not leave the choice without its epoch.
        return is_new

    def _note_rival(self, rival: RivalEpoch) -> None:
        if self.honest and rival.number not in self.story.replacements:
            raise Violation("copies", f"the tellers signed two epochs with the number {rival.number}")
        self._rivals.add(rival.number)

    def _note(self, action: TellerAction, envelope: Envelope, outcome: object) -> None:
        id = envelope.operation.id
        if id not in self.council or id in self.council.without_effect:
            reason = self.council.without_effect.get(id, outcome)
            raise Violation("errors", f"an honest teller signs {action.kind} without effect: {reason}")
        if action.kind == "teller.accept":
            self._check_acceptance(action.body["ballot"])

    def _check_acceptance(self, ballot: bytes) -> None:
        """Check an acceptance that this teller is about to send. It may join a quorum,
        which counts the votes anyway.
        """
        said = self.story.said
        links = self.council.branch.links
        if not is_out_of_term(said, links, ballot):
            return
        keys, quorum = get_team(find_opening_epoch(said, links, ballot))
        accepting = {accept.author for accept in list_answers(said, "teller.accept", ballot) if self.holds(accept.id)}
        if len(accepting & keys) < quorum:
            raise Violation("terms", "an honest teller helps to start a ballot of earlier tellers")


@dataclass(kw_only=True)
class EarlierNode(StoryNode):
    """A node whose teller runs an earlier release, on that release's own copy of the council.

    Members and laws still use `council`, which gets the same operations in the same order.
    """

    program: Program
    _earlier_council: Any = None

    def list_digests(self) -> list[bytes]:
        return [self.council.digest(), self._earlier_council.digest()]

    def start(self) -> None:
        founding, *others = (self._convert(envelope) for envelope, _ in self.log)
        self._earlier_council = self.program.Council.found(founding, verified=True, choices=self.choices)
        for envelope in others:
            self._earlier_council.insert(envelope, verified=True)
        super().start()

    def start_teller(self) -> None:
        tasks = import_module(f"{self.program.package}.council.teller_tasks.next_action").TellerTasks
        self.teller = tasks(self._earlier_council, self.seed, self, None, self.keys, has_synced=self._reaches)

    def _keep(self, envelope: Envelope) -> None:
        super()._keep(envelope)
        self._earlier_council.insert(self._convert(envelope), verified=True)

    def _convert(self, envelope: Envelope) -> Any:
        return self.program.decode_envelope(envelope.encode())

    def _check_acceptance(self, ballot: bytes) -> None:
        """Allow every acceptance, since earlier releases are known to join ballots of earlier tellers."""
