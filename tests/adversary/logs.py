"""Copies of a council's log, in which anyone can try to write anything."""

import pickle
from copy import copy
from typing import Any

from folkmoot_protocol.council.operation_outcomes import InsertedOperation, InsertOutcome
from folkmoot_protocol.log.operation import Content, Envelope
from tests.attacks.councils import QuorumWorld

from .diary import Diary


class Log(QuorumWorld):
    """One copy. Only the council's own has a diary.

    saved: a number of operations -> the pickled council that had the first so many.
    """

    def __post_init__(self) -> None:
        super().__post_init__()
        self.diary: Diary | None = None
        self.saved: dict[int, bytes] = {}
        self.tasks: dict[bytes, Any] = {}
        self.arrivals: dict[bytes, int] = {}
        self.save()

    def save(self) -> None:
        self.saved = {**self.saved, len(self.said): pickle.dumps(self.council, pickle.HIGHEST_PROTOCOL)}

    def rewind(self, length: int) -> "Log":
        """Return a copy that has only the first operations, but today's clock."""
        start, old = max(number for number in self.saved if number <= length), copy(self)
        old.council, old.said = pickle.loads(self.saved[start]), self.said[:length]
        old.diary, old.tasks, old.arrivals = None, {}, {}
        for envelope in self.said[start:length]:
            old.council.insert(envelope, verified=True)
        return old

    def insert(self, envelope: Envelope) -> InsertOutcome:
        outcome = self.council.insert(envelope, verified=True)
        if isinstance(outcome, InsertedOperation):
            self.said.append(envelope)
            self.arrivals[envelope.operation.id] = self.clock
            if self.diary is not None:
                self.diary.note(envelope.operation, self.council.head)
        return outcome

    def write(self, key: bytes, kind: str, body: dict[str, Any], *contents: Content, needs: Any = ()) -> bytes | None:
        """Sign an operation that builds on all that it names. Return its id, or None if it has no effect."""
        named = tuple({id for id in (*list_ids(body), *needs) if id in self.council})
        envelope = self.draft(key, kind, body, named, contents=contents)
        is_in = isinstance(self.insert(envelope), InsertedOperation)
        return envelope.operation.id if is_in and envelope.operation.id not in self.council.without_effect else None

    def list_ids_of(self, *kinds: str) -> list[bytes]:
        return [one.operation.id for one in self.said if one.operation.kind in kinds]

    # What tellers ask their node:

    def received(self, operation: bytes) -> int:
        return self.arrivals.get(operation, 1)

    def in_contact(self) -> int:
        return 3

    def has_words(self, operation: bytes, index: int) -> bool:
        return True


def list_ids(data: Any) -> list[bytes]:
    if isinstance(data, dict | list):
        return [id for one in (data.values() if isinstance(data, dict) else data) for id in list_ids(one)]
    return [data] if isinstance(data, bytes) and len(data) == 32 else []
