"""Read the exported log in the ZIP file of "Download everything"."""

import zipfile
from collections.abc import Iterator
from pathlib import PurePosixPath
from typing import IO, Final

from folkmoot.engine.serialization.log_export import LOG_NAME
from folkmoot.errors import Refused
from folkmoot.support.zip_errors import ZIP_ERRORS

_CHUNK_BYTES: Final = 1 << 16
_ENCRYPTED_FLAG: Final = 1


def read_archived_log(stream: IO[bytes], rule: str, label: str) -> Iterator[bytes]:
    """Yield the log in pieces. Raise `Refused` if the ZIP file lacks it, has a password, or is damaged.

    rule, label: the rule of that refusal, and what its message calls the file.
    """
    try:
        with zipfile.ZipFile(stream) as archive, archive.open(_find_log(archive, rule, label)) as log:
            while chunk := log.read(_CHUNK_BYTES):
                yield chunk
    except ZIP_ERRORS as error:
        raise Refused(rule, f"{label} is damaged or incomplete. Copy the file again.") from error


def _find_log(archive: zipfile.ZipFile, rule: str, label: str) -> zipfile.ZipInfo:
    # People unpack the download and pack its folder again.
    entry = next((one for one in archive.infolist() if PurePosixPath(one.filename).name == LOG_NAME), None)
    if entry is None:
        raise Refused(rule, f"{label} has no {LOG_NAME}. Name the ZIP file that a council's pages offer as a download.")
    if entry.flag_bits & _ENCRYPTED_FLAG:
        raise Refused(rule, f"{label} has a password. Unpack it, and name the {LOG_NAME} in it.")
    return entry
