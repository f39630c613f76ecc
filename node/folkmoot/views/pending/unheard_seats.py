"""Pending items for seats whose decisions do not count in their parent, in both councils, for rival histories, and
for a federation that has too few seats left that answer.
"""

from collections.abc import Iterable, Iterator
from typing import Final

from folkmoot.formats.i18n.languages import gettext_noop
from folkmoot.views.messages.federation.rescue_advice import advise_on_false_rescue, describe_false_rescue
from folkmoot.views.messages.federation.rival_histories import advise_on_rivals, describe_rivals
from folkmoot.views.messages.people import PeopleNames
from folkmoot.views.pending.feature import ActionRequest, CouncilSnapshot, Feature, ItemKind, PendingItem
from folkmoot.views.queries.federation.federation_margin import FederationMargin
from folkmoot.views.queries.federation.federation_warnings import describe_shortage, list_federations
from folkmoot.views.queries.federation.mandates import list_delegate_seats
from folkmoot.views.queries.federation.rescue_ballots import list_belief_ballots, list_false_rescues
from folkmoot.views.queries.federation.seat_repair import describe_split, find_repair, list_effects_to_sign
from folkmoot.views.queries.federation.unheard_seats import (
    is_effect_proposed,
    is_split,
    list_believable_epochs,
    list_rivals_to_report,
    list_unbelieving_parents,
)
from folkmoot_protocol.council.operations.seats import Believe, SeatChild
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS

_RECHECK_MS: Final = DAY_MS
"""Seats also become quiet while nothing happens."""
_RIVALS_NOTICE_MS: Final = 30 * DAY_MS
"""Rival histories stay in the log for ever, so their notice has to end by itself."""


def _list_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    yield from _list_false_rescues(snapshot)
    yield from _list_own_items(snapshot)
    yield from _list_rivals(snapshot)
    council = snapshot.council
    names = snapshot.names
    margins = {parent.id: margin for parent, margin in list_federations(snapshot.service, council)}
    yield from _list_shortages(snapshot, margins.values())
    for seat, link in sorted(council.head.seats.items()):
        if epochs := list_believable_epochs(council, seat):
            if _is_under_way(snapshot, margins.get(council.id), seat, epochs):
                continue  # The motion or ballot is the pending item.
            if council.id in margins and not margins[council.id].at_best.can_decide_on(seat, believes=True):
                continue  # The lock is the pending item.
            request = ActionRequest("believe", snapshot.voters - {seat}, words=names.council(link.council))
        elif is_split(snapshot.service, council, seat):
            request = ActionRequest("seat-split", snapshot.members)
        else:
            continue
        title = describe_split(names, link.council, council.id)
        yield PendingItem(format_operation_id(link.council), (request,), title, is_optional=True)


def _is_under_way(snapshot: CouncilSnapshot, margin: FederationMargin | None, seat: bytes, epochs: list[bytes]) -> bool:
    """Return whether each of a seat's epochs is proposed. A motion that too few can endorse does not count."""
    service = snapshot.service
    if margin is not None and margin.needs_rescue_ballot(seat):
        return {effect.epoch for _, effect in list_belief_ballots(service, snapshot.council, seat)}.issuperset(epochs)
    return all(is_effect_proposed(service, snapshot.council, Believe(seat, epoch)) for epoch in epochs)


