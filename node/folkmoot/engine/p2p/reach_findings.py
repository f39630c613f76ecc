"""Decide what peers' attempts and arriving handshakes show about the addresses of one IP version."""

from typing import Final, Literal, NamedTuple

CALLERS: Final = 2
"""The number of peers whose failures end a check, and count against what others have shown."""


class Finding(NamedTuple):
    """The latest evidence about direct connections, with its time in ms.

    seen_at: for `elsewhere`, the IP address at which a peer sees this node.
    witnesses: the peers whose attempts show it. Empty if a handshake arrived that was not asked for.
    """

    state: Literal["reachable", "blocked", "elsewhere"]
    time: int
    seen_at: str | None = None
    witnesses: frozenset[bytes] = frozenset()


class CallResult(NamedTuple):
    """One peer's attempt: the IP address that it says it dialled, and whether its handshake arrived from outside."""

    peer: bytes
    ip: str
    arrived: bool


def judge_calls(
    last_finding: Finding | None, calls: list[CallResult], advertised_ips: set[str], now: int
) -> Finding | None:
    """Return what the peers' attempts show, or None if they show nothing new.

    One peer's failure does not count against another's success, since it may lie, or its own network may
    block the port.

    last_finding: the finding that is still valid.
    advertised_ips: the IP addresses that this node gives out. An attempt at another one says nothing about these.
    """
    if not calls:
        return None
    relevant = [call for call in calls if call.ip in advertised_ips]
    if arrived := frozenset(call.peer for call in relevant if call.arrived):
        return Finding("reachable", now, None, arrived)
    seen_at = None if relevant else calls[0].ip
    witnesses = frozenset(call.peer for call in relevant or [call for call in calls if call.ip == seen_at])
    is_contradicted = (
        last_finding is not None and last_finding.state == "reachable" and not last_finding.witnesses <= witnesses
    )
    if is_contradicted and len(calls) < CALLERS:
        return None
    return Finding("blocked" if relevant else "elsewhere", now, seen_at, witnesses)


def judge_arrival(last_finding: Finding | None, time: int) -> Finding:
    """Return the finding after a handshake from outside that was not asked for.

    It does not show which address was dialled, and its network may have a way in that others lack. So it yields to a
    peer that sees this node elsewhere, and to two that could not connect.

    last_finding: the finding that is still valid.
    """
    if last_finding is None:
        return Finding("reachable", time)
    if last_finding.state == "reachable":
        return last_finding._replace(time=max(time, last_finding.time))
    if last_finding.state == "elsewhere" or len(last_finding.witnesses) >= CALLERS or last_finding.time > time:
        return last_finding
    return Finding("reachable", time)
