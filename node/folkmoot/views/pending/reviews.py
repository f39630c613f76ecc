"""Pending items of a review: the texts that wait for the reviewer, its open questions, and the answers to them."""

from collections.abc import Iterator
from typing import Final

from folkmoot.engine.councils.history_index import get_epoch_time
from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.pending.feature import ActionRequest, CouncilSnapshot, Feature, ItemKind, PendingItem
from folkmoot.views.queries.federation.reviews import list_reviews
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.schemas.reviews import ReviewAnswer
from folkmoot_protocol.council.operations.reviews import Ask, Stay
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_ANSWERED: Final = gettext_noop("Our question was answered: “%(words)s”")


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    for review in list_reviews(snapshot.service, snapshot.council):
        if review.council == format_operation_id(snapshot.council.id):
            yield from _list_open_questions(snapshot, review)
        elif any(question.state == "answered" for question in review.questions):
            yield _build_answered_item(snapshot, review)
        elif review.state == "waiting" and not _has_begun(snapshot, review):
            request = ActionRequest("review", snapshot.voters, words=review.council_name)
            can = {"motion.move": snapshot.members}
            yield PendingItem(review.subject, (request,), review.words, can=can, is_optional=True)


def _list_open_questions(snapshot: CouncilSnapshot, review: ReviewAnswer) -> Iterator[PendingItem]:
    if review.state == "returned":
        return  # An answer only matters if the communes are asked again.
    asked = snapshot.members - {find_seat(snapshot.council, parse_operation_id(review.reviewer))}
    for question in review.questions:
        if question.state == "open":
            request = ActionRequest("question", asked, words=question.text)
            yield PendingItem(question.question, (request,), review.words, can={"motion.move": snapshot.members})


def _build_answered_item(snapshot: CouncilSnapshot, review: ReviewAnswer) -> PendingItem:
    """Tell the reviewer's members the latest answer. It is only news if they have no step left to begin."""
    latest = max(review.questions, key=lambda question: question.epoch or 0)
    reviewed = snapshot.service.councils[parse_operation_id(review.council)]
    time = get_epoch_time(reviewed, latest.epoch or 0)
    request = ActionRequest("review-answer", snapshot.voters, time, words=latest.answer or "")
    can_send_back = review.state in ("waiting", "endorsed") and review.again is None
    if can_send_back and not _is_step_proposed(snapshot, review):
        can = {"motion.move": snapshot.members}
        return PendingItem(review.subject, (request,), review.words, can=can, is_optional=True)
    news = request._replace(members=snapshot.members, fresh=True, says=_ANSWERED)
    return PendingItem(review.subject, (news,), review.words, is_optional=True)


def _has_begun(snapshot: CouncilSnapshot, review: ReviewAnswer) -> bool:
    """Return whether we have asked about a text or sent it back, or one of us proposes to."""
    return bool(review.questions) or review.again is not None or _is_step_proposed(snapshot, review)


def _is_step_proposed(snapshot: CouncilSnapshot, review: ReviewAnswer) -> bool:
    """Return whether one of us proposes to ask about a text, or to send it back."""
    council = snapshot.council
    proposed = {
        name
        for motion in group_twins(council).pending
        if isinstance(motion.effect, Ask | Stay) and council.count(motion).yes
        for name in (motion.effect.subject.hex(), format_operation_id(motion.effect.subject))
    }
    return review.subject in proposed


FEATURE: Final = Feature(
    list_items=_list_items,
    item_kinds={
        "review": ItemKind(
            4,
            gettext_noop(
                "We review this for %(words)s. Until it is in force, we can ask about it or send it back. If we do nothing, it goes ahead once the communes agree."
            ),
            ("look",),
            "question/{id}",
            "moot review list",
        ),
        "review-answer": ItemKind(
            4,
            gettext_noop("Our question was answered: “%(words)s” Until this is in force, we can still send it back."),
            ("look",),
            "question/{id}",
            "moot review list --all",
        ),
        "question": ItemKind(
            4,
            gettext_noop("We have been asked: %(words)s"),
            ("answer",),
            "reviews#{id}",
            "moot review answer {id:.12} ANSWER",
        ),
    },
)
