"""API routes for one member's view of a council: what waits for their answer, news, decisions, and what they signed."""

from collections.abc import Mapping
from typing import Any, Literal

from litestar import get, post
from litestar.params import FromPath, FromQuery, JSONBody
from msgspec.structs import replace

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.errors import Refused
from folkmoot.formats.i18n.terminal_texts import TERMINAL_TEXTS
from folkmoot.views.messages.json_data import is_same_effect
from folkmoot.views.messages.members.consequences import (
    list_absence_consequences,
    list_leaving_consequences,
    list_lot_consequences,
    list_quorum_warnings,
)
from folkmoot.views.messages.motions.decision_subjects import find_decision_subject
from folkmoot.views.messages.motions.effect_wording import word_effect
from folkmoot.views.messages.motions.motion_details import list_motion_consequences
from folkmoot.views.messages.motions.motions import describe_motion
from folkmoot.views.messages.motions.vote_shares import describe_effect_shares
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.tellers.key_checks import ask_for_keys, check_motion_keys
from folkmoot.views.pending import inbox as waiting
from folkmoot.views.pending.delegates_votes import list_vote_lines
from folkmoot.views.pending.leaving import list_forfeited_votes, list_unsettled_items
from folkmoot.views.pending.questions import fetch_questions
from folkmoot.views.pending.registry import load_item_kinds
from folkmoot.views.pending.reported_lists import fetch_reported_turns
from folkmoot.views.pending.unclear_assents import list_assent_notes
from folkmoot.views.queries import news as happened
from folkmoot.views.queries.discussion.proposals import build_proposal_answer
from folkmoot.views.queries.federation.implied_answers import add_implied_answer
from folkmoot.views.queries.federation.late_answers import fit_plan_to_tally
from folkmoot.views.queries.federation.mandates import list_all_seats
from folkmoot.views.queries.members import signed_operations as signed
from folkmoot.views.queries.motions import assent_operations as agreement
from folkmoot.views.queries.motions import decisions
from folkmoot.views.queries.motions.group_seats import list_seat_warnings
from folkmoot.views.queries.motions.motion_checks import add_key_warnings, check_assent_plan
from folkmoot.views.queries.motions.other_devices import allow_for_other_devices
from folkmoot.views.queries.motions.related_items import list_related_items
from folkmoot.views.queries.motions.withdrawal_consequences import list_withdrawal_consequences
from folkmoot.views.queries.outcomes.decision_stream import build_decision_page
from folkmoot.views.queries.period_report import build_period_report
from folkmoot.views.schemas import AgreeingAnswer, ConsequenceAnswer, IntentAsked, ProposalAnswer
from folkmoot.views.schemas.decision_stream import DecisionPage
from folkmoot.views.schemas.news import DecidedAnswer, EffectAsked, EffectWords, NewsAnswer, OwnAnswer
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot.views.schemas.period_report import PeriodReport
from folkmoot.views.schemas.questions import Question
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id
from folkmoot_protocol.log.operation import MAX_PARTS

_BASE = "/v1/councils/{council:str}"
_MAX_DECISIONS = 1000


@get(f"{_BASE}/news", sync_to_thread=False)
def news(
    local: NodeDependency,
    council: FromPath[str],
    since: FromQuery[int],
    membership: FromQuery[str | None] = None,
    merged: FromQuery[bool] = False,
    arrived: FromQuery[bool] = False,
) -> list[NewsAnswer]:
    """List what happened since a time (ms): decisions, this membership's discussions, minutes, who joined or left.

    merged: include the outcomes from all councils above, each in place of the answers that were given to it.
    arrived: list what reached this node after `since`, even if it is dated earlier.
    """
    me = None if membership is None else parse_operation_id(membership)
    return happened.list_news(
        local.service, local.get_council(council), me, since, with_steps=not merged, arrived=arrived
    )


