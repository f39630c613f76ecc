"""The law of tallies: the top's winners are those of a direct count of the members' own lists, weighted by seat."""

from collections import Counter
from fractions import Fraction

from folkmoot_protocol.codec import encode
from folkmoot_protocol.council.federation.trace_legs import build_first_leg, build_next_leg
from folkmoot_protocol.counting.ties import compute_lot_seed
from folkmoot_protocol.errors import Refusal
from folkmoot_protocol.light_client.trace import (
    TRACE_FORMAT,
    Trace,
    VerifiedTrace,
    read_trace,
    verify_leg,
    verify_trace,
)
from folkmoot_protocol.tellers.ballot_question import BallotQuestion, tally_votes
from tests.attacks.councils import copy_council

from .answer_stories import BrokenLaw
from .tally_stories import Story, is_padding


def check_tally_story(setting):
    """Play a story, and raise `BrokenLaw` if it breaks one. Return how its winners compare with the direct count's."""
    story = Story(setting)
    record = story.play()
    tree = story.tree
    _require("once", story, all(len(one.list_entries()) <= 1 for one in story.communes))
    expected = [vote for vote in story.list_expected(tree.top) if not is_padding(vote[1])]
    exact = _add_up(expected)
    counted = _add_up(vote for child in tree.top.below for vote in tree.find_shares(child))
    rounding = Fraction(len(tree.top.below), 720_720) if setting.levels > 2 else 0
    _require("counted", story, all(exact[key] - counted[key] <= rounding for key in exact))
    _require("weight", story, all(counted[key] <= exact[key] for key in counted))
    is_same = sorted(record["result"]["elected"]) == _count_directly(story, record, expected)
    _require("winners", story, is_same or +exact != +counted)
    if tree.ballot.body.effect is not None:
        winners = filter(None, (story.candidates[one] for one in record["result"]["elected"]))
        _require("winners", story, list(tree.top.council.head.offices.get("chair", ())) == list(winners))
    _require("traced", story, all(_is_traced(story, one) for one in story.communes if story.has_tally(one)))
    _require("agreed", story, all(_is_agreed(story, tier) for tier in tree.tiers))
    return "the same winners" if is_same else "other winners through rounding"


def _require(law, story, holds):
    if not holds:
        raise BrokenLaw(law, story)


def _add_up(votes):
    total = Counter()
    for weight, choice in votes:
        total[encode(choice)] += weight if choice else 0
    return total


def _count_directly(story, record, votes):
    """Return the winners of these votes, with the ballot's own lots."""
    ballot = story.tree.ballot
    closes = ballot.instances[record["instance"]].closes_of(record["value"])
    seed = compute_lot_seed(ballot.id, record["instance"], [close.nonce for close in closes])
    scale = 1000 if story.question["rule"] == "stv-scottish/1" else 1
    scaled = [(scale * weight, choice) for weight, choice in votes]
    return sorted(tally_votes(BallotQuestion(**story.question), scaled, len(votes), len(votes), seed)["elected"])


def _is_traced(story, commune):
    """Return whether the top's result leads down to the answers of a commune's members. Padding may be lost."""
    lists = {story.signed[commune][place]: choice for place, choice in story.meant[commune].items() if choice}
    honest = {id for id, choice in lists.items() if not is_padding(choice)}
    if not honest:
        return True
    tiers = [commune]
    while tiers[0].parent is not None:
        tiers.insert(0, tiers[0].parent)
    legs = []
    step = None
    for tier in tiers:
        load = {one.operation.id: one for one in tier.world.said}.__getitem__
        council = tier.council
        legs.append(build_next_leg(council, load, step) if step else build_first_leg(council, load, story.tree.ballot))
        if isinstance(legs[-1], Refusal):
            return False
        step = verify_leg(step, legs[-1])
    find_member = commune.council.membership_of
    own = {find_member(id): id for id in step.voices}
    if not set(map(find_member, honest)) <= own.keys() <= set(map(find_member, lists)):
        return False
    trace = Trace(1, TRACE_FORMAT, legs, load(own[find_member(min(honest))]).bare().encode())
    return isinstance(verify_trace(read_trace(trace.encode())), VerifiedTrace)


def _is_agreed(story, tier):
    """Return whether a replica that gets the operations in another order has the same digest."""
    dice = story.dice
    first, *others = tier.world.said
    others.sort(key=lambda one: one.operation.depth + dice.choice([0, 0, 0, 9]) * dice.random())
    replica = copy_council(tier.world, [first, *others, *sorted(others, key=lambda one: one.operation.depth)])
    return replica.digest() == tier.council.digest()
