"""Build the vectors of bundles (files with part of a council's log): valid ones, and ones that must be refused."""

from typing import Any

from folkmoot.engine.serialization.bundles import NodeLogHeads, format_slip
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.charter import FIRST_RULES
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.bundle import Bundle, BundleHeader, LargeAttachment, pack_content, pack_envelope, pack_header
from folkmoot_protocol.log.operation import Content, Envelope
from tests.support.councils.small_councils import Person, World, seed, small_charter

__all__ = ["bundles_vector"]


def bundles_vector() -> dict[str, Any]:
    """Return the test vector of bundles (files with a part of a council's log).

    It has a small council's log, and one with an attachment that is not inside its operation.
    """
    ada = Person("Ada")
    world = World(charter=small_charter(rules=[FIRST_RULES]))
    text = Content(seed("salt")[:16], b"Buy a stove.")
    envelope = world.draft(
        ada.device_seed(), "comment.write", {"on": world.council.id, "text": 0}, (world.council.id,), contents=(text,)
    )
    world.insert(envelope)
    items = [pack_header(BundleHeader(world.council.id, 2, tuple(world.council.heads())))]
    for written in world.said:
        # A small attachment may be stored outside its envelope; a large one must be.
        items.append(pack_envelope(Envelope(written.operation, (None,) * len(written.contents))))
    large = [*items, pack_content(0, text)]
    head = {"format": "folkmoot bundle", "version": 1, "council": world.council.id, "operations": 2, "heads": world.council.heads()}  # fmt: skip
    refused = [
        ("another version", [_pack_item({**head, "version": 2}), *items[1:]]),
        ("a field too many", [_pack_item({**head, "more": 1}), *items[1:]]),
        ("a head that is no id", [_pack_item({**head, "heads": [b"x"]}), *items[1:]]),
        ("another council", [_pack_item({**head, "council": bytes(32)}), *items[1:]]),
        ("out of order", [items[0], items[2], items[1]]),
        ("an operation twice", [*items[:2], items[1]]),
        ("cut off", items[:2]),
        ("an operation too many", [_pack_item({**head, "operations": 1}), *items[1:]]),
        ("an attachment of nothing", [items[0], pack_content(0, text)]),
        ("another attachment", [*items, pack_content(0, Content(text.salt, b"Buy two."))]),
        ("an attachment twice", [*items, pack_content(0, text), pack_content(0, text)]),
        ("an index that its operation does not have", [*items, pack_content(1, text)]),
        ("a length that is not in its shortest form", [*items, b"\x58\x01\x80"]),
        ("no byte string", [*items, b"\x80"]),
    ]
    return {
        "what": "Bundles (chapter 12): files and the ids of the operations read from them, the index and hash of each attachment beside "
        "its envelope, a slip, what a node has; and files that must be refused, with this program's name for why.",
        "files": [_describe_bundle(b"".join(items)), _describe_bundle(b"".join(large))],
        "slip": format_slip(b"".join(items)),
        "have": {
            "council": world.council.id.hex(),
            "heads": [id.hex() for id in world.council.heads()],
            "text": NodeLogHeads.from_council(world.council).text(),
        },
        "refused": [
            {"why": why, "data": b"".join(parts).hex(), "rule": _rule(b"".join(parts))} for why, parts in refused
        ],
    }


def _pack_item(value: dict[str, Any]) -> bytes:
    return encode(encode(value))


def _describe_bundle(data: bytes) -> dict[str, Any]:
    bundle = Bundle()
    items = list(bundle.feed(data))
    bundle.finish()
    assert bundle.head is not None
    return {
        "data": data.hex(),
        "council": bundle.head.council.hex(),
        "heads": [id.hex() for id in bundle.head.heads],
        "operations": [item.operation.id.hex() for item in items if isinstance(item, Envelope)],
        "beside": [
            {"operation": item.operation.hex(), "index": item.index, "hash": item.content.reference().hash.hex()}
            for item in items
            if isinstance(item, LargeAttachment)
        ],
    }


def _rule(data: bytes) -> str:
    try:
        bundle = Bundle()
        for _ in bundle.feed(data):
            pass
        bundle.finish()
    except Malformed as error:
        return error.rule
    raise AssertionError("a bundle that must be refused was read")
