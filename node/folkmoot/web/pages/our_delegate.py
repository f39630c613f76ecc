"""The page of our delegate in a parent council: her term and record, and how to renew, replace or recall her."""

from typing import Final

import msgspec
from litestar import Response, get, post
from litestar.params import FromPath, FromQuery, RawBody
from litestar.response import Redirect

from folkmoot.engine.councils.representation import limit_mandate_end
from folkmoot.errors import Refused
from folkmoot.support.reading_pass import MAX_PASS_BYTES, parse_pass
from folkmoot.views.queries.councils import count_voters
from folkmoot.views.queries.federation.federation_questions import list_delegate_record
from folkmoot.views.queries.federation.lost_delegate_keys import is_delegate_key_lost
from folkmoot.views.queries.federation.mandate_renewal import (
    Term,
    describe_dependent_mandates,
    find_mandate_ballot,
    find_reappointment,
    find_waiting_mandate,
    map_recall_warnings,
    offer_mandate_ballot,
    plan_renewal,
    plan_term,
    select_substitutes,
)
from folkmoot.views.queries.federation.mandates import (
    MANDATE_WARNING_MS,
    can_keep_dates,
    list_delegates,
    list_retired_keys,
)
from folkmoot.views.queries.federation.reading_passes import list_readings
from folkmoot.views.queries.federation.recall_drafts import draft_mandate_ballot, plan_recall, word_recall_title
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.queries.motions.motion_drafts import build_motion_plan
from folkmoot.views.schemas import AgreeingAnswer
from folkmoot.views.schemas.ballot_drafts import RecallPlan
from folkmoot.views.schemas.mandates import MandateAnswer
from folkmoot.web.components.federation.federation_overview import find_upper_tier
from folkmoot.web.components.federation.parent_council import (
    describe_missing_vote,
    find_sitting_delegate,
    get_mandate,
    list_waiting_proposals,
)
from folkmoot.web.components.federation.parent_membership import encode_delegates
from folkmoot.web.components.federation.question_rounds import drop_repeated_votes, map_consents
from folkmoot.web.components.federation.question_rows import add_unstarted_votes, list_record, merge_tier_answers
from folkmoot.web.delegate_roles import find_represented_council
from folkmoot.web.rendering import render_page
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.seats import Mandated, Recall
from folkmoot_protocol.ids import format_did_key, format_operation_id, parse_did_key, parse_operation_id
from folkmoot_protocol.light_client.mandate import MAX_DELEGATES

_PAGE_LENGTH: Final = 6


class BallotPlan(msgspec.Struct, frozen=True):
    """The `ballot.open` to sign, with its body in hex CBOR, or else the id of the ballot that is `running` already."""

    running: str | None = None
    body: str = ""
    texts: list[str] = []
    needs: list[str] = []


class RenewalPlan(msgspec.Struct, frozen=True):
    """A further term, in ms, and what its delegate signs to move it."""

    since: int
    until: int
    motion: AgreeingAnswer


