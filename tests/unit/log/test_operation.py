from hashlib import sha256
from typing import Any

import cbor2
import pytest

from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Malformed, Misuse
from folkmoot_protocol.keys import derive_public_key, sign
from folkmoot_protocol.log.operation import (
    ATTACHMENT,
    MAX_ATTACHMENT,
    MAX_DEPS,
    MAX_ENVELOPE,
    MAX_INLINE,
    MAX_PARTS,
    PART,
    Content,
    ContentRef,
    Draft,
    Envelope,
    decode_envelope,
    decode_header,
    select_inline_contents,
    verify_content,
    verify_signatures,
)
from tests.support.harness.table_tests import for_each_row

SEED = bytes(range(32))
AUTHOR = derive_public_key(SEED)
COUNCIL = sha256(b"council").digest()
DEP = sha256(b"dep").digest()
SALT = b"sixteen of them!"
LETTER = Content(SALT, b"Dear all")
LIST = Content(b"", b"\x80")


def make_draft(**changes: Any) -> Draft:
    fields: dict[str, Any] = {
        "council": COUNCIL,
        "author": AUTHOR,
        "depth": 3,
        "deps": (DEP,),
        "time": 1_790_000_000_000,
        "kind": "comment.write",
        "body": {"on": DEP, "text": 0},
        "contents": (LETTER, LIST),
    }
    return Draft(**{**fields, **changes})


def header_fields(**changes: Any) -> list[Any]:
    """Return the fields of a valid header. An argument such as `f3=0` replaces the field at that index."""
    refs = [[ATTACHMENT, LETTER.reference().hash, 8], [PART, LIST.reference().hash, 1]]
    fields = [1, COUNCIL, AUTHOR, 3, [DEP], 1_790_000_000_000, "comment.write", {"on": DEP, "text": 0}, refs]
    for place, value in changes.items():
        fields[int(place[1:])] = value
    return fields


def test_an_operation_is_restored_from_its_bytes() -> None:
    envelope = make_draft().signed(SEED)
    operation = envelope.operation
    assert operation.id == sha256(operation.header).digest()
    assert operation.header == encode(header_fields())
    assert (operation.council, operation.author, operation.depth, operation.deps) == (COUNCIL, AUTHOR, 3, (DEP,))
    assert (operation.time, operation.kind) == (1_790_000_000_000, "comment.write")
    assert operation.body == {"on": DEP, "text": 0}
    assert operation.contents == (LETTER.reference(), LIST.reference())
    assert operation.signed()
    again = decode_envelope(envelope.encode())
    assert again == envelope
    assert again.encode() == envelope.encode()
    assert again.parts() == (b"\x80",)


def test_a_founding_operation_has_no_council_no_deps_and_depth_0() -> None:
    operation = make_draft(council=b"", deps=(), depth=0, contents=()).signed(SEED).operation
    assert (operation.council, operation.deps, operation.depth) == (b"", (), 0)


def test_a_draft_sorts_its_deps() -> None:
    deps = tuple(sorted([sha256(bytes([n])).digest() for n in range(5)], reverse=True))
    assert make_draft(deps=deps).signed(SEED).operation.deps == tuple(sorted(deps))


def test_a_signature_covers_the_header() -> None:
    operation = make_draft().signed(SEED).operation
    assert not decode_header(operation.header, sign(SEED, b"another domain\n", operation.header)).signed()
    assert not decode_header(operation.header, bytes(64)).signed()
    assert not decode_header(make_draft(depth=4).header(), operation.signature).signed()


def test_signatures_are_checked_together() -> None:
    good = make_draft().signed(SEED).operation
    bad = decode_header(make_draft(depth=4).header(), good.signature)
    assert verify_signatures([good, bad, good]) == [True, False, True]


def test_signing_with_another_key_raises_misuse() -> None:
    with pytest.raises(Misuse, match="not the author's"):
        make_draft().signed(bytes(32))


