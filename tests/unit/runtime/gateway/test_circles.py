"""Who may answer at a shared name, and which names a node accepts from its peers."""

from contextlib import closing

import pytest
from hypothesis import given
from hypothesis import strategies as st

from folkmoot.engine.p2p.address_record import select_public_addresses
from folkmoot.engine.storage.store import Store
from folkmoot.runtime.gateway.circles import parse_keepers
from folkmoot.runtime.gateway.lease import NameLease
from folkmoot.runtime.gateway.name_offers import Offer, encode_offers, parse_offers
from folkmoot.runtime.gateway.name_registry import NameRegistry
from folkmoot.runtime.gateway.shared_names import spread_over_gates
from folkmoot_protocol.errors import Malformed

CIRCLE, HOLDER, BIRCH, GLEN, IVY = (bytes([n]) * 32 for n in range(5))
ALL = {HOLDER, BIRCH, GLEN}


@pytest.fixture
def on_day(tmp_path):
    """Return a function that loads the saved names some days after three keepers have agreed."""
    tmp_path.chmod(0o700)
    with closing(Store(tmp_path / "gate.db")) as store:

        def load(day):
            return NameRegistry(tmp_path / "names.json", store, lambda: (20_000 + day) * 86_400)

        names = load(0)
        names.redeem_invitation("mill", names.invite("mill"), HOLDER)
        assert all(names.share("mill", CIRCLE, node, ALL) for node in sorted(ALL))
        yield load


def test_only_a_majority_adds_or_expels_keepers(on_day):
    names, wanted = on_day(1), {BIRCH, GLEN, IVY}
    names.share("mill", CIRCLE, HOLDER, {HOLDER})
    names.share("mill", CIRCLE, BIRCH, wanted)
    assert not names.share("mill", CIRCLE, IVY, wanted)
    assert names.list_keepers("mill") == {BIRCH, GLEN}
    names.share("mill", CIRCLE, GLEN, wanted)
    assert not names.share("mill", CIRCLE, HOLDER, {HOLDER})
    assert names.list_keepers("mill") == wanted


@pytest.mark.parametrize("first", [1, 9, 400, -400], ids=["next day", "gate was off", "old backup", "clock set back"])
def test_keepers_lose_their_say_only_after_a_week_in_which_another_was_heard(on_day, first):
    for day in range(first, first + 8):
        assert on_day(day).list_keepers("mill") == {BIRCH, GLEN}
        on_day(day).share("mill", CIRCLE, BIRCH, {BIRCH, IVY})
    assert on_day(day).list_keepers("mill") == {BIRCH, IVY}


def test_circle_outlives_all_its_first_computers(on_day):
    keepers = sorted(ALL)
    for week in range(1, 7):
        names, keepers = on_day(7 * week), [*keepers[1:], bytes([100 + week]) * 32]
        assert all(names.share("mill", CIRCLE, node, set(keepers)) for node in keepers)
        assert names.list_keepers("mill") == set(keepers)


def test_moving_a_name_takes_the_circles_from_the_holders_old_computer(on_day):
    names, circle = on_day(0), bytes([9]) * 32
    names.share("mill", circle, HOLDER, {HOLDER, BIRCH})
    names.redeem_invitation("mill", names.invite("mill", move=True), IVY)
    assert not names.share("mill", circle, HOLDER, {HOLDER})
    assert names.share("mill", circle, IVY, {IVY, BIRCH})


def test_only_the_holder_opens_circles_and_a_fifth_needs_a_silent_one(on_day):
    names, circles = on_day(0), [bytes([n]) * 32 for n in range(10, 14)]
    assert not names.share("mill", circles[0], BIRCH, ALL)
    assert not names.share("barn", circles[0], HOLDER, ALL)
    assert [names.share("mill", circle, HOLDER, ALL) for circle in circles] == [True, True, True, False]
    assert on_day(31).share("mill", circles[3], HOLDER, ALL)


def test_circles_outlast_the_holders_move_to_a_new_computer(on_day):
    names = on_day(0)
    names.redeem_invitation("mill", names.invite("mill", move=True), IVY)
    assert names.share("mill", CIRCLE, BIRCH, ALL)


@pytest.mark.parametrize("keys", [[], [IVY, IVY], [b"short"], [[]], [bytes([n]) * 32 for n in range(17)]])
def test_malformed_lists_of_keepers_are_refused(keys):
    with pytest.raises(Malformed):
        parse_keepers(CIRCLE, keys)


@given(st.integers(0, 70_000), st.integers(0, 70_000))
def test_offer_survives_its_frame_only_with_ports_that_may_be_dialled(port, phone_port):
    offers = [Offer(CIRCLE, NameLease(IVY, port, f"mill.gate.test:{phone_port}", is_meeting=True))]
    is_allowed = all(one == 443 or 1024 <= one < 65_536 for one in (port, phone_port))
    assert parse_offers(encode_offers(offers)) == (offers if is_allowed else [])


@pytest.mark.parametrize("name", ["", "localhost", "127.0.0.1", "mill.local", "mill.test:x", "a..test", "../a.test"])
def test_offers_without_a_public_name_are_ignored(name):
    assert parse_offers(encode_offers([Offer(CIRCLE, NameLease(IVY, 4747, name))])) == []


def test_second_gate_and_open_port_keep_their_places_in_a_record():
    leases = [NameLease(IVY, 4747, f"{label}.one.test") for label in "abcd"] + [NameLease(GLEN, 4747, "e.two.test")]
    names = [f"/dns/{lease.host}/tcp/443" for lease in spread_over_gates(leases)]
    selected = select_public_addresses([*names, "/ip4/11.0.0.7/tcp/4747"])
    assert [text.split("/")[2] for text in selected] == ["a.one.test", "e.two.test", "b.one.test", "11.0.0.7"]


def test_circles_survive_a_file_that_is_not_text(on_day, tmp_path):
    path = tmp_path / "names.json"
    path.write_bytes(path.read_bytes().replace(b"mill", b"m\xffll"))
    assert on_day(0).list_keepers("mill") == {BIRCH, GLEN}
