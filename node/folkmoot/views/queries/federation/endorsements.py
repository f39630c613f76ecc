"""Queries about endorsements: some adopted texts only take effect once enough member councils agree to them.

This covers a council's own texts, and those that its parent councils ask it to endorse.
"""

from collections.abc import Mapping, Sequence
from typing import Final

import msgspec

from folkmoot.engine.councils.relayed_leads import has_idle_result
from folkmoot.engine.councils.relayed_words import read_relayed_words
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.endorsement_ballots import (
    asks_automatically,
    compute_notice,
    find_lapse_reason,
    list_answer_chain,
    list_running_endorsements,
)
from folkmoot.errors import Refused
from folkmoot.views.messages.audience_language import audience_language
from folkmoot.views.messages.discussion.attachments import attachment_text, describe_version
from folkmoot.views.messages.failure_reasons import describe_failure
from folkmoot.views.messages.federation.referrals import find_referral, list_referrals
from folkmoot.views.messages.federation.relay_notes import build_relay_notes
from folkmoot.views.messages.federation.waiting_details import describe_asked_effect
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.rule_versions import join_english_names
from folkmoot.views.messages.tellers.key_checks import check_ballot_keys
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.endings import is_ending
from folkmoot.views.queries.federation.answer_windows import find_answer_window
from folkmoot.views.queries.federation.endorsement_outcomes import find_outcome
from folkmoot.views.queries.federation.endorsement_subjects import (
    EndorsementSubject,
    find_adopted_subject,
    find_asking_ballot,
    find_epoch_in_force,
    find_referred_subject,
    get_ballot_subject,
)
from folkmoot.views.queries.federation.endorsers import list_future_endorsers
from folkmoot.views.queries.federation.head_counts import build_head_counts
from folkmoot.views.queries.federation.late_instructions import find_referral_failure
from folkmoot.views.queries.federation.recorded_outcomes import TERMS, Outcome, find_void_cause, is_refused
from folkmoot.views.queries.federation.repeated_endorsements import list_answers
from folkmoot.views.queries.federation.reviews import find_review
from folkmoot.views.queries.outcomes.late_ends import find_late_end
from folkmoot.views.schemas.endorsements import AskedAnswer, EndorsementAnswer, EndorsementsAnswer, EndorserAnswer
from folkmoot.views.schemas.reviews import ReviewAnswer
from folkmoot_protocol.council.charter import Endorsement, Threshold
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.adopted_texts import EndorsementReply, PendingText
from folkmoot_protocol.council.federation.reviews import list_open_questions
from folkmoot_protocol.council.operations.kinds import CharterChange, Remove
from folkmoot_protocol.council.operations.seats import Believe, Suspend
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership, format_operation_id

_MAX_ENDED: Final = 20
_MAX_NAMED: Final = 3
_OUTCOME_WORDS: Final[dict[Outcome, str]] = {
    "unasked": "waits for the member councils, which have not been asked yet",
    "asked": "waits for the member councils: {tally}",
    "unrecorded": "waits for the counting computer to record the answers of the member councils",
    "in force": "is in force: enough member councils agreed",
    "amended": "is in force: enough member councils agreed",
    "replaced": "was in force until another version replaced it",
    "returned": "went back to the council: {refusals}",
    "refused": "was refused: {refusals}",
    "sent back": "was sent back for a second reading, so these answers do not count",
    "superseded": "comes into force no more: another version was adopted meanwhile",
    "overtaken": "needs no more answers in this ballot",
}
_VOID_CAUSES: Final = {
    "seats": "who takes part or how many must agree has changed",
    "tellers": "the counting computers were replaced",
    "uncounted": "the answers could not be counted",
    "split": "the question was opened twice, and approvals are not added up",
}


def build_endorsements(service: CouncilSource, council: Council, *, returned: bool = True) -> EndorsementsAnswer:
    """List the texts that wait for member councils to endorse them, and those that parents ask this one to endorse.

    The first list has adopted texts in the order of their adoption, then other decisions, then the subjects of other
    running ballots. In the second, the next deadline comes first.

    returned: whether to include the texts that the member councils refused, which pile up over the years.
    """
    head = council.head
    texts = sorted(
        (head.adopted[proposal].epoch, proposal)
        for proposal in head.referred
        if returned or not is_refused(council, head.adopted[proposal].version)
    )
    subjects = [find_adopted_subject(service, council, proposal) for _, proposal in texts]
    waiting = head.waiting()
    referred = dict.fromkeys(one.subject for one in list_referrals(council) if one.subject in waiting)
    subjects += [find_referred_subject(service, council, id) for id in referred]
    subjects += [
        get_ballot_subject(service, council, ballot)
        for ballot in list_running_endorsements(council)
        if ballot.body.effect is not None
    ]
    # If people open ballots about the same thing at the same time, it is still one question.
    distinct = {(subject.id, str(subject.passes)): subject for subject in subjects if subject is not None}
    return EndorsementsAnswer(
        [
            _build_answer(service, council, subject, find_asking_ballot(council, subject))
            for subject in distinct.values()
        ],
        _list_parent_questions(service, council),
    )


