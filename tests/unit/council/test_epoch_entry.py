"""The type of an epoch's entries describes what the epochs of the test vectors contain."""

import json
import re
import subprocess
import sys
from pathlib import Path
from typing import get_args

import msgspec
import pytest

from folkmoot_protocol.council.epoch_entry import ENTRY_TYPES, EntryCause, EntryKind

VECTORS = Path(__file__).parents[2] / "vectors"
PROGRAM = """\
from folkmoot_protocol.council.epoch_entry import EpochEntry, add_cause

def use(entry: EpochEntry, entries: list[EpochEntry]) -> None:
    entries.append({"kind": "join", "parent": b""})
    entries.append({"kind": "join", "parent": b"", "person": b""})  # wrong
    entries.append({"kind": "join", "parent": ""})  # wrong
    entries.append({"kind": "recall", "parent": b""})  # wrong
    add_cause(entry, reason=b"")
    add_cause(entry, parent=b"")  # wrong
    entry["parent"]  # wrong
    if entry["kind"] == "join":
        entry["parent"].hex()
        entry["person"]  # wrong
        entry["person"] = b""  # wrong
"""


def read_bytes(value):
    return bytes.fromhex(value["bytes"]) if value.keys() == {"bytes"} else value


def test_the_type_has_exactly_the_kinds_and_fields_of_the_vectors():
    files = (json.loads(path.read_bytes()) for path in VECTORS.glob("*.json"))
    epochs = [epoch for file in files if "steps" in file for epoch in file.get("epochs", ())]
    entries = json.loads(json.dumps([entry for epoch in epochs for entry in epoch["effects"]]), object_hook=read_bytes)
    assert {entry["kind"] for entry in entries} == set(get_args(EntryKind)) == ENTRY_TYPES.keys()
    shared = EntryCause.__annotations__.keys()
    assert shared <= {field for entry in entries for field in entry}
    for kind, declared in ENTRY_TYPES.items():
        found = [entry for entry in entries if entry["kind"] == kind]
        assert msgspec.convert(found, list[declared], builtin_types=(bytes,)) == found
        assert set().union(*found, shared) == declared.__annotations__.keys(), kind
        assert set.intersection(*map(set, found)) - shared == declared.__required_keys__, kind


@pytest.mark.slow
def test_mypy_refuses_exactly_the_wrong_fields(tmp_path):
    command = [sys.executable, "-m", "mypy", "--strict", "--config-file=", "--no-site-packages"]
    command += ["--follow-imports=silent", f"--cache-dir={tmp_path}", "-c", PROGRAM]
    done = subprocess.run(command, cwd=VECTORS.parents[1] / "protocol", capture_output=True, text=True, check=False)
    wrong = {str(number) for number, line in enumerate(PROGRAM.splitlines(), 1) if line.endswith("# wrong")}
    assert set(re.findall(r"<string>:(\d+): error", done.stdout)) == wrong, done.stdout + done.stderr
