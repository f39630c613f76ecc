"""Encrypt a backup with a passphrase, and read it again, a chunk at a time.

The format is age, version 1, with one scrypt recipient (https://c2sp.org/age), so `age --decrypt` opens a backup
without Folkmoot. Python's binding of age needs the whole file in memory to use a passphrase, so this module puts the
format together from the primitives of `cryptography`.
"""

import hmac
import io
import os
import re
from base64 import b64decode, b64encode
from contextlib import suppress
from pathlib import Path
from typing import Any, BinaryIO, Final

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF
from cryptography.hazmat.primitives.kdf.scrypt import Scrypt

from node.engine.home.keystore import list_passphrase_forms
from node.errors import Refused

WORK_FACTOR: Final = 18
"""The binary logarithm of scrypt's cost for new files: 256 MB of memory, as `age` chooses."""
_MAX_WORK_FACTOR: Final = 20  # A file must not demand more than 1 GB.
_MAGIC: Final = b"age-encryption.org/"
_HEADER: Final = re.compile(
    rb"(?P<signed>age-encryption\.org/v1\n-> scrypt (?P<salt>[A-Za-z0-9+/]{22}) (?P<work>[1-9][0-9]?)\n"
    rb"(?P<wrapped>[A-Za-z0-9+/]{43})\n---) (?P<mac>[A-Za-z0-9+/]{43})\n(?P<nonce>.{16})",
    re.DOTALL,
)
_MAX_HEADER_BYTES: Final = 200
_CHUNK_BYTES: Final = 1 << 16
_TAG_BYTES: Final = 16
_SEALED_BYTES: Final = _CHUNK_BYTES + _TAG_BYTES


def is_encrypted(file: Path) -> bool:
    """Return whether a file begins like an encrypted backup. False if it cannot be read."""
    try:
        with file.open("rb") as stream:
            return stream.read(len(_MAGIC)) == _MAGIC
    except OSError:
        return False


class EncryptingWriter(io.RawIOBase):
    """A stream that encrypts what is written to it into `out`. The result can only be read after `finish`."""

    def __init__(self, out: BinaryIO, passphrase: bytes) -> None:
        file_key = os.urandom(16)
        salt = os.urandom(16)
        nonce = os.urandom(16)
        wrapped = _derive_wrapper(passphrase, salt, WORK_FACTOR).encrypt(bytes(12), file_key, None)
        signed = b"%sv1\n-> scrypt %s %d\n%s\n---" % (_MAGIC, _encode(salt), WORK_FACTOR, _encode(wrapped))
        out.write(b"%s %s\n%s" % (signed, _sign_header(file_key, signed), nonce))
        self._out = out
        self._cipher = ChaCha20Poly1305(_expand_key(file_key, nonce, b"payload"))
        self._pending = bytearray()
        self._index = 0

    def write(self, data: Any, /) -> int:
        """Encrypt `data`, a bytes-like object, and return its length."""
        self._pending += memoryview(data)
        while len(self._pending) > _CHUNK_BYTES:  # A full chunk has to wait, since it may be the last one.
            self._write_chunk(is_last=False)
        return memoryview(data).nbytes

    def tell(self) -> int:
        """Return how many bytes were written to this stream."""
        return self._index * _CHUNK_BYTES + len(self._pending)

    def finish(self) -> None:
        """Write the last chunk, which proves that the file is complete."""
        self._write_chunk(is_last=True)

    def _write_chunk(self, *, is_last: bool) -> None:
        self._out.write(self._cipher.encrypt(_make_nonce(self._index, is_last), self._pending[:_CHUNK_BYTES], None))
        del self._pending[:_CHUNK_BYTES]
        self._index += 1


