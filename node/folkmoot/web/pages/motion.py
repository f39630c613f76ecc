"""The page of a motion, such as one to admit a member, fill an office or change the rules.

Members decide a motion by signing their agreement. Proposed texts have pages of their own.
"""

from collections.abc import Iterator
from typing import NamedTuple

from litestar import Response, get
from litestar.params import FromPath
from litestar.response import Redirect
from msgspec.structs import replace

from folkmoot.views.messages.ballots.assembly_rules import describe_newcomer_shares
from folkmoot.views.messages.discussion.attachments import signed_at
from folkmoot.views.messages.federation.delegate_wording import adapt_reader
from folkmoot.views.messages.federation.relay_notes import describe_blind_yes
from folkmoot.views.messages.federation.rival_histories import list_rival_warnings
from folkmoot.views.messages.json_data import effect_data, get_reason
from folkmoot.views.messages.motions.assent_counts import describe_lacking_classes
from folkmoot.views.messages.motions.motion_details import list_motion_consequences
from folkmoot.views.messages.motions.motion_status import (
    describe_held_shares,
    describe_motion_status,
    describe_repeated_assent,
)
from folkmoot.views.messages.motions.movers import describe_twins, list_reasons
from folkmoot.views.messages.motions.objections import list_objections
from folkmoot.views.messages.tellers.key_checks import check_effect_keys
from folkmoot.views.pending.registry import list_pending_items
from folkmoot.views.queries import councils
from folkmoot.views.queries.ballots.ballot_states import is_undecided
from folkmoot.views.queries.discussion.proposal_status import is_reserved
from folkmoot.views.queries.federation.mandate_renewal import describe_dependent_mandates, list_lost_mandates
from folkmoot.views.queries.federation.mandates import list_delegate_seats
from folkmoot.views.queries.federation.recall_drafts import plan_recall
from folkmoot.views.queries.federation.seats import is_common_council
from folkmoot.views.queries.members.margin import list_outdated_signers
from folkmoot.views.queries.members.repeated_requests import find_shown_request, list_own_requests
from folkmoot.views.queries.motions import motions
from folkmoot.views.queries.motions.assent_operations import build_assent_plan
from folkmoot.views.queries.motions.doubtful_decisions import describe_motion_doubt
from folkmoot.views.queries.motions.group_seats import list_seat_warnings
from folkmoot.views.queries.motions.overtaken_rules import find_overtaken_change, list_supporters
from folkmoot.views.queries.motions.related_items import list_related_items
from folkmoot.views.queries.motions.twins import group_twins
from folkmoot.views.schemas import MotionAnswer, RequestAnswer
from folkmoot.views.schemas.ballot_drafts import RecallPlan
from folkmoot.web.components.ballots.secret_votes import check_programs
from folkmoot.web.components.ballots.voted_texts import add_subject, can_show_all, list_parent_texts
from folkmoot.web.components.discussion.change import ChangeView, build_change
from folkmoot.web.components.discussion.discussion import build_discussion
from folkmoot.web.components.federation.matters import list_affected_texts
from folkmoot.web.components.federation.parent_council import find_parent_ballot
from folkmoot.web.components.motions.carried_rules import build_carried_rules
from folkmoot.web.components.motions.last_answer import build_answer_line
from folkmoot.web.components.motions.voices import find_reply, list_objectors
from folkmoot.web.components.pending_items import describe_silent_members, find_next_item, is_recently_decided
from folkmoot.web.components.tellers.tellers import (
    is_signing_unfinished,
    list_leaving_warnings,
    list_replacement_warnings,
)
from folkmoot.web.effect_views import view_effect
from folkmoot.web.federation_terms import view_instructed_effect
from folkmoot.web.pages.new_ballot_or_proposal import can_open_ballot
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.epoch.motions import get_matter
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.base import Body
from folkmoot_protocol.council.operations.kinds import (
    Admit,
    Adopt,
    CharterChange,
    Effect,
    Move,
    Rekey,
    Remove,
    TellersChange,
)
from folkmoot_protocol.council.operations.seats import Instruct, Mandated, Part, Recall, SeatChild
from folkmoot_protocol.council.teller_tasks.tiers_notice import compute_shortest_vote
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_operation_id
from folkmoot_protocol.time_units import DAY_SECONDS


