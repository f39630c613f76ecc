"""Order operations from the latest to the earliest, so that one wrong clock cannot keep an operation at the top."""

from collections.abc import Collection

from folkmoot.views.queries.last_answers import list_last_answers
from folkmoot_protocol.council.council import Council


def sort_latest_first(council: Council, operations: Collection[bytes]) -> list[bytes]:
    """Sort operations of a council's log by their dates, the latest first.

    The first is never one on which another of them builds. An operation that is dated after the first therefore has a
    doubtful date, and is placed by its depth in the log instead.
    """
    if not operations:
        return []
    dag = council.dag
    deepest_first = sorted(operations, key=lambda id: (-dag.depth[dag.rows[id]], id))
    dates = {id: council.time_of(id) for id in deepest_first}
    latest = max(dates.values())
    if dates[deepest_first[0]] < latest:  # Otherwise the dates and the log agree, which spares a search.
        latest = max(dates[id] for id in list_last_answers(council, operations))
    previous = latest
    for id in deepest_first:
        if dates[id] > latest:
            dates[id] = previous
        previous = dates[id]
    return sorted(deepest_first, key=lambda id: -dates[id])
