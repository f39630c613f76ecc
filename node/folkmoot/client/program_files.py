"""The files with which a program continues after it was stopped: its cursor, and the operations that it writes once.

The client for JavaScript uses the same formats.
"""

import os
from collections.abc import Callable, Sequence
from hashlib import sha256
from pathlib import Path

import msgspec

from folkmoot.errors import Refused
from folkmoot.support import private_files
from folkmoot.support.user_paths import expand_path
from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import Content, Envelope, decode_envelope, select_inline_contents


class CursorFile:
    """A file with the cursor up to which a program has handled everything.

    path: None if the program keeps no such file.
    """

    def __init__(self, path: str | os.PathLike[str] | None) -> None:
        self._path = None if path is None else expand_path(path).absolute()
        self._saved = ""

    def load(self, default: str) -> str:
        """Return the saved cursor, or `default` if there is none."""
        data = None if self._path is None else _read(self._path)
        self._saved = "" if data is None else data.decode("utf-8-sig", "replace").strip()
        return self._saved or default

    def save(self, cursor: str | None) -> None:
        """Save a cursor. It is on disk when this returns."""
        if self._path is not None and cursor is not None and cursor != self._saved:
            _write(private_files.write, self._path, f"{cursor}\n".encode())
            self._saved = cursor


class _Saved(msgspec.Struct):
    """A signed operation in its file.

    later: the attachments that are too large for the envelope, each as its index and the CBOR of `[salt, bytes]`.
    """

    envelope: bytes
    later: list[tuple[int, bytes]]


class OnceFile:
    """The file with the operation that a program signed under a name.

    It is written before the operation is sent. Sending the same bytes again adds nothing to the log, so the program
    need not know whether they arrived.
    """

    def __init__(self, folder: Path, name: str) -> None:
        self._path = folder / sha256(name.encode()).hexdigest()

    def load(self) -> tuple[Envelope, Sequence[Content]] | None:
        """Return the saved operation with all its contents, or None if there is none."""
        data = _read(self._path)
        if data is None:
            return None
        try:
            saved = msgspec.json.decode(data, type=_Saved)
            envelope = decode_envelope(saved.envelope)
            later = {
                index: msgspec.convert(decode(item, len(item)), tuple[bytes, bytes]) for index, item in saved.later
            }
            return envelope, [content or Content(*later[index]) for index, content in enumerate(envelope.contents)]
        except (msgspec.DecodeError, Malformed, KeyError) as error:
            message = f"{self._path} is damaged. If you delete it, the program may write that operation a second time."
            raise Refused("program-file", message) from error

    def create(self, envelope: Envelope, contents: Sequence[Content]) -> None:
        """Save an operation. Raise `FileExistsError` if another process was faster."""
        inline = select_inline_contents(contents)
        later = [
            (index, encode([item.salt, item.data])) for index, item in enumerate(contents) if inline[index] is None
        ]
        saved = _Saved(Envelope(envelope.operation, inline).encode(), later)
        _write(private_files.create, self._path, msgspec.json.encode(saved))

    def delete(self) -> None:
        """Delete the file, so that the name can be used again."""
        self._path.unlink(missing_ok=True)


def run_once(folder: Path, name: str, act: Callable[[], list[str]]) -> list[str]:
    """Return the ids that `act` returned when it first succeeded under this name. They are saved one on each line.

    act: has to sign only what is missing, because it runs again if the program was stopped before it returned.
    """
    path = folder / sha256(name.encode()).hexdigest()
    if (saved := _read(path)) is not None:
        return saved.decode("ascii", "replace").split()
    ids = act()
    _write(private_files.write, path, "".join(f"{id}\n" for id in ids).encode())
    return ids


def _read(path: Path) -> bytes | None:
    try:
        return path.read_bytes()
    except FileNotFoundError:
        return None
    except OSError as error:
        raise Refused("program-file", f"{path} cannot be read ({error.strerror}).") from error


def _write(write: Callable[[Path, bytes], None], path: Path, data: bytes) -> None:
    try:
        write(path, data)
    except Refused as error:  # Its advice is about the node's data folder.
        message = f"{path} cannot be written. Check the folder's permissions, and the free space on its disk."
        raise Refused("program-file", message) from error
