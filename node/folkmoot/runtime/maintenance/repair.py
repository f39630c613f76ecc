"""Repair a node's database from the raw operations in it.

Everything that can still be read is checked as if strangers had sent it: hashes, signatures, the place in the log,
attachments against what was signed. Valid data goes into a new file, and the old one is kept beside it. What did not
survive comes back from the other members' nodes.
"""

import contextlib
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final, Literal

from folkmoot.engine.councils import branch_choice
from folkmoot.engine.councils import orphaned_operations as unplaced
from folkmoot.engine.councils.join_requests import OPEN_STATES
from folkmoot.engine.councils.orphaned_operations import OrphanedOperation
from folkmoot.engine.home.config import Config
from folkmoot.engine.home.start_record import FILE_FACT, check_database_present, renew_node_keys
from folkmoot.engine.storage.metadata import PendingJoin
from folkmoot.engine.storage.salvage import SalvageReader, copy_lone_log
from folkmoot.engine.storage.store import (
    KEYS_PER_OPERATION,
    AttachmentLocation,
    SavedAttachment,
    SavedOperation,
    Store,
    StoreBatch,
)
from folkmoot.errors import Refused, StoreFailed
from folkmoot.runtime.startup.home_lock import lock_home
from folkmoot.support import private_files
from folkmoot.support.library_check import check_libsodium
from folkmoot.support.system import move_into_place, read_wall_clock
from folkmoot_protocol.council import operation_outcomes
from folkmoot_protocol.council.charter import UnknownRules
from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import ATTACHMENT, Content, ContentRef, Envelope, decode_envelope, verify_content

DAMAGED_FILES: Final = "folkmoot-damaged-*.db"
"""The pattern for the names of damaged files that were kept."""
REPAIR_FACT: Final = "mended"
"""The name under which the database stores when it was last repaired, in ms since 1970.

A backup from before that time may contain what was lost.
"""
_BATCH_SIZE: Final = 500
_MAX_NODES: Final = 16


@dataclass(slots=True)
class RepairedCouncil:
    """What is left of one council after the repair of a database.

    council: None if not even its first operation survived.
    operations: the number of operations in its log.
    lost: the number of operations that could be read but were not valid.
    unplaced: the number of valid operations that build on missing ones. They are kept, and added once those are back.
    fetched: whether other nodes are known that may have the lost council, so that it can be fetched from them.
    """

    id: bytes
    council: Council | None = None
    operations: int = 0
    lost: int = 0
    unplaced: int = 0
    fetched: bool = False

    @property
    def name(self) -> str | None:
        """The council's name, or None if its first operation did not survive."""
        return None if self.council is None else self.council.head.charter.name


@dataclass(slots=True)
class RepairResult:
    """The result of checking a database, and of repairing it if it was damaged.

    damage: descriptions of what was wrong. If it is empty, nothing was changed.
    contents: the number of intact attachments.
    contents_lost: the number of attachments that differed from what was signed.
    contents_missing: the number of attachments that should be here but are missing.
    kept: where the damaged file is now, if there was one.
    renewed: whether the node has new keys, since its own were lost.
    """

    damage: list[str] = field(default_factory=list)
    councils: dict[bytes, RepairedCouncil] = field(default_factory=dict)
    contents: int = 0
    contents_lost: int = 0
    contents_missing: int = 0
    kept: Path | None = None
    renewed: bool = False


def repair_database(config: Config, *, anew: bool = False) -> RepairResult:
    """Check a node's database, and repair it if anything is wrong. The node must not be running.

    Raise `Refused` if `anew` is necessary but not set, if there never was a database, if a node is using it, if a
    newer version wrote it, if a council has rules that this program does not know, or if there is no disk space for a
    second database.

    anew: whether to start with an empty database if nothing can be read, and to create new keys for a node that lost
        its own.
    """
    check_libsodium()
    database = config.database_path
    if not database.exists() and check_database_present(config) is None:
        raise Refused(
            "repair-nothing", f"There is no database in {config.home}. If you have a backup: moot restore FILE"
        )
    with lock_home(config):
        with private_files.open_temporary_folder(config.home) as folder:
            new_path = folder / database.name
            try:
                result = _DatabaseRepair(database, new_path, anew).mend()
            except StoreFailed as error:
                reason = str(error).removeprefix(f"{new_path}: ")
                raise Refused("repair-write", f"{database} was not repaired, and has not changed: {reason}") from error
            except UnknownRules as rules:
                message = f"The council uses rules that this version of Folkmoot does not know ({rules}). Install the latest version, and try again."
                raise Refused("verify-rules", message) from rules
            if result.damage:
                unplaced.move_bundles(folder, config.home)
                result.kept = set_aside_database(database)
                move_into_place(new_path, database)
                private_files.sync_folder(config.home)
        result.renewed = anew and renew_node_keys(config)
    return result


