"""Store each teller's latest report on the councils above, and combine them so that one liar cannot
overrule the rest.
"""

from collections.abc import Iterator, Mapping, Sequence
from functools import lru_cache
from typing import Final, NamedTuple, TypeVar

import msgspec

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.audience_language import audience_language
from folkmoot.views.queries.federation.councils_above import has_logs_above
from folkmoot.views.queries.federation.departures import (
    find_last_departure,
    get_earliest,
    list_all_parents,
    list_followed_tiers,
)
from folkmoot.views.queries.federation.result_reports import (
    ReportedResult,
    ResultReport,
    TextAbove,
    build_result_report,
    decode_report,
)
from folkmoot.views.queries.news_times import save_reported_arrivals
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.time_units import DAY_MS

_REFRESH_MS: Final = DAY_MS
"""How often an unchanged report is fetched again, which shows that its teller still stands by it."""
_OUTDATED_MS: Final = 3 * _REFRESH_MS
"""How much older than another teller's a report may be. A teller that is off must not outvote those that are on."""

_E = TypeVar("_E", ReportedResult, TextAbove)


class _Received(msgspec.Struct, frozen=True):
    """A report as it arrived at `time` (ms) from the teller with this node key."""

    teller: bytes
    time: int
    data: bytes


class HeldReport(NamedTuple):
    """The combined report of the tellers of `council`.

    is_past: whether the reader's council is no longer part of any council that only the report tells of.
    until: when it left them all, in ms, if the logs here show that.
    """

    council: Council
    report: ResultReport
    is_past: bool
    until: int | None

    def name_reporter(self, service: CouncilSource) -> str:
        """Return who reported it, in the reader's language. Most tellers have no name that members would know."""
        name = collapse_spaces(self.council.charter.name)
        return audience_language(service).gettext("a counting computer of %(name)s", name=name)


def load_recent_report(service: CouncilSource, council: Council, teller: bytes, *, below: bool) -> bytes | None:
    """Return a teller's stored report, or None if it has to be fetched again.

    below: whether it is the one for the members of the council's member councils, instead of that for its own.
    """
    own = (one for one in _load_received(service, council, below=below) if one.teller == teller)
    return next((one.data for one in own if abs(service.clock() - one.time) < _REFRESH_MS), None)


def save_report(service: CouncilService, council: Council, teller: bytes, data: bytes, *, below: bool) -> None:
    """Store a teller's report, and forget outdated ones and those of former tellers.
    Raise `Malformed` if it is none.
    """
    report = decode_report(data)
    now = service.clock()
    others = {one.node for one in council.head.tellers} - {teller}
    held = _load_received(service, council, below=below)
    if held:  # The first report brings the past, which is no news.
        known = {outcome for one in held for outcome in _list_outcomes(decode_report(one.data))}
        save_reported_arrivals(service, _list_outcomes(report) - known)
    kept = [one for one in held if one.teller in others and now - one.time < _OUTDATED_MS]
    stored = msgspec.msgpack.encode([_Received(teller, now, data), *kept])
    service.save_fact(_format_fact_name(council, below=below), stored)
    service.signal_change()


def _list_outcomes(report: ResultReport) -> set[tuple[bytes, int]]:
    return {(id, one.time) for id, one in report.results.items()}


def list_held_reports(service: CouncilSource, home: Council) -> list[HeldReport]:
    """List the reports for the members of `home`: by the tellers of its present and former parents, then by its own."""
    if not list_all_parents(home):
        return []
    parents = [(tier.council, tier.until) for tier in list_followed_tiers(service, home) if tier.child is home]
    reports = []
    for council, departure in (*parents, (home, None)):
        if stored := service.load_fact(_format_fact_name(council, below=council is not home)):
            until = get_earliest(departure, find_last_departure(council))
            is_past = until is not None or has_logs_above(service, council)
            reports.append(HeldReport(council, _combine(stored), is_past, until))
    return reports


def _format_fact_name(council: Council, *, below: bool) -> str:
    return f"reports above {council.id.hex()}{' for member councils' if below else ''}"


def _load_received(service: CouncilSource, council: Council, *, below: bool) -> list[_Received]:
    stored = service.load_fact(_format_fact_name(council, below=below))
    return [] if stored is None else msgspec.msgpack.decode(stored, type=list[_Received])


@lru_cache(maxsize=16)
def _combine(stored: bytes) -> ResultReport:
    reports = [(one.time, decode_report(one.data)) for one in msgspec.msgpack.decode(stored, type=list[_Received])]
    results = [(time, {one.id: one for one in report.results.values()}) for time, report in reports]
    texts = [(time, {one.id: one for one in report.texts}) for time, report in reports]
    return build_result_report(_choose_entries(results), _choose_entries(texts))


def _choose_entries(reports: Sequence[tuple[int, Mapping[str, _E]]]) -> Iterator[_E]:
    """Yield the commonest entry for each id, unless most of the reports that could have one lack it.

    reports: when each arrived (ms), and its entries by id. The latest comes first, and wins a tie.
    """
    for id in dict.fromkeys(id for _, entries in reports for id in entries):
        claims = [entries[id] for _, entries in reports if id in entries]
        chosen = max(claims, key=claims.count)
        denials = sum(id not in entries and time >= chosen.time for time, entries in reports)
        if denials <= len(claims):
            yield chosen
