"""Turn a council into a test vector: every operation with its outcome, and the final state of the council."""

from collections.abc import Iterable, Mapping
from typing import Any

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.operation_outcomes import (
    InsertedOperation,
    KnownOperation,
    RefusedOperation,
    RivalEpoch,
    WaitingOperation,
)
from folkmoot_protocol.ids import OperationId
from folkmoot_protocol.log.operation import Envelope
from tests.vectors.subject_outcomes import final_subject_states

__all__ = ["build_council_vector", "jsonable"]


def jsonable(value: Any) -> Any:
    """Return a decoded CBOR value in the form in which test vectors store it, with byte strings as `{"bytes": hex}`."""
    if isinstance(value, bytes):
        return {"bytes": value.hex()}
    if isinstance(value, dict):
        return {key: jsonable(item) for key, item in value.items()}
    if isinstance(value, list | tuple):
        return [jsonable(item) for item in value]
    return value


def build_council_vector(
    what: str,
    founding: Envelope,
    envelopes: Iterable[Envelope],
    broken: Mapping[OperationId, str] | None = None,
    shown: Mapping[OperationId, str] | None = None,
) -> dict[str, Any]:
    """Return the test vector of a council that receives `envelopes` in this order.

    what: a sentence that describes the vector.
    broken: the rule that each invalid operation breaks, by id.
    shown: the rule that each valid operation depends on, by id.
    """
    council = Council.found(founding)
    assert isinstance(council, Council)
    steps: list[dict[str, Any]] = [{"envelope": founding.encode().hex(), "outcome": "inserted", "epoch": 0}]
    for envelope in envelopes:
        id = envelope.operation.id
        notes = {name: rules[id] for name, rules in (("breaks", broken), ("shows", shown)) if rules and id in rules}
        steps.append(_insert_and_describe(council, envelope) | notes)
    return {
        "what": what,
        "council": council.id.hex(),
        "steps": steps,
        "epochs": [
            {"number": link.number, "digest": link.digest.hex(), "effects": jsonable(list(link.effects))}
            for link in council.branch.links
        ],
        "kept": sorted(council.dag.ids[row].hex() for row in council.dag.kept_rows()),
        "heads": sorted(head.hex() for head in council.heads()),
        "state": jsonable(council.data()),
        "state_digest": council.digest().hex(),
        **({"beside": beside} if (beside := final_subject_states(council)) else {}),
    }


def _insert_and_describe(council: Council, envelope: Envelope) -> dict[str, Any]:
    outcome = council.insert(envelope)
    step: dict[str, Any] = {"envelope": envelope.encode().hex()}
    if isinstance(outcome, InsertedOperation):
        step |= {"outcome": "inserted", "epoch": outcome.epoch, "kept": outcome.kept}
        why = council.without_effect.get(envelope.operation.id)
        if why is not None:
            step["without_effect"] = why.rule
    elif isinstance(outcome, RefusedOperation):
        step |= {"outcome": "refused", "rule": outcome.refusal.rule}
    else:
        names: dict[type, str] = {WaitingOperation: "waiting", KnownOperation: "known", RivalEpoch: "rival"}
        step["outcome"] = names[type(outcome)]
    return step