@for_each_row(
    "changes",
    [
        {"council": b""},
        {"deps": ()},
        {"depth": 0},
        {"depth": -1},
        {"deps": (DEP, DEP)},
        {"kind": ""},
        {"kind": "Comment"},
        {"author": AUTHOR[:-1]},
        {"body": {"a": 1.5}},
        {"body": {"a": "x" * 20_000}},
        {"contents": (Content(b"", bytes(MAX_PARTS + 1)),)},
    ],
)
def test_invalid_draft_raises_misuse(changes: dict[str, Any]) -> None:
    with pytest.raises(Misuse):
        make_draft(**changes).signed(SEED)


MANY = sorted(sha256(bytes([n])).digest() for n in range(MAX_DEPS + 1))
REF = [ATTACHMENT, bytes(32), 8]


@for_each_row(
    ("fields", "rule"),
    [
        ({"a": 1}, "header"),
        ([], "header"),
        (header_fields()[:8], "header"),
        ([*header_fields(), 1], "header"),
        (header_fields(f0=2), "version"),
        (header_fields(f0=True), "version"),
        (header_fields(f0="1" * 1000), "version"),
        (header_fields(f1=COUNCIL[:-1]), "header"),
        (header_fields(f1=b""), "header"),
        (header_fields(f1="a" * 32), "header"),
        (header_fields(f2=b""), "header"),
        (header_fields(f2=AUTHOR + b"a"), "header"),
        (header_fields(f2=None), "header"),
        (header_fields(f3=-1), "header"),
        (header_fields(f3=True), "header"),
        (header_fields(f3="3"), "header"),
        (header_fields(f3=0), "depth"),
        (header_fields(f4=DEP), "deps"),
        (header_fields(f4=MANY), "deps"),
        (header_fields(f4=[DEP, DEP]), "deps"),
        (header_fields(f4=[MANY[1], MANY[0]]), "deps"),
        (header_fields(f4=[DEP[:-1]]), "deps"),
        (header_fields(f4=["a" * 32]), "deps"),
        (header_fields(f4=[]), "deps"),
        (header_fields(f1=b"", f4=[]), "deps"),
        (header_fields(f1="", f3=0, f4=[]), "deps"),
        (header_fields(f3=0, f4=[]), "deps"),
        (header_fields(f5=-1), "header"),
        (header_fields(f5=1 << 63), "header"),
        (header_fields(f5=None), "header"),
        (header_fields(f6=""), "kind"),
        (header_fields(f6="a" * 65), "kind"),
        (header_fields(f6="Motion.Move"), "kind"),
        (header_fields(f6="motion move"), "kind"),
        (header_fields(f6="möve"), "kind"),
        (header_fields(f6=b"merge"), "kind"),
        (header_fields(f7=None), "body"),
        (header_fields(f7=[]), "body"),
        (header_fields(f7={"a": 1.5}), "type"),
        (header_fields(f7={"a": {1: 2}}), "map-key"),
        (header_fields(f7={"a": -(1 << 64)}), "integer"),
        (header_fields(f8=None), "contents"),
        (header_fields(f8=[REF] * 65), "contents"),
        (header_fields(f8=[{}]), "contents"),
        (header_fields(f8=[REF[:2]]), "contents"),
        (header_fields(f8=[[2, bytes(32), 1]]), "contents"),
        (header_fields(f8=[[True, bytes(32), 1]]), "contents"),
        (header_fields(f8=[[[], bytes(32), 1]]), "contents"),
        (header_fields(f8=[[0, bytes(32), -1]]), "contents"),
        (header_fields(f8=[[0, bytes(32), MAX_ATTACHMENT + 1]]), "contents"),
        (header_fields(f8=[[0, bytes(32), None]]), "contents"),
        (header_fields(f8=[[0, bytes(31), 1]]), "header"),
        (header_fields(f8=[[PART, bytes(32), MAX_PARTS], [PART, bytes(32), 1]]), "parts"),
    ],
)
def test_invalid_headers_are_refused(fields: object, rule: str) -> None:
    data = cbor2.dumps(fields, canonical=True)
    with pytest.raises(Malformed) as caught:
        decode_header(data, bytes(64))
    assert caught.value.rule == rule
    assert len(caught.value.message) < 200


