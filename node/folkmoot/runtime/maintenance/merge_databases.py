"""Restore what a node's database has lost from an older database of the same node.

Missing operations are stored beside the log (see `folkmoot.engine.councils.orphaned_operations`), and the node checks
them like everything that arrives. Names, addresses and what the teller signed are restored at once. Only a server's
lists are ever overwritten, where the backup's are newer (see `folkmoot.runtime.hosting.saved_lists`).
"""

from contextlib import closing
from pathlib import Path
from typing import Final, NamedTuple

from folkmoot.engine.councils import branch_choice
from folkmoot.engine.councils.orphaned_operations import OrphanedOperation, write_bundle
from folkmoot.engine.councils.program_limits import copy_program_limits
from folkmoot.engine.home.start_record import FILE_FACT
from folkmoot.engine.storage.salvage import SalvageReader
from folkmoot.engine.storage.store import Store
from folkmoot.errors import Refused
from folkmoot.runtime.hosting.saved_lists import SavedLists, find_newer_facts, write_list_files
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import decode_envelope

_NO_LIMIT: Final = 1 << 62
_COPIED_TABLES: Final = ("petnames", "peers", "signed_epochs", "receipts")


class MergeResult(NamedTuple):
    """What the older database contains, and how much of it was missing in the newer one.

    restored_notes: names, addresses, signatures of the teller, and a server's lists.
    """

    councils: int
    operations: int
    restored_operations: int
    restored_notes: int


def merge_databases(older: Path, newer: Path, folder: Path) -> MergeResult:
    """Restore data that is only in the database `older` to the database `newer`.

    Missing operations are written to files in `folder`, one for each council, for the node to check. Missing names,
    addresses and signatures of the teller are added to `newer` at once. Raise `Refused`, and change nothing, if `newer`
    is damaged.
    """
    present_ids = _list_complete_operations(newer)
    with closing(Store(older)) as older_store:  # Opening the store migrates an older schema.
        councils, operations = older_store.count()
    orphans: dict[bytes, list[OrphanedOperation]] = {}
    reader = SalvageReader(older)
    try:
        for row, _, id, raw in reader.list_operations():
            if id in present_ids:
                continue
            try:
                envelope = decode_envelope(raw)
            except Malformed:
                continue  # The operation was already damaged when the copy was made.
            orphans.setdefault(envelope.operation.council or id, []).append(OrphanedOperation(envelope, row))
        for council, missing in orphans.items():
            write_bundle(folder, council, missing, reader)
        restored_notes = reader.copy_tables(newer, _COPIED_TABLES)
    finally:
        reader.close()
    with closing(Store(older)) as older_store, closing(Store(newer)) as newer_store:
        branch_choice.copy_choices(older_store, newer_store)
        copy_program_limits(older_store, newer_store)
        if facts := find_newer_facts(SavedLists(newer_store, newer.parent), SavedLists(older_store, older.parent)):
            # The server is an old copy, so its councils wait until the administrator confirms that no other one runs.
            newer_store.save_facts({**facts, FILE_FACT: b"restored"})
            write_list_files(newer.parent, facts)
            restored_notes += 1
    return MergeResult(councils, operations, sum(map(len, orphans.values())), restored_notes)


def _list_complete_operations(path: Path) -> set[bytes]:
    """Return the ids of the operations in a database that have all their attachments."""
    reader = SalvageReader(path)
    try:
        if reader.damage:
            raise Refused("restore-damaged", f"{path} is damaged. Repair it with 'moot repair', then restore again.")
        ids = {row: id for row, _, id, _ in reader.list_operations()}
    finally:
        reader.close()
    store = Store(path)
    try:
        for number in store.load_council_numbers().values():
            for place in store.list_missing_attachments(number, _NO_LIMIT):
                ids.pop(place.row, None)
    finally:
        store.close()
    return set(ids.values())
