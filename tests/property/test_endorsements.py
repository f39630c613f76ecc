"""Property tests of endorsements: enough communes have agreed to each text of a federation that is in force.

The same operations in any order put the same texts in force.
"""

from collections.abc import Callable
from random import Random
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot_protocol.council.charter import parse_charter
from tests.support.councils.operation_delivery import build_replica, comparable_state, deliver
from tests.support.councils.random_councils import pick
from tests.support.federations.endorsing_federations import TieredWorld, found_commune, found_federation
from tests.support.federations.federations import VALLEY
from tests.support.harness.strategies import limit_examples, orders

Act = tuple[int, int, int, int]
HALF = ["more_than", 1, 2]
LOW = {"admission": ["at_least", 1, 2], "adoption": ["at_least", 1, 2], "charter": HALF, "removal": HALF}
"""Thresholds of a federation's charter that its four founders can reach without any commune."""


class FederationScenario:
    """A federation of three communes with 3, 3 and 8 people.

    Each method is one random action. Its arguments `who`, `what` and `how` are numbers that select a variant.
    """

    def __init__(self) -> None:
        self.top: TieredWorld = found_federation(
            found_commune("mill"), found_commune("barn"), found_commune("weir", 8), thresholds=LOW
        )
        self.texts: list[bytes] = []
        self.subjects: list[bytes] = []
        self.ballots: list[bytes] = []

    def adopt(self, who: int, what: int, how: int) -> None:
        """Adopt a new text, the next version of one, or a text about a subject that communes have handed up."""
        amended = pick(self.texts, what) if self.texts and how % 3 else None
        in_force = None if amended is None else self.top.world.council.head.in_force(amended)
        # A text that binds all communes cannot be narrowed to one subject.
        about = {"matter": "Roads"} if how % 4 == 0 and (in_force is None or in_force.matter) else {}
        proposal, version = self.top.adopt(amended, **about)
        self.texts.append(proposal)
        self.subjects.append(version)

    def amend(self, who: int, what: int, how: int) -> None:
        """Change the federation's charter, sometimes so that texts need no endorsement by the communes."""
        council = self.top.world.council
        data = {**council.charter.data(), "purpose": f"to test {what % 3}"}
        if how % 2:
            data.pop("endorsement", None)
        self.top.decide({"kind": "charter", "charter": data, "replaces": council.charter.digest()})
        self.subjects.append(parse_charter(data).digest())

    def ask(self, who: int, what: int, how: int) -> None:
        if self.subjects and self.top.world.council.charter.endorsement is not None:
            self.ballots.append(self.top.ask(pick(self.subjects, what), who=pick(VALLEY, who).device_seed()))

    def answer(self, who: int, what: int, how: int) -> None:
        """Let a commune decide its answer to a ballot of the federation, more often yes than no.

        Some answers never reach the federation, or arrive too late.
        """
        index = who % 3
        ballot = pick(self.ballots or [bytes(32)], what)
        answer = [[1, 1, "no" if how % 5 == 0 else "yes"]]
        self.top.below[index].decide({"kind": "instruct", "parent": self.top.id, "ballot": ballot, "split": answer})
        if how % 7 and self.top.seats[index] in self.top.world.council.head.seats:
            self.top.bring(index)
            if self.ballots and self.top.seats[index] in self.top.world.council.head.seats:
                self.top.tells(index, ballot)

    def change(self, who: int, what: int, how: int) -> None:
        """Let a commune hand up a subject to the federation, leave it, or be suspended."""
        index = who % 3
        effects: list[dict[str, Any]] = [
            {"kind": "hand-up", "parent": self.top.id, "matter": "Roads", "handed": bool(what % 3)},
            {"kind": "part", "parent": self.top.id},
        ]
        if how % 4 == 3:
            self.top.enact({"kind": "suspend", "seat": self.top.seats[index], "suspended": bool(what % 2)})
            return
        self.top.below[index].decide(effects[how % 4 == 2])
        if self.top.seats[index] in self.top.world.council.head.seats:
            self.top.bring(index)

    def count(self, who: int, what: int, how: int) -> None:
        running = [ballot for ballot in self.ballots if ballot in self.top.world.council.ballot_box.running]
        if running:
            self.top.count(pick(running, what))


ACTS: tuple[Callable[[FederationScenario, int, int, int], None], ...] = (
    FederationScenario.adopt,
    FederationScenario.ask,
    FederationScenario.answer,
    FederationScenario.answer,
    FederationScenario.answer,
    FederationScenario.count,
    FederationScenario.change,
    FederationScenario.amend,
)


def play_actions(acts: list[Act]) -> FederationScenario:
    land = FederationScenario()
    for act, *numbers in acts:
        ACTS[act % len(ACTS)](land, *numbers)
    return land


_number = st.integers(0, 255)
_acts = st.lists(st.tuples(st.integers(0, len(ACTS) - 1), _number, _number, _number), max_size=10)
lands = _acts.map(
    lambda some: play_actions(
        [(0, 0, 0, 1), (1, 0, 0, 0), (2, 0, 0, 1), (2, 2, 0, 1), *some, (5, 0, 0, 0), (5, 0, 0, 0)]
    )
)


def find_endorsers(land: FederationScenario, ballot: bytes) -> set[bytes]:
    """Return the seats of the communes that endorsed the text in this ballot, according to their own logs."""
    return {
        seat
        for seat, child in zip(land.top.seats, land.top.below, strict=True)
        for link in child.world.council.branch.links
        for effect in link.effects
        if effect["kind"] == "instruct" and effect["ballot"] == ballot and effect["split"] == [[1, 1, "yes"]]
    }


@pytest.mark.long
@limit_examples(20)
@given(lands, orders)
def test_in_any_order_nodes_agree_on_the_texts_in_force(land: FederationScenario, order: Random) -> None:
    council, said = land.top.world.council, land.top.world.said
    expected = comparable_state(council)
    shuffled = said[1:] + order.sample(said, len(said) // 3)
    order.shuffle(shuffled)
    other = build_replica(said[0])
    deliver(other, shuffled)
    assert comparable_state(other) == expected
    assert other.head.referred == council.head.referred
    assert other.charter == council.charter


@pytest.mark.long
@limit_examples(20)
@given(lands)
def test_nothing_is_in_force_without_its_endorsements(land: FederationScenario) -> None:
    council = land.top.world.council
    bound: dict[bytes, bytes] = {}
    for number, link in enumerate(council.branch.links):
        waited = (
            number > 0
            and council.charters[number - 1].endorsement is not None
            and council.branch.links[number - 1].seats
        )
        for effect in link.effects:
            if effect["kind"] == "adopt" and not waited:
                bound[effect["proposal"]] = effect["version"]
            if effect["kind"] == "in-force" or (effect["kind"] == "charter" and "ballot" in effect):
                ballot = council.ballot_box.ballots[effect["ballot"]]
                people: dict[bytes, int] = {
                    seat: member.seat.people or 1 for seat, member in ballot.roll.items() if member.seat
                }
                yes = find_endorsers(land, ballot.id) & people.keys()
                assert len(yes) * 2 > len(people)
                assert sum(people[seat] for seat in yes) * 2 > sum(people.values())
            if effect["kind"] == "in-force":
                bound[effect["proposal"]] = effect["version"]
    for proposal in council.head.adopted:
        held = council.head.in_force(proposal)
        assert (None if held is None else held.version) == bound.get(proposal)
