"""The query for where a council's tally stands, and what a member is told about it. `leads.py` passes it on."""

import sys
from typing import Final

from msgspec.structs import replace

from folkmoot.engine.councils.history_index import list_entries
from folkmoot.engine.councils.passed_questions import REPORT_MARGIN_MS
from folkmoot.engine.councils.representation import find_acting_person
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.parsing.opened_ballots import elects_people
from folkmoot.views.messages.federation.tally_terms import TallyTerms, describe_own_part, describe_tally, describe_terms
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.federation.councils_above import has_current_log
from folkmoot.views.queries.federation.instructions import count_needed_for_new, own_instruction
from folkmoot.views.queries.federation.list_routes import (
    ListRoute,
    find_tally_route,
    has_overruled,
    list_councils_above,
    list_tally_steps,
)
from folkmoot.views.queries.federation.mandates import get_delegate_name
from folkmoot.views.queries.federation.member_answers import map_answers_to
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.queries.motions.assent_history import get_effect, group_instructions
from folkmoot.views.schemas.leads import OwnPart, TallyStanding, TallyState
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.recounts import count_fewest_parts
from folkmoot_protocol.council.epoch.tallies import Part, collect_parts
from folkmoot_protocol.council.operations.seats import Instruct
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import Membership, format_operation_id
from folkmoot_protocol.light_client.tally import Tally

_DELIVERY_PART: Final = 8
"""Tallies are given one in so many parts of the time after the closing time to reach a middle tier."""


def find_tally_standing(
    service: CouncilSource, home: Council, ballot: Ballot, member: bytes | None = None
) -> TallyStanding | None:
    """Return where the tally of `home` stands in a ballot of any tier above. None if no tally counts there.

    member: the membership whose own answer is to be reported.
    """
    route = find_tally_route(service, home, ballot)
    return None if route is None else build_tally_standing(service, route, member)


def build_tally_standing(service: CouncilSource, route: ListRoute, member: bytes | None = None) -> TallyStanding:
    """Do as `find_tally_standing` for a route whose council sends a tally."""
    home = route.home
    language = PeopleNames(service, home).language
    state = find_tally_state(service, route)
    tally = find_recorded_tally(route) if state == "recorded" else None
    standing = TallyStanding(
        state=state,
        parents=[format_operation_id(one.id) for one in route.parents],
        closing=route.closing,
        deadline=compute_tally_deadline(service, route, state),
        minimum=count_fewest_parts(home.coming()),
        answers=len(map_parts(route)) if tally is None else len(tally.counted),
        is_over=not find_standing(service, route.origin, route.ballot).takes_votes,
        of_seats=bool(home.head.seats),
        own=None if member is None else _find_own_part(service, route, tally, member),
    )
    terms = _build_terms(service, route)
    now = service.clock()
    return replace(
        standing,
        terms=describe_terms(standing, terms, language, now),
        summary=describe_tally(standing, terms, language),
        own_words=describe_own_part(standing, language),
    )


def find_tally_state(service: CouncilSource, route: ListRoute) -> TallyState:
    """Return `TallyStanding.state`. A commune's first tally is its last, even if this node's clock is behind."""
    home = route.home
    is_running = find_standing(service, route.origin, route.ballot).takes_votes
    is_early = is_running and service.clock() < route.closing
    has_tally = find_recorded_tally(route) is not None
    decision = own_instruction(home, *route.key)
    # Where councils have the last word, their tally takes the place of what their delegates have decided.
    if decision is not None and not has_tally and not (home.head.refers and is_running):
        return "decided"
    if has_tally:
        return "recorded"
    if is_early:
        return "open"
    if not is_running:
        return "none"
    return "due" if len(map_parts(route)) >= count_fewest_parts(home.coming()) else "short"


def is_tally_expected(service: CouncilSource, route: ListRoute) -> bool:
    """Return whether the council has a tally, or can be expected to get one, so that its delegate need not answer."""
    state = find_tally_state(service, route)
    if state in ("due", "recorded"):
        return True
    if state in ("decided", "none") or count_fewest_parts(route.home.coming()) > len(route.home.head.list_voters()):
        return False
    return service.clock() < compute_fallback_time(route)


def compute_fallback_time(route: ListRoute) -> int:
    """Return from when too few lists leave the vote to the delegate, ms. A middle tier first waits for those below."""
    closing = route.closing
    return closing + (route.ballot.body.deadline - closing) // _DELIVERY_PART if route.home.head.seats else closing


def find_short_tier(service: CouncilSource, route: ListRoute) -> Council | None:
    """Return the middle tier in which a recorded tally ends, because too few of that tier's members have a part."""
    if find_recorded_tally(route) is None:
        return None
    for step in list_tally_steps(service, route)[1:]:
        if service.clock() < compute_fallback_time(step) or not has_current_log(service, step.home.id):
            return None
        has_no_tally = find_tally_state(service, step) in ("short", "none")
        if has_no_tally and len(map_parts(step)) < count_fewest_parts(step.home.coming()):
            return step.home
    return None


