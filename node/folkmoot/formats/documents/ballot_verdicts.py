"""Say in one sentence what a ballot decided. Certificates, traces and their checks all use this sentence."""

from folkmoot.formats.documents.result_explanation import (
    ONLY_BY_WEIGHTS,
    TOO_FEW_COMMUNES,
    Data,
    describe_outcome,
    lacks_communes,
    list_winners,
    note_unchosen,
)
from folkmoot.formats.documents.signed_results import LabelFormat, format_classes
from folkmoot.formats.parsing.opened_ballots import wins_only_by_chosen_weights
from folkmoot_protocol.council.operations.ballots import OpenBallot
from folkmoot_protocol.council.voting.decision_record import get_required_result_by_heads
from folkmoot_protocol.tellers.question_fields import BallotQuestion


def describe_verdict(opening: OpenBallot, question: BallotQuestion, record: Data, format_label: LabelFormat) -> str:
    """Describe the outcome of a decided ballot, such as "Adopted." or "Rejected: too few communes agreed."

    question: with its options as they are to be shown.
    record: the signed fields, which have passed `check_results`.
    format_label: for the names of classes.
    """
    if opening.endorses is not None and lacks_communes(record):
        return TOO_FEW_COMMUNES
    result = record["result"]
    plain = describe_plain_verdict(opening, question, record, format_label)
    return note_unchosen(plain, list_winners(question, result), result)


def describe_plain_verdict(
    opening: OpenBallot, question: BallotQuestion, record: Data, format_label: LabelFormat
) -> str:
    """Return the sentence that versions up to 0.5.0 write into a JSON certificate, and require in it.

    It ignores whether enough communes agreed to an endorsement, and whether anyone chose a winner.
    """
    if wins_only_by_chosen_weights(opening, record):
        return ONLY_BY_WEIGHTS
    classes = format_classes(record, format_label)
    return describe_outcome(question, record["result"], classes, get_required_result_by_heads(dict(record)))
