"""The page that follows a federation's question from its proposal into force, for members and for delegates."""

import json
import re
from collections.abc import Iterator
from typing import Any, Final, Literal

import msgspec
from litestar import Response, get, post
from litestar.params import FromPath, JSONBody
from litestar.response import Redirect

from folkmoot.engine.councils.notice_margin import get_notice_margin
from folkmoot.engine.councils.passed_questions import shares_debate
from folkmoot.engine.councils.relayed_words import is_relay
from folkmoot.errors import Refused
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.ballots.ballot_ends import describe_deadline
from folkmoot.views.messages.ballots.ballot_outcomes import describe_late_end
from folkmoot.views.messages.discussion.attachments import find_missing_part
from folkmoot.views.messages.federation.binding_decisions import get_late_end
from folkmoot.views.messages.federation.repeated_endorsements import describe_repetition
from folkmoot.views.messages.tellers.key_checks import check_ballot_keys
from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.ballots.ballots import NO_VOTER, build_ballot_answer
from folkmoot.views.queries.federation.answer_drafts import plan_answer_votes
from folkmoot.views.queries.federation.answer_windows import find_answer_window
from folkmoot.views.queries.federation.asked import fetch_asked, read_at_home
from folkmoot.views.queries.federation.councils_above import find_direct_ballot, find_item_above
from folkmoot.views.queries.federation.federation_questions import (
    FederationQuestion,
    find_federation_question,
    find_question_above,
    get_lasting_id,
)
from folkmoot.views.queries.federation.head_counts import build_head_counts, build_tier_counts
from folkmoot.views.queries.federation.late_answers import check_late_answer
from folkmoot.views.queries.federation.list_routes import find_question_route
from folkmoot.views.queries.federation.passed_questions import (
    PassedQuestion,
    find_passed_question,
    find_question_behind,
)
from folkmoot.views.queries.federation.post_holders import find_post_result
from folkmoot.views.queries.federation.result_proofs import list_result_proofs
from folkmoot.views.queries.federation.tier_ballots import find_original_question, find_tier_question
from folkmoot.views.queries.federation.tier_drafts import plan_tier_votes
from folkmoot.views.queries.federation.upward_proposals import list_upward_proposals
from folkmoot.views.queries.motions.ballot_decisions import build_ballot_decision
from folkmoot.views.queries.motions.motion_drafts import build_instruction, build_instruction_plan
from folkmoot.views.schemas.asked import AskedItem
from folkmoot.views.schemas.ballot_drafts import AnswerVotes, AnswerVotesAsked, TierAnswerAsked, TierVotes
from folkmoot.views.schemas.endorsements import EndorsementAnswer
from folkmoot.views.schemas.head_counts import HeadCounts
from folkmoot.views.schemas.mandates import TellingAnswer
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot.views.schemas.upward_proposals import UpwardProposalAnswer
from folkmoot.web.components.ballots.answer_forms import build_answer_form
from folkmoot.web.components.ballots.voted_texts import can_show_all, list_parent_texts
from folkmoot.web.components.discussion.change import ChangeView, build_change
from folkmoot.web.components.discussion.discussion import Discussion, build_discussion
from folkmoot.web.components.federation.implied_answer import (
    plan_implied_answer,
    plan_own_seat_answer,
    plan_voted_answer,
)
from folkmoot.web.components.federation.list_answer import describe_list_answer, find_answered_route
from folkmoot.web.components.federation.our_answer import describe_force, describe_our_answer
from folkmoot.web.components.federation.parent_council import get_parent_ballot
from folkmoot.web.components.federation.passed_answer import build_passed_view
from folkmoot.web.components.federation.question_course import (
    build_question_text,
    describe_course,
    list_first_steps,
    list_steps,
)
from folkmoot.web.components.federation.question_rows import describe_request, find_own_seat
from folkmoot.web.components.federation.tier_answer import describe_tier_answer
from folkmoot.web.components.federation.upward_proposals import build_upward_section
from folkmoot.web.components.motions.decision_rows import build_decision_row
from folkmoot.web.delegate_roles import find_represented_council, list_parent_visits
from folkmoot.web.federation_terms import view_asked_effect
from folkmoot.web.rendering import render_page
from folkmoot.web.seen_terms import describe_reasons, format_seen, list_unread_motions
from folkmoot.web.visits import AccessDenied, Visit, VisitDependency
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.operations.talks import MAX_ARGUMENT_LENGTH
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.endorsement import build_endorsement_question
from folkmoot_protocol.ids import format_operation_id, parse_operation_id
from folkmoot_protocol.time_units import DAY_MS, DAY_SECONDS

