"""The pages for joining a parent council: a member pastes its invitation, and all members decide whether to join.

Afterwards they show the progress of joining.
"""

from collections.abc import Sequence
from typing import Any, NamedTuple

from litestar import Response, get
from litestar.params import FromPath, FromQuery
from litestar.response import Redirect

from folkmoot.engine.councils.continuation import needs_resume
from folkmoot.engine.serialization.key_offers import parse_seat_invitation
from folkmoot.formats.parsing.answer_days import ANSWER_DAYS, suggest_answer_days
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.federation.referrals import find_referral, find_waiting
from folkmoot.views.messages.motions.motion_details import describe_joining
from folkmoot.views.messages.motions.movers import list_reasons, list_signed_reasons
from folkmoot.views.messages.motions.objections import list_objections
from folkmoot.views.messages.phrases import format_term
from folkmoot.views.queries.federation.applicant_codes import find_own_code
from folkmoot.views.queries.federation.departures import has_lost_seat
from folkmoot.views.queries.federation.mandate_renewal import Term, find_waiting_mandate, plan_term, select_substitutes
from folkmoot.views.queries.federation.mandates import (
    list_mandates,
    list_retired_keys,
    list_substitutes,
    list_used_delegate_keys,
)
from folkmoot.views.queries.federation.parent_membership import find_prior_join_motion, list_join_motions
from folkmoot.views.queries.federation.seats import list_parents
from folkmoot.views.queries.federation.tier_count import count_tiers
from folkmoot.views.queries.motions.motions import build_motion_answer
from folkmoot.views.queries.motions.obsolete_motions import find_superseded_reason
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.schemas.mandates import MandateAnswer
from folkmoot.web.components.federation.commune_invitation import format_join_reason
from folkmoot.web.components.federation.parent_addresses import render_new_addresses
from folkmoot.web.components.federation.parent_membership import encode_delegates
from folkmoot.web.delegate_roles import find_home_visit
from folkmoot.web.federation_terms import describe_early_end
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.council.epoch.record import Motion
from folkmoot_protocol.council.federation.waiting_effects import compute_subject
from folkmoot_protocol.council.operations.seats import Join, Mandated, Resume
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_operation_id
from folkmoot_protocol.light_client.mandate import Delegate


class _DelegateConsent(NamedTuple):
    """The data that a phone needs to sign its owner's consent to be our delegate in a parent council.

    parent: the parent council's id.
    person: the owner's `did:key`.
    spent: the keys that our delegates have already used there, separated by spaces.
    others: the earlier consents of other people, as JSON.
    """

    parent: str
    person: str
    spent: str
    term: Term
    others: str


def _get_resume_state(visit: Visit) -> str:
    """Return "possible" or "rules" (they are too old for it) if joining needs a `resume`, and otherwise ""."""
    if not needs_resume(visit.council):
        return ""
    return "possible" if visit.council.charter.behaviour.resumes_seats else "rules"


def build_joining_fields(visit: Visit) -> dict[str, Any]:
    """Return the template's values for a form that asks this council to join a parent."""
    term = plan_term(visit.council, [visit.person], visit.service.clock())
    home = find_home_visit(visit)
    reader = home.names.person(home.me)
    return {
        "person": format_did_key(visit.person),
        "own_name": reader.own_name or reader.name,
        "term": term,
        "term_words": describe_early_end(visit, [visit.person], term) or format_term(*term, visit.names.language),
        "resume": _get_resume_state(visit),
    }


def _build_delegate_consent(visit: Visit, parent: bytes, others: Sequence[Delegate]) -> _DelegateConsent:
    council = visit.council
    spent = list_used_delegate_keys(council, parent) | list_retired_keys(visit.service, council, parent)
    return _DelegateConsent(
        format_operation_id(parent),
        format_did_key(visit.person),
        " ".join(format_did_key(device) for device in sorted(spent)),
        plan_term(council, [visit.person, *(one.person for one in others)], visit.service.clock()),
        encode_delegates(others),
    )


@get("/c/{council:str}/together", sync_to_thread=False)
def show_parent_invitation(
    visit: VisitDependency, text: FromQuery[str] = "", start: FromQuery[bool] = False
) -> Response[str]:
    """Show the form for an invitation to a parent council, and what joining it would mean.

    From there, a member can ask the others whether to join.

    text: the invitation, as the member pasted it; empty at first.
    start: whether to show the form that founds a parent council instead.
    """
    address = None
    message = ""
    is_invalid = False
    if text.strip():
        try:
            address, message = parse_seat_invitation(text)
        except Malformed:
            is_invalid = True
    if address is not None and (page := render_new_addresses(visit, address)) is not None:
        return page
    if address is not None and (
        address.council in visit.council.head.parents
        or list_join_motions(visit.council, address.council)
        or find_waiting(visit.council, Join(address.council))
    ):
        return _render_question(visit, format_operation_id(address.council))
    name = "" if address is None else collapse_spaces(address.name)
    consent = None if address is None else _build_delegate_consent(visit, address.council, [])
    return render_page(
        visit,
        "join_parent_council.html",
        "us",
        text=text,
        start=start,
        answer_days=ANSWER_DAYS,
        suggested_days=suggest_answer_days(count_tiers(visit.service, visit.council) + 1),
        wrong=is_invalid,
        ourselves=address is not None and address.council == visit.council.id,
        way=address,
        name=name,
        words=message,
        means=describe_joining(name, get_reader(visit).language),
        speaking=consent,
        **build_joining_fields(visit),
        join_reason=None if address is None else format_join_reason(address, message),
    )


