"""The outcome of a ballot: the canonical record that the tellers sign, and the effect that follows from it, such as an
admission.
"""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from fractions import Fraction
from functools import partial
from typing import Annotated, Any, Final, Literal

import msgspec

from ...codec import decode, encode
from ...counting.plain_data import PlainData, to_plain_data
from ...counting.ties import compute_lot_seed
from ...errors import Malformed, Refusal
from ...ids import Digest, Membership, digest
from ...light_client.mandate import MAX_DELEGATES
from ...log.operation import MAX_PARTS
from ...tellers.ballot_close import CastVote, CountedCasts, ExtendedBallot, LapsedBallot, TellerClose
from ...tellers.ballot_question import is_result_adopted, tally_votes
from ...tellers.secret_votes import MIN_VOTES, decode_secret_choice
from ..assembly.charter_rules import Counted
from ..charter import MAJORITY_MATTERS
from ..epoch.motions import (
    REKEYING_EFFECTS,
    compute_removal_threshold,
    compute_threshold,
    get_matter,
    needs_share_majority,
)
from ..federation.seat_votes import list_weighted_votes
from ..membership.roll import Member, compute_roll_digest
from ..operations.ballot_effects import read_effect
from ..operations.base import Bytes32, Time
from ..operations.committees import CommitteeName, Remit
from ..operations.kinds import Effect, Elect, Office, Rekey, Remove
from ..operations.seats import ElectDelegates, Mandated
from .ballot_terms import BallotTerms, compute_keys_digest

__all__ = [
    "VerifiedDecision",
    "build_anonymous_casts",
    "compute_shares_digest",
    "compute_voters_digest",
    "count_needed_in_favour",
    "decision_message",
    "encode_decision_record",
    "find_due_effect",
    "get_required_result_by_heads",
    "is_decision_adopted",
    "lacks_shares",
    "read_decision",
]

Number = Annotated[int, msgspec.Meta(ge=0)]
_IN_FAVOUR: Final = ("yes", "agree")


@dataclass(frozen=True, slots=True)
class VerifiedDecision:
    """A ballot's result, proven by the tellers' signatures.

    It has the result's record, the round of the tellers' agreement, and the signatures of at least a quorum of tellers
    in that round.
    """

    operation: bytes
    record: bytes
    round: int
    signatures: tuple[tuple[bytes, bytes], ...]
    turn: bytes = b""
    """The operation by which a quorum of tellers finished opening the votes of a secret ballot, otherwise empty."""
    time: int = 0
    """The time at which the operation that published the result was signed, by its author's clock, ms."""


def decision_message(record: bytes, round: int) -> bytes:
    """Return the message that a teller signs, with `DECISION_DOMAIN`: the digest of a decision's record,
    and the round.
    """
    return encode([digest(record), round])


class _Result(msgspec.Struct, frozen=True):
    """The only field that a ballot's result has under every counting rule.

    elected: the numbers of the winning options.
    """

    elected: list[int]


class _ClassResult(msgspec.Struct, frozen=True, array_like=True, forbid_unknown_fields=True):
    """The result of a ballot in one class of members: the class's name, its number of people, how many of them voted,
    and the result.
    """

    name: str
    people: Number
    voted: Number
    result: _Result


class _DecisionFields(msgspec.Struct, frozen=True, forbid_unknown_fields=True, omit_defaults=True):
    version: Literal[1]
    council: Bytes32
    epoch: Number
    epoch_digest: Bytes32
    charter: Bytes32
    tellers: Bytes32
    roll: Bytes32
    people: Number
    ballot: Bytes32
    instance: Number
    value: Bytes32
    counted: Bytes32
    voted: Number
    outcome: Literal["decided", "no quorum", "lapsed", "extended", "sealed"]
    voters: Bytes32 | None = None
    shares: tuple[Bytes32, Counted] | None = None
    committee: tuple[CommitteeName, Remit] | None = None
    deadline: Time | None = None
    votes: Bytes32 | None = None
    result: _Result | None = None
    equal: _Result | None = None
    classes: list[_ClassResult] | None = None
    weights: list[tuple[str, Number, int | str]] | None = None


