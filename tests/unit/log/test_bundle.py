"""Tests of bundles, files with a part of a council's log: a reader gets exactly what was written."""

from collections.abc import Iterator
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot_protocol.codec import encode
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.bundle import (
    MAX_HEADS,
    Bundle,
    BundleHeader,
    LargeAttachment,
    pack_content,
    pack_envelope,
    pack_header,
)
from folkmoot_protocol.log.operation import Content, Envelope, select_inline_contents
from tests.support.councils.small_councils import Person, World
from tests.support.harness.table_tests import for_each_row

ADA = Person("Ada")


def build_bundle() -> tuple[World, list[bytes]]:
    """Return a council and the items of its bundle, with small and large attachments."""
    world = World()
    admitted = world.admit(Person("Ben"), ADA)
    assert admitted in world.council.head.members
    for text in ("short", "long " * 20_000, ""):
        world.say(ADA, "comment.write", {"on": world.council.id, "text": 0}, (world.council.id,), texts=(text,))
    two = ("much " * 20_000, "more " * 30_000)
    world.say(ADA, "proposal.open", {"title": 0, "text": 1}, texts=two)
    return world, list(pack_items(world))


def pack_items(world: World) -> Iterator[bytes]:
    dag = world.council.dag
    by_id = {envelope.operation.id: envelope for envelope in world.said}
    rows = dag.kept_rows()
    yield pack_header(BundleHeader(world.council.id, len(rows), tuple(world.council.heads())))
    for row in rows:
        envelope = by_id[dag.ids[row]]
        inline = select_inline_contents(envelope.contents)
        yield pack_envelope(Envelope(envelope.operation, inline))
        for index, (content, inlined) in enumerate(zip(envelope.contents, inline, strict=True)):
            if content is not None and inlined is None:
                yield pack_content(index, content)


WORLD, ITEMS = build_bundle()
WHOLE = b"".join(ITEMS)


def read_bundle(data: bytes, size: int = 1 << 20) -> list[BundleHeader | Envelope | LargeAttachment]:
    bundle = Bundle()
    out: list[BundleHeader | Envelope | LargeAttachment] = []
    for at in range(0, len(data), size):
        out += bundle.feed(data[at : at + size])
    bundle.finish()
    return out


def test_a_written_bundle_can_be_read() -> None:
    head, *rest = read_bundle(WHOLE)
    dag = WORLD.council.dag
    assert head == BundleHeader(WORLD.council.id, len(WORLD.said), tuple(sorted(WORLD.council.heads())))
    assert [one.operation.id for one in rest if isinstance(one, Envelope)] == [dag.ids[row] for row in dag.kept_rows()]
    larger = [one for one in rest if isinstance(one, LargeAttachment)]
    assert [(one.index, len(one.content.data)) for one in larger] == [(0, 100_000), (0, 100_000), (1, 150_000)]


@given(st.integers(1, 3000))
def test_bundle_is_read_in_pieces_of_any_size(size: int) -> None:
    """A bundle may arrive in chunks that do not end at item boundaries."""
    small = b"".join(item for item in ITEMS[:4])
    bundle, whole = Bundle(), Bundle()
    found = [one for at in range(0, len(small), size) for one in bundle.feed(small[at : at + size])]
    assert found == list(whole.feed(small))


def test_items_have_length_prefixes_of_every_size() -> None:
    """The test bundle must cover CBOR byte strings with length prefixes of one, two and four bytes."""
    heads = {item[0] for item in ITEMS}
    assert {0x58, 0x59, 0x5A} <= heads


