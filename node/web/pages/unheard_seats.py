"""The page about decisions that do not count in a common council: repair a split seat, or accept new tellers."""

from collections.abc import Iterator
from typing import NamedTuple

from litestar import Response, get

from node.api.messages.phrases import format_epoch_code
from node.api.messages.referrals import find_waiting, needs_endorsement
from node.api.queries.seat_repair import build_repair, describe_split
from node.api.queries.unheard_seats import is_reported, is_split, list_believable_epochs, list_unbelieving_parents
from node.web.rendering import render_page
from node.web.visits import Visit, VisitDependency
from protocol.codec import encode
from protocol.council.operations.seats import Believe


class _Claim(NamedTuple):
    """New tellers who sign for a member council.

    effect: the `believe` that the visitor can move, as hex CBOR, or empty.
    motion: the open motion for it.
    is_waiting: whether it waits for the member councils.
    needs_endorsement: whether they are asked after the delegates.
    """

    code: str
    effect: str
    motion: str | None
    is_waiting: bool
    needs_endorsement: bool


class _SeatRow(NamedTuple):
    """A member council whose decisions do not count here."""

    name: str
    title: str
    claims: list[_Claim]


@get("/c/{council:str}/unheard", sync_to_thread=False)
def show_unheard_seats(visit: VisitDependency) -> Response[str]:
    """Show why this council's decisions, or those of its member councils, do not count, and offer the repair."""
    repair = build_repair(visit.service, visit.council, visit.me)
    return render_page(
        visit,
        "unheard_seats.html",
        "now",
        repair=repair,
        to_sign=[[step.motion, step.effect] for step in repair.steps if step.to_sign],
        unbelieving=[
            (visit.names.council(id), codes, is_reported(visit.service, visit.council, id))
            for id, codes in list_unbelieving_parents(visit.service, visit.council).items()
        ],
        seats=list(_list_seat_rows(visit)),
        has_older_rules=not visit.council.charter.behaviour.resumes_seats,
    )


def _list_seat_rows(visit: Visit) -> Iterator[_SeatRow]:
    council, names = visit.council, visit.names
    for seat, link in sorted(council.head.seats.items()):
        claims = [_build_claim(visit, Believe(seat, epoch)) for epoch in list_believable_epochs(council, seat)]
        if claims or is_split(visit.service, council, seat):
            yield _SeatRow(names.council(link.council), describe_split(names, link.council, council.id), claims)


def _build_claim(visit: Visit, effect: Believe) -> _Claim:
    can_move = effect.seat != visit.me and visit.council.head.members[visit.me].has_vote
    return _Claim(
        code=format_epoch_code(effect.epoch),
        effect=encode(effect.data()).hex() if can_move else "",
        motion=visit.find_open_motion(effect),
        is_waiting=find_waiting(visit.council, effect) is not None,
        needs_endorsement=needs_endorsement(visit.council, effect),
    )


ROUTES = [show_unheard_seats]
