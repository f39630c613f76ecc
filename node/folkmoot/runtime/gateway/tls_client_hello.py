"""Parse a browser's first message, the TLS ClientHello (RFC 8446, 4.1.2).

It contains the name that the browser connects to, and the protocols that it offers. This part is not encrypted, and it
is all that a gateway reads.
"""

from dataclasses import dataclass
from typing import Final

from folkmoot_protocol.errors import Malformed

ACME_PROTOCOL: Final = "acme-tls/1"
"""The TLS protocol name with which an authority checks whether a host name belongs to this hall (RFC 8737)."""
MAX_HELLO_BYTES: Final = 16 * 1024
_RECORD_HEADER_BYTES: Final = 5
"""Length of a TLS record header in bytes: type, version and length."""
_HANDSHAKE: Final = 22
_MESSAGE_HEADER_BYTES: Final = 4
"""Length of a handshake message header in bytes: type and length. The message can span several records."""
_CLIENT_HELLO: Final = 1
_SERVER_NAME_EXTENSION: Final = 0
_ALPN_EXTENSION: Final = 16


@dataclass(frozen=True, slots=True)
class ClientHello:
    """The parts of a TLS ClientHello that a gateway uses.

    name: the host name, in lower case, empty if the browser sent none.
    protocols: in the browser's order of preference.
    """

    name: str
    protocols: tuple[str, ...] = ()


class ClientHelloParser:
    """An incremental parser for the first message of a TLS connection.

    It reads each byte once, no matter how small the pieces are.
    """

    def __init__(self) -> None:
        self.received: Final = bytearray()
        """All bytes that were fed so far."""
        self._parsed = 0
        self._message = bytearray()
        self._wanted = _RECORD_HEADER_BYTES + _MESSAGE_HEADER_BYTES
        """The number of received bytes at which parsing can continue."""

    def feed(self, chunk: bytes | bytearray) -> ClientHello | None:
        """Add received bytes, and return the ClientHello as soon as it is complete, otherwise None.

        Raises `Malformed` if this is not the beginning of a TLS connection.
        """
        self.received.extend(chunk)
        return None if len(self.received) < self._wanted else self._parse_records()

    def _parse_records(self) -> ClientHello | None:
        data = self.received
        missing = 0
        while len(data) >= self._parsed + _RECORD_HEADER_BYTES:
            start = self._parsed + _RECORD_HEADER_BYTES
            size = int.from_bytes(data[start - 2 : start])
            if data[self._parsed] != _HANDSHAKE or data[self._parsed + 1] != 3 or not 0 < size <= MAX_HELLO_BYTES:
                raise _build_not_tls_error()
            if len(data) < start + size:
                missing = size
                break
            self._message += data[start : start + size]
            self._parsed = start + size
        message = self._message
        message_size = _MESSAGE_HEADER_BYTES
        if message and message[0] != _CLIENT_HELLO:
            raise _build_not_tls_error()
        if len(message) >= _MESSAGE_HEADER_BYTES:
            message_size += int.from_bytes(message[1:_MESSAGE_HEADER_BYTES])
            if len(message) >= message_size:
                return _parse_hello(bytes(message[_MESSAGE_HEADER_BYTES:message_size]))
        self._wanted = self._parsed + _RECORD_HEADER_BYTES + max(missing, message_size - len(message))
        if self._wanted > MAX_HELLO_BYTES:
            raise Malformed("hello", "the first message of the browser is too long.")
        return None


def _build_not_tls_error() -> Malformed:
    return Malformed("hello", "this is not the beginning of a TLS connection.")


class _Truncated(Exception):
    """Raised when a field of a TLS ClientHello is longer than the bytes that are left to parse."""


class _ByteReader:
    def __init__(self, data: bytes) -> None:
        self._data = data
        self._at = 0

    def __bool__(self) -> bool:
        return self._at < len(self._data)

    def take(self, size: int) -> bytes:
        end = self._at + size
        if end > len(self._data):
            raise _Truncated
        chunk = self._data[self._at : end]
        self._at = end
        return chunk

    def rest(self) -> bytes:
        return self.take(len(self._data) - self._at)

    def number(self, size: int) -> int:
        return int.from_bytes(self.take(size))

    def vector(self, size: int) -> "_ByteReader":
        """Return a reader for the next field, whose length is in a prefix of `size` bytes."""
        return _ByteReader(self.take(self.number(size)))


def _parse_hello(data: bytes) -> ClientHello:
    try:
        return _read_hello(_ByteReader(data))
    except (_Truncated, UnicodeDecodeError):
        raise Malformed("hello", "the first message of the browser cannot be read.") from None


def _read_hello(message: _ByteReader) -> ClientHello:
    message.take(2 + 32)  # Skip the legacy version and the random value.
    for size in (1, 2, 1):  # Skip the session id, cipher suites and compression methods.
        message.vector(size)
    name = ""
    protocols = []
    extensions = message.vector(2) if message else _ByteReader(b"")
    while extensions:
        kind = extensions.number(2)
        body = extensions.vector(2)
        if kind == _SERVER_NAME_EXTENSION:
            names = body.vector(2)
            while names:
                if names.number(1) == 0:
                    name = names.vector(2).rest().decode("ascii").lower()
                else:
                    names.vector(2)
        elif kind == _ALPN_EXTENSION:
            protocol_list = body.vector(2)
            while protocol_list:
                protocols.append(protocol_list.vector(1).rest().decode("latin-1"))
    return ClientHello(name, tuple(protocols))
