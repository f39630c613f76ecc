"""Build the test vector of envelopes (chapter 3): valid ones, and others that each break one rule."""

from hashlib import sha256
from typing import Any

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.charter import FIRST_RULES
from folkmoot_protocol.log.operation import Content, Draft, Envelope
from tests.support.councils.small_councils import World, attachment, small_charter
from tests.vectors.council_vectors import jsonable

__all__ = ["envelopes_vector"]


def envelopes_vector() -> dict[str, Any]:
    """Return the vector of envelopes: valid ones, and invalid ones with a description of each fault."""
    world = World(charter=small_charter(rules=[FIRST_RULES]))
    world.proposal(world.founder)
    world.say(world.founder, "merge", {})
    sample = world.said[1]
    data = sample.encode()
    header, signature = sample.operation.header, sample.operation.signature
    contents = [[c.salt, c.data] for c in sample.contents if c is not None]
    other = attachment("another text")
    refused = {
        "cut short": data[:-1],
        "a byte too many": data + b"\0",
        "content that is not what was signed": encode([header, signature, [contents[0], [other.salt, other.data]]]),
        "a place too few": encode([header, signature, contents[:1]]),
        "signature too short": encode([header, signature[:-1], contents]),
        "depth 0 with deps": encode([_changed(header, 3, 0), signature, contents]),
        "deps out of order": encode([_changed(header, 4, [b"\2" * 32, b"\1" * 32]), signature, contents]),
        "another version": encode([_changed(header, 0, 2), signature, contents]),
        "a kind in capitals": encode([_changed(header, 6, "Proposal.open"), signature, contents]),
        "no deps beyond depth 0": encode([_changed(header, 4, []), signature, contents]),
        "one dep twice": encode([_changed(header, 4, [b"\1" * 32] * 2), signature, contents]),
        "65 deps": encode([_changed(header, 4, [bytes([i]) * 32 for i in range(65)]), signature, contents]),
        "a header that is not canonical": encode([header[:1] + b"\x18\x01" + header[2:], signature, contents]),
        "a place too many": encode([header, signature, [*contents, None]]),
        "a fourth element": encode([header, signature, contents, None]),
        "a council of 31 bytes": encode([_changed(header, 1, bytes(31)), signature, contents]),
        "an author of 31 bytes": encode([_changed(header, 2, bytes(31)), signature, contents]),
        "a dep of 31 bytes": encode([_changed(header, 4, [bytes(31)]), signature, contents]),
        "a negative depth": encode([_changed(header, 3, -1), signature, contents]),
        "a negative time": encode([_changed(header, 5, -1), signature, contents]),
        "a kind of 65 characters": encode([_changed(header, 6, "a" * 65), signature, contents]),
        "a part with salt": _with_place(header, signature, 1, bytes(16)),
        "an attachment with a salt of 15 bytes": _with_place(header, signature, 0, bytes(15)),
        "a time beyond 2^63 - 1": encode([_changed(header, 5, 1 << 63), signature, contents]),
        "an empty kind": encode([_changed(header, 6, ""), signature, contents]),
        "a content of another sort": encode([_changed(header, 8, [[2, bytes(32), 0]]), signature, [None]]),
        "an attachment above 16 MiB": encode([_changed(header, 8, [[0, bytes(32), (1 << 24) + 1]]), signature, [None]]),
        "a part that is absent": encode([_changed(header, 8, [[1, bytes(32), 0]]), signature, [None]]),
        "an attachment without salt": encode(
            [_changed(header, 8, [[0, sha256(b"x").digest(), 1]]), signature, [[b"", b"x"]]]
        ),
        "a field too many": encode([encode([*decode(header, len(header)), None]), signature, contents]),
        "a body that is no map": encode([_changed(header, 7, []), signature, contents]),
        "a header above 16,384 bytes": encode(
            [_changed(header, 7, {"text": 0, "more": "x" * 16_384}), signature, contents]
        ),
        "a header that is no byte string": encode([decode(header, len(header)), signature, contents]),
        "deps without a council": encode([_changed(header, 1, b""), signature, contents]),
        "a council without deps": encode([_changed(_changed(header, 3, 0), 4, []), signature, contents]),
        "a content without its size": encode([_changed(header, 8, [[0, bytes(32)]]), signature, [None]]),
        "a content of another size": encode(
            [_changed(header, 8, [[1, sha256(b"x").digest(), 2]]), signature, [[b"", b"x"]]]
        ),
        "a part with another hash": encode([_changed(header, 8, [[1, bytes(32), 1]]), signature, [[b"", b"x"]]]),
        "a place with a third element": encode([header, signature, [contents[0], [*contents[1], b""]]]),
        "65 contents": encode([_changed(header, 8, [[0, bytes(32), 0]] * 65), signature, [None] * 65]),
        "parts above 131,072 bytes together": encode([*_with_contents(header, signature, [b"", b""], 65_537)]),
        "attachments above 65,536 bytes together": encode(
            [*_with_contents(header, signature, [bytes(16), bytes(16)], 32_769)]
        ),
    }
    refused |= _list_wrong_types(header, signature, contents)
    return {
        "what": "Envelopes (chapter 3): accepted ones with what is in them, without the attachments too; and ones that must be refused.",
        "accepted": [
            {
                "envelope": envelope.encode().hex(),
                "bare": Envelope(envelope.operation, (None,) * len(envelope.contents)).encode().hex(),
                "id": envelope.operation.id.hex(),
                "author": envelope.operation.author.hex(),
                "depth": envelope.operation.depth,
                "deps": [dep.hex() for dep in envelope.operation.deps],
                "kind": envelope.operation.kind,
                "body": jsonable(envelope.operation.body),
            }
            for envelope in (*world.said, _build_largest(world), _build_largest_attachment(world))
        ],
        "refused": [{"why": why, "envelope": bad.hex()} for why, bad in refused.items()],
    }


