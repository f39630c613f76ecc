"""API routes that list commissioned services, and plan their texts and ballots."""

from typing import Final

from litestar import get, post
from litestar.params import FromPath, FromQuery, JSONBody

from folkmoot.api.routes import hooks
from folkmoot.api.routes.dependencies import NodeDependency
from folkmoot.errors import Refused
from folkmoot.features.services.assessment_queries import MAX_SECONDS
from folkmoot.features.services.draft_queries import draft_text, draft_vote
from folkmoot.features.services.queries import build_service, list_service_ids
from folkmoot.features.services.schemas import ServiceAnswer, ServiceAsked, ServiceDraft, ServiceVoteAsked
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_drafts import build_ballot_draft
from folkmoot.views.schemas.ballot_drafts import BallotAsked, BallotDraft
from folkmoot_protocol.codec import encode
from folkmoot_protocol.ids import parse_operation_id

_BASE: Final = "/v1/councils/{council:str}/services"
_OBSTACLES: Final = {
    "draw": "The assessors have to be drawn by lot first.",
    "drawing": "The assessors are still being drawn.",
    "appoint": "The council first has to appoint the people who were drawn.",
    "no committee": "No assessors are left. Change the service to choose others.",
    "wait": "The review date has not come yet.",
    "graded": "All assessors have graded this service.",
    "ended": "This service has ended.",
    None: "The text in force has no terms that can be read.",
}


@get(_BASE, sync_to_thread=False)
def list_services(local: NodeDependency, council: FromPath[str]) -> list[ServiceAnswer]:
    """Return the services that the council has commissioned, including ended ones, the latest first."""
    loaded = local.get_council(council)
    names = PeopleNames(local.service, loaded)
    return [build_service(local.service, loaded, names, id) for id in list_service_ids(local.service, loaded)]


@get(f"{_BASE}/{{proposal:str}}", sync_to_thread=False)
def get_service(local: NodeDependency, council: FromPath[str], proposal: FromPath[str]) -> ServiceAnswer:
    """Return a commissioned service with its terms, its grades and its next step."""
    loaded = local.get_council(council)
    return build_service(local.service, loaded, PeopleNames(local.service, loaded), parse_operation_id(proposal))


@post(f"{_BASE}/draft", status_code=200, sync_to_thread=False)
def draft_service(
    local: NodeDependency, council: FromPath[str], data: JSONBody[ServiceAsked], title: FromQuery[str] = ""
) -> ServiceDraft:
    """Return the text that commissions, changes, renews or ends a service. Nothing is stored.

    A committee that is drawn by lot is named after `title`, which a new service does not have yet.
    """
    loaded = local.get_council(council)
    return draft_text(local.service, loaded, PeopleNames(local.service, loaded), data, title=title)


@post(f"{_BASE}/{{proposal:str}}/draft", status_code=200, sync_to_thread=False)
def draft_service_vote(
    local: NodeDependency, council: FromPath[str], proposal: FromPath[str], data: JSONBody[ServiceVoteAsked]
) -> BallotDraft:
    """Return the ballot that assesses a service or draws its assessors. If one is under way, `running` names it."""
    loaded = local.get_council(council)
    names = PeopleNames(local.service, loaded)
    it = build_service(local.service, loaded, names, parse_operation_id(proposal))
    if it.step == ("drawing" if data.step == "draw" else "grading"):
        return BallotDraft(b"", [], [], ready=True, running=it.running)
    if it.step != data.step or it.terms is None:
        raise Refused("service-step", "No lot is due for this service." if data.step == "draw" else _OBSTACLES[it.step])
    if data.lasts > loaded.charter.durations.notice + MAX_SECONDS:
        raise Refused("ballot-deadline", "This vote can last at most 30 days longer than the charter's minimum.")
    title, fields = draft_vote(local.service, loaded, names, it)
    terms = encode({**fields, "pins": [parse_operation_id(it.terms.version)]})
    return build_ballot_draft(local, loaded, BallotAsked(data.membership, title, lasts=data.lasts, terms=terms))


ROUTES = hooks.api_routes.provide([draft_service, draft_service_vote, get_service, list_services])
