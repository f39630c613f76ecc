"""What the page of a ballot says if it pins the text of a service: as its assessment, as its draw, or as neither."""

from collections.abc import Iterator
from typing import NamedTuple

from folkmoot.features.services.assessment_queries import find_drawn, list_assessments, list_draws
from folkmoot.features.services.queries import build_terms
from folkmoot.features.services.schemas import ServiceTermsAnswer
from folkmoot.features.services.warning_queries import find_pinned_terms
from folkmoot.web import hooks
from folkmoot.web.rendering import get_reader
from folkmoot.web.visits import Visit


class ServiceResult(NamedTuple):
    """The result of a ballot that pins the text of a service.

    address: that of the service's page.
    headline: None if the ballot is an ordinary one.
    graded: the terms with their grades, if it is an assessment.
    """

    address: str
    headline: str | None = None
    note: str = ""
    graded: ServiceTermsAnswer | None = None


def _build_result(visit: Visit, id: bytes) -> ServiceResult | None:
    council = visit.council
    names = visit.names
    language = get_reader(visit).language
    ballot = council.ballot_box.ballots.get(id)
    if ballot is None or (found := find_pinned_terms(visit.service, council, ballot)) is None:
        return None
    version, terms = found
    address = visit.get_page_path(council.discussion.proposal_of[version])
    if ballot in list_assessments(council, names, version, terms):
        graded = build_terms(council, names, version, terms)
        if not graded.ballots:
            return ServiceResult(address)
        return ServiceResult(address, language.gettext("How well were the promises kept?"), graded=graded)
    if ballot not in list_draws(council, names, version, terms):
        return ServiceResult(
            address, note=language.gettext("This vote does not count as the assessment of the service.")
        )
    if not (drawn := find_drawn(council, names, version, terms)):
        return ServiceResult(address)
    # Its opener may have put false names on the options.
    people = language.format_list(sorted(names.person(who).name for who in drawn))
    headline = language.gettext("Drawn by lot: %(people)s.", people=people)
    return ServiceResult(address, headline, language.gettext("Only the first draw for a service counts."))


@hooks.find_result_headline.implement
def find_result_headline(visit: Visit, ballot: bytes) -> str | None:
    """Return the headline of an assessment or a draw of assessors."""
    result = _build_result(visit, ballot)
    return None if result is None else result.headline


@hooks.list_decision_sections.implement
def list_decision_sections(visit: Visit, id: bytes) -> Iterator[hooks.AnswerForm]:
    """Yield the grades or a note for a ballot's result, with a link to the service."""
    if result := _build_result(visit, id):
        yield hooks.AnswerForm("service_result.html", {"result": result})
