"""Tests of operations that are decoded together, and of operations that are read from disk."""

from base64 import b64encode
from typing import Any

import pytest
from msgspec.structs import replace

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.batch_decoding import decode_envelopes, restore_operations
from folkmoot_protocol.log.operation import MAX_HEADER, MAX_INLINE, MAX_PARTS, Content, Draft, Envelope, decode_envelope
from tests.support.harness.table_tests import for_each_row

SEED = bytes(range(32))
ID = b"i" * 32


def encode_operation(kind: str = "poll.answer", *contents: Content, **body: Any) -> bytes:
    """Return an encoded operation. contents: its attachments. body: its other fields."""
    draft = Draft(ID, derive_public_key(SEED), 300, (ID,), 1_790_000_000_000, kind, body, contents)
    return draft.signed(SEED).encode()


def encode_with_field(index: int, value: object) -> bytes:
    """Return an encoded operation whose header field at `index` is replaced by `value`."""
    header, signature, contents = decode(encode_operation(), 1000)
    fields = decode(header, 1000)
    fields[index] = value
    return encode([encode(fields), signature, contents])


def encode_without_contents(*contents: Content) -> bytes:
    """Return an encoded operation without the attachments to which its header refers."""
    header, signature, _ = decode(encode_operation("album.show", *contents), 1000)
    return encode([header, signature, [None] * len(contents)])


def encode_with_raw_field(index: int, raw: str) -> bytes:
    """Return an encoded operation whose header field at `index` is this piece of CBOR, in hexadecimal."""
    header, signature, contents = decode(encode_with_field(index, "placeholder"), 1000)
    return encode([header.replace(encode("placeholder"), bytes.fromhex(raw)), signature, contents])


TEXTS = (Content(bytes(16), b"Yes."), Content(bytes(16), b"So."))


def encode_with_contents(contents: list[Content], references: list[list[object]]) -> bytes:
    """Return an encoded operation that comes with these contents, and whose header has these references."""
    header, signature, _ = decode(encode_with_field(8, references), 1000)
    return encode([header, signature, [[content.salt, content.data] for content in contents]])


