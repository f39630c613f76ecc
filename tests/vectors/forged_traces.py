"""Build the vector of traces that are forged without a key of the council, and of those that need a warning.

The verdicts and warnings are worked out by hand from 15.5, so the vector can show that this program is wrong.
"""

from msgspec.structs import replace

from folkmoot_protocol.codec import decode, encode
from folkmoot_protocol.council.epoch.signatures import sign_replacement
from folkmoot_protocol.council.federation.trace_legs import build_next_leg
from folkmoot_protocol.ids import digest
from folkmoot_protocol.light_client.trace import MAX_TRACE, verify_leg
from folkmoot_protocol.tellers.signatures import pack_signatures
from tests.support.councils.small_councils import default_rules, seed
from tests.support.federations.federation_ballots import SIMPLE
from tests.support.federations.federations import build_mandate, decide, pack_seals
from tests.support.federations.made_up_traces import (
    HER_TELLER,
    get_epoch,
    let_delegate_vote,
    make_up_epoch,
    pack_trace,
    reverse_result,
    take_over,
)
from tests.support.federations.traced_decisions import ChainLevel, CouncilChain
from tests.vectors.council_histories import open_ballot
from tests.vectors.door_cases import DOOR_RULES

__all__ = ["forged_traces_vector"]


@default_rules(DOOR_RULES)
def forged_traces_vector():
    cases = [*_list_takeovers(), *_list_instructions(), *_list_delegates()]
    return {
        "what": "Forged traces (15.5), and valid ones that need a warning, under `folkmoot/7`, with the fields of `traces.json`. from: what each one shows. warnings: for each leg, `replaced` if members replaced its tellers, and `unbound` if the leg above does not show that its delegate's vote was counted for it.",
        "traces": [case for case in cases if "says" in case],
        "refused": [case for case in cases if "rule" in case],
    }


def _refused(why, rule, *legs):
    return {"why": why, "data": pack_trace(*legs).hex(), "rule": rule}


def _valid(about, legs, steps, warnings):
    return {"from": about, "data": pack_trace(*legs).hex(), "says": {"steps": steps, "own": None}, "warnings": warnings}


def _step(floor, counted, *, ballot=None, said=None, delegate=None):
    return {
        "council": floor.id.hex(),
        "ballot": ballot and ballot.hex(),
        "counted": counted,
        "said": said,
        "delegate": delegate and delegate.key.hex(),
    }


def _list_takeovers():
    chain = CouncilChain(ChainLevel("valley", 4))
    (valley,) = chain.floors
    (ballot,) = chain.decide()
    (leg,) = chain.legs(ballot)
    forged = replace(leg, ballot=reverse_result(leg.ballot))
    first = take_over(valley.id, 1, valley.id)
    yield _refused("a stranger replaces the tellers in epoch 1", "seat-roll", replace(forged, epochs=[first]))

    unsigned = make_up_epoch(valley.id, 1, valley.id, [])
    epochs = [(unsigned, b"", None), take_over(valley.id, 2, digest(unsigned))]
    yield _refused("a stranger's roll is in an unsigned epoch", "seat-order", replace(forged, epochs=epochs))

    founder = valley.people[0]
    members = valley.world.council.branch.links[0].members
    roll = encode([member.data() for member in members.values()])
    record = encode(decode(first[0], MAX_TRACE) | {"roll": digest(roll)})
    signatures = pack_signatures(0, [(founder.device(), sign_replacement(founder.device_seed(), digest(record)))])
    legs = [replace(forged, epochs=[(record, signatures, roll)])]
    steps = [_step(valley, 3, ballot=ballot)]
    yield _valid("the founder replaces the tellers in epoch 1", legs, steps, [["replaced"]])

    signatures = pack_signatures(0, [(founder.device(), sign_replacement(founder.device_seed(), digest(first[0])))])
    epochs = [(first[0], signatures, first[2])]
    yield _refused("the founder signs a replacement with another roll", "seat-roll", replace(forged, epochs=epochs))