def read_decision(record: bytes) -> dict[str, Any]:
    """Decode the record of a ballot's result, which the tellers sign. Raises `Malformed` if it is not one.

    The dictionary has the keys of `_DecisionFields`, such as `ballot`, `voted` (the number of votes), `outcome`
    (`decided`, `no quorum` ...) and, if the outcome is `decided`, `result`.
    """
    value = decode(record, MAX_PARTS)
    try:
        fields = msgspec.convert(value, _DecisionFields, strict=True, builtin_types=(bytes,))
    except msgspec.ValidationError as error:
        raise Malformed("decision-record", f"this is not the record of a decision: {error}.") from error
    if (fields.outcome == "decided") is (fields.result is None):
        raise Malformed(
            "decision-record",
            "the record of a decision has no result although it is decided, or has one although it is not.",
        )
    assert isinstance(value, dict)
    return value


def compute_voters_digest(memberships: Iterable[bytes]) -> Digest:
    """Return the SHA-256 of the voters' sorted membership ids, for a ballot in which only some members may vote."""
    return digest(encode(sorted(memberships)))


def compute_shares_digest(roll: Mapping[Membership, Member]) -> Digest:
    """Return the SHA-256 of the list of members (`roll`) with the number of voting shares that each holds."""
    return digest(encode([[who, member.shares] for who, member in sorted(roll.items())]))


def encode_decision_record(
    terms: BallotTerms,
    instance: int,
    value: bytes,
    closes: Sequence[TellerClose],
    what: ExtendedBallot | LapsedBallot | CountedCasts,
    casts: list[CastVote],
    votes: list[bytes | None] | None = None,
    signers: int | None = None,
    decode_choice: Callable[[bytes | None], Any] | None = None,
) -> bytes:
    """Encode a ballot's result as the record that tellers sign. Every node that counts the same votes gets equal bytes.

    instance: the number of the attempt to close the ballot.
    value: the hash on which the tellers agreed, which identifies `closes`.
    closes: the tellers' lists of the votes that arrived on time.
    what: whether, given these lists, the ballot is extended, lapses or is counted.
    casts: the vote that counts for each voter.
    votes: for a secret ballot, the decrypted votes, or None while they are still encrypted.
    signers: the number of people who signed `casts`, if some voted as proxies for others.
    decode_choice: returns the choice in a decrypted vote, if the ballot has rules of its own for that.
    """
    fields: dict[str, Any] = {
        "version": 1,
        "council": terms.council,
        "epoch": terms.epoch,
        "epoch_digest": terms.body.epoch,
        "charter": terms.charter.digest(),
        "tellers": compute_keys_digest(terms.charter.tellers, terms.tellers),
        "roll": compute_roll_digest(terms.whole),
        "people": len(terms.roll),
        "ballot": terms.id,
        "instance": instance,
        "value": value,
        "counted": digest(encode([[cast.id, cast.voter, cast.revision] for cast in casts])),
        "voted": len(casts),
    }
    if terms.named:
        fields["voters"] = compute_voters_digest(terms.roll)
    if terms.charter.shares is not None:
        fields["shares"] = [compute_shares_digest(terms.whole), terms.of]
    if terms.body.committee is not None:
        fields["committee"] = [terms.body.committee, terms.remit]
    if isinstance(what, ExtendedBallot):
        return encode({**fields, "outcome": "extended", "deadline": what.deadline})
    if isinstance(what, LapsedBallot):
        return encode({**fields, "outcome": "lapsed"})
    signer_count = len(casts) if signers is None else signers
    if not terms.quorate([cast.voter for cast in casts]) or (terms.secret and signer_count < MIN_VOTES):
        return encode({**fields, "outcome": "no quorum"})
    if terms.secret:
        if votes is None:
            return encode({**fields, "outcome": "sealed"})
        fields["votes"] = digest(encode(votes))
        casts = build_anonymous_casts(map(decode_choice or partial(decode_secret_choice, terms.body.question), votes))
    seed = compute_lot_seed(terms.id, instance, [close.nonce for close in closes])
    return encode({**fields, "outcome": "decided", **_count_results(terms, casts, seed)})


