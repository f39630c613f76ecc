"""Motions as the API shows them: what they would do, who agreed, and their state."""

from functools import partial
from typing import Literal

from msgspec.structs import replace

from folkmoot.engine.councils.foreign_subjects import find_asking_council
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot.views.messages.effects import describe_effect, find_unendorsed_subject
from folkmoot.views.messages.federation.referrals import Referral, find_entry_referral, needs_endorsement
from folkmoot.views.messages.federation.rival_histories import list_rival_warnings
from folkmoot.views.messages.json_data import effect_data
from folkmoot.views.messages.motions.effect_wording import word_effect
from folkmoot.views.messages.motions.motion_details import describe_open_motion
from folkmoot.views.messages.motions.motions import describe_motion
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.tellers.key_checks import check_effect_keys
from folkmoot.views.queries.discussion.comments import list_comments
from folkmoot.views.queries.federation.deciding_delegates import name_deciding_federation
from folkmoot.views.queries.federation.late_instructions import find_referral_failure
from folkmoot.views.queries.federation.mandate_renewal import list_lost_mandates
from folkmoot.views.queries.federation.passed_questions import find_passed_question
from folkmoot.views.queries.federation.question_standing import find_motion_standing
from folkmoot.views.queries.motions.decision_status import describe_not_in_force, find_end_reason
from folkmoot.views.queries.motions.group_seats import list_seat_warnings
from folkmoot.views.queries.motions.obsolete_motions import find_superseded_reason
from folkmoot.views.queries.motions.overtaken_rules import find_overtaken_change
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.queries.outcomes.setbacks import find_motion_setback
from folkmoot.views.schemas import Assent, MotionAnswer, Twin
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.motions import can_decide_while_forming, get_matter
from folkmoot_protocol.council.epoch.record import GoverningOperation, Motion
from folkmoot_protocol.council.operations.kinds import Effect, Move, TellersChange
from folkmoot_protocol.council.operations.seats import Instruct, SeatChild
from folkmoot_protocol.ids import format_did_key, format_operation_id


def list_motions(service: CouncilSource, council: Council) -> list[MotionAnswer]:
    """List all motions: open ones first, then the latest first by their authors' clocks. Twins are listed as one.

    A motion that cannot be described is left out, and its error is logged.
    """
    names = PeopleNames(service, council)
    groups = group_twins(council)
    facts = [fact for fact in council.motions.values() if groups.is_lead(fact.id)]
    build_answer = partial(build_motion_answer, service, council, names)
    answers = service.faults.build_each("features", "a motion", facts, build_answer)
    return sorted(answers, key=lambda answer: (answer.state != "open", -answer.time, answer.motion))


