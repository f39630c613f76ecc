"""Judge from the bytes sent whether a private council's data reached a node that may not read it.

The history says who may read. No roll is consulted and no frame is decoded, so a new kind of message is covered too.
"""

from collections import defaultdict
from collections.abc import Iterator, Sequence

from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.small_councils import Person, Teller

from .violation import BrokenLaw

_SAMPLE_BYTES = 32
_SAMPLE_DISTANCE = 8192


class PrivacyOracle:
    """Records what each node is sent while it may not read. No node may read until `admit` names it.

    written: everything that was ever signed in the council, each operation after its deps. The caller extends it.
    """

    def __init__(self, written: Sequence[Envelope]) -> None:
        self._written = written
        self._readers: set[bytes] = set()
        self._removals: dict[bytes, bytes] = {}
        self._received: defaultdict[bytes, bytearray] = defaultdict(bytearray)

    def record(self, sender: bytes, receiver: bytes, protocol: str, data: bytes) -> None:
        if receiver not in self._readers:
            self._received[receiver] += data

    def admit(self, who: Person | Teller) -> None:
        """Let a node read from now on. What it was sent before still counts."""
        self._readers.add(who.node)

    def remove(self, who: Person, epoch: bytes) -> None:
        """Forbid a node all that builds on the operation `epoch`, since whoever has that knows of its removal."""
        self.check()
        self._readers.remove(who.node)
        self._removals[who.node] = epoch

    def check(self) -> None:
        """Raise `BrokenLaw` if any node was sent a part of an operation or a file that it may not read."""
        for node, received in self._received.items():
            for envelope in self._list_forbidden(node):
                if any(sample in received for sample in _list_samples(envelope)):
                    raise BrokenLaw("privacy", f"node {node.hex()[:8]} was sent data of a {envelope.operation.kind}")

    def _list_forbidden(self, node: bytes) -> Iterator[Envelope]:
        if node not in self._removals:
            yield from self._written
            return
        later = {self._removals[node]}
        for envelope in self._written:
            if not later.isdisjoint(envelope.operation.deps):
                later.add(envelope.operation.id)
                yield envelope


def _list_samples(envelope: Envelope) -> Iterator[bytes]:
    """Yield bytes that occur only in this operation and its attachments. Each text of a history has to be unique."""
    yield envelope.operation.signature
    yield envelope.operation.header
    for content in envelope.contents:
        if content is None:
            continue
        if not content.salt:  # The records of epochs have long parts in common.
            yield content.data
            continue
        yield content.salt
        for start in range(0, len(content.data) - _SAMPLE_BYTES + 1, _SAMPLE_DISTANCE):
            yield content.data[start : start + _SAMPLE_BYTES]
