"""Which homes and gates a council depends on. Each letter is a node; `a` and `A` are in one home."""

import pytest

from folkmoot.engine.p2p.single_points import Layout, Way, find_single_points


def keys(letters):
    return {letter.encode() for letter in letters}


def gate(nodes, host="alder.moot.test", ip="gate", *, is_hosted=False):
    return [Way(node, host, ip, True, is_hosted) for node in keys(nodes)]


def port(node, ip=None):
    return [Way(node.encode(), ip or node, ip or node, False)]


def build_layout(ways, tellers="abcd", quorum=3, nearby="", declining="", off=""):
    homes = {node: node.lower() for node in keys("aAbcdef") - keys(off)}
    return Layout(homes, keys(tellers), quorum, ways, keys(nearby), keys(declining))


CASES = {
    "one name for one home": (build_layout(gate("a")), [b"a", "moot.test"]),
    "shared name": (build_layout(gate("abcde")), ["moot.test"]),
    "two names at one address": (build_layout(gate("a") + gate("b", "birch.moot.test")), ["moot.test"]),
    "one gate at two addresses": (build_layout(gate("ab") + gate("cd", ip="its IPv6")), ["moot.test"]),
    "two domains at one address": (build_layout(gate("a") + gate("b", "hall.birch.test")), ["birch.test"]),
    "two gates": (build_layout(gate("a") + gate("b", "birch.other.test", "other")), []),
    "two gates to one home": (build_layout(gate("a") + gate("A", "alder.other.test", "other")), [b"a"]),
    "gate and port": (build_layout(gate("a") + port("e")), []),
    "port that does not relay": (build_layout(gate("ab") + port("e"), declining="e"), ["moot.test"]),
    "gate in the home with the port": (build_layout(gate("ab") + port("e", "gate")), [b"e", "moot.test"]),
    "tellers hosted at the gate": (build_layout(gate("ab", is_hosted=True) + port("e")), ["moot.test"]),
    "two tellers in one home": (build_layout(port("e") + port("f"), tellers="aAbc"), [b"a"]),
    "one teller is off already": (build_layout(port("e") + port("f"), off="d"), [b"a", b"b", b"c"]),
    "only teller": (build_layout(gate("ab"), tellers="a", quorum=1), [b"a", "moot.test"]),
    "one network": (build_layout([], nearby="aAbcdef"), []),
}


@pytest.mark.parametrize(("layout", "places"), CASES.values(), ids=CASES)
def test_places_that_stop_a_council_are_found(layout, places):
    assert layout.list_served_homes()
    assert [(point.place, point.stops) for point in find_single_points(layout)] == [(one, True) for one in places]


def test_tellers_in_one_network_go_on_while_other_homes_are_cut_off():
    assert find_single_points(build_layout(gate("ab"), nearby="abcd")) == [("moot.test", False, keys("ef"))]


def test_without_a_way_in_no_home_is_served():
    assert not build_layout([]).list_served_homes()
    assert not build_layout([], tellers="a", quorum=1).list_served_homes()
