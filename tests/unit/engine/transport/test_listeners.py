"""Tests of the network addresses that a node gives to others."""

from folkmoot.engine.transport.listeners import list_advertised_addresses


def test_a_computer_with_many_addresses_publishes_no_more_than_an_operation_can_hold() -> None:
    bridges = [f"/ip4/172.{number}.0.1/tcp/4747" for number in range(17, 37)]
    assert list_advertised_addresses([], bridges) == bridges[:16]


def test_forwarded_addresses_are_never_left_out() -> None:
    bridges, gate = [f"/ip4/172.{17 + number}.0.1/tcp/4747" for number in range(20)], "/dns/mill.example.org/tcp/443"
    assert list_advertised_addresses([], bridges, [gate]) == [*bridges[:15], gate]