def _list_false_rescues(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    names = snapshot.names
    for rescue in list_false_rescues(snapshot.service, snapshot.council):
        advice = advise_on_false_rescue(names.language, can_stop=rescue.can_stop, by_absence=rescue.by_absence)
        kind = "false-rescue" if rescue.by_absence else "seat-rivals"
        request = ActionRequest(kind, snapshot.members, words=advice, urgency=1)
        title = describe_false_rescue(names.language, names.council(rescue.parent.id))
        yield PendingItem(format_operation_id(rescue.seat), (request,), title, is_optional=True)


def _list_rivals(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    """Warn all members, since an agreement to one history also counts for the other."""
    service = snapshot.service
    council = snapshot.council
    for rivals in list_rivals_to_report(service, council):
        is_old = rivals.time is not None and snapshot.has_been_here_for(rivals.time, _RIVALS_NOTICE_MS)
        if is_old and not any(is_effect_proposed(service, council, SeatChild(id)) for id in rivals.applications):
            continue
        urgency = 1 if rivals.seat is None else None  # Agreements can only be withdrawn until the seat is given.
        advice = advise_on_rivals(snapshot.names, rivals)
        request = ActionRequest("seat-rivals", snapshot.members, words=advice, urgency=urgency)
        id = format_operation_id(rivals.seat or rivals.applications[0])
        yield PendingItem(id, (request,), describe_rivals(snapshot.names, rivals), is_optional=True)


def _list_shortages(snapshot: CouncilSnapshot, margins: Iterable[FederationMargin]) -> Iterator[PendingItem]:
    """Warn the delegates in time, and all members of the communes once decisions fail."""
    council = snapshot.council
    for margin in margins:
        snapshot.has_passed(snapshot.now + _RECHECK_MS)
        parent = snapshot.service.councils[margin.state.council]
        warning = describe_shortage(PeopleNames(snapshot.service, parent), margin)
        if warning is None or (parent is not council and margin.observed.decides):
            continue
        # A delegate's inbox also has the parent's own item.
        told = [
            member
            for member in snapshot.members
            if all(one is not parent for one, _ in list_delegate_seats(snapshot.service, council, member))
        ]
        request = ActionRequest("federation-margin", told, words=snapshot.names.council(parent.id))
        yield PendingItem(format_operation_id(parent.id), (request,), warning.message, is_optional=True)


def _list_own_items(snapshot: CouncilSnapshot) -> Iterator[PendingItem]:
    council = snapshot.council
    names = snapshot.names
    repair = find_repair(snapshot.service, council)
    unbelieving = list_unbelieving_parents(snapshot.service, council)
    if repair is not None and (repair.effects or repair.obstacle or not unbelieving):
        snapshot.has_passed(repair.quiet_at)
        asked = [member for member in snapshot.voters if list_effects_to_sign(council, repair, member)]
        told = snapshot.members if repair.parents else ()
        title = " ".join(describe_split(names, council.id, parent) for parent in repair.parents)
        requests = (ActionRequest("resume", asked), ActionRequest("seat-split", told))
        yield PendingItem(format_operation_id(council.id), requests, title or None, is_optional=True)
        return
    for parent in unbelieving:
        request = ActionRequest("unbelieved", snapshot.members, words=names.council(parent))
        title = describe_split(names, council.id, parent)
        yield PendingItem(format_operation_id(parent), (request,), title, is_optional=True)


FEATURE: Final = Feature(
    list_items=_list_items,
    item_kinds={
        "resume": ItemKind(
            1,
            gettext_noop("Some of our decisions were lost. Do you agree to repair this?"),
            ("look",),
            "unheard",
            "moot seat resume",
        ),
        "seat-split": ItemKind(
            6,
            gettext_noop("The two councils have different records of what was decided."),
            ("look",),
            "unheard",
            "moot doctor",
        ),
        "seat-rivals": ItemKind(6, "%(words)s", ("look",), "unheard", "moot seat list"),
        "false-rescue": ItemKind(1, "%(words)s", ("look",), "unheard", "moot absent"),
        "believe": ItemKind(
            6,
            gettext_noop("%(words)s has new counting computers. Do you accept them?"),
            ("look",),
            "unheard",
            "moot seat believe {id}",
        ),
        "unbelieved": ItemKind(
            6,
            gettext_noop("%(words)s has to accept our new counting computers. Tell the delegates there."),
            ("look",),
            "unheard",
            "moot doctor",
        ),
        "federation-margin": ItemKind(
            6,
            gettext_noop("See who still answers in %(words)s, and what we can do."),
            ("look",),
            "federation/{id}/margin",
            "moot doctor",
        ),
    },
)
