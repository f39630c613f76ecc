"""Tell a program which entries of the report on a period are new since its cursor, or have other figures."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from itertools import chain, count
from typing import Final, NamedTuple
from weakref import WeakKeyDictionary

import msgspec

from folkmoot.engine.councils.passed_questions import read_instruction
from folkmoot.engine.councils.post_elections import read_post_election
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.formats.i18n.english import PRINTED_LANGUAGE
from folkmoot.formats.parsing.opened_ballots import elects_people
from folkmoot.support.white_space import collapse_spaces
from folkmoot.views.messages.federation.binding_decisions import get_decision_outcome, get_outcome_heads
from folkmoot.views.messages.period_report import describe_final_outcome, describe_further_counts, format_decision_title
from folkmoot.views.queries.federation.councils_above import has_current_log, list_paths
from folkmoot.views.queries.federation.departures import list_followed_tiers
from folkmoot.views.queries.federation.head_counts import build_head_line
from folkmoot.views.queries.federation.held_reports import list_held_reports
from folkmoot.views.queries.outcomes.decision_cursors import HeardOutcomes, Mark, compute_mark
from folkmoot.views.queries.outcomes.outcome_changes import LogProgress, list_change_times, read_progress
from folkmoot.views.queries.period_report import ReportBuilder
from folkmoot.views.schemas.ballots import ResultLine
from folkmoot.views.schemas.decision_stream import Decision, DecisionPage
from folkmoot.views.schemas.head_counts import HeadLine
from folkmoot.views.schemas.news import DecidedAnswer
from folkmoot.views.schemas.period_report import ReportEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.voting.ballot import Ballot
from folkmoot_protocol.ids import format_operation_id
from folkmoot_protocol.time_units import DAY_MS, HOUR_MS

_CATCH_UP_MS: Final = 600_000
"""For how long a reader that turns pages gets the names and texts with which it began."""
_CLOCK_MARGIN_MS: Final = DAY_MS
"""How much earlier than its cause an outcome may be dated, since their signers have different clocks."""
_FULL_READ_MS: Final = HOUR_MS
"""How often all outcomes are reread while the node's data changes. A late question, text or log can reveal old ones."""


class FinalOutcome(NamedTuple):
    """A row of the report that is no longer on its way, with its `Decision.id`."""

    id: str
    row: DecidedAnswer


@dataclass
class _Listing:
    """A council's outcomes in order. Those from `start` on were worded in the node's state `state_id`, at `time` (ms).

    sources: the logs and reports that they come from, with the terms on which members may read them.
    progress: how far each of these logs was read.
    unsettled_from: the time of the oldest row that any later epoch can turn into an outcome.
    full_read: the node's state and the time (ms) of the last reading of all outcomes.
    entries: those that a reader has needed so far. None stands for one that cannot be read.
    page_ends: the cursors with which readers go on to the next page.
    """

    state_id: str
    time: int
    sources: list[object]
    progress: list[LogProgress]
    unsettled_from: int
    full_read: tuple[str, int]
    start: int = 0
    outcomes: dict[Mark, FinalOutcome] = field(default_factory=dict)
    entries: dict[Mark, ReportEntry | None] = field(default_factory=dict)
    page_ends: set[str] = field(default_factory=set)


_LISTINGS: Final = WeakKeyDictionary[Council, _Listing]()


def build_decision_page(service: CouncilSource, home: Council, cursor: str, most: int) -> DecisionPage:
    """Return the first `most` outcomes that are new or have changed. Raise what `HeardOutcomes` raises."""
    listing = _get_listing(service, home)
    heard = HeardOutcomes(home.id, cursor, list(listing.outcomes))
    is_next_page = cursor in listing.page_ends and service.clock() - listing.time < _CATCH_UP_MS
    if heard.due and not is_next_page and (listing.state_id != service.state_id or heard.due[0].time < listing.start):
        _get_listing(service, home, heard.due[0].time)  # A name may have changed, or a text have been erased.
        return build_decision_page(service, home, cursor, most)
    _add_entries(service, home, listing, heard.due)
    decisions = list[Decision]()
    for mark in heard.due:
        if len(decisions) >= most:
            listing.page_ends.add(heard.format_cursor())
            break
        if (entry := listing.entries[mark]) is not None:
            is_change = heard.add(mark)
            id = listing.outcomes[mark].id
            decisions.append(_build_decision(home, id, entry, heard.format_cursor(), is_change=is_change))
    return DecisionPage(decisions, heard.format_cursor())


def map_final_outcomes(service: CouncilSource, home: Council) -> dict[Mark, FinalOutcome]:
    """Map marks to the outcomes of a council and of those above it, the oldest first. Their words may be outdated."""
    return _get_listing(service, home).outcomes


def list_deciding_councils(service: CouncilSource, home: Council) -> list[Council]:
    """List `home` and the present and former councils above it whose logs are here."""
    followed = (tier.council for tier in list_followed_tiers(service, home))
    return list(dict.fromkeys([home, *followed, *(path[-1] for path in list_paths(service, home))]))


