"""The type of an epoch's entries describes what the epochs of the test vectors contain."""

import json
from pathlib import Path
from typing import get_args

import msgspec

from protocol.council.epoch_entry import EntryKind, EpochEntry

VECTORS = Path(__file__).parents[2] / "vectors"


def read_bytes(value):
    return bytes.fromhex(value["bytes"]) if value.keys() == {"bytes"} else value


def test_the_type_has_exactly_the_kinds_and_fields_of_the_vectors():
    files = (json.loads(path.read_bytes()) for path in VECTORS.glob("*.json"))
    epochs = [epoch for file in files if "steps" in file for epoch in file.get("epochs", ())]
    entries = json.loads(json.dumps([entry for epoch in epochs for entry in epoch["effects"]]), object_hook=read_bytes)
    msgspec.convert(entries, list[EpochEntry], builtin_types=(bytes,))  # Raises an error for a value of another type.
    assert {entry["kind"] for entry in entries} == set(get_args(EntryKind))
    assert {field for entry in entries for field in entry} == EpochEntry.__annotations__.keys()