@get("/c/{council:str}/m/{motion:str}")
async def show_motion(visit: VisitDependency, motion: FromPath[str]) -> Response[str]:
    """Show the page of a motion, or of a request to join.

    motion: the id of either. A request has a page even before anyone has proposed to admit the applicant.
    """
    texts = await _list_texts(visit, parse_operation_id(motion))
    request_id = _get_request_id(visit, parse_operation_id(motion))
    if (shown_request := find_shown_request(visit.council, request_id)) != request_id:
        return Redirect(f"{visit.path}/m/{format_operation_id(shown_request)}")
    request = _find_request(visit, parse_operation_id(motion))
    if request is not None and request.waits is not None:
        return Redirect(f"{visit.path}/question/{request.waits}")
    answer = _find_motion(visit, parse_operation_id(request.motions[0] if request and request.motions else motion))
    if request is None and answer is None:
        raise AccessDenied
    is_open = answer is None or answer.state == "open"
    groups = group_twins(visit.council)
    lead = None if answer is None else parse_operation_id(answer.motion)
    alike = list[bytes]()
    if lead is not None:
        alike = groups.list_alike(lead) if is_open else [lead]
    if lead is not None and is_open and groups.is_variant(lead):
        return Redirect(f"{visit.path}/m/{format_operation_id(alike[0])}")
    overtaken = None if lead is None else find_overtaken_change(visit.council, lead)
    if overtaken and lead in overtaken.motions and lead != (page := overtaken.successor or overtaken.motions[0]):
        return Redirect(f"{visit.path}/m/{format_operation_id(page)}")
    alike += [id for id in overtaken.motions if id != lead] if overtaken else []
    answer = _apply_nearest_count(visit, request, answer)
    subject_ids: list[bytes] = (
        [*list_own_requests(visit.council, parse_operation_id(request.request))] if request else []
    )
    for alike_id in sorted(alike, key=lambda id: id != lead):
        subject_ids += groups.list_group(alike_id)
    objections = list_objections(visit.service, visit.council, subject_ids)
    effect = Admit(parse_operation_id(motion)) if lead is None else _get_effect(visit, lead)
    effect = (overtaken and overtaken.merged) or effect
    assert effect is not None
    if is_open and isinstance(effect, Adopt) and is_reserved(visit.council, effect.proposal):
        return Redirect(f"{visit.path}/p/{format_operation_id(effect.proposal)}")  # which says why no one can agree
    if is_open and isinstance(effect, Adopt) and texts and texts[0].vote:
        return Redirect(texts[0].address)
    plan = build_assent_plan(visit.service, visit.council, parse_operation_id(motion), visit.me) if is_open else None
    decided_at = (
        None
        if answer is None or answer.epoch is None
        else signed_at(visit.service, visit.council, visit.council.branch.links[answer.epoch].operation)
    )
    me = format_operation_id(visit.me)
    language = get_reader(visit).language
    has_answered = visit.me in objections or any(
        assent.member.membership == me for assent in (answer.assents if answer else ())
    )
    supporters = {assent.member.membership for assent in (answer.assents if answer else ()) if assent.counts}
    alike_motions = [found for id in alike if (found := _find_motion(visit, id)) is not None]
    reasons = list_reasons(alike_motions)
    others = (one for one in alike_motions if parse_operation_id(one.motion) != lead)
    signed_reasons = [(one.mover, reason) for one in others if (reason := get_reason(one.effect))]
    shown = view_effect(visit, effect.data(), lead)
    if overtaken:  # They may have disagreed before they agreed.
        earlier = list_supporters(visit.service, visit.council, overtaken)
        remarks = visit.council.discussion.remarks
        objections = {
            who: id for who, id in objections.items() if who not in earlier or remarks[id].on not in overtaken.motions
        }
    concerned = effect.membership if isinstance(effect, Remove | Rekey) else None
    reply = None if concerned is None else find_reply(visit, subject_ids, concerned)
    heard = {*supporters, *([reply.member.membership] if reply else [])}
    is_replacement = bool(list_replacement_warnings(visit, effect))
    goes_to_communes = answer is not None and answer.needs_councils and not is_replacement
    is_pending = is_open or (overtaken and overtaken.merged)
    warnings = _list_warnings(visit, effect, lead) if is_pending else []
    if isinstance(effect, SeatChild) and not is_pending:
        warnings = list_rival_warnings(visit.council, visit.names, effect.application)
    key_check = check_effect_keys(visit.service, visit.council, effect if is_open else None)
    next_item = None
    if has_answered and (is_pending or is_recently_decided(visit, decided_at)):
        next_item = find_next_item(visit, *map(format_operation_id, subject_ids))
    return render_page(
        visit,
        "motion.html",
        "proposals",
        request=request,
        it=answer,
        shown=shown._replace(groups=[], address="") if texts and isinstance(effect, Adopt) else shown,
        above=view_instructed_effect(visit, effect) if is_open else None,
        question=format_operation_id(effect.ballot)
        if isinstance(effect, Instruct) and find_parent_ballot(visit, effect.ballot)
        else None,
        carried=overtaken and build_carried_rules(visit, overtaken),
        texts=texts,
        is_own_text=isinstance(effect, Adopt),
        warnings=[*warnings, lead and describe_motion_doubt(visit.council, lead, language)],
        matter=is_open and get_matter(effect),
        reasons=[one for one in reasons if one not in signed_reasons],
        signed_reasons=signed_reasons,
        reply=reply,
        voices=list_objectors(
            visit, {who: id for who, id in objections.items() if format_operation_id(who) not in heard}
        ),
        needs=list(filter(None, _list_needs(visit, answer, goes_to_communes))) if answer and is_open else [],
        goes_to_communes=goes_to_communes,
        key_check=key_check,
        can_agree=shown.is_readable
        and not key_check.is_contradicted
        and not describe_blind_yes(visit.service, effect)
        and (can_show_all(texts) or _instructs_against(effect)),
        agree=plan,
        line=build_answer_line(visit, lead or parse_operation_id(motion)),
        again=describe_repeated_assent(answer, adapt_reader(get_reader(visit), answer.federation))
        if answer and is_open
        else None,
        decided=decided_at,
        state=None if answer is None else describe_motion_status(answer, get_reader(visit)),
        concerned=concerned == visit.me,
        reckoned=visit.names.person(effect.membership).name
        if is_open and isinstance(effect, Remove) and visit.council.charter.behaviour.removals_count_the_member
        else None,
        refused=visit.me in objections,
        unheard=None if goes_to_communes else describe_silent_members(visit, format_operation_id(subject_ids[0])),
        after=next_item,
        joining=request is not None,
        together=None if answer is None or request is not None else describe_twins(answer, language),
        vote=_offer_vote(visit, answer, effect),
        recall_vote=_offer_recall_vote(visit, answer, effect),
        shares=describe_newcomer_shares(visit.council, language),
        counts=isinstance(effect, TellersChange),
        unfinished=isinstance(effect, TellersChange) and is_signing_unfinished(visit, subject_ids[0]),
        communes=is_common_council(visit.council),
        discussion=build_discussion(visit, subject_ids[0], subject_ids[0], supporters=supporters, related=subject_ids),
    )


