"""Estimate how long each recurring task, such as cooking, takes: the median of the times that members recorded."""

from collections import defaultdict
from statistics import median_low
from typing import Final

from folkmoot.engine.councils.visitor_view import CouncilSource
from folkmoot.features.accounts.corrected_entries_queries import is_entry_active, list_corrected_entries
from folkmoot.features.accounts.derived_values import cached_by_entry, cached_sum
from folkmoot.views.messages.discussion.attachments import attachment_text
from folkmoot_protocol.council.accounting.accounts import COMMON_ACCOUNT, normalize_name
from folkmoot_protocol.council.accounting.book import Book
from folkmoot_protocol.council.accounting.signed_entry import SignedEntry
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operations.accounts import Entry
from folkmoot_protocol.council.units import MINUTES

_MAX_ENTRIES: Final = 300
"""The number of latest entries about hours from which the usual duration of tasks is estimated."""


@cached_by_entry
def _find_common_entry(book: Book, entry: SignedEntry[Entry]) -> SignedEntry[Entry] | None:
    is_common = entry.body.unit == MINUTES and any(
        kind == COMMON_ACCOUNT and minutes < 0 for kind, _, minutes in entry.body.lines
    )
    return entry if is_common and is_entry_active(book, entry) else None


@cached_sum(_find_common_entry, list_corrected_entries)
def list_common_hours(entries: list[SignedEntry[Entry]], corrected: dict[bytes, bytes]) -> list[SignedEntry[Entry]]:
    """List the accounting entries for hours worked for the whole council, except withdrawn and corrected ones.

    Call it as `list_common_hours(council)`, and do not change the result. The `cached_sum` decorator supplies both
    arguments.

    entries: all such entries, including corrected ones.
    corrected: the result of `list_corrected_entries`, whose keys are the ids of the corrected entries.
    """
    return [entry for entry in entries if entry.id not in corrected]


def get_worked_minutes(entry: SignedEntry[Entry]) -> int:
    """Return how many minutes someone worked for the whole council, according to an accounting entry about hours."""
    return max(minutes for *_, minutes in entry.body.lines)


def get_usual_minutes(service: CouncilSource, council: Council) -> dict[str, int]:
    """Map each task of the rota, such as cooking, to the median of the minutes that members recorded for it.

    Only recent, confirmed accounting entries whose text is the task's name are used. Tasks without any are left out.
    """
    durations = defaultdict[str, list[int]](list)
    tasks = {normalize_name(task): task for task in council.rota.tasks()}
    for entry in list_common_hours(council)[-_MAX_ENTRIES:] if tasks else ():
        task = tasks.get(normalize_name((attachment_text(service, council, entry.id, entry.body.text) or "").strip()))
        if task is not None and council.book.counts(entry.id):
            durations[task].append(get_worked_minutes(entry))
    return {task: median_low(minutes) for task, minutes in durations.items()}
