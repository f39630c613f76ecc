"""Property test: all nodes show the same tasks, rotas and shifts, in whatever order the operations arrive."""

from random import Random
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.rota_lists import list_active_shift_lists, list_shifts
from tests.attacks.councils import found_with_members, leave, membership
from tests.support.councils.operation_delivery import build_replica, comparable_state, deliver
from tests.support.councils.small_councils import World
from tests.support.harness.strategies import limit_examples, orders

_number = st.integers(0, 30)
acts = st.lists(
    st.tuples(
        st.sampled_from(("say", "task", "swap", "take", "take", "part", "list", "leave")), _number, _number, _number
    ),
    min_size=4,
    max_size=30,
)


class RotaScenario:
    """Four members with an adopted rota. Some write without having received the latest operations."""

    def __init__(self) -> None:
        self.world, self.people = found_with_members("Ben", "Cyd", "Dov", durations={"discussion": 0, "notice": 0})
        self.ids = [membership(self.world, one) for one in self.people]
        self.heads = [tuple(self.world.council.heads())]
        self.lists: list[bytes] = []
        self.offers: list[bytes] = []
        self.propose(0, 1, 0)

    def propose(self, who: int, first: int, seen: int) -> None:
        """Propose a rota, and let everyone agree.

        who: the number of the proposer.
        first: selects the day on which the rota begins.
        seen: selects who gets which shift.
        """
        people, world = sorted(self.ids), self.world
        text = world.proposal(self.people[who])
        body = {
            "on": text,
            "day": f"2027-03-{first % 28 + 1:02}",
            "days": 4,
            "tasks": [["Cooking", "heavy"], ["Bins", "plain"]],
            "people": [[one, 1 + number] for number, one in enumerate(people)],
            "shifts": [[day, day % 2, (day + seen) % 4] for day in range(4)],
        }
        self.lists.append(world.say(self.people[who], "rota.list", body, (text,)))
        motion = world.move(self.people[who], {"kind": "adopt", "proposal": text, "version": text}, (text,))
        for other in self.people:
            if other != self.people[who] and other.key in world.council.head.persons():
                world.assent(other, motion)
        world.epoch()

    def act(self, action: str, who: int, which: int, seen: int) -> None:
        person, world = self.people[who % 4], self.world
        if person.key not in world.council.head.persons():
            return
        known = self.heads[-1 - seen % min(3, len(self.heads))]  # someone has not received the latest operations

        def say(kind: str, body: dict[str, Any], *needs: bytes) -> bytes:
            return world.say(person, f"rota.{kind}", body, deps=tuple(sorted({*known, *needs})))

        if action == "say":
            say("say", {"task": ("Cooking", "Bins")[which % 2], "was": ("heavy", "plain")[seen % 2], "can": "no"})
        elif action == "task":
            say("task", {"task": ("Cooking", "Bins")[which % 2], "days": [seen % 7]})
        elif action == "part":
            say("part", {"quarters": which % 5} if seen % 2 else {"away": [["2027-03-01", f"2027-03-{seen + 1:02}"]]})
        elif action == "swap":
            named = self.lists[which % len(self.lists)]
            self.offers.append(say("swap", {"list": named, "shift": seen % 4}, named))
        elif action == "take" and self.offers:
            offer = self.offers[which % len(self.offers)]
            say("take", {"swap": offer}, offer)
        elif action == "list":
            self.propose(who % 4, which, seen)
        elif action == "leave" and len(world.council.head.members) > 2:
            leave(world, person)
            world.epoch()
        self.heads.append(tuple(world.council.heads()))


def snapshot_rota(council: Council) -> dict[str, Any]:
    """Return everything about a council's rota that must be equal on all nodes."""
    rota = council.rota
    return {
        **comparable_state(council),
        "tasks": rota.tasks(),
        "sorts": [rota.sort_of(task) for task in ("Cooking", "Bins")],
        "wishes": rota.wishes(),
        "held": list_active_shift_lists(council),
        "shifts": list_shifts(council),
        "every list": [rota.shifts(said.id, council.head.members) for said, _ in rota.lists()],
    }


def play_actions(actions: list[tuple[str, int, int, int]]) -> World:
    house = RotaScenario()
    for action in actions:
        house.act(*action)
    return house.world


@pytest.mark.slow
@limit_examples(40)
@given(acts, orders)
def test_nodes_agree_on_the_rota_in_any_order_of_arrival(some: list[tuple[str, int, int, int]], order: Random) -> None:
    world = play_actions(some)
    expected = snapshot_rota(world.council)
    assert expected["shifts"]
    nodes, deliveries = (
        [build_replica(world.said[0]) for _ in range(2)],
        [list(world.said[1:]), order.sample(world.said[1:], len(world.said) // 2)],
    )
    for node, envelopes in zip(nodes, deliveries, strict=True):
        order.shuffle(envelopes)
        deliver(node, envelopes)
    deliver(nodes[1], deliveries[0])
    assert [snapshot_rota(node) for node in nodes] == [expected, expected]
