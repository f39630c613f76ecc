"""Build the API's answers about reviews, in which one council examines the texts that another has adopted.

The reviewing council can ask questions about a text, or send it back, which delays its coming into force.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Literal

from node.api.messages.attachments import format_version_label
from node.api.messages.audience_language import audience_language
from node.api.messages.people import PeopleNames
from node.api.messages.reviews import format_statement
from node.api.schemas.reviews import ReviewAnswer, ReviewQuestion, SecondReading
from node.councils.council_service import CouncilService
from protocol.council.council import Council
from protocol.ids import format_operation_id
from protocol.light_client.reviews import TextReview, apply_review, compute_question_id

State = Literal["proposed", "waiting", "returned", "endorsed", "in force"]


@dataclass(frozen=True, slots=True)
class _ReviewedCouncil:
    """A council whose texts another council, the reviewer, has to review.

    heard: id of a text -> the part of its review that has reached the log of `council`, which is the part that has an
        effect.
    said: id of a text -> its full review according to the reviewer's own log; empty if this node lacks that log.
    """

    council: Council
    reviewer: bytes
    heard: dict[bytes, TextReview]
    said: dict[bytes, TextReview]
    answers: dict[bytes, tuple[str, int]]
    """Id of a question -> its answer, and the number of the council's signed state in which it was given."""


def list_reviews(service: CouncilService, council: Council) -> list[ReviewAnswer]:
    """List the reviews in which one council questions another's adopted texts, or sends them back.

    Reviews of this council's texts come first, then its own reviews of its parents' texts, each with the latest first.
    """
    places = [council, *(service.councils[id] for id in sorted(council.head.parents) if id in service.councils)]
    out = []
    for place in places:
        one = _load_reviewed_council(service, place)
        if one is None or (place is not council and one.reviewer != council.id):
            continue
        names = PeopleNames(service, place)
        out += [_build_review(service, names, one, subject) for subject in _list_subjects(one)]
    return out


def find_review(service: CouncilService, council: Council, subject: bytes) -> ReviewAnswer | None:
    """Return another council's review of one of this council's texts: its questions, and whether it sent it back.

    None if the charter names no council that reviews what this one adopts.

    subject: the id of the text.
    """
    one = _load_reviewed_council(service, council)
    return None if one is None else _build_review(service, PeopleNames(service, council), one, subject)


def _load_reviewed_council(service: CouncilService, council: Council) -> _ReviewedCouncil | None:
    ruled = council.charter.check
    if ruled is None:
        return None
    links = [link for link in council.head.seats.values() if link.council == ruled.id]
    heard = {
        subject: said for link in links for (parent, subject), said in link.scrutiny.items() if parent == council.id
    }
    below = service.councils.get(ruled.id)
    decided: dict[tuple[bytes, bytes], TextReview] = {}
    for epoch in () if below is None else below.branch.links:
        for effect in epoch.effects:
            if effect["kind"] in ("ask", "stay"):
                decided = dict(apply_review(decided, effect))
    said = {subject: one for (parent, subject), one in decided.items() if parent == council.id}
    answers = {
        effect["question"]: (effect["text"], epoch.number)
        for epoch in council.branch.links
        for effect in epoch.effects
        if effect["kind"] == "answer"
    }
    return _ReviewedCouncil(council, ruled.id, heard, said, answers)


def _list_subjects(reviewed: _ReviewedCouncil) -> list[bytes]:
    """Return the ids of a council's texts that another council, its reviewer, can question or send back.

    A pending change of the charter comes first, then the adopted texts, the latest at the top. They are followed by
    other texts that the reviewer has asked about, if these are in the reviewed council's log.
    """
    head = reviewed.council.head
    adopted = sorted(head.adopted.values(), key=lambda text: (-text.epoch, text.version))
    changed = [] if head.amendment is None else [head.amendment.charter.digest()]
    known = {*changed, head.charter.digest(), *reviewed.council.talk.proposal_of}
    named = [subject for subject in (*reviewed.heard, *reviewed.said) if subject in known]
    return list(dict.fromkeys([*changed, *(text.version for text in adopted), *named]))