class DecryptingReader(io.RawIOBase):
    """A seekable stream of the contents of the encrypted file `source`. It returns only bytes that it has verified.

    Creating it checks the passphrase, and that the file is complete. That and reading raise `Refused`.

    name: the file's name, for messages.
    max_work: the highest work factor to accept.
    """

    def __init__(self, source: BinaryIO, passphrase: bytes, name: str, max_work: int = _MAX_WORK_FACTOR) -> None:
        self._source = source
        self._name = name
        start = source.read(_MAX_HEADER_BYTES)
        header = _HEADER.match(start)
        if header is None or int(header["work"]) > max_work:
            if header is None and not re.match(rb".*/v(?!1\n)\d+\n|.*\n-> (?!scrypt)\S+ ", start):
                raise make_damaged_refusal(self._name)
            raise Refused(
                "backup-foreign",
                f"{name} was encrypted by another program. Decrypt it with 'age --decrypt', and use the result.",
            )
        for form in list_passphrase_forms(passphrase):
            wrapper = _derive_wrapper(form, b64decode(header["salt"] + b"=="), int(header["work"]))
            with suppress(InvalidTag):
                file_key = wrapper.decrypt(bytes(12), b64decode(header["wrapped"] + b"="), None)
                break
        else:
            raise Refused(
                "backup-passphrase",
                f"That passphrase does not open {name}, so nothing was changed. Enter the one that was chosen for this backup.",
            )
        if not hmac.compare_digest(_sign_header(file_key, header["signed"]), header["mac"]):
            raise make_damaged_refusal(self._name)
        self._cipher = ChaCha20Poly1305(_expand_key(file_key, header["nonce"], b"payload"))
        self._start = header.end()
        self._position = 0
        self._last = max(0, source.seek(0, os.SEEK_END) - self._start - 1) // _SEALED_BYTES
        self._index = self._last
        self._chunk = self._read_chunk(self._last)
        self._size = self._last * _CHUNK_BYTES + len(self._chunk)

    def readable(self) -> bool:
        """Return True."""
        return True

    def seekable(self) -> bool:
        """Return True."""
        return True

    def seek(self, offset: int, whence: int = os.SEEK_SET, /) -> int:
        """Move to a position in the decrypted contents, and return it."""
        self._position = max(0, offset + (0, self._position, self._size)[whence])
        return self._position

    def readinto(self, buffer: Any, /) -> int:
        """Fill `buffer` up to the end of the current chunk, and return the number of bytes."""
        if self._position >= self._size:
            return 0
        index, offset = divmod(self._position, _CHUNK_BYTES)
        if index != self._index:
            self._chunk = self._read_chunk(index)
            self._index = index
        view = memoryview(buffer)
        data = self._chunk[offset : offset + len(view)]
        view[: len(data)] = data
        self._position += len(data)
        return len(data)

    def _read_chunk(self, index: int) -> bytes:
        self._source.seek(self._start + index * _SEALED_BYTES)
        try:
            return self._cipher.decrypt(_make_nonce(index, index == self._last), self._source.read(_SEALED_BYTES), None)
        except InvalidTag:
            raise make_damaged_refusal(self._name) from None


def make_damaged_refusal(file: Path | str) -> Refused:
    """Return the error for a backup that is damaged or cut off, whether it is encrypted or not."""
    return Refused("backup-damaged", f"{file} is damaged or incomplete. Copy it again from where you keep it.")


def _derive_wrapper(passphrase: bytes, salt: bytes, work: int) -> ChaCha20Poly1305:
    """Return the cipher that protects the file's key."""
    try:
        return ChaCha20Poly1305(Scrypt(_MAGIC + b"v1/scrypt" + salt, 32, 1 << work, 8, 1).derive(passphrase))
    except MemoryError as error:
        raise Refused(
            "backup-memory",
            f"An encrypted backup needs {1 << max(0, work - 10)} MB of free memory. Close other programs, and try again.",
        ) from error


def _expand_key(file_key: bytes, salt: bytes, purpose: bytes) -> bytes:
    return HKDF(SHA256(), 32, salt, purpose).derive(file_key)


def _sign_header(file_key: bytes, header: bytes) -> bytes:
    return _encode(hmac.digest(_expand_key(file_key, b"", b"header"), header, "sha256"))


def _make_nonce(index: int, is_last: bool) -> bytes:
    return index.to_bytes(11) + bytes([is_last])


def _encode(data: bytes) -> bytes:
    return b64encode(data).rstrip(b"=")