def _get_listing(service: CouncilSource, home: Council, reword_from: int | None = None) -> _Listing:
    """Return the cached outcomes, after rereading those that an epoch, a result, a head count or a report can affect.

    reword_from: the time (ms) from which to reread them in any case.
    """
    now = service.clock()
    councils = list_deciding_councils(service, home)
    sources: list[object] = [
        (one.id, one.charter, one.head.parents, has_current_log(service, one.id)) for one in councils
    ]
    for held in list_held_reports(service, home):
        sources += held.report, sum(one.time > now for one in held.report.results.values())
    progress = [read_progress(service, one) for one in councils]
    listing = _Listing(service.state_id, now, sources, progress, unsettled_from=now, full_read=(service.state_id, now))
    if (old := _LISTINGS.get(home)) is not None and old.sources == sources:
        times = [] if reword_from is None else [reword_from]
        for council, before, after in zip(councils, old.progress, progress, strict=True):
            times += list_change_times(council, before, after)
        if times:  # News does not wait for the full reading, which is left to the next call.
            listing.full_read = old.full_read
            listing.start = min(old.unsettled_from, *times) - _CLOCK_MARGIN_MS
            listing.outcomes = {mark: one for mark, one in old.outcomes.items() if mark.time < listing.start}
        elif old.full_read[0] == service.state_id or abs(now - old.full_read[1]) < _FULL_READ_MS:
            return old
    _add_outcomes(service, home, listing)
    _LISTINGS[home] = listing
    return listing


def _add_outcomes(service: CouncilSource, home: Council, listing: _Listing) -> None:
    """Add the outcomes from the listing's `start` on. Reread all if one of them may be an older one with a new date."""
    builder = ReportBuilder(service, home)
    outcomes = dict[Mark, FinalOutcome]()
    older = {mark.key for mark in listing.outcomes}
    keys = set[int]()
    for row in builder.list_rows(listing.start):
        with service.faults.isolate("features", "a decision"):
            ballot = builder.find_ballot(row)
            if _is_step(row, ballot):
                continue
            is_final = _is_final(service, row, ballot)
            if not is_final or (row.brief is not None and not row.brief.final):
                listing.unsettled_from = min(listing.unsettled_from, row.time)
            if not is_final:
                continue
            figures = msgspec.json.encode(_list_figures(service, row, ballot), order="sorted")
            name = row.on if row.sort == "proposal" and row.on else row.id
            # A text can be decided again, and one motion can have several effects.
            ids = chain([name], (f"{name}-{number}" for number in count(2)))
            id = next(id for id in ids if compute_mark(row.time, id, figures).key not in keys)
            mark = compute_mark(row.time, id, figures)
            keys.add(mark.key)
            outcomes[mark] = FinalOutcome(id, row)
    if keys.isdisjoint(older):
        listing.outcomes.update(sorted(outcomes.items()))
        return
    listing.start = 0
    listing.outcomes.clear()
    _add_outcomes(service, home, listing)


def _is_step(row: DecidedAnswer, ballot: Ballot | None) -> bool:
    """Return whether a row only answers a question from above, and so never becomes an outcome."""
    if get_decision_outcome(row) is not None:
        return False
    return row.kind in ("instruct", "endorsed") or (ballot is not None and read_instruction(ballot) is not None)


def _is_final(service: CouncilSource, row: DecidedAnswer, ballot: Ballot | None) -> bool:
    """Return whether a row is no longer on its way to an outcome, which may come under another id."""
    if (outcome := get_decision_outcome(row)) is not None:
        return outcome.state not in ("soon", "answered")
    if row.waits or (row.brief is not None and row.brief.waits):
        return row.ended is not None
    if row.brief is None or row.brief.final:
        return True
    # An old log may never get the epoch that confirms its last count.
    is_old = row.is_from_above and ballot is not None and not has_current_log(service, ballot.council)
    return is_old and row.reported_by is None


def _list_figures(service: CouncilSource, row: DecidedAnswer, ballot: Ballot | None) -> list[object]:
    """List what makes an outcome news again. It has no names or sentences, and is equal in a log and in a report.

    Stored cursors have a hash of it, so that any change here announces decisions again.
    """
    heads: HeadLine | None = None
    figures: list[object]
    if (outcome := get_decision_outcome(row)) is not None:
        figures = ["holds" if outcome.state == "replaced" else outcome.state]
        heads = outcome.heads if row.above is None or row.outcome else get_outcome_heads(row.above)
    elif (result := row.brief) is not None:
        winners = len(result.elected) if _has_names(service, result, ballot) else result.elected
        figures = [result.outcome, result.adopted, result.is_void, result.answers, result.voted, winners]
        heads = result.heads or None
    else:
        figures = [row.kind, row.agreed]
        if ballot is not None:
            heads = build_head_line(service, service.councils[ballot.council], ballot)
    if heads is not None:
        figures += heads.councils, heads.opposed, heads.by_delegates, heads.behind, heads.unknown
    return figures


def _has_names(service: CouncilSource, result: ResultLine, ballot: Ballot | None) -> bool:
    """Return whether the winners are shown by names that can change."""
    if ballot is None:
        return result.persons
    return elects_people(ballot.body) or read_post_election(service, ballot) is not None


def _add_entries(service: CouncilSource, home: Council, listing: _Listing, marks: Sequence[Mark]) -> None:
    """Build the entries of all coming pages at once, since each builder first reads the whole history."""
    missing = [mark for mark in marks if mark not in listing.entries]
    if not missing:
        return
    builder = ReportBuilder(service, home)
    for mark in missing:
        listing.entries[mark] = None
        with service.faults.isolate("features", "an entry of a report"):
            listing.entries[mark] = builder.build(listing.outcomes[mark].row)


def _build_decision(home: Council, id: str, entry: ReportEntry, cursor: str, *, is_change: bool) -> Decision:
    row = entry.decision
    sentence = describe_final_outcome(row, PRINTED_LANGUAGE)
    return Decision(
        id=id,
        changed=is_change,
        council=row.council or format_operation_id(home.id),
        council_name=row.council_name or collapse_spaces(home.charter.name),
        time=row.time,
        title=format_decision_title(row, PRINTED_LANGUAGE),
        sentence=sentence,
        counts=describe_further_counts(entry, sentence, PRINTED_LANGUAGE),
        entry=entry,
        cursor=cursor,
    )
