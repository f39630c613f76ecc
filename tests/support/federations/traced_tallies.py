"""A vote through three tiers, in which a middle tier adds up a tally, a decision, a lead and a delegate's answer."""

from functools import cache
from types import SimpleNamespace
from typing import NamedTuple

from folkmoot_protocol.council.federation.trace_legs import build_first_leg, build_next_leg
from folkmoot_protocol.light_client.trace import TRACE_FORMAT, Trace, verify_leg
from tests.attacks.councils import leave
from tests.support.councils.changing_rolls import readmit
from tests.support.councils.roll_changes import enrol
from tests.support.federations.brought_traces import bring_traces_down
from tests.support.federations.tallies import Tier, Tree, found_commune, found_federation

ROOFERS = {"rule": "approval/1", "options": ["Adler", "Birk", "Cato", "Dorn"]}
MOVER, TWIN, SECOND_DEVICE, NONSENSE, LEAVER, LATE = range(6)
"""The places of Mill's members. The twin assents to the mover's list, and the leaver comes back after the tally."""


class TalliedVote(NamedTuple):
    """Land has the seats Fort and Valley, and Valley the others. answers: Mill's operations, by the members' places."""

    tree: Tree
    fort: Tier
    valley: Tier
    mill: Tier
    barn: Tier
    kiln: Tier
    pond: Tier
    answers: dict

    def trace(self, last, own=None):
        return build_trace(self.tree, last, own)


def build_trace(tree, last, own=None):
    """Return the trace down to the council `last` with all ids, and with its operation `own`."""
    tiers = [last]
    while tiers[0].parent is not None:
        tiers.insert(0, tiers[0].parent)
    legs = [build_first_leg(tiers[0].council, _load(tiers[0]), tree.ballot)]
    step = verify_leg(None, legs[0])
    for tier in tiers[1:]:
        heard = [one for one in tier.parent.world.said if one.operation.id in step.voices]
        legs.append(build_next_leg(tier.council, _load(tier), step, heard))
        step = verify_leg(step, legs[-1])
    return Trace(1, TRACE_FORMAT, legs, own and _load(last)(own).bare().encode())


def _load(tier):
    return {one.operation.id: one for one in tier.world.said}.__getitem__


def bring_down(folder, *tiers):
    """Let the teller of each of these councils bring the traces from the one before."""
    floors = [SimpleNamespace(name=one.council.charter.name, world=one.world, id=one.id) for one in tiers]
    folder.mkdir(exist_ok=True)
    bring_traces_down(folder, SimpleNamespace(floors=floors))


@cache
def get_tallied_vote():
    """Return a vote that no test may change."""
    return hold_tallied_vote()


def hold_tallied_vote(question=ROOFERS, spell=lambda ticks: ticks):
    """spell: turns the numbers of some options into a choice."""
    land = found_federation("Land")
    fort = found_commune("Fort", land, 3)
    valley = found_federation("Valley", land)
    sizes = {"Mill": 6, "Barn": 1, "Kiln": 6, "Pond": 1}
    mill, barn, kiln, pond = (found_commune(name, valley, size) for name, size in sizes.items())
    tree = Tree(land)
    ballot = tree.ask(question)
    enrol(mill.world, mill.people[SECOND_DEVICE], mill.people[SECOND_DEVICE].device_seed(1))
    mill.world.epoch()
    answers = {MOVER: mill.answer(MOVER, ballot, spell([0, 1]))}
    answers[TWIN] = mill.world.assent(mill.people[TWIN], answers[MOVER])
    answers[SECOND_DEVICE] = mill.answer(SECOND_DEVICE, ballot, spell([2]), device=1)
    answers[NONSENSE] = mill.answer(NONSENSE, ballot, spell([9]))
    answers[LEAVER] = mill.answer(LEAVER, ballot, spell([0, 3]))
    barn.answer(0, ballot, spell([0]))
    pond.answer_above(ballot, spell([1]))
    for place in range(3):
        fort.answer(place, ballot, spell([place]))
        kiln.answer(place, ballot, spell([0]))
    tree.work()
    kiln.is_off = True
    tree.close()
    answers[LATE] = mill.answer(LATE, ballot, spell([3]))
    leave(mill.world, mill.people[LEAVER])
    mill.world.epoch()
    readmit(mill.world, mill.people[LEAVER], 1, *mill.people[:LEAVER], invitation=mill.world.invite(mill.people[0]))
    mill.world.epoch()
    assert len(mill.council.head.members) == len(mill.people), mill.council.branch.links[-1].effects
    tree.count()
    return TalliedVote(tree, fort, valley, mill, barn, kiln, pond, answers)
