"""Tests of exported logs of councils: complete ones are accepted; missing, changed or reordered parts are detected."""

import io

import msgspec
import pytest

from folkmoot.engine.serialization.log_export import (
    ChunkReader,
    LogHead,
    check_log,
    is_log,
    pack_content,
    pack_envelope,
    pack_head,
    pack_item,
)
from folkmoot.errors import Refused
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council import charter as charters
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import Content, Envelope
from tests.support.councils.small_councils import Person, World, small_charter
from tests.support.harness.table_tests import for_each_row
from tests.support.replication.log_files import pack_log

ADA, BEN = Person("Ada"), Person("Ben")


def build_world() -> World:
    world = World()
    world.admit(BEN, ADA)
    world.proposal(ADA)
    return world


def encode_head(world: World, **changes: object) -> bytes:
    fields = {
        "format": "folkmoot log",
        "version": 1,
        "council": world.council.id,
        "operations": len(world.said),
        "state_digest": world.council.digest(),
    }
    return pack_item({**fields, **changes})


def export_log(world: World, *, first: bytes | None = None) -> bytes:
    return (first or encode_head(world)) + b"".join(pack_envelope(envelope) for envelope in world.said)


def test_a_whole_log_passes() -> None:
    world = build_world()
    report = check_log(io.BytesIO(export_log(world)))
    assert report.faults == []
    assert (report.council, report.operations, report.epochs) == (world.council.id, len(world.said), 1)
    assert report.state_digest == world.council.digest()
    assert (report.contents, report.absent, report.envelopes) == (2, 0, {})
    assert is_log(export_log(world))
    assert not is_log(b"PK" + export_log(world))
    assert not is_log(encode_head(world, format="another format"))
    from_phone = export_log(world, first=encode_head(world, state_digest=b""))
    assert check_log(ChunkReader(iter([from_phone[:9], from_phone[9:]]))).faults == []
    made = LogHead(world.council.id, len(world.said), world.council.digest())
    assert pack_head(made) == encode_head(world)
    assert b"".join(pack_log(made, ((envelope, ()) for envelope in world.said))) == export_log(world)


def test_attachments_may_be_missing_or_stored_separately() -> None:
    world = build_world()
    last = world.said[-1]
    bare = Envelope(last.operation, (None, last.contents[1]))
    before = b"".join(pack_envelope(envelope) for envelope in world.said[:-1])
    report = check_log(io.BytesIO(encode_head(world) + before + pack_envelope(bare)))
    assert (report.faults, report.absent) == ([], 1)
    content = last.contents[0]
    assert content is not None
    beside = encode_head(world) + before + pack_envelope(bare) + pack_content(0, content)
    report = check_log(io.BytesIO(beside))
    assert (report.faults, report.absent) == ([], 0)
    for wrong in (
        pack_content(0, Content(content.salt, content.data + b"!")),
        pack_content(1, content),
        pack_content(9, content),
        pack_item([0, 1, content.data]),
        pack_item([0, content.salt, 2]),
        b"\x44\x83\x00\x18\x01",
    ):
        report = check_log(io.BytesIO(encode_head(world) + before + pack_envelope(bare) + wrong))
        assert len(report.faults) == 1
    orphan = encode_head(world) + pack_content(0, content) + before + pack_envelope(last)
    assert check_log(io.BytesIO(orphan)).faults == ["An attachment does not belong to any operation."]


