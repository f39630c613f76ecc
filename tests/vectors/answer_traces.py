"""Build the vector of traces in which a council's answer to a question from above counts (15.5, 15.6)."""

from typing import Any

from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.light_client.trace import read_trace, verify_trace
from tests.support.councils.small_councils import default_rules, seed
from tests.support.federations.home_made_traces import build_home_made_trace
from tests.support.federations.traced_decisions import ChainLevel, CouncilChain
from tests.vectors.answer_rules import ANSWER_RULES
from tests.vectors.traces import describe_trace

__all__ = ["answer_traces_vector"]


def _build_trace(**changes: dict[str, Any]) -> bytes:
    """Return a trace of the answer no, in a ballot on giving that answer. changes: fields to replace, by part."""

    def edit(name: str, value: Any) -> Any:
        return value | changes[name] if name in changes else value

    return build_home_made_trace(edit, by_answer=True)


def _describe_valid(shows: str, data: bytes, vote: str) -> dict[str, Any]:
    says = describe_trace(data)
    assert says["steps"][-1]["said"] == [["1", vote]], shows
    return {"from": shows, "data": data.hex(), "says": says}


def _describe_refused(why: str, data: bytes) -> dict[str, Any]:
    refusal = verify_trace(read_trace(data))
    assert isinstance(refusal, Refusal), why
    return {"why": why, "data": data.hex(), "rule": refusal.rule}


@default_rules(ANSWER_RULES)
def answer_traces_vector() -> dict[str, Any]:
    """Return the vector of a trace through four councils, and of traces whose signers choose any field."""
    chain = CouncilChain(*map(ChainLevel, ("land", "region", "valley", "mill")))
    whole = chain.trace(chain.decide([[1, 1, "no"]], names_question=True)[0]).encode()
    valid = [
        ("the answer no is a yes in two tiers", whole, "yes"),
        ("an answer of 2/2", _build_trace(effect={"split": [[2, 2, "no"]]}), "yes"),
        ("an answer is a no to another", _build_trace(effect={"split": [[1, 1, "yes"]]}), "no"),
        ("an answer is a no to reasons", _build_trace(proposed={"why": "Too dear."}), "no"),
        ("an answer is a no to a share of 2/2", _build_trace(proposed={"split": [[2, 2, "no"]]}), "no"),
    ]
    refused = {
        "an answer to another question": _build_trace(effect={"ballot": seed("bridge")}),
        "an answer for another parent": _build_trace(effect={"parent": seed("elsewhere")}),
        "an answer in a ballot on another question": _build_trace(proposed={"ballot": seed("bridge")}),
        "an answer in a ballot that instructs no one": _build_trace(proposed={"kind": "part"}),
        "an answer in a ballot with an ill-formed effect": _build_trace(proposed={"split": "no"}),
        "half a vote as an answer": _build_trace(effect={"split": [[1, 2, "no"]]}),
        "a divided vote as an answer": _build_trace(effect={"split": [[1, 2, "no"], [1, 2, "no"]]}),
        "an option as an answer": _build_trace(effect={"split": [[1, 1, [0]]]}),
        "a free choice as an answer": _build_trace(effect={"split": [], "allowed": ["no"]}),
    }
    return {
        "what": "Traces (15.5) in which an answer to a question from above counts (15.6), with the fields of `traces.json`. from: what each one shows.",
        "traces": [_describe_valid(*case) for case in valid],
        "refused": [_describe_refused(*case) for case in refused.items()],
    }
