"""Keep operations that build on missing ones in files beside the log, and submit them again later.

They come from a repair of a damaged store, from a backup with more than the data folder has, or from someone who
submitted them too early. No other node may have them. A bundle for each council keeps them in the data folder until the
missing operations have arrived. The node then inserts them by itself, and deletes the file.
"""

import logging
import os
from collections.abc import Iterable, Sequence
from contextlib import suppress
from pathlib import Path
from typing import BinaryIO, Final, NamedTuple

import trio

from folkmoot.engine.councils.council_service import CouncilService
from folkmoot.engine.councils.signature_pool import JOB_SIZE
from folkmoot.engine.councils.submission_result import Rejected, WaitingForDependencies
from folkmoot.engine.councils.waiting_bundles import BUNDLE_PATTERN, is_from_log
from folkmoot.engine.storage.salvage import SalvageReader
from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot.support.isolated_tasks import FaultCounter
from folkmoot.support.system import sync_file
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.bundle import Bundle, BundleHeader, LargeAttachment, pack_content, pack_envelope, pack_header
from folkmoot_protocol.log.operation import Content, Envelope, Operation, select_inline_contents, verify_content

log = logging.getLogger("folkmoot.unplaced")

_CHUNK_SIZE: Final = 1 << 20
_MAX_PAUSE_SECONDS: Final = 3600.0


class OrphanedOperation(NamedTuple):
    """An operation that builds on missing ones.

    envelope: the operation without its attachments.
    row: its row in the store that it comes from.
    """

    envelope: Envelope
    row: int


def write_bundle(folder: Path, council: bytes, orphans: Iterable[OrphanedOperation], store: SalvageReader) -> int:
    """Write operations whose dependencies are missing, with their attachments, to a bundle file in `folder`.

    `move_bundles` later moves the file to the data folder. Returns how many attachments were left out because they did
    not match their signed hash. Raises `Refused` if the file cannot be written.

    orphans: the operations to write.
    store: the database from which their attachments are read.
    """
    ordered = sorted(orphans, key=lambda orphan: (orphan.envelope.operation.depth, orphan.envelope.operation.id))
    try:
        with os.fdopen(os.open(folder / f"{council.hex()}.bundle", os.O_WRONLY | os.O_CREAT, 0o600), "wb") as file:
            damaged = _write_operations(file, council, ordered, store)
            file.flush()
            sync_file(file.fileno())
    except OSError as error:
        raise Refused(
            "unplaced-write",
            f"The intact operations cannot be saved beside the log ({error.strerror}). Free some disk space, and try again. Nothing was changed.",
        ) from error
    return damaged


def _write_operations(
    file: BinaryIO, council: bytes, ordered_orphans: Sequence[OrphanedOperation], store: SalvageReader
) -> int:
    damaged_total = 0
    dep_ids = {dep for orphan in ordered_orphans for dep in orphan.envelope.operation.deps}
    heads = [orphan.envelope.operation.id for orphan in ordered_orphans if orphan.envelope.operation.id not in dep_ids]
    file.write(pack_header(BundleHeader(council, len(ordered_orphans), tuple(heads))))
    for orphan in ordered_orphans:
        operation = orphan.envelope.operation
        parts = orphan.envelope.contents
        attached, damaged = _load_attachments(orphan, store)
        damaged_total += damaged
        inline = select_inline_contents([attached.get(index, part) for index, part in enumerate(parts)])
        file.write(pack_envelope(Envelope(operation, inline)))
        for index, content in sorted(attached.items()):
            if inline[index] is None:
                file.write(pack_content(index, content))
    return damaged_total


def _load_attachments(orphan: OrphanedOperation, store: SalvageReader) -> tuple[dict[int, Content], int]:
    """Load an operation's attachments from `store`, and verify each against its signed hash.

    Returns the intact attachments by index, and the number of damaged ones.
    """
    intact = {}
    damaged = 0
    for index, salt, data in store.list_attachments_of(orphan.row):
        try:
            intact[index] = verify_content(data, salt, orphan.envelope.operation.contents[index])
        except (IndexError, Malformed):
            damaged += 1
    return intact, damaged


def move_bundles(folder: Path, home: Path) -> list[Path]:
    """Move the bundles in `folder` to the data folder `home`, and return their new paths.

    A bundle is a file with operations.
    """
    moved = []
    for file in sorted(folder.glob("*.bundle")):
        moved.append(file.replace(private_files.find_unused_path(home, BUNDLE_PATTERN)))
    return moved


class _Gap(NamedTuple):
    """An operation on which a bundle builds, and which neither it nor the log has."""

    council: bytes
    operation: bytes


