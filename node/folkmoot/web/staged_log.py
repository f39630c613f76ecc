"""The log that phones have uploaded during a rescue. It stays outside the node's database until the members
have signed.

So no page shows it, no peer gets it, and deleting one file undoes everything. The file has the envelopes without their
attachments, in the order of their insertion, each after its length in four bytes.
"""

import os
from collections.abc import Generator, Iterator, Sequence
from pathlib import Path
from typing import Final

from folkmoot.errors import Refused
from folkmoot.support.system import sync_file
from folkmoot_protocol.council.charter import UnknownRules
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operation_outcomes import InsertedOperation, WaitingOperation
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import Envelope, decode_envelope

_LENGTH_BYTES: Final = 4


class StagedLog:
    """A council in memory, with its envelopes in `file`.

    council: None until its founding has arrived.
    size: the bytes in the file.
    """

    def __init__(self, file: Path) -> None:
        self._file = file
        self._places: dict[bytes, tuple[int, int]] = {}
        self._carriers: dict[int, tuple[bool, bytes]] = {}
        self.council: Council | None = None
        self.size = 0

    def load(self) -> Generator[None, None, None]:
        """Insert the stored operations, and yield after each. An end that a power cut has damaged is dropped."""
        for envelope, length in self._read():
            if not self._insert(envelope):
                break
            self._note(envelope, length)
            yield
        if self._file.exists():
            os.truncate(self._file, self.size)

    def add(self, envelopes: Sequence[Envelope], max_bytes: float) -> Generator[None, None, None]:
        """Insert and store verified operations without their attachments, and yield after each.

        Those that break a rule, lack a dep or belong to another branch are left out. Raises `Refused`, and adds none,
        if the log would exceed `max_bytes`.
        """
        new = [(one.bare(), one.bare().encode()) for one in envelopes if one.operation.id not in (self.council or ())]
        if self.size + sum(_LENGTH_BYTES + len(data) for _, data in new) > max_bytes:
            raise Refused("rescue-large", f"The council's log is larger than the limit of {max_bytes // 10**6} MB.")
        with open(self._file, "ab", opener=lambda path, flags: os.open(path, flags, 0o600)) as file:
            for envelope, data in new:
                if self._insert(envelope):
                    file.write(len(data).to_bytes(_LENGTH_BYTES, "big") + data)
                    self._note(envelope, len(data))
                yield
            file.flush()
            sync_file(file.fileno())

    def load_envelope(self, operation: bytes) -> bytes:
        """Return the encoded envelope of a stored operation."""
        offset, length = self._places[operation]
        with self._file.open("rb") as file:
            file.seek(offset)
            return file.read(length)

    def get_carrier(self, number: int) -> bytes:
        """Return the operation with an epoch that the old server most likely has: a teller's, or else the first.

        Any member can publish an epoch again, in an operation that only this log has.
        """
        return self._carriers[number][1]

    def list_envelopes(self) -> Iterator[Envelope]:
        """Yield the stored operations in the order of their insertion."""
        return (envelope for envelope, _ in self._read())

    def _read(self) -> Iterator[tuple[Envelope, int]]:
        if not self._file.exists():
            return
        with self._file.open("rb") as file:
            while length := int.from_bytes(file.read(_LENGTH_BYTES), "big"):
                try:
                    yield decode_envelope(file.read(length)), length
                except Malformed:
                    return

    def _note(self, envelope: Envelope, length: int) -> None:
        self._places[envelope.operation.id] = (self.size + _LENGTH_BYTES, length)
        self.size += _LENGTH_BYTES + length
        operation = envelope.operation
        if not operation.council:
            self._carriers[0] = (True, operation.id)
        elif operation.kind == "council.epoch" and self.council is not None:
            number = operation.body["number"]
            is_tellers = any(one.key == operation.author for one in self.council.branch.links[number - 1].tellers)
            if number not in self._carriers or (is_tellers and not self._carriers[number][0]):
                self._carriers[number] = (is_tellers, operation.id)

    def _insert(self, envelope: Envelope) -> bool:
        if self.council is not None:
            outcome = self.council.insert(envelope, verified=True)
            if isinstance(outcome, WaitingOperation) and outcome.rules:
                raise _refuse_rules(outcome.rules)
            return isinstance(outcome, InsertedOperation)
        if envelope.operation.council:
            return False
        try:
            founded = Council.found(envelope, verified=True)
        except Malformed as error:
            raise Refused("rescue-damaged", f"The copy does not begin with a founding: {error.message}") from error
        except UnknownRules as rules:
            raise _refuse_rules(str(rules)) from rules
        if not isinstance(founded, Council):
            raise Refused("rescue-damaged", f"The copy does not begin with a founding: {founded.message}")
        self.council = founded
        return True


def _refuse_rules(rules: str) -> Refused:
    return Refused("rescue-rules", f"The council uses rules that this version of Folkmoot does not know ({rules}).")
