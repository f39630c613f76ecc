"""Build the API's answers about reviews, in which one council examines the texts that another has adopted.

The reviewing council can ask questions about a text, or send it back, which delays its coming into force.
"""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from typing import Literal

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.audience_language import audience_language
from folkmoot.views.messages.discussion.attachments import format_version_label
from folkmoot.views.messages.federation.referrals import find_referral
from folkmoot.views.messages.federation.reviews import format_statement
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.federation.recorded_outcomes import read_latest_outcome
from folkmoot.views.schemas.reviews import ReviewAnswer, ReviewQuestion, SecondReading
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.light_client.reviews import TextReview, apply_review, compute_question_id

State = Literal["proposed", "waiting", "returned", "endorsed", "in force"]


@dataclass(frozen=True, slots=True)
class _ReviewedCouncil:
    """A council whose texts another council, the reviewer, has to review.

    heard: id of a text -> the part of its review that has reached the log of `council`, which is the part that has an
        effect.
    full_reviews: id of a text -> its review according to the reviewer's own log; empty if this node lacks that log.
    """

    council: Council
    reviewer: bytes
    heard: dict[bytes, TextReview]
    full_reviews: dict[bytes, TextReview]
    answers: dict[bytes, tuple[str, int]]
    """Id of a question -> its answer, and the number of the council's signed state in which it was given."""


def list_reviews(service: CouncilSource, council: Council) -> list[ReviewAnswer]:
    """List the reviews in which one council questions another's adopted texts, or sends them back.

    Reviews of this council's texts come first, then its own reviews of its parents' texts, each with the latest first.
    """
    councils = [council, *(service.councils[id] for id in sorted(council.head.parents) if id in service.councils)]
    reviews = []
    for author in councils:
        reviewed = _load_reviewed_council(service, author)
        if reviewed is None or (author is not council and reviewed.reviewer != council.id):
            continue
        names = PeopleNames(service, author)
        reviews += [_build_review(service, names, reviewed, subject) for subject in _list_subjects(reviewed)]
    return reviews


def only_reviews(reviews: Sequence[ReviewAnswer], council: Council, me: Membership) -> bool:
    """Return whether a member is on the reviewer's side in all of these reviews, at home or as its delegate."""
    own = {format_operation_id(council.id), format_operation_id(council.head.members[me].person)}
    return bool(reviews) and all(review.reviewer in own for review in reviews)


def find_review(service: CouncilSource, council: Council, subject: bytes) -> ReviewAnswer | None:
    """Return another council's review of one of this council's texts: its questions, and whether it sent it back.

    None if the charter names no council that reviews what this one adopts.

    subject: the id of the text.
    """
    reviewed = _load_reviewed_council(service, council)
    return None if reviewed is None else _build_review(service, PeopleNames(service, council), reviewed, subject)


def _load_reviewed_council(service: CouncilSource, council: Council) -> _ReviewedCouncil | None:
    rule = council.charter.check
    if rule is None:
        return None
    links = [link for link in council.head.seats.values() if link.council == rule.id]
    received = {
        subject: logged for link in links for (parent, subject), logged in link.scrutiny.items() if parent == council.id
    }
    reviewer = service.councils.get(rule.id)
    decided: dict[tuple[bytes, bytes], TextReview] = {}
    for epoch in () if reviewer is None else reviewer.branch.links:
        for effect in epoch.effects:
            if effect["kind"] in ("ask", "stay"):
                decided = dict(apply_review(decided, effect))
    review = {subject: review for (parent, subject), review in decided.items() if parent == council.id}
    answers = {
        effect["question"]: (effect["text"], epoch.number)
        for epoch in council.branch.links
        for effect in epoch.effects
        if effect["kind"] == "answer"
    }
    return _ReviewedCouncil(council, rule.id, received, review, answers)


def _list_subjects(reviewed: _ReviewedCouncil) -> list[bytes]:
    """Return the ids of a council's texts that another council, its reviewer, can question or send back.

    A pending change of the charter comes first, then the adopted texts, the latest at the top. They are followed by
    other texts that the reviewer has asked about, if these are in the reviewed council's log.
    """
    head = reviewed.council.head
    adopted = sorted(head.adopted.values(), key=lambda text: (-text.epoch, text.version))
    amendment = [] if head.amendment is None else [head.amendment.charter.digest()]
    known = {*amendment, head.charter.digest(), *reviewed.council.discussion.proposal_of}
    questioned = [subject for subject in (*reviewed.heard, *reviewed.full_reviews) if subject in known]
    return list(dict.fromkeys([*amendment, *(text.version for text in adopted), *questioned]))


