"""The agreement protocol by which tellers decide on one value, and never on two.

Single-shot Tendermint (Buchman, Kwon, Milosevic, "The latest gossip on BFT consensus",
arXiv 1807.04938, algorithm 1), whose messages are operations in the council's log. Each
message names among its deps what justifies it. So whether it counts is a function of its
causal past, and the same on every node:

V1  a message of round r > 0 names q precommits of round r - 1
V2  a proposal is by the round's proposer; with a valid round vr >= 0 it names a polka, that
    is q prevotes of round vr for its value
V3  a prevote for a value names a valid proposal of that value in its round
V4  a precommit for a value names a polka for it in its round, and carries a signature over
    the outcome's record and the round

Messages that break these rules stay in the log without effect. A teller counts once for each
(round, sort, value), even if it sends two conflicting messages: with at most f dishonest tellers,
two values can never both get q precommits. If proven liars were ignored within an instance, they
could.
"""

from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass, field
from typing import Final, Literal

from ..errors import Refusal

__all__ = ["NIL_VALUE", "Agreement", "AgreementContext", "AgreementMessage", "MessageType", "order_proposers"]

MessageType = Literal["propose", "prevote", "precommit"]
NIL_VALUE: Final = b""
"""The value for which a teller votes if it accepts no proposed value in this round."""


@dataclass(frozen=True, slots=True)
class AgreementMessage:
    """A teller's message in the tellers' consensus (Tendermint): a proposal, a prevote or a precommit (`sort`).

    value: the 32-byte hash that is proposed or voted for, or `NIL_VALUE` if the teller accepts none in this round.
    valid_round: for a proposal that repeats an earlier value, the round in which a quorum prevoted for it, otherwise
        -1.
    deps: the ids of the operations on which the message directly builds.
    signature: for a precommit of a value, the teller's signature over the value's record and the round.
    """

    id: bytes
    author: bytes
    sort: MessageType
    round: int
    value: bytes
    valid_round: int
    deps: frozenset[bytes]
    signature: bytes = b""


@dataclass(frozen=True, slots=True)
class AgreementContext:
    """The tellers that take part in one agreement on a value, and how many of them it takes.

    The caller checks whether a proposal's value is possible at all before its message arrives here.

    tellers: their keys, in the order in which they take turns to propose.
    f: how many of them may be dishonest.
    q: how many have to agree (a quorum).
    first: the position in `tellers` of the proposer of round 0.
    """

    tellers: tuple[bytes, ...]
    f: int
    q: int
    first: int
    sealed: Callable[[bytes, int, bytes, bytes], bool]
    """Returns whether the signature in a teller's precommit is valid. It is called with (teller, round, value,
    signature).
    """


Votes = dict[bytes, dict[bytes, list[bytes]]]
"""The votes of one type in one round: a value -> the tellers that voted for it, each with the ids of its messages."""


