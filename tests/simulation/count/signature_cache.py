"""A cache for signature checks, since all simulated nodes check the same bytes.

It contains libsodium's answer for exactly these bytes, and the decoded body of each operation. Both depend on nothing
else, so the signatures are still really checked, but only once.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any
from unittest.mock import patch

from folkmoot_protocol.council import core
from folkmoot_protocol.council.operations.base import Body
from folkmoot_protocol.council.operations.kinds import parse_body
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import Operation
from folkmoot_protocol.secret_ballots.threshold_encryption import verify_sealed_vote, verify_turn
from folkmoot_protocol.tellers import secret_votes
from tests.support.harness.libsodium_cache import cache_libsodium

__all__ = ["cache_signature_checks"]


def _once(check: Callable[..., Any]) -> Callable[..., Any]:
    """Return a function that calls `check` only once for the same bytes, and then repeats its result."""
    results: dict[str, Any] = {}

    def checked(*args: Any) -> Any:
        key = repr(args)
        if key not in results:
            try:
                results[key] = check(*args)
            except Malformed as error:
                results[key] = error
        if isinstance(results[key], Malformed):
            raise results[key]
        return results[key]

    return checked


@contextmanager
def cache_signature_checks() -> Iterator[None]:
    """Check each signature only once until the block ends."""
    bodies: dict[bytes, Body | Malformed | None] = {}

    def parsed(operation: Operation) -> Body | None:
        if operation.id not in bodies:
            try:
                bodies[operation.id] = parse_body(operation)
            except Malformed as error:
                bodies[operation.id] = error
        body = bodies[operation.id]
        if isinstance(body, Malformed):
            raise body
        return body

    with (
        patch.object(secret_votes, "verify_sealed_vote", _once(verify_sealed_vote)),
        patch.object(secret_votes, "verify_turn", _once(verify_turn)),
        cache_libsodium(),
        patch.object(core, "parse_body", parsed),
    ):
        yield