def _build_review(
    service: CouncilSource, names: PeopleNames, reviewed: _ReviewedCouncil, subject: bytes
) -> ReviewAnswer:
    council = reviewed.council
    rule = council.charter.check
    assert rule is not None
    proposal = council.discussion.proposal_of.get(subject)
    state = _get_state(council, subject)
    return ReviewAnswer(
        council=format_operation_id(council.id),
        council_name=names.council(council.id),
        reviewer=rule.council,
        reviewer_name=names.council(reviewed.reviewer),
        subject=subject.hex() if proposal is None else format_operation_id(subject),
        proposal=None if proposal is None else format_operation_id(proposal),
        words=_name_subject(service, council, subject, state),
        state=state,
        questions=list(_build_questions(reviewed, subject, 0 if state == "in force" else rule.questions)),
        most=rule.questions,
        time=rule.stay,
        again=_find_second_reading(service, reviewed, subject, state),
    )


def _name_subject(service: CouncilSource, council: Council, subject: bytes, state: State) -> str:
    language = audience_language(service)
    if subject in council.discussion.proposal_of:
        return format_version_label(service, council, subject)
    return language.gettext("our rules") if state == "in force" else language.gettext("the new rules")


def _get_state(council: Council, subject: bytes) -> State:
    head = council.head
    if subject not in head.waiting():
        in_force = [head.in_force(proposal) for proposal in head.adopted]
        texts = {text.version for text in in_force if text is not None}
        return "in force" if subject in texts | {head.charter.digest()} else "proposed"
    outcome = read_latest_outcome(council, subject, find_referral(council, subject))
    if outcome == "endorsed":
        return "endorsed"
    return "returned" if outcome == "returned" else "waiting"


def _build_questions(reviewed: _ReviewedCouncil, subject: bytes, limit: int) -> Iterator[ReviewQuestion]:
    """Yield the questions that the reviewing council asked about another council's text, with states and answers.

    subject: the id of the text.
    limit: how many questions the charter allows; further ones are void.
    """
    received = reviewed.heard.get(subject, TextReview()).questions
    in_transit = [text for text in reviewed.full_reviews.get(subject, TextReview()).questions if text not in received]
    for index, text in enumerate([*received, *in_transit]):
        question_id = compute_question_id(subject, text)
        answer, epoch = reviewed.answers.get(question_id, (None, None))
        state: Literal["coming", "open", "answered", "void"] = "open"
        if answer is not None:
            state = "answered"
        elif index >= limit:
            state = "void"
        elif text not in received:
            state = "coming"
        yield ReviewQuestion(
            question_id.hex(),
            format_statement(text),
            state,
            None if answer is None else format_statement(answer),
            epoch,
        )


def _find_second_reading(
    service: CouncilSource, reviewed: _ReviewedCouncil, subject: bytes, state: State
) -> SecondReading | None:
    """Return the reason, ballot and deadline of the repeated vote on a text that a reviewing council sent back.

    The member councils are asked again in that vote. None if there is no such vote, and will be none.

    subject: the id of the text.
    """
    council = reviewed.council
    reason = reviewed.heard.get(subject, TextReview()).stay or reviewed.full_reviews.get(subject, TextReview()).stay
    epoch = council.head.stayed.get(subject)
    if epoch is None and (not reason or state == "in force"):
        return None
    standings = {
        ballot.id: find_standing(service, council, ballot)
        for ballot in council.ballot_box.ballots.values()
        if epoch is not None and ballot.body.endorses == subject and ballot.epoch >= epoch
    }
    opened = (id for id, one in standings.items() if not one.never_opened)
    latest = max(opened, key=lambda id: (standings[id].end, id), default=None)
    return SecondReading(
        why=format_statement(reason) if reason else None,
        epoch=epoch,
        ballot=None if latest is None else format_operation_id(latest),
        until=None if latest is None else standings[latest].end,
    )
