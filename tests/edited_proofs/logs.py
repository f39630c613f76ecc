"""Remove, repeat, reorder and splice the operations of an exported log.

The beginning of a log is an honest log too. So an edited one may show each decision as it stood at any time.
"""

import io
import json
from functools import cache

import msgspec

from folkmoot.cli.actions.proofs.files import check_file
from folkmoot.engine.serialization.log_export import LogHead, pack_envelope, pack_head
from folkmoot.errors import Refused
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.log.operation import Envelope

from .counted_votes import SCENES


def search_log(judge, chance, steps):
    """Judge `steps` edits of a log. Its head gets the right number and no digest, as in a file from a phone."""
    honest = _list_operations("open vote")
    for _ in range(steps):
        name, operations = _edit(honest, chance)
        data = _write_log(operations)
        facts = _read_facts(data)
        judge.tally["edited logs"] += 1
        judge.tally["edited logs that are accepted"] += facts is not None
        judge.note([f"new fact in a log = {fact}" for fact in (facts or set()) - _list_truths()], ["log", name], data)


def _list_operations(scene):
    return sorted(SCENES[scene]().world.said, key=lambda one: (one.operation.depth, one.operation.id))


def _write_log(operations):
    council = SCENES["open vote"]().world.council.id
    return pack_head(LogHead(council, len(operations), b"")) + b"".join(map(pack_envelope, operations))


def _edit(operations, chance):
    """Return the name of a random edit, and the operations after it. Half of the time, the log ends soon after it."""
    at = chance.randrange(len(operations))
    before = operations[:at]
    edited = operations[at]
    after = operations[at + 1 :][: chance.choice([None, chance.randrange(3)])]
    replacements = {
        "remove": [],
        "repeat": [edited, edited],
        "move": [chance.choice(operations), edited],
        "splice": [chance.choice(_list_operations("hidden vote")), edited],
        "remove the texts": [_remove_texts(edited)],
        "exchange the texts": [Envelope(edited.operation, chance.choice(operations).contents)],
    }
    name = chance.choice(list(replacements))
    return f"{name} at {at}", [*before, *replacements[name], *after]


def _remove_texts(envelope):
    return Envelope(envelope.operation, (None,) * len(envelope.contents))


def _read_facts(data):
    """Return what the command says about the decisions in a log, or None if it fails."""
    try:
        report = check_file(io.BytesIO(data), frozenset(), None, details=False)
    except (Refused, Malformed):
        return None
    if report.refusal is not None:
        return None
    facts = set()
    for row in msgspec.to_builtins(report.fields["decisions"]):
        fields = {**row["decision"], "stands": row["stands"]}
        facts |= {(fields["id"], name, json.dumps(value)) for name, value in fields.items() if value}
    return facts


@cache
def _list_truths():
    operations = _list_operations("open vote")
    ends = [at + 1 for at, one in enumerate(operations) if one.operation.kind in ("council.epoch", "teller.certify")]
    untitled = [_remove_texts(one) if one.operation.kind == "ballot.open" else one for one in operations]
    logs = [operations[:end] for end in ends] + [untitled]
    return set().union(*(_read_facts(_write_log(log)) for log in logs))
