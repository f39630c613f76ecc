"""Property tests: operations are decoded exactly as the format requires, whether one at a time or several together."""

from hashlib import sha256
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from msgspec.structs import replace

from folkmoot_protocol.codec import MAX_DEPTH, decode, encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.keys import derive_public_key
from folkmoot_protocol.log.batch_decoding import decode_envelopes, restore_operations
from folkmoot_protocol.log.operation import (
    ATTACHMENT,
    MAX_CONTENTS,
    MAX_DEPS,
    MAX_ENVELOPE,
    MAX_HEADER,
    PART,
    VERSION,
    Content,
    Draft,
    Envelope,
    decode_envelope,
    decode_header,
)
from tests.support.harness.strategies import letters

SEED = bytes(range(32))
IDS = st.integers(0, 1 << 20).map(lambda number: sha256(b"%d" % number).digest())
NUMBERS = st.one_of(*(st.integers(1, 1 << bits) for bits in (4, 8, 16, 31)))
BODIES = st.dictionaries(
    st.text(letters, max_size=12), st.none() | st.booleans() | st.integers(0, 1 << 40) | IDS, max_size=4
)
CONTENTS = st.builds(
    Content, st.sampled_from([b"", b"sixteen of them!"]), st.sampled_from([0, 1, 24, 256, 65536]).map(bytes)
)


@st.composite
def drafts(draw: st.DrawFn) -> Draft:
    """Generate valid operations of all sizes."""
    contents = draw(st.lists(CONTENTS, max_size=3))
    if sum(len(content.data) for content in contents) > 65536:
        contents = contents[:1]
    return Draft(
        draw(IDS),
        derive_public_key(SEED),
        draw(NUMBERS),
        tuple(sorted(draw(st.sets(IDS, min_size=1, max_size=30)))),
        draw(st.integers(0, 1 << 40)),
        draw(st.text("abcdefghijklmnopqrstuvwxyz0123456789.-", min_size=1, max_size=40)),
        draw(BODIES),
        tuple(contents),
    )


def decode_naively(header: bytes) -> dict[str, Any]:
    """Decode the header of an operation in the simplest way, as a comparison; raise `Malformed` if it breaks a rule."""
    fields = decode(header, MAX_HEADER)
    names = ("version", "council", "author", "depth", "deps", "time", "kind", "body", "contents")
    if type(fields) is not list or len(fields) != len(names):
        raise Malformed("header", "fields")
    values = dict(zip(names, fields, strict=True))

    def require(rule: str, holds: bool) -> None:
        if not holds:
            raise Malformed(rule, "no")

    def is_in_range(value: Any, low: int, high: int) -> bool:
        return type(value) is int and low <= value < high

    def is_id(value: Any) -> bool:
        return type(value) is bytes and len(value) == 32

    require("version", is_in_range(values["version"], VERSION, VERSION + 1))
    require(
        "header",
        is_id(values["author"])
        and is_in_range(values["depth"], 0, 1 << 64)
        and is_in_range(values["time"], 0, 1 << 63),
    )
    deps = values["deps"]
    require(
        "deps", type(deps) is list and len(deps) <= MAX_DEPS and all(map(is_id, deps)) and sorted(set(deps)) == deps
    )
    if deps:
        require("council", is_id(values["council"]) and values["depth"] > 0)
    else:
        require("deps", values["council"] == b"" and values["depth"] == 0)
    kind = values["kind"]
    letters = set("abcdefghijklmnopqrstuvwxyz0123456789.-")
    require("kind", type(kind) is str and 1 <= len(kind) <= 64 and letters.issuperset(kind))
    require("body", type(values["body"]) is dict)
    contents = values["contents"]
    require("contents", type(contents) is list and len(contents) <= MAX_CONTENTS)
    for content in contents:
        require(
            "contents", type(content) is list and len(content) == 3 and is_in_range(content[0], ATTACHMENT, PART + 1)
        )
        require("contents", is_id(content[1]) and is_in_range(content[2], 0, 16 * 1024 * 1024 + 1))
    require("parts", sum(content[2] for content in contents if content[0] == PART) <= 128 * 1024)
    return values


@st.composite
def damaged(draw: st.DrawFn, data: bytes) -> bytes:
    """Generate copies of the data with a few bytes changed, removed, inserted or added."""
    out = bytearray(data)
    for _ in range(draw(st.integers(1, 2))):
        at = draw(st.integers(0, len(out) - 1))
        match draw(st.integers(0, 4)):
            case 0:
                out[at] ^= 1 << draw(st.integers(0, 7))
            case 1:
                out[at] = draw(st.sampled_from([0, 0x18, 0x19, 0x58, 0x59, 0x78, 0x7F, 0x80, 0x82, 0xA0, 0xC1, 0xF6]))
            case 2:
                del out[at]
            case 3:
                out.insert(at, draw(st.integers(0, 255)))
            case _:
                out += draw(st.binary(min_size=1, max_size=3))
    return bytes(out)


@given(st.data(), drafts())
def test_header_decoder_matches_the_naive_decoder(data: st.DataObject, draft: Draft) -> None:
    header = draft.header()
    if data.draw(st.booleans()):
        header = data.draw(damaged(header))
    try:
        expected = decode_naively(header)
    except Malformed:
        expected = {}
    try:
        operation = decode_header(header, b"")
    except Malformed:
        assert not expected
        return
    assert expected
    assert operation.id == sha256(header).digest()
    assert operation.header == header
    assert expected == {
        "version": VERSION,
        "council": operation.council,
        "author": operation.author,
        "depth": operation.depth,
        "deps": list(operation.deps),
        "time": operation.time,
        "kind": operation.kind,
        "body": operation.body,
        "contents": [[ref.sort, ref.hash, ref.size] for ref in operation.contents],
    }


