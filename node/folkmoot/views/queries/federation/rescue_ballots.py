"""Ballots by which a federation accepts a commune's new tellers without asking the communes afterwards.

A rescue is an epoch that a commune's members signed instead of its tellers. Anyone who can get such signatures can
pose as the commune, which then has the time of the ballot to show that its own tellers still work.
"""

from collections.abc import Iterator
from typing import NamedTuple

from folkmoot.engine.councils.lost_epochs import find_followed_epoch, index_carried_epochs, walk_back
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.queries.ballots.acceptance_time import find_acceptance_time
from folkmoot.views.queries.ballots.ballot_states import is_undecided
from folkmoot.views.queries.news_times import get_arrival
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.ballot_effects import read_effect
from folkmoot_protocol.council.operations.seats import Believe
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.council.voting.ballot_terms import can_accept_rescues


class FalseRescue(NamedTuple):
    """A parent's ballot on new tellers for a council, of which that council's own log knows nothing.

    can_stop: whether any decision of the council stops it. That takes tellers whose epochs the parent follows.
    by_absence: whether a member's absence does. Delegates cannot be listed as away.
    """

    parent: Council
    seat: bytes
    can_stop: bool
    by_absence: bool


def list_belief_ballots(service: CouncilSource, parent: Council, seat: bytes) -> list[tuple[Ballot, Believe]]:
    """List the undecided ballots on a seat's new tellers. Only those whose charter lets them accept a rescue."""
    if not parent.charter.behaviour.ballots_accept_rescues:
        return []
    return [
        (ballot, effect)
        for _, ballot in sorted(parent.ballot_box.running.items())
        if isinstance(effect := read_effect(ballot.body.effect), Believe)
        and effect.seat == seat
        and can_accept_rescues(ballot.charter)
        and is_undecided(service, parent, ballot)
    ]


def list_false_rescues(service: CouncilSource, council: Council) -> Iterator[FalseRescue]:
    """Yield an entry for each parent on this node in which a ballot could still give a council's seat to others."""
    for id in sorted(council.head.parents & service.councils.keys()):
        parent = service.councils[id]
        for seat in (seat for seat, link in parent.head.seats.items() if link.council == council.id):
            ballots = list_belief_ballots(service, parent, seat)
            if any(_is_threat(service, council, parent, ballot, effect) for ballot, effect in ballots):
                can_stop = _is_followed(council, parent, seat)
                yield FalseRescue(parent, seat, can_stop, can_stop and not council.head.seats)


def _is_threat(service: CouncilSource, council: Council, parent: Council, ballot: Ballot, effect: Believe) -> bool:
    """Return whether a ballot names an epoch that is not the council's own, and that the seat could still follow."""
    own = council.branch.links
    if any(link.digest == effect.epoch for link in own):
        return False
    tip = find_followed_epoch(parent, effect.seat)
    carried = index_carried_epochs(parent, council.id)
    if effect.epoch in carried:
        return any(tip.digest in {link.previous, *link.resumes} for link in walk_back(carried, effect.epoch))
    # The epoch can arrive last. It was signed before the ballot named it, so it builds on no later one.
    followed = next((link for link in own if link.digest == tip.digest), None)
    accepted = find_acceptance_time(parent, ballot)
    if followed is None or accepted is None:
        return True
    return council.time_of(followed.operation) <= max(accepted, get_arrival(service, parent, ballot.id))


def _is_followed(council: Council, parent: Council, seat: bytes) -> bool:
    """Return whether a parent will follow a council's next epoch without deciding anything."""
    tip = find_followed_epoch(parent, seat)
    own = council.branch.links
    is_own = tip.number < len(own) and own[tip.number].digest == tip.digest
    return is_own and council.head.replaced <= tip.number
