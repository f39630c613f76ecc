"""The law of tallies: the top's winners are those of a direct count of the members' own lists, weighted by seat.

The expected votes come from what each person meant. Two exceptions are part of the law: a commune with too few lists
leaves its vote to its delegate, and one in which more than half of all give one list has decided.
"""

from collections import Counter
from fractions import Fraction
from random import Random

import pytest

from protocol.codec import encode
from protocol.council.assembly.elections import ELECTION_RULE
from protocol.council.federation.trace_legs import build_first_leg, build_next_leg
from protocol.council.voting.decision_record import read_decision
from protocol.counting.ties import compute_lot_seed
from protocol.light_client.trace import TRACE_FORMAT, Trace, VerifiedTrace, read_trace, verify_leg, verify_trace
from protocol.tellers.ballot_question import BallotQuestion, tally_votes
from tests.attacks.councils import copy_council, insert_signed_epoch, leave
from tests.support.councils.real_charters import DAY, HOUR
from tests.support.federations.tallies import Tree, found_commune, found_federation

OPTIONS = ["Adler", "Birk", "Cato", "Dorn", "Esche"]
LIAR = 3


def draw_ticks(dice, count=5):
    return sorted(dice.sample(range(count), dice.randint(1, 3)))


def draw_ranking(dice):
    return [[one] for one in dice.sample(range(5), dice.randint(2, 5))]


def draw_rival(dice):
    """Tick one of three candidates, as the pages write that."""
    (ticked,) = dice.choices(range(3), (5, 3, 2))
    return [[ticked], [3], [one for one in range(3) if one != ticked]]


KINDS = {
    "ticks": ({"rule": "approval/1", "options": OPTIONS}, draw_ticks),
    "election": (
        {"rule": ELECTION_RULE, "options": [*OPTIONS[:3], "No one"], "settings": {"status_quo": 3}},
        draw_rival,
    ),
    "ranking": ({"rule": "schulze-winning/1", "options": OPTIONS}, draw_ranking),
    "stv": ({"rule": "stv-scottish/1", "options": OPTIONS, "seats": 2}, draw_ranking),
    "scores": (
        {"rule": "score/1", "options": OPTIONS, "settings": {"best": 5}},
        lambda dice: [dice.randint(0, 5) for _ in OPTIONS],
    ),
    "budget": (
        {
            "rule": "equal-shares-cost/1",
            "options": OPTIONS,
            "settings": {"budget": 900, "costs": [410, 330, 190, 130, 70]},
        },
        lambda dice: [[one, 1] for one in draw_ticks(dice)],
    ),
}