def find_record_damage(database: Path, *, running: bool = False) -> Literal["changed", "missing"] | None:
    """Return what is wrong with the records of a database, or None if nothing is.

    "changed": an operation or attachment differs from what was signed, or is out of its place. SQLite has no checksums,
    so it reads and copies such data without an error.
    "missing": all are intact, but one builds on an operation that the database lacks.

    running: whether a node may be using the database.
    """
    with contextlib.closing(SalvageReader(database, running=running)) as reader:
        councils = reader.read_council_ids()
        placed = {id for _, id, _ in reader.list_rivals()}
        overdue = set[bytes]()
        for row, number, id, raw in reader.list_operations():
            try:
                operation = _decode_verified(id, raw).operation
                if id in overdue or councils.get(number) != (operation.council or id):
                    return "changed"
                placed.add(id)
                overdue.update(dep for dep in operation.deps if dep not in placed)
                references = operation.contents
                for index, salt, data in reader.list_attachments_of(row):
                    if index < len(references) and references[index].sort == ATTACHMENT:
                        verify_content(data, salt, references[index])
            except Malformed:
                return "changed"
        if reader.damage:
            return "changed"
        return "missing" if overdue else None


def _decode_verified(id: bytes, raw: bytes) -> Envelope:
    """Decode a stored envelope. Raise `Malformed` if it has changed since it was saved under `id`."""
    envelope = decode_envelope(raw)
    if envelope.operation.id != id or not envelope.operation.signed():
        raise Malformed("store", "an operation has a wrong hash or signature.")
    return envelope


def describe_repair(result: RepairResult) -> str:
    """Tell the user whether the database was damaged, whether it could be rebuilt, and where the old file was kept."""
    if not result.damage:
        unchanged = "" if result.renewed else " Nothing was changed."
        return f"Nothing is damaged: every hash, signature and rule holds.{unchanged}"
    kept_note = "" if result.kept is None else f" The damaged file was kept as {result.kept}."
    outcome = (
        "It has been rebuilt from what was intact"
        if result.councils
        else "Nothing in it could be read, so an empty one was created"
    )
    return f"The database was damaged ({result.damage[0].rstrip('.')}). {outcome}.{kept_note}"


def set_aside_database(database: Path) -> Path | None:
    """Rename a damaged database and its write-ahead log, so that another one can take its place.

    Return the database's new path, or None if both files are empty or missing.
    """
    wal = database.with_name(f"{database.name}-wal")
    if not any(path.exists() and path.stat().st_size for path in (database, wal)):
        return None
    database.touch()
    new_path = private_files.find_unused_path(database.parent, DAMAGED_FILES)
    private_files.link(new_path, database)
    for suffix in ("-wal", "-shm"):
        sidecar = database.with_name(database.name + suffix)
        with contextlib.suppress(FileNotFoundError):
            # The old write-ahead log must never be applied to the new database.
            sidecar.replace(new_path.with_name(new_path.name + suffix))
    return new_path