def build_anonymous_casts(choices: Iterable[object]) -> list[CastVote]:
    """Return the choices made in a secret ballot as votes without a voter."""
    return [CastVote(b"", b"", b"", 0, 0, choice) for choice in choices]


def _count_results(terms: BallotTerms, casts: list[CastVote], seed: bytes) -> dict[str, Any]:
    """Count the votes, and return the result as fields for the record that the tellers sign.

    The keys are:
    - `result`: the result, always present;
    - `equal`: if votes are weighted, the result without the weights;
    - `weights`: if the weights depend on classes of members, such as workers and users, the weight in each class;
    - `classes`: if each class must agree separately, the result in each class.

    casts: the votes that count.
    seed: determines how lots are drawn.
    """
    question = terms.body.question
    people = len(terms.roll)
    scale = terms.scale
    unweighted = [vote for cast in casts for vote in list_weighted_votes(cast, scale)]
    equal = tally_votes(question, unweighted, people, max(people, len(unweighted)), seed)
    if terms.each:
        return {"result": _convert_refusal(equal), "classes": _count_classes(terms, casts, seed)}
    if not terms.weights or terms.drawn:
        return {"result": _convert_refusal(equal)}
    total_weight = sum((terms.weight(voter) for voter in terms.roll), Fraction(0))
    votes = [vote for cast in casts for vote in list_weighted_votes(cast, scale * terms.weight(Membership(cast.voter)))]
    people = max(people, len(votes))  # a council that splits its weight casts several votes
    results = {
        "result": _convert_refusal(tally_votes(question, votes, total_weight, people, seed)),
        "equal": _convert_refusal(equal),
    }
    if not terms.division:
        return results  # the operation that opened the ballot states the weights
    # Without the roll, readers of the record could not compute the weights.
    weights = [
        [name, len(members), to_plain_data(terms.weight(min(members)))] for name, members in terms.division.items()
    ]
    return {**results, "weights": weights}


def _count_classes(terms: BallotTerms, casts: list[CastVote], seed: bytes) -> list[Any]:
    rows: list[Any] = []
    for name, members in terms.division.items():
        if not members:
            continue
        class_casts = [cast for cast in casts if cast.voter in members]
        votes = [vote for cast in class_casts for vote in list_weighted_votes(cast, 1)]
        result = tally_votes(terms.body.question, votes, len(members), max(len(members), len(votes)), seed)
        rows.append([name, len(members), len(class_casts), _convert_refusal(result)])
    return rows


def is_decision_adopted(record: dict[str, Any]) -> bool:
    """Return whether a ballot's result adopts its question or elects at least one option.

    If the ballot needs several majorities, all must be reached: one in each class of members, or one of people as well
    as one of voting shares.

    record: the fields of the result that the tellers signed.
    """
    if "result" not in record:
        return False
    heads = get_required_result_by_heads(record)
    if heads is not None and not is_result_adopted(heads):
        return False
    return is_result_adopted(record["result"]) and all(
        is_result_adopted(result) for *_, result in record.get("classes", ())
    )


def get_required_result_by_heads(record: dict[str, Any]) -> dict[str, Any] | None:
    """Return a ballot's result counted with one vote per person, if it needs a majority of both people and shares.

    Returns None for any other ballot.

    record: the fields of the result that the tellers signed.
    """
    equal: dict[str, Any] | None = record.get("equal")
    return equal if "shares" in record and record["shares"][1] == "both" else None


def _convert_refusal(result: dict[str, PlainData] | Refusal) -> dict[str, Any]:
    if isinstance(result, Refusal):
        return {"elected": [], "refused": result.rule}
    return result