class Story:
    """One vote at the top of two or three tiers, with departures, changed answers, late ones, and lying tellers."""

    def __init__(self, kind, levels, seed):
        self.dice = dice = Random(f"{kind} {levels} {seed}")
        self.question, self.draw = KINDS[kind]
        top = found_federation("Top", tellers=dice.choice([1, 4]))
        parents = [top] if levels == 2 else [top, found_federation("North", top), found_federation("South", top)]
        self.communes = [
            found_commune(f"Commune {place} {number}", parent, dice.randint(4, 19), tellers=dice.choice([1, 4]))
            for place, parent in enumerate(parents)
            for number in range(1 if parent.below else dice.randint(3, 4))
        ]
        self.tree = Tree(top)
        self.candidates = [*(one.seat for one in top.below[:3]), None]
        effect = {"effect": {"kind": "elect", "office": "chair", "candidates": self.candidates}}
        lasts = dice.choice([3 * DAY + HOUR, 7 * DAY])
        self.id = self.tree.ask(self.question, lasts, **(effect if kind == "election" else {}))
        self.meant = {one: {} for one in self.communes}
        self.signed = {one: {} for one in self.communes}
        self.present = {one: list(range(len(one.people))) for one in self.communes}
        self.decided = set()
        self.own_minds = {one: self.draw(dice) for one in self.communes}
        self.pasts = {one: [] for one in self.communes}

    def play(self):
        tree = self.tree
        for commune, choice in self.own_minds.items():
            if commune.parent is tree.top:
                tree.cast(commune, choice)
        for _ in range(4):
            tree.go_to(tree.now + 12 * HOUR)
            for commune in self.communes:
                for _ in range(self.dice.randint(1, 1 + len(commune.people) // 2)):
                    self.act(commune)
            tree.work()
        for commune in self.communes:
            if commune.parent is not tree.top and self.find_own_shares(commune) is None:
                commune.answer_above(self.id, self.own_minds[commune])
        tree.go_to(tree.closing)
        for commune in filter(has_liar, self.communes):
            self.count_old_past(commune)
        tree.work()
        tree.go_to(tree.now + HOUR)
        for commune in self.communes:
            self.act_late(commune)
        tree.work()
        return tree.count()

    def act(self, commune):
        dice = self.dice
        meant = self.meant[commune]
        place = dice.choice(self.present[commune])
        roll = dice.random()
        if roll < 0.06 and place:
            leave(commune.world, commune.people[place])
            commune.world.epoch()
            self.present[commune].remove(place)
            meant.pop(place, None)
        elif roll < 0.1 and place in meant:
            signed = self.signed[commune][place]
            commune.world.say(commune.people[place], "motion.withdraw", {"assent": signed}, (signed,))
            del meant[place]
        elif roll < 0.2 and has_liar(commune):
            commune.recount(self.id, teller=LIAR)
            commune.world.epoch()
        else:
            meant[place] = choice = [] if roll > 0.93 else self.draw(dice)
            self.signed[commune][place] = commune.answer(place, self.id, choice)
            self.pasts[commune].append(tuple(commune.council.heads()))
            if 2 * list(meant.values()).count(choice) > len(self.present[commune]):
                self.decided.add(commune)

    def count_old_past(self, commune):
        """Let the liar count first, on some of the answers, and get an epoch that has no others."""
        latest = commune.council.branch.links[-1].operation
        pasts = [one for one in self.pasts[commune] if commune.council.dag.builds_on(one[0], [latest])]
        if pasts:
            count = commune.recount(self.id, teller=LIAR, deps=self.dice.choice(pasts))
            if (record := commune.council.compose([count])) is not None:
                insert_signed_epoch(commune.world, record, *commune.world.tellers[:3])

    def act_late(self, commune):
        """Change an answer after the tally. That must not be the difference between two of them."""
        if commune not in self.decided and self.find_own_shares(commune) is not None:
            lists = Counter(map(encode, self.meant[commune].values()))
            choice = self.draw(self.dice)
            if not lists[encode(choice)]:
                commune.answer(self.dice.choice(self.present[commune]), self.id, choice)

    def find_own_shares(self, commune):
        """Return how a commune's members divide its vote, or None if they leave it to the delegate."""
        if commune in self.decided:
            return [(Fraction(1), commune.list_entries("instruct")[-1]["split"][0][2])]
        lists = [one for one in self.meant[commune].values() if one]
        fewest = max(3, -(-len(self.present[commune]) // 6))
        return [(Fraction(1, len(lists)), one) for one in lists] if len(lists) >= fewest else None

    def list_expected(self, tier):
        if not tier.below:
            return self.find_own_shares(tier) or [(Fraction(1), self.own_minds[tier])]
        parts = [shares for shares in map(self.list_expected, tier.below) if shares[0][1]]
        divisor = 1 if tier is self.tree.top else len(parts)
        return [(share / divisor, choice) for shares in parts for share, choice in shares]

    def count_directly(self, votes):
        """Return the winners of these votes, with the ballot's own lots."""
        ballot = self.tree.ballot
        record = read_decision(ballot.final.record)
        closes = ballot.instances[record["instance"]].closes_of(record["value"])
        seed = compute_lot_seed(ballot.id, record["instance"], [close.nonce for close in closes])
        scale = 1000 if self.question["rule"] == "stv-scottish/1" else 1
        scaled = [(scale * weight, choice) for weight, choice in votes]
        return sorted(tally_votes(BallotQuestion(**self.question), scaled, len(votes), len(votes), seed)["elected"])


def has_liar(commune):
    return len(commune.world.tellers) > LIAR


def add_up(votes):
    total = Counter()
    for weight, choice in votes:
        total[encode(choice)] += weight if choice else 0
    return total


def check_trace(story, commune):
    """Follow the top's result down to the answer of one of a commune's members."""
    tiers = [commune]
    while tiers[0].parent is not None:
        tiers.insert(0, tiers[0].parent)
    legs = []
    step = None
    for tier in tiers:
        load = {one.operation.id: one for one in tier.world.said}.__getitem__
        council = tier.council
        legs.append(build_next_leg(council, load, step) if step else build_first_leg(council, load, story.tree.ballot))
        step = verify_leg(step, legs[-1])
    givers = {story.signed[commune][place] for place, choice in story.meant[commune].items() if choice}
    own = {commune.council.membership_of(id): id for id in step.voices}
    assert own.keys() == set(map(commune.council.membership_of, givers))
    trace = Trace(1, TRACE_FORMAT, legs, load(min(own.values())).bare().encode())
    assert isinstance(verify_trace(read_trace(trace.encode())), VerifiedTrace)


def check_story(story):
    """Play a story and check the law. Return whether only rounding changed the winners."""
    record = story.play()
    tree = story.tree
    expected = story.list_expected(tree.top)
    counted = [vote for child in tree.top.below for vote in tree.find_shares(child)]
    exact = add_up(expected)
    rounded = add_up(counted)
    assert all(0 <= exact[key] - rounded[key] < Fraction(len(tree.top.below), 720_720) for key in exact | rounded)
    is_rounded = +exact != +rounded
    assert len(tree.tiers) > len(story.communes) + 1 or not is_rounded
    is_same = sorted(record["result"]["elected"]) == story.count_directly(expected)
    assert is_same or is_rounded
    if tree.ballot.body.effect is not None:
        winners = [story.candidates[one] for one in record["result"]["elected"]]
        assert list(tree.top.council.head.offices.get("chair", ())) == list(filter(None, winners))
    for commune in story.communes:
        assert len(commune.list_entries()) <= 1
        if commune not in story.decided and story.find_own_shares(commune) is not None:
            check_trace(story, commune)
    for tier in tree.tiers:
        first, *others = tier.world.said
        others.sort(key=lambda one: one.operation.depth + story.dice.choice([0, 0, 0, 9]) * story.dice.random())
        replica = copy_council(tier.world, [first, *others, *sorted(others, key=lambda one: one.operation.depth)])
        assert replica.digest() == tier.council.digest()
    return not is_same


@pytest.mark.slow
@pytest.mark.parametrize("levels", [2, 3])
@pytest.mark.parametrize("kind", KINDS)
def test_the_winners_are_those_of_a_direct_count(kind, levels):
    check_story(Story(kind, levels, 0))
