"""The page about decisions that do not count in a common council: repair a split seat, or accept new tellers."""

from collections.abc import Iterator
from typing import NamedTuple

from litestar import Response, get

from folkmoot.views.messages.federation.referrals import may_ballot_accept, needs_endorsement
from folkmoot.views.messages.federation.rescue_advice import advise_on_false_rescue, describe_false_rescue
from folkmoot.views.messages.federation.rival_histories import advise_on_rivals, describe_rivals
from folkmoot.views.messages.phrases import format_epoch_code
from folkmoot.views.queries.federation.federation_margin import assess_federation, find_way
from folkmoot.views.queries.federation.federation_warnings import list_federations
from folkmoot.views.queries.federation.rescue_ballots import list_belief_ballots, list_false_rescues
from folkmoot.views.queries.federation.seat_repair import build_repair, describe_split
from folkmoot.views.queries.federation.unheard_seats import (
    is_reported,
    is_split,
    list_believable_epochs,
    list_rivals_to_report,
    list_unbelieving_parents,
)
from folkmoot.web.components.federation.seat_proposals import SeatProposal, plan_seat_proposal
from folkmoot.web.effect_views import EffectView, view_effect
from folkmoot.web.rendering import render_page
from folkmoot.web.visits import Visit, VisitDependency
from folkmoot_protocol.council.operations.seats import Believe
from folkmoot_protocol.ids import format_operation_id


class _Claim(NamedTuple):
    """New tellers who sign for a member council.

    proposal: the next step towards believing them; None if that could not pass.
    can_propose: whether the visitor may start it.
    needs_endorsement: whether the member councils are asked after the delegates.
    skips_endorsement: whether a ballot takes the place of that.
    """

    code: str
    shown: EffectView
    proposal: SeatProposal | None
    can_propose: bool
    needs_endorsement: bool
    skips_endorsement: bool


class _SeatRow(NamedTuple):
    """A member council whose decisions do not count here."""

    name: str
    title: str
    claims: list[_Claim]


@get("/c/{council:str}/unheard", sync_to_thread=False)
def show_unheard_seats(visit: VisitDependency) -> Response[str]:
    """Show why this council's decisions, or those of its member councils, do not count, and offer the repair."""
    repair = build_repair(visit.service, visit.council, visit.me)
    names = visit.names
    return render_page(
        visit,
        "unheard_seats.html",
        "now",
        repair=repair,
        to_sign=[[step.motion, step.effect] for step in repair.steps if step.to_sign],
        unbelieving=[
            (format_operation_id(id), visit.names.council(id), codes, is_reported(visit.service, visit.council, id))
            for id, codes in list_unbelieving_parents(visit.service, visit.council).items()
        ],
        locked=[
            format_operation_id(one.id) for one, margin in list_federations(visit.service, visit.council) if margin.lock
        ],
        false_rescues=[
            (
                describe_false_rescue(names.language, names.council(one.parent.id)),
                advise_on_false_rescue(names.language, can_stop=one.can_stop, by_absence=one.by_absence),
                one.by_absence,
            )
            for one in list_false_rescues(visit.service, visit.council)
        ],
        older_parents=[
            format_operation_id(one.id)
            for one, _ in list_federations(visit.service, visit.council)
            if not one.charter.behaviour.ballots_accept_rescues
        ],
        own_id=format_operation_id(visit.council.id),
        seats=list(_list_seat_rows(visit)),
        rivals=[
            (describe_rivals(visit.names, one), advise_on_rivals(visit.names, one), one.seat is None)
            for one in list_rivals_to_report(visit.service, visit.council)
        ],
        has_older_rules=not visit.council.charter.behaviour.resumes_seats,
    )


def _list_seat_rows(visit: Visit) -> Iterator[_SeatRow]:
    council = visit.council
    names = visit.names
    for seat, link in sorted(council.head.seats.items()):
        claims = [_build_claim(visit, Believe(seat, epoch)) for epoch in list_believable_epochs(council, seat)]
        if claims or is_split(visit.service, council, seat):
            yield _SeatRow(names.council(link.council), describe_split(names, link.council, council.id), claims)


def _build_claim(visit: Visit, effect: Believe) -> _Claim:
    can_move = effect.seat != visit.me and visit.council.head.members[visit.me].has_vote
    council = visit.council
    margin = assess_federation(visit.service, council, visit.me)
    is_running = any(one == effect for _, one in list_belief_ballots(visit.service, council, effect.seat))
    by_ballot = is_running or (margin is not None and find_way(council, margin, effect) == "ballot")
    waits = needs_endorsement(council, effect)
    is_skipped = waits and by_ballot and may_ballot_accept(council, effect)
    return _Claim(
        code=format_epoch_code(effect.epoch),
        shown=view_effect(visit, effect.data()),
        proposal=plan_seat_proposal(visit, margin, effect),
        can_propose=can_move,
        needs_endorsement=waits and not is_skipped,
        skips_endorsement=is_skipped,
    )


ROUTES = [show_unheard_seats]
