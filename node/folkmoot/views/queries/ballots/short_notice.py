"""Warn of a deadline that leaves a ballot too little time to reach tellers that are offline."""

from folkmoot.engine.context import NodeContext
from folkmoot.engine.councils.notice_margin import get_notice_margin
from folkmoot.formats.parsing.durations import ZONED_TIME_FORMAT, format_local_time
from folkmoot.views.schemas.ballot_drafts import SHORT_NOTICE
from folkmoot_protocol.council.council import Council


def find_safe_deadline(local: NodeContext, council: Council, notice: int, needed: int | None = None) -> int | None:
    """Return the earliest deadline that needs no warning, in ms. None with one teller, or if enough are connected.

    notice: the shortest time that the charter allows, in seconds.
    needed: how many tellers have to accept in time. By default f + 1, whom the others then join.
    """
    service = local.service
    margin = get_notice_margin(council.charter)
    if not margin:
        return None
    ready = local.network.list_connected_peers() - service.peer_branches.list_refusing_peers(council.id)
    if local.teller.find_silence_reason(council.id) is None:
        ready.add(service.node)
    if sum(teller.node in ready for teller in council.head.tellers) >= (needed or council.charter.profile().f + 1):
        return None
    return local.clock() + 1000 * (notice + margin)


def list_notice_warnings(local: NodeContext, council: Council, notice: int, deadline: int) -> list[str]:
    """Return a warning if a ballot's `deadline` (ms) is earlier than `find_safe_deadline` advises."""
    safe = find_safe_deadline(local, council, notice)
    if safe is None or deadline >= safe:
        return []
    latest = format_local_time(deadline - 1000 * notice, ZONED_TIME_FORMAT)
    return [
        f"{SHORT_NOTICE} Unless this vote reaches them by {latest}, they will decline it. "
        "Have them switched on, or allow a day more."
    ]
