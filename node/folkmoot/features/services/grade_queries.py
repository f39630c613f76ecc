"""The grades of a service in one sentence, for lists of decisions."""

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.services.queries import build_terms
from folkmoot.features.services.warning_queries import find_pinned_terms
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id


@hooks.find_assessment.implement
def find_assessment(service: CouncilSource, council: Council, names: PeopleNames, ballot: Ballot) -> str | None:
    """Return the grades that a service's page shows, if this ballot is one of those that gave them."""
    if (found := find_pinned_terms(service, council, ballot)) is None:
        return None
    terms = build_terms(council, names, *found)
    if format_operation_id(ballot.id) not in terms.ballots:
        return None
    language = names.language
    grades = [
        language.gettext("“%(promise)s” %(grade)s out of 5", promise=one.promise, grade=language.number(one.grade))
        for one in terms.promises
        if one.grade is not None
    ]
    if not grades:
        return language.gettext("No promise was graded.")
    return language.gettext("The promises were graded: %(grades)s.", grades=language.join_parts(grades))
