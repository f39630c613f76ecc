"""Repair a node's database from the raw operations in it.

Everything that can still be read is checked as if strangers had sent it: hashes, signatures, the place in the log,
attachments against what was signed. Valid data goes into a new file, and the old one is kept beside it. What did not
survive comes back from the other members' nodes.
"""

import contextlib
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

from node import private_files
from node.councils import branch_choice
from node.councils import orphaned_operations as unplaced
from node.councils.join_requests import OPEN_STATES
from node.councils.orphaned_operations import OrphanedOperation
from node.errors import Refused, StoreFailed
from node.home.config import Config
from node.home.start_record import FILE_FACT, check_database_present, renew_node_keys
from node.home_lock import lock_home
from node.storage.metadata import PendingJoin
from node.storage.salvage import SalvageReader, copy_lone_log
from node.storage.store import KEYS_PER_OPERATION, AttachmentPlace, SavedAttachment, SavedOperation, Store, StoreBatch
from node.tellers.clock import read_wall_clock
from protocol.council import operation_outcomes
from protocol.council.charter import UnknownRules
from protocol.council.council import Council
from protocol.errors import Malformed
from protocol.log.operation import ATTACHMENT, Content, ContentRef, Envelope, decode_envelope, verify_content

DAMAGED_FILES: Final = "folkmoot-damaged-*.db"
"""The pattern for the names of damaged files that were kept."""
REPAIR_FACT: Final = "mended"
"""The name under which the database stores when it was last repaired, in ms since 1970.

A backup from before that time may contain what was lost.
"""
_AT_ONCE: Final = 500
_MOST_NODES: Final = 16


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

    Raise `Refused` if `anew` is necessary but not set, if there never was a database, if a node is using it, or if
    there is no disk space for a second one.

    anew: whether to start with an empty database if nothing can be read, and to create new keys for a node that lost
        its own.
    """
    database = config.database_path
    if not database.exists() and check_database_present(config) is None:
        raise Refused(
            "repair-nothing", f"There is no database in {config.home}. If you have a backup: moot restore FILE"
        )
    with lock_home(config):
        with private_files.open_temporary_folder(config.home) as folder:
            new = folder / database.name
            try:
                found = _DatabaseRepair(database, new, anew).mend()
            except StoreFailed as fault:
                why = str(fault).removeprefix(f"{new}: ")
                raise Refused("repair-write", f"{database} was not repaired, and has not changed: {why}") from fault
            if found.damage:
                unplaced.move_bundles(folder, config.home)
                found.kept = set_aside_database(database)
                new.replace(database)
                private_files.sync_folder(config.home)
        found.renewed = anew and renew_node_keys(config)
    return found


def describe_repair(found: RepairResult) -> str:
    """Return a text for the user about the result of a repair."""
    if not found.damage:
        unchanged = "" if found.renewed else " Nothing was changed."
        return f"Nothing is damaged: every hash, signature and rule holds.{unchanged}"
    kept = "" if found.kept is None else f" The damaged file was kept as {found.kept}."
    done = (
        "It has been rebuilt from what was intact"
        if found.councils
        else "Nothing in it could be read, so an empty one was created"
    )
    return f"The database was damaged ({found.damage[0].rstrip('.')}). {done}.{kept}"


def set_aside_database(database: Path) -> Path | None:
    """Rename a damaged database and its write-ahead log, so that another one can take its place.

    Return the database's new path, or None if both files are empty or missing.
    """
    log = database.with_name(f"{database.name}-wal")
    if not any(path.exists() and path.stat().st_size for path in (database, log)):
        return None
    database.touch()
    kept = private_files.find_unused_path(database.parent, DAMAGED_FILES)
    private_files.link(kept, database)
    for ending in ("-wal", "-shm"):
        beside = database.with_name(database.name + ending)
        with contextlib.suppress(FileNotFoundError):
            # The log beside a file must never be applied to the new file.
            beside.replace(kept.with_name(kept.name + ending))
    return kept


def _estimate_time(home: Path) -> int:
    """Return the current time, in ms since 1970, or the time of the newest file in the data folder if that is later.

    After a power cut the clock may have started in the past.
    """
    return max(read_wall_clock(), *(file.lstat().st_mtime_ns // 1_000_000 for file in home.iterdir()))


class _DatabaseRepair:
    """The repair of one database, from the damaged file `old` to the new file `new`.

    anew: whether to continue if nothing in the old one can be read.
    """

    def __init__(self, old: Path, new: Path, anew: bool) -> None:
        self._found = RepairResult()
        self._old = old
        self._folder = new.parent
        self._anew = anew
        log = copy_lone_log(old, new.parent)
        if log is not None:
            self._found.damage.append("the file was missing or empty, but not its log")
        self._wreck = SalvageReader(log or old)
        with contextlib.ExitStack() as failing:
            failing.callback(self._wreck.close)
            Store(new).close()
            self._wreck.copy_tables(new)
            self._store = Store(new)
            failing.pop_all()
        self._names: dict[int, bytes] = {
            number: council for council, number in self._store.load_council_numbers().items()
        }
        self._references: dict[int, tuple[Council, bytes, tuple[ContentRef, ...]]] = {}
        self._left: dict[bytes, list[OrphanedOperation]] = {}
        self._batch = StoreBatch()

    def mend(self) -> RepairResult:
        """Repair everything that can be repaired, and return the result.

        The new file is on disk and closed afterwards.
        """
        try:
            for row, number, id, raw in self._wreck.list_operations():
                self._operation(SavedOperation(row, number, id, raw))
            self._save()
            self._contents()
            for council, left in self._left.items():
                self._found.contents_lost += unplaced.write_bundle(self._folder, council, left, self._wreck)
            self._rivals()
            self._save()
            for council in self._store.load_council_numbers():
                self._found.councils.setdefault(council, RepairedCouncil(council))
            self._request_lost_councils()
            self._note()
        finally:
            self._store.close()
            self._wreck.close()
        return self._found

    def _note(self) -> None:
        found = self._found
        found.damage += self._wreck.damage
        if any(one.lost or one.unplaced for one in found.councils.values()):
            found.damage.append("operations have changed since they were saved")
        if found.contents_lost:
            found.damage.append("attachments differ from what was signed")
        if found.damage and not found.councils and not self._anew:
            raise Refused(
                "repair-lost",
                f"Nothing in {self._old} can be read. Restore a backup with 'moot restore FILE'. Without one, 'moot repair --anew' creates an empty database, and your councils are copied from other members' computers.",
            )
        # Its teller may have signed more than survived.
        self._store.save_facts({FILE_FACT: b"repaired", REPAIR_FACT: b"%d" % _estimate_time(self._old.parent)})

    def _operation(self, saved: SavedOperation) -> None:
        try:
            envelope = decode_envelope(saved.raw)
            operation = envelope.operation
            if operation.id != saved.id or not operation.signed():
                raise Malformed("store", "an operation has a wrong hash or signature.")
        except Malformed:
            council = self._names.get(saved.council)
            if council is None:
                self._wreck.damage.append("an operation belongs to an unknown council")
            else:
                self._mended(council).lost += 1
            return
        mended = self._mended(operation.council or operation.id)
        if self._names.setdefault(saved.council, mended.id) != mended.id:
            mended.lost += 1  # its number is another council's, so the row was damaged
            return
        if mended.council is None and operation.deps:
            self._keep_orphan(mended, envelope, saved.row)
            return
        try:
            if mended.council is None:
                self._store.save_council_number(mended.id, saved.council)
                chosen = branch_choice.load_choices(self._store, mended.id)
                founded = Council.found(envelope, verified=True, choices=chosen)
                fits = isinstance(founded, Council)
                mended.council = founded if isinstance(founded, Council) else None
            else:
                outcome = mended.council.insert(envelope, verified=True)
                # Operations of a branch that was left are put beside the log when the node starts.
                fits = isinstance(outcome, operation_outcomes.InsertedOperation) or bool(mended.council.choices)
                if not fits and isinstance(outcome, operation_outcomes.WaitingOperation):
                    self._keep_orphan(mended, envelope, saved.row)
                    return
        except (Malformed, UnknownRules):
            fits = False
        if not fits:
            mended.lost += 1
            return
        mended.operations += 1
        self._batch.operations.append(saved)
        if any(reference.sort == ATTACHMENT for reference in operation.contents):
            assert mended.council is not None
            self._references[saved.row] = (mended.council, operation.id, operation.contents)
        if len(self._batch.operations) >= _AT_ONCE:
            self._save()

    def _keep_orphan(self, council: RepairedCouncil, envelope: Envelope, row: int) -> None:
        """Keep an intact operation that builds on missing ones, so that it can be added once these are back.

        row: its row in the old database.
        """
        council.unplaced += 1
        self._left.setdefault(council.id, []).append(OrphanedOperation(envelope, row))

    def _mended(self, council: bytes) -> RepairedCouncil:
        return self._found.councils.setdefault(council, RepairedCouncil(council))

    def _save(self) -> None:
        if self._batch:
            self._store.save(self._batch)
        self._batch = StoreBatch()

    def _contents(self) -> None:
        found, here = self._found, set()
        for key, salt, data in self._wreck.list_attachments():
            row, index = divmod(key, KEYS_PER_OPERATION)
            place = AttachmentPlace(row, index)
            known = self._references.get(row)
            if known is None:
                continue  # its operation is gone
            council, operation, references = known
            try:
                content = verify_content(data, salt, references[index])
            except (IndexError, Malformed):
                found.contents_lost += 1
                continue
            if index in council.erased(operation):
                continue
            here.add(key)
            found.contents += 1
            self._batch.contents.append(SavedAttachment(place, Content(content.salt, content.data)))
            if len(self._batch.contents) >= _AT_ONCE:
                self._save()
        numbers = self._store.load_council_numbers()
        for row, (council, operation, references) in self._references.items():
            for index, reference in enumerate(references):
                place = AttachmentPlace(row, index)
                if reference.sort == ATTACHMENT and place.key not in here and index not in council.erased(operation):
                    self._batch.missing.append((place, numbers[council.id]))
                    self._found.contents_missing += 1
        self._save()

    def _rivals(self) -> None:
        for number, id, raw in self._wreck.list_rivals():
            try:
                operation = branch_choice.decode_rival(raw).operation
            except Malformed:
                self._found.damage.append("entries of another branch have changed since they were saved")
                continue
            if operation.id == id and operation.signed() and number in self._names:
                self._batch.rivals.append((number, id, raw))

    def _request_lost_councils(self) -> None:
        """Arrange for the councils that were lost completely to be fetched again from other nodes.

        The nodes to ask are those from which a council was fetched before, and those that were connected most recently.
        """
        peers = sorted(self._store.load_peers(), key=lambda peer: -(peer.seen or 0))
        met = {peer.node: peer.addresses for peer in peers if peer.addresses}
        pending = self._store.load_pending_joins()
        asked = {one.council for one in pending if one.state in OPEN_STATES}
        for mended in self._found.councils.values():
            if mended.council is None and mended.id not in asked:
                named = {node: at for one in pending if one.council == mended.id for node, at in one.nodes}
                nodes = tuple((named | met).items())[:_MOST_NODES]
                words = (
                    "lost with a damaged database, and copied again as soon as a computer that has it is connected"
                    if nodes
                    else "lost with a damaged database, and no other computer is known: moot node follow COUNCIL --from ADDRESS"
                )
                self._store.save_pending_join(PendingJoin(mended.id, mended.id, b"", nodes, "waiting", words))
                mended.fetched = bool(nodes)
