"""Say whether an operation has done what it was signed for, as far as the logs on this node show."""

from typing import Final

from msgspec.structs import replace

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.failure_reasons import describe_failure
from folkmoot.views.messages.federation.referrals import find_entry_referral
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.appointment_fate import find_appointment_fate
from folkmoot.views.queries.ballots.vote_progress import (
    build_ballot_progress,
    build_instruction_progress,
    build_vote_progress,
)
from folkmoot.views.queries.federation.endorsements import get_endorsement
from folkmoot.views.queries.federation.lead_progress import build_answer_progress
from folkmoot.views.queries.ineffective_operations import reason_without_effect
from folkmoot.views.queries.motions.assent_fate import find_item_fate
from folkmoot.views.queries.motions.assent_lines import describe_assent_fate
from folkmoot.views.queries.motions.decision_status import find_end_reason
from folkmoot.views.queries.motions.motions import build_motion_answer
from folkmoot.views.queries.motions.obsolete_motions import find_obsolete_reason, is_already_done
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.queries.outcomes.question_outcomes import QuestionOutcomes
from folkmoot.views.schemas.log import LastAssent, ProgressAnswer
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.discussion.proposals import Proposal
from folkmoot_protocol.council.epoch.record import OWN_ACT_BODIES
from folkmoot_protocol.council.epoch_entry import EpochEntry, MandateEntry, RecallEntry
from folkmoot_protocol.council.federation.epochs_to_carry import is_on_branch
from folkmoot_protocol.council.operations.kinds import OPERATION_KINDS, Adopt, Move
from folkmoot_protocol.ids import Membership, format_operation_id

_IN_FORCE: Final = ProgressAnswer.done("This is in force.")
_UNRECORDED: Final = ProgressAnswer.pending("The tellers have not recorded this yet.")
_UNENDORSED: Final = ProgressAnswer.pending("This is decided, but the member councils have not endorsed it yet.")


def build_progress(service: CouncilSource, council: Council, id: bytes, member: bytes | None = None) -> ProgressAnswer:
    """Return whether the operation `id` has reached its goal, still can, or has failed.

    member: the membership whose assent gives the fate; by default the signer's.
    """
    progress = _follow_operation(service, council, id)
    member = member or council.membership_of(id)
    if member is None or (found := find_item_fate(service, council, id, member)) is None:
        return progress
    words = describe_assent_fate(service, council, found, PeopleNames(service, council).language)
    agrees = found.last[0].agrees and found.fate != "crossed"
    answer = LastAssent(format_operation_id(found.last[0].motion), agrees, found.is_asked, words)
    return replace(progress, fate=found.fate, answer=answer)


def _follow_operation(service: CouncilSource, council: Council, id: bytes) -> ProgressAnswer:
    envelope = service.find_envelope(council.id, id)
    if envelope is None or id not in council.dag.rows:
        return ProgressAnswer.pending(f"This node has no operation {format_operation_id(id)} in this council's log.")
    kind = envelope.operation.kind
    body = envelope.operation.body
    is_valid = id not in council.without_effect and council.dag.is_kept(council.dag.rows[id])
    if is_valid and kind in ("ballot.cast", "proxy.cast"):
        return build_vote_progress(service, council, council.ballot_box.ballots[body["ballot"]], id)
    if is_valid and kind == "motion.assent":
        return _follow_operation(service, council, body["motion"])
    if (reason := reason_without_effect(service, council, id)) is not None:
        return ProgressAnswer.failed("without-effect", f"This was recorded, but has no effect: {reason}")
    if id in council.ballot_box.ballots:
        return build_ballot_progress(service, council, council.ballot_box.ballots[id])
    if id in council.motions:
        return _follow_motion(service, council, id)
    if id in council.discussion.proposal_of:
        return _follow_version(service, council, id)
    if kind == "council.request":
        return _follow_request(council, id)
    if OPERATION_KINDS.get(kind) in OWN_ACT_BODIES:
        return _IN_FORCE if id in council.settled else _UNRECORDED
    stored = ProgressAnswer.failed("kind", f"This is stored. There is nothing to wait for after {kind}.")
    if kind != "proxy.give":
        return stored
    assembly = council.assemblies[body["call"]]
    member = Membership(assembly.proxies.all[id].voter)
    return replace(stored, fate=find_appointment_fate(council, assembly, member, service.earliest_clock()))


def _follow_request(council: Council, id: bytes) -> ProgressAnswer:
    if id in council.head.members:
        return ProgressAnswer.done("This person is a member.")
    if id in council.pending().requests:
        return ProgressAnswer.pending("The council has not admitted this person yet.")
    return ProgressAnswer.failed("lapsed", "This request to join is no longer open.")