@get(f"{_BASE}/decided", sync_to_thread=False)
def decided(
    local: NodeDependency,
    council: FromPath[str],
    since: FromQuery[int] = 0,
    most: FromQuery[int | None] = None,
    merged: FromQuery[bool] = False,
) -> list[DecidedAnswer]:
    """List a council's decisions and finished ballots, and those of the councils above it, the newest first.

    since: only those after this time (ms).
    most: the maximum number to return.
    merged: include the outcomes from all councils above, each in place of the answers that were given to it.
    """
    home = local.get_council(council)
    return decisions.list_decisions(local.service, home, since, most, above=True, with_steps=not merged)


@get(f"{_BASE}/period-report", sync_to_thread=False)
def period_report(
    local: NodeDependency, council: FromPath[str], start: FromQuery[int] = 0, end: FromQuery[int | None] = None
) -> PeriodReport:
    """Report on a period: each decision with its wording, the council's answer, and its delegate's vote and reason.

    start: the time at which the period begins (ms).
    end: the first time that is after it (ms).
    """
    return build_period_report(local.service, local.get_council(council), start, end)


@get(f"{_BASE}/decisions", sync_to_thread=False)
def new_decisions(
    local: NodeDependency, council: FromPath[str], cursor: FromQuery[str] = "start", most: FromQuery[int] = 100
) -> DecisionPage:
    """Return the outcomes of a council and of the federations above it that are new since a cursor, or have changed.

    Ask until a page is empty, and again after each event of the stream with `brief=true`.

    cursor: `start`, `now`, or the `cursor` of the last decision or page that you have handled.
    most: the maximum number to return, from 1 to 1000.
    """
    local.service.disk.check()  # After a failure, the log in memory may have operations that were not saved.
    return build_decision_page(local.service, local.get_council(council), cursor, max(1, min(most, _MAX_DECISIONS)))


def _get_undisputed_version(proposal: ProposalAnswer, member: bytes) -> str:
    if (version := proposal.find_undisputed_version(format_operation_id(member))) is not None:
        return version.version
    listed = "; ".join(f"version={one.version} by {one.author.name}" for one in proposal.list_disputed_versions())
    raise Refused("several-versions", f"This has several versions. Name one with a parameter: {listed}")


@get(f"{_BASE}/agreeing/{{operation:str}}")
async def agreeing(
    local: NodeDependency,
    council: FromPath[str],
    operation: FromPath[str],
    membership: FromQuery[str],
    version: FromQuery[str | None] = None,
    check: FromQuery[bool] = False,
    holds: FromQuery[str | None] = None,
    matter: FromQuery[str | None] = None,
) -> AgreeingAnswer:
    """Return what a member has to sign in order to agree to something, or to withdraw that agreement.

    operation: the id of a proposal, one of its versions, a request to join, or a motion.
    membership: the id of the member's membership.
    version: the version of that proposal which the member has read. Without it, the id of a proposal stands for its
        text, or for the member's own version if that is the latest. If another member has written a later one, the
        request is refused with `several-versions`.
    check: whether to refuse if agreeing would be in vain. Leave it out in order to withdraw.
    holds: with `version`, as in a `Question`. If another version has been adopted since, the request is refused with
        `motion-version`. `back` then also has her agreements to the author's earlier texts.
    matter: with `version`, as in a `Question`. Another subject is refused in the same way.
    """
    id = parse_operation_id(operation)
    motion = local.get_council(council).pending().motions.get(id)
    effect = None if motion is None else motion.effect
    if check:
        await ask_for_keys(local.service, effect)
    target = local.get_council(council)
    member = parse_operation_id(membership)
    if version is None and id in target.discussion.proposals:
        version = _get_undisputed_version(
            build_proposal_answer(local.service, target, target.discussion.proposals[id], brief=True), member
        )
    if version is None:
        plan = agreement.build_assent_plan(local.service, target, id, member)
        plan = add_implied_answer(local.service, target, effect, plan)
    elif (proposal := target.discussion.proposals.get(target.discussion.proposal_of.get(id, b""))) is None:
        raise Refused("motion-version", "Only a proposal has versions.")
    else:
        read = parse_operation_id(version)
        plan = agreement.build_version_plan(local.service, target, proposal, read, member, holds, matter)
        if holds is not None:
            replaced = agreement.list_replaced_assents(local.service, target, proposal, read, member)
            plan = replace(plan, back=list(dict.fromkeys([*plan.back, *replaced])))
    if check:
        check_assent_plan(local.service, target, id, member, plan)
        plan = allow_for_other_devices(target, plan, effect, member)
        plan = fit_plan_to_tally(local.service, target, effect, member, plan)
        return add_key_warnings(local.service, target, effect, plan)
    return plan


