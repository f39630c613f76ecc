"""Run one simulated count of votes: events in the order of their times, all drawn from one seed."""

import heapq
from random import Random
from typing import Any, Final

from folkmoot_protocol.council.operations.members import revocation_message
from folkmoot_protocol.keys import REVOCATION_DOMAIN, sign
from folkmoot_protocol.log.operation import Envelope
from folkmoot_protocol.tellers.votes_hidden_until_close import compute_commitment, seal_boxes
from tests.support.councils.secret_ballots import encrypt_vote

from .council import HOUR, MINUTE, SECOND, CouncilSetup, salt
from .fault_plan import DEADLINE, FaultPlan
from .lying_teller import LyingTeller
from .node import Node

__all__ = ["LAST", "Simulation"]

LAST: Final = 30 * 24 * HOUR
"""The latest time at which a simulated count ends, in ms after its beginning."""
OPENED: Final = 2 * SECOND
MEETINGS: Final = 2_000
"""After this many rounds in which nodes exchanged operations, it is a fault if they still differ."""
SEALING: Final = 8
"""The largest number of tellers whose keys a secret ballot lists."""
CALM: Final = MINUTE
"""How long all messages arrive at the beginning of a simulation, in ms, so that tellers agree to count most ballots."""


class Simulation:
    """A simulated council with its nodes, whose events and faults follow a plan. It counts votes."""

    def __init__(self, setting: CouncilSetup, plan: FaultPlan, chance: Random) -> None:
        self.setting, self.plan, self.chance = setting, plan, chance
        self.time = setting.begins
        self.said: dict[bytes, Envelope] = {}
        """All operations ever written, even those that no one else received."""
        self.written: list[tuple[int, str, str]] = []
        """(time, name of the node, kind) of each operation written by honest tellers."""
        self.lost: set[bytes] = set()
        """Operations that were only on a disk that no longer exists."""
        self.ballots: list[bytes] = []
        self.still = False
        """Whether no events are left."""
        self._meetings = 0
        self._events: list[tuple[int, int, str, Any]] = []
        self._count = 0
        self._pulled: dict[tuple[str, str], tuple[int, int]] = {}
        self._stirred: dict[str, int] = {}
        self._casts: dict[tuple[int, int], tuple[bytes, int]] = {}
        self.choices: dict[bytes, str] = {}
        """Cast -> the choice in it, even if no one can read it."""
        self.nodes: dict[str, Node] = {}
        self.liars: dict[str, LyingTeller] = {}
        for teller in setting.tellers:
            self._place(teller.name, teller.seed)
        self.hall = self._place("hall", None)
        for name, lie in plan.liars.items():
            self._corrupt(name, lie)
        self.all = list(self.nodes.values())
        self._schedule()

    def _place(self, name: str, seed: bytes | None, of: str = "") -> Node:
        skew = self.plan.skews.get(of or name, 0)
        node = Node(self.setting, name, seed, lambda: self.time, skew, (of or name) in self.plan.astray)
        self.nodes[name] = node
        return node

    def _corrupt(self, name: str, lie: str) -> None:
        node = self.nodes[name]
        node.honest = False
        if lie == "twins":
            half = self.plan.halves[name]
            other = self._place(f"{name}'", node.seed, name)
            other.honest = False
            node.audience = half
            other.audience = frozenset(self.nodes) - half
        self.liars[name] = LyingTeller(node, lie, self)

    # --- scheduling ---------------------------------------------------------------------------------

    def at(self, time: int, event: str, argument: Any) -> None:
        """Schedule an event.

        time: when it happens, in ms.
        event: the suffix of the method `_on_...` that handles it.
        argument: what is passed to that method.
        """
        self._count += 1
        heapq.heappush(self._events, (time, self._count, event, argument))

    def _schedule(self) -> None:
        begin, plan = self.time, self.plan
        for ballot in range(plan.ballots):
            self.at(begin + SECOND, "open", ballot)
        for when, member, ballot, copies in plan.voters:
            self.at(begin + when, "cast", (member, ballot, copies))
        if plan.motion:
            self.at(begin + 2 * MINUTE, "motion", None)
        if plan.revocation:
            self.at(begin + self.chance.randint(MINUTE, DEADLINE), "revoke", None)
        for outage in plan.outages:
            self.at(begin + outage.begin, "away", outage)
            if outage.end is not None:
                self.at(begin + outage.end, "back", outage.node)
        self.at(begin + OPENED + 20 * SECOND, "meet", None)

    def run(self) -> None:
        """Handle events until everything is decided, no events are left, or `LAST` is reached."""
        begin = self.time
        while self._events:
            self.time, _, event, argument = heapq.heappop(self._events)
            if self.time > begin + LAST:
                return
            getattr(self, f"_on_{event}")(argument)
            if event == "meet" and (self.over() or self._meetings > MEETINGS):
                return
        self.still = True

    def over(self) -> bool:
        """Return whether all ballots are decided, and every honest node that is running knows that."""
        if self.time < self.setting.begins + self.plan.calm:
            return False
        present = [node for node in self.all if node.honest and node.up]
        return all(ballot in node.council.head.decided for ballot in self.ballots for node in present) and all(
            node.council.compose() is None for node in present
        )

    def tellers(self) -> list[Node]:
        """Return the nodes of honest tellers."""
        return [node for node in self.all if node.honest and node.seed is not None]

    # --- members ------------------------------------------------------------------------------------

    def _member(self, member: int, kind: str, body: dict[str, Any], needs: tuple[bytes, ...], *more: Any) -> bytes:
        person = self.setting.members[member]
        device = more[1] if len(more) > 1 else 0
        envelope = self.hall.draft(person.device_seed(device), kind, body, needs, more[0] if more else ())
        self.hall.hear(envelope)
        self.publish(self.hall, envelope)
        return envelope.operation.id

    def _on_open(self, ballot: int) -> None:
        proposal = self.setting.proposal
        body: dict[str, Any] = {
            "epoch": self.hall.council.head.digest,
            "question": {"rule": "majority-simple/1"},
            "title": 0,
            "deadline": self.setting.begins + DEADLINE + ballot * 7 * SECOND,
        }
        keys: list[bytes] = []
        if self.setting.keys:
            keys = self.hall.council.ballot_box.keys.to_name([teller.key for teller in self.setting.tellers])[:SEALING]
            body["secret"] = keys
        elif self.plan.hidden:
            body["hidden"] = True
        if ballot == 0:
            body |= {"proposal": proposal, "pins": [proposal]}
            body["effect"] = {"kind": "adopt", "proposal": proposal, "version": proposal}
        person = self.setting.members[0]
        envelope = self.hall.draft(person.device_seed(), "ballot.open", body, (proposal, *keys), text="A stove?")
        self.hall.hear(envelope)
        assert envelope.operation.id not in self.hall.council.without_effect
        self.ballots.append(envelope.operation.id)
        self.publish(self.hall, envelope)

    def _on_cast(self, event: tuple[int, int, int]) -> None:
        member, index, copies = event
        ballot = self.ballots[index]
        earlier = self._casts.get((member, index))
        revision = 0 if earlier is None else earlier[1] + 1
        casts = []
        for copy in range(copies):
            choice = self.chance.choice(("yes", "yes", "no", "abstain"))
            body: dict[str, Any] = {"ballot": ballot, "revision": revision}
            needs: tuple[bytes, ...] = (ballot,)
            if earlier is not None:
                body["replaces"] = earlier[0]
                needs = (ballot, earlier[0])
            parts: tuple[bytes, ...] = ()
            if self.setting.keys:
                voted = self.hall.council.ballot_box.ballots[ballot]
                voter = self.hall.council.head.persons()[self.setting.members[member].key]
                body["sealed"] = 0
                parts = (encrypt_vote(voted, voter, choice, self.chance.randrange),)
            elif self.plan.hidden:
                secret = salt(ballot, member, revision, copy)
                body |= {"commitment": compute_commitment(secret, choice), "boxes": 0}
                parts = (seal_boxes(tuple(teller.key for teller in self.setting.tellers), secret, choice),)
            else:
                body["choice"] = choice
            device = copy if member == 0 else 0
            casts.append(self._member(member, "ballot.cast", body, needs, parts, device))
            self.choices[casts[-1]] = choice
        self._casts[member, index] = (casts[0], revision)

    def _on_motion(self, _: None) -> None:
        """Let the members adopt a text, so that the tellers have to agree on the council's next state during a vote."""
        proposal = self.setting.proposal
        effect = {"kind": "adopt", "proposal": proposal, "version": proposal}
        motion = self._member(1, "motion.move", {"effect": effect}, (proposal,))
        for member in (2, 3):
            self._member(member, "motion.assent", {"motion": motion}, (motion,))

    def _on_revoke(self, _: None) -> None:
        """Revoke Ada's second device, which she has lost, from her first one."""
        ada, council = self.setting.members[0], self.setting.council
        grant = sign(ada.seed, REVOCATION_DOMAIN, revocation_message(council, council, ada.device(1)))
        self._member(0, "device.revoke", {"membership": council, "device": ada.device(1), "grant": grant}, ())

    # --- nodes --------------------------------------------------------------------------------------

    def _on_away(self, outage: Any) -> None:
        node = self.nodes[outage.node]
        if node.up and outage.how == "asleep":
            node.up = False
        elif node.up:
            node.crash(self.chance)
            if outage.how == "restored":
                self._restore(node)

    def _restore(self, node: Node) -> None:
        """Restore an old copy of a node's disk.

        Operations that no other node has are lost, even if they are being sent.
        """
        own_lost = node.restore(self.chance)
        for operation in own_lost:
            if not any(other.holds(operation) for other in self.all if other is not node):
                del self.said[operation]
                node.closes.pop(operation, None)
                self.lost.add(operation)

    def _on_back(self, name: str) -> None:
        node = self.nodes[name]
        if node.up or any(
            outage.node == name and outage.end is None and self.time >= self.setting.begins + outage.begin
            for outage in self.plan.outages
        ):
            return
        if node.lives:
            node.start()
        node.up = True
        self.stir(node)

    def stir(self, node: Node, at: int | None = None) -> None:
        """Let a simulated node check whether its teller has anything to do.
        at: when, in ms; by default, in a moment.
        """
        when = self.time + self.chance.randint(0, 200) if at is None else at
        planned = self._stirred.get(node.name)
        if planned is None or when < planned or planned <= self.time:
            self._stirred[node.name] = when
            self.at(when, "act", (node, node.lives))

    def _on_act(self, event: tuple[Node, int]) -> None:
        node, life = event
        if not node.up or node.lives != life:
            return
        liar = self.liars.get(node.name.rstrip("'"))
        if liar is not None and not liar.follows:
            liar.act()
            return
        while (action := node.next_deed()) is not None:
            if liar is not None:
                action = liar.twist(node, action)
            envelope = node.say(action)
            if node.honest:
                self.written.append((self.time, node.name, action.kind))
            if node.honest and self.time < self.setting.begins + self.plan.calm and self._falls():
                self.said[envelope.operation.id] = envelope
                node.crash(self.chance)
                self.at(self.time + self.chance.randint(1, 300) * SECOND, "back", node.name)
                return
            self.publish(node, envelope)
        wake = None if node.teller is None else node.teller.wake
        if wake is not None:
            self.stir(node, max(wake - node.skew, self.time + 1))

    def _falls(self) -> bool:
        return self.chance.random() < self.plan.crashes

    # --- the network --------------------------------------------------------------------------------

    def linked(self, a: str, b: str) -> bool:
        """Return whether two nodes can reach each other now."""
        a, b, now = a.rstrip("'"), b.rstrip("'"), self.time - self.setting.begins
        return all((a in cut.side) == (b in cut.side) for cut in self.plan.cuts if cut.begin <= now < cut.end)

    def publish(self, source: Node, envelope: Envelope, audience: frozenset[str] | None = None) -> None:
        """Send an operation to all nodes that can be reached, or only to those in `audience`."""
        self.said[envelope.operation.id] = envelope
        audience = source.audience if audience is None else audience
        calm = self.time < self.setting.begins + CALM
        for node in self.all:
            if node is source or (audience is not None and node.name not in audience):
                continue
            if calm or (self.chance.random() >= self.plan.loss and self.linked(source.name, node.name)):
                delay = self.chance.expovariate(1 / (500 if calm else self.plan.delay))
                if not calm and self.chance.random() < self.plan.late:
                    delay = self.chance.uniform(10 * SECOND, 5 * MINUTE)
                self.at(self.time + int(delay), "hear", (node, envelope))

    def _on_hear(self, event: tuple[Node, Envelope]) -> None:
        node, envelope = event
        if node.up and envelope.operation.id not in self.lost and node.hear(envelope):
            self.stir(node)

    def _on_meet(self, _: None) -> None:
        """Let every node that is running exchange operations with another one, and schedule the next time."""
        present = [node for node in self.all if node.up]
        for node in present:
            peers = [peer for peer in present if peer is not node and self.linked(node.name, peer.name)]
            if peers:
                peer = self.chance.choice(peers)
                self._sync(node, peer)
        calm = self.time >= self.setting.begins + self.plan.calm
        pending = self._events[0][0] if self._events else None
        if calm and self._settled(present):
            if pending is not None:
                self.at(max(pending, self.time) + self.plan.meeting, "meet", None)
        else:
            self._meetings += calm
            self.at(self.time + self.plan.meeting, "meet", None)

    def _settled(self, present: list[Node]) -> bool:
        """Return whether all honest nodes among these have received the same operations."""
        honest = [node for node in present if node.honest]
        return all(node.receipts.keys() == honest[0].receipts.keys() for node in honest)

    def _sync(self, a: Node, b: Node) -> None:
        for sender, receiver in ((a, b), (b, a)):
            if sender.audience is not None and receiver.name not in sender.audience:
                continue
            life, done = self._pulled.get((sender.name, receiver.name), (-1, 0))
            if life != sender.lives + receiver.lives:
                done = 0
            inserted = [receiver.hear(e) for e, _ in sender.log[done:] if e.operation.id not in receiver.receipts]
            self._pulled[sender.name, receiver.name] = (sender.lives + receiver.lives, len(sender.log))
            if receiver.seed is not None and sender.seed is not None:
                receiver.contacts[sender.name] = receiver.clock
            recovered = receiver.listen(sender.name)
            if any(inserted) or recovered:
                self.stir(receiver)

    def gather(self) -> None:
        """Start every honest node, and deliver all operations to each of them in another order."""
        everything = list(self.said.values())
        for node in self.all:
            if not node.honest:
                continue
            if not node.up:
                node.start()
            self.chance.shuffle(everything)
            for envelope in everything:
                if envelope.operation.id not in node.receipts:
                    node.hear(envelope)
