"""Tests of joint orders of a council: whose changes count, whole packs, and shares that add up exactly
to the invoice.
"""

from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot_protocol.council.household.order_shares import compute_order_shares, split_amount
from folkmoot_protocol.council.household.orders import Order
from folkmoot_protocol.council.operations import kinds
from folkmoot_protocol.council.operations.orders import ORDER_KINDS, Article
from tests.attacks.councils import copy_council, found_with_members, leave, membership
from tests.support.councils.operation_delivery import build_replica, deliver
from tests.support.councils.small_councils import Person, World
from tests.vectors.orders import orders_history as story

ADA, BEN, CYD = (Person(name) for name in ("Ada", "Ben", "Cyd"))
FLOUR, OIL = ["Flour", "kg", 2749, 25, 0], ["Oil", "l", 900, 1, 4]


@pytest.fixture
def world() -> World:
    return found_with_members("Ben", "Cyd")[0]


def open_order(world: World, who: Person = ADA, until: int = 100) -> bytes:
    body = {"title": 0, "until": until, "money": "EUR", "articles": [FLOUR, OIL]}
    return world.say(who, "order.open", body, texts=("Flour and oil",))


def write_order_op(world: World, who: Person, what: str, order: bytes, *needs: bytes, **body: Any) -> bytes:
    return world.say(who, f"order.{what}", {"order": order, **body}, (order, *needs))


def get_order(world: World) -> Order:
    (found,) = world.council.orders.all()
    return found


def test_the_last_request_of_each_member_counts_until_the_order_is_placed(world: World) -> None:
    order = open_order(world)
    write_order_op(world, BEN, "say", order, wants=[[0, 5, 8]])
    ben = write_order_op(world, BEN, "say", order, wants=[[0, 6, 8]])
    cyd = write_order_op(world, CYD, "say", order, wants=[[1, 1, 1]])
    write_order_op(world, ADA, "longer", order, until=50)
    write_order_op(world, ADA, "longer", order, until=300)
    write_order_op(world, ADA, "longer", order, until=200)
    state = get_order(world)
    assert (state.until, state.sent) == (300, None), "it was left open until then"
    assert {who: request.id for who, request in state.wants.items()} == {
        membership(world, BEN): ben,
        membership(world, CYD): cyd,
    }


def test_changes_after_an_order_was_placed_have_no_effect(world: World) -> None:
    """Ada places the order from two phones with different data: the first operation in the order of the log counts, for
    everyone.
    """
    order = open_order(world)
    ben = write_order_op(world, BEN, "say", order, wants=[[0, 5, 8]])
    before = tuple(world.council.heads())
    cyd = write_order_op(world, CYD, "say", order, wants=[[1, 4, 4]])
    sent = [
        world.say(ADA, "order.sent", {"order": order, "says": [ben]}, deps=tuple(sorted({*before, order, ben}))),
        write_order_op(world, ADA, "sent", order, ben, cyd, says=[ben, cyd]),
    ]
    write_order_op(world, BEN, "say", order, wants=[[0, 25, 25]])
    state = get_order(world)
    assert state.sent is not None
    assert state.sent.id == sent[0]
    assert {who: request.id for who, request in state.wants.items()} == {membership(world, BEN): ben}


