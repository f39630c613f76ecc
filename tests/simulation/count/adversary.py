"""Simulate the tellers of one ballot against an adversary that controls everything except their keys.

It delivers messages when and to whom it likes, changes clocks, makes honest tellers crash and restart, and signs for f
of the tellers, but not for the others. A count need not end here. The question is whether it can have two different
results.
"""

from collections.abc import Iterable
from hashlib import sha256
from random import Random
from typing import Any, Final

from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.close_attempt import CloseAttempt
from folkmoot_protocol.council.voting.decision_record import decision_message
from folkmoot_protocol.keys import DECISION_DOMAIN, sign
from folkmoot_protocol.log.operation import Envelope
from folkmoot_protocol.tellers.agreement import NIL_VALUE, order_proposers
from folkmoot_protocol.tellers.ballot_close import compute_close_value

from .council import SECOND, CouncilSetup, pack_casts
from .invariants import decided_values
from .node import Node

__all__ = ["AdversarialBallot"]

STEPS: Final = 400
VOTING: Final = 60 * SECOND


class AdversarialBallot:
    """One ballot whose tellers face an adversary that controls the network.

    crashes: whether the adversary can make honest tellers crash.
    """

    def __init__(self, setting: CouncilSetup, chance: Random, *, crashes: bool = False) -> None:
        self.setting, self.chance, self.crashes = setting, chance, crashes
        self.clocks = dict.fromkeys([teller.name for teller in setting.tellers] + ["all"], setting.begins)
        self.pool = self._create_node("all", None)
        self.envelopes: dict[bytes, Envelope] = {e.operation.id: e for e in setting.said}
        opening = self._draft_opening()
        self.id = opening.operation.id
        # The adversary chooses which tellers it controls. It usually starts with the second one to propose.
        order, first = order_proposers(sha256(self.id + bytes(8)).digest(), [teller.key for teller in setting.tellers])
        turn = chance.choice((0, 1, 1, 1))
        liar_keys = {order[(first + turn + offset) % len(order)] for offset in range(setting.profile.f)}
        nodes = [self._create_node(teller.name, teller.seed) for teller in setting.tellers]
        self.liars = [node for node in nodes if node.key in liar_keys]
        self.honest = [node for node in nodes if node.key not in liar_keys]
        self.told: set[tuple[Any, ...]] = set()
        self.fresh: list[bytes] = []
        """Operations written since the tellers closed the ballot, which the adversary delivers as it likes."""
        self.side: list[Node] = []
        """The honest nodes on one side of the network partition. All other nodes are on the other side."""
        self._move_partition()
        self._broadcast(opening)
        self._prepare()

    def _create_node(self, name: str, seed: bytes | None) -> Node:
        return Node(self.setting, name, seed, lambda: self.clocks[name])

    # --- setting up a ballot ------------------------------------------------------------------------

    def _draft_opening(self) -> Envelope:
        body = {
            "epoch": self.pool.council.head.digest,
            "question": {"rule": "majority-simple/1"},
            "title": 0,
            "deadline": self.setting.begins + VOTING,
        }
        ada = self.setting.members[0].device_seed()
        return self.pool.draft(ada, "ballot.open", body, text=str(self.chance.random()))

    def _prepare(self) -> None:
        deadline = self.setting.begins + VOTING
        for node in (*self.honest, *self.liars):
            action = node.next_deed()
            assert action is not None
            self._broadcast(node.say(action))
        casts = []
        body: dict[str, Any]
        for member, choice in ((0, "yes"), (1, "no")):
            seed = self.setting.members[member].device_seed()
            body = {"ballot": self.id, "revision": 0, "choice": choice}
            cast = self.pool.draft(seed, "ballot.cast", body, (self.id,))
            self._broadcast(cast)
            casts.append(cast.operation.id)
        for name in self.clocks:
            self.clocks[name] = deadline
        for node in (*self.honest, *self.liars):
            node.contacts = dict.fromkeys(self.clocks, deadline)
            action = node.next_deed()
            assert action is not None
            assert action.kind == "teller.close"
            self._broadcast(node.say(action))
            if node in self.liars:
                assert node.seed is not None
                other = node.draft(
                    node.seed, action.kind, action.body, action.needs, (pack_casts(node.council.charter, [min(casts)]),)
                )
                self._write(other)

    def _broadcast(self, envelope: Envelope) -> None:
        """Deliver an operation to all simulated nodes at once."""
        self.envelopes[envelope.operation.id] = envelope
        for node in (*self.honest, *self.liars, self.pool):
            node.hear(envelope)

    def _write(self, envelope: Envelope, audience: Iterable[Node] = ()) -> None:
        """Record an operation, and deliver it to the nodes in `audience`.

        The adversary can deliver it to others later.
        """
        self.envelopes[envelope.operation.id] = envelope
        self.fresh.append(envelope.operation.id)
        self.pool.hear(envelope)
        for node in audience:
            self.tell(node, envelope.operation.id)

    def _pick_nearby_nodes(self, node: Node) -> list[Node]:
        """Return random honest nodes: most of those on `node`'s side of the partition, and few of the others."""
        here = node in self.side
        return [
            other for other in self.honest if self.chance.random() < (0.8 if (other in self.side) is here else 0.05)
        ]

    def tell(self, node: Node, operation: bytes) -> None:
        """Deliver an operation, and everything that it builds on, to a node."""
        todo = [operation]
        while todo:
            missing = [dep for dep in self.envelopes[todo[-1]].operation.deps if dep not in node.receipts]
            if missing:
                todo += missing
            else:
                node.hear(self.envelopes[todo.pop()])

    # --- the game -----------------------------------------------------------------------------------

    @property
    def ballot(self) -> Ballot:
        """The ballot as a simulated node that receives every operation sees it."""
        return self.pool.council.ballot_box.ballots[self.id]

    def play(self) -> None:
        """Let the adversary make `STEPS` random moves."""
        moves = (
            [self._move_partition]
            + [self._move_deliver] * 2
            + [self._move_act] * 8
            + [self._move_wait] * 4
            + [self._move_lie] * 6
        )
        if self.crashes:
            moves += [self._move_crash] * 2
        for _ in range(STEPS):
            self.chance.choice(moves)()
        self._complete_quorums()

    def _move_partition(self) -> None:
        """Divide the simulated network in another way."""
        self.side = self.chance.sample(self.honest, self.setting.profile.q - self.setting.profile.f)

    def _move_deliver(self) -> None:
        if self.fresh:
            node = self.chance.choice(self.honest)
            unseen = [id for id in self.fresh[-24:] if id not in node.receipts]
            if unseen:
                self.tell(node, self.chance.choice(unseen))

    def _move_act(self) -> None:
        node = self.chance.choice(self.honest)
        action = node.next_deed()
        if action is not None and action.kind in ("teller.propose", "teller.prevote", "teller.precommit"):
            self._write(node.say(action), self._pick_nearby_nodes(node))

    def _move_wait(self) -> None:
        node = self.chance.choice(self.honest)
        if node.next_deed() is None and node.teller is not None and node.teller.wake is not None:
            self.clocks[node.name] = max(self.clocks[node.name], node.teller.wake)

    def _move_crash(self) -> None:
        node = self.chance.choice(self.honest)
        node.flushed = len(node.log)
        node.crash(self.chance)
        node.start()

    def _move_lie(self) -> None:
        """Sign a valid message as a lying teller, which an honest teller might not have signed."""
        if not self.liars:
            return
        ballot, instance = self.ballot, self.ballot.instances[0]
        agreement = instance.agreement
        liar = self.chance.choice(self.liars)
        last_round = max((message.round for message in agreement.valid.values()), default=0)
        round = self.chance.choice((max(0, last_round - 1), last_round, last_round, last_round + 1))
        before = agreement.quorum(agreement.precommits, round - 1) if round else ()
        if round and len(before) < ballot.profile.q:
            return
        assert liar.seed is not None
        body: dict[str, Any] = {"of": self.id, "instance": 0, "round": round}
        needs: tuple[bytes, ...]
        if agreement.proposer(round) == liar.key and self.chance.random() < 0.5:
            body["valid_round"], body["closes"], needs = self._value(instance, round)
            kind = "teller.propose"
        else:
            kind = self.chance.choice(("teller.prevote", "teller.precommit"))
            value = self.chance.choice([*sorted(agreement.proposals.get(round, {})), NIL_VALUE])
            body["value"], needs = value, (min(instance.closes),)
            if kind == "teller.prevote" and value != NIL_VALUE:
                needs += (
                    self.chance.choice(sorted(i for ids in agreement.proposals[round][value].values() for i in ids)),
                )
            elif value != NIL_VALUE:
                # Liars precommit to a value only at the end, when it is too late for others to learn of it.
                return
        key = (liar.name, kind, round, body.get("value"), *body.get("closes", ()))
        if key not in self.told:
            self.told.add(key)
            references = tuple(dict.fromkeys((*needs, *before)))
            self._write(
                self.pool.draft(liar.seed, kind, body, references, deps=references), self._select_audience(kind, body)
            )

    def _complete_quorums(self) -> None:
        """Let the lying tellers precommit to every value that reaches a quorum with them, which nothing can prevent."""
        agreement, liars = self.ballot.instances[0].agreement, {node.key for node in self.liars}
        for round, votes in sorted(agreement.precommits.items()):
            for value, voters in sorted(votes.items()):
                if value != NIL_VALUE and len(voters.keys() | liars) >= agreement.context.q:
                    for node in self.liars:
                        self._precommit(node, round, value)

    def _precommit(self, liar: Node, round: int, value: bytes) -> None:
        """Let a lying teller sign a precommit for a value that a quorum has prevoted, without sending it."""
        ballot, instance = self.ballot, self.ballot.instances[0]
        agreement = instance.agreement
        assert liar.seed is not None
        signature = sign(liar.seed, DECISION_DOMAIN, decision_message(ballot.record(instance, value), round))
        body = {"of": self.id, "instance": 0, "round": round, "value": value, "signature": signature}
        before = agreement.quorum(agreement.precommits, round - 1) if round else ()
        references = {min(instance.closes), *agreement.quorum(agreement.prevotes, round, value), *before}
        self._write(self.pool.draft(liar.seed, "teller.precommit", body, sorted(references), deps=sorted(references)))

    def _select_audience(self, kind: str, body: dict[str, Any]) -> list[Node]:
        """Return the honest nodes to which a lying teller sends a message.

        A prevote for a value only goes to one side of the partition.
        """
        if kind == "teller.prevote" and body["value"] != NIL_VALUE:
            return [node for node in self.honest if node in self.side]
        return self.honest

    def _value(self, instance: CloseAttempt, round: int) -> tuple[int, list[bytes], tuple[bytes, ...]]:
        agreement = instance.agreement
        polkas = [
            (r, value)
            for r, votes in sorted(agreement.prevotes.items())
            for value, voters in sorted(votes.items())
            if r < round and value != NIL_VALUE and len(voters) >= agreement.context.q
        ]
        if polkas and self.chance.random() < 0.2:
            valid_round, value = self.chance.choice(polkas)
            closes = list(instance.values[value])
            return valid_round, closes, (*closes, *agreement.quorum(agreement.prevotes, valid_round, value))
        by_teller: dict[bytes, list[bytes]] = {}
        for id, close in sorted(instance.closes.items()):
            by_teller.setdefault(close.teller, []).append(id)
        known, closes = {value for _, value in polkas}, [b""]
        for _ in range(3):
            if closes == [b""] or compute_close_value(closes) in known:
                closes = sorted(self.chance.choice(ids) for ids in by_teller.values())
        return -1, closes, tuple(closes)

    # --- the result ---------------------------------------------------------------------------------

    def winners(self) -> set[bytes]:
        """Return the values decided by a quorum of precommits in one round, or according to an honest teller.

        If there are two, the protocol has failed.
        """
        values = decided_values(self.ballot.instances[0].agreement)
        for node in self.honest:
            decided = node.council.ballot_box.ballots[self.id].instances[0].agreement.decided
            if decided is not None:
                values.add(decided[1])
        return values