_DEFAULT_DAYS: Final = 7
"""The number of days that member councils have for their answer if the charter sets no time."""
_DIGEST: Final = re.compile("[0-9a-f]{64}")
_OPTIONAL: Final = (
    *("question", "stage", "steps", "text", "marks", "consequences", "setback", "assent", "earlier_vote", "changed"),
    *(
        "item",
        "it",
        "quick",
        "open",
        "outcome_sentence",
        "quiet",
        "way",
        "scope",
        "turn",
        "card",
        "asking",
        "repetition",
    ),
    *("upward", "source", "commune_page", "is_own", "tier", "top", "effect", "result", "asks_us"),
    *("is_brief", "has_no_vote", "passed", "original", "standing", "counts", "has_own_seat", "successor"),
    *("option_totals", "tier_parts", "late_end", "lists"),
)
"""The template's values that only some questions and readers have."""


class InstructionRequest(msgspec.Struct, frozen=True):
    """A member's proposal for how this council should vote in a parent council's ballot.

    why: the reasons to give to the other members of the parent council.
    seen: the keys of the reasons that the form showed (node/folkmoot/web/seen_terms.py).
    parent: the id of the federation for which a list is given, if the council has several ways to the ballot.
    """

    choice: Any
    why: str = ""
    seen: str | None = None
    parent: str | None = None


class VotesRequest(msgspec.Struct, frozen=True):
    """The fields of `AnswerVotesAsked` that a phone sends."""

    answer: Literal["yes", "no", "abstain"]
    skipped: tuple[str, ...] = ()


@get("/c/{council:str}/question/{subject:str}")
async def show_question(visit: VisitDependency, subject: FromPath[str]) -> Response[str]:
    """Show where a question stands, what is said about it, and what the reader can do.

    subject: the id of any of its proposals, versions, motions or ballots, or the digest of its effect.
    """
    id = _resolve_subject(visit, _parse_subject(subject))
    council = visit.council
    upward = (one for one in list_upward_proposals(visit.service, council) if subject in (one.proposal, one.version))
    has_communes = any(one.seat is not None for one in council.branch.people.values())
    values: dict[str, Any] | None
    if (passed := find_question_behind(visit.service, council, id)) is not None:
        values = await _describe_passed(visit, passed)
    elif (ours := next(upward, None)) is not None:
        copy = ours.copy if ours.parent == ours.destination else ours.arrived
        values = await _describe_above(visit, parse_operation_id(copy)) if copy else None
        values = values or await _describe_upward(visit, ours)
    elif has_communes and (question := find_federation_question(visit.service, council, None, id)) is not None:
        values = await _describe_own(visit, question)
    elif (values := await _describe_above(visit, id)) is None:
        raise AccessDenied
    values["proofs"] = list(list_result_proofs(visit.service, council, _list_shown_ballots(id, values)))
    post_results = (
        find_post_result(visit.service, council, parse_operation_id(one.ballot)) for one in values["proofs"]
    )
    values["post_result"] = next(filter(None, post_results), None)
    return render_page(visit, "question.html", "us", **{**dict.fromkeys(_OPTIONAL), "texts": [], "votes": [], **values})


def _list_shown_ballots(subject: bytes, values: dict[str, Any]) -> Iterator[bytes]:
    """Yield the ids of the ballots whose results the page shows, the highest tier first. Some may be no ballots."""
    for course in filter(None, (values.get("top"), values)):
        if (question := course.get("question")) is not None:
            yield from (one.id for one in (question.asking, question.vote) if one is not None)
    yield subject if values.get("item") is None else parse_operation_id(values["item"].id)


@get([f"/c/{{council:str}}/{page}/{{subject:str}}" for page in ("asked", "below", "delegates")], sync_to_thread=False)
def redirect_to_question(visit: VisitDependency, subject: FromPath[str]) -> Redirect:
    """Lead from the addresses in bookmarks and old notifications to the question's page."""
    return Redirect(f"{visit.path}/question/{format_operation_id(_parse_subject(subject))}")


def _parse_subject(subject: str) -> bytes:
    return bytes.fromhex(subject) if _DIGEST.fullmatch(subject) else parse_operation_id(subject)