def _build_review(service: CouncilService, names: PeopleNames, one: _ReviewedCouncil, subject: bytes) -> ReviewAnswer:
    council = one.council
    ruled = council.charter.check
    assert ruled is not None
    proposal = council.talk.proposal_of.get(subject)
    state = _get_state(council, subject)
    return ReviewAnswer(
        council=format_operation_id(council.id),
        council_name=names.council(council.id),
        reviewer=ruled.council,
        reviewer_name=names.council(one.reviewer),
        subject=subject.hex() if proposal is None else format_operation_id(subject),
        proposal=None if proposal is None else format_operation_id(proposal),
        words=_name_subject(service, council, subject, state),
        state=state,
        questions=list(_build_questions(one, subject, 0 if state == "in force" else ruled.questions)),
        most=ruled.questions,
        time=ruled.stay,
        again=_find_second_reading(one, subject, state),
    )


def _name_subject(service: CouncilService, council: Council, subject: bytes, state: State) -> str:
    language = audience_language(service)
    if subject in council.talk.proposal_of:
        return format_version_label(service, council, subject)
    return language.gettext("our rules") if state == "in force" else language.gettext("the new rules")


def _get_state(council: Council, subject: bytes) -> State:
    head = council.head
    if subject not in head.waiting():
        held = [head.in_force(proposal) for proposal in head.adopted]
        texts = {text.version for text in held if text is not None}
        return "in force" if subject in texts | {head.charter.digest()} else "proposed"
    proposal = council.talk.proposal_of.get(subject, b"")
    waits = head.referred.get(proposal, head.amendment)
    assert waits is not None
    return "endorsed" if waits.endorsed else "returned" if waits.returned else "waiting"


def _build_questions(reviewed: _ReviewedCouncil, subject: bytes, most: int) -> Iterator[ReviewQuestion]:
    """Yield the questions that the reviewing council asked about another council's text, with states and answers.

    subject: the id of the text.
    most: how many questions the charter allows; further ones are void.
    """
    heard = reviewed.heard.get(subject, TextReview()).questions
    coming = [text for text in reviewed.said.get(subject, TextReview()).questions if text not in heard]
    for place, text in enumerate([*heard, *coming]):
        name = compute_question_id(subject, text)
        answer, epoch = reviewed.answers.get(name, (None, None))
        state: Literal["coming", "open", "answered", "void"] = "open"
        if answer is not None:
            state = "answered"
        elif place >= most:
            state = "void"
        elif text not in heard:
            state = "coming"
        yield ReviewQuestion(
            name.hex(), format_statement(text), state, None if answer is None else format_statement(answer), epoch
        )


def _find_second_reading(reviewed: _ReviewedCouncil, subject: bytes, state: State) -> SecondReading | None:
    """Return the second reading of a text: the reviewer sent it back, so member councils are asked about it again.

    None if there is none, and will be none.

    subject: the id of the text.
    """
    council = reviewed.council
    why = reviewed.heard.get(subject, TextReview()).stay or reviewed.said.get(subject, TextReview()).stay
    epoch = council.head.stayed.get(subject)
    if epoch is None and (not why or state == "in force"):
        return None
    asked = [
        ballot
        for ballot in council.box.ballots.values()
        if epoch is not None and ballot.body.endorses == subject and ballot.epoch >= epoch and not ballot.refused()
    ]
    last = max(asked, key=lambda ballot: (ballot.current.deadline, ballot.id), default=None)
    return SecondReading(
        why=format_statement(why) if why else None,
        epoch=epoch,
        ballot=None if last is None else format_operation_id(last.id),
        until=None if last is None else last.current.deadline,
    )
