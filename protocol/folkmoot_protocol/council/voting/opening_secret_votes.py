"""Validate the decryption (opening) of a secret ballot, and the tellers' signatures of its result.

The tellers decrypt in turns: each shuffles the votes and removes its own layer of encryption.
"""

from collections.abc import Mapping, Sequence

from ...errors import Malformed, Refusal
from ...log.operation import decode_envelope
from ...secret_ballots.threshold_encryption import verify_ballot_key
from ...tellers.secret_votes import OpeningTurn, SecretVotes
from ..operations.ballots import BallotKey, Certify, SignCount, Unseal
from ..operations.kinds import parse_body
from .ballot import Ballot
from .close_attempt import CloseAttempt

__all__ = ["add_opening_operation", "check_opened_result", "find_named_turn", "read_ballot_keys", "replay_turns"]


def add_opening_operation(
    ballot: Ballot,
    operation: bytes,
    teller: bytes,
    body: Unseal | SignCount,
    deps: tuple[bytes, ...],
    parts: Mapping[int, bytes],
) -> Refusal | None:
    """Record a teller's decryption step, or its signature of the result, in a secret ballot.

    Return a refusal if the operation has no effect, otherwise None. Proofs are not checked here.

    deps: the ids of the operations on which it directly builds.
    parts: the contents of its attachments, by index.
    """
    votes = ballot.votes
    instance = next((attempt for attempt in ballot.instances if body.value in attempt.values), None)
    if votes is None or instance is None:
        return Refusal("unseal-value", "there are no sealed votes to open.")
    previous = body.turn if isinstance(body, SignCount) else body.after
    if previous is not None and (previous not in deps or previous not in votes.turns):
        return Refusal("unseal-turn", "it does not name the previous turn.")
    if isinstance(body, SignCount):
        votes.add_signature(operation, body.value, teller, body.signature)
        return None
    if previous is None and not (
        instance.agreement.precommitted(body.value, deps) and ballot.sealed(instance, body.value)
    ):
        return Refusal("unseal-value", "the first turn does not name a quorum of precommits for votes to open.")
    position = (body.value, body.quorum, previous)
    shuffle = (parts[body.rows], parts[body.proof])
    return votes.add_turn(operation, teller, position, shuffle, len(ballot.counted(instance, body.value)))


def check_opened_result(
    ballot: Ballot, body: Certify, record: bytes, signatures: list[tuple[bytes, bytes]], deps: tuple[bytes, ...]
) -> Refusal | None:
    """Return why an operation does not prove the result of a secret ballot whose votes were opened, or None if it does.

    Signatures alone are not enough, since a quorum of dishonest tellers could sign any result. They are checked first
    because that is cheap.

    body: the operation's body.
    record, signatures: the result, and the tellers' signatures of it.
    deps: the ids of the operations on which this one directly builds.
    """
    lookup = find_named_turn(ballot, body, record, signatures, deps)
    if isinstance(lookup, Refusal):
        return lookup
    votes, instance, turn = lookup
    casts = [cast.id for cast in ballot.counted(instance, turn.value)]
    if votes.opened(turn.id, casts) is None or ballot.record(instance, turn.value, turn.id) != record:
        return Refusal("certify-record", "the record does not follow from the votes that the tellers opened.")
    return None


def find_named_turn(
    ballot: Ballot, body: Certify, record: bytes, signatures: list[tuple[bytes, bytes]], deps: tuple[bytes, ...]
) -> tuple[SecretVotes, CloseAttempt, OpeningTurn] | Refusal:
    """Look up the last decryption step (turn) that a secret ballot's certificate names.

    Return `(sealed votes, attempt to close, turn)`. Returns a `Refusal` if there is no such turn, or if no quorum
    signed the record.

    body: the fields of the certificate's operation.
    record: the result in it.
    signatures: the tellers' signatures of the record.
    deps: the ids of the operations on which the certificate directly builds.
    """
    votes = ballot.votes
    turn = None if votes is None or body.turn not in deps else votes.turns.get(body.turn)
    instance = next(
        (attempt for attempt in ballot.instances if turn is not None and turn.value in attempt.values), None
    )
    if votes is None or turn is None or instance is None or (instance.number, 0) != (body.instance, body.round):
        return Refusal("certify-turn", "the certificate does not name the turn by which this ballot was opened.")
    if not ballot.signed(record, 0, signatures):
        return Refusal("certify-signatures", "the certificate is not signed by a quorum of the tellers.")
    return votes, instance, turn


# --- from a certificate's file ----------------------------------------------------------------


def read_ballot_keys(
    envelopes: Sequence[bytes], council: bytes, named: Sequence[bytes], tellers: Sequence[bytes]
) -> dict[bytes, bytes]:
    """Return teller -> ballot key, from the `teller.key` operations that a ballot names.

    Raises `Malformed` unless all of these operations are there.

    envelopes: these operations in encoded form.
    council: the council's id.
    named: the ids of these operations.
    tellers: the keys of the tellers that may have signed them.
    """
    keys = {}
    for data in envelopes:
        operation = decode_envelope(data).operation
        body = parse_body(operation)
        if isinstance(body, BallotKey) and operation.id in named and operation.author in tellers and operation.signed():
            keys[operation.author] = verify_ballot_key(body.key + body.proof, council + operation.author)
    if len(keys) != len(named):
        raise Malformed(
            "certificate-keys", "the certificate does not contain the keys with which the votes were sealed."
        )
    return keys


def replay_turns(ballot: Ballot, instance: int, value: bytes, envelopes: Sequence[bytes]) -> bytes:
    """Add the tellers' decryption steps (turns) from a certificate file to a secret ballot, and return the id of the
    last one.

    Raises `Malformed` if a turn does not belong to this ballot or has no effect.

    instance: the number of the attempt to close the ballot.
    value: the hash of the agreed closes (tellers' lists of votes).
    envelopes: the operations with the turns, in order.
    """
    last = b""
    cast_count = len(ballot.counted(ballot.instances[instance], value))
    for data in envelopes:
        envelope = decode_envelope(data)
        operation = envelope.operation
        turn = parse_body(envelope.operation)
        parts = {position: content.data for position, content in enumerate(envelope.contents) if content is not None}
        if ballot.votes is None or not isinstance(turn, Unseal) or turn.value != value or not operation.signed():
            raise Malformed(
                "certificate-turn", "the certificate contains a step that did not help to open this ballot."
            )
        index = (value, turn.quorum, turn.after)
        shuffle = (parts[turn.rows], parts[turn.proof])
        fault = ballot.votes.add_turn(operation.id, operation.author, index, shuffle, cast_count)
        if fault is not None:
            raise Malformed(fault.rule, fault.message)
        last = operation.id
    return last
