"""The pages for appointing a proxy, a member who votes on another's behalf at an assembly.

Members choose on their phone, and the chair enters the appointments that were made on paper.
"""

from collections import Counter
from typing import NamedTuple

from litestar import Response, get
from litestar.params import FromPath

from node.api.queries import proxies
from node.features.assembly import queries
from node.features.assembly.messages import format_time
from node.web.rendering import get_reader, render_page
from node.web.visits import Visit, VisitDependency
from protocol.council.assembly.assemblies import Assembly
from protocol.ids import Membership, format_operation_id, parse_operation_id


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
    most, counts = (
        0 if rules is None else rules.proxies,
        Counter(proxy for _, proxy in proxies.list_proxies(visit.council, assembly)),
    )
    chosen = proxies.find_proxy(visit.council, assembly, owner)
    found = []
    for person in visit.people:
        member = Membership(parse_operation_id(person.membership or ""))
        if member == owner:
            continue
        number = counts[member] - (member == chosen)
        found.append(
            _Candidate(
                person.membership or "", person.name, number, number >= most and member != chosen, member == chosen
            )
        )
    return found


@get("/c/{council:str}/assembly/{assembly:str}/proxy", sync_to_thread=False)
def show_proxy_form(visit: VisitDependency, assembly: FromPath[str]) -> Response[str]:
    """Show the form with which the reader says who votes for them."""
    found, reader = queries.get_assembly(visit.council, parse_operation_id(assembly)), get_reader(visit)
    last, rules = proxies.find_replaced_proxy(found, visit.me), visit.council.charter.assembly
    return render_page(
        visit,
        "proxy.html",
        "now",
        assembly=assembly,
        when=format_time(found.body.begins, reader),
        candidates=_list_candidates(visit, found, visit.me),
        revision=0 if last is None else last.revision + 1,
        replaces=None if last is None else format_operation_id(last.id),
        most=0 if rules is None else rules.proxies,
        has_vote=visit.council.head.members[visit.me].has_vote,
    )


@get("/c/{council:str}/assembly/{assembly:str}/slips", sync_to_thread=False)
def show_slip_form(visit: VisitDependency, assembly: FromPath[str]) -> Response[str]:
    """Show the form with which an assembly's chair records, from a signed letter, who votes on a member's behalf."""
    found, reader = queries.get_assembly(visit.council, parse_operation_id(assembly)), get_reader(visit)
    pairs, rules = list(proxies.list_proxies(visit.council, found)), queries.get_rules(visit.council, found)
    entered = [(visit.names.person(owner).name, visit.names.person(proxy).name) for owner, proxy in pairs]
    full = [proxy for proxy, number in Counter(proxy for _, proxy in pairs).items() if number >= rules.proxies]
    # A change has to name the last one, which the phone cannot know.
    last = {format_operation_id(one): proxies.find_replaced_proxy(found, one) for one in visit.council.head.members}
    return render_page(
        visit,
        "proxy_slips.html",
        "now",
        assembly=assembly,
        when=format_time(found.body.begins, reader),
        members=visit.people,
        entered=sorted(entered, key=lambda one: one[0].casefold()),
        full={format_operation_id(one) for one in full},
        given={
            owner: [give.revision + 1, format_operation_id(give.id)] for owner, give in last.items() if give is not None
        },
    )


ROUTES = [show_proxy_form, show_slip_form]
