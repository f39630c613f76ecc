"""Find the services among a council's adopted texts, and describe each with its grades and its next step."""

from collections.abc import Collection, Iterator
from statistics import median_low
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.errors import Refused
from folkmoot.features.accounts.amounts import Money
from folkmoot.features.services.assessment_queries import (
    collect_grades,
    find_drawn,
    list_assessments,
    list_draws,
    map_versions,
)
from folkmoot.features.services.provider_queries import is_named, list_providers
from folkmoot.features.services.schemas import PromiseAnswer, ServiceAnswer, ServiceStep, ServiceTermsAnswer
from folkmoot.features.services.terms import Terms, parse_terms
from folkmoot.formats.parsing.dates import today
from folkmoot.views.messages.discussion.attachments import attachment_text, proposal_title
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries import hooks
from folkmoot.views.queries.ballots.ballot_states import is_undecided
from folkmoot_protocol.council.cached_value import CachedValue
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import Membership, format_operation_id

_CANDIDATES: "WeakKeyDictionary[Council, CachedValue[list[bytes]]]" = WeakKeyDictionary()
_TERMS: "WeakKeyDictionary[Council, dict[bytes, Terms | None]]" = WeakKeyDictionary()
"""The terms of each version that was read from the disk."""


def read_terms(service: CouncilSource, council: Council, version: bytes) -> Terms | None:
    """Return the terms in a version. None if it has none, or if its text was erased or has not arrived."""
    known = _TERMS.setdefault(council, {})
    if version in known and known[version] is None:
        return None
    index = council.discussion.proposals[council.discussion.proposal_of[version]].versions[version].body.text
    if index in council.erased(version):
        known.pop(version, None)
    elif version not in known and (text := attachment_text(service, council, version, index)) is not None:
        known[version] = parse_terms(text)
    return known.get(version)


def _list_candidates(council: Council) -> list[bytes]:
    """List the versions that may have terms. `list_service_ids` removes those that turn out to have none."""
    cached = _CANDIDATES.setdefault(council, CachedValue())
    return cached.of((council.head,), lambda: [id for versions in map_versions(council).values() for id in versions])


@hooks.preload_data.implement
def preload_data(service: CouncilSource, council: Council) -> Iterator[None]:
    """Read the adopted texts, one in each step."""
    for version in tuple(_list_candidates(council)):
        read_terms(service, council, version)
        yield


def list_service_ids(service: CouncilSource, council: Council) -> list[bytes]:
    """List the proposals that have or had terms in force, the latest first."""
    candidates = _list_candidates(council)
    known = _TERMS.setdefault(council, {})
    candidates[:] = [id for id in candidates if read_terms(service, council, id) or id not in known]
    return list(dict.fromkeys(council.discussion.proposal_of[id] for id in reversed(candidates) if id in known))


def find_terms_in_force(service: CouncilSource, council: Council, proposal: bytes) -> Terms | None:
    """Return the terms of the version in force, or None."""
    text = council.head.in_force(proposal)
    return None if text is None else read_terms(service, council, text.version)


@hooks.find_allocation.implement
def find_allocation(service: CouncilSource, council: Council, proposal: bytes) -> Money | None:
    """Return all that may be paid for a service under any of its versions. None if the text is not about one."""
    terms = find_terms_in_force(service, council, proposal)
    return None if terms is None else terms.money


@hooks.find_ending.implement
def find_ending(service: CouncilSource, council: Council, version: bytes) -> bool | None:
    """Return whether a version ends a service. None if the text is not about one."""
    terms = read_terms(service, council, version)
    return None if terms is None else terms.is_ended


def list_assessors(council: Council, names: PeopleNames, version: bytes, terms: Terms) -> frozenset[Membership]:
    """Return the present members who assess a version, or were drawn to do so."""
    if terms.lot:
        return frozenset(council.head.members).intersection(find_drawn(council, names, version, terms) or ())
    committee = council.head.committees.get(terms.committee)
    return frozenset(() if committee is None else committee.members)


