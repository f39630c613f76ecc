"""The bodies (fields) of operations about ballots, by members and by tellers."""

from typing import Annotated, Any, Final

import msgspec

from ...errors import Refusal
from ...tellers.question_fields import BallotQuestion
from ..member_classes import Classes
from .base import Body, Bytes32, Index, Signature, Time
from .committees import CommitteeName
from .seats import Tell

__all__ = [
    "BALLOT_BODIES",
    "BALLOT_KINDS",
    "MAX_SUPPORTERS",
    "Accept",
    "BallotKey",
    "CastBody",
    "Certify",
    "CloseBody",
    "Decline",
    "EndEarly",
    "HeedEarly",
    "OpenBallot",
    "Precommit",
    "Prevote",
    "Propose",
    "Seen",
    "SignCount",
    "Support",
    "Unseal",
    "WithdrawBallot",
    "check_cast_form",
]

MAX_SUPPORTERS: Final = 41
"""The highest number of members whom the operation that opens a ballot can name as its supporters, the opener included.
"""

Instance = Annotated[int, msgspec.Meta(ge=0, le=1000)]
Round = Annotated[int, msgspec.Meta(ge=0, le=0xFFFFFFF0)]
Ids = Annotated[list[Bytes32], msgspec.Meta(max_length=64)]
Weighing = Annotated[int, msgspec.Meta(ge=0, le=1_000_000)]
Divisor = Annotated[int, msgspec.Meta(ge=1, le=1_000_000)]
Value = Annotated[bytes, msgspec.Meta(max_length=32)]


class Support(Body, frozen=True):
    """`ballot.support`: a member wants a ballot on this proposal."""

    proposal: Bytes32


class OpenBallot(Body, frozen=True):
    """`ballot.open`: opens a ballot, which puts a question with a deadline to the members.

    epoch: the digest of the latest epoch on which this operation builds. Its members are asked.
    pins: the ids of the versions of texts that are voted on. The operation must directly build on them.
    proposal, supports: the proposal and the `ballot.support` operations for it, if the charter requires supporters.
    effect: the change that follows if the question is adopted, such as an admission, or an election to an office.
    hidden: whether voters only publish a hash of their choice (a commitment) until the ballot ends.
    weights: `[membership, a, b]` for a vote that weighs a/b, if not all votes weigh 1.
    classes: how the members are divided into classes, such as workers and users, if the charter does not say so.
    committee: the name of a committee, if only its members are asked and decide.
    endorses: the id of a text's version, or a charter's digest, if the member councils are asked to agree to it.
    secret: for a secret ballot, the id of a `teller.key` of each teller that is to decrypt the votes. The operation
        must directly build on them.
    """

    epoch: Bytes32
    question: BallotQuestion
    title: Index
    deadline: Time
    text: Index | None = None
    proposal: Bytes32 | None = None
    pins: Annotated[list[Bytes32], msgspec.Meta(max_length=16)] = msgspec.field(default_factory=list)
    supports: Annotated[list[Bytes32], msgspec.Meta(max_length=MAX_SUPPORTERS - 1)] = msgspec.field(
        default_factory=list
    )
    effect: dict[str, Any] | None = None
    hidden: bool = False
    weights: Annotated[list[tuple[Bytes32, Weighing, Divisor]], msgspec.Meta(max_length=500)] = msgspec.field(
        default_factory=list
    )
    classes: Classes | None = None
    committee: CommitteeName | None = None
    endorses: Bytes32 | None = None
    secret: Annotated[list[Bytes32], msgspec.Meta(min_length=1, max_length=10)] = msgspec.field(default_factory=list)


class CastBody(Body, frozen=True):
    """`ballot.cast`: a member's vote in a ballot.

    A public vote has `choice`. A vote that is hidden until the ballot ends has `commitment` and `boxes` instead, and a
    secret vote has `sealed`.

    revision: 0 for her first vote, otherwise 1 more than that of the vote in `replaces`, on which it directly builds.
    commitment: SHA-256 of salt (16 bytes) and the choice's canonical CBOR.
    boxes: an attachment, canonical CBOR `[[teller key, sealed box of salt + choice] ...]` sorted by key.
    sealed: an attachment with the choice encrypted for each quorum of tellers.
    """

    ballot: Bytes32
    revision: Annotated[int, msgspec.Meta(ge=0, le=1_000_000)]
    choice: Any = None
    replaces: Bytes32 | None = None
    commitment: Bytes32 | None = None
    boxes: Index | None = None
    reason: Index | None = None
    sealed: Index | msgspec.UnsetType = msgspec.UNSET