def list_ended_endorsements(service: CouncilSource, council: Council) -> list[EndorsementAnswer]:
    """List a council's latest decisions other than texts that no longer wait for an endorsement, the newest first."""
    waiting = council.head.waiting()
    ids = dict.fromkeys(one.subject for one in reversed(list_referrals(council)) if one.subject not in waiting)
    subjects = filter(None, (find_referred_subject(service, council, id) for id in [*ids][:_MAX_ENDED]))
    return [_build_answer(service, council, subject, find_asking_ballot(council, subject)) for subject in subjects]


def find_proposal_endorsement(service: CouncilSource, council: Council, proposal: bytes) -> EndorsementAnswer | None:
    """Return the status of the member councils' agreement to (endorsement of) a proposal's adopted version.

    The answer omits the full text. None if no version was adopted, or if it needs no endorsement.
    """
    subject = find_adopted_subject(service, council, proposal)
    return None if subject is None else _build_answer(service, council, subject, find_asking_ballot(council, subject))


def build_ballot_endorsement(
    service: CouncilSource, council: Council, ballot: Ballot, outcome: Outcome | None = None
) -> EndorsementAnswer:
    """Return what a ballot asks the member councils to endorse, and how many of them have answered, without the text.

    outcome: the one to describe, instead of what has become of the subject by now.
    """
    return _build_answer(service, council, get_ballot_subject(service, council, ballot), ballot, outcome)


def get_endorsement(service: CouncilSource, council: Council, subject_id: bytes) -> EndorsementAnswer:
    """Return a text to which the member councils have to agree, with their answers so far.

    subject_id: the id of a version of a proposal, the digest or the motion of another decision, or the ballot.
    """
    ballot = council.ballot_box.ballots.get(subject_id)
    proposal = council.discussion.proposal_of.get(subject_id)
    if ballot is not None and ballot.endorsing:
        subject: EndorsementSubject | None = get_ballot_subject(service, council, ballot)
    else:
        subject = (
            find_referred_subject(service, council, subject_id)
            if proposal is None
            else find_adopted_subject(service, council, proposal)
        )
        ballot = None if subject is None else find_asking_ballot(council, subject)
    if subject is None:
        raise Refused("unknown-endorsement", "The communes have never been asked to endorse this.")
    return msgspec.structs.replace(
        _build_answer(service, council, subject, ballot), text=get_subject_text(service, council, subject, ballot)
    )


def get_subject_text(
    service: CouncilSource, council: Council, subject: EndorsementSubject, ballot: Ballot | None
) -> str | None:
    """Return the full text to endorse. For a parent council's text, that in the highest log that has it."""
    if subject.asked is not None:
        return describe_asked_effect(subject.asked, audience_language(service))
    proposal = council.discussion.proposals.get(subject.proposal or b"")
    if proposal is not None:
        return attachment_text(service, council, subject.id, proposal.versions[subject.id].body.text)
    return None if subject.passes is None or ballot is None else read_relayed_words(service, ballot).text


def _list_parent_questions(service: CouncilSource, council: Council) -> list[AskedAnswer]:
    """List the texts that parent councils ask this one to endorse now, the next deadline first."""
    questions = []
    for parent in [service.councils[id] for id in sorted(council.head.parents) if id in service.councils]:
        for ballot in list_running_endorsements(parent):
            subject = get_ballot_subject(service, parent, ballot)
            is_asked = any(member.person == council.id for member in ballot.roll.values())
            if (
                is_asked
                and find_asking_ballot(parent, subject) is ballot
                and list_answer_chain(service.councils, ballot)
            ):
                endorsement = _build_answer(service, parent, subject, ballot)
                id = format_operation_id(council.id)
                window = find_answer_window(service, council, ballot)
                questions.append(
                    AskedAnswer(
                        council=id,
                        council_name=PeopleNames(service, council).council(council.id),
                        passes=council.head.refers,
                        answer=next(one for one in endorsement.councils if one.council == id),
                        endorsement=endorsement,
                        answer_time=None if window is None else window.time,
                        automatic=asks_automatically(council),
                    )
                )
    return sorted(questions, key=lambda question: (question.endorsement.deadline or 0, question.endorsement.subject))


# --- status -------------------------------------------------------------------------------------------


