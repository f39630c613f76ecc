"""A cache for signatures that many simulated nodes in one process check."""

from collections.abc import Iterator
from contextlib import contextmanager
from unittest.mock import patch

from protocol import ed25519

__all__ = ["cache_signatures"]


@contextmanager
def cache_signatures() -> Iterator[None]:
    """Check each signature only once until the block ends, since libsodium's answer is the same for every node."""
    answers: dict[tuple[bytes, bytes], int] = {}
    check = ed25519._open

    def cached_check(message: object, length: object, signed: bytes, size: int, key: bytes) -> int:
        answer = answers.get((signed, key))
        if answer is None:
            answer = answers[signed, key] = check(message, length, signed, size, key)
        return answer

    # `patch` fails if the protocol no longer calls libsodium here.
    with patch.object(ed25519, "_open", cached_check):
        yield