def test_headers_at_the_limits_are_accepted() -> None:
    fields = header_fields(f4=MANY[1:], f5=(1 << 63) - 1, f6="a" * 64, f8=[[0, bytes(32), MAX_ATTACHMENT]] * 64)
    operation = decode_header(encode(fields), bytes(64))
    assert len(operation.deps) == MAX_DEPS
    assert len(operation.contents) == 64


def test_a_header_is_at_most_16_kib() -> None:
    with pytest.raises(Malformed) as caught:
        decode_header(encode(header_fields(f7={"a": bytes(16 * 1024)})), bytes(64))
    assert caught.value.rule == "size"


# --- envelopes --------------------------------------------------------------------------------


def pack_raw_envelope(*contents: object, signature: object = bytes(64), head: object = None) -> bytes:
    return encode([encode(header_fields()) if head is None else head, signature, list(contents)])


@for_each_row(
    ("data", "rule"),
    [
        (encode({}), "envelope"),
        (encode([b"", b""]), "envelope"),
        (pack_raw_envelope(None, [b"", b"\x80"], signature=bytes(63)), "envelope"),
        (pack_raw_envelope(None, [b"", b"\x80"], signature="a" * 64), "envelope"),
        (pack_raw_envelope(None, [b"", b"\x80"], head=header_fields()), "envelope"),
        (encode([encode(header_fields()), bytes(64), {}]), "envelope"),
        (pack_raw_envelope(None), "envelope"),
        (pack_raw_envelope(None, [b"", b"\x80"], None), "envelope"),
        (pack_raw_envelope(None, None), "parts"),
        (pack_raw_envelope("text", [b"", b"\x80"]), "envelope"),
        (pack_raw_envelope([SALT], [b"", b"\x80"]), "envelope"),
        (pack_raw_envelope([SALT, "Dear all"], [b"", b"\x80"]), "envelope"),
        (pack_raw_envelope(["a" * 16, b"Dear all"], [b"", b"\x80"]), "envelope"),
        (pack_raw_envelope([SALT, b"Dear Ada"], [b"", b"\x80"]), "content-hash"),
        (pack_raw_envelope([SALT[:-1], b"!Dear all"], [b"", b"\x80"]), "content-hash"),
        (pack_raw_envelope([b"", SALT + b"Dear all"], [b"", b"\x80"]), "content-hash"),
        (pack_raw_envelope(None, [SALT, b"\x80"]), "content-hash"),
        (pack_raw_envelope(None, [b"", b"\x81\x00"]), "content-hash"),
        (pack_raw_envelope(None, [b"", b"\x80"], head=b"\x80"), "header"),
    ],
)
def test_invalid_envelopes_are_refused(data: bytes, rule: str) -> None:
    with pytest.raises(Malformed) as caught:
        decode_envelope(data)
    assert caught.value.rule == rule


def test_an_attachment_may_be_absent_a_part_may_not() -> None:
    envelope = decode_envelope(pack_raw_envelope(None, [b"", b"\x80"]))
    assert envelope.contents == (None, LIST)
    assert envelope.parts() == (b"\x80",)


def test_operation_without_contents_is_decoded() -> None:
    envelope = decode_envelope(encode([encode(header_fields(f8=[])), bytes(64), []]))
    assert envelope.contents == ()


def test_a_part_cannot_pose_as_an_attachment() -> None:
    """A part that begins with an attachment's salt has the same hash, but a different reference."""
    assert Content(SALT, b"x").reference().sort == ATTACHMENT
    assert Content(b"", SALT + b"x").reference() == ContentRef(PART, Content(SALT, b"x").reference().hash, 17)


def make_attachments(*sizes: int) -> tuple[Content, ...]:
    return tuple(Content(SALT, bytes([n]) * size) for n, size in enumerate(sizes))


def test_inline_attachments_are_limited_to_64_kib() -> None:
    fits = make_draft(contents=make_attachments(MAX_INLINE - 10, 10)).signed(SEED)
    assert decode_envelope(fits.encode()) == fits
    with pytest.raises(Malformed) as caught:
        decode_envelope(make_draft(contents=make_attachments(MAX_INLINE - 10, 11)).signed(SEED).encode())
    assert caught.value.rule == "inline"


