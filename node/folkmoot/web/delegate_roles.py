"""Find a member's other councils: the parent councils in which she is a delegate, and her groups.

She can switch between these councils on the pages.
"""

from collections.abc import Iterator

from folkmoot.views.pending.inbox import list_inbox_items
from folkmoot.views.queries.federation.mandates import has_had_seat, list_all_seats
from folkmoot.views.schemas.pending import TurnAnswer
from folkmoot.web.visits import Visit
from folkmoot_protocol.council.council import Council


def list_parent_visits(visit: Visit) -> Iterator[Visit]:
    """Yield a `Visit` for the same request to each council above this one in which the reader is a delegate.

    The lowest tier comes first. Councils that are not on this node are left out.
    """
    for parent, seat in list_all_seats(visit.service, visit.council, visit.me):
        # A delegate who is also a member of the parent council visits it as that member.
        if visit.hall.find_membership(parent, visit.device) == seat:
            yield Visit(visit.hall, visit.browser, parent, seat, visit.device)


def is_closed_to_reader(visit: Visit, other: Council) -> bool:
    """Return whether a council is private, and has admitted neither the reader nor the visited council.

    Any council can decide to join any other, so it can be among our parents, with its log here for someone else.
    """
    is_admitted = has_had_seat(other, visit.council.id) or visit.hall.find_membership(other, visit.device) is not None
    return not is_admitted and other.charter.visibility != "public"


def list_group_visits(visit: Visit) -> Iterator[Visit]:
    """Yield a copy of `visit` for each subgroup on this node to which the reader belongs.

    If `visit` is itself to a subgroup, yield one for each of the reader's other councils. Pages use these to show
    everything that the reader has to answer in one place.
    """
    for council, me in visit.hall.list_device_memberships(visit.device):
        other = Visit(visit.hall, visit.browser, council, me, visit.device)
        if council.id != visit.council.id and is_group_visit(visit, other) and not visit.is_for_download:
            yield other


def is_group_visit(visit: Visit, other: Visit) -> bool:
    """Return whether the councils of `visit` and `other` show each other's pending items because one is a subgroup.

    Both are visits by the same reader. True if at least one of the councils is a subgroup, and the reader is a member
    in person (not a delegate) in both.
    """
    seats = (one.council.head.members[one.me].seat for one in (visit, other))
    return (visit.council.charter.chooses or other.council.charter.chooses) and all(seat is None for seat in seats)


def find_represented_council(visit: Visit) -> Visit | None:
    """Return a `Visit` for the same request to the council whose delegate the reader is.

    None if the reader is an individual member of this council.
    """
    member = visit.council.head.members[visit.me]
    child = visit.service.councils.get(member.person) if member.seat is not None else None
    me = None if child is None else visit.hall.find_membership(child, visit.device)
    return None if child is None or me is None else Visit(visit.hall, visit.browser, child, me, visit.device)


def find_home_visit(visit: Visit) -> Visit:
    """Return a `Visit` to the commune from which a delegate comes, at any tier. A member in person gets `visit`."""
    is_seat = visit.council.head.members[visit.me].seat is not None
    for home, me in visit.hall.list_device_memberships(visit.device) if is_seat else ():
        if (visit.council, visit.me) in list_all_seats(visit.service, home, me):
            return Visit(visit.hall, visit.browser, home, me, visit.device)
    return visit


def list_all_pending(visit: Visit, since: int = 0) -> list[tuple[Visit, TurnAnswer]]:
    """List a member's pending items, the most urgent first, each with a `Visit` to the council that it belongs to.

    The list includes the member's groups, and the parent councils in which she is a delegate.

    since: notices that only inform are left out if they are older than this (ms).
    """
    zone = visit.hall.get_language(visit.browser).zone
    items = [
        (item_visit, item)
        for item_visit in (visit, *list_parent_visits(visit), *list_group_visits(visit))
        for item in list_inbox_items(item_visit.service, item_visit.council, item_visit.me, since, zone=zone)
    ]
    # A delegate at two tiers first answers in the lower one, whose answer may replace her vote above.
    below = {item.id for _, item in items if item.kind == "instruct-by-vote"}
    # As with a parent's own votes, she is not asked as a member while she has to vote as a delegate.
    items = [(one, item) for one, item in items if item.kind not in ("vote", "instruct") or item.id not in below]
    return sorted(items, key=lambda entry: (entry[1].urgency, entry[1].until or entry[1].time, entry[1].id))