def compute_tally_deadline(service: CouncilSource, route: ListRoute, state: TallyState) -> int | None:
    """Return `TallyStanding.deadline`."""
    standing = find_standing(service, route.origin, route.ballot)
    has_seats = bool(route.home.head.seats)
    if not standing.takes_votes or (state == "recorded" and not has_seats):
        return None
    if state in ("open", "due") and not has_seats:
        return route.closing
    return compute_lead_deadline(standing.end, service.clock())


def compute_lead_deadline(end: int, now: int) -> int:
    """Return the deadline that members see where a lead counts. Latecomers can try until the ballot's `end` (ms)."""
    early = end - REPORT_MARGIN_MS  # The tellers have to record the lead, and it has to reach the ballot.
    return early if now < early else end


def find_recorded_tally(route: ListRoute) -> Tally | None:
    """Return the result of `find_own_tally` for a route."""
    return find_own_tally(route.home, route.key)


def find_own_tally(home: Council, key: tuple[bytes, bytes]) -> Tally | None:
    """Return the tally that a council has recorded, or that its next epoch will. A new answer is in neither.

    key: the ids of the parent and the ballot. This needs neither's log.
    """
    if (tally := home.coming().tallies.get(key)) is not None or key in home.head.tallies:
        return tally
    # The council's table only keeps the latest questions, but each epoch has its own.
    entries = (one for kind in ("tally", "instruct") for one in list_entries(home, kind))
    last = max((number for number, entry in entries if dict(entry)["ballot"] == key[1]), default=None)
    return None if last is None else home.branch.links[last].tallies.get(key)


def map_parts(route: ListRoute) -> dict[Membership, Part]:
    """Map the members who would have a part in a tally now to that part, even if they are too few."""
    return route.home.fold.unabsorbed.preview().map_parts(*route.key)


def _find_own_part(service: CouncilSource, route: ListRoute, tally: Tally | None, member: bytes) -> OwnPart | None:
    home = route.home
    if member in home.head.seats:
        return "members" if member in collect_parts(home.coming(), route.key, {}) else None
    if home.head.seats:
        return None
    if tally is None:
        return "given" if member in map_parts(route) else "none"
    return find_recorded_part(service, home, route.key, tally, member)


def find_recorded_part(
    service: CouncilSource, home: Council, key: tuple[bytes, bytes], tally: Tally, member: bytes
) -> OwnPart:
    """Return `TallyStanding.own` for a commune's recorded tally. key: as for `find_own_tally`."""
    latest = map_answers_to(service, home, key[1], sys.maxsize).get(member)  # Her clock may be ahead.
    counted = set(tally.counted)
    for motion in group_instructions(home).get(key, ()):
        for assent in counted.intersection(home.fold.list_assents(motion)):
            if home.membership_of(assent) != member:
                continue
            if latest is None:  # She may only have removed the device since.
                is_changed = any(home.membership_of(one) == member for one in home.fold.withdrawals.get(assent, ()))
            else:
                effect = get_effect(home, motion)
                assert isinstance(effect, Instruct)
                is_changed = latest != effect.split[0][2]
            return "earlier" if is_changed else "counted"
    return "left out" if latest else "none"


def find_route_delegate(service: CouncilSource, route: ListRoute) -> str | None:
    """Return the name of the delegate who answers in the first parent if the members do not. None if no one can."""
    parent = route.parents[0]
    person = find_acting_person(parent, find_seat(parent, route.home.id), service.clock())
    return None if person is None else get_delegate_name(service, parent, route.home.id, person)


def _has_blank_lead(route: ListRoute) -> bool:
    """Return whether an empty answer leads. Unlike a middle tier, a ballot counts that in place of the delegate's."""
    lead = route.home.coming().leads.get(route.key)
    return route.is_direct and lead is not None and lead.choices[0] == []


def _build_terms(service: CouncilSource, route: ListRoute) -> TallyTerms:
    home = route.home
    parent = route.parents[0]
    names = PeopleNames(service, home)
    above = list_councils_above(service, home)
    # Every parent gets the epoch that has the tally, and so does every parent of a tier that passes it on.
    readers = {*home.head.parents, route.origin.id}
    for middle in (one for one in route.parents if one is not route.origin):
        readers |= middle.head.parents
    public = (one for one in above if one.id in readers and one.charter.visibility == "public")
    middles = (one for one in (home, *route.parents) if one.head.seats and one is not route.origin)
    short = find_short_tier(service, route)
    return TallyTerms(
        council=names.council(parent.id),
        origin=None if route.is_direct else names.council(route.origin.id),
        delegate=None if _has_blank_lead(route) else find_route_delegate(service, route),
        voters=len(home.coming().list_voters()),
        whole=count_needed_for_new(home, *route.key),
        others=[names.council(id) for id in sorted(readers - {parent.id, route.origin.id})],
        also=[names.council(one.id) for one in route.parents[1:]],
        public=next((names.council(one.id) for one in public), None),
        overruling=next((names.council(one.id) for one in middles if not one.head.refers), None),
        short=None if short is None else names.council(short.id),
        is_overruled=not route.is_direct and has_overruled(parent, route.ballot),
        is_home_public=home.charter.visibility == "public",
        is_election=elects_people(route.ballot.body),
    )