def _build_answer(
    service: CouncilSource,
    council: Council,
    subject: EndorsementSubject,
    ballot: Ballot | None,
    outcome: Outcome | None = None,
) -> EndorsementAnswer:
    names = PeopleNames(service, council)
    charter = council.charter if ballot is None else ballot.charter
    # The charter may no longer have such a rule.
    rule = charter.endorsement or Endorsement(Threshold("more_than", 1, 2), 0)
    again, endorsers = (
        (None, list_future_endorsers(service, council, subject.matter))
        if ballot is None
        else list_answers(service, council, ballot)
    )
    yes = [endorser for endorser in endorsers if endorser.state == "yes"]
    people = sum(endorser.people for endorser in endorsers)
    people_endorsed = sum(endorser.people for endorser in yes)
    needed = rule.threshold.needed(len(endorsers))
    people_needed = rule.threshold.needed(people)
    tally = f"{len(yes)} of {len(endorsers)} councils agree, with {people_endorsed} of {people} people"
    requirement = f"{needed} councils with {people_needed} people are needed"
    if (concerned := _find_concerned(council, subject, endorsers)) is not None:
        yes = [one for one in yes if one is not concerned]
        people_needed = 0
        needed = _count_needed_others(subject, rule, endorsers, concerned)
        tally = f"{len(yes)} of the councils other than {concerned.name} agree"
        requirement = f"{needed} are needed"
    standing = None if ballot is None or ballot.certified else find_standing(service, council, ballot)
    if standing is not None and len(yes) >= needed and people_endorsed >= people_needed:
        requirement = f"that is enough so far, but {_describe_wait(endorsers, takes_answers=standing.takes_votes)}"
    tally += f"; {requirement}"
    outcome = outcome or find_outcome(service, council, subject.id, ballot, subject.referral)
    state = TERMS[outcome].state
    details = {"tally": tally, "refusals": _describe_refusals(endorsers)}
    description = _word_outcome(service, council, subject, ballot, outcome, details)
    if again and outcome in ("asked", "unrecorded"):
        description += f"; they are asked again because {_VOID_CAUSES[again]}"
    if ending := state == "in force" and is_ending(service, council, subject.id):
        description = "has ended: enough member councils agreed"
    entered = find_epoch_in_force(council, subject.id) if state == "in force" else None
    if state == "in force" and subject.referral is not None and subject.referral.end is not None:
        entered = council.branch.links[subject.referral.end[0]]
    envelope = None if entered is None else service.find_envelope(council.id, entered.operation)
    referred = None if subject.proposal is None else council.head.referred.get(subject.proposal)
    return EndorsementAnswer(
        council=format_operation_id(council.id),
        council_name=names.council(council.id),
        subject=format_operation_id(subject.id) if subject.proposal is not None else subject.id.hex(),
        proposal=None if subject.proposal is None else format_operation_id(subject.proposal),
        title=subject.title,
        text=None,
        matter=subject.matter or None,
        above=None if subject.passes is None else names.council(subject.passes.parent),
        state=state,
        words=description,
        epoch=subject.epoch or None,
        since=None if envelope is None else envelope.operation.time,
        before=_describe_previous_version(service, council, referred),
        ballot=None if ballot is None else format_operation_id(ballot.id),
        deadline=None if ballot is None else ballot.current.deadline,
        end=standing.end if standing and standing.takes_votes else None,
        all_answered=standing is not None and standing.all_answered,
        late_end=find_late_end(ballot),
        notice=compute_notice(council, subject.id, rule),
        threshold=rule.threshold.words(),
        endorsed=len(yes),
        needed=needed,
        people_endorsed=people_endorsed,
        people_needed=people_needed,
        people=people,
        councils=endorsers,
        review=_find_subject_review(service, council, subject),
        kind="adopt" if subject.asked is None else str(subject.asked.sheet.effect.data()["kind"]),
        concerned=None if concerned is None else concerned.name,
        again=again,
        heads=None if ballot is None else build_head_counts(service, council, ballot),
        ending=ending,
        key_refusal=check_ballot_keys(service, council, ballot).refusal
        if ballot and standing and standing.takes_votes
        else None,
        **build_relay_notes(service, ballot)._asdict(),
        closed=subject.passes is None
        and (subject.id not in council.head.waiting() or subject.referral is not find_referral(council, subject.id)),
    )


def _describe_wait(endorsers: Sequence[EndorserAnswer], *, takes_answers: bool) -> str:
    """Say why a decision still waits although enough councils agree."""
    if not takes_answers:
        return "the answers have not been counted yet"
    deciding = [one.name for one in endorsers if one.state == "deciding"]
    if not deciding:
        return "the time for answers has not ended yet"
    who = join_english_names(deciding) if len(deciding) <= _MAX_NAMED else f"{len(deciding)} others"
    return f"{who} can still answer"


