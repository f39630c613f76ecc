"""Work out how long a council's vote has to last, so that the communes below its middle tiers can answer it.

Each middle tier's ballots end 36 hours before those above them, and run for its notice or longer. Times are in ms.
"""

from collections.abc import Iterator
from typing import Final, NamedTuple

from folkmoot.engine.councils.passed_questions import ANSWER_MARGIN_MS, compute_last_opening
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.inner_seats import has_seats
from folkmoot_protocol.council.charter import FEDERATION_NOTICE
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.teller_tasks.tiers_notice import waits_for_tiers
from folkmoot_protocol.ids import Membership
from folkmoot_protocol.time_units import DAY_MS, DAY_SECONDS, HOUR_MS

_MAX_MIDDLE_TIERS: Final = 3
_MIN_DAYS: Final = 7
_TELLERS_SLACK_MS: Final = DAY_MS
"""The time for a question to come down, in which a teller may be off for a night."""
_CLIENT_SLACK_MS: Final = HOUR_MS
"""Clients compute their deadlines, so a week is a little shorter when it gets here."""


class VoteTime(NamedTuple):
    """The time that a vote needs for the tiers below.

    least: in a shorter vote, some middle tier certainly cannot ask its councils.
    days: the length to propose. Where a log is missing, it serves five tiers with default notices.
    """

    least: int
    days: int

    def is_too_short(self, span: int) -> bool:
        """Return whether a vote of this length certainly leaves some communes out."""
        return span < self.least

    def is_enough(self, span: int) -> bool:
        """Return whether a vote of this length lasts as long as proposed."""
        return span >= self.days * DAY_MS - _CLIENT_SLACK_MS


def find_vote_time(service: CouncilSource, council: Council) -> VoteTime | None:
    """Return the time that a council's votes need. None unless this node knows of a middle tier below it."""
    needs = list(_list_needs(service, council, 1))
    if not needs:
        return None
    assumed = max(assumed for _, assumed in needs) + _TELLERS_SLACK_MS
    return VoteTime(max(least for least, _ in needs), max(_MIN_DAYS, -(-assumed // DAY_MS)))


def suggest_vote_days(service: CouncilSource, council: Council) -> int | None:
    """Return how many days to propose for a vote, or None unless tellers require time for the tiers below."""
    if not waits_for_tiers(council):
        return None
    time = find_vote_time(service, council)
    days = _MIN_DAYS if time is None else time.days
    return max(days, council.charter.durations.notice // DAY_SECONDS + 1)


def describe_short_vote(service: CouncilSource, council: Council, span: int) -> str:
    """Warn the opener of a vote of this length that the communes may not be asked. Empty if it is long enough."""
    time = find_vote_time(service, council)
    if time is None or time.is_enough(span):
        return ""
    advice = "Allow at least a week." if time.days == _MIN_DAYS else f"Allow at least {time.days} days."
    if time.is_too_short(span):
        return f"This vote ends too soon for some of the communes below to answer it. {advice}"
    return f"This vote may end too soon for the councils below to be asked. {advice}"


def _list_needs(service: CouncilSource, council: Council, depth: int) -> Iterator[tuple[int, int]]:
    """Yield `(certain, assumed)` times for each middle tier below a council, counted back from that council's deadline.

    depth: 1 for the member councils of the council that votes. It also ends a circle of seats.
    """
    if depth > _MAX_MIDDLE_TIERS:
        return
    for seat, link in council.head.seats.items():
        child = service.councils.get(link.council)
        if child is None and has_seats(service, council, Membership(seat)):
            tiers = _MAX_MIDDLE_TIERS - depth + 1
            yield ANSWER_MARGIN_MS, tiers * ANSWER_MARGIN_MS + FEDERATION_NOTICE * 1000
        elif child is not None and child.head.refers:
            own = -compute_last_opening(child, -ANSWER_MARGIN_MS)
            yield own, own
            for least, assumed in _list_needs(service, child, depth + 1):
                yield ANSWER_MARGIN_MS + least, ANSWER_MARGIN_MS + assumed