def build_motion_answer(
    service: CouncilSource, council: Council, names: PeopleNames, fact: GoverningOperation
) -> MotionAnswer:
    """Describe a motion for the API: what it would do, who has agreed, how many have to, and whether it took effect.

    All twins get the same answer, that of the motion which leads them.

    fact: the operation that made the motion.
    """
    group = group_twins(council).list_group(fact.id)
    fact = council.motions[group[0]]
    body = fact.body
    assert isinstance(body, Move)
    effect: Effect = body.effect
    pending = council.pending().motions.get(fact.id)
    settled = council.settled.get(fact.id)
    kind = str(effect.data()["kind"])
    counts_all = is_idle = lacks_shares = False
    shares = None
    twin_ids = group[1:]
    unaware = frozenset[bytes]()
    if pending is not None:
        count = council.count(pending)
        counts_all = count.whole
        is_idle = count.idle
        unaware = count.unaware
        counted = set(count.assents)
        yes = len(count.yes)
        total = count.of
        needed = count.needed
        met = count.met
        shares = count.shares
        lacks_shares = count.lacks_shares
        twins = council.twins(pending)
        twin_ids = [twin.id for twin in twins if twin.id != fact.id]
        assents: dict[bytes, Motion | None] = {}
        for twin in twins or [pending]:
            for assent, (member, _) in twin.assents.items():
                if not twin_ids or assent in counted or member not in count.yes:  # No one is listed twice as agreeing.
                    assents[assent] = twin
    else:
        recorded = () if settled is None else settled[1].get("assents", ())
        assents = dict.fromkeys(recorded)
        counted = set(recorded)
        yes = len(recorded)
        total = len(recorded)
        needed = len(recorded)
        met = bool(recorded)
    setback = find_motion_setback(council, fact)
    lapsed = setback is not None
    obsolete_reason = None
    if settled is None and pending is not None:
        obsolete_reason = find_superseded_reason(council, pending, service.clock()) or _find_late_instruction_reason(
            service, council, effect
        )
    prior_epoch = None if settled is None or lapsed else settled[0] - 1
    charter = council.charter if prior_epoch is None else council.charters[prior_epoch]
    threshold = charter.thresholds[get_matter(effect)]
    threshold_text = threshold.words()
    if unaware:
        threshold_text = "more than usual, since some agreed without knowing of a competing decision"
    elif counts_all:
        threshold_text = f"{threshold_text if needed == threshold.needed(total) else 'more than 1/2'} of all members, including those who are away"
    wording = word_effect(service, council, names, effect, fact.id)
    notes = describe_open_motion(council, names, fact.id)
    if settled is None:
        notes += list_lost_mandates(service, council, effect, names.language)
        notes += list_seat_warnings(service, council, names, effect)
    elif isinstance(effect, SeatChild):
        notes += list_rival_warnings(council, names, effect.application)
    keys = check_effect_keys(service, council, effect if settled is None else None)
    if isinstance(effect, TellersChange):
        notes += keys.warnings
    state: Literal["open", "effective", "lapsed"] = "effective"
    if lapsed or obsolete_reason is not None:
        state = "lapsed"
    elif settled is None:
        state = "open"
    answer = MotionAnswer(
        motion=format_operation_id(fact.id),
        council=format_operation_id(council.id),
        kind=kind,
        words=describe_motion(
            service, council, names, effect, None if prior_epoch is None else council.charters[prior_epoch]
        ),
        effect=effect_data(effect.data()),
        effect_title=wording.title,
        effect_rows=wording.rows,
        effect_notes=[] if obsolete_reason else notes,
        key_refusal=keys.refusal,
        mover=names.person(fact.membership),
        time=fact.time,
        reason=attachment_text(service, council, fact.id, body.reason),
        threshold=threshold_text,
        yes=yes,
        of=total,
        needed=needed,
        met=met,
        waits=_describe_delay(council, effect) if met and settled is None else None,
        forming=settled is None and _describe_delay(council, effect) is not None,
        state=state,
        epoch=None if settled is None else settled[0],
        why=obsolete_reason if setback is None else setback.why,
        idle=is_idle,
        needs_councils=settled is None and needs_endorsement(council, effect),
        assents=[_build_assent(service, council, names, twin, id, id in counted) for id, twin in assents.items()],
        endorses=None if settled is None else find_unendorsed_subject(council, settled[1]),
        ended=None if settled is None or lapsed else describe_not_in_force(council, names, *settled),
        comments=[comment for id in group for comment in list_comments(service, council, names, id)],
        done=None if settled is None or lapsed else describe_effect(service, council, names, settled[1]),
        final=council.passed(fact.id),
        gone=None if settled is None or lapsed else find_end_reason(council, names, *settled),
        twins=[_build_twin(service, council, names, council.motions[id]) for id in twin_ids],
        shares=None if shares is None else shares[0],
        all_shares=None if shares is None else shares[1],
        lacks_shares=lacks_shares,
        lacking_classes=[] if pending is None else list(council.count(pending).lacking_classes),
        unaware=sorted(map(format_operation_id, unaware)),
        federation=name_deciding_federation(council, None if settled is None else settled[0]),
    )
    if answer.state == "lapsed" and (change := find_overtaken_change(council, fact.id)) and change.merged:
        answer = replace(answer, carried_over=effect_data(change.merged.data()))
    if settled is None and (standing := find_motion_standing(service, council, effect)) is not None:
        is_lead = standing.lead is not None and standing.lead.choice == effect.data()["split"][0][2]
        answer = replace(answer, standing=standing, is_lead=is_lead)
    referral = None if settled is None else find_entry_referral(council, settled[1])
    return answer if referral is None else _follow_referral(service, council, names, answer, referral)


def _follow_referral(
    service: CouncilSource, council: Council, names: PeopleNames, answer: MotionAnswer, referral: Referral
) -> MotionAnswer:
    """Return the answer for a motion that was referred to the member councils, with what has become of it."""
    answer = replace(answer, referred=referral.subject.hex(), done=None)
    if referral.end is None:
        return replace(answer, state="waiting")
    if (failure := find_referral_failure(service, council, referral)) is not None:
        return replace(answer, state="lapsed", why=failure, gone=None)
    return replace(answer, done=describe_effect(service, council, names, referral.end[1]))


def _build_twin(service: CouncilSource, council: Council, names: PeopleNames, fact: GoverningOperation) -> Twin:
    assert isinstance(fact.body, Move)
    reason = attachment_text(service, council, fact.id, fact.body.reason)
    return Twin(format_operation_id(fact.id), names.person(fact.membership), fact.time, reason)


def _find_late_instruction_reason(service: CouncilSource, council: Council, effect: Effect) -> str | None:
    """Return why it is too late to decide how this council votes in a parent council's ballot. None if it is not.

    effect: the change that a motion proposes.
    """
    passed = find_passed_question(service, council, effect.ballot) if isinstance(effect, Instruct) else None
    if passed is not None and not passed.is_by_vote and all(one.ballot.certified for one in passed.ballots):
        return "the council above has counted already"
    if (
        not isinstance(effect, Instruct)
        or (parent := find_asking_council(service.councils, effect.parent, effect.ballot)) is None
    ):
        return None
    ballot = parent.ballot_box.ballots.get(effect.ballot)
    return None if ballot is None or not ballot.certified else "the council above has counted already"


def _describe_delay(council: Council, effect: Effect) -> str | None:
    """Return why a motion to which enough members agree does not take effect yet. None if nothing delays it.

    The only such reason is that the council has fewer members than its charter requires.

    effect: the change that the motion proposes.
    """
    if council.head.forming and not can_decide_while_forming(council.charter, effect):
        return f"the council needs at least {council.charter.size.min} members to decide this"
    return None


def _build_assent(
    service: CouncilSource, council: Council, names: PeopleNames, motion: Motion | None, id: bytes, counts: bool
) -> Assent:
    envelope = service.find_envelope(council.id, id)
    return Assent(
        assent=format_operation_id(id),
        member=names.person(council.membership_of(id)),
        time=0 if envelope is None else envelope.operation.time,
        counts=counts,
        device="" if envelope is None else format_did_key(envelope.operation.author),
        ended=None if motion is None or counts else council.ended(motion, id),
        withdrawn=motion is not None and id in motion.withdrawn,
    )
