"""Refuse a plan whose signatures would be in vain, so that no client has to repeat these checks."""

from msgspec.structs import replace

from folkmoot.engine.context import Network
from folkmoot.engine.councils.foreign_subjects import find_asking_council
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.questions_above import list_receiving_parents
from folkmoot.errors import Refused
from folkmoot.views.messages.failure_reasons import describe_failure
from folkmoot.views.messages.federation.referrals import find_waiting
from folkmoot.views.messages.motions.motion_details import preview_assent_count
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.rule_versions import describe_outdated_applicant
from folkmoot.views.messages.tellers.key_checks import check_effect_keys
from folkmoot.views.queries.ballots.ballots import NO_VOTER, build_ballot_answer
from folkmoot.views.queries.ballots.text_votes import find_deciding_vote
from folkmoot.views.queries.discussion.proposal_status import is_reserved
from folkmoot.views.queries.federation.mandates import list_retired_keys
from folkmoot.views.queries.federation.parent_membership import find_prior_join_motion, list_join_motions
from folkmoot.views.queries.federation.passed_questions import find_passed_question
from folkmoot.views.queries.federation.seats import list_applications
from folkmoot.views.queries.motions.motions import build_motion_answer
from folkmoot.views.queries.motions.obsolete_motions import find_obsolete_reason
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.schemas import AgreeingAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.federation.mandates import list_eligible_delegates
from folkmoot_protocol.council.lapse_reasons import NOT_A_PARENT
from folkmoot_protocol.council.operations.kinds import Adopt, Effect
from folkmoot_protocol.council.operations.seats import Instruct, Join, Mandated, Recall, Resume, SeatChild
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.tellers.ballot_question import check_choice

_TOO_EARLY = "Your council does not belong to that common council yet, so it cannot choose a delegate there. Agree to joining it first, and then to this."


def check_motion_plan(
    service: CouncilSource,
    council: Council,
    effect: Effect,
    plan: AgreeingAnswer,
    network: Network | None,
    *,
    dry_run: bool,
) -> None:
    """Raise `Refused` if `plan` would support a change in vain, or go past the vote on a text.

    dry_run: whether to accept any new mandate, because neither its offers nor the motion to join were really signed.
    """
    if isinstance(effect, Instruct):
        _check_instruction(service, council, effect)
    if plan.effect is None and not plan.assent:
        return
    if isinstance(effect, Adopt):
        check_not_in_vote(service, council, effect.version, plan)
    if isinstance(effect, Join) and effect.parent == council.id:
        raise Refused("seat-self", "A council cannot join itself.")
    if isinstance(effect, SeatChild):
        _check_applicant(service, council, effect, network)
    if isinstance(effect, Recall) and (reason := find_obsolete_reason(council, effect)):
        raise Refused("delegate-unknown", f"This recall would have no effect: {describe_failure(reason)}.")
    if isinstance(effect, Mandated):
        pending = council.pending().motions
        decides = any(find_prior_join_motion(council, pending[parse_operation_id(id)]) for id in plan.assent)
        if decides and not _agrees_to_join(council, effect.parent):
            raise Refused("mandate-early", _TOO_EARLY)
        if plan.effect is not None and not dry_run:
            _check_new_mandate(service, council, effect)


def check_assent_plan(service: CouncilSource, council: Council, target: bytes, me: bytes, plan: AgreeingAnswer) -> None:
    """Raise `Refused` if the member `me` can only withdraw from `target`, or would agree to it in vain."""
    pending = council.pending().motions
    motion = pending.get(group_twins(council).get_lead(target))
    effect = None if motion is None else motion.effect
    proposal = effect.proposal if isinstance(effect, Adopt) else council.discussion.proposal_of.get(target)
    is_decided = any(parse_operation_id(id) not in pending for id in plan.motions)
    if proposal is not None and not is_decided and is_reserved(council, proposal):
        raise Refused(
            "assembly-text", "Only an assembly can adopt this text: it is on an agenda, or an assembly has voted on it."
        )
    check_not_in_vote(service, council, target, plan)
    if motion is None:
        return
    answer = build_motion_answer(service, council, PeopleNames(service, council), council.motions[motion.id])
    if answer.state == "lapsed":  # A late assent would still count, and could undo later decisions.
        raise Refused(
            "motion-lapsed",
            f"This has ended without a decision: {describe_failure(answer.why)}. If you still want it, propose it again.",
        )
    if isinstance(effect, Resume) and effect.after != council.id:  # Resuming the founding gives up no decision.
        raise Refused(
            "seat-split", "On its own, this could undo a recall. To agree to the whole repair: moot seat resume"
        )
    if me not in council.count(motion).done and find_prior_join_motion(council, motion):
        raise Refused("mandate-early", _TOO_EARLY)
    if isinstance(effect, Instruct) and plan.assent:
        _check_instruction(service, council, effect)


