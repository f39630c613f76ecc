"""A cache for encoded operations that many simulated nodes in one process decode."""

from protocol.log.operation import Envelope, decode_envelope

__all__ = ["EnvelopeCache"]


class EnvelopeCache:
    """Decodes each operation with its attachments once, however many simulated nodes read it."""

    def __init__(self) -> None:
        self._cache: dict[bytes, tuple[bytes, Envelope]] = {}

    def __call__(self, data: bytes) -> tuple[bytes, Envelope]:
        """Return the bytes, as the same object for all nodes, and the operation that they encode."""
        entry = self._cache.get(data)
        if entry is None:
            entry = self._cache[data] = data, decode_envelope(data)
        return entry
