"""Notice what the federations above a council ask and decide, for that council's stream of events."""

from typing import Final
from weakref import WeakKeyDictionary

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.english import PRINTED_LANGUAGE
from folkmoot.views.messages.period_report import format_decision_title
from folkmoot.views.queries.ballots.ballot_states import takes_votes
from folkmoot.views.queries.federation.asked import list_logged_lines
from folkmoot.views.queries.federation.departures import list_all_parents
from folkmoot.views.queries.outcomes.decision_cursors import Mark
from folkmoot.views.queries.outcomes.decision_stream import FinalOutcome, list_deciding_councils, map_final_outcomes
from folkmoot.views.schemas.asked import AskedLine
from folkmoot.views.schemas.events import AboveEvent
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot_protocol.council.cached_value import CachedValue
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id

_OPEN_LINES: Final = WeakKeyDictionary[Council, CachedValue[list[AskedLine]]]()


class EventsAbove:
    """Finds the events `above` of the council with this id, from now on. It has only what its members may read."""

    def __init__(self, service: CouncilSource, council: bytes) -> None:
        self._service = service
        self._council = council
        self._asked = set[str]()
        self._outcomes = dict[Mark, FinalOutcome]()
        self.read_events()

    def read_events(self) -> list[AboveEvent]:
        """Return what is new since the last call."""
        service = self._service
        home = service.councils.get(self._council)
        events = list[AboveEvent]()
        if home is None or not list_all_parents(home):
            return events
        council = format_operation_id(home.id)
        with service.faults.isolate("features", "the events from above"):
            lines = _list_open_lines(service, home)
            events += [AboveEvent(council, "asked", one.id, one.title) for one in lines if one.id not in self._asked]
            self._asked = {one.id for one in lines}
            outcomes = map_final_outcomes(service, home)
            for row in self._take_new_rows(outcomes):
                events.append(AboveEvent(council, "decided", row.id, format_decision_title(row, PRINTED_LANGUAGE)))
        return events

    def _take_new_rows(self, outcomes: dict[Mark, FinalOutcome]) -> list[DecidedAnswer]:
        if outcomes is self._outcomes:
            return []
        known = {mark.value for mark in self._outcomes}
        self._outcomes = outcomes
        return [one.row for mark, one in outcomes.items() if mark.value not in known and one.row.is_from_above]


def _list_open_lines(service: CouncilSource, home: Council) -> list[AskedLine]:
    parts = list[object]()
    for council in list_deciding_councils(service, home):
        parts += council.head, council.ballot_box.results, council.discussion.changes
        parts += [
            int.from_bytes(id) for id, one in council.ballot_box.running.items() if takes_votes(service, council, one)
        ]
    cached = _OPEN_LINES.setdefault(home, CachedValue())
    return cached.of((len(parts), *parts), lambda: [one for one in list_logged_lines(service, home) if one.open])
