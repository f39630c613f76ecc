"""Tests: the gateway finds the host name in a TLS ClientHello however it is split, and limits its size."""

import contextlib
import ssl
from functools import cache

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.runtime.gateway.tls_client_hello import ACME_PROTOCOL, MAX_HELLO_BYTES, ClientHello, ClientHelloParser
from folkmoot_protocol.errors import Malformed
from tests.support.harness.step_counter import count_instructions


@cache
def client_hello(name: str | None, *protocols: str) -> bytes:
    """Return the ClientHello that OpenSSL sends for the host `name` and these ALPN `protocols`."""
    context = ssl.create_default_context()
    context.check_hostname = False
    context.set_alpn_protocols(protocols or ["h2", "http/1.1"])
    into, out = ssl.MemoryBIO(), ssl.MemoryBIO()
    with pytest.raises(ssl.SSLWantReadError):
        context.wrap_bio(into, out, server_hostname=name).do_handshake()
    return out.read()


def split_into_records(data: bytes, size: int) -> bytes:
    """Split a ClientHello into TLS records of this size, as some browsers do."""
    head, message = data[:3], data[5:]
    pieces = [message[at : at + size] for at in range(0, len(message), size)]
    return b"".join(head + len(piece).to_bytes(2, "big") + piece for piece in pieces)


def parse_hello(data: bytes, size: int = 1 << 20) -> ClientHello | None:
    """Feed `data` to a parser in pieces of this size, and return the ClientHello, or None if it is incomplete."""
    parser, hello = ClientHelloParser(), None
    for at in range(0, len(data), size):
        assert hello is None, "it was understood before it was over"
        hello = parser.feed(data[at : at + size])
    return hello


def test_name_is_read_however_the_message_is_split() -> None:
    first = client_hello("Mill.Gate.test")
    assert parse_hello(first) == ClientHello("mill.gate.test", ("h2", "http/1.1"))
    assert parse_hello(client_hello("mill.gate.test", ACME_PROTOCOL)) == ClientHello("mill.gate.test", (ACME_PROTOCOL,))
    assert parse_hello(client_hello(None)) == ClientHello("", ("h2", "http/1.1"))
    for records in (1, 7, 200, len(first)):
        for pieces in (1, 6, 100, len(first) // 2 + 1):  # with post-quantum keys it arrives in two halves
            assert parse_hello(split_into_records(first, records), pieces) == parse_hello(first)
    assert [parse_hello(first[:end]) for end in range(len(first))] == [None] * len(first)


@given(st.binary(max_size=200), st.integers(0, 400))
def test_an_invalid_client_hello_is_malformed(noise: bytes, at: int) -> None:
    first = client_hello("mill.gate.test")
    for data in (noise, first[:at] + noise + first[at + len(noise) :]):
        with contextlib.suppress(Malformed):
            ClientHelloParser().feed(data)


def test_an_endless_client_hello_is_refused() -> None:
    for size in (MAX_HELLO_BYTES, 0xFFFFFF):
        with pytest.raises(Malformed):
            ClientHelloParser().feed(b"\x16\x03\x01\x00\x04\x01" + size.to_bytes(3, "big"))


def test_small_pieces_cost_no_more_than_large_ones() -> None:
    """A ClientHello of 16 KB in one-byte records, each arriving separately, must not keep the gateway busy."""
    message = b"\x01" + (2_700).to_bytes(3, "big") + bytes(2_690)
    records = split_into_records(b"\x16\x03\x01\x00\x00" + message, 1)
    with count_instructions() as at_once:
        assert parse_hello(records) is None
    with count_instructions() as piece_by_piece:
        assert parse_hello(records, 6) is None
    assert piece_by_piece.steps < 2 * at_once.steps
