"""The operations that a member signs by pressing "I agree".

With them, a member agrees to a text, a request to join or a motion, or withdraws that agreement.
"""

from collections.abc import Iterator

from msgspec.structs import replace

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.views.messages.discussion.attachments import proposal_title
from folkmoot.views.messages.discussion.current_text import is_version_erased
from folkmoot.views.messages.failure_reasons import describe_failure
from folkmoot.views.messages.json_data import effect_data
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.discussion.alternatives import list_replaced_versions
from folkmoot.views.queries.discussion.proposal_status import (
    ProposalStatuses,
    find_proposed_matter,
    get_adoption,
    group_adoption_motions,
    is_reserved,
)
from folkmoot.views.queries.federation.parent_membership import find_prior_join_motion
from folkmoot.views.queries.members.repeated_requests import find_shown_request, list_admissions, list_own_requests
from folkmoot.views.queries.motions.later_answers import follow_last_answers
from folkmoot.views.queries.motions.riders import compute_riders_key, has_riders_to_read, list_riders
from folkmoot.views.queries.motions.twins import group_twins, list_alike_motions, list_covered_motions
from folkmoot.views.schemas import AgreeingAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal
from folkmoot_protocol.council.epoch.record import GoverningOperation
from folkmoot_protocol.council.operations.kinds import Admit, Adopt, Move
from folkmoot_protocol.ids import format_operation_id


def build_assent_plan(service: CouncilSource, council: Council, target: bytes, me: bytes) -> AgreeingAnswer:
    """Return the operations that the member `me` has to sign in order to agree to something.

    The member agrees to every motion that her yes covers, the named one first, and starts one if there is none.

    Raises `Refused` if there is nothing to agree to.

    target: the id of a motion, a request to join, or a version of a proposal. The id of a proposal is that of its
        first version.
    """
    if target in council.motions:
        target = group_twins(council).get_lead(target)
        settled = council.settled.get(target)
        if settled is not None and settled[1]["kind"] == "lapse":
            message = (
                f"This did not go ahead: {describe_failure(settled[1]['why'])}. If you still want it, propose it again."
            )
            raise Refused("motion-lapsed", message)
        effect = _get_effect(council.motions[target])
        if isinstance(effect, Admit) and settled is None and len(list_own_requests(council, effect.request)) > 1:
            return _build_admission_plan(council, effect.request, me)
        plan = _build_covering_plan(council, target, me, service.clock())
        if isinstance(effect, Adopt) and settled is None:
            plan = replace(plan, riders=compute_riders_key(list_riders(council, effect.version)))
            return _limit_to_withdrawal(council, effect.proposal, plan, me)
        return plan
    if target in council.discussion.proposal_of:
        proposal = council.discussion.proposals[council.discussion.proposal_of[target]]
        return build_version_plan(service, council, proposal, target, me)
    if target in council.pending().requests:
        return _build_admission_plan(council, target, me)
    if target in council.head.members:
        raise Refused("admitted", "This person is already a member.")
    raise Refused("unknown-operation", "You can only agree to a proposal, a request to join or a motion.")


def _build_admission_plan(council: Council, read: bytes, me: bytes) -> AgreeingAnswer:
    """Return the plan for a yes to the request `read`. It goes to the applicant's other one if that has come further.

    A withdrawal covers all of her requests.
    """
    shown = find_shown_request(council, read)
    request = shown if list_admissions(council, shown) else read
    motions = [motion for motion in council.motions.values() if _get_effect(motion) == Admit(request)]
    plan = _build_plan(council, motions, Admit(request), [request], me)
    every = [council.motions[one.id] for id in list_own_requests(council, read) for one in list_admissions(council, id)]
    return replace(plan, given=_build_plan(council, every, None, [], me).given)


