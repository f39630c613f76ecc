"""Find the operations and attachments that a node's database has lost since an older copy of it.

A node deletes erased attachments, and operations in limbo. Only a council's state tells these from lost ones, so its
log is replayed if anything of it is absent.
"""

from contextlib import suppress
from itertools import chain
from typing import NamedTuple

from folkmoot.engine.councils import branch_choice
from folkmoot.engine.storage.store import AttachmentLocation, Store
from folkmoot_protocol.council.charter import UnknownRules
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import decode_envelope


class LostRecords(NamedTuple):
    """What a database has lost.

    attachments: those of operations that it still has, each with its place and its council's number there.
    """

    operations: set[bytes]
    attachments: list[tuple[AttachmentLocation, int]]


def find_lost_records(older: Store, newer: Store) -> LostRecords:
    """Return what only `older` has, unless the council's log shows that it was deleted on purpose."""
    lost = LostRecords(set(), [])
    numbers = newer.load_council_numbers()
    for council_id, old_number in older.load_council_numbers().items():
        old_ids = older.load_rows(old_number).keys() | dict(older.list_rivals(old_number)).keys()
        number = numbers.get(council_id)
        if number is None:
            lost.operations.update(old_ids)
            continue
        rows = newer.load_rows(number)
        operations = old_ids - rows.keys() - dict(newer.list_rivals(number)).keys()
        absent = older.list_attachment_ids(old_number) - newer.list_attachment_ids(number)
        attachments = [(id, index) for id, index in absent if id in rows]
        if (operations or attachments) and (council := _replay_logs(council_id, older, newer)) is not None:
            operations -= {council.dag.ids[row] for row in council.dag.limbo}
            attachments = [(id, index) for id, index in attachments if index not in council.erased(id)]
        lost.operations.update(operations)
        lost.attachments.extend((AttachmentLocation(rows[id], index), number) for id, index in attachments)
    return lost


def _replay_logs(council_id: bytes, older: Store, newer: Store) -> Council | None:
    """Return a council's state after the operations of both databases, or None if it cannot be founded."""
    council: Council | None = None
    choices = branch_choice.load_choices(newer, council_id)
    for store in (older, newer):
        number = store.load_council_numbers()[council_id]
        for saved in chain.from_iterable(store.load_operation_chunks()):
            if saved.council != number:
                continue
            with suppress(Malformed, UnknownRules):  # An unreadable operation explains no deletion.
                if council is None and saved.id == council_id:
                    founded = Council.found(decode_envelope(saved.raw), verified=True, choices=choices)
                    council = founded if isinstance(founded, Council) else None
                elif council is not None and saved.id not in council.dag.rows:
                    council.insert(decode_envelope(saved.raw), verified=True)
    return council
