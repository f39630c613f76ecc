"""Restore a council from its exported log: a `council.log`, or the ZIP file of "Download everything" that contains it.

A log has no secret keys, so the node keeps its own. It gets the council's records, but does not become its teller.
"""

from pathlib import Path
from typing import IO, Final, NamedTuple

from folkmoot.engine.councils.orphaned_operations import move_bundles
from folkmoot.engine.home.config import Config
from folkmoot.engine.serialization.log_archive import read_archived_log
from folkmoot.engine.serialization.log_export import ZIP_MAGIC, ChunkReader, Readable, check_log, is_log, pack_as_bundle
from folkmoot.errors import Refused
from folkmoot.support import private_files

_BEGINNING_BYTES: Final = 256


class RestoredLog(NamedTuple):
    """What an exported log contains.

    made: the time of its last operation, in ms.
    """

    operations: int
    made: int


def is_log_file(file: Path) -> bool:
    """Return whether a file begins like an exported log, or like a ZIP file. False if it cannot be read."""
    try:
        with file.open("rb") as stream:
            beginning = stream.read(_BEGINNING_BYTES)
    except OSError:
        return False
    return beginning.startswith(ZIP_MAGIC) or is_log(beginning)


def restore_log(config: Config, file: Path) -> RestoredLog:
    """Verify an exported log, and store it in the data folder, from where the node adds it when it starts.

    Raise `Refused` or `Malformed`, and store nothing, if the file is incomplete or breaks a rule.
    """
    config.prepare()
    try:
        with file.open("rb") as stream, private_files.open_temporary_folder(config.home) as folder:
            result = check_log(_read_from_start(stream, file))
            if result.unknown_rules:
                message = f"The council uses rules that this version of Folkmoot does not know ({result.unknown_rules}). Install the latest version, and try again."
                raise Refused("verify-rules", message)
            if result.faults:
                message = f"{file} is damaged or lacks older records, so nothing was restored. Use another member's copy. {result.faults[0]}"
                raise Refused("verify", message)
            bundle = b"".join(pack_as_bundle(_read_from_start(stream, file), result))
            private_files.write(Path(folder, "log.bundle"), bundle)
            move_bundles(Path(folder), config.home)
    except OSError as error:
        raise Refused("file", f"{file} cannot be restored ({error.strerror}).") from error
    return RestoredLog(result.operations, result.last_time)


def _read_from_start(stream: IO[bytes], file: Path) -> Readable:
    """Return a reader of the log in an open file, which may be a ZIP file."""
    stream.seek(0)
    is_archive = stream.read(len(ZIP_MAGIC)) == ZIP_MAGIC
    stream.seek(0)
    if is_archive:
        return ChunkReader(read_archived_log(stream, "file", str(file)))
    return stream
