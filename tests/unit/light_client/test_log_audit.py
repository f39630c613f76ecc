"""Tests of auditing a log without knowing its rules: the epochs and members must match the test vectors."""

import json
from pathlib import Path

import msgspec
import pytest

import folkmoot_protocol
from folkmoot.engine.serialization.log_export import LogHead, pack_content
from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.epoch.signatures import sign_epoch
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.ids import digest
from folkmoot_protocol.light_client.log_audit import LogAudit
from folkmoot_protocol.log.operation import Content, Draft, Envelope, decode_envelope
from folkmoot_protocol.tellers.signatures import pack_signatures
from tests.support.councils.small_councils import Person, World, attachment, seed
from tests.support.replication.log_files import pack_log
from tests.vectors.make import FOLDER

ADA, BEN = Person("Ada"), Person("Ben")


def audit_log(world: World) -> LogAudit:
    auditor = LogAudit(world.said[0])
    for envelope in world.said[1:]:
        assert auditor.take(envelope) is None
    return auditor


def sign_next_epoch(world: World, auditor: LogAudit, **changes: object) -> Envelope:
    """Return the next epoch with these `changes`, signed by the teller and based only on the last operation."""
    tip, last = auditor.chain.tip, world.said[-1].operation
    record = {
        "version": 1, "council": tip.council, "number": tip.number + 1, "previous": tip.digest, "basis": [last.id],
        "effects": [], "roll": tip.roll, "charter": tip.charter,
        "tellers": digest(encode([tip.profile, [list(pair) for pair in tip.tellers]])), **changes,
    }  # fmt: skip
    data, teller = encode(record), world.teller
    parts = (
        Content(b"", data),
        Content(b"", pack_signatures(0, [(teller.key, sign_epoch(teller.seed, digest(data)))])),
    )
    body = {"number": record["number"], "record": 0, "signatures": 1}
    return Draft(tip.council, teller.key, last.depth + 1, (last.id,), 0, "council.epoch", body, parts).signed(
        teller.seed
    )


@pytest.mark.slow
@pytest.mark.parametrize("file", sorted(FOLDER.glob("council-[bcflrt]*.json")), ids=lambda file: file.stem)
def test_epochs_and_members_agree_with_the_vectors(file: Path) -> None:
    vector = json.loads(file.read_text())
    first, *others = [decode_envelope(bytes.fromhex(step["envelope"])) for step in vector["steps"]]
    auditor = LogAudit(first)
    for envelope, step in zip(others, vector["steps"][1:], strict=True):
        if step["outcome"] == "inserted":
            assert auditor.take(envelope) is None
    assert [link.digest.hex() for link in auditor.chain.links] == [epoch["digest"] for epoch in vector["epochs"]]
    assert auditor.members is not None
    assert digest(encode([member.data() for _, member in sorted(auditor.members.items())])) == auditor.chain.tip.roll
    assert len(auditor.unverified) == 2


def test_invalid_operations_are_refused() -> None:
    world = World(ADA)
    world.admit(BEN, ADA)
    auditor, other = audit_log(world), World(Person("Cyd"))
    count = auditor.operations
    last = world.said[-1].operation
    assert auditor.take(world.said[-1]) is None  # a duplicate
    draft = world.draft(ADA.device_seed(), "member.absent", {})
    unsigned = Envelope(msgspec.structs.replace(draft.operation, signature=bytes(64)), ())
    stranger = Draft(world.council.id, ADA.device(), 9, (seed("nothing"),), 0, "merge", {}).signed(ADA.device_seed())
    deep = Draft(world.council.id, ADA.device(), last.depth + 2, (last.id,), 0, "merge", {}).signed(ADA.device_seed())
    empty = Draft(world.council.id, ADA.device(), last.depth + 1, (last.id,), 0, "council.epoch", {}).signed(
        ADA.device_seed()
    )
    for envelope, rule in (
        (other.draft(ADA.device_seed(), "merge", {}), "council"), (stranger, "deps"), (deep, "depth"), (unsigned, "signature"), (empty, "cbor"),
        (sign_next_epoch(world, auditor, previous=bytes(32)), "seat-conflict"),
    ):  # fmt: skip
        refusal = auditor.take(envelope)
        assert refusal is not None
        assert refusal.rule == rule
    assert auditor.operations == count
    with pytest.raises(Malformed, match="not a founding operation"):
        LogAudit(draft)


def test_members_are_unknown_after_an_effect_of_newer_rules() -> None:
    world = World(ADA)
    world.admit(BEN, ADA)
    auditor = audit_log(world)
    effect = {"kind": "admit", "membership": seed("someone"), "by": "lot"}
    epoch = sign_next_epoch(world, auditor, effects=[effect], roll=seed("a roll"))
    assert auditor.take(epoch) is None
    assert auditor.chain.tip.number == 2
    assert auditor.members is None
    assert auditor.take(sign_next_epoch(world, auditor)) is None
    assert auditor.chain.tip.number == 3
    assert auditor.unverified[-1] == "Who the members are since epoch 2."


def test_examples_in_the_library_readme_work(
    capsys: pytest.CaptureFixture[str], tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    world = World(ADA)
    world.admit(BEN, ADA)
    head, large = LogHead(world.council.id, len(world.said), world.council.digest()), pack_content(0, attachment("A"))
    monkeypatch.chdir(tmp_path)
    Path("mill.log").write_bytes(b"".join(pack_log(head, ((envelope, [large]) for envelope in world.said))))
    certificate = json.loads((FOLDER / "certificates.json").read_text())["certificates"][0]
    Path("vote.cbor").write_bytes(bytes.fromhex(certificate["file"]))
    for example in (Path(folkmoot_protocol.__file__).parents[1] / "README.md").read_text().split("```python\n")[2:]:
        exec(example.split("```")[0], {})
    log, findings = capsys.readouterr().out.splitlines()
    assert log.startswith("1 2 [] ('Which operations have an effect")
    assert findings.startswith("None ('3 of the 4 counting computers signed this result.'")