def test_truncated_log_is_refused() -> None:
    whole = export_log(build_world())
    for at in {0, 1, 2, 40, len(encode_head(build_world())), len(whole) // 2, len(whole) - 1}:
        with pytest.raises(Malformed):
            check_log(io.BytesIO(whole[:at]))


def test_changes_in_an_exported_log_are_found() -> None:
    world = build_world()
    parts = [pack_envelope(envelope) for envelope in world.said]
    for changed in (
        # A text, a signature, an order, another council's state, and an operation of another person.
        export_log(world).replace(b"Buy a stove.", b"Buy a stove!"),
        export_log(world).replace(world.said[-1].operation.signature, bytes(64)),
        encode_head(world) + parts[0] + b"".join(reversed(parts[1:])),
        export_log(world, first=encode_head(world, state_digest=bytes(32))),
        export_log(world, first=encode_head(world, council=bytes(32))),
        encode_head(world) + b"".join([*parts[:-1], pack_envelope(World(BEN).said[0])]),
    ):
        assert check_log(io.BytesIO(changed)).faults


def test_a_log_without_a_founding_is_reported() -> None:
    world = build_world()
    later = world.said[1:]
    report = check_log(
        io.BytesIO(encode_head(world, operations=len(later)) + b"".join(pack_envelope(one) for one in later))
    )
    assert "does not found a council" in report.faults[0]
    assert report.state_digest == b""
    assert len(report.faults) == len(later)
    assert check_log(io.BytesIO(encode_head(world, operations=0))).faults == ["The log has no operations."]


def test_a_gap_in_a_log_is_not_taken_for_unknown_rules() -> None:
    world = build_world()
    del world.said[-2]
    report = check_log(io.BytesIO(export_log(world, first=encode_head(world, state_digest=b""))))
    (fault,) = report.faults
    assert "depends on operations that are not in the log before it (1 missing)" in fault


@for_each_row("field", ["council", "operations", "state_digest"])
def test_each_field_of_the_header_is_required(field: str) -> None:
    world = World()
    with pytest.raises(Malformed, match="header of the exported log is damaged"):
        check_log(io.BytesIO(export_log(world, first=encode_head(world, **{field: None}))))


@for_each_row(
    ("data", "reason"),
    [
        (b"", "The file is empty"),
        (b"\xa0", "is not a byte string"),
        (b"\x5f", "is not a byte string"),
        (b"\x5a\xff\xff\xff\xff", "an item is too long"),
        (pack_item([1]), "This is not an exported log"),
        (pack_item({"format": "other"}), "This is not an exported log"),
        (pack_item({"format": "folkmoot log", "version": 2}), "another version"),
        (pack_item({"format": "folkmoot log", "version": 1, "council": 3}), "header of the exported log is damaged"),
        (b"\x41\xff", "its header is damaged"),
    ],
)
def test_other_kinds_of_files_are_identified(data: bytes, reason: str) -> None:
    with pytest.raises(Malformed, match=reason):
        check_log(io.BytesIO(data))


def test_garbage_between_operations_is_a_fault() -> None:
    world = build_world()
    parts = [pack_envelope(envelope) for envelope in world.said]
    report = check_log(
        io.BytesIO(encode_head(world, operations=len(parts) + 1) + parts[0] + encode(b"\x01") + b"".join(parts[1:]))
    )
    assert report.faults == [
        "Operation 2 is damaged: the envelope does not consist of a header, a signature and contents."
    ]
    with pytest.raises(Malformed, match="an envelope is too long"):
        check_log(io.BytesIO(encode_head(world) + encode(b"\x84" + bytes(300_000))))


@pytest.mark.parametrize("since", ["the founding", "a later epoch"])
def test_log_with_unknown_rules_is_checked_as_far_as_possible(monkeypatch: pytest.MonkeyPatch, since: str) -> None:
    known = charters.KNOWN_RULES
    monkeypatch.setattr(charters, "KNOWN_RULES", known | {"folkmoot/99"})  # a newer program writes the log
    newer = {"rules": ["folkmoot/1", "folkmoot/99"]}
    world = World(ADA, small_charter(**newer) if since == "the founding" else small_charter())
    world.admit(BEN, ADA)
    if since != "the founding":
        effect = {"kind": "charter", "charter": {**world.council.charter.data(), **newer}}
        world.assent(BEN, world.move(ADA, {**effect, "replaces": world.council.charter.digest()}))
        assert world.epoch() is not None
    world.proposal(BEN)
    data = export_log(world)
    monkeypatch.setattr(charters, "KNOWN_RULES", known)
    report = check_log(io.BytesIO(data))
    assert (report.faults, report.unknown_rules, len(report.unverified)) == ([], "folkmoot/99", 2)
    assert (report.operations, report.epochs) == (len(world.said), world.council.head.number)
    last = world.said[-1]
    forged = Envelope(msgspec.structs.replace(last.operation, signature=bytes(64)), last.contents)
    (fault,) = check_log(io.BytesIO(data.replace(pack_envelope(last), pack_envelope(forged)))).faults
    assert "is not signed by its author" in fault


def test_no_log_is_checked_with_a_faulty_libsodium(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("folkmoot.support.library_check.is_libsodium_sound", lambda: False)
    with pytest.raises(Refused, match="accepts invalid secret votes"):
        check_log(io.BytesIO(export_log(World())))
