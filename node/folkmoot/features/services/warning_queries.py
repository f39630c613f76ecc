"""What members are told before they agree to the text of a service, or vote in a ballot that pins it."""

from collections.abc import Iterator

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.services.assessment_queries import find_drawn, list_assessments, list_draws, map_versions
from folkmoot.features.services.queries import list_warnings, read_terms
from folkmoot.features.services.terms import Terms
from folkmoot.formats.parsing.dates import today
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot


def find_pinned_terms(service: CouncilSource, council: Council, ballot: Ballot) -> tuple[bytes, Terms] | None:
    """Return the first version with terms that a ballot with options pins."""
    for version in ballot.body.pins if ballot.body.question.options else ():
        if version in council.discussion.proposal_of and (terms := read_terms(service, council, version)):
            return version, terms
    return None


@hooks.list_ballot_notes.implement
def list_ballot_notes(service: CouncilSource, council: Council, names: PeopleNames, ballot: Ballot) -> Iterator[str]:
    """Tell voters whether a ballot that pins the text of a service is its assessment, whatever its title claims."""
    gettext = names.language.gettext
    if (found := find_pinned_terms(service, council, ballot)) is None:
        return
    if ballot in list_assessments(council, names, *found):
        yield gettext("0 means that a promise was not kept at all, and 5 that it was fully kept.")
        yield gettext(
            "Grades are shown with the service, however few take part. If there are several such votes, your grades count from the one that ends first."
        )
    elif ballot not in list_draws(council, names, *found):
        yield gettext("This vote does not count as the assessment of the service.")
    elif find_drawn(council, names, *found):
        yield gettext("Only the first draw for a service counts.")


def is_service(service: CouncilSource, council: Council, proposal: bytes) -> bool:
    """Return whether any adopted version of a proposal has the terms of a service."""
    return any(read_terms(service, council, id) for id in map_versions(council).get(proposal, ()))


@hooks.list_text_warnings.implement
def list_text_warnings(service: CouncilSource, council: Council, names: PeopleNames, version: bytes) -> Iterator[str]:
    """Warn of terms that the form would not have accepted, since anyone can write them by hand."""
    language = names.language
    proposal = council.discussion.proposal_of[version]
    terms = read_terms(service, council, version)
    if terms is None:
        if is_service(service, council, proposal):
            yield language.gettext(
                "The terms of the service cannot be read from this text, so it cannot be assessed. They have to come first, in their original form."
            )
        return
    yield from list_warnings(council, names, version, terms)
    if terms.is_ended or version in map_versions(council).get(proposal, ()):
        return
    if not terms.lot and terms.committee not in council.head.committees:
        yield language.gettext("We have no committee called “%(name)s” to assess this service.", name=terms.committee)
    if terms.review < today(service.clock(), language.zone):
        yield language.gettext("The review date has passed, so this service could be graded at once.")
