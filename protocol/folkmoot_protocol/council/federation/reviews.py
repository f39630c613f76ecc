"""Reviews (the civic check): another council can ask questions about a text that this one has adopted, and send it back
once.

The charter names the reviewing council. It has a seat here but never votes, and can only act until the text is in
force. Its questions are read from its own epochs, and the only possible consequence is that a text waits a little
longer.

In arguments, `subject` is the text: the id of a version, or the digest of a charter.
"""

from collections.abc import Callable
from dataclasses import replace
from typing import Final

from ...ids import Membership
from ...light_client.epoch_link import EpochLink
from ...light_client.reviews import TextReview, compute_question_id
from .. import lapse_reasons
from ..epoch.record import EpochState, LapsedEffect
from ..epoch_entry import AnswerEntry, EpochEntry
from ..operations.reviews import Answer, Ask, Stay

__all__ = [
    "REVIEW_HANDLERS",
    "apply_second_readings",
    "get_review",
    "get_review_by",
    "is_sent_back_since",
    "list_open_questions",
    "suspend_reviewer",
]

Step = tuple[EpochState, EpochEntry]


def get_review_by(state: EpochState, link: EpochLink, subject: bytes) -> TextReview:
    """Return another council's review of a text that this council adopted, such as its questions about the text.

    The review is empty unless the charter in `state` names that council as the reviewer. Only texts and charters are
    reviewed.

    link: that council's latest known epoch.
    subject: the id of the text's version, or a charter's digest.
    """
    check = state.charter.check
    if check is None or link.council != check.id or subject in state.pending:
        return TextReview()
    review = link.scrutiny.get((state.council, subject), TextReview())
    return replace(review, questions=review.questions[: check.questions])


def get_review(state: EpochState, subject: bytes) -> TextReview:
    """Return the review of an adopted text, such as questions about it, by the council that the charter names for this.

    Questions beyond the number that the charter allows are left out. The review is empty if there is no such council.

    subject: the id of the text's version, or a charter's digest.
    """
    if state.charter.check is None:
        return TextReview()
    reviewers = [link for link in state.seats.values() if link.council == state.charter.check.id]
    return get_review_by(state, reviewers[0], subject) if reviewers else TextReview()


def list_open_questions(state: EpochState, subject: bytes) -> tuple[str, ...]:
    """Return the questions of the reviewing council that have to be answered before a text can be in force.

    subject: the id of the text's version, or a charter's digest.
    """
    questions = get_review(state, subject).questions
    return tuple(question for question in questions if compute_question_id(subject, question) not in state.answered)


def _apply_review_effect(state: EpochState, number: int, effect: Ask | Stay) -> Step:
    if effect.parent not in state.parents:
        raise LapsedEffect(lapse_reasons.NOT_A_PARENT)
    if isinstance(effect, Ask):
        return state, {"kind": "ask", "parent": effect.parent, "subject": effect.subject, "text": effect.text}
    return state, {"kind": "stay", "parent": effect.parent, "subject": effect.subject, "text": effect.text}


def _apply_answer(state: EpochState, number: int, effect: Answer) -> Step:
    ids = [compute_question_id(effect.subject, question) for question in list_open_questions(state, effect.subject)]
    if effect.question not in ids:
        raise LapsedEffect(lapse_reasons.NO_OPEN_QUESTION)
    entry: AnswerEntry = {"kind": "answer", "subject": effect.subject, "question": effect.question, "text": effect.text}
    return replace(state, answered=state.answered | {effect.question}), entry


def suspend_reviewer(state: EpochState) -> EpochState:
    """Return the state with the vote of the reviewing council suspended.

    The charter can name a member council that reviews adopted texts. That council must never vote on them, or on
    anything else in this council.
    """
    check = state.charter.check
    members = dict(state.members)
    for seat, link in state.seats.items():
        member = members[Membership(seat)]
        if check is not None and link.council == check.id and member.seat is not None and not member.seat.suspended:
            members[member.membership] = replace(member, absent=True, seat=replace(member.seat, suspended=True))
    return state if members == state.members else replace(state, members=members)


def is_sent_back_since(state: EpochState, subject: bytes, opened: int) -> bool:
    """Return whether a text was sent back for a second reading after its endorsement ballot was opened.

    False if the text is not waiting to come into force.

    subject: the id of the text's version, or a charter's digest.
    opened: the number of the epoch on which that ballot was opened.
    """
    if subject not in state.waiting():
        return False
    return state.stayed.get(subject, opened + 1 if get_review(state, subject).stay else 0) > opened


def apply_second_readings(state: EpochState, number: int) -> tuple[EpochState, list[EpochEntry]]:
    """Send adopted texts back for a second reading, if the council that the charter names as their reviewer demands it.

    This only applies to texts that are not in force yet, and only once to each. Return the new state, and the entries
    for the signed record of epoch `number`.
    """
    sent_back = [subject for subject in sorted(state.waiting()) if get_review(state, subject).stay]
    new = [subject for subject in sent_back if subject not in state.stayed]
    if not new:
        return state, []
    referred = {
        proposal: replace(pending, endorsed=pending.endorsed and state.adopted[proposal].version not in new)
        for proposal, pending in state.referred.items()
    }
    amendment = state.amendment
    if amendment is not None and amendment.charter.digest() in new:
        amendment = replace(amendment, endorsed=False)
    stayed = {**state.stayed, **dict.fromkeys(new, number)}
    records: list[EpochEntry] = [{"kind": "stayed", "subject": subject} for subject in new]
    return replace(state, referred=referred, amendment=amendment, stayed=stayed), records


REVIEW_HANDLERS: Final[dict[type, Callable[..., Step]]] = {
    Ask: _apply_review_effect,
    Stay: _apply_review_effect,
    Answer: _apply_answer,
}
"""The class of each decision's effect by which one council reviews another's texts, or answers such a review -> the
function that applies it to the council's state.
"""
