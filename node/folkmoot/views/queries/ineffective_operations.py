"""Explain to a user why the operation that they submit has no effect. It may have been signed long before."""

from folkmoot.engine.councils.representation import list_seat_delegates
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.p2p.join_requests import check_join_request
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot.views.queries.ballots.ballot_results import find_counted_votes
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.vote_fate import BallotFacts
from folkmoot.views.queries.ballots.withdrawals import find_shown_refusal
from folkmoot.views.queries.federation.mandates import get_delegate_name
from folkmoot.views.queries.motions.assignments import get_assignment
from folkmoot.views.queries.motions.redundant_actions import find_no_change_reason, find_redundant_reason
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.effect_subjects import is_spent
from folkmoot_protocol.council.operations.annotations import Undertake
from folkmoot_protocol.council.voting.ballot import Ballot


def reason_without_effect(service: CouncilSource, council: Council, id: bytes) -> str | None:
    """Return why an operation in the log has no effect. None if it has one, or still can."""
    refusal = find_shown_refusal(council, id)
    if refusal is not None:
        return refusal.message
    envelope = service.find_envelope(council.id, id)
    if envelope is None:
        return None
    operation = envelope.operation
    if operation.kind == "council.request":
        refusal = check_join_request(service, operation)
        return None if refusal is None else refusal.message
    if not council.dag.is_kept(council.dag.rows[id]):
        return _describe_former_delegate(service, council, operation.author) or (
            "The person who signed this is no longer a member, or that device was removed, before other members received it. "
            "If you are still a member, do it again on another device."
        )
    ballot = council.ballot_box.ballots.get(operation.body["ballot"]) if operation.kind == "ballot.cast" else None
    if ballot is not None:
        return _describe_uncounted_vote(service, council, ballot, id)
    if operation.kind == "motion.assent" and _is_spent_assent(council, id, operation.body["motion"]):
        return "The same thing had already been decided, so this agreement is not counted."
    return find_redundant_reason(council, id) or find_no_change_reason(council, operation)


def find_ignored_reason(council: Council, id: bytes) -> str | None:
    """Return why the state leaves out a valid operation that has just been handed in, or None.

    It stays in the log, since what its author signed offline may build on it.
    """
    annotation = council.annotations.operations.get(id)
    if annotation is None or not isinstance(annotation.body, Undertake):
        return hooks.find_ignored_reason.ask(council, id)
    report = annotation.body
    people = get_assignment(council, report.on).people
    if (
        people
        and annotation.author not in people
        and (report.by or report.again or report.stands or report.text is not None)
    ):
        return "only those who have taken this on can report on it."
    return None


def _is_spent_assent(council: Council, assent: bytes, motion: bytes) -> bool:
    """Return whether an assent was ignored because another decision has had the effect of its motion.

    Agreeing just after the motion itself, or a twin, has passed is no failure.
    """
    pending = council.pending().motions.get(motion)
    if pending is None or assent in pending.assents or not is_spent(council.coming(), pending.effect):
        return False
    lead = group_twins(council).get_lead(motion)
    return not council.passed(lead) and lead not in council.settled


def _describe_former_delegate(service: CouncilSource, council: Council, device: bytes) -> str | None:
    """Return a sentence such as `Ben no longer represents Oak Farm, ...` about the former delegate who owns a key.

    None if the key `device` never belonged to a delegate in `council`.
    """
    for seat, link in council.head.seats.items():
        delegate = list_seat_delegates(council, seat).get(device)
        if delegate is not None:
            name = get_delegate_name(service, council, link.council, delegate[0])
            child = PeopleNames(service, council).council(link.council)
            return f"{name} no longer represents {child}, which has recalled {name} or chosen someone else."
    return None


def _describe_uncounted_vote(service: CouncilSource, council: Council, ballot: Ballot, cast: bytes) -> str | None:
    counted = find_counted_votes(ballot)
    if counted is None:
        is_late = service.earliest_clock() >= find_standing(
            service, council, ballot
        ).latest_end and not ballot.seen.get(cast)
        return "The ballot is over. This vote only counts if a teller received it in time." if is_late else None
    if cast in counted:
        return None
    if ballot.listed() is None:
        return "The ballot ended without a count."
    if ballot.casts[cast].voter in {other.voter for other in counted.values()}:
        return "Another vote by the same member counts in this ballot."
    if BallotFacts(service, council, ballot).is_received(ballot.casts[cast]):
        return "The ballot is over, and this vote was not counted."
    return "The ballot is over, and too few of the tellers confirmed this vote on time."
