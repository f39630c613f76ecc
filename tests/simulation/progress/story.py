"""Run the computers of one story: their tellers, the network between them, and the events of its script."""

import heapq
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from random import Random
from typing import Final

from folkmoot_protocol.council.teller_tasks.base import TellerAction
from folkmoot_protocol.log.operation import Envelope
from tests.simulation.count.council import SECOND, CouncilSetup
from tests.simulation.count.run import Simulation
from tests.support.councils.council_replicas import Program
from tests.support.councils.secret_ballots import MemoryKeys
from tests.support.councils.small_councils import Person, Teller

from .events import Events
from .script import TWO_FACED, Script
from .story_node import EarlierNode, StoryNode
from .teller_changes import Replacement
from .two_faced_teller import TwoFacedTeller
from .violation import Violation

__all__ = ["DiaryEntry", "Story"]

_MAX_IN_A_ROW: Final = 100
"""How many operations a teller may sign without a pause."""
_MAX_EVENTS: Final = 100_000
_CALM_REACTION: Final = 200
_CALM_DELAY: Final = 100


@dataclass(frozen=True)
class DiaryEntry:
    """An event of the script, or a signed operation. time: ms after the beginning. node: where it happened."""

    time: int
    node: str
    what: str | Envelope


class Story(Simulation):
    """A simulation with a phase of faults, which follows a script, and a calm phase after it.

    choose_program: given a teller's name, returns the earlier release that it runs, or None for the current one.
    """

    def __init__(
        self, setting: CouncilSetup, script: Script, chance: Random, choose_program: Callable[[str], Program | None]
    ) -> None:
        self.script = script
        self.is_calm = False
        self.replacements: dict[int, Replacement] = {}
        """The epochs in which the members replace the tellers by signatures, by their numbers."""
        self.faulty = set(script.plan.liars)
        """The names of the tellers that lie, have gone, or have lost keys or operations."""
        self.restored: set[str] = set()
        """The names of the tellers that were restored from an old copy of their disk."""
        self.false_acceptances: set[bytes] = set()
        """The operations with which tellers that are otherwise honest have accepted a ballot after their term."""
        self.diary: list[DiaryEntry] = []
        self.tally: Counter[str] = Counter()
        """How often each notable thing has happened. It shows whether stories reach what they are meant to."""
        self._choose_program = choose_program
        self._two_faced: dict[str, TwoFacedTeller] = {}
        self._handled = 0
        super().__init__(setting, script.plan, chance)
        self.events = Events(self)

    def _place(self, name: str, seed: bytes | None, of: str = "") -> StoryNode:
        arguments = (self.setting, name, seed, lambda: self.time, self.plan.skews.get(of or name, 0))
        keys = MemoryKeys(Random(f"{name} {self.chance.random()}").randrange)
        is_honest_teller = seed is not None and (of or name) not in self.plan.liars
        program = self._choose_program(name) if is_honest_teller else None
        if program is None:
            self.nodes[name] = StoryNode(*arguments, keys=keys, story=self)
        else:
            self.nodes[name] = EarlierNode(*arguments, keys=keys, story=self, program=program)
        return self.nodes[name]

    def _corrupt(self, name: str, lie: str) -> None:
        if lie == TWO_FACED:
            self.nodes[name].honest = False
            self._two_faced[name] = TwoFacedTeller(self.nodes[name], self.script.steps, self.chance)
        else:
            super()._corrupt(name, lie)

    def _schedule(self) -> None:
        for time, event in self.script.timed:
            self.at(self.time + time, "event", event)
        for outage in self.plan.outages:
            self.at(self.time + outage.begin, "away", outage)
            self.at(self.time + outage.end, "back", outage.node)
        self.at(self.time + self.plan.meeting, "meet", None)

    # --- the two phases -----------------------------------------------------------------------------

    def run_for(self, duration: int) -> None:
        """Handle the events of the next `duration` ms. The clock stops at the last of them."""
        end = self.time + duration
        while self._events and self._events[0][0] <= end:
            self.time, _, event, argument = heapq.heappop(self._events)
            self._handled += 1
            if self._handled > _MAX_EVENTS:
                raise Violation("silence", "the tellers never come to rest")
            getattr(self, f"_on_{event}")(argument)

    def end_faults(self) -> None:
        """Silence the liars, switch everyone else on, and give each all operations in its own order."""
        self.time = self.setting.begins + self.script.length
        self.is_calm = True
        self.plan.loss = 0
        self.plan.delay = _CALM_DELAY
        for node in self.all:
            if node.honest and not node.up and node.lives:
                self.restart(node)
            node.up = node.honest
        for node in self.list_honest_nodes():
            self._deliver_everything(node)
            for peer in self.list_honest_nodes():
                node.listen(peer.name)
            self.stir(node)

    def _deliver_everything(self, node: StoryNode) -> None:
        everything = list(self.said.values())
        self.chance.shuffle(everything)
        lives = None
        while lives != node.lives:  # A choice among rival epochs restarts the node.
            lives = node.lives
            for envelope in everything:
                if envelope.operation.id not in node.council:
                    node.hear(envelope)

    # --- computers ----------------------------------------------------------------------------------

    def list_honest_nodes(self) -> list[StoryNode]:
        """Return the hall, and the nodes of honest tellers that have not gone for good."""
        return [node for node in self.all if node.honest]

    def add_teller(self, name: str, source: StoryNode) -> None:
        """Set up a computer that is to become a teller, with the log of the node `source`."""
        node = self._place(name, Teller(name).seed)
        self.all.append(node)
        self._sync(source, node)

    def restart(self, node: StoryNode) -> None:
        """Stop a node normally, and start it from its disk."""
        node.lives += 1
        node.start()
        self._stirred.pop(node.name, None)
        self.stir(node)

    def crash(self, node: StoryNode) -> None:
        """Let a node crash, and start again within about five minutes."""
        node.crash(self.chance)
        self.at(self.time + int(10 ** self.chance.uniform(2, 5.5)), "back", node.name)

    def restore(self, node: StoryNode) -> None:
        """Let a node crash, and start again from an old copy of its disk."""
        self.restored.add(node.name)
        self.crash(node)
        self._restore(node)
        node.choices.clear()

    def linked(self, a: str, b: str) -> bool:
        return self.is_calm or super().linked(a, b)

    def stir(self, node: StoryNode, at: int | None = None) -> None:
        if at is None:
            at = self.time + self.chance.randint(0, _CALM_REACTION if self.is_calm else self.script.reaction)
        super().stir(node, at)

    def publish(self, source: StoryNode, envelope: Envelope, audience: frozenset[str] | None = None) -> None:
        self.diary.append(DiaryEntry(self.time - self.setting.begins, source.name, envelope))
        for trigger in self.script.triggers:
            if trigger.kind == envelope.operation.kind:
                trigger.remaining -= 1
                if trigger.remaining == 0:
                    self.at(self.time + int(10 ** self.chance.uniform(0, 3)), "event", trigger.event)
        super().publish(source, envelope, audience)

    def _on_back(self, name: str) -> None:
        if not self.is_calm and self.nodes[name].teller is not None:
            self._stirred.pop(name, None)
            super()._on_back(name)

    def _on_meet(self, _: None) -> None:
        if self.is_calm:
            return
        present = [node for node in self.all if node.up]
        for node in present:
            peers = [peer for peer in present if peer is not node and self.linked(node.name, peer.name)]
            if peers:
                self._sync(node, self.chance.choice(peers))
        self.at(self.time + self.plan.meeting, "meet", None)

    # --- members ------------------------------------------------------------------------------------

    def _on_event(self, event: str) -> None:
        if not self.is_calm:
            node = self._choose_node()
            self.diary.append(DiaryEntry(self.time - self.setting.begins, node.name, event))
            getattr(self.events, event)(node)

    def _on_vote(self, vote: tuple[Person, bytes]) -> None:
        self.events.members.vote(self._choose_node(), *vote)

    def _choose_node(self) -> StoryNode:
        return self.chance.choice([self.hall, *(node for node in self.list_honest_nodes() if node.up)])

    # --- tellers ------------------------------------------------------------------------------------

    def _on_act(self, event: tuple[StoryNode, int]) -> None:
        node, life = event
        if not node.up or node.lives != life:
            return
        if node.honest:
            self._work(node)
        else:
            try:
                self._lie(node)
            except (AssertionError, AttributeError, LookupError):  # A liar's own lies may confuse it.
                self.tally["liars that crashed"] += 1
                node.up = False
        if node.up and node.teller is not None and node.teller.wake is not None:
            self.stir(node, max(node.teller.wake - node.skew, self.time + 1))

    def _work(self, node: StoryNode) -> None:
        for _ in range(_MAX_IN_A_ROW):
            action = node.next_deed()
            if action is None:
                return
            self.written.append((self.time, node.name, action.kind))
            self.publish(node, node.say(action))
            if not self.is_calm and self._falls():
                self.crash(node)
                return
        raise Violation("silence", f"an honest teller signs {action.kind} without end")

    def _lie(self, node: StoryNode) -> None:
        liar = self.liars.get(node.name.rstrip("'"))
        if liar is not None and not liar.follows:
            liar.act()
            return
        for _ in range(_MAX_IN_A_ROW):
            if liar is None:
                versions = self._two_faced[node.name].list_versions()
            else:
                action = node.next_deed()
                versions = [] if action is None else [liar.twist(node, action)]
            if not versions:
                return
            self._publish_versions(node, versions)
        node.up = False

    def _publish_versions(self, node: StoryNode, versions: list[TellerAction]) -> None:
        """Sign a liar's versions of one operation. If there are several, each node gets them in its own order."""
        envelopes = []
        for action in versions:
            deps = action.needs if action.alone else None
            envelopes.append(node.draft(node.seed, action.kind, action.body, action.needs, action.parts, deps))
            node.skew += 1  # Equal versions get different ids.
        for envelope in envelopes:
            node.hear(envelope)
            if len(envelopes) == 1:
                self.publish(node, envelope)
                continue
            self.publish(node, envelope, frozenset())
            for peer in self.all:
                self.at(self.time + self.chance.randint(0, SECOND), "hear", (peer, envelope))