def _estimate_time(home: Path) -> int:
    """Return the current time, in ms since 1970, or the time of the newest file in the data folder if that is later.

    After a power cut the clock may have started in the past.
    """
    return max(read_wall_clock(), *(file.lstat().st_mtime_ns // 1_000_000 for file in home.iterdir()))


class _DatabaseRepair:
    """Copies everything that is still valid from the damaged database file `old` to the new file `new`.

    anew: whether to continue if nothing in the old one can be read.
    """

    def __init__(self, old: Path, new: Path, anew: bool) -> None:
        self._result = RepairResult()
        self._old = old
        self._folder = new.parent
        self._anew = anew
        wal_copy = copy_lone_log(old, new.parent)
        if wal_copy is not None:
            self._result.damage.append("the file was missing or empty, but not its log")
        self._reader = SalvageReader(wal_copy or old)
        with contextlib.ExitStack() as cleanup:
            cleanup.callback(self._reader.close)
            Store(new).close()
            self._reader.copy_tables(new)
            self._store = Store(new)
            cleanup.pop_all()
        self._council_numbers: dict[bytes, int] = dict(self._store.load_council_numbers())
        self._council_ids: dict[int, bytes] = {number: council for council, number in self._council_numbers.items()}
        self._references: dict[int, tuple[Council, bytes, tuple[ContentRef, ...]]] = {}
        self._abandoned: set[bytes] = set()
        self._orphans: dict[bytes, list[OrphanedOperation]] = {}
        self._batch = StoreBatch()

    def mend(self) -> RepairResult:
        """Rebuild the database from its intact data, and return what was damaged, saved and lost.

        The new file is on disk and closed afterwards.
        """
        try:
            for row, number, id, raw in self._reader.list_operations():
                self._salvage_operation(SavedOperation(row, number, id, raw))
            self._flush_batch()
            self._salvage_attachments()
            for council, orphans in self._orphans.items():
                self._result.contents_lost += unplaced.write_bundle(self._folder, council, orphans, self._reader)
            self._salvage_rivals()
            self._flush_batch()
            for council in self._store.load_council_numbers():
                self._result.councils.setdefault(council, RepairedCouncil(council))
            self._request_lost_councils()
            self._record_outcome()
            if self._result.damage:
                self._store.prepare_move()
        finally:
            self._store.close()
            self._reader.close()
        return self._result

    def _record_outcome(self) -> None:
        result = self._result
        result.damage += self._reader.damage
        if any(council.lost or council.unplaced for council in result.councils.values()):
            result.damage.append("operations have changed since they were saved")
        if result.contents_lost:
            result.damage.append("attachments differ from what was signed")
        if result.damage and not result.councils and not self._anew:
            raise Refused(
                "repair-lost",
                f"Nothing in {self._old} can be read. Restore a backup with 'moot restore FILE'. Without one, 'moot repair --anew' creates an empty database, and your councils are copied from other members' computers.",
            )
        # Record the repair, because the teller may have signed more than what survived.
        self._store.save_facts({FILE_FACT: b"repaired", REPAIR_FACT: b"%d" % _estimate_time(self._old.parent)})

    def _salvage_operation(self, saved: SavedOperation) -> None:
        try:
            envelope = _decode_verified(saved.id, saved.raw)
        except Malformed:
            council = self._council_ids.get(saved.council)
            if council is None:
                self._reader.damage.append("an operation belongs to an unknown council")
            else:
                self._get_council(council).lost += 1
            return
        operation = envelope.operation
        repaired = self._get_council(operation.council or operation.id)
        if repaired.id not in self._council_numbers:
            self._note_damage("a council was missing from the list of councils")
        number = self._council_numbers.get(repaired.id, saved.council)
        if number != saved.council:
            self._note_damage("operations were saved under another council's number")
            saved = SavedOperation(saved.row, number, saved.id, saved.raw)
        if self._council_ids.setdefault(saved.council, repaired.id) != repaired.id:
            repaired.lost += 1  # The row has another council's number, so it is damaged.
            return
        if repaired.council is None and operation.deps:
            self._keep_orphan(repaired, envelope, saved.row)
            return
        try:
            if repaired.council is None:
                self._store.save_council_number(repaired.id, saved.council)
                choices = branch_choice.load_choices(self._store, repaired.id)
                founded = Council.found(envelope, verified=True, choices=choices)
                is_valid = isinstance(founded, Council)
                repaired.council = founded if isinstance(founded, Council) else None
            else:
                outcome = repaired.council.insert(envelope, verified=True)
                if isinstance(outcome, operation_outcomes.WaitingOperation):
                    if outcome.rules:
                        raise UnknownRules(outcome.rules)
                    if self._abandoned.isdisjoint(outcome.missing):
                        self._keep_orphan(repaired, envelope, saved.row)
                        return
                is_valid = isinstance(outcome, operation_outcomes.InsertedOperation)
                if not is_valid and repaired.council.choices:
                    # Operations of an abandoned branch are moved out of the log when the node starts.
                    self._abandoned.add(operation.id)
                    is_valid = True
        except Malformed:
            is_valid = False
        if not is_valid:
            repaired.lost += 1
            return
        repaired.operations += 1
        self._batch.operations.append(saved)
        if any(reference.sort == ATTACHMENT for reference in operation.contents):
            assert repaired.council is not None
            self._references[saved.row] = (repaired.council, operation.id, operation.contents)
        if len(self._batch.operations) >= _BATCH_SIZE:
            self._flush_batch()

    def _note_damage(self, message: str) -> None:
        if message not in self._result.damage:
            self._result.damage.append(message)

    def _keep_orphan(self, council: RepairedCouncil, envelope: Envelope, row: int) -> None:
        """Keep an intact operation that builds on missing ones, so that it can be added once these are back.

        row: its row in the old database.
        """
        council.unplaced += 1
        self._orphans.setdefault(council.id, []).append(OrphanedOperation(envelope, row))

    def _get_council(self, council: bytes) -> RepairedCouncil:
        return self._result.councils.setdefault(council, RepairedCouncil(council))

    def _flush_batch(self) -> None:
        if self._batch:
            self._store.save(self._batch)
        self._batch = StoreBatch()

    def _salvage_attachments(self) -> None:
        result = self._result
        present_keys = set()
        for key, salt, data in self._reader.list_attachments():
            row, index = divmod(key, KEYS_PER_OPERATION)
            place = AttachmentLocation(row, index)
            known = self._references.get(row)
            if known is None:
                continue  # The attachment's operation was lost.
            council, operation, references = known
            try:
                content = verify_content(data, salt, references[index])
            except (IndexError, Malformed):
                result.contents_lost += 1
                continue
            if index in council.erased(operation):
                continue
            present_keys.add(key)
            result.contents += 1
            self._batch.contents.append(SavedAttachment(place, Content(content.salt, content.data)))
            if len(self._batch.contents) >= _BATCH_SIZE:
                self._flush_batch()
        numbers = self._store.load_council_numbers()
        for row, (council, operation, references) in self._references.items():
            for index, reference in enumerate(references):
                place = AttachmentLocation(row, index)
                if (
                    reference.sort == ATTACHMENT
                    and place.key not in present_keys
                    and index not in council.erased(operation)
                ):
                    self._batch.missing.append((place, numbers[council.id]))
                    self._result.contents_missing += 1
        self._flush_batch()

    def _salvage_rivals(self) -> None:
        for number, id, raw in self._reader.list_rivals():
            try:
                operation = branch_choice.decode_rival(raw).operation
            except Malformed:
                self._result.damage.append("entries of another branch have changed since they were saved")
                continue
            if operation.id == id and operation.signed() and number in self._council_ids:
                self._batch.rivals.append((number, id, raw))

    def _request_lost_councils(self) -> None:
        """Arrange for the councils that were lost completely to be fetched again from other nodes.

        The nodes to ask are those from which a council was fetched before, and those that were connected most recently.
        """
        peers = sorted(self._store.load_peers(), key=lambda peer: -(peer.seen or 0))
        known_nodes = {peer.node: peer.addresses for peer in peers if peer.addresses}
        pending = self._store.load_pending_joins()
        requested = {join.council for join in pending if join.state in OPEN_STATES}
        for repaired in self._result.councils.values():
            if repaired.council is None and repaired.id not in requested:
                source_nodes = {
                    node: addresses for join in pending if join.council == repaired.id for node, addresses in join.nodes
                }
                nodes = tuple((source_nodes | known_nodes).items())[:_MAX_NODES]
                message = (
                    "lost with a damaged database, and copied again as soon as a computer that has it is connected"
                    if nodes
                    else "lost with a damaged database, and no other computer is known: moot node follow COUNCIL --from ADDRESS"
                )
                self._store.save_pending_join(PendingJoin(repaired.id, repaired.id, b"", nodes, "waiting", message))
                repaired.fetched = bool(nodes)