TEXT_HASH = TEXTS[0].reference().hash
LARGE_PART = Content(b"", bytes(MAX_PARTS // 2 + 1))

USUAL = [
    encode_operation(),
    encode_operation(n=1),
    encode_operation("comment.write", Content(bytes(16), b"So."), text=0),
    *(encode_operation("album.show", Content(bytes(16), bytes(size))) for size in (23, 24, 255, 256, MAX_INLINE)),
    encode_operation("album.show", *(Content(bytes(16), bytes(size)) for size in (23, 24, 255, 256))),
    *(encode_with_field(3, depth) for depth in (23, 24, 255, 256)),
]


def test_an_empty_batch_gives_empty_lists() -> None:
    assert decode_envelopes([]) == []
    assert restore_operations([]) == []


def test_common_envelopes_are_decoded_in_one_batch(monkeypatch: pytest.MonkeyPatch) -> None:
    expected = list(map(decode_envelope, USUAL))
    monkeypatch.setattr("folkmoot_protocol.log.batch_decoding.decode_envelope", None)
    assert decode_envelopes(USUAL) == expected


GOOD = {
    "a founding operation": Draft(b"", derive_public_key(SEED), 0, (), 5, "council.found", {}).signed(SEED).encode(),
    "a time in 1970": encode_with_field(5, 5),
    "a great depth": encode_with_field(3, 1 << 20),
    "a long kind": encode_with_field(6, "k" * 64),
    "many deps": encode_with_field(4, [bytes([n]) * 32 for n in range(40)]),
    "a body with a long name": encode_with_field(7, {"n" * 30: 1}),
    "a body nested deeply": encode_with_field(7, {"a": [[[[[[[[[[[[[1]]]]]]]]]]]]]}),
    "a number below 0": encode_with_field(7, {"a": -1}),
    "a text that stayed behind": encode_without_contents(Content(bytes(16), b"So.")),
    "a part and a text": encode_operation("album.show", Content(b"", b"1, 2"), Content(bytes(16), b"So.")),
    "many contents": encode_operation("album.show", *[Content(bytes(16), bytes(n)) for n in range(30)]),
}


@for_each_row("name", GOOD)
def test_uncommon_envelopes_are_decoded_too(name: str) -> None:
    many = [USUAL[0], GOOD[name], USUAL[1]]
    assert decode_envelopes(many) == list(map(decode_envelope, many))


BAD = {
    "nothing": b"",
    "17 levels": encode_with_raw_field(7, "a16161" + "81" * 15 + "00"),
    "17 levels, of which the last is empty": encode_with_raw_field(7, "a16161" + "81" * 14 + "80"),
    "a number": b"\x01",
    "a list of two": encode([b"", b""]),
    "a text for a header": encode(["header", bytes(64), []]),
    "a short signature": encode([decode(encode_operation(), 1000)[0], bytes(63), []]),
    "something behind": encode_operation() + b"\x00",
    "a header that is a number": encode([b"\x01", bytes(64), []]),
    "another version": encode_with_field(0, 2),
    "a version that is true": encode_with_field(0, True),
    "a header that is too long": encode_with_field(7, {"a": bytes(MAX_HEADER)}),
    "a short council": encode_with_field(1, ID[1:]),
    "an author that is a text": encode_with_field(2, "a" * 32),
    "no depth": encode_with_field(3, 0),
    "a depth of 23 in two bytes": encode_with_raw_field(3, "1817"),
    "a depth of 255 in three bytes": encode_with_raw_field(3, "1900ff"),
    "a time of 5 in nine bytes": encode_with_raw_field(5, "1b0000000000000005"),
    "no deps": encode_with_field(4, []),
    "no list of deps": encode_with_field(4, {}),
    "the same dep twice": encode_with_field(4, [ID, ID]),
    "a council in Base64": encode_with_field(1, b64encode(ID).decode()),
    "parts that are too large together": encode_with_field(8, [[1, ID, 100_000], [1, ID, 100_000]]),
    "a kind in capitals": encode_with_field(6, "POLL"),
    "a body that is a list": encode_with_field(7, []),
    "contents that do not come": encode_with_field(8, [[0, ID, 5]]),
    "a part that stayed behind": encode_without_contents(Content(b"", b"1, 2")),
    "another text than was signed": encode_operation("album.show", Content(bytes(16), b"So.")).replace(b"So.", b"No."),
    "another second text": encode_operation("album.show", *TEXTS).replace(b"So.", b"No."),
    "a text of another size than was signed": encode_with_contents([TEXTS[0]], [[0, TEXT_HASH, 5]]),
    "a part with a salt": encode_with_contents([TEXTS[0]], [[1, TEXT_HASH, 4]]),
    "a text that is too long to send": encode_operation("album.show", Content(bytes(16), bytes(MAX_INLINE + 1))),
    "texts that are too long together": encode_operation("album.show", Content(bytes(16), bytes(MAX_INLINE)), *TEXTS),
    "a salt that is too short": encode_operation("album.show", Content(bytes(15), b"So.")),
    "a short salt whose length is padded": encode_operation("album.show", Content(b"s" * 15, b"So.")).replace(
        encode(b"s" * 15), bytes.fromhex("580f") + b"s" * 15
    ),
    "an envelope whose length is padded": bytes.fromhex("9803") + encode_operation()[1:],
    "parts that arrive, and are too large": encode_with_contents(
        [LARGE_PART] * 2, [[1, LARGE_PART.reference().hash, len(LARGE_PART.data)]] * 2
    ),
    "several texts of another size than was signed": encode_with_contents(
        [TEXTS[0]] * 2, [[0, TEXT_HASH, 3], [0, TEXT_HASH, 5]]
    ),
    "a short council whose length is padded": encode_with_raw_field(1, "59001f" + ID[1:].hex()),
    "a short signature whose length is padded": encode_operation()[:-67] + bytes.fromhex("59003f" + "00" * 63 + "80"),
    "several parts with a salt": encode_with_contents([TEXTS[0]] * 2, [[1, TEXT_HASH, 4]] * 2),
    "no list of contents": encode([*decode(encode_operation(), 1000)[:2], None]),
    "contents of no sort": encode_with_field(8, [[2, ID, 5]]),
}


@for_each_row("name", BAD)
def test_an_error_is_reported_for_the_right_envelope(name: str) -> None:
    first, bad, last = decode_envelopes([USUAL[0], BAD[name], USUAL[1]])
    assert [first, last] == [decode_envelope(USUAL[0]), decode_envelope(USUAL[1])]
    assert isinstance(bad, Malformed)
    with pytest.raises(Malformed) as caught:
        decode_envelope(BAD[name])
    assert (bad.rule, bad.message) == (caught.value.rule, caught.value.message)


def test_operations_are_loaded_from_disk() -> None:
    envelopes = list(map(decode_envelope, USUAL[:3]))
    saved = [(envelope.operation.id, envelope.bare().encode()) for envelope in envelopes]
    operations = [replace(envelope.operation, signature=b"") for envelope in envelopes]
    assert restore_operations(saved) == operations
    assert restore_operations([saved[0], (ID, saved[1][1]), saved[2]]) == [operations[0], None, operations[2]]
    for damaged in (b"\x01", b"\x80", b"\x81\x01"):
        assert restore_operations([saved[0], (ID, damaged), saved[2]]) == [operations[0], None, operations[2]]
    assert restore_operations([saved[0], (ID, b"")]) == [None, None]


def test_batch_decoded_envelope_encodes_to_the_same_bytes() -> None:
    (envelope,) = decode_envelopes(USUAL[:1])
    assert isinstance(envelope, Envelope)
    assert envelope.encode() == USUAL[0]
