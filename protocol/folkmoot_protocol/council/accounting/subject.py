"""The accounts as a subject of the fold, and their part of a replay summary."""

from array import array
from collections.abc import Iterator, Sequence
from functools import partial
from operator import attrgetter
from typing import Final

import msgspec

from ...errors import Refusal
from ...ids import Membership
from ...log.dag import Dag
from ..discussion.subject_base import BulkSubject
from ..membership.write_access import Standings
from ..operations.accounts import ACCOUNTING_KINDS, AccountingBody, Entry
from ..operations.base import Body
from .copy_erasures import CopyErasures
from .intake import Intake
from .signed_entry import SignedEntry

__all__ = ["Accounting"]

_get_membership: Final = attrgetter("membership")
_Columns = list[tuple[str, list[int], list[int], msgspec.Raw, list[bytes]]]


class Accounting(BulkSubject):
    """Passes accounting operations between the fold and the `Intake` of the accounts.

    In a replay summary, `entries` and `others` are packed arrays with the rows of the entries and of the other
    accounting operations. `book` has `[kind, rows, times, bodies, attached]` for each kind, in MessagePack, and is only
    decoded when the accounts are first used. Increase `SUMMARY_VERSION` if any of this changes.
    """

    kinds = ACCOUNTING_KINDS
    columns = ("entries", "others", "book")

    def __init__(self, intake: Intake, dag: Dag, standings: Standings, erasures: CopyErasures) -> None:
        self.erasures = erasures
        self._intake = intake
        self._dag = dag
        self._standings = standings

    def judge(
        self, body: AccountingBody, deps: tuple[bytes, ...], author: Membership | None, epoch: int
    ) -> Refusal | None:
        return self._intake.judge(body, deps, author, epoch)

    def add(
        self, operation: bytes, depth: int, time: int, author: Membership, body: AccountingBody, attached: bytes
    ) -> None:
        self._intake.add(SignedEntry(operation, depth, time, author, body, attached))

    def count_operations(self) -> int:
        return self._intake.count

    def finish_batch(self) -> None:
        self._intake.finish_batch()

    def take(self, operation: bytes) -> tuple[int, int, Membership, Body, bytes] | None:
        entry = self._intake.discard(operation)
        return None if entry is None else (entry.depth, entry.time, entry.author, entry.body, entry.attached)

    def summarize(self, operations: Sequence[bytes]) -> Sequence[bytes]:
        own = [(self._dag.rows[entry.id], entry) for entry in self._intake.among(operations)]
        by_kind = []
        for kind, body_class in ACCOUNTING_KINDS.items():
            of_kind = [(row, op) for row, op in own if type(op.body) is body_class]
            if of_kind:
                rows = [row for row, _ in of_kind]
                times = [op.time for _, op in of_kind]
                bodies = [op.body for _, op in of_kind]
                by_kind.append((kind, rows, times, bodies, [op.attached for _, op in of_kind]))
        entry_rows = array("I", [row for row, op in own if isinstance(op.body, Entry)])
        other_rows = array("I", [row for row, op in own if not isinstance(op.body, Entry)])
        columns = msgspec.msgpack.encode(by_kind) if own else b""
        return entry_rows.tobytes(), other_rows.tobytes(), columns

    def restore(self, values: Sequence[bytes]) -> None:
        *rows, book = values
        if book:
            entries, others = (list(map(self._dag.ids.__getitem__, array("I", packed))) for packed in rows)
            self._intake.put_back(entries, others, partial(self._decode, book))

    def _decode(self, book: bytes) -> list[SignedEntry[AccountingBody]]:
        # A share has to come after its bill, or its twins are not recognized.
        return sorted(self._decode_by_kind(book), key=attrgetter("depth"))

    def _decode_by_kind(self, book: bytes) -> Iterator[SignedEntry[AccountingBody]]:
        dag = self._dag
        members = list(map(_get_membership, self._standings.all))
        for kind, rows, times, raw_bodies, attached in msgspec.msgpack.decode(book, type=_Columns):
            bodies: list[AccountingBody] = msgspec.msgpack.decode(
                raw_bodies, type=list.__class_getitem__(ACCOUNTING_KINDS[kind])
            )
            yield from map(
                SignedEntry,
                map(dag.ids.__getitem__, rows),
                map(dag.depth.__getitem__, rows),
                times,
                map(members.__getitem__, map(dag.standing.__getitem__, rows)),
                bodies,
                attached,
            )
