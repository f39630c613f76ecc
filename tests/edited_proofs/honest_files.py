"""Honest proof files of every kind, in families that share councils, so that their parts fit into each other."""

import json
from functools import cache
from pathlib import Path
from typing import NamedTuple

from msgspec.structs import replace

import tests.vectors
from folkmoot_protocol.council.assembly.assembly_file import build_assembly_file
from folkmoot_protocol.council.federation.trace_legs import build_first_leg
from folkmoot_protocol.council.voting.certificate import read_certificate
from folkmoot_protocol.council.voting.seal import compute_seal
from folkmoot_protocol.light_client.trace import TRACE_FORMAT, Trace
from tests.attacks.councils import new_tellers
from tests.support.assemblies.checked_files import MINUTE, SavingCouncil
from tests.support.assemblies.small_assemblies import ADA, BEN, CYD
from tests.support.councils.small_councils import Teller
from tests.support.federations.federation_ballots import SIMPLE
from tests.support.federations.federations import decide, epochs_of
from tests.support.federations.traced_decisions import ChainLevel, CouncilChain
from tests.support.federations.traced_tallies import MOVER, get_tallied_vote
from tests.vectors.council_histories import cast_in_ballot, open_ballot, replace_tellers

from .counted_votes import SCENES
from .trees import unpack

_FOUR_TELLERS = tuple(map(Teller, ("barn", "inn", "forge", "school")))
_VECTORS = {
    "certificates-door.json": (0, 9, 13, 15, 16, 20, 21, 22, 23, 25, 26, 27, 28, 30, 31, 32),
    "certificates-door-assembly.json": (0, 1, 5, 6, 9),
    "certificates.json": (0, 16),
}
"""The positions of honest certificates that differ in their fields, rules or outcomes."""


class HonestFile(NamedTuple):
    """epochs: all true epochs of a trace's councils, which every member above them can read."""

    name: str
    family: str
    data: bytes
    epochs: tuple = ()

    @property
    def record(self):
        """The signed result of the file's first vote."""
        file = unpack(self.data)
        if "legs" in file:
            return unpack(file["legs"][0]["ballot"]["record"])
        return unpack((unpack(file["certificates"][0]) if "certificates" in file else file)["record"])

    @property
    def seal(self):
        return compute_seal(self.record["council"], self.record["tellers"])


@cache
def list_honest_files():
    traces = (*_trace_three_tiers(), _trace_changed_instruction(), _trace_delegate(), _trace_one_council())
    return [*traces, *_trace_tallies(), *_list_assembly_files(), *_list_certificates()]


def _list_certificates():
    for name, hold_vote in SCENES.items():
        yield from _with_and_without_votes(name, name, hold_vote().certificate.encode())
    for name, positions in _VECTORS.items():
        cases = json.loads(Path(tests.vectors.__file__).with_name(name).read_text())["certificates"]
        for position in positions:
            yield from _with_and_without_votes(f"{name} {position}", name, bytes.fromhex(cases[position]["file"]))


def _with_and_without_votes(name, family, data):
    yield HonestFile(name, family, data)
    certificate = read_certificate(data)
    assembly = certificate.assembly and replace(certificate.assembly, gives=None)
    evidence = dict.fromkeys(("roll", "closes", "casts", "devices", "keys", "turns", "back"))
    bare = replace(certificate, assembly=assembly, **evidence).encode()
    if bare != data:
        yield HonestFile(f"{name} without votes", family, bare)


def _list_assembly_files():
    hall = SavingCouncil()
    call = hall.call(*((f"Our {office}", "schulze-winning/1", None, office, False) for office in ("clerk", "chair")))
    hall.reach(call)
    for item, voters in enumerate([(ADA, BEN, CYD), ()]):
        ballot = hall.open(call, item)
        for who in voters:
            cast_in_ballot(hall.world, ballot, who, [[0], [1]])
        hall.wait(3 * MINUTE)
    council = hall.world.council
    for casts, suffix in ((True, ""), (False, " without votes")):
        file = build_assembly_file(council.assemblies[call], council.branch.links, hall.load, casts=casts)
        yield HonestFile(f"assembly{suffix}", "assembly", file.encode())
        for number, data in enumerate(file.certificates):
            yield HonestFile(f"assembly's vote {number}{suffix}", "assembly", data)