def test_a_request_that_does_not_count_is_listed_as_late(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("folkmoot_protocol.council.household.orders.MAX_ORDER_PEOPLE", 1)
    order = open_order(world)
    first = write_order_op(world, ADA, "say", order, wants=[[0, 25, 25]])
    late = write_order_op(world, BEN, "say", order, wants=[[0, 5, 8]])
    assert get_order(world).late == {membership(world, BEN): world.council.orders.operations[late]}, "no more fit in"
    assert list(get_order(world).parts().gets) == [membership(world, ADA)]
    write_order_op(world, ADA, "say", order, wants=[])
    assert not get_order(world).late, "there is room again"
    write_order_op(world, ADA, "sent", order, first, late, says=[first, late])
    assert set(get_order(world).late) == {membership(world, ADA)}, "she gave it up after it was counted"


def test_a_different_delivery_changes_the_shares_and_the_last_report_counts(world: World) -> None:
    order = open_order(world)
    ben, cyd = (
        write_order_op(world, who, "say", order, wants=wants)
        for who, wants in ((BEN, [[0, 13, 13], [1, 2, 2]]), (CYD, [[0, 12, 12], [1, 2, 2]]))
    )
    write_order_op(world, ADA, "came", order, came=[[1, 1, 900]])
    assert get_order(world).delivery is None, "nothing has come of what nobody has ordered"
    write_order_op(world, ADA, "sent", order, ben, cyd, says=[ben, cyd], besides=500)
    assert get_order(world).parts().whole == 2749 + 4 * 900 + 500, "what she said before counts for nothing"
    write_order_op(world, ADA, "came", order, came=[[0, 23, 2600]], besides=490)
    assert get_order(world).parts() is get_order(world).parts(), "it is shared out once"
    table, (first, second) = get_order(world).parts(), (membership(world, who) for who in (BEN, CYD))
    assert sorted([table.gets[first], table.gets[second]]) == [[11, 2], [12, 2]]  # The ids decide who gets less.
    assert sum(table.pays.values()) == table.whole == 2600 + 4 * 900 + 490


def test_departed_members_bear_a_short_delivery_first() -> None:
    """Two members ordered one sack each, and one of them has left. One of the two sacks arrives.

    In another order, one of three arrives, and the departed member's share does not cover the loss.
    """
    ben, cyd = b"ben", b"cyd"
    flour: list[Article] = [("Flour", "sack", 1500, 1, 0)]
    assert compute_order_shares(
        flour, {ben: {0: (1, 1)}, cyd: {0: (1, 1)}}, delivered={0: (1, 1500)}, gone={ben}
    ).gets == {ben: [0], cyd: [1]}
    assert compute_order_shares(
        flour, {ben: {0: (1, 1)}, cyd: {0: (1, 1)}}, delivered={0: (1, 1500)}, gone={cyd}
    ).gets == {ben: [1], cyd: [0]}
    assert compute_order_shares(
        flour, {ben: {0: (1, 1)}, cyd: {0: (2, 2)}}, delivered={0: (1, 1500)}, gone={ben}
    ).gets == {ben: [0], cyd: [1]}


def test_invalid_order_operations_name_the_broken_rule() -> None:
    """For each invalid operation about an order, the council names the rule that it breaks."""
    first, envelopes = story()
    council = build_replica(first)
    deliver(council, envelopes)
    rules = [fault.rule for fault in council.without_effect.values()]
    assert sorted({rule for rule in rules if rule.startswith("order")}) == [
        "order",
        "order-articles",
        "order-by",
        "order-most",
        "order-says",
    ]
    assert "voice" in rules


def test_dropped_operations_are_removed(world: World) -> None:
    order = open_order(world)
    before = tuple(world.council.heads())
    leave(world, CYD)
    basis = tuple(world.council.heads())
    late = world.say(CYD, "order.say", {"order": order, "wants": [[1, 9, 9]]}, deps=before)
    assert late in world.council.orders.operations
    record = world.council.compose(basis)
    assert record is not None
    world.insert(world.teller.seal(world.council, record))
    assert get_order(world).wants == {}


def test_a_program_without_this_kind_has_the_same_state(world: World, monkeypatch: pytest.MonkeyPatch) -> None:
    order = open_order(world)
    ben = write_order_op(world, BEN, "say", order, wants=[[0, 5, 8]])
    write_order_op(world, ADA, "longer", order, until=300)
    write_order_op(world, ADA, "sent", order, ben, says=[ben])
    write_order_op(world, ADA, "came", order, came=[])
    assert {type(one.body) for one in world.council.orders.operations.values()} == set(ORDER_KINDS.values())
    for kind in ORDER_KINDS:
        monkeypatch.delitem(kinds.OPERATION_KINDS, kind)
    older = copy_council(world)
    assert older.digest() == world.council.digest()
    assert (list(older.items), older.orders.operations) == (list(world.council.items), {})


articles = st.lists(
    st.builds(
        lambda price, pack, least: ("it", "", price, pack, least),
        st.integers(0, 3000),
        st.integers(1, 12),
        st.integers(0, 20),
    ),
    min_size=1,
    max_size=3,
)
wish = st.builds(lambda wants, more: (wants, wants + more), st.integers(0, 9), st.integers(0, 6))
wishes = st.dictionaries(
    st.sampled_from([b"a", b"b", b"c", b"d", b"e"]), st.dictionaries(st.integers(0, 2), wish), max_size=5
)


@given(articles, wishes, st.integers(0, 900))
def test_whole_packs_are_ordered_and_the_shares_add_up_to_the_invoice(
    offered: list[Article], said: dict[bytes, dict[int, tuple[int, int]]], besides: int
) -> None:
    said = {who: {index: one for index, one in row.items() if index < len(offered)} for who, row in said.items()}
    shares = compute_order_shares(offered, said, besides)
    ordered = sum(number for counts in shares.gets.values() for number in counts)
    goods = sum(packs * price for packs, (_, _, price, _, _) in zip(shares.packs, offered, strict=True))
    assert shares.whole == sum(shares.pays.values()) == goods + (besides if ordered else 0)
    for index, (_, _, _, pack, least) in enumerate(offered):
        number = sum(counts[index] for counts in shares.gets.values())
        wanted = sum(row.get(index, (0, 0))[0] for row in said.values())
        assert number == shares.packs[index] * pack
        assert number == 0 or number >= least
        for who, counts in shares.gets.items():
            wants, limit = said[who].get(index, (0, 0))
            assert counts[index] <= (limit if number >= wanted else wants)
    assert compute_order_shares(offered, dict(reversed(said.items())), besides) == shares


@given(articles, wishes, st.dictionaries(st.integers(0, 2), st.tuples(st.integers(0, 90), st.integers(0, 9000))))
def test_for_any_delivery_the_shares_add_up_to_the_invoice(
    offered: list[Article], said: dict[bytes, dict[int, tuple[int, int]]], came: dict[int, tuple[int, int]]
) -> None:
    """No one gets more of a joint order than was ordered for them, and everything that arrived is shared out.

    offered: the articles. said: what each member wants. came: what arrived.
    """
    ordered = compute_order_shares(offered, said)
    sizes = [packs * pack for packs, (_, _, _, pack, _) in zip(ordered.packs, offered, strict=True)]
    came = {index: (min(number, sizes[index]), cost) for index, (number, cost) in came.items() if index < len(offered)}
    shares = compute_order_shares(offered, said, 0, came)
    goods = [came.get(index, (sizes[index], ordered.packs[index] * offered[index][2])) for index in range(len(offered))]
    assert shares.whole == sum(shares.pays.values()) == sum(cost for number, cost in goods if number)
    for index, (number, _) in enumerate(goods):
        assert sum(counts[index] for counts in shares.gets.values()) == number
    assert all(few <= many for who in said for few, many in zip(shares.gets[who], ordered.gets[who], strict=True))


@given(st.integers(0, 10**9), st.dictionaries(st.integers(), st.integers(0, 2000)))
def test_an_amount_is_shared_out_to_the_last_cent(amount: int, weights: dict[int, int]) -> None:
    shares, whole = split_amount(amount, weights), sum(weights.values())
    assert sum(shares.values()) == (amount if whole else 0)
    assert all(abs(shares[who] * whole - amount * weight) < whole for who, weight in weights.items() if whole)


def test_filling_a_pack_costs_each_member_about_the_same() -> None:
    """Filling the packs of a joint order costs each member about the same. In the example of foodcoops/foodsoft #473,
    it cost one member 19, and the other 3.
    """
    offered: list[Article] = [("A", "", 10, 5, 0), ("B", "", 54, 18, 0)]
    wants = {b"1": {0: (2, 4), 1: (3, 8)}, b"2": {0: (1, 2), 1: (9, 13)}}
    shares = compute_order_shares(offered, wants)
    more = {
        who: sum(each * (shares.gets[who][index] - wants[who][index][0]) for index, each in enumerate((2, 3)))
        for who in wants
    }
    assert more == {b"1": 11, b"2": 11}


def test_an_order_below_the_suppliers_minimum_is_filled_or_dropped() -> None:
    """The supplier accepts no order of fewer than four. In foodcoops/foodsoft #827, two were wanted and four would be
    delivered.
    """
    jam: list[Article] = [("jam", "", 400, 1, 4)]
    assert compute_order_shares(jam, {b"a": {0: (2, 2)}}).packs == [0]
    assert compute_order_shares(jam, {b"a": {0: (2, 2)}, b"b": {0: (4, 4)}}).gets == {b"a": [2], b"b": [4]}
    assert compute_order_shares(jam, {b"a": {0: (2, 3)}, b"b": {0: (0, 1)}}).gets == {b"a": [3], b"b": [1]}
