"""Encrypt a backup with a passphrase or to a public key, and read it again, a chunk at a time.

The format is age, version 1, with one scrypt recipient or with X25519 recipients (https://c2sp.org/age), so `age
--decrypt` opens a backup without Folkmoot. Python's binding of age needs the whole file in memory to use a passphrase,
so this module puts the format together from the primitives of `cryptography` and PyNaCl.
"""

import hmac
import io
import os
import re
from base64 import b64decode, b64encode
from contextlib import suppress
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, BinaryIO, Final, TypeAlias

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives.ciphers.aead import ChaCha20Poly1305
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF
from cryptography.hazmat.primitives.kdf.scrypt import Scrypt
from nacl.bindings import crypto_scalarmult, crypto_scalarmult_base
from nacl.exceptions import CryptoError

from folkmoot.engine.home.keystore import list_passphrase_forms
from folkmoot.errors import Refused
from folkmoot.runtime.maintenance.age_keys import parse_secret_key

WORK_FACTOR: Final = 18
"""The binary logarithm of scrypt's cost for new files: 256 MB of memory, as `age` chooses."""
_MAX_WORK_FACTOR: Final = 20  # A file must not demand more than 1 GB.
_MAGIC: Final = b"age-encryption.org/"
_SCRYPT_STANZA: Final = (
    rb"-> scrypt (?P<salt>[A-Za-z0-9+/]{22}) (?P<work>[1-9][0-9]?)\n(?P<wrapped>[A-Za-z0-9+/]{43})\n"
)
_X25519_STANZA: Final = rb"-> X25519 ([A-Za-z0-9+/]{43})\n([A-Za-z0-9+/]{43})\n"
_HEADER: Final = re.compile(
    rb"(?P<signed>age-encryption\.org/v1\n(?:%s|(?:%s)+)---) (?P<mac>[A-Za-z0-9+/]{43})\n(?P<nonce>.{16})"
    % (_SCRYPT_STANZA, _X25519_STANZA),
    re.DOTALL,
)
_FOREIGN_HEADER: Final = re.compile(rb".*/v(?!1\n)\d+\n|.*\n-> (?!scrypt |X25519 )\S+ ")
_MAX_HEADER_BYTES: Final = 1024
_CHUNK_BYTES: Final = 1 << 16
_TAG_BYTES: Final = 16
_SEALED_BYTES: Final = _CHUNK_BYTES + _TAG_BYTES


@dataclass(frozen=True, slots=True)
class HostKeys:
    """The X25519 keys with which a host encrypts its backups. Each of the two key pairs opens them.

    recipient: the public key of whoever restores them.
    own: a secret key of the host, which has to compare each backup with the one that it replaces.
    """

    recipient: bytes
    own: bytes = field(repr=False)


Secret: TypeAlias = bytes | HostKeys
"""A passphrase, or a host's keys. For reading, the text of a recipient's secret key can take a passphrase's place."""


def derive_host_keys(node_key: bytes, recipient: bytes) -> HostKeys:
    """Return the keys of the host whose key file has the contents `node_key`.

    Its own key depends on `recipient`, which no backup contains. So an earlier, unencrypted backup does not reveal it.
    """
    return HostKeys(recipient, _expand_key(node_key, recipient, b"folkmoot host backup"))


def is_encrypted(file: Path) -> bool:
    """Return whether a file begins like an encrypted backup. False if it cannot be read."""
    return begins_with(file, _MAGIC)


def needs_secret_key(file: Path) -> bool:
    """Return whether a file begins like a backup that is encrypted to a public key. False if it cannot be read."""
    return begins_with(file, _MAGIC + b"v1\n-> X25519 ")


def begins_with(file: Path, start: bytes) -> bool:
    """Return whether a file begins with `start`. False if it cannot be read."""
    try:
        with file.open("rb") as stream:
            return stream.read(len(start)) == start
    except OSError:
        return False