def find_due_effect(
    terms: BallotTerms, record: dict[str, Any], casts: list[CastVote], voters: Collection[bytes] | None = None
) -> Effect | None:
    """Return the change to the council, such as an admission, that a ballot's result brings about, or None.

    The question must be adopted. If the member who opened the ballot set the weights of the votes, it must be adopted
    with equal weights too, since that member could otherwise decide alone. Changing the charter or the tellers, or
    whether a membership continues, needs the charter's threshold of all eligible voters, however few voted. So do
    admissions in a council where a single teller could cheat. In an election, the change gives the winners the office.

    record: the fields of the result that the tellers signed.
    casts: the votes that count.
    voters: in a secret ballot, whose votes these are.
    """
    effect = None if terms.body.effect is None else read_effect(terms.body.effect)
    if effect is None or not is_decision_adopted(record):
        return None
    cross_check = record["equal"] if terms.stated else record["result"]
    if isinstance(effect, ElectDelegates):
        # The order of delegates decides who votes and who substitutes, so it has to be the same with equal weights.
        if cross_check["elected"] != record["result"]["elected"]:
            return None
        elected = [effect.candidates[option] for option in record["result"]["elected"]]
        delegates = [delegate for delegate in elected if delegate is not None][:MAX_DELEGATES]
        return Mandated(effect.parent, delegates, effect.since, effect.until) if delegates else None
    if isinstance(effect, Elect):
        if sorted(cross_check["elected"]) != sorted(record["result"]["elected"]):
            return None
        winners = [effect.candidates[option] for option in record["result"]["elected"]]
        chosen = [membership for membership in winners if membership is not None]
        return Office(effect.office, chosen) if chosen else None
    if not is_result_adopted(cross_check):
        return None
    in_favour = sum(1 for cast in casts if cast.choice in _IN_FAVOUR)
    voted = [cast.voter for cast in casts] if voters is None else voters
    if in_favour < count_needed_in_favour(terms, effect, voted):
        return None
    return None if lacks_shares(terms, effect, casts, voters) else effect


def count_needed_in_favour(terms: BallotTerms, effect: object, voters: Collection[bytes]) -> int:
    """Return how many of the people whom a ballot asks have to be in favour to meet the charter's threshold.

    Zero if that threshold only binds motions.

    effect: a change that a motion could make too, so no election.
    voters: those who have voted.
    """
    matter = get_matter(effect)
    if matter not in MAJORITY_MATTERS and not (matter == "admission" and terms.profile.f == 0):
        return 0
    charter = terms.charter
    people = len(terms.roll)
    if charter.behaviour.removals_count_the_member and isinstance(effect, Remove):
        return max(compute_removal_threshold(charter, people), people // 2 + 1)
    if isinstance(effect, REKEYING_EFFECTS) and needs_share_majority(charter, effect):
        # A ballot is the only way for a large owner to get new keys, so it must not need her own vote.
        concerned = effect.membership if isinstance(effect, Rekey) else effect.seat
        others = people - (concerned in terms.roll and concerned not in voters)
        return compute_threshold(charter, matter, others, terms.roll.values(), removes=False)[1]
    return charter.thresholds[matter].needed(people)


def lacks_shares(terms: BallotTerms, effect: object, casts: list[CastVote], voters: Collection[bytes] | None) -> bool:
    """Return whether a ballot's effect needs a majority of shares (18.9), and those in favour do not hold it.

    casts: the votes that count.
    voters: in a secret ballot, whose votes these are. Those in favour are taken to be the smallest holders among them.
    """
    if not needs_share_majority(terms.charter, effect):
        return False
    shares = dict[bytes, Fraction](terms.list_shares().items())
    in_favour = [cast for cast in casts if cast.choice in _IN_FAVOUR]
    if voters is None:
        voters = [cast.voter for cast in casts]
        held = [shares[cast.voter] for cast in in_favour]
    else:
        held = sorted(shares[voter] for voter in voters)[: len(in_favour)]
    # An owner who has lost her keys cannot vote, so new keys only need a majority of the shares that did.
    return 2 * sum(held) <= sum(
        shares[member] for member in (voters if isinstance(effect, REKEYING_EFFECTS) else shares)
    )
