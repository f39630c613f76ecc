"""The sealed votes of one secret ballot: which of them are valid, and how tellers open them together.

They take turns: each shuffles the votes and removes its layer of encryption. Whether a vote or a turn is valid follows
from the operation and its past, so every node gets the same result, whenever it checks. It checks late: a vote when it
is to be counted, and a turn when another operation builds on it.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from typing import Any, Final

from ..counting.elections import ApprovalElection, BudgetElection, QuestionElection, RankedElection, ScoreElection
from ..counting.rules import CountingRule, find_rule
from ..errors import Malformed, Refusal
from ..secret_ballots.elliptic_curve_group import RandomBelow
from ..secret_ballots.shuffle import CiphertextRow, split_rows
from ..secret_ballots.threshold_encryption import (
    MIN_VOTES,
    compute_quorum_keys,
    decode_votes,
    encode_turn_context,
    list_quorums,
    read_turn,
    remove_layer,
    take_turn,
    verify_sealed_vote,
    verify_turn,
)
from ..secret_ballots.vote_encoding import ChoiceType, count_points, decode_choice, encode_choice
from .ballot_question import BallotQuestion, check_choice
from .deferred_work import DeferredWork

__all__ = [
    "MAX_GRADE",
    "MAX_QUORUMS",
    "MIN_VOTES",
    "OpeningTurn",
    "SecretVotes",
    "compute_turn_size",
    "decode_secret_choice",
    "encode_secret_choice",
    "get_choice_format",
    "get_choice_type",
]

MAX_QUORUMS: Final = 21
"""The highest number of groups of tellers for which a vote can be encrypted. Each of these groups can open the votes.
"""
MAX_GRADE: Final = 254
"""The best grade that a secret ballot can use, since a grade and "none" have to fit into one byte."""
_CHOICE_TYPES: Final[dict[type, ChoiceType]] = {
    QuestionElection: "question",
    ApprovalElection: "approvals",
    ScoreElection: "grades",
    RankedElection: "rankings",
    BudgetElection: "budget",
}


def get_choice_type(rule: CountingRule) -> ChoiceType | None:
    """Return the form that a secret vote has under a counting rule, such as `approvals` or `rankings`.

    None if the rule draws lots and no one votes.
    """
    return _CHOICE_TYPES.get(rule.takes)


def compute_turn_size(options: int, people: int) -> int:
    """Return the size of what one teller publishes in its turn in opening a secret ballot if everyone votes, in bytes.

    options: the number of options.
    people: the number of people who can vote.
    """
    width = count_points(options)
    return people * (96 * width + 128) + 32 * (6 + width)


def encode_secret_choice(sort: ChoiceType, answers: tuple[str, ...], options: int, choice: Any) -> bytes:
    """Encode a voter's valid choice as the bytes that are then encrypted for a secret ballot.

    Raises `Malformed` if a vote on a budget gives a project a number of points that does not fit into a byte.

    sort: the type of the choice, such as `rankings`.
    answers: the possible answers to a question.
    options: the number of options.
    """
    if sort == "budget" and not all(0 <= points <= 255 for _, points in choice):
        raise Malformed("secret-points", "in a secret vote, a project can have at most 255 points.")
    return encode_choice(sort, answers, options, choice)


def get_choice_format(question: BallotQuestion) -> tuple[ChoiceType, tuple[str, ...], int]:
    """Return how choices about a question are encoded: the type, the possible answers, and the number of options."""
    rule = find_rule(question.rule)
    assert isinstance(rule, CountingRule)
    choice_type = get_choice_type(rule)
    assert choice_type is not None, "no one votes if lots are drawn"
    return choice_type, rule.answers, len(question.options)


def decode_secret_choice(question: BallotQuestion, vote: bytes | None) -> Any:
    """Decode a decrypted secret vote into the voter's choice, such as `"yes"` or a ranking of the options.

    A vote that is None, malformed or not allowed for `question` counts as an empty choice.
    """
    form = get_choice_format(question)
    best = question.settings["best"] if form[0] == "grades" else 0
    choice = decode_choice(*form, best, vote)
    return choice if check_choice(question, choice) is None else decode_choice(*form, best, None)


@dataclass(frozen=True, slots=True)
class OpeningTurn:
    """One teller's turn in opening the votes of a secret ballot, in which it shuffles them and removes its layer of
    encryption.

    value: the hash by which the tellers agreed on the votes that count.
    quorum: the index in `SecretVotes.quorums` of the tellers that open them.
    place: how many tellers of the quorum had their turn before.
    after: the id of the last of these turns.
    parts: the teller's output and its proofs, as `Turn.parts` encodes them.
    """

    id: bytes
    teller: bytes
    value: bytes
    quorum: int
    place: int
    after: bytes | None
    parts: tuple[bytes, bytes]


@dataclass(slots=True)
class SecretVotes:
    """The encrypted votes of one secret ballot, and the tellers' progress in decrypting them together.

    keys: each teller's signing key -> its public key for encrypting this ballot's votes.
    q: how many tellers it takes to decrypt the votes.
    """

    ballot: bytes
    question: BallotQuestion
    keys: Mapping[bytes, bytes]
    q: int
    sealed: dict[bytes, tuple[bytes, bytes]] = field(default_factory=dict)
    """The id of a vote -> (the voter, the sealed vote)."""
    turns: dict[bytes, OpeningTurn] = field(default_factory=dict)
    signed: dict[bytes, dict[bytes, bytes]] = field(default_factory=dict)
    """A value on which the tellers agreed -> teller -> its latest signature of the result. It can only be checked once
    the votes are open.
    """
    checked: dict[bytes, bool] = field(default_factory=dict)
    """The id of a vote, or of a teller's turn in opening the votes (its shuffle) -> whether it is valid, for those that
    were checked.

    This follows from their ids, so it may be stored.
    """
    _opened: dict[bytes, list[bytes | None] | None] = field(default_factory=dict)
    tellers: tuple[bytes, ...] = field(init=False)
    quorums: list[tuple[bytes, ...]] = field(init=False)
    """The tellers of each quorum (a group that can open the votes), in the order in which they shuffle them."""
    sums: list[bytes] = field(init=False)
    width: int = field(init=False)
    signatures: dict[bytes, tuple[bytes, bytes, bytes]] = field(default_factory=dict, init=False)
    """The id of an operation -> the signature of a result that it contains, as (value on which the tellers agreed,
    teller, signature).
    """

    def __post_init__(self) -> None:
        """List each group of `q` tellers that can decrypt the votes together (a quorum), and compute its joint key.

        Raises `Malformed` if the public keys of a group cancel each other out, since anyone could then read the votes.
        """
        self.tellers = tuple(sorted(self.keys))
        self.quorums = list_quorums(self.tellers, self.q)
        self.sums = compute_quorum_keys([self.keys[teller] for teller in self.tellers], self.q)
        self.width = count_points(len(self.question.options))

    @property
    def size(self) -> int:
        """The size of every sealed vote, in bytes."""
        return 32 + 96 * len(self.sums) * self.width

    def add_signature(self, operation: bytes, value: bytes, teller: bytes, signature: bytes) -> None:
        """Store a teller's signature of the secret ballot's result.

        operation: the id of the operation that contains the signature.
        value: the hash that identifies the set of votes from which the result was counted.
        """
        self.signatures[operation] = (value, teller, signature)
        self.signed.setdefault(value, {})[teller] = signature

    def discard(self, operation: bytes) -> None:
        """Remove the shuffle of the votes (turn) or the signature that this operation contains, since the log no longer
        keeps it.
        """
        self.turns.pop(operation, None)
        if self.signatures.pop(operation, None) is not None:
            self.signed.clear()
            for value, teller, signature in self.signatures.values():
                self.signed.setdefault(value, {})[teller] = signature

    # --- votes ----------------------------------------------------------------------------------

    def holds(self, cast: bytes) -> bool:
        """Return whether the encrypted vote with the id `cast` has a valid proof, so that it can be counted.

        The proof shows that its author knows its content, and that this is the same for all quorums.
        """
        work = self.unproven([cast])
        if work is not None:
            work.do()
        return self.checked[cast]

    def unproven(self, casts: Iterable[bytes]) -> DeferredWork | None:
        """Return a job that verifies the proofs of these encrypted votes, or None if all were checked before.

        The job caches its results, so that `holds` is fast afterwards.

        casts: the ids of the votes.
        """
        unchecked = [cast for cast in casts if cast not in self.checked]
        if not unchecked:
            return None
        votes = [(self.sealed[cast][1], self.ballot + self.sealed[cast][0]) for cast in unchecked]

        def store_results(results: list[bool]) -> None:
            self.checked.update(zip(unchecked, results, strict=True))

        return DeferredWork(partial(_verify_votes, votes, self.sums, self.width), store_results)

    # --- opening --------------------------------------------------------------------------------

    def add_turn(
        self, id: bytes, teller: bytes, place: tuple[bytes, int, bytes | None], parts: tuple[bytes, bytes], casts: int
    ) -> Refusal | None:
        """Record one teller's shuffle and partial decryption of the votes (a turn). Return a refusal if out of order.

        The proofs are checked later.

        id: the id of the operation with the turn.
        place: `(hash of the agreed set of votes, index of the group of tellers that decrypts them, id of the previous
            turn or None)`.
        parts: the teller's output and its proofs, as `Turn.parts` encodes them.
        casts: how many votes count.
        """
        value, quorum, after = place
        previous = None if after is None else self.turns.get(after)
        if after is not None and (previous is None or (previous.value, previous.quorum) != (value, quorum)):
            return Refusal("unseal-turn", "the turn does not name the previous one.")
        position = 0 if previous is None else previous.place + 1
        if quorum >= len(self.quorums) or self.quorums[quorum][position : position + 1] != (teller,):
            return Refusal("unseal-turn", "it is not this teller's turn.")
        read_turn(*parts, casts, self.width)
        self.turns[id] = OpeningTurn(id, teller, value, quorum, position, after, parts)
        return None

    def chain(self, turn: bytes) -> Iterator[OpeningTurn]:
        """Yield a teller's turn in opening the votes (its shuffle), and the turns on which it builds, the last first.

        turn: the id of its operation.
        """
        current: bytes | None = turn
        while current is not None:
            yield self.turns[current]
            current = self.turns[current].after

    def inputs(self, quorum: int, casts: Sequence[bytes]) -> list[CiphertextRow]:
        """Return the ciphertexts with which a quorum of tellers starts to decrypt the votes, in the order of `casts`.

        Each vote is encrypted once for every quorum.

        quorum: its index in `quorums`.
        casts: the ids of the votes that count.
        """
        size = 64 * self.width
        offset = quorum * size
        return [row for cast in casts for row in split_rows(self.sealed[cast][1][offset : offset + size], self.width)]

    def _list_remaining_keys(self, quorum: int, position: int) -> list[bytes]:
        """Return the keys of the tellers that still have to remove their layer of encryption, starting with the one
        whose turn it is.

        quorum: the number of the group that opens the votes.
        position: how many of them had their turn before.
        """
        return [self.keys[teller] for teller in self.quorums[quorum][position:]]

    def _get_turn_context(self, turn: OpeningTurn) -> bytes:
        return encode_turn_context(self.ballot, turn.value, turn.quorum, turn.teller)

    def after(self, turn: bytes, casts: Sequence[bytes]) -> list[CiphertextRow] | None:
        """Return the ciphertexts of the votes after one teller has shuffled them and removed its layer of encryption.

        Return None if that step (a turn) or an earlier one is not valid.

        turn: the id of the operation with the teller's step.
        casts: the ids of the votes that count.
        """
        while (work := self._find_unchecked_turn(turn, casts)) is not None:
            work.do()
        if not self.checked[turn]:
            return None
        return remove_layer(read_turn(*self.turns[turn].parts, len(casts), self.width), self.width)

    def _find_unchecked_turn(self, turn: bytes, casts: Sequence[bytes]) -> DeferredWork | None:
        """Return the computation that checks the first unchecked turn (one teller's shuffle of the votes), or None if
        all were checked.

        This considers the turns of the quorum up to the given one.

        turn: the id of the operation with the last turn to check.
        casts: the ids of the votes that count.
        """
        for step in reversed(list(self.chain(turn))):
            if step.id in self.checked:
                continue
            rows = self.inputs(step.quorum, casts) if step.after is None else self.after(step.after, casts)
            if rows is None:
                self.checked[step.id] = False
                continue
            check = partial(
                _is_valid_turn,
                rows,
                self._list_remaining_keys(step.quorum, step.place),
                step.parts,
                self._get_turn_context(step),
            )
            return DeferredWork(check, partial(self.checked.__setitem__, step.id))
        return None

    def speak(
        self,
        value: bytes,
        quorum: int,
        place: int,
        after: bytes | None,
        casts: Sequence[bytes],
        x: int,
        chance: RandomBelow,
    ) -> tuple[bytes, bytes]:
        """Compute a teller's turn in opening the votes: shuffle them and remove its layer of encryption.

        Return the rows and the proof, which `teller.unseal` carries. This changes nothing and only reads what stays the
        same, so it may run in another thread.

        value: the hash by which the tellers agreed on the votes that count.
        quorum: the index of the group of tellers that opens them.
        place: how many of the group had their turn before.
        after: the id of the last of these turns, which the caller has checked, or None.
        casts: the ids of the votes that count.
        x: the secret of the teller whose turn it is.
        chance: the source of random numbers.
        """
        rows = self.inputs(quorum, casts) if after is None else self.after(after, casts)
        assert rows is not None, "an invalid turn cannot be continued"
        context = encode_turn_context(self.ballot, value, quorum, self.quorums[quorum][place])
        return take_turn(rows, self._list_remaining_keys(quorum, place), x, context, chance).parts()

    def opened(self, turn: bytes, casts: Sequence[bytes]) -> list[bytes | None] | None:
        """Return the decrypted votes, sorted, once each teller of a quorum has shuffled and partly decrypted them.

        Return None if a teller's step is missing or not valid. A vote that cannot be decoded is None in the list.

        turn: the id of the operation with the last teller's step.
        casts: the ids of the votes that count.
        """
        if turn not in self.turns or self.turns[turn].place + 1 < self.q:
            return None
        while (work := self.unopened(turn, casts)) is not None:
            work.do()
        return self._opened[turn]

    def unopened(self, turn: bytes, casts: Sequence[bytes]) -> DeferredWork | None:
        """Return the next slow job in decrypting the votes, such as verifying a shuffle, or None if none is left.

        The jobs cache their results, so that the methods `after` and `opened` are fast afterwards.

        turn: the id of the operation with the last step (one teller's shuffle and partial decryption) to include.
        casts: the ids of the votes that count.
        """
        work = self._find_unchecked_turn(turn, casts)
        if work is not None or turn in self._opened or self.turns[turn].place + 1 < self.q:
            return work
        rows = self.after(turn, casts)
        if rows is not None:
            return DeferredWork(partial(decode_votes, rows), partial(self._opened.__setitem__, turn))
        self._opened[turn] = None
        return None


def _verify_votes(votes: Sequence[tuple[bytes, bytes]], quorum_keys: list[bytes], width: int) -> list[bool]:
    """Return for each encrypted vote whether its proof is valid.

    votes: `(encrypted vote, bytes to which its proof is bound)` pairs.
    quorum_keys: the joint public key of each group of tellers that can decrypt the votes.
    width: the number of ciphertexts in a vote.
    """
    results = []
    for sealed, context in votes:
        try:
            verify_sealed_vote(sealed, quorum_keys, width, context)
        except Malformed:
            results.append(False)
        else:
            results.append(True)
    return results


def _is_valid_turn(
    rows: list[CiphertextRow], remaining_keys: Sequence[bytes], parts: tuple[bytes, bytes], context: bytes
) -> bool:
    """Verify the proofs that a teller shuffled the encrypted votes and removed its layer of encryption correctly.

    rows: the encrypted votes before this step (turn).
    remaining_keys: the keys of the tellers that still had to remove their layer.
    parts: the teller's output and its proofs, as `Turn.parts` encodes them.
    context: the bytes to which the proofs are bound.
    """
    try:
        verify_turn(rows, remaining_keys, read_turn(*parts, len(rows), len(rows[0])), context)
    except Malformed:
        return False
    return True
