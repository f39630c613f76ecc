"""The page about the computers that count votes (tellers): their state, and a button that adds this computer."""

from typing import Any, NamedTuple

from litestar import Response, get

from folkmoot.engine.federation.teller_offers import get_stays_on, list_member_offers
from folkmoot.views.messages.federation.referrals import needs_endorsement
from folkmoot.views.messages.motions.motion_details import preview_assent_count
from folkmoot.views.messages.tellers.key_checks import check_effect_keys
from folkmoot.views.queries.ballots.ballots import find_ballot_title
from folkmoot.views.queries.councils import count_voters
from folkmoot.views.queries.group_moves import has_lost_its_server
from folkmoot.views.queries.tellers.teller_alarm import (
    describe_council_alarm,
    describe_key_alarm,
    list_alarming_ballots,
)
from folkmoot.views.queries.tellers.teller_exchange import (
    describe_exchange,
    find_change_motion,
    plan_own_change,
    plan_sole_teller,
    plan_teller_exchange,
)
from folkmoot.views.queries.tellers.teller_replacements import find_reappointment
from folkmoot.views.queries.tellers.teller_silence import find_silence_start
from folkmoot.web.components.tellers.teller_offers import list_shown_offers
from folkmoot.web.components.tellers.tellers import (
    can_become_teller,
    count_fewest_signers,
    describe_change,
    describe_replacement,
    find_place_to_take_charge,
    identify_change,
    list_teller_status,
)
from folkmoot.web.rendering import get_reader, render_page
from folkmoot.web.stays_on import can_offer_computer, is_at_added_computer
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.operations.kinds import TellersChange
from folkmoot_protocol.ids import format_operation_id


class _ShownChange(NamedTuple):
    """A change of tellers that the reader can propose.

    happens: how many tellers remain, and which votes end.
    motion: the id of an open motion that proposes it.
    """

    id: str
    effect: dict[str, Any]
    happens: list[str]
    motion: str | None


def _show_change(visit: Visit, change: TellersChange) -> _ShownChange:
    motion = find_change_motion(visit.council, change)
    motion_id = None if motion is None else format_operation_id(motion)
    happens = [*check_effect_keys(visit.service, visit.council, change).warnings, *describe_change(visit, change)]
    return _ShownChange(identify_change(change), change.data(), happens, motion_id)


@get("/c/{council:str}/computers", sync_to_thread=False)
def show_tellers(visit: VisitDependency) -> Response[str]:
    """Show which computers count votes, and the change that this node advises.

    If this one does not, a button asks the other members to make it a teller.
    """
    local = visit.hall.local
    council = visit.council
    is_eligible = can_become_teller(local, council)
    since = find_silence_start(local, council)
    tellers = list_teller_status(local, council, visit.names)
    exchange = plan_teller_exchange(local, council)
    sole = plan_sole_teller(local, council)
    return render_page(
        visit,
        "tellers.html",
        "us",
        counts=tellers,
        place_to_take_charge=find_place_to_take_charge(visit),
        ours=next((teller for teller in tellers if teller.here), None),
        may=is_eligible,
        is_own_computer=is_at_added_computer(visit),
        can_offer=is_eligible and can_offer_computer(visit),
        is_offered=get_stays_on(local.service),
        offered=_list_offered_computers(visit),
        own=_show_change(visit, plan_own_change(local, council)) if is_eligible else None,
        reasons=describe_exchange(council, exchange, visit.names) if exchange else [],
        prepared=_show_change(visit, exchange.change) if exchange and exchange.change else None,
        is_waiting=any(isinstance(one.effect, TellersChange) for one in council.head.pending.values()),
        sole_change=sole.data(),
        if_sole=describe_replacement(visit, 1),
        if_reappointed=describe_replacement(visit, len(tellers)),
        since=since,
        has_moved=has_lost_its_server(local.service, council),
        needed=count_fewest_signers(council) if since else preview_assent_count(council, sole).needed,
        of=len(council.head.members) if since else count_voters(council),
        replacements=list_shown_offers(visit),
        can_reappoint=find_reappointment(local, council) is not None,
        key_alarm=describe_key_alarm(visit.service, council, visit.names),
        alarm=describe_council_alarm(council, get_reader(visit).language),
        alarming=[
            (format_operation_id(ballot.id), find_ballot_title(visit.service, council, ballot))
            for ballot in list_alarming_ballots(council)
        ],
        asks_communes=since is None and needs_endorsement(council, sole),
        is_federation=bool(council.head.seats),
        has_parents=bool(council.head.parents),
        person=council.head.members[visit.me].seat is None,
        alone=len(council.head.members) == 1,
    )


def _list_offered_computers(visit: Visit) -> list[tuple[str, bool]]:
    """Return the name of each member's computer that offers to become a teller, and whether it is reached."""
    reached = {visit.service.node, *visit.hall.local.network.list_connected_peers()}
    counting = {teller.node for teller in visit.council.head.tellers}
    nodes = [keys.node for keys in list_member_offers(visit.service, visit.council) if keys.node not in counting]
    return [(visit.names.computer(node), node in reached) for node in nodes]


ROUTES = [show_tellers]
