"""Keep a commune's lists from getting lost unnoticed.

The owner of a sole teller is reminded before the closing time. If the lists do not go up after that, the members and
their delegate are told while she can still vote.
"""

from collections.abc import Iterator
from typing import Final

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.pending.feature import ActionRequest, CouncilSnapshot, Feature, ItemKind, PendingItem
from folkmoot.views.pending.list_questions import URGENT
from folkmoot.views.queries.ballots.ballot_states import find_standing
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.federation.list_routes import ListRoute, list_running_routes, list_tally_steps
from folkmoot.views.queries.federation.mandates import list_delegate_seats
from folkmoot.views.queries.federation.tally_delivery import find_holdup
from folkmoot.views.queries.federation.tally_standing import find_tally_state
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS

_PATIENCE_MS: Final = 900_000
"""How long lists can wait without a warning. A teller that has just started listens for six minutes."""
_TO_DELEGATE: Final = gettext_noop(
    "Enough of us answered, but we have no confirmation that our answers have reached %(words)s. They can arrive %(until)s. Make sure that you have voted there for us, in case they do not."
)


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    service = snapshot.service
    for route in list_running_routes(service, snapshot.council):
        if not route.is_tallied or not snapshot.has_passed(route.closing - DAY_MS):
            continue
        build = _build_warning if snapshot.has_passed(route.closing) else _build_reminder
        if (item := build(snapshot, route)) is not None:
            yield item._replace(title=find_ballot_title(service, route.origin, route.ballot), is_optional=True)


def _build_reminder(snapshot: CouncilSnapshot, route: ListRoute) -> PendingItem | None:
    """Remind the members whose computer alone counts for their commune, or for a tier that passes its lists on."""
    steps = list_tally_steps(snapshot.service, route)
    tiers = [one.home for one in steps if find_tally_state(snapshot.service, one) == "open"]
    owners = {owner for tier in tiers if len(tier.head.tellers) == 1 for owner in _list_owners(snapshot, tier)}
    if not owners:
        return None
    request = ActionRequest("tally-ahead", owners, words=snapshot.names.council(route.origin.id))
    return PendingItem(format_operation_id(route.ballot.id), (request,), until=route.closing)


def _build_warning(snapshot: CouncilSnapshot, route: ListRoute) -> PendingItem | None:
    service = snapshot.service
    home = snapshot.council
    standing = find_standing(service, route.origin, route.ballot)
    if snapshot.has_voting_ended(standing) or (holdup := find_holdup(service, route)) is None:
        return None
    patience = min(_PATIENCE_MS, (route.ballot.body.deadline - route.closing) // 2)
    if not snapshot.has_passed(holdup.since + patience):
        return None
    request = ActionRequest("tally-waits", (), holdup.since, words=snapshot.names.council(holdup.receiver.id))
    delegates = [
        member
        for member in snapshot.members
        if any(parent is holdup.receiver for parent, _ in list_delegate_seats(service, home, member))
    ]
    id = format_operation_id(route.ballot.id)
    # The question's page at home would take her answer as a member.
    above = (
        f"../{format_operation_id(holdup.receiver.id)}/{'b' if holdup.receiver is route.origin else 'question'}/{id}"
    )
    requests = (
        request._replace(members=delegates, says=_TO_DELEGATE, urgency=URGENT, page=above),
        request._replace(members=_list_owners(snapshot, holdup.sender), urgency=URGENT),
        request._replace(members=() if home.head.seats else snapshot.members),  # Delegates are told in their communes.
    )
    return PendingItem(id, requests, until=standing.end, latest_end=standing.latest_end)


def _list_owners(snapshot: CouncilSnapshot, tier: Council) -> list[bytes]:
    """List the people among the snapshot's members who run one of a council's tellers. A host runs its own."""
    nodes = {teller.node for teller in tier.head.tellers if not snapshot.names.get_host(teller.node)}
    members = snapshot.council.head.members.items()
    return [id for id, member in members if member.seat is None and not nodes.isdisjoint(member.nodes)]


FEATURE: Final = Feature(
    list_items=_list_items,
    item_kinds={
        "tally-ahead": ItemKind(
            URGENT,
            gettext_noop(
                "We can answer %(until)s. Your computer counts the answers after that. Keep it on and online then, or they do not count in %(words)s."
            ),
            ("look",),
            "question/{id}",
            "moot node status",
        ),
        "tally-waits": ItemKind(
            6,
            gettext_noop(
                "Enough of us answered, but we have no confirmation that our answers have reached %(words)s. They can arrive %(until)s. Check that our counting computer and theirs are on and online."
            ),
            ("look",),
            "question/{id}",
            "moot show {id}",
        ),
    },
)