def check_cast_form(body: CastBody, *, hidden: bool, secret: bool) -> Refusal | None:
    """Return why a vote does not have the fields that its type of ballot requires, or None.

    hidden: whether the ballot's votes are hidden until it ends.
    secret: whether they are encrypted, so that no one ever learns who voted how.
    """
    if hidden:
        if body.commitment is None or body.boxes is None or body.choice is not None or body.sealed is not msgspec.UNSET:
            return Refusal("cast-hidden", "votes in this ballot are hidden until its end: send a commitment.")
        return None
    if secret:
        only_sealed = body.choice is None and body.commitment is None and body.boxes is None and body.reason is None
        if body.sealed is msgspec.UNSET or not only_sealed:
            return Refusal("cast-secret", "votes in this ballot are secret: send the sealed vote, and nothing else.")
        return None
    if body.commitment is not None or body.boxes is not None or body.sealed is not msgspec.UNSET:
        return Refusal("cast-open", "votes in this ballot are open: send the choice itself.")
    return None


class WithdrawBallot(Body, frozen=True):
    """`ballot.withdraw`: a request to end a ballot without a result, by its opener or a member who may vote in it."""

    ballot: Bytes32


class EndEarly(Body, frozen=True):
    """`ballot.early`: the ballot's opener wants it to end as soon as everyone whom it asks has voted."""

    ballot: Bytes32


class HeedEarly(Body, frozen=True):
    """`teller.early`: the teller will close the ballot as soon as everyone has voted."""

    ballot: Bytes32


class Accept(Body, frozen=True):
    """`teller.accept`: a teller promises to count the votes of a ballot.

    commitment: fixes in advance the teller's random numbers (nonces) for drawing lots, one for each attempt to close
        the ballot. It is the SHA-256 of the first nonce, which is the SHA-256 of the second, and so on.
    """

    ballot: Bytes32
    commitment: Bytes32


class Decline(Body, frozen=True):
    """`teller.decline`: a teller refuses to count a ballot, because the ballot breaks a rule.

    rule: the short name of that rule, such as `notice` if the ballot arrived too close to its deadline.
    """

    ballot: Bytes32
    rule: Annotated[str, msgspec.Meta(min_length=1, max_length=60)]


class Seen(Body, frozen=True):
    """`teller.seen`: a teller's receipt for votes that reached it on time.

    casts: an attachment, a sorted list of the votes' ids.
    """

    ballot: Bytes32
    casts: Index


class CloseBody(Body, frozen=True):
    """`teller.close`: a teller's list of the votes that reached it on time, published when the ballot ends.

    instance: the number of the attempt to close the ballot, from 0.
    casts: an attachment, a sorted list of the votes' ids.
    nonce: a random number for drawing lots. Its SHA-256 is the nonce of the previous attempt or, for the first one, the
        commitment in `teller.accept`. So no close reveals the nonce of a later one.
    at: the teller's clock, ms.
    attended: whether the teller was online, and in contact with enough other tellers, when the ballot ended.
    openings: for hidden votes an attachment, `[[vote id, salt, choice] ...]` sorted by vote id.
    """

    ballot: Bytes32
    instance: Instance
    casts: Index
    nonce: Bytes32
    at: Time
    attended: bool
    openings: Index | None = None


class Propose(Body, frozen=True):
    """`teller.propose`: a teller's proposal in one round of the tellers' consensus (Tendermint).

    It proposes either the next epoch, or which votes to count in a ballot.

    of: the id of the ballot, or the digest of the preceding epoch.
    instance: for a ballot, the number of the attempt to close it.
    valid_round: if this repeats an earlier proposal, the round in which a quorum prevoted for that, otherwise -1.
    closes: for a ballot, the ids of the tellers' lists of votes.
    record: for an epoch, the index of its record among the operation's contents.
    """

    of: Bytes32
    instance: Instance
    round: Round
    valid_round: Annotated[int, msgspec.Meta(ge=-1, le=0xFFFFFFF0)]
    closes: Ids = msgspec.field(default_factory=list)
    record: Index | None = None