@dataclass(slots=True)
class Agreement:
    """One run of the tellers' consensus (Tendermint), in which they agree on a single value, such as a ballot's result.

    The state is the same in whichever topological order their messages are added.

    context: the tellers, and how many of them have to agree.
    valid: the messages that count, by id.
    """

    context: AgreementContext
    valid: dict[bytes, AgreementMessage] = field(default_factory=dict)
    messages_by_teller: dict[bytes, list[AgreementMessage]] = field(default_factory=dict)
    """The valid messages, in order of arrival."""
    proposals: dict[int, Votes] = field(default_factory=dict)
    prevotes: dict[int, Votes] = field(default_factory=dict)
    precommits: dict[int, Votes] = field(default_factory=dict)
    decided: tuple[int, bytes] | None = None
    """The round and the value, once a quorum of tellers precommitted it in one round. If there are several, the lowest
    round, and then the lowest value. No verdict may depend on it, since it is not limited to an operation's past.
    """
    polka: tuple[int, bytes] | None = None
    """The highest round in which a quorum of tellers prevoted for one value, and that value."""
    _spoken: dict[int, set[bytes]] = field(default_factory=dict)
    """Round -> the tellers that sent any message in it."""

    def proposer(self, round: int) -> bytes:
        """Return the teller that may propose a value in this round."""
        return self.context.tellers[(self.context.first + round) % len(self.context.tellers)]

    def count_turns_before(self, teller: bytes, round: int) -> int:
        """Return how many tellers come before `teller` if all take turns, beginning with this round's proposer."""
        order = self.context.tellers
        return (order.index(teller) - order.index(self.proposer(round))) % len(order)

    def judge(self, message: AgreementMessage) -> Refusal | None:
        """Return why a teller's consensus message (a proposal, prevote or precommit) is invalid, or else None.

        An example is a proposal out of turn. The answer only depends on the messages on which this one builds.
        """
        context = self.context
        if message.author not in context.tellers:
            return Refusal("teller", "it is not signed by a teller that takes part in this attempt.")
        if message.round > 0 and len(self._list_named_tellers(message, "precommit", message.round - 1)) < context.q:
            return Refusal("V1", "it does not name a quorum of precommits of the previous round.")
        if message.sort == "propose":
            return self._judge_proposal(message)
        if message.value == NIL_VALUE:
            return None
        if message.sort == "prevote":
            if not self._list_named_tellers(message, "propose", message.round, message.value):
                return Refusal("V3", "the prevote does not name a proposal of its value in its round.")
            return None
        if len(self._list_named_tellers(message, "prevote", message.round, message.value)) < context.q:
            return Refusal("V4", "the precommit does not name a quorum of prevotes for its value.")
        if not context.sealed(message.author, message.round, message.value, message.signature):
            return Refusal("V4", "the precommit's signature does not match its value and round.")
        return None

    def _judge_proposal(self, message: AgreementMessage) -> Refusal | None:
        if message.author != self.proposer(message.round):
            return Refusal("V2", "it is not this teller's turn to propose.")
        if not -1 <= message.valid_round < message.round:
            return Refusal("V2", "the proposal says that it repeats a value, but not from an earlier round.")
        if message.valid_round >= 0:
            polka = self._list_named_tellers(message, "prevote", message.valid_round, message.value)
            if len(polka) < self.context.q:
                return Refusal("V2", "the proposal does not name a quorum of prevotes for its value.")
        return None

    def _list_named_tellers(
        self, message: AgreementMessage, kind: MessageType, round: int, value: bytes | None = None
    ) -> set[bytes]:
        """Return the keys of the tellers whose valid messages of one type (`kind`, such as prevote) and round are among
        the deps of `message`.

        value: only count messages for this value, or None for all.
        """
        tellers = set()
        for dep in message.deps:
            other = self.valid.get(dep)
            if other is not None and other.sort == kind and other.round == round and value in (None, other.value):
                tellers.add(other.author)
        return tellers

    def add(self, message: AgreementMessage) -> Refusal | None:
        """Add a teller's proposal, prevote or precommit. Return why it is invalid and was ignored, or None."""
        if message.id in self.valid:
            return None
        refusal = self.judge(message)
        if refusal is not None:
            return refusal
        self.valid[message.id] = message
        self.messages_by_teller.setdefault(message.author, []).append(message)
        self._spoken.setdefault(message.round, set()).add(message.author)
        tables = {"propose": self.proposals, "prevote": self.prevotes, "precommit": self.precommits}
        votes = tables[message.sort].setdefault(message.round, {}).setdefault(message.value, {})
        votes.setdefault(message.author, []).append(message.id)
        if message.value == NIL_VALUE or len(votes) < self.context.q:
            return None
        result = (message.round, message.value)
        if message.sort == "prevote" and (self.polka is None or result > self.polka):
            self.polka = result
        elif message.sort == "precommit" and (self.decided is None or result < self.decided):
            self.decided = result
        return None

    def without(self, message: bytes) -> "Agreement":
        """Return a copy of the tellers' consensus state with one message removed.

        message: its id. No other message may build on it.
        """
        copy = Agreement(self.context)
        for other in self.valid.values():
            if other.id != message:
                copy.add(other)
        return copy

    def tellers_in(self, table: dict[int, Votes], round: int) -> set[bytes]:
        """Return the keys of the tellers that voted in one round of their consensus, for any value or for none.

        table: the votes of one type, `prevotes` or `precommits`.
        """
        return {teller for voters in table.get(round, {}).values() for teller in voters}

    def highest_round(self, above: int) -> int:
        """Return the latest consensus round that an honest teller has certainly reached, or `above` if that is higher.

        A round qualifies once more than `f` tellers have sent messages in it, since at most `f` are dishonest.
        """
        f = self.context.f
        return max([r for r, senders in self._spoken.items() if r > above and len(senders) > f], default=above)

    def silent(self, round: int) -> bool:
        """Return whether no teller has sent a valid proposal or vote in this round of the tellers' consensus."""
        return round not in self._spoken

    def equivocators(self) -> dict[bytes, tuple[bytes, bytes]]:
        """Return the tellers that proposed, prevoted or precommitted two different values in one consensus round.

        Each teller's key maps to the ids of two such messages, as the proof.
        """
        proofs: dict[bytes, tuple[bytes, bytes]] = {}
        for table in (self.proposals, self.prevotes, self.precommits):
            for _, votes in sorted(table.items()):
                first: dict[bytes, bytes] = {}
                for _, voters in sorted(votes.items()):
                    for teller, ids in sorted(voters.items()):
                        if teller in first:
                            proofs.setdefault(teller, (first[teller], min(ids)))
                        else:
                            first[teller] = min(ids)
        return proofs

    def quorum(self, table: dict[int, Votes], round: int, value: bytes | None = None) -> tuple[bytes, ...]:
        """Return the ids of a quorum of votes in one consensus round, one for each teller, or fewer if too few voted.

        A later message lists these ids as its dependencies, to prove that it is justified.

        table: `prevotes` or `precommits`.
        value: include only votes for this value, or None for all votes.
        """
        vote_by_teller: dict[bytes, bytes] = {}
        for voted_value, voters in sorted(table.get(round, {}).items()):
            if value is None or voted_value == value:
                for teller, ids in sorted(voters.items()):
                    vote_by_teller.setdefault(teller, min(ids))
        return tuple(list(vote_by_teller.values())[: self.context.q])

    def precommitted(self, value: bytes, deps: Collection[bytes]) -> bool:
        """Return whether some operations prove that the tellers decided on `value`.

        The proof is a quorum of final votes (precommits) for that value, all from one round.

        deps: the ids of the operations.
        """
        by_round = [votes.get(value, {}).values() for votes in self.precommits.values()]
        return any(sum(1 for ids in voters if not set(ids).isdisjoint(deps)) >= self.context.q for voters in by_round)

    def quorum_for(self, value: bytes) -> tuple[bytes, ...]:
        """Return the ids of the final votes (precommits) that prove that the tellers' consensus decided on `value`.

        They are from the first round in which enough tellers precommitted it. There must be such a round.
        """
        rounds = [round for round, votes in self.precommits.items() if len(votes.get(value, {})) >= self.context.q]
        return self.quorum(self.precommits, min(rounds), value)

    def signatures(self, round: int, value: bytes) -> list[tuple[bytes, bytes]]:
        """Return `(teller, signature)` for each final vote (precommit) for `value` in a consensus round, sorted."""
        voters = self.precommits.get(round, {}).get(value, {})
        return [(teller, self.valid[min(ids)].signature) for teller, ids in sorted(voters.items())]


def order_proposers(instance: bytes, tellers: Iterable[bytes]) -> tuple[tuple[bytes, ...], int]:
    """Return the tellers in the order of their keys, and the position of the one that may propose a value in round 0.

    instance: the id of the agreement, from which that position is derived.
    """
    order = tuple(sorted(tellers))
    return order, int.from_bytes(instance, "big") % len(order)
