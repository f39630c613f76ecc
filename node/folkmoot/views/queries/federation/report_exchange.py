"""Decide which reports of results this node needs, and write those that other nodes ask it for."""

from collections.abc import Iterator
from typing import Final

from msgspec import UNSET
from msgspec.structs import replace

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.history_index import list_endorsements_about
from folkmoot.engine.councils.relayed_words import is_relay
from folkmoot.engine.councils.visitor_view import VisitorView
from folkmoot.views.messages.federation.binding_decisions import get_decision_outcome, get_outcome_heads
from folkmoot.views.messages.federation.passed_words import find_passing_tier
from folkmoot.views.queries.federation.councils_above import has_logs_above, is_debate_readable
from folkmoot.views.queries.federation.held_reports import list_held_reports, load_recent_report, save_report
from folkmoot.views.queries.federation.outcomes_above import OutcomesAbove
from folkmoot.views.queries.federation.result_reports import (
    MAX_NAME_LENGTH,
    MAX_RESULTS,
    MAX_TITLE_LENGTH,
    MAX_VOTES,
    ReportedResult,
    encode_report,
)
from folkmoot.views.queries.federation.texts_above import list_texts_above
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot_protocol.council.cached_value import CachedValue
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.ids import format_operation_id, parse_operation_id

_REBUILD_MS: Final = 600_000
"""How long a written report is reused while nothing is decided. Titles can arrive or be erased meanwhile."""


class ReportExchange:
    """This node's side of the reports, as `folkmoot.engine.p2p.results.Reports` describes it.

    Borrowed logs count as absent.
    """

    def __init__(self, service: CouncilService) -> None:
        self._service = service
        self._view = VisitorView(service)
        self._written = dict[tuple[bytes, bool], CachedValue[bytes]]()

    def list_wanted(self) -> Iterator[tuple[Council, bool]]:
        """Yield `(council, below)` for each report that would tell of a council whose log is not here."""
        councils = self._view.councils
        node = self._service.node
        for council in list(councils.values()):
            if has_logs_above(self._view, council):
                continue
            # A parent's teller knows all that the council's own could add, but may be out of reach.
            if node in council.head.listed():
                yield council, False
            if any(link.council in councils for link in council.head.seats.values()):
                yield council, True

    def load(self, council: Council, teller: bytes, *, below: bool) -> bytes | None:
        """Return a teller's stored report, or None if it has to be fetched again."""
        return load_recent_report(self._service, council, teller, below=below)

    def save(self, council: Council, teller: bytes, data: bytes, *, below: bool) -> None:
        """Store a teller's report. Raise `Malformed` if it is none."""
        save_report(self._service, council, teller, data, below=below)

    def write(self, id: bytes, peer: bytes, *, below: bool) -> bytes | None:
        """Return the report on the councils above the council `id`. None if `peer` may not have it."""
        council = self._view.councils.get(id)
        if council is None or peer not in self._service.list_readers(council):
            return None
        if not below and peer not in council.head.listed():
            return None
        if not self._service.can_read_texts(id, peer):
            return None
        parts = [
            *(
                part
                for one in self._view.councils.values()
                for part in (one.head, one.ballot_box.results, len(one.passes.operations))
            ),
            *(held.report for held in list_held_reports(self._view, council)),
        ]
        cached = self._written.setdefault((id, below), CachedValue())
        period = self._service.clock() // _REBUILD_MS
        return cached.of((period, len(parts), *parts), lambda: write_report(self._view, council, below=below))


def write_report(service: VisitorView, council: Council, *, below: bool) -> bytes:
    """Return what the members of a council may learn of the decisions above it.

    below: write it for the members of its member councils instead.
    """
    outcomes = OutcomesAbove(service, council)
    results = list[ReportedResult]()
    for _, id in outcomes.list_candidates():
        if len(results) >= MAX_RESULTS:
            break
        with service.faults.isolate("features", "a result to report"):
            if (row := outcomes.find(id)) is not None and not outcomes.is_step_above(id):
                is_readable = not below or _is_readable_below(service, council, row)
                votes = outcomes.list_votes(id) if is_readable else []
                ids = _list_ids_below(service, council, row) if below else [id]
                results += [_summarize(row, one, votes, with_heads=is_readable) for one in ids]
    return encode_report(results, [one.text for one in list_texts_above(service, council, below=below)])


def _list_ids_below(service: VisitorView, council: Council, row: DecidedAnswer) -> list[bytes]:
    """List the ballots by which the member councils of `council` know a question. Empty if it is not for them."""
    id = parse_operation_id(row.id)
    if row.brief is None:
        return [one.id for one in list_endorsements_about(council, id) if is_relay(one)]
    is_passed = find_passing_tier(council, id) is not None
    return [id] if is_passed or _is_readable_below(service, council, row) else []


def _is_readable_below(service: VisitorView, council: Council, row: DecidedAnswer) -> bool:
    """Return whether a row is from a parent whose debate the members of the member councils of `council` may read."""
    parent = None if row.council is None else service.councils.get(parse_operation_id(row.council))
    return parent is not None and parent.id in council.head.parents and is_debate_readable((council, parent))


def _summarize(row: DecidedAnswer, id: bytes, votes: list[str], *, with_heads: bool) -> ReportedResult:
    """Return an outcome without the answers of single councils, and without the names of those who pledged."""
    assert row.council is not None
    outcome = get_decision_outcome(row)
    if outcome is not None:
        heads = outcome.heads if row.above is None else get_outcome_heads(row.above)
        outcome = replace(outcome, heads=heads if with_heads else None)
    return ReportedResult(
        id=format_operation_id(id),
        title=(row.title or row.words)[:MAX_TITLE_LENGTH],
        council=row.council,
        council_name=(row.council_name or "")[:MAX_NAME_LENGTH],
        time=row.time,
        vote=None if row.brief is None else replace(row.brief, here=UNSET),
        outcome=outcome,
        committee=row.committee and row.committee[:MAX_NAME_LENGTH],
        votes=tuple(votes[-MAX_VOTES:]),
    )