@given(st.data(), drafts())
def test_accepted_envelope_is_canonical(data: st.DataObject, draft: Draft) -> None:
    raw = data.draw(damaged(draft.signed(SEED).encode()))
    try:
        envelope = decode_envelope(raw)
    except Malformed:
        return
    # An accepted envelope is canonical to the byte, as a whole and in its header.
    assert envelope.encode() == raw
    header, signature, _ = decode(raw, MAX_ENVELOPE)
    assert (envelope.operation.header, envelope.operation.signature) == (header, signature)
    assert encode(decode(header, MAX_HEADER)) == header


def decode_singly(many: list[bytes]) -> list[Envelope | tuple[str, str]]:
    """Decode each operation with its attachments by itself; return it, or the rule that it breaks and the message."""
    out: list[Envelope | tuple[str, str]] = []
    for data in many:
        try:
            out.append(decode_envelope(data))
        except Malformed as error:
            out.append((error.rule, error.message))
    return out


def decode_batch(many: list[bytes]) -> list[Envelope | tuple[str, str]]:
    """Decode all operations in one call, and return the same as `decode_singly`."""
    return [(item.rule, item.message) if isinstance(item, Malformed) else item for item in decode_envelopes(many)]


@given(st.data(), st.lists(drafts(), max_size=4))
def test_batch_decoding_matches_single_decoding(data: st.DataObject, written: list[Draft]) -> None:
    many = [draft.signed(SEED).encode() for draft in written]
    assert decode_envelopes(many) == list(map(decode_envelope, many))
    ids = [sha256(decode(raw, MAX_ENVELOPE)[0]).digest() for raw in many]
    saved = list(zip(ids, many, strict=True))
    assert restore_operations(saved) == [replace(decode_envelope(raw).operation, signature=b"") for raw in many]
    for place in data.draw(st.sets(st.integers(0, 3))):
        if place < len(many):
            many[place] = data.draw(damaged(many[place]))
    assert decode_batch(many) == decode_singly(many)


@pytest.mark.parametrize("innermost", [[], {}, [0], {"a": 0}], ids=str)
@settings(max_examples=5)
@given(wrappers=st.lists(st.sampled_from([b"\x81", b"\xa1\x61a"]), min_size=MAX_DEPTH, max_size=MAX_DEPTH))
def test_batches_and_single_decoding_agree_at_every_depth(innermost: object, wrappers: list[bytes]) -> None:
    """wrappers: the beginning of a list or a map with one item, for each level."""
    # Batches are only decoded together if all their operations have this usual form.
    usual = Draft(SEED, derive_public_key(SEED), 300, (SEED,), 1 << 40, "garden.layout", {"a": "placeholder"}, ())
    for count in range(len(wrappers) + 1):
        nested = b"".join(wrappers[:count]) + encode(innermost)
        headers = [usual.header(), usual.header().replace(encode("placeholder"), nested)]
        many = [encode([header, bytes(64), []]) for header in headers]
        singly = decode_singly(many)
        levels = count + 3  # with the header, the body and the innermost value
        assert isinstance(singly[1], Envelope) == (levels <= MAX_DEPTH)
        assert decode_batch(many) == singly
        if levels <= MAX_DEPTH:
            saved = [(sha256(header).digest(), raw) for header, raw in zip(headers, many, strict=True)]
            assert restore_operations(saved) == [decode_header(header, b"") for header in headers]


def list_overlong_encodings(data: bytes) -> list[bytes]:
    """Return copies of encoded CBOR, each with one length or number that uses a byte more than necessary."""
    out = []
    for at, byte in enumerate(data):
        if byte & 31 < 24 and byte >> 5 != 7:
            out.append(data[:at] + bytes((byte & 0xE0 | 24, byte & 31)) + data[at + 1 :])
        elif byte & 31 == 24:
            out.append(data[:at] + bytes((byte + 1, 0)) + data[at + 1 :])
    return out


@given(st.data(), st.lists(drafts(), min_size=2, max_size=3))
def test_truncated_operation_is_not_completed_from_the_next_one(data: st.DataObject, written: list[Draft]) -> None:
    """In a batch, the decoder must not complete a truncated operation with the first bytes of the next one."""
    headers = [draft.header() for draft in written]
    index = data.draw(st.integers(0, len(headers) - 2))
    if data.draw(st.booleans()):
        headers[index] = data.draw(st.sampled_from(list_overlong_encodings(headers[index])))
    borrowed = data.draw(st.integers(1, 3))
    headers[index], headers[index + 1] = (headers[index][:-borrowed], headers[index][-borrowed:] + headers[index + 1])
    empty = [[None] * len(draft.contents) for draft in written]
    many = [encode([header, bytes(64), contents]) for header, contents in zip(headers, empty, strict=True)]
    assert decode_batch(many) == decode_singly(many)
    whole = [draft.signed(SEED).encode() for draft in written]
    whole[index], whole[index + 1] = whole[index][:-borrowed], whole[index][-borrowed:] + whole[index + 1]
    assert decode_batch(whole) == decode_singly(whole)
