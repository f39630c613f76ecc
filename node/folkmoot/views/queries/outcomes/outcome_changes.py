"""Find how far back in time the news in a council's log can add or change outcomes.

This finds the usual causes at once. `decision_stream.py` also rereads all outcomes each hour, and so finds the rest.
"""

from collections import Counter
from collections.abc import Iterator
from itertools import pairwise
from typing import NamedTuple

from folkmoot.engine.councils.history_index import get_epoch_time
from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.engine.federation.head_counts import compute_report_subject, count_readable_reports
from folkmoot_protocol.council.council import Council


class LogProgress(NamedTuple):
    """How much of a council's log has been read.

    ballot_changes: its growing `ballot_box.changed`, which is replaced if the log is folded again.
    changes_read: how long that list was.
    reports: the numbers of its head counts, by their subject.
    """

    epoch: int
    results: int
    ballot_changes: list[bytes]
    changes_read: int
    reports: Counter[bytes]


def read_progress(service: CouncilSource, council: Council) -> LogProgress:
    """Return the progress of someone who has read the whole log."""
    ballot_box = council.ballot_box
    reports = count_readable_reports(service, council)
    return LogProgress(council.head.number, ballot_box.results, ballot_box.changed, len(ballot_box.changed), reports)


def list_change_times(council: Council, before: LogProgress, now: LogProgress) -> Iterator[int]:
    """Yield the times (ms) from which finished outcomes may differ, or 0 if any may."""
    links = council.branch.links[before.epoch :]
    has_other_seats = any(first.seats.keys() != second.seats.keys() for first, second in pairwise(links))
    if has_other_seats or before.ballot_changes is not now.ballot_changes:
        yield 0
        return
    if before.epoch == now.epoch and before.results == now.results and before.reports == now.reports:
        return
    yield from (get_epoch_time(council, link.number) for link in links[1:])
    ballots = council.ballot_box.ballots
    changed = set(now.ballot_changes[before.changes_read :])
    if subjects := {subject for subject, _ in before.reports.items() ^ now.reports.items()}:
        changed.update(id for id in ballots if compute_report_subject(id) in subjects)
    for id in changed:
        yield council.time_of(id) if id in ballots else 0
        if id in ballots and (final := ballots[id].final) is not None:
            yield final.time  # Its opener may have dated it far ahead.