def list_warnings(council: Council, names: PeopleNames, version: bytes, terms: Terms) -> list[str]:
    """Warn of assessors who seem to provide the service. version: empty for terms that are not proposed yet."""
    was_in_force = version in map_versions(council).get(council.discussion.proposal_of.get(version, b""), ())
    providers = list_providers(council, names, version if was_in_force else None, terms)
    assessors = {who: names.person(who).name for who in list_assessors(council, names, version, terms)}
    both = sorted(name for who, name in assessors.items() if who in providers or is_named(terms, name))
    if not both or terms.is_ended:
        return []
    people = names.language.format_list(both)
    return [names.language.gettext("Some of the assessors seem to do the work themselves: %(people)s.", people=people)]


def build_service(service: CouncilSource, council: Council, names: PeopleNames, proposal: bytes) -> ServiceAnswer:
    """Describe a service. Raise `Refused` if this proposal has never had terms in force."""
    history = {
        version: build_terms(council, names, version, terms)
        for version in map_versions(council).get(proposal, ())
        if (terms := read_terms(service, council, version))
    }
    text = council.head.in_force(proposal)
    if text is None or not history:
        raise Refused("unknown-service", "That is not the id of an adopted text that commissions a service.")
    record = council.discussion.proposals[proposal]
    terms = read_terms(service, council, text.version)
    id = format_operation_id(proposal)
    title = proposal_title(service, council, record, record.versions[text.version])
    current = history.pop(text.version, None)
    earlier = [one for one in reversed(history.values()) if one.ballots]
    if terms is None:
        return ServiceAnswer(id, title, None, earlier, None, None, [], [], [])
    assessors = list_assessors(council, names, text.version, terms)
    ballots = list_assessments(council, names, text.version, terms)
    graded = collect_grades(ballots)
    waiting = [who for who in assessors if who not in graded and council.head.members[who].has_vote]
    step = _find_step(council, names, text.version, terms, waiting, has_grades=bool(graded))
    if step == "assess" and today(service.clock(), names.language.zone) < terms.review:
        step = "wait"
    if step == "draw":
        ballots = list_draws(council, names, text.version, terms)
    running = [one for one in ballots if step in ("draw", "assess") and is_undecided(service, council, one)]
    if running:
        step = "drawing" if step == "draw" else "grading"
    return ServiceAnswer(
        id,
        title,
        current,
        earlier,
        step,
        format_operation_id(running[0].id) if running else None,
        sorted(map(names.person, assessors), key=lambda one: one.name),
        sorted(map(names.person, waiting), key=lambda one: one.name),
        list_warnings(council, names, text.version, terms),
    )


def _find_step(
    council: Council,
    names: PeopleNames,
    version: bytes,
    terms: Terms,
    waiting: Collection[Membership],
    *,
    has_grades: bool,
) -> ServiceStep:
    if terms.is_ended:
        return "ended"
    if terms.lot and find_drawn(council, names, version, terms) is None:
        return "draw"
    if not waiting:
        return "graded" if has_grades else "no committee"
    committee = council.head.committees.get(terms.committee)
    assessors = list_assessors(council, names, version, terms)
    return "assess" if committee and set(committee.members) == assessors else "appoint"


def build_terms(council: Council, names: PeopleNames, version: bytes, terms: Terms) -> ServiceTermsAnswer:
    """Describe the terms in a version, with their grades."""
    ballots = [ballot for ballot in list_assessments(council, names, version, terms) if ballot.listed()]
    votes = collect_grades(ballots)
    promises = []
    for index, promise in enumerate(terms.promises):
        grades = [grade for vote in votes.values() if (grade := vote[index]) is not None]
        promises.append(PromiseAnswer(promise, median_low(grades) if grades else None, len(grades)))
    return ServiceTermsAnswer(
        format_operation_id(version),
        terms.provider,
        *terms.money,
        terms.review.isoformat(),
        terms.committee,
        terms.lot,
        promises,
        len({who for ballot in ballots for who in ballot.voters or ()}),
        [format_operation_id(ballot.id) for ballot in ballots],
    )
