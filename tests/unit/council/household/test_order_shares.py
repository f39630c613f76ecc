"""Tests: the work of splitting an order does not grow with the number of pieces."""

from cProfile import Profile

import pytest

from folkmoot_protocol.council.household.order_shares import compute_order_shares


@pytest.mark.parametrize(("price", "pieces"), [(700, [5, 5]), (0, [9, 1])])
def test_large_pack_is_not_dealt_piece_by_piece(price: int, pieces: list[int]) -> None:
    wishes = {who: {0: (1, 2000)} for who in (b"a", b"b")}
    with Profile() as profile:
        shares = compute_order_shares([("Rice", "g", price, 2000, 0)], wishes, delivered={0: (10, price)})
    assert [number for (number,) in shares.gets.values()] == pieces
    assert sum(function.callcount for function in profile.getstats()) < 2000