def _resolve_subject(visit: Visit, id: bytes) -> bytes:
    """Return the original question in place of a middle tier's ballot on one answer to it, and otherwise `id`."""
    councils = filter(None, map(visit.service.councils.get, (visit.council.id, *visit.council.head.parents)))
    ballot = next((one.ballot_box.ballots[id] for one in councils if id in one.ballot_box.ballots), None)
    tier = None if ballot is None else find_original_question(visit.service, visit.council, ballot)
    return id if tier is None else tier.above.id


async def _describe_upward(visit: Visit, ours: UpwardProposalAnswer) -> dict[str, Any]:
    """Return the template's values for a text of this commune, of which its members can see no copy above."""
    language = visit.names.language
    parent = visit.service.councils.get(parse_operation_id(ours.parent))
    version = parse_operation_id(ours.version)
    is_waiting = ours.state == "waiting" and ours.last_copy is None
    change = await build_change(visit, version)
    steps = list_first_steps(
        language, (ours.by or change.author).name, needs_communes=parent is None or parent.head.refers
    )
    return {
        "upward": build_upward_section(visit, parse_operation_id(ours.proposal), version)._replace(parents={}),
        "parent": ours.parent,
        "title": change.title,
        "stage": ours.destination_name,
        "steps": steps if is_waiting and not ours.amends else None,
        "changed": change._replace(differences=None, lookalike=None),  # The parent gets the whole text.
        "source": change.address,
    }


async def _describe_own(visit: Visit, question: FederationQuestion) -> dict[str, Any]:
    """Return the template's values for a question of the reader's own council."""
    values = describe_course(visit, visit.council, question)
    home = find_represented_council(visit)
    endorsement = values["text"]
    turn = _find_turn(visit, question)
    if question.proposal is not None:
        values["changed"] = await build_question_text(visit, visit.council, question)
        if turn and question.stage == "delegates":
            proposal = format_operation_id(question.proposal)
            card = build_answer_form(visit, proposal, f"p/{proposal}?text={format_operation_id(question.id)}")
            values["card"] = card if card and card.what["has_buttons"] else None
    if endorsement is not None:
        values["asking"] = _build_asking_form(visit, endorsement)
        values["repetition"] = describe_repetition(endorsement, None, visit.names.language)
    if home is not None and question.asking is not None and find_own_seat(home, question.asking) is not None:
        values["commune_page"] = f"{home.path}/question/{format_operation_id(question.asking.id)}"
    if endorsement is None and question.vote is not None and question.vote.final is not None:
        decision = build_ballot_decision(visit.service, visit.council, visit.names, question.vote)
        values["result"] = build_decision_row(visit, decision)
    source = None if question.relays else _get_source(visit, question)
    return {**values, "is_own": True, "parent": format_operation_id(visit.council.id), "turn": turn, "source": source}


def _get_source(visit: Visit, question: FederationQuestion) -> str:
    """Return the address at which the federation's own members discuss and decide a question."""
    if question.vote is not None and question.stage != "delegates":
        return f"{visit.path}/b/{format_operation_id(question.vote.id)}"
    return visit.get_version_path(question.id) if question.proposal else visit.get_page_path(question.id)


def _find_turn(visit: Visit, question: FederationQuestion) -> str | None:
    """Return the address at which a member of the federation answers a question. None if nothing waits for them."""
    ids = {format_operation_id(id) for id in (question.proposal, *question.motions, get_lasting_id(question)) if id}
    if question.stage != "voting" and (question.stage != "delegates" or visit.me in question.assents):
        return None
    is_asked = any(one.id in ids for one in list_inbox_items(visit.service, visit.council, visit.me, 0))
    return _get_source(visit, question) if is_asked else None


