"""Build the vector of valid and invalid founding operations."""

from typing import Any

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.errors import Malformed
from folkmoot_protocol.keys import OPERATION_DOMAIN, sign
from folkmoot_protocol.log.operation import Envelope
from tests.support.councils.small_councils import Person, Teller, World, broken_rule, default_rules, seed, small_charter
from tests.unit.council.membership.test_founding import BARN, HALL, AdasDevice, make_founding

__all__ = ["foundings_vector"]

_NONCE = seed("nonce", "Ada")
_THREE = small_charter(tellers="3-absence", rules=["folkmoot/3"]).data()
_FAULTS: list[tuple[str, dict[str, Any]]] = [
    ("another kind", {"kind": "merge"}),
    ("a field too many", {"body": {"more": 1}}),
    ("a charter without a name", {"body": {"charter": {**small_charter(rules=["folkmoot/3"]).data(), "name": " "}}}),
    ("two tellers where the charter has one", {"body": {"tellers": [HALL, BARN]}}),
    ("one teller where the charter has three", {"body": {"charter": _THREE}}),
    ("one teller twice", {"body": {"charter": _THREE, "tellers": [HALL, HALL, BARN]}}),
    ("a teller whose proof is another's", {"body": {"tellers": [{**HALL, "possession": BARN["possession"]}]}}),
    ("a teller whose proof names another node", {"body": {"tellers": [{**HALL, "node": BARN["node"]}]}}),
    ("a teller whose proof has another context", {"body": {"tellers": [Teller("hall").keys(seed("another nonce"))]}}),
    ("the founder's device as a teller", {"body": {"tellers": [AdasDevice("Ada's").keys(_NONCE)]}}),
    ("a device that the founder did not enrol", {"body": {"grant": bytes(64)}}),
    ("another person than the one who enrolled the device", {"body": {"person": Person("Ben").key}}),
    ("a node without a valid proof", {"body": {"node_possession": bytes(64)}}),
    ("a node without its proof", {"body": {"node_possession": None}}),
    ("another node than the one in the proof", {"body": {"node": Person("Ben").node}}),
]


@default_rules("folkmoot/3")
def foundings_vector() -> dict[str, Any]:
    """Return the vector of founding operations: valid ones with their council's id, invalid ones with their rule."""
    good = [
        World(charter=small_charter(rules=["folkmoot/3"])).said[0],
        World(charter=small_charter(tellers="3-absence", rules=["folkmoot/3"]), tellers=tuple(map(Teller, "abc"))).said[
            0
        ],
    ]
    assert all(isinstance(Council.found(one), Council) for one in good)
    valid = make_founding()
    signature = sign(Person("Ben").device_seed(), OPERATION_DOMAIN, valid.operation.header)
    forged = Envelope(_with_signature(valid, signature), valid.contents)
    wrong = [("the signature of another key", forged), *((why, make_founding(**changes)) for why, changes in _FAULTS)]
    return {
        "what": "Founding operations (chapter 5): those that found a council, with its id, and those that found none.",
        "accepted": [{"envelope": one.encode().hex(), "council": one.operation.id.hex()} for one in good],
        "refused": [{"why": why, "envelope": one.encode().hex(), "rule": _rule(one)} for why, one in wrong],
    }


def _with_signature(envelope: Envelope, signature: bytes) -> Any:
    operation = envelope.operation
    fields = {field: getattr(operation, field) for field in operation.__struct_fields__}
    return type(operation)(**{**fields, "signature": signature})


def _rule(envelope: Envelope) -> str:
    try:
        return broken_rule(Council.found(envelope))
    except Malformed as error:
        return error.rule