def _build_covering_plan(council: Council, read: bytes, me: bytes, now: int) -> AgreeingAnswer:
    """Return the plan for a yes to the motion `read`. It is signed first, so that it wins if several have enough."""
    motion = council.pending().motions.get(read)
    if motion is None:
        return _build_plan(council, [council.motions[read]], None, [], me)
    plan = _build_plan(council, _list_equal_motions(council, read), None, [], me)
    covered = dict.fromkeys([read, *(one.id for one in list_covered_motions(council, motion.effect, now))])
    return replace(plan, assent=[id for id in map(format_operation_id, covered) if id in plan.assent])


def _list_equal_motions(council: Council, motion: bytes) -> list[GoverningOperation]:
    """Return a pending motion and those that are alike, even if members can only withdraw from them."""
    effect = council.pending().motions[motion].effect
    return [council.motions[one.id] for one in list_alike_motions(council, effect)]


def _get_effect(motion: GoverningOperation) -> object:
    return motion.body.effect if isinstance(motion.body, Move) else None


def build_version_plan(
    service: CouncilSource,
    council: Council,
    proposal: Proposal,
    version: bytes,
    me: bytes,
    holds: str | None = None,
    matter: str | None = None,
) -> AgreeingAnswer:
    """Return what the member `me` has to sign in order to agree to exactly this version, even if it is the first.

    Raises `Refused` if no one can agree to it, or if the adopted version is no longer `holds`: agreeing would undo that
    newer decision.

    holds: the version that was adopted when the member read this one, empty if none was. None skips this check.
    matter: the subject that the author of a text chose for it, empty for none; None keeps the subject that it has.
    """
    if version not in proposal.versions:
        raise Refused("motion-version", "That version does not belong to this proposal.")
    plan = _build_text_plan(service, council, proposal, version, me, holds, matter)
    riders = list_riders(council, version)
    return replace(
        plan,
        version=format_operation_id(version),
        riders=compute_riders_key(riders),
        riders_to_read=has_riders_to_read(riders, me),
    )


def list_replaced_assents(
    service: CouncilSource, council: Council, proposal: Proposal, version: bytes, me: bytes
) -> list[str]:
    """List the member's agreements to the texts that their author has replaced with `version`."""
    others = list(_list_other_assents(council, proposal, version, me))
    if not others:
        return []
    versions = ProposalStatuses(service, council, PeopleNames(service, council)).arrange(proposal)
    if (wording := versions.find(version)) is None:
        return []
    replaced = list_replaced_versions(versions, proposal, proposal.versions[version], wording, me)
    kept = set(others).intersection(*(_list_other_assents(council, proposal, one.id, me) for one in replaced))
    return [id for id in others if id not in kept]


def _build_text_plan(
    service: CouncilSource,
    council: Council,
    proposal: Proposal,
    version: bytes,
    me: bytes,
    holds: str | None,
    matter: str | None,
) -> AgreeingAnswer:
    if council.withdrawn(proposal.id):
        raise Refused(
            "withdrawn",
            f"'{proposal_title(service, council, proposal) or ''}' was withdrawn by its author. If you still want it, propose it again.",
        )
    decided = council.adopted(proposal.id)
    if is_version_erased(council, version) and (decided is None or decided.version != version):
        raise Refused(
            "erased", "This text was deleted, so you cannot agree with it. If you still want it, propose it again."
        )
    motions = [
        motion
        for motion in group_adoption_motions(council).get(proposal.id, ())
        if get_adoption(motion).version == version
    ]
    adopted = council.head.adopted.get(proposal.id)
    if adopted is not None and adopted.version == version:
        passed = [
            motion for motion in motions if council.settled.get(motion.id, (0, {"kind": ""}))[1]["kind"] == "adopt"
        ]
        if not passed:
            raise Refused("adopted", "This has already been decided, by a vote.")
        return _build_plan(council, passed, None, [], me)
    if holds is not None and holds != ("" if adopted is None else format_operation_id(adopted.version)):
        raise Refused("motion-version", "Another text has been adopted in the meantime. Read that one first.")
    # A motion names the version that it replaces, and its matter, which determines the councils that it binds. A
    # version that is decided but still waits for its epoch counts as adopted, or the motion would lapse in that epoch.
    # But a page has not shown that version, so its yes must not replace it.
    current = adopted if holds is not None or decided is None or decided.version == version else decided
    text_matter = find_proposed_matter(council, proposal, version) if matter is None else matter
    effect = Adopt(proposal.id, version, None if current is None else current.version, text_matter)
    matching = [
        motion
        for motion in motions
        if motion.id in council.pending().motions and get_adoption(motion).replaces == effect.replaces
    ]
    # Any member can move the same version under another matter. That must not keep the others from agreeing.
    chosen = [motion for motion in matching if get_adoption(motion).matter == text_matter]
    if matter is not None and matching and not chosen:
        if proposal.versions[version].author != me:
            raise Refused("motion-version", "This text has another subject by now. Read it again.")
        raise Refused(
            "matter-other", "Someone has already agreed to this text under a different matter, or without naming one."
        )
    plan = _limit_to_withdrawal(
        council, proposal.id, _build_plan(council, chosen, effect, [proposal.id, version], me), me
    )
    return replace(
        plan,
        given=_build_plan(council, matching, None, [], me).given,
        back=[]
        if council.charter.behaviour.decisions_in_sequence
        else list(_list_other_assents(council, proposal, version, me)),
    )