def _find_concerned(
    council: Council, subject: EndorsementSubject, endorsers: Sequence[EndorserAnswer]
) -> EndorserAnswer | None:
    """Return the asked council that a decision would remove, suspend or believe, or None."""
    match None if subject.asked is None or subject.passes is not None else subject.asked.sheet.effect:
        case Remove(seat) | Suspend(seat) | Believe(seat) if seat in council.branch.people:
            id = format_operation_id(council.branch.people[Membership(seat)].person)
            return next((one for one in endorsers if one.council == id), None)
    return None


def _count_needed_others(
    subject: EndorsementSubject, rule: Endorsement, endorsers: Sequence[EndorserAnswer], concerned: EndorserAnswer
) -> int:
    """Return how many other councils have to agree to a decision about the seat of `concerned`."""
    others = len(endorsers) - 1
    needed = max(min(rule.threshold.needed(others), others), len(endorsers) // 2 + (concerned.state != "yes"))
    return min(needed, others) if subject.asked and isinstance(subject.asked.sheet.effect, Believe) else needed


def _find_subject_review(service: CouncilSource, council: Council, subject: EndorsementSubject) -> ReviewAnswer | None:
    """Return another council's review of an adopted text, as recorded in the log of the council that adopted the text.

    None if that log is not on this node, or if no one reviews that council's texts. Of other decisions, only charters
    are reviewed.
    """
    if subject.asked is not None and not isinstance(subject.asked.sheet.effect, CharterChange):
        return None
    if subject.passes is None:
        return find_review(service, council, subject.id)
    parent = service.councils.get(subject.passes.parent)
    parent_ballot = None if parent is None else parent.ballot_box.ballots.get(subject.passes.ballot)
    return (
        None
        if parent is None or parent_ballot is None or not parent_ballot.endorsing
        else _find_subject_review(service, parent, get_ballot_subject(service, parent, parent_ballot))
    )


def _describe_previous_version(service: CouncilSource, council: Council, pending: PendingText | None) -> str | None:
    return (
        None
        if pending is None or pending.before is None
        else describe_version(service, council, pending.before.version)
    )


def _word_outcome(
    service: CouncilSource,
    council: Council,
    subject: EndorsementSubject,
    ballot: Ballot | None,
    outcome: Outcome,
    details: Mapping[str, str],
) -> str:
    """Word an outcome so that it follows a title, such as `is in force: enough member councils agreed`.

    details: the `tally` and the `refusals`, in words.
    """
    referral = subject.referral
    questions = len(list_open_questions(council.head, subject.id))
    if outcome == "failed" and referral is not None:
        return f"did not take effect: {describe_failure(find_referral_failure(service, council, referral))}"
    if outcome in ("ineffective", "unanswered") and ballot is not None:
        return _describe_ineffective(council, ballot)
    if outcome == "answered" and ballot is not None and ballot.final is not None:
        reply = ballot.effect(ballot.final)
        assert isinstance(reply, EndorsementReply)
        if has_idle_result(service, council, ballot):
            return "got no yes: too few member councils decided, and leading answers are not enough for this"
        return f"has its answer: the member councils say {'yes' if reply.given else 'no'}"
    if outcome == "endorsed" and subject.id in council.head.pending:
        return "has enough agreement, but waits for the decision on joining"
    if outcome == "endorsed":
        awaited = "answers to the reviewer's questions" if questions else "the counting computers"
        return f"has enough agreement, but is not in force yet: it waits for {awaited}"
    words = _OUTCOME_WORDS[outcome].format_map(details)
    if outcome not in ("unasked", "asked"):
        return words
    prefix = "is in its second reading, and " if subject.id in council.head.stayed else ""
    unanswered = "one question about it is" if questions == 1 else f"{questions} questions about it are"
    return f"{prefix}{words}; {unanswered} unanswered" if questions else f"{prefix}{words}"


def _describe_ineffective(council: Council, ballot: Ballot) -> str:
    cause = find_void_cause(council, ballot)
    reason = find_lapse_reason(council, ballot)
    if cause is None and reason is not None and ballot.body.endorses not in council.head.pending:
        return f"is not changed by these answers: {reason}"
    why = "the answers had no effect" if cause is None else _VOID_CAUSES[cause]
    return f"is still waiting: {why}, so the member councils have to be asked again"


def _describe_refusals(endorsers: Sequence[EndorserAnswer]) -> str:
    """Describe why too few councils endorsed a text: which of them refused and why, or that too few answered."""
    refused = []
    for one in endorsers:
        if one.state == "no":
            words = f"too few councils in {one.name} agreed" if one.too_few_agreed else f"{one.name} disagreed"
            refused.append(f"{words} ({one.why})" if one.why else words)
    return ", ".join(refused) or "too few of the member councils agreed in time"