@get("/c/{council:str}/federation/{parent:str}/delegate", sync_to_thread=False)
def show_delegate(visit: VisitDependency, parent: FromPath[str], skip: FromQuery[int] = 0) -> Response[str]:
    """Show who represents us in a parent council. skip: how many lines of the record to leave out, for paging."""
    if parse_operation_id(parent) == visit.council.id and (home := find_represented_council(visit)) is not None:
        return Redirect(f"{home.path}/federation/{parent}/delegate")
    if find_upper_tier(visit, parse_operation_id(parent)) is not None:
        return Redirect(f"{visit.path}/federation/{parent}#record")
    mandate = get_mandate(visit, parent)
    id = parse_operation_id(parent)
    me = format_did_key(visit.person)
    council = visit.service.councils.get(id)
    delegate = find_sitting_delegate(mandate)
    consents = list_delegates(visit.council, id)
    renewal = plan_renewal(visit.service, visit.council, id, visit.person)
    questions = [] if council is None else list_delegate_record(visit.service, council, visit.council)
    questions = add_unstarted_votes(visit, id, drop_repeated_votes(visit, merge_tier_answers(visit, questions)))
    relays = {} if council is None else map_consents(visit, council, questions)
    merged = {one.id for one in relays.values()}
    questions = [one for one in questions if one.asking is None or one.asking.id not in merged]
    end = max(skip, 0) + _PAGE_LENGTH
    shown = questions[end - _PAGE_LENGTH : end]
    name = delegate.name if delegate else ""
    reappointment = find_reappointment(visit.service, visit.council, id)
    retired = {format_did_key(key) for key in list_retired_keys(visit.service, visit.council, id)}
    staying = [one for one in consents[1:] if format_did_key(one.device) not in retired]
    substitutes = [one for one in staying if format_did_key(one.person) not in mandate.resting]
    now = visit.service.clock()
    current = Term(mandate.since or 0, mandate.until or 0)
    substitutes = select_substitutes(visit.council, visit.person, substitutes, now)
    readings = () if visit.is_for_download else list_readings(visit.service, visit.person, visit.council.id)
    reading = next((one for one in readings if one.council == mandate.parent), None)
    recall = None
    if consents:
        recall = plan_recall(visit.hall.local, visit.service, visit.council, visit.me, Recall(id, consents[0].person))
    recall_warnings = map_recall_warnings(visit.service, visit.council, id, visit.names.language)
    return render_page(
        visit,
        "our_delegate.html",
        "us",
        mandate=mandate,
        delegate=delegate,
        person=me,
        mine=delegate is not None and delegate.person == me,
        lost=mandate.state == "running" and is_delegate_key_lost(visit.service, visit.council, id),
        soon=mandate.until is not None and mandate.until - MANDATE_WARNING_MS <= visit.service.clock(),
        enters=council is not None and visit.hall.find_membership(council, visit.device) is not None,
        reading=reading,
        node_key=visit.service.node.hex(),
        standing=describe_missing_vote(visit, id, council, mandate.parent_name),
        record=[] if council is None else list(list_record(visit, council, visit.council, shown, name, relays)),
        older=end if len(questions) > end else None,
        waiting=list_waiting_proposals(visit, parent),
        needed=visit.council.charter.thresholds["adoption"].needed(count_voters(visit.council)),
        term=plan_term(visit.council, [visit.person, *(one.person for one in substitutes)], now),
        current_term=current,
        chosen=find_waiting_mandate(visit.council, id),
        ends_below=limit_mandate_end(visit.council, [visit.person], current.until + 1) == current.until,
        higher_mandates=describe_dependent_mandates(visit.service, visit.council, id, visit.names.language),
        rests=me in mandate.resting,
        others=encode_delegates(substitutes),
        substitutes=[format_did_key(one.person) for one in substitutes],
        staying=encode_delegates(staying),
        keeps_dates=can_keep_dates(visit.council, id, [one.person for one in staying]),
        beside=encode_delegates(consents) if _can_step_in(visit, council, mandate) else None,
        retired=retired,
        renewal=Term(renewal.since, renewal.until) if renewal else None,
        reappointment=None if reappointment is None else format_operation_id(reappointment),
        renewed=encode_delegates(renewal.delegates) if renewal else None,
        renewal_ballot=offer_mandate_ballot(visit.service, visit.council, renewal) if renewal else None,
        recall=recall,
        replacements=_map_replacements(visit, recall),
        recall_warnings={format_did_key(person): words for person, words in recall_warnings.items()},
    )


def _map_replacements(visit: Visit, recall: RecallPlan | None) -> dict[str, str]:
    """Map the motions for a successor to their effects, in hex CBOR."""
    ids = [one.motion for one in recall.successors] if recall else []
    return {id: encode(_get_proposed_mandate(visit, id).data()).hex() for id in ids}


def _get_proposed_mandate(visit: Visit, motion: str) -> Mandated:
    found = visit.council.pending().motions.get(parse_operation_id(motion))
    if found is None or not isinstance(found.effect, Mandated):
        raise Refused("mandate-changed", "That is no open motion for a delegate.")
    return found.effect


def _can_step_in(visit: Visit, parent: Council | None, mandate: MandateAnswer) -> bool:
    """Return whether the reader can be added as a substitute for our delegate without any other change.

    parent: the parent council, None if its log is not on this node.
    """
    substitutes = [*(parse_did_key(one.person) for one in mandate.delegates[1:]), visit.person]
    return (
        mandate.state == "running"
        and not mandate.void
        and can_keep_dates(visit.council, parse_operation_id(mandate.parent), substitutes)
        and 0 < len(mandate.delegates) < MAX_DELEGATES
        and limit_mandate_end(visit.council, [visit.person], mandate.until or 0) == mandate.until
        and all(delegate.person != format_did_key(visit.person) for delegate in mandate.delegates)
        and parent is not None
        and find_seat(parent, visit.council.id) is not None
    )


