"""Property tests of group orders: all nodes have the same orders, and the same table of who gets what.

This holds no matter who orders what, and in which sequence it arrives.
"""

from random import Random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot_protocol.council.council import Council
from folkmoot_protocol.council.household.order_shares import OrderShares
from folkmoot_protocol.council.household.orders import Order
from tests.attacks.councils import found_with_members
from tests.support.councils.operation_delivery import build_replica, deliver
from tests.support.councils.small_councils import World
from tests.support.harness.strategies import limit_examples, orders

ARTICLES = [["Flour", "kg", 2749, 25, 0], ["Oil", "l", 900, 1, 4]]
_number = st.integers(0, 30)
acts = st.lists(
    st.tuples(st.sampled_from(("open", "say", "say", "say", "longer", "sent", "came")), _number, _number, _number),
    max_size=25,
)


def play_actions(actions: list[tuple[str, int, int, int]]) -> World:
    """Return a council in which Ada, Ben and Cyd have carried out these actions, some on an outdated log."""
    world, people = found_with_members("Ben", "Cyd")
    opened = [world.say(people[0], "order.open", _build_terms(0), texts=("Flour",))]
    heads, requests = [tuple(world.council.heads())], list[bytes]()
    for action, who, which, lag in actions:
        person, order = people[who % 3], opened[which % len(opened)]
        known = heads[-1 - lag % min(3, len(heads))]
        counted = requests[-(lag % 4) :]
        body = {
            "open": _build_terms(lag),
            "say": {"order": order, "wants": [[which % 2, lag, lag + which]]},
            "longer": {"order": order, "until": lag},
            "sent": {"order": order, "says": counted},
            "came": {"order": order, "came": [[which % 2, lag, 100 * which]]},
        }[action]
        needs = {*known, *([] if action == "open" else [order]), *(counted if action == "sent" else [])}
        operation = world.say(
            person, f"order.{action}", body, deps=tuple(sorted(needs)), texts=("Oil",) * (action == "open")
        )
        if action == "open":
            opened.append(operation)
        if action == "say":
            requests.append(operation)
        heads.append(tuple(world.council.heads()))
    return world


def _build_terms(until: int) -> dict[str, object]:
    return {"title": 0, "until": until, "money": "EUR", "articles": ARTICLES}


def snapshot_orders(council: Council) -> list[tuple[Order, OrderShares]]:
    """Return everything about group orders that must be equal on all nodes: the orders, and each person's share."""
    return [(order, order.parts()) for order in council.orders.all()]


@pytest.mark.slow
@limit_examples(40)
@given(acts, orders)
def test_nodes_agree_on_shares_in_any_order_of_arrival(some: list[tuple[str, int, int, int]], order: Random) -> None:
    world = play_actions(some)
    expected, node, told = snapshot_orders(world.council), build_replica(world.said[0]), list(world.said[1:])
    order.shuffle(told)
    deliver(node, told)
    assert snapshot_orders(node) == expected