class EncryptingWriter(io.RawIOBase):
    """A stream that encrypts what is written to it into `out`. The result can only be read after `finish`."""

    def __init__(self, out: BinaryIO, secret: Secret) -> None:
        file_key = os.urandom(16)
        nonce = os.urandom(16)
        signed = b"%sv1\n%s---" % (_MAGIC, _wrap_file_key(file_key, secret))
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

    Creating it checks the secret, and that the file is complete. That and reading raise `Refused`.

    name: the file's name, for messages.
    max_work: the highest work factor to accept.
    """

    def __init__(self, source: BinaryIO, secret: Secret, name: str, max_work: int = _MAX_WORK_FACTOR) -> None:
        self._source = source
        self._name = name
        start = source.read(_MAX_HEADER_BYTES)
        header = _HEADER.match(start)
        if header is None or int(header["work"] or 0) > max_work:
            if header is None and not _FOREIGN_HEADER.match(start):
                raise make_damaged_refusal(self._name)
            raise Refused(
                "backup-foreign",
                f"{name} was encrypted by another program. Decrypt it with 'age --decrypt', and use the result.",
            )
        if header["salt"] is None:
            file_key = _unwrap_with_key(header["signed"], secret, name)
        else:
            file_key = _unwrap_with_passphrase(header, secret, name)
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


def _wrap_file_key(file_key: bytes, secret: Secret) -> bytes:
    """Return the lines of the header from which each recipient gets the file's key."""
    if isinstance(secret, HostKeys):
        return _wrap_for_key(file_key, secret.recipient) + _wrap_for_key(file_key, crypto_scalarmult_base(secret.own))
    salt = os.urandom(16)
    wrapped = _derive_wrapper(secret, salt, WORK_FACTOR).encrypt(bytes(12), file_key, None)
    return b"-> scrypt %s %d\n%s\n" % (_encode(salt), WORK_FACTOR, _encode(wrapped))


def _wrap_for_key(file_key: bytes, recipient: bytes) -> bytes:
    ephemeral = os.urandom(32)
    share = crypto_scalarmult_base(ephemeral)
    wrapper = _derive_key_wrapper(crypto_scalarmult(ephemeral, recipient), share, recipient)
    return b"-> X25519 %s\n%s\n" % (_encode(share), _encode(wrapper.encrypt(bytes(12), file_key, None)))


def _unwrap_with_key(header: bytes, secret: Secret, name: str) -> bytes:
    key = secret.own if isinstance(secret, HostKeys) else parse_secret_key(secret.decode(errors="replace"))
    if key is None:
        raise Refused(
            "backup-passphrase",
            f"That is no secret key, or it has a typing mistake, so nothing was changed. {name} needs the line that begins with AGE-SECRET-KEY-1.",
        )
    for encoded_share, wrapped in re.findall(_X25519_STANZA, header):
        share = b64decode(encoded_share + b"=")
        with suppress(InvalidTag, CryptoError):  # PyNaCl refuses a share of small order.
            wrapper = _derive_key_wrapper(crypto_scalarmult(key, share), share, crypto_scalarmult_base(key))
            return wrapper.decrypt(bytes(12), b64decode(wrapped + b"="), None)
    raise Refused(
        "backup-passphrase",
        f"That secret key does not open {name}, so nothing was changed. Enter the one whose public key was given to 'moot gate backup'.",
    )


def _unwrap_with_passphrase(header: re.Match[bytes], secret: Secret, name: str) -> bytes:
    for form in list_passphrase_forms(secret) if isinstance(secret, bytes) else ():
        wrapper = _derive_wrapper(form, b64decode(header["salt"] + b"=="), int(header["work"]))
        with suppress(InvalidTag):
            return wrapper.decrypt(bytes(12), b64decode(header["wrapped"] + b"="), None)
    raise Refused(
        "backup-passphrase",
        f"That passphrase does not open {name}, so nothing was changed. Enter the one that was chosen for this backup.",
    )


def _derive_key_wrapper(shared: bytes, share: bytes, recipient: bytes) -> ChaCha20Poly1305:
    return ChaCha20Poly1305(_expand_key(shared, share + recipient, _MAGIC + b"v1/X25519"))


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
