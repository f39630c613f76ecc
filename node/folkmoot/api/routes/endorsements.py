"""API routes for texts that member councils have to endorse, and for subjects on which parent councils decide."""

from litestar import get, post
from litestar.params import FromPath, JSONBody
from msgspec.structs import replace

from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.views.messages.federation.waiting_details import word_question
from folkmoot.views.queries.federation import endorsements, matters
from folkmoot.views.queries.federation.answer_drafts import plan_answer_votes
from folkmoot.views.queries.federation.endorsement_drafts import parse_subject
from folkmoot.views.schemas.ballot_drafts import AnswerVotes, AnswerVotesAsked
from folkmoot.views.schemas.endorsements import EndorsementAnswer, EndorsementsAnswer, MattersAnswer

_BASE = "/v1/councils/{council:str}/endorsements"


@get(_BASE, sync_to_thread=False)
def list_endorsements(local: NodeDependency, council: FromPath[str]) -> EndorsementsAnswer:
    """Return a council's texts that await its member councils' agreement, and those its parents ask it to agree to."""
    service = local.service
    own = local.get_council(council)
    deciding = [own, *(service.councils[id] for id in sorted(own.head.parents & service.councils.keys()))]
    ended = [answer for one in deciding for answer in endorsements.list_ended_endorsements(service, one)]
    return replace(endorsements.build_endorsements(service, own), ended=ended)


@get(f"{_BASE}/{{subject:str}}", sync_to_thread=False)
def one_endorsement(local: NodeDependency, council: FromPath[str], subject: FromPath[str]) -> EndorsementAnswer:
    """Return a text that needs the agreement (endorsement) of the member councils, with their answers so far.

    subject: the id of the proposal, of its version or of the ballot, or the digest or motion of another decision.
    """
    id = parse_subject(subject)
    own = local.get_council(council)
    answer = endorsements.get_endorsement(local.service, own, id)
    worded = word_question(local.service, own, id, own.ballot_box.ballots.get(id))
    return answer if worded is None else replace(answer, relay_text=worded[1])


@post(f"{_BASE}/{{subject:str}}/votes", status_code=200, sync_to_thread=False)
def draft_answer_votes(
    local: NodeDependency, council: FromPath[str], subject: FromPath[str], data: JSONBody[AnswerVotesAsked]
) -> AnswerVotes:
    """Return the ballots that a member opens and votes in when answering a parent council's question.

    subject: the id of the ballot in which the parent council asks for an endorsement.
    """
    return plan_answer_votes(local, local.get_council(council), parse_subject(subject), data)


@get("/v1/councils/{council:str}/matters", sync_to_thread=False)
def list_matters(local: NodeDependency, council: FromPath[str]) -> MattersAnswer:
    """Return which topics (matters) a council lets its parents decide, and which its member councils let it decide."""
    return matters.build_matters(local.service, local.get_council(council))


ROUTES = [draft_answer_votes, list_endorsements, list_matters, one_endorsement]
