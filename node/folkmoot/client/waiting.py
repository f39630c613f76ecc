"""Wait until an operation has arrived, or has done what it was signed for."""

import time
from collections.abc import Callable, Sequence
from math import inf
from typing import Final, TypeVar

from folkmoot.client.arguments import read_id
from folkmoot.client.cancellation import pace_attempts
from folkmoot.client.connection import Client
from folkmoot.client.reconnecting_client import limit_requests
from folkmoot.errors import Refused
from folkmoot.views.schemas.log import ProgressAnswer

T = TypeVar("T")
NOT_IN_LOG: Final = frozenset(
    {
        "unknown-operation",
        "unknown-ballot",
        "unknown-endorsement",
        "unknown-motion",
        "unknown-proposal",
        "unknown-service",
    }
)
"""The rules of refusals for an id that may be on its way from another node."""
_NOT_HERE: Final = NOT_IN_LOG | {"unknown-council", "application-none", "not-member", "pending", "text-missing"}
"""The rules of refusals that may end when further operations arrive."""


def retry(
    attempt: Callable[[], T], seconds: float | None, rules: frozenset[str] = _NOT_HERE, *, is_timeout: bool = False
) -> T:
    """Return the result of `attempt`, and repeat it for `seconds` while it is refused by one of the `rules`.

    Once the wait has begun, it outlasts a restart of the node. When the time is up, raise the last refusal.

    is_timeout: whether `seconds` also limits a client that always waits for its node, which raises `TimeoutError`.
    """
    end = inf if seconds is None else time.monotonic() + seconds
    patient_until, deadline = (inf, end) if is_timeout else (end, inf)
    last = None
    for number in pace_attempts(end):
        try:
            with limit_requests(patient_until if number else -inf, deadline):
                return attempt()
        except Refused as refused:
            if refused.rule not in rules:
                raise
            last = refused
    assert last is not None  # There is always a first attempt.
    raise last


def wait_for(client: Client, council: str, ids: Sequence[str], timeout: float | None) -> None:
    """Do what `Reader.wait_for` describes."""
    if not all(isinstance(id, str) for id in ids):
        raise Refused("operation-text", "wait_for() takes ids as text. For a list of them, call wait_for(*ids).")
    pending = list(ids)

    def check_pending() -> None:
        while pending:
            _check_done(client, council, pending[0])
            del pending[0]

    try:
        retry(check_pending, timeout, is_timeout=True)
    except Refused as refused:
        if refused.rule in _NOT_HERE:
            raise TimeoutError(f"{refused} What was signed still stands.") from None
        raise


def require(is_met: object, missing: str) -> None:
    """Raise `Refused` with the rule `pending` unless a condition is met."""
    if not is_met:
        raise Refused("pending", missing)


def _check_done(client: Client, council: str, id: str) -> None:
    progress = client.get(f"/v1/councils/{council}/operations/{read_id(id)}/progress", ProgressAnswer)
    require(progress.state != "pending", progress.words)
    if progress.state != "done":
        raise Refused(progress.rule or "failed", progress.words)
