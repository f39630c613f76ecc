"""Valid inputs from which the fuzzer starts: those of the test vectors, and of a small council with real keys."""

import json
from functools import cache
from pathlib import Path
from typing import Any

from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import decode_envelope
from tests.support.councils.small_councils import Person, World, wire

__all__ = [
    "ADA",
    "BEN",
    "CLEO",
    "VECTORS",
    "encode_operations",
    "is_valid_operation",
    "read_vector_bytes",
    "sample_council",
    "sample_envelopes",
]

VECTORS = Path(__file__).parents[1] / "vectors"
ADA, BEN, CLEO = Person("Ada"), Person("Ben"), Person("Cleo")


def read_vector_bytes(name: str, *fields: str) -> list[bytes]:
    """Return every byte string that the file of test vectors `name` has in one of these fields."""
    out: dict[bytes, None] = {}
    todo: list[Any] = [json.loads((VECTORS / f"{name}.json").read_text())]
    while todo:
        value = todo.pop()
        if isinstance(value, list):
            todo += value
        elif isinstance(value, dict):
            todo += value.values()
            for field in fields:
                if isinstance(value.get(field), str):
                    out[bytes.fromhex(value[field])] = None
    return sorted(out, key=len)


@cache
def sample_envelopes() -> list[bytes]:
    """Return signed operations of every kind and with every change to a council in the test vectors, and some of the
    others.
    """
    selected: dict[bytes, None] = {}
    seen: set[object] = set()
    for name in (
        "operations",
        *sorted(path.stem for pattern in ("council*", "federation*") for path in VECTORS.glob(f"{pattern}.json")),
    ):
        for number, data in enumerate(read_vector_bytes(name, "envelope")):
            category = _classify(data)
            if category not in seen or number % 4 == 0:
                selected[data] = None
            seen.add(category)
    return list(selected)


def is_valid_operation(data: bytes) -> bool:
    """Whether these bytes are a valid encoded operation."""
    try:
        decode_envelope(data)
    except Malformed:
        return False
    return True


def _classify(data: bytes) -> tuple[object, ...]:
    """Return the kind of an operation, and the kind of change that it proposes, if any, to group similar operations."""
    if not is_valid_operation(data):
        return ()
    operation = decode_envelope(data).operation
    effect = operation.body.get("effect")
    return operation.kind, effect.get("kind") if isinstance(effect, dict) else None


def sample_council() -> World:
    """Create a council of Ada and Ben with a comment and a pending decision."""
    world = World(founder=ADA)
    world.admit(BEN, ADA)
    proposal = world.proposal(ADA)
    world.say(BEN, "comment.write", {"on": proposal, "text": 0}, (proposal,), texts=("Which stove?",))
    motion = world.move(ADA, {"kind": "adopt", "proposal": proposal, "version": proposal}, (proposal,))
    world.assent(BEN, motion)
    return world


def encode_operations(world: World) -> list[bytes]:
    """Return all operations of a test's council, encoded for transport."""
    return [wire(one) for one in world.said]