def _follow_motion(service: CouncilSource, council: Council, id: bytes) -> ProgressAnswer:
    """Return the progress of a motion, or of another motion or a ballot that has since decided the same."""
    fact = council.motions[id]
    settled = council.settled.get(group_twins(council).get_lead(id))
    if settled is not None and settled[1]["kind"] != "lapse":
        return _follow_decision(service, council, *settled)

    def is_equal(entry: EpochEntry) -> bool:
        assert isinstance(fact.body, Move)
        is_change = entry["kind"] not in ("lapse", "decision") and "reason" in entry
        return is_change and is_already_done(council, entry["reason"], entry, fact.body.effect)

    for epoch, entry in reversed(council.settled.values()):
        if epoch <= council.dag.epoch[council.dag.rows[id]]:
            break
        if is_equal(entry):
            return _follow_decision(service, council, epoch, entry)
    if any(map(is_equal, council.coming_effects())):
        return _UNRECORDED
    assert isinstance(fact.body, Move)
    if (progress := build_answer_progress(service, council, fact.body.effect)) is not None:
        return progress
    motion = build_motion_answer(service, council, PeopleNames(service, council), fact)
    if motion.state == "lapsed":
        return ProgressAnswer.failed("lapsed", f"This did not take effect: {describe_failure(motion.why)}.")
    if not motion.met and motion.standing is not None and motion.standing.tally is None:
        return ProgressAnswer.pending(f"This answer does not lead. {motion.standing.summary}")
    if not motion.met:
        return ProgressAnswer.pending(f"The motion is open: {motion.yes} of the {motion.needed} needed agree.")
    return _UNRECORDED if motion.waits is None else ProgressAnswer.pending(f"The motion waits: {motion.waits}.")


def _follow_decision(service: CouncilSource, council: Council, epoch: int, entry: EpochEntry) -> ProgressAnswer:
    """Return the progress of a decision, given the number of its epoch and the entry in that epoch's record."""
    if (referral := find_entry_referral(council, entry)) is not None:
        if referral.end is None:
            return _UNENDORSED
        if referral.failure is not None:
            rule = "not-endorsed" if referral.state == "returned" else "lapsed"
            return ProgressAnswer.failed(rule, f"This did not take effect: {describe_failure(referral.failure)}.")
        epoch, entry = referral.end
    if entry["kind"] == "instruct":
        return build_instruction_progress(service, council, epoch, entry)
    if entry["kind"] == "adopt" and council.head.adopted[entry["proposal"]].version == entry["version"]:
        return _follow_version(service, council, entry["version"])
    if (reason := find_end_reason(council, PeopleNames(service, council), epoch, entry)) is not None:
        return ProgressAnswer.failed("replaced", f"This was decided, but is not in force: {reason}.")
    if entry["kind"] in ("mandate", "recall") and not _has_reached_parent(service, council, epoch, entry):
        return ProgressAnswer.pending("This is decided, but the common council has not recorded it yet.")
    return _IN_FORCE


def _has_reached_parent(
    service: CouncilSource, council: Council, epoch: int, entry: MandateEntry | RecallEntry
) -> bool:
    """Return whether the common council knows of a mandate or a recall, or need not because there is no seat yet."""
    if (parent := service.councils.get(entry["parent"])) is None:
        return bool(entry["kind"] == "mandate")  # A council chooses its delegates before it may read that log.
    links = (link for link in parent.head.seats.values() if link.council == council.id)
    return all(link.number >= epoch and is_on_branch(council, link) for link in links)


def _follow_version(service: CouncilSource, council: Council, id: bytes) -> ProgressAnswer:
    """Return whether exactly this version of a text is in force. A proposal's id is that of its first version."""
    proposal = council.discussion.proposals[council.discussion.proposal_of[id]]
    adopted = council.head.adopted.get(proposal.id)
    coming = council.adopted(proposal.id)
    if adopted is not None and adopted.version == id:
        if proposal.id not in council.head.referred:
            return _IN_FORCE
        endorsement = get_endorsement(service, council, id)
        words = f"This text is adopted, but not in force ({endorsement.words})."
        has_failed = endorsement.state in ("returned", "lapsed")
        return ProgressAnswer.failed("not-endorsed", words) if has_failed else ProgressAnswer.pending(words)
    if (in_force := council.head.in_force(proposal.id)) is not None and in_force.version == id:
        return _IN_FORCE
    if coming != adopted:
        return _UNRECORDED
    effect = Adopt(proposal.id, id, None if adopted is None else adopted.version, adopted.matter if adopted else "")
    is_voted_on = any(ballot in council.ballot_box.running for ballot in council.ballot_box.adopting.get(id, ()))
    if (reason := find_obsolete_reason(council, effect, by_vote=is_voted_on)) is not None:
        return ProgressAnswer.failed("lapsed", f"This text cannot be adopted: {describe_failure(reason)}.")
    if not is_voted_on and QuestionOutcomes(service, council).find(id).stage == "refused":
        return ProgressAnswer.failed("rejected", "A ballot has rejected this text.")
    if adopted is not None and not is_voted_on and not _can_replace(council, proposal, effect):
        return ProgressAnswer.failed(
            "replaced", f"Another version was adopted: {format_operation_id(adopted.version)}."
        )
    return ProgressAnswer.pending("This text has not been adopted yet.")


def _can_replace(council: Council, proposal: Proposal, effect: Adopt) -> bool:
    """Return whether a version builds on the adopted one, or an open motion would put it in that one's place."""
    base = proposal.versions[effect.version].replaces
    while base is not None and base != effect.replaces:
        base = proposal.versions[base].replaces
    moved = (one.effect for one in council.pending().motions.values() if isinstance(one.effect, Adopt))
    return base is not None or any((one.version, one.replaces) == (effect.version, effect.replaces) for one in moved)
