"""Follow a council's lists up through the tiers, to where they are held up. Times are in ms.

It reads only the logs, so a member's node can tell while every teller is off.
"""

from typing import NamedTuple

from folkmoot.engine.councils.history_index import get_epoch_time
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.views.queries.federation.councils_above import has_current_log
from folkmoot.views.queries.federation.list_routes import ListRoute, list_tally_steps
from folkmoot.views.queries.federation.seats import find_seat
from folkmoot.views.queries.federation.tally_standing import find_tally_state, map_parts
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.epoch.recounts import count_fewest_parts
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.light_client.tally import Tally


class Holdup(NamedTuple):
    """A step that enough lists are waiting for: `sender` has not recorded them, or `receiver` does not have them.

    since: from when on that step could have been taken.
    """

    sender: Council
    receiver: Council
    since: int


def find_holdup(service: CouncilSource, route: ListRoute) -> Holdup | None:
    """Return where a council's lists wait, or were lost if the ballot has ended.

    None if they have arrived, if they are too few, or if the logs on this node cannot show it.
    """
    since = route.closing
    for step in list_tally_steps(service, route):
        home = step.home
        parent = step.parents[0]
        state = find_tally_state(service, step)
        tally = home.head.tallies.get(step.key)
        if state in ("open", "decided"):
            return None
        if tally is None:
            ready_at = _find_ready_time(step)
            is_forgotten = state == "recorded" and step.key not in home.coming().tallies
            return None if ready_at is None or is_forgotten else Holdup(home, parent, max(since, ready_at))
        if home.head.seats and step.ballot.final is None and _is_outdated(step, tally):
            return Holdup(home, parent, since)
        since = max(since, min(get_epoch_time(home, tally.number), service.clock()))
        if not has_current_log(service, parent.id):
            return None  # A log that gets no news would never show the arrival.
        if not _has_arrived(step, tally):
            return Holdup(home, parent, since)
    return None


def _find_ready_time(step: ListRoute) -> int | None:
    """Return since when there are enough lists for a tally, by their authors' clocks, or None if there are too few."""
    home = step.home
    times = sorted(home.time_of(part.id) if part.id in home.dag else 0 for part in map_parts(step).values())
    fewest = count_fewest_parts(home.coming())
    return times[fewest - 1] if len(times) >= fewest else None


def _is_outdated(step: ListRoute, tally: Tally) -> bool:
    """Return whether a middle tier's recorded tally lacks what its seats have sent since."""
    preview = step.home.fold.unabsorbed.preview()
    return preview.state().tallies.get(step.key) != tally or preview.has_new_tally(*step.key)


def _has_arrived(step: ListRoute, tally: Tally) -> bool:
    parent = step.parents[0]
    seat = find_seat(parent, step.home.id)
    if seat is None:
        return True  # No arrival can be awaited.
    if not step.is_direct:
        return parent.head.seats[seat].number >= tally.number
    if step.ballot.standpoints.read_tally(tally) is None:
        return True  # None of its lists fits the question.
    compliance = step.ballot.obedience().get(Membership(seat))
    return compliance is not None and compliance.point.number >= tally.number
