"""API routes for ballots: the question, the votes, the result and its proof."""

from litestar import Response, get, post
from litestar.params import FromPath, FromQuery, JSONBody
from msgspec.structs import replace

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.formats.parsing.choice import read_choice
from folkmoot.views.messages.ballots.shown_question import build_shown_question
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.messages.tellers.key_checks import ask_for_keys, check_ballot_keys, check_effect_keys
from folkmoot.views.pending.registry import get_member_actions
from folkmoot.views.queries.ballots import ballots
from folkmoot.views.queries.ballots.ballot_consequences import list_ballot_consequences
from folkmoot.views.queries.ballots.ballot_drafts import build_ballot_draft
from folkmoot.views.queries.ballots.secret_ballots import build_secrecy_answer
from folkmoot.views.queries.ballots.short_notice import list_notice_warnings
from folkmoot.views.queries.federation.implied_answers import find_answer_in_vote, find_approved_answer
from folkmoot.views.schemas.ballot_drafts import BallotAsked, BallotDraft
from folkmoot.views.schemas.ballots import BallotAnswer, BallotLine, SettledAnswer, SupportAnswer, VoterAnswer
from folkmoot.views.schemas.votes import CastAsked, CastDraft, SecrecyAnswer
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.kinds import TellersChange
from folkmoot_protocol.council.teller_tasks.accepting_ballots import is_roll_settled
from folkmoot_protocol.council.teller_tasks.tiers_notice import compute_ballot_notice
from folkmoot_protocol.ids import parse_operation_id

_BASE = "/v1/councils/{council:str}"
_CBOR = "application/cbor"


@get(f"{_BASE}/ballots", sync_to_thread=False)
def list_ballots(local: NodeDependency, council: FromPath[str], since: FromQuery[int] = 0) -> list[BallotLine]:
    """List the council's ballots: running ones first, the next deadline first.

    since: leave out ballots that ended before this time (ms).
    """
    return ballots.list_ballots(local.service, local.get_council(council), since)


@get(f"{_BASE}/ballots/{{ballot:str}}", sync_to_thread=False)
def one_ballot(
    local: NodeDependency, council: FromPath[str], ballot: FromPath[str], voter: FromQuery[str | None] = None
) -> BallotAnswer:
    """Return one ballot: its question and rules, the state of each vote, which tellers agreed to count, the result.

    voter: a membership id, to leave all other voters out of `votes`.
    """
    target = local.get_council(council)
    found = ballots.get_ballot(target, parse_operation_id(ballot))
    answer = ballots.build_ballot_answer(
        local.service, target, found, voter=parse_operation_id(voter) if voter else None
    )
    if answer.phase == "open":
        answer = replace(answer, votes=[_add_permission(local, target, answer.ballot, one) for one in answer.votes])
    if answer.takes_votes:
        consequences = list_ballot_consequences(local.service, target, PeopleNames(local.service, target), found)
        consequences += check_ballot_keys(local.service, target, found).warnings
        answer = replace(answer, notes=[*answer.notes, *consequences])
    accepted = sum(teller.answer == "accepted" for teller in answer.tellers)
    if answer.state != "waiting" or answer.void or accepted > answer.liars:
        return answer
    warnings = list_notice_warnings(local, target, compute_ballot_notice(target, found), found.body.deadline)
    return replace(answer, warnings=[*answer.warnings, *warnings])


def _add_permission(local: NodeDependency, council: Council, ballot: str, vote: VoterAnswer) -> VoterAnswer:
    if vote.voter.membership is None:
        return vote
    actions = get_member_actions(local.service, council, ballot, parse_operation_id(vote.voter.membership))
    return replace(vote, can_vote="ballot.cast" in actions.allowed)


@post(f"{_BASE}/ballots/draft", status_code=200, request_max_body_size=1 << 20)
async def draft_ballot(local: NodeDependency, council: FromPath[str], data: JSONBody[BallotAsked]) -> BallotDraft:
    """Return what a member has to sign to open a ballot, or to ask the member councils for their endorsement.

    Refused if the ballot would have no effect, or if this node can foresee that the tellers would decline it.
    """
    draft = build_ballot_draft(local, local.get_council(council), data)
    terms = decode(data.terms, len(data.terms)) if data.terms and data.endorses is None else {}
    effect = read_effect(terms.get("effect"))
    if not isinstance(effect, TellersChange):
        return draft
    await ask_for_keys(local.service, effect, is_typed=True)
    keys = check_effect_keys(local.service, local.get_council(council), effect)
    keys.refuse_yes()
    return replace(draft, warnings=[*draft.warnings, *keys.warnings])


@post(f"{_BASE}/ballots/{{ballot:str}}/draft", status_code=200, sync_to_thread=False)
def draft_cast(
    local: NodeDependency, council: FromPath[str], ballot: FromPath[str], data: JSONBody[CastAsked]
) -> CastDraft:
    """Return the data for signing a vote: which earlier vote it replaces, and the keys for encrypting its choice.

    Refused if the vote could not count.
    """
    target = local.get_council(council)
    target_ballot = ballots.get_ballot(target, parse_operation_id(ballot))
    choice = data.choice
    if data.answer is not None:
        choice = read_choice(build_shown_question(PeopleNames(local.service, target), target_ballot), data.answer)
    draft = ballots.build_vote_draft(local.service, target, target_ballot, parse_operation_id(data.membership), choice)
    implied = find_answer_in_vote(local.service, target_ballot, choice)
    implied = implied or find_approved_answer(local.service, target_ballot, choice)
    return replace(draft, choice=choice, implied=None if implied is None else encode(implied.data()))


@get(f"{_BASE}/ballots/{{ballot:str}}/certificate", sync_to_thread=False, media_type=_CBOR)
def certificate(
    local: NodeDependency, council: FromPath[str], ballot: FromPath[str], casts: FromQuery[bool] = False
) -> Response[bytes]:
    """Return the proof of the result as one file, or with `casts=true` everything that is needed to count again.

    If communes voted, the file has no votes either way.
    """
    target = local.get_council(council)
    target_ballot = ballots.get_ballot(target, parse_operation_id(ballot))
    return Response(ballots.encode_certificate(local.service, target, target_ballot, casts=casts), media_type=_CBOR)


@get(f"{_BASE}/secrecy", sync_to_thread=False)
def secrecy(local: NodeDependency, council: FromPath[str]) -> SecrecyAnswer:
    """Return whether a secret ballot can be opened now, with which keys, and who could read the votes."""
    return build_secrecy_answer(local.service, local.get_council(council))


@get(f"{_BASE}/settled", sync_to_thread=False)
def is_settled(local: NodeDependency, council: FromPath[str], committee: FromQuery[str | None] = None) -> SettledAnswer:
    """Return whether a ballot can be opened now, because no change to its list of voters is waiting to take effect.

    While such a change is pending, the tellers decline new ballots.

    committee: the name of the committee whose members would vote; by default, all members vote.
    """
    return SettledAnswer(settled=is_roll_settled(local.get_council(council), committee))


@get(f"{_BASE}/proposals/{{proposal:str}}/supports", sync_to_thread=False)
def supports(local: NodeDependency, council: FromPath[str], proposal: FromPath[str]) -> list[SupportAnswer]:
    """List the members who want a ballot on a proposal."""
    target = local.get_council(council)
    id = parse_operation_id(proposal)
    return ballots.list_supporters(local.service, target, target.discussion.proposal_of.get(id, id))


ROUTES = [certificate, draft_ballot, draft_cast, is_settled, list_ballots, one_ballot, secrecy, supports]