@get(f"{_BASE}/turns")
async def turns(
    local: NodeDependency,
    council: FromPath[str],
    membership: FromQuery[str | None] = None,
    seen: FromQuery[int] = 0,
    notes: FromQuery[bool] = False,
    each: FromQuery[bool] = False,
) -> list[TurnAnswer]:
    """List the votes, questions and tasks that are waiting for a member, the most urgent first.

    membership: the id of the member's membership; without it, the list has what any member is asked.
    seen: when the member last looked (ms). Older notices that need no action are left out.
    notes: also list, as the kind `assent-note`, where a decision may not have used the last answer of the member or her
        council, and as `vote-above`, the open votes of a federation about which the member is not asked.
    each: also list the decisions that share a page with an earlier item, such as every open vote of an assembly.
    """
    me = None if membership is None else parse_operation_id(membership)
    target = local.get_council(council)
    items = await _fetch_turns(local, target, me, seen, each=each)
    kinds = load_item_kinds()
    items = [
        replace(one, title=kinds[one.kind].api_title or one.title, says=TERMINAL_TEXTS.get(one.says, one.says))
        for one in items
    ]
    if not notes or me is None:
        return items
    return [*items, *list_assent_notes(local.service, target, me), *list_vote_lines(local.service, target, me)]


@get(f"{_BASE}/questions")
async def questions(local: NodeDependency, council: FromPath[str], membership: FromQuery[str]) -> list[Question]:
    """List what a member has yet to answer, from this council and every tier above it, the most urgent first.

    These are the items of `turns` that take a vote, an agreement, an approval or an answer to a federation.

    membership: the id of the member's membership, or of the seat for which a delegate answers.
    """
    me = parse_operation_id(membership)
    home = local.get_council(council)
    items = await _fetch_turns(local, home, me, 0, each=True)
    return await fetch_questions(local.service, local.ask_teller, home, me, items)


async def _fetch_turns(
    local: NodeDependency, council: Council, me: bytes | None, seen: int, *, each: bool
) -> list[TurnAnswer]:
    reported = [] if me is None else await fetch_reported_turns(local.service, local.ask_teller, council, me)
    items = waiting.list_inbox_items(local.service, council, me, seen, each=each)
    if reported:
        items = sorted([*items, *reported], key=lambda one: one.urgency)
    return [_withhold_refused_yes(local, council, one) for one in items]


def _withhold_refused_yes(local: NodeDependency, council: Council, turn: TurnAnswer) -> TurnAnswer:
    """Let an item lead to its motion if a yes would be refused. Cached items cannot, since keys are not in the log."""
    if turn.kind != "motion" or check_motion_keys(local.service, council, parse_operation_id(turn.id)).refusal is None:
        return turn
    return replace(turn, can=["look"], command=f"moot show {turn.id}")


@get(f"{_BASE}/own/{{membership:str}}", sync_to_thread=False)
def own(
    local: NodeDependency, council: FromPath[str], membership: FromPath[str], most: FromQuery[int] = 20
) -> OwnAnswer:
    """Return the operations that were signed in a member's name, by device.

    most: the number of latest operations to return for each device.
    """
    return signed.build_signed_operations(
        local.service, local.get_council(council), parse_operation_id(membership), most
    )


