"""Build the vector of traces, files that connect a decision to people's votes in the councils below.

It has valid traces with what they prove, and files that must be refused.
"""

from typing import Any

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.epoch.signatures import pack_signatures
from folkmoot_protocol.council.voting.decision_record import decision_message
from folkmoot_protocol.errors import Malformed, Refusal
from folkmoot_protocol.keys import DECISION_DOMAIN, sign
from folkmoot_protocol.light_client.trace import TraceStep, VerifiedTrace, read_trace, verify_trace
from tests.attacks.councils import new_tellers
from tests.support.councils.small_councils import Teller, default_rules
from tests.support.federations.federation_ballots import SIMPLE
from tests.support.federations.federations import decide
from tests.support.federations.traced_decisions import ChainLevel, CouncilChain
from tests.vectors.council_histories import open_ballot
from tests.vectors.door_cases import DOOR_RULES

__all__ = ["describe_trace", "door_traces_vector", "traces_vector"]


def traces_vector(voter: int = 2) -> dict[str, Any]:
    """Return the vector of two valid traces, and of damaged and forged copies of them.

    voter: the number of the person at whose assent the second trace ends.
    """
    instructed, free = _build_instructed_trace(), _build_free_trace(voter)
    return {
        "what": "Traces (15.5): files, and what each proves from the top down: councils, their ballots (null: a motion), what the seat said above and whose choice it was (null: the council's own), and who signed the cast or assent at the end; and files that must be refused.",
        "traces": [{"data": data.hex(), "says": describe_trace(data)} for data in (instructed, free)],
        "refused": [
            {"why": why, "data": data.hex(), "rule": _rule(data)}
            for why, data in [
                *_list_broken_copies(decode(instructed, len(instructed))),
                *_list_forged_copies(decode(free, len(free))),
            ]
        ],
    }


@default_rules(DOOR_RULES)
def door_traces_vector() -> dict[str, Any]:
    """Return the same traces through councils under `folkmoot/7`."""
    # The second assent decides the mandate, so the third does not count.
    return traces_vector(voter=1) | {"what": "As `traces.json`, but all councils are under `folkmoot/7`."}


def _build_instructed_trace() -> bytes:
    """Return an encoded trace through three councils, in which each seat voted as its council had instructed."""
    tower = CouncilChain(ChainLevel("valley", 4), ChainLevel("town"), ChainLevel("mill"))
    return tower.trace(tower.decide([[2, 3, "yes"], [1, 3, "no"]])[0], 1).encode()


def _build_free_trace(voter: int) -> bytes:
    """Return an encoded trace in which a delegate chose the vote, after the parent council had replaced its tellers."""
    tower = CouncilChain(ChainLevel("shore", 4), ChainLevel("port"))
    shore, port = tower.floors
    inn = Teller("inn")
    decide(shore.world, shore.people, {"kind": "tellers", **new_tellers(shore.world.council, inn).data()})
    shore.world.tellers = (inn,)
    ballot = open_ballot(shore.world, shore.duties, SIMPLE)
    body = {"ballot": ballot, "revision": 0, "choice": "no"}
    shore.world.say(port.people[1], "ballot.cast", body, (ballot,), device=5)
    tower.count(0, ballot)
    return tower.trace(ballot, voter).encode()


def describe_trace(data: bytes) -> dict[str, Any]:
    """Return what an encoded trace proves, in the form in which the vector stores it."""
    verified = verify_trace(read_trace(data))
    assert isinstance(verified, VerifiedTrace), verified
    return {
        "steps": [_describe_step(step) for step in verified.steps],
        "own": verified.own and verified.own.author.hex(),
    }


def _describe_step(step: TraceStep) -> dict[str, Any]:
    word = step.word
    return {
        "council": step.line.council.hex(),
        "ballot": step.decided and step.decided.ballot.hex(),
        "counted": len(step.voices),
        "said": word and [[str(share), choice] for share, choice in word.parts],
        "delegate": word and word.delegate and word.delegate.hex(),
    }


def _rule(data: bytes) -> str:
    try:
        result = verify_trace(read_trace(data))
    except Malformed as error:
        return error.rule
    assert isinstance(result, Refusal), result
    return result.rule


def _list_broken_copies(value: dict[str, Any]) -> list[tuple[str, bytes]]:
    top, mid, base = value["legs"]
    ballot = top["ballot"]
    legs: dict[str, Any] = {
        "a council between is left out": [top, base],
        "a cast that was not counted": [{**top, "ballot": {**ballot, "counted": ballot["counted"][:-1]}}, mid, base],
        "the ballot of another council": [{**top, "ballot": mid["ballot"]}, mid, base],
        "without the epoch that tells the seat": [top, {**mid, "epochs": []}, base],
        "an epoch that nobody signed": [top, {**mid, "epochs": [[mid["epochs"][-1][0], b"", None]]}, base],
        "another founding": [top, {**mid, "founding": base["founding"]}, base],
        "no council": [],
    }
    files = [(why, encode({**value, "legs": changed})) for why, changed in legs.items()]
    files.append(("somebody else's cast", encode({**value, "own": top["ballot"]["opening"]})))
    files.append(("another version", encode({**value, "version": 2})))
    return [*files, ("cut short", encode(value)[:-1])]


def _unsign(envelope: bytes) -> bytes:
    """Return an encoded operation with a false signature. Its id stays the same."""
    header, _, contents = decode(envelope, len(envelope))
    return encode([header, bytes(64), contents])


def _list_forged_copies(value: dict[str, Any]) -> list[tuple[str, bytes]]:
    """Return copies of a trace in which a delegate voted, each with one false signature or operation, and its fault."""
    top, base = value["legs"]
    ballot, alone = top["ballot"], {**value, "own": None}
    signed = decode(ballot["signatures"], len(ballot["signatures"]))
    (key, _), *others = signed["signatures"]
    stranger = Teller("stranger")
    by_stranger = sign(stranger.seed, DECISION_DOMAIN, decision_message(ballot["record"], signed["round"]))
    ballots = {
        "a result without signatures": {"signatures": pack_signatures(signed["round"], [])},
        "a result with a false signature": {"signatures": pack_signatures(signed["round"], [(key, bytes(64)), *map(tuple, others)])},
        "a result that a stranger signed": {"signatures": pack_signatures(signed["round"], [(stranger.key, by_stranger)])},
        "an opening with a false signature": {"opening": _unsign(ballot["opening"])},
        "another operation as the opening": {"opening": base["spoken"]},
    }  # fmt: skip
    files = {why: {**alone, "legs": [{**top, "ballot": ballot | changed}]} for why, changed in ballots.items()}
    files["a founding with a false signature"] = {**alone, "legs": [{**top, "founding": _unsign(top["founding"])}]}
    files["a delegate's vote with a false signature"] = {
        **alone,
        "legs": [top, {**base, "spoken": _unsign(base["spoken"])}],
    }
    files["one's own vote with a false signature"] = {**value, "own": _unsign(value["own"])}
    files["one's own vote did not count in the last council"] = {**value, "own": base["spoken"]}
    files["another sort of file"] = {**alone, "legs": [top], "sort": "folkmoot certificate"}
    return [(why, encode(file)) for why, file in files.items()]
