"""API routes for delegates: who represents a council in others, and whether they vote as their council decided."""

from litestar import get, post
from litestar.params import FromPath, FromQuery, JSONBody

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.engine.councils.representation import limit_mandate_end
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.errors import Refused
from folkmoot.views.queries.federation import mandates
from folkmoot.views.queries.federation.answer_totals import get_answer_totals
from folkmoot.views.queries.federation.delegate_assents import list_delegate_assents
from folkmoot.views.queries.federation.delegate_names import build_name_answer, plan_delegate_name
from folkmoot.views.queries.federation.question_standing import find_question_standing
from folkmoot.views.queries.federation.recall_drafts import plan_recall
from folkmoot.views.queries.federation.requested_instructions import list_requested_instructions
from folkmoot.views.queries.federation.seat_status import list_part_standings, list_seat_standings
from folkmoot.views.queries.federation.tier_drafts import plan_tier_votes
from folkmoot.views.schemas.answer_totals import AnswerTotals
from folkmoot.views.schemas.ballot_drafts import RecallAsked, RecallPlan, TierAnswerAsked, TierVotes
from folkmoot.views.schemas.delegate_names import DelegateNameAnswer, DelegateNamePlan
from folkmoot.views.schemas.leads import AnswerStanding
from folkmoot.views.schemas.mandates import (
    DelegateAssentAnswer,
    MandateAnswer,
    MandateEndAnswer,
    StandAnswer,
    VoiceAnswer,
    WordAnswer,
)
from folkmoot_protocol.council.operations.seats import Recall
from folkmoot_protocol.ids import parse_did_key, parse_operation_id

_BASE = "/v1/councils/{council:str}"


@get(f"{_BASE}/mandates", sync_to_thread=False)
def list_mandates(
    local: NodeDependency, council: FromPath[str], parent: FromQuery[str | None] = None
) -> list[MandateAnswer]:
    """List who represents the council in each of its parent councils.

    parent: the id of the only parent council to list. It can be one that the council has not joined yet.
    """
    parents = None if parent is None else [parse_operation_id(parent)]
    return mandates.list_mandates(local.service, local.get_council(council), parents)


@get(f"{_BASE}/mandate-end", sync_to_thread=False)
def get_mandate_end(
    local: NodeDependency, council: FromPath[str], people: FromQuery[str], until: FromQuery[int]
) -> MandateEndAnswer:
    """Return until when some people can represent the council. A term cannot outlast the mandate beneath it.

    people: the keys of the delegate and the substitutes, separated by commas.
    until: the end that is wanted.
    """
    keys = [parse_did_key(person) for person in people.split(",")]
    return MandateEndAnswer(until=limit_mandate_end(local.get_council(council), keys, until))


@get(f"{_BASE}/delegate-name", sync_to_thread=False)
def get_delegate_name(
    local: NodeDependency, council: FromPath[str], parent: FromQuery[str], person: FromQuery[str]
) -> DelegateNameAnswer:
    """Return the name that a person has given a parent council, as this council's delegate there.

    parent: the parent council's id.
    person: her key.
    """
    home = local.get_council(council)
    return build_name_answer(local.service, home, parse_operation_id(parent), parse_did_key(person))


@get(f"{_BASE}/delegate-name/draft", sync_to_thread=False)
def draft_delegate_name(
    local: NodeDependency,
    council: FromPath[str],
    parent: FromQuery[str],
    person: FromQuery[str],
    name: FromQuery[str] = "",
    withdraw: FromQuery[bool] = False,
) -> DelegateNamePlan:
    """Return what a person has to sign in order to give a parent council her name, or to withdraw it.

    parent: the parent council's id.
    person: her key.
    name: the name to give.
    withdraw: whether to erase her names instead.
    """
    home = local.get_council(council)
    text = None if withdraw else name
    return plan_delegate_name(local.service, home, parse_operation_id(parent), parse_did_key(person), text)


@get(f"{_BASE}/stands", sync_to_thread=False)
def list_stands(
    local: NodeDependency, council: FromPath[str], since: FromQuery[int] = 0, parts: FromQuery[bool] = False
) -> list[StandAnswer]:
    """List how the council votes in the ballots of its parent councils, and whether its delegate votes as it decided.

    This includes the ballots of councils further up, if this node has their logs.

    since: leave out the counted ballots whose deadline was before this time.
    parts: whether to begin with the votes further up for which a parent adds up its members' lists, without a ballot.
    """
    home = local.get_council(council)
    added = list_part_standings(local.service, home, since=since) if parts else []
    return [*added, *list_seat_standings(local.service, home, since=since)]


