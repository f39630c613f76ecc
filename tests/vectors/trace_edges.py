"""Build the vector of traces under `folkmoot/7` with unusual signatures and mandates.

The verdicts are worked out by hand from 15.5, so the vector can show that this program is wrong.
"""

from collections.abc import Iterator
from typing import Any

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.epoch.signatures import pack_signatures, sign_epoch
from folkmoot_protocol.council.voting.decision_record import decision_message
from folkmoot_protocol.ids import digest
from folkmoot_protocol.keys import DECISION_DOMAIN, sign
from folkmoot_protocol.light_client.trace import MAX_TRACE
from tests.support.councils.small_councils import Teller, default_rules
from tests.support.federations.federation_ballots import SIMPLE
from tests.support.federations.traced_decisions import ChainLevel, CouncilChain
from tests.vectors.council_histories import open_ballot
from tests.vectors.door_cases import DOOR_RULES

__all__ = ["trace_edges_vector"]

_Cases = Iterator[tuple[str, dict[str, Any], str | None]]
"""What each case shows, its leg, and the rule by which it is refused, or None if it is valid."""


@default_rules(DOOR_RULES)
def trace_edges_vector() -> dict[str, Any]:
    """Return variants of one trace, from a ballot with four votes to a delegate's mandate with two assents."""
    chain = CouncilChain(ChainLevel("shore", 4), ChainLevel("port"))
    shore, port = chain.floors
    ada, ben, _ = port.people
    ballot = open_ballot(shore.world, shore.duties, SIMPLE)
    shore.world.say(ben, "ballot.cast", {"ballot": ballot, "revision": 0, "choice": "no"}, (ballot,), device=5)
    chain.count(0, ballot)
    trace = decode(chain.trace(ballot).encode(), MAX_TRACE)
    top, base = trace["legs"]
    cases = [(about, [leg, base], rule) for about, leg, rule in _vary_ballot(top, shore.world.tellers)]
    cases += [(about, [top, leg], rule) for about, leg, rule in _vary_mandates(base, port.world.teller)]
    cases.append(("the first leg has `spoken`", [top | {"spoken": base["spoken"]}, base], "trace-seat"))
    files = [(about, encode(trace | {"legs": legs}).hex(), rule) for about, legs, rule in cases]
    steps = [
        {"council": shore.id.hex(), "ballot": ballot.hex(), "counted": 4, "said": None, "delegate": None},
        {"council": port.id.hex(), "ballot": None, "counted": 2, "said": [["1", "no"]], "delegate": ben.key.hex()},
    ]
    says = {"steps": steps, "own": ada.device().hex()}
    return {
        "what": "Traces (15.5) with unusual signatures and mandates, under `folkmoot/7`, with the fields of `traces.json`. from: what each one shows.",
        "traces": [{"from": about, "data": data, "says": says} for about, data, rule in files if not rule],
        "refused": [{"why": about, "data": data, "rule": rule} for about, data, rule in files if rule],
    }


def _vary_ballot(leg: dict[str, Any], tellers: tuple[Teller, ...]) -> _Cases:
    def signed(*signers: Teller, false: tuple[Teller, ...] = (), **changed: Any) -> dict[str, Any]:
        record = encode(decode(leg["ballot"]["record"], MAX_TRACE) | changed)
        pairs = [(one.key, sign(one.seed, DECISION_DOMAIN, decision_message(record, 0))) for one in signers]
        signatures = pack_signatures(0, [*pairs, *((one.key, bytes(64)) for one in false)])
        return leg | {"ballot": leg["ballot"] | {"record": record, "signatures": signatures}}

    two, three, stranger = tellers[:2], tellers[:3], Teller("stranger")
    yield "q valid signatures and a false one", signed(*three, false=tellers[3:]), None
    yield "q valid signatures and a stranger's", signed(*three, stranger), None
    yield "q - 1 valid signatures and two false ones", signed(*two, false=tellers[2:]), "trace-signatures"
    yield "q - 1 valid signatures and a stranger's", signed(*two, stranger), "trace-signatures"
    yield "a signed record that names another council", signed(*three, council=bytes(32)), "trace-tellers"
    yield "a signed record that names other tellers", signed(*three, tellers=bytes(32)), "trace-tellers"
    for outcome in ("extended", "sealed"):
        yield f"a signed record with the outcome `{outcome}`", signed(*three, outcome=outcome), "trace-decision"


def _vary_mandates(leg: dict[str, Any], teller: Teller) -> _Cases:
    ((data, _, _),) = leg["epochs"]
    first = decode(data, MAX_TRACE)

    def signed(*effects_by_epoch: list[dict[str, Any]]) -> dict[str, Any]:
        epochs, previous = [], first["previous"]
        for number, effects in enumerate(effects_by_epoch, first["number"]):
            record = encode(first | {"number": number, "previous": previous, "effects": effects})
            previous = digest(record)
            epochs.append([record, pack_signatures(0, [(teller.key, sign_epoch(teller.seed, previous, 0))]), None])
        return leg | {"epochs": epochs}

    # Both name the same device, but only `own` has the assent with which the trace ends.
    (own,) = first["effects"]
    other = own | {"assents": [bytes(32)]}
    yield "an assent to the first of two mandates in an epoch", signed([own, other]), None
    yield "an assent to the second of two mandates in an epoch", signed([other, own]), "trace-voice"
    yield "an assent to the mandate in the later epoch", signed([other], [own]), None
    yield "an assent to the mandate in the earlier epoch", signed([own], [other]), "trace-voice"
    for proof in ("grant", "possession"):
        unproven = {"delegates": [own["delegates"][0] | {proof: bytes(64)}]}
        yield f"a later mandate with a false `{proof}` changes nothing", signed([own], [other | unproven]), None
        yield f"the only mandate has a false `{proof}`", signed([own | unproven]), "trace-mandate"
