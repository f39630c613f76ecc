"""Tests: the guide for auditors lists exactly the modules that checking a file loads."""

import json
import re
from pathlib import Path
from typing import Any

import pytest

from folkmoot.engine.serialization.log_export import LogHead
from folkmoot_protocol.log.operation import decode_envelope
from folkmoot_protocol.tellers.teller_profiles import TELLER_PROFILES
from scripts.audit_reference import AUDIT, CHECKS, audit_reference, list_loaded_files, list_named_files
from scripts.links import ROOT
from tests.support.assemblies.assembly_evidence import build_file
from tests.support.assemblies.convened_evenings import ConvenedEvening
from tests.support.replication.log_files import pack_log
from tests.unit.council.assembly.test_convened_files import ROUNDS

_PASSES = {
    "trace": "isinstance(check.verify_trace(check.read_trace(data)), check.VerifiedTrace)",
    "certificate": "check.verify_certificate(check.read_certificate(data)).refusal is None",
    "assembly": "not check.verify_assembly(check.read_assembly_file(data)).problems",
    "log": "not check.check_log(io.BytesIO(data)).faults",
}
_PROGRAM = """
import io, sys
import {module} as check
for line in open(sys.argv[1]):
    data = bytes.fromhex(line)
    assert {passes}
"""
_COUNT = re.compile(r"(?m)(?<=\| )[\d,]+(?= \|$)")


def read_vectors(name: str) -> Any:
    return json.loads((ROOT / "tests" / "vectors" / f"{name}.json").read_text("utf-8"))


def build_files() -> dict[str, list[str]]:
    """Return valid files of each kind, in hexadecimal."""
    council = read_vectors("council-secret")
    steps = [step for step in council["steps"] if step["outcome"] == "inserted"]
    log = [(decode_envelope(bytes.fromhex(step["envelope"])), ()) for step in steps]
    head = LogHead(bytes.fromhex(council["council"]), len(log), b"")
    return {
        "trace": [trace["data"] for trace in read_vectors("traces-door")["traces"]],
        "certificate": [proof["file"] for proof in read_vectors("certificates-door")["certificates"]],
        "assembly": [build_file(ConvenedEvening(ROUNDS), casts=True).encode().hex()],
        "log": [b"".join(pack_log(head, log)).hex()],
    }


@pytest.mark.slow
def test_the_guide_lists_what_checks_load(tmp_path: Path) -> None:
    loaded = {}
    for check, files in build_files().items():
        (tmp_path / check).write_text("\n".join(files))
        program = _PROGRAM.format(module=CHECKS[check], passes=_PASSES[check])
        loaded[check] = list_loaded_files(program, str(tmp_path / check))
    page, current = AUDIT.read_text("utf-8"), audit_reference(loaded)
    assert _COUNT.sub("", page) == _COUNT.sub("", current), "run `make docs`"

    # Counts may drift, so that an ordinary change to one of these files does not have to renew the page.
    stated, actual = ([int(count.replace(",", "")) for count in _COUNT.findall(text)] for text in (page, current))
    assert stated == pytest.approx(actual, rel=0.2, abs=50), "run `make docs`"

    sections = {section.partition("\n")[0]: section for section in page.split("\n## ")}
    everything = set[Path]().union(*loaded.values())
    deciding = list_named_files(sections["The claims, in their order of reading"])
    assert deciding - everything == set()
    assert list_named_files(sections["What no check loads"]) & everything == set()


def test_the_guide_says_how_many_tellers_can_work_out_a_secret_vote() -> None:
    overlaps = {(one.n, one.q, 2 * one.q - one.n) for one in TELLER_PROFILES.values() if one.q < one.n}
    generated = audit_reference({check: {ROOT / "protocol/folkmoot_protocol/codec.py"} for check in CHECKS})
    for page in (AUDIT.read_text("utf-8"), generated):
        rows = re.findall(r"(?m)^\| (\d+)[^|]*\| (\d+) \| (\d+) \|$", page)
        assert {tuple(map(int, row)) for row in rows} == overlaps
