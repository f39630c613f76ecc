"""The specification says, for every field of a file that people check, what covers it."""

import re
from pathlib import Path

import pytest

from folkmoot.engine.serialization.log_export import LogHead, pack_head
from folkmoot_protocol.codec import decode
from folkmoot_protocol.council.assembly.assembly_file import AssemblyFile
from folkmoot_protocol.council.assembly.evidence import AssemblyEvidence
from folkmoot_protocol.council.voting.certificate import Certificate
from folkmoot_protocol.log.operation import MAX_PARTS

SPECIFICATION = Path(__file__).parents[2] / "docs/spec/files.md"
LOG_HEAD = decode(decode(pack_head(LogHead(bytes(32), 1, bytes(32))), MAX_PARTS), MAX_PARTS)
ENVELOPE = ("header", "signature", "contents")
FIELDS = {
    "a certificate": {
        *(name for name in Certificate.__struct_fields__ if name != "assembly"),
        *(f"assembly.{name}" for name in AssemblyEvidence.__struct_fields__),
    },
    "the readable form": {"format", "reads", "cbor"},
    "the file of an assembly": set(AssemblyFile.__struct_fields__),
    "a log file": {*LOG_HEAD, *ENVELOPE, "index", "salt", "bytes"},
}


@pytest.mark.parametrize("kind", FIELDS)
def test_every_field_has_a_row(kind):
    _, heading, rest = SPECIFICATION.read_text().partition(f"| field of {kind} | covered by |\n|---|---|\n")
    assert heading
    rows = [line.split(" | ") for line in rest.partition("\n\n")[0].splitlines()]
    named = [name for first, _ in rows for name in re.findall(r"`(.+?)`", first)]
    assert sorted(named) == sorted(FIELDS[kind])