def _hand_over(floor, tellers):
    effect = new_tellers(floor.world.council, *tellers, profile=str(len(tellers)))
    decide(floor.world, floor.people, effect.data())
    floor.world.tellers = tellers


def _save_trace(name, chain, trace):
    epochs = [epoch for floor in chain.floors for epoch in epochs_of(floor.world.council, floor.world.said)]
    return HonestFile(name, name, trace.encode(), tuple(epochs))


def _trace_three_tiers():
    chain = CouncilChain(ChainLevel("region", 4), ChainLevel("town"), ChainLevel("mill"))
    ballots = chain.decide([[2, 3, "yes"], [1, 3, "no"]])
    traces = {"trace of three tiers": chain.trace(ballots[0], 1)}
    for floor, ballot in zip(chain.floors[1:], ballots[1:], strict=True):
        leg = build_first_leg(floor.world.council, floor.load, floor.world.council.ballot_box.ballots[ballot])
        traces[f"trace of the {floor.name} alone"] = Trace(1, TRACE_FORMAT, [leg], None)
    _hand_over(chain.floors[1], _FOUR_TELLERS)
    return [_save_trace(name, chain, trace) for name, trace in traces.items()]


def _trace_changed_instruction():
    valley = ChainLevel("valley", 4)
    hill = ChainLevel("hill", 4)
    chain = CouncilChain(valley, hill)
    ballot = open_ballot(valley.world, valley.duties, SIMPLE)
    for choice, office in (("yes", "chair"), ("no", "clerk")):
        instruction = {"kind": "instruct", "parent": valley.id, "ballot": ballot, "split": [[1, 1, choice]]}
        decide(hill.world, hill.people, instruction)
        decide(hill.world, hill.people, {"kind": "office", "office": office, "members": [hill.id]})
    chain.bring(valley, hill)
    chain.tells(valley, ballot)
    chain.count(0, ballot)
    return _save_trace("trace of a changed instruction", chain, chain.trace(ballot))


def _trace_delegate():
    """Members have replaced the parent's tellers before the vote. Both councils get others after it."""
    shore = ChainLevel("shore")
    port = ChainLevel("port")
    chain = CouncilChain(shore, port)
    replace_tellers(shore.world, shore.people, *_FOUR_TELLERS, profile="4")
    shore.world.tellers = _FOUR_TELLERS
    ballot = open_ballot(shore.world, shore.duties, SIMPLE)
    vote = {"ballot": ballot, "revision": 0, "choice": "no"}
    shore.world.say(port.people[1], "ballot.cast", vote, (ballot,), device=5)
    chain.count(0, ballot)
    trace = chain.trace(ballot)
    _hand_over(shore, (Teller("pier"),))
    _hand_over(port, _FOUR_TELLERS)
    return _save_trace("trace of a delegate's vote", chain, trace)


def _trace_tallies():
    vote = get_tallied_vote()
    epochs = tuple(epoch for tier in vote.tree.tiers for epoch in epochs_of(tier.council, tier.world.said))
    traces = {
        "trace of tallies": vote.trace(vote.mill, vote.answers[MOVER]),
        "trace of a decision in a tally": vote.trace(vote.barn),
        "trace of a delegate's answer in a tally": vote.trace(vote.pond),
    }
    return [HonestFile(name, "tallies", trace.encode(), epochs) for name, trace in traces.items()]


def _trace_one_council():
    chain = CouncilChain(ChainLevel("village"))
    trace = Trace(1, TRACE_FORMAT, chain.legs(chain.decide()[0]), None)
    _hand_over(chain.floors[0], _FOUR_TELLERS)
    return _save_trace("trace of one council", chain, trace)
