"""Simulate lying tellers. Many of their operations are correctly signed and valid in form,
but none of them is honest.
"""

from __future__ import annotations

from random import Random
from typing import TYPE_CHECKING, Any

from folkmoot_protocol.council.epoch.signatures import sign_epoch
from folkmoot_protocol.council.teller_tasks.ballots import BallotTasks
from folkmoot_protocol.council.teller_tasks.base import TellerAction
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.close_attempt import CloseAttempt
from folkmoot_protocol.council.voting.decision_record import decision_message
from folkmoot_protocol.keys import DECISION_DOMAIN, sign
from folkmoot_protocol.tellers.agreement import NIL_VALUE, Agreement
from folkmoot_protocol.tellers.ballot_close import compute_close_value
from folkmoot_protocol.tellers.deferred_work import DeferredWork

from .council import pack_casts
from .node import Node

if TYPE_CHECKING:
    from .run import Simulation

__all__ = ["LyingTeller"]

_MAX_MESSAGES = 120
"""The largest number of false messages that one lying teller sends."""


class LyingTeller:
    """A simulated teller that lies.

    `lie` is one of:

    silent: agrees to count ballots, and sends nothing after their deadline.
    hiding: omits votes when it closes a ballot, and tellers from its proposals.
    yes: votes for every proposed value, and tells different nodes different ones.
    forking: proposes different values to different nodes, whatever it has voted for, and hides its own precommit.
    chaos: votes at random.
    invalid: breaks the rules of the protocol.
    twins: runs two copies, each of which is honest towards the nodes that it talks to.
    """

    def __init__(self, node: Node, lie: str, simulation: Simulation) -> None:
        self.node, self.lie, self.simulation = node, lie, simulation
        self.chance: Random = simulation.chance
        self.left = _MAX_MESSAGES
        self._done: set[tuple[Any, ...]] = set()

    @property
    def follows(self) -> bool:
        """Whether this liar does the tasks of an honest teller, and only changes their content."""
        return self.lie in ("hiding", "twins")

    def twist(self, node: Node, action: TellerAction) -> TellerAction:
        """Return an honest teller's action with the changes that a `hiding` liar makes to it."""
        if self.lie == "hiding" and action.kind == "teller.unseal":
            rows, proof = action.parts
            return TellerAction(action.kind, action.body, action.needs, (rows[64:128] + rows[64:], proof))
        if self.lie != "hiding" or action.kind not in ("teller.close", "teller.propose"):
            return action
        if action.kind == "teller.close":
            ballot = node.council.ballot_box.ballots[action.body["ballot"]]
            if ballot.body.hidden:
                return action
            casts = [cast for cast in sorted(ballot.casts) if self.chance.random() < 0.3]
            body = {**action.body, "attended": self.chance.random() < 0.8, "at": self._draw_time(action.body["at"])}
            return TellerAction(action.kind, body, action.needs, (pack_casts(ballot.charter, casts),))
        if action.body["valid_round"] >= 0 or "record" in action.body:
            return action
        instance = node.council.ballot_box.ballots[action.body["of"]].instances[action.body["instance"]]
        closes = sorted(action.body["closes"], key=lambda close: (len(instance.closes[close].casts), close))
        fewest = sorted(closes[: instance.agreement.context.q])
        needs = tuple(need for need in action.needs if need not in closes)
        return TellerAction(action.kind, {**action.body, "closes": fewest}, (*fewest, *needs))

    def _draw_time(self, at: int) -> int:
        return self.chance.choice((0, at, at + 3_600_000, 1 << 62))

    # --- messages that liars make up ---------------------------------------------------------------

    def act(self) -> None:
        """Send false messages about the ballots and signed states of the council that are not decided yet."""
        node = self.node
        assert node.teller is not None
        tasks = node.teller._ballots
        for ballot in list(node.council.ballot_box.running.values()):
            if self.node.key not in {teller for teller, _ in ballot.accepts.values()}:
                self._accept(ballot, tasks)
            elif node.clock >= ballot.current.deadline and self.lie != "silent":
                self._close(ballot, ballot.current, tasks)
                self._lie_about_ballot(ballot, ballot.current)
            elif node.clock < ballot.current.deadline:
                self.simulation.stir(node, ballot.current.deadline - node.skew)
        if self.lie != "silent" and node.council.head.profile != "1":
            self._lie_about_epoch()

    def _once(self, *key: Any) -> bool:
        if key in self._done:
            return False
        self._done.add(key)
        return True

    def _send(
        self, kind: str, body: dict[str, Any], needs: tuple[bytes, ...], parts: tuple[bytes, ...] = (), half: Any = None
    ) -> None:
        """Write an operation as the lying teller, and send it to some of the nodes.

        half: the names of these nodes; by default, random ones. The operation builds on the latest ones, or only on
        `needs`.
        """
        if self.left <= 0:
            return
        self.left -= 1
        node = self.node
        assert node.seed is not None
        deps = None if not needs or self.chance.random() < 0.5 else tuple(dict.fromkeys(needs))
        envelope = node.draft(node.seed, kind, body, needs, parts, deps)
        if self.lie != "chaos" or self.chance.random() < 0.5:
            node.hear(envelope)
        names = frozenset(self.simulation.nodes)
        audience = half if half is not None else self.chance.choice((names, self._draw_half(), self._draw_half()))
        self.simulation.publish(node, envelope, audience)

    def _draw_half(self) -> frozenset[str]:
        return frozenset(name for name in sorted(self.simulation.nodes) if self.chance.random() < 0.5)

    def _accept(self, ballot: Ballot, tasks: BallotTasks) -> None:
        if self._once("accept", ballot.id):
            action = tasks._answer_opening(ballot, self.node.clock)
            self._send(action.kind, action.body, action.needs, half=frozenset(self.simulation.nodes))

    def _close(self, ballot: Ballot, instance: CloseAttempt, tasks: BallotTasks) -> None:
        if not self._once("close", ballot.id, instance.number):
            return
        own_accepts = [accept for accept, (teller, _) in sorted(ballot.accepts.items()) if teller == self.node.key]
        if not ballot.accepted() or not own_accepts:
            return
        while isinstance(
            honest := tasks._close(ballot, instance, own_accepts[0], self.node.clock, is_connected=True), DeferredWork
        ):
            honest.do()
        half = self._draw_half()
        for audience in (half, frozenset(self.simulation.nodes) - half):
            body = {**honest.body, "attended": self.chance.random() < 0.7, "at": self._draw_time(honest.body["at"])}
            parts = honest.parts
            if not ballot.body.hidden:
                casts = [cast for cast in sorted(ballot.casts) if self.chance.random() < 0.6]
                parts = (pack_casts(ballot.charter, casts),)
            self._send(honest.kind, body, honest.needs, parts, audience)

    def _lie_about_ballot(self, ballot: Ballot, instance: CloseAttempt) -> None:
        of = {"of": ballot.id, "instance": instance.number}
        if self.lie == "invalid":
            self._send_invalid_message(of, instance)
            return
        closes_by_teller: dict[bytes, list[bytes]] = {}
        for id, close in sorted(instance.closes.items()):
            closes_by_teller.setdefault(close.teller, []).append(id)
        best = {teller: min(ids) for teller, ids in closes_by_teller.items()}
        agreement = instance.agreement

        def proposal(round: int) -> tuple[dict[str, Any], tuple[bytes, ...], tuple[bytes, ...]] | None:
            polka = agreement.polka
            if self.lie != "forking" and polka is not None and polka[0] < round and self.chance.random() < 0.4:
                closes = list(instance.values[polka[1]])
                prevotes = agreement.quorum(agreement.prevotes, *polka)
                return {"valid_round": polka[0], "closes": closes}, (*closes, *prevotes), ()
            if len(best) < agreement.context.q:
                return None
            minimum = len(best) if self.lie == "forking" else agreement.context.q
            tellers = self.chance.sample(sorted(best), self.chance.randint(minimum, len(best)))
            closes = sorted(self.chance.choice(closes_by_teller[teller]) for teller in tellers)
            if polka is not None and compute_close_value(closes) == polka[1]:
                closes = sorted(
                    max(closes_by_teller[teller], key=lambda id: (id not in closes, id)) for teller in tellers
                )
            return {"valid_round": -1, "closes": closes}, tuple(closes), ()

        def seal(round: int, value: bytes) -> bytes:
            assert self.node.seed is not None
            return sign(self.node.seed, DECISION_DOMAIN, decision_message(ballot.record(instance, value), round))

        if best:
            self._vote(of, agreement, proposal, seal, (min(best.values()),))

    def _lie_about_epoch(self) -> None:
        council = self.node.council
        agreed = council.ballot_box.epoch(council.head.number)
        of = {"of": agreed.of, "instance": 0}

        def proposal(round: int) -> tuple[dict[str, Any], tuple[bytes, ...], tuple[bytes, ...]] | None:
            due = council.compose()
            if due is None:
                return None
            record = due.data if self.chance.random() < 0.7 else due.data[:-1] + b"\0"
            return {"valid_round": -1, "record": 0}, due.basis, (record,)

        def seal(round: int, value: bytes) -> bytes:
            assert self.node.seed is not None
            return sign_epoch(self.node.seed, value, round)

        if agreed.agreement.valid:
            self._vote(of, agreed.agreement, proposal, seal, ())

    def _vote(
        self, of: dict[str, Any], agreement: Agreement, proposal: Any, seal: Any, anchor: tuple[bytes, ...]
    ) -> None:
        last_round = max((message.round for message in agreement.valid.values()), default=0)
        for round in sorted({max(0, last_round - 1), last_round, last_round + 1}):
            before = agreement.quorum(agreement.precommits, round - 1) if round else ()
            if round and len(before) < agreement.context.q:
                continue
            if agreement.proposer(round) == self.node.key and self._once("propose", *of.values(), round):
                all_nodes, half = frozenset(self.simulation.nodes), self._draw_half()
                # If a value may be decided already, a forking liar offers another one to everyone.
                late = self.lie == "forking" and agreement.polka is not None
                for to in (all_nodes,) if late else (half, all_nodes - half):
                    proposed = proposal(round)
                    if proposed is not None:
                        body, needs, parts = proposed
                        self._send("teller.propose", {**of, "round": round, **body}, (*needs, *before), parts, to)
            self._vote_for_every_value(of, agreement, seal, anchor, round, before)

    def _vote_for_every_value(
        self,
        of: dict[str, Any],
        agreement: Agreement,
        seal: Any,
        anchor: tuple[bytes, ...],
        round: int,
        before: tuple[bytes, ...],
    ) -> None:
        """Vote for every value that the tellers have proposed in a round of their agreement, and also for none.

        of: the fields that name the ballot or the state of the council. seal: returns the signature for a value.
        anchor, before: operations to which the votes refer.
        """
        for value, proposers in [*agreement.proposals.get(round, {}).items(), (NIL_VALUE, {})]:
            if self.lie == "chaos" and self.chance.random() < 0.5:
                continue
            body = {**of, "round": round, "value": value}
            named = tuple(min(ids) for ids in proposers.values())
            all_nodes = frozenset(self.simulation.nodes) if self.lie == "forking" and value == NIL_VALUE else None
            if self._once("prevote", *of.values(), round, value):
                self._send("teller.prevote", body, (*anchor, *named, *before), half=all_nodes)
            polka = agreement.prevotes.get(round, {}).get(value, {})
            if value != NIL_VALUE and len(polka) < agreement.context.q:
                continue
            if self._once("precommit", *of.values(), round, value):
                quorum = agreement.quorum(agreement.prevotes, round, value) if value else ()
                signed = {"signature": seal(round, value)} if value else {}
                to = frozenset[str]() if value and self.lie == "forking" else all_nodes
                self._send("teller.precommit", {**body, **signed}, (*anchor, *quorum, *before), half=to)

    def _send_invalid_message(self, of: dict[str, Any], instance: CloseAttempt) -> None:
        if self.chance.random() < 0.7:
            return
        agreement, chance = instance.agreement, self.chance
        known = (*sorted(agreement.valid), *sorted(instance.closes))
        needs = tuple(chance.sample(known, min(len(known), chance.randint(1, 8)))) if known else ()
        round = chance.randint(0, 6)
        value = chance.choice([*sorted(instance.values), bytes(32), NIL_VALUE])
        kind = chance.choice(("teller.propose", "teller.prevote", "teller.precommit", "teller.close"))
        body: dict[str, Any] = {**of, "round": round, "value": value}
        parts: tuple[bytes, ...] = ()
        if kind == "teller.propose":
            closes = sorted(instance.closes)[: chance.randint(0, 9)]
            body = {**of, "round": round, "valid_round": chance.randint(-1, 5), "closes": closes}
            needs = (*needs, *closes)
        elif kind == "teller.precommit":
            body["signature"] = bytes(64)
        elif kind == "teller.close":
            body = {"ballot": of["of"], "instance": of["instance"], "casts": 0, "nonce": bytes(32), "at": 0}
            body["attended"] = True
            parts = (pack_casts(self.node.council.charter, [bytes(32)]),)
        self._send(kind, body, needs, parts)