@get(f"{_BASE}/delegate-assents", sync_to_thread=False)
def list_assents_above(local: NodeDependency, council: FromPath[str]) -> list[DelegateAssentAnswer]:
    """List the texts and motions of parent councils to which the council's delegates agreed without a vote."""
    return list_delegate_assents(local.service, local.get_council(council))


@get(f"{_BASE}/voices", sync_to_thread=False)
def list_voices(local: NodeDependency, council: FromPath[str]) -> list[VoiceAnswer]:
    """List the current and former delegates of the member councils, and their substitutes."""
    return mandates.list_child_delegates(local.service, local.get_council(council))


@get(f"{_BASE}/said/{{ballot:str}}", sync_to_thread=False)
def list_said(
    local: NodeDependency, council: FromPath[str], ballot: FromPath[str], membership: FromQuery[str | None] = None
) -> list[WordAnswer]:
    """List the choices that members proposed as this council's vote in a parent council's ballot.

    ballot: the id of the parent council's ballot.
    membership: a member whose own answer to each proposed choice is to be included.
    """
    me = None if membership is None else parse_operation_id(membership)
    return list_requested_instructions(local.service, local.get_council(council), parse_operation_id(ballot), me)


@get(f"{_BASE}/totals/{{ballot:str}}", sync_to_thread=False)
def show_totals(local: NodeDependency, council: FromPath[str], ballot: FromPath[str]) -> AnswerTotals:
    """Add up the members' latest answers to a ballot above, as advice, and compare them with the delegate's vote.

    ballot: the id of a ballot of a council above this one.
    """
    return get_answer_totals(local.service, local.get_council(council), parse_operation_id(ballot))


@get(f"{_BASE}/standing/{{ballot:str}}", sync_to_thread=False)
def show_standing(
    local: NodeDependency, council: FromPath[str], ballot: FromPath[str], membership: FromQuery[str | None] = None
) -> AnswerStanding:
    """Return how the members' answers to a ballot above stand: which one leads, or how their lists share the vote.

    Refused with `no-standing` under rules before `folkmoot/9`, in a federation unless it sends a tally, and for an
    unknown ballot.

    ballot: the id of a federation's ballot, or of a vote that reaches this council through one.
    membership: a member of whom `tally.own` says whether her list is in the tally.
    """
    me = None if membership is None else parse_operation_id(membership)
    standing = find_question_standing(local.service, local.get_council(council), parse_operation_id(ballot), me)
    if standing is None:
        raise Refused("no-standing", "No answer of this council can lead in that vote, or this node does not have it.")
    return standing


@post(f"{_BASE}/said/{{ballot:str}}/votes", status_code=200, sync_to_thread=False)
def draft_tier_votes(
    local: NodeDependency, council: FromPath[str], ballot: FromPath[str], data: JSONBody[TierAnswerAsked]
) -> TierVotes:
    """Return the votes in a middle tier's ballots that stand for an answer to a vote above it. Nothing is stored.

    ballot: the id of that vote.
    """
    return plan_tier_votes(local, local.get_council(council), parse_operation_id(ballot), data)


@post(f"{_BASE}/recalls/draft", status_code=200, sync_to_thread=False)
def draft_recall(local: NodeDependency, council: FromPath[str], data: JSONBody[RecallAsked]) -> RecallPlan:
    """Return whether a member supports the recall of a delegate by a vote or by a motion. Nothing is stored."""
    home = local.get_council(council)
    recall = Recall(parse_operation_id(data.parent), parse_did_key(data.person))
    me = parse_operation_id(data.membership)
    return plan_recall(local, VisitorView(local.service, home=home.id), home, me, recall, data.reason)


ROUTES = [
    draft_recall,
    draft_delegate_name,
    get_delegate_name,
    draft_tier_votes,
    show_standing,
    show_totals,
    get_mandate_end,
    list_assents_above,
    list_mandates,
    list_said,
    list_stands,
    list_voices,
]