@post("/c/{council:str}/reading", status_code=200, request_max_body_size=MAX_PASS_BYTES, sync_to_thread=False)
def add_reading_pass(visit: VisitDependency, body: RawBody) -> dict[str, str]:
    """Accept the pass with which our delegate lets this server read a parent's log, or her withdrawal of it."""
    signed = parse_pass(body)
    mandate = visit.council.head.mandates.get(signed.council)
    reader = visit.hall.find_reader(visit.council, visit.me, [visit.device])
    if mandate is None or mandate.delegates[0] != (reader, signed.signer):
        raise AccessDenied
    visit.service.own_passes.add(signed)
    return {}


@post("/c/{council:str}/recall/{parent:str}/{person:str}", status_code=200, sync_to_thread=False)
def draft_recall(visit: VisitDependency, parent: FromPath[str], person: FromPath[str]) -> AgreeingAnswer:
    """Return what a member has to sign in order to recall the delegate with this `did:key` from a parent council."""
    return build_motion_plan(visit.council, Recall(parse_operation_id(parent), parse_did_key(person)), visit.me)


@post("/c/{council:str}/recall/{parent:str}/{person:str}/vote", status_code=200, sync_to_thread=False)
def draft_recall_ballot(visit: VisitDependency, parent: FromPath[str], person: FromPath[str]) -> BallotPlan:
    """Return the vote on that recall in which a member says yes, or what she has to sign in order to start it."""
    if all(one.person != person for one in get_mandate(visit, parent).delegates):
        raise Refused("mandate-changed", "That person is not a delegate.")
    recall = Recall(parse_operation_id(parent), parse_did_key(person))
    return _plan_ballot(visit, recall, word_recall_title(visit.service, visit.council, visit.me, recall))


@post("/c/{council:str}/successor/{motion:str}/vote", status_code=200, sync_to_thread=False)
def draft_successor_ballot(visit: VisitDependency, motion: FromPath[str]) -> BallotPlan:
    """Do what `draft_recall_ballot` does, for a motion that would make someone else our delegate."""
    effect = _get_proposed_mandate(visit, motion)
    names = visit.names
    title = names.language.gettext(
        "Should %(name)s represent us in %(council)s?",
        name=names.key_holder(effect.delegates[0].person),
        council=names.council(effect.parent),
    )
    return _plan_ballot(visit, effect, title)


@post("/c/{council:str}/renewal/{parent:str}", status_code=200, sync_to_thread=False)
def draft_renewal(visit: VisitDependency, parent: FromPath[str]) -> RenewalPlan:
    """Return what the sitting delegate has to sign in order to ask for a further term."""
    effect = _get_renewal(visit, parent)
    motion = build_motion_plan(visit.council, effect, visit.me, visit.service.clock())
    return RenewalPlan(effect.since, effect.until, motion)


@post("/c/{council:str}/renewal/{parent:str}/vote", status_code=200, sync_to_thread=False)
def draft_renewal_ballot(visit: VisitDependency, parent: FromPath[str]) -> BallotPlan:
    """Return what the sitting delegate has to sign in order to start a vote on a further term."""
    effect = _get_renewal(visit, parent)
    names = visit.names
    title = names.language.gettext(
        "Another term for %(name)s in %(council)s?",
        name=names.key_holder(visit.person),
        council=names.council(effect.parent),
    )
    return _plan_ballot(visit, effect, title)


def _get_renewal(visit: Visit, parent: str) -> Mandated:
    effect = plan_renewal(visit.service, visit.council, parse_operation_id(parent), visit.person)
    if effect is None:
        raise Refused("mandate-changed", "Only the sitting delegate can ask for a further term with the same key.")
    return effect


def _plan_ballot(visit: Visit, effect: Mandated | Recall, title: str) -> BallotPlan:
    if (running := find_mandate_ballot(visit.service, visit.council, effect)) is not None:
        return BallotPlan(running=format_operation_id(running))
    draft = draft_mandate_ballot(visit.hall.local, visit.council, visit.me, effect, title)
    return BallotPlan(body=draft.body.hex(), texts=draft.texts, needs=draft.needs)


ROUTES = [
    show_delegate,
    add_reading_pass,
    draft_recall,
    draft_recall_ballot,
    draft_successor_ballot,
    draft_renewal,
    draft_renewal_ballot,
]