def _list_instructions():
    chain = CouncilChain(ChainLevel("valley", 4), ChainLevel("hill"))
    valley, hill = chain.floors
    district = seed("a district of the valley")
    decide(hill.world, hill.people, {"kind": "join", "parent": district})
    ballot = open_ballot(valley.world, valley.duties, SIMPLE)
    instruct = {"kind": "instruct", "parent": valley.id, "ballot": ballot}
    decide(hill.world, hill.people, {**instruct, "split": [[1, 1, "yes"]]})
    first = hill.world.council.head.number
    decide(hill.world, hill.people, {"kind": "office", "office": "chair", "members": [hill.id]})
    decide(hill.world, hill.people, {**instruct, "split": [[1, 2, "no"]]})
    decide(hill.world, hill.people, {**instruct, "parent": district, "split": [[1, 3, "yes"]]})
    decide(hill.world, hill.people, {"kind": "office", "office": "clerk", "members": [hill.id]})
    chain.bring(valley, hill)
    chain.tells(valley, ballot)
    chain.count(0, ballot)
    top, below = chain.legs(ballot)
    steps = [_step(valley, 4, ballot=ballot), _step(hill, 2, said=[["1/2", "no"]])]
    yield _valid("an instruction replaces another, before one for another parent", [top, below], steps, [[], []])

    yes, chair, _, advice, clerk = (get_epoch(hill, first + offset) for offset in range(5))
    epochs = [yes, get_epoch(hill, first, signed=False), chair, advice, clerk]
    why = "an epoch is repeated in place of the one that changed the instruction"
    yield _refused(why, "trace-epochs", top, replace(below, epochs=epochs))

    # A council that was restored from a backup has signed two epochs with one number.
    effects = decode(yes[0], MAX_TRACE)["effects"]
    lost = encode(decode(get_epoch(hill, first + 2)[0], MAX_TRACE) | {"effects": effects})
    epochs = [(lost, pack_seals(lost, hill.world.teller), None), get_epoch(hill, first + 3, signed=False), clerk]
    yield _refused("the instruction is from another history", "trace-epochs", top, replace(below, epochs=epochs))


def _list_delegates():
    chain = CouncilChain(ChainLevel("valley", 4), ChainLevel("hill", 4))
    valley, hill = chain.floors
    ben = hill.people[1]
    seated = get_epoch(valley, valley.world.council.head.number)
    # Ben, the hill's delegate, also belongs to the dale, which has no seat. He offers it the same device.
    dale = ChainLevel("dale")
    dale.world.admit(ben, *dale.people)
    decide(dale.world, dale.people, {"kind": "join", "parent": valley.id})
    dales_mandate = decide(dale.world, dale.people, build_mandate(dale.world, valley.world, ben))
    ballot = let_delegate_vote(chain)
    bare, below = chain.legs(ballot)
    top = replace(bare, epochs=[seated])
    above = _step(valley, 4, ballot=ballot)
    steps = [above, _step(hill, 2, said=[["1", "no"]], delegate=ben)]
    yield _valid("a delegate's vote, with the epoch that admitted the seat", [top, below], steps, [[], []])
    yield _valid("a delegate's vote, without that epoch", [bare, below], steps, [[], ["unbound"]])

    step = verify_leg(None, top)
    foreign = build_next_leg(dale.world.council, dale.load, step, valley.heard(step))
    steps = [above, _step(dale, len(dales_mandate["assents"]), said=[["1", "no"]], delegate=ben)]
    yield _valid(
        "a mandate for the same device from a council without a seat", [top, foreign], steps, [[], ["unbound"]]
    )

    (mandate,) = decode(below.epochs[-1][0], MAX_TRACE)["effects"]
    first = take_over(hill.id, 1, hill.id)
    assents = [seed("assent", str(number)) for number in range(40)]
    second = make_up_epoch(hill.id, 2, digest(first[0]), [{**mandate, "assents": assents}])
    epochs = [first, (second, pack_seals(second, HER_TELLER), None)]
    yield _refused("a stranger replaces the tellers of a lower leg", "seat-roll", top, replace(below, epochs=epochs))

    copy = encode(decode(foreign.epochs[-1][0], MAX_TRACE) | {"effects": [mandate]})
    epochs = [(copy, pack_seals(copy, dale.world.teller), None)]
    yield _refused("another council copies the mandate", "trace-mandate", top, replace(foreign, epochs=epochs))
