"""Find the proofs that will be needed when an operation about a secret ballot arrives, so that a node can check them in
advance.

Nothing depends on this: whatever has not been checked by then is checked when the operation is applied.
"""

from collections.abc import Mapping

from ...errors import Malformed, Refusal
from ...log.operation import Envelope
from ...tellers.ballot_close import CountedCasts
from ...tellers.deferred_work import DeferredWork
from ..epoch.signatures import unpack_signatures
from ..operations.ballots import Certify, Precommit, Unseal
from ..operations.kinds import parse_body
from .ballot import Ballot
from .close_attempt import CloseAttempt
from .opening_secret_votes import find_named_turn

__all__ = ["find_needed_proof", "find_unproven_votes"]


def find_unproven_votes(ballot: Ballot, instance: CloseAttempt, value: bytes) -> DeferredWork | None:
    """Return the pending work of verifying the proofs of a secret ballot's encrypted votes, or None if there is none.

    A vote only counts if its proof is valid.

    instance: the tellers' attempt to end the ballot and agree on which votes arrived in time.
    value: the hash of the tellers' lists of votes on which they agreed.
    """
    outcome = instance.outcome(value)
    if ballot.votes is None or not isinstance(outcome, CountedCasts):
        return None
    checked = ballot.votes.checked
    needed = []

    def is_valid(cast: bytes) -> bool:
        needed.append(cast)
        return checked.get(cast, True)  # if a vote turns out to be invalid, the voter's next one is checked after that

    ballot.choose(outcome.casts, ballot.terms(instance, value).roll, is_valid)
    return ballot.votes.unproven(needed)


def find_needed_proof(ballots: Mapping[bytes, Ballot], envelope: Envelope) -> DeferredWork | None:
    """Return the next slow cryptographic check that a teller's operation about a secret ballot needs, or None.

    An example is verifying the proofs of the encrypted votes. The caller can run the check in another thread first, so
    that applying the operation does not block the node.

    ballots: the council's ballots, by id.
    envelope: the operation, which is not applied yet.
    """
    if envelope.operation.kind not in ("teller.precommit", "teller.unseal", "teller.certify"):
        return None
    try:
        return _find_needed_proof(ballots, envelope)
    except Malformed:
        return None


def _find_needed_proof(ballots: Mapping[bytes, Ballot], envelope: Envelope) -> DeferredWork | None:
    operation = envelope.operation
    body = parse_body(operation)
    assert isinstance(body, Precommit | Unseal | Certify)
    ballot = ballots.get(body.of if isinstance(body, Precommit) else body.ballot)
    if ballot is None or ballot.votes is None:
        return None
    if isinstance(body, Certify):
        parts = {index: part.data for index, part in enumerate(envelope.contents) if part is not None and not part.salt}
        record = parts[body.record]
        (_, signatures) = unpack_signatures(parts[body.signatures])
        if body.turn:
            lookup = find_named_turn(ballot, body, record, signatures, operation.deps)
            if isinstance(lookup, Refusal):
                return None
            votes, instance, turn = lookup
            work = find_unproven_votes(ballot, instance, turn.value)
            return work or votes.unopened(turn.id, [cast.id for cast in ballot.counted(instance, turn.value)])
        values = [value for instance in ballot.instances for value in instance.values if value in record]
    else:
        values = [body.value] if operation.author in ballot.counting else []
    jobs = [
        find_unproven_votes(ballot, instance, v)
        for instance in ballot.instances
        for v in values
        if v in instance.values
    ]
    return next(filter(None, jobs), None)