class OrphanSubmitter:
    """Retries submitting operations whose dependencies were missing, until all of them are accepted.

    The operations wait in bundle files in the data folder. After a failed attempt, the submitter waits for a change in
    the node's councils, and then pauses.

    pause: the length of the first pause, in seconds. It doubles after each failed attempt, up to an hour.
    """

    def __init__(self, service: CouncilService, home: Path, pause: float, faults: FaultCounter | None = None) -> None:
        self._faults = faults or FaultCounter()
        self._service = service
        self._home = home
        self._pause = pause
        self._unreadable_paths: set[Path] = set()
        self._lock = trio.Lock()
        # File of a repair or restore -> what its last attempt lacked, or None before the first.
        self._gaps: dict[Path, set[_Gap] | None] = dict.fromkeys(filter(is_from_log, sorted(home.glob(BUNDLE_PATTERN))))

    async def watch(self) -> None:
        """Submit the waiting operations in the data folder's bundle files, now and after each change in a council.

        This runs until the node stops, since `moot submit` can add more files at any time.
        """
        while True:
            changed = self._service.changed
            await self.submit_all()
            await changed.wait()
            await trio.sleep(self._pause)

    async def submit_all(self) -> None:
        """Submit bundles (files with operations) repeatedly until all operations in them were accepted.

        Bundles that cannot be read are left out.
        """
        pause = self._pause
        while self._list_files():
            changed = self._service.changed
            async with self._lock:
                # One bundle may depend on another, so all are tried.
                done = [await self._try_submit(file) for file in self._list_files()]
            if done and not any(done):
                await changed.wait()
                await trio.sleep(pause)
                pause = min(2 * pause, _MAX_PAUSE_SECONDS)

    def _list_files(self) -> list[Path]:
        return sorted(set(self._home.glob(BUNDLE_PATTERN)) - self._unreadable_paths)

    async def submit_unblocked(self) -> None:
        """Submit the bundles of repairs and restores as far as their dependencies have arrived.

        This does not wait for missing operations.
        """
        while self.find_unblocked() is not None:
            async with self._lock:
                if (file := self.find_unblocked()) is not None:
                    await self._try_submit(file)

    def find_unblocked(self) -> Path | None:
        """Return a bundle of a repair or restore that is untried, or of whose gaps one has closed since."""
        return next(
            (file for file, gaps in self._gaps.items() if gaps is None or any(map(self._is_closed, gaps))), None
        )

    def _is_closed(self, gap: _Gap) -> bool:
        return gap.operation in self._service.councils.get(gap.council, ())

    async def _try_submit(self, file: Path) -> bool:
        done = True
        gaps: set[_Gap] = set()
        with self._faults.isolate("files", str(file)) as attempt:
            done = await self._submit_and_delete(file, gaps)
        if attempt.fault is not None:
            self._unreadable_paths.add(file)
        if is_from_log(file):
            self._gaps[file] = set() if done else gaps
        return done

    async def _submit_and_delete(self, file: Path, gaps: set[_Gap]) -> bool:
        try:
            if not await self._submit_bundle(file, gaps):
                return False
        except (Malformed, OSError) as error:
            log.warning("The saved operations in %s cannot be read: %s", file, error)
            self._unreadable_paths.add(file)
            return True
        with suppress(FileNotFoundError):
            await trio.Path(file).unlink()
        log.info("The operations in %s are in the log again.", file)
        return True

    async def _submit_bundle(self, file: Path, gaps: set[_Gap]) -> bool:
        """Submit the operations in a bundle, add its gaps to `gaps`, and return whether all were accepted."""
        bundle = Bundle()
        ids: set[bytes] = set()
        done = True
        batch: list[bytes] = []
        attachments: list[LargeAttachment] = []
        with file.open("rb") as stream:
            while chunk := stream.read(_CHUNK_SIZE):
                for item in bundle.feed(chunk):
                    if isinstance(item, LargeAttachment):
                        attachments.append(item)
                    elif isinstance(item, Envelope):
                        operation = item.operation
                        if not (ids or self._can_begin(operation)):
                            gaps.add(_Gap(operation.council, operation.council))
                            return False
                        ids.add(operation.id)
                        needed = (_Gap(operation.council, dep) for dep in operation.deps if dep not in ids)
                        gaps.update(gap for gap in needed if not self._is_closed(gap))
                        if attachments or len(batch) == JOB_SIZE:
                            done &= await self._submit_batch(file, bundle, batch, attachments)
                            batch = []
                            attachments = []
                        batch.append(item.encode())
        bundle.finish()
        return await self._submit_batch(file, bundle, batch, attachments) and done

    def _can_begin(self, operation: Operation) -> bool:
        """Return whether a bundle can be submitted, given its first operation.

        That is the case if its council is on this node, or if the operation founds the council.
        """
        return not operation.council or operation.council in self._service.councils

    async def _submit_batch(
        self, file: Path, bundle: Bundle, batch: Sequence[bytes], attachments: Sequence[LargeAttachment]
    ) -> bool:
        assert bundle.head is not None
        council = bundle.head.council
        done = True
        outcomes = await self._service.submit(batch)
        if is_from_log(file) and any(isinstance(outcome, Rejected) for outcome in outcomes):
            # A log can hold what only peers may send, such as a text beyond a quota, and all the rest builds on it.
            outcomes = await self._service.submit(batch, self._service.node)
        for outcome in outcomes:
            if isinstance(outcome, Rejected):
                log.warning("An operation that was saved beside the log was refused: %s", outcome.refusal)
            done &= not isinstance(outcome, Rejected | WaitingForDependencies)
        for attachment in attachments:
            if self._service.find_attachment(council, attachment.operation, attachment.index) is None:
                refusal = await self._service.add_attachment(
                    council, attachment.operation, attachment.index, attachment.content
                )
                done &= refusal is None or refusal.rule == "erased"
        return done
