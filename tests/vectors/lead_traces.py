"""Build the vector of traces in which the lead of a council counts (15.5)."""

from typing import Any

from folkmoot_protocol.council.federation.trace_legs import build_first_leg, build_next_leg
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.light_client.instruction import MAX_INSTRUCTIONS
from folkmoot_protocol.light_client.trace import TRACE_FORMAT, Trace, read_trace, verify_leg, verify_trace
from tests.support.councils.small_councils import seed
from tests.support.federations.endorsing_federations import TieredWorld
from tests.support.federations.home_made_traces import build_home_made_trace
from tests.support.federations.leads import answer, build_answer, federate, found_commune
from tests.vectors.traces import describe_trace

__all__ = ["build_relayed_trace", "lead_traces_vector"]


def build_relayed_trace() -> bytes:
    """Return the trace of an endorsement through a relay, down to one of three members of seven who answered yes."""
    mill = found_commune("Mill", 7)
    valley = federate(mill, name="Valley")
    land = federate(valley, name="Land")
    _, text = land.adopt()
    ballot = land.ask(text)
    relay = valley.ask(text, effect={"kind": "instruct", "parent": land.id, "ballot": ballot})
    answer(mill, range(3), build_answer(valley, relay, "yes"))
    for tier, asking in ((valley, relay), (land, ballot)):
        tier.bring(0)
        tier.tells(0, asking)
        tier.count(asking)
    assert land.came_of(ballot)["kind"] == "in-force"
    return _write_trace(ballot, land, valley, mill)


def _write_trace(ballot: bytes, *tiers: TieredWorld) -> bytes:
    legs = []
    step = None
    for tier in tiers:
        council = tier.world.council
        said = {envelope.operation.id: envelope for envelope in tier.world.said}
        if step is None:
            legs.append(build_first_leg(council, said.__getitem__, council.ballot_box.ballots[ballot]))
        else:
            legs.append(build_next_leg(council, said.__getitem__, step, ()))
        step = verify_leg(step, legs[-1])
    return Trace(1, TRACE_FORMAT, legs, said[min(step.voices)].bare().encode()).encode()


def _build_trace(later: Any = lambda lead: [], *, by_answer: bool = False, **changes: Any) -> bytes:
    """Return a trace of a lead for no.

    later: takes that entry, and returns those that follow it.
    changes: fields to replace, by part.
    """

    def edit(name: str, value: Any) -> Any:
        return value | changes[name] if name in changes else value

    return build_home_made_trace(edit, by_answer=by_answer, by_lead=lambda lead: [lead, *later(lead)])


def _name_question(lead: dict[str, Any], **fields: Any) -> dict[str, Any]:
    return {"kind": "lead", "parent": lead["parent"], "ballot": lead["ballot"], **fields}


def _list_other_leads(lead: dict[str, Any]) -> list[dict[str, Any]]:
    """Return enough leads on higher questions to push this one out of the table."""
    questions = (b"\xff" * 30 + number.to_bytes(2) for number in range(MAX_INSTRUCTIONS))
    return [_name_question(lead, ballot=question, choice=0) for question in questions]


def _describe_valid(shows: str, data: bytes, vote: str) -> dict[str, Any]:
    says = describe_trace(data)
    assert says["steps"][-1]["said"] == [["1", vote]], shows
    return {"from": shows, "data": data.hex(), "says": says}


def _describe_refused(why: str, data: bytes) -> dict[str, Any]:
    refusal = verify_trace(read_trace(data))
    assert isinstance(refusal, Refusal), why
    return {"why": why, "data": data.hex(), "rule": refusal.rule}


def lead_traces_vector() -> dict[str, Any]:
    """Return the vector of a trace through a relay, and of traces whose signers choose any field."""
    as_lead = {"kind": "lead", "choice": "no"}
    as_instruction = {"kind": "instruct", "split": [[1, 1, "no"]]}
    valid = [
        ("three answers lead, and a relay passes that on as a lead", build_relayed_trace(), "yes"),
        ("a lead on the ballot, whose `split` is not read", _build_trace(effect={"split": [[1, 1, "yes"]]}), "no"),
        ("a later lead replaces it", _build_trace(lambda lead: [lead | {"choice": "yes"}]), "yes"),
        ("a lead on X is a yes to the same choice", _build_trace(by_answer=True), "yes"),
        ("a lead on X is a no to another", _build_trace(by_answer=True, effect={"choice": "yes"}), "no"),
    ]
    refused = {
        "a lead that has ended": _build_trace(lambda lead: [_name_question(lead)]),
        "a lead that an ill-formed `instruct` removed": _build_trace(lambda lead: [_name_question(lead, kind="instruct")]),
        "a lead that later ones pushed out": _build_trace(_list_other_leads),
        "a lead on another ballot": _build_trace(effect={"ballot": seed("bridge")}),
        "a lead for another parent": _build_trace(effect={"parent": seed("elsewhere")}),
        "a lead with too long a choice": _build_trace(effect={"choice": "n" * 2048}),
        "a lead without assents": _build_trace(lambda lead: [_name_question(lead, choice="no")]),
        "a lead on X that is no text": _build_trace(by_answer=True, effect={"choice": [0]}),
        "a lead on X in a ballot on another question": _build_trace(by_answer=True, proposed={"ballot": seed("bridge")}),
        "an instruction where a lead counted": _build_trace(effect=as_instruction),
        "a lead where an instruction counted": build_home_made_trace(lambda name, value: value | as_lead if name == "effect" else value),
    }  # fmt: skip
    return {
        "what": "Traces (15.5) in which a lead counts, with the fields of `traces.json`. from: what each one shows.",
        "traces": [_describe_valid(*case) for case in valid],
        "refused": [_describe_refused(*case) for case in refused.items()],
    }