def _list_warnings(visit: Visit, effect: Effect, id: bytes | None) -> list[str]:
    """List what members should know before they agree, and the rows do not say. id: the motion, if there is one."""
    council = visit.council
    language = visit.names.language
    warnings = [
        *(list_replacement_warnings(visit, effect) or list_motion_consequences(council, visit.names, effect, language)),
        *(list_leaving_warnings(visit, effect.parent) if isinstance(effect, Part) else ()),
        *_list_program_warnings(visit, effect),
        *list_side_effects(visit, effect),
        *list_seat_warnings(visit.service, council, visit.names, effect),
    ]
    if isinstance(effect, SeatChild):
        warnings.append(
            language.gettext(
                "If the code differs, or you do not want them to join, do not agree, and tell the other delegates why."
            )
        )
    motion = council.pending().motions.get(id or b"")
    if motion is not None and list_outdated_signers(council, motion, visit.service.clock()):
        warnings.append(
            language.gettext(
                "This member was quiet, but has taken part since. Those who agreed before are asked to withdraw."
            )
        )
    return warnings


def _list_needs(visit: Visit, answer: MotionAnswer, goes_to_communes: bool) -> Iterator[str | None]:
    """Yield what an open motion needs apart from its number of supporters."""
    language = visit.names.language
    if answer.forming:
        yield language.gettext("It can be decided once enough people have joined.")
    elif answer.lacks_shares or answer.met:
        yield describe_motion_status(answer, get_reader(visit)).words
    yield describe_held_shares(answer, language)
    yield describe_lacking_classes(answer.lacking_classes, language)
    if goes_to_communes:
        yield language.gettext("The communes are then asked, and it comes into force once enough of them agree.")