@pytest.mark.parametrize("size", [0, 1, 2, 40, len(ITEMS[0]), len(WHOLE) // 2, len(WHOLE) - 1])
def test_a_file_that_was_cut_off_is_refused(size: int) -> None:
    with pytest.raises(Malformed) as refused:
        read_bundle(WHOLE[:size])
    assert refused.value.rule == "bundle-cut"


def get_refusal_rule(data: bytes) -> str:
    with pytest.raises(Malformed) as refused:
        read_bundle(data)
    return refused.value.rule


HEAD = {
    "format": "folkmoot bundle",
    "version": 1,
    "council": WORLD.council.id,
    "operations": len(WORLD.said),
    "heads": sorted(WORLD.council.heads()),
}


@for_each_row(
    ("change", "rule"),
    [
        ({"format": "folkmoot log"}, "bundle"),
        ({"version": 2}, "bundle-version"),
        ({"version": True}, "bundle-version"),
        ({"council": b"short"}, "bundle-damaged"),
        ({"council": "text"}, "bundle-damaged"),
        ({"operations": -1}, "bundle-damaged"),
        ({"operations": 1 << 33}, "bundle-damaged"),
        ({"operations": True}, "bundle-damaged"),
        ({"heads": None}, "bundle-damaged"),
        ({"heads": [b"short"]}, "bundle-damaged"),
        ({"heads": [bytes(32), bytes(32)]}, "bundle-damaged"),
        ({"heads": [n.to_bytes(32, "big") for n in range(MAX_HEADS + 1)]}, "bundle-damaged"),
        ({"more": 1}, "bundle-damaged"),
        ({"operations": len(WORLD.said) - 1}, "bundle-damaged"),
        ({"operations": len(WORLD.said) + 1}, "bundle-cut"),
        ({"council": bytes(32)}, "bundle-council"),
    ],
)
def test_altered_header_is_refused(change: dict[str, Any], rule: str) -> None:
    head = encode(encode({**HEAD, **change}))
    assert get_refusal_rule(head + b"".join(ITEMS[1:])) == rule


@for_each_row(
    "data",
    [
        b"hello, this is a letter",
        encode(b"\xa0\xa0"),
        encode(encode([1, 2])),
        b"\x5b" + (1 << 20).to_bytes(8, "big"),
        b"\x58\x05hello",
        b"\x59\x00\x05hello",
        b"\x5a\x00\x00\x00\x05hello",
        encode(bytes(70_000)),
    ],
)
def test_an_invalid_bundle_is_refused(data: bytes) -> None:
    assert get_refusal_rule(data) in ("bundle", "bundle-damaged")


def find_large_item() -> int:
    """Return the index of the first large attachment, which is a separate item of the bundle."""
    return next(index for index, item in enumerate(ITEMS) if len(item) > 90_000)


def drop_last_attachments() -> list[bytes]:
    return ITEMS[:-2]


@for_each_row(
    ("changed", "rule"),
    [
        ([ITEMS[0], ITEMS[2], ITEMS[1], *ITEMS[3:]], "bundle-damaged"),
        ([*ITEMS[:2], ITEMS[1], *ITEMS[2:]], "bundle-damaged"),
        ([ITEMS[0], ITEMS[find_large_item()], *ITEMS[1:]], "bundle-damaged"),
        ([*ITEMS, ITEMS[-1]], "bundle-damaged"),
        ([*ITEMS[:-2], ITEMS[-1], ITEMS[-2]], "bundle-damaged"),
        ([*ITEMS, encode(encode([5, bytes(16), b""]))], "bundle-damaged"),
        ([*ITEMS[:2], encode(encode([0, bytes(16), b""])), *ITEMS[2:]], "bundle-damaged"),
        ([*drop_last_attachments(), encode(encode([0, "salt", b""]))], "bundle-damaged"),
        ([*drop_last_attachments(), encode(encode([0, bytes(16), "text"]))], "bundle-damaged"),
        ([*drop_last_attachments(), encode(encode([0, bytes(16), b"other"]))], "content-hash"),
        ([*drop_last_attachments(), encode(b"\x83")], "cbor"),
        ([*ITEMS, encode(b"\x83" + b"\x58\x20" + bytes(230_000))], "bundle-damaged"),
        ([*ITEMS, b"\x80"], "bundle-damaged"),
        ([*ITEMS, b"\x5a" + ((1 << 24) + 65).to_bytes(4, "big")], "bundle-damaged"),
    ],
)
def test_misplaced_or_malformed_items_are_refused(changed: list[bytes], rule: str) -> None:
    assert get_refusal_rule(b"".join(changed)) == rule


def test_a_flipped_byte_in_an_attachment_is_found() -> None:
    index = find_large_item()
    item = ITEMS[index]
    wrong = item[:-1] + bytes((item[-1] ^ 1,))
    assert get_refusal_rule(b"".join([*ITEMS[:index], wrong, *ITEMS[index + 1 :]])) == "content-hash"


def test_a_part_is_never_stored_separately_from_its_operation() -> None:
    """A part is required content, such as an epoch record, so it is refused as a separate item of a bundle."""
    epoch = next(e for e in WORLD.said if e.operation.kind == "council.epoch")
    index = next(n for n, item in enumerate(ITEMS) if item == pack_envelope(epoch))
    part = epoch.parts()[0]
    assert get_refusal_rule(
        b"".join([*ITEMS[: index + 1], pack_content(0, Content(b"", part)), *ITEMS[index + 1 :]])
    ) == ("bundle-damaged")


def test_header_lists_at_most_max_heads() -> None:
    ids = tuple(n.to_bytes(32, "big") for n in range(MAX_HEADS + 5))
    (head,) = Bundle().feed(pack_header(BundleHeader(bytes(32), 0, ids)))
    assert isinstance(head, BundleHeader)
    assert head.heads == ids[:MAX_HEADS]
