"""The pages for appointing a proxy, a member who votes on another's behalf at an assembly.

Members choose on their phone, and the chair enters the appointments that were made on paper.
"""

from collections import Counter
from typing import NamedTuple

from litestar import Response, get
from litestar.params import FromPath

from folkmoot.features.assembly import queries
from folkmoot.features.assembly.messages import format_time
from folkmoot.views.queries.ballots import proxies
from folkmoot.views.queries.ballots.appointment_fate import (
    describe_last_appointment,
    find_last_appointment,
    list_appointment_needs,
)
from folkmoot.web import hooks
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.assembly.assemblies import Assembly
from folkmoot_protocol.ids import Membership, format_operation_id, parse_operation_id


class _Candidate(NamedTuple):
    """A member who can be chosen as someone's proxy, to vote for them at an assembly.

    number: how many other members have already chosen this member.
    is_full: whether that number has reached the charter's limit.
    is_chosen: whether this member is the current choice.
    """

    membership: str
    name: str
    number: int
    is_full: bool
    is_chosen: bool


def _list_candidates(visit: Visit, assembly: Assembly, owner: Membership) -> list[_Candidate]:
    """List the other members as possible proxies, who would vote for the member `owner` at an assembly."""
    rules = visit.council.charter.assembly
    limit = 0 if rules is None else rules.proxies
    counts = Counter(proxy for _, proxy in proxies.list_proxies(visit.council, assembly))
    chosen = proxies.find_proxy(visit.council, assembly, owner)
    candidates = []
    for person in visit.people:
        member = Membership(parse_operation_id(person.membership or ""))
        if member == owner:
            continue
        count = counts[member] - (member == chosen)
        candidates.append(
            _Candidate(
                person.membership or "", person.name, count, count >= limit and member != chosen, member == chosen
            )
        )
    return candidates


@get("/c/{council:str}/assembly/{assembly:str}/proxy", sync_to_thread=False)
def show_proxy_form(visit: VisitDependency, assembly: FromPath[str]) -> Response[str]:
    """Show the form with which the signed-in member appoints a proxy to vote on their behalf at an assembly."""
    called = queries.get_assembly(visit.council, parse_operation_id(assembly))
    reader = get_reader(visit)
    replaced = proxies.find_replaced_proxy(called, visit.me)
    rules = visit.council.charter.assembly
    return render_page(
        visit,
        "proxy.html",
        "now",
        assembly=assembly,
        when=format_time(called.body.begins, reader),
        candidates=_list_candidates(visit, called, visit.me),
        replaces=None if replaced is None else format_operation_id(replaced.id),
        needs=[format_operation_id(id) for id in list_appointment_needs(visit.council, called, visit.me)],
        doubt=describe_last_appointment(find_last_appointment(visit.council, called, visit.me), visit.names),
        most=0 if rules is None else rules.proxies,
        has_vote=visit.council.head.members[visit.me].has_vote,
    )


@get("/c/{council:str}/assembly/{assembly:str}/slips", sync_to_thread=False)
def show_slip_form(visit: VisitDependency, assembly: FromPath[str]) -> Response[str]:
    """Show the form with which an assembly's chair records, from a signed letter, who votes on a member's behalf."""
    called = queries.get_assembly(visit.council, parse_operation_id(assembly))
    reader = get_reader(visit)
    pairs = list(proxies.list_proxies(visit.council, called))
    rules = queries.get_rules(visit.council, called)
    entered = [(visit.names.person(owner).name, visit.names.person(proxy).name) for owner, proxy in pairs]
    full = [proxy for proxy, count in Counter(proxy for _, proxy in pairs).items() if count >= rules.proxies]
    # A new appointment has to name the one that it replaces, so the page needs each member's latest.
    latest = {
        format_operation_id(member): proxies.find_replaced_proxy(called, member)
        for member in visit.council.head.members
    }
    return render_page(
        visit,
        "proxy_slips.html",
        "now",
        assembly=assembly,
        when=format_time(called.body.begins, reader),
        members=visit.people,
        entered=sorted(entered, key=lambda pair: pair[0].casefold()),
        full={format_operation_id(proxy) for proxy in full},
        latest_proxies={owner: format_operation_id(one.id) for owner, one in latest.items() if one is not None},
    )


ROUTES = hooks.page_routes.provide([show_proxy_form, show_slip_form])