class Prevote(Body, frozen=True):
    """`teller.prevote`: a teller's first vote in one round of the tellers' consensus (Tendermint).

    of: the id of the ballot whose result is being agreed, or the digest of the epoch to be followed.
    instance: for a ballot, the number of the attempt to close it.
    value: the 32-byte hash of the proposal that the teller votes for, or empty for none.
    """

    of: Bytes32
    instance: Instance
    round: Round
    value: Value


class Precommit(Body, frozen=True):
    """`teller.precommit`: a teller's final vote in one round of the tellers' consensus (Tendermint).

    of: the id of the ballot whose result is being agreed, or the digest of the epoch to be followed.
    instance: for a ballot, the number of the attempt to close it.
    value: the 32-byte hash of the proposal that the teller votes for, or empty for none.
    signature: over the round and the record (ballot result or epoch) that follows from the value.
    """

    of: Bytes32
    instance: Instance
    round: Round
    value: Value
    signature: Signature | None = None


class BallotKey(Body, frozen=True):
    """`teller.key`: a teller's public key for encrypting votes in secret ballots, with proof that it has the secret."""

    key: Bytes32
    proof: Signature


class Unseal(Body, frozen=True):
    """`teller.unseal`: one teller's step in decrypting the votes of a secret ballot.

    The teller shuffles the votes, and removes its layer of encryption.

    value: the hash that identifies the set of votes that count.
    quorum: the index of the group of tellers that decrypts them.
    rows, proof: the indices of the teller's output and of its proofs among the operation's contents.
    after: the id of the previous step, which must be among the deps. The first step has None, and instead depends on a
        quorum's final consensus votes (precommits) for `value`.
    """

    ballot: Bytes32
    value: Bytes32
    quorum: Annotated[int, msgspec.Meta(ge=0, le=1000)]
    rows: Index
    proof: Index
    after: Bytes32 | None = None


class SignCount(Body, frozen=True):
    """`teller.count`: a teller signs the result of a secret ballot, after verifying the decryption of the votes.

    value: the hash that identifies the set of votes that count.
    turn: the id of the last decryption step, a `teller.unseal` operation.
    signature: over the result's record and the round number 0.
    """

    ballot: Bytes32
    value: Bytes32
    turn: Bytes32
    signature: Signature


class Certify(Body, frozen=True):
    """`teller.certify`: the result of a ballot, signed by a quorum of its tellers in one round of their agreement.

    Anyone who may write to the log can publish it.

    instance: the number of the attempt to close the ballot.
    record, signatures: the indices of the result and of its signatures among the operation's contents.
    turn: for a secret ballot, the id of the last decryption step (`teller.unseal`). It must be among the deps.
    """

    ballot: Bytes32
    instance: Instance
    round: Round
    record: Index
    signatures: Index
    turn: Annotated[bytes, msgspec.Meta(min_length=32, max_length=32)] = b""


BALLOT_KINDS: Final[dict[str, type[Body]]] = {
    "ballot.support": Support,
    "ballot.open": OpenBallot,
    "ballot.cast": CastBody,
    "ballot.withdraw": WithdrawBallot,
    "ballot.early": EndEarly,
    "teller.accept": Accept,
    "teller.decline": Decline,
    "teller.seen": Seen,
    "teller.early": HeedEarly,
    "teller.close": CloseBody,
    "teller.propose": Propose,
    "teller.prevote": Prevote,
    "teller.precommit": Precommit,
    "teller.certify": Certify,
    "teller.key": BallotKey,
    "teller.unseal": Unseal,
    "teller.count": SignCount,
}

BALLOT_BODIES: Final[tuple[type[Body], ...]] = (*BALLOT_KINDS.values(), Tell)
"""The classes of the bodies (fields) of all operations about ballots."""