@get("/c/{council:str}/together/{parent:str}", sync_to_thread=False)
def show_join_question(visit: VisitDependency, parent: FromPath[str]) -> Response[str]:
    """Show the page that asks members whether to join a parent council, and names the proposed delegates.

    Once they have decided, the page shows the progress of joining.

    parent: the parent council's id.
    """
    return _render_question(visit, parent)


def _render_question(visit: Visit, parent: str) -> Response[str]:
    """Render the page with the question whether to join a parent council, or with its progress.

    Someone who opens an invitation that other members have already proposed to accept gets the same page.
    """
    id = parse_operation_id(parent)
    council = visit.council
    join_motions = list_join_motions(visit.council, id)
    mandate_motions = _list_mandate_motions(visit, id)
    has_joined = id in council.head.parents
    referral = find_referral(council, compute_subject(Join(id)))
    is_waiting = referral is not None and referral.state == "waits"
    if not has_joined and not join_motions and not (is_waiting and mandate_motions):
        if referral is None:
            raise AccessDenied
        return Redirect(f"{visit.path}/question/{referral.subject.hex()}")
    best = max(
        mandate_motions,
        key=lambda motion: (len(motion.get_effect(Mandated).delegates), len(council.count(motion).yes), motion.time),
        default=None,
    )
    join_motion = None if has_joined or not join_motions else join_motions[0]
    asked = [motion for motion in (join_motion, best) if motion is not None]
    stands = next((one for one in list_parents(visit.service, council, visit.names) if one.council == parent), None)
    resume = "" if stands is not None and stands.seat else _get_resume_state(visit)
    resumes = [motion for motion in group_twins(council).pending if resume and motion.effect == Resume(council.id)]
    asked[1:1] = resumes[:1]
    names = visit.names
    twins = [id for motion in asked for id in group_twins(council).list_group(motion.id)]
    delegates = [] if best is None else list(best.get_effect(Mandated).delegates)
    mandate = next((entry for entry in list_mandates(visit.service, council) if entry.parent == parent), None)
    counts = [council.count(motion) for motion in asked if find_prior_join_motion(council, motion) is None]
    substitutes = select_substitutes(council, visit.person, list_substitutes(council, id), visit.service.clock())
    weakest = min(counts, key=lambda count: len(count.yes), default=None)
    asks = [format_operation_id(motion.id) for motion in asked]
    deferred = [council.count(motion) for motion in asked if find_prior_join_motion(council, motion) is not None]
    return render_page(
        visit,
        "join_parent_ballot.html",
        "us",
        parent=parent,
        name=names.council(id),
        asks=asks,
        unanswered=[one for one in asks if "motion.assent" in visit.get_actions(one).allowed],
        can_withdraw=any("motion.assent" in visit.get_actions(one).undoable for one in asks),
        is_delegate_deferred=any(visit.me not in count.yes for count in deferred),
        join=None if join_motion is None else format_operation_id(join_motion.id),
        belongs=has_joined,
        chosen=find_waiting_mandate(council, id),
        code=find_own_code(council, id),
        speaks=[names.key_holder(delegate.person) for delegate in delegates],
        mandate=mandate if _is_running(mandate) else None,
        words=_find_invitation_text(visit, join_motions),
        means=describe_joining(names.council(id), get_reader(visit).language),
        yes=0 if weakest is None else len(weakest.yes),
        needed=0 if weakest is None else weakest.needed,
        lacks_shares=any(count.lacks_shares for count in counts),
        mine=all(visit.me in count.yes for count in counts),
        refused=bool(asked) and visit.me in list_objections(visit.service, council, twins),
        stands=stands,
        has_lost_seat=has_lost_seat(visit.service, council, id),
        resume=resume,
        can_resume=bool(resumes) and council.head.members[visit.me].has_vote,
        lacks_resume=resume == "possible" and not resumes,
        first=_build_delegate_consent(visit, id, delegates or substitutes),
        offered=any(delegate.person == visit.person for delegate in delegates),
    )


def _is_running(mandate: MandateAnswer | None) -> bool:
    return mandate is not None and mandate.state == "running" and bool(mandate.delegates)


def _list_mandate_motions(visit: Visit, parent: bytes) -> list[Motion]:
    """List the open motions about who represents us in a parent council."""
    motions = group_twins(visit.council).pending
    mandate = visit.council.head.mandates.get(parent)
    now = visit.service.clock()
    candidates = [
        motion
        for motion in motions
        if isinstance(motion.effect, Mandated)
        and motion.effect.parent == parent
        and find_superseded_reason(visit.council, motion, now) is None
    ]
    if mandate is None:
        return candidates
    # Candidates who were proposed before the last decision are no longer asked about. Terms that were proposed on the
    # same day begin together, but the decision ended the support for the earlier ones.
    current = list[Motion]()
    for motion in candidates:
        effect = motion.get_effect(Mandated)
        is_rival = effect.since == mandate.since and effect.delegates[0].person != mandate.delegates[0][0]
        if effect.since > mandate.since or (is_rival and visit.council.count(motion).yes):
            current.append(motion)
    return current


def _find_invitation_text(visit: Visit, join_motions: Sequence[Motion]) -> str | None:
    """Return the parent council's invitation text, which is stored as the reason of a motion to join it, or None.

    If members passed on different texts, all are returned, each with the member's name.

    join_motions: this council's motions to join that parent council.
    """
    facts = [visit.council.motions[motion.id] for motion in join_motions]
    answers = [build_motion_answer(visit.service, visit.council, visit.names, fact) for fact in facts]
    texts = {text for _, text in list_reasons(answers)}
    return next(iter(texts), None) if len(texts) < 2 else "\n\n".join(list_signed_reasons(answers))


ROUTES = [show_parent_invitation, show_join_question]