class VoteOffer(NamedTuple):
    """A ballot that the reader can open on a motion's effect.

    effect: its CBOR encoding, in hex.
    days: how long the ballot runs.
    """

    effect: str
    days: int


def _offer_vote(visit: Visit, answer: MotionAnswer | None, effect: object) -> VoteOffer | None:
    """Offer a ballot on new keys whose motion only lacks shares, unless one is running or the reader cannot open it."""
    if answer is None or answer.state != "open" or not answer.lacks_shares or not isinstance(effect, Rekey):
        return None
    ballots = [
        ballot for ballot in visit.council.ballot_box.running.values() if read_effect(ballot.body.effect) == effect
    ]
    if not can_open_ballot(visit) or any(is_undecided(visit.service, visit.council, ballot) for ballot in ballots):
        return None
    # The extra day is for the ballot to reach the tellers.
    notice_days = -(-compute_shortest_vote(visit.council, effect) // DAY_SECONDS)
    return VoteOffer(encode(effect.data()).hex(), notice_days + 1)


class RecallVote(NamedTuple):
    """The vote on a recall that has a motion. parent, person: the ids of the federation and the delegate."""

    parent: str
    person: str
    plan: RecallPlan


def _offer_recall_vote(visit: Visit, answer: MotionAnswer | None, effect: object) -> RecallVote | None:
    """Offer a vote on a recall that lacks agreement. Members who stay silent can hold it up as long as they like."""
    if answer is None or answer.state != "open" or answer.met or answer.forming or not isinstance(effect, Recall):
        return None
    plan = plan_recall(visit.hall.local, visit.service, visit.council, visit.me, effect)
    if plan.running is None and plan.opening is None:
        return None
    return RecallVote(format_operation_id(effect.parent), format_did_key(effect.person), plan)


def _list_program_warnings(visit: Visit, effect: object) -> list[str]:
    """Return warnings about computers that are too old for the rules to which a motion would switch."""
    listed = effect.charter.get("rules") if isinstance(effect, CharterChange) else None
    rules = [str(rule) for rule in listed] if isinstance(listed, list) else []
    if set(rules) <= set(visit.council.charter.rules):
        return []
    stops, old = check_programs(visit, rules)
    return [stops, *old] if stops else old


def list_side_effects(visit: Visit, effect: object) -> list[str]:
    """Return warnings about the side effects of the change that a motion proposes (`effect`), one sentence or two each.

    They name the parent councils in which we would lose our delegate, the texts of parent councils that would begin or
    cease to apply to us, and open ballots and motions on the same subject.
    """
    data = effect_data(effect.data()) if isinstance(effect, Body) else None
    related = list_related_items(visit.service, visit.council, visit.names, data, by_vote=False)
    return [
        *_list_lost_delegates(visit, effect),
        *list_affected_texts(visit, effect),
        *(item.words for item in related),
    ]


def _list_lost_delegates(visit: Visit, effect: object) -> list[str]:
    """Return a warning for each parent council in which a motion would leave us without our current delegate.

    For example: "Ana represents us in Valley Council. Ben would take over." Empty unless the motion removes a member or
    gives them new keys, or ends mandates in higher tiers.

    effect: the change that the motion would make.
    """
    if isinstance(effect, Mandated | Part):
        return list_lost_mandates(visit.service, visit.council, effect, visit.names.language)
    if not isinstance(effect, Remove | Rekey):
        return []
    language = get_reader(visit).language
    name = visit.names.person(effect.membership).name
    warnings = []
    for parent, _ in list_delegate_seats(visit.service, visit.council, effect.membership):
        mandate = visit.council.head.mandates.get(parent.id)
        parent_name = visit.names.council(parent.id)
        substitutes = () if mandate is None else mandate.delegates[1:]
        if substitutes:
            successor = visit.names.key_holder(substitutes[0][0])
            warnings.append(
                language.gettext(
                    "%(name)s represents us in %(council)s. %(other)s would take over.",
                    name=name,
                    council=parent_name,
                    other=successor,
                )
            )
        else:
            warnings.append(
                language.gettext(
                    "%(name)s represents us in %(council)s. No one would take over until we choose someone.",
                    name=name,
                    council=parent_name,
                )
            )
        warnings += describe_dependent_mandates(visit.service, visit.council, parent.id, language)
    return warnings


def _get_effect(visit: Visit, motion: bytes) -> Effect | None:
    body = visit.council.motions[motion].body
    return body.effect if isinstance(body, Move) else None


async def _list_texts(visit: Visit, id: bytes) -> list[ChangeView]:
    """Return the version that an open motion would adopt, or those of the ballot for which it is an instruction."""
    motion = visit.council.pending().motions.get(id)
    effect = None if motion is None else motion.effect
    if isinstance(effect, Adopt) and effect.version in visit.council.discussion.proposal_of:
        return [add_subject(visit, await build_change(visit, effect.version), effect.matter)]
    if isinstance(effect, Instruct) and (found := find_parent_ballot(visit, effect.ballot)):
        return await list_parent_texts(visit, *found)
    return []


def _instructs_against(effect: object) -> bool:
    """Return whether an effect is an instruction that rules out a yes."""
    choices = [*effect.allowed, *(part[2] for part in effect.split)] if isinstance(effect, Instruct) else []
    return bool(choices) and "yes" not in choices and "agree" not in choices


def _get_request_id(visit: Visit, id: bytes) -> bytes:
    """Return the request to join that the motion `id` would grant, or else `id` itself."""
    effect = _get_effect(visit, id) if id in visit.council.motions else None
    return effect.request if isinstance(effect, Admit) else id


def _find_request(visit: Visit, id: bytes) -> RequestAnswer | None:
    """Return the request to join with this id, or the one that the motion with this id would grant, or None."""
    request_id = format_operation_id(_get_request_id(visit, id))
    return next(
        (
            request
            for request in councils.list_join_requests(visit.service, visit.council)
            if request.request == request_id
        ),
        None,
    )


def _apply_nearest_count(
    visit: Visit, request: RequestAnswer | None, motion: MotionAnswer | None
) -> MotionAnswer | None:
    """Return `motion` with the current number of supporters, and the number that is needed. None stays None.

    A member's agreement counts for all motions that propose the same change. So the numbers are taken from the one that
    is closest to being decided.

    request: the request to join that the motion is about, if any.
    """
    if motion is None:
        return None
    id = request.request if request else motion.motion
    for item in list_pending_items(visit.service, visit.council, get_reader(visit).language.zone):
        if item.id == id and item.needed is not None:
            return replace(motion, yes=item.agree or 0, needed=item.needed, idle=item.idle)
    return motion


def _find_motion(visit: Visit, id: bytes) -> MotionAnswer | None:
    """Return the motion with this id, or the first motion to admit the applicant whose request has this id, or None."""
    by_id = visit.council.motions
    fact = by_id.get(id) or next(
        (motion for motion in by_id.values() if getattr(motion.body, "effect", None) == Admit(id)), None
    )
    return None if fact is None else motions.build_motion_answer(visit.service, visit.council, visit.names, fact)


ROUTES = [show_motion]
