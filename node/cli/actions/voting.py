"""Cast a member's vote in a ballot for a command or a program: encrypt it if required, sign it, and submit it."""

from typing import Any

from node.api.schemas.votes import CastDraft, SealingAnswer
from node.cli.actions.signing import AttachmentList, Signer
from node.errors import Refused


def cast_vote(signer: Signer, ballot: str, draft: CastDraft, choice: Any, reason: str | None) -> str:
    """Sign and submit a vote in the ballot with the id `ballot`, encrypted if votes are hidden. Return the vote's id.

    draft: the vote's other fields, which the node provides, such as the id of the earlier vote that it replaces.
    choice: the vote in the form that the counting rule uses, as `parse_choice` returns it.
    reason: a text that everyone can read, or None.
    """
    from protocol.ids import parse_operation_id

    attached = AttachmentList.empty()
    reason_index = attached.add_optional(reason)
    return signer.sign_body(
        "ballot.cast",
        _build_vote(draft, parse_operation_id(ballot), choice, attached, reason_index),
        attached,
        draft.needs,
    )


def _build_vote(draft: CastDraft, ballot: bytes, choice: Any, attached: AttachmentList, reason: int | None) -> Any:
    import secrets

    from protocol.council.operations.ballots import CastBody
    from protocol.errors import Misuse
    from protocol.ids import parse_did_key
    from protocol.ids import parse_operation_id as parse_operation
    from protocol.tellers.votes_hidden_until_close import SALT_SIZE, compute_commitment, seal_boxes

    replaces = None if draft.replaces is None else parse_operation(draft.replaces)
    if draft.secret is not None:
        return CastBody(
            ballot, draft.revision, replaces=replaces, sealed=attached.add_part(_seal_choice(draft.secret, choice))
        )
    if not draft.hidden:
        return CastBody(ballot, draft.revision, choice, replaces=replaces, reason=reason)
    salt = secrets.token_bytes(SALT_SIZE)
    try:
        boxes = seal_boxes(tuple(parse_did_key(teller) for teller in draft.tellers), salt, choice)
    except Misuse as fault:
        raise Refused("cast-length", "This choice is too long to be hidden. Rank or name fewer options.") from fault
    return CastBody(
        ballot,
        draft.revision,
        replaces=replaces,
        commitment=compute_commitment(salt, choice),
        boxes=attached.add_part(boxes),
        reason=reason,
    )


def _seal_choice(sealing: SealingAnswer, choice: Any) -> bytes:
    """Encrypt a vote, so that only enough tellers together can open it.

    The choice and the random value are not kept.

    sealing: the tellers' keys, and the form of the votes.
    """
    import secrets

    from protocol.errors import Malformed
    from protocol.secret_ballots.elliptic_curve_group import read_points
    from protocol.secret_ballots.threshold_encryption import seal_vote
    from protocol.tellers.secret_votes import encode_secret_choice

    keys = [key for text in sealing.keys for key in read_points(bytes.fromhex(text))]
    try:
        vote = encode_secret_choice(sealing.sort, tuple(sealing.answers), sealing.options, choice)
    except Malformed as fault:
        raise Refused(fault.rule, f"{fault.message[:1].upper()}{fault.message[1:]}") from fault
    return seal_vote(vote, keys, bytes.fromhex(sealing.context), secrets.randbelow)