def _limit_to_withdrawal(council: Council, proposal: bytes, plan: AgreeingAnswer, me: bytes) -> AgreeingAnswer:
    """Return a plan without anything to sign if only an assembly can adopt the proposal, otherwise `plan` itself.

    Raises `Refused` instead if the member has no earlier assent to withdraw either.
    """
    if not is_reserved(council, proposal):
        return plan
    if not any(_list_other_assents(council, council.discussion.proposals[proposal], b"", me)):
        raise Refused(
            "assembly-text", "Only an assembly can adopt this text: it is on an agenda, or an assembly has voted on it."
        )
    return replace(plan, assent=[], effect=None, needs=[])


def _list_other_assents(council: Council, proposal: Proposal, version: bytes, me: bytes) -> Iterator[str]:
    """Yield the ids of the operations in which a member (`me`) agreed to other versions of a proposal."""
    for motion in council.pending().motions.values():
        effect = motion.effect
        if isinstance(effect, Adopt) and effect.proposal == proposal.id and effect.version != version:
            assents = [id for id, (member, _) in motion.assents.items() if member == me and id not in motion.withdrawn]
            yield from map(format_operation_id, assents)


def _build_plan(
    council: Council, motions: list[GoverningOperation], effect: Admit | Adopt | None, needs: list[bytes], me: bytes
) -> AgreeingAnswer:
    """Return the operations that the member `me` has to sign in order to agree to a change.

    motions: the existing motions for this change.
    effect: the change, used to start a new motion if none of them is open.
    needs: the ids of the operations that a new motion has to depend on.
    """
    pending = council.pending().motions
    groups = group_twins(council)
    motions = [motion for motion in motions if groups.is_lead(motion.id)]
    counts = {motion.id: council.count(pending[motion.id]) for motion in motions if motion.id in pending}
    own_assents = {
        id: [assent for assent in count.assents if council.membership_of(assent) == me] for id, count in counts.items()
    }
    ranked = sorted(motions, key=lambda motion: -len(counts[motion.id].yes) if motion.id in counts else 0)
    plan = AgreeingAnswer(
        motions=[format_operation_id(motion.id) for motion in ranked],
        assent=[
            format_operation_id(id)
            for id, count in counts.items()
            if me not in count.done
            and not groups.is_variant(id)
            and find_prior_join_motion(council, pending[id]) is None
        ],
        effect=effect_data(effect.data()) if effect is not None and not counts else None,
        needs=[format_operation_id(need) for need in needs] if not counts else [],
        given=[
            format_operation_id(assent)
            for id, assents in own_assents.items()
            if not council.passed(id)
            for assent in assents
        ],
    )
    return follow_last_answers(council, plan, me)