def check_not_in_vote(service: CouncilSource, council: Council, target: bytes, plan: AgreeingAnswer) -> None:
    """Raise `Refused` if `plan` would agree to a text on which a vote is deciding, where a member may have blocked it.

    Those who have agreed already get their plan, since they need it to withdraw.

    target: the id of what the member agrees to. For a proposal, the version in `plan` applies.
    """
    if plan.given or plan.crossed or (plan.effect is None and not plan.assent):
        return
    motion = council.pending().motions.get(group_twins(council).get_lead(target))
    if motion is not None and isinstance(motion.effect, Adopt):
        version = motion.effect.version
    else:
        version = parse_operation_id(plan.version) if plan.version else target
    if version in council.discussion.proposal_of and (ballot := find_deciding_vote(service, council, version)):
        raise Refused(
            "text-in-vote",
            f"We are voting on this text. Give your answer in that vote: moot show {format_operation_id(ballot.id)}",
        )


def add_key_warnings(service: CouncilSource, council: Council, effect: object, plan: AgreeingAnswer) -> AgreeingAnswer:
    """Return a plan with the warnings about the teller keys that it supports. Raise `Refused` for a false key."""
    if plan.effect is None and not plan.assent:
        return plan
    check = check_effect_keys(service, council, effect)
    check.refuse_yes()
    return replace(plan, key_warnings=list(check.warnings))


def _check_instruction(service: CouncilSource, council: Council, effect: Instruct) -> None:
    passed = find_passed_question(service, council, effect.ballot)
    if passed is not None and not passed.is_by_vote and passed.parent == effect.parent and passed.stops_at is None:
        for choice in [*(choice for _, _, choice in effect.split), *effect.allowed]:
            passed.check_answer(choice)
        return
    parent = find_asking_council(service.councils, effect.parent, effect.ballot)
    if parent is None or (ballot := parent.ballot_box.ballots.get(effect.ballot)) is None:
        return  # Members can agree to an instruction before its ballot has reached their node.
    names = PeopleNames(service, council)
    answer = build_ballot_answer(service, parent, ballot, voter=NO_VOTER)
    name = names.council(parent.id)
    if not answer.takes_votes:
        raise Refused(
            "ballot-closed",
            f"That vote of {name} takes no more answers, so it is too late to decide on your council's vote.",
        )
    if answer.hidden:
        raise Refused(
            "ballot-hidden",
            f"The answers in that vote of {name} are hidden, so the delegate decides alone how to vote.",
        )
    if answer.drawn:
        raise Refused("choice", "No one has to answer in this vote. Lots are drawn at its deadline.")
    voter = council.id if parent.id == effect.parent else effect.parent
    is_asked = any(member.seat is not None and member.person == voter for member in ballot.roll.values())
    if not is_asked and effect.parent not in list_receiving_parents(service.councils, council, ballot):
        raise Refused("ballot-roll", f"{names.council(council.id)} cannot take part in that vote of {name}.")
    for choice in [*(choice for _, _, choice in effect.split), *effect.allowed]:
        if (fault := check_choice(ballot.body.question, choice)) is not None:
            raise Refused(fault.rule, fault.message)


def _check_applicant(service: CouncilSource, council: Council, effect: SeatChild, network: Network | None) -> None:
    id = format_operation_id(effect.application)
    names = PeopleNames(service, council)
    for one in list_applications(service, council, names, network):
        if one.application == id and one.ended_at is not None:
            raise Refused(
                "seat-early", f"The earlier seat of {one.name} ended with decisions that this application lacks."
            )
        if one.application == id and not one.belongs:
            raise Refused(
                "seat-early",
                f"{one.name} cannot get a seat yet, because its members have not decided to join {names.council(council.id)}.",
            )
        if one.application == id and one.lacks:
            raise Refused("seat-program", describe_outdated_applicant(one.name))


def _agrees_to_join(council: Council, parent: bytes) -> bool:
    """Return whether enough members agree to join `parent`, even if the council is still too small to decide it."""
    return parent in council.coming().parents or any(
        council.count(one).met for one in list_join_motions(council, parent)
    )


def _check_new_mandate(service: CouncilSource, council: Council, effect: Mandated) -> None:
    eligible = list_eligible_delegates(council.coming())
    retired = list_retired_keys(service, council, effect.parent)
    for delegate in effect.delegates:
        if not delegate.proven(council.id, effect.parent):
            raise Refused("delegate-elsewhere", "One of these offers was not signed for this council and federation.")
        if delegate.person not in eligible:
            raise Refused("delegate-stranger", "One of these offers is by someone who is not a member.")
        if delegate.device in retired:
            raise Refused("offer", "One of these offers was used for a mandate that has ended. Ask for a new offer.")
    if find_waiting(council, Join(effect.parent)) is not None:
        return  # The member councils are asked about both.
    reason = find_obsolete_reason(council, effect, service.clock())
    has_joined = _agrees_to_join(council, effect.parent)
    if reason == NOT_A_PARENT or (not has_joined and preview_assent_count(council, effect).needed <= 1):
        raise Refused("mandate-early", _TOO_EARLY)
    if reason is not None:
        raise Refused("mandate-term", f"This mandate would have no effect: {describe_failure(reason)}.")
