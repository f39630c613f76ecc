"""Tests of the limits on a node's connections, and of the choice of the peers that get one."""

from folkmoot.engine.transport.connection_limits import ConnectionAdmission


class Clock:
    def __init__(self) -> None:
        self.now = 0.0

    def __call__(self) -> float:
        return self.now


def make_admission(**changes: int) -> ConnectionAdmission:
    limits = {"most": 3, "most_strangers": 3, "most_per_address": 2, "most_at_door": 4, **changes}
    return ConnectionAdmission(**limits, clock=Clock())


def test_connections_are_limited_in_total_and_per_address() -> None:
    admission = make_admission()
    assert admission.admit("a")
    assert admission.admit("a")
    assert not admission.admit("a"), "the address has its two"
    assert admission.admit("b")
    assert not admission.admit("c"), "all three are taken"
    admission.release("a")
    assert admission.admit("c")
    assert not admission.admit("a")


def test_some_connections_are_reserved_for_favoured_peers() -> None:
    admission = make_admission(most_strangers=2)
    assert admission.admit("a")
    assert admission.admit("b")
    assert not admission.admit("c"), "the third place is not for strangers"
    assert admission.admit("a", favoured=True)
    assert not admission.admit("a", favoured=True), "now all are taken"
    admission.release("a", favoured=True)
    assert not admission.admit("c"), "it is not for strangers still"
    assert admission.admit("c", favoured=True)


def test_favoured_peers_are_exempt_from_the_limit_per_address() -> None:
    admission = make_admission(most=5, most_per_address=1)
    assert admission.admit("a")
    assert not admission.admit("a")
    for _ in range(3):
        assert admission.admit("a", favoured=True)
    assert admission.admit("b")


def test_at_the_limit_the_oldest_handshake_from_the_busiest_address_is_closed() -> None:
    admission = make_admission()
    out: list[str] = []
    for name, address in (("b1", "b"), ("a1", "a"), ("a2", "a"), ("b2", "b"), ("a3", "a")):
        admission.add_handshake(name, address, lambda name=name: out.append(name))  # type: ignore[misc]  # a loop's variable
    assert out == ["a1"], "not b1, though it waits longer: a crowd from one address does not push others out"
    admission.remove_handshake("a2")
    admission.remove_handshake("never there")
    admission.add_handshake("c1", "c", lambda: out.append("c1"))
    assert out == ["a1"], "there was room again"
    admission.add_handshake("b3", "b", lambda: out.append("b3"))
    assert out == ["a1", "b1"]


def test_a_ban_ends_by_itself_and_the_later_one_counts() -> None:
    clock = Clock()
    admission = ConnectionAdmission(most=1, most_strangers=1, most_per_address=1, most_at_door=1, clock=clock)
    admission.block(b"peer", 10)
    assert admission.is_blocked(b"peer")
    assert not admission.is_blocked(b"other")
    admission.block(b"peer", 5)
    clock.now = 5
    assert not admission.is_blocked(b"peer")
    admission.block(b"peer", 0)
    assert not admission.is_blocked(b"peer")


def test_the_list_of_bans_is_bounded() -> None:
    admission = make_admission()
    for number in range(10_001):
        admission.block(number.to_bytes(32, "big"), 60)
    assert not admission.is_blocked(bytes(32)), "the oldest is forgotten"
    assert admission.is_blocked((10_000).to_bytes(32, "big"))