def test_the_largest_envelope_fits() -> None:
    """The largest operation has a full header, as many attachments as can be sent inside it, and all other data."""
    deps = tuple(MANY[1:])
    sizes = [MAX_INLINE // 32] * 32
    parts = tuple(Content(b"", bytes([n]) * (MAX_PARTS // 32)) for n in range(32))
    body = {"a": bytes(16 * 1024 - 5120)}
    envelope = make_draft(deps=deps, body=body, contents=(*make_attachments(*sizes), *parts)).signed(SEED)
    assert len(envelope.operation.header) > 15 * 1024
    assert len(envelope.encode()) <= MAX_ENVELOPE
    assert decode_envelope(envelope.encode()) == envelope


def test_split_inline_keeps_parts_and_what_fits() -> None:
    big, small, other = make_attachments(MAX_INLINE, 100, MAX_INLINE - 100)
    assert select_inline_contents((big, small, LIST)) == (big, None, LIST)
    assert select_inline_contents((small, big, LIST, other, None)) == (small, None, LIST, other, None)
    assert select_inline_contents(()) == ()


@pytest.mark.parametrize("content", [LETTER, Content(b"", b"Dear all")])
def test_separately_received_content_must_match_its_hash(content: Content) -> None:
    salt, data, ref = content.salt, content.data, content.reference()
    assert verify_content(data, salt, ref) == content
    for bad_salt, bad_data in ((salt, data + b"!"), (salt + b"x", data), (SALT[::-1], data), (salt, b"dear all")):
        with pytest.raises(Malformed) as caught:
            verify_content(bad_data, bad_salt, ref)
        assert caught.value.rule == "content-hash"


def test_envelopes_are_immutable_and_compare_by_value() -> None:
    envelope = make_draft().signed(SEED)
    assert envelope == Envelope(envelope.operation, envelope.contents)
    with pytest.raises(AttributeError):
        envelope.operation.depth = 9  # type: ignore[misc]  # the field is read-only


def test_too_short_header_is_refused() -> None:
    for header in (b"", b"\x80", bytes(23)):
        with pytest.raises(Malformed):
            decode_envelope(encode([header, bytes(64), []]))


@pytest.mark.parametrize(
    "data",
    [
        b"\x83\x58",
        b"\x83\x58\x17" + bytes(23) + b"\x58\x40" + bytes(64) + b"\x80",
        b"\x83\x59\x00\xff" + bytes(255) + b"\x58\x40" + bytes(64) + b"\x80",
        b"\x83\x58\x20" + bytes(32) + b"\x58\x41" + bytes(65) + b"\x80",
        b"\x83\x58\x20" + bytes(32) + b"\x58\x40" + bytes(60),
        b"\x83\x58\x20" + bytes(32) + b"\x58\x40" + bytes(64) + b"\x80\x00",
        b"\x83\x58\x20" + bytes(32) + b"\x58\x40" + bytes(64),
    ],
)
def test_non_canonical_or_truncated_envelope_is_refused(data: bytes) -> None:
    with pytest.raises(Malformed):
        decode_envelope(data)


@for_each_row("changes", [{"f4": 7}, {"f8": [7]}, {"f8": [[-1, DEP, 1]]}])
def test_deps_and_contents_of_another_type_are_refused(changes: dict[str, Any]) -> None:
    assert decode_header(encode(header_fields()), bytes(64)).deps == (DEP,)
    with pytest.raises(Malformed):
        decode_header(encode(header_fields(**changes)), bytes(64))


def test_a_position_after_the_last_content_finds_nothing() -> None:
    envelope = make_draft(body={"last": 1, "beyond": 2}).signed(SEED)
    assert envelope.find_content("last") == LIST.data
    assert envelope.find_content("beyond") is None


def test_erasing_keeps_the_named_attachments_and_can_be_repeated() -> None:
    envelope = make_draft().signed(SEED)
    assert envelope.bare(0).contents == (LETTER, LIST)
    assert envelope.bare().bare().contents == (None, LIST)
