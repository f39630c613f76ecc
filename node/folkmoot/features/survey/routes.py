"""API routes for surveys, in which a council asks the people in its member councils about some statements."""

from litestar import Response, get
from litestar.params import FromPath, FromQuery

from folkmoot.api.routes import hooks
from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.errors import Refused
from folkmoot.features.survey import queries
from folkmoot.features.survey.schemas import LocalSurveyVote, SurveyAnswer
from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import parse_operation_id

_BASE = "/v1/councils/{council:str}/surveys"


@get(_BASE, sync_to_thread=False)
def surveys(local: NodeDependency, council: FromPath[str], above: FromQuery[bool] = False) -> list[SurveyAnswer]:
    """Return the surveys that this council sent to the councils that belong to it, the latest first.

    above: return those of the parent councils instead, which this council can answer.
    """
    loaded = local.get_council(council)
    return (queries.list_parent_surveys if above else queries.list_surveys)(local.service, loaded)


@get(f"{_BASE}/{{survey:str}}", sync_to_thread=False)
def survey(local: NodeDependency, council: FromPath[str], survey: FromPath[str]) -> SurveyAnswer:
    """Return one survey: how each council answered, and where all of them agree."""
    loaded = local.get_council(council)
    return queries.build_survey(local.service, loaded, queries.get_survey(loaded, parse_operation_id(survey)))


@get(f"{_BASE}/{{survey:str}}/votes", sync_to_thread=False)
def survey_votes(local: NodeDependency, council: FromPath[str], survey: FromPath[str]) -> list[LocalSurveyVote]:
    """Return how far each member council is in answering a survey, such as whether it has opened its ballot yet.

    Only councils whose log is on this node are included.
    """
    loaded = local.get_council(council)
    return queries.list_local_votes(local.service, loaded, queries.get_survey(loaded, parse_operation_id(survey)))


@get(f"{_BASE}/{{survey:str}}/votes/{{ballot:str}}", sync_to_thread=False, media_type="application/cbor")
def survey_proof(
    local: NodeDependency, council: FromPath[str], survey: FromPath[str], ballot: FromPath[str]
) -> Response[bytes]:
    """Return the proof of how a member council answered a survey in `ballot`: the totals that its tellers signed.

    The response is a CBOR list of the attachments, in order, for the operation `survey.sum` that publishes these
    totals. The request is refused if they cannot be published, for example because fewer than five people voted.
    """
    parent = local.get_council(council)
    id = parse_operation_id(ballot)
    statements = queries.read_statements(local.service, parent, queries.get_survey(parent, parse_operation_id(survey)))
    child = next((one for one in local.service.councils.values() if id in one.ballot_box.ballots), None)
    proof = (
        None
        if child is None or statements is None
        else queries.build_proof(local.service, child, child.ballot_box.ballots[id], statements)
    )
    if proof is None:
        raise Refused(
            "survey-few", "This result cannot be published: it needs a quorum, and the votes of at least five people."
        )
    return Response(encode(list(proof)), media_type="application/cbor")


ROUTES = hooks.api_routes.provide([survey, survey_proof, survey_votes, surveys])