@get(f"{_BASE}/consequences/{{of:str}}", sync_to_thread=False)
def consequences(
    local: NodeDependency,
    council: FromPath[str],
    of: FromPath[str],
    act: FromQuery[Literal["leave", "remove", "away", "take-back", "erase"]],
) -> list[ConsequenceAnswer]:
    """List what a member should know before leaving, removing someone, being away, or withdrawing or erasing something.

    act: the planned action.
    of: the membership of the person concerned; for `take-back`, the proposal or invitation; for `erase`, the version of
        a text.
    """
    target = local.get_council(council)
    id = parse_operation_id(of)
    names = PeopleNames(local.service, target)
    match act:
        case "away":
            return list_absence_consequences(
                target, names, id, [parent for parent, _ in list_all_seats(local.service, target, id)]
            )
        case "take-back" | "erase":
            return list_withdrawal_consequences(local.service, target, names, id, erased=act == "erase")
        case "leave":
            me = Membership(id)
            language = names.language
            warnings = [
                ConsequenceAnswer(kind="between", words=item.words)
                for item in list_unsettled_items(local.service, target, names, me)
            ]
            if forfeited := list_forfeited_votes(local.service, target, me):
                lead = language.gettext("These will lose your agreement or your vote")
                titles = language.format_list([f"“{title}”" for title in forfeited[:10]])
                warnings.append(ConsequenceAnswer(kind="unheard", words=f"{lead}: {titles}."))
            return [*list_leaving_consequences(target, names, id, voluntary=True), *warnings]
        case _:
            return list_leaving_consequences(target, names, id, voluntary=False)


@post(f"{_BASE}/consequences", status_code=200, sync_to_thread=False)
def intent(local: NodeDependency, council: FromPath[str], data: JSONBody[IntentAsked]) -> list[ConsequenceAnswer]:
    """List what a member should know before proposing a change to the others.

    The list has open ballots and motions about the same thing, and a warning if too few members are present to vote.
    """
    target = local.get_council(council)
    _check_effect(data.effect)
    names = PeopleNames(local.service, target)
    quorum_warnings = list_quorum_warnings(target, names) if data.by_vote else []
    if data.by_lot:
        quorum_warnings = list_lot_consequences(target, names, data.effect or {})
    elif data.by_vote and (shares := describe_effect_shares(target.charter, data.effect or {}, names.language)):
        quorum_warnings.append(ConsequenceAnswer(kind="quorum", words=shares))
    return [*quorum_warnings, *list_related_items(local.service, target, names, data.effect, by_vote=data.by_vote)]


@post(f"{_BASE}/effect-words", status_code=200, sync_to_thread=False)
def effect_words(local: NodeDependency, council: FromPath[str], data: JSONBody[EffectAsked]) -> EffectWords:
    """Describe a change in words, so that a member can read it before proposing it."""
    target = local.get_council(council)
    effect = read_effect(decode(data.effect, MAX_PARTS))
    if effect is None:
        raise Malformed("effect", "An effect must have a kind, and the fields of that kind, as in motions.")
    names = PeopleNames(local.service, target)
    wording = word_effect(local.service, target, names, effect)
    notes = list_motion_consequences(target, names, effect, names.language)
    notes += list_seat_warnings(local.service, target, names, effect)
    return EffectWords(describe_motion(local.service, target, names, effect), wording.title, wording.rows, notes)


def _check_effect(effect: Mapping[str, Any] | None) -> None:
    """Raise `Malformed` if a proposed change lacks a field that is needed to compare it, or has one of the wrong type.

    effect: the change, as plain data.
    """
    try:
        if effect is not None and find_decision_subject(effect) is not None:
            is_same_effect(effect, effect)
    except (AttributeError, KeyError, TypeError, ValueError) as error:
        raise Malformed("effect", "An effect must have a kind, and the fields of that kind, as in motions.") from error


ROUTES = [
    agreeing,
    consequences,
    decided,
    effect_words,
    intent,
    new_decisions,
    news,
    own,
    period_report,
    questions,
    turns,
]