def _build_asking_form(visit: Visit, endorsement: EndorsementAnswer) -> dict[str, Any] | None:
    """Return the terms of a ballot with which a member would ask the communes. None if they cannot be asked now.

    Usually the teller asks them. Members do if the charter sets no time, and after the communes refused a text.
    """
    shortest = endorsement.notice + get_notice_margin(visit.council.charter)
    rule = visit.council.charter.endorsement
    days = max(_DEFAULT_DAYS, -(-shortest // DAY_SECONDS))
    if rule is None or endorsement.above or endorsement.closed or endorsement.state in ("asked", "endorsed"):
        return None
    question = json.dumps(msgspec.to_builtins(build_endorsement_question(rule)))
    return {"question": question, "days": days, "span": days * DAY_MS + 300_000}


async def _describe_above(visit: Visit, id: bytes) -> dict[str, Any] | None:
    """Return the template's values for a question from above. None if it is unknown, or not for this council."""
    service = visit.service
    home = visit.council
    found = find_question_above(visit.service, visit.council, id)
    if found is not None:
        ballot = found[1].asking or found[1].vote
        id = found[1].id if ballot is None else ballot.id
    above = await fetch_asked(service, visit.hall.local.ask_teller, home, id)
    item = None if above is None else find_item_above(service, home, parse_operation_id(above.id))
    if item is not None and (found is None or item.council is not found[0]):
        found = find_question_above(
            visit.service, visit.council, item.id
        )  # The ballot that relays it to this council takes its place.
    values: dict[str, Any] = {}
    if above is not None:
        others = [format_operation_id(one.id) for one in found[1].ballots] if found else []
        values = _describe_item(visit, above, others)
    if found is not None:
        values |= await _describe_from_log(visit, *found)
    # A proposal's result is that of its present version, and the page may be about another one.
    if above is not None and above.result is not None and not (above.version and found):
        values |= _describe_result(
            visit, above.result, is_told=bool(values.get("outcome_sentence") or values.get("text"))
        )
        if (late_end := get_late_end(above.result)) is not None:
            values["late_end"] = describe_late_end(late_end, visit.names.language)
    return {**values, "home_name": visit.names.council(home.id)} if values else None


def _describe_item(visit: Visit, above: AskedItem, others: list[str]) -> dict[str, Any]:
    """Return the values for an item and the discussion at home. others: further ids that its anchors may name."""
    return {
        "item": above,
        "has_own_seat": find_direct_ballot(visit.service, visit.council, parse_operation_id(above.id)) is not None,
        "title": above.title or visit.names.language.gettext("A vote"),
        "stage": above.origin or above.council_name,
        "parent": None,
        "shows_debate": not visit.is_for_download,
        "discussion": _build_home_discussion(visit, msgspec.structs.replace(above, aliases=above.aliases + others)),
        "passing": above if above.can_pass else None,
        "max_argument": MAX_ARGUMENT_LENGTH,
    }


async def _describe_passed(visit: Visit, question: PassedQuestion) -> dict[str, Any]:
    """Return the template's values for a yes-or-no vote that tellers pass down."""
    service = visit.service
    language = visit.names.language
    above = await fetch_asked(service, visit.hall.local.ask_teller, visit.council, question.id)
    assert above is not None
    view = build_passed_view(visit, question)
    values = _describe_item(visit, above, []) | {"parent": format_operation_id(question.parent)}
    origin = question.way.origin
    if origin is not None and find_item_above(service, visit.council, question.id) is not None:
        # Members who may read the original also get its files, and what its texts would change.
        ballot = origin.ballot_box.ballots[question.id]
        texts = await list_parent_texts(visit, origin, ballot)
        values |= {"original": build_ballot_answer(service, origin, ballot, voter=NO_VOTER), "texts": texts}
        if ballot.adopts is None:
            values["effect"] = view_asked_effect(visit, question.effect)
        if not can_show_all(texts) or find_missing_part(service, origin, question.id) == "text":
            view = view._replace(form=view.form._replace(can_agree=False))
        delegate = next((one for one in list_parent_visits(visit) if one.council is origin), None)
        found = find_federation_question(service, origin, None, question.id)
        values["turn"] = None if delegate is None or found is None else _find_turn(delegate, found)
    if above.result is not None:
        values["result"] = build_decision_row(visit, above.result)
    values["counts"] = _list_passed_counts(visit, question, is_readable="original" in values)
    if question.is_open:
        asks = language.gettext("%(name)s asks us", name=question.asker)
        values["asks_us"] = f"{asks} · {describe_deadline(question.deadline, language, service.clock())}"
    is_open = visit.me in question.voters
    has_no_vote = question.is_open and not is_open and not view.is_bound
    values["home_name"] = visit.names.council(visit.council.id)
    return {**values, "passed": view, "open": is_open, "has_no_vote": has_no_vote}


def _list_passed_counts(visit: Visit, question: PassedQuestion, *, is_readable: bool) -> list[tuple[str, HeadCounts]]:
    """List who answered what in the vote itself and in the reader's middle tier, each with that council's name.

    is_readable: whether the reader may read the vote itself.
    """
    service = visit.service
    origin = question.way.origin
    middle = question.middle
    counts = []
    if (
        is_readable
        and origin is not None
        and (top := build_head_counts(service, origin, origin.ballot_box.ballots[question.id]))
    ):
        # The reader's own middle tier has a section of its own.
        own = format_operation_id(middle.id)
        rows = [msgspec.structs.replace(row, councils=[]) if row.council == own else row for row in top.councils]
        counts.append((visit.names.council(origin.id), HeadCounts(top.total, rows)))
    if middle is visit.council or shares_debate(middle):
        is_consent = not {"agree", "disagree", "block"}.isdisjoint(question.choices)
        if tier := build_tier_counts(service, middle, question.id, is_consent=is_consent):
            counts.append((visit.names.council(middle.id), tier))
    return counts


def _describe_result(visit: Visit, result: DecidedAnswer, *, is_told: bool) -> dict[str, Any]:
    """Return the template's values for the outcome of a question from above.

    is_told: whether the page already says what the logs here show of it.
    """
    row = build_decision_row(visit, result)
    if result.reported_by is None:
        return {} if is_told else {"result": row}
    # The logs here end before the outcome, so their stages would contradict it.
    return {"result": row, "stage": result.council_name, "top": None, "steps": None, "outcome_sentence": None}


async def _describe_from_log(visit: Visit, parent: Council, question: FederationQuestion) -> dict[str, Any]:
    """Return the template's values for a question of a council above whose log is here."""
    values = describe_course(visit, parent, question)
    ballot = None if question.stage == "delegates" else question.asking or question.vote
    item = None if ballot is None else find_item_above(visit.service, visit.council, ballot.id)
    origin = (parent, question)
    texts = list[ChangeView]()
    if item is not None and item.find_origin()[0] is not parent:
        origin = find_question_above(visit.service, visit.council, item.find_origin()[1]) or origin
        values |= {"top": describe_course(visit, *origin), "steps": list_steps(visit, *origin)}
    if item is None and not shares_debate(parent):
        values["consequences"] = values["effect"] = None
    elif ballot is not None and not ballot.endorsing:
        texts = values["texts"] = await list_parent_texts(visit, parent, ballot)
    elif origin[1].proposal is not None:
        texts = [await build_question_text(visit, *origin)]
        values["changed"] = texts[0] if shares_debate(origin[0]) else texts[0]._replace(reason=None)
    if ballot is not None:
        values |= _describe_answering(visit, ballot, texts, values["text"])
    delegate = next((one for one in list_parent_visits(visit) if one.council is parent), None)
    return {
        **values,
        "parent": format_operation_id(parent.id) if parent.id in visit.council.head.parents else None,
        "turn": None if delegate is None else _find_turn(delegate, question),
    }


def _describe_answering(
    visit: Visit, ballot: Ballot, texts: list[ChangeView], endorsement: EndorsementAnswer | None
) -> dict[str, Any]:
    """Return the template's values for what the reader's council has answered, and for her own answer."""
    window = find_answer_window(visit.service, visit.council, ballot)
    values: dict[str, Any] = {}
    if find_own_seat(visit, ballot) is not None:
        values |= describe_our_answer(visit, visit.service.councils[ballot.council], ballot, texts, window)
    if tier := find_tier_question(visit.service, visit.council, ballot.id):
        values |= describe_tier_answer(visit, tier, texts, values.get("asked"))
    if (route := find_answered_route(visit, ballot)) is not None and not values.get("way"):
        values |= describe_list_answer(visit, route, texts)
        values["stage"] = visit.names.council(ballot.council)  # The usual words say that the delegates vote.
    if window is None or window.ballot is not ballot:
        return values
    asker = visit.names.council(ballot.council) if endorsement is None else endorsement.asker
    values["asks_us"] = describe_request(visit, asker, window)
    if visit.me not in window.members:
        return {**values, "has_no_vote": True}
    if route is not None:
        values["is_brief"] = values["lists"].own is None and not values["lists"].decision
    elif tier is not None:
        values["is_brief"] = values["tier"].own is None and not values["tier"].insist
    elif ballot.endorsing and is_relay(ballot):
        values["is_brief"] = not (values["quick"].own or values["quick"].is_decided)
    return {**values, "open": True, "binds": describe_force(visit, window)}


def _build_home_discussion(visit: Visit, above: AskedItem) -> Discussion:
    reader = read_at_home(visit.service, visit.council, above)
    language = visit.names.language
    first, *others = reader.list_anchors() or [parse_operation_id(above.on)]
    discussion = build_discussion(visit, first, first, related=others)
    for own in reader.list_passes():
        if own.body.seat is None and (message := discussion.messages.get(own.body.source)) is not None:
            name = above.arrived.get(message.id)
            message.passed = (
                language.gettext("passed on to %(name)s", name=name) if name else language.gettext("not passed on yet")
            )
    return discussion._replace(on="")  # The script finds or creates the anchor.


@post("/c/{council:str}/asked/{subject:str}", status_code=200, sync_to_thread=False)
def draft_instruction(
    visit: VisitDependency, subject: FromPath[str], data: JSONBody[InstructionRequest]
) -> TellingAnswer:
    """Return the operations that a member signs to support a choice as this council's vote in a parent council.

    subject: the id of the parent council's ballot.
    data: the choice, and the reasons for it.
    """
    why = collapse_spaces(data.why)
    effect = _choose_instruction(visit, subject, data.choice, why, data.parent)
    if (late := check_late_answer(visit.service, visit.council, effect, visit.me)) is not None:
        raise Refused(late.rule, late.message)
    plan = build_instruction_plan(visit.council, effect, visit.me)
    seen = f"{data.seen or ''} {format_seen(visit.council, texts=[why])}"
    unread = list_unread_motions(visit.council, plan.assent, seen)
    implied = plan_implied_answer(visit, msgspec.structs.replace(effect, why=""), seen)
    own_seat = plan_own_seat_answer(visit, effect, seen) if data.parent is None else None
    if not unread:
        return msgspec.structs.replace(plan, implied=implied, own_seat=own_seat)
    plan = build_instruction_plan(visit.council, effect, visit.me, unread)
    return msgspec.structs.replace(plan, unseen=describe_reasons(visit, unread), implied=implied, own_seat=own_seat)


def _choose_instruction(visit: Visit, subject: str, choice: Any, why: str, way: str | None) -> Instruct:
    """Return the instruction that gives an answer to the ballot `subject`. Raise `Refused` if `choice` is none.

    way: as `InstructionRequest.parent`.
    """
    service = visit.service
    id = parse_operation_id(subject)
    passed = find_passed_question(service, visit.council, id)
    if passed is not None and passed.has_vote and not passed.is_by_vote:
        passed.check_answer(choice)
        passed.key_check.refuse_yes(choice)
        return Instruct(passed.parent, id, [(1, 1, choice)], why=why)
    tier = find_tier_question(service, visit.council, id)
    if (route := find_question_route(service, visit.council, id)) is not None and (tier is None or way):
        parent = next((one for one in route.parents if format_operation_id(one.id) == way), route.parents[0])
        ballot = route.ballot
    elif tier is not None and tier.middle is not visit.council:
        parent = tier.middle
        ballot = tier.above
    else:
        parent, ballot = get_parent_ballot(visit, subject)
    check_ballot_keys(service, service.councils[ballot.council], ballot).refuse_yes(choice)
    return msgspec.structs.replace(build_instruction(ballot, choice, why), parent=parent.id)


@post("/c/{council:str}/asked/{subject:str}/votes", status_code=200, sync_to_thread=False)
def draft_votes(visit: VisitDependency, subject: FromPath[str], data: JSONBody[VotesRequest]) -> AnswerVotes:
    """Return the votes that go with the reader's answer to the endorsement in the parent council's ballot `subject`."""
    asked = AnswerVotesAsked(format_operation_id(visit.me), data.answer, data.skipped)
    return plan_answer_votes(visit.hall.local, visit.council, get_parent_ballot(visit, subject)[1].id, asked)


@post("/c/{council:str}/asked/{subject:str}/tier", status_code=200, sync_to_thread=False)
def draft_tier_votes(visit: VisitDependency, subject: FromPath[str], data: JSONBody[InstructionRequest]) -> TierVotes:
    """Return the votes in a middle tier's ballots that stand for the reader's answer to the vote `subject` above it."""
    asked = TierAnswerAsked(format_operation_id(visit.me), data.choice)
    return plan_tier_votes(visit.hall.local, visit.council, parse_operation_id(subject), asked, can_insist=False)


@post("/c/{council:str}/b/{ballot:str}/answer", status_code=200, sync_to_thread=False)
def draft_voted_answer(visit: VisitDependency, ballot: FromPath[str]) -> TellingAnswer:
    """Return the operations that go with the reader's yes in a ballot on how this council answers. Often none do."""
    return plan_voted_answer(visit, ballot) or TellingAnswer([], None, [], [])


ROUTES = [draft_voted_answer, draft_tier_votes, show_question, redirect_to_question, draft_instruction, draft_votes]