def _list_wrong_types(header: bytes, signature: bytes, contents: list[list[bytes]]) -> dict[str, bytes]:
    """Return envelopes in which one value has the wrong type or length, by their fault.

    header, signature, contents: those of a valid operation with two attachments.
    """
    fields, (salt, text) = decode(header, len(header)), contents[0]
    in_header = {
        "a version that is `true`": (0, True),
        "a council that is text": (1, "c" * 32),
        "a council of 33 bytes": (1, bytes(33)),
        "an author that is text": (2, "a" * 32),
        "an author of 33 bytes": (2, bytes(33)),
        "a depth that is text": (3, "1"),
        "a depth that is `true`": (3, True),
        "deps that are no array": (4, {"dep": bytes(32)}),
        "a dep that is text": (4, ["d" * 32]),
        "a dep of 33 bytes": (4, [bytes(33)]),
        "a time that is text": (5, "1"),
        "a time that is null": (5, None),
        "a kind that is a byte string": (6, b"merge"),
        "a kind with an underscore": (6, "proposal_open"),
        "a kind with a line feed at its end": (6, "merge\n"),
    }
    described = {
        "a content that is no array": {"0": 0, "1": bytes(32), "2": 0},
        "a content with a fourth element": [0, bytes(32), 0, 0],
        "a content whose sort is `false`": [False, bytes(32), 0],
        "a content whose hash has 31 bytes": [0, bytes(31), 0],
        "a content whose hash is text": [0, "h" * 32, 0],
        "a content whose size is negative": [0, bytes(32), -1],
        "a content whose size is text": [0, bytes(32), "0"],
    }
    places = {
        "a place that is no array": {"0": salt, "1": text},
        "a place whose bytes are text": [salt, text.decode()],
        "an attachment with another salt": [bytes(16), text],
    }
    founding = _changed(_changed(header, 1, b""), 4, [])
    salted_with_text = _changed(header, 8, [[0, sha256(b"s" * 16 + b"x").digest(), 1]])
    padding = 1000 + 16_385 - len(_changed(header, 7, {"more": "x" * 1000}))
    envelopes = {
        **{why: [_changed(header, *change), signature, contents] for why, change in in_header.items()},
        **{why: [_changed(header, 8, [one]), signature, [None]] for why, one in described.items()},
        **{why: [header, signature, [place, contents[1]]] for why, place in places.items()},
        "an envelope that is no array": {"0": header, "1": signature, "2": contents},
        "an envelope without contents": [_changed(header, 8, []), signature],
        "a signature that is text": [header, "s" * 64, contents],
        "signature too long": [header, signature + b"\0", contents],
        "places that are no array": [_changed(header, 8, []), signature, {}],
        "a place whose salt is text": [salted_with_text, signature, [["s" * 16, b"x"]]],
        "contents that are no array": [_changed(header, 8, {}), signature, []],
        "a header that is no array": [encode({str(n): field for n, field in enumerate(fields)}), signature, contents],
        "a field too few": [encode(fields[:-1]), signature, []],
        "a byte behind the header": [header + b"\0", signature, contents],
        "a header of 16,385 bytes": [_changed(header, 7, {"more": "x" * padding}), signature, contents],
        "a founding operation of depth 1": [founding, signature, contents],
        "a founding operation with deps": [_changed(_changed(header, 1, b""), 3, 0), signature, contents],
    }
    return {why: encode(envelope) for why, envelope in envelopes.items()}


def _build_largest_attachment(world: World) -> Envelope:
    """Return an operation with an attachment of 16 MiB, which is not in its envelope."""
    draft = world.draft(world.founder.device_seed(), "a-0.9", {}, contents=(Content(bytes(16), bytes(1 << 24)),))
    return Envelope(draft.operation, (None,))


def _build_largest(world: World) -> Envelope:
    """Return an operation whose deps, time, kind, attachments and header are each exactly at their limit."""
    deps, contents = tuple(bytes([i]) * 32 for i in range(64)), (Content(bytes(16), bytes(1024)),) * 64

    def build(padding: int) -> Envelope:
        body = {"more": "x" * padding}
        draft = Draft(world.council.id, world.founder.device(), 1, deps, (1 << 63) - 1, "a" * 64, body, contents)
        return draft.signed(world.founder.device_seed())

    return build(1000 + 16_384 - len(build(1000).operation.header))


def _with_place(header: bytes, signature: bytes, sort: int, salt: bytes) -> bytes:
    """Return an envelope with one content whose hash in the header is correct.

    header, signature: those of another operation.
    sort: 0 for an attachment, 1 for a part.
    """
    described = [[sort, sha256(salt + b"x").digest(), 1]]
    return encode([_changed(header, 8, described), signature, [[salt, b"x"]]])


def _with_contents(header: bytes, signature: bytes, salts: list[bytes], size: int) -> list[Any]:
    """Return the elements of an envelope whose contents have `size` bytes each.

    salts: one for each content; an empty salt makes it a part instead of an attachment.
    """
    contents = [Content(salt, bytes(size)) for salt in salts]
    named = [[0 if salt else 1, content.reference().hash, size] for salt, content in zip(salts, contents, strict=True)]
    return [_changed(header, 8, named), signature, [[content.salt, content.data] for content in contents]]


def _changed(header: bytes, index: int, value: Any) -> bytes:
    fields = decode(header, len(header))
    fields[index] = value
    return encode(fields)
